# SPDX-License-Identifier: Apache-2.0
"""Compares the CPU time and the peak memory of builds on one thread. The builds take turns, so they share the noise."""

import argparse
import fnmatch
import json
import statistics
from pathlib import Path

from growth_bench import measure
from growth_designs import HEARTBEATS, Config, frequent, merged


def shipped(name: str, miners: int) -> Config:
    config = json.loads((Path(__file__).resolve().parents[2] / f"configs/{name}.json").read_text())
    total = sum(group["count"] for group in config["miners"])
    return config | {
        "miners": [group | {"count": group["count"] * miners // total} for group in config["miners"]],
        "report": {"attack_baselines": False, "split_pairs": 0},
    }


def bare_guided(miners: int) -> Config:
    config = shipped("stake-mine-skewed", miners)
    config["miners"][0]["speed"] = {"type": "by_stake", "value": "100 Mflop/s", "sigma": 0.3}
    config = merged(config, {"task": {"shards": 100 * miners}, "network": {"hub": {"bandwidth": miners * 1e6}}})
    return config | {"rounds": 1, "protocol": {"dispatch": {"queue": "guided"}}}


def pauses(rounds: int) -> Config:
    task = {"type": "synthetic", "shards": 200, "shard_time": 5, "shard_size": 0, "result_size": 0}
    config = {"seed": 1, "rounds": rounds, "task": task, "miners": [{"count": 10}], "protocol": {"deadline": 60}}
    return merged(HEARTBEATS, config | frequent("pause"))


CASES = {
    "untrusted-1000": shipped("stake-mine-untrusted", 1000),
    "untrusted-10000": shipped("stake-mine-untrusted", 10_000),
    "guided-100000": bare_guided(100_000),
    "pauses-800": pauses(800),
    "plain-100000": shipped("star-scaling", 100_000),
}

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", help="the others are compared with the first")
    parser.add_argument("--cases", default="*", help=f"a pattern for some of {', '.join(CASES)}")
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    print("| case | program | median CPU s | median ratio | peak MB |\n| --- | --- | ---: | ---: | ---: |")
    for case in fnmatch.filter(CASES, options.cases):
        turns = [[measure(program, CASES[case]) for program in options.programs] for _ in range(options.runs)]
        for program, costs in zip(options.programs, zip(*turns, strict=True), strict=True):
            if failed := next((cost for cost in costs if cost.status != 0), None):
                raise SystemExit(f"{program}: {failed.text}")
            ratio = statistics.median(cost.cpu_s / turn[0].cpu_s for cost, turn in zip(costs, turns, strict=True))
            cpu_s, peak = statistics.median(cost.cpu_s for cost in costs), max(cost.peak_bytes for cost in costs)
            print(f"| {case} | {program} | {cpu_s:.2f} | {ratio:.2f} | {peak / 1e6:.1f} |", flush=True)
