# SPDX-License-Identifier: Apache-2.0
"""Times a service beside a SimPy model of the same shared queue, and shows how its time and memory grow.

All times are CPU times of whole processes. The peer needs Debian's python3-simpy3."""

import argparse
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

LATENCY_S = 0.001


def measure(command: list) -> tuple[float, float, str]:
    """Returns the CPU time, the peak memory in GB, and the output."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as child:
        output = child.stdout.read()
        _, status, usage = os.wait4(child.pid, 0)
    if status != 0:
        sys.exit(f"{command} has failed")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e9, output


def run_service(program: str, requests: int, miners: int, load: float, queue: str) -> tuple[float, float, dict]:
    task = {"type": "synthetic", "shards": requests, "shard_time": {"type": "exponential", "mean": 1}}
    config = {
        "rounds": 1,
        "task": task | {"shard_size": 0, "result_size": 0, "arrivals": {"rate": load * miners}},
        "miners": [{"count": miners}],
        "network": {"link": {"latency": LATENCY_S}, "tcp": False},
        "protocol": {"dispatch": {"queue": "shared"}} if queue == "shared" else {},
    }
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "service.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        cpu_s, memory_gb, _ = measure([program, "run", file, "--threads", "1", "--quiet", "--out", folder])
        return cpu_s, memory_gb, json.loads((folder / "summary.json").read_text())["response_time"]


def simpy_p95_s(requests: int, miners: int, load: float) -> float:
    import simpy

    world, draw, times_s = simpy.Environment(), random.Random(1), []
    servers = simpy.Resource(world, miners)

    def request():
        arrival_s = world.now
        with servers.request() as turn:
            yield turn
            yield world.timeout(2 * LATENCY_S + draw.expovariate(1))
        times_s.append(world.now - arrival_s)

    def traffic():
        for _ in range(requests):
            yield world.timeout(draw.expovariate(load * miners))
            world.process(request())

    world.process(traffic())
    world.run()
    return sorted(times_s)[requests * 95 // 100 - 1]


def beside_simpy(options: argparse.Namespace) -> None:
    own_s, peer_s = [], []
    for _ in range(options.runs):
        cpu_s, _, times = run_service(options.program, options.requests, options.miners, options.load, "shared")
        own_s.append(cpu_s)
        cpu_s, _, p95 = measure([sys.executable, __file__, "peer", *sys.argv[2:]])
        peer_s.append(cpu_s)
    own, peer = statistics.median(own_s), statistics.median(peer_s)
    print(f"stakemine: p95 {times['p95_s']:.3f} s, {own:.2f} s of CPU")
    print(f"SimPy: p95 {float(p95):.3f} s, {peer:.2f} s of CPU: {peer / own:.1f} times")


def growth(options: argparse.Namespace) -> None:
    for queue in "shared", "by stake":
        for miners, load in (10, 0.8), (10, 2), (100_000, 0.8):
            small_s, _, _ = run_service(options.program, options.requests, miners, load, queue)
            large_s, memory_gb, _ = run_service(options.program, 10 * options.requests, miners, load, queue)
            print(
                f"{queue}, {miners} miners, load {load}: {small_s:.2f} s; ten times the requests: {large_s:.1f} s "
                f"({large_s / small_s:.1f} times), {memory_gb:.2f} GB"
            )


def peer(options: argparse.Namespace) -> None:
    print(simpy_p95_s(options.requests, options.miners, options.load))


def main() -> None:
    questions = {"simpy": beside_simpy, "growth": growth, "peer": peer}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("question", choices=questions)
    parser.add_argument("program")
    parser.add_argument("--requests", type=int, default=1_000_000)
    parser.add_argument("--miners", type=int, default=10)
    parser.add_argument("--load", type=float, default=0.8)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    questions[options.question](options)


if __name__ == "__main__":
    main()
