# SPDX-License-Identifier: Apache-2.0
"""Compares runs with rotating leaders with formulas. Usage: leaders_test.py PROGRAM

There are V validators with links of bandwidth b and latency L, and n updates of B bits. C is the bandwidth of the hub,
or of the leader if `"link": "own"` is set. T is the leader's timeout. Sending the aggregate takes L + B * max(1 / b, (V
- 1) / C). The checks of k validators take L + n * B * max(1 / b, k / C) + n * evaluation_time. If one of V equal
validators is dead, the mean round is T / V longer.
"""

import math
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TOKEN, TIMEOUT_S = 10**9, 5
FORGER = {"name": "x", "as_leader": {"forges": "sign_flip"}}
FLUIDS = {"tcp": False}
LEARNING = {"type": "learning", "placement": "iid", "data": {"type": "make_classification", "n_samples": 80}}


def run(leader: dict[str, Any] | None, **changes: object) -> WholeRun:
    """Five miners compute for a second. Validator 0 is the group "x"."""
    config = {
        "seed": 1,
        "rounds": 8,
        "task": {"type": "synthetic", "shards": 5, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 1000},
        "miners": [{"count": 3}, {"name": "rivals", "count": 2}],
        "validators": [{"name": "x"}, {"count": 3}],
        "consensus": {"type": "quorum", **({} if leader is None else {"leader": {"link": "hub", **leader}})},
    }
    return WholeRun(PROGRAM, {**config, **changes})


def outage(start_s: float, end_s: float = 1e6, effect: str = "crash") -> dict[str, Any]:
    period = {"groups": ["x"], "from": start_s, "until": end_s}
    return {"partitions": [period]} if effect == "partition" else {"churn": [{**period, "effect": effect}]}


def updates_of(size: float) -> dict[str, Any]:
    return {"type": "synthetic", "shards": 5, "shard_work": "1 Gflop", "shard_size": 0, "result_size": size}


class Turns(unittest.TestCase):
    def test_honest_leaders_train_the_same_model_and_report_their_cost(self) -> None:
        led, plain = run({"check": 0.5}, task=LEARNING), run(None, task=LEARNING)
        self.assertEqual(led.column("rounds", "parameter_norm"), plain.column("rounds", "parameter_norm"))
        self.assertEqual(led.column("miners", "reward"), plain.column("miners", "reward"))
        for extra, total in (("extra_s", "virtual_time_s"), ("extra_bytes", "bytes")):
            self.assertAlmostEqual(led.summary["quorum"]["leaders"][extra], led.summary[total] - plain.summary[total])

    def test_turns_follow_stake_and_term(self) -> None:
        leaders = run({"term": 2}, rounds=24, validators=[{"stake": stake} for stake in (1, 2, 3)]).column(
            "rounds", "leader"
        )
        self.assertEqual(leaders[::2], leaders[1::2])
        self.assertEqual(leaders[::2], [2, 1, 0, 2, 1, 2] * 2)

    def test_a_dead_validator_costs_its_timeouts_and_its_successor_leads_twice(self) -> None:
        dead, alive = run({}, faults=outage(0)), run({})
        self.assertEqual(dead.column("rounds", "leader"), [1, 1, 2, 3] * 2)
        self.assertAlmostEqual(dead.summary["virtual_time_s"] - alive.summary["virtual_time_s"], 8 * TIMEOUT_S / 4, 3)

    def test_the_successor_finishes_the_term(self) -> None:
        for changes, first, timeouts in (
            ({"faults": outage(0)}, 1, 1),
            ({"faults": outage(0.5)}, 0, 1),
            ({"validators": [FORGER, {"count": 3}]}, 0, 0),
        ):
            with self.subTest(changes):
                result = run({"term": 4}, rounds=9, **changes)
                self.assertEqual(result.column("rounds", "leader"), [first] + [1] * 7 + [2])
                self.assertEqual(result.summary["quorum"]["leaders"]["timeouts"], timeouts)

    def test_faulty_successors_do_not_keep_the_term_among_themselves(self) -> None:
        consensus = {"type": "quorum", "attempts": 2, "leader": {"term": 20}}
        for faulty, faults in ((FORGER, {}), ({"name": "x"}, outage(0))):
            with self.subTest(faulty):
                validators = [faulty | {"count": 5}, {"count": 15}]
                result = run({}, rounds=20, validators=validators, consensus=consensus, faults=faults)
                self.assertGreaterEqual(sum(int(row.get("leader") or 0) >= 5 for row in result.tables["rounds"]), 15)

    def test_the_wait_for_a_dead_leader_is_no_wait_for_votes(self) -> None:
        result = run({}, rounds=1, faults=outage(0))
        self.assertAlmostEqual(result.summary["waits"]["timeout_s"], TIMEOUT_S)
        self.assertIn("a leader that has failed", result.findings)

    def test_without_a_leader_nobody_works(self) -> None:
        result = run({}, rounds=2, validators=[{"name": "x"}], faults=outage(0, 49))
        self.assertEqual(result.column("rounds", "shards"), [0, 5])
        self.assertEqual(result.column("miners", "quota"), [1] * 5)
        self.assertEqual(result.column("rounds", "duration_s")[0], 10 * TIMEOUT_S)

    def test_a_crash_makes_the_round_void_and_blames_no_miner(self) -> None:
        for reward, speed in (("work", 1e9), ("stake", 1e7)):
            rules = {"reward": reward, "slashing": {"downtime": 0.5}}
            result = run({}, rounds=1, faults=outage(0.5), incentives=rules, miners=[{"count": 5, "speed": speed}])
            self.assertEqual(result.column("rounds", "duration_s"), [0.5 + TIMEOUT_S])
            self.assertEqual(result.summary["outcomes"]["lost"], 5)
            self.assertEqual(result.column("miners", "reward"), [0] * 5)
            self.assertEqual(result.summary["ledger"]["slashed"], 0)

    def test_what_is_sent_to_a_failed_leader_costs_epsilon(self) -> None:
        privacy = {"unit": "miner", "clip": 1, "noise_multiplier": 2}
        miners = [{}, {"latency": 0.4}, {"speed": 1}]  # The second update arrives too late, and the third is not made.
        result = run({}, rounds=1, task=LEARNING, privacy=privacy, miners=miners, faults=outage(0.5))
        self.assertEqual([epsilon > 0 for epsilon in result.column("miners", "epsilon")], [True, True, False])
        self.assertEqual(result.column("rounds", "parameter_norm"), [0])

    def test_a_validator_that_missed_a_commit_fetches_the_state(self) -> None:
        for first in (1, 3):  # It returns as the leader, or as a voter.
            validators = [{"count": first}, {"name": "x"}, {"count": 4 - first}]
            result = run({"check": 0}, rounds=3, validators=validators, faults=outage(0, 1.15))
            self.assertEqual(result.summary["quorum"]["leaders"]["extra_bytes"], (3 * 4 + 1) * 1000)


class VoidRounds(unittest.TestCase):
    def test_their_work_is_no_speed_up(self) -> None:
        result = run({}, validators=[FORGER, {"count": 3}], miners=[{"count": 5, "speed": 1e9}]).summary
        self.assertAlmostEqual(result["speed_up"], 6 * 5 / result["virtual_time_s"])

    def test_a_rejected_leader_cannot_slash_its_victims(self) -> None:
        validators = [{"as_leader": {"forges": "sign_flip", "censors": ["rivals"]}}, {"count": 3}]
        rules = {"slashing": {"downtime": 0.1}}
        for check, slashed in ((1, 0), (0, 2 * TOKEN / 10)):
            result = run({"check": check}, rounds=1, validators=validators, incentives=rules)
            self.assertEqual(result.summary["ledger"]["slashed"], slashed)

    def test_reputations_forget_their_checks(self) -> None:
        for whitewash in (False, True):
            same = {
                "miners": [{"count": 4}, {"behavior": "free_rider", "whitewash": whitewash}],
                "protocol": {
                    "verification": {"type": "audit", "probability": 1},
                    "reputation": {"applies_to": ["audit_rate"]},
                },
            }
            led, plain = run({}, validators=[FORGER, {"count": 3}], **same), run(None, rounds=6, **same)
            self.assertEqual(led.summary["quorum"]["leaders"]["void_rounds"], 2)
            self.assertEqual(led.summary["reputation"]["newcomers"], 8 if whitewash else 0)
            self.assertEqual(led.column("miners", "reputation"), plain.column("miners", "reputation"))

    def test_adaptive_verification_forgets_their_checks(self) -> None:
        same = {"protocol": {"verification": {"type": "adaptive", "needed": 2}}, "rounds": 2}
        # Each miner passes two checks in a round. If the void one counted, some would be trusted in the next.
        led = run({}, validators=[FORGER, {"count": 3}], **same)
        self.assertEqual(led.column("rounds", "checked_shards"), [5, 5])
        self.assertLess(run({}, **same).column("rounds", "checked_shards")[1], 5)

    def test_a_failed_leader_audits_nobody(self) -> None:
        result = run(
            {},
            rounds=1,
            task={**LEARNING, "placement": "coordinator"},
            miners=[{"speed": 100}, {"behavior": "sign_flip"}],
            protocol={"verification": {"type": "audit", "probability": 1}, "coordinator_speed": 100},
            incentives={"slashing": {"wrong_result": 0.5}},
            faults=outage(1),
        )
        self.assertEqual(result.column("rounds", "duration_s"), [1 + TIMEOUT_S])
        self.assertEqual(result.summary["ledger"]["slashed"], 0)

    def test_the_miners_of_a_failed_leader_are_no_drop_outs(self) -> None:
        result = run({"check": 0}, rounds=1, privacy={"secure_aggregation": {}}, faults=outage(0.5)).summary
        self.assertEqual((result["quorum"]["leaders"]["void_rounds"], result["privacy"]["rounds_given_up"]), (1, 0))

    def test_they_leave_no_trace_in_the_model(self) -> None:
        for training, rule in (
            ("scaffold", "mean"),
            ("distributed_gradient", {"type": "centered_clipping", "radius": 0.01}),
        ):
            same = {"task": {**LEARNING, "training": training}, "aggregation": rule}
            led, plain = run({}, validators=[FORGER, {"count": 3}], **same), run(None, rounds=6, **same)
            self.assertEqual(led.summary["train_loss"], plain.summary["train_loss"])

    def test_the_leader_of_a_tree_can_fail_before_it_sends(self) -> None:
        faults = {"churn": [*outage(0.5)["churn"], {"from": 0, "until": 2, "effect": "leave"}]}
        result = run({"check": 0}, rounds=2, exchange={"type": "tree", "fan_in": 2}, faults=faults)
        self.assertEqual(result.column("rounds", "lost_shards"), [5, 0])

    def test_the_leader_of_a_tree_does_not_foresee_its_crash(self) -> None:
        miners = [{"count": 4}, {"speed": 1e7}]
        result = run({"check": 0}, rounds=1, miners=miners, exchange={"type": "tree", "fan_in": 3}, faults=outage(9))
        self.assertEqual(result.column("rounds", "duration_s"), [9 + TIMEOUT_S])

    def test_their_rows_are_no_results(self) -> None:
        task = {"type": "row_times_stake", "data": LEARNING["data"]}
        for rounds, rows in ((1, 0), (2, 60)):
            result = run({}, rounds=rounds, task=task, validators=[FORGER, {"count": 3}])
            self.assertEqual(len(result.tables["results"]), rows)

    def test_failed_votes_get_a_warning_and_their_cause(self) -> None:
        result = run(None, consensus={"type": "quorum", "timeout": "20 ms", "timeout_step": 0})
        self.assertRegex(result.findings, "(?s)timeouts of votes [1-9].*in 8 of 8 rounds, validators committed nothing")


class Pauses(unittest.TestCase):
    def test_a_long_one_acts_like_a_crash(self) -> None:
        same = {"rounds": 1, "miners": [{"count": 5, "speed": 1e7}], "protocol": {"deadline": 200}}
        for effect in ("pause", "partition"):
            result = run({}, faults=outage(0.5, 0.5 + TIMEOUT_S, effect), **same)
            self.assertEqual(result.column("rounds", "duration_s"), [0.5 + TIMEOUT_S])
            self.assertEqual(result.summary["outcomes"]["lost"], 5)

    def test_a_short_one_holds_back_further_work(self) -> None:
        task = {**updates_of(0), "shards": 10}
        copies = {"verification": {"type": "majority", "copies": 2}}
        for changes in (
            {"task": task, "protocol": {"dispatch": {}}},
            {"protocol": copies},
            {"protocol": copies, "exchange": {"type": "tree", "aggregators": 1, "latency": 0}},
        ):
            with self.subTest(changes):
                plain, paused = (
                    run({"check": 0}, rounds=1, faults=faults, **changes) for faults in ({}, outage(0.5, 4, "pause"))
                )
                # The first updates arrive after about 1.04 s.
                delay_s = paused.summary["virtual_time_s"] - plain.summary["virtual_time_s"]
                self.assertAlmostEqual(delay_s, 4 - 1.04, delta=0.01)
                self.assertEqual(paused.summary["lost_share"], 0)

    def test_a_short_one_interrupts_an_audit(self) -> None:
        protocol = {"verification": {"type": "audit", "probability": 1}, "coordinator_speed": 1e9}
        plain, paused = (run({}, rounds=1, protocol=protocol, faults=faults) for faults in ({}, outage(2, 5, "pause")))
        self.assertAlmostEqual(paused.summary["virtual_time_s"] - plain.summary["virtual_time_s"], 3)

    def test_a_short_partition_loses_updates_and_blames_no_miner(self) -> None:
        rules = {"protocol": {"deadline": 3}, "incentives": {"slashing": {"downtime": 0.5}}}
        result = run({}, rounds=1, faults=outage(0.5, 2, "partition"), network=FLUIDS, **rules).summary
        self.assertEqual((result["outcomes"]["lost"], result["ledger"]["slashed"]), (5, 0))

    def test_with_tcp_a_short_partition_only_delays_updates(self) -> None:
        rules = {"rounds": 1, "protocol": {"deadline": 3}}
        plain, cut = (run({}, faults=faults, **rules).summary for faults in ({}, outage(0.5, 2, "partition")))
        self.assertEqual((cut["lost_share"], cut["quorum"]["committed"]), (0, 1))
        # The updates would have left after 1.02 s.
        self.assertAlmostEqual(cut["virtual_time_s"] - plain["virtual_time_s"], 2 - 1.02, delta=0.001)


class OwnLinks(unittest.TestCase):
    def test_a_leader_is_a_hub_with_its_bandwidth(self) -> None:
        def busy_s(result: WholeRun) -> float:
            return result.summary["hub"]["utilisation_to_hub"] * result.summary["virtual_time_s"]

        links_bps = (1e6, 2e6, 2e6, 4e6)
        borders = {"type": "regions", "regions": [{"name": "all", "share": 1, "uplink": 1e9}]}
        for network, changes in (
            ({}, {}),
            (FLUIDS, {}),
            (borders, {}),
            ({"type": "graph", "nodes": [{"name": "all"}]}, {}),
            ({}, {"protocol": {"dispatch": {}}}),
            ({}, {"exchange": {"type": "tree", "aggregators": 2, "bandwidth": "10 Gbit/s"}}),
        ):
            same = {"rounds": 4, "task": updates_of(1e6), "validators": [{"bandwidth": bps} for bps in links_bps]}
            same |= changes
            with self.subTest(network=network, changes=changes):
                own_links = run({"check": 0, "link": "own"}, network=network, **same)
                fixed = {bps: {**network, "hub": {"bandwidth": bps}} for bps in links_bps}
                hubs = {bps: run({"check": 0}, network=variant, **same) for bps, variant in fixed.items()}
                for turn, bps in enumerate(links_bps):
                    times_s = (result.column("rounds", "duration_s")[turn] for result in (own_links, hubs[bps]))
                    self.assertAlmostEqual(*times_s, 5)
                self.assertAlmostEqual(busy_s(own_links), sum(busy_s(hubs[bps]) for bps in links_bps) / 4, delta=0.01)


class EarlyVotes(unittest.TestCase):
    def test_a_slow_minority_delays_nothing(self) -> None:
        validators = [{"count": 3}, {"bandwidth": 1e5}]
        for check in (0, 1):
            leader = {"check": check, "vote_after": "quorum"}
            early = run(leader, rounds=3, validators=validators, task=updates_of(1e6), network=FLUIDS)
            # The aggregate and the five updates of a check take 0.08 s each, and the votes 0.12 s.
            expected_s = 0.02 + (1 + 5 * check) * 0.08 + 0.12
            for latency_s in early.column("rounds", "commit_latency_s"):
                self.assertAlmostEqual(latency_s, expected_s, delta=0.001)
            self.assertNotIn("would leave behind", early.findings)

    def test_a_slow_validator_fetches_the_state_before_it_leads(self) -> None:
        validators = [{"count": 3}, {"bandwidth": 8e5}]
        leader = {"check": 0, "vote_after": "quorum"}
        early = run(leader, rounds=4, validators=validators, task=updates_of(1e6), network=FLUIDS)
        third_s, fourth_s = early.column("rounds", "duration_s")[2:]
        self.assertAlmostEqual(fourth_s - third_s, 10.02, delta=0.05)

    def test_an_unfinished_check_leaves_the_aggregate(self) -> None:
        validators = [{"count": 3}, {"evaluation_time": 100}]
        result = run({"vote_after": "quorum"}, rounds=3, validators=validators, network=FLUIDS)
        early = result.summary["quorum"]["leaders"]
        self.assertEqual((early["checks"], early["extra_bytes"]), (3 * 2, 3 * 3 * 6000))

    def test_a_silent_validator_makes_no_quorum(self) -> None:
        validators = [{"count": 2}, {"behavior": "silent"}, {"bandwidth": 1e5}]
        early = run({"vote_after": "quorum"}, rounds=2, validators=validators)
        self.assertEqual(early.summary["quorum"]["committed"], 2)

    def test_the_same_forgeries_pass(self) -> None:
        validators = [{**FORGER, "count": 4}, {"count": 3}, {"count": 2, "bandwidth": 1e6}]
        late, early = (
            run({"check": 0.5, "vote_after": after}, rounds=45, validators=validators) for after in ("all", "quorum")
        )
        self.assertEqual(early.column("rounds", "lost_shards"), late.column("rounds", "lost_shards"))
        for figure in ("forgeries_committed", "forgeries_rejected"):
            self.assertEqual(early.summary["quorum"][figure], late.summary["quorum"][figure])
            self.assertGreater(early.summary["quorum"][figure], 0)


class Transfers(unittest.TestCase):
    def test_a_slow_minority_gets_a_warning(self) -> None:
        for slow in (1, 3):
            result = run({}, validators=[{"count": 3}, {"count": slow, "bandwidth": 1e5}])
            self.assertEqual("a real quorum would leave behind" in result.findings, slow == 1)

    def test_nobody_waits_for_the_link_of_a_dead_validator(self) -> None:
        slow, fast = (
            run({}, rounds=1, validators=[{"count": 3}, {"name": "x", "bandwidth": link}], faults=outage(0))
            for link in (100, 1e8)
        )
        self.assertAlmostEqual(slow.summary["virtual_time_s"], fast.summary["virtual_time_s"], 3)

    def test_aggregate_and_checks_take_the_time_of_their_bytes(self) -> None:
        bits, link, latency_s = 8e6, 1e6, 0.03  # Each transfer is longer than both timeouts.
        for hub in (2e6, 1e9):
            network = FLUIDS | {"link": {"bandwidth": link, "latency": latency_s}, "hub": {"bandwidth": hub}}
            task = {"type": "synthetic", "shards": 5, "result_size": bits / 8}
            validators = [{"count": 4, "evaluation_time": 2, "evaluation_cost": TOKEN}]
            runs = [run(None, rounds=1, network=network, task=task)]
            runs += [run({"check": p}, rounds=1, network=network, task=task, validators=validators) for p in (0, 1)]
            plain_s, sent_s, checked_s = (result.summary["virtual_time_s"] for result in runs)
            self.assertAlmostEqual(sent_s - plain_s, latency_s + bits * max(1 / link, 3 / hub), 6)
            self.assertAlmostEqual(checked_s - sent_s, latency_s + 5 * bits * max(1 / link, 3 / hub) + 5 * 2, 6)
            self.assertEqual(runs[2].summary["quorum"]["leaders"]["check_cost"], 3 * 5)


class Attacks(unittest.TestCase):
    def test_victims_lose_the_pay_of_the_censors_rounds(self) -> None:
        result = run({}, validators=[{"count": 3}, {"as_leader": {"censors": ["rivals"]}}])
        self.assertAlmostEqual(sum(result.column("miners", "reward")[3:]) / (8 * TOKEN), 2 / 5 * (1 - 1 / 4))
        self.assertEqual(
            result.summary["quorum"]["leaders"]["censored"], [{"leader": 3, "group": "rivals", "shards": 4}]
        )
        self.assertEqual(result.summary["outcomes"]["late"], 4)

    def test_forgeries_pass_with_the_binomial_probability(self) -> None:
        result = run({"check": 0.5}, rounds=900, validators=[{**FORGER, "count": 4}, {"count": 5}]).summary["quorum"]
        chance = sum(math.comb(5, checkers) for checkers in range(3)) / 2**5  # Three of nine are enough to stop it.
        self.assertEqual(result["forgeries_committed"] + result["forgeries_rejected"], 400)
        self.assertAlmostEqual(result["forgeries_committed"], 400 * chance, delta=35)

    def test_a_forgery_is_slashed_or_changes_the_model(self) -> None:
        rules = {"slashing": {"forgery": 0.1}}
        passed, caught = (
            run({"check": check}, rounds=1, task=LEARNING, validators=[FORGER, {"count": 3}], incentives=rules)
            for check in (0, 1)
        )
        self.assertGreater(passed.summary["train_loss"], math.log(2) + 1e-3)
        self.assertEqual(passed.summary["ledger"]["slashed"], 0)
        self.assertAlmostEqual(caught.summary["train_loss"], math.log(2))
        self.assertEqual(
            caught.summary["ledger"]["by_offence"], [{"offence": "forgery", "offences": 1, "slashed": 100 * TOKEN}]
        )
        self.assertEqual(caught.column("miners", "reward"), [0] * 5)

    def test_attacks_without_effect_are_refused(self) -> None:
        for leader, conduct in (
            (None, FORGER["as_leader"]),
            ({"term": 1}, {"forges": "label_flip"}),
            ({"term": 1}, {"censors": ["nobody"]}),
        ):
            with self.assertRaisesRegex(RuntimeError, "status 2: .*/validators/0/as_leader"):
                run(leader, validators=[{"as_leader": conduct}])


class Studies(unittest.TestCase):
    def study(self, command: str, *flags: str) -> str:
        """Runs it on one turn of each validator of the shipped network, without learning."""
        config = str(Path(__file__).parents[3] / "configs" / "leaders.json")
        with tempfile.TemporaryDirectory() as scratch:
            small = ["--set", "/rounds=6", "--set", "/validators/0/count=4", "--set", "/task=synthetic"]
            arguments = [PROGRAM, command, config, *small, *flags, "--out", f"{scratch}/study"]
            return " ".join(subprocess.run(arguments, capture_output=True, text=True, check=True).stdout.split())

    def test_plan_finds_a_check_that_stops_all_forgeries(self) -> None:
        answer = self.study(
            "plan", "--least", "/consensus/leader/check=0,1", "--require", "quorum/forgeries_committed <= 0"
        )
        self.assertRegex(answer, r"Least .*: 1, committed forgeries 0")  # Any lower rate lets some through.

    def test_incentives_finds_that_censorship_pays(self) -> None:
        self.assertRegex(self.study("incentives"), r"censors [^a-z]* profitable")


if __name__ == "__main__":
    unittest.main()
