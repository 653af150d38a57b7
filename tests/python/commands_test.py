# SPDX-License-Identifier: Apache-2.0
"""Compares the functions that are neither runs nor studies with the commands of the same names."""

import contextlib
import io
import json
import os
import pathlib
import pickle
import signal
import subprocess
import sys
import tempfile
import unittest
import warnings

import numpy as np
import pandas as pd

import stakemine as sm

PROGRAM = pathlib.Path(sm.__path__[0]).parents[1] / "tools" / "stakemine" / "stakemine"


def command(*words, status=0, given=None):
    done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, input=given)
    assert done.returncode == status, done.stderr
    return done.stdout


def patients(outcomes=("no", "yes"), rows=60):
    number = np.arange(rows)
    return pd.DataFrame(
        {
            "patient_id": [f"{patient:03}" for patient in number],
            "hospital": np.array(["north", "south", "west"])[number % 3],
            "weight": 50 + number * 0.625 + number % 7,
            "ward": np.array(["1", "2", "2", "x"])[number % 4],
            "outcome": np.array(outcomes)[(number >= rows // 2) * 1],
        }
    )


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)

    def assert_refused(self, pattern, call, *arguments, **options):
        before = sorted(os.listdir())
        with self.assertRaisesRegex(sm.ConfigError, pattern):
            call(*arguments, **options)
        self.assertEqual(sorted(os.listdir()), before)


class Inputs(InFolder):
    CONFIG = {
        "seed": 1,
        "rounds": 2,
        "task": {"type": "learning", "data": "make_blobs", "placement": "iid"},
        "miners": [{"name": "europe", "count": 2}, {"name": "asia", "count": 2}],
        "report": {"attack_baselines": False},
    }

    def test_a_warning_about_an_input_is_in_the_result(self):
        with self.assertWarnsRegex(RuntimeWarning, "speed has no unit"):
            run = sm.run(self.CONFIG, set={"/miners/asia/speed": 2})
        self.assertIn("/miners/1/speed has no unit", run.summary["warnings"][0])
        with self.assertWarnsRegex(RuntimeWarning, "speed has no unit"):
            sm.sweep(self.CONFIG, {"/miners/asia/speed": [2, 2e9]}, seeds=1, out="sweep")
        self.assertIn("speed has no unit", pathlib.Path("sweep/findings.json").read_text())

    def test_a_function_finds_its_group_by_name(self):
        def opposite(miner):
            return -15 * miner.visible_mean

        pathlib.Path("c.json").write_text("// A comment\n" + json.dumps(self.CONFIG))
        flipped = sm.run(self.CONFIG, set={"/miners/1/behavior": {"type": "sign_flip", "scale": 15}}).digest
        for config in (self.CONFIG, "c.json"):
            self.assertEqual(sm.run(config, set={"/miners/asia/behaviour": opposite}).digest, flipped)
        attacked = self.CONFIG | {"miners": [{"count": 2}, {"name": "asia", "count": 2, "behaviour": opposite}]}
        self.assertEqual(sm.run(attacked).digest, flipped)
        self.assertEqual(sm.run(attacked, set={"/miners/asia/behavior": "honest"}).digest, sm.run(self.CONFIG).digest)


class Tables(InFolder):
    def train(self, rows, label="outcome"):
        rows.to_csv("rows.csv", index=False)
        sm.run(sm.inspect("rows.csv", label=label), rounds=5, out="run", force=True)

    def test_inspect_proposes_the_config_of_the_command(self):
        patients().to_csv("rows.csv", index=False, sep=";")
        with self.assertWarnsRegex(RuntimeWarning, 'separated by ";"'):
            self.assertEqual(sm.inspect("rows.csv"), json.loads(command("inspect", "rows.csv")))
        patients().to_csv("rows.csv", index=False)
        self.assertEqual(
            sm.inspect(pathlib.Path("rows.csv"), label="weight", miners="ward", format={"decimal_comma": False}),
            json.loads(
                command("inspect", "rows.csv", "--label=weight", "--miners=ward", "--format=decimal_comma=false")
            ),
        )
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            sm.inspect("rows.csv", describe=True)
        self.assertIn("60 rows, 5 columns", printed.getvalue())
        self.assert_refused("outcom", sm.inspect, "rows.csv", label="outcom")
        self.assert_refused("/seperator", sm.inspect, "rows.csv", format={"seperator": "tab"})
        self.assert_refused("path: is empty", sm.inspect, [])
        self.assertRaisesRegex(TypeError, "expected a path, got DataFrame", sm.inspect, patients())

    def test_inspect_takes_the_column_of_durations(self):
        pathlib.Path("log.csv").write_text("name,load_ms,fit_ms\na,1,5\nb,2,7\n")
        with self.assertWarnsRegex(RuntimeWarning, 'a guess that the column "fit_ms".*--column.*"load_ms"'):
            sm.inspect("log.csv", kind="tasks")
        times = sm.inspect("log.csv", kind="tasks", column="load_ms")["task"]["shard_time"]
        self.assertEqual((times["column"], times["unit"]), ("load_ms", "ms"))

    def test_inspect_takes_a_file_for_each_miner(self):
        for name, rows in patients().groupby("hospital"):
            rows.drop(columns="hospital").to_csv(f"{name}.csv", index=False)
        files = ["north.csv", "south.csv", "west.csv"]
        self.assertEqual(sm.inspect(files), json.loads(command("inspect", *files)))

    def test_predict_has_the_table_of_the_command(self):
        for label, outcomes in (("outcome", ("no", "yes")), ("outcome", (0, 1)), ("weight", ("no", "yes"))):
            with self.subTest(label=label, outcomes=outcomes):
                self.train(patients(outcomes), label)
                printed = io.StringIO(command("predict", "run", "rows.csv", "--id", "patient_id"))
                expected = pd.read_csv(printed, dtype={"patient_id": str}, float_precision="round_trip")
                for rows in ("rows.csv", patients(outcomes)):
                    pd.testing.assert_frame_equal(sm.predict("run", rows, id="patient_id"), expected, check_exact=True)

    def test_predict_takes_a_threshold(self):
        self.train(patients()[:50])  # "yes" is the rarer class, and so the positive one.
        for threshold in (0.1, 0.9):
            printed = io.StringIO(command("predict", "run", "rows.csv", "--threshold", threshold))
            frame = sm.predict("run", "rows.csv", threshold=threshold)
            pd.testing.assert_frame_equal(frame, pd.read_csv(printed))
            self.assertEqual(list(frame["prediction"] == "yes"), list(frame["probability_yes"] >= threshold))
        self.assert_refused("threshold", sm.predict, "run", "rows.csv", threshold=2)

    def test_classes_keep_their_spelling(self):
        for outcomes in (("007", "08"), ("=a", 'b,"c"'), (False, True)):
            with self.subTest(outcomes=outcomes):
                self.train(patients(outcomes))
                self.assertEqual(set(sm.predict("run", "rows.csv")["prediction"]), set(outcomes))

    def test_a_frame_keeps_its_index_and_its_rows_without_values(self):
        self.train(patients())
        whole = sm.predict("run", "rows.csv")
        rows = pd.DataFrame({"weight": [50, None, 53.25], "ward": [1, None, 2]}, index=["a", "b", "c"])
        with self.assertWarnsRegex(RuntimeWarning, "^rows: 1 row without a prediction"):
            frame = sm.predict("run/model.json", rows)
        self.assertEqual(list(frame.index), ["a", "b", "c"])
        np.testing.assert_array_equal(frame["probability_yes"], whole["probability_yes"].reindex([0, -1, 2]))
        self.assert_refused("^rows.*weight", sm.predict, "run", rows[["ward"]])
        self.assert_refused("^format", sm.predict, "run", rows, format={"sheet": "1"})


class Folders(InFolder):
    def test_diff_says_what_the_command_says(self):
        runs = [sm.run("quickstart", rounds=2, seed=seed, out=f"run{seed}") for seed in (1, 2)]
        self.assertTrue(sm.diff("run1", "run1").equal)
        found = sm.diff("run1", "run2")
        self.assertEqual(f"{found}\n", command("diff", "run1", "run2", status=1))
        self.assertEqual((found.equal, found.first_round), (False, 1))
        self.assertIn(found.first_event, str(found))
        self.assertEqual(found.config.to_dict("index"), {"/seed": {"left": 1, "right": 2, "changes_results": True}})
        times = found.summary.loc["virtual_time_s", ["left", "right"]]
        self.assertEqual(list(times), [run.summary["virtual_time_s"] for run in runs])
        self.assertIsNone(sm.diff("run1", "run2", events=False).first_event)
        self.assertEqual(str(pickle.loads(pickle.dumps(found))), str(found))
        self.assert_refused("none", sm.diff, "run1", "none")

    def test_report_writes_the_page_of_the_command(self):
        for seed in (1, 2):
            sm.run("quickstart", rounds=2, seed=seed, out=f"run{seed}")
        page = pathlib.Path(command("report", "run1").strip())
        expected = page.read_bytes()
        page.unlink()
        self.assertEqual((sm.report("run1"), page.read_bytes()), (page, expected))
        self.assertIn("run2/report.html", sm.report(["run1", "run2"], out="both.html").read_text())
        pathlib.Path("mine.html").write_text("mine")
        self.assert_refused("not a page", sm.report, ["run1", "run2"], out="mine.html")


class Reference(InFolder):
    def test_validate_takes_every_kind_of_config(self):
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            for config in ("quickstart", "sweeps/sybil-share", "stress/burst", sm.load("quickstart")):
                sm.validate(config)
        self.assert_refused("^/rounds: ", sm.validate, {**sm.load("quickstart"), "rounds": -1})
        self.assert_refused("/actors: ", sm.validate, "stress/burst", set={"/actors": "many"})
        self.assert_refused("^/aggregation: ", sm.validate, "quickstart", set={"/aggregation": np.mean})

    def test_explain_and_members_have_the_lines_of_the_commands(self):
        fields = sm.explain("quickstart", set={"/seed": 7})
        lines = [
            f"{field.Index} = {field.value}{'' if field.given else '  (default)'}" for field in fields.itertuples()
        ]
        printed = command("explain", "quickstart", "--set", "/seed=7").splitlines()
        self.assertEqual(lines, [line for line in printed if not line.startswith(" ")])
        self.assertEqual(sm.explain(sm.load("quickstart")).loc["/seed", "value"], "42")
        listed = [line.split()[0] for line in command("list", "aggregation").splitlines() if line.startswith(" ")]
        self.assertEqual(list(sm.members("aggregation")["name"]), listed)
        self.assert_refused('did you mean "aggregation"', sm.members, "agregation")
        self.assertEqual(list(sm.configs()), [line.split()[0] for line in command("list", "configs").splitlines()])

    def test_schema_equals_that_of_the_command(self):
        for kind, flags in (("network", []), ("sweep", ["--sweep"]), ("stress", ["--stress"])):
            self.assertEqual(sm.schema(kind), json.loads(command("schema", *flags)))

    def test_calc_takes_arrays_and_infinite_numbers(self):
        updates = [[1, 2], [3, 4], ["inf", 0]]
        expected = json.loads(
            command("calc", "aggregate", given=json.dumps({"aggregation": "mean", "updates": updates}))
        )
        self.assertEqual(sm.calc("aggregate", {"aggregation": "mean", "updates": np.array(updates, float)}), expected)
        self.assertEqual(expected["result"], [2, 3])
        self.assert_refused("/seats", sm.calc, "apportion", {"allocation": "webster", "seats": -1, "weights": [1]})
        self.assert_refused('did you mean "yuma"', sm.calc, "yumma", {})


class Stress(InFolder):
    def test_has_the_table_of_its_folder(self):
        done = sm.stress("stress/burst", messages=1e3, nodes=[4, 8], threads=2, out="test")
        self.assertTrue(done.passed)
        self.assertEqual(list(done.table["nodes"]), [4, 8])
        pd.testing.assert_frame_equal(done.table, pd.read_csv("test/stress.csv", float_precision="round_trip"))

    def test_fails_by_a_limit_and_writes_no_files_unasked(self):
        self.assertFalse(sm.stress("stress/burst", messages=1e3, nodes=4, threads=1, fail_if="rate < 1e15").passed)
        self.assertEqual(os.listdir(), [])

    def test_refuses_mistakes_before_it_writes(self):
        for name, value in (("nodes", 1), ("nodes", 2.5), ("threads", 5000), ("duration", 0), ("duration", "1 s")):
            self.assert_refused(name, sm.stress, "stress/burst", out="test", **{name: value})

    def test_ctrl_c_keeps_what_was_measured(self):
        class Interrupting(io.StringIO):
            def write(self, text):
                if "messages" in text and not self.getvalue():
                    super().write(text)
                    os.kill(os.getpid(), signal.SIGINT)

        with contextlib.redirect_stderr(Interrupting()), self.assertRaises(sm.Interrupted) as raised:
            sm.stress("stress/burst", duration=200, nodes=[4, 8], threads=1, progress=True)
        self.assertEqual(list(raised.exception.result.table["nodes"]), [4])


class RunsInStudies(unittest.TestCase):
    def test_a_run_from_python_stays_under_the_name_of_a_cell(self):
        network = {"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 2}]}
        with tempfile.TemporaryDirectory() as folder:
            base, grid, out = (pathlib.Path(folder, name) for name in ("base.json", "grid.json", "out"))
            base.write_text(json.dumps(network))
            axes = [{"pointer": "/rounds", "values": [1, 2]}]
            grid.write_text(json.dumps({"base": "base.json", "axes": axes, "metrics": ["round_s"]}))
            command("sweep", grid, "--out", out)
            sm.run(network, out=out / "runs/cell-1-seed-1")
            for option in ("--resume", "--force"):
                command("sweep", grid, "--out", out, option, status=2)
            self.assertTrue((out / "runs/cell-1-seed-1/summary.json").exists())


class Import(unittest.TestCase):
    def test_reads_neither_these_functions_nor_pandas(self):
        code = "import stakemine, sys; print(*{'stakemine._tables', 'numpy', 'pandas'} & set(sys.modules), end='')"
        self.assertEqual(subprocess.check_output([sys.executable, "-c", code]), b"")

    def test_every_public_name_exists(self):
        self.assertEqual([name for name in sm.__all__ if not hasattr(sm, name) or name not in dir(sm)], [])
        self.assertFalse(hasattr(sm, "other"))


if __name__ == "__main__":
    unittest.main()
