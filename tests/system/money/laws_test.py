# SPDX-License-Identifier: Apache-2.0
"""The laws of stake and money, on seeded random networks of all modes and exchanges, with and without faults."""

import functools
import itertools
import random
import unittest
from collections.abc import Callable

from few_cases import few_or_all
from money_runs import AUDIT_ALL, LEARNING, TOKEN, Run, cheat, group, lending

WITH_HUB = ("hub", "asynchronous")
AMONG_MINERS = ("all_reduce", "all_gather")
ALL_KINDS = (*WITH_HUB, "tree", *AMONG_MINERS)
ROUNDS = 24


def draw_network(draw: random.Random, kind: str) -> dict:
    """The first group has four equal miners. Only the second one has faults."""
    config = {
        "seed": draw.randrange(10**6),
        "rounds": ROUNDS,
        "task": {"type": "synthetic", "shards": 120},
        "miners": [
            group(name, count, draw.randint(40, 200), speed=draw.uniform(1e9, 3e9))
            for name, count in (("a", 4), ("b", draw.randint(1, 2)), ("c", 1))
        ],
        "protocol": {"deadline": "100 s"},
        "incentives": {"reward": draw.choice(["work", "stake", "weight"])},
    }
    if kind == "asynchronous":
        config["protocol"] |= {"mode": kind, "asynchronous": {"buffer": draw.randint(2, 4)}}
    else:
        config["exchange"] = {"type": kind, "aggregators": 2, "wait": "50 s"} if kind == "tree" else kind
    if kind in AMONG_MINERS:
        config["task"] = {"type": "timing", "parameters": 1000, "step_time": "2 s"}
    if effect := draw.choice([None, "crash", "leave", "pause"]):
        outage = {"from": draw.uniform(1, 20), "until": draw.uniform(30, 300), "effect": effect}
        config["faults"] = {"churn": [{"type": "window", "groups": ["b"], **outage}]}
    return config


def on_networks(kinds: tuple[str, ...] = ALL_KINDS) -> Callable:
    def decorate(law: Callable) -> Callable:
        @functools.wraps(law)
        def test(self: unittest.TestCase) -> None:
            for kind, case in itertools.product(kinds, range(few_or_all(1, 4))):
                draw = random.Random(f"{law.__name__} {kind} {case}")
                config = draw_network(draw, kind)
                with self.subTest(config=config):
                    law(self, config, draw)

        return test

    return decorate


class Laws(unittest.TestCase):
    def assert_close(self, found: list[float], expected: list[float], delta: float = 1e-6) -> None:
        for value, other in zip(found, expected, strict=True):
            self.assertAlmostEqual(value, other, delta=delta)

    @on_networks()
    def test_money_is_conserved_and_profit_is_pay_minus_costs(self, config: dict, draw: random.Random) -> None:
        epoch = draw.choice([1, 3, 8])
        config["miners"][2]["work_cost"] = 1e-6  # It only adds the column of profits.
        config["incentives"] |= {"rounds_per_epoch": epoch, "vesting_epochs": draw.choice([0, 3])}
        config["incentives"] |= {"fee": {"to": draw.choice(["burn", "recycle"])}, "compound": draw.random() < 0.5}
        config["incentives"]["slashing"] = {"downtime": 0.1, "jail_rounds": draw.randint(0, 3)}
        run = Run(**config, identity={"registration_cost": draw.randint(1, 5)})
        ledger, opening = run.ledger, sum(group["count"] * group["stake"] for group in config["miners"])
        accounts = ("balances", "vesting", "staked", "unbonding", "treasury", "recycled", "burned")
        self.assertEqual(sum(ledger[account] for account in accounts), (opening + ROUNDS // epoch) * TOKEN)
        self.assertEqual(sum(kind["slashed"] for kind in run.offences.values()), ledger["slashed"])
        profit = sum(run.pay) - ledger["slashed"] - ledger["registration"]
        self.assertAlmostEqual(sum(run.column("profit")), profit, delta=1)

    @on_networks()
    def test_units_groups_and_idle_options_change_no_share(self, config: dict, _: random.Random) -> None:
        shares = Run(**config).shares
        first, *others = (group | {"stake": 1000 * group["stake"], "machines": "shared"} for group in config["miners"])
        config["miners"] = [first | {"count": 1}, first | {"name": "rest", "count": 3}, *others]
        config["incentives"] |= {"slashing": {"invalid_result": 0.5}, "fee": {"share": 0}}
        self.assert_close(Run(**config).shares, shares)

    @on_networks()
    def test_delegated_stake_counts_like_own(self, config: dict, draw: random.Random) -> None:
        pay, lent = Run(**config).pay, draw.randint(1, 39)
        config["miners"][1]["stake"] -= lent
        config["incentives"] |= lending("b", lent, ROUNDS)
        self.assertEqual(Run(**config).pay, pay)

    @on_networks()
    def test_equal_work_earns_equally_and_absence_nothing(self, config: dict, draw: random.Random) -> None:
        config["faults"] = {"churn": [{"type": "window", "groups": ["c"], "effect": "leave"}]}
        config["incentives"] = {"reward": "work", "rounds_per_epoch": draw.choice([1, 4, ROUNDS])}
        run = Run(**config)
        shards = run.column("shards")
        self.assertEqual(run.pay[-1], 0)
        self.assert_close(run.shares, [count / sum(shards) for count in shards], 0.005)

    def assert_epochs_change_nothing(self, config: dict, epoch: int) -> None:
        def earnings(run: Run) -> list[float]:
            return run.pay + [group["earned"] for group in run.summary.get("delegation", {}).get("groups", [])]

        short = earnings(Run(**config))
        config["incentives"] |= {"rounds_per_epoch": epoch, "emission_per_epoch": epoch * TOKEN}
        self.assert_close(earnings(Run(**config)), short, delta=20 * ROUNDS)  # Each payment is rounded.

    @on_networks()
    def test_stake_earns_until_it_is_withdrawn(self, config: dict, draw: random.Random) -> None:
        incentives = config["incentives"]
        if incentives["reward"] != "stake":  # Lost work and downtime are shared or judged by epoch.
            config.pop("faults", None)
        incentives |= lending("a", draw.randint(10, 200), draw.randrange(1, ROUNDS))
        incentives["delegation"][0]["delegators"].append({"name": "loyal", "stake": 30})
        incentives["delegation"][0]["commission"] = draw.random()
        for name in ("a", "loyal"):
            incentives["withdrawals"].append({"group": name, "round": draw.randrange(1, ROUNDS), "share": 0.4})
        self.assert_epochs_change_nothing(config, draw.choice([4, 12, ROUNDS]))

    @on_networks(WITH_HUB)
    def test_epochs_do_not_change_what_jail_costs(self, config: dict, draw: random.Random) -> None:
        config["miners"].append(cheat())
        config["protocol"] |= AUDIT_ALL
        config["incentives"] = {"reward": "stake", "slashing": {"wrong_result": 0.1, "jail_rounds": draw.randint(1, 9)}}
        self.assert_epochs_change_nothing(config, draw.choice([4, 12, ROUNDS]))

    @on_networks()
    def test_work_goes_on_after_all_were_in_jail(self, config: dict, draw: random.Random) -> None:
        config |= {"rounds": 40, "faults": {"churn": [{"type": "window", "until": "30 s"}]}}
        config["incentives"]["slashing"] = {"downtime": 0.01, "jail_rounds": draw.randint(1, 5)}
        run = Run(**config)
        self.assertIn("all miners were in jail", run.answer)
        self.assertGreater(min(run.pay), 0)

    @on_networks(WITH_HUB)
    def test_withdrawn_stake_is_not_slashed_for_later_offences(self, config: dict, draw: random.Random) -> None:
        config["miners"].append(cheat(after_rounds=5))
        config["protocol"] |= AUDIT_ALL
        config["incentives"] |= {"slashing": {"wrong_result": 0.05}, "unbonding_rounds": 30}
        config["incentives"] |= lending("cheat", 20, draw.randint(1, 5))
        run = Run(**config)
        self.assertGreater(run.ledger["slashed"], 0)
        self.assertEqual(run.summary["delegation"]["slashed"], 0)

    @on_networks(WITH_HUB)
    def test_a_lone_invalid_miner_pays_for_each_update(self, config: dict, draw: random.Random) -> None:
        others = sum(group["count"] * group["stake"] for group in config["miners"])
        config["miners"].append(group("bad", behavior="infinite"))
        config["protocol"]["verification"] = {"type": "audit", "probability": draw.uniform(0.3, 1)}
        config["incentives"]["slashing"] = {"invalid_result": 0.02, "correlated": {"correlation": 0.1}}
        run, stake = Run(**config | {"task": LEARNING}), 100
        for _ in range(run.summary["verification"]["wrong"]):
            stake *= 0.98 - 0.1 * stake / (others + stake)
        self.assertAlmostEqual(run.column("stake_at_end")[-1], stake, delta=0.1)

    @on_networks(WITH_HUB)
    def test_the_share_of_wrong_work_counts_shards(self, config: dict, draw: random.Random) -> None:
        config["miners"].append(cheat(draw.randint(200, 400)))
        config["protocol"]["verification"] = {"type": "audit", "probability": draw.uniform(0.1, 0.5)}
        run = Run(**config | {"incentives": {"reward": "work", "rounds_per_epoch": ROUNDS}})
        self.assertAlmostEqual(run.summary["verification"]["error_rate"], run.shares[-1])

    @on_networks(WITH_HUB)
    def test_audits_keep_their_rate(self, config: dict, draw: random.Random) -> None:
        rate, rule = draw.uniform(0.2, 0.8), draw.choice(["beta", "consecutive", "moving_average"])
        config["miners"] = [group | {"stake": 100} for group in (*config["miners"], cheat())]
        config["protocol"]["verification"] = {"type": "audit", "probability": rate}
        config["protocol"]["reputation"] = {"rule": rule, "applies_to": ["audit_rate"]}
        self.assertAlmostEqual(Run(**config | {"rounds": 400}).summary["verification"]["overhead"], rate, delta=0.06)

    @on_networks(("hub",))
    def test_the_place_in_the_file_does_not_decide_pay(self, config: dict, _: random.Random) -> None:
        config |= {"rounds": 300, "task": LEARNING, "incentives": {"reward": "work_times_quality"}}
        pay = Run(**config).pay[:4]
        self.assert_close([amount / sum(pay) for amount in pay], [0.25] * 4, delta=0.06)

    @on_networks()
    def test_a_gain_from_splitting_is_the_groups_own(self, config: dict, draw: random.Random) -> None:
        if config["task"]["type"] == "synthetic":
            config["allocation"] = {"weighting": {"type": "power", "exponent": draw.uniform(0.3, 1)}}
        config["miners"][1]["identities"] = draw.randint(2, 4)
        whole = Run(**config).shares[-1]
        config["miners"][2]["identities"] = 2
        run = Run(**config)
        self.assertAlmostEqual(run.summary["splitting"][1]["pay"]["gain"], sum(run.shares[-2:]) / whole - 1)

    @on_networks(("hub", "tree"))
    def test_identities_gain_nothing_under_linear_rules(self, config: dict, draw: random.Random) -> None:
        config["miners"][2] |= {"identities": draw.randint(2, 4), "machines": "shared"}
        config.pop("faults", None)
        self.assertAlmostEqual(Run(**config).summary["splitting"][0]["pay"]["gain"], 0, delta=0.08)


if __name__ == "__main__":
    unittest.main()
