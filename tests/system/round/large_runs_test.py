# SPDX-License-Identifier: Apache-2.0
"""Runs that are large enough for threads to share their loops and their files."""

import sys
import unittest
from pathlib import Path

from stored_run import run_tables

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from cores_bench import config_of, run, serial_share

PROGRAM = sys.argv.pop(1)


def busy_queue(**dispatch) -> dict:
    """Hundreds of messages arrive within one latency, so the links are solved ahead."""
    speed = {"type": "lognormal", "median": 1e9, "sigma": 0.5}
    latency = {"type": "uniform", "minimum": 0.05, "maximum": 0.2}
    return {
        "seed": 1,
        "rounds": 2,
        "task": {"type": "synthetic", "shards": 20_000, "shard_work": 1e8, "shard_size": 1e3, "result_size": 3e4},
        "miners": [{"count": 3000, "speed": speed}],
        "network": {"hub": {"bandwidth": 2e9}, "link": {"latency": latency}},
        "protocol": {"dispatch": dispatch},
    }


class LargeRuns(unittest.TestCase):
    def test_tables_do_not_depend_on_threads(self):
        for name, miners in (("star", 34_000), ("graph", 9000), ("audit", 9000), ("reputation", 9000)):
            with self.subTest(name):
                config = config_of(name, miners) | {"rounds": 2}
                single, many = (run_tables(PROGRAM, config, ["--threads", threads]) for threads in ("1", "5"))
                self.assertTrue(single == many)
                self.assertEqual([int(row["miner"]) for row in many["miners"]], list(range(miners)))

    def test_solving_ahead_gives_the_tables_of_one_window_at_a_time(self):
        for dispatch in ({"queue": "guided"}, {"queue": "shared", "backups": 2}, {"chunk": 2}):
            with self.subTest(dispatch):
                config = busy_queue(**dispatch)
                ahead = [run_tables(PROGRAM, config, ["--history", "--threads", threads]) for threads in ("1", "3")]
                self.assertTrue(ahead[0] == ahead[1])
                config["protocol"]["deadline"] = 1e6  # A chunk could be given up now, so nothing is solved ahead.
                in_turn = run_tables(PROGRAM, config, ["--history"])
                self.assertTrue(ahead[0]["history"] == in_turn["history"])
                for column in ("virtual_time_s", "messages", "bytes"):
                    self.assertEqual(*([row[column] for row in run["rounds"]] for run in (ahead[0], in_turn)))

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
