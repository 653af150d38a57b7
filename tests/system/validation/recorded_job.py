# SPDX-License-Identifier: Apache-2.0
"""Simulates a job whose tasks have recorded times, on machines whose cores take them from one queue."""

import json
import statistics
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path


def simulated_s(
    program: str, task_s: Sequence[float], cores: Sequence[int], latency_s: float, prefetch: int = 0
) -> float:
    """Returns the time from the first assignment to the last response. `cores` has a number for each machine."""
    times = {"type": "explicit", "values": list(task_s)}
    config = {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shard_time": times, "result_size": 0},
        "miners": [{"cores": count} for count in cores],
        "network": {"link": {"latency": latency_s}},
        "protocol": {"dispatch": {"queue": "shared", "prefetch": prefetch}},
    }
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        subprocess.run([program, "run", file, "--quiet", "--out", folder], check=True)
        return float(json.loads((folder / "summary.json").read_text())["virtual_time_s"])


def equalised(task_s: Sequence[float]) -> list[float]:
    """The same work in tasks of one length."""
    return [statistics.fmean(task_s)] * len(task_s)
