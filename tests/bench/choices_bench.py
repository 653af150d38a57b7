#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the choices of studies on random networks, in plain runs under seeds that no study has used.

advice  whether the first advice of `scale` gains a tenth, without a harm that advice.json does not show
plans   whether a plan of one field ends with a value that holds
time    the CPU time of `scale` on five shipped configs, beside an older program
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
import sys
import tempfile
from pathlib import Path
from statistics import fmean, geometric_mean

from scale_bench import Json, Program, learning_task, random_network, synthetic_task

FIRST_SEED = 10_000


def replay(program: Program, network: Json, changes: Json, seeds: int) -> list[Json]:
    runs = program.in_folder("runs")
    runs.write(network)
    words = [f"--set={pointer}={json.dumps(value)}" for pointer, value in changes.items()]
    summaries = []
    for seed in range(FIRST_SEED, FIRST_SEED + seeds):
        runs.call("run", "network.json", *words, "--seed", seed, "--threads", 1)
        summaries.append(runs.read("summary.json"))
    return summaries


def fault_of_advice(advice: Json, before: list[Json], after: list[Json]) -> str:
    pairs = list(zip(before, after, strict=True))
    gain = geometric_mean(max(new["useful_rate"], 1e-9) / max(old["useful_rate"], 1e-9) for old, new in pairs)
    shown = advice.get("mean_lost_share_after", advice["lost_share"])
    hidden = max(new["lost_share"] - max(shown, old["lost_share"]) for old, new in pairs)
    accuracy = fmean(old.get("test_accuracy", 0) - new.get("test_accuracy", 0) for old, new in pairs)
    if advice.get("aim") == "lost_work":
        if fmean(2 * new["lost_share"] - old["lost_share"] for old, new in pairs) > 0:
            return "does not halve the lost work"
    elif gain < 1.1:
        return f"gains only {gain:.2f}"
    if hidden > 0.1:
        return f"loses {hidden:.0%} more work under one seed"
    return (
        f"loses {accuracy:.1%} accuracy" if accuracy > 0.01 and "test_accuracy" not in advice.get("harms", {}) else ""
    )


def measure_advice(program: Program, cases: int) -> bool:
    faults = []
    for case in itertools.count():
        draw = random.Random(case)
        network = random_network(draw, learning_task(draw) if case % 2 else synthetic_task(draw)) | {"rounds": 6}
        if draw.random() < 0.3:
            network["faults"] = {"loss": {"rate": draw.uniform(0.002, 0.03)}}
            network["protocol"]["deadline"] = draw.choice([60, 300])
        program.write(network)
        program.call("scale", "network.json", "--nodes", draw.choice([16, 32, 64]), "--threads", 1)
        for advice in program.read("advice.json")[:1]:
            before, after = (
                replay(program, program.read(advice["base"]), changes, 12) for changes in ({}, advice["set"])
            )
            faults.append(fault_of_advice(advice, before, after))
            if faults[-1]:
                print(f"case {case}: {advice['set']} {faults[-1]}", flush=True)
        if len(faults) == cases:
            break
    print(f"advice: {faults.count('')} of {cases} hold; {case + 1 - cases} further networks get none")
    return 40 * faults.count("") >= 39 * cases


def measure_plans(program: Program, cases: int) -> bool:
    held = 0
    for case in range(cases):
        draw = random.Random(case)
        network = random_network(draw, synthetic_task(draw) | {"shards": 1024}) | {"rounds": 2}
        network["miners"][0]["speed"] = {"type": "lognormal", "median": 1e8, "sigma": draw.uniform(0.1, 0.5)}
        pointer, ends, inner = draw.choice(
            [("/miners/0/count", "1,400", 16), ("/miners/0/speed/median", "1e6,1e10", 5e7)]
        )
        limit = fmean(run["round_s"] for run in replay(program, network, {pointer: inner}, 3))
        program.write(network)
        program.call("plan", "network.json", "--least", f"{pointer}={ends}", "--require", f"round_s <= {limit}")
        plan = program.read("summary.json")
        value = plan.get("safer", plan["meets"])["value"]
        share = fmean(run["round_s"] for run in replay(program, network, {pointer: value}, 40)) / limit
        held += share <= 1
        print(f"case {case}: {value:g} takes {share:.0%} of the limit; the boundary is {plan['meets']['value']:g}")
    print(f"plans: {held} of {cases} hold")
    return 20 * held >= 19 * cases


def measure_time(new: Program, old: Program) -> bool:
    times = []
    for name in ("star-scaling", "quickstart", "faulty-star", "work-stealing", "regions"):
        times.append([program.cpu_s("scale", name, "--nodes", "10,100,1000") for program in (new, old)])
        print(f"{name}: {times[-1][0]:.1f} s; the older program takes {times[-1][1]:.1f} s")
    ratio = sum(pair[0] for pair in times) / sum(pair[1] for pair in times)
    print(f"time: {ratio:.2f} times that of the older program")
    return ratio <= 1.3


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["advice", "plans", "time"])
    parser.add_argument("program")
    parser.add_argument("older_program", nargs="?", help="default: the program itself")
    parser.add_argument("--cases", type=int, help="number of random networks (default: 40 for advice, 20 for plans)")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        new = Program(arguments.program, Path(folder))
        old = Program(arguments.older_program or arguments.program, Path(folder)).in_folder("older")
        if arguments.measure == "time":
            return 0 if measure_time(new, old) else 1
        if arguments.measure == "advice":
            return 0 if measure_advice(new, arguments.cases or 40) else 1
        return 0 if measure_plans(new, arguments.cases or 20) else 1


if __name__ == "__main__":
    sys.exit(main())
