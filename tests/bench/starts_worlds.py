# SPDX-License-Identifier: Apache-2.0
"""Draws the worlds of starts_bench.py, and finds good designs for them by a random search."""

import itertools
import json
import math
import random
import re
import subprocess
import tempfile
from pathlib import Path

from decisions_configs import changed, nodes_of, resized
from decisions_simulator import total

# Each kind of world draws a second trait. "batch" is the task `timing` with strong scaling and without shards.
KINDS = {
    "plain": "- - mixed regions",
    "lognormal": "- mixed crashes regions",
    "listed": "- - mixed crashes",
    "weak": "- stragglers crashes regions",
    "batch": "mixed stragglers crashes regions",
    "sharded": "- mixed stragglers crashes regions",
    "stakes": "- - - regions",
    "ranks": "- - stragglers regions",
    "rare": "- - mixed",
    "cheats": "- - mixed",
}
EXCHANGES = {
    "hub": None,
    "all_reduce": "all_reduce",
    "all_to_all": {"type": "all_reduce", "all_to_all": True},
    "all_gather": "all_gather",
    "gather_ring": {"type": "all_gather", "ring": True},
}
# The first value is the default. A deadline is a multiple of a calm round, and shards are counted for each node.
CHOICES = {
    "rule": ["systematic", "dhondt", "dhondt", "largest_remainder", "webster", "adams"],
    "weighting": ["stake", "stake", "nominal_speed", "nominal_speed", "equal", "measured_speed"],
    "queue": [None, None, "by_stake", "shared", "guided"],
    "chunk": [1, 1, 2, 4, 8, 16],
    "factor": [3, 3, 1, 2],
    "prefetch": [0, 0, 1, 3],
    "backups": [0, 0, 1, 4],
    "steal": [True, True, False],
    "heartbeat": [False, True],
    "accumulate": [False, False, True],
    "exchange": ["hub", *EXCHANGES],
    "shards": [None, 4, 20],
    "deadline": [None, None, None, 0.2, 0.7, 1.5, 3, 30],
    "reassign": [0, 2, 6],
    "pieces": [False, False, True],
}
DEFAULTS = {key: values[0] for key, values in CHOICES.items()}


def draw_world(kind, pick):
    """Returns traits, a config without settings, and sizes."""
    traits = [trait for trait in (kind, pick(KINDS[kind].split())) if trait != "-"]
    sizes = pick([[4, 12, 36], [8, 16, 32], [6, 24], [16, 64]] if kind != "cheats" else [[12, 24], [12, 36]])
    task = {
        "type": "synthetic",
        "shards": pick([100, 160, 240]),
        "shard_time": pick([2, 10]),
        "shard_size": pick(["1 kB", "200 kB"]),
        "result_size": pick(["10 kB", "10 kB", "1 MB", "10 MB"]),
    }
    miners = [{"count": 12}]
    network = {
        "hub": {"bandwidth": pick(["1 Gbit/s", "10 Gbit/s"])},
        "link": {"bandwidth": pick(["100 Mbit/s", "1 Gbit/s"]), "latency": pick(["1 ms", "30 ms"])},
    }
    config = {"rounds": pick([2, 3, 5]), "task": task, "miners": miners, "network": network}
    if kind == "lognormal":
        task["shard_time"] = {"type": "lognormal", "median": task["shard_time"], "sigma": pick([0.5, 1, 1.5])}
    if kind == "listed":
        lengths = [task["shard_time"]] * task["shards"]
        for _ in range(pick([2, 3, 6])):
            lengths[pick(range(len(lengths)))] = task["shard_time"] * pick([5, 10, 20])
        task["shard_time"] = {"type": "explicit", "values": lengths}
    if kind in ("weak", "batch", "sharded"):
        more = {"weak": {"scaling": "weak", "step_time": pick([0.1, 2, 20])}, "sharded": {"shards": task["shards"]}}
        config["task"] = {
            "type": "timing",
            "parameters": pick(["1M", "10M", "50M"]),
            "scaling": "strong",
            "step_time": pick([200, 1000]),
        } | more.get(kind, {})
    if kind == "stakes":
        task["shards"] = sizes[-1] * pick([1, 2, 4])
        miners[0]["stake"] = pick([100, 100, {"type": "lognormal", "median": 100, "sigma": 1}])
        miners.append({"count": pick([1, 3]), "stake": pick([1, 3]), "speed": pick(["20 Mflop/s", "100 Mflop/s"])})
    if kind == "ranks":
        miners[0]["speed"] = {"type": "zipf", "maximum": "10 Gflop/s", "exponent": pick([0.5, 1, 1.5])}
        task["reference_speed"] = "1 Gflop/s"  # The median miner of a large network is far slower.
    if kind == "rare" and pick([True, False]):
        miners[0]["slowdown"] = {"type": "share_of_rounds", "share": pick([0.0005, 0.002]), "factor": pick([30, 100])}
    elif kind == "rare" or "crashes" in traits:
        rounds = pick([15, 50]) if kind == "rare" else pick([1.5, 5])  # About so many lie between two crashes.
        up = rounds * job_flop(config, 16) / 1e9
        config["faults"] = {"churn": [{"type": "exponential", "up": up, "down": pick([30, 120])}]}
    if kind == "cheats":
        stake = {"type": "lognormal", "median": 10, "sigma": pick([0.3, 0.7, 1])}
        miners[:] = [
            {"count": 11, "stake": stake},
            {"count": 1, "stake": pick([1, stake]), "behavior": pick(["sign_flip", "free_rider"])},
        ]
        config |= {"protocol": {"verification": "majority"}, "task": task | {"shards": pick([72, 120])}}
    if "mixed" in traits:
        miners.append({"count": pick([4, 12]), "speed": pick(["250 Mflop/s", "4 Gflop/s"])})
    if "stragglers" in traits:
        slowdown = pick([{"type": "share_of_rounds", "share": 0.05, "factor": 5}, {"type": "lognormal", "sigma": 0.4}])
        config["miners"] = [{"slowdown": slowdown} | group for group in miners]
    if "regions" in traits:
        far = {"name": "far", "share": 0.5, "uplink": pick(["20 Mbit/s", "100 Mbit/s"])}
        network |= {"type": "regions", "regions": [{"name": "near", "share": 0.5}, far], "latency": "60 ms"}
    return traits, config, sizes


def job_flop(config, nodes, mean_flop=None):
    """The work of one round. Until a run has measured their mean, unequal shards count as 10 Gflop each."""
    task = config["task"]
    if task["type"] == "timing":
        return task["step_time"] * 1e9 * (nodes if task["scaling"] == "weak" else 1)
    return task["shards"] * (mean_flop or 1e9 * (10 if isinstance(task["shard_time"], dict) else task["shard_time"]))


def has_single_chunks(config):
    dispatch = config.get("protocol", {}).get("dispatch")
    return dispatch is not None and dispatch.get("queue") != "guided" and dispatch.get("chunk", 1) == 1


def lacks_retries(config):
    protocol, is_direct = config.get("protocol", {}), "all_" in json.dumps(config.get("exchange"))
    return "deadline" in protocol and "shards" in config["task"] and not (protocol.get("reassign") or is_direct)


def allows(start, rival):
    if has_single_chunks(start) and (not has_single_chunks(rival) or rival["protocol"].get("accumulate")):
        return False
    adds_deadline = "deadline" in rival.get("protocol", {}) and "deadline" not in start.get("protocol", {})
    if adds_deadline and not rival["protocol"].get("reassign"):
        return False  # It would drop work, as a quorum does.
    return lacks_retries(start) or not lacks_retries(rival)


class World:
    """Holds machines and a job, and measures designs for them."""

    def __init__(self, simulator, seed, number):
        self.simulator, self.measured = simulator, {}
        self.random = random.Random(f"starts/{seed}/{number}")
        self.traits, self.config, self.sizes = draw_world([*KINDS][number % len(KINDS)], self.random.choice)
        self.all_sizes = sorted(self.sizes + [round(math.sqrt(a * b)) for a, b in itertools.pairwise(self.sizes)])
        self.effort = 4 if "rare" in self.traits else 1
        even = {"type": "dhondt", "weighting": "nominal_speed"} if "shards" in self.config["task"] else None
        calm = [changed(resized(self.config, n), {"/allocation": even, "/faults": None}) for n in self.all_sizes]
        self.calm_s = {
            nodes: sorted(run["time"] for run in runs)[2]
            for nodes, runs in zip(self.all_sizes, self.measure(calm, 40_000, 5, 1), strict=True)
        }

    def draw_choices(self):
        return {key: self.random.choice(values) for key, values in (CHOICES | {"nodes": self.all_sizes}).items()}

    def design(self, choices):
        """Returns the config for these choices, without those that make no sense together."""
        nodes, task, crashes = choices["nodes"], self.config["task"], "faults" in self.config
        shards = task.get("shards") or (task["scaling"] == "strong" and (choices["shards"] or 0) * nodes)
        exchange = choices["exchange"] if task["type"] == "timing" else "hub"
        single = choices["queue"] in ("by_stake", "shared") and choices["chunk"] == 1
        sums = choices["accumulate"] or (choices["queue"] and exchange != "hub")  # A queue in a ring needs them.
        sums = bool(shards and sums) and not (crashes or single or "gather" in exchange)
        factor, settings = choices["deadline"] or (10 if crashes else None), {"/exchange": EXCHANGES[exchange]}
        if factor:
            settings["/protocol/deadline"] = float(f"{factor * self.calm_s[nodes]:.2g}")
        if shards:
            settings |= {
                "/task/shards": shards,
                "/protocol/accumulate": sums or None,
                "/allocation": {"type": choices["rule"], "weighting": choices["weighting"]},
            }
        if shards and factor and (exchange in ("hub", "all_gather") or sums):
            settings["/protocol/reassign"] = choices["reassign"]
        if shards and "cheats" in self.traits:
            settings["/protocol/pieces"] = choices["pieces"] or None
        if shards and choices["queue"] and (exchange == "hub" or sums):
            keys = {"guided": ["factor"], "shared": ["chunk"], "by_stake": ["chunk", "steal"]}[choices["queue"]]
            keys += ["prefetch", "backups"] + ["heartbeat"] * bool(factor)
            settings["/protocol/dispatch"] = {"queue": choices["queue"]} | {
                key: choices[key] for key in keys if choices[key] != DEFAULTS[key]
            }
        return changed(resized(self.config, nodes), settings)

    def legal(self, many_choices):
        """Returns (choices, config) for those that the program accepts."""
        designs = [(choices, self.design(choices)) for choices in many_choices]
        with tempfile.TemporaryDirectory() as folder:
            files = [Path(folder, f"{i}.json") for i in range(len(designs))]
            for file, (_, config) in zip(files, designs, strict=True):
                file.write_text(json.dumps(config))
            words = [self.simulator.program, "validate", *files]
            said = subprocess.run(words, capture_output=True, text=True, check=False, timeout=300)
        return [designs[int(i)] for i in re.findall(r"(\d+)\.json: valid", said.stdout)]

    def draw_starts(self):
        """A user writes only some of the settings."""
        base = DEFAULTS | {"nodes": self.sizes[-1]}
        drawn = [
            base
            | {
                key: value
                for key, value in self.draw_choices().items()
                if key not in ("nodes", "shards") and self.random.random() < 0.8
            }
            for _ in range(30)
        ]
        return list({json.dumps(design[1]): design for design in self.legal([base] + drawn)}.values())[:3]

    def measure(self, configs, seed, seeds, rounds):
        """Returns for each config and seed the means of a round: time, and assigned, useful and lost flop."""
        configs = [changed(config, {"/seed": None, "/$schema": None, "/rounds": rounds}) for config in configs]
        keys = [json.dumps([config, seed, seeds], sort_keys=True) for config in configs]
        new = {key: config for key, config in zip(keys, configs, strict=True) if key not in self.measured}
        figures = ["virtual_time_s", "useful_flop", "lost_share"]
        figures += ["lengths/mean_flop"] * (self.traits[0] in ("lognormal", "listed"))
        results = self.simulator.simulate(list(new.values()), seed, seeds, figures) if new else []
        for key, runs in zip(new, results, strict=True):
            self.measured[key] = []
            for run in runs:
                work = job_flop(self.config, nodes_of(new[key]), run.get("lengths/mean_flop"))
                time, useful = run["virtual_time_s"] / rounds, run["useful_flop"] / rounds
                lost = work * run["lost_share"] if "cheats" in self.traits else work - useful
                self.measured[key].append({"time": time, "work": work, "useful": useful, "lost": lost})
        return [self.measured[key] for key in keys]

    def search(self, starts):
        """Returns configs, the best first: random designs, then random changes of the best that a start allows."""
        field = [choices | {"nodes": nodes} for choices, _ in starts for nodes in self.all_sizes]
        field, found = field + [self.draw_choices() for _ in range(30)], {}
        for _ in range(4):
            designs = self.legal(field)
            results = self.measure([config for _, config in designs], 50_000, 2, 3 * self.effort)
            for (choices, config), runs in zip(designs, results, strict=True):
                found[json.dumps(config)] = cost(runs), choices, config
            ranked, field = sorted(found.values(), key=lambda entry: entry[0]), []
            for _, start in starts:
                parents = [choices for _, choices, config in ranked if allows(start, config)][:3]
                for _ in range(10):
                    genes = self.random.sample(sorted(self.draw_choices().items()), self.random.choice([2, 3, 5]))
                    field.append(self.random.choice(parents) | dict(genes))
        return [config for _, _, config in ranked]

    def best_rival(self, start, decisions, ranked):
        """Returns the best design of the pool that the contract allows from this start, or None."""
        field = [design for design in decisions if allows(start, design)] + [
            design for design in ranked if allows(start, design)
        ][:6]
        costs = list(map(cost, self.measure(field, 60_000, 6 * self.effort, 8)))
        for value, rival in sorted(zip(costs, field, strict=True), key=lambda pair: pair[0]):
            deadline = rival.get("protocol", {}).get("deadline")
            if deadline and rival not in decisions:
                tighter = changed(rival, {"/protocol/deadline": 0.8 * deadline})
                if cost(self.measure([tighter], 60_000, 6 * self.effort, 8)[0]) > 1.1 * value:
                    continue
            pair = [rival, resized(start, nodes_of(rival))]
            after, before = map(wrong_share, self.measure(pair, 70_000, 80, 2)) if "cheats" in self.traits else (0, 0)
            if after <= before + 0.002:
                return rival
        return None


def cost(runs):
    return total(runs, "time") / total(runs, "work") / max(1e-3, total(runs, "useful") / total(runs, "work")) ** 10


def lost_share(runs):
    return total(runs, "lost") / total(runs, "work")


def wrong_share(runs):
    delivered = total(runs, "work") - total(runs, "lost")
    return 1 - total(runs, "useful") / delivered if delivered > 0 else 1
