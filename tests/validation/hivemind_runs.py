# SPDX-License-Identifier: Apache-2.0
"""Predicts 24 measured runs of hivemind on unequal GPUs. Usage: hivemind_runs.py PROGRAM

Source: Erben, Mayer and Jacobsen, arXiv:2306.03163, setting E. One RTX 8000 trains with 1, 2, 4 or 8 cloud GPUs. The
rates are from github.com/cirquit/hivemind-multi-cloud at 654cc023 (artifacts/wandb, runs 96 to 152 and 338): the column
epoch_based_sps without the first epoch, and each GPU's own rate. The order of the runs gives the places of those with
few T4s. Nothing is fitted."""

import statistics
import sys
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1] / "round"))

from whole_run import WholeRun

BATCH, SAMPLE_FLOP, CLOUD_GPUS = 32_768, 1e9, (1, 2, 4, 8)


class Series(NamedTuple):
    """Rates are in samples a second."""

    name: str
    parameters: int
    local_rate: float
    cloud_rate: float
    stream_bps: float  # of one TCP stream to the cloud
    round_trip_s: float
    measured_rates: tuple


SERIES = (
    Series("ConvNext, T4, Europe", 197_800_000, 84.5, 36, 450e6, 0.0167, (112.4, 145.2, 207.5, 316.8)),
    Series("RoBERTa, T4, Europe", 560_100_000, 260, 118, 450e6, 0.0167, (239.2, 287.0, 392.2, 556.7)),
    Series("ConvNext, T4, US", 197_800_000, 84.5, 36, 60e6, 0.1508, (92.9, 123.3, 183.4, 283.5)),
    Series("RoBERTa, T4, US", 560_100_000, 260, 118, 60e6, 0.1508, (126.1, 164.2, 214.2, 330.6)),
    Series("ConvNext, A10, US", 197_800_000, 84.5, 92, 50e6, 0.159, (118.9, 180.3, 253.3, 429.3)),
    Series("RoBERTa, A10, US", 560_100_000, 260, 251, 50e6, 0.159, (113.0, 141.2, 192.3, 223.7)),
)


def simulated_s(series, gpus, task, protocol):
    one_way_s = series.round_trip_s / 2
    config = {
        "seed": 1,
        "rounds": 2,
        "task": {"type": "timing", "parameters": series.parameters, "number_size": "fp16", "step_work": BATCH * SAMPLE_FLOP} | task,
        "miners": [{"speed": series.local_rate * SAMPLE_FLOP}, {"count": gpus, "speed": series.cloud_rate * SAMPLE_FLOP}],
        "network": {
            "type": "regions",
            "regions": [{"name": "local", "count": 1}, {"name": "cloud", "count": gpus}],
            "link": {"bandwidth": "6.9 Gbit/s", "latency": "165 us"},
            "latency": [[0, one_way_s], [one_way_s, 0]],
            "bandwidth": [[None, series.stream_bps], [series.stream_bps, None]],
        },
        "exchange": "all_reduce",
        "protocol": protocol,
    }
    return WholeRun(sys.argv[1], config).summary["round_s"]


def predictions_s(series, gpus):
    return {
        "sum of speeds": BATCH / (series.local_rate + gpus * series.cloud_rate),
        "equal parts": simulated_s(series, gpus, {"scaling": "strong"}, {}),
        "accumulate": simulated_s(series, gpus, {"shards": 1024}, {"dispatch": {"queue": "guided", "backups": 8}, "accumulate": True}),
    }


def main():
    errors = defaultdict(list)
    for series in SERIES:
        for gpus, rate in zip(CLOUD_GPUS, series.measured_rates, strict=True):
            measured_s, predicted = BATCH / rate, predictions_s(series, gpus)
            print(f"{series.name:21}{gpus} GPUs: measured {measured_s:3.0f} s", *(f"{name} {s:3.0f} s" for name, s in predicted.items()), sep=", ")
            for name, time_s in predicted.items():
                for place in ("all", series.name.split()[-1]):
                    errors[name, place].append(abs(time_s / measured_s - 1))
    for (name, place), own in sorted(errors.items()):
        print(f"{name}, {place}: median error {statistics.median(own):.0%}, largest {max(own):.0%}")
    assert statistics.median(errors["accumulate", "all"]) < 0.2
    assert max(errors["accumulate", "Europe"]) < 0.25


if __name__ == "__main__":
    main()
