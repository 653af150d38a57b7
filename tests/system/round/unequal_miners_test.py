# SPDX-License-Identifier: Apache-2.0
"""Checks, backups and retries among unequal miners. Usage: unequal_miners_test.py PROGRAM"""

import sys
import unittest
from collections import Counter

from unequal_jobs import DESIGNS, GUIDED, MAJORITY, PIECES, Design, colluders, job, skewed_stakes, wrong_share_by_stake
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
NO_BACKUPS = {"dispatch": {"queue": "guided"}}
WHALE = {"name": "whale", "stake": 25, "speed": 25e9}
DEAD_WHALE = {"churn": [{"type": "window", "groups": ["whale"]}]}


def run(miners, protocol, shards=1000, **fields):
    """A shard takes 1 s at the default speed, and messages take nearly no time."""
    task = {"type": "synthetic", "shards": shards, "shard_work": 1e9, "shard_size": 0, "result_size": 0}
    config = {"seed": 1, "rounds": 1, "task": task, "network": {"link": {"latency": 1e-6}}}
    return WholeRun(PROGRAM, config | {"miners": miners, "protocol": protocol} | fields, ["--history"])


def times_counted(result):
    """How many shards have counted once, twice, and so on."""
    rows = [row for row in result.tables["history"] if row["outcome"] == "counted"]
    return Counter(Counter(int(row["first_shard"]) + i for row in rows for i in range(int(row["shards"]))).values())


def shards_sent_at(result, time_s):
    shards = Counter()
    for row in result.tables["history"]:
        if round(float(row["sent_s"]), 3) == time_s:
            shards[row["miner"]] += int(row["shards"])
    return sorted(shards.values())


def warnings(result):
    return " ".join(result.summary.get("warnings", []))


class SkewedStakes(unittest.TestCase):
    def test_each_protection_has_about_its_price_among_equal_miners(self):
        for (name, design), most_s in zip(DESIGNS.items(), (125, 115, 125, 60, 58, 70, 58, 110), strict=True):
            with self.subTest(name):
                summary = WholeRun(PROGRAM, job(skewed_stakes(300), design)).summary
                self.assertLess(summary["round_s"], most_s)
                self.assertEqual(summary["lost_share"], 0)

    def test_colluders_succeed_about_as_often_as_their_stake_allows(self):
        for name, stakes, cheats in colluders(skewed_stakes(300)):
            for protocol in (MAJORITY, GUIDED | MAJORITY):
                with self.subTest(name, protocol=protocol):
                    config = job(stakes, Design(protocol, cheats.__contains__, behavior="sign_flip")) | {"rounds": 5}
                    wrong = WholeRun(PROGRAM, config).summary["verification"]["error_rate"]
                    self.assertAlmostEqual(wrong / wrong_share_by_stake(stakes, cheats), 1, delta=0.45)


class SizedChunks(unittest.TestCase):
    def test_chunks_halve_until_they_meet_the_deadline(self):
        result = run([{"stake": 100}], NO_BACKUPS | {"deadline": 30, "reassign": 2}, 300)
        self.assertEqual(result.column("history", "shards")[:3], [100, 50, 25])
        self.assertEqual(times_counted(result), {1: 300})

    def test_only_a_slow_miner_is_slashed_for_a_late_chunk(self):
        slashing = {"incentives": {"slashing": {"downtime": 0.1, "missed_share": 0.1}}, "rounds": 5}
        for deadline_s, speed, left in ((150, 1e8, 100 * 0.9**5), (15, 1e9, 100)):
            miners = [{"count": 9, "stake": 100}, {"stake": 100, "speed": speed}]
            result = run(miners, NO_BACKUPS | {"deadline": deadline_s, "reassign": 4}, **slashing)
            self.assertGreater(result.summary["outcomes"]["late"], 0)
            stakes = [float(row.get("stake_at_end", row["stake"])) for row in result.tables["miners"]]
            self.assertEqual(stakes[:9], [100] * 9)
            self.assertAlmostEqual(stakes[9], left)

    def test_small_miners_share_the_chunk_of_a_slow_whale(self):
        result = run([WHALE | {"speed": 1e9}, {"count": 99}], GUIDED, 10000)
        self.assertAlmostEqual(result.summary["round_s"], 10000 / 99, delta=2)
        self.assertEqual(times_counted(result), {1: 10000})

    def test_a_result_replaces_the_pieces_that_came_before_it(self):
        # The first chunk has 100 shards, and ends after 550 s. The other miner begins to repeat it after 500 s.
        result = run([{"speed": 1e9 / 5.5}, {}], GUIDED, 600)
        self.assertAlmostEqual(result.summary["round_s"], 550, places=3)
        self.assertTrue(
            [row for row in result.tables["history"] if row["outcome"] == "not_needed" and row["arrived_s"]]
        )
        self.assertEqual(times_counted(result), {1: 600})
        pay = result.column("miners", "reward")
        self.assertAlmostEqual(pay[0] / sum(pay), 100 / 600)

    def test_only_the_shards_without_a_piece_return(self):
        result = run([{"name": "whale"}, {}], GUIDED | {"deadline": 550, "reassign": 1}, 600, faults=DEAD_WHALE)
        self.assertAlmostEqual(result.summary["round_s"], 600, places=2)
        self.assertEqual(times_counted(result), {1: 600})

    def test_tcp_pauses_for_the_shards_that_a_chunk_really_has(self):
        task = {"type": "synthetic", "shards": 200, "shard_time": "5 ms", "shard_size": 1e4, "result_size": 2e5}
        same = {"task": task, "network": {"tcp": {}, "link": {"latency": "50 ms"}}}
        plain, chunked = (run([{"count": 20}], rules, **same) for rules in ({}, {"dispatch": {"chunk": 1000}}))
        self.assertAlmostEqual(chunked.summary["round_s"], plain.summary["round_s"])


class Retries(unittest.TestCase):
    def test_the_survivors_share_the_lost_shards_by_stake(self):
        miners = [WHALE, {"stake": 20, "speed": 2e10}, {"count": 5, "stake": 11, "speed": 11e9}]
        result = run(miners, {"deadline": 13, "reassign": 1}, faults=DEAD_WHALE)
        self.assertEqual(shards_sent_at(result, 13), [36, 36, 37, 37, 37, 67])  # 250 · 11 / 75, and 250 · 20 / 75
        self.assertEqual(times_counted(result), {1: 1000})

    def test_what_would_miss_the_deadline_waits_for_the_next_request(self):
        miners = [{"name": "whale", "stake": 8}, {"count": 2}]
        result = run(miners, {"deadline": 250.5, "reassign": 2}, faults=DEAD_WHALE)
        # A share fills at most nine tenths of the deadline.
        self.assertEqual([shards_sent_at(result, time_s) for time_s in (250.5, 475.5)], [[225, 225], [175, 175]])
        self.assertEqual(times_counted(result), {1: 1000})

    def test_idle_miners_help(self):
        result = run(
            [WHALE | {"stake": 100}, {"count": 100}],
            {"deadline": 1.5, "reassign": 1},
            10,
            faults=DEAD_WHALE,
            allocation="dhondt",
        )
        self.assertEqual(shards_sent_at(result, 1.5), [1] * 10)


class Checks(unittest.TestCase):
    def test_no_result_exceeds_the_share_of_the_smallest_checker(self):
        miners = [WHALE, {"count": 14, "stake": 5, "speed": 5e9}, {"count": 5}]
        for protocol, most in ((MAJORITY, 50), (NO_BACKUPS | MAJORITY, 17)):
            result = run(miners, protocol)
            self.assertEqual(max(result.column("history", "shards")), most)
            self.assertEqual(times_counted(result), {2: 1000})
            self.assertLessEqual(max(result.column("miners", "shards")[-5:]), 10)  # They check nothing.

    def test_small_miners_check_if_no_other_is_left(self):
        miners = [WHALE, WHALE | {"name": "cheat", "behavior": "sign_flip"}, {"count": 2}]
        for protocol in (MAJORITY, GUIDED | MAJORITY):
            summary = run(miners, protocol).summary
            self.assertEqual((summary["lost_share"], summary["verification"]["error_rate"]), (0, 0))

    def test_idle_identities_do_not_outvote_the_miners_that_work(self):
        miners = [{"count": 10, "stake": 1000}, {"count": 20, "stake": 0.01, "behavior": "free_rider"}]
        protocol = {"verification": "majority", "dispatch": {"chunk": 100, "steal": False}}
        self.assertEqual(run(miners, protocol, allocation="dhondt").column("miners", "shards")[10:], [0] * 20)

    def test_a_miner_holds_several_votes_if_there_are_more_copies_than_miners(self):
        rule = {"type": "majority", "copies": 32, "checkers": "stake"}
        for protocol in (PIECES, GUIDED, GUIDED | PIECES, {"dispatch": {"chunk": 10}}):
            self.assertEqual(times_counted(run([{"count": 13}], protocol | {"verification": rule}, 130)), {17: 130})

    def test_the_absence_of_others_gives_a_cheat_no_second_vote(self):
        miners = [{"stake": 9, "behavior": "free_rider"}, {"count": 1}, {"name": "away", "count": 5}]
        away = {"churn": [{"type": "window", "effect": "leave", "groups": ["away"]}]}
        for queue in ({}, GUIDED):
            result = run(miners, MAJORITY | queue | {"deadline": 999}, 100, faults=away, rounds=5)
            self.assertEqual(result.summary["verification"]["accepted_wrong"], 0)

    def test_an_explicit_draw_by_identity_keeps_whole_results(self):
        rule = {"verification": {"type": "majority", "checkers": "identity"}}
        self.assertEqual(*(run([WHALE, {"count": 75}], rule | more).tables["history"] for more in ({}, PIECES)))

    def test_a_round_has_one_audit_one_outcome_and_one_slash_for_each_miner(self):
        rules = NO_BACKUPS | PIECES | {"verification": {"type": "audit", "probability": 0.5}}
        miners = [{"count": 9, "stake": 100}, {"stake": 100, "behavior": "sign_flip"}]
        result = run(miners, rules, rounds=12, incentives={"slashing": {"wrong_result": 0.1}})
        outcomes = {(row["round"], row["outcome"]) for row in result.tables["history"] if row["miner"] == "9"}
        caught = sum(outcome == "rejected" for _, outcome in outcomes)
        self.assertEqual(len(outcomes), 12)
        self.assertIn(caught, range(1, 12))
        self.assertAlmostEqual(result.column("miners", "stake_at_end")[9], 100 * 0.9**caught)
        rules |= {"verification": {"type": "audit", "probability": 1}, "reputation": {}}
        self.assertEqual(len(set(run([WHALE, {"count": 5}], rules).column("miners", "reputation"))), 1)


class FairChecks(unittest.TestCase):
    def test_votes_that_suspects_win_cost_honest_miners_nothing(self):
        miners = [{"count": 6, "stake": 100}, {"count": 2, "stake": 100, "behavior": "sign_flip"}]
        for jail_rounds in (0, 1):
            result = run(
                miners,
                NO_BACKUPS | MAJORITY,
                incentives={"slashing": {"wrong_result": 0.1, "jail_rounds": jail_rounds}},
            )
            self.assertGreater(result.summary["verification"]["right_rejected"], 0)
            self.assertEqual(result.column("miners", "stake_at_end"), [100] * 6 + [90] * 2)

    def test_a_slash_is_weighed_by_the_outvoted_share(self):
        # With half of the miners in each camp, most miners win more votes than they lose.
        miners = [{"count": 4, "stake": 100}, {"count": 4, "stake": 100, "behavior": "sign_flip"}]
        result = run(miners, NO_BACKUPS | MAJORITY, 4000, incentives={"slashing": {"wrong_result": 0.1}})
        shards = Counter()
        for row in result.tables["history"]:
            shards[int(row["miner"]), row["outcome"]] += int(row["shards"])
        for miner, stake in enumerate(result.column("miners", "stake_at_end")):
            self.assertAlmostEqual(
                stake,
                100 - 10 * shards[miner, "rejected"] / (shards[miner, "rejected"] + shards[miner, "counted"]),
                places=5,
            )
        jailing = run(
            miners, NO_BACKUPS | MAJORITY, 4000, incentives={"slashing": {"wrong_result": 0.1, "jail_rounds": 1}}
        )
        self.assertEqual(set(jailing.column("miners", "stake_at_end")), {90, 100})

    def test_noise_and_infinities_outvote_nobody(self):
        learning = {
            "type": "learning",
            "data": "make_classification",
            "placement": {"type": "coordinator", "shards": 20},
        }
        for behavior in ("gaussian_noise", "infinite"):
            for fields in ({}, {"task": learning}):
                summary = run(
                    [{"count": 6}, {"count": 4, "behavior": behavior}], {"verification": "majority"}, rounds=5, **fields
                ).summary
                self.assertEqual(
                    (summary["verification"]["right_rejected"], summary["verification"]["accepted_wrong"]), (0, 0)
                )
                self.assertGreater(summary["lost_share"], 0)

    def test_reputation_shuts_out_no_honest_miner(self):
        rules = NO_BACKUPS | PIECES | {"verification": {"type": "audit", "probability": 0.2}, "reputation": {}}
        self.assertEqual(min(run([{"count": 20}], rules, 80, rounds=60).column("rounds", "participants")), 20)

    def test_a_new_identity_steals_nothing_before_it_has_passed_a_check(self):
        rules = {"dispatch": {"chunk": 10}, "verification": {"type": "audit", "probability": 1}, "reputation": {}}
        result = run([{"count": 9}, {"behavior": "free_rider", "whitewash": True}], rules, rounds=2)
        self.assertLessEqual(
            sum(int(row["shards"]) for row in result.tables["history"] if (row["round"], row["miner"]) == ("2", "9")),
            100,
        )


class Speeds(unittest.TestCase):
    def test_a_cheat_that_was_caught_gains_no_work(self):
        for more in ({}, {"reputation": {}}, {"dispatch": {"chunk": 1000, "steal": False}}):
            rules = more | {"verification": {"type": "audit", "probability": 0.5}}
            result = run(
                [{"count": 9}, {"behavior": "free_rider"}], rules, rounds=20, allocation={"weighting": "measured_speed"}
            )
            of_cheat = [row for row in result.tables["history"] if row["miner"] == "9"]
            caught = [row["outcome"] for row in of_cheat].index("rejected")
            self.assertLessEqual(max(int(row["shards"]) for row in of_cheat[caught + 1 :]), 100)


class Attackers(unittest.TestCase):
    def test_chunks_do_not_hide_the_honest_updates_from_them(self):
        data = {"type": "make_regression", "n_samples": 400, "n_features": 20, "noise": 20}
        task = {
            "type": "learning",
            "data": data,
            "model": "linear_regression",
            "placement": {"type": "coordinator", "shards": 300},
        }
        for behavior in ({"type": "small_deviation", "scale": 1}, "mimic", "copier"):
            miners = [{"count": 16}, {"count": 4, "behavior": behavior}]
            losses = [
                run(miners, protocol, task=task, rounds=5, aggregation="multi_krum").summary["train_loss"]
                for protocol in ({}, {"dispatch": {"chunk": 2, "steal": False}})
            ]
            self.assertAlmostEqual(losses[0] / losses[1], 1, msg=behavior)


class Messages(unittest.TestCase):
    def test_extra_work_that_is_too_large_gets_a_warning_whose_remedy_works(self):
        checks, retries = {"verification": "majority", "deadline": 30}, {"deadline": 13, "reassign": 3}
        for protocol, faults, key, remedy in (
            (checks, {}, "pieces", True),
            (retries | {"whole_retries": True}, DEAD_WHALE, "whole_retries", False),
        ):
            whole, cut = (run([WHALE, {"count": 75}], protocol | more, faults=faults) for more in ({}, {key: remedy}))
            self.assertIn(f"/protocol/{key}", warnings(whole))
            self.assertNotIn(f"/protocol/{key}", warnings(cut))
            self.assertEqual(cut.summary["lost_share"], 0)
        self.assertNotIn("/protocol/pieces", warnings(run([{"count": 75}], checks)))

    def test_fixed_chunks_and_asynchronous_rounds_refuse_pieces(self):
        for protocol in ({"dispatch": {}}, {"mode": "asynchronous"}):
            with self.assertRaisesRegex(RuntimeError, "status 2.*/protocol/pieces"):
                run([{"count": 3}], protocol | PIECES)

    def test_too_many_pieces_are_refused_before_the_run(self):
        with self.assertRaisesRegex(RuntimeError, "/protocol/pieces: with 100000000 pieces"):
            run([{"stake": 1e9}, {"count": 2}], MAJORITY, 10**8, runtime={"memory_limit": "1 GB"})


if __name__ == "__main__":
    unittest.main()
