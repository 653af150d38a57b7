# SPDX-License-Identifier: Apache-2.0
"""Answers and advice name what a decision depends on, and compare only what is comparable."""

import json
import random
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of, write_csv

SUBNET = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 460},
    "miners": [{"name": "small", "count": 6, "stake": 10}, {"name": "large", "count": 4, "stake": 100}],
    "validators": [{"count": 3}],
    "consensus": "yuma",
    "incentives": {"reward": "consensus"},
}
CLASSES = {"type": "make_classification", "n_samples": 2000, "n_features": 12, "n_informative": 8, "n_classes": 4}


def advice_in(folder):
    return json.loads(Path(folder, "advice.json").read_text())


def visits(**keys):
    """Returns a config for patients with two rows each and a rare outcome."""
    draw = random.Random(1)
    ages = [draw.randrange(100) for _ in range(2000)]
    rows = [[row // 2, age, int(draw.random() < 0.5 * (age / 100) ** 3)] for row, age in enumerate(ages)]
    write_csv("rows.csv", [["patient", "age", "ill"], *rows])
    data = {"type": "csv", "path": "rows.csv", "label": "ill", "standardize": True} | keys
    training = {"type": "distributed_gradient", "learning_rate": 1}
    task = {"type": "learning", "data": data, "placement": "iid", "training": training}
    return {"seed": 1, "rounds": 40, "task": task, "miners": [{"count": 2}]}


class Decisions(InFolder):
    def findings(self, config):
        self.run_config(config)
        return Path("run/findings.json").read_text()

    def sweep(self, base, pointer, values, metric):
        Path("base.json").write_text(json.dumps(base))
        axes = [{"pointer": pointer, "values": values}]
        sweep = {"base": "base.json", "axes": axes, "repetitions": 2, "metrics": [metric]}
        Path("sweep.json").write_text(json.dumps(sweep))
        return " ".join(self.command("sweep", "sweep.json", "--out=out", "--force", "--threads=1").stdout.split())

    def test_a_tie_does_not_advise_the_mean(self):
        placement = {"type": "dirichlet", "alpha": 0.3}
        task = {"type": "learning", "data": CLASSES | {"class_sep": 2}, "placement": placement}
        miners = [{"count": 15}, {"count": 5, "behavior": {"type": "inner_product", "scale": 4}}]
        found = self.findings({"seed": 3, "rounds": 30, "task": task, "miners": miners, "aggregation": "krum"})
        self.assertRegex(found, "(?s)Better [a-z ]*: `trimmed_mean`.*aggregation mean, attacked yes")
        self.assertRegex(found, r"(?s)for 25.0 % of the stake.*attackers' share of the weight 1?\d\.\d %")
        (advice,) = advice_in("run")
        self.assertIn("trimmed_mean", str(advice["set"]))

    def test_different_losses_are_not_ranked(self):
        base = visits(ignore=["patient"]) | {"rounds": 3}
        for other in ("linear_regression", {"type": "linear_svm"}):
            said = self.sweep(base, "/task/model", ["softmax_regression", other], "test_loss")
            self.assertIn("cannot be compared", said)
            self.assertEqual(advice_in("out"), [])
        for other, metric in (("linear_svm", "test_accuracy"), ("multilayer_perceptron", "test_loss")):
            said = self.sweep(base, "/task/model", ["softmax_regression", other], metric)
            self.assertNotIn("cannot be compared", said)

    def test_a_larger_clip_corrects_low_risks(self):
        config, privacy = visits(ignore=["patient"]), {"unit": "record", "budget": 8}
        self.assertRegex(self.findings(config | {"privacy": privacy | {"clip": 0.5}}), "(?s)too low.*/privacy/clip")
        self.assertNotIn("too low", self.findings(config | {"privacy": privacy | {"clip": 5}}))

    def test_the_hub_is_not_blamed_for_the_link_of_a_leader(self):
        votes = {"type": "quorum", "timeout": "1 s", "leader": {"timeout": "100 s", "link": "own"}}
        found = self.findings(TIMING | {"miners": [{"count": 20}], "validators": [{"count": 2}], "consensus": votes})
        self.assertIn("leader's link", found)
        self.assertNotIn("10 Gbit/s", found)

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

    def test_a_leave_after_the_run_does_not_change_who_completes_a_quorum(self):
        protocol = {"deadline": "1000 s", "quorum": 0.5, "notice_leave": True}
        base = TIMING | {"rounds": 3, "miners": [{"count": 12}], "protocol": protocol}
        results = []
        for churn in ([], [{"from": "1e8 s", "effect": "leave"}]):
            self.run_config(base | {"faults": {"churn": churn}})
            results.append(column_of("run/miners.csv", "reward"))
        self.assertEqual(*results)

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


if __name__ == "__main__":
    unittest.main()
