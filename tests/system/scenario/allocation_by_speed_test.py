# SPDX-License-Identifier: Apache-2.0
"""An allocation by speed matches the speeds, and tries slow or absent miners again."""

import unittest
from run_case import Runs


class Speeds(Runs):
    def test_matched_speeds_have_no_mismatch(self):
        run = self.learn(
            {"type": "make_classification", "n_samples": 240, "n_features": 10},
            {"miners": [{"speed": "1 kflop/s"}, {"speed": "4 kflop/s"}]},
            placement={"type": "coordinator", "shards": 30},
            training={"type": "federated_averaging", "local_steps": 8, "match_speed": True},
        )
        self.assertEqual({row.get("mismatch_s", "") for row in run.rounds}, {""})

    def shards_of_last(self, rule, last, **config):
        task = {"type": "synthetic", "shards": 40, "shard_work": "100 Mflop", "shard_size": 0, "result_size": 0}
        miners = [{"count": 3, "speed": "1 Gflop/s"}, {"name": "last", "speed": last}]
        allocation = {"type": rule, "speed": "measured"}
        run = self.simulate({"rounds": 40, "task": task, "miners": miners, "allocation": allocation, **config})
        return int(run.miners[-1]["shards"])

    def test_a_miner_that_was_down_works_again(self):
        faults = {"churn": [{"groups": ["last"], "from": "3 s", "until": "6 s"}]}
        for rule in ["webster", "dhondt", "largest_remainder"]:
            self.assertGreater(self.shards_of_last(rule, "1 Gflop/s", faults=faults, protocol={"deadline": "30 s"}), 300)

    def test_a_slow_miner_is_tried_only_now_and_then(self):
        self.assertIn(self.shards_of_last("webster", "5 Mflop/s") - 10, range(1, 7))


if __name__ == "__main__":
    unittest.main()
