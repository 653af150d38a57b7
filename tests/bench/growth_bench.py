#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints how the CPU time and the memory of designs grow with the number of miners, on one thread."""

import argparse
import fnmatch
import json
import os
import re
import resource
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from growth_designs import LINEAR, QUADRATIC, Config, design

# From one size to ten times as many miners:
MOST_GROWTH = 20
MOST_BYTES_PER_MINER = 6000


class Cost(NamedTuple):
    cpu_s: float
    peak_bytes: int
    status: int
    text: str


def measure(program: str, config: Config, *flags: str, limit_s: int = 600) -> Cost:
    """Runs the config with all its files. The kernel ends it after so much CPU time."""
    with tempfile.TemporaryDirectory() as scratch, Path(scratch, "log").open("w+") as log:
        Path(scratch, "network.json").write_text(json.dumps(config))
        words = [program, "run", f"{scratch}/network.json", "--out", f"{scratch}/out", "--threads", "1", "--quiet"]
        with subprocess.Popen([*words, *flags], stdout=log, stderr=log) as child:
            resource.prlimit(child.pid, resource.RLIMIT_CPU, (limit_s, limit_s))
            _, status, used = os.wait4(child.pid, 0)
            child.returncode = os.waitstatus_to_exitcode(status)
        log.seek(0)
        return Cost(used.ru_utime + used.ru_stime, 1024 * used.ru_maxrss, child.returncode, log.read())


def memory_bound(program: str, config: Config) -> float:
    """The bytes that the program expects to need, from its refusal under a tiny limit."""
    text = measure(program, config, "--set", "/runtime/memory_limit=1 kB").text
    found = re.search(r"would need about (\S+) GB", text)
    if found is None:
        raise RuntimeError(text)
    return 1e9 * float(found[1])


def print_row(program: str, name: str, sizes: list[int], limit_s: int, repetitions: int) -> bool:
    """Returns whether the design has met the goals. Those of time and bytes per miner hold only for linear designs."""
    costs: list[Cost] = []
    for size in sizes:
        runs = [measure(program, design(name, size), limit_s=limit_s) for _ in range(repetitions)]
        costs.append(min(runs, key=lambda cost: (cost.status == 0, cost.cpu_s)))
        if costs[-1].status != 0:
            print(f"| {name} | status {costs[-1].status} with {size:,} miners {costs[-1].text.strip()} | | | | |")
            return False
    times = " / ".join(f"{cost.cpu_s:.2f}" for cost in costs)
    growth = costs[-1].cpu_s / costs[-2].cpu_s
    added = sizes[-1] - sizes[-2]
    used = (costs[-1].peak_bytes - costs[-2].peak_bytes) / added
    bounds = [memory_bound(program, design(name, size)) for size in sizes[-2:]]
    allowed = (bounds[1] - bounds[0]) / added
    of_bound = costs[-1].peak_bytes / bounds[-1]
    print(f"| {name} | {times} | {growth:.0f} | {used:,.0f} | {allowed:,.0f} | {of_bound:.2f} |", flush=True)
    is_linear = growth <= MOST_GROWTH / 10 * sizes[-1] / sizes[-2] and used <= MOST_BYTES_PER_MINER
    return used <= allowed and (is_linear or name in QUADRATIC)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="The status is 1 if a design misses a goal.")
    parser.add_argument("program")
    parser.add_argument("patterns", nargs="*", help="names of designs, such as 'async*'; default: all linear ones")
    parser.add_argument("--sizes", default="10000,100000", help="two or more numbers of miners")
    parser.add_argument("--limit", type=int, default=600, help="seconds of CPU time for one run")
    parser.add_argument("--repetitions", type=int, default=1, help="of each run; the fastest counts")
    options = parser.parse_args()
    sizes = [int(size) for size in options.sizes.split(",")]
    if len(sizes) < 2:
        parser.error("--sizes: expected two or more")
    names = [name for pattern in options.patterns for name in fnmatch.filter(LINEAR | QUADRATIC, pattern)]
    if options.patterns and not names:
        parser.error(f"no design has such a name; expected one of {', '.join(LINEAR | QUADRATIC)}")
    print("| design | CPU s | growth of the last step | bytes per miner | their bound | peak / bound |")
    print("| --- | --- | ---: | ---: | ---: | ---: |")
    missed = [
        name
        for name in names or LINEAR
        if not print_row(options.program, name, sizes, options.limit, options.repetitions)
    ]
    if missed:
        print("\nThese miss a goal:", ", ".join(missed))
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
