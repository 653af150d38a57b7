# SPDX-License-Identifier: Apache-2.0
"""Compares rounds that are simulated from one profile with measured ones. Usage: own_costs_bench.py BUILD [WORK…]

Two miners are compared with the wall clock on two threads, which needs two idle cores. 64 miners are compared with the
CPU times that a plain loop measures for each range. With `dispatch`, each miner begins with four chunks.
"""

import collections
import csv
import heapq
import json
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = Path(sys.argv[1]).resolve() / "tests/bench/own_costs_works"
WORKS = sys.argv[2:] or ["monte-carlo", "pagerank", "mandelbrot", "grep", "sort", "primes", "descent", "histogram"]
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
    *times, coordinator_s = (statistics.median(map(float, one)) for one in zip(*map(str.split, lines), strict=True))
    return time_with_stealing(times, miners) + coordinator_s


def errors_of(work: str) -> list[float]:
    os.environ["WORK"] = work
    network = {"seed": 1, "rounds": 3, "miners": [{"count": 1}], "network": FAST}
    Path("network.json").write_text(json.dumps(network))
    call("profile", "network.json", "--out", "costs.json")
    shards = json.loads(Path("costs.json").read_text())["shards"]
    errors = []
    for miners in (2, 64):
        for protocol in ({}, {"dispatch": {"chunk": -(-shards // (CHUNKS_PER_MINER * miners))}}):
            Path("network.json").write_text(json.dumps(network | {"miners": [{"count": miners}], "protocol": protocol}))
            simulated_s = round_s(1, "--set", "/task/costs=costs.json", "--history")
            real_s = round_s(7, "--clock", "wall", "--threads", 2) if miners == 2 else round_of_loop_s(miners)
            errors.append(simulated_s / real_s - 1)
    return errors


def main() -> None:
    print(f"{'work':12} {'2 miners':>10} {'dispatch':>10} {'64 miners':>10} {'dispatch':>10}")
    rows = []
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for work in WORKS:
            rows.append(errors_of(work))
            print(f"{work:12}", *(f"{error:+10.1%}" for error in rows[-1]), flush=True)
    within = (sum(abs(error) <= TOLERANCE for error in column) for column in zip(*rows, strict=True))
    print(f"{'within 15 %':12}", *(f"{count:10}" for count in within))


if __name__ == "__main__":
    main()
