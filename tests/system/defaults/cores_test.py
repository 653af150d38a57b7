# SPDX-License-Identifier: Apache-2.0
"""Each core fetches its own chunks, unless the queue sizes them or miners have memory."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

# In chunks of two, each long shard would keep the other core idle.
TIMES = {"type": "explicit", "values": [9, 1] * 10}
TASK = {"type": "synthetic", "shard_time": TIMES, "shard_size": 0, "result_size": 0}
NETWORK = {"tcp": False, "link": {"latency": "1 ns"}}


def run(dispatch, **others):
    config = {"rounds": 1, "task": TASK, "miners": [{"cores": 2}], "network": NETWORK}
    return WholeRun(PROGRAM, config | {"protocol": {"dispatch": dispatch}} | others)


class Cores(unittest.TestCase):
    def test_no_core_waits_for_another(self):
        for queue in ("by_stake", "shared"):
            # Two cores need half of the 100 s of work. At the end, one may wait for a part of the last long shard.
            self.assertLess(run({"queue": queue}).summary["virtual_time_s"], 50 + 9 / 2)
            self.assertAlmostEqual(run({"queue": queue, "per_core": False}).summary["virtual_time_s"], 90, places=3)

    def test_it_is_off_with_the_queue_guided(self):
        written = run({"queue": "guided", "per_core": False})
        self.assertEqual(run({"queue": "guided"}).summary["digest"], written.summary["digest"])

    def test_guided_leaves_no_miner_idle_for_having_more_cores(self):
        task = {"type": "synthetic", "shards": 680, "shard_time": 1, "result_size": 0}
        for stake, first_chunk in ((0.9, 116), (1, 112), (1.1, 104)):
            # The small miner's first chunk is a third of its share. The large one does all the rest meanwhile.
            miners = [{"cores": 64, "stake": stake}, {"cores": 4}]
            result = run({"queue": "guided"}, task=task, miners=miners)
            self.assertLessEqual(result.summary["virtual_time_s"], first_chunk / 4 + 0.001)

    def test_it_is_off_for_miners_with_memory(self):
        task = {"type": "learning", "data": {"type": "make_blobs", "n_samples": 100}, "placement": "coordinator"}
        exchange = {"compression": [{"type": "quantize", "bits": 8}], "error_feedback": 1}
        written = run({"per_core": False}, task=task, exchange=exchange)
        self.assertEqual(run({}, task=task, exchange=exchange).summary["digest"], written.summary["digest"])

    def test_idle_cores_of_dead_miners_get_no_retry(self):
        task = {"type": "synthetic", "shards": 24, "shard_time": 1, "result_size": 0}
        miners = [{"name": "dead", "count": 5, "cores": 8}, {"cores": 8}]
        faults = {"churn": [{"type": "window", "from": 0.5, "groups": ["dead"]}]}
        for dispatch in ({}, {"queue": "shared"}, {"probe": False}, {"prefetch": 1}):
            protocol = {"dispatch": dispatch, "deadline": 10, "reassign": 1}
            summary = run({}, task=task, miners=miners, faults=faults, protocol=protocol).summary
            self.assertEqual(summary["lost_share"], 0, dispatch)
            # The survivor's eight cores repeat 20 shards in three turns.
            self.assertAlmostEqual(summary["virtual_time_s"], 10 + 3, places=3)

    def test_the_last_miner_gets_its_own_retry(self):
        task = {"type": "synthetic", "shards": 2, "shard_time": 1, "result_size": 0}
        faults = {"churn": [{"type": "window", "from": 0.5, "until": 5, "effect": "pause"}]}
        protocol = {"dispatch": {"probe": False, "chunk": 2}, "deadline": 5, "reassign": 1}
        summary = run({}, task=task, faults=faults, protocol=protocol).summary
        self.assertEqual(summary["lost_share"], 0)
        self.assertAlmostEqual(summary["virtual_time_s"], 5 + 2, places=3)

    def test_late_replies_are_named(self):
        # Sixteen replies of 8 MB need 10 s on a link of 100 Mbit/s, and one needs 0.64 s.
        task = {"type": "synthetic", "shards": 32, "shard_time": 1, "shard_size": 0, "result_size": "8 MB"}
        miners = [{"cores": 16, "bandwidth": "100 Mbit/s"}]
        result = run({}, task=task, miners=miners, protocol={"dispatch": {}, "deadline": 5})
        self.assertIn("each core sends its own reply", result.findings)


if __name__ == "__main__":
    unittest.main()
