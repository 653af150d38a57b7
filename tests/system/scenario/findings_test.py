#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks the laws of findings (finding_laws.py) on random runs and studies, and on cases that once broke them."""

import argparse
import copy
import json
import random
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import finding_laws as laws

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all  # noqa: E402

SOURCES = Path(__file__).resolve().parents[3] / "src" / "report"
CELL = ("cells", "line")
TIMING = {"type": "timing", "parameters": 100000, "step_time": "1 s"}
HOMES = {
    "seed": 1,
    "rounds": 2,
    "task": TIMING,
    "miners": [{"count": 100, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.5}}],
}
# The updates of these groups arrive after about 1, 2 and 10 s.
THREE_SPEEDS = HOMES | {"miners": [{"count": n, "speed": speed} for n, speed in ((10, 1e9), (9, 5e8), (1, 1e8))]}
THREE_SPEEDS["network"] = {"tcp": False}
ATTACKED = {
    "seed": 1,
    "rounds": 12,
    "task": {
        "type": "learning",
        "data": {"type": "make_classification", "n_samples": 600, "n_features": 10},
        "placement": "iid",
    },
    "miners": [{"count": 10}, {"count": 2, "behavior": {"type": "sign_flip", "scale": 20}}],
}


def random_network(draw):
    """A small network with or without a model, and with some of the features that have findings."""
    config = copy.deepcopy(draw.choice([HOMES, ATTACKED]))
    config["seed"] = draw.randrange(1000)
    honest = config["miners"][0]
    honest["count"] = draw.randint(8, 40)
    honest["stake"] = draw.choice([1, {"type": "uniform", "minimum": 1, "maximum": 100}])
    if config["task"] == TIMING:
        config["task"] = draw.choice([TIMING, {"type": "synthetic", "shards_per_miner": 4}])
        config["miners"] += draw.choice([[], [], [{"count": 3, "behavior": "free_rider"}]])
    else:
        config["aggregation"] = draw.choice(["mean", "trimmed_mean", "coordinate_median", "krum"])
        config["miners"][1]["count"] = draw.randint(1, 6)
        config["miners"] = config["miners"][: draw.choice([1, 2, 2])]
    config["protocol"] = draw.choice([{}, {"quorum": draw.choice([0.7, 0.9, 0.97])}, {"deadline": "2 s"}])
    if draw.random() < 0.3:
        config["protocol"]["deadline"] = "8 s"
        config["faults"] = {"loss": {"rate": draw.choice([0.01, 0.1])}}
    if draw.random() < 0.25 and "faults" not in config:
        config |= {"validators": [{"count": 3}], "consensus": "yuma", "incentives": {"reward": "consensus"}}
    return config


def random_sweep(draw):
    """A sweep by time, in which some cells are fast because they lose shards."""
    ends = [{"quorum": share} for share in (0.5, 0.8, 0.9, 0.95)] + [{"deadline": f"{s} s"} for s in (1, 1.5, 2.5, 9)]
    axes = [
        {"name": "end", "pointer": "/protocol", "values": draw.sample(ends, 3), "labels": ["x", "y", "z"]},
        {"name": "bits", "pointer": "/exchange/compression", "values": [[], [{"type": "quantize", "bits": 4}]]},
        {"name": "link", "pointer": "/network/link/bandwidth", "values": ["5 Mbit/s", "1 Gbit/s"]},
        {"name": "start", "pointer": "/seed", "values": [1, 2]},
    ]
    axes[1]["labels"] = ["plain", "short"]
    return {
        "axes": [axes[0], *draw.sample(axes[1:], draw.randint(0, 2))],
        "repetitions": draw.randint(1, 3),
        "metrics": [
            draw.choice(["round_s", "virtual_time_s", "longest_round_s"]),
            "lost_share",
            "bytes",
            "useful_shards",
        ],
    }


class Commands(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.out = self.folder / "out"

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content), encoding="utf-8")
        return name

    def program(self, *arguments, status=0):
        command = [ARGUMENTS.program, *arguments]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, encoding="utf-8", check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def command(self, name, config, *arguments, status=0):
        """Runs the command into `out`. Afterwards, `text` is what it printed."""
        options = [self.write(f"{name}.json", config), *arguments, "--out", "out", "--threads", "1"]
        shutil.rmtree(self.out, ignore_errors=True)
        self.text = self.program(name, *options, status=status).stdout
        self.findings = laws.read_json(self.out / "findings.json")
        self.answer = laws.answer_of(self.findings)
        self.assertEqual(laws.own_figures(self.out, self.findings) + laws.readable(self.text), [])
        shown = [figure["text"] for figure in laws.verdict_of(self.findings)["figures"]]
        # A plan leaves the warnings of other values than its answer to the page, unless their runs have failed.
        shown += [text for text in self.findings_of("warning") if name != "plan" or "a run failed" in text]
        for text in shown:
            self.assertIn(text, " ".join(self.text.split()))

    def sweep(self, base, sweep):
        self.command("sweep", {"base": self.write("base.json", base), **sweep})

    def findings_of(self, rank):
        return [finding["clause"] for finding in self.findings if finding["rank"] == rank]

    def stored(self, name="summary.json"):
        return laws.read_json(self.out / name)

    def deadlines(self):
        axis = {"pointer": "/protocol/deadline", "values": ["0.6 s", "1.2 s", "2.6 s", "30 s"]}
        self.sweep(
            THREE_SPEEDS, {"axes": [axis], "repetitions": 2, "metrics": ["round_s", "lost_share", "useful_shards"]}
        )


class Laws(Commands):
    def test_the_own_rule_with_another_share_is_named_with_it(self):
        miners = [{"count": 13}, ATTACKED["miners"][1] | {"count": 4}]
        self.command("run", ATTACKED | {"seed": 880, "miners": miners, "aggregation": "trimmed_mean"})
        self.assertEqual(laws.agrees_with_baselines(self.stored(), self.findings), [])
        compared = [finding["clause"] for finding in self.findings if finding["topic"] == "compare"]
        self.assertRegex("\n".join(compared), "trimmed_mean, attacked yes, .* byzantine_share 23.6 %")

    def test_random_runs(self):
        for case in range(2 * ARGUMENTS.cases):
            with self.subTest(config=(config := random_network(random.Random(case)))):
                self.command("run", config, "--verbose")
                summary = self.stored()
                self.assertEqual(laws.answers_the_question(summary, self.findings), [])
                self.assertEqual(laws.agrees_with_baselines(summary, self.findings), [])
                rounds = laws.read_rows(self.out / "rounds.csv")
                durations = [float(row["duration_s"]) for row in rounds]
                lost, shards = (sum(float(row.get(key) or 0) for row in rounds) for key in ("lost_shards", "shards"))
                self.assertAlmostEqual(summary["round_s"], statistics.fmean(durations))
                self.assertEqual(summary["longest_round_s"], max(durations))
                self.assertAlmostEqual(summary["lost_share"], lost / shards)

    def test_random_sweeps(self):
        for case in range(ARGUMENTS.cases):
            with self.subTest(sweep=(sweep := random_sweep(random.Random(case)))):
                self.sweep(HOMES | {"seed": case}, sweep)
                self.assertEqual(laws.like_with_like(self.out, self.findings), [])
                self.assertEqual(laws.agrees_with_table(self.out, self.findings), [])

    def test_each_law_finds_a_planted_fault(self):
        self.deadlines()
        choice = laws.verdict_of(self.findings)
        figure = choice["figures"][0]

        def planted(**changes):
            return [choice | {"figures": [figure | changes]}]

        self.assertTrue(laws.own_figures(self.out, planted(where={"deadline": "30 s"})))
        self.assertTrue(laws.like_with_like(self.out, planted(where={"deadline": "1.2 s"})))
        self.assertTrue(laws.agrees_with_table(self.out, planted(where={"deadline": "30 s"})))
        summary = {"judgement": {"measure": "virtual_time_s", "usable": True}, "lost_share": 0}
        self.assertTrue(laws.answers_the_question(summary, self.findings))
        self.assertTrue(laws.readable("98 % ± 3"))

    def test_no_sentence_of_a_run_is_also_in_a_script(self):
        def phrases(text):
            parts = [re.findall(r"[a-z]+", part.lower()) for part in re.split(r"\$?\{[^}]*\}", text)]
            return {" ".join(words[i : i + 7]) for words in parts for i in range(len(words) - 6)}

        files = [*(SOURCES / "answer").glob("*.cpp"), SOURCES.parent / "experiment/summary/result_warnings.cpp"]
        sources = "".join(path.read_text(encoding="utf-8") for path in files)
        texts = re.findall(r'"((?:[^"\\\n]|\\.)*)"', re.sub(r'"\s*\n\s*"', "", sources))
        in_sources = set().union(*map(phrases, texts))
        self.assertIn("attackers have half of the weight or", in_sources)
        for script in (SOURCES / "page").glob("*.js"):
            lines = [line for line in script.read_text(encoding="utf-8").splitlines() if not line.startswith("//")]
            self.assertEqual(in_sources & set().union(*map(phrases, lines)), set(), script.name)


class Losses(Commands):
    def test_a_sweep_chooses_the_shortest_deadline_that_loses_little(self):
        self.deadlines()
        self.assertEqual(self.stored("advice.json")[0]["choice"], "deadline 2.6 s")
        self.assertRegex(self.text, r"1.2 s .* 50.0 %.*\s+did 50.0 % less useful work")
        self.assertRegex(self.text, r"2.6 s .* 5.0 %.* best")

    def test_a_plan_finds_the_values_between_losing_and_waiting(self):
        self.command("plan", THREE_SPEEDS, "--least", "/protocol/deadline=10ms,1000s", "--require", "round_s <= 2.5 s")
        self.assertEqual(self.stored()["outcome"], "found")
        self.assertLessEqual(self.stored("meets/summary.json")["lost_share"], 0.1)
        self.assertGreater(self.stored()["meets"]["value"], 2)

    def test_a_condition_on_the_loss_allows_it(self):
        self.command(
            "plan", THREE_SPEEDS, "--least", "/protocol/deadline=10ms,1000s", "--require", "lost_share <= 50 %"
        )
        self.assertGreater(self.stored("meets/summary.json")["lost_share"], 0.3)

    def test_rounding_keeps_a_figure_off_its_limit(self):
        config = HOMES | {"protocol": {"deadline": "2.5004 s"}}
        self.command("plan", config, "--least", "/rounds=1,2", "--require", "round_s <= 2.5 s", status=1)
        self.assertIn(" 2.5004 s", self.answer)

    def test_scale_shows_the_loss(self):
        self.command("scale", HOMES | {"protocol": {"quorum": 0.8}}, "--nodes", "10,20", "--repetitions", "1")
        self.assertRegex(self.findings_of("line")[1], "^nodes 20, .* lost work 20.0 %")

    def test_whatif_and_comparisons_do_not_praise_a_run_that_loses(self):
        self.program(
            "whatif", self.write("a.json", THREE_SPEEDS), "--vary", "/protocol/deadline=1.5 s,2.6 s", "--seeds", "1"
        )
        page = (self.folder / "a-whatif.html").read_text(encoding="utf-8")
        cells = json.loads(re.search(r'id="data">(.*?)</script>', page, re.DOTALL)[1])["cells"]
        found = {(cell["useful_shards"], "loss" in cell) for cell in cells}
        self.assertEqual(found, {(20, True), (38, True), (40, False)})
        for name, deadline in (("hasty", "1.5 s"), ("fair", "2.6 s"), ("slow", "30 s")):
            self.program("run", "a.json", "--set", f"/protocol/deadline={deadline}", "--out", name)
        compared = self.program("report", "hasty", "fair", "slow").stderr
        self.assertIn("with the most useful work: `deadline 2.6 s`", compared)
        self.assertEqual(re.findall(r"^  deadline .* ([\d.]+) %", compared, re.MULTILINE), ["50.0", "5.0", "0"])

    def test_a_tree_names_a_wait_that_leaves_no_time(self):
        miners = [{"count": 35}, {"speed": "0.1 Gflop/s"}]
        tree = {"type": "tree", "aggregators": 1, "wait": "3 s"}
        config = HOMES | {"miners": miners, "exchange": tree, "protocol": {"deadline": "3 s"}}
        for aggregators in (1, 3):  # With three, only the slow miner's aggregator is late.
            self.command("run", config, "--set", f"/exchange/aggregators={aggregators}")
            self.assertIn("/exchange/wait leaves too little", self.answer)
        self.command("run", config, "--set", "/exchange/wait=null")
        self.assertNotIn("/exchange/wait", self.answer)
        self.assertAlmostEqual(self.stored()["lost_share"], 1 / 36)

    def test_a_wait_that_is_too_short_is_not_advised_to_be_shorter(self):
        upload = {"type": "lognormal", "median": "40 Mbit/s", "sigma": 0.5}
        miners = [{"count": 5000, "upload": upload, "download": "200 Mbit/s"}]
        task = {"type": "timing", "parameters": 5_000_000, "step_time": "12 s"}
        tree = {"type": "tree", "aggregators": 4, "bandwidth": "5 Gbit/s", "wait": "40 s"}
        regions = [{"name": "near", "share": 0.7}, {"name": "far", "share": 0.3}]
        network = {"type": "regions", "regions": regions, "latency": [[0.005, 0.11], [0.11, 0.012]], "tcp": {}}
        network["hub"] = {"region": "near", "bandwidth": "10 Gbit/s"}
        config = {"seed": 101, "rounds": 5, "task": task, "miners": miners, "exchange": tree, "network": network}
        self.command("run", config | {"protocol": {"deadline": "1000 s"}, "faults": {"loss": {"rate": 0.01}}})
        self.assertGreater(self.stored()["lost_share"], 0.1)
        self.assertIn("missed their aggregator's wait (/exchange/wait)", self.answer)


class Choices(Commands):
    def test_an_axis_of_seeds_gives_the_interval_of_its_seeds(self):
        axis = {"pointer": "/protocol/quorum", "values": [0.9, 1]}
        self.sweep(HOMES, {"axes": [axis], "repetitions": 6, "metrics": ["round_s"]})
        plain = [figure["text"] for figure in laws.verdict_of(self.findings)["figures"]]
        seeds = {"name": "start", "pointer": "/seed", "values": [1, 2, 3, 4]}
        self.sweep(HOMES, {"axes": [axis, seeds], "repetitions": 3, "metrics": ["round_s"]})
        self.assertEqual([figure["text"] for figure in laws.verdict_of(self.findings)["figures"]], plain)
        self.assertIn("on average over start, 6 seeds", self.text)

    def test_advice_replays_with_a_stop_condition(self):
        for limit in (0.7, 0.999):
            self.command("run", ATTACKED | {"stop_when": f"test_accuracy >= {limit}"})
            advice = self.stored("advice.json")[0]
            changes = [word for key, value in advice["set"].items() for word in ("--set", f"{key}={json.dumps(value)}")]
            replay = self.program("run", "out/config.json", *changes, "--json")
            self.assertEqual(json.loads(replay.stdout)[advice["metric"]], advice["after"])

    def test_a_rule_that_loses_half_of_the_accuracy_is_not_recommended(self):
        data = {"type": "make_classification", "n_samples": 1500, "n_informative": 12, "n_classes": 10, "class_sep": 3}
        task = {
            "type": "learning",
            "data": data,
            "model": "softmax_regression",
            "placement": {"type": "dirichlet", "alpha": 0.05},
        }
        miners = [{"count": 12}, {"count": 6, "behavior": {"type": "sign_flip", "scale": 5}}]
        self.command("run", ATTACKED | {"task": task, "miners": miners})
        accuracies = {baseline["name"]: baseline["test_accuracy"] for baseline in self.stored()["attack"]["baselines"]}
        self.assertLess(accuracies["attacked under trimmed_mean"], accuracies["nobody attacks"] / 2)
        self.assertNotIn("rules", [finding["topic"] for finding in self.findings])
        self.assertEqual(self.stored("advice.json"), [])

    def test_a_metric_names_an_element_and_a_changing_index_is_warned_of(self):
        base = ATTACKED | {"task": ATTACKED["task"] | {"compare": True}, "miners": [{"count": 4}], "rounds": 3}
        self.command("run", base)
        last = self.stored()["compare"]["miners"][-1]
        self.sweep(base, {"axes": [], "repetitions": 4, "metrics": [f"/compare/miners/{last['name']}/together"]})
        self.assertEqual(float(list(laws.read_rows(self.out / "sweep.csv")[0].values())[-1]), last["together"])
        self.assertNotIn("the index in", self.answer)
        self.sweep(base, {"axes": [], "repetitions": 4, "metrics": ["/compare/miners/1/together"]})
        self.assertIn("the index in `/compare/miners/1/together` means", self.answer)


class Baselines(Commands):
    def test_each_axis_is_compared_at_the_baseline(self):
        axes = [
            {"name": "speed", "pointer": "/miners/0/speed", "values": [1e9, 5e8]},
            {"name": "rounds", "pointer": "/rounds", "values": [1, 2, 4]},
        ]
        sweep = {"axes": axes, "repetitions": 2, "metrics": ["virtual_time_s"], "baseline": {"rounds": 2}}
        self.sweep(HOMES | {"miners": [{"count": 4}]}, sweep)
        rows = [finding["clause"] for finding in self.findings if (finding["topic"], finding["rank"]) == CELL]
        self.assertEqual([re.search("to baseline (.)", row)[1] for row in rows], list("-b+-++"))


class Averages(Commands):
    def test_a_mean_leaves_out_the_cells_in_which_its_option_fails_and_names_them(self):
        axes = [
            {"name": "rule", "pointer": "/aggregation", "values": ["mean", "trimmed_mean"]},
            {"name": "hostile", "pointer": "/miners/1/count", "values": [0, 2, 12]},
        ]
        self.sweep(ATTACKED, {"axes": axes, "repetitions": 2, "metrics": ["test_accuracy"]})
        self.assertGreater(laws.verdict_of(self.findings)["figures"][0]["value"], 0.8)
        self.assertIn("except where all choices fail", self.text)
        cells = [finding["clause"] for finding in self.findings if (finding["topic"], finding["rank"]) == CELL]
        self.assertEqual(["in 2 of 2 runs" in cell for cell in cells], [False, True, True, False, False, True])

    def test_a_choice_shows_its_price_in_another_metric(self):
        axis = {"name": "share", "pointer": "/protocol/verification/probability", "values": [0.1, 0.9]}
        base = ATTACKED | {"protocol": {"verification": "audit"}, "aggregation": "trimmed_mean"}
        base["task"] = base["task"] | {"placement": "coordinator"}
        metrics = ["/verification/error_rate", "/verification/overhead"]
        self.sweep(base, {"axes": [axis], "repetitions": 3, "metrics": metrics})
        self.assertEqual(self.stored("advice.json")[0]["choice"], "share 0.9")
        rare, often = (
            finding["figures"][1]["value"] for finding in self.findings if (finding["topic"], finding["rank"]) == CELL
        )
        self.assertLess(rare, often)

    def test_an_easier_problem_is_no_choice(self):
        honest = ATTACKED | {"miners": [{"count": 4}], "rounds": 3}
        for base, pointer, values, metric in (
            (honest, "/task/data/class_sep", [0.5, 3], "test_accuracy"),
            (HOMES, "/task/parameters", [1000, 10000000], "round_s"),
        ):
            self.sweep(base, {"axes": [{"pointer": pointer, "values": values}], "repetitions": 3, "metrics": [metric]})
            self.assertEqual(laws.verdict_of(self.findings)["topic"], "range")
            self.assertEqual(self.stored("advice.json"), [])

    def test_miners_do_not_seem_busy_because_their_work_is_lost(self):
        axis = {"pointer": "/protocol/quorum", "values": [0.3, 0.95]}
        self.sweep(HOMES, {"axes": [axis], "repetitions": 2, "metrics": ["compute_utilisation"]})
        self.assertEqual(self.stored("advice.json")[0]["choice"], "quorum 0.95")
        self.assertIn("did 68.4 % less useful work", self.text)

    def test_equal_cells_of_a_shipped_base_are_called_equal(self):
        axis = {"pointer": "/network/hub/bandwidth", "values": [1e9, 2e9]}
        self.command("sweep", {"base": "stake-mine-demo", "axes": [axis], "repetitions": 1, "metrics": ["messages"]})
        self.assertRegex(self.answer, "from 10 .* to 10 .*no clear difference")
        self.write("stake-mine-demo", HOMES)  # A file of the same name comes first.
        self.command("sweep", {"base": "stake-mine-demo", "axes": [axis], "repetitions": 1, "metrics": ["messages"]})
        self.assertRegex(self.answer, "from 400 .* to 400 ")


class Runs(Commands):
    def figures(self):
        return [figure for finding in self.findings for figure in finding["figures"]]

    def test_cards_are_findings(self):
        self.command("run", THREE_SPEEDS | {"protocol": {"deadline": "2.6 s"}})
        cards = {finding["topic"]: finding["clause"] for finding in self.findings if finding["rank"] == "card"}
        self.assertEqual(cards, {"time of a round": "2.6 s", "lost work": "5.0 %", "pay/unpaid_share": "5.0 %"})

    def test_derived_numbers_follow_from_their_places(self):
        for name, formulas in (("stake-mine-demo", 1), ("networks/gonka", 1), ("private-clinics", 2)):
            self.program("run", name, "--rounds", "5", "--out", "out", "--force", "--threads", "1")
            self.findings = self.stored("findings.json")
            self.assertEqual(laws.own_figures(self.out, self.findings), [])
            derived = {figure["formula"]: figure for figure in self.figures() if "formula" in figure}
            self.assertGreaterEqual(len(derived), formulas, name)
        planted = self.findings[0] | {"figures": [derived.popitem()[1] | {"formula": "a + 1"}]}
        self.assertTrue(laws.own_figures(self.out, [planted | {"clause": planted["figures"][0]["text"]}]))

    def test_only_a_rule_that_uses_a_hostile_share_assumes_it(self):
        for rule, assumes in (("mean", False), ("geometric_median", False), ("trimmed_mean", True)):
            aggregation = {"type": rule, "byzantine_share": 0.2}
            self.command("run", ATTACKED | {"aggregation": aggregation, "rounds": 1})
            self.assertEqual("assumed hostile" in self.stored()["aggregation"], assumes, rule)

    def test_an_attack_is_not_called_harmless_without_a_comparison(self):
        self.command("run", ATTACKED | {"aggregation": "trimmed_mean", "report": {"attack_baselines": False}})
        self.assertNotIn("compare", [finding["topic"] for finding in self.findings])
        self.assertNotIn("lost to the attack", str(self.findings))
        self.assertRegex(self.text, r" 2 +sign_flip")

    def test_a_round_that_was_given_up_names_the_missing_hospitals(self):
        rows = [f"{'ABCD'[i % 4]} Hospital,{i % 7},{int(i % 7 > 3)}" for i in range(200)]
        (self.folder / "rows.csv").write_text("\n".join(["site,x,y", *rows]), encoding="utf-8")
        data = {"type": "csv", "path": "rows.csv", "label": "y", "standardize": False}
        config = {
            "seed": 1,
            "rounds": 1,
            "task": {"type": "learning", "data": data, "placement": {"type": "column", "column": "site"}},
            "miners": [{"count": 2, "speed": 1}, {"count": 2}],
            "protocol": {"deadline": "5 s"},
            "privacy": {"clip": 1, "secure_aggregation": {}},
        }
        self.command("run", config)
        self.assertEqual(self.stored()["privacy"]["given_up"][0]["missing"], ["A Hospital", "B Hospital"])


class Terminal(Commands):
    def test_the_quickstart_fits_a_screen_and_verbose_has_the_rest(self):
        brief = self.program("run", "quickstart", "--threads", "1").stdout
        verbose = self.program("run", "quickstart", "--threads", "1", "--verbose").stdout
        self.assertLessEqual(len(brief.splitlines()), 30, brief)
        labels = [set(re.findall(r"^  (\w+)", text, re.MULTILINE)) for text in (brief, verbose)]
        self.assertLessEqual({"rounds", "digest", "report"}, labels[0])
        self.assertLessEqual(labels[0] | {"accuracy", "traffic", "stake"}, labels[1])
        self.assertNotIn("mismatch", labels[0])

    def test_the_answer_names_what_slashing_takes_from_honest_miners(self):
        away = {"name": "away", "count": 1, "stake": 8, "speed": "1 flop/s"}
        config = HOMES | {"miners": [{"count": 3}, away], "protocol": {"deadline": "5 s"}}
        self.command("run", config)
        self.assertNotIn("slash", self.text)
        self.command("run", config | {"incentives": {"slashing": {"downtime": 0.5}, "fee": {"share": 0.25}}})
        self.assertIn("slashed stake 6 tokens, rewards 2 tokens, fees 0.5 tokens", self.findings_of("line"))
        self.assertIn("offence downtime, count 2, slashed 6 tokens", self.findings_of("line"))

    def test_one_size_is_not_ranked(self):
        self.command("scale", HOMES, "--nodes", "30", "--no-advice")
        self.assertRegex(self.findings_of("answer")[0], "^Round time at 30 nodes")

    def test_validate_warns_of_a_link_that_every_group_overrides(self):
        config = HOMES | {"miners": [{"count": 3, "latency": "5 ms"}], "network": {"link": {"latency": "1 s"}}}
        done = self.program("validate", self.write("a.json", config))
        self.assertIn("/network/link/latency has no effect", done.stdout + done.stderr)
        done = self.program("validate", self.write("a.json", config | {"miners": [*config["miners"], {"count": 1}]}))
        self.assertNotIn("no effect", done.stdout + done.stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: Path(path).absolute(), help="the program stakemine")
    parser.add_argument(
        "--cases", type=int, default=few_or_all(4, 12), help="number of random sweeps; there are twice as many runs"
    )
    ARGUMENTS, rest = parser.parse_known_args()
    unittest.main(argv=[sys.argv[0], *rest])
