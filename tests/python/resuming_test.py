# SPDX-License-Identifier: Apache-2.0
"""A resumed study notices changed code."""

import sys
import tempfile
import unittest
import warnings

import stakemine as sm
from stakemine import _resuming

CONFIG = {"seed": 1, "rounds": 2, "task": "synthetic", "miners": [{"count": 3}]}
RULE = """
LATE, PART, POWER = {7, 8}, slice(0, 9), 1
def reward(r, early=(1, 2)):
    return r.shards[PART][:5] ** POWER * (1 + (r.round in {3, 4}) + (r.round in LATE) + (r.round in early))
"""
CLASSES = """
import enum
class Base:
    floor = 1
class Settings(Base):
    boost = 2
    class Inner:
        steps = [3]
class Level(enum.Enum):
    HIGH = 4
def reward(r):
    return r.shards * Settings.boost + Settings.floor + Settings.Inner.steps[0] + Level.HIGH.value
"""
FUNCTIONS = """
import functools, math, numpy
from numpy import amax as pick
class Slotted:
    __slots__ = ("factor", "unset")
AVERAGE, ROUNDED, ROOT, SLOTTED = numpy.mean, math.floor, numpy.sqrt, Slotted()
SPREAD, KIND, DTYPE, SLOTTED.factor = functools.partial(numpy.std, ddof=0), numpy.float32, numpy.dtype("int32"), 7
def reward(r, total=numpy.sum):
    x = r.shards.astype(DTYPE).astype(KIND)
    return ROOT(x) * SLOTTED.factor + ROUNDED(AVERAGE(x) + SPREAD(x) + pick(x) + total(x))
"""
ARGUMENTS = """
import argparse
args = argparse.Namespace(power=2, resume=False)
def reward(r):
    return r.shards ** args.power
"""
WRAPPED = """
import numpy
square = numpy.vectorize(lambda x: x ** 2)
def reward(r):
    return square(r.shards)
"""


def with_rule(text):
    names = {"__name__": "__main__"}
    exec(text, names)
    return {"/incentives/reward": names["reward"]}


def warnings_of_study(folder, text):
    _resuming._latest_calls.clear()  # as in a new process
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        sm.sweep(CONFIG, {"/rounds": [2]}, set=with_rule(text), seeds=1, out=f"{folder}/out", resume=True)
    return "".join(str(warning.message) for warning in caught if "a change of" in str(warning.message))


class Resuming(unittest.TestCase):
    def test_sets_and_slices_are_compared(self):
        for old, new, part in (
            ("{3, 4}", "{3, 5}", "the code"),
            (":5", ":6", "the code"),
            ("{7, 8}", "{7, 9}", "`LATE`"),
            ("0, 9", "0, 8", "`PART`"),
        ):
            with self.subTest(old), tempfile.TemporaryDirectory() as folder:
                self.assertEqual([warnings_of_study(folder, RULE) for _ in range(2)], ["", ""])
                self.assertIn(f"a change of {part} at", warnings_of_study(folder, RULE.replace(old, new)))

    def test_the_attributes_of_classes_are_compared(self):
        for number, part in (("1", "Settings"), ("2", "Settings"), ("3", "Settings"), ("4", "Level")):
            with self.subTest(number), tempfile.TemporaryDirectory() as folder:
                changed = CLASSES.replace(number, "9")
                self.assertEqual([warnings_of_study(folder, CLASSES) for _ in range(2)], ["", ""])
                self.assertIn(f"a change of `{part}` at", warnings_of_study(folder, changed))

    def test_functions_and_types_are_compared_by_name(self):
        for old, new, part in (
            ("mean", "median", "`AVERAGE`"),
            ("floor", "ceil", "`ROUNDED`"),
            ("sqrt", "cbrt", "`ROOT`"),
            ("std", "var", "`SPREAD`"),
            ("ddof=0", "ddof=1", "`SPREAD`"),
            ("amax", "amin", "`pick`"),
            ("sum", "ptp", "the code"),
            ("float32", "float64", "`KIND`"),
            ("int32", "int64", "`DTYPE`"),
            ("7", "8", "`SLOTTED`"),
        ):
            with self.subTest(old), tempfile.TemporaryDirectory() as folder:
                self.assertEqual([warnings_of_study(folder, FUNCTIONS) for _ in range(2)], ["", ""])
                self.assertIn(f"a change of {part} at", warnings_of_study(folder, FUNCTIONS.replace(old, new)))

    def test_only_the_used_arguments_of_a_script_are_compared(self):
        with tempfile.TemporaryDirectory() as folder:
            texts = (ARGUMENTS, ARGUMENTS.replace("False", "True"))
            self.assertEqual([warnings_of_study(folder, text) for text in texts], ["", ""])
            self.assertIn("a change of `args` at", warnings_of_study(folder, ARGUMENTS.replace("2", "3")))

    def test_a_function_that_a_library_wraps_is_compared(self):
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual([warnings_of_study(folder, WRAPPED) for _ in range(2)], ["", ""])
            self.assertIn("a change of the code at", warnings_of_study(folder, WRAPPED.replace("2", "3")))

    def test_a_plain_function_has_the_hashes_of_the_last_release(self):
        stored = {"`POWER` at /incentives/reward": "080a9ed428559ef6"}
        if sys.version_info[:2] == (3, 11):
            stored["the code at /incentives/reward"] = "d7e44f59642e632e"
        self.assertLessEqual(stored.items(), _resuming._hashes(with_rule(RULE)).items())


if __name__ == "__main__":
    unittest.main()
