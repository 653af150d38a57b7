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
NETWORK = {"hub": {"bandwidth": 1e15}, "link": LINK, "tcp": False}
CHUNKS = {"dispatch": {"chunk": 5, "steal": False}}
SUMS = CHUNKS | {"accumulate": True}


def run(protocol, **fields):
    config = {"seed": 1, "rounds": 1, "task": TASK, "miners": MINERS, "network": NETWORK}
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

    def test_a_restart_destroys_results_while_the_request_for_their_sum_travels_to_an_aggregator(self):
        tree = {"type": "tree", "aggregators": 1, "latency": 2}
        result = run({"accumulate": True, "deadline": 30}, exchange=tree, faults=outage("crash", 19.5, 20))
        self.assertEqual([round(float(row["sent_s"])) for row in result.tables["history"] if row["shards"] == "0"], [19] * 3)
        self.assertEqual(figures(result)[2], 10)

    def test_a_crash_costs_a_deadline_and_a_goodbye_ends_the_wait(self):
        for effect, round_s in (("crash", 31), ("leave", 12)):
            self.assertEqual(figures(run(SUMS | {"deadline": 20}, faults=outage(effect, 11.5)))[::2], (round_s, 10))

    def test_a_lost_sum_is_asked_for_again(self):
        thin = [*MINERS[:2], MINERS[2] | {"upload": 8e7}]
        for faults in ({"partitions": [{"groups": ["c"], "from": 20, "until": 65}]}, outage("pause", 20, 65)):
            with self.subTest(faults):
                result = run(with_heartbeats(20), miners=thin, faults=faults)
                self.assertEqual(figures(result)[2], 10)
                self.assertRegex(warnings(result), "1 of the miners' sums missed /protocol/deadline.*/protocol/reassign")
                result = run(with_heartbeats(20) | {"reassign": 4}, miners=thin, faults=faults)
                self.assertEqual(figures(result)[2], 0)
                self.assertNotIn("sums missed", warnings(result))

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
        narrow = {"network": NETWORK | {"hub": {"bandwidth": 1e9}}}
        self.assertRegex(warnings(run(CHUNKS, **narrow)), "results fill a link.*/protocol/accumulate")
        self.assertRegex(warnings(run(CHUNKS | {"replication": {"copies": 2}}, **narrow)), "results fill a link")
        self.assertNotIn("results fill", warnings(run(SUMS, **narrow)) + warnings(run({}, **narrow)))
        self.assertIn("only delays the uploads", warnings(run({"accumulate": True})))


if __name__ == "__main__":
    unittest.main()
