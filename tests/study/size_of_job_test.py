# SPDX-License-Identifier: Apache-2.0
"""Studies weigh a loss by the work of its shards, and recommend no smaller job."""

import unittest

from sweep_case import Case

NO_SIZES = {"type": "synthetic", "shard_size": 0, "result_size": 0}
# The long task is 2 % of the shards, and 55 % of the work.
LONG_TASK = {
    "seed": 1,
    "rounds": 1,
    "task": NO_SIZES | {"shard_time": {"type": "explicit", "values": [10] * 24 + [600] + [10] * 25}},
    "miners": [{"count": 16}],
    "protocol": {"dispatch": {"queue": "shared"}, "deadline": "60 s"},
}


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
