# SPDX-License-Identifier: Apache-2.0
"""Compares rounds that are simulated from one profile with measured ones. Usage: own_costs_bench.py BUILD [WORK…]

Rounds are compared with the CPU times that a plain loop measures for the same calls. `profile` has no pass with 7
ranges. With `dispatch`, each of 64 miners begins with four chunks. The last column compares two miners with the wall
clock, which needs two idle cores. The work "counter" is in Python, and needs the module in PYTHONPATH.

The speed of a virtual machine changes between a profile and the loop, so each error is the median of RUNS independent
profiles (default: 5). The errors of each go to the standard error.
"""

import collections
import csv
import functools
import heapq
import itertools
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PROGRAM = Path(sys.argv[1]).resolve() / "tests/bench/own_costs_works"
IN_CPP = ["monte-carlo", "pagerank", "mandelbrot", "grep", "sort", "primes", "descent", "histogram", "hash-map"]
WORKS = sys.argv[2:] or [*IN_CPP, "counter"]
MINERS = (1, 4, 7, 16, 64)
FAST = {"link": {"latency": "1 us", "bandwidth": "1e15 bit/s"}, "hub": {"bandwidth": "1e15 bit/s"}}
CHUNKS_PER_MINER, TOLERANCE = 4, 0.15


def call(*words: object, text: str = "") -> str:
    return subprocess.run([PROGRAM, *map(str, words)], input=text, capture_output=True, text=True, check=True).stdout


def table(name: str) -> list[dict[str, str]]:
    return list(csv.DictReader(Path("out", name).read_text().splitlines()))


def round_s(rounds: int, *flags: object) -> float:
    call("run", "network.json", "--rounds", rounds, "--out", "out", "--force", *flags)
    return statistics.median(float(row["duration_s"]) for row in table("rounds.csv"))


def time_with_stealing(times: list[float], miners: int) -> float:
    """A free miner takes the first chunk of its own queue, or else the last one of the longest queue."""
    bounds = [len(times) * miner // miners for miner in range(miners + 1)]
    queues = [collections.deque(times[bounds[miner] : bounds[miner + 1]]) for miner in range(miners)]
    free = [(0.0, miner) for miner in range(miners)]
    for _ in times:
        now, miner = heapq.heappop(free)
        heapq.heappush(free, (now + (queues[miner].popleft() if queues[miner] else max(queues, key=len).pop()), miner))
    return max(free)[0]


def round_of_loop_s(miners: int) -> float:
    """For the ranges of the latest simulation."""
    ranges = sorted((int(row["first_shard"]), int(row["shards"])) for row in table("history.csv"))
    lines = call("loop", text=" ".join(str(count) for _, count in ranges)).splitlines()
    *times, coordinator_s = (
        statistics.median(map(float, column)) for column in zip(*map(str.split, lines), strict=True)
    )
    return time_with_stealing(times, miners) + coordinator_s


def errors_of(work: str) -> list[float]:
    os.environ["WORK"] = work
    network = {"seed": 1, "rounds": 3, "miners": [{"count": 1}], "network": FAST}
    Path("network.json").write_text(json.dumps(network))
    call("profile", "network.json", "--out", "costs.json")
    shards = json.loads(Path("costs.json").read_text())["shards"]
    errors = []
    dispatch = {"dispatch": {"chunk": -(-shards // (CHUNKS_PER_MINER * 64))}}
    for miners, protocol in (*((miners, {}) for miners in MINERS), (64, dispatch), (2, {})):
        Path("network.json").write_text(json.dumps(network | {"miners": [{"count": miners}], "protocol": protocol}))
        simulated_s = round_s(1, "--set", "/task/costs=costs.json", "--history")
        real_s = round_s(7, "--clock", "wall", "--threads", 2) if miners == 2 else round_of_loop_s(miners)
        errors.append(simulated_s / real_s - 1)
    return errors


class WordCount:
    shards, state = 448_000, 0

    def __init__(self):
        self.words = random.Random(1).choices([f"word{index}" for index in range(5000)], k=self.shards)

    def compute(self, shards):
        return collections.Counter(self.words[shards.start : shards.stop])

    def merge(self, merged, following):
        merged.update(following)
        return merged

    def apply(self, merged):
        self.state = len(merged)

    def times_of_loop(self, miners):
        results, times, length = [], [], self.shards // miners
        for first in range(0, self.shards, length):
            began = time.thread_time()
            results.append(self.compute(range(first, first + length)))
            times.append(time.thread_time() - began)
        began = time.thread_time()
        self.apply(functools.reduce(self.merge, results))
        return [*times, time.thread_time() - began]


def errors_in_python() -> list[float]:
    import stakemine as sm

    work, errors = WordCount(), []
    network = {"seed": 1, "rounds": 1, "miners": [{"count": 1}], "network": FAST}
    sm.profile(network | {"task": work}, out="costs.json")
    for miners in MINERS:
        run = sm.run(network | {"task": {"type": work, "costs": "costs.json"}, "miners": [{"count": miners}]})
        *times, coordinator_s = map(
            statistics.median, zip(*(work.times_of_loop(miners) for _ in range(7)), strict=True)
        )
        errors.append(run.summary["virtual_time_s"] / (max(times) + coordinator_s) - 1)
    return errors


def row_text(work: str, errors: list[float]) -> str:
    return " ".join([f"{work:12}", *(f"{error:+10.1%}" for error in errors)])


def main() -> None:
    runs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for work in WORKS * int(os.environ.get("RUNS", "5")):
            runs[work].append(errors_in_python() if work == "counter" else errors_of(work))
            print(row_text(work, runs[work][-1]), file=sys.stderr)
    rows = [[statistics.median(column) for column in zip(*runs[work], strict=True)] for work in WORKS]
    print(f"{'miners':12}", *(f"{name:>10}" for name in (*MINERS, "dispatch", "wall")))
    print(*map(row_text, WORKS, rows), sep="\n")
    within = (sum(abs(error) <= TOLERANCE for error in column) for column in itertools.zip_longest(*rows, fillvalue=1))
    print(f"{'within 15 %':12}", *(f"{count:10}" for count in within))


if __name__ == "__main__":
    main()
