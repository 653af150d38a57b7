# SPDX-License-Identifier: Apache-2.0
"""Bytes count as far as the links have carried them. Usage: traffic_test.py PROGRAM"""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
MB = 10**6
CRASH = {"churn": [{"groups": ["fragile"], "from": 1.25}]}


def run(protocol, **changes):
    """Four miners compute for a second, and then upload 1 MB in another one."""
    config = {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": 4, "shard_work": "1 Gflop", "shard_size": 0, "result_size": MB},
        "miners": [{"count": 3}, {"name": "fragile"}],
        "network": {"link": {"bandwidth": 8 * MB, "latency": 0}, "tcp": False},
        "protocol": protocol,
    }
    return WholeRun(PROGRAM, config | changes).summary


class Uploads(unittest.TestCase):
    def expect(self, summary, megabytes):
        self.assertAlmostEqual(summary["bytes"], megabytes * MB, delta=10)
        self.assertEqual(summary["hub"]["bytes_to_hub"], summary["bytes"])

    def test_those_that_tie_with_a_quorum_count(self):
        self.expect(run({"quorum": 0.5}), 4)

    def test_those_that_wait_for_a_busy_coordinator_count(self):
        self.expect(run({"deadline": 4.5, "message_time": 0.5}), 4)

    def test_a_crash_ends_one(self):
        for protocol in ({"deadline": 3}, {"deadline": 3, "dispatch": {}}):
            with self.subTest(protocol):
                self.expect(run(protocol, faults=CRASH), 3.25)
        self.expect(run({"deadline": 1.5}, faults=CRASH), 3 * 0.5 + 0.25)

    def test_a_crash_ends_an_asynchronous_one(self):
        protocol = {"deadline": 3, "mode": "asynchronous", "asynchronous": {"buffer": 3}}
        self.expect(run(protocol, faults=CRASH, rounds=2), 6.25)

    def test_a_crash_ends_one_in_a_tree(self):
        tree = {"type": "tree", "aggregators": 1, "wait": 3, "latency": 0}
        audits = {"verification": {"type": "audit", "probability": 1}}
        for protocol, to_hub in (({}, 1), (audits, 3)):
            summary = run({"deadline": 9, **protocol}, faults=CRASH, exchange=tree)
            self.assertAlmostEqual(summary["bytes"], (3.25 + to_hub) * MB, delta=10)

    def test_an_outage_of_the_hub_ends_all(self):
        self.expect(run({"deadline": 3}, faults={"hub_outage": [{"from": 1.5, "until": 1.6}]}), 2)

    def test_a_duplicate_counts_twice(self):
        self.expect(run({"deadline": 9}, faults={"duplicates": {"rate": 1}}), 8)


if __name__ == "__main__":
    unittest.main()
