# SPDX-License-Identifier: Apache-2.0
"""Studies let one seed stand for all only if no shard is rounded at random."""

import sys
from pathlib import Path
import statistics
import unittest

from sweep_case import Case

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

# The default rounding now and then gives a shard to a slow miner with a small stake.
SMALL_STAKES = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 200, "shard_work": "1 Gflop", "shard_size": 0, "result_size": "1 kB"},
    "miners": [{"name": "fast", "count": 95, "stake": 100}, {"name": "slow", "count": 5, "stake": 1, "speed": "10 Mflop/s"}],
}
ROUNDED_BATCH = {
    "rounds": 3,
    "task": {"type": "timing", "parameters": "1M", "step_time": "1000 s", "reference_speed": "1 Gflop/s", "shards": 90},
    "miners": [{"count": 9, "stake": 100, "speed": "100 Gflop/s"}, {"count": 1, "stake": 1, "speed": "1 Gflop/s"}],
}
EQUAL_IN_TREE = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 5, "shard_work": "1 Gflop", "result_size": "1 MB"},
    "miners": [{"count": 12}],
    "exchange": {"type": "tree", "aggregators": 3, "bandwidth": "1 Mbit/s"},
}


class Chance(Case):
    def test_the_default_rounding_counts_as_random(self):
        for seed in (1, 11, 21, 31):
            with self.subTest(seed=seed):
                self.scale(SMALL_STAKES, 100, f"--seed={seed}")
                self.assertLess(self.mean_round_s(20), 3.2)

    def mean_round_s(self, seeds):
        axes = [{"pointer": "/seed", "values": [7000]}]
        self.write("replay.json", {"base": "out/decision.json", "axes": axes, "repetitions": seeds, "metrics": ["round_s"]})
        self.call("sweep", "replay.json", "--out=replay", "--force")
        return statistics.fmean(float(row["round_s"]) for row in self.rows("replay/sweep.csv"))

    @slow
    def test_a_promise_holds_under_other_seeds(self):
        for network, nodes in (ROUNDED_BATCH, 10), (EQUAL_IN_TREE, 12):
            with self.subTest(nodes):
                self.scale(network, nodes)
                promise, mean_s = self.decided(), self.mean_round_s(200)
                self.assertTrue(0.97 * promise["low"] <= mean_s <= 1.03 * promise["high"], (promise, mean_s))

    def test_a_plan_tests_a_rounded_batch_on_new_seeds(self):
        self.write("network.json", ROUNDED_BATCH)
        text = self.call("plan", "network.json", "--least=/miners/1/speed=1e8,1e11", "--require=round_s <= 3", "--out=out")
        self.assertNotIn("no random draws", text)
        self.assertIn("new seeds", text)


if __name__ == "__main__":
    unittest.main()
