# SPDX-License-Identifier: Apache-2.0
"""A measured speed does not depend on the size of an assignment. Usage: measured_speed_test.py PROGRAM"""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "synthetic", "shards": 100, "shard_work": 1e7, "shard_size": 0, "result_size": "10 MB"}
UNEQUAL = TASK | {"shard_work": {"type": "explicit", "values": [1e9] * 99 + [1e12]}}
STAKES = (40, 30, 20, 10)


def shards(speed="measured", machine=None, **changes):
    config = {
        "seed": 1,
        "rounds": 10,
        "task": TASK,
        "miners": [{"stake": stake, **(machine or {})} for stake in STAKES],
        "allocation": {"type": "largest_remainder", "speed": speed},
    }
    return WholeRun(PROGRAM, config | changes).column("miners", "shards")


class EqualMachines(unittest.TestCase):
    def test_work_follows_the_stakes(self):
        training = {"type": "federated_averaging", "local_steps": 3, "batch_size": 2}
        placement = {"type": "coordinator", "shards": 100}
        data = {"type": "make_classification", "n_samples": 400}
        for changes in (
            {},
            {"machine": {"cores": 16}},
            {"task": TASK | {"shard_work": 0}},
            {"task": TASK | {"shard_size": "1 MB"}, "network": {"hub": {"bandwidth": "100 Mbit/s"}}},
            {"task": {"type": "learning", "data": data, "placement": placement, "training": training}},
            {"exchange": {"type": "tree", "aggregators": 2}},
            {"protocol": {"dispatch": {"steal": False, "chunk": 25}}},
            {"machine": {"cores": 4}, "protocol": {"dispatch": {"steal": False, "chunk": 4, "per_core": True}}},
            {"task": UNEQUAL},
            {"task": UNEQUAL, "machine": {"cores": 4}},
            {"task": UNEQUAL, "protocol": {"dispatch": {"steal": False}}},
            {"task": UNEQUAL, "protocol": {"deadline": 100}},
        ):
            with self.subTest(changes):
                self.assertEqual(shards(**changes), [10 * stake for stake in STAKES])

    def test_asynchronous_work_is_that_of_the_nominal_speeds(self):
        same = {"rounds": 80, "protocol": {"mode": "asynchronous"}}
        self.assertEqual(shards(**same), shards("nominal", **same))


class UnequalMachines(unittest.TestCase):
    def test_a_shard_costs_its_computing_and_its_download(self):
        task = TASK | {"shard_work": 1e9, "shard_size": "1 MB"}
        miners = [{"bandwidth": 8e6}, {"bandwidth": 8e6 / 7}]  # A shard takes 1 + 1 s, or 1 + 7 s.
        self.assertEqual(shards(rounds=2, task=task, miners=miners), [50 + 80, 50 + 20])

    def test_cores_that_fetch_their_own_chunks_add_up(self):
        protocol = {"dispatch": {"steal": False, "chunk": 5, "per_core": True}}
        self.assertEqual(shards(rounds=2, miners=[{"cores": 4}, {}], protocol=protocol), [50 + 80, 50 + 20])

    def test_all_chunks_of_a_round_count(self):
        task = TASK | {"shard_work": 1e9, "result_size": 0}
        pause = {"churn": [{"groups": ["x"], "effect": "pause", "from": 0.5, "until": 150.5}]}
        same = {"rounds": 2, "task": task, "miners": [{}, {"name": "x"}], "faults": pause}
        self.assertEqual(shards(protocol={"dispatch": {"steal": False}}, **same), [50 + 80, 50 + 20])

    def test_a_miner_that_leaves_at_once_does_not_look_fast(self):
        leave = {"churn": [{"groups": ["x"], "effect": "leave", "from": 0.5, "until": 2}]}
        same = {"rounds": 2, "task": TASK | {"shard_work": 1e9}, "miners": [{}, {"name": "x"}], "faults": leave}
        self.assertEqual(shards(protocol={"dispatch": {"steal": False, "chunk": 50}}, **same)[0], 50 + 50)


if __name__ == "__main__":
    unittest.main()
