#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `stakemine scale`: its CPU time, the gain of its advice, and the size that its first sentence names.

time    the CPU time of large studies on one thread, beside that of their curves and that of an older program
advice  the gain of the first advice on random networks, as a share of that of the older program
sizes   whether the first sentence names the best size, judged by plain runs of random networks
"""

from __future__ import annotations

import argparse
import json
import random
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

Json = dict[str, Any]
MIN_SHARE = 0.9


def star(task: Json, miners: list[Json], hub: str, link: tuple[str, str]) -> Json:
    network = {"hub": {"bandwidth": hub}, "link": {"bandwidth": link[0], "latency": link[1]}}
    return {"rounds": 3, "task": {"type": "synthetic"} | task, "miners": miners, "network": network}


def with_crashes(network: Json, up: str, down: str, deadline: str) -> Json:
    churn = {"type": "exponential", "up": up, "down": down}
    return network | {"faults": {"churn": [churn]}, "protocol": {"deadline": deadline, "reassign": 2}}


PARETO = {"type": "pareto", "minimum": 1, "alpha": 2}
README = star({"shards": 100_000, "shard_work": "1 Gflop", "shard_size": "10 kB", "result_size": "1 MB"},
              [{"count": 1000, "stake": PARETO, "speed": {"type": "by_stake", "value": "1 Gflop/s", "at_stake": 1}}],
              "1 Gbit/s", ("100 Mbit/s", "20 ms"))
WEAK = star({"shards_per_miner": 20, "shard_work": "2 Gflop", "shard_size": "5 kB", "result_size": "400 kB"},
            [{"count": 1000, "stake": {"type": "lognormal", "median": 1, "sigma": 1},
              "speed": {"type": "by_stake", "value": "1 Gflop/s", "sigma": 0.2}}],
            "10 Gbit/s", ("100 Mbit/s", "30 ms"))
FLEET = star({"shards": 40_000, "shard_work": "20 Gflop", "shard_size": "20 kB", "result_size": "100 kB"},
             [{"name": "servers", "count": 100, "stake": 5, "speed": "10 Gflop/s"},
              {"name": "laptops", "count": 900, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.3}}],
             "5 Gbit/s", ("50 Mbit/s", "30 ms"))
VOLUNTEERS = star({"shards": 100_000, "shard_work": "10 Gflop", "shard_size": "10 kB", "result_size": "100 kB"},
                  [{"count": 1000, "stake": PARETO,
                    "speed": {"type": "lognormal", "median": "2 Gflop/s", "sigma": 0.5}}],
                  "1 Gbit/s", ("100 Mbit/s", "20 ms"))
# A study without a network has the shipped config of its name.
STUDIES: dict[str, tuple[Json | None, str]] = {
    "README": (README, "--nodes 10,100,1000,10000"),
    "star-scaling": (None, "--nodes 100,1000,10000,20000"),
    "weak scaling": (WEAK, "--nodes 100,1000,10000,100000 --rounds 5"),
    "fleet": (with_crashes(FLEET, "4 h", "2 min", "3 h"), "--nodes 100,1000,10000 --rounds 2"),
    "stake-mine-untrusted": (None, "--nodes 100,1000,10000 --rounds 1"),
    "volunteers": (with_crashes(VOLUNTEERS, "1 h", "30 s", "2 h"), "--nodes 100,1000,10000"),
    "quickstart": (None, "--nodes 12,48,192"),
}


class Program:
    def __init__(self, path: str, folder: Path) -> None:
        self.path, self.folder = str(Path(path).resolve()), folder

    def call(self, *words: object) -> str:
        command = [self.path, *map(str, words), "--out", "out", "--force"]
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=True).stdout

    def cpu_s(self, *words: object) -> float:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.call(*words, "--threads", 1)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def in_folder(self, name: str) -> Program:
        (self.folder / name).mkdir(exist_ok=True)
        return Program(self.path, self.folder / name)

    def write(self, network: Json) -> None:
        (self.folder / "network.json").write_text(json.dumps(network))

    def read(self, name: str) -> Any:  # noqa: ANN401
        return json.loads((self.folder / "out" / name).read_text())


def measure_time(new: Program, old: Program) -> bool:
    """The programs take turns, so that a busy machine slows both."""
    most_typical_ratio, most_ratio = 1.4, 2
    ratios = []
    for name, (network, options) in STUDIES.items():
        for program in new, old:
            program.write(network or {})
        study = ("scale", "network.json" if network else name, *options.split())
        curve, after, before = new.cpu_s(*study, "--no-advice"), new.cpu_s(*study), old.cpu_s(*study)
        print(f"{name} {options}: curve {curve:.1f} s, study {after:.1f} s, "
              f"{after / before:.2f} of the older program's {before:.1f} s", flush=True)
        ratios.append(after / before)
    typical_ratio = statistics.geometric_mean(ratios)
    print(f"against the older program: geometric mean {typical_ratio:.2f}, worst {max(ratios):.2f}")
    return typical_ratio <= most_typical_ratio and max(ratios) <= most_ratio


def random_network(draw: random.Random, task: Json) -> Json:
    def spread(median: float) -> Json | float:
        return draw.choice([median, {"type": "lognormal", "median": median, "sigma": draw.uniform(0.1, 0.8)}])

    miners: Json = {"count": 8, "speed": spread(10 ** draw.uniform(6, 8) if task["type"] == "learning" else 1e9)}
    if draw.random() < 0.4:
        miners["stake"] = {"type": "pareto", "minimum": 1, "alpha": draw.uniform(1.1, 3)}
    if draw.random() < 0.3:
        miners["slowdown"] = {"type": "share_of_rounds", "share": draw.uniform(0.02, 0.2), "factor": 5}
    link = {"bandwidth": spread(10 ** draw.uniform(7, 9)), "latency": 10 ** draw.uniform(-3, -1)}
    return {
        "seed": draw.randrange(1000),
        "rounds": draw.choice([20, 40]),
        "task": task,
        "miners": [miners],
        "network": {"hub": {"bandwidth": 10 ** draw.uniform(7.5, 10)}, "link": link},
        "protocol": draw.choice([{}, {}, {"message_time": 10 ** draw.uniform(-4, -2)}]),
    }


def synthetic_task(draw: random.Random) -> Json:
    sizes = {key: int(10 ** draw.uniform(3, 6.5)) for key in ("shard_size", "result_size")}
    return {"type": "synthetic", "shards": draw.choice([256, 1024]), "shard_work": 10 ** draw.uniform(7, 9)} | sizes


def learning_task(draw: random.Random) -> Json:
    data = {"type": "make_blobs", "n_samples": 1000, "n_features": 10, "centers": 5, "standardize": True}
    training = {"type": "federated_averaging", "batch_size": 8, "learning_rate": 10 ** draw.uniform(-2, -1)}
    return {
        "type": "learning",
        "data": data | {"cluster_std": draw.uniform(2, 4)},
        "placement": "iid",
        "model": "multilayer_perceptron",
        "training": training,
    }


def first_gain(program: Program, network: Json, nodes: int) -> float:
    program.write(network)
    program.call("scale", "network.json", "--nodes", nodes, "--repetitions", 1)
    advice = program.read("advice.json")
    return float(advice[0]["times_as_fast"]) if advice else 1


def measure_advice(new: Program, old: Program, cases: int) -> bool:
    shares = []
    for case in range(cases):
        draw = random.Random(case)
        timing = {"type": "timing", "parameters": int(10 ** draw.uniform(4, 7)), "step_time": draw.uniform(0.1, 5)}
        task = [synthetic_task(draw), timing, synthetic_task(draw), learning_task(draw)][case % 4]
        network, nodes = random_network(draw, task), 50 if task["type"] == "learning" else draw.choice([500, 1000])
        network["rounds"] = draw.choice([20, 200])  # The search screens only long runs.
        shares.append(first_gain(new, network, nodes) / first_gain(old, network, nodes))
        if shares[-1] < MIN_SHARE:
            print(f"case {case} has {shares[-1]:.2f} of the gain with {nodes} nodes: {json.dumps(network)}")
    good = sum(share >= MIN_SHARE for share in shares)
    print(f"advice: {good} of {cases} have nine tenths of the older gain; the least share is {min(shares):.2f}")
    return good >= 0.96 * cases


def plain_time_s(program: Program, network: Json, nodes: int, seeds: int) -> float:
    """The mean time of the job, or until its target; infinite if a run misses that."""
    program.write(network)
    times = []
    for seed in range(network["seed"], network["seed"] + seeds):
        program.call("run", "network.json", "--set", f"/miners/0/count={nodes}", "--seed", seed)
        summary = program.read("summary.json")
        times.append(summary["virtual_time_s"] if summary.get("stop_when", {}).get("reached", True) else float("inf"))
    return statistics.fmean(times)


def measure_sizes(program: Program, cases: int) -> bool:
    sizes, right, ties = (2, 8, 32, 128), 0, 0
    for case in range(cases):
        draw = random.Random(case)
        network = random_network(draw, learning_task(draw) if case % 2 else synthetic_task(draw))
        if case % 2:
            network["stop_when"] = f"test_accuracy >= {draw.choice([0.7, 0.8, 0.9])}"
        seeds, nodes = draw.choice([1, 3]), ",".join(map(str, sizes))
        program.write(network)
        program.call("scale", "network.json", "--nodes", nodes, "--repetitions", seeds, "--no-advice")
        answer = next(finding["clause"] for finding in program.read("findings.json") if finding["rank"] == "answer")
        lists = re.findall(r"(?:: |tied with |undecided against )([\d, and]+) nodes", answer)
        named = [int(number) for number in re.findall(r"\d+", " ".join(lists))]
        times = {size: plain_time_s(program.in_folder("runs"), network, size, seeds) for size in sizes}
        best = min(times, key=times.__getitem__)
        if best in named or (not named and times[best] == float("inf")):
            right, ties = right + 1, ties + (len(named) > 1)
        else:
            print(f"case {case}: the plain runs take {times}, but scale says: {answer}")
    print(f"sizes: {right} of {cases} answers name the best size; {ties} of them call it a tie")
    return right == cases


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["time", "advice", "sizes"])
    parser.add_argument("program")
    parser.add_argument("older_program", nargs="?", help="default: the program itself")
    parser.add_argument("--cases", type=int, help="number of random networks (default: 50 for advice, 100 for sizes)")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        new = Program(arguments.program, Path(folder))
        old = Program(arguments.older_program or arguments.program, Path(folder)).in_folder("older")
        if arguments.measure == "time":
            return 0 if measure_time(new, old) else 1
        if arguments.measure == "advice":
            return 0 if measure_advice(new, old, arguments.cases or 50) else 1
        return 0 if measure_sizes(new, arguments.cases or 100) else 1


if __name__ == "__main__":
    sys.exit(main())
