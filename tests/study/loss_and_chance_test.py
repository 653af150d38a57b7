# SPDX-License-Identifier: Apache-2.0
"""Studies weigh a loss by the work of its shards, and let one seed stand for all only if the seed cannot matter."""

import statistics
import unittest

from study_case import StudyCase

NO_SIZES = {"type": "synthetic", "shard_size": 0, "result_size": 0}
# The long task is 2 % of the shards, and 55 % of the work.
LONG_TASK = {
    "seed": 1,
    "rounds": 1,
    "task": NO_SIZES | {"shard_time": {"type": "explicit", "values": [10] * 24 + [600] + [10] * 25}},
    "miners": [{"count": 16}],
    "protocol": {"dispatch": {"queue": "shared"}, "deadline": "60 s"},
}
# The default rounding now and then gives a shard to a slow miner with a small stake.
SMALL_STAKES = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 200, "shard_work": "1 Gflop", "shard_size": 0, "result_size": "1 kB"},
    "miners": [{"name": "fast", "count": 95, "stake": 100}, {"name": "slow", "count": 5, "stake": 1, "speed": "10 Mflop/s"}],
}
ROUNDED_BATCH = {
    "rounds": 3,
    "task": {"type": "timing", "parameters": "1M", "step_time": "1000 s", "shards": 90},
    "miners": [{"count": 9, "stake": 100, "speed": "100 Gflop/s"}, {"count": 1, "stake": 1, "speed": "1 Gflop/s"}],
}
EQUAL_IN_TREE = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 5, "shard_work": "1 Gflop", "result_size": "1 MB"},
    "miners": [{"count": 12}],
    "exchange": {"type": "tree", "aggregators": 3, "bandwidth": "1 Mbit/s"},
}


class Case(StudyCase):
    def scale(self, network, nodes, *flags):
        self.write("network.json", network)
        return self.call("scale", "network.json", f"--nodes={nodes}", "--out=out", "--force", *flags)

    def sweep(self, network, axes, command="sweep", status=0, **fields):
        self.write("network.json", network)
        axes = [{"pointer": pointer, "values": values} for pointer, values in axes.items()]
        self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 4} | fields)
        return self.call(command, "sweep.json", "--out=out", "--force", status=status)


class LostWork(Case):
    def test_scale_lets_the_longest_task_finish(self):
        text = self.scale(LONG_TASK, "8,16")
        self.assertAlmostEqual(self.decided()["time_s"], 610, delta=21)
        self.assertEqual(self.decided()["lost_work_share"], 0)
        self.assertIn("losing 55.0 %", text)
        self.assertNotIn("Bottleneck at 16 nodes: time limits", text)
        row = self.table("curve")[-1]
        self.assertEqual((row["lost share of the work"], row["lost shards"]), ("55.0 %", "2.0 %"))

    def test_a_sweep_does_not_recommend_dropping_it(self):
        axis = {"/protocol/deadline": ["60 s", "700 s"]}
        self.assertIn("less useful work", self.sweep(LONG_TASK, axis, metrics=["round_s"]))
        self.assertEqual([option for option in self.read("out/advice.json") if "60" in str(option["set"])], [])

    def test_a_plan_drops_it_only_if_a_condition_allows_the_lost_work(self):
        axis = {"/protocol/deadline": ["60 s", "900 s"]}
        for conditions, deadline in ([], 900), (["lost_share <= 5 %"], 900), (["lost_work_share <= 60 %"], 60):
            with self.subTest(conditions):
                text = self.sweep(LONG_TASK, axis, "plan", least="round_s", require=conditions)
                self.assertEqual(self.read("out/meets/summary.json")["lost_work_share"] > 0.5, deadline == 60, text)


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

    def test_a_promise_holds_under_other_seeds(self):
        for network, nodes in (ROUNDED_BATCH, 10), (EQUAL_IN_TREE, 12):
            with self.subTest(nodes):
                self.scale(network, nodes)
                promise, mean_s = self.decided(), self.mean_round_s(200)
                self.assertTrue(0.97 * promise["low"] <= mean_s <= 1.03 * promise["high"], (promise, mean_s))

    def test_a_plan_tests_a_rounded_batch_on_new_seeds(self):
        self.write("network.json", ROUNDED_BATCH)
        text = self.call("plan", "network.json", "--least=/miners/1/speed=1e8,1e11", "--require=round_s <= 2", "--out=out")
        self.assertNotIn("no random draws", text)
        self.assertIn("new seeds", text)


class SizeOfJob(Case):
    NETWORK = {
        "rounds": 2,
        "task": {"type": "synthetic", "shards": 40, "shard_work": "1 Gflop"},
        "miners": [{"count": 8, "stake": {"type": "lognormal", "median": 10, "sigma": 1}}],
    }

    def test_a_sweep_recommends_no_other_job(self):
        lognormal = [{"type": "lognormal", "median": median, "sigma": 0.1} for median in (1e9, 2e9)]
        for pointer, values in (
            ("/task/shard_work", ["1 Gflop", "2 Gflop"]),
            ("/task/shard_work", lognormal),
            ("/task/shards", [40, 80]),
            ("/task/shard_size", ["100 MB", "1 kB"]),
            ("/task/result_size", ["100 MB", "1 kB"]),
        ):
            with self.subTest(pointer, values=values):
                self.sweep(self.NETWORK, {"/allocation/weighting": ["stake", "equal"], pointer: values}, metrics=["round_s"])
                advice = self.read("out/advice.json")
                self.assertEqual(
                    {tuple(option["set"].items()) for option in advice}, {(("/allocation/weighting", "equal"),)}
                )
                self.assertTrue(all(option["after"] < option["before"] for option in advice), advice)


if __name__ == "__main__":
    unittest.main()
