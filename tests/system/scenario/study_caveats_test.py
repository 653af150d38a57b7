# SPDX-License-Identifier: Apache-2.0
"""Studies and comparisons name what their choice depends on, and rank only what is comparable."""

import json
import unittest
from pathlib import Path

from advice_case import CLASSES, AdviceCase, advice_in, visits
from table_files import TIMING

SUBNET = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 460},
    "miners": [{"name": "small", "count": 6, "stake": 10}, {"name": "large", "count": 4, "stake": 100}],
    "validators": [{"count": 3}],
    "consensus": "yuma",
    "incentives": {"reward": "consensus"},
}


class StudyCaveats(AdviceCase):
    def test_different_losses_are_not_ranked(self):
        base = visits(ignore=["patient"]) | {"rounds": 3}
        for other in ("linear_regression", {"type": "linear_svm"}):
            said = self.sweep(base, "/task/model", ["softmax_regression", other], "test_loss")
            self.assertIn("cannot be compared", said)
            self.assertEqual(advice_in("out"), [])
        for other, metric in (("linear_svm", "test_accuracy"), ("multilayer_perceptron", "test_loss")):
            said = self.sweep(base, "/task/model", ["softmax_regression", other], metric)
            self.assertNotIn("cannot be compared", said)

    def test_a_plan_does_not_show_the_largest_loss_as_a_mean(self):
        lossy = {"miners": [{"count": 40}], "faults": {"loss": {"rate": 0.05}}, "protocol": {"deadline": "9 s"}}
        Path("base.json").write_text(json.dumps(TIMING | lossy))
        done = self.command("plan", "base.json", "--most=/protocol/deadline=5s,20s", "--require=round_s <= 10 s")
        self.assertRegex(done.stdout, r"[\d.]+ % ± [\d.]+ +meets")

    def test_a_sentence_of_the_user_is_no_caveat_of_an_advice(self):
        base = TIMING | {"miners": [{"count": 2}], "warnings": ["our firewall shuts out port 80"]}
        self.assertIn("port 80", self.sweep(base, "/exchange/type", ["hub", "all_reduce"], "round_s"))
        self.assertNotIn("port 80", advice_in("out")[0].get("caveat", ""))

    def test_shutting_miners_out_does_not_count_as_paying_them(self):
        small, large = SUBNET["miners"]
        base = SUBNET | {"miners": [small | {"latency": "1000 s"}, large]}
        self.sweep(base, "/identity/minimum_stake", [0, 50], "round_s")
        self.assertIn("shuts out 6 honest miners", advice_in("out")[0]["caveat"])
        base["protocol"] = {"deadline": "500 s"}
        said = self.sweep(base, "/identity/minimum_stake", [0, 50], "/consensus/unpaid_honest_miners")
        self.assertRegex(said, "Nothing is ranked.*shuts out 6")
        self.assertEqual(advice_in("out"), [])

    def assert_goal_warns(self, base, pointer, values, figure, warning):
        Path("base.json").write_text(json.dumps(base))
        goal = {"base": "base.json", "axes": [{"pointer": pointer, "values": values}], "least": figure}
        Path("goal.json").write_text(json.dumps(goal | {"repetitions": 2}))
        for command in ("plan", "sweep"):
            done = self.command(command, "goal.json", f"--out={command}", "--force", "--threads=1")
            self.assertRegex(" ".join(done.stdout.split()), warning)
        self.assertRegex(advice_in("sweep")[0]["caveat"], warning)

    def test_a_goal_says_that_its_choice_shuts_miners_out(self):
        small, large = SUBNET["miners"]
        base = SUBNET | {"miners": [small | {"latency": "1000 s"}, large]}
        self.assert_goal_warns(base, "/identity/minimum_stake", [0, 50], "round_s", "shuts out 6 honest")
        done = self.command("plan", "base.json", "--least=/identity/minimum_stake=0,50", "--require=round_s <= 900 s")
        self.assertRegex(" ".join(done.stdout.split()), "shuts out 6 honest")

    def test_a_goal_says_that_its_figure_counts_identities(self):
        miners = [{"count": 4, "stake": 100}, {"name": "sybil", "stake": 100, "identities": 6}]
        base = {"seed": 1, "rounds": 2, "task": {"type": "synthetic", "shards": 300}, "miners": miners}
        self.assert_goal_warns(base, "/allocation/weighting", ["stake", "equal"], "/rewards/gini", "`sybil` as 6")
        done = self.command("plan", "base.json", "--least=/task/shards=100,300", "--require=/rewards/gini <= 0.9")
        self.assertRegex(" ".join(done.stdout.split()), "`sybil` as 6")

    def test_a_goal_says_that_its_losses_differ_in_kind(self):
        models = ["softmax_regression", "linear_svm"]
        self.assert_goal_warns(visits(), "/task/model", models, "train_loss", "cannot be compared")

    def test_a_comparison_of_subnets_shows_the_pay(self):
        miners = [{"count": 8}, {"count": 2, "behavior": "free_rider"}]
        for behavior in ("honest", "lazy"):
            self.run_config(SUBNET | {"miners": miners, "validators": [{"count": 3, "behavior": behavior}]})
            Path("run").rename(behavior)
        said = " ".join(self.command("report", "lazy", "honest").stderr.split())
        self.assertRegex(said, "attackers' .* lazy [^%]* 20.0 % .* honest [^%]* 0 % ")

    def test_equal_pay_of_identities_is_not_equal_pay_of_owners(self):
        miners = [{"count": 4, "stake": 100}, {"name": "sybil", "stake": 100, "identities": 6}]
        base = {"seed": 1, "rounds": 2, "task": {"type": "synthetic", "shards": 300}, "miners": miners}
        axis = ("/allocation/weighting", ["stake", "equal"])
        self.assertRegex(self.sweep(base, *axis, "/rewards/gini"), "Nothing is ranked.*`sybil` as 6")
        self.assertEqual(advice_in("out"), [])
        self.assertRegex(self.sweep(base, *axis, "/splitting/0/pay/gain"), ": `stake`")
        for weighting in axis[1]:
            found = self.findings(base | {"allocation": {"weighting": weighting}})
            Path("run").rename(weighting)
        self.assertIn("group sybil, miners 6, stake 20.0 %, work 60.0 %, pay 60.0 %", found)
        said = " ".join(self.command("report", "stake", "equal").stderr.split())
        self.assertRegex(said, r"gain.* stake [^%]* 0 % .* equal [^%]* 200(\.0)? %")  # 6/10 for 1/5

    def test_a_wide_tie_asks_for_more_seeds(self):
        miners = [{"count": 10, "stake": {"type": "pareto", "minimum": 10, "alpha": 1}}]
        base = {"seed": 1, "rounds": 1, "task": {"type": "synthetic", "shards": 100}, "miners": miners}
        axis = ("/allocation/weighting", ["stake", "equal"])
        self.assertRegex(self.sweep(base, *axis, "round_s"), "undecided.*`repetitions`")
        self.assertNotIn("`repetitions`", self.sweep(base | {"miners": [{"count": 10}]}, *axis, "round_s"))

    def test_a_small_turn_far_from_the_limit_promises_nothing(self):
        miners = [{"count": 20}, {"behavior": {"type": "sign_flip", "scale": 8}}]
        task = {"type": "learning", "data": CLASSES | {"class_sep": 2}, "placement": "iid"}
        Path("base.json").write_text(json.dumps({"seed": 1, "rounds": 5, "task": task, "miners": miners}))
        goal = ("--most=/miners/1/count=1,20", "--require=test_accuracy >= 60%")
        self.command("plan", "base.json", *goal, "--seeds=2", "--out=out", "--threads=1")
        summary = json.loads(Path("out/summary.json").read_text())
        self.assertFalse(summary["monotonic"])
        self.assertNotIn("better values", Path("out/findings.json").read_text())

    def test_a_comparison_prints_its_answer_with_clear_names(self):
        for latency in (1, 2):
            self.run_config(TIMING | {"miners": [{"name": "near"}, {"name": "far", "latency": f"{latency} s"}]})
            Path("run").rename(f"run{latency}")
        done = self.command("report", "run1", "run2")
        self.assertEqual(done.stdout, "comparison.html\n")
        self.assertIn("Lowest round time: `far latency 1 s`", done.stderr)
        self.assertRegex(done.stderr, "far latency 2 s .* run2\n")


if __name__ == "__main__":
    unittest.main()
