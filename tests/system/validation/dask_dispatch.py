# SPDX-License-Identifier: Apache-2.0
"""Runs sleeping tasks on a Dask cluster on loopback, and predicts their time (docs/reference/validation.md).

Two cases give `message_time` and the latency, and the others are predicted. It prints a Markdown table.

A job is timed from the beginning of its first task to the end of its last. Dask's `worker-saturation` is 1, so that a
worker holds one task at a time.

Short tasks have the largest errors. The scheduler sends to each worker at most once every 5 ms, and competes with the
workers for the cores. So the fitted `message_time` is longer than that of a scheduler on its own machine.
"""

import argparse
import csv
import json
import logging
import os
import statistics
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

import dask
import distributed

SLOWNESS = "SLOWNESS_OF_WORKER"
MIN_LOAD = 0.4  # of a scheduler that limits the run


@dataclass(frozen=True)
class Case:
    kind: str
    slowness: tuple[float, ...]  # Each worker multiplies the time of a task by its factor.
    tasks: int
    task_s: float


@dataclass(frozen=True, order=True)
class Measurement:
    time_s: float  # from the beginning of the first task to the end of the last one
    scheduler_load: float  # CPU time of the process with scheduler and client, for each second


FLOOD = Case("fit: the scheduler limits", (1,) * 8, 600, 0)
SINGLE = Case("fit: one worker", (1,), 80, 0.01)
# The cluster only shrinks.
CASES = (
    FLOOD,
    Case("short tasks", (1,) * 8, 600, 0.001),
    Case("short tasks", (1,) * 8, 500, 0.004),
    Case("equal", (1,) * 8, 400, 0.012),
    Case("equal", (1,) * 8, 160, 0.05),
    Case("unequal, 1 to 4", (1, 1, 2, 2, 3, 3, 4, 4), 300, 0.01),
    Case("straggler, 40 times", (1,) * 7 + (40,), 120, 0.025),
    Case("short tasks", (1,) * 4, 500, 0.001),
    Case("equal", (1,) * 4, 300, 0.008),
    Case("equal", (1,) * 4, 80, 0.05),
    Case("unequal, 1 to 8", (1, 2, 4, 8), 100, 0.015),
    Case("straggler, 20 times", (1, 1, 1, 20), 90, 0.02),
    Case("equal", (1,) * 2, 250, 0.005),
    Case("unequal, 1 to 3", (1, 3), 100, 0.01),
    Case("equal", (1,), 200, 0.003),
    SINGLE,
)


def set_slowness(factor: float) -> None:
    os.environ[SLOWNESS] = str(factor)


def sleep(task_s: float) -> tuple[float, float]:
    began_s = time.monotonic()
    time.sleep(task_s * float(os.environ[SLOWNESS]))
    return began_s, time.monotonic()


def measure(client: distributed.Client, case: Case) -> Measurement:
    workers = sorted(client.nthreads())
    if spare := workers[len(case.slowness) :]:
        client.retire_workers(spare)
    for worker, factor in zip(sorted(client.nthreads()), case.slowness, strict=True):
        client.run(set_slowness, factor, workers=[worker])
    began_s, cpu_s = time.monotonic(), time.process_time()
    futures = client.map(sleep, [case.task_s] * case.tasks, pure=False)
    distributed.wait(futures)
    load = (time.process_time() - cpu_s) / (time.monotonic() - began_s)
    beginnings_s, ends_s = zip(*client.gather(futures), strict=True)
    client.cancel(futures)
    time.sleep(0.05)  # The workers forget their results.
    return Measurement(max(ends_s) - min(beginnings_s), load)


def measure_all(seconds: float) -> dict[Case, Measurement]:
    """Takes the median of three runs of each case. If time is short, it takes one, or the faster of two."""
    end_s = time.monotonic() + seconds
    # With a saturation of 1, a worker gets its next task only when the scheduler has the last one.
    dask.config.set({"distributed.scheduler.worker-saturation": 1.0, "distributed.worker.profile.enabled": False})
    cluster = distributed.LocalCluster(
        n_workers=len(FLOOD.slowness),
        threads_per_worker=1,
        host="127.0.0.1",
        dashboard_address=None,
        scheduler_kwargs={"dashboard_address": "127.0.0.1:0"},
        silence_logs=logging.CRITICAL,
    )
    measured: dict[Case, Measurement] = {}
    with cluster, distributed.Client(cluster) as client:
        measure(client, Case("warm-up", FLOOD.slowness, 100, 0))
        for case in CASES:
            until_s = time.monotonic() + (end_s - time.monotonic()) / (len(CASES) - len(measured))
            runs = [measure(client, case)]
            while len(runs) < 3 and time.monotonic() + runs[-1].time_s < until_s:
                runs.append(measure(client, case))
            measured[case] = sorted(runs)[(len(runs) - 1) // 2]
    return measured


def simulate(program: str, case: Case, message_s: float, latency_s: float) -> float:
    sizes = {"result_size": 0}
    config = {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": case.tasks, "shard_work": case.task_s * 1e9, **sizes},
        "miners": [{"speed": 1e9 / factor} for factor in case.slowness],
        "network": {"link": {"latency": latency_s}},
        "protocol": {"message_time": message_s, "dispatch": {}},
    }
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        subprocess.run([program, "run", file, "--history", "--out", folder], check=True, capture_output=True)
        rows = list(csv.DictReader((folder / "history.csv").read_text().splitlines()))
    return max(float(row["done_s"]) for row in rows) - min(float(row["began_s"]) for row in rows)


def print_table(program: str, measured: dict[Case, Measurement]) -> None:
    message_s = measured[FLOOD].time_s / (2 * FLOOD.tasks)
    gap_s = (measured[SINGLE].time_s - SINGLE.tasks * SINGLE.task_s) / (SINGLE.tasks - 1)
    latency_s = max(0, gap_s / 2 - message_s)
    print("| case | workers | tasks | Dask | scheduler's CPU | stakemine | error | without the fit |")
    print("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |")
    errors, plain_errors = [], []
    for case, real in measured.items():
        simulated_s = simulate(program, case, message_s, latency_s)
        error = 100 * (simulated_s / real.time_s - 1)
        plain_error = 100 * (simulate(program, case, 0, 0) / real.time_s - 1)
        print(
            f"| {case.kind} | {len(case.slowness)} | {case.tasks} of {1e3 * case.task_s:g} ms | {real.time_s:.3f} s | "
            f"{100 * real.scheduler_load:.0f} % | {simulated_s:.3f} s | {error:+.1f} % | {plain_error:+.0f} % |"
        )
        if case not in (FLOOD, SINGLE):
            errors.append(abs(error))
            plain_errors.append(abs(plain_error))
    print(
        f"\nWith Dask {distributed.__version__} on {len(os.sched_getaffinity(0))} cores, the fit is a `message_time` "
        f"of {1e3 * message_s:.2f} ms and a latency of {1e3 * latency_s:.2f} ms.\nThe median error of the "
        f"{len(errors)} predictions is {statistics.median(errors):.1f} %, and the largest is {max(errors):.1f} %. "
        f"With both times at 0, the median is {statistics.median(plain_errors):.0f} %."
    )
    if measured[FLOOD].scheduler_load < MIN_LOAD:
        raise SystemExit("The scheduler got too little CPU time for a valid fit. Repeat this on an idle machine.")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--seconds", type=float, default=75, help="cases are repeated only within this time")
    options = parser.parse_args()
    print_table(options.program, measure_all(options.seconds))
