# SPDX-License-Identifier: Apache-2.0
"""Tests that studies in Python are those of the command line."""

import contextlib
import html
import io
import json
import os
import pathlib
import pickle
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest

import pandas as pd

import stakemine as sm

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow  # noqa: E402

PROGRAM = pathlib.Path(sm.__path__[0]).absolute().parents[1] / "tools" / "stakemine" / "stakemine"
NETWORK = {
    "seed": 3,
    "rounds": 3,
    "task": {
        "type": "learning",
        "data": {"type": "make_classification", "n_samples": 120, "n_features": 4, "test_share": 0.25},
        "placement": {"type": "coordinator", "shards": 12},
    },
    "miners": [{"name": "honest", "count": 6, "stake": {"type": "lognormal", "median": 10, "sigma": 1}}],
    "incentives": {"emission_per_epoch": 1000000, "reward": "work"},
    "game": {
        "deviations": [{"name": "idle", "group": "honest", "set": {"/behavior": "free_rider"}}],
        "repairs": [],
        "dynamics": False,
        "pairs": 64,
    },
}
AXES = {"/miners/0/count": [4, 6], "/aggregation": ["mean", "coordinate_median"]}
SWEEP = {
    "base": "network.json",
    "axes": [{"pointer": pointer, "values": values} for pointer, values in AXES.items()],
    "repetitions": 40,
    "metrics": ["test_accuracy", "rewards/gini"],
}
QUESTION = ["--most", "/miners/0/count=1,99", "--require", "bytes <= 12 kB", "--seeds", "9"]
# For each kind: the call, the command, and the command that needs only the study's folder.
KINDS = {
    "sweep": (
        f"sm.sweep({NETWORK}, {AXES}, seeds=40, metrics={SWEEP['metrics']}, threads=1, **options)",
        ["sweep", "sweep.json", "--threads", "1"],
        ["sweep", "killed/sweep.json"],
    ),
    "scale": (
        f"sm.scale({NETWORK}, nodes=[4, 8, 1e2], threads=1, repetitions=20, **options)",
        ["scale", "network.json", "--nodes", "4,8,100", "--threads", "1", "--repetitions", "20"],
        ["scale", "killed/config.json", "--nodes", "4,8,100", "--threads", "1", "--repetitions", "20"],
    ),
    "plan": (
        f"sm.plan({NETWORK}, most={{'/miners/0/count': (1, 99)}}, require='bytes <= 12 kB', seeds=9, **options)",
        ["plan", "network.json", *QUESTION],
        ["plan", "killed/config.json", *QUESTION],
    ),
    "incentives": (
        f"sm.incentives({NETWORK}, threads=1, **options)",
        ["incentives", "network.json", "--threads", "1"],
        ["incentives", "killed/config.json"],
    ),
}


def command(*arguments):
    subprocess.run([PROGRAM, *arguments], check=True, capture_output=True)


def call(code, **options):
    return eval(code, {"sm": sm, "options": options})


def journal_lines(folder):
    journal = pathlib.Path(folder, "trials.journal")
    return journal.read_bytes().splitlines(keepends=True) if journal.exists() else []


def kill_after_three_runs(arguments, folder):
    """Returns the lines that the journal had whole. A fast machine may have finished the study by then."""
    with subprocess.Popen(arguments, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        while process.poll() is None and len(journal_lines(folder)) < 4:
            time.sleep(0.001)
        process.kill()
    return [line for line in journal_lines(folder) if line.endswith(b"\n")]


def results_in(folder):
    """The files that depend on the study alone."""
    files = [*pathlib.Path(folder).glob("*.csv"), *pathlib.Path(folder).glob("summary.json")]
    return {file.name: file.read_bytes() for file in files if not file.name.startswith("times")}


def mean_of_updates(r):
    return r.updates.mean(axis=0)


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        pathlib.Path("network.json").write_text(json.dumps(NETWORK))
        pathlib.Path("sweep.json").write_text(json.dumps(SWEEP))

    def assert_nothing_written(self):
        self.assertEqual(sorted(os.listdir()), ["network.json", "sweep.json"])


class BothFrontEnds(InFolder):
    def check(self, kind):
        code, arguments, from_folder = KINDS[kind]
        command(*arguments, "--out", "whole")
        whole = results_in("whole")
        self.assertGreater(len(whole), 1)

        script = f"import stakemine as sm; options = dict(out='killed'); {code}"
        kept = kill_after_three_runs([sys.executable, "-c", script], "killed")
        self.assertGreaterEqual(len(kept), 4)
        command(*from_folder, "--out", "killed", "--resume")
        self.assertEqual(results_in("killed"), whole)
        self.assertEqual(journal_lines("killed")[: len(kept)], kept)
        self.assertLessEqual(len(journal_lines("killed")), len(journal_lines("whole")) + 1)  # No run is repeated.

        kept = kill_after_three_runs([PROGRAM, *arguments, "--out", "other"], "other")
        resumed = call(code, out="other", resume=True)
        self.assertEqual(results_in("other"), whole)
        self.assertEqual(journal_lines("other")[: len(kept)], kept)

        opened = sm.open("whole")
        self.assertIs(type(opened), type(resumed))
        self.assertTrue(opened.answer)
        self.assertEqual(pickle.loads(pickle.dumps(resumed)).answer, opened.answer)
        return opened

    def test_sweeps(self):
        opened = self.check("sweep")
        pd.testing.assert_frame_equal(opened.runs, pd.read_csv("whole/sweep.csv", float_precision="round_trip"))
        self.assertEqual(opened.summary["mean"].tolist(), opened.tables["summary"]["mean"].tolist())

    def test_scaling_studies(self):
        opened = self.check("scale")
        self.assertEqual(opened.runs["nodes"].unique().tolist(), [4, 8, 100])
        self.assertEqual(opened.advice, json.loads(pathlib.Path("whole/advice.json").read_text()))
        decided = json.loads(pathlib.Path("whole", opened.decision["config"]).read_text())
        self.assertEqual(opened.decision["nodes"], sum(group["count"] for group in decided["miners"]))

    @slow
    def test_incentives(self):
        opened = self.check("incentives")
        self.assertEqual(opened.deviations["name"].unique().tolist(), ["idle"])
        self.assertEqual(opened.config["seed"], 3)

    def test_plans(self):
        opened = self.check("plan")
        sizes = [sm.run(NETWORK, set={"/miners/0/count": int(opened.value) + more}).summary["bytes"] for more in (0, 1)]
        self.assertLess(sizes[0], sizes[1])
        self.assertEqual(sm.open("whole/meets").summary["bytes"], sizes[0])
        self.assertEqual(opened.runs.query("value == @opened.value")["figure"].iloc[0], sizes[0])

    @slow
    def test_goals(self):
        goal = {"require": ["miners <= 5", "lost_share <= 0"], "most": "messages"}
        axes = [{"name": "count", "pointer": "/miners/0/count", "range": {"from": 2, "to": 9, "count": 8}}]
        pathlib.Path("goal.json").write_text(json.dumps({"base": "network.json", "axes": axes, "repetitions": 1, **goal}))
        plan = sm.plan("goal.json")
        self.assertEqual(plan.set, {"/miners/0/count": 5})
        self.assertEqual(plan.figures["messages"], sm.run(NETWORK, set=plan.set).summary["messages"])
        command("plan", "goal.json", "--out", "whole")
        self.assertEqual(sm.open("whole").summary, plan.summary)
        self.assertEqual(sm.plan("goal.json", require="miners <= 3").set, {"/miners/0/count": 3})
        sweep = sm.sweep(NETWORK, {"/miners/0/count": [0, 4, 5, 6]}, seeds=1, **goal)
        self.assertEqual(sweep.advice[0]["set"], plan.set)
        self.assertEqual(sm.plan(NETWORK, most={"/miners/0/count": (2, 9)}, require=goal["require"], seeds=1).value, 5)

    def test_what_if(self):
        made = sm.whatif(NETWORK, {"/miners/0/count": [4, 8]}, seeds=2, target=0.5)
        self.assert_nothing_written()
        self.assertEqual(made.runs["/miners/0/count"].tolist(), [4, 4, 6, 6, 8, 8])
        self.assertEqual(made.runs["digest"][2], sm.run(NETWORK).digest)
        command("whatif", "network.json", "--vary", "/miners/0/count=4,8", "--seeds", "2", "--target", "0.5")
        cells = made.page[made.page.index('"cells":') :].partition('"times"')[0]
        self.assertIn(cells, sm.open("network-whatif.html").page)
        sm.whatif(NETWORK, {"/rounds": [1]}, seeds=1, out="page.html")
        self.assertIsInstance(sm.open("page.html"), sm.WhatIf)


class Sweeps(InFolder):
    def test_have_the_numbers_of_single_runs(self):
        sweep = sm.sweep(NETWORK, {"/seed": [1, 10], "/rounds": [2]}, seeds=2)
        self.assert_nothing_written()
        self.assertEqual(sweep.runs["seed"].tolist(), [1, 2, 10, 11])
        summary = sm.run(NETWORK, seed=11, rounds=2).summary
        left_out = ("seed", "rounds", "wall_time_s", *(key for key in summary if key.startswith("useful_")))
        numbers = {key: value for key, value in summary.items() if type(value) in (int, float) and key not in left_out}
        expected = {"seed_axis": 10, "rounds": 2, "repetition": 1, "seed": 11, "digest": summary["digest"], **numbers}
        self.assertEqual(list(sweep.runs.iloc[-1].items()), list(expected.items()))
        self.assertEqual(sweep.runs["bytes"].dtype, "int64")

    def test_keep_the_values_of_their_axes(self):
        axes = {"/task/model/l2": [0.0, 1.0], "/description": ["007", "NA", "=A1"], "/report/attack_baselines": [True]}
        runs = sm.sweep(NETWORK, axes, seeds=1, set={"/rounds": 1}).runs
        self.assertEqual(repr([runs[name].unique().tolist() for name in list(runs)[:3]]), repr(list(axes.values())))

    def test_are_equal_with_and_without_a_folder(self):
        stored = sm.sweep("sweep.json", seeds=2, target=0.5, out="stored")
        unstored = sm.sweep("sweep.json", seeds=2, target=0.5)
        self.assertEqual((stored.directory, unstored.directory), (pathlib.Path("stored").absolute(), None))
        self.assertEqual(list(stored.runs)[-2:], ["time_to_target_s", "bytes_to_target"])
        pd.testing.assert_frame_equal(stored.tables["summary"], unstored.tables["summary"])

    def test_keep_files_of_a_dict_usable_from_their_folder(self):
        pathlib.Path("stakes.csv").write_text("stake\n1\n2\n3\n")
        miners = [{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}]
        made = sm.sweep({**NETWORK, "miners": miners, "game": {}}, {"/rounds": [1, 2]}, seeds=1, out="out")
        for option in ("--resume", "--force"):
            command("sweep", "out/sweep.json", "--out", "out", option)
            command("report", "out")
            pd.testing.assert_frame_equal(sm.open("out").runs, made.runs)

    def test_run_in_parts(self):
        for part in ("1/2", "2/2"):
            with self.assertWarnsRegex(RuntimeWarning, "journal"):
                done = sm.sweep("sweep.json", seeds=2, part=part, out="parts")
        pd.testing.assert_frame_equal(done.runs, sm.sweep("sweep.json", seeds=2).runs)

    def test_open_without_their_tables(self):
        made = sm.sweep("sweep.json", seeds=2, out="out")
        os.remove("out/sweep.csv")
        with self.assertWarnsRegex(RuntimeWarning, "journal"):
            pd.testing.assert_frame_equal(sm.open("out").runs, made.runs)

    def test_with_functions_resume_only_in_python(self):
        calls = []

        def rule(r):
            calls.append(r.round)
            if len(calls) == 8:
                raise KeyboardInterrupt
            return mean_of_updates(r)

        with self.assertRaises(sm.Interrupted) as raised:
            sm.sweep(NETWORK, {"/aggregation": [rule]}, out="out")
        self.assertEqual(len(raised.exception.result.runs), 2)
        refusal = subprocess.run([PROGRAM, "sweep", "out/sweep.json"], capture_output=True, text=True)
        self.assertIn("was written in Python", refusal.stderr)
        resumed = sm.sweep(NETWORK, {"/aggregation": [rule]}, out="out", resume=True)
        self.assertEqual(len(calls), 8 + 3 * 3)
        pd.testing.assert_frame_equal(resumed.runs, sm.sweep(NETWORK, {"/aggregation": [rule]}).runs)

    def test_call_functions_at_the_same_time_if_threads_are_given(self):
        both = threading.Barrier(2, timeout=120)

        def rule(r):
            both.wait()
            return mean_of_updates(r)

        sweep = sm.sweep(NETWORK, {"/aggregation": [rule]}, seeds=2, threads=2)
        self.assertEqual(sweep.runs["digest"][0], sm.run(NETWORK, set={"/aggregation": mean_of_updates}).digest)

    def test_pass_on_exceptions(self):
        for threads in (1, 2):
            with self.subTest(threads=threads), self.assertRaises(ZeroDivisionError):
                sm.sweep(NETWORK, {"/aggregation": [lambda r: 1 / 0]}, threads=threads)

    def test_record_failed_runs_only_in_a_folder(self):
        axes = {"/task/placement/shards": [12, 100000]}
        with self.assertRaisesRegex(sm.ConfigError, "shards"):
            sm.sweep(NETWORK, axes, seeds=1)
        with self.assertWarnsRegex(RuntimeWarning, "1 run failed"):
            self.assertEqual(len(sm.sweep(NETWORK, axes, seeds=1, out="out").tables["failures"]), 1)


class AllStudies(InFolder):
    def test_refuse_mistakes_before_anything_is_written(self):
        wrong = {"/aggregation": "maen"}
        task = type("Task", (), {"train": print, "evaluate": print, "parameters": [0], "flops": 1})()
        for study, message in (
            (lambda: sm.sweep(NETWORK, {"/aggregation": ["mean", "maen"]}, out="out"), '^/aggregation/type: "maen"'),
            (lambda: sm.sweep(NETWORK, {"/rounds": [float("nan")]}, out="out"), "^/rounds: nan"),
            (lambda: sm.sweep(NETWORK, AXES, metrics=["acuracy"], out="out"), "/metrics/0"),
            (lambda: sm.sweep(NETWORK, AXES, seeds=0, out="out"), "seeds"),
            (lambda: sm.sweep(NETWORK, AXES, resume=True), "^out"),
            (lambda: sm.sweep("network.json", out="out"), "axes"),
            (lambda: sm.sweep("sweep.json", set={"/repetitions": -1}, out="out"), "/repetitions"),
            (lambda: sm.scale(NETWORK, nodes=4, set=wrong, out="out"), "^/aggregation"),
            (lambda: sm.scale(NETWORK, nodes=[], out="out"), "^nodes"),
            (lambda: sm.scale(NETWORK, nodes=[0], out="out"), "^nodes"),
            (lambda: sm.scale(NETWORK, nodes=[2.5], out="out"), "^nodes"),
            (lambda: sm.scale(NETWORK, nodes=4, set={"/task": task}, out="out"), "^/task"),
            (lambda: sm.scale(NETWORK, nodes=4, out="out", force=True, resume=True), "force and resume"),
            (lambda: sm.plan(NETWORK, least={"/rounds": (0, 9)}, require="bytes <= 1", out="out"), "^/rounds"),
            (lambda: sm.plan(NETWORK, least={"/rounds": (1, 9)}, require="bites <= 1", out="out"), '"bytes"'),
            (lambda: sm.plan(NETWORK, require="bytes <= 1", out="out"), "^least, most"),
            (lambda: sm.incentives(NETWORK, set=wrong, out="out"), "^/aggregation"),
            (lambda: sm.incentives(NETWORK, set={"/incentives/emission_per_epoch": 0}, out="out"), "^/incentives"),
            (lambda: sm.whatif(NETWORK, {"/aggregation": ["maen"]}, out="out"), "^/aggregation"),
            (lambda: sm.whatif(NETWORK, {"/rounds": [1]}, out="sweep.json"), "not a page"),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                study()
            self.assert_nothing_written()

    def test_take_functions(self):
        calls = []

        def rule(r):
            calls.append(threading.get_ident())
            return mean_of_updates(r)

        scaled = sm.scale(NETWORK, nodes=6, repetitions=1, set={"/aggregation": rule})
        self.assertEqual(scaled.runs["digest"][0], sm.run(NETWORK, set={"/aggregation": rule}).digest)
        self.assertEqual(set(calls), {threading.get_ident()})
        rounds = sm.plan(NETWORK, least={"/rounds": (1, 9)}, require="rounds >= 5", set={"/aggregation": rule}, seeds=1)
        self.assertEqual((rounds.value, rounds.summary["fails"]["value"]), (5, 4))
        self.assertEqual(set(calls), {threading.get_ident()})
        equal_pay = {"/incentives/reward": lambda e: [1] * len(e.stake), "/game/coalitions": False}
        self.assertEqual(sm.incentives(NETWORK, set=equal_pay).deviations["gain"].abs().max(), 0)

    def test_end_at_ctrl_c_with_what_is_finished(self):
        def press_ctrl_c():
            while len(journal_lines("out")) < 3:
                time.sleep(0.001)
            os.kill(os.getpid(), signal.SIGINT)

        threading.Thread(target=press_ctrl_c, daemon=True).start()
        with self.assertRaises(sm.Interrupted) as raised:
            sm.scale(NETWORK, nodes=4, repetitions=100000, out="out")
        self.assertEqual(len(raised.exception.result.runs), len(journal_lines("out")) - 1)

    def test_show_progress_only_if_asked(self):
        for progress in (True, False):
            with contextlib.redirect_stderr(io.StringIO()) as shown:
                sm.scale(NETWORK, nodes=4, repetitions=1, progress=progress)
            self.assertEqual("nodes" in shown.getvalue(), progress)

    def test_show_their_page_in_a_sandbox(self):
        config = {**NETWORK, "description": '"></iframe><script>'}
        run = sm.run(config, out="run")
        for result in (run, sm.open("run"), sm.sweep(config, {}, seeds=1)):
            head, page, tail = result._repr_html_().rsplit('"', 2)
            self.assertTrue(head.startswith('<iframe sandbox="allow-scripts allow-downloads"'))
            self.assertEqual(tail, "></iframe>")
            self.assertNotIn("<", page)
            self.assertIn('"answer":', html.unescape(page))
        self.assertIsNone(pickle.loads(pickle.dumps(run))._repr_html_())

    def test_do_not_slow_down_the_import(self):
        script = "import sys, stakemine; print(*sys.modules)"
        loaded = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True).stdout.split()
        self.assertEqual({"stakemine", "stakemine._results", "pandas", "numpy"} & set(loaded), {"stakemine"})


class ShareOfRuns(unittest.TestCase):
    def test_plans_and_sweeps_take_a_share(self):
        count = "/miners/0/count"
        miners = [{"count": 4, "slowdown": {"type": "lognormal", "sigma": 0.3}}]
        network = {"rounds": 1, "task": {"type": "synthetic", "shards": 64, "shard_time": 1}, "miners": miners}
        goal = {"require": "round_s <= 12 s", "in_runs": "90 %"}
        plan = sm.plan(network, least={count: (1, 64)}, **goal)
        self.assertEqual(plan.summary["in_runs"]["required"], 0.9)
        self.assertGreaterEqual(plan.summary["in_runs"]["at_least"], 0.9)
        self.assertGreater(plan.set[count], sm.plan(network, least={count: (1, 64)}, require=goal["require"]).value)
        self.assertIn("in 90 % of the runs", sm.sweep(network, {count: [8, 16, 32]}, least="miners", **goal).answer)
        with self.assertRaisesRegex(sm.ConfigError, "in_runs"):
            sm.plan(network, least={count: (1, 64)}, **goal | {"in_runs": 1})


if __name__ == "__main__":
    unittest.main()
