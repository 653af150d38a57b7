#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what studies gain from a second core and from a second rank. It needs an idle machine and Open MPI.

A gain is the time on one core divided by the other time, each the best of the repetitions. Two separate processes that
each make the whole study show the most that the machine allows; the percentages are shares of their gain.
"""

from __future__ import annotations

import argparse
import fnmatch
import os
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STUDIES = {
    "scale": "scale star-scaling --nodes 100,1000,10000,20000",
    "scale-learning": "scale quickstart --nodes 12,48,192",
    "scale-untrusted": "scale stake-mine-untrusted --nodes 10,100,1000",
    "scale-untrusted-large": "scale stake-mine-untrusted --nodes 10,100,1000,10000",
    "sweep": "sweep sweeps/sybil-share --set /repetitions=25",
    "plan": "plan sizing/homes --set /miners/0/count=60000 --least '/network/hub/bandwidth=1 Gbit/s,10 Tbit/s' "
    "--require 'round_s <= 10 min'",
    "incentives": "incentives incentives/audits --set /game/repairs=[] --set /game/dynamics=false --set /game/pairs=64 "
    "--set /game/coalitions=false --set /rounds=5",
}
MPIRUN = shlex.split("mpirun --allow-run-as-root --oversubscribe --bind-to none --mca pml ob1 --mca btl self,vader")


def seconds(commands: list[list[str]]) -> float:
    """Starts the commands together, and waits for all."""
    began = time.perf_counter()
    children = [subprocess.Popen(command) for command in commands]
    statuses = [child.wait() for child in children]
    if any(statuses):
        sys.exit(f"failed: {shlex.join(commands[0])}")
    return time.perf_counter() - began


def tables(folder: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.glob("*.csv") if not file.name.startswith("times")}


def measure(program: str, name: str, repetitions: int, folder: Path) -> str:
    def on(cores: str, out: str) -> list[str]:
        options = ["--quiet", "--force", "--out", str(folder / out)]
        return ["taskset", "--cpu-list", cores, program, *shlex.split(STUDIES[name]), *options]

    first, second = map(str, sorted(os.sched_getaffinity(0))[:2])
    ways = [
        [on(first, "one")],
        [on(f"{first},{second}", "cores")],
        [[*MPIRUN, "-n", "1", *on(first, "ranks"), ":", "-n", "1", *on(second, "ranks")]],
        [on(first, "one"), on(second, "other")],
    ]
    turns = [[seconds(way) for way in ways] for _ in range(repetitions)]
    if not tables(folder / "one") == tables(folder / "cores") == tables(folder / "ranks"):
        sys.exit(f"{name}: the tables differ")
    one_s, cores_s, ranks_s, pair_s = (min(turn[way] for turn in turns) for way in range(len(ways)))
    most = 2 * one_s / pair_s
    gains = [f"{one_s / time_s:.2f} ({100 * one_s / time_s / most:.0f} %)" for time_s in (cores_s, ranks_s)]
    return f"| {name} | {one_s:.1f} s | {gains[0]} | {gains[1]} | {most:.2f} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("patterns", nargs="*", default=["*"], help=f"choose among {', '.join(STUDIES)}")
    parser.add_argument("--repetitions", type=int, default=3)
    arguments = parser.parse_args()
    print("| study | one core | two cores | two ranks | two processes |\n| --- | ---: | ---: | ---: | ---: |")
    for name in STUDIES:
        if any(fnmatch.fnmatch(name, pattern) for pattern in arguments.patterns):
            with tempfile.TemporaryDirectory() as folder:
                print(measure(arguments.program, name, arguments.repetitions, Path(folder)), flush=True)


if __name__ == "__main__":
    main()
