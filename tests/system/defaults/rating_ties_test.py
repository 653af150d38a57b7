# SPDX-License-Identifier: Apache-2.0
"""The step `best_rated` draws lots between equal ratings. Usage: rating_ties_test.py PROGRAM"""

import math
import sys
import unittest
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
RATED = {"validators": [{"count": 3}], "consensus": "yuma", "incentives": {"reward": "consensus"}}


def run(count: int, **fields: Any) -> WholeRun:
    aggregation = {"type": "mean", "pre": [{"type": "best_rated", "count": count}]}
    return WholeRun(PROGRAM, {"seed": 1, **RATED, "aggregation": aggregation, **fields})


class RatingTies(unittest.TestCase):
    def test_equal_miners_are_selected_equally_often(self) -> None:
        task = {
            "type": "learning",
            "data": {"type": "make_classification", "n_samples": 640},
            "placement": {"type": "coordinator", "shards": 120},
        }
        selected = run(4, rounds=91, task=task, miners=[{"count": 12}]).column("miners", "selected")
        # The first round has no ratings, and keeps all. Each other one selects a miner with the probability 1/3.
        deviation = math.sqrt(90 * 1 / 3 * 2 / 3)
        self.assertEqual(sum(selected), 12 + 90 * 4)
        for rounds in selected:
            self.assertAlmostEqual(rounds, 1 + 90 / 3, delta=4 * deviation)

    def test_the_order_of_the_groups_does_not_decide_who_skips_a_download(self) -> None:
        rounds = 200
        fast, slow = {"name": "fast", "count": 3}, {"name": "slow", "bandwidth": "10 Mbit/s"}
        fields = {
            "rounds": rounds,
            "task": {"type": "timing", "parameters": 10_000_000, "step_time": "1 s"},
            "network": {"tcp": False},
            "exchange": {"type": "all_gather"},
        }
        # The slow miner needs 32 s to upload its update, and as long for each of the two that it fetches. In half of
        # the rounds, one of the two is its own. A validator fetches all four updates in 12.8 s.
        expected_s, deviation_s = 32 + 12.8 + 1.5 * 32, 16 / math.sqrt(rounds)
        for miners in ([fast, slow], [slow, fast]):
            round_s = run(2, miners=miners, **fields).summary["round_s"]
            self.assertAlmostEqual(round_s, expected_s, delta=4 * deviation_s)


if __name__ == "__main__":
    unittest.main()
