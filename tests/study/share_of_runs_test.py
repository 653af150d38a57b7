# SPDX-License-Identifier: Apache-2.0
"""Conditions that must hold in a share of the runs, on a network whose shares follow from a formula."""

import sys
from pathlib import Path
import math
import unittest
from statistics import NormalDist

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

SPEED, COUNT = "/miners/0/speed", "/miners/0/count"
SIGMA, MINERS, LIMIT_S = 0.5, 4, 10
UNLUCKY_SEED = 28
NETWORK = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "synthetic", "shards": MINERS, "shard_work": "10 Gflop", "result_size": 0},
    "miners": [{"count": MINERS, "slowdown": {"type": "lognormal", "sigma": SIGMA}}],
    "network": {"tcp": False, "link": {"latency": 0}},
}
CONDITION = f"round_s <= {LIMIT_S} s"
FIELD = ("plan", "network.json", f"--least={SPEED}=1e8,1e11", f"--require={CONDITION}", "--out=out")


def true_share(speed):
    """Each miner needs 10 Gflop / speed, times a factor with the median 1. The round waits for all of them."""
    return NormalDist(0, SIGMA).cdf(math.log(LIMIT_S * speed / 1e10)) ** MINERS


def recommended(plan):
    return plan["set"][SPEED]


class ShareOfRuns(StudyCase):
    def setUp(self):
        super().setUp()
        self.write("network.json", NETWORK)
        axis = {"pointer": SPEED, "values": [2e9, 2.5e9, 3e9, 3.5e9, 4e9, 5e9, 8e9]}
        self.goal = {"base": "network.json", "repetitions": 5, "axes": [axis], "require": [CONDITION], "most": "round_s"}

    def test_an_answer_for_the_mean_says_how_often_it_holds(self):
        text = self.call(*FIELD)
        plan = self.read("out/summary.json")
        self.assertLess(true_share(recommended(plan)), 0.95)
        self.assertIn(f"held in {plan['in_runs']['held']} of {plan['in_runs']['runs']} runs", text)
        self.assertIn("--in-runs 95%", text)

    def test_a_confirmed_answer_has_the_share(self):
        for share in (0.8, 0.95, 0.99):
            text = self.call(*FIELD, f"--in-runs={share:.0%}", "--force")
            plan = self.read("out/summary.json")
            self.assertIn("Confirmed on", text)
            self.assertGreaterEqual(plan["in_runs"]["at_least"], share)
            self.assertGreaterEqual(true_share(recommended(plan)), share)
            self.assertLess(true_share(recommended(plan) / 1.5), share, "the margin is below a half")

    def test_the_count_is_that_of_the_runs_in_the_table(self):
        self.call(*FIELD, "--in-runs=0.95")
        plan = self.read("out/summary.json")
        checks = [row for row in self.rows("out/plan.csv") if row["step"] == "check"]
        times = [float(row["figure"]) for row in checks if float(row["value"]) == recommended(plan)]
        self.assertEqual(plan["in_runs"]["runs"], len(times))
        self.assertEqual(plan["in_runs"]["held"], sum(time <= LIMIT_S for time in times))
        searched = {row["seed"] for row in self.rows("out/plan.csv") if row["step"] == "search"}
        self.assertFalse(searched & {row["seed"] for row in checks})

    def test_a_file_has_the_same_key(self):
        self.write("goal.json", self.goal | {"in_runs": "95 %"})
        self.assertIn("Confirmed on 320 new seeds", self.call("plan", "goal.json", "--out=plan"))
        self.assertGreaterEqual(true_share(self.read("plan/summary.json")["set"][SPEED]), 0.95)
        self.write("goal.json", self.goal)
        self.assertIn("Confirmed on 320 new seeds", self.call("sweep", "goal.json", "--in-runs=95%", "--out=sweep"))
        self.assertGreaterEqual(true_share(self.read("sweep/advice.json")[0]["set"][SPEED]), 0.95)

    def lose_messages(self, seed=1):
        """Each miner loses its work with a chance of 0.1 %, so n miners lose nothing in a share of 0.999^n."""
        task = {"type": "synthetic", "shards_per_miner": 1, "shard_time": "10 s", "result_size": 0}
        faults = {"faults": {"loss": {"rate": "0.05 %"}}, "protocol": {"deadline": "30 s"}}
        self.write("network.json", {"seed": seed, "rounds": 1, "task": task, "miners": [{"count": 20}]} | faults)

    @slow
    def test_all_studies_reach_a_share_that_lies_far_from_the_end_of_their_search(self):
        self.lose_messages()
        axis = {"pointer": COUNT, "range": {"from": 1, "to": 1000, "count": 30, "spacing": "logarithmic"}}
        goal = {"base": "network.json", "axes": [axis], "require": ["lost_share <= 0"], "most": "useful_shards"}
        self.write("goal.json", goal)
        field = ("network.json", f"--most={COUNT}=1,1000", "--require=lost_share <= 0")
        counts = [self.printed_json("plan", *words, "--in-runs=90%")["set"][COUNT] for words in (field, ["goal.json"])]
        counts.append(self.printed_json("sweep", "goal.json", "--in-runs=90%")["advice"][0]["set"][COUNT])
        for count in counts:
            self.assertTrue(35 <= count <= math.log(0.9) / math.log(0.999), counts)

    def test_one_unlucky_seed_does_not_end_the_search(self):
        # About 96 % of the runs lose nothing, whatever the speed. One of the first five seeds does lose work.
        self.lose_messages(seed=UNLUCKY_SEED)
        question = (f"--least={SPEED}=1e8,1e11", "--require=round_s <= 20 s", f"--set={COUNT}=40", "--in-runs=90%")
        self.assertIn("Confirmed on", self.call("plan", "network.json", *question, "--out=out"))
        searched = [row for row in self.rows("out/plan.csv") if row["step"] == "search"]
        self.assertEqual(len({row["seed"] for row in searched if row["meets"] == "1" and float(row["lost_share"])}), 1)

    def test_a_share_that_no_value_has_is_out_of_reach(self):
        self.lose_messages()
        question = (f"--least={SPEED}=1e8,1e11", "--require=round_s <= 20 s", f"--set={COUNT}=40", "--in-runs=99%")
        text = self.call("plan", "network.json", *question, "--out=out", status=1)
        self.assertRegex(text, r"No value that was tried meets .* Closest: .*, which held in [\d,]+ of [\d,]+ runs")
        plan = self.read("out/summary.json")
        self.assertEqual(plan["outcome"], "out_of_reach")
        self.assertNotIn("meets", plan)
        self.assertFalse((self.folder / "out/meets").exists())

    def test_a_small_budget_confirms_nothing(self):
        text = self.call(*FIELD, "--in-runs=99.999%")
        self.assertIn("Not confirmed", text)
        self.assertIn("the budget is too small", text)
        plan = self.read("out/summary.json")
        self.assertFalse(plan["confirmed"])
        self.assertNotIn("safer", plan)

    def test_refuses_a_share_that_no_runs_can_show(self):
        for share in ("100%", "0", "95", "most"):
            self.assertIn("--in-runs", self.call(*FIELD, f"--in-runs={share}", status=2))
        self.write("goal.json", {"base": "network.json", "axes": self.goal["axes"], "metrics": ["round_s"]})
        self.assertIn("require", self.call("sweep", "goal.json", "--in-runs=95%", status=2))
        self.assertFalse((self.folder / "out").exists())


if __name__ == "__main__":
    unittest.main()
