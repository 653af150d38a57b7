# SPDX-License-Identifier: Apache-2.0
"""Draws the cases of harm_bench.py. Each has its traits, a config and three sizes."""

import random
import re

from decisions_configs import changed, nodes_of, resized

SHIPPED = """dask quorum stake-mine validators work-stealing verification aggregators networks/bittensor-subnet graph
    asynchronous stake-mine-untrusted leaders star-scaling delegation horovod networks/gonka private-clinics task-log
    faulty-star yuma-cabal stake-mine-skewed quickstart hivemind incentives/validators regions stake-mine-training
    federated-digits networks/bittensor incentives/audits peers-72b weight-copier sparse-rows slow-miners
    data-centres-32b incentives/collusion hospitals-from-csv stake-mine-demo streaming-digits""".split()
ANY_SIZE = {"/task/placement": "iid", "/task/data/ignore": ["miner"], "/rounds": 3}
SMALLER = {"aggregators": {"/exchange/fan_in": 4, "/faults/churn/0/aggregators": [0], "/faults/churn/0/from": "20 s"},
           "quorum": {"/task/data/n_samples": 800}, "validators": {"/task/data/n_samples": 800, "/rounds": 8},
           "asynchronous": {"/rounds": 60}, "dask": {"/task/shards": 480, "/faults/churn/0/effect": "crash"},
           "networks/bittensor": {"/validators/0/behavior/miners": 256},
           "slow-miners": ANY_SIZE, "streaming-digits": ANY_SIZE}
FEW_ROWS = {"hospitals-from-csv": [3, 6, 12]}
SIZES = [[6, 12, 24], [8, 16, 32], [12, 24, 48]]


def scaled(value, factor):
    """Multiplies a number, a quantity such as "20 ms", a matrix or a distribution."""
    if isinstance(value, list):
        return [scaled(item, factor) for item in value]
    if isinstance(value, dict):
        keys = {"median", "mean", "minimum", "maximum", "value", "values"}
        return {key: scaled(item, factor) if key in keys else item for key, item in value.items()}
    if isinstance(value, str):
        return re.sub(r"^[\d.]+(e[+-]?\d+)?", lambda number: f"{float(number[0]) * factor:.6g}", value)
    return value * factor


def for_groups(config, section, key, value):
    return {f"/{section}/{index}/{key}": value(group) for index, group in enumerate(config.get(section, []))}


def variations(config, round_s, middle, pick):
    """Returns the changes that a user might make. Times follow the slowest size's round, and limits are generous."""
    def about(time_s, least_s=0):
        return float(f"{max(time_s, least_s):.2g}")

    protocol, miners, faults = config.get("protocol", {}), config["miners"], config.get("faults", {})
    deadline = {"/protocol/deadline": protocol.get("deadline") or about(round_s * pick([2, 4, 10]), 1)}
    retries = {"/protocol/reassign": pick([1, 3])} if pick([True, False]) else {}
    outage = {"type": "exponential", "up": about(round_s * middle * pick([1.5, 5]), 30),
              "down": about(round_s * pick([1, 4]), 2), "effect": pick(["crash", "crash", "leave"])}
    crashes = deadline | {"/faults/churn": faults.get("churn", []) + [outage]}
    validators = config.get("validators") or [{"name": "validators", "count": pick([4, 7])}]
    evaluation_s = about(round_s * pick([0.2, 1]) / middle)
    far = {"type": "lognormal", "median": "40 ms", "sigma": 0.6}
    cheats = {"name": "rogues", "count": max(1, nodes_of(config) // 6), "behavior": pick(["sign_flip", "free_rider"])}
    cheats |= {key: miners[0][key] for key in ("stake", "speed") if key in miners[0]}
    checks = {"/miners": miners if any("behavior" in group for group in miners) else miners + [cheats],
              "/protocol/verification": pick(["majority", "adaptive", {"type": "audit", "probability": 0.2}])}
    slowdown = pick([{"type": "share_of_rounds", "share": 0.05, "factor": 5}, {"type": "lognormal", "sigma": 0.4}])
    stragglers = for_groups(config, "miners", "slowdown", lambda _: slowdown)
    return {"crashes": crashes | retries, "stragglers": stragglers, "deadline": deadline | retries | stragglers,
            "heartbeats": crashes | {"/protocol/reassign": 3, "/protocol/deadline": about(round_s * pick([1, 3]), 30),
                                     "/protocol/dispatch/queue": pick(["shared", "guided"]),
                                     "/protocol/dispatch/heartbeat": True},
            "ratings": {"/validators": [group | {"evaluation_time": evaluation_s} for group in validators],
                        "/consensus/type": "yuma", "/incentives/reward": "consensus",
                        "/consensus/rating_deadline": about(evaluation_s * middle * pick([1.5, 1.5, 3, 10]), 1)},
            "votes": {"/validators": [{"latency": far} | group for group in validators] + [
                {"name": "absent", "count": 1, "behavior": pick(["silent", {"type": "late", "delay": "0.5 s"}])}],
                "/consensus": {"type": "quorum", "timeout": pick([1, 3, 10])}},
            "verification": checks, "reputation": checks | {"/protocol/reputation": {}},
            "slashing": deadline | stragglers | {"/incentives/slashing/downtime": 0.01,
                                                 "/incentives/slashing/jail_rounds": pick([0, 2])},
            "asynchronous": {"/protocol/mode": "asynchronous", "/protocol/asynchronous/buffer": 4, "/rounds": 40},
            "tree": {"/exchange": {"type": "tree", "fan_in": 4, "wait": about(round_s * 2, 1)}} | stragglers | {
                "/protocol/deadline": about(round_s * 8, 4)},
            "ring": {"/exchange": "all_reduce"},
            "privacy": {"/privacy": {"clip": 1} | pick([{"budget": 4}, {"noise_multiplier": 2}])},
            "message_time": {"/protocol/message_time": about(round_s / middle * pick([0.01, 0.1]))},
            "quorum": stragglers | {"/protocol/quorum": pick([0.8, 0.9])},
            "loss": deadline | {"/faults/loss/rate": 0.01, "/faults/loss/retransmit": {}}}


def with_variations(judge, config, calm, sizes, traits, wanted, chance):
    """Adds so many legal variations. `calm` is the config whose round decides their times."""
    ends = sizes[0], sizes[-1]
    round_s = max(judge.run(resized(calm, nodes), 1)[0]["round_s"] for nodes in ends)
    for trait in chance.sample(sorted(variations(config, round_s, sizes[1], chance.choice)), 16):
        if len(traits) > wanted or {trait, *traits} >= {"verification", "reputation"}:
            continue
        varied = changed(config, variations(config, round_s, sizes[1], chance.choice)[trait])
        if all(judge.program.is_legal(resized(varied, nodes)) for nodes in ends):
            config, traits = varied, [*traits, trait]
    return traits, config, sizes


def with_slower_miners(judge, config, sizes, factor):
    config = changed(config, for_groups(config, "miners", "speed",
                                        lambda group: scaled(group.get("speed", "1 Gflop/s"), factor)))
    if {"shard_time", "step_time"} & set(config["task"]):  # Such a time holds for the miners as they were.
        config["task"].setdefault("reference_speed", "1 Gflop/s")
    if "deadline" in config.get("protocol", {}):
        patient = changed(resized(config, sizes[0]), {"/faults": None, "/protocol/deadline": 1e6})
        config["protocol"]["deadline"] = float(f"{4 * judge.run(patient, 1)[0]['round_s']:.2g}")
    return config


def draw_shipped(judge, seed, number):
    chance = random.Random(f"harm/{seed}/{number}")
    name, pick = SHIPPED[number % len(SHIPPED)], chance.choice
    config = judge.program.shipped(name)
    config = changed(config, {"/seed": chance.randrange(1, 10_000), "/rounds": min(config["rounds"], 6),
                              "/game": None} | SMALLER.get(name, {}))
    for holder in config["task"], config["task"].get("placement"):
        if isinstance(holder, dict) and holder.get("shards", 0) > 480:
            holder["shards"] = 480
    sizes = FEW_ROWS.get(name) or pick(SIZES)
    wanted = pick([0, 1, 2, 2, 3, 3] if number < len(SHIPPED) else [1, 2, 3])
    pilot = judge.run(resized(config, sizes[1]), 1)[0]
    if wanted and pilot["round_s"] < 1 and name != "hospitals-from-csv":  # A toy model stands for a real one.
        config = with_slower_miners(judge, config, sizes, pilot["waits"]["compute_s"] / pilot["rounds"] / pick([2, 20]))
    calm = changed(config, {"/faults": None})
    if name == "asynchronous":  # Its own rounds do not tell how long a miner works.
        calm = changed(calm, {"/protocol": None, "/rounds": 3})
    return with_variations(judge, config, calm, sizes, [name], wanted, chance)


def draw_measured(judge, seed, number):
    """Each call of the workload needs some time, for example to open a file, before it computes its shards."""
    chance = random.Random(f"harm/measured/{seed}/{number}")
    pick = chance.choice
    shard_s = pick([0.001, 0.1, 2])
    calls = pick([0.5, 5, 20, 20])
    judge.program.write_costs(pick([200, 480]), calls * shard_s, shard_s, pick([8, 100_000]))
    speed = pick(["1 Gflop/s", {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.5}])
    config = {"seed": chance.randrange(1, 10_000), "rounds": pick([1, 3]), "task": {},
              "miners": [{"count": 12, "speed": speed}]}
    return with_variations(judge, config, config, pick(SIZES), [f"a call of {calls} shards"], pick([0, 1, 2]), chance)
