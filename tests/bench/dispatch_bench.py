# SPDX-License-Identifier: Apache-2.0
"""Measures `dispatch` beside SimGrid, its growth, guided chunks, `message_time` and unequal shards, as CPU time of processes."""

import argparse
import json
import random
import resource
import statistics
import subprocess
import tempfile
from pathlib import Path

CHUNKS_OF_A_MINER, CHUNK_BYTES, UPDATE_BYTES, CHUNK_FLOP = 100, 1_000_000, 400_000, 250e6
HUB_BPS_FOR_A_MINER = 1e7  # The miners could use twice as much.


def timed(command: list, text: str = "") -> tuple[float, str]:
    before_s = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    output = subprocess.run(command, input=text, check=True, capture_output=True, text=True).stdout
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before_s, output


def run(program: str, config: dict) -> tuple[float, dict]:
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        cpu_s, _ = timed([program, "run", file, "--threads", "1", "--quiet", "--out", folder])
        return cpu_s, json.loads((folder / "summary.json").read_text())


def in_turns(options: argparse.Namespace, *configs: dict) -> list[float]:
    runs = [[run(options.program, config)[0] for config in configs] for _ in range(options.runs)]
    return [statistics.median(times_s) for times_s in zip(*runs, strict=True)]


def draw_miners(count: int) -> list[tuple[float, float, float]]:
    """The speed, latency and bandwidth of each."""
    draw = random.Random(1)
    return [
        (1e9 * draw.lognormvariate(0, 0.5), round(draw.uniform(0.005, 0.05), 9), draw.uniform(5e7, 2e8))
        for _ in range(count)
    ]


def fetching(count: int) -> dict:
    columns = zip(("speed", "latency", "bandwidth"), zip(*draw_miners(count), strict=True), strict=True)
    sizes = {"shard_work": CHUNK_FLOP, "shard_size": CHUNK_BYTES, "result_size": UPDATE_BYTES}
    return {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards_per_miner": CHUNKS_OF_A_MINER, **sizes},
        "miners": [{"count": count} | {key: {"type": "explicit", "values": values} for key, values in columns}],
        "network": {"hub": {"bandwidth": count * HUB_BPS_FOR_A_MINER}, "tcp": False},
        "protocol": {"dispatch": {}},
    }


def beside_simgrid(options: argparse.Namespace) -> None:
    count = options.miners or 1000
    words = [count, count * CHUNKS_OF_A_MINER, CHUNK_BYTES, UPDATE_BYTES, CHUNK_FLOP, 1, 0, count * HUB_BPS_FOR_A_MINER]
    words += [number for miner in draw_miners(count) for number in miner]
    summary = run(options.program, fetching(count))[1]
    (own_s,) = in_turns(options, fetching(count))
    print(f"{count} miners; the hub sends {summary['hub']['utilisation_to_nodes']:.0%} of the time")
    print(f"stakemine: {summary['virtual_time_s']:.6f} s simulated, {own_s:.3f} s of CPU")
    updates = options.updates
    peer_s, output = timed([options.peer, f"--cfg=network/optim:{updates}"], " ".join(map(str, words)))
    print(f"SimGrid, {updates}: {float(output):.6f} s simulated, {peer_s:.3f} s of CPU: {peer_s / own_s:.0f} times")


def growth(options: argparse.Namespace) -> None:
    count = options.miners or 1000
    small_s, large_s = in_turns(options, fetching(count), fetching(10 * count))
    print(f"{count} miners: {small_s:.3f} s; ten times as many: {large_s:.3f} s, {large_s / small_s:.1f} times")


def guided(options: argparse.Namespace) -> None:
    def config(count: int) -> dict:
        skewed = json.loads((Path(__file__).resolve().parents[2] / "configs/stake-mine-skewed.json").read_text())
        skewed["miners"][0] |= {"count": count, "speed": {"type": "by_stake", "value": "100 Mflop/s", "sigma": 0.3}}
        skewed["task"]["shards"] = 100 * count
        skewed["network"]["hub"]["bandwidth"] = count * 1e6
        return skewed | {"rounds": 3, "protocol": {"dispatch": {"queue": "guided"}}}

    count = options.miners or 10_000
    small_s, large_s = in_turns(options, config(count), config(10 * count))
    print(f"{count} miners: {small_s:.3f} s; ten times as many: {large_s:.3f} s, {large_s / small_s:.1f} times")


def unequal_shards(options: argparse.Namespace) -> None:
    def config(count: int, cores: int) -> dict:
        work = {"type": "lognormal", "median": "2 Gflop", "sigma": 1}
        task = {"type": "synthetic", "shards": 1000 * count, "shard_work": work}
        return {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": count, "cores": cores}]}

    count = options.miners or 1000
    for cores in (1, 8):
        small_s, large_s = in_turns(options, config(count, cores), config(10 * count, cores))
        print(
            f"{1000 * count} unequal shards on {count} miners with {cores} cores, without dispatch: {small_s:.3f} s; "
            f"ten times as many of both: {large_s:.3f} s, {large_s / small_s:.1f} times"
        )


def message_time(options: argparse.Namespace) -> None:
    config = json.loads((Path(__file__).resolve().parents[2] / "configs/star-scaling.json").read_text())
    config["miners"][0]["count"] = options.miners or 10**6
    times = ("1 ms", "10 us")  # The first leaves the hub's link some room, and the second does not.
    plain_s, *others_s = in_turns(options, config, *(config | {"protocol": {"message_time": each}} for each in times))
    for each, cpu_s in zip(times, others_s, strict=True):
        print(f"message_time {each}: {cpu_s:.2f} s against {plain_s:.2f} s, {cpu_s / plain_s:.2f} times")


if __name__ == "__main__":
    measures = {"simgrid": beside_simgrid, "growth": growth, "message_time": message_time, "lengths": unequal_shards}
    measures["guided"] = guided
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("measure", choices=measures)
    parser.add_argument("--peer", default="build/release/tests/bench/simgrid_dispatch")
    parser.add_argument("--updates", choices=("Full", "Lazy"), default="Full", help="how SimGrid updates its rates")
    parser.add_argument("--miners", type=int, help="default: 1,000, but 10,000 for guided, and a million for message_time")
    parser.add_argument("--runs", type=int, default=3)
    arguments = parser.parse_args()
    measures[arguments.measure](arguments)
