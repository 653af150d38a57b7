# SPDX-License-Identifier: Apache-2.0
"""A sweep and a scaling study take the user's functions of a run as metrics."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

import stakemine as sm

PROGRAM = pathlib.Path(sm.__path__[0]).absolute().parents[1] / "tools" / "stakemine" / "stakemine"
MINERS = [{"count": 4, "stake": {"type": "lognormal", "median": 10, "sigma": 1}}]
NETWORK = {"seed": 1, "rounds": 2, "task": {"type": "synthetic", "shards": 40}, "miners": MINERS}
COUNT = "/miners/0/count"


def richest(run):
    return run.miners.reward.max() / run.miners.reward.sum()


def by_single_runs(counts):
    return [richest(sm.run(NETWORK, seed=seed, set={COUNT: count})) for count in counts for seed in (1, 2)]


class OwnFigures(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.out = pathlib.Path(scratch.name, "out")

    def test_a_sweep_has_a_column_for_each(self):
        metrics = ["round_s", richest, {"size": lambda run: run.config["miners"][0]["count"], "none": lambda _: None}]
        sweep = sm.sweep(NETWORK, {COUNT: [2, 8]}, seeds=2, metrics=metrics, out=self.out)
        self.assertEqual(list(sweep.runs.columns[-4:]), ["round_s", "richest", "size", "none"])
        self.assertEqual(list(sweep.runs["richest"]), by_single_runs([2, 8]))
        self.assertEqual(list(sweep.runs["size"]), [2, 2, 8, 8])
        (self.out / "conclusions.json").unlink()
        subprocess.run([PROGRAM, "report", self.out], check=True, capture_output=True)
        self.assertTrue(sm.open(self.out).runs.equals(sweep.runs))
        again = subprocess.run([PROGRAM, "sweep", self.out / "sweep.json"], capture_output=True, text=True, check=False)
        self.assertIn('"richest" is a function of your program', again.stderr)

    def test_a_goal_can_name_one(self):
        sweep = sm.sweep(NETWORK, {COUNT: [1, 8, 30]}, seeds=2, metrics=richest, least="bytes", require="richest <= 0.9")
        self.assertIn("`count = 8`", sweep.answer)
        self.assertIn("`count = 30`", sm.sweep(NETWORK, {COUNT: [1, 30]}, metrics=richest, least="richest").answer)

    def test_a_goal_warns_if_it_chooses_the_attackers_or_the_faults(self):
        attacked = NETWORK | {"miners": [*MINERS, {"name": "lazy", "count": 1, "behavior": "free_rider"}]}
        attacked["protocol"] = {"deadline": 100}
        for pointer, values, warns in (
            ("/miners/1/count", [1, 2], True),
            ("/miners/lazy/stake", [1, 2], True),
            ("/faults/loss/rate", [0, 0.01], True),
            (COUNT, [4, 8], False),
        ):
            sweep = sm.sweep(attacked, {pointer: values}, metrics=richest, least="richest")
            self.assertEqual("nobody can choose" in str(sweep), warns, pointer)

    def test_a_limit_with_a_unit_is_refused_with_its_remedy(self):
        with self.assertRaisesRegex(sm.ConfigError, 'without a unit, such as "richest <= 0.5"'):
            sm.sweep(NETWORK, {COUNT: [1, 8]}, metrics=richest, least="bytes", require="richest <= 90 %")

    def test_a_plan_can_name_one(self):
        goal = {"require": "richest <= 0.9", "metrics": richest, "seeds": 2}
        self.assertEqual(sm.plan(NETWORK, least={COUNT: (1, 30)}, **goal | {"require": "richest <= 0.999"}).value, 2)
        with self.assertRaisesRegex(sm.ConfigError, "name richest in `require`"):
            sm.plan(NETWORK, least={COUNT: (1, 30)}, **goal | {"require": "bytes >= 1"})
        base = self.out.with_name("network.json")
        base.write_text(json.dumps(NETWORK))
        sweep = {"base": os.path.relpath(base), "axes": [{"pointer": COUNT, "values": [1, 8, 30]}], "least": "bytes"}
        self.assertEqual(sm.plan(sweep, out=self.out, **goal).set, {COUNT: 8})
        self.assertEqual(sm.plan(sweep, out=self.out, resume=True, **goal).set, sm.open(self.out).set)
        self.assertEqual(sm.sweep(sweep, **goal).advice[0]["set"], {COUNT: 8})
        with self.assertRaisesRegex(sm.ConfigError, "^/repetitions"):
            sm.plan(sweep | {"repetitions": 0})
        with self.assertRaisesRegex(sm.ConfigError, r"use sm.sweep\(network, axes"):
            sm.plan(sweep, set={"/set/~1task": object()})

    def test_scale_has_it_in_its_tables_and_resumes(self):
        options = {"repetitions": 2, "metrics": [richest, "rewards/gini"], "out": self.out}
        sm.scale(NETWORK, nodes=[2], advice=False, **options)
        curve = sm.scale(NETWORK, nodes=[8], advice=False, resume=True, **options)
        self.assertEqual(list(curve.runs["richest"]), by_single_runs([2, 8]))
        self.assertEqual(list(curve.runs.columns[-2:]), ["richest", "rewards/gini"])
        self.assertIn('"measure":"richest"', curve.page)

    def test_it_sees_all_rounds_of_a_long_run(self):
        network = NETWORK | {"rounds": 104_500, "miners": [{"count": 1}], "task": {"type": "synthetic", "shards": 1}}
        sweep = sm.sweep(network, {COUNT: [1]}, seeds=1, metrics={"seen": lambda run: len(run.rounds)})
        self.assertEqual(list(sweep.runs["seen"]), [104_500])

    def test_mistakes_are_named(self):
        for metric, error, words in (
            (lambda _: 1, sm.ConfigError, "needs a name"),
            (3, sm.ConfigError, "is not legal"),
            ({"a b": richest}, sm.ConfigError, "name is not legal"),
            ({"round_s": richest}, sm.ConfigError, "another column has this name"),
            ({"text": lambda _: "1"}, TypeError, "text has returned a str"),
            ({"wrong": lambda _: 1 / 0}, ZeroDivisionError, "division"),
        ):
            with self.subTest(words), self.assertRaisesRegex(error, words):
                sm.sweep(NETWORK, {COUNT: [2]}, seeds=1, metrics=[metric])
            with self.subTest(words), self.assertRaisesRegex(error, words):
                sm.scale(NETWORK, nodes=2, repetitions=1, metrics=[metric])

    def test_the_summary_of_a_rate_is_total_work_over_total_time(self):
        sweep = sm.sweep(NETWORK, {COUNT: [4]}, metrics=["useful_rate", "useful_shards", "virtual_time_s"])
        row, runs = sweep.summary.set_index("measure").loc["useful_rate"], sweep.runs
        self.assertAlmostEqual(row["estimate"], runs["useful_shards"].sum() / runs["virtual_time_s"].sum())
        self.assertAlmostEqual(row["mean"], runs["useful_rate"].mean())
        self.assertLess(row["estimate"], row["mean"])


if __name__ == "__main__":
    unittest.main()
