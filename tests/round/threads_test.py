# SPDX-License-Identifier: Apache-2.0
"""The protocol on real threads, and the features that asynchronous mode shares. Usage: threads_test.py PROGRAM"""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from stored_run import read_table, run_tables

PROGRAM = sys.argv.pop(1)
TASK = {"type": "learning", "data": {"type": "make_classification", "n_samples": 400}}
BASE = {"seed": 1, "rounds": 12, "task": TASK, "miners": [{"count": 6}]}
VOTES = {"validators": [{"count": 4}], "consensus": "quorum"}
FAULTS = {"loss": {"rate": 0.1}, "duplicates": {"rate": 0.3}}


def asynchronous(more=None, **options):
    return {"protocol": {"mode": "asynchronous", "asynchronous": options, **(more or {})}}


def command(name, config, file, *flags):
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "network.json").write_text(json.dumps(config))
        words = [PROGRAM, name, f"{scratch}/network.json", "--out", f"{scratch}/out", *flags]
        ended = subprocess.run(words, capture_output=True, text=True, check=False)
        assert ended.returncode == 0, ended.stdout + ended.stderr
        return Path(scratch, "out", file).read_text()


def column(table, name):
    return [row[name] for row in table]


class RealThreads(unittest.TestCase):
    def test_stress_runs_each_feature_whole(self):
        for features in (
            {"protocol": {"deadline": 0.1, "reassign": 2}, "faults": FAULTS},
            {"protocol": {"quorum": 4, "verification": "majority"}},
            {"protocol": {"replication": {"copies": 2}}, "allocation": {"speed": "measured"}},
            {"protocol": {"dispatch": {"backups": 1}}},
            asynchronous({"deadline": 0.1}, buffer=3) | {"faults": FAULTS},
            VOTES,
        ):
            with self.subTest(features):
                summary = json.loads(command("stress", BASE | features, "summary.json", "--messages", "500"))
                self.assertEqual(summary["left_out"], [])
                self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_a_duplicate_advances_momentum_once(self):
        config = BASE | {"task": TASK | {"training": {"type": "distributed_gradient", "worker_momentum": 0.9}}}
        real = run_tables(PROGRAM, config | {"faults": {"duplicates": {"rate": 0.9}}}, ["--clock", "wall"])["rounds"]
        self.assertGreater(sum(map(int, column(real, "duplicates"))), 0)
        self.assertEqual(column(real, "train_loss"), column(run_tables(PROGRAM, config)["rounds"], "train_loss"))

    def test_scale_compares_threads_on_either_clock(self):
        for clock in ("virtual", "wall"):
            flags = ("--nodes", "6", "--threads", "1,2", "--repetitions", "1", "--clock", clock)
            one, two = read_table(command("scale", BASE, "times.csv", *flags))
            self.assertAlmostEqual(float(two["thread_speed_up"]), float(one["wall_s"]) / float(two["wall_s"]))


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
            rounds = run_tables(PROGRAM, config | {"rounds": max(map(counted.count, counted))})["rounds"]
            self.assertAlmostEqual(float(tables["rounds"][-1]["epsilon"]), float(rounds[-1]["epsilon"]), delta=0.1)


if __name__ == "__main__":
    unittest.main()
