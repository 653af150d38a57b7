# SPDX-License-Identifier: Apache-2.0
"""Checks punish cheats, and spare honest miners, on random networks. Usage: fair_checks_test.py PROGRAM"""

import itertools
import json
import random
import sys
import unittest
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[2] / folder) for folder in ("system/round", "support"))

from few_cases import few_or_all, some_of
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
ROOT = Path(__file__).resolve().parents[3]
RECOMMENDED = json.loads((ROOT / "configs/stake-mine-untrusted.json").read_text())["protocol"]
CHEATS = {
    "sign flippers": {"behavior": "sign_flip"},
    "free riders": {"behavior": "free_rider"},
    "whitewashers": {"behavior": "free_rider", "whitewash": True},
}


def skewed_network(seed, conduct):
    """The group "cheats" holds up to 6 % of the stake outside the largest miner. A pass ideally takes 50 s."""
    draw = random.Random(seed)
    count, sigma = round(30 * 10 ** draw.random()), draw.choice((1.5, 2, 2.5))
    largest, *others = sorted((round(draw.lognormvariate(0, sigma), 4) + 0.001 for _ in range(count)), reverse=True)
    draw.shuffle(others)
    room, cheats, honest = draw.uniform(0.03, 0.06) * sum(others), [], [largest]
    for stake in others:
        (cheats if room / 20 < stake <= room - sum(cheats) else honest).append(stake)
    shards = count * draw.choice((10, 30, 100))
    speed = {"type": "by_stake", "value": 1e9 * shards / 50 / (largest + sum(others)), "sigma": draw.choice((0, 0.3))}

    def group(name, stakes):
        return {
            "name": name,
            "stake": {"type": "explicit", "values": [round(stake, 4) for stake in stakes]},
            "speed": speed,
        }

    return {
        "seed": seed,
        "rounds": 10,
        "task": {"type": "synthetic", "shards": shards, "shard_work": 1e9, "shard_size": 100, "result_size": 1e4},
        "miners": [group("honest", honest), group("cheats", cheats) | conduct],
        "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "3 min"}]},
        "protocol": RECOMMENDED,
    }


def miners_of(result, group):
    return [row for row in result.tables["miners"] if row["group"] == group]


def total(miners, column):
    return sum(float(row[column]) for row in miners)


def lost_stake(miners):
    return 1 - sum(float(row.get("stake_at_end", row["stake"])) for row in miners) / sum(float(row["stake"]) for row in miners)


class RecommendedDesign(unittest.TestCase):
    """`guided` gives the smallest miners no work. If all cheats are among them, nobody is slashed, and they earn nothing."""

    def test_honesty_is_safe_at_any_size(self):
        for seed, name in itertools.product(range(few_or_all(4, 30)), ("sign flippers", "free riders")):
            with self.subTest(name, seed=seed):
                result = WholeRun(PROGRAM, skewed_network(seed, CHEATS[name]) | {"incentives": {"slashing": {"wrong_result": 0.1}}})
                honest, limit = miners_of(result, "honest"), lost_stake(miners_of(result, "cheats")) / 10
                self.assertEqual(limit > 0, total(miners_of(result, "cheats"), "shards") > 0)
                self.assertLessEqual(lost_stake(honest), limit)
                self.assertLessEqual(lost_stake(honest[:1]), limit)

    def test_cheating_does_not_pay(self):
        def cheats(seed, conduct):
            return miners_of(WholeRun(PROGRAM, skewed_network(seed, conduct)), "cheats")

        for seed in range(100, 100 + few_or_all(3, 30)):
            if_honest = cheats(seed, {})
            for name, conduct in CHEATS.items():
                with self.subTest(name, seed=seed):
                    pay = total(cheats(seed, conduct), "reward")
                    if total(if_honest, "shards") > 0:
                        self.assertLess(pay, total(if_honest, "reward"))
                    else:
                        self.assertEqual(pay, 0)


class TasksWithoutNumbers(unittest.TestCase):
    """Every behaviour of the program is tried, with the options that change what it sends."""

    VARIANTS = (
        {"type": "free_rider", "sends": "noise"},
        {"type": "copier", "sigma": 0.1},
        {"type": "sign_flip", "scale": 3},
        {"type": "intermittent", "behavior": "sign_flip", "share": 0.999},
        {"type": "intermittent", "behavior": "gaussian_noise", "share": 0.999},
        {"type": "backdoor", "features": [0]},
    )

    def behaviors(self):
        names = [file.stem for file in sorted((ROOT / "src/adversary/behavior").glob("*.cpp"))]
        return [name for name in names if name not in ("intermittent", "backdoor")] + list(self.VARIANTS)

    def compare(self, cheats, honest):
        """Cheats win many votes if their copies agree. Copiers that draw the same victim win a few."""
        data = {"type": "make_classification", "n_samples": 1500, "n_features": 5}
        learning = {"type": "learning", "data": data, "training": "distributed_gradient", "placement": {"type": "coordinator", "shards": 120}}
        protocol = {"verification": "majority", "dispatch": {"steal": False}}
        config = {"seed": 1, "rounds": 1, "miners": [{"count": honest}, *cheats], "protocol": protocol}
        wins = [WholeRun(PROGRAM, config | {"task": task}).summary["verification"]["accepted_wrong"]
                for task in (learning, {"type": "synthetic", "shards": 120})]
        self.assertEqual(wins[0] > 15, wins[1] > 15, wins)
        return wins[0] > 15

    def test_copies_of_one_behaviour_agree_as_with_numbers(self):
        agreeing = set()
        for behavior in self.behaviors():
            with self.subTest(behavior):
                agreeing.add(self.compare([{"count": 30, "behavior": behavior}], honest=30))
        self.assertEqual(agreeing, {True, False})

    def test_copies_of_two_behaviours_agree_as_with_numbers(self):
        pairs = [("sign_flip", self.VARIANTS[2]), ("sign_flip", self.VARIANTS[3]), ("free_rider", "free_rider")]
        # Among two honest miners, a copier often draws the victim of `mimic` by chance.
        others = [behavior for behavior in self.behaviors() if behavior != "copier"]
        for first, second in pairs + some_of(itertools.combinations(others, 2), 15):
            with self.subTest(first=first, second=second):
                self.compare([{"behavior": first}, {"behavior": second}], honest=2)


if __name__ == "__main__":
    unittest.main()
