# SPDX-License-Identifier: Apache-2.0
"""Draws the networks of knee_bench.py, and lists the settings that its brute force tries."""

import random
from dataclasses import dataclass
from typing import Any

Config = dict[str, Any]

KINDS = "messages inputs few latency tails results messages latency inputs open".split()
SECOND_TRAITS = [None, None, None, "speeds", "speeds", "stragglers", "crashes"]
SIZES = [[4, 16, 64, 256], [10, 30, 100, 300], [8, 64, 512], [2, 5, 20, 80], [20, 400], [50, 200, 1000],
         [30, 125, 500, 2000]]
HUB_BYTES_PER_S = 125e6
TCP = {"payload_share": 0.956, "initial_window": "14.48 kB", "max_window": "3 MB", "slow_start": True}
BY_STAKE = {"type": "systematic", "weighting": "stake"}
BY_SPEED = {"type": "dhondt", "weighting": "nominal_speed"}


@dataclass
class Case:
    traits: list[str]
    config: Config
    sizes: list[int]
    floor_s: float  # about the shortest round


def queue(kind: str, **keys: Any) -> Config:
    own_keys = {"factor": 3} if kind == "guided" else {"chunk": 1}
    return {"queue": kind, "prefetch": 0, "backups": 0, "per_core": False, "heartbeat": False} | own_keys | keys


def nodes_of(config: Config) -> int:
    return sum(group["count"] for group in config["miners"])


def resized(config: Config, nodes: int) -> Config:
    """Keeps the shares of the groups. The first one gets what rounding leaves."""
    first, *others = config["miners"]
    others = [group | {"count": max(1, round(nodes * group["count"] / nodes_of(config)))} for group in others]
    rest = nodes - sum(group["count"] for group in others)
    return config | {"miners": [first | {"count": rest}, *others]}


def draw_plain(seed: int, number: int) -> Case:
    """Draws a size `knee` inside the range, and then a cost that makes further nodes useless from about there."""
    dice = random.Random(f"knee/{seed}/{number}")
    pick = dice.choice
    kind, second, sizes = KINDS[number % len(KINDS)], pick(SECOND_TRAITS), pick(SIZES)
    knee = round(sizes[0] * (sizes[-1] / sizes[0]) ** dice.uniform(0.25, 0.8))
    shards = {"few": knee * pick([1, 1, 2]), "open": 2 * sizes[-1]}.get(kind, min(2000, max(300, knee * pick([5, 12]))))
    shard_s = pick([0.04, 0.2]) if kind == "latency" else pick([1, 5, 30])
    floor_s = shards * shard_s / (sizes[-1] if kind == "open" else knee)
    has_single_tasks = kind == "latency" or (kind != "results" and pick([True, False]))  # Each needs its own reply.

    task: Config = {"type": "synthetic", "shards": shards, "shard_time": shard_s, "shard_size": 2000,
                    "result_size": 2000}
    group: Config = {"count": sizes[0], "stake": 1, "speed": 1e9, "cores": 1}
    link: Config = {"bandwidth": "1 Gbit/s", "latency": pick([0.001, 0.02])}
    protocol: Config = {"mode": "synchronous", "message_time": 0, "reassign": 0, "pieces": False, "accumulate": False}
    config: Config = {"seed": dice.randrange(1, 10_000), "rounds": 1, "task": task, "miners": [group],
                      "allocation": BY_STAKE, "exchange": {"type": "hub"}, "protocol": protocol,
                      "network": {"type": "star", "hub": {"bandwidth": "1 Gbit/s"}, "link": link, "tcp": TCP}}
    if has_single_tasks:
        protocol["dispatch"] = queue(pick(["shared", "by_stake"]))

    if kind in ("messages", "latency"):
        protocol["message_time"] = floor_s / (2 * (shards if has_single_tasks else knee))
    if kind == "latency":
        link["latency"] = shard_s * pick([0.25, 0.5, 1.5])
    if kind == "inputs":
        task["shard_size"] = round(floor_s * HUB_BYTES_PER_S / shards)
    if kind == "results":
        task["result_size"] = round(floor_s * HUB_BYTES_PER_S / knee)
    if kind == "tails":
        task["shard_time"] = {"type": "lognormal", "median": shard_s, "sigma": pick([0.5, 1])}

    if second == "speeds":
        group["speed"] = {"type": "uniform", "minimum": 0.7e9, "maximum": 1.5e9}
    if second == "stragglers":
        group["slowdown"] = {"type": "share_of_rounds", "share": 0.05, "factor": pick([3, 6])}
        config["rounds"] = 2
    if second == "crashes":
        churn = {"type": "exponential", "up": floor_s * pick([15, 50]), "down": floor_s}
        config |= {"rounds": 2, "faults": {"churn": [churn]}}
        protocol |= {"deadline": 10 * floor_s if has_single_tasks else 3 * shards * shard_s / sizes[0], "reassign": 4}
    traits = [kind] + ["tasks"] * has_single_tasks + [second] * bool(second)
    return Case(traits, config, sizes, floor_s)


def with_groups(case: Case, dice: random.Random) -> Case:
    """A quarter of the miners are faster, and may have more stake."""
    group = case.config["miners"][0]
    fast = group | {"name": "fast", "count": 1, "stake": dice.choice([1, 3]), "speed": dice.choice([2e9, 4e9])}
    task = case.config["task"] | {"reference_speed": 1e9}
    config = case.config | {"task": task, "miners": [group | {"name": "usual", "count": 3}, fast]}
    sizes = sorted({max(4, size) for size in case.sizes})
    return Case([*case.traits, "groups"], config, sizes, case.floor_s)


def draw_weak(dice: random.Random) -> Case:
    """The job grows with the nodes, and the coordinator's link bounds the throughput from about `knee` on."""
    sizes = dice.choice(SIZES[:5])
    knee = sizes[0] * (sizes[-1] / sizes[0]) ** dice.uniform(0.1, 0.5)
    shards, shard_s = dice.choice([2, 8]), dice.choice([1, 5])
    task = {"type": "synthetic", "shards_per_miner": shards, "shard_time": shard_s, "result_size": 2000}
    task["shard_size"] = round(shard_s * HUB_BYTES_PER_S / knee)
    group: Config = {"count": sizes[0], "stake": 1, "speed": 1e9}
    traits = ["weak"]
    if dice.random() < 0.5:
        group["slowdown"] = {"type": "share_of_rounds", "share": 0.05, "factor": 3}
        traits.append("stragglers")
    return Case(traits, plain_star(dice, task, group) | {"rounds": 2}, sizes, shards * shard_s)


def draw_target(dice: random.Random) -> Case:
    """Each round computes the same gradient, and the coordinator's time for a message bounds the gain of more nodes."""
    data = {"type": "make_classification", "n_samples": 1280, "n_features": 10}
    training = {"type": "distributed_gradient", "learning_rate": 0.3}
    task = {"type": "learning", "data": data, "placement": {"type": "coordinator", "shards": 128}, "training": training}
    config = plain_star(dice, task, {"count": 2, "stake": 1, "speed": 1e5})
    config["protocol"]["message_time"] = dice.choice([2e-4, 1e-3, 4e-3])
    config["network"]["link"]["latency"] = dice.choice([0.02, 0.1])
    return Case(["target"], config | {"rounds": 40, "stop_when": "train_loss <= 0.55"}, [2, 8, 32, 128], 0)


def plain_star(dice: random.Random, task: Config, group: Config) -> Config:
    link = {"bandwidth": "1 Gbit/s", "latency": 0.001}
    network = {"type": "star", "hub": {"bandwidth": "1 Gbit/s"}, "link": link, "tcp": TCP}
    config = {"seed": dice.randrange(1, 10_000), "task": task, "miners": [group], "network": network}
    return config | {"allocation": BY_STAKE, "exchange": {"type": "hub"}, "protocol": {"mode": "synchronous"}}


def draw_further(seed: int, number: int) -> Case:
    """Of four networks, two have several groups, one has weak scaling, and one has a target."""
    dice = random.Random(f"further knee/{seed}/{number}")
    if number % 4 == 2:
        return draw_weak(dice)
    if number % 4 == 3:
        return draw_target(dice)
    return with_groups(draw_plain(seed, dice.randrange(1000)), dice)


DRAWS = {"plain": draw_plain, "further": draw_further}


def harmless_designs(case: Case) -> list[Config]:
    """Returns the config with other settings. They keep the job: single tasks still get a reply each."""
    config, has_crashes = case.config, "crashes" in case.traits
    if "target" in case.traits:
        return [config, config | {"allocation": BY_SPEED}]
    backups = 4 * (has_crashes or bool({"stragglers", "speeds", "groups"} & set(case.traits)))
    if "tasks" in case.traits:
        queues = [queue("shared", prefetch=prefetch, backups=backups) for prefetch in (0, 1, 4)]
        designs = [config]
    else:
        queues = [queue("guided", factor=1, backups=backups), queue("guided", backups=backups),
                  queue("guided", prefetch=1, backups=backups)]
        designs = [config, config | {"allocation": BY_SPEED}]
    recovery = {"deadline": case.floor_s / 2, "reassign": 8} if has_crashes else {}
    for one in queues:
        protocol = config["protocol"] | recovery | {"dispatch": one | {"heartbeat": has_crashes}}
        designs.append(config | {"allocation": BY_SPEED, "protocol": protocol})
    return designs
