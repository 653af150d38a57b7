# SPDX-License-Identifier: Apache-2.0
"""What a user's code sees and keeps when a run has baselines, is interrupted, or is resumed."""

import functools
import math
import os
import pathlib
import shutil
import tempfile
import unittest
import warnings

import stakemine as sm

import numpy as np


class Task:
    parameters, flops = [0.0], 1

    def __init__(self, rate=1.0):
        self.rate, self.saved = rate, None

    def train(self, t):
        if t.round == 6 and os.environ.pop("PRESS_CTRL_C", None):
            raise KeyboardInterrupt
        return [self.rate]

    def evaluate(self, parameters):
        self.saved = float(parameters[0])
        return {}


def network(task=None, **more):
    return {"seed": 1, "rounds": 10, "miners": [{"count": 8}], "task": task or Task(), **more}


def scaled_mean(r, factor):
    return factor * r.updates.mean(0)


class Runs(unittest.TestCase):
    def test_show_their_own_model_last(self):
        task = Task(0.5)
        run = sm.run(network(task, privacy={"unit": "miner", "clip": 1, "budget": 1}))
        self.assertEqual(task.saved, run.parameters[0])
        self.assertNotEqual(task.saved, 5)

    def test_keep_the_state_of_a_rule_without_a_result(self):
        def every_second_round(r):
            r.state[0] += 1
            return None if r.state[0, 0] % 2 else r.updates.mean(0)

        self.assertEqual(sm.run(network(aggregation=every_second_round)).parameters[0], 5)

    def test_give_each_node_of_a_tree_its_own_state(self):
        def counting(r):
            r.state[0] += 1
            return r.updates.mean(0) * r.state[0] / r.round

        tree = {"type": "tree", "aggregators": 4}
        self.assertEqual(sm.run(network(aggregation=counting, exchange=tree)).parameters[0], 10)
        self.assertEqual(sm.run(network(aggregation=lambda r: r.updates.mean(0), exchange=tree)).parameters[0], 10)

    def test_leave_an_invalid_update_out_of_gossip(self):
        class Failing(Task):
            def train(self, t):
                return [math.nan if (t.round, t.miner) == (2, 0) else 1.0]

        with self.assertWarnsRegex(RuntimeWarning, "not finite"):
            run = sm.run(network(Failing(), exchange={"type": "gossip", "size": 2}))
        np.testing.assert_allclose(run.parameters, 79 / 8)


class Resuming(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.out = pathlib.Path(folder.name, "out")

    def interrupt(self, config):
        os.environ["PRESS_CTRL_C"] = "1"
        with self.assertRaises(sm.Interrupted) as raised:
            sm.run(config, out=self.out, force=True)
        return raised.exception.result

    def test_after_ctrl_c_has_rounds_and_a_folder(self):
        stopped = self.interrupt(network())
        self.assertIn(stopped.summary["rounds"], range(1, 6))
        self.assertEqual(sm.open(self.out).parameters[0], stopped.summary["rounds"])

    def test_with_the_same_or_an_equal_object_is_silent(self):
        for make in (Task, functools.cache(Task)):
            self.interrupt(network(make()))
            with warnings.catch_warnings():
                warnings.simplefilter("error", RuntimeWarning)
                self.assertEqual(sm.run(network(make()), out=self.out, resume=True).parameters[0], 10)

    def test_computes_all_rounds_with_a_changed_setting(self):
        for is_killed, warning in ((False, "a change of `rate` at /task"), (True, "your Python code has changed")):
            self.interrupt(network(Task(0.1)))
            if is_killed:
                shutil.rmtree(self.out)
            with self.assertWarnsRegex(RuntimeWarning, warning):
                self.assertEqual(sm.run(network(), out=self.out, resume=True).parameters[0], 10)

    def test_a_complete_run_notices_other_code(self):
        sm.run(network(aggregation=lambda r: r.updates.mean(0) + 2), out=self.out)
        with self.assertWarnsRegex(RuntimeWarning, "the code at /aggregation"):
            sm.run(network(aggregation=lambda r: r.updates.mean(0) * 2), out=self.out, resume=True)

    def test_a_study_notices_other_arguments(self):
        def sweep(factor, **options):
            config = network(aggregation=functools.partial(scaled_mean, factor=factor))
            return sm.sweep(config, {"/rounds": [1, 2]}, seeds=1, out=self.out, **options)

        sweep(1)
        (self.out / "sweep.csv").unlink()
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            self.assertIsInstance(sm.open(self.out), sm.Sweep)
        with self.assertWarnsRegex(RuntimeWarning, "`factor` at /aggregation"):
            sweep(2, resume=True)
        with warnings.catch_warnings():
            warnings.simplefilter("error", RuntimeWarning)
            sweep(2, resume=True)


if __name__ == "__main__":
    unittest.main()
