# SPDX-License-Identifier: Apache-2.0
"""Predicts stages of real Spark jobs from the times of their tasks, with nothing fitted (docs/reference/validation.md).

The file is a JSON list. Each stage has "cores" (of each executor), "task_s" (in the order of the tasks) and
"measured_s" (from the first launch to the last finish). The script prints a Markdown table. It fails unless the
recorded times predict at least 28 of 30 stages within 10 %.

The manual's stages are from the event logs of NVIDIA/spark-rapids-tools at 6e038871, and are not shipped. Each ran
alone and without failures, on one to ten executors. In the simulation, each core fetches its tasks from a shared queue,
with a latency of 2 ms.
"""

import argparse
import json
import statistics
import sys
from pathlib import Path

from recorded_job import equalised, simulated_s

LATENCY_S = 0.002
TOLERANCE = 0.1
MIN_SHARE_WITHIN = 28 / 30


def print_row(label: str, errors: list[float]) -> None:
    sizes = [abs(error) for error in errors]
    within = sum(size <= TOLERANCE for size in sizes)
    print(
        f"| {label} | {within} of {len(sizes)} | {100 * statistics.median(sizes):.1f} % | "
        f"{100 * max(errors, key=abs):+.0f} % |"
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("stages", type=Path)
    options = parser.parse_args()
    stages = json.loads(options.stages.read_text())
    print("| each task takes | within 10 % | median error | largest error |")
    print("| --- | ---: | ---: | ---: |")
    errors = {}
    for name, lengths in (("its recorded time", list), ("the mean time", equalised)):
        times_s = [
            simulated_s(options.program, lengths(stage["task_s"]), stage["cores"], LATENCY_S) for stage in stages
        ]
        errors[name] = [time_s / stage["measured_s"] - 1 for time_s, stage in zip(times_s, stages, strict=True)]
        print_row(name, errors[name])
    if statistics.fmean(abs(error) <= TOLERANCE for error in errors["its recorded time"]) < MIN_SHARE_WITHIN:
        sys.exit("Too few stages are within 10 %.")
