# SPDX-License-Identifier: Apache-2.0
"""A rule of each family gives equal results in C++, in Python and built in. Usage: twins_test.py BUILD [TEST…]"""

import json
import shutil
import signal
import sys
import unittest
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
from own_work_test import BUILD, InFolder

CPP, PYTHON = [BUILD / "tests/system/own_work/twin_rules"], [sys.executable, Path(__file__).with_name("twin_rules.py")]
PLACES = {
    "policy": "/allocation/policy",
    "reward": "/incentives/reward",
    "aggregation": "/aggregation",
    "behavior": "/miners/1/behavior",
}
BUILT_IN = ["none", "work", {"type": "centered_clipping", "radius": 0.02, "iterations": 1}, "sign_flip"]
TUNED = {"type": "twin", "rate": 0.25}
LEARNING = {
    "rounds": 6,
    "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 200, "n_features": 6}},
    "miners": [{"name": "m", "count": 5, "stake": {"type": "uniform", "minimum": 1, "maximum": 3}}, {"count": 1}],
    "runtime": {"threads": 1},
}
UNEQUAL = {"task": {"type": "synthetic", "shards": 90, "shard_time": {"type": "uniform", "minimum": 1, "maximum": 2}}}
ASYNCHRONOUS = {"rounds": 60, "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 5}}}
TREE = {"exchange": {"type": "tree", "aggregators": 2}}


def choosing(rules: list[Any]) -> list[str]:
    return [f"--set={pointer}={json.dumps(rule)}" for pointer, rule in zip(PLACES.values(), rules)]


class Twins(InFolder):
    def command(self, program: list[Any], *words: object, **how: Any) -> str:
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        return self.call(*program, *words, "--out", "out", **how)

    def figures(self, program: list[Any], rules: list[Any]) -> list[float]:
        self.command(program, "run", "network.json", *choosing(rules))
        summary, miners = self.stored("summary"), pd.read_csv(self.folder / "out/miners.csv")
        return [summary.get("train_loss") or 0, summary["virtual_time_s"], *miners.shards, *miners.reward]

    def test_runs_are_equal(self) -> None:
        for sections in (UNEQUAL, ASYNCHRONOUS, TREE):
            with self.subTest(sections):
                self.network(**LEARNING | sections)
                plain, tuned = self.figures(CPP, BUILT_IN), self.figures(CPP, 4 * [TUNED])
                self.assertFalse(np.allclose(plain, tuned))
                np.testing.assert_allclose(self.figures(CPP, 4 * ["twin"]), plain, 1e-7)
                np.testing.assert_allclose(self.figures(PYTHON, 4 * [TUNED]), tuned, 1e-7)

    def test_studies_are_equal(self) -> None:
        deviation = {"name": "mine", "group": "m", "set": {"/behavior": TUNED}}
        self.network(**LEARNING, game={"deviations": [deviation], "coalitions": False, "dynamics": False})
        sweep = {
            "base": "network.json",
            "set": dict.fromkeys(PLACES.values(), "twin"),
            "axes": [{"name": name, "pointer": f"{pointer}/rate", "values": [0, 1]}
                     for name, pointer in PLACES.items()],
            "metrics": ["train_loss", "rewards/gini"],
            "repetitions": 1,
        }
        (self.folder / "grid.json").write_text(json.dumps(sweep))
        network = ["network.json", *choosing(4 * [TUNED])]
        for table, *words in (
            ("sweep", "sweep", "grid.json"),
            ("scale", "scale", *network, "--nodes=6,12", "--repetitions=1", "--no-advice"),
            ("plan", "plan", *network, "--least=/incentives/reward/rate=0,1", "--require=rewards/gini <= 0.15"),
            ("deviations", "incentives", *network),
        ):
            with self.subTest(table):
                tables = []
                for program in (CPP, PYTHON):
                    self.command(program, *words)
                    tables.append(pd.read_csv(self.folder / f"out/{table}.csv").select_dtypes("number"))
                self.assertGreater(tables[0].size, 0)
                pd.testing.assert_frame_equal(*tables, rtol=1e-7)

    def test_a_killed_run_resumes(self) -> None:
        self.network(**LEARNING | TREE)
        later = {"type": "intermittent", "behavior": TUNED, "after_rounds": 1}
        words = ["run", "network.json", *choosing([*3 * [TUNED], later])]
        for program in (CPP, PYTHON):
            self.command(program, *words)
            digest = self.stored("summary")["digest"]
            self.command(program, *words, "--checkpoint-every=0", mistake="killed", status=-signal.SIGKILL)
            self.command(program, *words, "--resume")
            self.assertEqual(self.stored("summary")["digest"], digest)

    def test_an_edited_script_is_computed_again(self) -> None:
        self.network(**LEARNING)
        script = Path(shutil.copy(PYTHON[1], self.folder))
        words = [sys.executable, script, "run", "network.json", "--set=/aggregation=twin", "--out=out"]
        self.call(*words)
        digest = self.stored("summary")["digest"]
        script.write_text(script.read_text().replace("0.02", "0.03"))
        self.call(*words, "--resume")
        self.assertNotEqual(self.stored("summary")["digest"], digest)
        self.assertEqual(json.loads((self.folder / "out.old-1" / "summary.json").read_text())["digest"], digest)

    def test_stress_finds_memory_that_is_not_saved(self) -> None:
        self.network(**LEARNING)
        words = ["stress", "network.json", "--messages=100"]
        for program in (CPP, PYTHON):
            self.assertIn("The engine passed", self.command(program, *words, *choosing(4 * [TUNED])))
            for family in ("reward", "aggregation", "behavior"):
                choice = f"--set={PLACES[family]}={json.dumps(TUNED)}"
                printed = self.command(program, *words, choice, mistake=family, status=1)
                self.assertIn(f'The fault is in your code. Your {family} "twin" gave another result', printed)

    def test_mistakes_are_named(self) -> None:
        self.network(**LEARNING | UNEQUAL)
        words = ["run", "network.json", *choosing(4 * ["twin"])]
        printed = self.command(CPP, *words, "--rounds=3")
        self.assertRegex(printed, 'no effect .*your aggregation "twin".*your behavior "twin"')
        efficiency = self.stored("summary")["parallel_efficiency"]
        for program in (CPP, PYTHON):
            printed = self.command(program, *words, mistake="throws", status=1)
            self.assertRegex(printed, 'in round 4, your reward "twin" .*planted')
            self.assertAlmostEqual(self.stored("summary")["parallel_efficiency"], efficiency)
            printed = self.command(program, *words, "--set=/aggregation/sign=-1.5", status=2)
            self.assertIn("/aggregation/sign: -1.5 is not legal; expected a whole number", printed)


if __name__ == "__main__":
    unittest.main()
