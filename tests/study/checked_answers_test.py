# SPDX-License-Identifier: Apache-2.0
"""Sweeps and plans check their answers on new seeds, and name the harms of their runs."""

import json
import statistics
import unittest

from timing_case import TIMING, UNEQUAL, VOTES, Case


class NewSeeds(Case):
    BITS = ("/exchange/compression", [[{"type": "quantize", "bits": 4}], []])

    def quoted(self):
        return next(
            finding for finding in self.read("out/findings.json") if finding["rank"] == "answer"
        )["figures"][0]["value"]

    def test_new_seeds_change_no_figure_of_a_sweep(self):
        for question in ({"metrics": ["round_s"]}, {"least": "round_s"}):
            text = self.study("sweep", UNEQUAL, *self.BITS, **question, repetitions=4, new_seeds=False)
            self.assertIn("may be too good", text)
            quoted = self.quoted()
            tables = {name: self.text(f"out/{name}") for name in ("sweep.csv", "summary.csv", "advice.json")}
            self.assertNotIn("too good", self.study("sweep", UNEQUAL, *self.BITS, **question, repetitions=4))
            self.assertEqual(tables, {name: self.text(f"out/{name}") for name in tables})
            short = f"{self.BITS[0]}={json.dumps(self.BITS[1][0])}"
            fresh = [self.plain("--set", short, "--seed", seed)["round_s"] for seed in "5678"]
            self.assertEqual([float(row["round_s"]) for row in self.rows("out/new_seeds.csv")[:4]], fresh)
            self.assertEqual(self.quoted(), quoted)
            self.assertEqual([row["seed"] for row in self.rows("out/new_seeds.csv")[:4]], list("5678"))

    def test_parts_and_a_killed_check_give_the_same_answer(self):
        self.study("sweep", UNEQUAL, *self.BITS, metrics=["round_s"], repetitions=4)
        files = {name: self.text(f"out/{name}") for name in ("findings.json", "new_seeds.csv")}
        lines = self.text("out/trials.journal").splitlines(keepends=True)
        self.write("out/trials.journal", "".join(lines[:-3]))
        self.call("report", "out")
        self.assertIn("may be too good", str(self.page_data("out")))
        self.call("sweep", "goal.json", "--out", "out", "--resume")
        self.assertEqual(self.text("out/trials.journal").count("\n"), len(lines))
        for part in ("2/2", "1/2"):
            self.call("sweep", "goal.json", "--out", "parts", "--part", part)
        self.call("report", "parts")
        for out in ("out", "parts"):
            self.assertEqual(files, {name: self.text(f"{out}/{name}") for name in files})

    def test_a_sweep_warns_if_its_choice_was_luck(self):
        self.write("network.json", TIMING | UNEQUAL)
        times = [self.plain("--seed", str(seed))["round_s"] for seed in range(6)]
        lucky = next(seed for seed in range(5) if times[seed + 1] > 1.1 * times[seed])
        limit, network = 1.05 * times[lucky], UNEQUAL | {"seed": lucky}
        goal = {"least": "cost/total", "require": [f"round_s <= {limit}"]}
        text = self.study("sweep", network, "/prices/server_hour", [1, 2], **goal, repetitions=1)
        self.assertIn("Refuted on 3 new seeds: it misses round_s", text)
        # One seed finds no lead. Under the next two seeds, this deadline loses the work of the slowest miner.
        self.study("sweep", UNEQUAL | {"seed": 0}, "/rounds", [TIMING["rounds"]], metrics=["round_s"], repetitions=40)
        times = [float(row["round_s"]) for row in self.rows("out/sweep.csv")]
        lucky = next(seed for seed in range(37) if min(times[seed + 2 : seed + 4]) > 1.06 * max(times[seed : seed + 2]))
        ends = ("/protocol", [{"deadline": 1.03 * max(times[lucky : lucky + 2])}, {"quorum": 0.95}])
        text = self.study("sweep", UNEQUAL | {"seed": lucky}, *ends, metrics=["lost_share"], repetitions=2)
        self.assertIn("Refuted on 2 new seeds: its lead", text)

    def test_a_limit_within_the_scatter_of_the_seeds_is_named(self):
        self.study("sweep", UNEQUAL | {"seed": 0}, "/rounds", [TIMING["rounds"]], metrics=["round_s"], repetitions=60)
        times = [float(row["round_s"]) for row in self.rows("out/sweep.csv")]
        means = [statistics.fmean(times[seed : seed + 20]) for seed in range(41)]
        seed = next(seed for seed in range(21) if means[seed] < means[seed + 20])
        for factor in (1.001, 100):
            goal = {"least": "cost/total", "require": [f"round_s <= {factor * means[seed + 20]}"], "repetitions": 20}
            text = self.study("sweep", UNEQUAL | {"seed": seed}, "/prices/server_hour", [1, 2], **goal)
            self.assertEqual("may hold only by chance" in text, factor < 2)
            self.assertIn("`server_hour = 1`", text, "a dearer design that is no safer gets no second chance")

    def test_the_headline_of_a_plan_has_the_figures_of_its_table(self):
        self.study("plan", UNEQUAL, "/network/link/latency", ["20 ms"], least="round_s")
        searched = statistics.fmean(self.plain("--seed", seed)["round_s"] for seed in "12")
        self.assertAlmostEqual(self.quoted(), searched)

    def test_the_plan_of_one_field_is_checked(self):
        self.on_network("plan", UNEQUAL, "--most", "/rounds=3,4", "--require", "round_s <= 1 h", "--seeds", "2")
        # Three new seeds are doubled until they are at least ten.
        fresh = statistics.fmean(self.plain("--seed", str(seed))["round_s"] for seed in range(3, 3 + 12))
        self.assertAlmostEqual(self.read("out/summary.json")["check"]["mean"], fresh)
        self.assertAlmostEqual(self.quoted(), self.read("out/summary.json")["meets"]["mean"])


class Harms(Case):
    def test_each_study_gives_the_warning_of_its_runs_once(self):
        unused = {"miners": [{"count": 10, "stake": 10}, {"count": 10}],
                  "task": TIMING["task"] | {"scaling": "strong"}}  # This task ignores the stakes.
        axis = ("/rounds", [3, 4])
        texts = [self.study(command, unused, *axis, least="round_s") for command in ("sweep", "plan")]
        texts.append(self.study("sweep", unused, *axis, metrics=["round_s"]))
        texts.append(self.on_network("plan", unused, "--most", "/rounds=3,4", "--require", "round_s <= 1 h"))
        (warning,) = self.plain()["warnings"]
        self.assertEqual([text.count(warning) for text in texts], [1, 1, 1, 1])

    def test_a_plan_of_one_field_names_the_forgeries_of_its_answer(self):
        validators = [{"count": 7}, {"count": 3, "as_leader": {"forges": "sign_flip"}}]
        network = VOTES | {"rounds": 20, "validators": validators, "consensus": {"type": "quorum", "leader": {}}}
        question = ("--least", "/consensus/leader/check=0,1", "--require", "rounds >= 1", "--seeds", "1")
        self.assertIn("committed a forged aggregate [0", self.on_network("plan", network, *question))
        self.assertRegex(self.read("out/summary.json")["answer"], ": 0 .*, but .*forge")

    def test_a_plan_whose_boundary_fails_names_a_value_that_held(self):
        question = ("--most", "/task/step_time=1s,100s", "--require", "round_s <= 60 s")
        self.on_network("plan", UNEQUAL | {"seed": 6}, *question)
        summary = self.read("out/summary.json")
        self.assertLess(summary["safer"]["value"], summary["meets"]["value"])
        self.assertIn(f"Largest `/task/step_time` with `round_s <= 60 s`: {summary['safer']['value']:g} s", summary["answer"])


if __name__ == "__main__":
    unittest.main()
