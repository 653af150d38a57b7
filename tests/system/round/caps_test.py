# SPDX-License-Identifier: Apache-2.0
"""A cap on a miner's share governs all work, not only the first allocation. Usage: caps_test.py PROGRAM"""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "synthetic", "shards": 600, "shard_time": "1 s", "shard_size": 0}
CAP = {"type": "capped_share", "maximum_share": 0.1}
CUT_BY_HAND = 30 / 9  # Beside 30 stakes of 1, this stake is a tenth of all.
CHECKS = {"verification": "majority", "pieces": True}
CRASHES = {"churn": [{"type": "exponential", "up": "100 s", "down": "5 s", "groups": ["small", "gone"]}]}
HALF_LEAVE = {"churn": [{"type": "window", "from": 0, "until": "100 h", "effect": "leave", "groups": ["gone"]}]}
CLIENTS = {
    "type": "learning",
    "data": {"type": "make_blobs", "n_samples": 1000},
    "placement": {"type": "coordinator", "shards": 600},
    "training": {"type": "federated_averaging", "clients_per_round": 12, "client_sampling": "stake"},
}
# Each design hands out work after the allocation in its own way.
DESIGNS = {
    "pieces": {"protocol": CHECKS},
    "checkers by stake": {"protocol": {"verification": {"type": "majority", "checkers": "stake"}}},
    "chunks": {"protocol": CHECKS | {"dispatch": {"queue": "guided"}}},
    "retries": {"protocol": {"deadline": 200, "reassign": 2}, "faults": CRASHES},
    "checks while half are away": {"protocol": CHECKS | {"deadline": 1000}, "faults": HALF_LEAVE},
    "drawn clients": {"task": CLIENTS},
}


def run(whale, weighting=CAP, allocation=None, **fields):
    miners = [{"name": "small", "count": 15}, {"name": "gone", "count": 15}, {"name": "whale", **whale}]
    config = {"rounds": 20, "task": TASK, "miners": miners, "allocation": {"weighting": weighting} | (allocation or {})}
    return WholeRun(PROGRAM, config | fields)


def pay_of_whale(result):
    rewards = result.column("miners", "reward")
    return rewards[-1] / sum(rewards)


def warning_of(result):
    return " ".join(text for text in result.summary.get("warnings", []) if "maximum_share" in text)


class CappedShare(unittest.TestCase):
    def test_a_run_equals_the_one_whose_stakes_were_cut_by_hand(self):
        for name, design in DESIGNS.items():
            with self.subTest(name):
                capped, by_hand = run({"stake": 100}, **design), run({"stake": CUT_BY_HAND}, **design)
                self.assertAlmostEqual(pay_of_whale(capped), pay_of_whale(by_hand), delta=0.01)
                self.assertAlmostEqual(capped.summary["round_s"] / by_hand.summary["round_s"], 1, delta=0.05)
                # Rounding may give the whale one more piece of 18 shards, among 1,200 shards with the checks.
                self.assertLess(pay_of_whale(capped), 0.1 + 18 / 1200)

    def test_large_cheats_check_each_other_as_rarely_as_small_ones(self):
        miners = [{"count": 30}, {"count": 2, "stake": 15, "behavior": "free_rider"}]
        allocation = {"weighting": CAP | {"maximum_share": 0.05}}
        config = {"rounds": 10, "task": TASK, "miners": miners, "allocation": allocation, "protocol": CHECKS}
        # A wrong result needs both cheats among three miners. With the shares s, that has a chance of about 6 s².
        self.assertLess(WholeRun(PROGRAM, config).summary["verification"]["error_rate"], 2 * 6 * 0.05**2)


class Warnings(unittest.TestCase):
    def assert_warns(self, result, cause):
        self.assertRegex(warning_of(result), f"{100 * pay_of_whale(result):.3g} % of the pay, .* because .*{cause}")

    def test_a_whale_that_computes_nothing_is_found_by_its_pay(self):
        result = run({"stake": 100, "behavior": "free_rider"}, CAP | {"type": "capped"})
        self.assert_warns(result, "total stake before the cut")

    def test_pay_by_stake_is_named(self):
        self.assert_warns(run({"stake": 100}, incentives={"reward": "stake"}), "/incentives/reward")

    def test_collateral_keeps_its_weights_and_warns(self):
        collateral = {"type": "collateral", "base": 0, "stake_per_capacity": 1, "maximum_share": 0.1}
        whale = {"stake": 100, "capacity": 100}
        self.assertEqual(warning_of(run(whale, collateral)), "")
        away = run(whale, collateral, faults=HALF_LEAVE, protocol={"deadline": 1000})
        self.assertAlmostEqual(pay_of_whale(away), CUT_BY_HAND / (CUT_BY_HAND + 15), delta=0.002)
        self.assert_warns(away, "absent miners")
        self.assert_warns(run(whale | {"speed": "10 Gflop/s"}, collateral, {"speed": "nominal"}), "/allocation/speed")
        self.assert_warns(run(whale, collateral, **DESIGNS["pieces"]), "checks")
        self.assert_warns(run(whale, collateral, **DESIGNS["retries"]), "retries")
        self.assert_warns(run(whale, collateral, **DESIGNS["drawn clients"]), "drawn clients")


if __name__ == "__main__":
    unittest.main()
