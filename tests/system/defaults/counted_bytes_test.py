# SPDX-License-Identifier: Apache-2.0
"""`bytes` covers the traffic at the hub, with all copies of messages."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

MODEL_BYTES = 4_000_000
MODEL = {"type": "timing", "parameters": "1M", "step_time": "1 s"}
SHARDS = {"type": "synthetic", "shards": 30, "shard_time": "0.1 s", "shard_size": "1 MB", "result_size": "2 MB"}
ASYNCHRONOUS = {"mode": "asynchronous", "asynchronous": {"buffer": 1}}
TWICE = {"duplicates": {"rate": 1}}


def run(task, faults, protocol=None, rounds=3, **others):
    config = {
        "rounds": rounds,
        "task": task,
        "miners": [{"count": 10}],
        "network": {"tcp": False},
        "faults": faults,
        "protocol": protocol or {},
        "report": {"fault_baselines": False},
    }
    return WholeRun(PROGRAM, config | others)


def at_hub(result):
    return result.summary["hub"]["bytes_to_nodes"] + result.summary["hub"]["bytes_to_hub"]


class CountedBytes(unittest.TestCase):
    def test_duplicates_double_the_bytes(self):
        designs = {
            "plain": {},
            "dispatch": {"protocol": {"dispatch": {}}},
            "wall clock": {"runtime": {"clock": "wall"}},
        }
        for name, design in designs.items():
            with self.subTest(name):
                self.assertEqual(
                    run(SHARDS, TWICE, **design).summary["bytes"], 2 * run(SHARDS, {}, **design).summary["bytes"]
                )

    def test_a_ring_counts_its_duplicates(self):
        # Ten members send 18 segments each, and each segment is a tenth of the model.
        ring = run(MODEL, TWICE, exchange={"type": "all_reduce"}, rounds=1)
        self.assertEqual(ring.summary["bytes"], 2 * 18 * MODEL_BYTES)

    def test_a_star_has_the_bytes_of_its_hub(self):
        faults = {"duplicates": {"rate": 0.5}, "loss": {"rate": 0.2, "retransmit": {"attempts": 2}}}
        for protocol in (
            {"deadline": 60},
            {"deadline": 0.6},
            {"deadline": 60, "quorum": 5},
            {"deadline": 60, "dispatch": {}},
        ):
            with self.subTest(protocol):
                result = run(SHARDS, faults, protocol)
                self.assertAlmostEqual(result.summary["bytes"], at_hub(result), delta=10)

    def test_the_upload_of_a_miner_that_leaves_counts_in_part(self):
        # The uploads take 0.16 s, and begin after 0.56 s.
        leave = {"churn": [{"type": "window", "from": 0.647, "effect": "leave", "share": 0.5}]}
        result = run(SHARDS, leave, {"deadline": 60, "notice_leave": True}, rounds=1)
        self.assertNotEqual(at_hub(result) % 1_000_000, 0)
        self.assertAlmostEqual(result.summary["bytes"], at_hub(result), delta=10)

    def test_a_short_asynchronous_run_counts_the_updates_that_no_round_took(self):
        # All ten updates arrive together, and the run ends with the first three.
        result = run(MODEL, {}, ASYNCHRONOUS)
        self.assertEqual(result.summary["bytes"], 20 * MODEL_BYTES)
        self.assertEqual(sum(result.column("rounds", "bytes")), result.summary["bytes"])

    def test_asynchronous_rounds_count_their_duplicates(self):
        result = run(MODEL, TWICE, ASYNCHRONOUS, rounds=100)
        self.assertGreaterEqual(result.summary["bytes"], at_hub(result))
        self.assertGreaterEqual(sum(result.column("rounds", "bytes")[:51]), 50 * 4 * MODEL_BYTES)


if __name__ == "__main__":
    unittest.main()
