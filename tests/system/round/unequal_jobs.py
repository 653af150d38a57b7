# SPDX-License-Identifier: Apache-2.0
"""A job for any list of stakes, and the designs and troubles with which tests and a benchmark run it."""

import random
from collections.abc import Callable
from itertools import accumulate
from typing import NamedTuple

IDEAL_S = 50
PIECES = {"pieces": True}
GUIDED = {"dispatch": {"queue": "guided", "backups": 8}}
MAJORITY = {"verification": "majority"} | PIECES
RETRIES = {"deadline": 60, "reassign": 4}


class Design(NamedTuple):
    """The marked miners have the outage, the behaviour and the pace. Miners are numbered by falling stake."""

    protocol: dict
    is_marked: Callable[[int], bool] = lambda miner: miner == 0
    outage: dict | None = None
    behavior: str = "honest"
    pace: float = 1
    sigma: float = 0  # by which speeds scatter around the stakes


DESIGNS = {
    "majority": Design(MAJORITY),
    "the largest miner is dead": Design(RETRIES, outage={}),
    "guided, majority": Design(GUIDED | MAJORITY),
    "guided, sigma 1": Design(GUIDED, sigma=1),
    "guided, the largest miner is slow": Design(GUIDED, pace=0.1),
    "guided, the largest miner is dead": Design(GUIDED | RETRIES, outage={}),
    "guided, all but one join late": Design(GUIDED, lambda miner: miner != 2, {"effect": "leave", "until": 1}),
    "guided, half leave": Design(
        GUIDED | {"deadline": 25, "reassign": 4}, lambda miner: miner % 2 == 1, {"effect": "leave", "from": 10}
    ),
}


def skewed_stakes(count):
    draw = random.Random(1)
    return sorted((draw.lognormvariate(0, 2) for _ in range(count)), reverse=True)


def job(stakes, design, shards=100_000, seed=1):
    """Returns a config whose round takes IDEAL_S if all machines are always busy."""
    draw = random.Random(seed)
    paces = [design.pace if design.is_marked(miner) else 1 for miner in range(len(stakes))]
    speeds = [stake * pace * draw.lognormvariate(0, design.sigma) for stake, pace in zip(stakes, paces, strict=True)]
    token, flops = sum(stakes) / 1e6, 1e9 * shards / IDEAL_S / sum(speeds)

    def group(name):
        members = [miner for miner in range(len(stakes)) if design.is_marked(miner) == (name == "marked")]
        return {
            "name": name,
            "stake": {"type": "explicit", "values": [max(1e-4, round(stakes[miner] / token, 6)) for miner in members]},
            "speed": {"type": "explicit", "values": [max(shards / 500, speeds[miner] * flops) for miner in members]},
        }

    return {
        "seed": seed,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": shards, "shard_work": 1e9, "shard_size": 0, "result_size": "10 kB"},
        "miners": [group("marked") | {"behavior": design.behavior}, group("others")],
        "allocation": "dhondt",
        "network": {"hub": {"bandwidth": max(1e9, 1e4 * shards)}, "link": {"bandwidth": 1e8, "latency": "20 ms"}},
        "faults": {}
        if design.outage is None
        else {"churn": [{"type": "window", "groups": ["marked"]} | design.outage]},
        "protocol": design.protocol,
    }


def colluders(stakes):
    """Yields the name of each attack, the stakes, and the set of the miners that collude."""
    total = sum(stakes)
    yield "the two largest", stakes, {0, 1}
    above = [0, *accumulate(stakes)]
    yield "a class of sizes", stakes, {miner for miner in range(len(stakes)) if 0.7 <= above[miner] / total < 0.9}
    yield "300 Sybils", stakes + [total / 1200] * 300, set(range(len(stakes), len(stakes) + 300))


def wrong_share_by_stake(stakes, cheats):
    """The chance that two of three independent draws by stake are cheats."""
    share = sum(stakes[miner] for miner in cheats) / sum(stakes)
    return 3 * share**2 - 2 * share**3


class Training(NamedTuple):
    model_bytes: float
    hub_bps: float
    design: Design
    exchange: str = "hub"


SUMS = {"accumulate": True}
TRAININGS = {
    "200 MB, exact speeds": Training(2e8, 1e11, Design({})),
    "200 MB, majority, accumulate": Training(
        2e8, 1e11, Design(MAJORITY | SUMS, lambda miner: miner % 10 == 2, behavior="sign_flip")
    ),
    "2 GB, guided, accumulate, ring": Training(2e9, 1e10, Design(GUIDED | SUMS, sigma=0.5), "all_reduce"),
}


def training_job(stakes, training, shards=20_000, seed=1):
    """Returns two rounds of training a model, whose computing ideally takes 2 * IDEAL_S."""
    return job(stakes, training.design, shards, seed) | {
        "rounds": 2,
        "task": {
            "type": "timing",
            "parameters": int(training.model_bytes / 2),
            "number_size": 2,
            "step_work": 2e9 * shards,
            "shards": shards,
        },
        "network": {"hub": {"bandwidth": training.hub_bps}, "link": {"bandwidth": 1e9, "latency": "20 ms"}},
        "exchange": training.exchange,
    }
