#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that no standard design beats the decision of `stakemine scale` on a large network with something rare.

Each case is one network of 1,000 to 5,000 nodes. Most are balanced, but have a few slow machines, slow links or whales
in a table, rare crashes, rare stragglers, or a heavy tail of tasks. The others are mixed fleets. The rivals are made by
hand at each listed size: as written, equal work, work by speed, and three queues. Under crashes they get retries and a
fitted deadline. A case has two checks, and fails one only by more than two standard errors of replays on unused seeds:

  regret   the decision's time for equal useful work is at most 1.15 times that of the best rival
  promise  the replay is within the stated interval or 10 %, or the promise is not confirmed
"""

import argparse
import json
import math
import random
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from statistics import fmean, geometric_mean, stdev

from decisions_bench import case_numbers, cpu_s
from decisions_configs import changed, nodes_of, resized
from decisions_simulator import Simulator, call

# Each kind of network draws a second trait.
KINDS = {"slow": "- - tree stragglers", "crashes": "- - slow tree", "stragglers": "- - whales links",
         "links": "- - crashes", "whales": "- - tree tails", "tails": "- - stragglers", "fleet": "- - crashes",
         "tiers": "- - stragglers"}
CHECKS = ["regret", "promise"]
MAX_REGRET = 1.15
BY_SPEED = {"/allocation": {"type": "dhondt", "weighting": "nominal_speed"}}
RIVALS = {
    "as written": {}, "equal work": {"/allocation": {"weighting": "equal"}}, "work by speed": BY_SPEED,
    "backups": {"/protocol/dispatch": {"queue": "guided", "backups": 4}},
    "speed, prefetch": BY_SPEED | {"/protocol/dispatch": {"queue": "guided", "prefetch": 1}},
    "speed, prefetch, backups": BY_SPEED | {"/protocol/dispatch": {"queue": "guided", "prefetch": 1, "backups": 4}}}


@dataclass
class Verdict:
    failed: list[str] = field(default_factory=lambda: CHECKS)
    regret: float = 1
    cpu_s: float = 0
    text: str = "no decision"


def draw(kind, dice):
    """Returns traits, a config without settings, and sizes."""
    pick = dice.choice
    traits = [trait for trait in (kind, pick(KINDS[kind].split())) if trait != "-"]
    nodes, each, shard_s = pick([1000, 1500, 2000, 3000, 5000]), pick([4, 8, 20]), pick([3, 10, 30])
    events = pick([0.3, 1, 3])  # So many crashes or stragglers strike in a round of the largest size.
    task = {"type": "synthetic", "shards": each * nodes, "shard_time": shard_s,
                    "shard_size": pick(["2 kB", "100 kB"]), "result_size": pick(["10 kB", "100 kB"])}
    miners = [{"count": nodes}]
    config = {"seed": dice.randrange(1, 10_000), "rounds": pick([2, 3, 5]), "task": task, "miners": miners,
                      "network": {"hub": {"bandwidth": "10 Gbit/s"}, "link": {"latency": pick(["2 ms", "30 ms"])}}}
    for trait, key, usual, odd in (("slow", "speed", 1e9, pick([1e8, 3e8])), ("whales", "stake", 10, pick([40, 300])),
                                   ("links", "bandwidth", 1e8, pick([5e3, 2e4]))):
        if trait in traits:
            rows = dice.sample(range(nodes), pick([1, 2, 5]))
            miners[0][key] = {"type": "explicit", "values": [odd if row in rows else usual for row in range(nodes)]}
    if "tails" in traits:
        task["shard_time"] = {"type": "lognormal", "median": shard_s, "sigma": pick([0.7, 1])}
        miners[0]["speed"] = {"type": "lognormal", "median": 1e9, "sigma": pick([0.1, 0.3])}
    if kind in ("fleet", "tiers"):  # Stake does not match speed.
        fast = {"cores": pick([16, 32]), "speed": 2e9} if kind == "fleet" else {"speed": pick([4e9, 1e10])}
        stake = {"type": "lognormal", "median": 5, "sigma": pick([0.5, 1])}
        miners[:] = [{"count": nodes // 10, "stake": 50, "bandwidth": "1 Gbit/s"} | fast,
                     {"count": nodes - nodes // 10, "cores": 4 if kind == "fleet" else 1, "stake": stake,
                      "upload": pick(["10 Mbit/s", "50 Mbit/s"]), "download": "100 Mbit/s"}]
        task |= {"shards": pick([10, 20]) * nodes, "result_size": pick(["100 kB", "2 MB"])}
        config["network"]["hub"]["bandwidth"] = pick(["1 Gbit/s", "10 Gbit/s"])
    if "stragglers" in traits:
        slowdown = {"type": "share_of_rounds", "share": events / nodes, "factor": pick([4, 10])}
        config["miners"] = [{"slowdown": slowdown} | group for group in miners]
    if "crashes" in traits:
        round_s = each * shard_s
        churn = {"type": "exponential", "up": nodes * round_s / events, "down": pick([2, 10]) * round_s}
        config |= {"rounds": pick([3, 5, 8]), "faults": {"churn": [churn]},
                   "protocol": {"deadline": 40 * round_s, "reassign": pick([1, 2])}}
    if "tree" in traits:
        config["exchange"] = {"type": "tree", "aggregators": 10}
    return traits, config, pick([[nodes], [nodes // 5, nodes]])


def has_queue(config):
    return bool(config.get("protocol", {}).get("dispatch"))


def replay(simulator, config, seed, effort):
    """A design without a queue is cheap to simulate and suffers more from a rare event, so it gets more seeds."""
    config = changed(config, {"/seed": None, "/$schema": None})
    runs = simulator.simulate([config], seed, effort * (1 if has_queue(config) else 6))[0]
    return [{"time": run["virtual_time_s"] / run["rounds"],
             "cost": run["virtual_time_s"] / run["useful_flop"] / (1 - run["lost_share"]) ** 9} for run in runs]


def mean_and_noise(values):
    return fmean(values), 2 * stdev(values) / math.sqrt(len(values))


def rivals_at(simulator, config, nodes):
    """A written tree allows no queue, so those rivals use the hub."""
    rivals = {name: changed(resized(config, nodes), settings) for name, settings in RIVALS.items()}
    rivals = {
        name: changed(rival, {"/exchange": None}) if has_queue(rival) else rival for name, rival in rivals.items()
    }
    if "faults" in config:
        calm_s = replay(simulator, changed(rivals["work by speed"], {"/faults": None, "/rounds": 1}), 40_000, 1)[0]["time"]
        for name, rival in list(rivals.items())[1:]:
            limits = (
                {"/protocol/deadline": calm_s / 2, "/protocol/dispatch/heartbeat": True} if has_queue(rival) else {}
            )
            rivals[name] = changed(rival, {"/protocol/deadline": 2 * calm_s, "/protocol/reassign": 8} | limits)
    return {f"{name} at {nodes}": rival for name, rival in rivals.items()}


def best_rival(simulator, config, sizes):
    rivals = {name: rival for nodes in sizes for name, rival in rivals_at(simulator, config, nodes).items()}
    return min(rivals.items(), key=lambda entry: fmean(run["cost"] for run in replay(simulator, entry[1], 50_000, 2)))


def regret_of(decided, best):
    """Returns the logarithm of the regret, and twice its standard error. Equal seeds are paired."""
    (ours, our_noise), (theirs, their_noise) = (
        mean_and_noise([run["cost"] for run in runs]) for runs in (decided, best)
    )
    noise = math.hypot(our_noise / ours, their_noise / theirs)
    if len(decided) == len(best):
        noise = mean_and_noise([a["cost"] / ours - b["cost"] / theirs for a, b in zip(decided, best)])[1]
    return math.log(ours / theirs), noise


def judge(program, simulator, config, sizes, folder):
    """A miss that may be noise is measured again with more seeds."""
    (folder / "network.json").write_text(json.dumps(config))
    before = cpu_s()
    call(program, "scale", folder / "network.json", "--nodes", ",".join(map(str, sizes)), "--out", folder / "study",
         "--force")
    study_s = cpu_s() - before
    if not (folder / "study/decision.json").exists():
        return Verdict(cpu_s=study_s)
    design = json.loads((folder / "study/decision.json").read_text())
    findings = json.loads((folder / "study/findings.json").read_text())
    promise = next(finding["values"] for finding in findings if finding["topic"] == "decision" and "values" in finding)
    promised_s = promise["time_s"]
    low, high = min(promise["low"] or math.inf, 0.9 * promised_s), max(promise["high"] or 0, 1.1 * promised_s)
    name, rival = best_rival(simulator, config, sizes)
    (folder / "rival.json").write_text(json.dumps(rival))
    for effort in 4, 16:
        decided, best = (replay(simulator, config, 80_000, effort) for config in (design, rival))
        regret, regret_noise = regret_of(decided, best)
        time_s, time_noise = mean_and_noise([run["time"] for run in decided])
        excess = {"regret": (regret - math.log(MAX_REGRET), regret_noise),
                  "promise": (max(low - time_s, time_s - high) if promise["confirmed"] else -1, time_noise)}
        if not any(0 < value <= noise for value, noise in excess.values()):
            break
    text = (f"{nodes_of(design):4} nodes, {promised_s:.3g} s{'' if promise['confirmed'] else '?'} -> {time_s:.3g} s, "
            f"regret {math.exp(regret):.3g} against {name}")
    return Verdict([key for key, (value, noise) in excess.items() if value > noise], math.exp(regret), study_s, text)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=20, help="the number of networks")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the networks to score")
    parser.add_argument("--simulator", metavar="PROGRAM",
                        help="the program that runs the rivals and the replays (default: the scored one)")
    parser.add_argument("--cache", type=Path, default=Path(tempfile.gettempdir()) / "stakemine-decisions",
                        help="the folder in which the simulator's results stay")
    parser.add_argument("--keep", type=Path, help="a folder in which the networks, studies and rivals stay")
    options = parser.parse_args()
    simulator = Simulator(options.simulator or options.program, options.cache)
    verdicts = []
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases):
            folder = Path(options.keep or scratch) / str(number)
            folder.mkdir(parents=True, exist_ok=True)
            dice = random.Random(f"standard/{options.seed}/{number}")
            traits, config, sizes = draw([*KINDS][number % len(KINDS)], dice)
            try:
                verdict = judge(options.program, simulator, config, sizes, folder)
            except subprocess.SubprocessError as error:
                verdict = Verdict(text=f"failed: {getattr(error, 'stderr', None) or error}")
            verdicts.append(verdict)
            print(f"{number:2} {'+'.join(traits):18} {verdict.text}", *map(str.upper, verdict.failed), flush=True)
    regrets = [max(1, verdict.regret) for verdict in verdicts]
    print(f"regret: geometric mean {geometric_mean(regrets):.2f}, worst {max(regrets):.3g}")
    print(f"CPU: {sum(verdict.cpu_s for verdict in verdicts):.0f} s for the studies; {cpu_s():.0f} s in all")
    print(f"{sum(not verdict.failed for verdict in verdicts)} of {len(verdicts)} right;",
          ", ".join(f"{key} {sum(key not in verdict.failed for verdict in verdicts)}" for key in CHECKS))


if __name__ == "__main__":
    main()
