# SPDX-License-Identifier: Apache-2.0
"""Heartbeats, and the sizes of chunks after failures. Usage: deadlines_test.py PROGRAM"""

import sys
import unittest

from unequal_jobs import MAJORITY
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
WHALE = {"stake": 10, "speed": 1e10}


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
    def test_progress_renews_the_deadline(self):
        for dispatch in ({}, {"prefetch": 1}, {"queue": "shared", "chunk": 100}):
            self.assertEqual(first_chunk(run([{}], guided(7, heartbeat=True, **dispatch), 300)), ("counted", 100))

    def test_silence_is_noticed_at_the_next_multiple_of_the_deadline(self):
        outage = {"groups": ["first"], "from": 30, "until": 50}
        for faults, outcome in (({"churn": [outage]}, "down"), ({"churn": [outage | {"effect": "pause"}]}, "late"), ({"partitions": [outage]}, "late")):
            result = run([{"name": "first"}, {}], guided(7, heartbeat=True), 600, faults=faults)
            self.assertEqual((first_chunk(result), result.summary["lost_share"]), ((outcome, 35), 0))

    def test_a_laggard_gets_no_renewal(self):
        for speed, ended in ((4e8, ("counted", 240)), (2.5e8, ("late", 7))):
            self.assertEqual(first_chunk(run([{"speed": speed}, {"count": 9}], guided(7, heartbeat=True), 3000)), ended)

    def test_a_shard_must_fit_into_the_deadline(self):
        result = run([{}], guided(0.9, heartbeat=True), 30)
        self.assertEqual(first_chunk(result), ("late", 0.9))
        self.assertIn("for one shard; raise /protocol/deadline", warnings(result))
        self.assertIn("one shard and its result need longer", warnings(run([{}], guided(7, heartbeat=True), 30, 1e8)))

    def test_real_threads_renew_deadlines_too(self):
        result = run([{"count": 2}], guided(7, heartbeat=True), 300, runtime={"clock": "wall", "delay_scale": 1e-3})
        self.assertEqual((max(result.column("history", "shards")), result.summary["outcomes"]["late"]), (50, 0))

    def test_they_work_under_a_leader_that_fails(self):
        leaders = {"validators": [{"name": "v", "count": 4}], "consensus": {"type": "quorum", "leader": {"timeout": 5}}}
        crash = {"churn": [{"groups": ["v"], "from": 20, "until": 22}]}
        result = run([{"count": 2}], guided(7, heartbeat=True), 300, rounds=2, faults=crash, **leaders)
        self.assertEqual(result.column("rounds", "lost_shards"), [300, 0])
        self.assertAlmostEqual(result.column("rounds", "duration_s")[0], 25)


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
        result = run([{}], guided(heartbeat=True), 1200, faults={"churn": [{"from": 1, "until": 2}, {"from": 3, "until": 4}]})
        self.assertEqual(result.column("history", "shards")[:3], [400, 200, 100])
        self.assertIn(max(result.column("history", "shards")[2:]), range(112, 200))

    def test_a_restart_halves_no_chunk_that_is_mostly_its_result(self):
        for result_size, shards in ((1e8, [10, 5]), (1e9, [10, 10])):  # The upload takes 8 s or 80 s.
            result = run([{}], guided(1e4), 30, result_size, faults={"churn": [{"from": 1, "until": 2}]})
            self.assertEqual(result.column("history", "shards")[:2], shards)

    def test_pieces_are_not_cut_below_their_messages_for_a_few_small_checkers(self):
        miners = [WHALE | {"count": 4}, {"count": 5}]
        for result_size, shards in ((0, 8), (2.55e7, 20)):
            self.assertEqual(max(run(miners, guided(10.5) | MAJORITY, 4050, result_size).column("history", "shards")), shards)

    def test_pieces_grow_if_the_results_of_a_whale_outlast_the_round(self):
        # The whale's 30 pieces of 30 shards would need four ideal rounds of 90 s for their results.
        for result_size, shards in ((3e7, 30), (1.51e8, 60)):
            result = run([WHALE, {"count": 9}], guided(heartbeat=True) | MAJORITY, 1710, result_size)
            self.assertEqual(max(result.column("history", "shards")), shards)

    def test_without_reassign_nothing_is_repeated(self):
        self.assertAlmostEqual(run([{}], guided(reassign=0), 300).summary["lost_share"], 1 / 3)

    def test_a_full_link_makes_no_more_chunks_and_gets_a_remedy(self):
        full = {"network": {"hub": {"bandwidth": 1e8}}, "result_size": 1e7}
        patient, strict, renewed = (run([{"count": 100}], rules, 3000, **full) for rules in (guided(1e6), guided(), guided(heartbeat=True)))
        self.assertEqual(renewed.summary["round_s"], patient.summary["round_s"])
        self.assertRegex(warnings(strict), "transfers missed the deadline.*/protocol/deadline.*heartbeat.*accumulate")
        self.assertNotIn("missed the deadline", warnings(renewed))


class ReturningCheckers(unittest.TestCase):
    """Two whales need 100 s for the work, and as long for its copies. The third miner would need hours for those."""

    MINERS = (WHALE | {"name": "first"}, WHALE, {"stake": 0.1, "speed": 1e8})

    def test_a_checker_that_was_away_or_cut_off_takes_its_copies_back(self):
        def outage(from_s, until_s):
            return {"groups": ["first"], "from": from_s, "until": until_s}

        for faults in ({"churn": [outage(95, 120) | {"effect": "leave"}]}, {"partitions": [outage(105, 125)]}):
            summary = run(self.MINERS, guided(20, backups=8, heartbeat=True, prefetch=1) | MAJORITY, 2000, faults=faults).summary
            self.assertEqual(summary["lost_share"], 0)
            self.assertLess(summary["round_s"], 400)


class PlainRounds(unittest.TestCase):
    def test_the_same_miners_are_asked_again_if_nobody_has_answered(self):
        for pieces in (False, True):
            rules = {"deadline": 4, "reassign": 1, "pieces": pieces}
            summary = run([WHALE, {"count": 3}], rules, 26, faults={"hub_outage": [{"from": 1, "until": 3}]}).summary
            self.assertEqual((summary["lost_share"], round(summary["round_s"], 3)), (0, 6))


if __name__ == "__main__":
    unittest.main()
