#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how often the 95 % interval of five seeds contains the value of a figure over hundreds of seeds.

Usage: interval_coverage.py PROGRAM [--samples 80]
It fails if the intervals of lost or destroyed work cover less than 90 %.
"""

from __future__ import annotations

import argparse
import csv
import json
import subprocess
import sys
import tempfile
from collections import defaultdict
from pathlib import Path
from statistics import fmean
from typing import Any

SEEDS = 5
LOSSES = ("lost_share", "destroyed_work")
FIGURES = (*LOSSES, "round_s", "useful_rate")
TASK = {"type": "synthetic", "shards": 64, "shard_time": "1 s", "shard_size": "1 kB", "result_size": "1 kB"}
PARETO = {"stake": {"type": "pareto", "minimum": 1, "alpha": 1.5}}


def network(miners: dict[str, Any], faults: dict[str, Any], **protocol: object) -> dict[str, Any]:
    protocol = {"deadline": "60 s"} | protocol
    return {"seed": 1, "rounds": 3, "task": TASK, "miners": [{"count": 8} | miners], "faults": faults, "protocol": protocol}


def churn(up_s: float) -> dict[str, Any]:
    return {"churn": [{"type": "exponential", "up": up_s, "down": 5}]}


NETWORKS = {
    "rare loss of messages": network({}, {"loss": {"rate": 0.003}}),
    "some loss of messages": network({}, {"loss": {"rate": 0.02}}),
    "much loss of messages": network({}, {"loss": {"rate": 0.1}}),
    "loss with unequal stakes": network(PARETO, {"loss": {"rate": 0.02}}),
    "loss with retries": network({}, {"loss": {"rate": 0.1}}, reassign=1),
    "rare crashes": network({}, churn(1000)),
    "frequent crashes": network({}, churn(60)),
    "crashes with unequal stakes": network(PARETO, churn(200)),
    "crashes with dispatch": network({}, churn(60), dispatch={}),
    "stragglers": network({"slowdown": {"type": "lognormal", "sigma": 0.4}}, {}, deadline="15 s"),
    "slow miners": network({"speed": {"type": "lognormal", "median": 1e9, "sigma": 0.4}}, {}, deadline="14 s"),
    "large stakes": network(PARETO, {}, deadline="25 s"),
}


def read_rows(file: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(file.read_text().splitlines()))


def coverage(program: str, config: dict[str, Any], samples: int, folder: Path) -> dict[str, float]:
    """By figure, the share of the samples whose interval is right. Figures that are always 0 are left out."""
    (folder / "network.json").write_text(json.dumps(config))
    axis = {"name": "first", "pointer": "/seed", "values": [1 + SEEDS * sample for sample in range(samples)]}
    sweep = {"base": "network.json", "axes": [axis], "repetitions": SEEDS, "metrics": [*FIGURES, "virtual_time_s"]}
    (folder / "sweep.json").write_text(json.dumps(sweep))
    command = [program, "sweep", "sweep.json", "--out", "out", "--force", "--quiet", "--threads", "1"]
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
    runs, cells = read_rows(folder / "out/sweep.csv"), read_rows(folder / "out/summary.csv")
    interval = "estimate" if "estimate" in cells[0] else "student"  # Older releases can be measured too.
    found = {}
    for figure in FIGURES:
        weights = [float(run["virtual_time_s"]) if figure == "useful_rate" else 1 for run in runs]
        truth = fmean(float(run[figure] or 0) * weight for run, weight in zip(runs, weights)) / fmean(weights)
        ends = [(cell[f"{interval}_low"], cell[f"{interval}_high"]) for cell in cells if cell["measure"] == figure]
        if truth > 0:
            found[figure] = fmean(float(low or 0) <= truth <= float(high or 0) for low, high in ends)
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--samples", type=int, default=80, help="of five seeds each, for each network")
    options = parser.parse_args()
    shares = defaultdict(list)
    for name, config in NETWORKS.items():
        with tempfile.TemporaryDirectory() as folder:
            found = coverage(str(Path(options.program).resolve()), config, options.samples, Path(folder))
        print(f"{name:28}", "  ".join(f"{figure} {share:4.0%}" for figure, share in found.items()), flush=True)
        for figure, share in found.items():
            shares[figure].append(share)
    print(f"{'all networks':28}", "  ".join(f"{figure} {fmean(values):.1%}" for figure, values in shares.items()))
    return 0 if all(fmean(shares[figure]) >= 0.9 for figure in LOSSES) else 1


if __name__ == "__main__":
    sys.exit(main())
