# SPDX-License-Identifier: Apache-2.0
"""The task `timing` with shards, and /protocol/accumulate. Usage: large_models_test.py PROGRAM

Three miners compute for 10 s. The model, an update and a sum each take 1 s on a miner's link."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "timing", "parameters": 10**9, "number_size": 1, "local_steps": 2, "step_work": 3e10, "shards": 60}
MINERS = [{"name": name, "stake": stake, "speed": stake * 1e9} for name, stake in (("a", 3), ("b", 2), ("c", 1))]
LINK = {"bandwidth": 8e9, "latency": 1e-6}
CHUNKS = {"dispatch": {"chunk": 5, "steal": False}}
SUMS = CHUNKS | {"accumulate": True}


def run(protocol, **fields):
    config = {"seed": 1, "rounds": 1, "task": TASK, "miners": MINERS, "network": {"hub": {"bandwidth": 1e15}, "link": LINK}}
    return WholeRun(PROGRAM, config | {"protocol": protocol} | fields, ["--history"])


def figures(result):
    """The seconds, the gigabytes and the lost shards of the last round."""
    last = result.tables["rounds"][-1]
    return round(float(last["duration_s"]), 2), round(float(last["bytes"]) / 1e9, 2), int(last.get("lost_shards", 0))


def warnings(result):
    return " ".join(result.summary.get("warnings", []))


def outage(effect, from_s, until_s=1e6):
    return {"churn": [{"groups": ["c"], "effect": effect, "from": from_s, "until": until_s}]}


def with_heartbeats(deadline_s):
    return SUMS | {"dispatch": CHUNKS["dispatch"] | {"heartbeat": True}, "deadline": deadline_s}


class Shards(unittest.TestCase):
    def test_stake_divides_the_batch(self):
        self.assertEqual(run({}).column("miners", "shards"), [30, 20, 10])
        self.assertEqual(figures(run({})), (12, 6, 0))
        self.assertEqual(figures(run({}, task=TASK | {"shard_size": 1e8})), (15, 12, 0))

    def test_a_batch_without_shards_says_that_it_ignores_the_stakes(self):
        whole = {key: value for key, value in TASK.items() if key != "shards"} | {"scaling": "strong"}
        self.assertEqual(figures(run({}, task=whole)), (22, 6, 0))
        self.assertIn("ignores the stakes", warnings(run({}, task=whole)))
        self.assertNotIn("ignores the stakes", warnings(run({}, task=whole, miners=[{"count": 3}])) + warnings(run({})))

    def test_audits_without_a_cost_are_a_deciding_default(self):
        audits = {"verification": {"type": "audit", "probability": 1}}
        self.assertIn("audits take no time", run(audits).findings)
        self.assertNotIn("audits take no time", run(audits | {"coordinator_speed": 1e9}).findings)

    def test_contradictions_are_refused_with_a_remedy(self):
        for fields, words in (
            ({"task": TASK | {"match_speed": True}}, "nominal_speed"),
            ({"task": TASK | {"scaling": "weak"}}, "one global batch"),
            ({"task": {"type": "timing", "parameters": 1, "step_time": 1, "shard_size": 1}}, 'without "shards"'),
            ({"exchange": "gossip"}, "without shards"),
            ({"exchange": {"fragments": 2}}, "without shards"),
            ({"exchange": "all_reduce"}, "--set /protocol/accumulate=true"),
        ):
            with self.assertRaisesRegex(RuntimeError, f"(?s)status 2.*{words}"):
                run(CHUNKS, **fields)


class Sums(unittest.TestCase):
    def test_each_miner_uploads_once(self):
        self.assertEqual(figures(run(CHUNKS)), (17, 15, 0))
        result = run(SUMS)
        self.assertEqual(figures(result), (12, 6, 0))
        self.assertEqual([round(float(row["sent_s"])) for row in result.tables["history"] if row["shards"] == "0"], [11] * 3)
        self.assertAlmostEqual(result.column("waits", "upload_s")[0], 1, places=3)

    def test_copies_need_no_second_model_and_cheats_send_no_sum(self):
        miners = [{"count": 5}, {"behavior": "sign_flip"}]
        for more in ({}, CHUNKS):
            result = run({"accumulate": True, "verification": "majority"} | more, miners=miners)
            self.assertEqual(figures(result)[1:], (11, 0))
            self.assertEqual(result.column("miners", "reward")[5], 0)

    def test_a_restart_destroys_only_earlier_results(self):
        result = run(SUMS | {"deadline": 20, "reassign": 1}, faults=outage("crash", 7, 8))
        self.assertEqual(figures(result), (15, 7, 5))
        self.assertIn("8 % of the shards were accepted and then lost", warnings(result))
        self.assertAlmostEqual(result.column("miners", "reward")[2] / 1e9, 5 / 55)

    def test_a_crash_costs_a_deadline_and_a_goodbye_ends_the_wait(self):
        for effect, round_s in (("crash", 31), ("leave", 12)):
            self.assertEqual(figures(run(SUMS | {"deadline": 20}, faults=outage(effect, 11.5)))[::2], (round_s, 10))

    def test_a_lost_sum_is_asked_for_again(self):
        cut = {"partitions": [{"groups": ["c"], "from": 11.5, "until": 13}]}
        for reassign, expected in ((0, (31, 10)), (1, (32, 0))):
            self.assertEqual(figures(run(SUMS | {"deadline": 20, "reassign": reassign}, faults=cut))[::2], expected)

    def test_heartbeats_wait_for_models_and_sums_and_a_thin_link_is_named(self):
        self.assertEqual(figures(run(with_heartbeats(2), task=TASK | {"parameters": 10**10})), (30, 60, 0))
        thin = [*MINERS[:2], MINERS[2] | {"upload": 8e7}]
        result = run(with_heartbeats(2), miners=thin)
        self.assertEqual(figures(result)[::2], (111, 0))
        self.assertRegex(warnings(result), "uploads take 90 % .* miner 2, which sends its sum")
        self.assertNotIn("sends its sum", warnings(run(with_heartbeats(2), task=TASK | {"parameters": 10**10})))

    def test_a_sum_is_given_up_after_a_whole_silence_or_a_restart(self):
        thin = [*MINERS[:2], MINERS[2] | {"upload": 8e7}]
        for faults, expected in ((outage("pause", 20, 39), (111, 0)), (outage("pause", 20, 41), (40, 10)),
                                 (outage("crash", 20), (40, 10)), (outage("crash", 20, 25), (25, 10))):
            self.assertEqual(figures(run(with_heartbeats(20), miners=thin, faults=faults))[::2], expected)

    def test_a_crash_during_the_roll_call_keeps_a_miner_out_of_the_ring(self):
        # Miner a dies after its receipt, so the roll call lasts a deadline. Miner c answers it, and then restarts.
        miners = [MINERS[0] | {"speed": 6e9}, *MINERS[1:]]
        faults = {"churn": [{"groups": ["a"], "from": 8}, *outage("crash", 15, 16)["churn"]]}
        result = run(SUMS | {"deadline": 20}, miners=miners, exchange="all_reduce", faults=faults)
        self.assertEqual((figures(result)[::2], result.summary["outcomes"]["down"]), ((35, 40), 40))

    def test_a_crash_before_or_during_the_sum_destroys_the_model(self):
        changes = {"type": "hub", "download_compression": [{"type": "top_k", "share": 0.001}]}
        miners = [*MINERS[:2], MINERS[2] | {"speed": 2e9}]
        for faults, gigabytes in (({}, 3), (outage("crash", 8, 9), 4), (outage("crash", 11.5, 11.6), 4)):
            result = run(SUMS | {"deadline": 20}, miners=miners, exchange=changes, rounds=2, faults=faults)
            self.assertEqual(round(figures(result)[1]), gigabytes)

    def test_a_late_sum_is_downtime_only_if_it_would_be_late_alone(self):
        slashing = {"incentives": {"slashing": {"downtime": 0.5}}}
        shared = run(SUMS | {"deadline": 20}, network={"hub": {"upload": 1e15, "download": 8e8}, "link": LINK}, **slashing)
        thin = run(SUMS | {"deadline": 20}, miners=[*MINERS[:2], MINERS[2] | {"upload": 8e7}], **slashing)
        for result, lost, stakes in ((shared, 60, [3, 2, 1]), (thin, 10, [3, 2, 0.5])):
            self.assertEqual(figures(result)[2], lost)
            self.assertEqual([float(row.get("stake_at_end", row["stake"])) for row in result.tables["miners"]], stakes)
            self.assertIn("sums missed /protocol/deadline", warnings(result))

    def test_a_ring_adds_the_sums_and_its_members_keep_the_model(self):
        self.assertEqual(figures(run(SUMS, exchange="all_reduce", rounds=2)), (11.33, 4, 0))
        result = run(SUMS | {"deadline": 20}, exchange="all_reduce", rounds=2, faults=outage("leave", 10.5, 11))
        self.assertEqual(result.column("rounds", "lost_shards"), [10, 0])
        self.assertEqual(figures(result), (12.33, 5, 0))

    def test_lost_sums_are_named_without_an_order(self):
        for exchange in ("hub", "all_reduce"):
            said = warnings(run(SUMS | {"deadline": 20}, exchange=exchange, faults=outage("leave", 7, 8)))
            self.assertIn("before sending their sums (/protocol/accumulate)", said)
            self.assertNotIn("remove", said)

    def test_a_tree_combines_checked_sums_only_under_a_mean(self):
        tree = {"exchange": {"type": "tree", "aggregators": 2}, "miners": [{"count": 6}]}
        for rule, gigabytes in (("mean", 2 + 6 + 6 + 2), ("coordinate_median", 2 + 6 + 6 + 6)):
            self.assertEqual(figures(run({"accumulate": True, "verification": "majority"}, aggregation=rule, **tree))[1], gigabytes)

    def test_the_same_assignments_learn_the_same_model_under_both_clocks(self):
        task = {"type": "learning", "data": "make_classification", "placement": {"type": "coordinator", "shards": 60}}
        losses = {
            run({"accumulate": accumulate, "verification": "majority"}, task=task, rounds=3, runtime={"clock": clock}).summary["train_loss"]
            for accumulate in (False, True)
            for clock in ("virtual", "wall")
        }
        self.assertEqual(len(losses), 1)

    def test_results_that_cannot_be_added_or_compared_by_receipts_are_refused(self):
        with self.assertRaisesRegex(RuntimeError, "status 2.*rows are not added up"):
            run(SUMS, task={"type": "row_times_stake", "data": "make_regression"})
        with self.assertRaisesRegex(RuntimeError, "status 2.*receipts have no numbers"):
            run(SUMS | {"verification": "overlap"})

    def test_warnings_name_full_links_and_needless_sums(self):
        narrow = {"network": {"hub": {"bandwidth": 1e9}, "link": LINK}}
        self.assertRegex(warnings(run(CHUNKS, **narrow)), "results fill a link.*/protocol/accumulate")
        self.assertRegex(warnings(run(CHUNKS | {"replication": {"copies": 2}}, **narrow)), "results fill a link")
        self.assertNotIn("results fill", warnings(run(SUMS, **narrow)) + warnings(run({}, **narrow)))
        self.assertIn("only delays the uploads", warnings(run({"accumulate": True})))


if __name__ == "__main__":
    unittest.main()
