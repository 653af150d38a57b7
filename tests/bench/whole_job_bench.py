# SPDX-License-Identifier: Apache-2.0
"""Runs one round of guided chunks with stakemine, SimGrid and a plain program, in turns and on one thread.

It prints the median CPU time and the peak memory of each process, and fails if their round times disagree. stakemine
writes all its files, the plain program a table of the miners, and SimGrid nothing. SimGrid gets small stacks, and the
fastest of several settings whose round time is within 0.1 %."""

import argparse
import itertools
import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

MAX_MINERS_OF_SIMGRID = 10_000
EXACT, COARSE = 1e-6, 1e-3  # the relative errors of a round's time


class Run(NamedTuple):
    cpu_s: float
    peak_bytes: int
    round_s: float


def network(miners: int) -> dict:
    """whole_job/job.hpp has the same numbers."""
    stake, speed = {"type": "pareto", "minimum": 1, "alpha": 2}, {"type": "by_stake", "value": 1e9, "sigma": 0.3}
    return {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards_per_miner": 20, "shard_work": 1e9, "shard_size": 1e4, "result_size": 1e5},
        "miners": [{"count": miners, "stake": stake, "speed": speed}],
        "network": {
            "hub": {"bandwidth": miners * 1e6},
            "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"},
            "tcp": False,
        },
        "protocol": {"dispatch": {"queue": "guided"}},
    }


def measure(command: list[str], miners: int) -> Run:
    with tempfile.TemporaryDirectory() as scratch, Path(scratch, "output").open("w+") as output:
        Path(scratch, "network.json").write_text(json.dumps(network(miners)))
        with subprocess.Popen(command, cwd=scratch, stdout=output) as child:
            _, status, used = os.wait4(child.pid, 0)
        if status != 0:
            sys.exit(f"failed: {' '.join(command)}")
        output.seek(0)
        result = json.load(output)
    round_s = result["round_s"] if isinstance(result, dict) else result
    return Run(used.ru_utime + used.ru_stime, 1024 * used.ru_maxrss, round_s)


def fastest_simgrid(program: Path, miners: int, round_s: float) -> list[str]:
    fair = []
    for precision, updates in itertools.product(("1e-3", "3e-4", "1e-4", "1e-5"), ("Lazy", "Full")):
        settings = (f"surf/precision:{precision}", f"network/optim:{updates}", "contexts/stack-size:16", "contexts/guard-size:0")
        command = [str(program), str(miners), "--log=root.thres:error", *(f"--cfg={setting}" for setting in settings)]
        run = measure(command, miners)
        if math.isclose(run.round_s, round_s, rel_tol=COARSE):
            fair.append((run.cpu_s, command))
    if not fair:
        sys.exit(f"SimGrid does not agree with the round time of {round_s} s")
    return min(fair)[1]


def compare(options: argparse.Namespace, miners: int) -> None:
    peers = options.peers.resolve()
    commands = {"plain program": [str(peers / "whole_job_plain"), str(miners), "miners.csv"]}
    round_s = measure(commands["plain program"], miners).round_s
    for program in options.programs:
        commands[str(program)] = [str(program.resolve()), "run", "network.json", "--threads", "1", "--quiet", "--json"]
    if miners <= MAX_MINERS_OF_SIMGRID:
        commands["SimGrid"] = fastest_simgrid(peers / "whole_job_simgrid", miners, round_s)
    turns = [[measure(command, miners) for command in commands.values()] for _ in range(options.runs)]
    print(f"{miners:,} miners\n{'CPU':>11}{'memory':>11}{'round':>16}")
    for name, runs in zip(commands, zip(*turns, strict=True), strict=True):
        cpu_s = statistics.median(run.cpu_s for run in runs)
        print(f"{cpu_s:9.3f} s{runs[0].peak_bytes / 1e6:8,.0f} MB{runs[0].round_s:14.9f} s  {name}", flush=True)
        if not math.isclose(runs[0].round_s, round_s, rel_tol=COARSE if name == "SimGrid" else EXACT):
            sys.exit(f"{name} does not agree with the plain program")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, nargs="+", help="one or more builds of stakemine")
    parser.add_argument("--peers", type=Path, default=Path("build/release/tests/bench"), help="the folder of the others")
    parser.add_argument("--miners", type=int, nargs="+", default=[1000, 10_000, 100_000, 1_000_000])
    parser.add_argument("--runs", type=int, default=3)
    arguments = parser.parse_args()
    for count in arguments.miners:
        compare(arguments, count)
