# SPDX-License-Identifier: Apache-2.0
"""Designs of any size, as changes of three bases. Each miner has the same work at all sizes."""

from collections.abc import Callable
from typing import Any

Config = dict[str, Any]
Change = Config | Callable[[int], Config]  # a function gets the number of miners


def merged(base: Config, change: Config) -> Config:
    """Objects are merged, and all other values are replaced."""
    both = {key for key, value in change.items() if isinstance(value, dict) and isinstance(base.get(key), dict)}
    return base | change | {key: merged(base[key], change[key]) for key in both}


def group(name: str, count: int, **more: Any) -> Config:
    stake = {"type": "lognormal", "median": 100, "sigma": 0.3}
    speed = {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.5}
    return {"name": name, "count": count, "stake": stake, "speed": speed, **more}


def base(miners: int, task: Config) -> Config:
    link = {"bandwidth": {"type": "uniform", "minimum": "20 Mbit/s", "maximum": "200 Mbit/s"}, "latency": "20 ms"}
    return {
        "seed": 1,
        "rounds": 5,
        "task": task,
        "miners": [group("miners", miners)],
        "network": {"type": "star", "link": link},
        "report": {"attack_baselines": False, "privacy_costs": False},
    }


def shards(miners: int) -> Config:
    return base(miners, {"type": "synthetic", "shards_per_miner": 4, "shard_size": "25 kB", "result_size": "10 kB"})


def timing(miners: int) -> Config:
    return base(miners, {"type": "timing", "parameters": 1_000_000, "step_time": "1 s"})


def learning(miners: int) -> Config:
    data = {"type": "make_classification", "n_samples": 5 * miners, "n_features": 8, "n_informative": 5}
    return base(miners, {"type": "learning", "data": data | {"test_share": 0.2}, "placement": "iid"})


def protocol(**fields: Any) -> Config:
    return {"protocol": fields}


def regions(count: int, **border: str) -> Config:
    entries = [{"name": f"r{index}", "share": 1 / count, **border} for index in range(count)]
    return {"network": {"type": "regions", "latency": "40 ms", "regions": entries}}


def graph(sharing: str) -> Config:
    nodes = [{"name": "core"}, *({"name": name, "share": 0.25} for name in "abcd")]
    pairs = [("core", "a"), ("core", "b"), ("a", "c"), ("b", "d")]
    links = [{"name": a + b, "from": a, "to": b, "latency": "5 ms", "sharing": sharing} for a, b in pairs]
    return {"network": {"type": "graph", "nodes": nodes, "links": links}}


def shared_sites(miners: int) -> Config:
    """A tree of sites with 500 miners each."""
    nodes = [{"name": f"s{site}"} for site in range(miners // 500)]
    links = [
        {"name": f"l{site}", "from": f"s{site // 4}", "to": f"s{site}", "latency": "3 ms", "sharing": "shared"}
        for site in range(1, len(nodes))
    ]
    return {"network": {"type": "graph", "nodes": nodes, "links": links}}


def skewed_stakes(miners: int) -> Config:
    """`guided` leaves most of these miners idle."""
    return {"miners": [group("miners", miners, stake={"type": "pareto", "minimum": 1, "alpha": 1.5})]}


def five_machines(cores: int) -> Config:
    """Grows the cores of five miners instead of the number of miners."""
    return {"miners": [group("miners", 5, cores=max(1, cores // 5))], "task": {"shards_per_miner": cores}}


def four_cores(miners: int) -> Config:
    return {"miners": [group("miners", miners, cores=4)]}


def churn(effect: str) -> Config:
    outages = {"type": "exponential", "up": "30 min", "down": "1 min", "effect": effect}
    return {"faults": {"churn": [outages]}} | protocol(deadline="60 s")


def frequent(effect: str) -> Config:
    """Each miner has an outage in most rounds."""
    return {"faults": {"churn": [{"type": "exponential", "up": "20 s", "down": "1 s", "effect": effect}]}}


def asynchronous(buffer: Callable[[int], int]) -> Change:
    """Each miner sends five updates on average."""
    return lambda miners: (
        {"rounds": 5 * miners // buffer(miners)}
        | protocol(mode="asynchronous", asynchronous={"buffer": buffer(miners)})
    )


def attackers(behavior: str) -> Change:
    return lambda miners: {
        "miners": [group("miners", miners - miners // 10), group("attackers", miners // 10, behavior=behavior)]
    }


def clients(**fields: str) -> Change:
    """Each miner is drawn once on average."""
    training = {"type": "federated_averaging", "clients_per_round": 100, **fields}
    return lambda miners: {"rounds": miners // 100, "task": {"training": training} | RARE_SCORES}


def validators(consensus: str | Config) -> Config:
    return {"validators": [{"name": "validators", "count": 16}], "consensus": consensus}


RARE_SCORES = {"evaluation": {"every": 10**9}}
UPLINKS = regions(4, uplink="1 Gbit/s", downlink="1 Gbit/s")
LOSS = {"faults": {"loss": {"rate": 0.001, "retransmit": {}}}} | protocol(deadline="60 s")
FIRST_MINUTE_CUT = {"faults": {"hub_outage": [{"from": 0, "until": 60}]}}
DISPATCH = protocol(dispatch={})
RING = {"exchange": "all_reduce"}
GOSSIP = {"exchange": {"type": "gossip", "size": 8}}
CENTRAL_DATA = {"task": {"placement": "coordinator"}}
YUMA = validators("yuma") | {"incentives": {"reward": "consensus"}}
EACH_UPDATE = asynchronous(lambda _: 1)
BUFFER_100 = asynchronous(lambda _: 100)
BUFFER_TENTH = asynchronous(lambda miners: miners // 10)
KEPT_PLANS = protocol(asynchronous={"reallocate_after": "10 %"})
DOWNTIME = {"incentives": {"slashing": {"downtime": 0.01}}}
AUDITED = protocol(verification="audit", reputation={})
DELEGATORS = [{"to": "miners", "commission": 0.1, "delegators": [{"count": 3, "stake": 10}]}]

LINEAR: dict[str, list[Change]] = {
    "star": [shards],
    "plain-fluids": [shards, {"network": {"tcp": False}}],
    "regions": [shards, regions(4)],
    "uplinks": [shards, UPLINKS],
    "uplinks-loss": [shards, UPLINKS, LOSS],
    "graph": [shards, graph("split_duplex")],
    "graph-shared": [shards, graph("shared")],
    "full-mesh": [shards, {"network": {"type": "full_mesh"}}],
    "tree": [timing, {"exchange": {"type": "tree", "fan_in": 32}}],
    "tree-regions": [
        timing,
        lambda miners: regions(miners // 100, uplink="1 Gbit/s", downlink="1 Gbit/s"),
        {"exchange": {"type": "tree", "aggregators": 1}},
    ],
    "all-gather": [timing, {"exchange": "all_gather"}],
    "ring": [timing, RING],
    "ring-regions": [timing, RING, UPLINKS],
    "ring-gather": [timing, {"exchange": {"type": "all_gather", "ring": True}}],
    "gossip": [timing, GOSSIP],
    "async": [shards, EACH_UPDATE],
    "async-buffer-100": [shards, BUFFER_100],
    "async-buffer-tenth": [shards, BUFFER_TENTH],
    "async-churn": [shards, BUFFER_100, churn("crash")],
    "async-majority-outage": [
        shards,
        BUFFER_TENTH,
        protocol(verification="majority", deadline="10 s", reassign=3),
        {"faults": {"hub_outage": [{"from": 2, "until": 30}]}},
    ],
    "async-uplinks": [shards, BUFFER_TENTH, UPLINKS],
    "async-leave-kept": [shards, BUFFER_100, churn("leave"), KEPT_PLANS],
    "async-reputation-kept": [shards, BUFFER_100, attackers("free_rider"), AUDITED, KEPT_PLANS],
    "async-speed-kept": [shards, BUFFER_100, {"allocation": {"type": "systematic", "speed": "measured"}}, KEPT_PLANS],
    "async-no-offence": [shards, BUFFER_100, protocol(deadline="1 h"), DOWNTIME],
    "async-yuma-epochs": [
        shards,
        BUFFER_100,
        YUMA,
        lambda miners: {"consensus": {"type": "yuma", "rounds_per_epoch": miners // 100}},
    ],
    "async-learn": [learning, BUFFER_100, CENTRAL_DATA, {"task": RARE_SCORES}],
    "dispatch": [shards, DISPATCH],
    "dispatch-backups": [shards, protocol(dispatch={"backups": 1})],
    "dispatch-per-core": [shards, four_cores, protocol(dispatch={"per_core": True})],
    "backups-many-cores": [shards, five_machines, protocol(dispatch={"queue": "shared", "backups": 4})],
    "dispatch-prefetch": [shards, protocol(dispatch={"prefetch": 2})],
    "dispatch-majority": [shards, DISPATCH, protocol(verification="majority")],
    "dispatch-churn": [shards, DISPATCH, churn("crash")],
    "dispatch-outage": [shards, protocol(dispatch={"heartbeat": True}, deadline="1 s", reassign=4), FIRST_MINUTE_CUT],
    "guided-heartbeats": [
        shards,
        skewed_stakes,
        protocol(dispatch={"queue": "guided", "heartbeat": True, "backups": 4, "prefetch": 1}, deadline="20 s"),
    ],
    "dispatch-uplinks": [shards, DISPATCH, UPLINKS],
    "message-time": [shards, protocol(message_time="0.1 ms")],
    "loss": [shards, LOSS],
    "churn": [shards, churn("crash")],
    "reassign": [shards, churn("crash"), protocol(reassign=2)],
    "reassign-uplinks": [shards, churn("crash"), protocol(reassign=2), UPLINKS],
    "over-provisioning": [shards, protocol(over_provisioning=0.1)],
    "replication": [shards, protocol(replication={"copies": 3})],
    "audit": [shards, attackers("free_rider"), protocol(verification="audit")],
    "majority": [shards, attackers("free_rider"), protocol(verification="majority")],
    "reputation": [shards, attackers("free_rider"), protocol(verification="adaptive", reputation={})],
    "votes": [shards, validators("quorum")],
    "leaders": [shards, validators({"type": "quorum", "timeout": "10 h", "leader": {}})],
    "yuma": [shards, YUMA],
    "compound": [shards, {"incentives": {"reward": "stake", "compound": True, "vesting_epochs": 3, "fee": {}}}],
    "delegation": [shards, {"incentives": {"delegation": DELEGATORS}}],
    "measured-speed": [shards, {"allocation": {"type": "webster", "speed": "measured"}}],
    "learn": [learning],
    "learn-100-clients": [learning, clients()],
    "learn-100-by-stake": [learning, clients(client_sampling="stake")],
    "learn-100-poisson": [learning, clients(client_sampling="poisson")],
    "learn-top-k": [learning, {"exchange": {"compression": [{"type": "top_k", "share": 0.25}], "error_feedback": 1}}],
    "learn-gossip": [learning, {"task": {"training": {"type": "federated_averaging"}}}, GOSSIP],
    "learn-quality-pay": [learning, {"incentives": {"reward": "work_times_quality"}}],
    "learn-shapley": [learning, {"incentives": {"reward": "contribution"}}],
    "learn-private": [learning, {"privacy": {"unit": "record", "clip": 1, "budget": 3, "delta": 1e-8}}],
    "learn-private-miners": [
        learning,
        {"task": {"training": {"type": "federated_averaging", "clients_per_round": "10 %"}}},
        {"task": {"training": {"client_sampling": "poisson"}}},
        {"privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 1, "noise_by": "coordinator", "delta": 1e-8}},
    ],
    "learn-secure": [learning, {"privacy": {"unit": "miner", "clip": 1, "secure_aggregation": {}}}],
    "learn-trimmed-mean": [learning, attackers("sign_flip"), {"aggregation": "trimmed_mean"}],
    "learn-geometric-median": [learning, attackers("sign_flip"), {"aggregation": "geometric_median"}],
    "learn-verified": [learning, attackers("sign_flip"), CENTRAL_DATA, protocol(verification="adaptive")],
}

# docs/reference/limits.md says why these grow faster.
QUADRATIC: dict[str, list[Change]] = {
    "graph-shared-sites": [shards, shared_sites],
    "ring-churn": [timing, RING, churn("leave")],
    "ring-loss": [timing, RING, LOSS],
    "learn-krum": [learning, attackers("sign_flip"), {"aggregation": "krum"}],
    "learn-bulyan": [learning, attackers("sign_flip"), {"aggregation": "bulyan"}],
    "async-scores": [learning, EACH_UPDATE],
    "async-leave": [shards, BUFFER_100, churn("leave")],
    "async-reputation": [shards, BUFFER_100, attackers("free_rider"), AUDITED],
    "async-slashing": [shards, BUFFER_100, churn("crash"), DOWNTIME],
    "async-yuma": [shards, BUFFER_100, YUMA],
}

# Only the rounds of these grow. A search that replays all earlier outages makes a run's time quadratic in its rounds.
FREQUENT_CUTS = {"type": "exponential", "up": "60 s", "down": "3 s"}
FREQUENT_FAULTS = {effect: frequent(effect) for effect in ("crash", "leave", "pause")} | {
    "hub": {"faults": {"hub_outage": [FREQUENT_CUTS]}},
    "partition": {"faults": {"partitions": [FREQUENT_CUTS | {"groups": ["miners"]}]}},
}
# The deadline is shorter than a round, so that its timers fire.
HEARTBEATS = protocol(dispatch={"queue": "guided", "heartbeat": True, "prefetch": 1}, deadline="3 s", reassign=4)
FAULT_TOLERANT: dict[str, list[Change]] = {
    "reassign": [protocol(reassign=2)],
    "async": [protocol(mode="asynchronous", asynchronous={"buffer": 10})],
    "probes": [protocol(dispatch={"probe": True}, reassign=4)],
    "heartbeats": [HEARTBEATS],
    "heartbeats-per-core": [HEARTBEATS, four_cores, protocol(dispatch={"per_core": True})],
    "heartbeats-majority": [HEARTBEATS, protocol(verification="majority", pieces=True)],
    "heartbeats-sums": [HEARTBEATS, protocol(accumulate=True)],
}
OFTEN_FAILING: dict[str, list[Change]] = {
    f"{name}-frequent-{kind}": [
        shards,
        {"task": {"shard_work": "2 Gflop"}},
        protocol(deadline="30 s"),
        faults,
        *changes,
    ]
    for name, changes in FAULT_TOLERANT.items()
    for kind, faults in FREQUENT_FAULTS.items()
}
ALL = LINEAR | QUADRATIC | OFTEN_FAILING


def design(name: str, miners: int) -> Config:
    config: Config = {}
    for change in ALL[name]:
        config = merged(config, change(miners) if callable(change) else change)
    return config
