# SPDX-License-Identifier: Apache-2.0
"""Gives the checker trees without a `wait`, in which miners miss the cutoff.

Usage: tree_cutoffs_test.py PROGRAM RANDOM_ROUNDS"""

import json
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all

PROGRAM, CHECKER = sys.argv.pop(1), sys.argv.pop(1)
RULE = "work in a tree is late only at a time limit"


def draw_tree(seed: int) -> dict:
    draw = random.Random(seed)
    speed = {"type": "lognormal", "median": 1e9, "sigma": 1.5}
    return {
        "seed": seed,
        "rounds": 2,
        "task": {"type": "synthetic", "shards": 60, "shard_work": 1e9, "result_size": draw.choice([1e3, 1e6, 2e7])},
        "miners": [{"count": 30, "speed": speed}],
        "network": {"tcp": draw.random() < 0.7, "hub": {"bandwidth": draw.choice([1e8, 1e10])}},
        "exchange": {"type": "tree", "fan_in": draw.choice([2, 4, 8, 30])},
        "protocol": {
            "deadline": draw.uniform(4, 20),
            "message_time": draw.choice([0, 0.01]),
            "reassign": draw.choice([0, 2]),
        },
    }


def check(config: dict, *, hides_wait: bool = False) -> str:
    """Returns the violations. With `hides_wait`, the checker gets a config without the `wait` that the run has had."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch, "run")
        command = [PROGRAM, "run", "-", "--history", "--quiet", "--out", str(folder)]
        ran = subprocess.run(command, input=json.dumps(config), capture_output=True, text=True, check=False)
        if hides_wait:
            stored = json.loads((folder / "config.json").read_text())
            del stored["exchange"]["wait"]
            (folder / "config.json").write_text(json.dumps(stored))
        checked = subprocess.run([CHECKER, "--folder", str(folder)], capture_output=True, text=True, check=False)
    return "" if checked.returncode == 0 else checked.stdout or f"no result: {ran.stderr}{checked.stderr}"


class TreeCutoffs(unittest.TestCase):
    def test_random_trees_obey_the_laws(self) -> None:
        for seed in range(few_or_all(40, 1000)):
            config = draw_tree(seed)
            self.assertEqual(check(config), "", json.dumps(config))

    def test_an_aggregator_that_forwards_too_early_is_caught(self) -> None:
        config = {
            "rounds": 1,
            "task": {"type": "synthetic", "shards": 8, "shard_work": 1e9, "result_size": 1e3},
            "miners": [{"count": 7}, {"speed": 1e7}],
            "exchange": {"type": "tree", "aggregators": 2, "wait": 19},
            "protocol": {"deadline": 20},
        }
        self.assertEqual(check(config), "")
        self.assertIn(RULE, check(config, hides_wait=True))


if __name__ == "__main__":
    unittest.main()
