# SPDX-License-Identifier: Apache-2.0
"""One queue for chunks, retries and copies. The right figures follow from arithmetic. Usage: queue_test.py PROGRAM"""

import sys
import unittest
from collections import Counter

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
NEAR = {"link": {"latency": "1 ms"}}
INSTANT = {"link": {"latency": 0}}
SLASHING = {"slashing": {"downtime": 0.01}}


def run(**fields):
    return WholeRun(PROGRAM, {"seed": 1, "rounds": 1, "network": NEAR, **fields}, ["--history"])


def shards(count, seconds):
    """Shards that take so long on the usual machine, and whose messages have no size."""
    return {"type": "synthetic", "shards": count, "shard_work": seconds * 1e9, "shard_size": 0, "result_size": 0}


def timed(*seconds):
    lengths = {"type": "explicit", "values": seconds}
    return {"type": "synthetic", "shard_time": lengths, "shard_size": 0, "result_size": 0}


def churn(*entries):
    return {"churn": list(entries)}


def leaves(group, **window):
    return {"groups": [group], "effect": "leave", **window}


def end_s(result):
    return result.summary["virtual_time_s"]


def lost(result):
    return sum(int(row.get("lost_shards") or 0) for row in result.tables["rounds"])


def slashed(result):
    rows = result.tables["miners"]
    return [int(row["miner"]) for row in rows if float(row.get("stake_at_end", row["stake"])) < float(row["stake"])]


def rows_of(result, miner):
    return [row for row in result.tables["history"] if row["miner"] == str(miner)]


def share_of_last_round(result, miner):
    last = [row for row in result.tables["history"] if row["round"] == str(result.summary["rounds"])]
    return sum(row["miner"] == str(miner) for row in last) / len(last)


class ReplicatedChunks(unittest.TestCase):
    def test_a_backup_does_not_add_a_paid_copy(self):
        result = run(
            seed=34825,
            rounds=4,
            task={"type": "synthetic", "shards": 12, "shard_work": 500, "shard_size": 60, "result_size": 200},
            miners=[
                {
                    "count": 7,
                    "cores": 2,
                    "stake": {"type": "uniform", "minimum": 1, "maximum": 5},
                    "speed": {"type": "uniform", "minimum": 150, "maximum": 1200},
                    "slowdown": {"type": "lognormal", "sigma": 0.5},
                    "name": "a",
                }
            ],
            network={"hub": {"bandwidth": "8 kbit/s"}},
            faults=churn({"from": 10, "until": 17.3, "effect": "pause", "share": 0.4}),
            protocol={"replication": {"copies": 2}, "dispatch": {"backups": 2, "per_core": True, "prefetch": 2}},
        )
        counted = [row for row in result.tables["history"] if row["outcome"] == "counted"]
        self.assertEqual(max(Counter((row["round"], row["first_shard"]) for row in counted).values()), 2)

    def test_a_prefetched_chunk_that_had_no_time_costs_no_stake(self):
        dispatch = {"chunk": 2, "steal": False, "backups": 1, "prefetch": 2}
        result = run(
            seed=210109,
            rounds=4,
            task={"type": "synthetic", "shards": 11, "shard_work": 500, "shard_size": 60, "result_size": 200},
            miners=[{"count": 7, "speed": 500}, {"count": 2, "speed": 600}],
            network={},
            protocol={"deadline": 10, "replication": {"copies": 3}, "message_time": 0.4, "dispatch": dispatch},
            incentives=SLASHING,
        )
        self.assertEqual(slashed(result), [])


class AbsentMiners(unittest.TestCase):
    def test_work_waits_for_the_first_miners_that_join(self):
        miners = [{"name": "first", "count": 2}, {"name": "never", "count": 2}]
        faults = churn(leaves("first", until=20), leaves("never", until=500))
        for rules in ({}, {"dispatch": {}}, {"deadline": 5}, {"deadline": 5, "dispatch": {}}):
            with self.subTest(rules):
                result = run(rounds=3, task=shards(4, 1), miners=miners, faults=faults, protocol=rules)
                self.assertEqual((lost(result), result.column("miners", "shards")), (0, [6, 6, 0, 0]))
                self.assertEqual(result.column("rounds", "participants"), [2, 2, 2])
                self.assertAlmostEqual(end_s(result), 20 + 3 * 2, delta=0.02)

    def test_machines_that_come_and_go_lose_nothing(self):
        faults = churn({"type": "exponential", "up": "2 h", "down": "5 min", "effect": "leave"})
        protocol = {"dispatch": {}, "reassign": 16, "deadline": "15 min"}
        result = run(task=shards(5000, 600), miners=[{"count": 50}], faults=faults, protocol=protocol)
        # A shard that begins again after each outage takes (e^(600/7200) - 1) (7200 + 300) s, and each machine has 100.
        self.assertEqual(lost(result), 0)
        self.assertAlmostEqual(end_s(result) / 3600, 18.1, delta=0.5)

    def test_a_second_wave_of_miners_finishes_the_job(self):
        miners = [{"name": "a", "count": 10}, {"name": "b", "count": 10}]
        faults = churn(leaves("a", **{"from": 305}), leaves("b", until=360))
        for probe in (False, True):
            protocol = {"dispatch": {"probe": probe}, "reassign": 3, "deadline": 30}
            result = run(task=shards(1000, 10), miners=miners, faults=faults, protocol=protocol)
            self.assertEqual(lost(result), 0)
            self.assertAlmostEqual(end_s(result), 360 + 70 * 10.002, delta=0.01)

    def test_a_miner_that_restarts_after_a_crash_announces_itself(self):
        protocol = {"dispatch": {}, "reassign": 1, "deadline": 2}
        result = run(task=shards(10, 1), miners=[{}], faults=churn({"from": 1.5, "until": 7}), protocol=protocol)
        self.assertEqual(lost(result), 0)
        self.assertAlmostEqual(end_s(result), 7 + 9, delta=0.03)

    def test_work_is_lost_if_nobody_will_come(self):
        faults = churn({"from": 1.5, "effect": "leave"})
        result = run(task=shards(10, 1), miners=[{"count": 2}], faults=faults, protocol={"dispatch": {}, "reassign": 9})
        self.assertEqual(lost(result), 8)
        self.assertAlmostEqual(end_s(result), 1.501)

    def test_each_leave_uses_a_retry(self):
        faults = churn(*({"from": 2 * turn + 1, "until": 2 * turn + 2, "effect": "leave"} for turn in range(4)))
        for reassign, outcomes in ((3, 4 * ["down"]), (4, [*4 * ["down"], "counted"])):
            protocol = {"dispatch": {}, "reassign": reassign}
            result = run(task=shards(1, 5), miners=[{}], faults=faults, protocol=protocol)
            self.assertEqual([row["outcome"] for row in result.tables["history"]], outcomes)

    def test_the_answer_names_probe_if_all_miners_were_overdue(self):
        faults = churn({"from": 1.5, "until": 4, "effect": "pause"})
        protocol = {"dispatch": {"probe": False}, "reassign": 1, "deadline": 2}
        result = run(task=shards(30, 1), miners=[{"count": 3}], faults=faults, protocol=protocol)
        self.assertEqual(lost(result), 27)
        self.assertIn("probe", result.findings)


class Departures(unittest.TestCase):
    @staticmethod
    def one_leaves(leaves_s, **rules):
        miners, faults = [{"count": 15}, {"name": "spot"}], churn(leaves("spot", **{"from": leaves_s}))
        return run(task=shards(320, 5), miners=miners, faults=faults, protocol={"reassign": 3, **rules})

    def test_a_chunk_ends_one_latency_after_its_miner_has_left(self):
        for deadline in ({}, {"deadline": "1 h"}):
            result = self.one_leaves(52, dispatch={}, **deadline)
            self.assertEqual((lost(result), round(end_s(result))), (0, 105))
            last = rows_of(result, 15)[-1]
            self.assertEqual((last["outcome"], float(last["ended_s"])), ("down", 52.001))

    def test_without_notice_the_round_waits(self):
        for rules in ({"notice_leave": False}, {"dispatch": {}, "notice_leave": False}):
            result = self.one_leaves(52, deadline="1 h", **rules)
            self.assertGreater(end_s(result), 3600)

    def test_notice_also_ends_a_whole_assignment(self):
        result = self.one_leaves(52, notice_leave=True)
        self.assertEqual((lost(result), float(rows_of(result, 15)[0]["ended_s"])), (0, 52.001))
        self.assertAlmostEqual(end_s(result), 100 + 10, delta=0.01)  # The others share its work.


class IdleMiners(unittest.TestCase):
    def test_they_get_retries(self):
        miners = [{"stake": 50, "speed": 3e8}, {"count": 3, "stake": 10}, {"count": 20, "stake": 1}]
        result = run(rounds=50, task=shards(1, 1), miners=miners, protocol={"deadline": 2, "reassign": 3})
        self.assertEqual(lost(result), 0)
        self.assertGreater(result.summary["outcomes"]["late"], 10)

    def test_they_get_replicas(self):
        protocol = {"replication": {"copies": 3}, "deadline": 15}
        miners, faults = [{"count": 70}, {"name": "dead", "count": 30}], churn({"groups": ["dead"]})
        result = run(rounds=500, task=shards(1, 10), miners=miners, faults=faults, protocol=protocol)
        self.assertEqual(sum(result.summary["outcomes"].values()), 3 * 500)
        self.assertAlmostEqual(lost(result), 500 * 0.025, delta=11)  # 30 * 29 * 28 / (100 * 99 * 98)

    def test_they_get_copies_to_verify(self):
        result = run(rounds=5, task=shards(1, 1), miners=[{"count": 9}], protocol={"verification": "majority"})
        self.assertEqual((lost(result), result.summary["outcomes"]["counted"]), (0, 2 * 5))

    def test_a_run_says_that_it_made_fewer_copies(self):
        fields = {"task": shards(1, 1), "miners": [{"count": 2}, {"name": "third"}]}
        fields["protocol"] = {"replication": {"copies": 3}}
        self.assertIn("fewer copies", run(faults=churn(leaves("third", until=100)), **fields).findings)
        self.assertNotIn("fewer copies", run(**fields).findings)


class Copies(unittest.TestCase):
    def assert_one_copy_each(self, result):
        received = [row for row in result.tables["history"] if row["began_s"]]
        copies = Counter((row["round"], row["miner"], row["first_shard"]) for row in received)
        self.assertEqual(max(copies.values()), 1)

    def test_a_slow_checker_is_replaced(self):
        protocol = {"dispatch": {"backups": 1}, "verification": "majority"}
        result = run(task=shards(200, 1), miners=[{"count": 9}, {"speed": 1e8}], protocol=protocol)
        self.assertEqual(lost(result), 0)
        self.assertTrue(400 / 9.1 < end_s(result) < 55, end_s(result))
        self.assert_one_copy_each(result)

    def test_each_copy_has_its_own_deadline(self):
        protocol = {"deadline": 3, "dispatch": {}, "verification": {"type": "majority", "checkers": "stake"}}
        result = run(task=shards(200, 1), miners=[{"count": 10}], protocol=protocol, incentives=SLASHING)
        self.assertEqual((lost(result), slashed(result), result.summary["outcomes"]["counted"]), (0, [], 400))
        self.assert_one_copy_each(result)

    def test_a_fast_miner_checks_no_more_than_its_share(self):
        protocol = {"dispatch": {"steal": False}, "verification": "majority"}
        result = run(task=shards(200, 1), miners=[{"count": 9}, {"speed": 1e11}], protocol=protocol)
        self.assertAlmostEqual(len(rows_of(result, 9)), 20 + 20, delta=13)

    def test_fast_accomplices_check_each_other_only_by_chance(self):
        """Two of ten take nearly all chunks. The other one is among the next two checkers in 2 of 9 cases."""
        miners = [{"count": 8}, {"count": 2, "speed": 1e12, "behavior": "sign_flip"}]
        for dispatch in ({}, {"backups": 1}):
            protocol = {"dispatch": dispatch, "verification": {"type": "majority", "copies": 3}}
            totals = run(task=shards(2000, 1), miners=miners, protocol=protocol).tables["rounds"][0]
            self.assertAlmostEqual(int(totals["accepted_wrong"]) / 2000, 2 / 9, delta=0.04)

    def test_replicas_are_chunks(self):
        protocol = {"dispatch": {}, "replication": {"copies": 2}}
        result = run(task=shards(40, 1), miners=[{"count": 4}], protocol=protocol)
        self.assertEqual(lost(result), 0)
        self.assertEqual({row["shards"] for row in result.tables["history"]}, {"1"})
        self.assertAlmostEqual(end_s(result), 20, delta=1.1)
        self.assert_one_copy_each(result)

    def test_a_quorum_is_a_share_of_the_shards(self):
        result = run(task=shards(40, 1), miners=[{"count": 4}], protocol={"dispatch": {}, "quorum": 0.5})
        self.assertEqual((result.summary["outcomes"]["counted"], round(end_s(result))), (20, 5))


class Reputation(unittest.TestCase):
    def test_a_cheat_that_was_caught_steals_nothing(self):
        miners = [{"count": 49}, {"behavior": "free_rider"}]
        protocol = {"dispatch": {}, "verification": {"type": "audit", "probability": 1}, "reputation": {}}
        result = run(rounds=3, task=shards(1000, 60), miners=miners, protocol=protocol)
        self.assertLess(share_of_last_round(result, 49), 0.05)

    def test_rare_audits_suffice(self):
        miners = [{"count": 9}, {"behavior": "free_rider"}]
        audits = {"type": "audit", "probability": 0.2}
        protocol = {"dispatch": {}, "verification": audits, "reputation": {"applies_to": ["allocation"]}}
        result = run(rounds=10, task=shards(200, 1), miners=miners, protocol=protocol)
        self.assertLess(share_of_last_round(result, 9), 0.05)

    def test_honest_miners_steal_as_before(self):
        fields = {"rounds": 3, "task": shards(30, 1), "miners": [{"stake": 50}, {"stake": 30}, {"stake": 20}]}
        protocol = {"dispatch": {}, "verification": {"type": "audit", "probability": 0.1}, "reputation": {}}
        protocol["coordinator_speed"] = 1e30
        self.assertAlmostEqual(end_s(run(protocol=protocol, **fields)), 3 * 10.02)


class Leaders(unittest.TestCase):
    @staticmethod
    def first_leader_crashes(protocol, *outages):
        return run(
            task=shards(200, 1),
            miners=[{"name": "miners", "count": 4}],
            protocol=protocol,
            validators=[{"name": "first", "stake": 1001}, {"count": 4}],
            consensus={"type": "quorum", "leader": {}},
            faults=churn({"from": 3, "groups": ["first"]}, *outages),
        )

    def test_a_leader_that_has_failed_sends_nothing(self):
        for rules in ({"deadline": 100}, {"deadline": 100, "dispatch": {}}, {"deadline": 4, "reassign": 2}):
            result = self.first_leader_crashes(rules)
            self.assertLess(max(result.column("history", "sent_s")), 3)
            self.assertEqual((end_s(result), lost(result)), (3 + 5, 200))

    def test_its_failure_ends_the_wait_for_miners(self):
        for rules in ({}, {"dispatch": {}}):
            self.assertEqual(end_s(self.first_leader_crashes(rules, leaves("miners", until=1000))), 3 + 5)


class Lateness(unittest.TestCase):
    @staticmethod
    def large_updates(**fields):
        task = {"type": "synthetic", "shards": 100, "shard_work": "1 Gflop", "result_size": "5 MB"}
        return run(rounds=3, task=task, miners=[{"count": 100}], incentives=SLASHING, **fields)

    def assert_late_without_offence(self, result):
        self.assertGreater(result.summary["outcomes"]["late"], 0)
        self.assertEqual(slashed(result), [])

    def test_a_small_miner_is_not_blamed_for_the_shards_of_a_large_one(self):
        result = run(
            rounds=3,
            task=shards(16, 1),
            miners=[{"name": "large", "stake": 1000, "speed": 1e10}, {"count": 6, "stake": 100}],
            protocol={"deadline": 2, "reassign": 3},
            incentives=SLASHING,
            faults=churn({"groups": ["large"]}),
            allocation="largest_remainder",
        )
        self.assertEqual(slashed(result), [0])

    def test_nobody_is_blamed_for_a_narrow_hub(self):
        network = {"hub": {"bandwidth": "1 Gbit/s"}}
        self.assert_late_without_offence(self.large_updates(protocol={"deadline": 2}, network=network))

    def test_nobody_is_blamed_for_a_busy_coordinator(self):
        protocol = {"deadline": 2, "message_time": "8 ms", "mode": "asynchronous", "asynchronous": {"buffer": 100}}
        self.assert_late_without_offence(self.large_updates(protocol=protocol, network={}))

    def test_a_slow_machine_a_slow_link_and_a_pause_are_offences(self):
        miners = [{}, {"speed": 1e8}, {"latency": 1}, {"name": "paused"}]
        faults = churn({"groups": ["paused"], "from": 0.5, "until": 1.7, "effect": "pause"})
        for rules in ({}, {"dispatch": {}}):
            protocol = {"deadline": 2, **rules}
            result = run(task=shards(4, 1), miners=miners, protocol=protocol, faults=faults, incentives=SLASHING)
            self.assertEqual(slashed(result), [1, 2, 3])

    def test_a_long_shard_is_no_offence_and_is_named(self):
        protocol = {"deadline": 5, "dispatch": {}, "reassign": 1}
        result = run(task=timed(1, 1, 1, 9), miners=[{"count": 4}], protocol=protocol, incentives=SLASHING)
        self.assert_late_without_offence(result)
        self.assertIn("hard 3", result.findings)


class Votes(unittest.TestCase):
    def test_asynchronous_votes_share_the_link_of_the_hub(self):
        fields = {"rounds": 3, "task": shards(4, 0.25), "miners": [{"count": 4}], "consensus": "quorum"}
        fields |= {"validators": [{"count": 100}], "network": {"hub": {"bandwidth": "10 Mbit/s"}, "tcp": False}}
        result = run(protocol={"mode": "asynchronous", "asynchronous": {"buffer": 4}}, **fields)
        self.assertLess(8 * result.summary["bytes"] / end_s(result), 10e6)
        self.assertAlmostEqual(end_s(result), end_s(run(**fields)), delta=0.01)


class UnequalShards(unittest.TestCase):
    @staticmethod
    def round_s(task, miners, network=INSTANT, **protocol):
        return round(end_s(run(task=task, miners=miners, network=network, protocol=protocol)), 5)

    def test_shards_are_divided_by_number_and_paid_by_length(self):
        result = run(task=timed(1, 1, 3, 5), miners=[{"count": 2}], network=INSTANT)
        self.assertEqual((round(end_s(result), 5), result.column("miners", "reward")), (8, [8e8, 2e8]))

    def test_a_shared_queue_keeps_the_order_of_the_shards(self):
        for lengths, expected_s in (((4, 1, 1, 1, 1), 4), ((1, 1, 1, 1, 4), 6)):
            self.assertEqual(self.round_s(timed(*lengths), [{"count": 2}], dispatch={"queue": "shared"}), expected_s)

    def test_a_shared_queue_ignores_stake(self):
        miners = [{"stake": 1e6}, {"count": 3}]
        result = run(rounds=100, task=shards(2, 1), miners=miners, protocol={"dispatch": {"queue": "shared"}})
        self.assertAlmostEqual(len(rows_of(result, 0)), 50, delta=15)

    def test_a_shared_queue_shows_the_moved_work(self):
        result = run(task=shards(40, 1), miners=[{}, {"speed": 3e9}], protocol={"dispatch": {"queue": "shared"}})
        self.assertIn("work moved from stake 25.0 %", result.findings)

    def test_cores_wait_for_the_slowest_shard_of_a_chunk(self):
        for protocol, expected_s in (({}, 3), ({"dispatch": {"per_core": False}}, 4), ({"dispatch": {}}, 3)):
            self.assertEqual(self.round_s(timed(3, 1, 1, 1), [{"cores": 2}], **protocol), expected_s)

    def test_prefetching_hides_the_latency(self):
        far = {"link": {"latency": 0.5}}
        self.assertEqual(self.round_s(shards(10, 1), [{}], far, dispatch={}), 10 * (1 + 2 * 0.5))
        self.assertEqual(self.round_s(shards(10, 1), [{}], far, dispatch={"prefetch": 1}), 10 * 1 + 2 * 0.5)

    def test_everybody_gets_a_first_chunk_before_anybody_a_second(self):
        self.assertEqual(self.round_s(shards(4, 1), [{"count": 4}], dispatch={"prefetch": 3, "queue": "shared"}), 1)

    def test_a_deadline_begins_when_the_chunk_before_has_ended(self):
        result = run(task=shards(4, 1), miners=[{}], protocol={"deadline": 1.5, "dispatch": {"prefetch": 3}})
        self.assertEqual((lost(result), round(end_s(result), 5)), (0, 4.002))

    def test_later_chunks_do_not_keep_a_lost_one_open(self):
        protocol = {"deadline": 3, "reassign": 9, "dispatch": {"prefetch": 1, "probe": True}}
        result = run(task=shards(100, 1), miners=[{"count": 2}], protocol=protocol, faults={"loss": {"rate": 0.05}})
        missed = [row for row in result.tables["history"] if row["outcome"] == "lost"]
        self.assertLessEqual(max(float(row["ended_s"]) - float(row["sent_s"]) for row in missed), 2 * 3)

    def test_prefetched_chunks_of_an_overdue_miner_use_no_retry(self):
        protocol = {"deadline": 2, "dispatch": {"prefetch": 2}}
        result = run(task=shards(6, 1), miners=[{}, {"speed": 1e8}], protocol=protocol)
        self.assertEqual((lost(result), result.summary["outcomes"]["counted"]), (1, 5))


if __name__ == "__main__":
    unittest.main()
