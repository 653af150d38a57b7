#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the real time of twelve large runs with all their files, on one core and on two. It needs an idle machine.

`serial` is the share of one thread's CPU time that no number of cores can shorten. The program measures it: all work
outside its lists of parallel tasks, and the longest task of each list. Amdahl's law then bounds the gain of more cores.
"""

import argparse
import fnmatch
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from growth_designs import Config, design, group

MINERS = {
    "star": 1_000_000,
    "churn": 500_000,
    "tree": 500_000,
    "graph": 200_000,
    "audit": 300_000,
    "majority": 100_000,
    "reputation": 100_000,
    "yuma": 200_000,
    "learn": 200_000,
    "learn-trimmed-mean": 100_000,
    "dispatch": 20_000,
    "async-buffer-tenth": 50_000,
}
CHAINS_OF_EVENTS = ("dispatch", "async-buffer-tenth")
MANY_CORES = (16, 64)


class Run(NamedTuple):
    wall_s: float
    digest: str
    errors: str


class Row(NamedTuple):
    gain: float
    share_of_other: float
    has_equal_digests: bool


def config_of(name: str, miners: int) -> Config:
    config = design(name, miners)
    if name in ("audit", "majority", "reputation"):
        cheats = miners // 20
        config["miners"] = [group("miners", miners - cheats), group("cheats", cheats, behavior="free_rider")]
    if name == "audit":
        config["incentives"] = {"slashing": {"wrong_result": 0.1}}
    return config


def run(program: str, config: Config, cores: int, **variables: str) -> Run:
    """The files go to memory if possible, so that the disk's speed does not count."""
    allowed = ",".join(map(str, sorted(os.sched_getaffinity(0))[:cores]))
    with tempfile.TemporaryDirectory(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as scratch:
        Path(scratch, "network.json").write_text(json.dumps(config))
        words = ["taskset", "-c", allowed, program, "run", f"{scratch}/network.json", "--out", f"{scratch}/out"]
        words += ["--threads", str(cores), "--quiet"]
        began = time.perf_counter()
        done = subprocess.run(words, capture_output=True, text=True, env=os.environ | variables, check=False)
        wall_s = time.perf_counter() - began
        if done.returncode != 0:
            raise RuntimeError(done.stderr)
        return Run(wall_s, json.loads(Path(scratch, "out/summary.json").read_text())["digest"], done.stderr)


def serial_share(program: str, config: Config) -> float:
    text = run(program, config, 1, STAKEMINE_MEASURE_PARALLEL_WORK="1").errors
    least_s = dict(re.findall(r"cores (\w+): at least (\S+) s", text))
    return float(least_s["inf"]) / float(least_s["1"])


def print_row(name: str, programs: list[str], scale: float, repetitions: int) -> Row:
    miners = round(scale * MINERS[name])
    config = config_of(name, miners)
    turns = [[run(program, config, cores) for program in programs for cores in (1, 2)] for _ in range(repetitions)]
    best_s = [min(run.wall_s for run in runs) for runs in zip(*turns, strict=True)]
    row = Row(best_s[0] / best_s[1], best_s[1] / best_s[-1], len({run.digest for turn in turns for run in turn}) == 1)
    serial = serial_share(programs[0], config)
    cells = [name, f"{miners:,}", f"{best_s[0]:.2f} s", f"{best_s[1]:.2f} s", f"{row.gain:.2f}", f"{serial:.2f}"]
    cells += [f"{1 / (serial + (1 - serial) / cores):.1f}" for cores in MANY_CORES]
    if len(programs) > 1:
        cells += [f"{best_s[2]:.2f} s", f"{best_s[3]:.2f} s", f"{row.share_of_other:.2f}"]
    print("|", " | ".join(cells), "| equal |" if row.has_equal_digests else "| DIFFERENT |", flush=True)
    return row


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="The status is 1 if digests differ.")
    parser.add_argument("program")
    parser.add_argument("patterns", nargs="*", default=["*"], help="names of runs, such as 'learn*'; default: all")
    parser.add_argument("--against", metavar="OLD_PROGRAM", help="another build, which runs in turn with the first")
    parser.add_argument("--repetitions", type=int, default=3, help="the best time counts")
    parser.add_argument("--scale", type=float, default=1, help="a factor for all numbers of miners")
    options = parser.parse_intermixed_args()
    names = [name for name in MINERS if any(fnmatch.fnmatch(name, pattern) for pattern in options.patterns)]
    if not names:
        parser.error(f"no run has such a name; expected one of {', '.join(MINERS)}")
    if options.repetitions < 1 or len(os.sched_getaffinity(0)) < 2:
        parser.error("expected at least one repetition, and two cores")
    heads = ["miners", "one core", "two cores", "gain", "serial", *(f"bound for {cores}" for cores in MANY_CORES)]
    if options.against:
        heads += ["old, one core", "old, two cores", "new / old, two cores"]
    print("| run |", " | ".join(heads), "| digests |\n| --- |" + " ---: |" * len(heads), "--- |")
    programs = [options.program, options.against] if options.against else [options.program]
    rows = {name: print_row(name, programs, options.scale, options.repetitions) for name in names}
    if gains := [row.gain for name, row in rows.items() if name not in CHAINS_OF_EVENTS]:
        print(f"\nMedian gain, without dispatch and asynchronous mode: {statistics.median(gains):.2f}")
    if options.against:
        mean = statistics.geometric_mean(row.share_of_other for row in rows.values())
        print(f"Geometric mean of new / old on two cores: {mean:.2f}")
    return 0 if all(row.has_equal_digests for row in rows.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
