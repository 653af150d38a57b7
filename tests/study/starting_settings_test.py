# SPDX-License-Identifier: Apache-2.0
"""The decision of `scale` depends on the machines and the job, and not on the settings from which it starts."""

import sys
from pathlib import Path
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

NO_SIZES = {"type": "synthetic", "shard_size": 0, "result_size": 0}
STRAGGLERS = {"type": "share_of_rounds", "share": 0.05, "factor": 5}
GIGABIT = {"link": {"bandwidth": "1 Gbit/s", "latency": "1 ms"}}
FLEET = [{"name": "new", "count": 10, "speed": "4 Gflop/s"}, {"name": "old", "count": 10}]
BATCH = {"type": "timing", "parameters": "25M", "scaling": "strong"}


def timing(parameters, step_time, **fields):
    return {"type": "timing", "parameters": parameters, "step_time": step_time} | fields


def listed(lengths):
    return NO_SIZES | {"shard_time": {"type": "explicit", "values": lengths}}


def regions(**far):
    halves = [{"name": "near", "share": 0.5}, {"name": "far", "share": 0.5} | far]
    return {"type": "regions", "latency": "60 ms", "regions": halves}


def crashes(up, down):
    return {"churn": [{"type": "exponential", "up": up, "down": down}]}


class Case(StudyCase):
    def scale(self, nodes, *flags, **config):
        """Returns the values of the decision. `said` has the printed text."""
        self.write("network.json", {"rounds": 1, "miners": [{"count": 16}]} | config)
        self.said = self.call("scale", "network.json", f"--nodes={nodes}", "--out=out", "--force", *flags)
        return self.decided()

    def trade_off(self):
        return self.said.partition("With a trade-off")[2].partition("With more hardware")[0]

    def round_s(self, *changes):
        self.call("run", "out/decision.json", *changes, "--out=run", "--force")
        return self.read("run/summary.json")["round_s"]


class Settings(Case):
    """Each test starts with a poor value of one row of the table."""

    def check(self, decided, change, most_s):
        self.assertLessEqual(change.items(), decided["set"].items(), self.said)
        self.assertLess(decided["time_s"], most_s, self.said)

    def test_rounding(self):
        # Adams's rule gives a shard of 100 s to each slow miner.
        miners = [{"count": 10, "stake": 100}, {"count": 2, "stake": 1, "speed": "10 Mflop/s"}]
        decided = self.scale(12, task=NO_SIZES | {"shards": 30, "shard_time": 1}, miners=miners, allocation="adams")
        self.check(decided, {"/allocation/type": "dhondt"}, 3.1)

    def test_weighting(self):
        miners = [{"count": 8, "stake": 4, "speed": "4 Gflop/s"}, {"count": 8, "stake": 1}]
        task = NO_SIZES | {"shards": 400, "shard_time": 1}
        decided = self.scale(16, task=task, miners=miners, allocation={"weighting": "equal"})
        self.check(decided, {"/allocation/weighting": "stake"}, 10.1)

    def test_a_queue_that_only_costs_time(self):
        task = NO_SIZES | {"shards": 320, "shard_time": 1, "result_size": "100 MB"}
        decided = self.scale(16, task=task, network=GIGABIT, protocol={"dispatch": {"chunk": 2}})
        self.assertLess(decided["time_s"], 20 + 16 * 0.8 + 1, self.said)

    def test_the_shared_queue(self):
        decided = self.scale("4,8", task=listed([100] * 4 + [5] * 80))
        self.check(decided, {"/protocol/dispatch/queue": "shared"}, 102)

    def test_chunk(self):
        task = NO_SIZES | {"shards": 400, "shard_time": 1}
        miners = [{"slowdown": {"type": "lognormal", "sigma": 0.01}, "count": 16}]
        decided = self.scale(16, task=task, miners=miners, protocol={"dispatch": {"queue": "shared", "chunk": 100}})
        self.assertLess(decided["time_s"], 27, self.said)

    def test_stealing(self):
        task = NO_SIZES | {"shards": 500, "shard_time": 1}
        protocol = {"dispatch": {"steal": False}}
        self.assertLess(self.scale(20, task=task, miners=FLEET, protocol=protocol)["time_s"], 11.5, self.said)

    def test_prefetch(self):
        task = NO_SIZES | {"shards": 100, "shard_time": 60}
        decided = self.scale("10,20", task=task, miners=FLEET, protocol={"dispatch": {"queue": "shared", "prefetch": 3}})
        self.assertLess(decided["time_s"], 121, self.said)

    def test_backups(self):
        miners = [{"count": 15}, {"speed": "10 Mflop/s"}]
        decided = self.scale(16, task=NO_SIZES | {"shards": 60, "shard_time": 1}, miners=miners, protocol={"dispatch": {}})
        self.assertLess(decided["time_s"], 5.5, self.said)

    def test_per_core(self):
        miners = [{"count": 2, "cores": 8}]
        protocol = {"dispatch": {"queue": "shared", "per_core": False}}
        decided = self.scale(2, task=listed(([20] + [1] * 7) * 8), miners=miners, protocol=protocol)
        self.check(decided, {"/protocol/dispatch/per_core": True}, 31)

    @slow
    def test_a_queue_with_checks_needs_pieces(self):
        # Without pieces, the best queue has chunks of one shard, and no single step leads from there to "guided".
        speed = {"type": "by_stake", "value": "500 Mflop/s", "sigma": 0.5}
        honest = {"count": 490, "stake": {"type": "lognormal", "median": 1, "sigma": 2}, "speed": speed}
        miners = [honest, {"count": 10, "stake": 20, "speed": "10 Gflop/s", "behavior": "sign_flip"}]
        task = {"type": "synthetic", "shards": 20_000, "shard_work": "1 Gflop", "shard_size": "100 B", "result_size": "10 kB"}
        network = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}}
        protocol = {"verification": "majority", "reputation": {}, "deadline": "10 min", "reassign": 4}
        faults = crashes("1 h", "3 min")
        decided = self.scale(200, "--miniature=50", seed=1, task=task, miners=miners, network=network, faults=faults, protocol=protocol)
        self.check(decided, {"/protocol/dispatch/queue": "guided", "/protocol/pieces": True}, 100)

    def test_written_sums_do_not_hide_the_queue(self):
        task = NO_SIZES | {"shards": 160, "shard_time": 2, "result_size": "10 MB"}
        decided = self.scale(32, task=task, network=regions(uplink="20 Mbit/s"), protocol={"accumulate": True})
        self.assertLess(decided["time_s"], 24, self.said)

    def test_a_store_becomes_a_ring(self):
        decided = self.scale("8,16,32,64", task=timing("25M", 10), network=GIGABIT, exchange="all_gather")
        self.check(decided, {"/exchange/type": "all_reduce"}, 12)
        self.assertEqual(decided["nodes"], 64)

    def test_a_ring_of_many_steps_becomes_all_to_all(self):
        network = {"link": {"bandwidth": "50 GB/s", "latency": "25 us"}}
        decided = self.scale("8,64,256", task=timing("25M", "5 ms"), network=network, exchange="all_reduce")
        self.check(decided, {"/exchange/all_to_all": True}, 0.01)

    def test_all_to_all_across_a_narrow_link_becomes_a_ring(self):
        exchange = {"type": "all_reduce", "all_to_all": True}
        decided = self.scale(36, task=timing("50M", 20), network=regions(uplink="100 Mbit/s"), exchange=exchange)
        self.check(decided, {"/exchange/all_to_all": None}, 60)

    def test_a_batch_gets_shards_and_a_queue(self):
        decided = self.scale(16, rounds=10, task=BATCH | {"step_time": 400}, miners=[{"slowdown": STRAGGLERS}], network=GIGABIT)
        self.assertLess(decided["time_s"], 40, self.said)

    @slow
    def test_a_batch_gets_shards_and_retries(self):
        faults, protocol = crashes("30 min", "3 min"), {"deadline": 120}
        decided = self.scale(16, rounds=10, task=BATCH | {"step_time": 600}, network=GIGABIT, faults=faults, protocol=protocol)
        self.assertEqual(decided["lost_share"], 0, self.said)
        self.assertLess(decided["time_s"], 52, self.said)

    def test_a_deadline_that_cuts_off_work_goes(self):
        decided = self.scale(16, task=NO_SIZES | {"shards": 160, "shard_time": 1}, protocol={"deadline": 5, "reassign": 1})
        self.assertEqual(decided["lost_share"], 0, self.said)
        self.assertLess(decided["time_s"], 10.5, self.said)

    def test_a_deadline_without_retries_is_a_trade_off(self):
        decided = self.scale(32, rounds=5, task=timing("1M", 20), miners=[{"slowdown": STRAGGLERS}])
        self.assertEqual(decided["lost_share"], 0)
        self.assertIn("With a trade-off", self.said)
        self.assertTrue(
            any(list(option["set"]) == ["/protocol/deadline"] for option in self.read("out/advice.json")), self.said
        )


class Guards(Case):
    @slow
    def test_chunks_of_one_shard_keep_the_number_of_shards(self):
        protocol = {"deadline": 690, "dispatch": {"queue": "shared"}}
        decided = self.scale(64, seed=4389, rounds=5, task=timing("10M", 1000, shards=240), faults=crashes(5000, 30), protocol=protocol,
                             network={"tcp": False})
        self.assertFalse({"/task/shards", "/protocol/dispatch/chunk", "/protocol/dispatch"} & decided["set"].keys())
        self.assertLess(decided["time_s"], 25, self.said)

    def test_a_ring_is_a_trade_off_if_the_miners_train_no_model(self):
        task = {"type": "synthetic", "shards_per_miner": 32, "shard_work": "5 Tflop", "shard_size": "100 kB", "result_size": "100 MB"}
        network = {"hub": {"bandwidth": "25 Gbit/s"}, "link": {"bandwidth": "10 Gbit/s", "latency": "0.2 ms"}}
        decided = self.scale("128,512", task=task, miners=[{"speed": "30 Tflop/s"}], network=network)
        self.assertNotIn("/exchange/type", decided["set"])
        self.assertIn("/exchange/type=all_reduce all-reduce", self.trade_off())

    def test_a_direct_exchange_does_not_evade_the_time_of_messages(self):
        self.scale(64, task=timing("25M", 1), network=GIGABIT, protocol={"message_time": "10 ms"})
        self.assertNotIn("all_reduce", self.text("out/advice.json"))

    def test_a_robust_rule_keeps_its_exchange(self):
        self.scale(64, task=timing("25M", 1), network=GIGABIT, aggregation="coordinate_median")
        self.assertNotIn("/exchange/type", self.text("out/advice.json"))

    def test_a_line_says_that_it_removes_a_cap_on_stake(self):
        allocation = {"weighting": {"type": "capped", "maximum_share": 0.2}}
        self.scale(20, task=NO_SIZES | {"shards": 500, "shard_time": 1}, miners=FLEET, allocation=allocation)
        self.assertIn("Your cap on stake no longer applies.", self.said.partition("Decision")[2].partition("stakemine")[0])

    def test_unequal_shards_get_no_quorum(self):
        self.scale("8,16", task=listed([5] * 80 + [100] * 4), protocol={"dispatch": {"queue": "shared"}})
        self.assertNotIn("quorum", self.said + self.text("out/advice.json"))

    def test_the_hub_that_replaces_a_tree_brings_a_queue(self):
        task = NO_SIZES | {"shards": 640, "shard_time": 1}
        self.scale(16, task=task, miners=[{"count": 16, "slowdown": STRAGGLERS | {"share": 0.3}}], exchange="tree")
        changes = self.decided()["set"]
        self.assertEqual((changes["/exchange/type"], changes["/protocol/dispatch/queue"]), ("hub", "guided"))

    @slow
    def test_a_queue_keeps_its_protection_against_crashes_that_the_climb_has_not_met(self):
        task = {"type": "synthetic", "shards": 4000, "shard_time": 1, "shard_size": "1 kB", "result_size": "500 kB"}
        network = {"hub": {"bandwidth": "8 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "30 ms"}}
        self.scale("96,384", seed=39, rounds=3, task=task, network=network, faults=crashes("4 h", "30 s"),
                   protocol={"deadline": "600 s", "reassign": 2})
        self.assertLess(self.round_s("--rounds=60", "--seed=900"), 13, self.said)  # Computing takes 10.4 s.

    @slow
    def test_a_levelling_invents_no_link(self):
        task = NO_SIZES | {"shards": 640, "shard_time": 1, "shard_size": "20 MB"}
        self.scale("16,32", task=task, network=regions(downlink="100 Mbit/s") | GIGABIT)
        self.assertNotIn("Tbit/s", self.said + self.text("out/advice.json"))
        self.assertIn("With more hardware", self.said)

    def test_the_decision_changes_only_settings_that_gain(self):
        written = {"/allocation/type": "webster", "/protocol/dispatch/prefetch": 3, "/protocol/dispatch/backups": 1}
        flags = [f"--set={pointer}={value}" for pointer, value in written.items()]
        task = NO_SIZES | {"shards": 100, "shard_time": 60}
        decided = self.scale(20, *flags, task=task, miners=FLEET, protocol={"dispatch": {"queue": "shared"}})
        self.assertEqual(len(decided["set"]), 1, decided)
        for pointer in decided["set"].keys() & written.keys():
            self.assertGreater(self.round_s(f"--set={pointer}={written[pointer]}"), 1.04 * decided["time_s"])

    def test_a_target_says_that_it_replaces_a_written_stop(self):
        task = {"type": "learning", "data": "make_blobs", "placement": "iid"}
        self.scale(4, "--target=0.5", "--repetitions=1", rounds=5, task=task, stop_when="virtual_time_s >= 100")
        self.assertIn("The target replaces your `stop_when`", self.said)


class SeedsAndSizes(Case):
    @slow
    def test_the_seed_does_not_decide_the_veto_on_wrong_work(self):
        stake = {"type": "lognormal", "median": 10, "sigma": 1}
        miners = [{"count": 22, "stake": stake}, {"count": 2, "behavior": "sign_flip", "stake": stake}]
        task = NO_SIZES | {"shards": 120, "shard_time": 2}
        for seed in (1, 101, 201):
            with self.subTest(seed=seed):
                decided = self.scale(24, seed=seed, rounds=5, task=task, miners=miners, protocol={"verification": "majority"})
                self.assertLess(decided["time_s"], 31, self.said)

    def test_a_small_size_is_not_skipped(self):
        task = NO_SIZES | {"shards": 1_000_000, "shard_work": "20 Mflop", "result_size": "1 MB"}
        miners = [{"speed": {"type": "zipf", "maximum": "1000 Gflop/s", "exponent": 1.5}}]
        decided = self.scale("10,100,1000", "--repetitions=2", task=task, miners=miners, network={"hub": {"bandwidth": "1 Gbit/s"}})
        self.assertLess(decided["time_s"], 9.7, self.said)

    @slow
    def test_sizes_that_lose_do_not_change_the_decision(self):
        config = {
            "seed": 684,
            "task": {"type": "synthetic", "shards": 18, "shard_work": 4e9, "shard_size": 1e5, "result_size": 2e7},
            "miners": [{"name": "a", "count": 4}, {"name": "b", "count": 2, "stake": 2, "speed": 2e9}],
            "network": {"hub": {"bandwidth": 1e8}, "link": {"bandwidth": 1e8, "latency": 0.02}},
            "protocol": {"reassign": 4, "deadline": 75},
            "faults": {"churn": [{"from": 4.6, "until": 117.1, "groups": ["b"], "effect": "crash"}]},
        }
        few_s = self.scale("6,12", **config)["time_s"]
        self.assertLess(self.scale("3,6,12,24", **config)["time_s"], 1.1 * few_s, self.said)

    def test_longer_runs_of_an_exact_design_need_one_seed(self):
        exchange = {"type": "all_reduce"}
        self.scale(32, "--repetitions=12", rounds=20, task=timing("1M", 0.1), network={"link": {"latency": "15 ms"}}, exchange=exchange)
        self.round_s()
        digest = self.read("run/summary.json")["digest"]
        self.assertEqual(self.text("out/trials.journal").count(digest), 1, self.said)

    def test_a_rare_straggler_leaves_no_wrong_time_confirmed(self):
        # It strikes in 0.6 % of the rounds, and then takes 2,500 s instead of 5 s.
        miners = [{"slowdown": {"type": "share_of_rounds", "share": 0.0003, "factor": 500}}]
        decided = self.scale(20, task=NO_SIZES | {"shards": 100, "shard_time": 1}, miners=miners)
        self.assertTrue(decided["set"] or not decided["confirmed"], self.said)

    def test_a_warm_up_confirms_no_advice(self):
        network = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "2 ms"}}
        miners = [{"slowdown": {"type": "lognormal", "sigma": 0.25}}]
        self.scale(40, "--repetitions=2", rounds=60, task=timing("3M", 1), miners=miners, network=network, protocol={"mode": "asynchronous"})
        servers = [option for option in self.read("out/advice.json") if "/network/hub/servers" in option["set"]]
        self.assertTrue(servers)
        # In 5,000 rounds, ten servers gain a factor of 3.3.
        self.assertEqual([option for option in servers if option["confirmed"] and option["times_as_fast"] > 4], [])


class Bottlenecks(Case):
    def test_unequal_shards(self):
        # 84 shards of the mean length of 9.52 s need six turns of 16 miners, instead of 125 s.
        self.scale("8,16", task=listed([5] * 80 + [100] * 4), protocol={"dispatch": {"queue": "shared"}})
        self.assertIn("Bottleneck at 16 nodes: unequal shards (2.2× as fast without it)", self.said)

    def test_large_chunks(self):
        # Four miners take 16 shards of a second each, and twelve get none. Single shards need four turns.
        self.scale("8,16", task=NO_SIZES | {"shards": 64, "shard_time": 1}, protocol={"dispatch": {"queue": "shared", "chunk": 16}})
        self.assertRegex(self.said, r"Bottleneck at 16 nodes: large chunks \((3\.[89]|4\.0)× as fast without it\)")

    def test_verification(self):
        self.scale("16,32", task=NO_SIZES | {"shards": 64, "shard_time": 1}, protocol={"verification": {"type": "majority", "copies": 9}})
        self.assertRegex(self.said, r"Bottleneck at 32 nodes: verification \((4\.9|5\.0)× as fast without it\)")


if __name__ == "__main__":
    unittest.main()
