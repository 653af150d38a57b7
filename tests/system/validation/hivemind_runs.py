# SPDX-License-Identifier: Apache-2.0
"""Predicts 72 measured runs of hivemind with the shipped config "hivemind", and checks docs/reference/validation.md.

Source: Erben, Mayer and Jacobsen, arXiv:2306.03163, settings A to C, E and F. hivemind_runs.csv is derived from
github.com/cirquit/hivemind-multi-cloud at 654cc023 (artifacts/wandb): the column epoch_based_sps without the first
epoch, and each peer's own rate in samples a second. The order of the runs gives the places of those with few T4s.

Only the slowest stream decides the time of the exchange, so two regions stand for any number of them. Nothing is fitted.
A peer's peak rate is the paper's 1.1 Gbit/s.

Without `all_to_all`, the model is a ring with one stream for each peer, and predicts longer rounds. That is closer in
setting F, and for the eight runs of setting E within Europe, where its largest error is 21 % instead of 29 %.
"""

import csv
import statistics
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "round"))

from published import check_table, read_arguments, shipped
from whole_run import WholeRun

BATCH, SAMPLE_FLOP = 32_768, 1e9
SHIPPED, RING, SPEEDS = "`hivemind`", "without `all_to_all`", "the plain sum of speeds"
SETS = {
    "E": "one local GPU and a cloud",
    "F": "a local server and a cloud",
    "BC": "equal GPUs on two to four continents",
    "BCEF": "all of these",
    "A": "equal GPUs in one zone",
}


def errors_of(program, run):
    first_rate, other_rate, others = float(run["first_rate"]), float(run["other_rate"]), int(run["others"])
    config = shipped("hivemind")
    config["task"]["parameters"] = int(run["parameters"])
    config["miners"][0].update(speed=first_rate * SAMPLE_FLOP)
    config["miners"][1].update(speed=other_rate * SAMPLE_FLOP, count=others)
    config["network"].update(latency=float(run["round_trip_ms"]) / 2000, bandwidth=f"{run['slowest_stream_mbit']} Mbit/s")
    predicted_s = {
        SHIPPED: WholeRun(program, config).summary["round_s"],
        RING: WholeRun(program, config | {"exchange": "all_reduce"}).summary["round_s"],
        SPEEDS: BATCH / (first_rate + others * other_rate),
    }
    return {name: time_s / float(run["round_s"]) - 1 for name, time_s in predicted_s.items()}


def main():
    program, update = read_arguments(__doc__)
    runs = list(csv.DictReader(Path(__file__).with_suffix(".csv").read_text().splitlines()))
    for run in runs:
        run.update(errors_of(program, run))
        print(f"{run['setting']} {run['run']}: measured {run['round_s']} s, error {run[SHIPPED]:+.0%}")

    def errors(settings, method):
        return [abs(run[method]) for run in runs if run["setting"] in settings]

    lines = [f"| peers (setting) | runs | {SHIPPED} | {RING} | {SPEEDS} |", "| --- | ---: | ---: | ---: | ---: |"]
    for settings, name in SETS.items():
        columns = [errors(settings, method) for method in (SHIPPED, RING, SPEEDS)]
        cells = " | ".join(f"{100 * statistics.median(column):.0f} %, {100 * max(column):.0f} %" for column in columns)
        lines.append(f"| {name} ({', '.join(settings)}) | {len(columns[0])} | {cells} |")
    check_table("hivemind", lines, update=update)
    for settings in ("E", "BCF"):
        assert statistics.median(errors(settings, SHIPPED)) <= 0.17
        assert max(errors(settings, SHIPPED)) <= 0.65
    in_europe = [run for run in runs if run["setting"] == "E" and float(run["round_trip_ms"]) < 20]
    assert statistics.median(errors("E", RING)) < 0.2
    assert max(abs(run[RING]) for run in in_europe) < 0.25


if __name__ == "__main__":
    main()
