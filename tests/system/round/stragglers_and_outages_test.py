# SPDX-License-Identifier: Apache-2.0
"""Small networks with stragglers and outages, whose right figures follow from arithmetic."""

import json
import math
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from stored_run import run_tables

PROGRAM = sys.argv.pop(1)
# A shard takes 1 s, and a message 10 ms.
TASK = {"type": "synthetic", "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
BASE = {
    "seed": 1,
    "rounds": 20,
    "task": TASK | {"shards_per_miner": 1},
    "network": {"type": "star", "link": {"bandwidth": "1 Gbit/s", "latency": "10 ms"}, "tcp": False},
    "miners": [{"count": 4}],
}
ONE_SLOW = [{"count": 9}, {"count": 1, "speed": "50 Mflop/s"}]
ONE_APART = [{"name": "a", "count": 3}, {"name": "b", "count": 1}]
RING = {
    "rounds": 1,
    "task": {"type": "timing", "parameters": 10**9, "step_time": "1 s"},
    "miners": ONE_APART,
    "exchange": "all_reduce",
    "protocol": {"deadline": 40},
}


def run(**fields) -> dict:
    return run_tables(PROGRAM, BASE | fields)


def column(table: list, name: str) -> list[float]:
    return [float(row[name]) for row in table if row[name]]


def end_s(tables: dict) -> float:
    return column(tables["rounds"], "virtual_time_s")[-1]


def outcomes(tables: dict, miner: int | None = None) -> list[str]:
    return [row["outcome"] for row in tables["history"] if miner in (None, int(row["miner"]))]


def outage(start: float, **fields) -> dict:
    return {"churn": [{"groups": ["b"], "from": start, **fields}]}


class EqualMiners(unittest.TestCase):
    def test_each_completes_a_quorum_over_tcp_equally_often(self) -> None:
        quorum = {"deadline": 100, "quorum": 0.5}
        regions = [{"name": "near", "groups": ["b"]}, {"name": "far", "groups": ["a"], "downlink": "1 Gbit/s"}]
        base = {"rounds": 200, "task": RING["task"] | {"parameters": 8}, "miners": ONE_APART, "protocol": quorum}
        base["network"] = {"type": "star", "tcp": {}}
        for fields in (
            {},
            {"protocol": quorum | {"notice_leave": True}, "faults": outage(1e8, effect="leave")},
            {"exchange": "tree"},
            {"exchange": "tree", "protocol": quorum | {"verification": "audit"}, "task": BASE["task"] | {"shard_size": 99}},
            {"exchange": "tree", "network": {"type": "regions", "tcp": {}, "latency": 0, "regions": regions}},
        ):
            with self.subTest(fields):
                pay = column(run(**base | fields)["miners"], "reward")[:3]
                self.assertGreater(min(pay), 0.7 * max(pay))

    def test_no_place_in_a_region_or_a_tree_delivers_the_first_copy_more_often(self) -> None:
        copies = {"replication": {"copies": 2}}
        regions = [{"name": "hub", "count": 0}] + [{"name": name, "count": 2, "downlink": 1e8} for name in "ab"]
        task = {"type": "synthetic", "shards_per_miner": 2, "shard_size": "250 kB"}
        base = {"rounds": 1000, "task": task, "protocol": copies}
        for fields in (
            {"network": {"type": "regions", "tcp": {}, "latency": "10 ms", "regions": regions}},
            {"exchange": {"type": "tree", "aggregators": 2}, "protocol": copies | {"message_time": "5 ms"}},
        ):
            with self.subTest(fields):
                pay = column(run(**base | fields)["miners"], "reward")
                self.assertGreater(min(pay), 0.85 * max(pay))


class RoundsWithoutUpdates(unittest.TestCase):
    def assert_deadline_costs_nothing(self, protocol: dict, **fields) -> None:
        tables = run(**fields, protocol=protocol)
        self.assertIn(0, column(tables["rounds"], "results"))
        self.assertAlmostEqual(end_s(run(**fields, protocol=protocol | {"deadline": 1000})), end_s(tables))

    def test_an_aggregator_says_that_its_wait_has_ended(self) -> None:
        self.assert_deadline_costs_nothing({}, exchange={"type": "tree", "wait": 0.5})

    def test_nobody_is_awaited_if_nobody_is_drawn(self) -> None:
        training = {"type": "federated_averaging", "clients_per_round": 1, "client_sampling": "poisson"}
        task = {"type": "learning", "data": "make_blobs", "placement": "coordinator", "training": training}
        for protocol in ({}, {"dispatch": {}}):
            self.assert_deadline_costs_nothing(protocol, task=task)

    def test_countless_outages_end_the_run_before_they_fill_the_memory(self) -> None:
        faults = {"hub_outage": [{"type": "exponential", "up": "10 ms", "down": "10 ms"}]}
        faults["loss"] = {"windows": [{"rate": 1}], "retransmit": {"backoff": 10, "attempts": 10}}
        with self.assertRaisesRegex(RuntimeError, "more than 30 million times"):
            run(faults=faults, protocol={"deadline": 2})


class Stragglers(unittest.TestCase):
    def test_copies_end_the_wait(self) -> None:
        self.assertAlmostEqual(end_s(run(miners=ONE_SLOW, protocol={"replication": {"copies": 2}})), 20 * 2.02)

    def test_computing_stops_at_the_deadline(self) -> None:
        tables = run(miners=ONE_SLOW, protocol={"deadline": 2})
        self.assertAlmostEqual(column(tables["miners"], "compute_s")[9], 20 * 1.99)
        self.assertEqual(outcomes(tables, 9), ["late"] * 20)

    def test_a_core_computes_whole_shards(self) -> None:
        tables = run(task=TASK | {"shards_per_miner": 9}, miners=[{"count": 4, "cores": 8}])
        self.assertAlmostEqual(end_s(tables), 20 * 2.02)

    def test_ties_are_drawn_and_are_no_offence(self) -> None:
        protocol, incentives = {"quorum": 8, "deadline": 60}, {"slashing": {"downtime": 0.5}}
        tables = run(rounds=200, miners=[{"count": 10, "stake": 1}], protocol=protocol, incentives=incentives)
        for miner, row in enumerate(tables["miners"]):
            self.assertAlmostEqual(outcomes(tables, miner).count("not_needed"), 40, delta=20)
            self.assertEqual(float(row.get("stake_at_end", 1)), 1)


class Outages(unittest.TestCase):
    def test_a_ring_waits_until_it_knows_its_members(self) -> None:
        self.assertAlmostEqual(end_s(run(**RING, faults=outage(0))), 40 + 32 * 4 / 3, delta=0.2)

    def test_a_crash_breaks_the_ring(self) -> None:
        tables = run(**RING, faults=outage(10))
        self.assertAlmostEqual(end_s(tables), 10 + 40 + 32 * 4 / 3, delta=0.2)
        self.assertEqual(outcomes(tables, 3), ["down"])
        self.assertEqual(column(tables["miners"], "reward")[3], 0)

    def test_a_crash_ends_an_upload(self) -> None:
        faults = {"churn": [{"type": "exponential", "up": 300, "down": 10}]}
        task = BASE["task"] | {"result_size": "7500 MB"}
        ends = outcomes(run(rounds=1000, task=task, protocol={"deadline": 70}, faults=faults))
        self.assertAlmostEqual(ends.count("counted") / len(ends), 300 / 310 * math.exp(-61 / 300), delta=0.02)

    def test_a_pause_needs_no_deadline(self) -> None:
        self.assertAlmostEqual(
            end_s(run(rounds=1, miners=ONE_APART, faults=outage(0.5, until=7.5, effect="pause"))), 8.02
        )

    def test_an_outage_of_the_hub_is_no_offence(self) -> None:
        faults, incentives = {"hub_outage": [{"from": 3, "until": 9}]}, {"slashing": {"downtime": 0.5}}
        tables = run(miners=[{"count": 4, "stake": 1}], protocol={"deadline": 2}, faults=faults, incentives=incentives)
        self.assertEqual(set(outcomes(tables)), {"counted", "lost"})
        self.assertEqual([float(row.get("stake_at_end", 1)) for row in tables["miners"]], [1] * 4)


class Votes(unittest.TestCase):
    def test_two_thirds_do_not_commit(self) -> None:
        for honest, commits in ((2, 0), (3, 20)):
            tables = run(validators=[{"count": honest}, {"behavior": "silent"}], consensus="quorum")
            self.assertEqual(sum(bool(row.get("commit_latency_s")) for row in tables["rounds"]), commits)

    def test_a_tiny_silent_validator_delays_nothing(self) -> None:
        tables = run(validators=[{"count": 49}, {"stake": 1, "behavior": "silent"}], consensus="quorum")
        self.assertAlmostEqual(max(column(tables["rounds"], "commit_latency_s")), 0.06, delta=0.002)

    def test_a_late_validator_does_no_work_of_a_miner(self) -> None:
        config = BASE | {
            "rounds": 10,
            "task": TASK | {"shard_work": 1000, "shards": 8},
            "miners": [{"count": 3}],
            "validators": [{"count": 3}, {"latency": "120 ms"}],
            "consensus": {"type": "yuma", "rounds_per_epoch": 1, "rating_deadline": "100 ms"},
            "incentives": {"reward": "consensus"},
            "runtime": {"clock": "wall", "delay_scale": 1},
        }
        self.assertEqual(column(run_tables(PROGRAM, config, ())["miners"], "results"), [10] * 3)


class Asynchronous(unittest.TestCase):
    def test_miners_take_turns(self) -> None:
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 10}}
        tables = run(rounds=1000, task=TASK | {"shards": 40}, miners=[{"count": 100}], protocol=protocol)
        for shards in column(tables["miners"], "shards"):
            self.assertAlmostEqual(shards, 100, delta=30)

    def test_retries_have_a_bound(self) -> None:
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 4, "longest_retry": 5}, "deadline": 5}
        tables = run(protocol=protocol, faults={"hub_outage": [{"from": 10, "until": 660}]})
        self.assertAlmostEqual(max(column(tables["rounds"], "duration_s")), 655, delta=5)

    def test_a_killed_run_continues_with_its_history(self) -> None:
        config = BASE | {
            "rounds": 20_000,
            "miners": [{"count": 30, "slowdown": "lognormal"}],
            "task": TASK | {"shards": 20, "result_size": "1 MB"},
            "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 10}, "deadline": 3},
            "faults": {"loss": {"rate": 0.05}, "churn": [{"type": "exponential", "up": 50, "down": 5}]},
        }
        with tempfile.TemporaryDirectory() as scratch:
            file, whole, killed = (Path(scratch, name) for name in ("network.json", "whole", "killed"))
            file.write_text(json.dumps(config))
            command = [PROGRAM, "run", str(file), "--history", "--out"]
            subprocess.run([*command, whole], check=True, capture_output=True)
            with subprocess.Popen([*command, killed, "--checkpoint-every", "0"], stdout=subprocess.DEVNULL) as process:
                while process.poll() is None and not any(Path(scratch).glob("killed.checkpoints/*.checkpoint")):
                    time.sleep(0.002)
                process.kill()
            resumed = subprocess.run([*command, killed, "--resume"], check=True, capture_output=True, text=True)
            self.assertEqual(process.returncode, -9, "it was killed after a checkpoint")
            self.assertNotIn("again", resumed.stderr)
            for name in ("history.csv", "rounds.csv", "waits.csv", "miners.csv"):
                self.assertTrue((whole / name).read_bytes() == (killed / name).read_bytes(), name)


if __name__ == "__main__":
    unittest.main()
