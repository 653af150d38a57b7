# SPDX-License-Identifier: Apache-2.0
"""The features that asynchronous mode shares with synchronous mode. Usage: asynchronous_features_test.py PROGRAM"""

import sys
import unittest
from pathlib import Path

from small_training import BASE, TASK, VOTES, asynchronous, column
from stored_run import run_tables

PROGRAM = str(Path(sys.argv.pop(1)).resolve())


class Asynchronous(unittest.TestCase):
    def test_an_old_update_is_late(self):
        tables = run_tables(PROGRAM, BASE | asynchronous(max_staleness=2))
        self.assertEqual(max(map(int, column(tables["rounds"], "staleness_most"))), 2)
        self.assertIn("late", column(tables["history"], "outcome"))

    def test_a_vote_takes_four_round_trips(self):
        rounds = run_tables(PROGRAM, BASE | asynchronous() | VOTES)["rounds"]
        self.assertAlmostEqual(float(rounds[-1]["duration_s"]), 0.16, places=2)

    def test_copies_outvote_an_attacker(self):
        miners = {"miners": [{"count": 1, "behavior": "sign_flip"}, {"count": 5}]}
        history = run_tables(PROGRAM, BASE | miners | asynchronous({"verification": "majority"}))["history"]
        judged = {(row["miner"] == "0", row["outcome"]) for row in history if row["outcome"] != "not_needed"}
        self.assertEqual(judged, {(True, "rejected"), (False, "counted")})

    def test_another_miner_gets_overdue_shards(self):
        config = BASE | {"miners": [{"count": 1, "speed": 1}, {"count": 2}]}
        for reassign in (0, 1):
            history = run_tables(PROGRAM, config | asynchronous({"deadline": 0.1, "reassign": reassign}))["history"]
            self.assertEqual(
                any(row["first_shard"] == "0" and row["outcome"] == "counted" for row in history), bool(reassign)
            )

    def test_each_update_costs_the_privacy_of_a_round(self):
        for noise_by in ("miners", "coordinator"):
            privacy = {"unit": "miner", "clip": 1, "noise_multiplier": 2, "noise_by": noise_by}
            config = BASE | {"task": TASK | {"placement": "iid"}, "privacy": privacy}
            tables = run_tables(PROGRAM, config | asynchronous())
            counted = [row["miner"] for row in tables["history"] if row["outcome"] == "counted"]
            if noise_by == "miners":  # The updates that are on their way at the end count too.
                counted = [row["miner"] for row in tables["history"] if row["done_s"]]
            rounds = run_tables(PROGRAM, config | {"rounds": max(map(counted.count, counted))})["rounds"]
            self.assertAlmostEqual(float(tables["rounds"][-1]["epsilon"]), float(rounds[-1]["epsilon"]), delta=0.1)


if __name__ == "__main__":
    unittest.main()
