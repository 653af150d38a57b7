# SPDX-License-Identifier: Apache-2.0
"""The queue "guided" beside a plain model, and the division of unequal shards. Usage: guided_test.py PROGRAM"""

import heapq
import itertools
import math
import random
import sys
import unittest
from collections import Counter

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
LATENCY_S = 0.02


def skewed(count, seed=1):
    draw = random.Random(seed)
    return [round(draw.lognormvariate(0, 2.5), 6) + 1e-6 for _ in range(count)]


def network(stakes, shards, dispatch=None, **fields):
    """An ideal round takes 50 s."""
    speed = {"type": "by_stake", "value": f"{shards / 50 / sum(stakes)} Gflop/s"}
    return {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": shards, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0},
        "miners": [{"stake": {"type": "explicit", "values": stakes}, "speed": speed}],
        "network": {"link": {"latency": LATENCY_S}},
        "protocol": {"dispatch": {"queue": "guided", **(dispatch or {})}},
        **fields,
    }


def modelled_chunks(stakes, speeds, shards, factor):
    """The sizes of each miner's chunks, and the end of the round."""
    shares = [stake / sum(stakes) for stake in stakes]
    falling = sorted(range(len(stakes)), key=lambda miner: -stakes[miner])
    sums = itertools.accumulate(shares[miner] for miner in falling)
    median = next(shares[miner] for miner, above in zip(falling, sums, strict=True) if above >= 0.5)
    least = max(0.02 * shards, 1 / median)
    chunks, waiting, end_s = {}, shards, 0
    free = [(0, rank, miner) for rank, miner in enumerate(falling)]
    while free:
        end_s, rank, miner = heapq.heappop(free)
        size = min(waiting, math.floor(shares[miner] * max(waiting / factor, least) + 1e-9))
        if size > 0:
            waiting -= size
            chunks.setdefault(miner, []).append(size)
            heapq.heappush(free, (end_s + 2 * LATENCY_S + size * 1e9 / speeds[miner], rank, miner))
    return chunks, end_s


def chunks_of(run):
    chunks = {}
    for row in sorted(run.tables["history"], key=lambda row: float(row["sent_s"])):
        chunks.setdefault(int(row["miner"]), []).append(int(row["shards"]))
    return chunks


def counted(run):
    rows = [row for row in run.tables["history"] if row["outcome"] == "counted"]
    return Counter(int(row["first_shard"]) + index for row in rows for index in range(int(row["shards"])))


class Guided(unittest.TestCase):
    def test_chunks_are_those_of_the_plain_model(self):
        for count, shards, factor, sigma in ((200, 20000, 3, 0), (200, 20000, 3, 0.3), (50, 300, 2, 0.3), (7, 5, 6, 0)):
            with self.subTest(count=count, shards=shards):
                stakes = skewed(count)
                config = network(stakes, shards, {"factor": factor})
                config["miners"][0]["speed"]["sigma"] = sigma
                run = WholeRun(PROGRAM, config, ["--history"])
                chunks, end_s = modelled_chunks(stakes, run.column("miners", "speed_flops"), shards, factor)
                self.assertEqual(chunks_of(run), chunks)
                self.assertAlmostEqual(run.summary["virtual_time_s"], end_s, places=5)

    def test_it_uses_nine_tenths_of_the_power_under_skewed_stakes(self):
        config = network(skewed(1000), 100000)
        config["miners"][0]["speed"]["sigma"] = 0.3
        summary = WholeRun(PROGRAM, config).summary
        self.assertGreater(summary["parallel_efficiency"], 0.9)
        self.assertLess(summary["dispatch"]["chunks"], 15 * 1000)

    def test_small_miners_take_over_if_the_large_one_leaves(self):
        for leaves_s in (0, 5):
            with self.subTest(leaves_s=leaves_s):
                leaves = {"type": "window", "from": leaves_s, "until": 1e6, "groups": ["large"], "effect": "leave"}
                config = network([1], 100, faults={"churn": [leaves]})
                config["protocol"]["reassign"] = 1
                config["miners"] = [{"name": "large", "stake": 1e6}, {"count": 100, "stake": 1}]
                run = WholeRun(PROGRAM, config, ["--history"])
                self.assertEqual(counted(run), Counter(range(100)))
                self.assertLess(run.summary["virtual_time_s"], leaves_s + 1.1)  # They work side by side.

    def test_a_miner_that_comes_back_gets_its_share(self):
        away = {"type": "window", "from": 0, "until": 2, "groups": ["late"], "effect": "leave"}
        config = network([1], 600, faults={"churn": [away]})
        config["miners"] = [{"name": "early", "stake": 1}, {"name": "late", "stake": 1}]
        chunks = chunks_of(WholeRun(PROGRAM, config, ["--history"]))
        self.assertEqual((chunks[0][0], chunks[1][0]), (600 // 3 // 2, 500 // 3 // 2))

    def test_chunks_fill_all_cores(self):
        config = network([1, 3], 960)
        config["miners"][0]["cores"] = 8
        sizes = list(itertools.chain(*chunks_of(WholeRun(PROGRAM, config, ["--history"])).values()))
        self.assertEqual({size % 8 for size in sizes}, {0})

    def test_options_without_an_effect_get_a_warning(self):
        for dispatch, key in (({"chunk": 5}, "chunk"), ({"queue": "shared", "factor": 2}, "factor")):
            warnings = WholeRun(PROGRAM, network([1, 2], 30, dispatch)).summary["warnings"]
            self.assertIn(f"/protocol/dispatch/{key} has no effect", " ".join(warnings))


class UnequalShards(unittest.TestCase):
    def config(self, rounds, **fields):
        lengths = {"type": "explicit", "values": [50, 30, 20, 10, 5, 4, 3, 2, 1, 1]}
        miners = [{"stake": {"type": "explicit", "values": [10, 10, 80]}}]
        return {"seed": 1, "rounds": rounds, "task": {"type": "synthetic", "shard_time": lengths}, "miners": miners, **fields}

    def test_pay_follows_stake_if_the_shards_are_sorted(self):
        pay = WholeRun(PROGRAM, self.config(4000)).column("miners", "reward")
        for paid, share in zip(pay, (0.1, 0.1, 0.8), strict=True):
            self.assertAlmostEqual(paid / sum(pay), share, delta=0.01)

    def test_the_history_has_each_shard_once_in_a_round(self):
        for protocol in ({}, {"dispatch": {"chunk": 3}}):
            run = WholeRun(PROGRAM, self.config(30, protocol=protocol), ["--history"])
            self.assertEqual(counted(run), dict.fromkeys(range(10), 30))


if __name__ == "__main__":
    unittest.main()
