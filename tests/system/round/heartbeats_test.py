# SPDX-License-Identifier: Apache-2.0
"""Heartbeats, and the sizes of chunks after failures. Usage: heartbeats_test.py PROGRAM"""

import sys
import unittest

from unequal_jobs import MAJORITY
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
WHALE = {"stake": 10, "speed": 1e10}
STUCK = {"speed": 1}
SLASHING = {"incentives": {"slashing": {"downtime": 0.1}}}


def guided(deadline_s=60, reassign=4, **dispatch):
    return {"dispatch": {"queue": "guided"} | dispatch, "deadline": deadline_s, "reassign": reassign}


def run(miners, protocol, shards, result_size=0, **fields):
    """A shard takes 1 s at the default speed, and messages have nearly no latency."""
    task = {"type": "synthetic", "shards": shards, "shard_work": 1e9, "shard_size": 0, "result_size": result_size}
    config = {"seed": 1, "rounds": 1, "task": task, "network": {"link": {"latency": 1e-6}}}
    return WholeRun(PROGRAM, config | {"miners": miners, "protocol": protocol} | fields, ["--history"])


def first_chunk(result):
    row = next(row for row in result.tables["history"] if row["miner"] == "0")
    return row["outcome"], round(float(row["ended_s"]), 3)


def warnings(result):
    return " ".join(result.summary.get("warnings", []))


class Heartbeats(unittest.TestCase):
    def test_a_chunk_may_take_many_deadlines(self):
        for dispatch in ({}, {"prefetch": 1}, {"queue": "shared", "chunk": 100}):
            self.assertEqual(first_chunk(run([{}], guided(7, heartbeat=True, **dispatch), 300)), ("counted", 100))

    def test_a_silence_is_noticed_one_deadline_after_its_beginning(self):
        outage = {"groups": ["first"], "from": 30, "until": 50}
        pause_then_cut = {
            "churn": [outage | {"effect": "pause", "until": 34}],
            "partitions": [outage | {"from": 34, "until": 38}],
        }
        for faults, outcome in (
            ({"churn": [outage]}, "down"),
            ({"churn": [outage | {"effect": "pause"}]}, "late"),
            ({"partitions": [outage]}, "lost"),
            (pause_then_cut, "late"),
        ):
            for rules in (
                guided(7, heartbeat=True),
                guided(7, heartbeat=True, per_core=True, prefetch=1) | {"message_time": 0.1},
            ):
                result = run([{"name": "first", "cores": 2}, {"cores": 2}], rules, 1200, faults=faults, **SLASHING)
                self.assertEqual((first_chunk(result), result.summary["lost_share"]), ((outcome, 37), 0))
                self.assertEqual(result.summary["ledger"]["offences"], 1)

    def test_a_shorter_silence_costs_only_its_own_time(self):
        outage = {"from": 30, "until": 36.9}
        for faults, ended_s in (({"churn": [outage | {"effect": "pause"}]}, 106.9), ({"hub_outage": [outage]}, 100)):
            self.assertEqual(
                first_chunk(run([{}], guided(7, heartbeat=True), 300, faults=faults)), ("counted", ended_s)
            )

    def test_a_lost_result_costs_neither_its_miner_nor_the_next_chunk(self):
        nearly_all = {"loss": {"windows": [{"rate": 0.9999, "from": 99, "until": 101}]}}
        for prefetch, round_s in ((0, 407), (1, 400)):
            rules = guided(7, heartbeat=True, queue="shared", chunk=100, prefetch=prefetch)
            result = run([{}], rules, 300, faults=nearly_all)
            self.assertEqual((first_chunk(result), round(result.summary["round_s"])), (("lost", 107), round_s))
            self.assertEqual(result.summary["lost_share"], 0)

    def test_a_short_outage_of_the_hub_only_delays_a_result(self):
        for prefetch, round_s in ((0, 301), (1, 300)):
            rules = guided(7, heartbeat=True, queue="shared", chunk=100, prefetch=prefetch)
            result = run([{}], rules, 300, faults={"hub_outage": [{"from": 99, "until": 101}]}, **SLASHING)
            self.assertEqual((first_chunk(result), round(result.summary["round_s"])), (("counted", 101), round_s))
            self.assertEqual((result.summary["lost_share"], result.summary["ledger"]["offences"]), (0, 0))

    def test_miners_work_again_after_a_long_outage_of_the_hub(self):
        outage = {"hub_outage": [{"from": 20, "until": 35}]}
        fixed_chunks = guided(10, heartbeat=True, queue="shared", chunk=100)
        summary = run([{"count": 4}], fixed_chunks, 400, faults=outage).summary
        self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 135))
        busy_coordinator = guided(10, heartbeat=True, queue="shared", chunk=100, probe=True) | {"message_time": 2}
        self.assertEqual(run([{"count": 4}], busy_coordinator, 400, faults=outage).summary["lost_share"], 0)

    def test_a_round_outlasts_an_outage_of_many_deadlines(self):
        rules = guided(10, heartbeat=True, queue="shared", chunk=100)
        summary = run([{"count": 4}], rules, 400, faults={"hub_outage": [{"from": 20, "until": 5000}]}).summary
        self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 5100))

    def test_no_number_of_silences_retires_a_miner(self):
        pauses = [{"effect": "pause", "from": begin, "until": begin + 15} for begin in (20, 60, 100)]
        rules = guided(10, reassign=0, heartbeat=True, queue="shared", chunk=100)
        self.assertEqual(run([{}], rules, 1000, faults={"churn": pauses}).summary["lost_share"], 0.3)

    def test_a_miner_that_keeps_restarting_loses_no_work(self):
        restarts = {"churn": [{"type": "exponential", "up": 3, "down": 1, "groups": ["bad"]}]}
        for deadline_s, heartbeat in ((10, True), (110, False)):
            rules = guided(deadline_s, reassign=2, heartbeat=heartbeat, queue="shared", chunk=100)
            summary = run([{"count": 4}, {"name": "bad"}], rules, 2000, faults=restarts).summary
            self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 500))

    def test_restarting_miners_do_not_use_up_the_retries_of_a_chunk_in_turn(self):
        restarts = {"churn": [{"type": "exponential", "up": 3, "down": 1, "groups": ["bad"]}]}
        for good, bad, options in (
            (4, 4, {}),
            (4, 12, {}),
            (400, 40, {}),
            (20, 20, {"prefetch": 1}),
            (4, 4, {"per_core": True}),
        ):
            with self.subTest(good=good, bad=bad, **options):
                rules = guided(10, reassign=3, heartbeat=True, queue="shared", chunk=100, **options)
                miners = [{"count": good, "cores": 2}, {"name": "bad", "count": bad, "cores": 2}]
                summary = run(miners, rules, 1000 * good, faults=restarts).summary
                alone = run(miners[:1], rules, 1000 * good).summary
                self.assertEqual(summary["lost_share"], 0)
                self.assertLess(summary["round_s"], 1.1 * alone["round_s"])

    def test_one_reliable_miner_does_not_repeat_the_work_of_all_others(self):
        outages = {"churn": [{"from": start_s, "until": start_s + 1, "groups": ["hit"]} for start_s in (5, 10)]}
        rules = guided(10, reassign=3, heartbeat=True, queue="shared", chunk=100)
        summary = run([{}, {"name": "hit", "count": 19}], rules, 2000, faults=outages).summary
        self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 111))

    def test_slow_reliable_miners_do_not_keep_retries_from_fast_ones(self):
        restarts = {"churn": [{"type": "exponential", "up": 3, "down": 1, "groups": ["fast"]}]}
        rules = guided(10, reassign=16, heartbeat=True, queue="shared", chunk=20, backups=2)
        miners = [{"count": 4, "speed": 1e8}, {"name": "fast", "count": 8, "speed": 1e10}]
        summary = run(miners, rules, 2000, faults=restarts, rounds=5).summary
        self.assertEqual(summary["lost_share"], 0)
        self.assertLess(summary["round_s"], 80)  # A slow miner needs 200 s for one chunk.

    def test_a_miner_that_finishes_half_of_its_chunks_keeps_working(self):
        restarts = {"churn": [{"type": "exponential", "up": 15, "down": 1, "groups": ["flaky"]}]}
        rules = guided(10, reassign=16, heartbeat=True, queue="by_stake", chunk=10)
        summary = run([{"count": 4}, {"name": "flaky", "count": 8}], rules, 4000, faults=restarts, rounds=3).summary
        # A flaky miner needs 16 s · (e^(10/15) − 1) = 15.2 s for a chunk, so all together need 431 s.
        self.assertAlmostEqual(summary["round_s"] / 431, 1, delta=0.1)

    def test_a_fast_miner_that_finishes_no_chunk_uses_up_no_retries(self):
        restarts = {"churn": [{"type": "exponential", "up": 0.5, "down": 1, "groups": ["bad"]}]}
        rules = guided(10, reassign=4, heartbeat=True, queue="shared", chunk=100)
        self.assertEqual(
            run([{"count": 2}, WHALE | {"name": "bad"}], rules, 2000, faults=restarts).summary["lost_share"], 0
        )

    def test_guided_chunks_shrink_until_many_restarting_miners_finish_them(self):
        restarts = {"churn": [{"type": "exponential", "up": 3, "down": 1, "groups": ["bad"]}]}
        miners = [{"count": 4}, {"name": "bad", "count": 4}]
        summary = run(miners, guided(10, reassign=3, heartbeat=True), 2000, faults=restarts).summary
        self.assertEqual(summary["lost_share"], 0)
        self.assertLess(summary["round_s"], 400)

    def test_one_shard_or_result_may_outlast_the_deadline(self):
        for result_size, round_s in ((0, 1), (1e8, 9)):
            summary = run([{}], guided(0.1, heartbeat=True), 1, result_size).summary
            self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, round_s))

    def test_real_threads_follow_the_same_rules(self):
        pauses = {"churn": [{"type": "exponential", "effect": "pause", "up": 1, "down": 0.2}]}
        result = run(
            [{"count": 2}],
            guided(7, heartbeat=True),
            300,
            faults=pauses,
            runtime={"clock": "wall", "delay_scale": 1e-3},
        )
        self.assertEqual((max(result.column("history", "shards")), result.summary["outcomes"]["late"]), (50, 0))

    def test_a_leader_that_is_cut_off_hears_no_heartbeats(self):
        leaders = {
            "validators": [{"name": "v", "count": 4}],
            "consensus": {"type": "quorum", "leader": {"timeout": 1000}},
        }
        for groups, until_s, ended in (
            (["v"], 36, ("counted", 100)),
            (["v"], 40, ("lost", 37)),
            (["v", "m"], 40, ("counted", 100)),
        ):
            cut = {"partitions": [{"groups": groups, "from": 30, "until": until_s}]}
            self.assertEqual(
                first_chunk(run([{"name": "m"}], guided(7, heartbeat=True), 300, faults=cut, **leaders)), ended
            )

    def test_they_work_under_a_leader_that_fails(self):
        leaders = {"validators": [{"name": "v", "count": 4}], "consensus": {"type": "quorum", "leader": {"timeout": 5}}}
        crash = {"churn": [{"groups": ["v"], "from": 20, "until": 22}]}
        result = run([{"count": 2}], guided(7, heartbeat=True), 300, rounds=2, faults=crash, **leaders)
        self.assertEqual(result.column("rounds", "lost_shards"), [300, 0])
        self.assertAlmostEqual(result.column("rounds", "duration_s")[0], 25)


class SilentMiners(unittest.TestCase):
    MINERS = ({"name": "first"}, {"count": 3})

    def rounds(self, faults, dispatch, **fields):
        rules = {"dispatch": {"heartbeat": True} | dispatch, "deadline": 30, "reassign": 1}
        return run(self.MINERS, rules, 36, rounds=5, faults=faults, **fields)

    def test_a_round_does_not_wait_for_a_miner_that_is_known_to_be_silent(self):
        outage = {"groups": ["first"], "from": 5}
        for faults in {"churn": [outage]}, {"churn": [outage | {"effect": "pause"}]}, {"partitions": [outage]}:
            for dispatch in {}, {"queue": "shared", "prefetch": 1}, {"steal": False}:
                with self.subTest(faults=faults, dispatch=dispatch):
                    result = self.rounds(faults, dispatch)
                    self.assertEqual([round(time_s) for time_s in result.column("rounds", "duration_s")[1:]], [12] * 4)
                    self.assertEqual(result.summary["lost_share"], 0)

    def test_it_is_slashed_for_each_round_of_its_silence(self):
        result = self.rounds({"churn": [{"groups": ["first"], "from": 0}]}, {}, **SLASHING)
        self.assertAlmostEqual(result.column("miners", "stake_at_end")[0], 0.9**5, places=6)
        self.assertEqual(result.summary["ledger"]["offences"], 5)

    def test_it_works_as_soon_as_it_is_back(self):
        result = self.rounds({"churn": [{"groups": ["first"], "from": 0, "until": 35.5}]}, {}, **SLASHING)
        begun_s = [float(row["sent_s"]) for row in result.tables["history"] if row["miner"] == "0"]
        self.assertAlmostEqual(begun_s[1], 35.5, places=3)
        self.assertEqual(result.summary["ledger"]["offences"], 1)

    def test_a_round_does_not_wait_for_a_return_behind_an_endless_cut(self):
        faults = {"churn": [{"groups": ["first"], "effect": "leave", "from": 1, "until": 500}], "hub_outage": [{"from": 2}]}
        self.assertAlmostEqual(self.rounds(faults, {}).column("rounds", "duration_s")[0], 32, places=3)

    def test_a_sum_of_a_paused_miner_behind_a_cut_is_lost_and_not_late(self):
        outage = {"groups": ["first"], "from": 1.5}
        faults = {"churn": [outage | {"effect": "pause"}], "partitions": [outage]}
        rules = {"dispatch": {"heartbeat": True}, "deadline": 2, "accumulate": True, "message_time": 0.01}
        rows = run(self.MINERS, rules, 36, faults=faults).tables["history"]
        self.assertEqual([row["outcome"] for row in rows if (row["miner"], row["shards"]) == ("0", "0")], ["lost"])

    def test_a_round_takes_a_deadline_if_all_are_silent(self):
        result = self.rounds({"churn": [{"from": 0}]}, {})
        self.assertEqual([round(time_s) for time_s in result.column("rounds", "duration_s")], [30] * 5)


class SlowMiners(unittest.TestCase):
    def test_heartbeats_imply_a_backup_only_for_chunks_that_shrink(self):
        summary = run([STUCK, {"count": 19}], guided(heartbeat=True), 2000).summary
        self.assertAlmostEqual(summary["round_s"], 2000 / 19, delta=3)
        self.assertEqual(summary["outcomes"]["late"], 0)
        fixed = run([STUCK, {"count": 19}], guided(heartbeat=True, queue="shared"), 2000)
        self.assertEqual(round(fixed.summary["round_s"]), 10**9)
        self.assertIn("the slow machine of miner 0", fixed.findings)

    def test_a_backup_that_fails_is_replaced(self):
        crash = {"churn": [{"groups": ["fast"], "from": 1.5, "until": 2}]}
        for dispatch in ({}, {"queue": "shared", "backups": 1}):
            summary = run([STUCK, {"name": "fast"}], guided(heartbeat=True, **dispatch), 2, faults=crash).summary
            self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 3))

    def test_the_copies_of_a_small_batch_get_backups_and_these_get_retries(self):
        crashes = {"churn": [{"type": "exponential", "groups": ["fast"], "up": 5, "down": 0.01}]}
        for faults in ({}, crashes):
            result = run(
                [STUCK, {"name": "fast", "count": 4}], guided(heartbeat=True) | MAJORITY, 2, rounds=100, faults=faults
            )
            self.assertLess(result.summary["longest_round_s"], 20)

    def test_parked_miners_join_in_if_the_whale_is_stuck(self):
        summary = run([STUCK | {"stake": 10_000}, {"count": 10}], guided(heartbeat=True), 100).summary
        self.assertEqual((summary["lost_share"], round(summary["round_s"])), (0, 11))

    def test_slow_checkers_lose_nothing_and_are_named(self):
        miners = [{"speed": 1e10}, {"count": 3}]
        for heartbeat in (False, True):
            result = run(miners, guided(12, backups=8, heartbeat=heartbeat, prefetch=1) | MAJORITY, 5000)
            self.assertEqual(result.summary["lost_share"], 0)
        self.assertRegex(
            warnings(result), "checks take .* miner [123], which has 25 % of the stake and 7.7 % of the speed"
        )
        self.assertNotIn("checks take", warnings(run([WHALE, {"count": 3}], guided(heartbeat=True) | MAJORITY, 5000)))

    def test_a_checker_with_a_slow_link_is_named(self):
        result = run([{"stake": 3, "bandwidth": 1e4}, {"count": 2}], guided(heartbeat=True) | MAJORITY, 100, 1e6)
        self.assertRegex(warnings(result), "checks take .* miner 0, which has 60 % of the stake and a slow link")

    def test_fast_cheats_do_not_push_honest_checkers_out(self):
        miners = [{"count": 45}, {"count": 5, "speed": 3e10, "behavior": "sign_flip"}]
        rules = guided(12, backups=8, heartbeat=True, prefetch=1) | MAJORITY | {"reputation": {}}
        self.assertLess(run(miners, rules, 20_000, rounds=3).summary["verification"]["error_rate"], 0.1)


class SizesOfChunks(unittest.TestCase):
    def check(self, miners, shards, ideal_s, tolerance, **more):
        for heartbeat in (False, True):
            summary = run(miners, guided(backups=8, heartbeat=heartbeat) | more, shards).summary
            self.assertEqual(summary["lost_share"], 0)
            self.assertAlmostEqual(summary["round_s"] / ideal_s, 1, delta=tolerance)

    def test_a_few_healthy_miners_finish_a_long_job(self):
        self.check([{"count": 2}], 100_000, 50_000, 0.03)
        self.check([{"count": 5}], 100_000, 40_000, 0.03, **MAJORITY)

    def test_small_checkers_can_repeat_the_pieces_of_a_whale(self):
        self.check([WHALE, {"count": 9}], 4000, 480, 0.1, **MAJORITY)

    def test_restarts_shrink_chunks_and_use_no_retry(self):
        churn = {"churn": [{"type": "exponential", "up": 60, "down": 5, "effect": "leave"}]}
        result = run([{"count": 4}], {"dispatch": {"queue": "guided"}, "reassign": 3}, 4800, faults=churn)
        self.assertEqual(result.summary["lost_share"], 0)
        self.assertLess(result.summary["round_s"], 1800)

    def test_checkers_usually_outlive_a_piece(self):
        churn = {"churn": [{"type": "exponential", "up": 3602, "down": 180}]}
        result = run([{"count": 3}], guided(heartbeat=True) | MAJORITY, 300_000, faults=churn)
        self.assertEqual((max(result.column("history", "shards")), result.summary["lost_share"]), (900, 0))
        self.assertLess(result.summary["round_s"], 260_000)

    def test_results_let_halved_chunks_grow_by_an_eighth(self):
        result = run(
            [{}], guided(heartbeat=True), 1200, faults={"churn": [{"from": 1, "until": 2}, {"from": 3, "until": 4}]}
        )
        self.assertEqual(result.column("history", "shards")[:3], [400, 200, 100])
        self.assertIn(max(result.column("history", "shards")[2:]), range(112, 200))

    def test_a_restart_halves_no_chunk_that_is_mostly_its_result(self):
        for result_size, shards in ((1e8, [10, 5]), (1e9, [10, 10])):  # The upload takes 8 s or 80 s.
            result = run([{}], guided(1e4), 30, result_size, faults={"churn": [{"from": 1, "until": 2}]})
            self.assertEqual(result.column("history", "shards")[:2], shards)

    def test_pieces_are_not_cut_below_their_messages_for_a_few_small_checkers(self):
        miners = [WHALE | {"count": 4}, {"count": 5}]
        for result_size, shards in ((0, 8), (2.55e7, 20)):
            self.assertEqual(
                max(run(miners, guided(10.5) | MAJORITY, 4050, result_size).column("history", "shards")), shards
            )

    def test_pieces_grow_if_the_results_of_a_whale_outlast_the_round(self):
        # The whale's 30 pieces of 30 shards would need four ideal rounds of 90 s for their results.
        for result_size, shards in ((3e7, 30), (1.51e8, 60)):
            result = run([WHALE, {"count": 9}], guided(heartbeat=True) | MAJORITY, 1710, result_size)
            self.assertEqual(max(result.column("history", "shards")), shards)

    def test_without_reassign_nothing_is_repeated(self):
        self.assertAlmostEqual(run([{}], guided(reassign=0), 300).summary["lost_share"], 1 / 3)

    def test_a_full_link_makes_no_more_chunks_and_is_named(self):
        full = {"network": {"hub": {"bandwidth": 1e8}}, "result_size": 1e7}
        patient, strict, renewed = (
            run([{"count": 100}], rules, 3000, **full)
            for rules in (guided(1e6, backups=1), guided(), guided(heartbeat=True))
        )
        self.assertEqual(renewed.summary["round_s"], patient.summary["round_s"])
        self.assertRegex(warnings(strict), "transfers missed /protocol/deadline.*heartbeat")
        self.assertNotIn("missed the deadline", warnings(renewed))


class ReturningCheckers(unittest.TestCase):
    """Two whales need 100 s for the work, and as long for its copies. The third miner would need hours for those."""

    MINERS = (WHALE | {"name": "first"}, WHALE, {"stake": 0.1, "speed": 1e8})

    def test_a_checker_that_was_away_or_cut_off_takes_its_copies_back(self):
        def outage(from_s, until_s):
            return {"groups": ["first"], "from": from_s, "until": until_s}

        for faults in ({"churn": [outage(95, 120) | {"effect": "leave"}]}, {"partitions": [outage(105, 125)]}):
            summary = run(
                self.MINERS, guided(20, backups=8, heartbeat=True, prefetch=1) | MAJORITY, 2000, faults=faults
            ).summary
            self.assertEqual(summary["lost_share"], 0)
            self.assertLess(summary["round_s"], 400)


class PlainRounds(unittest.TestCase):
    def test_the_same_miners_are_asked_again_if_nobody_has_answered(self):
        fields = {"faults": {"hub_outage": [{"from": 1, "until": 3}]}}
        fields["network"] = {"link": {"latency": 1e-6}, "tcp": False}  # TCP would only delay the replies.
        for is_whole in (False, True):
            rules = {"deadline": 4, "reassign": 1, "whole_retries": is_whole}
            summary = run([WHALE, {"count": 3}], rules, 26, **fields).summary
            self.assertEqual((summary["lost_share"], round(summary["round_s"], 3)), (0, 6))


if __name__ == "__main__":
    unittest.main()
