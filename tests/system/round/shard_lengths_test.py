# SPDX-License-Identifier: Apache-2.0
"""Shards of unequal length. The right figures follow from arithmetic, or from a plain list scheduler."""

import json
import math
import random
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from drawn_order import draws_for_ranges
from stored_run import read_table, run_tables

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PROGRAM = str(Path(sys.argv.pop(1)).absolute())
# With this seed, the first of two miners gets the second half of the shards in round 1.
BASE = {"seed": 1, "rounds": 1, "network": {"link": {"latency": 0}, "tcp": False}, "miners": [{"count": 2}]}
NO_SIZES = {"type": "synthetic", "shard_size": 0, "result_size": 0}
LOGNORMAL = {"type": "lognormal", "median": 2, "sigma": 1}
SHARED = {"dispatch": {"queue": "shared"}}


def listed(*values) -> dict:
    return {"type": "explicit", "values": values}


def job(*seconds) -> dict:
    return NO_SIZES | {"shard_time": listed(*seconds)}


def run(task: dict, **fields) -> dict:
    return run_tables(PROGRAM, BASE | {"task": task} | fields)


def column(table: list, name: str) -> list[float]:
    return [round(float(row.get(name) or 0), 5) for row in table]


def end_s(task: dict, **fields) -> float:
    return column(run(task, **fields)["rounds"], "virtual_time_s")[-1]


def shares_of_pay(tables: dict) -> list[float]:
    pay = column(tables["miners"], "reward")
    return [round(amount / sum(pay), 6) for amount in pay]


def list_schedule_s(seconds: list[float], cores: int) -> float:
    ends_s = [0.0] * cores
    for shard_s in seconds:
        ends_s[ends_s.index(min(ends_s))] += shard_s
    return max(ends_s)


class Command:
    """A command of the program: its status, what it printed in one line, and the files that it wrote."""

    def __init__(self, name: str, task: dict, *flags: str, log: str = "", **fields):
        with tempfile.TemporaryDirectory() as scratch:
            file, folder = Path(scratch, "network.json"), Path(scratch, "out")
            file.write_text(json.dumps(BASE | {"task": task} | fields))
            Path(scratch, "log.csv").write_text(log)
            words = [PROGRAM, name, file, "--out", folder, *flags]
            ended = subprocess.run(words, capture_output=True, text=True, check=False, timeout=300)
            self.files = {
                path.name: path.read_text() for path in folder.glob("*.*") if path.suffix in (".json", ".csv")
            }
        self.status, self.said = ended.returncode, words_of(ended)

    @property
    def summary(self) -> dict:
        return json.loads(self.files["summary.json"])


class Times(unittest.TestCase):
    def test_shards_are_divided_by_number(self):
        tables = run(job(1, 1, 3, 5))
        self.assertEqual(column(tables["miners"], "compute_s"), [8, 2])
        self.assertEqual(column(tables["rounds"], "virtual_time_s"), [8])
        self.assertEqual(column(tables["rounds"], "mismatch_s"), [3])

    def test_a_shared_queue_depends_on_the_order(self):
        self.assertEqual(end_s(job(4, 1, 1, 1, 1), protocol=SHARED), 4)
        self.assertEqual(end_s(job(1, 1, 1, 1, 4), protocol=SHARED), 6)

    def test_only_a_chunk_for_all_cores_waits_for_its_slowest_shard(self):
        for protocol, time_s in (({}, 3), ({"dispatch": {"per_core": False}}, 4), ({"dispatch": {}}, 3)):
            with self.subTest(protocol):
                self.assertEqual(end_s(job(3, 1, 1, 1), miners=[{"cores": 2}], protocol=protocol), time_s)

    def test_prefetching_hides_the_latency(self):
        alone = {"miners": [{}], "network": {"link": {"latency": 0.25}}}
        for prefetch, time_s in ((0, 10 + 4 * 0.5), (1, 10 + 0.5)):
            self.assertEqual(end_s(job(1, 2, 3, 4), protocol={"dispatch": {"prefetch": prefetch}}, **alone), time_s)

    def test_cores_agree_with_a_list_scheduler(self):
        draw = random.Random(1)
        seconds = [draw.lognormvariate(0, 1) for _ in range(600)]
        start = int(600 * draws_for_ranges(1, 1, 3)[2])
        ring = (seconds + seconds)[start:]
        for cores in (1, 2, 7, 1000):
            miners = [{"count": 3, "cores": cores, "speed": 4e9, "background": 0.5}]
            found_s = column(run(job(*seconds), miners=miners)["miners"], "compute_s")
            expected_s = [list_schedule_s(ring[first:][:200], cores) / 2 for first in (0, 200, 400)]
            for time_s, right_s in zip(sorted(found_s), sorted(expected_s), strict=True):
                self.assertAlmostEqual(time_s, right_s, places=4)
        fetching = {"dispatch": {"queue": "shared", "per_core": True}}
        found_s = end_s(job(*seconds), miners=[{"cores": 5}, {"cores": 2}], protocol=fetching)
        self.assertAlmostEqual(found_s, list_schedule_s(seconds, 7), places=4)

    def test_cores_go_on_from_one_copy_to_the_next(self):
        # The second miner is first: one of its cores computes 3, 1 and 1, and the other 5.
        copied = {"miners": [{"count": 2, "cores": 2}], "protocol": {"replication": {"copies": 2}}}
        self.assertEqual(end_s(job(1, 1, 3, 5), **copied), 5)

    def test_other_exchanges_follow_the_lengths(self):
        miners = [{"count": 2, "cores": 2}]
        for exchange in ({"type": "tree", "aggregators": 2, "latency": 0}, {"type": "all_reduce"}):
            with self.subTest(exchange):
                self.assertEqual(end_s(job(1, 1, 1, 5, 1, 1), miners=miners, exchange=exchange), 5)

    def test_asynchronous_miners_follow_the_lengths(self):
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 1}}
        fixed = {"miners": [{"count": 2, "cores": 2}], "allocation": {"type": "largest_remainder"}}
        tables = run(job(2, 1, 1, 5, 1, 1), rounds=3, protocol=protocol, **fixed)
        self.assertEqual(column(tables["rounds"], "virtual_time_s"), [2, 4, 5])

    def test_an_audit_takes_the_time_of_its_shards(self):
        protocol = {"verification": {"type": "audit", "probability": 1}, "coordinator_speed": 2e9}
        self.assertEqual(end_s(job(1, 1, 3, 5), protocol=protocol), 8 + 5)

    def test_sizes_are_those_of_the_shards(self):
        task = NO_SIZES | {"shard_work": 0, "shard_size": listed(1e6, 1e6, 3e6, 5e6)}
        tables = run(task, miners=[{"count": 2, "bandwidth": 8e6}])
        self.assertEqual(column(tables["rounds"], "bytes"), [1e7])
        self.assertEqual(column(tables["rounds"], "virtual_time_s"), [8])

    def test_a_short_shard_keeps_its_time_behind_a_very_long_one(self):
        task = NO_SIZES | {"shard_work": listed(1e30, 3)}
        self.assertEqual(column(run(task, miners=[{"speed": 1}, {"speed": 1e30}])["miners"], "compute_s"), [3, 1])


class Pay(unittest.TestCase):
    def test_it_follows_the_lengths_on_both_clocks(self):
        # In four rounds, the first miner draws 24 of 40 seconds of work.
        epochs = {"rounds": 4, "incentives": {"rounds_per_epoch": 2}}
        for fields, shares in (({}, [0.8, 0.2]), (epochs, [0.6, 0.4]), ({"runtime": {"clock": "wall"}}, [0.8, 0.2])):
            with self.subTest(fields):
                self.assertEqual(shares_of_pay(run(job(1, 1, 3, 5), **fields)), shares)

    def test_it_follows_the_chunks(self):
        self.assertEqual(shares_of_pay(run(job(4, 1, 1, 1, 1), protocol=SHARED)), [0.5, 0.5])

    def test_rejected_shards_bring_nothing(self):
        miners = [{}, {"behavior": "free_rider"}, {}]
        tables = run(job(1, 9, 3), miners=miners, protocol={"verification": {"type": "audit", "probability": 1}})
        self.assertEqual(shares_of_pay(tables), [0.25, 0, 0.75])

    def test_asynchronous_miners_are_paid_for_equal_time_equally(self):
        tables = run(job(1, 3), rounds=400, protocol={"mode": "asynchronous", "asynchronous": {"buffer": 1}})
        self.assertAlmostEqual(shares_of_pay(tables)[0], 0.5, delta=0.02)

    def test_work_cost_is_that_of_a_mean_shard(self):
        miners = run(job(1, 1, 3, 5), miners=[{"count": 2, "work_cost": 1000}])["miners"]
        self.assertEqual([float(row["reward"]) - float(row["profit"]) for row in miners], [3200, 800])

    def test_speed_up_counts_work(self):
        self.assertAlmostEqual(Command("run", job(1, 1, 3, 5)).summary["speed_up"], 10 / 8)


class Values(unittest.TestCase):
    def times_s(self, shards: int, **fields) -> list[float]:
        task = NO_SIZES | {"shards": shards, "shard_time": LOGNORMAL}
        times_s = [0.0] * shards
        for row in run(task, miners=[{"count": shards}], **fields)["history"]:
            times_s[int(row["first_shard"])] += round(float(row["done_s"]) - float(row["began_s"]), 5)
        return times_s

    def test_a_shard_keeps_its_value(self):
        first_s = self.times_s(5)
        self.assertEqual(self.times_s(9)[:5], first_s)
        self.assertNotEqual(self.times_s(5, seed=2), first_s)
        for once_s, thrice_s in zip(first_s, self.times_s(5, rounds=3), strict=True):
            self.assertAlmostEqual(3 * once_s, thrice_s, places=4)

    def test_they_have_their_distribution(self):
        logarithms = [math.log(time_s) for time_s in self.times_s(2000)]
        self.assertAlmostEqual(statistics.fmean(logarithms), math.log(2), delta=0.1)
        self.assertAlmostEqual(statistics.stdev(logarithms), 1, delta=0.1)

    def test_threads_change_nothing(self):
        task = NO_SIZES | {"shards": 140_000, "shard_time": LOGNORMAL}
        single, three = (Command("run", task, "--threads", threads).summary["digest"] for threads in "13")
        self.assertEqual(single, three)

    def test_equal_values_are_equal_shards(self):
        miners = [{"count": 2, "cores": 2}]
        plain = Command("run", NO_SIZES | {"shards": 5, "shard_work": 2e9}, miners=miners).summary
        for task in (job(2, 2, 2, 2, 2), NO_SIZES | {"shards": 5, "shard_time": "2 s"}):
            summary = Command("run", task, miners=miners).summary
            self.assertEqual(summary["digest"], plain["digest"])
            self.assertNotIn("lengths", summary)

    def test_a_column_gives_the_number_of_shards(self):
        task = NO_SIZES | {"shard_time": {"type": "csv", "path": "log.csv", "column": "seconds"}}
        log = "task,seconds\na,1\nb,1\nc,3\nd,5\n"
        whole = Command("run", task, log=log)
        self.assertEqual(column(read_table(whole.files["miners.csv"]), "compute_s"), [8, 2])
        expected = {"mean_flop": 2.5e9, "longest_shard": 3, "longest_flop": 5e9, "longest_s": 5}
        self.assertEqual(whole.summary["lengths"], expected)
        self.assertIn("the first of 4 listed", Command("run", task | {"shards": 2}, log=log).summary["task"])

    def test_mistakes_are_refused(self):
        drawn = NO_SIZES | {"shard_time": LOGNORMAL}
        for task, message in (
            (job(1, 2) | {"shard_work": 5}, "/task/shard_time: cannot be combined with shard_work"),
            (job(1, 2) | {"shards": 3}, "/task/shard_time: lists 2 values for 3 shards"),
            (job(1, 2) | {"shards_per_miner": 1}, "/task/shards_per_miner: cannot be combined with the list"),
            (job(1, 2) | {"shard_size": listed(1, 2, 3)}, "/task/shard_size: lists 3 values, but shard_time lists 2"),
            (job(), "/task/shard_time: lists no values"),
            (job(1, -2), "/task/shard_time/values/1: "),
            (drawn | {"shards": 10**9 + 1}, "/task/shards: 1000000001 shards of unequal length are more than"),
            (drawn | {"shards": 10**8}, "/task/shards"),
            (drawn | {"shards_per_miner": 10**8}, "/task/shards_per_miner"),
        ):
            with self.subTest(message):
                refused = Command("run", task, runtime={"memory_limit": "500 MB"})
                self.assertEqual(refused.status, 2)
                self.assertIn(message, refused.said)

    def test_equal_shards_take_no_memory(self):
        task = NO_SIZES | {"shards": 10**12, "shard_time": "1 ns"}
        self.assertEqual(end_s(task, runtime={"memory_limit": "500 MB"}), 500)


class Answers(unittest.TestCase):
    def test_a_shard_beyond_the_deadline_is_named(self):
        for protocol in ({}, {"dispatch": {}, "reassign": 1}):
            said = Command("run", job(1, 1, 30, 1), protocol=protocol | {"deadline": 10}).said
            self.assertIn("no miner can finish shard 2 within the deadline of 10 s: the fastest needs 30 s or", said)
        said = Command("run", job(20, 1, 30, 1), protocol={"deadline": 10}).said
        self.assertIn("needs 30 s or more, and 1 other shard is too long as well (/protocol/deadline)", said)

    def test_a_shard_that_a_fast_miner_could_finish_is_not_named(self):
        ended = Command("run", job(1, 1, 30, 1), miners=[{}, {"speed": 4e9}], protocol={"deadline": 10})
        self.assertEqual(ended.summary["faults"]["lost_shards"], 2)
        self.assertNotIn("no miner can finish", ended.said)

    def test_a_sweep_does_not_advise_to_choose_an_easier_job(self):
        task = NO_SIZES | {"shards": 20, "shard_work": LOGNORMAL | {"median": 1e9}}
        axis = {"pointer": "/task/shard_work/sigma", "values": [0, 2]}
        sweep = {"base": "network.json", "axes": [axis], "repetitions": 20, "metrics": ["round_s"]}
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "network.json").write_text(json.dumps(BASE | {"task": task}))
            Path(scratch, "sweep.json").write_text(json.dumps(sweep))
            said = subprocess.run([PROGRAM, "sweep", "sweep.json"], cwd=scratch, capture_output=True, check=True).stdout
        self.assertIn(b"from 10 s (`sigma = 0`)", said)
        self.assertNotIn(b"Lowest", said)

    def scale(self, task: dict, nodes: str) -> str:
        ended = Command("scale", task, "--nodes", nodes, "--repetitions", "1", "--verbose", protocol=SHARED)
        self.assertEqual(ended.status, 0, ended.said)
        return ended.said

    def test_scale_names_the_size_at_which_a_long_shard_limits(self):
        task = job(10, *[1] * 30)
        said = self.scale(task, "1,2,3,4,8,64")
        self.assertIn("longest shard 10 s on the fastest core", said)
        self.assertRegex(said, "Fastest of these sizes: (4|8|64) nodes, 10 s; tied with [48] and (8|64) nodes")
        self.assertIn("Bottleneck at 64 nodes: unequal shards (7.8×", said)  # Equal ones take 40 s / 31.

    def test_scale_bounds_the_gain_of_sizes_that_it_has_not_tried(self):
        self.assertRegex(
            self.scale(job(1, 1, 1, 1, 8), "1,2"), "longest shard 8 s .*Fastest of these sizes: 2 nodes, 10 s"
        )


class EndOfTime(unittest.TestCase):
    def test_a_task_that_is_cut_gets_a_warning(self):
        for work_flop, is_cut in ((1e25, True), (1e18, False)):
            said = Command("run", NO_SIZES | {"shard_work": listed(1, work_flop)}).said
            self.assertEqual("was cut to that length" in said, is_cut, said)


if __name__ == "__main__":
    unittest.main()
