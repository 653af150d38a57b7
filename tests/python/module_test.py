# SPDX-License-Identifier: Apache-2.0
"""Tests of the Python module. python/examples has more, for each kind of function."""
import os
import pathlib
import pickle
import signal
import subprocess
import tempfile
import threading
import time
import unittest

import numpy as np
import pandas as pd

import stakemine as sm

BLOBS = {
    "seed": 1,
    "rounds": 4,
    "task": {"type": "learning", "data": "make_blobs", "placement": "iid", "training": "federated_averaging"},
    "miners": [{"count": 12}],
}


def first_update(r):
    return r.updates[0]


def ctrl_c(after_s):
    threading.Timer(after_s, os.kill, (os.getpid(), signal.SIGINT)).start()


class Runs(unittest.TestCase):
    def test_equal_the_program_on_any_number_of_threads(self):
        program = pathlib.Path(sm.__path__[0]).parents[1] / "tools" / "stakemine" / "stakemine"
        config = pathlib.Path(__file__).parents[2] / "configs" / "quickstart.json"
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([program, "run", config, "--quiet", "--out", f"{folder}/run"], check=True)
            stored = sm.open(f"{folder}/run")
        for threads in (1, 3):
            run = sm.run("quickstart", threads=threads)
            self.assertEqual(run.digest, stored.digest)
            pd.testing.assert_frame_equal(run.waits, stored.waits, check_exact=True)
            np.testing.assert_allclose(run.waits.filter(regex="_s$").sum(axis=1), run.rounds["duration_s"])
            self.assertEqual(run.parameters.tolist(), stored.parameters.tolist())
            pd.testing.assert_frame_equal(run.rounds, stored.rounds)
            pd.testing.assert_frame_equal(run.miners, stored.miners)

    def test_have_a_table_of_validators(self):
        with tempfile.TemporaryDirectory() as folder:
            run = sm.run("validators", out=f"{folder}/run")
            stored = pd.read_csv(f"{folder}/run/validators.csv", index_col="validator")
            pd.testing.assert_frame_equal(run.validators, sm.open(f"{folder}/run").validators)
        self.assertGreater(stored["reward"].sum(), 0)
        self.assertEqual(run.validators["reward"].to_dict(), stored["reward"].to_dict())
        pd.testing.assert_frame_equal(pickle.loads(pickle.dumps(run)).validators, run.validators)
        none = sm.run(BLOBS).validators
        self.assertEqual((len(none), list(none)), (0, list(stored)))

    def test_the_table_of_miners_can_be_edited(self):
        run = sm.run("quickstart", rounds=2)
        run.miners.loc[0, ["stake", "shards"]] = [1.5, 7]
        self.assertEqual((run.miners["stake"][0], run.miners["shards"][0]), (1.5, 7))

    def test_survive_pickling_and_forks(self):
        run = sm.run("quickstart", rounds=5, threads=2)
        copy = pickle.loads(pickle.dumps(run))
        self.assertEqual((copy.digest, copy.summary), (run.digest, run.summary))
        self.assertIn(run.digest[:8], repr(copy))
        pd.testing.assert_frame_equal(copy.miners, run.miners)
        child = os.fork()
        if child == 0:
            os._exit(0 if sm.run("quickstart", rounds=5, threads=2).digest == run.digest else 1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)

    def test_have_all_rounds_without_a_folder(self):
        run = sm.run({"rounds": 104_500, "task": {"type": "synthetic", "shards": 1}, "miners": [{"count": 1}]})
        for table in (run.rounds, run.waits):
            np.testing.assert_array_equal(table.index, np.arange(1, 104_501))
        self.assertAlmostEqual(run.rounds["duration_s"].sum() / run.summary["virtual_time_s"], 1)

    def test_resume_in_their_folder(self):
        def stop(done):
            if done.round == 5:
                raise StopIteration

        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(len(sm.run("quickstart", out=f"{folder}/run", on_round=stop).rounds), 5)
            with self.assertRaisesRegex(sm.ConfigError, "folder|directory|exists|interrupted"):
                sm.run("quickstart", out=f"{folder}/run")
            resumed = sm.run("quickstart", out=f"{folder}/run", resume=True)
        self.assertEqual(resumed.digest, sm.run("quickstart").digest)
        self.assertEqual(len(resumed.rounds), 60)

    def test_keep_names_in_stored_files_and_report_changes(self):
        names = ["NA", "007", "=A1"]
        with tempfile.TemporaryDirectory() as folder:
            sm.run({**BLOBS, "miners": [{"name": name, "count": 1} for name in names]}, out=f"{folder}/run")
            self.assertEqual(sm.open(f"{folder}/run").miners["group"].tolist(), names)
            file = pathlib.Path(folder, "run", "miners.csv")
            file.write_text(file.read_text().replace("007", "006"))
            with self.assertWarnsRegex(RuntimeWarning, "miners.csv"):
                sm.open(f"{folder}/run")

    def test_keep_every_round(self):
        run = sm.run({**BLOBS, "task": "synthetic", "rounds": 5000})
        self.assertEqual(run.rounds.index.tolist(), list(range(1, 5001)))

    def test_do_not_use_more_and_more_memory(self):
        def resident_bytes():
            return int(pathlib.Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")

        for count in range(120):
            if count == 20:
                before = resident_bytes()
            sm.run(BLOBS, threads=2, set={"/aggregation": first_update}).miners
        self.assertLess(resident_bytes() - before, 8e6)


class Functions(unittest.TestCase):
    def test_are_called_in_the_order_of_rounds_and_miners_on_the_calling_thread(self):
        calls = []

        def train(t):
            calls.append((t.round, t.miner))
            self.assertIs(threading.current_thread(), threading.main_thread())
            return t.parameters - 0.1 * t.gradient(t.parameters) - t.parameters

        built_in = sm.run(BLOBS)
        self.assertEqual(sm.run(BLOBS, threads=4, set={"/task/training": train}).digest, built_in.digest)
        self.assertEqual(calls, [(round, miner) for round in range(1, 5) for miner in range(12)])

    def test_say_what_was_wrong_with_their_result(self):
        for result, error, message in (
            (np.zeros(3), ValueError, r"shape \(62,\), got \(3,\)"),
            (np.full(62, np.nan), ValueError, "finite numbers, got nan at index 0"),
            ("text", TypeError, "an array of 62 numbers, got str"),
            (0.5, TypeError, "an array of 62 numbers, got float"),
        ):
            with self.subTest(result=result), self.assertRaisesRegex(error, message) as raised:
                sm.run("quickstart", set={"/aggregation": lambda r: result})
            self.assertEqual(raised.exception.__notes__, ["in the function at /aggregation, round 1"])

    def test_leave_the_model_if_they_return_none(self):
        run = sm.run("quickstart", rounds=4, set={"/aggregation": lambda r: None if r.round == 3 else r.updates[0]})
        self.assertEqual(run.rounds["updated"].tolist(), [1, 1, 0, 1])

    def test_work_beside_each_other_and_in_runs_for_comparison(self):
        changes = {
            "/miners/0/identities": 2,
            "/miners/1/behavior": {"type": lambda m: -m.visible_mean, "knowledge": "own_data"},
            "/incentives/reward": lambda e: e.stake,
            "/aggregation": first_update,
        }
        run = sm.run("quickstart", rounds=2, set=changes)
        self.assertEqual(run.config["aggregation"]["type"], "first_update (Python)")
        self.assertEqual(run.summary["splitting"][0]["group"], "clinics")
        self.assertEqual(run.digest, sm.run("quickstart", rounds=2, threads=1, set=changes).digest)

    def test_are_replaced_by_later_changes(self):
        config = {**sm.load("quickstart"), "aggregation": first_update}
        self.assertEqual(sm.run(config, set={"/aggregation": "krum"}).summary["aggregation"].split(";")[0].split()[0], "krum")

    def test_are_refused_where_they_do_not_fit(self):
        for changes, message in (
            ({"/network": first_update}, "/network: a function is not legal here"),
            ({"/miners/1/behavior/type": first_update}, "/miners/1/behavior/scale: unknown key"),
            ({"/seed": float("nan")}, "/seed: nan is not legal"),
            ({"/task": type("Empty", (), {"train": None, "evaluate": print})()}, "`parameters` is missing"),
        ):
            with self.subTest(changes=changes), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run("quickstart", set=changes)

    def test_in_stored_configs_need_this_module(self):
        with tempfile.TemporaryDirectory() as folder:
            sm.run("quickstart", rounds=1, out=f"{folder}/run", set={"/aggregation": first_update})
            with self.assertRaisesRegex(sm.ConfigError, r'"first_update \(Python\)" was written in Python'):
                sm.load(f"{folder}/run/config.json")


class Interruption(unittest.TestCase):
    def test_keeps_every_round_that_on_round_has_seen(self):
        def stop(done):
            if done.round == 5000:
                raise KeyboardInterrupt

        with self.assertRaises(sm.Interrupted) as raised:
            sm.run({**BLOBS, "task": "synthetic", "rounds": 10**7}, on_round=stop)
        self.assertEqual(len(raised.exception.result.rounds), 5000)

    def test_ends_a_function_and_keeps_the_completed_rounds(self):
        def hang(r):
            if r.round == 4:
                ctrl_c(0.1)
                time.sleep(60)
            return r.updates[0]

        with self.assertRaises(sm.Interrupted) as raised:
            sm.run("quickstart", set={"/aggregation": hang})
        self.assertEqual(len(raised.exception.result.rounds), 3)

    def test_ends_a_sweep_and_keeps_the_completed_runs(self):
        ctrl_c(1)
        with self.assertRaises(KeyboardInterrupt) as raised:
            sm.sweep("quickstart", {"/miners/1/count": [0, 4]}, seeds=5000)
        self.assertLess(len(raised.exception.result.runs), 10000)


class Sweeps(unittest.TestCase):
    def test_give_every_value_a_name_of_its_own(self):
        rules = [{"type": "trimmed_mean", "byzantine_share": share} for share in (0.1, 0.2)] + [lambda r: r.updates[0], first_update]
        sweep = sm.sweep("quickstart", {"/aggregation": rules, "/miners/0/count": [9], "/miners/1/count": [1]}, seeds=2, set={"/rounds": 2})
        self.assertEqual(sweep.runs["aggregation"].nunique(), 4)
        self.assertEqual(list(sweep.runs.columns[:6]), ["aggregation", "0/count", "1/count", "repetition", "seed", "digest"])

    def test_lengthen_only_the_names_that_repeat(self):
        axes = {"/task/model/l2": [0], "/miners/0/count": [9], "/miners/1/count": [1], "/miners/1/stake": np.array([5])}
        sweep = sm.sweep("quickstart", axes, seeds=1, set={"/rounds": 1})
        self.assertEqual(list(sweep.runs.columns[:4]), ["l2", "0/count", "1/count", "stake"])

    def test_call_functions_run_after_run(self):
        calls = []
        sm.sweep(BLOBS, {"/aggregation": [lambda r: calls.append((r.round, threading.get_ident()))]}, seeds=3)
        self.assertEqual(calls, 3 * [(round, threading.get_ident()) for round in range(1, 5)])

    def test_find_mistakes_before_the_first_run(self):
        for values in ([self.fail, "maen"], [], "mean"):
            with self.subTest(values=values), self.assertRaisesRegex(sm.ConfigError, "maen|as an axis"):
                sm.sweep(BLOBS, {"/aggregation": values})

    def test_summarise_like_the_textbook(self):
        sweep = sm.sweep("quickstart", {"/miners/1/count": [1]}, seeds=3, set={"/rounds": 2})
        row = sweep.summary.set_index("measure").loc["test_accuracy"]
        sample = sweep.runs["test_accuracy"]
        half = 4.302652729911275 * sample.std() / 3**0.5  # Student's t for 2 degrees of freedom
        np.testing.assert_allclose(row[["mean", "deviation", "low", "high"]].astype(float), [sample.mean(), sample.std(), sample.mean() - half, sample.mean() + half])


if __name__ == "__main__":
    unittest.main()
