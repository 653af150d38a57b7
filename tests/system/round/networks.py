# SPDX-License-Identifier: Apache-2.0
"""Random networks without ties, as a config of stakemine and as the input of the reference."""

import math
import random
from dataclasses import astuple, dataclass, field
from typing import Any

from drawn_order import drawn_order, draws_for_ranges

WAYS = ("hub", "tree", "hub", "ring", "asynchronous")


@dataclass
class Node:
    speed_flops: float
    latency_s: float
    bandwidth_bps: float
    down_s: float = math.inf
    up_s: float = math.inf
    shards: int = 1
    cores: int = 1
    leaves: int = 0


@dataclass
class Network:
    way: str
    hub: Node
    miners: list[Node]
    shard_bytes: int
    update_bytes: int
    shard_flop: float
    rounds: int = 3
    copies: int = 1
    reassign: int = 0
    buffer: int = 1
    quorum: float = 1
    deadline_s: float = math.inf
    wait_s: float = math.inf
    fan_in: int = 0
    levels: list[list[Node]] = field(default_factory=list)
    message_s: float = 0
    chunk: int = 1
    backups: int = 0
    steals: bool = True
    probes: bool = False
    prefetch: int = 0
    per_core: bool = False
    shares_queue: bool = False
    notices_leave: bool = False
    plain_retries: bool = False
    whole_retries: bool = False
    lengths: list[tuple[float, int]] = field(default_factory=list)  # the work and bytes of each shard, if they differ

    def shards(self) -> int:
        return sum(miner.shards for miner in self.miners)

    def aggregators(self) -> list[Node]:
        return [node for level in self.levels for node in level]


def draw_levels(network: Network, draw: random.Random) -> None:
    network.fan_in = draw.randint(3, 8)
    link = draw.uniform(0.001, 0.03), draw.uniform(5e7, 5e8)
    count = len(network.miners)
    while not network.levels or count > network.fan_in:
        count = math.ceil(count / network.fan_in)
        network.levels.append([Node(1, *link) for _ in range(count)])


def draw_rules_and_crashes(network: Network, draw: random.Random) -> None:
    if network.way in ("hub", "tree") and draw.random() < 0.4:
        network.quorum = draw.uniform(0.4, 0.95)
    if network.way == "tree" and draw.random() < 0.5:
        network.wait_s = draw.uniform(2, 7)
    if network.way == "hub":
        network.copies = draw.choice([1, 1, 2, 3])
    if draw.random() < 0.15:
        return
    network.deadline_s = draw.uniform(3, 9) * (2 if network.way == "tree" else network.copies)
    if network.way == "hub":
        network.reassign = draw.choice([0, 1, 2])
    share = draw.choice([0, 0.1, 0.2, 0.4])
    # The first miner stays, so that an asynchronous run ends.
    for node in network.miners[1:] + network.aggregators():
        if draw.random() < share:
            node.down_s = draw.uniform(0.01, 2.5 * network.deadline_s)
            node.up_s = node.down_s + draw.choice([draw.uniform(0.05, 1), draw.uniform(1, 10), math.inf])


def draw_network(seed: int, number: int, *, plain: bool = False) -> Network:
    """A miner computes for about two seconds, and the hub's link is often full. A plain network waits for everybody."""
    draw = random.Random(f"{seed} {number}")
    way, count = WAYS[number % len(WAYS)], draw.randint(3, 30)
    shards = [1] * count if way == "ring" else draw.sample(range(30, 90), count)
    network = Network(
        way,
        hub=Node(1, 0, count * draw.uniform(5e6, 5e7)),
        miners=[
            Node(1e9 * draw.lognormvariate(0, 0.5), draw.uniform(0.002, 0.06), draw.uniform(1e7, 1e8), shards=held)
            for held in shards
        ],
        shard_bytes=draw.randint(5_000, 40_000),
        update_bytes=draw.randint(500_000, 2_000_000),
        shard_flop=2e9 * count / sum(shards),
    )
    if way == "tree":
        draw_levels(network, draw)
    if way == "asynchronous":
        network.buffer = draw.randint(1, count)
        network.rounds = 4 * count // network.buffer
    if not plain:
        draw_rules_and_crashes(network, draw)
    network.whole_retries = network.reassign > 0 and draw.random() < 0.4
    return network


def draw_busy_network(seed: int, number: int, *, plain: bool = False) -> Network:
    """The coordinator needs time for messages, or hands out chunks, or both."""
    draw = random.Random(f"busy {seed} {number}")
    way = ("dispatch", "hub", "dispatch", "tree", "asynchronous")[number % 5]
    network = draw_network(seed, len(WAYS) * number + WAYS.index(way.replace("dispatch", "hub")), plain=plain)
    network.way, network.quorum, network.copies = way, 1, 1  # The other values draw the order of sending.
    if way != "dispatch" or draw.random() < 0.5:
        network.message_s = round(draw.uniform(0.05, 2) / len(network.miners), 9)
    if way == "dispatch":
        network.chunk, network.backups, network.steals = draw.randint(12, 50), draw.randint(0, 2), draw.random() < 0.7
        network.deadline_s *= 0.7
        network.probes = draw.random() < 0.5
    return network


def draw_queue_network(seed: int, number: int, *, plain: bool = False) -> Network:
    """Shards differ, miners have several cores and may leave, and chunks follow all rules of the queue."""
    draw = random.Random(f"queue {seed} {number}")
    kind = (0, 0, 1, 0, 0, 1, 0, 3, 0, 4)[number % 10]  # the ways of busy networks
    network = draw_busy_network(seed, 5 * number + kind, plain=plain)
    network.lengths = [
        (network.shard_flop * draw.lognormvariate(-0.5, 1), draw.randint(0, 2 * network.shard_bytes))
        for _ in range(network.shards())
    ]
    for miner in network.miners:
        miner.cores = draw.choice([1, 1, 2, 3])
        miner.speed_flops /= miner.cores
        miner.leaves = int(network.way in ("hub", "dispatch") and draw.random() < 0.5)
    network.notices_leave = network.way in ("hub", "dispatch") and draw.random() < 0.7
    if network.way == "dispatch":
        network.chunk = draw.randint(6, 25)
        network.per_core, network.prefetch = draw.random() < 0.5, draw.choice([0, 0, 1, 2])
        network.shares_queue = network.steals and draw.random() < 0.4
        network.copies, network.quorum = draw.choice([1, 1, 1, 2, 3]), draw.choice([1, 1, 1, draw.uniform(0.5, 0.95)])
    return network


def reference_input(network: Network, *, switches_off: bool) -> str:
    def nodes(group: list[Node]) -> list[float]:
        return [len(group), *(number for node in group for number in astuple(node))]

    words = [network.way, int(switches_off), network.rounds, network.copies, network.reassign, network.buffer]
    words += [network.update_bytes, network.quorum, network.deadline_s, network.wait_s]
    words += [*nodes([network.hub]), *nodes(network.miners), len(network.levels)]
    words += [word for level in network.levels for word in nodes(level)]
    words += [network.message_s, network.chunk, network.backups, int(network.steals), int(network.probes)]
    words += [network.prefetch, int(network.per_core), int(network.shares_queue), int(network.notices_leave)]
    words += [int(network.plain_retries), int(network.whole_retries)]
    lengths = network.lengths or [(network.shard_flop, network.shard_bytes)] * network.shards()
    words += [len(lengths), *(flop for flop, _ in lengths), *(size for _, size in lengths)]
    rounds = range(1, network.rounds + 1 if network.way == "dispatch" else 1)
    words += [len(rounds), *(miner for number in rounds for miner in drawn_order(1, number, len(network.miners)))]
    rounds = range(1, network.rounds + 1 if network.lengths else 1)
    words += [len(rounds), *(draw for number in rounds for draw in draws_for_ranges(1, number, len(network.miners)))]
    return " ".join(map(str, words))


def finite(**values: float) -> dict[str, float]:
    return {name: value for name, value in values.items() if value != math.inf}


def churn_of(network: Network) -> list[dict[str, Any]]:
    named = [(node, "groups", f"m{index}") for index, node in enumerate(network.miners)]
    numbered = [(node, "aggregators", index) for index, node in enumerate(network.aggregators())]
    return [
        {key: [name], "effect": "leave" if node.leaves else "crash", "from": node.down_s, **finite(until=node.up_s)}
        for node, key, name in [*named, *numbered]
        if node.down_s != math.inf
    ]


def config_of(network: Network) -> dict[str, Any]:
    config: dict[str, Any] = {
        "seed": 1,
        "rounds": network.rounds,
        "task": {
            "type": "synthetic",
            "shards": network.shards(),
            "shard_work": network.shard_flop,
            "shard_size": network.shard_bytes,
            "result_size": network.update_bytes,
        },
        "allocation": {"type": "largest_remainder"},
        "miners": [
            {
                "name": f"m{index}",
                "stake": miner.shards,
                "speed": miner.speed_flops,
                "cores": miner.cores,
                "latency": miner.latency_s,
                "bandwidth": miner.bandwidth_bps,
            }
            for index, miner in enumerate(network.miners)
        ],
        "network": {"hub": {"bandwidth": network.hub.bandwidth_bps}, "tcp": False},
        "protocol": {"replication": {"copies": network.copies}, "reassign": network.reassign},
        "faults": {"churn": churn_of(network)},
        "runtime": {"threads": 1},
    }
    config["protocol"] |= finite(deadline=network.deadline_s)
    if network.lengths:
        for key, values in zip(("shard_work", "shard_size"), zip(*network.lengths)):
            config["task"][key] = {"type": "explicit", "values": values}
    if any(miner.leaves for miner in network.miners):
        config["protocol"]["notice_leave"] = network.notices_leave
    if network.whole_retries and network.way == "hub":
        config["protocol"]["whole_retries"] = True
    if network.message_s > 0:
        config["protocol"]["message_time"] = network.message_s
    if network.way == "dispatch":
        config["protocol"]["dispatch"] = {
            "chunk": network.chunk,
            "backups": network.backups,
            "steal": network.steals,
            "probe": network.probes,
            "per_core": network.per_core,
            "prefetch": network.prefetch,
            "queue": "shared" if network.shares_queue else "by_stake",
        }
        if network.plain_retries:
            config["protocol"]["dispatch"]["plain_retries"] = True
    if network.quorum < 1:
        config["protocol"]["quorum"] = network.quorum
    if network.way == "asynchronous":
        config["protocol"] |= {"mode": "asynchronous", "asynchronous": {"buffer": network.buffer}}
    if network.way == "tree":
        link = network.levels[0][0]
        options = finite(bandwidth=link.bandwidth_bps, latency=link.latency_s, wait=network.wait_s)
        config["exchange"] = {"type": "tree", "fan_in": network.fan_in, **options}
    if network.way == "ring":
        del config["allocation"]
        config["exchange"] = {"type": "all_reduce"}
        sizes = {"parameters": network.update_bytes, "number_size": 1}
        config["task"] = {"type": "timing", "step_work": network.shard_flop, **sizes}
    return config
