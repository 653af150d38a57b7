# SPDX-License-Identifier: Apache-2.0
"""Runs that are large enough for threads to share their loops and their files."""

import sys
import unittest
from pathlib import Path

from stored_run import run_tables

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "bench"))
from cores_bench import config_of, run, serial_share

PROGRAM = sys.argv.pop(1)


class LargeRuns(unittest.TestCase):
    def test_tables_do_not_depend_on_threads(self):
        for name, miners in (("star", 34_000), ("graph", 9000), ("audit", 9000), ("reputation", 9000)):
            with self.subTest(name):
                config = config_of(name, miners) | {"rounds": 2}
                single, many = (run_tables(PROGRAM, config, ["--threads", threads]) for threads in ("1", "5"))
                self.assertTrue(single == many)
                self.assertEqual([int(row["miner"]) for row in many["miners"]], list(range(miners)))

    def test_the_short_ways_under_churn_give_the_tables_of_the_general_ones(self):
        config = config_of("churn", 9000) | {"rounds": 2}
        short = run_tables(PROGRAM, config, [])
        config["faults"] = config["faults"] | {"loss": {"rate": 1e-300}}
        general = run_tables(PROGRAM, config, ["--history"])
        self.assertIn("down", {row["outcome"] for row in general["history"]})
        self.assertEqual(short["rounds"], general["rounds"])
        self.assertTrue(short["miners"] == general["miners"])

    def test_the_program_finds_its_parallel_work_on_one_thread(self):
        config = config_of("star", 9000)
        self.assertTrue(0 < serial_share(PROGRAM, config) < 1)
        with self.assertRaisesRegex(RuntimeError, "add --threads 1"):
            run(PROGRAM, config, 2, STAKEMINE_MEASURE_PARALLEL_WORK="1")


if __name__ == "__main__":
    unittest.main()
