# SPDX-License-Identifier: Apache-2.0
"""Records a job on two Dask workers, and predicts its time on 4 to 32 (docs/reference/validation.md).

The tasks sleep for lognormal times, and all workers are processes on loopback. The script prints a Markdown table.
The record has the times and the order of the tasks, and the latency. Nothing is fitted to the predicted jobs.
"""

import argparse
import itertools
import logging
import os
import random
import statistics
import time
from dataclasses import dataclass

import dask
import distributed
from recorded_job import equalised, simulated_s

TASKS, MEDIAN_S, SIGMA = 200, 0.12, 1
RECORDING_WORKERS, PREDICTED_WORKERS = 2, (4, 8, 12, 16, 24, 32)
# With Dask's default of 1.1, a worker with one thread holds a second task.
SATURATION_BY_PREFETCH = (1.0, 1.1)


@dataclass(frozen=True, order=True)
class Task:
    began_s: float
    ended_s: float
    worker: int


def sleep(task_s: float) -> tuple[float, float, int]:
    began_s = time.monotonic()
    time.sleep(task_s)
    return began_s, time.monotonic(), os.getpid()


def run_job(client: distributed.Client, name: str, task_s: list[float]) -> list[Task]:
    """Returns the tasks in the order in which they began. Dask orders them by their keys, so each run has the same."""
    futures = client.map(sleep, task_s, key=[f"{name}-{index:04}" for index in range(len(task_s))])
    tasks = sorted(Task(*result) for result in client.gather(futures))
    client.cancel(futures)
    time.sleep(0.2)  # The workers forget their results.
    return tasks


def run_all_sizes(task_s: list[float], saturation: float) -> dict[int, list[Task]]:
    os.environ["DASK_LOGGING__DISTRIBUTED"] = "critical"  # for the workers
    dask.config.set(
        {
            "distributed.scheduler.worker-saturation": saturation,
            "distributed.worker.profile.enabled": False,
            "distributed.worker.multiprocessing-method": "forkserver",
            "distributed.admin.tick.interval": "500ms",  # Idle workers would otherwise fill a small machine.
        }
    )
    sizes = sorted([RECORDING_WORKERS, *PREDICTED_WORKERS], reverse=True)
    cluster = distributed.LocalCluster(
        n_workers=sizes[0],
        threads_per_worker=1,
        memory_limit=0,
        host="127.0.0.1",
        dashboard_address=None,
        scheduler_kwargs={"dashboard_address": "127.0.0.1:0"},
        silence_logs=logging.CRITICAL,
    )
    runs = {}
    with cluster, distributed.Client(cluster) as client:
        run_job(client, "warm", [0.01] * TASKS)
        for run, workers in enumerate(sizes):
            if spare := sorted(client.nthreads())[workers:]:
                client.retire_workers(spare)
            runs[workers] = run_job(client, "job" + "x" * run, task_s)
    return runs


def latency_s_of(log: list[Task]) -> float:
    """Half of the usual time for which a worker is idle between two tasks."""
    by_worker = sorted(log, key=lambda task: task.worker)
    gaps_s = [
        later.began_s - earlier.ended_s
        for earlier, later in itertools.pairwise(by_worker)
        if earlier.worker == later.worker
    ]
    return statistics.median(gaps_s) / 2


def compare(program: str, task_s: list[float], prefetch: int) -> list[float]:
    """Prints a row for each predicted size, and returns the errors in percent."""
    runs = run_all_sizes(task_s, SATURATION_BY_PREFETCH[prefetch])
    log = runs[RECORDING_WORKERS]
    recorded_s, latency_s = [task.ended_s - task.began_s for task in log], latency_s_of(log)
    errors = []
    for workers in PREDICTED_WORKERS:
        real_s = max(task.ended_s for task in runs[workers]) - runs[workers][0].began_s
        # The first and the last message are outside the measured time.
        own_s, equal_s = (
            simulated_s(program, lengths, [1] * workers, latency_s, prefetch) - 2 * latency_s
            for lengths in (recorded_s, equalised(recorded_s))
        )
        errors.append(100 * (own_s / real_s - 1))
        print(
            f"| {prefetch} | {workers} | {real_s:.2f} s | {own_s:.2f} s | {errors[-1]:+.1f} % | "
            f"{100 * (equal_s / real_s - 1):+.0f} % |",
            flush=True,
        )
    return errors


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    options = parser.parse_args()
    load = os.getloadavg()[0]
    draw = random.Random(1)
    job_s = [MEDIAN_S * draw.lognormvariate(0, SIGMA) for _ in range(TASKS)]
    print("| `prefetch` | workers | Dask | stakemine | error | with equal shards |")
    print("| ---: | ---: | ---: | ---: | ---: | ---: |")
    sizes_of_errors = [abs(error) for held in (0, 1) for error in compare(options.program, job_s, held)]
    print(
        f"\nWith Dask {distributed.__version__} on {len(os.sched_getaffinity(0))} cores and a load of {load:.1f} from other "
        f"programs,\nthe median error is {statistics.median(sizes_of_errors):.1f} %, "
        f"and the largest is {max(sizes_of_errors):.1f} %."
    )
