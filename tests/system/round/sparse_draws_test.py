# SPDX-License-Identifier: Apache-2.0
"""Rounds in which only a few clients of a large network are drawn. Usage: sparse_draws_test.py PROGRAM"""

import sys
import unittest
from collections import Counter
from pathlib import Path

from stored_run import run_tables

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from growth_designs import design, merged

PROGRAM = sys.argv.pop(1)


def with_clients(miners: list, rounds: int, **training) -> dict:
    count = sum(group.get("count", 1) for group in miners)
    task = {"training": training, "data": {"n_samples": 5 * count}}
    return merged(design("learn-100-clients", count), {"miners": miners, "rounds": rounds, "task": task})


def drawn_by_round(config: dict) -> list[tuple[int, ...]]:
    rounds = [[] for _ in range(config["rounds"])]
    for row in run_tables(PROGRAM, config)["history"]:
        rounds[int(row["round"]) - 1].append(int(row["miner"]))
    return [tuple(sorted(miners)) for miners in rounds]


class SparseDraws(unittest.TestCase):
    ROUNDS = 2000
    STAKES = (1, 2, 3, 10)

    def expect_shares(self, expected: dict, **training) -> None:
        miners = [{"stake": stake} for stake in self.STAKES]
        drawn = Counter(drawn_by_round(with_clients(miners, self.ROUNDS, clients_per_round=2, **training)))
        self.assertLessEqual(set(drawn), set(expected))
        for clients, share in expected.items():
            deviation = (self.ROUNDS * share * (1 - share)) ** 0.5
            self.assertAlmostEqual(drawn[clients], self.ROUNDS * share, delta=4 * deviation + 1, msg=clients)

    def test_all_pairs_are_equally_likely(self):
        self.expect_shares({(a, b): 1 / 6 for b in range(4) for a in range(b)})

    def test_clients_are_drawn_one_after_another_by_stake(self):
        def in_order(a, b):
            return self.STAKES[a] / 16 * self.STAKES[b] / (16 - self.STAKES[a])

        pairs = {(a, b): in_order(a, b) + in_order(b, a) for b in range(4) for a in range(b)}
        self.expect_shares(pairs, client_sampling="stake")

    def test_poisson_draws_each_miner_independently(self):
        shares = {(): 1.0}
        for miner, rate in enumerate((1 / 6, 2 / 6, 3 / 6, 1)):  # The largest stake cannot have a rate above 1.
            shares = {
                clients + taken: share * (rate if taken else 1 - rate)
                for clients, share in shares.items()
                for taken in ((), (miner,))
            }
        self.expect_shares({key: share for key, share in shares.items() if share > 0}, client_sampling="poisson")

    def test_a_miner_that_has_left_is_not_drawn_until_it_is_back(self):
        miners = [{"name": "away", "count": 3}, {"name": "here", "count": 3}]
        config = with_clients(miners, 60, clients_per_round=2)
        absence = {"type": "window", "from": "0.5 s", "until": "1.5 s", "effect": "leave", "groups": ["away"]}
        config |= {"faults": {"churn": [absence]}, "protocol": {"deadline": 0.1}}
        history = run_tables(PROGRAM, config)["history"]
        sent = [float(row["sent_s"]) for row in history if int(row["miner"]) < 3]
        self.assertEqual({(time_s > 0.5) + (time_s >= 1.5) for time_s in sent}, {0, 2})


class FewWorkers(unittest.TestCase):
    def test_each_round_divides_its_emission_among_its_clients(self):
        for validators in ({}, {"validators": [{"count": 2}], "consensus": "quorum"}):
            config = with_clients([{"count": 1100}], 40, clients_per_round=50) | validators
            tables = run_tables(PROGRAM, config)
            shards, pay = Counter(), Counter()
            for row in tables["history"]:
                shards[row["round"]] += int(row["shards"])
            for row in tables["history"]:
                pay[int(row["miner"])] += 1e9 * int(row["shards"]) / shards[row["round"]]
            for miner, row in enumerate(tables["miners"]):
                self.assertAlmostEqual(float(row["reward"]), pay[miner], delta=40)


if __name__ == "__main__":
    unittest.main()
