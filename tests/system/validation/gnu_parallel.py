# SPDX-License-Identifier: Apache-2.0
"""Runs sleeping tasks with GNU parallel on 2, 4 and 8 slots, and predicts all runs from one log.

docs/reference/validation.md has the results.

The config leaves out the time that GNU parallel needs to start itself and each task.
The script prints a Markdown table, and fails if an error is above 5 %.
"""

import argparse
import contextlib
import json
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TASKS, MEDIAN_S, SIGMA = 32, 2.5, 0.9
STRAGGLER_S = 30  # It begins first and ends late, so that the order of the log matters.
SLOTS, RECORDING_SLOTS = (2, 4, 8), 4
MAX_ERROR = 0.05


def real_s(task_s: list[float], slots: int) -> float:
    """The time of the whole command, with its start."""
    began_s = time.monotonic()
    words = ["parallel", "--plain", f"--jobs={slots}", f"--joblog={slots}.log", "sleep", ":::"]
    subprocess.run([*words, *(f"{seconds:.2f}" for seconds in task_s)], check=True)
    return time.monotonic() - began_s


def predicted_s(program: Path, slots: int, *words: str) -> float:
    run = [program, "run", "job.json", "--out=run", "--force", "--quiet", f"--set=/miners/0/count={slots}"]
    subprocess.run([*run, *words], check=True, stdout=subprocess.DEVNULL)
    return json.loads(Path("run/summary.json").read_text())["round_s"]


def compare(program: Path) -> float:
    """Prints the table, and returns the largest error."""
    draw = random.Random(1)
    task_s = [STRAGGLER_S] + [MEDIAN_S * draw.lognormvariate(0, SIGMA) for _ in range(TASKS)]
    measured_s = {slots: real_s(task_s, slots) for slots in SLOTS}
    Path("job.json").write_bytes(subprocess.check_output([program, "inspect", f"{RECORDING_SLOTS}.log"]))
    print("| slots | GNU parallel | stakemine | error | error without `order_by` |")
    print("| ---: | ---: | ---: | ---: | ---: |")
    errors = []
    for slots, whole_s in measured_s.items():
        own_s = predicted_s(program, slots)
        unordered_s = predicted_s(program, slots, '--set=/task/shard_time/order_by=""')
        errors.append(own_s / whole_s - 1)
        print(
            f"| {slots} | {whole_s:.1f} s | {own_s:.1f} s | {100 * errors[-1]:+.1f} % | "
            f"{100 * (unordered_s / whole_s - 1):+.1f} % |"
        )
    return max(map(abs, errors))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    path = parser.parse_args().program.resolve()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        sys.exit(compare(path) > MAX_ERROR)
