# SPDX-License-Identifier: Apache-2.0
"""Small networks whose pay and slashes follow from simple formulas."""

import unittest

from money_runs import AUDIT_ALL, LEARNING, TOKEN, Run, call, cheat, group, lending

ASYNCHRONOUS = {"mode": "asynchronous"}
DEAD = {"churn": [{"type": "window", "groups": ["dead"]}]}
YUMA = {"consensus": "yuma", "validators": [group("v", 3)], "incentives": {"reward": "consensus"}}


class RatedWork(unittest.TestCase):
    def run_with(self, rounds_per_epoch: int, rated_work: str, **more: object) -> Run:
        """Twenty small miners have a tenth of the stake, and each gets a shard in one round of ten."""
        config = {
            "rounds": 100,
            "task": {"type": "synthetic", "shards": 20},
            "miners": [group("big", 2, 45), group("small", 20, 0.5)],
            "consensus": {"type": "yuma", "rounds_per_epoch": rounds_per_epoch, "rated_work": rated_work},
        }
        return Run(**YUMA | config | more)

    def test_the_length_of_an_epoch_moves_no_pay_if_all_work_is_rated(self) -> None:
        for rounds_per_epoch, rated_work in ((1, "latest"), (1, "epoch"), (20, "epoch")):
            run = self.run_with(rounds_per_epoch, rated_work)
            self.assertAlmostEqual(sum(run.shares[2:]), 0.1, places=5)

    def test_rating_only_the_latest_updates_moves_pay(self) -> None:
        run = self.run_with(20, "latest")
        work = [shards / 2000 for shards in run.column("shards")]
        moved = sum(max(0, pay - done) for pay, done in zip(run.shares, work, strict=True))
        self.assertGreater(moved, 0.3)

    def test_asynchronous_miners_are_paid_for_all_their_updates(self) -> None:
        miners = [group("fast", speed=5e9), group("slow", 4)]
        run = self.run_with(20, "epoch", miners=miners, protocol=ASYNCHRONOUS)
        self.assertAlmostEqual(run.shares[0], run.column("shards")[0] / sum(run.column("shards")), places=5)

    def test_rounds_without_stake_count_once(self) -> None:
        incentives = {"reward": "consensus", "withdrawals": [{"group": "b", "round": 2}]}
        run = self.run_with(10, "epoch", rounds=10, miners=[group("a"), group("b")], incentives=incentives)
        self.assertAlmostEqual(run.shares[1], 0.1, places=5)


class Claims(unittest.TestCase):
    def test_delegators_earn_until_they_leave(self) -> None:
        for compound in (False, True):
            epoch = {"rounds_per_epoch": 100, "emission_per_epoch": 100 * TOKEN, "compound": compound}
            run = Run(rounds=100, miners=[group("a", 1, 10), group("b")], incentives=epoch | lending("a", 90, 99))
            self.assertEqual(run.summary["delegation"]["groups"][0]["owed"], 90 * TOKEN + 44_550_000_000)

    def test_jail_costs_its_rounds(self) -> None:
        incentives = {"reward": "stake", "rounds_per_epoch": 10, "slashing": {"jail_rounds": 8}}
        run = Run(miners=[group("a"), cheat()], protocol=AUDIT_ALL, incentives=incentives)
        self.assertEqual(run.shares, [0.9, 0.1])

    def test_yuma_counts_the_rounds_before_a_withdrawal(self) -> None:
        withdrawals = [{"group": "b", "round": 2}, {"group": "w", "round": 8}]
        # Miner b does half of the work in 2 of the 10 rounds.
        for rated_work, pay_ratio in (("epoch", 0.1 / 0.9), ("latest", 0.2 * 50 / 100)):
            run = Run(
                miners=[group("a"), group("b")],
                validators=[group("v"), group("w")],
                consensus={"type": "yuma", "rounds_per_epoch": 10, "rated_work": rated_work},
                incentives={"reward": "consensus", "withdrawals": withdrawals},
            )
            stays, leaves = run.column("reward", "validators")
            self.assertAlmostEqual(leaves / stays, 0.4 / 0.6, places=3)
            self.assertAlmostEqual(run.pay[1] / run.pay[0], pay_ratio, places=3)

    def test_asynchronous_pay_follows_work(self) -> None:
        miners = [group("a", 1, 50), group("b", 1, 30), group("c", 1, 20)]
        for more in ({}, YUMA):
            run = Run(rounds=300, miners=miners, protocol=ASYNCHRONOUS, **more)
            shards = run.column("shards")
            self.assertEqual(run.ledger["paid"], 300 * TOKEN)
            for share, count in zip(run.shares, shards, strict=True):
                self.assertAlmostEqual(share, count / sum(shards), delta=0.005)

    def test_late_joiners_do_not_share_earlier_emissions(self) -> None:
        churn = [{"until": 210, "groups": ["late"]}, {"from": 210, "groups": ["early"]}]
        config = {
            "rounds": 20,
            "task": {"type": "synthetic", "shards": 100, "shard_work": "1 Gflop"},
            "miners": [group("early", 5), group("late", 5)],
            "protocol": ASYNCHRONOUS | {"deadline": 100, "asynchronous": {"buffer": 5}},
            "faults": {"churn": [{"effect": "leave", **process} for process in churn]},
        }
        schedule = {"emission_schedule": {"type": "step", "every": 10, "decay": 0.1}}
        for more, miners_share in (({"incentives": {}}, 1), (YUMA, 0.5)):
            run = Run(**config | more | {"incentives": more["incentives"] | schedule})
            self.assertAlmostEqual(sum(run.pay[:5]) / TOKEN, 10 * miners_share, places=3)
            self.assertAlmostEqual(sum(run.pay[5:]) / TOKEN, 1 * miners_share, places=3)

    def test_a_window_keeps_vesting_and_is_paid_after_an_early_end(self) -> None:
        incentives = {"vesting_epochs": 4}
        run = Run(miners=[group("a")], protocol=ASYNCHRONOUS, incentives=incentives, stop_when="round >= 7")
        self.assertEqual((run.ledger["paid"], run.ledger["vesting"]), (7 * TOKEN, 2.5 * TOKEN))

    def test_weight_does_not_pay_the_epochs_between_timeouts(self) -> None:
        incentives = {"reward": "weight", "rounds_per_epoch": 40}
        config = {"miners": [group("a", 4), group("dead")], "faults": DEAD, "incentives": incentives}
        run = Run(rounds=4000, protocol=ASYNCHRONOUS | {"deadline": "10 s"}, **config)
        self.assertEqual(run.pay[4], 0)
        self.assertGreater(run.pay[0], 0)

    def test_weight_does_not_pay_the_epochs_before_a_timeout(self) -> None:
        config = {"miners": [group("a", 4), group("dead")], "faults": DEAD, "incentives": {"reward": "weight"}}
        protocol = ASYNCHRONOUS | {"deadline": "10 s"}
        run = Run(rounds=100, protocol=protocol, stop_when="lost_shards >= 1", **config)
        self.assertGreater(run.summary["rounds"], 4)
        self.assertEqual(run.pay, [run.ledger["emitted"] / 5] * 4 + [0])

    def test_equal_miners_get_equal_pay_for_quality(self) -> None:
        run = Run(rounds=300, task=LEARNING, miners=[group("a", 5)], incentives={"reward": "work_times_quality"})
        for share in run.shares:
            self.assertAlmostEqual(share, 0.2, delta=0.04)

    def test_second_copies_are_rated(self) -> None:
        miners = [group("a", 4), group("b")]
        for replication in ({"copies": 2}, {"copies": 3}):
            for more in (YUMA, {"incentives": {"reward": "work_times_quality"}}):
                run = Run(rounds=30, task=LEARNING, miners=miners, protocol={"replication": replication}, **more)
                for share in run.shares:
                    self.assertAlmostEqual(share, 0.2, delta=0.08)

    def test_emissions_are_added_up_before_the_run(self) -> None:
        config = {"miners": [group("a")], "incentives": {"emission_per_epoch": 10**18}}
        self.assertEqual(call("validate", config | {"rounds": 18}).returncode, 0)
        refused = call("validate", config | {"rounds": 30})
        self.assertEqual(refused.returncode, 2)
        self.assertRegex(refused.stderr, "/incentives/emission_per_epoch: .* by round 19;")
        config["incentives"]["emission_schedule"] = {"type": "constant", "warm_up": 30}
        self.assertEqual(call("validate", config | {"rounds": 30}).returncode, 0)


class Offences(unittest.TestCase):
    def test_shares_are_decimals(self) -> None:
        incentives = {"slashing": {"wrong_result": 0.3}, "fee": {"share": 0.3}}
        incentives["delegation"] = [{"to": "a", "commission": 0.3, "delegators": [{"stake": 100}]}]
        run = Run(rounds=1, miners=[group("a"), cheat()], protocol=AUDIT_ALL, incentives=incentives)
        self.assertEqual((run.ledger["slashed"], run.ledger["fees"]), (30 * TOKEN, 300_000_000))
        self.assertEqual(run.summary["delegation"]["commission"], 105_000_000)
        self.assertIn("offence count slashed wrong_result 1 30 tokens", run.answer)

    def test_withdrawn_stake_answers_only_for_earlier_downtime(self) -> None:
        incentives = {"rounds_per_epoch": 10, "unbonding_rounds": 20, "slashing": {"downtime": 0.1}}
        for down_from, slashed in (("0 s", 10 * TOKEN), ("30 s", 0)):
            run = Run(
                miners=[group("a"), group("dead")],
                protocol={"deadline": "60 s"},
                faults={"churn": [DEAD["churn"][0] | {"from": down_from}]},
                incentives=incentives | lending("dead", 100, 1),
            )
            self.assertEqual(run.summary["delegation"]["slashed"], slashed)
            self.assertEqual(run.offences["downtime"]["slashed"], 10 * TOKEN + slashed)

    def test_a_lone_offender_counts_once_with_the_default_correlation(self) -> None:
        slashing = {"wrong_result": 0.01, "correlated": {"window": 10}}
        run = Run(
            task={"type": "synthetic", "shards": 1000},
            miners=[group("a", 1, 9900), cheat()],
            protocol=AUDIT_ALL,
            incentives={"slashing": slashing},
        )
        stake = 100
        for _ in range(10):
            stake *= 0.99 - 3 * stake / (9900 + stake)
        self.assertAlmostEqual(run.column("stake_at_end")[-1], stake, places=5)

    def test_checks_do_not_remove_the_penalty_for_invalid_updates(self) -> None:
        miners = [group("a", 4), group("bad", behavior="infinite")]
        protocols = ({}, AUDIT_ALL, {"replication": {"copies": 3}})
        for protocol, kind in [*((protocol, "invalid_result") for protocol in protocols), (AUDIT_ALL, "wrong_result")]:
            run = Run(rounds=1, task=LEARNING, miners=miners, protocol=protocol, incentives={"slashing": {kind: 0.5}})
            self.assertEqual(run.offences[kind]["slashed"], 50 * TOKEN)

    def test_a_silent_validator_is_slashed_or_named(self) -> None:
        config = {"miners": [group("a")], "validators": [group("v", 3), group("off", behavior="silent")]}
        config["consensus"] = {"type": "quorum", "timeout": "1 s"}
        self.assertIn('validator of "off" was paid', Run(incentives={"reward": "stake"}, **config).answer)
        run = Run(incentives={"reward": "stake", "slashing": {"missed_votes": 0.1, "jail_rounds": 4}}, **config)
        self.assertEqual(run.ledger["by_offence"], [{"offence": "missed_votes", "offences": 2, "slashed": 19 * TOKEN}])
        self.assertAlmostEqual(run.column("reward", "validators")[-1] / TOKEN, 90 / 490 + 81 / 481)

    def test_paid_rounds_without_a_commit_are_named(self) -> None:
        validators = [group("v"), group("off", behavior="silent")]
        run = Run(miners=[group("a")], validators=validators, consensus={"type": "quorum", "timeout": "1 s"})
        self.assertIn("in 10 of 10 rounds, validators committed nothing, and pay does not wait", run.answer)

    def test_rounds_pass_while_all_are_in_jail(self) -> None:
        incentives = {"slashing": {"jail_rounds": 3}}
        for mode in ({}, ASYNCHRONOUS):
            run = Run(miners=[cheat(after_rounds=1)], protocol=AUDIT_ALL | mode, incentives=incentives)
            self.assertEqual(run.column("shards", "rounds"), [100, 100, 0, 0, 0, 100, 0, 0, 0, 100])
            self.assertIn("in jail for 6 of 10 rounds", run.answer)


class Verification(unittest.TestCase):
    def test_a_perfect_score_does_not_end_audits(self) -> None:
        protocol = {"verification": {"type": "audit", "probability": 0.3}}
        protocol["reputation"] = {"rule": "consecutive", "applies_to": ["audit_rate"]}
        miners = [group("a", 18), group("rider", behavior="free_rider"), cheat(after_rounds=200)]
        checks = Run(rounds=400, miners=miners, protocol=protocol).summary["verification"]
        self.assertAlmostEqual(checks["overhead"], 0.3, delta=0.02)
        self.assertGreater(checks["caught_share"], 0.9)

    def test_a_quorum_of_one_miner_is_named(self) -> None:
        for copies in (4, 8):
            protocol = {"verification": {"type": "adaptive", "checkers": "stake", "copies": copies}}
            run = Run(miners=[group("a", 3), cheat()], protocol=protocol)
            self.assertEqual("formed a quorum alone" in run.answer, copies == 8)

    def test_copies_that_are_too_large_are_named(self) -> None:
        miners = [group("large", 1, 900, speed="10 Gflop/s"), group("small", 10, 10)]
        for deadline in (10, 1000):
            run = Run(miners=miners, protocol={"deadline": f"{deadline} s", "verification": "majority"})
            self.assertEqual("share, and missed the deadline" in run.answer, deadline == 10)
            self.assertEqual("/protocol/pieces" in run.answer, deadline == 10)


class Identities(unittest.TestCase):
    def test_the_gain_of_further_machines_is_named(self) -> None:
        task = {"type": "synthetic", "shards": 400, "shard_size": "0 B", "result_size": "0 B"}
        separate, shared = (
            Run(rounds=400, task=task, protocol=ASYNCHRONOUS, miners=[group("a", 9), group("b", identities=4, **more)])
            for more in ({}, {"machines": "shared"})
        )
        gains, rest = separate.summary["splitting"][0], shared.summary["splitting"][0]["pay"]["gain"]
        self.assertAlmostEqual(gains["pay"]["gain"], 4 / 13 * 10 - 1, delta=0.2)
        self.assertAlmostEqual(rest, 0, delta=0.05)
        self.assertAlmostEqual(gains["pay_from_machines"]["gain"], gains["pay"]["gain"] - rest)
        shown = f"{100 * gains['pay_from_machines']['gain']:.1f} %"
        self.assertRegex(separate.answer, f"extra machines b 4 .*{shown} Gains")

    def test_first_registrations_are_in_the_ledger(self) -> None:
        miners = [group("a", 4, work_cost=1), group("poor", 1, 31)]
        run = Run(miners=miners, identity={"minimum_stake": 32, "registration_cost": 2})
        tokens = [run.ledger[key] / TOKEN for key in ("opening", "registration", "burned", "treasury")]
        self.assertEqual(tokens, [431, 10, 10, 29])
        self.assertEqual(run.column("profit")[-1], -31 * TOKEN)


if __name__ == "__main__":
    unittest.main()
