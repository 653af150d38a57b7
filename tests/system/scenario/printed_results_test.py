#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that all commands show the same harms and warnings, and that they name only causes that a run confirms."""

import contextlib
import csv
import fcntl
import json
import os
import pty
import random
import re
import shlex
import shutil
import struct
import subprocess
import sys
import tempfile
import termios
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all, slow  # noqa: E402
from needs import needs, skip_without  # noqa: E402
from planted_networks import EARLIER_RUNS, FEW_PLANTED, FILES, FORGERS, LEARNING, PLAIN, PLANTED, texts_of  # noqa: E402
from printed import text_of  # noqa: E402
from releases import stored_folders  # noqa: E402

FARM = {
    "seed": 1,
    "task": {
        "type": "synthetic",
        "shards": 1000,
        "shard_time": {"type": "lognormal", "median": "60 s", "sigma": 0.5},
        "shard_size": "200 MB",
        "result_size": "5 MB",
    },
    "rounds": 1,
    "miners": [{"count": 32}],
    "network": {"link": {"latency": "5 ms"}},
    "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "5 min"}]},
    "protocol": {"deadline": "10 min", "reassign": 3, "dispatch": {"queue": "shared"}},
}


def random_network(draw):
    group = {"count": draw.randint(4, 12), "speed": {"type": "lognormal", "median": 1e9, "sigma": draw.random()}}
    group["stake"] = draw.choice([1, {"type": "pareto", "minimum": 1, "alpha": 1.5}])
    link = {"latency": 10 ** draw.uniform(-3, 0), "bandwidth": 10 ** draw.uniform(6.5, 9)}
    config = {"seed": draw.randrange(1000), "rounds": 3, "miners": [group]}
    config["network"] = {"link": link, "hub": {"bandwidth": 10 ** draw.uniform(7, 10)}}
    timing = {"type": "timing", "parameters": 200000, "step_time": 0.3}
    return config | draw.choice(
        [
            {"task": PLAIN["task"]},
            {"task": PLAIN["task"], "protocol": {"dispatch": {}}},
            {"task": timing},
            {"task": timing, "exchange": "all_reduce"},
            {"task": timing, "exchange": {"type": "tree", "aggregators": 2}},
            {"task": timing, "protocol": {"mode": "asynchronous"}, "rounds": 40},
        ]
    )


class Results(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def write(self, config, name="net.json"):
        (self.folder / name).write_text(json.dumps(config))

    def call(self, line, columns=""):
        words, env = [PROGRAM, *shlex.split(line)], os.environ | {"COLUMNS": columns}
        done = subprocess.run(words, cwd=self.folder, env=env, capture_output=True, encoding="utf-8", check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return text_of(done)

    def parts(self, line, out="out"):
        """The parts of the result on the command's page. The terminal must have drawn the same ones."""
        is_page = line.startswith(("report", "whatif"))
        shutil.rmtree(self.folder / out, ignore_errors=True)
        (self.folder / f"{out}.html").unlink(missing_ok=True)
        printed = self.call(f"{line} --out {out}{'.html' if is_page else ''}")
        page = (self.folder / (f"{out}.html" if is_page else f"{out}/report.html")).read_text(encoding="utf-8")
        result = json.loads(re.search(r'id="data">(.*?)</script>', page, re.S)[1])["result"]
        for shown in result["text"].replace("  stakemine run ", f"  stakemine run {out}/").splitlines()[1:]:
            self.assertIn(" ".join(shown.split()), " ".join(printed.split()))
        return result["parts"]

    def test_every_command_shows_each_planted_harm(self):
        field = "/network/hub/bandwidth"
        axis = {"pointer": field, "values": ["9 Gbit/s", "10 Gbit/s"]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 1, "metrics": ["messages"]}, "sweep.json")
        commands = [
            ("run net.json", "a"),
            ("run net.json --seed 2", "b"),
            ("report a b", "out"),
            ("scale net.json --nodes 6 --repetitions 1 --no-advice", "out"),
            ("sweep sweep.json", "out"),
            (f"plan net.json --least {field}=9Gbit/s,10Gbit/s --require 'rounds >= 1' --seeds 1", "out"),
            (f"whatif net.json --vary {field}=9Gbit/s,10Gbit/s --seeds 1", "out"),
        ]
        for name, text in FILES.items():
            (self.folder / name).write_text(text)
        for name, config in EARLIER_RUNS.items():
            self.write(config)
            self.call(f"run net.json --out {name}")
        for planted, config in [*few_or_all(FEW_PLANTED, PLANTED).items(), (None, PLAIN | {"network": {"tcp": {}}})]:
            self.write(config)
            for line, out in commands:
                with self.subTest(planted=planted, command=line):
                    shown = json.dumps([part for part in self.parts(line, out) if part["rank"] != "detail"])
                    if (stored := self.folder / out / "findings.json").exists():
                        kinds = [
                            finding["kind"]
                            for finding in json.loads(stored.read_text())
                            if finding["rank"] == "warning"
                        ]
                        self.assertNotIn("other", kinds)
                    if planted:
                        self.assertEqual([text for text in texts_of(planted) if text not in shown], [], shown)
                    else:
                        self.assertEqual([text for key in PLANTED for text in texts_of(key) if text in shown], [])

    def test_a_study_prints_a_warning_once_with_its_cells(self):
        self.write(LEARNING | FORGERS | {"validators": [{"count": 3}, FORGERS["validators"][1] | {"count": 1}]})
        parts = self.parts("whatif net.json --vary /consensus/leader/check=0,1 --seeds 3")
        (warning,) = (part["text"] for part in parts if "committed a forged" in part["text"])
        self.assertRegex(warning, r"\[[^1]*check[^1]*0")

    def test_a_study_says_why_runs_failed(self):
        protocol = {"mode": "asynchronous", "deadline": 1}
        self.write(
            LEARNING | {"rounds": 1000, "protocol": protocol, "faults": {"churn": [{"effect": "leave", "from": 0.3}]}}
        )
        axis = {"pointer": "/rounds", "values": [2, 1000]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 2, "metrics": ["messages"]}, "sweep.json")
        for line, cells in (
            ("scale net.json --nodes 6 --repetitions 1", "$"),
            ("sweep sweep.json", r" \[.*1000"),
            ("plan net.json --most /rounds=2,1000 --require 'round_s < 9' --seeds 1", r" \[\d+, "),
        ):
            (warning,) = (part["text"] for part in self.parts(line) if "a run failed" in part["text"])
            self.assertRegex(warning, "none comes back" + cells)

    def test_a_run_that_never_began_has_not_ended_early_and_is_not_close(self):
        self.write(LEARNING)
        axis = {"pointer": "/miners/0/count", "values": [6, 900]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 2, "metrics": ["messages"]}, "sweep.json")
        self.assertIn("failed in 2 of 2 runs", self.call("sweep sweep.json"))
        plan = self.call("plan net.json --least /miners/0/count=800,900 --require 'round_s < 9' --seeds 1")
        self.assertEqual(("No value" in plan, "Closest" in plan), (True, False))

    def test_a_written_value_is_no_default(self):
        def defaults(line):
            return next(part["text"] for part in self.parts(line) if part["topic"] == "defaults")

        self.write(PLAIN)
        for command in ("run net.json", "scale net.json --nodes 2,4 --no-advice"):
            self.assertIn("latency 20 ms", defaults(command))
            self.assertNotIn("latency", defaults(command + " --set /network/link/latency=20ms"))

    def test_a_group_that_loses_everything_has_a_row(self):
        self.write(PLANTED["lost work"])
        table = next(part for part in self.parts("run net.json") if part["topic"] == "pay")
        far = dict(zip(table["heads"], table["rows"][1]))
        self.assertEqual((far["group"], far["stake"], far["pay"]), ("far", "50.0 %", "0 %"))

    def test_probes_are_not_advised_if_no_update_arrives(self):
        self.write(PLAIN | {"protocol": {"deadline": "0.1 s", "dispatch": {}, "reassign": 3}})
        self.assertNotIn("probe", self.call("run net.json"))

    def test_updates_that_a_quorum_cuts_off_are_no_faults(self):
        miners = [{"count": 2}, {"count": 2, "upload": "1 kbit/s"}]
        self.write({"seed": 1, "rounds": 1, "task": "synthetic", "miners": miners, "protocol": {"quorum": 2}})
        self.assertRegex(self.call("run net.json"), r"faults +incomplete rounds 1\n")

    def test_stress_names_the_sizes_that_it_ignores(self):
        self.write(PLAIN)
        self.assertRegex(
            self.call("stress net.json --set /task/result_size=1GB --duration 0.2"), "no effect +result_size"
        )

    def test_sizes_have_an_effect_with_a_delay_scale(self):
        self.write(PLAIN)
        sized = "net.json --set /task/result_size=1kB"
        self.assertIn("no effect", self.call(f"run {sized} --clock wall"))
        self.assertNotIn("no effect", self.call(f"run {sized} --clock wall --set /runtime/delay_scale=0.001"))
        self.assertNotIn("no effect", self.call(f"stress {sized} --messages 1 --set /protocol/deadline=100"))

    def test_scale_has_the_cost_of_each_size(self):
        self.write(PLAIN | {"prices": {"miner_hour": 3600}})
        self.parts("scale net.json --nodes 6 --repetitions 1 --no-advice")
        (row,) = csv.DictReader((self.folder / "out/scale.csv").read_text().splitlines())
        self.assertAlmostEqual(float(row["cost/total"]), 6 * float(row["virtual_time_s"]))

    def test_a_farm_that_gives_up_sooner_is_not_faster(self):
        self.write(FARM)
        parts = self.parts(
            "scale net.json --nodes 32 --set /protocol/deadline=2min --set /protocol/dispatch/prefetch=1"
        )
        self.assertNotIn("Bottleneck at 32 nodes: faults", json.dumps(parts))
        advice = json.loads((self.folder / "out/advice.json").read_text())
        self.assertTrue(advice)
        self.assertEqual([option for option in advice if "/faults/churn" in option["set"]], [])

    @slow
    def test_a_farm_with_evictions_is_advised_backups_and_is_not_in_step(self):
        self.write(FARM)
        shown = json.dumps(self.parts("scale net.json --nodes 128"))
        self.assertIn("/protocol/dispatch/backups=4", shown)
        self.assertNotIn("in step", shown)

    def test_scale_names_a_group_that_a_size_lacks(self):
        self.write(PLAIN | {"miners": [{"count": 15}, {"name": "slow", "speed": 1e8}]})
        parts = self.parts("scale net.json --nodes 4,16 --no-advice")
        self.assertEqual([part["label"] for part in parts if part["text"] == "none of `slow`"], ["4 nodes"])

    def test_a_run_shows_the_weight_of_split_attackers_and_the_assumed_share(self):
        miners = [{"count": 9}, {"identities": 5, "behavior": "sign_flip"}]
        self.write(LEARNING | {"miners": miners, "aggregation": {"type": "trimmed_mean", "weighting": "equal"}})
        printed = " ".join(self.call("run net.json").split())
        self.assertIn(f"share of the weight {100 * 5 / 14:.1f} %", printed)
        self.assertRegex(printed, "defaults .*byzantine_share 0.2")

    def test_a_figure_that_an_older_run_lacks_is_empty(self):
        stored = stored_folders("0.7.0") / "run"
        shutil.copytree(stored, self.folder / "old")
        self.write(PLAIN | {"faults": {"loss": {"rate": 0.3}}, "protocol": {"deadline": "4 s"}})
        self.call("run net.json --out new")
        table = next(part for part in self.parts("report old new") if "destroyed work" in part.get("heads", []))
        old, new = (row[table["heads"].index("destroyed work")] for row in table["rows"])
        self.assertEqual(("%" in old, "%" in new), (False, True))

    def on_terminal(self, line, columns=0, **variables):
        reader, writer = pty.openpty()
        fcntl.ioctl(writer, termios.TIOCSWINSZ, struct.pack("4H", 24, columns, 0, 0))
        command, environment = [PROGRAM, *shlex.split(line)], {"TERM": "xterm", **variables}
        shown = b""
        with subprocess.Popen(command, cwd=self.folder, stdout=writer, stderr=writer, env=environment) as run:
            os.close(writer)
            # The output of a terminal ends with the error EIO.
            with open(reader, "rb", buffering=0) as terminal, contextlib.suppress(OSError):
                while part := terminal.read(4096):
                    shown += part
        self.assertEqual(run.returncode, 0, shown)
        return shown.decode()

    def test_only_a_terminal_gets_colour(self):
        self.write(PLAIN)
        self.assertIn("\x1b[1m", self.on_terminal("run net.json"))
        # A slow run draws a progress bar, which erases its line with an escape sequence that is no colour.
        self.assertNotRegex(self.on_terminal("run net.json", NO_COLOR="1"), r"\x1b\[[0-9;]*m")
        self.assertNotIn("\x1b", self.call("run net.json"))

    def test_every_command_fits_the_terminal_and_ends_with_its_report(self):
        self.write(PLAIN | {"prices": {"miner_hour": 1}})
        axis = {"pointer": "/network/hub/bandwidth", "values": ["1 Mbit/s", "10 Gbit/s"]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 2, "metrics": ["round_s"]}, "sweep.json")
        for line in (
            "run net.json --verbose --out a",
            "run net.json --set /network/link/latency=1s --out b",
            "report a b",
            "scale net.json --nodes 2,40 --repetitions 2 --verbose",
            "sweep sweep.json",
            "plan net.json --least /network/hub/bandwidth=1e9,1e10 --require 'rounds >= 1' --seeds 1",
            "whatif net.json --vary /rounds=1,2 --seeds 1",
            "stress net.json --messages 1",
            "stress stress/slow-consumer --messages 1",
        ):
            lines = self.on_terminal(line, 80, TERM="dumb").splitlines()
            self.assertRegex(lines[-1], r"^  report       \S+\.html$", line)
            # Progress and estimates are single lines, which only the terminal wraps.
            results = [line for line in lines if line.startswith(("  ", "warning:"))]
            self.assertEqual([result for result in results if len(result) > 80], [], line)

    def test_the_widest_shipped_tables_stay_in_one_piece(self):
        for line in (
            "run one-digit-each --rounds 2",
            "run weight-copier --rounds 2",
            "scale stake-mine-skewed --nodes 10,100 --no-advice",
            "scale quickstart --nodes 12,24 --rounds 2 --repetitions 2 --no-advice",
        ):
            narrow, wide = (self.call(line, columns) for columns in ("80", "300"))
            self.assertEqual(narrow.count("\n\n"), wide.count("\n\n"), narrow)

    def test_a_narrow_terminal_keeps_the_columns_that_answer_the_question(self):
        losses = {"faults": {"loss": {"rate": 0.2}}, "protocol": {"deadline": 100}, "prices": {"miner_hour": 1}}
        self.write(PLAIN | losses)
        axis = {"pointer": "/network/hub/bandwidth", "values": ["1 Mbit/s", "10 Gbit/s"]}
        metrics = ["round_s", "bytes", "messages"]
        self.write({"base": "net.json", "axes": [axis], "repetitions": 2, "metrics": metrics}, "sweep.json")
        for line, heads in (
            ("scale net.json --nodes 4,8 --no-advice", ["speed-up over", "median miner", "efficiency"]),
            ("sweep sweep.json", ["messages"]),
        ):
            table = self.call(line).split("\n\n")[1].split("more with")[0]
            for head in (*heads, "lost", "cost"):
                self.assertIn(head, table)

    def test_a_run_shows_slashed_stake_and_accepted_wrong_work(self):
        miners = [{"name": "good", "count": 3}, {"name": "bad", "stake": 2, "behavior": "sign_flip"}]
        config = {"seed": 1, "rounds": 2, "task": PLAIN["task"], "miners": miners}
        config["protocol"] = {"verification": {"type": "audit", "probability": 1}}
        self.write(config)
        self.assertNotIn("slashed", self.call("run net.json"))
        self.write(config | {"incentives": {"slashing": {"wrong_result": 0.1}}})
        parts = self.parts("run net.json")
        table = next(part for part in parts if "rows" in part)
        self.assertEqual([row[-1] for row in (table["heads"], *table["rows"])], ["stake slashed", "0 %", "19.0 %"])
        self.assertEqual([part["rank"] for part in parts if "error rate" in part["label"] + part["text"]], ["card"])
        (self.folder / "out/report.html").unlink()
        self.call("report out")
        self.assertIn('"19.0 %"', (self.folder / "out/report.html").read_text(encoding="utf-8"))

    def test_the_width_is_that_of_columns_or_of_the_terminal(self):
        def widest(text):
            return max(map(len, text.splitlines()))

        self.write(PLAIN | {"description": "word " * 50})
        line = "run net.json --verbose"
        self.assertIn(widest(self.call(line)), range(75, 81))
        self.assertIn(widest(self.call(line, "120")), range(115, 121))
        self.assertIn(widest(self.on_terminal(line, 140, TERM="dumb")), range(135, 141))
        self.assertIn(widest(self.on_terminal(line, 140, TERM="dumb", COLUMNS="90")), range(85, 91))

    def test_a_closed_pipe_ends_a_command_quietly(self):
        self.write(PLAIN)
        reader, writer = os.pipe()
        os.close(reader)
        self.addCleanup(os.close, writer)
        for line in ("list", "schema", "run net.json --out out"):
            words = [PROGRAM, *line.split()]
            done = subprocess.run(words, cwd=self.folder, stdout=writer, stderr=subprocess.PIPE, text=True, check=False)
            self.assertEqual((done.returncode, "pipe" in done.stderr), (0, False), line)
        self.assertTrue((self.folder / "out/report.html").exists())

    def test_comparisons_of_times_have_their_ratio(self):
        # With equal work, the slow miner computes three shards instead of one.
        task = {"type": "synthetic", "shards": 6, "shard_work": "500 Gflop"}
        self.write({"seed": 1, "rounds": 1, "task": task, "miners": [{"stake": 5, "speed": 5e9}, {"stake": 1}]})
        self.call("run net.json --out a")
        self.call("run net.json --set /allocation/weighting=equal --out b")
        axis = {"pointer": "/allocation/weighting", "values": ["stake", "equal"]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 1, "metrics": ["round_s"]}, "sweep.json")
        for line in ("report a b", "sweep sweep.json"):
            table = next(part for part in self.parts(line) if "rows" in part)
            self.assertEqual([row[2] for row in table["rows"]], ["1.00×", "3.0×"], table)
            self.assertEqual(len({row[1].split()[-1] for row in table["rows"]}), 1, table)

    def test_a_sweep_that_ranks_nothing_has_ratios_and_groups_the_digits_of_its_axis(self):
        # Ten times as many equal miners share the same work.
        task = {"type": "synthetic", "shards": 1000, "shard_work": "5000 Gflop"}
        self.write({"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 2}]})
        for labels, shown in (({}, ["100", "1,000"]), ({"labels": ["2024", "2030"]}, ["2024", "2030"])):
            axis = {"pointer": "/miners/0/count", "values": [100, 1000]} | labels
            self.write({"base": "net.json", "axes": [axis], "repetitions": 1, "metrics": ["round_s"]}, "sweep.json")
            table = next(part for part in self.parts("sweep sweep.json") if "rows" in part)
            self.assertEqual([row[0] for row in table["rows"]], shown)
            self.assertEqual((table["heads"][2], table["rows"][1][2]), ("ratio to lowest", "1.00×"))
            self.assertAlmostEqual(float(table["rows"][0][2].removesuffix("×")), 10, delta=0.1)

    def test_a_plan_groups_the_digits_of_its_axis(self):
        self.write(PLAIN)
        axis = {"pointer": "/task/shards", "values": [1000, 2000]}
        self.write({"base": "net.json", "axes": [axis], "repetitions": 1, "least": "round_s"}, "sweep.json")
        table = next(part for part in self.parts("plan sweep.json") if "rows" in part)
        self.assertEqual(table["rows"][0][0], "1,000")

    def test_lists_wrap_for_a_terminal_but_not_for_a_script(self):
        for line in ("list", "list configs"):
            whole, wrapped = self.call(line, "80"), self.on_terminal(line, 80)
            self.assertGreater(max(map(len, whole.splitlines())), 100)
            self.assertLessEqual(max(map(len, wrapped.splitlines())), 80)
            self.assertEqual(wrapped.split(), whole.split())
        self.assertEqual(self.on_terminal("list results", 80).splitlines(), self.call("list results").splitlines())

    def test_show_does_not_call_the_wait_for_a_thread_work(self):
        self.write(PLAIN)
        for clock in ("wall", "virtual"):
            self.call(f"run net.json --clock {clock} --history --out {clock}")
            self.assertEqual("queued or working" in self.call(f"show {clock}", "120"), clock == "wall")

    def test_each_part_of_a_split_table_tells_its_rows_apart(self):
        names = [f"a-folder-with-a-long-name-{number}" for number in (1, 2)]
        for name in names:
            self.call(f"stress stress/burst --nodes 2 --threads 1,2 --messages 1 --out {name}")
        printed = self.call(f"report {' '.join(names)}")
        rows = [line for line in printed.splitlines() if line.endswith("passed")]
        self.assertEqual(len(set(rows)), 4, printed)
        self.assertEqual(len(re.findall(r"^  test +nodes +threads", printed, re.M)), 2, printed)

    def test_advice_names_the_field_of_a_distribution(self):
        latency = {"type": "lognormal", "median": "10 s", "sigma": 0.1}
        self.write(PLAIN | {"network": {"link": {"latency": latency}}})
        self.assertIn("median latency of", self.call("scale net.json --nodes 6 --repetitions 2 --verbose", "120"))

    def drawn_page(self, line):
        """The command's page after its scripts have run, without them."""
        self.call(f"{line} --out out")
        page = self.folder / "out/report.html"
        if "Apache ECharts, which draws" not in page.read_text(encoding="utf-8"):
            skip_without(self, "the chart library, which `tools/bootstrap --page` installs")
        options = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--dump-dom"]
        options += ["--window-size=1200,9000", "--virtual-time-budget=3000", f"--user-data-dir={self.folder}/profile"]
        done = subprocess.run(["chromium", *options, page.as_uri()], capture_output=True, encoding="utf-8", check=True)
        return re.sub(r"<script.*?</script>", "", done.stdout, flags=re.S)

    @needs("Chromium", shutil.which("chromium"))
    def test_the_page_of_a_study_begins_with_name_verdict_and_chart(self):
        self.write(PLAIN)
        page = self.drawn_page("scale net.json --nodes 2,6 --repetitions 1 --no-advice")
        positions = [page.index(text) for text in ("scaling: net</h1>", "Fastest of these sizes:", "<figure", "<table")]
        self.assertEqual(positions, sorted(positions))
        headings = re.findall(r"<(?:h\d|caption).*?</(?:h\d|caption)>", page)
        self.assertEqual([text for text in headings if "median miner" in text], [])

    @needs("Chromium", shutil.which("chromium"))
    def test_a_logarithmic_axis_ends_near_its_values(self):
        # A round takes 180 s, or 60 s.
        task = {"type": "synthetic", "shards": 6, "shard_work": "60 Gflop"}
        self.write({"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 2, "speed": 1e9}]})
        page = self.drawn_page("scale net.json --nodes 2,6 --repetitions 1 --no-advice")
        chart = next(figure for figure in page.split("<figure")[1:] if ">Round time<" in figure)
        self.assertEqual(re.findall(r">([\d,]+)\ss</text>", chart), ["50", "100", "200"])

    @needs("Chromium", shutil.which("chromium"))
    def test_the_page_of_a_stress_test_keeps_default_bounds_among_its_details(self):
        page = self.drawn_page("stress stress/burst --nodes 2 --threads 1 --messages 1")
        self.assertIn("depth bound", page)
        shown = re.sub(r"<details.*?</details>", "", page, flags=re.S).lower()
        self.assertEqual(("max queue depth" in shown, "depth bound" in shown), (True, False))

    def test_a_named_bottleneck_gains_what_was_said(self):
        def rate(change=""):
            return json.loads(self.call(f"run net.json --json --quiet {change}"))["useful_flop_rate"]

        named = 0
        for case in range(few_or_all(12, 100)):
            with self.subTest(config=(config := random_network(random.Random(case)))):
                self.write(config)
                parts = self.parts(f"scale net.json --nodes {config['miners'][0]['count']} --repetitions 1")
                verdicts = " ".join(part["text"] for part in parts if part["rank"] == "answer")
                if said := re.search(r"Bottleneck at .*?: (.*) \(([\d.,]+)× ", verdicts):
                    limits = next(part for part in parts if part.get("heads", [""])[0] == "without")
                    change = next(row[-1] for row in limits["rows"] if row[0] == said[1])
                    self.assertAlmostEqual(rate(change) / rate() / float(said[2].replace(",", "")), 1, delta=0.05)
                    named += 1
        self.assertGreater(named, few_or_all(6, 50))

    def test_a_named_miner_was_clearly_the_last(self):
        named = 0
        for case in range(few_or_all(30, 100)):
            with self.subTest(config=(config := random_network(random.Random(case)))):
                self.write(config)
                waits = " ".join(
                    part["text"] for part in self.parts("run net.json --history") if part["topic"] == "waits"
                )
                history = list(csv.DictReader((self.folder / "out/history.csv").read_text().splitlines()))
                # A miner that is an example, or has only a part of a cause, is not blamed alone.
                blamed = re.sub(r"such as [^:]*|of which [^;]*", "", waits)
                for miner in re.findall(r"miner (\d+)", blamed):
                    leads = [lead_of(miner, [row for row in history if row["round"] == n]) for n in "123"]
                    self.assertGreater(max(leads), 0.2 - 1e-6, waits)
                    named += 1
        self.assertGreater(named, 0)


def lead_of(miner, assignments):
    """The share of a round by which the miner finished or delivered after all others."""

    def lead(column):
        of_miner, others = (
            [float(row[column]) for row in assignments if (row["miner"] == miner) == is_own] for is_own in (1, 0)
        )
        return max(of_miner) - max(others)

    duration = max(float(row["ended_s"]) for row in assignments) - min(float(row["sent_s"]) for row in assignments)
    return max(lead("done_s"), lead("ended_s")) / duration


if __name__ == "__main__":
    PROGRAM = str(Path(sys.argv.pop(1)).resolve())
    unittest.main()
