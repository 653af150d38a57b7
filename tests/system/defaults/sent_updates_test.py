# SPDX-License-Identifier: Apache-2.0
"""Epsilon counts every update that has left its miner. Usage: sent_updates_test.py PROGRAM"""

import sys
import unittest
from collections import Counter
from typing import Any

import renyi
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
MINERS, NOISE = 10, 20
TASK = {"type": "learning", "data": {"type": "make_classification", "n_samples": 200}, "placement": "iid"}
PRIVACY = {"clip": 1, "noise_multiplier": NOISE}
MASKED = PRIVACY | {"secure_aggregation": {"dropout": 0.3}}
QUORUM = {"protocol": {"quorum": 0.3}}
LOSS = {"protocol": {"deadline": 1}, "faults": {"loss": {"rate": 0.2}}}
ASYNCHRONOUS = {"mode": "asynchronous", "asynchronous": {"buffer": 3}}
LEADERS = {
    "validators": [{"name": "v", "count": 4}],
    "consensus": {"type": "quorum", "timeout": "200 ms", "leader": {"check": 0}},
    "faults": {"churn": [{"type": "exponential", "groups": ["v"], "up": "0.3 s", "down": "0.1 s"}]},
}
# In each of these networks, some updates are sent and not used.
NETWORKS: dict[str, dict[str, Any]] = {
    "quorum": QUORUM,
    "deadline": {"protocol": {"deadline": "47 ms"}},
    "backups": {"protocol": {"over_provisioning": 1}},
    "lost messages": LOSS,
    "tree": LOSS | {"exchange": {"type": "tree", "fan_in": 3}},
    "ring": LOSS | {"exchange": {"type": "all_reduce"}},
    "failing leaders": LEADERS | {"protocol": {"deadline": 1}},
    "masks and a quorum": {"privacy": MASKED, "protocol": {"quorum": 0.7}},
    "masks that are given up": LOSS | {"privacy": MASKED, "faults": {"loss": {"rate": 0.06}}},
    "asynchronous": {"protocol": ASYNCHRONOUS},
    "asynchronous with faults": {
        "protocol": ASYNCHRONOUS | {"deadline": "0.1 s"},
        "faults": {"loss": {"rate": 0.2}, "duplicates": {"rate": 0.3}},
    },
    "wall clock": QUORUM | {"runtime": {"clock": "wall", "delay_scale": 1}, "rounds": 4},
}


def run(changes: dict[str, Any]) -> WholeRun:
    miners = [{"count": MINERS, "speed": "1 Mflop/s", "slowdown": {"type": "lognormal", "sigma": 0.5}}]
    config = {"seed": 1, "rounds": 12, "task": TASK, "miners": miners, "privacy": PRIVACY}
    return WholeRun(PROGRAM, config | changes, ["--history"])


def epsilons_by_history(result: WholeRun, time: str) -> list[float]:
    """Each miner's epsilon, if the assignments that have this time are its releases."""
    releases = Counter(int(row["miner"]) for row in result.tables["history"] if row[time])
    noise = result.summary["privacy"]["noise_multiplier"]
    return [renyi.epsilon((1, noise, releases[miner])) for miner in range(MINERS)]


class SentUpdates(unittest.TestCase):
    def test_each_miner_has_the_epsilon_of_its_finished_assignments(self) -> None:
        for name, changes in NETWORKS.items():
            with self.subTest(name):
                result = run(changes)
                reported, sent = result.column("miners", "epsilon"), epsilons_by_history(result, "done_s")
                for found, expected in zip(reported, sent, strict=True):
                    self.assertAlmostEqual(found, expected, 6)
                self.assertAlmostEqual(result.summary["privacy"]["epsilon"], max(sent), 6)
                self.assertAlmostEqual(result.column("rounds", "epsilon")[-1], max(sent), 6)
                self.assertNotEqual(epsilons_by_history(result, "arrived_s"), sent)

    def test_cancelled_work_costs_nothing(self) -> None:
        result = run(QUORUM | {"miners": [{"count": MINERS - 1}, {"speed": 1}]})
        self.assertEqual(result.column("miners", "epsilon")[-1], 0)

    def test_a_budget_allows_for_them(self) -> None:
        budget = renyi.epsilon((1, NOISE, 8)) + 1e-6
        for name in ("quorum", "lost messages", "asynchronous with faults"):
            for privacy in (PRIVACY, {"clip": 1}):
                with self.subTest(name, privacy=privacy):
                    result = run(NETWORKS[name] | {"rounds": 60, "privacy": privacy | {"budget": budget}})
                    self.assertLessEqual(max(epsilons_by_history(result, "done_s")), budget)
                    self.assertLessEqual(result.summary["privacy"]["epsilon"], budget)


if __name__ == "__main__":
    unittest.main()
