#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints how the CPU time and the memory of designs grow with the number of miners, on one thread.

Designs with faults also run for ten times as many rounds.
"""

import argparse
import fnmatch
import json
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from growth_designs import ALL, LINEAR, QUADRATIC, Config, design
from growth_drawn import draw, grown

# From one size to ten times as many miners or rounds:
MAX_GROWTH = 20
MAX_BYTES_PER_MINER = 6000  # of the fixed designs

MINERS_OF_LONG_RUNS = 20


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
    """The most bytes that the program expects to need, from its refusal."""
    text = measure(program, config, "--set", "/runtime/memory_limit=1000").text
    if found := re.search(r"and at most (\S+) GB", text):
        return 1e9 * float(found[1])
    raise RuntimeError(text)


def print_row(name: str, of_size: Callable[[int], Config], options: argparse.Namespace) -> bool:
    """Returns whether the design has met the goals. A run that says beforehand that it is slow may take any time."""
    program, sizes = options.program, options.sizes
    costs: list[Cost] = []
    for size in sizes:
        runs = [measure(program, of_size(size), limit_s=options.limit) for _ in range(options.repetitions)]
        costs.append(min(runs, key=lambda cost: (cost.status == 0, cost.cpu_s)))
        is_announced = "this run is slow" in costs[-1].text
        if costs[-1].status != 0:
            said = " ".join(costs[-1].text.split())
            print(f"| {name} | status {costs[-1].status} with {size:,} miners {said} | | | | |", flush=True)
            is_out_of_time = costs[-1].status == -signal.SIGKILL
            return name not in LINEAR and (is_announced if is_out_of_time else "would need about" in said)
    times = " / ".join(f"{cost.cpu_s:.2f}" for cost in costs) + (", announced" if is_announced else "")
    growth = costs[-1].cpu_s / costs[-2].cpu_s
    added = sizes[-1] - sizes[-2]
    used = (costs[-1].peak_bytes - costs[-2].peak_bytes) / added
    bounds = [memory_bound(program, of_size(size)) for size in sizes[-2:]]
    allowed = (bounds[1] - bounds[0]) / added
    of_bound = costs[-1].peak_bytes / bounds[-1]
    print(f"| {name} | {times} | {growth:.0f} | {used:,.0f} | {allowed:,.0f} | {of_bound:.2f} |", flush=True)
    is_linear = growth <= MAX_GROWTH / 10 * sizes[-1] / sizes[-2]
    if name in LINEAR:
        return is_linear and used <= min(allowed, MAX_BYTES_PER_MINER)
    # A bound may fall with the size, if a table is kept only for few miners. It leaves out the program itself.
    fits = costs[-1].peak_bytes - measure(program, design("star", 10)).peak_bytes <= bounds[-1]
    return fits and (is_linear or is_announced or name in QUADRATIC)


def print_rounds_row(name: str, config: Config, options: argparse.Namespace) -> bool:
    """Returns whether the CPU time is about linear in the rounds."""
    times_s = []
    for rounds in (options.rounds, 10 * options.rounds):
        longer = config | {"rounds": rounds}
        runs = [measure(options.program, longer, limit_s=options.limit) for _ in range(options.repetitions)]
        if failed := next((run for run in runs if run.status != 0), None):
            print(f"| {name} | status {failed.status} with {rounds:,} rounds {' '.join(failed.text.split())} | |")
            return False
        times_s.append(min(run.cpu_s for run in runs))
    print(f"| {name} | {times_s[0]:.2f} / {times_s[1]:.2f} | {times_s[1] / times_s[0]:.0f} |", flush=True)
    return times_s[1] <= MAX_GROWTH * times_s[0]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="The status is 1 if a design misses a goal.")
    parser.add_argument("program")
    parser.add_argument("patterns", nargs="*", help="names of designs, such as 'async*'; default: all linear ones")
    parser.add_argument("--draw", type=int, metavar="N", help="grow N random designs instead of the fixed ones")
    parser.add_argument("--seed", type=int, default=1, help="of the random designs")
    parser.add_argument("--generator", type=Path, help="the program random_runs; default: that of the same build")
    parser.add_argument("--keep", type=Path, help="a folder for the configs that miss a goal, and their inputs")
    parser.add_argument("--sizes", help="numbers of miners; default: 10000,100000, or 2000,20000 with --draw")
    parser.add_argument("--rounds", type=int, default=300, help="of the shorter run of a design with faults")
    parser.add_argument("--limit", type=int, default=600, help="seconds of CPU time for one run")
    parser.add_argument("--repetitions", type=int, default=1, help="of each run; the fastest counts")
    options = parser.parse_args()
    sizes = options.sizes or ("2000,20000" if options.draw else "10000,100000")
    options.sizes = [int(size) for size in sizes.split(",")]
    if len(options.sizes) < 2:
        parser.error("--sizes: expected two or more")
    with tempfile.TemporaryDirectory() as scratch:
        folder = options.keep or Path(scratch)
        folder.mkdir(parents=True, exist_ok=True)
        designs = {name: partial(design, name) for name in (LINEAR | QUADRATIC if options.patterns else LINEAR)}
        if options.draw:
            generator = options.generator or Path(options.program).parent / "../../tests/system/random/random_runs"
            if not generator.exists():
                parser.error(f"{generator} is missing; build the target random_runs, or give --generator")
            drawn = draw(generator, options.program, options.draw, options.seed, folder)
            designs = {name: partial(grown, config) for name, config in drawn.items()}
        small = {name: design(name, MINERS_OF_LONG_RUNS) for name in ([] if options.draw else ALL)}
        faulty = {name: config for name, config in small.items() if "faults" in config}
        names, faulty_names = (
            [name for pattern in options.patterns or ["*"] for name in fnmatch.filter(known, pattern)]
            for known in (list(designs), list(faulty))
        )
        if not names and not faulty_names:
            parser.error(f"no design has such a name; expected one of {', '.join(dict.fromkeys([*designs, *faulty]))}")
        if names:
            print("| design | CPU s | growth of the last step | bytes per miner | their bound | peak / bound |")
            print("| --- | --- | ---: | ---: | ---: | ---: |")
        missed = {name: designs[name](options.sizes[-1]) for name in names if not print_row(name, designs[name], options)}
        if faulty_names:
            print("\n| design | CPU s | growth with ten times the rounds |\n| --- | --- | ---: |")
        for name in faulty_names:
            if not print_rounds_row(name, faulty[name], options):
                missed[f"{name}-rounds"] = faulty[name] | {"rounds": 10 * options.rounds}
        for name, config in missed.items():
            (folder / f"{name}.json").write_text(json.dumps(config))
    if missed:
        print("\nThese miss a goal:", ", ".join(missed))
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
