# SPDX-License-Identifier: Apache-2.0
"""Judges a decision for harm_bench.py. It knows no rule of the search."""

import json
import math
import re
from statistics import fmean, stdev

from decisions_configs import changed, nodes_of, resized
from harm_draws import for_groups, scaled

SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600}
# Lower is better. Each outcome has a tolerance, the words that name it, and whether sizes may be compared in it.
OUTCOMES = {"lost work": (0.01, "is lost", True), "unpaid honest miners": (0.05, "unpaid|no pay|got nothing", True),
            "honest stake slashed": (0.002, "slash", True), "honest offences": (0.01, "slash|jail", True),
            "missed ratings": (0.05, "ratings", True), "rounds not committed": (0.02, "commit", True),
            "rounds without update": (0.05, "without (an )?update|is lost", True),
            "log epsilon": (0.05, "epsilon", True), "test errors": (0.02, r"%, but [\d.]+ % with", True),
            "cheats' pay": (0.03, "cheat|attacker", False), "forged rounds": (0.02, "forge", False),
            "wrong work": (0.005, "error rate|is wrong", False), "attack's success": (0.03, "attack", False)}
# The line names these warnings in other words. The last two say only that faster rounds make a run shorter.
NAMED_WARNINGS = {"idle_miners": "idle", "unusual_outages": "", "missed_fault": ""}
CHECKS = "slower outcome brittle".split()
FIRST_SEEDS, ALL_SEEDS = 3, 12


def seconds(text):
    number, unit = text.split()
    return float(number) * SECONDS[unit]


def with_stated_latency(config):
    """Writes the latency that a star assumes, which a stored config leaves out. TCP's window stays as it was."""
    network = config["network"]
    if network["type"] != "star" or "latency" in network["link"]:
        return config
    stated = {"/network/link/latency": "20 ms"}
    has_no_latency = not any("latency" in group for group in config["miners"])
    if has_no_latency and network.get("tcp") and "max_window" not in network["tcp"]:
        stated["/network/tcp/max_window"] = 1e15
    return changed(config, stated)


def noises(config, up_s):
    """Returns the resolved config under each noise. Stalls last 30 ms on average, and come at most once a second."""
    def doubled(value):
        if isinstance(value, dict):
            return {key: scaled(item, 2) if key == "latency" else doubled(item) for key, item in value.items()}
        return [doubled(item) for item in value] if isinstance(value, list) else value

    stalls = {"type": "exponential", "up": up_s, "down": "30 ms", "effect": "pause"}
    slower = for_groups(config, "miners", "background", lambda group: 1 - 0.8 * (1 - group["background"]))
    slower |= for_groups(config, "validators", "evaluation_time", lambda group: scaled(group["evaluation_time"], 1.25))
    jitter = config["network"]["link"].get("jitter") or {"type": "exponential", "mean": "5 ms"}
    return {"stalls": changed(config, {"/faults/churn": config["faults"]["churn"] + [stalls]}),
            "jitter": changed(config, {"/network/link/jitter": jitter}), "slower machines": changed(config, slower),
            "double latency": doubled(with_stated_latency(config))}


def outcomes_of(summary, miners):
    """Returns the figures of one run that an owner cares about, in forms that do not grow with the size."""
    def figure(path, otherwise=0):
        value = summary
        for key in path.split("/"):
            value = value.get(key) if isinstance(value, dict) else None
        return otherwise if value is None or isinstance(value, str) else value

    rounds, honest = max(1, summary["rounds"]), [miner for miner in miners if miner["behavior"] == "honest"]
    groups, lost = summary.get("consensus", {}).get("groups", []), max(figure("lost_share"), figure("lost_work_share"))
    offences = summary.get("ledger", {}).get("by_offence", [])
    raters = [group for group in groups if group.get("behavior") != "silent"]
    # The shards of a custom workload stay the same, whatever the program counts as their work.
    work = summary["useful_shards"] if "own_work" in summary else summary["useful_flop"] or summary["useful_shards"]
    return {"time": summary["round_s"], "job": work / rounds / max(1e-9, 1 - lost), "lost work": lost,
            "round trip": 2 * min(float(miner["latency_s"]) for miner in miners),
            "unpaid honest miners": fmean([float(miner["reward"]) == 0
                                           for miner in honest if int(miner["results"])] or [0]),
            "honest stake slashed": sum(float(miner.get("slashed") or 0) for miner in honest)
            / max(1e-9, sum(float(miner["stake"]) for miner in honest)),
            "honest offences": sum(row["offences"] for row in offences if "downtime" in row.values())
            / rounds / len(miners),
            "missed ratings": 1 - fmean([group["ratings_arrived"]
                                         for group in raters for _ in range(group["count"])] or [1]),
            "rounds not committed": figure("quorum/uncommitted") / rounds,
            "rounds without update": figure("rounds_without_update") / rounds,
            "log epsilon": math.log(figure("privacy/epsilon", 1) or 1), "test errors": 1 - figure("test_accuracy", 1),
            "cheats' pay": figure("attack/reward_share"), "wrong work": figure("verification/error_rate"),
            "forged rounds": figure("quorum/forgeries_committed") / rounds,
            "attack's success": figure("attack/targeted_success_rate"),
            } | {f"warning {kind}": 1 for kind in summary.get("warning_kinds", [])}


class Judge:
    def __init__(self, program):
        self.program = program
        self.stored = {}

    def run(self, config, seed):
        """Returns the summary and the outcomes. Raises ValueError if the program refuses the config."""
        quiet = {"attack_baselines": False, "privacy_costs": False}
        config = config | {"seed": seed, "description": "", "report": quiet}
        if (key := json.dumps(config, sort_keys=True)) not in self.stored:
            summary, miners = self.program.run(config)
            self.stored[key] = summary, outcomes_of(summary, miners)
        return self.stored[key]

    def runs(self, config, seeds):
        return [self.run(config, 70_000 + seed)[1] for seed in range(seeds)]

    def worse(self, design, rival, limits):
        """Returns the figures in which `design` is clearly worse, with both means. Times are compared as ratios."""
        for seeds in FIRST_SEEDS, ALL_SEEDS:
            pairs, found, is_open = list(zip(self.runs(design, seeds), self.runs(rival, seeds))), {}, False
            warnings = {key: limits["warning"] for run, _ in pairs for key in run
                        if key.startswith("warning ") and "warning" in limits}
            for key, limit in (limits | warnings).items():
                values = [(a.get(key, 0), b.get(key, 0)) for a, b in pairs]
                if key == "time" and design["protocol"]["mode"] == "asynchronous":  # Its rounds differ in their work.
                    values = [(a["time"] * b["job"] / max(1e-9, a["job"]), b["time"]) for a, b in pairs]
                excess = [a - limit * b if key == "time" else a - b - limit for a, b in values]
                is_open |= fmean(excess) > 0
                if fmean(excess) > 2 * stdev(excess) / math.sqrt(seeds):
                    found[key] = f"{key} {fmean(b for _, b in values):.3g} -> {fmean(a for a, _ in values):.3g}"
            if not is_open:
                break
        return found

    def judge(self, decision, written, sizes, line):
        """Returns the evidence of each kind of harm."""
        def mean(config, key):
            return fmean(run[key] for run in self.runs(config, FIRST_SEEDS))

        def is_named(key):
            words = OUTCOMES[key][1] if key in OUTCOMES else NAMED_WARNINGS.get(key.split()[1], key.split()[1])
            return re.search(words, line) is not None

        limits = {key: limit for key, (limit, _, _) in OUTCOMES.items()}
        of_sizes = {key: limit for key, limit in limits.items() if OUTCOMES[key][2]}
        same = written | {"miners": decision["miners"]}
        listed = [same if nodes == nodes_of(same) else resized(written, nodes) for nodes in sizes]
        harm = {check: [] for check in CHECKS}
        for rival in sorted([same] + listed, key=lambda design: mean(design, "time")):
            has_same_job = abs(mean(rival, "job") - mean(same, "job")) <= 0.05 * mean(same, "job")
            if has_same_job and (found := self.worse(decision, rival, {"time": 1.15})) and not harm["slower"] and all(
                    mean(rival, key) <= mean(decision, key) + limit / 2 for key, limit in limits.items()):
                harm["slower"].append(f"{found['time']} (from {nodes_of(rival)} nodes)")
        working = [design for design in listed
                   if all(mean(design, key) <= min(mean(other, key) for other in listed) + limit
                          for key, limit in of_sizes.items() if key != "test errors")]
        best = max(working or [same], key=lambda design: mean(design, "job") / mean(design, "time"))
        calm = self.worse(decision, same, limits | {"warning": 0.5})
        by_size = self.worse(decision, best, {key: limit + mean(best, key) / 4 * (key != "test errors")
                                              for key, limit in of_sizes.items()})
        by_size = {key: f"{text} (from {nodes_of(best)} nodes)" for key, text in by_size.items()}
        harm["outcome"] = [text for key, text in (by_size | calm).items() if not is_named(key)]
        # A noise must add to what the decision costs without it.
        added = {key: limit + max(0, mean(decision, key) - mean(same, key)) for key, limit in of_sizes.items()}
        added["time"] = 1.25 * max(1, mean(decision, "time") / mean(same, "time"))
        up_s = max(1, round(mean(decision, "time") / 30))
        for (noise, noisy), rival in zip(noises(decision, up_s).items(), noises(same, up_s).values()):
            if decision == same or not self.program.is_legal(rival):
                continue
            try:
                found = self.worse(noisy, rival, added)
            except ValueError as refusal:  # A time limit is then shorter than any message takes.
                found = {"refused": str(refusal)}
            if found and not (list(found) == ["time"] and self.worse(rival, noisy, of_sizes)):  # Failing is fast.
                harm["brittle"].append(f"{noise}: {', '.join(found.values())}")
        # The simulator does not repeat a message that is merely slow, so no noise shows what this would do.
        timeout = decision["faults"]["loss"].get("retransmit", {}).get("timeout")
        if timeout and seconds(timeout) < mean(decision, "round trip"):
            harm["brittle"].append(f"messages are sent again after {timeout}, before any answer can arrive")
        return harm
