# SPDX-License-Identifier: Apache-2.0
"""Predicts 18 measured jobs of Dask with the shipped config "dask", and checks docs/reference/validation.md.

dask_failures.json holds our measurements of distributed 2026.8.0, with three runs of each job on one busy machine. Each
worker was a process with one thread and no nanny, and worker-ttl was 6 s. Tasks slept in steps of 0.1 s, so that SIGSTOP
halted them. The client took each result at once, except in "killed-holding-results". A makespan ends with the last
result or KilledWorker error, and is null if the job had not ended after 60 s.

A worker lists its outages as [from, until] or [from]. "leave" was SIGKILL or a late start, and "pause" was SIGSTOP. The
pauses of "long-pause" ended at second 17, but Dask had removed these workers by then.

The two jobs with a "crash" ran once each, with all of Dask's defaults. The failing worker had a network namespace of
its own. It lost its address before it was killed, so that the scheduler heard nothing. The job took
42.3 s if the machine died at second 11, and 47.8 s if it died at second 3.
"""

import json
import statistics
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "round"))

from published import check_table, read_arguments, shipped
from whole_run import WholeRun

WORKER_TTL_S = 6
SCHEDULER_S_PER_TASK = 2.0e-3  # CPU time, measured in two jobs of 2,000 tasks on four workers


def predict(program, case):
    """Returns the time of the job and the number of lost tasks."""
    workers = {f"w{index}": worker for index, worker in enumerate(case["workers"])}
    miners = [{"name": name, "speed": worker.get("speed", 1e9)} for name, worker in workers.items()]
    churn = [
        {"groups": [name], "effect": effect, **dict(zip(("from", "until"), window, strict=False))}
        for name, worker in workers.items()
        for effect in ("leave", "pause", "crash")
        for window in worker.get(effect, [])
    ]
    has_defaults = any("crash" in worker for worker in case["workers"])
    changes = case["set"] | ({} if has_defaults else {"/protocol/deadline": 1.5 * WORKER_TTL_S})
    flags = [f"--set={pointer}={json.dumps(value)}" for pointer, value in changes.items()]
    summary = WholeRun(program, shipped("dask") | {"miners": miners, "faults": {"churn": churn}}, flags).summary
    return summary["round_s"], round(summary["lost_share"] * changes["/task/shards"])


def check_scheduler_limit(program):
    """However many workers a job has, it takes as long as the scheduler needs for its tasks."""
    config, tasks = shipped("dask"), 20_000
    task = config["task"] | {"shards": tasks, "shard_time": "100 ms"}
    time_s = WholeRun(program, config | {"task": task, "miners": [{"count": 1000}], "faults": {}}).summary["round_s"]
    assert 1 <= time_s / (tasks * SCHEDULER_S_PER_TASK) <= 1.15, time_s


def main():
    program, update = read_arguments(__doc__)
    cases = {case["name"]: case for case in json.loads(Path(__file__).with_suffix(".json").read_text())}
    as_shipped_s = WholeRun(program, shipped("dask")).summary["round_s"]
    assert abs(as_shipped_s / statistics.median(cases["killed-near-end"]["makespans_s"]) - 1) < 0.02
    check_scheduler_limit(program)
    errors, misses = [], []
    for name, case in cases.items():
        time_s, lost = predict(program, case)
        really_lost, measured, holds = statistics.median(case["lost_tasks"]), "no end", False
        if None not in case["makespans_s"]:
            measured_s = statistics.median(case["makespans_s"])
            errors.append(abs(time_s / measured_s - 1))
            measured = f"{measured_s:.1f} s"
            holds = errors[-1] <= 0.15 and abs(lost - really_lost) <= max(1, 0.3 * really_lost)
        row = f"| `{name}` | {measured}, {time_s:.1f} s | {really_lost}, {lost} |"
        print(row)
        if not holds:
            misses.append(row)
    lines = [
        f"{len(cases) - len(misses)} of {len(cases)} predictions hold, and the median error of the time is "
        f"{100 * statistics.median(errors):.1f} %. These predictions do not hold:",
        "",
        "| scenario | time: measured, predicted | lost tasks: measured, predicted |",
        "| --- | ---: | ---: |",
    ]
    check_table("dask", lines + misses, update=update)


if __name__ == "__main__":
    main()
