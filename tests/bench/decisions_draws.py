# SPDX-License-Identifier: Apache-2.0
"""Draws the small networks of decisions_bench.py. Any change here makes new scores incomparable with older ones."""

import json
import random
from dataclasses import dataclass, field

KINDS = "equal mixed skewed large messages crashes stragglers regions weak training".split()
# Each further kind has a list of the second traits that it may get. None stands for no second trait.
FURTHER_KINDS = {
    "graph": [None, "mixed", "stragglers", "crashes", "tcp"],
    "ring": [None, "mixed", "stragglers", "tcp"],
    "tcp": [None, "mixed", "stragglers", "loss"],
    "loss": [None, "mixed", "stragglers", "skewed"],
    "majority": [None, "mixed", "stragglers", "skewed"],
    "table": [None, "stragglers", "crashes", "messages"],
}


@dataclass
class Case:
    traits: set
    config: dict
    sizes: list
    target: float | None = None
    files: dict = field(default_factory=dict)

    def write(self, folder):
        """Writes the config and its data files, and returns the path of the config."""
        for name, text in (self.files | {"network.json": json.dumps(self.config)}).items():
            (folder / name).write_text(text)
        return folder / "network.json"


def draw_original(seed, number):
    """Returns a Case. Most networks have a second trait, which is often crashes."""
    pick = random.Random(f"{seed}/{number}").choice
    traits = {KINDS[number % len(KINDS)]}
    traits |= {pick(["equal", "mixed", "stragglers"] if "training" in traits else KINDS[:-1] + ["crashes"] * 3)}
    speed = 1e-4 if "training" in traits else 1
    miners = [{"count": 12, "speed": f"{speed} Gflop/s"}]
    task = {"type": "synthetic", "shards": pick([300, 500, 800]), "shard_work": pick(["1 Gflop", "4 Gflop"]),
            "shard_size": pick(["1 kB", "100 kB"]),
            "result_size": pick(["20 MB", "80 MB"] if "large" in traits else ["10 kB", "500 kB", "3 MB"])}
    network = {"hub": {"bandwidth": pick(["200 Mbit/s", "1 Gbit/s"])},
               "link": {"bandwidth": pick(["100 Mbit/s", "1 Gbit/s"]), "latency": pick(["2 ms", "30 ms"])}}
    config = {"seed": pick(range(1, 100)), "rounds": 3, "task": task, "miners": miners, "network": network,
              "protocol": {}}
    if "mixed" in traits:
        miners.append({"count": pick([4, 12]), "speed": f"{speed * pick([0.25, 3, 10]):g} Gflop/s"})
    for group in miners:
        if "skewed" in traits:
            group["stake"] = {"type": "pareto", "minimum": 1, "alpha": pick([1.5, 2.5])}
            group["speed"] = pick([group["speed"], {"type": "by_stake", "value": group["speed"], "sigma": 0.3}])
        if "stragglers" in traits:
            group["slowdown"] = pick([{"type": "share_of_rounds", "share": 0.05, "factor": 5},
                                      {"type": "lognormal", "sigma": 0.4}])
    if "messages" in traits:
        config["protocol"]["message_time"] = pick(["10 ms", "50 ms", "300 ms"])
    if "crashes" in traits:
        config["faults"] = {"churn": [{"type": "exponential", "up": pick(["20 min", "1 h", "4 h"]),
                                       "down": pick(["30 s", "2 min"])}]}
        config["protocol"] |= {"deadline": pick(["150 s", "600 s"]), "reassign": pick([0, 2])}
    if "regions" in traits:
        far = {"name": "far", "share": 0.5, "uplink": pick(["20 Mbit/s", "200 Mbit/s"])}
        network |= {"type": "regions", "regions": [{"name": "near", "share": 0.5}, far], "latency": "80 ms"}
    if "weak" in traits:
        task["shards_per_miner"] = task.pop("shards") // 50
    if "training" not in traits:
        return Case(traits, config, pick([[8, 24, 72], [4, 16, 64], [12, 48]]))
    data = {"type": "make_classification", "n_samples": 720, "n_informative": 8, "n_redundant": 10, "n_classes": 3,
            "class_sep": 2, "standardize": True, "random_state": 1, "split_random_state": 1}
    training = {"type": "federated_averaging", "learning_rate": pick([0.03, 0.06]), "batch_size": 5}
    config |= {"rounds": pick([10, 40]), "task": {"type": "learning", "data": data, "training": training}}
    network["link"]["bandwidth"] = pick(["100 kbit/s", "10 Mbit/s"])
    return Case(traits, config, [4, 12, 36], target=0.85)


def add_graph(case, pick):
    """Places the miners at two sites, which share a backbone."""
    def link(name, start, end, bandwidths):
        return {"name": name, "from": start, "to": end, "bandwidth": pick(bandwidths), "latency": "10 ms"}

    nodes = [{"name": "centre"}, {"name": "router"}, {"name": "city", "share": 0.5}, {"name": "valley", "share": 0.5}]
    links = [link("backbone", "centre", "router", ["100 Mbit/s", "1 Gbit/s"]),
             link("fibre", "router", "city", ["200 Mbit/s", "1 Gbit/s"]),
             link("radio", pick(["router", "city"]), "valley", ["5 Mbit/s", "40 Mbit/s"])]
    case.config["network"] |= {"type": "graph", "nodes": nodes, "links": links}


def add_ring(case, pick):
    """Trains a model whose updates travel around a ring, or through a hub that a ring could replace."""
    case.config["task"] = {"type": "timing", "parameters": pick(["2M", "10M", "50M"]), "scaling": "strong",
                           "step_time": pick(["20 s", "120 s"])}
    case.config["exchange"] = pick([{"type": "all_reduce"}, {"type": "all_gather", "ring": True}, {"type": "hub"}])


def add_tcp(case, pick):
    """Adds TCP on long paths, where its window and its slow start matter."""
    case.config["network"]["tcp"] = {"max_window": pick(["64 kB", "256 kB", "3 MB"])}
    case.config["network"]["link"]["latency"] = pick(["50 ms", "150 ms"])


def add_loss(case, pick):
    retransmit = pick([{}, {}, {"retransmit": {"timeout": "10 s"}}])
    case.config["faults"] = {"loss": {"rate": pick([0.005, 0.02, 0.05])} | retransmit}
    case.config["protocol"] |= {"deadline": pick(["150 s", "600 s"]), "reassign": pick([0, 2])}


def add_majority(case, pick):
    case.config["protocol"]["verification"] = {"type": "majority"}
    case.config["miners"].append({"count": pick([1, 2]), "speed": "1 Gflop/s", "behavior": "sign_flip"})


def add_table(case, pick):
    """Reads the miners from a table. Each seed draws its own rows, as `scale` would do without "shuffle"."""
    rows = [f"node{i},{pick([1, 2, 3, 5])},{pick([0.5, 1, 1, 2])} Gflop/s,{pick([50, 100, 1000])} Mbit/s\n"
            for i in range(48)]
    case.files["fleet.csv"] = "name,stake,speed,bandwidth\n" + "".join(rows)
    table = {"path": "fleet.csv", "stake": "stake", "speed": "speed", "bandwidth": "bandwidth"}
    case.config["miners"] = [{"count": 12, "shuffle": True, "table": table}]


def add_mixed(case, pick):
    case.config["miners"].append({"count": pick([4, 12]), "speed": f"{pick([0.25, 3, 10])} Gflop/s"})


def add_skewed(case, pick):
    stake = {"type": "pareto", "minimum": 1, "alpha": pick([1.5, 2.5])}
    for group in case.config["miners"]:
        group["stake"] = stake


def add_stragglers(case, pick):
    slowdown = pick([{"type": "share_of_rounds", "share": 0.05, "factor": 5}, {"type": "lognormal", "sigma": 0.4}])
    for group in case.config["miners"]:
        group["slowdown"] = slowdown


def add_crashes(case, pick):
    case.config["faults"] = {"churn": [{"type": "exponential", "up": pick(["20 min", "1 h"]), "down": "30 s"}]}
    case.config["protocol"] |= {"deadline": pick(["150 s", "600 s"]), "reassign": pick([0, 2])}


def add_messages(case, pick):
    case.config["protocol"]["message_time"] = pick(["50 ms", "300 ms"])


TRAITS = {"graph": add_graph, "ring": add_ring, "tcp": add_tcp, "loss": add_loss, "majority": add_majority,
          "table": add_table, "mixed": add_mixed, "skewed": add_skewed, "stragglers": add_stragglers,
          "crashes": add_crashes, "messages": add_messages}


def draw_further(seed, number):
    """Returns a Case of a kind that the original draws lack."""
    pick = random.Random(f"further/{seed}/{number}").choice
    kind = list(FURTHER_KINDS)[number % len(FURTHER_KINDS)]
    traits = [trait for trait in (kind, pick(FURTHER_KINDS[kind])) if trait]
    task = {"type": "synthetic", "shards": pick([150, 250]), "shard_work": pick(["1 Gflop", "2 Gflop"]),
            "shard_size": pick(["1 kB", "100 kB"]),
            "result_size": pick(["3 MB", "10 MB"] if "tcp" in traits else ["10 kB", "500 kB", "5 MB"])}
    network = {"hub": {"bandwidth": pick(["200 Mbit/s", "1 Gbit/s"])},
               "link": {"bandwidth": pick(["100 Mbit/s", "1 Gbit/s"]), "latency": pick(["2 ms", "30 ms"])}}
    config = {"seed": pick(range(1, 100)), "rounds": 3, "task": task, "network": network, "protocol": {},
              "miners": [{"count": 12, "speed": "1 Gflop/s"}]}
    case = Case(set(traits), config, pick([[6, 24], [8, 32], [9, 18, 36]]))
    for trait in traits:
        TRAITS[trait](case, pick)
    return case


DRAWS = {"original": draw_original, "further": draw_further}
