# SPDX-License-Identifier: Apache-2.0
"""Compares random studies with plain runs of every cell, and advised repairs with a wide grid of deviations.

STAKEMINE_STUDIES and STAKEMINE_GAMES are the numbers of cases.
"""

import sys
from pathlib import Path
import functools
import itertools
import json
import os
import random
import statistics
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

VOTES = {"validators": [{"count": 4, "latency": "100 ms"}], "consensus": {"type": "quorum", "attempts": 1}}


def draw_question(draw):
    speed = {"type": "lognormal", "median": 1e9, "sigma": draw.uniform(0.1, 0.8)}
    network = {
        "seed": draw.randrange(1000),
        "rounds": 8,
        "task": {"type": "synthetic", "shard_work": 1e9, "shards_per_miner": 1},
        "miners": [{"count": draw.randint(8, 24), "speed": speed}],
        "network": {"link": {"jitter": {"type": "exponential", "mean": "50 ms"}}},
        "prices": {"server_hour": 2, "miner_hour": 1},
    }
    kind = draw.choice(["modes", "votes", "deadlines", "audits"])
    axes = {"/protocol/quorum": draw.sample([0.5, 0.8, 0.85, 0.95, 1], 3)}
    if kind == "modes":
        axes = {"/protocol/mode": ["asynchronous", "synchronous"]}
    elif kind == "votes":
        network |= VOTES
        axes["/consensus/timeout"] = [draw.uniform(0.05, 0.7), 5]
    elif kind == "deadlines":
        axes["/protocol/deadline"] = [draw.uniform(1.3, 3), 60]
    else:
        network["miners"].append({"count": draw.randint(1, 5), "behavior": "free_rider"})
        network["protocol"] = {"verification": {"type": "audit"}}
        axes["/protocol/verification/probability"] = [draw.uniform(0.05, 0.5), 1]
    figures = ["round_s", "cost/total", "bytes"] + 3 * ["verification/error_rate"] * (kind == "audits")
    return network, axes, draw.choice(figures)


def draw_game(draw):
    stakes = sorted((draw.choice([2, 5, 10, 20, 40]) for _ in range(draw.randint(3, 6))), reverse=True)
    cost = draw.randint(2, 12) * 1_000_000
    return {
        "seed": draw.randrange(1000),
        "rounds": draw.choice([3, 5]),
        "task": {"type": "synthetic", "shards": 60},
        "miners": [{"name": "m", "stake": {"type": "explicit", "values": stakes}, "work_cost": cost}],
        "protocol": {"verification": {"type": "audit", "probability": draw.choice([0.05, 0.1, 0.3])}},
        "incentives": {"slashing": {"wrong_result": draw.choice([0.001, 0.01])}},
        "game": {"coalitions": False, "dynamics": False},
    }


def arguments(changes):
    return [word for pointer, value in changes.items() for word in ("--set", f"{pointer}={json.dumps(value)}")]


class BruteForce(StudyCase):
    def plain(self, changes, figure):
        """The figure of a run, and its useful work as rounds.csv tells it."""
        self.call("run", "network.json", *arguments(changes), "--out", "run", "--force")
        value = self.read("run/summary.json")
        rows = self.rows("run/rounds.csv")
        committed = [row for row in rows if not row.get("commit_attempts") or row.get("commit_latency_s")]
        work = sum(int(row["shards"]) - int(row.get("lost_shards") or 0) for row in committed)
        work = round(work * (1 - value.get("verification", {}).get("error_rate", 0)))  # Fakes that passed are no work.
        self.assertEqual(value["useful_shards"], work)
        for key in figure.split("/"):
            value = value[key]
        return value, work

    def check_choice(self, draw, command):
        network, axes, figure = draw_question(draw)
        self.write("network.json", network)
        listed = [{"pointer": pointer, "values": values} for pointer, values in axes.items()]
        self.write("goal.json", {"base": "network.json", "axes": listed, "repetitions": 2, "least": figure})
        cells = []
        for values in itertools.product(*axes.values()):
            changes = dict(zip(axes, values, strict=True))
            runs = [self.plain(changes | {"/seed": network["seed"] + k}, figure) for k in (0, 1)]
            cells.append([statistics.fmean(column) for column in zip(*runs, strict=True)])
        needed = 0 if "error_rate" in figure else 0.9 * max(work for _, work in cells) - 1e-9
        allowed = sorted(value for value, work in cells if work >= needed)
        text = self.call(command, "goal.json", "--out", "out", "--force")
        plan = self.read("out/summary.json") if command == "plan" else None
        chosen = plan["figures"][figure] if plan else self.read("out/advice.json")[0]["mean"]
        self.assertIn(chosen, allowed, text)
        if chosen > allowed[0]:  # Only the judge may pass over the best cell.
            findings = [finding for finding in self.read("out/findings.json") if finding["rank"] == "detail"]
            self.assertTrue(any(finding["topic"] == "check" for finding in findings), text)
            rejected = [finding for finding in findings if "result too close" in finding["clause"]]
            self.assertAlmostEqual(rejected[0]["figures"][0]["value"], allowed[0], delta=0.03 * allowed[0] if plan else 1e-6)

    def test_sweeps_and_plans_choose_the_best_cell(self):
        # In case 31, the design that does most work under the first seed does less under the second.
        for case in sorted({*range(int(os.environ.get("STAKEMINE_STUDIES", 8))), 31}):
            with self.subTest(case):
                self.check_choice(random.Random(case), ("sweep", "plan")[case % 2])

    def gains(self, network, repair, member):
        """Yields each deviation of a member with its gain, less three standard errors."""
        group = network["miners"][0]
        stakes = list(group["stake"]["values"])
        single = group | {"name": "one", "count": 1, "stake": stakes.pop(member)}
        rest = group | {"stake": {"type": "explicit", "values": stakes}}
        report = {"attack_baselines": False, "split_pairs": 0}
        self.write("split.json", network | {"report": report, "miners": [single, rest]})
        behaviors = ["honest", "free_rider", {"type": "lazy", "share": 0.5}]
        behaviors.append({"type": "intermittent", "behavior": "free_rider", "share": 0.3})

        @functools.cache
        def earnings(seed, *words):
            self.call("run", "split.json", *arguments(repair), *words, "--seed", str(seed), "--out", "run", "--force")
            rows = [row for row in self.rows("run/miners.csv") if row["group"] == "one"]
            return [sum(float(row[key]) for row in rows) for key in ("profit", "reward")]

        pay = earnings(0)[1]
        for behavior, identities in itertools.product(behaviors, [1, 2, 8, 32, 256] if pay > 0 else []):
            words = arguments({"/miners/0/behavior": behavior, "/miners/0/identities": identities})
            for seeds, least in ((2, -0.05), (6, 0.02), (32, 0)):  # The first few rule out most deviations.
                gains = [(earnings(seed, *words)[0] - earnings(seed)[0]) / pay for seed in range(seeds)]
                if statistics.fmean(gains) < least or max(map(abs, gains)) < 0.02:
                    break
            yield words, statistics.fmean(gains) - 3 * statistics.stdev(gains) / seeds**0.5

    @slow
    def test_no_advised_repair_leaves_a_gain(self):
        checked = 0
        for case in range(int(os.environ.get("STAKEMINE_GAMES", 1))):
            network = draw_game(random.Random(case))
            if case == 0:  # The short form has only this game.
                network["game"]["pairs"] = 64
                network["game"]["repairs"] = [
                    {"pointer": "/protocol/verification/probability", "values": [0.4, 0.7, 1]}
                ]
            self.write("network.json", network)
            if "It does not stop" in self.call("incentives", "network.json", "--out", "out", "--force"):
                continue
            for advice, member in itertools.product(self.read("out/advice.json"), (0, -1)):
                with self.subTest(case, repair=advice["set"], member=member):
                    checked += 1
                    self.assertEqual(
                        [gain for gain in self.gains(network, advice["set"], member) if gain[1] > 0.05], []
                    )
        self.assertGreater(checked, 0)


if __name__ == "__main__":
    unittest.main()
