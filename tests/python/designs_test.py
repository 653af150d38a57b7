# SPDX-License-Identifier: Apache-2.0
"""Each line of a scaling study is a config that `run` takes, with or without a folder."""

import contextlib
import io
import os
import pathlib
import pickle
import tempfile
import unittest
import warnings

import manual_examples
import numpy as np

import stakemine as sm

TASK = {"type": "synthetic", "shards": 160, "shard_time": "1 s", "shard_size": 0, "result_size": "20 MB"}
NETWORK = {
    "rounds": 1,
    "task": TASK,
    "miners": [{"count": 2, "speed": "3 Gflop/s"}, {"count": 8}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
}
QUICK = {"threads": 1, "repetitions": 1}


class Count:
    shards, state = 40, 0

    def compute(self, shards):
        return len(shards)

    def merge(self, left, right):
        return left + right

    def apply(self, total):
        self.state += total


class Designs(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, pathlib.Path.cwd())
        os.chdir(scratch.name)

    def assert_keeps_promise(self, study):
        run = sm.run(study.designs["decision"])
        self.assertEqual(run.summary["miners"], study.decision["nodes"])
        self.assertAlmostEqual(run.summary["round_s"] / study.decision["time_s"], 1, delta=0.01)
        return run

    def test_each_line_runs_without_a_folder_and_no_shell_command_is_printed(self):
        with contextlib.redirect_stderr(io.StringIO()) as progress:
            study = sm.scale(NETWORK, nodes=[10, 80], progress=True, **QUICK)
        self.assert_keeps_promise(study)
        self.assertAlmostEqual(sm.run(study.designs["hardware"]).summary["round_s"], study.hardware["time_s"], delta=0.1)
        self.assertEqual(study.decision["config"], "decision.json")
        for printed in (repr(study), progress.getvalue()):
            self.assertNotIn("stakemine run", printed)
            for key in study.designs:
                self.assertIn(f'\n  sm.run(study.designs["{key}"])', printed)

    def test_the_figures_of_a_line_lead_to_its_config(self):
        study = sm.scale(NETWORK, nodes=[10, 80], **QUICK)
        for key in ("decision", "hardware"):
            with self.assertRaises(sm.ConfigError) as refusal:
                sm.run(getattr(study, key))
            (line,) = refusal.exception.errors
            self.assertIn(f'pass study.designs["{key}"]', line)

    def test_seeds_are_counted_as_for_a_sweep(self):
        for name in ("seeds", "repetitions"):
            sm.scale(NETWORK, nodes=[10], threads=1, advice=False, out=name, **{name: 2})
            self.assertEqual(len(pathlib.Path(name, "scale.csv").read_text().splitlines()), 1 + 2)
        with self.assertRaisesRegex(sm.ConfigError, "give only one"):
            sm.scale(NETWORK, nodes=[10], seeds=2, repetitions=3)

    def test_the_example_of_the_manual(self):
        manual_examples.check_example(self, "code/python.md", "### Run the decision of scale")

    def test_a_workload_keeps_the_other_keys_of_its_task(self):
        task = {"type": Count(), "shard_work": "2 Gflop"}
        for out in (None, "study"):
            study = sm.scale({"rounds": 2, "task": task, "miners": [{}]}, nodes=[2, 4], out=out, **QUICK)
            self.assertAlmostEqual(self.assert_keeps_promise(study).summary["round_s"], 20, delta=0.5)

    def test_functions_and_arrays_stay_in_the_config(self):
        x = np.linspace(-1, 1, 80).reshape(40, 2)
        training = {"type": lambda r: r.parameters + 1, "server_optimizer": lambda r: r.parameters + 2 * r.move}
        task = {"type": "learning", "data": sm.Arrays(x, x[:, 0] > 0), "placement": "iid", "training": training}
        network = {"rounds": 1, "task": task, "miners": [{"count": 2}], "aggregation": lambda r: r.updates.max(axis=0)}
        study = sm.scale(network, nodes=[2], **QUICK)
        written = sm.run(network, set=study.decision["set"])
        self.assertEqual(sm.run(study.designs["decision"]).summary["digest"], written.summary["digest"])
        self.assertEqual(pickle.loads(pickle.dumps(study)).decision, study.decision)

    def test_a_moved_study_finds_its_data_from_any_folder(self):
        pathlib.Path("project").mkdir()
        os.chdir("project")
        pathlib.Path("stakes.csv").write_text("stake\n1\n2\n3\n4\n")
        miners = [{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}]
        study = sm.scale(NETWORK | {"miners": miners}, nodes=[4], out="study", **QUICK)
        os.chdir("..")
        self.assert_keeps_promise(study)
        pathlib.Path("project").rename("moved")
        self.assert_keeps_promise(sm.open("moved/study"))

    def test_a_search_without_enough_memory_warns(self):
        network = {"rounds": 1, "task": TASK | {"shards": 10000, "result_size": "1 MB"}, "miners": [{}]}
        with self.assertWarnsRegex(RuntimeWarning, "for lack of memory"):
            study = sm.scale(network, nodes=[10000], set={"/runtime/memory_limit": "9 MB"}, **QUICK)
        self.assertTrue(study.decision["lacked_memory"])
        with warnings.catch_warnings():
            warnings.filterwarnings("error", ".*for lack of memory")
            self.assertFalse(sm.scale(NETWORK, nodes=[10], **QUICK).decision["lacked_memory"])


if __name__ == "__main__":
    unittest.main()
