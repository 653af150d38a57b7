# SPDX-License-Identifier: Apache-2.0
"""The lost share of the work, and the losses of regions. The right figures follow from the history of a run."""

import itertools
import json
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from stored_run import read_table
from whole_run import WholeRun

PROGRAM = str(Path(sys.argv.pop(1)).absolute())
NO_SIZES = {"type": "synthetic", "shard_size": 0, "result_size": 0}
CRASHES = {"churn": [{"type": "exponential", "up": "150 s", "down": "20 s"}]}
CHEATS = {"name": "cheats", "count": 2, "behavior": "sign_flip"}
# Each design loses shards in its own way.
DESIGNS = {
    "deadline": {"protocol": {"deadline": 45}},
    "quorum": {"protocol": {"quorum": 0.7}},
    "retries": {"protocol": {"deadline": 45, "reassign": 1}, "faults": CRASHES},
    "whole retries": {"protocol": {"deadline": 30, "reassign": 1, "whole_retries": True}},
    "copies": {"protocol": {"deadline": 70, "replication": {"copies": 2}}},
    "queue": {"protocol": {"deadline": 20, "dispatch": {"queue": "shared", "backups": 1}}, "faults": CRASHES},
    "guided": {"protocol": {"deadline": 25, "reassign": 1, "dispatch": {"queue": "guided"}}},
    "sums": {"protocol": {"deadline": 45, "accumulate": True, "dispatch": {"chunk": 2}}, "faults": CRASHES},
    "tree": {"protocol": {"deadline": 45}, "exchange": {"type": "tree", "aggregators": 2}},
    "ring": {"protocol": {"deadline": 45}, "exchange": "all_reduce"},
    "audits": {"protocol": {"verification": {"type": "audit", "probability": 1}}, "miners": [{"count": 6}, CHEATS]},
    "wall clock": {"protocol": {"deadline": 45}, "runtime": {"clock": "wall", "delay_scale": 0.001}},
}
ASYNCHRONOUS = {
    "deadline": {"protocol": {"mode": "asynchronous", "deadline": 45}},
    "audits": {
        "protocol": {"mode": "asynchronous", "verification": {"type": "audit", "probability": 1}},
        "miners": [{"count": 6}, CHEATS],
    },
}


def run(config):
    """Returns the summary, the history and the printed text."""
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        done = subprocess.run(
            [PROGRAM, "run", file, "--history", "--out", folder], capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        summary = json.loads((folder / "summary.json").read_text())
        return summary, read_table((folder / "history.csv").read_text()), " ".join(done.stdout.split())


def job(lengths, **fields):
    return {"rounds": 3, "task": NO_SIZES | {"shard_time": {"type": "explicit", "values": lengths}}} | fields


def drawn_lengths(seed):
    draw = random.Random(seed)
    return [round(draw.lognormvariate(1.5, 1.1), 2) for _ in range(40)]


def shards_of(row, count):
    return [(int(row["first_shard"]) + step) % count for step in range(int(row["shards"]))]


class LostWork(unittest.TestCase):
    def test_the_longest_task_is_most_of_the_loss(self):
        config = job([10] * 24 + [600] + [10] * 25, rounds=1, miners=[{"count": 16}])
        summary, _, text = run(config | {"protocol": {"dispatch": {"queue": "shared"}, "deadline": 60}})
        self.assertAlmostEqual(summary["lost_share"], 1 / 50)
        self.assertAlmostEqual(summary["lost_work_share"], 600 / 1090)
        self.assertIn("lost share of the work 55.0 % lost shards 2.0 %", text)

    def test_equal_shards_have_one_figure(self):
        miners = [{"count": 3}, {"count": 1, "speed": "1 Mflop/s"}]
        task = NO_SIZES | {"shards": 8, "shard_time": 1}
        summary, _, text = run({"rounds": 1, "task": task, "miners": miners, "protocol": {"deadline": 5}})
        self.assertEqual((summary["lost_share"], summary["lost_work_share"]), (0.25, 0.25))
        self.assertIn("lost work 25.0 %", text)
        self.assertNotIn("lost shards", text)

    def test_a_round_loses_the_work_that_no_counted_assignment_has(self):
        for (name, design), seed in itertools.product(DESIGNS.items(), (1, 2)):
            with self.subTest(name, seed=seed):
                lengths = drawn_lengths(seed)
                summary, history, _ = run(job(lengths, seed=seed, miners=[{"count": 8}]) | design)
                counted = [row for row in history if row["outcome"] == "counted"]
                done = {(row["round"], shard) for row in counted for shard in shards_of(row, len(lengths))}
                self.assertGreater(summary["lost_share"], 0)
                self.assertAlmostEqual(summary["lost_share"], 1 - len(done) / (3 * len(lengths)))
                self.assertAlmostEqual(
                    summary["lost_work_share"], 1 - sum(lengths[shard] for _, shard in done) / (3 * sum(lengths))
                )

    def test_an_asynchronous_run_loses_the_work_of_its_failed_assignments(self):
        for (name, design), seed in itertools.product(ASYNCHRONOUS.items(), (1, 2)):
            with self.subTest(name, seed=seed):
                lengths = drawn_lengths(seed)
                summary, history, _ = run(job(lengths, seed=seed, rounds=40, miners=[{"count": 8}]) | design)
                ended = [row for row in history if row["outcome"] != "not_needed"]
                work = [sum(lengths[shard] for shard in shards_of(row, len(lengths))) for row in ended]
                lost = sum(amount for amount, row in zip(work, ended, strict=True) if row["outcome"] != "counted")
                self.assertGreater(lost, 0)
                self.assertAlmostEqual(summary["lost_work_share"], lost / sum(work))

    def test_updates_that_are_not_finite_are_lost(self):
        miners = [{"count": 9}, {"behavior": "infinite"}]
        for protocol in ({}, {"dispatch": {"steal": False}}, {"mode": "asynchronous", "asynchronous": {"buffer": 10}}):
            with self.subTest(protocol):
                task = {"type": "learning", "data": "make_blobs"}
                summary, history, _ = run({"rounds": 5, "task": task, "miners": miners, "protocol": protocol})
                shards = {"counted": 0, "rejected": 0, "not_needed": 0}
                for row in history:
                    shards[row["outcome"]] += int(row["shards"])
                self.assertGreater(shards["rejected"], 0)
                for figure in ("lost_share", "lost_work_share"):
                    self.assertAlmostEqual(
                        summary[figure], shards["rejected"] / (shards["rejected"] + shards["counted"])
                    )

    def test_both_figures_agree_in_asynchronous_mode_if_shards_are_almost_equal(self):
        lengths = [10 + 1e-6 * shard for shard in range(16)]
        rules = {"mode": "asynchronous", "deadline": 25, "asynchronous": {"buffer": 10}}
        for name, protocol, faults in (
            ("copies", rules | {"verification": "majority"}, CRASHES),
            ("an early end", rules, {"churn": [{"type": "lifetime", "mean": "100 s"}]}),
        ):
            with self.subTest(name):
                miners = [{"count": 6}, CHEATS]
                config = job(lengths, rounds=40, miners=miners, protocol=protocol, faults=faults)
                summary = WholeRun(PROGRAM, config).summary
                self.assertGreater(summary["lost_share"], 0)
                self.assertAlmostEqual(summary["lost_work_share"], summary["lost_share"], places=5)


class Regions(unittest.TestCase):
    NETWORK = {
        "rounds": 3,
        "task": {"type": "synthetic", "shards": 20, "shard_time": "10 s"},
        "miners": [{"name": "a", "count": 4}, {"name": "b", "count": 4, "speed": "0.4 Gflop/s"}],
        "network": {
            "type": "regions",
            "regions": [{"name": "eu", "groups": ["a"]}, {"name": "us", "groups": ["b"]}],
            "latency": "50 ms",
        },
    }

    def test_a_copy_that_was_not_needed_is_no_loss(self):
        for protocol in (
            {"dispatch": {"backups": 1}},
            {"dispatch": {"queue": "guided", "backups": 4}},
            {"dispatch": {"backups": 1}, "accumulate": True},
            {"replication": {"copies": 5}},
        ):
            with self.subTest(protocol):
                summary, history, _ = run(self.NETWORK | {"protocol": protocol})
                self.assertIn("not_needed", {row["outcome"] for row in history})
                self.assertEqual([region["lost_share"] for region in summary["regions"]], [0, 0])

    def test_work_that_a_quorum_drops_is_lost(self):
        for more in ({}, {"accumulate": True}, {"dispatch": {}}):
            with self.subTest(more):
                summary, _, _ = run(self.NETWORK | {"protocol": {"quorum": 0.5} | more})
                self.assertGreater(max(region["lost_share"] for region in summary["regions"]), 0)


if __name__ == "__main__":
    unittest.main()
