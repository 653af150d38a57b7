# SPDX-License-Identifier: Apache-2.0
"""Measures eight miners that train, on two threads against one, as the real time of whole processes. The goal is 1.7."""

import argparse
import json
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

MODES = {"synchronous": {}, "asynchronous": {"mode": "asynchronous", "asynchronous": {"buffer": 8}}}
TASK = {
    "type": "learning",
    "model": "softmax_regression",
    "placement": "iid",
    "data": {"type": "make_classification", "n_samples": 8000, "test_share": 0.1},
    "training": {"type": "federated_averaging", "learning_rate": 0.1, "local_epochs": 500},
}


def run_s(options: argparse.Namespace, mode: str, clock: str, threads: int) -> float:
    config = {"seed": 1, "rounds": options.rounds, "task": TASK, "miners": [{"count": 8}], "protocol": MODES[mode]}
    with tempfile.TemporaryDirectory() as scratch:
        file = Path(scratch, "network.json")
        file.write_text(json.dumps(config))
        flags = ["--quiet", "--clock", clock, "--threads", str(threads), "--out", f"{scratch}/out"]
        began = time.perf_counter()
        subprocess.run([options.program, "run", file, *flags], check=True)
        return time.perf_counter() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--repetitions", type=int, default=3)
    options = parser.parse_args()
    print("| mode | clock | one thread | two threads | speed-up |\n| --- | --- | --- | --- | --- |")
    for mode in MODES:
        for clock in ("virtual", "wall"):
            pairs = [[run_s(options, mode, clock, threads) for threads in (1, 2)] for _ in range(options.repetitions)]
            one_s, two_s = (statistics.median(times) for times in zip(*pairs, strict=True))
            print(f"| {mode} | {clock} | {one_s:.2f} s | {two_s:.2f} s | {one_s / two_s:.2f} |", flush=True)


if __name__ == "__main__":
    main()
