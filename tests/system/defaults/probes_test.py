# SPDX-License-Identifier: Apache-2.0
"""Each queue probes overdue miners, and long tasks cost it no healthy miner."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def run(times, miners, queue="shared", reassign=3, **others):
    task = {"type": "synthetic", "shard_time": {"type": "explicit", "values": times}, "shard_size": 0, "result_size": 0}
    protocol = {"dispatch": {"queue": queue}, "deadline": 60, "reassign": reassign}
    return WholeRun(PROGRAM, {"rounds": 1, "task": task, "miners": miners, "protocol": protocol, **others})


class Probes(unittest.TestCase):
    def test_miners_work_again_after_a_pause(self):
        faults = {"churn": [{"from": 5, "until": 70, "effect": "pause"}]}
        for queue in ("by_stake", "shared", "guided"):
            result = run([10] * 20, [{"count": 2}], queue, faults=faults)
            self.assertEqual(result.column("rounds", "lost_shards"), [0], queue)

    def test_only_the_long_tasks_are_lost(self):
        for queue in ("by_stake", "shared", "guided"):
            for count in (1, 4):
                result = run([90] * 10 + [10] * 12, [{"count": count}], queue)
                self.assertEqual(result.column("rounds", "lost_shards"), [10], (queue, count))

    def test_a_slow_miner_gets_no_more_after_two_misses(self):
        result = run([10, 11] * 50, [{"count": 2}, {"count": 1, "speed": "10 Mflop/s"}], reassign=0)
        self.assertEqual(result.column("rounds", "lost_shards"), [2])

    def test_a_warning_says_that_all_miners_were_given_up(self):
        faults = {"churn": [{"from": 25, "until": 5000, "effect": "pause"}]}
        self.assertIn("gave up on all miners", run([10] * 20, [{"count": 2}], faults=faults).findings)


if __name__ == "__main__":
    unittest.main()
