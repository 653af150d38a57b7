# SPDX-License-Identifier: Apache-2.0
"""Work that one miner has failed goes to another. Usage: retries_test.py PROGRAM"""

import itertools
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "synthetic", "shards": 8, "shard_time": 1, "shard_size": 0, "result_size": 0}


def run(miners, protocol, outages=(), **changes):
    """The outages are crashes of the group "x"."""
    churn = [{"groups": ["x"], "effect": "crash", "from": start, "until": end} for start, end in outages]
    config = {"seed": 1, "rounds": 1, "task": TASK, "network": {"link": {"latency": "1 ms"}}, "miners": miners}
    return WholeRun(PROGRAM, config | {"protocol": protocol, "faults": {"churn": churn}} | changes)


def lost(miners, protocol, outages=(), **changes):
    result = run(miners, protocol, outages, **changes)
    return sum(int(row.get("lost_shards") or 0) for row in result.tables["rounds"])


class Chunks(unittest.TestCase):
    def test_other_cores_of_a_silent_miner_get_no_retry(self):
        for queue, prefetch in itertools.product(("by_stake", "shared"), (0, 1)):
            dispatch = {"per_core": True, "queue": queue, "prefetch": prefetch}
            protocol = {"deadline": 1.5, "reassign": 1, "dispatch": dispatch}
            with self.subTest(dispatch):
                self.assertEqual(lost([{}, {"name": "x", "cores": 8}], protocol, [(0, 1e6)]), 0)

    def test_each_crash_uses_a_retry_unless_its_miner_is_to_blame(self):
        outages = [(0.3, 0.4), (0.8, 0.9)]
        for is_plain, reassign, expected in ((True, 1, 1), (True, 2, 0), (False, 1, 0)):
            protocol = {"deadline": 5, "reassign": reassign, "dispatch": {"queue": "shared", "plain_retries": is_plain}}
            self.assertEqual(lost([{}, {"name": "x"}], protocol, outages), expected)

    def test_the_last_miner_repeats_what_it_has_failed(self):
        protocol = {"deadline": 20, "reassign": 1, "dispatch": {}}
        task = TASK | {"reference_speed": "1 Gflop/s"}
        for others in ([], [{"speed": 1}]):
            self.assertEqual(lost([{"name": "x"}, *others], protocol, [(0.3, 0.4)], task=task), 0)

    def test_a_miner_is_probed_after_an_overlong_shard(self):
        task = TASK | {"shard_time": {"type": "explicit", "values": [100] + [1] * 7}}
        self.assertEqual(lost([{}], {"deadline": 2, "dispatch": {"probe": True}}, task=task), 1)


class Copies(unittest.TestCase):
    def test_another_checker_replaces_a_silent_one(self):
        miners = [{"count": 2, "cores": 8}, {"name": "x", "cores": 8}]
        modes = ({}, {"dispatch": {}}, {"dispatch": {"per_core": True}})
        for mode, checkers, reassign, seed in itertools.product(modes, ("identity", "stake"), (0, 1), (1, 2, 3)):
            rule = {"type": "majority", "copies": 3 - reassign, "checkers": checkers}
            protocol = {"deadline": 5, "reassign": reassign, "verification": rule, **mode}
            with self.subTest(protocol, seed=seed):
                self.assertEqual(lost(miners, protocol, [(1.5, 1e6)], seed=seed), 0)

    def test_the_only_checker_is_asked_again(self):
        protocol = {"deadline": 5, "reassign": 1, "verification": {"type": "majority", "copies": 2}}
        for mode in ({}, {"dispatch": {}}, {"dispatch": {"prefetch": 1}}):
            with self.subTest(mode):
                self.assertEqual(lost([{}, {"name": "x"}], protocol | mode, [(5, 6)]), 0)

    def test_nobody_waits_for_a_miner_that_could_only_check_itself(self):
        churn = [
            {"groups": ["author"], "effect": "crash", "from": 1.5, "until": 3600},
            {"groups": ["checker"], "effect": "crash", "from": 0},
        ]
        miners = [{"name": "author"}, {"name": "checker"}]
        protocol = {"deadline": 5, "dispatch": {}, "verification": {"type": "majority", "copies": 2}}
        result = run(miners, protocol, task=TASK | {"shards": 3}, faults={"churn": churn})
        self.assertAlmostEqual(result.summary["virtual_time_s"], 1.002 + 5)


if __name__ == "__main__":
    unittest.main()
