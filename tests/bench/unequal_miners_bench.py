# SPDX-License-Identifier: Apache-2.0
"""Measures what checks, backups and retries cost on unequal stakes.

rounds:  the mean round time of three seeds, for a job of 100,000 shards whose ideal round takes 50 s
models:  the same for the training of a large model in 20,000 shards, whose computing ideally takes 100 s
attacks: the wrong work that `majority` accepts from colluders with the stake s, divided by 3s² - 2s³
growth:  the CPU time of each design with 10,000 and with 100,000 miners, whose stakes are drawn from the list"""

import argparse
import csv
import random
import statistics
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "system/round"))

from dispatch_bench import run
from unequal_jobs import (
    DESIGNS,
    GUIDED,
    MAJORITY,
    TRAININGS,
    Design,
    colluders,
    job,
    skewed_stakes,
    training_job,
    wrong_share_by_stake,
)


def print_mean(program: str, name: str, configs: list[dict]) -> None:
    runs = [run(program, config)[1] for config in configs]
    round_s, lost = (statistics.mean(run[key] for run in runs) for key in ("round_s", "lost_share"))
    print(f"{name:36}{round_s:9,.0f} s, {lost:.1%} lost", flush=True)


def print_growth(program: str, name: str, configs: list[dict]) -> None:
    small_s, large_s = (run(program, config)[0] for config in configs)
    print(f"{name:36}{small_s:7.2f} s,{large_s:7.2f} s, {large_s / small_s:.1f} times", flush=True)


def rounds(program: str, stakes: list[float]) -> None:
    for name, design in DESIGNS.items():
        print_mean(program, name, [job(stakes, design, seed=seed) for seed in (1, 2, 3)])


def models(program: str, stakes: list[float]) -> None:
    for name, training in TRAININGS.items():
        print_mean(program, name, [training_job(stakes, training, seed=seed) for seed in (1, 2, 3)])


def attacks(program: str, stakes: list[float]) -> None:
    for name, all_stakes, cheats in colluders(stakes):
        for prefix, protocol in (("", MAJORITY), ("guided, ", GUIDED | MAJORITY)):
            config = job(all_stakes, Design(protocol, cheats.__contains__, behavior="sign_flip")) | {"rounds": 20}
            wrong = run(program, config)[1]["verification"]["error_rate"]
            print(f"{prefix + name:36}{wrong:9.2%}, {wrong / wrong_share_by_stake(all_stakes, cheats):.2f} times", flush=True)


def growth(program: str, stakes: list[float]) -> None:
    lists = [sorted(random.Random(1).choices(stakes, k=count), reverse=True) for count in (10_000, 100_000)]
    for name, design in DESIGNS.items():
        print_growth(program, name, [job(drawn, design, shards=100 * len(drawn)) for drawn in lists])
    for name, training in TRAININGS.items():
        print_growth(program, name, [training_job(drawn, training, shards=20 * len(drawn)) for drawn in lists])


def read_stakes(file: Path) -> list[float]:
    return sorted((float(row["stake"]) for row in csv.DictReader(file.read_text().splitlines())), reverse=True)


if __name__ == "__main__":
    measures = {measure.__name__: measure for measure in (rounds, models, attacks, growth)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("stakes", type=Path, nargs="?", help='a CSV file with the column "stake"; default: lognormal')
    parser.add_argument("--only", choices=measures, nargs="+", default=list(measures))
    options = parser.parse_args()
    for chosen in options.only:
        print(chosen)
        measures[chosen](options.program, read_stakes(options.stakes) if options.stakes else skewed_stakes(1000))
