#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares `stakemine plan` with the full sweep of the same file, on random sizing problems.

A plan passes if its objective is within 5 % of the sweep's best, and if it needs at most a quarter of the sweep's runs.
The limit of each problem is drawn from its sweep, so that between 1 and 30 % of the cells are fast enough.
"""

from __future__ import annotations

import argparse
import csv
import json
import math
import random
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]
FIGURES = ("cost/per_round", "round_s", "lost_share", "miners")
MAX_EXCESS, MAX_RUNS = 0.05, 0.25


@dataclass
class Comparison:
    cells: int
    sweep_runs: int
    plan_runs: int
    excess: float  # by how much the plan's objective is worse than the sweep's best, as a share

    def passes(self) -> bool:
        return self.excess <= MAX_EXCESS and self.plan_runs <= MAX_RUNS * self.sweep_runs


def random_network(draw: random.Random, miners: int) -> Json:
    def spread(median: float) -> Json:
        return {"type": "lognormal", "median": median, "sigma": draw.uniform(0.1, 0.7)}

    network: Json = {"type": "star", "hub": {"bandwidth": draw.choice([2e8, 1e9, 1e10])}}
    if draw.choice([False, True]):
        regions = [{"name": "near", "share": 0.6}, {"name": "far", "share": 0.4}]
        network |= {"type": "regions", "regions": regions, "latency": [[0.01, 0.1], [0.1, 0.01]]}
    prices = {"server_hour": (0.5, 10), "aggregator_hour": (0.1, 2), "gigabit_hour": (0.05, 2), "gigabyte": (0, 0.005)}
    return {
        "seed": draw.randrange(1000),
        "rounds": 1,
        "task": {"type": "timing", "parameters": draw.randrange(10**6, 3 * 10**7), "step_time": draw.uniform(1, 20)},
        "miners": [{"count": miners, "speed": spread(1e9), "upload": spread(draw.uniform(2e7, 1e8)), "download": 3e8}],
        "network": network,
        "exchange": {"type": "tree", "aggregators": 4, "bandwidth": 1e9},
        "prices": {name: draw.uniform(*ends) for name, ends in prices.items()},
    }


def random_axes(draw: random.Random, miners: int, cells: range) -> list[Json]:
    def ranged(name: str, pointer: str, low: float | str, high: float | str) -> Json:
        ends = {"from": low, "to": high, "count": draw.randint(5, 10), "spacing": "logarithmic"}
        return {"name": name, "pointer": pointer, "range": ends}

    def listed(name: str, pointer: str, values: list[Any]) -> Json:
        kept = sorted(draw.sample(range(len(values)), draw.randint(3, len(values))))
        return {"name": name, "pointer": pointer, "values": [values[index] for index in kept]}

    compressions = [[], [{"type": "quantize", "bits": 8}], [{"type": "quantize", "bits": 4}], ["sign"]]
    while True:
        link = ("link", "/exchange/bandwidth")
        others = [
            draw.choice([ranged(*link, "100 Mbit/s", "10 Gbit/s"), listed(*link, [1e8, 4e8, 1e9, 2.5e9, 1e10])]),
            listed("upload", "/exchange/compression", compressions),
            listed("quorum", "/protocol/quorum", [0.7, 0.85, 0.92, 0.96, 1]),
            listed("servers", "/network/hub/servers", [1, 2, 4, 8, 16]),
            ranged("nodes", "/miners/0/count", miners // 2, 2 * miners),
        ]
        axes = [ranged("aggregators", "/exchange/aggregators", 1, miners // 3), *draw.sample(others, draw.randint(3, 4))]
        if math.prod(axis["range"]["count"] if "range" in axis else len(axis["values"]) for axis in axes) in cells:
            return axes


def means_of_cells(table: Path, repetitions: int) -> list[dict[str, float]]:
    with table.open(encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    cells = [rows[first : first + repetitions] for first in range(0, len(rows), repetitions)]
    return [
        {name: statistics.fmean(float(row[name]) for row in cell) for name in FIGURES}
        for cell in cells
        if all(row["round_s"] for row in cell)
    ]


def compare(program: Path, folder: Path, seed: int, miners: int, cells: range) -> Comparison:
    """Makes the problem of a seed, and solves it in both ways."""
    draw = random.Random(seed)
    axes = random_axes(draw, miners, cells)
    count = math.prod(axis["range"]["count"] if "range" in axis else len(axis["values"]) for axis in axes)
    repetitions = draw.randint(1, 2) if count < 3 * cells.start else 1
    file = {"base": "network.json", "axes": axes, "repetitions": repetitions, "metrics": FIGURES, "least": FIGURES[0]}
    folder.mkdir(parents=True, exist_ok=True)

    def call(command: str) -> None:
        (folder / "goal.json").write_text(json.dumps(file), encoding="utf-8")
        words = [str(program), command, "goal.json", "--out", command, "--force", "--threads", "1", "--quiet"]
        subprocess.run(words, cwd=folder, check=command == "sweep")

    (folder / "network.json").write_text(json.dumps(random_network(draw, miners)), encoding="utf-8")
    if not (folder / "swept").exists():
        call("sweep")
        (folder / "swept").touch()
    means = means_of_cells(folder / "sweep" / "sweep.csv", repetitions)
    loss = max(draw.choice([0.05, 0.1, 0.2]), min(cell["lost_share"] for cell in means) + 0.01)
    means = [cell for cell in means if cell["lost_share"] <= loss]
    time = sorted(cell["round_s"] for cell in means)[int(len(means) * draw.choice([0.01, 0.03, 0.1, 0.3]))] * 1.001
    means = [cell for cell in means if cell["round_s"] <= time]
    file["require"] = [f"round_s <= {time}", f"lost_share <= {loss}"]
    objective, sign = FIGURES[0], 1
    if any(axis["name"] == "nodes" for axis in axes):  # The question is then how many nodes a budget serves.
        budget = sorted(cell[objective] for cell in means)[len(means) // 4] * 1.001
        means = [cell for cell in means if cell[objective] <= budget]
        file["require"] = [f"round_s <= {time}", f"lost_share <= {loss}", f"{objective} <= {budget}"]
        del file["least"]
        file["most"], objective, sign = "miners", "miners", -1
    call("plan")
    plan = json.loads((folder / "plan" / "summary.json").read_text(encoding="utf-8"))
    best = min(sign * cell[objective] for cell in means)
    searched = plan.get("check", {}).get("rejected", plan)
    found = math.inf if plan["outcome"] == "out_of_reach" else sign * searched["figures"][objective]
    return Comparison(count, count * repetitions, plan["runs"], (found - best) / abs(best))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program stakemine")
    parser.add_argument("--problems", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1, help="of the first problem")
    parser.add_argument("--miners", type=int, default=200)
    parser.add_argument("--most-cells", type=int, default=5000)
    parser.add_argument("--keep", type=Path, help="a folder that keeps the results, so that no sweep is run again")
    arguments = parser.parse_args()
    print("seed  cells  runs of the sweep  runs of the plan  plan against the sweep's best")
    passed = 0
    cells = range(500, arguments.most_cells + 1)
    for seed in range(arguments.seed, arguments.seed + arguments.problems):
        with tempfile.TemporaryDirectory() as temporary:
            folder = (arguments.keep or Path(temporary)) / f"{seed}-{arguments.miners}-{arguments.most_cells}"
            result = compare(arguments.program.absolute(), folder, seed, arguments.miners, cells)
        passed += result.passes()
        runs = f"{result.plan_runs} ({result.plan_runs / result.sweep_runs:.0%})"
        verdict = "" if result.passes() else "  FAILS"
        print(f"{seed:4}  {result.cells:5}  {result.sweep_runs:17}  {runs:>16}  {result.excess:+29.1%}{verdict}",
              flush=True)
    print(f"{passed} of {arguments.problems} are within 5 % of the sweep's best with at most a quarter of its runs.")
    return 0 if passed == arguments.problems else 1


if __name__ == "__main__":
    sys.exit(main())
