# SPDX-License-Identifier: Apache-2.0
"""A plan of one field and a sweep judge by the same rules, whichever figures their conditions name."""

import sys
from pathlib import Path
import os
import random
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

ALL_CASES = os.environ.get("STAKEMINE_ALL_CASES") == "1"
CHEATS = {"seed": 1, "rounds": 5, "task": {"type": "synthetic", "shards": 100, "shard_time": "1 s"},
          "miners": [{"name": "honest", "count": 20}, {"name": "cheats", "count": 1, "behavior": "sign_flip"}],
          "protocol": {"deadline": "6 s"}}
UNEQUAL = {"name": "honest", "count": 20, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.3}}
CHECKED = CHEATS | {"task": CHEATS["task"] | {"shards": 200}, "miners": [UNEQUAL, CHEATS["miners"][1]],
                    "protocol": {"deadline": "10 s", "verification": {"type": "audit", "probability": 0.1}}}
BUFFERED = CHECKED | {"rounds": 20, "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 2}}}
LEARNING = {"seed": 1, "rounds": 4, "miners": [UNEQUAL | {"count": 6}], "protocol": {"quorum": 0.5},
            "task": {"type": "learning", "data": {"type": "make_blobs", "n_samples": 300}}}
COUNT = "/miners/0/count"
QUESTIONS = [(CHEATS, COUNT, "2,40"), (CHECKED, COUNT, "10,60"), (CHECKED, "/protocol/deadline", "2,40"),
             (BUFFERED, "/protocol/asynchronous/buffer", "1,16"), (LEARNING, "/protocol/quorum", "0.2,1")]
SCORES = {"test_accuracy", "precision", "sensitivity", "specificity", "f1", "auc", "test_auc"}


def numbers_in(value, path=""):
    if isinstance(value, (int, float)):
        return {path[1:]: float(value)}
    parts = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    return {key: number for name, part in parts for key, number in numbers_in(part, f"{path}/{name}").items()}


def may_lift_the_rule(figure, sign):
    name = figure.rpartition("/")[2]
    if sign == ">=":
        return figure.startswith("useful_") or name in SCORES
    return figure.startswith("useful_") or name in {"lost_share", "lost_work_share", "train_loss", "test_loss", "test_rmse"}


def conditions_that_always_hold(figures):
    """Returns them in groups of the size that one goal can take."""
    further = [f"{figure} {sign} {limit}" for figure in sorted(figures) for sign, limit in (("<=", 1e30), (">=", -1e30))
               if not may_lift_the_rule(figure, sign)]
    return [further[first:first + 30] for first in range(0, len(further), 30)]


class GoalCase(StudyCase):
    def figures_of(self, network):
        self.write("net.json", network)
        self.call("run", "net.json", "--out", "run", "--force")
        figures = numbers_in(self.read("run/summary.json"))
        del figures["wall_time_s"]
        return figures

    def plan(self, pointer, ends, *conditions, seeds=2):
        required = [word for condition in conditions for word in ("--require", condition)]
        return self.call("plan", "net.json", "--least", f"{pointer}={ends}", *required, "--seeds", str(seeds),
                         "--out", "out", "--force", status=None)

    def verdicts_of_plan(self, *question):
        self.plan(*question)
        searched = [row for row in self.rows("out/plan.csv") if row["step"] == "search"]
        return {float(row["value"]): row["meets"] == "1" for row in searched}

    def verdicts_of_sweep(self, pointer, values, *conditions, least="miners"):
        axis = {
            "name": "value",
            "pointer": pointer,
            "values": [int(value) if value % 1 == 0 else value for value in values],
        }
        self.write("goal.json", {"base": "net.json", "axes": [axis], "repetitions": 2, "least": least,
                                 "require": conditions, "new_seeds": False})
        self.call("sweep", "goal.json", "--out", "swept", "--force", status=None)
        table = [part for part in self.page_data("swept")["result"]["parts"] if part["topic"] == "designs"][-1]
        return {float(row[0]): row[-1] in {"chosen", "meets", "tie", "undecided"} for row in table["rows"]}


class Laws(GoalCase):
    @slow
    def test_a_plan_and_a_sweep_accept_the_same_values(self):
        draw = random.Random(1)
        seen = set()
        for network, pointer, ends in QUESTIONS:
            figures = self.figures_of(network)
            for figure in sorted(figures) if ALL_CASES else ["round_s", *draw.sample(sorted(figures), 5)]:
                conditions = [f"{name} {draw.choice(['<=', '>='])} {figures[name]:.9g}"
                              for name in [figure, *draw.sample(sorted(figures), draw.randrange(2))]]
                with self.subTest(pointer=pointer, conditions=conditions):
                    planned = self.verdicts_of_plan(pointer, ends, *conditions)
                    self.assertEqual(planned, self.verdicts_of_sweep(pointer, sorted(planned), *conditions))
                    seen |= set(planned.values())
        self.assertEqual(seen, {False, True})

    @slow
    def test_a_further_condition_makes_no_value_acceptable(self):
        for network, pointer, ends in (QUESTIONS[1], QUESTIONS[4]):
            figures = self.figures_of(network)
            alone = self.verdicts_of_plan(pointer, ends, "round_s <= 1000")
            rejected = {value for value, meets in alone.items() if not meets}
            self.assertTrue(rejected, "some values do too little work")
            for conditions in conditions_that_always_hold(figures):
                with self.subTest(conditions=conditions):
                    verdicts = self.verdicts_of_plan(pointer, ends, *conditions, "round_s <= 1000")
                    self.assertEqual({verdicts[value] for value in rejected & verdicts.keys()}, {False})

    @slow
    def test_a_further_condition_makes_no_cell_of_a_sweep_acceptable(self):
        for network, pointer, values in [(BUFFERED, "/protocol/asynchronous/buffer", [1, 16]),
                                         (CHECKED, "/protocol/deadline", [8, 40])]:
            further = conditions_that_always_hold(self.figures_of(network))
            for least in ("round_s", "bytes"):
                alone = self.verdicts_of_sweep(pointer, values, least=least)
                self.assertEqual([alone[value] for value in values], [False, True])
                for conditions in further:
                    with self.subTest(least=least, conditions=conditions):
                        self.assertFalse(self.verdicts_of_sweep(pointer, values, *conditions, least=least)[values[0]])


class Answers(GoalCase):
    def answer(self, network, ends, *conditions):
        self.write("net.json", network)
        self.said = self.plan(COUNT, ends, *conditions, seeds=5)
        return self.read("out/summary.json")["meets"]["value"]

    def test_a_network_that_does_no_work_meets_nothing(self):
        self.assertEqual(self.answer(CHEATS, "2,40", "attack/reward_share <= 4 %"), 24)
        self.assertIn("no update", self.table("values")[0]["result"])

    def test_an_error_rate_does_not_excuse_lost_work(self):
        alone = self.answer(CHECKED, "10,100", "round_s <= 40 s")
        self.assertGreaterEqual(self.answer(CHECKED, "10,100", "round_s <= 40 s", "verification/error_rate <= 5 %"), alone)
        for lifting in ("lost_share <= 90 %", "lost_work_share <= 90 %", "useful_shards >= 0"):
            self.assertLess(self.answer(CHECKED, "10,100", "round_s <= 40 s", lifting), alone)

    def test_each_share_of_the_attackers_is_tested_in_longer_runs(self):
        leaving = {"type": "exponential", "up": "200 s", "down": "200 s", "groups": ["honest"], "effect": "leave",
                   "start": "up"}
        task = {"type": "synthetic", "shards": 1000, "shard_time": "10 ms", "shard_size": 0, "result_size": 0}
        network = CHEATS | {"rounds": 10, "task": task, "faults": {"churn": [leaving]}, "protocol": {"deadline": 10}}
        for figure in ("attack/work_share", "pay/groups/1/pay"):
            self.answer(network, "2,40", f"{figure} <= 12 %")
            self.assertIn("does not hold in longer runs", self.said)

    def test_a_loss_that_no_seed_has_seen_has_an_interval(self):
        self.answer({"seed": 1, "rounds": 3, "task": {"type": "synthetic", "shards": 8, "shard_time": "1 s"},
                     "miners": [{"count": 8}], "faults": {"loss": {"rate": 0.001}}, "protocol": {"deadline": "60 s"}},
                    "7,8", "lost_share <= 5 %")
        self.assertEqual(self.table("values")[0]["lost work"], "0 % (0 to 2.9)")  # 3 of 7 · 3 · 5 assignments


if __name__ == "__main__":
    unittest.main()
