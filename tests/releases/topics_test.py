# SPDX-License-Identifier: Apache-2.0
"""findings.json keeps the released topics that the stored folders do not show. The argument is the program."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "scenario"))

from finding_laws import own_figures  # noqa: E402

PROGRAM = str(Path(sys.argv.pop(1)).absolute())
TIMING = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "timing", "parameters": 100000, "step_time": "1 s"},
    "miners": [{"count": 8}, {"count": 2, "speed": "0.25 Gflop/s"}],
}
DATA = {"type": "make_classification", "n_samples": 200, "n_features": 4}
LEARNING = {"seed": 1, "rounds": 8, "task": {"type": "learning", "data": DATA}, "miners": [{"count": 6}]}
DEADLINES = {"name": "deadline", "pointer": "/protocol/deadline", "values": ["0.5 s", "2 s", "10 s", "20 s"]}


class Topics(unittest.TestCase):
    def records(self, command, config, *flags):
        """Returns the first record of each topic and rank. Each figure must be the stored number."""
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "timing.json").write_text(json.dumps(TIMING))
            Path(scratch, "config.json").write_text(json.dumps(config))
            words = [PROGRAM, command, "config.json", *flags, "--out", "out", "--threads", "1", "--quiet"]
            done = subprocess.run(words, cwd=scratch, capture_output=True, text=True, check=False)
            self.assertTrue(Path(scratch, "out/findings.json").exists(), done.stderr)
            findings = json.loads(Path(scratch, "out/findings.json").read_text())
            self.assertEqual(own_figures(Path(scratch, "out"), findings), [])
        self.assertEqual((findings[0]["rank"], findings[0].get("shown", True)), ("answer", True))
        return {(one["topic"], one["rank"]): one for one in reversed(findings)}

    def assert_has(self, records, **topics_by_rank):
        wanted = {(topic, rank) for rank, topics in topics_by_rank.items() for topic in topics}
        self.assertEqual(wanted - set(records), set())

    def test_a_timed_run_with_prices(self):
        records = self.records("run", TIMING | {"prices": {"miner_hour": 1}})
        cards = ["time of a round", "cost", "cost of a round", "speed-up", "simulated time", "miners", "messages"]
        self.assert_has(records, card=cards, story=["outcome"])
        self.assertEqual(records["miners", "card"]["figures"][0]["value"], 10)

    def test_a_run_with_a_threshold(self):
        records = self.records("run", LEARNING | {"task": LEARNING["task"] | {"threshold": 0.4}})
        self.assert_has(records, card=["training loss"], answer=["threshold"])
        self.assertEqual(records["threshold", "answer"]["figures"][0]["value"], 0.4)

    def test_the_best_rule_is_the_first_figure_of_rules(self):
        miners = [{"count": 6}, {"behavior": {"type": "sign_flip", "scale": 30}}]
        records = self.records("run", LEARNING | {"miners": miners, "aggregation": "trimmed_mean"})
        self.assert_has(records, card=["cost of the attack"], answer=["rules"])
        self.assertEqual(records["rules", "answer"]["figures"][0]["subject"], "trimmed_mean")

    def test_a_sweep_names_its_figures_as_they_were_released(self):
        sweep = {"base": "timing.json", "axes": [DEADLINES], "repetitions": 2}
        records = self.records("sweep", sweep | {"metrics": ["round_s"]})
        cards = ["best time of a round", "cells with failed runs"]
        self.assert_has(records, card=cards, answer=["choice", "failures"], basis=["basis", "tie", "loss"])
        records = self.records("sweep", sweep | {"metrics": ["lost_share"]})
        self.assert_has(records, card=["best share of lost shards", "worst share of lost shards"])

    def test_a_sweep_names_the_price_of_its_choice(self):
        axis = {"pointer": "/task/local_steps", "values": [1, 4]}
        sweep = {"base": "timing.json", "axes": [axis], "repetitions": 1, "metrics": ["parallel_efficiency", "round_s"]}
        self.assert_has(self.records("sweep", sweep), answer=["price"])

    def test_designs(self):
        goal = {"base": "timing.json", "axes": [DEADLINES], "repetitions": 1, "least": "round_s"}
        for command in ("sweep", "plan"):
            records = self.records(command, goal | {"require": ["lost_share <= 1 %"]})
            self.assert_has(records, card=["time of a round", "share of lost shards", "machines"], basis=["basis"])
        self.assert_has(self.records("sweep", goal | {"require": ["lost_share <= 1 %"]}), answer=["tie"])
        self.assert_has(self.records("sweep", goal | {"require": ["round_s <= 1 ms"]}), answer=["figures"])

    def test_a_plan_of_one_field(self):
        question = ("--most", "/rounds=1,4", "--require", "virtual_time_s <= 10 s", "--seeds", "2")
        self.assert_has(self.records("plan", TIMING, *question), basis=["basis"])

    def test_a_stress_test_of_two_sizes(self):
        load = {"load": "scatter_gather", "actors": 10, "duration": "20 ms"}
        self.assert_has(self.records("stress", load, "--nodes", "4,8"), basis=["spread"])


if __name__ == "__main__":
    unittest.main()
