# SPDX-License-Identifier: Apache-2.0
"""Follows the decision of `scale`, and checks that it is right."""

import sys
import re
import unittest
from pathlib import Path

from star_case import BY_STAKE, CRASHES, STAR, Case

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

FAST_LINKS = {"rounds": 4, "network": {"hub": {"bandwidth": 1e10}, "link": {"bandwidth": 1e8, "latency": 0.02}}}


class Decisions(Case):
    def test_the_decision_names_the_best_size_of_the_advised_design(self):
        said = self.on(STAR, "scale", "--nodes", "25,100,400", "--set", "/network/tcp=false")
        decision = "Decision: 71 nodes, 33.4 s a round, as written. 100 nodes as written are only 4.2 % faster."
        self.assertIn(f"without it). {decision} stakemine run out/decision.json", said)
        self.assertIn("With more hardware: 400 nodes", said)
        self.assertNotIn("Fastest of these sizes", said)
        self.assertIn("Fastest of these sizes: 100 nodes, 32 s", self.text("out/findings.json"))
        self.assertTrue(self.page_data("out")["answer"].startswith("Decision: 71 nodes"))
        self.call("run", "out/decision-hardware.json", "--out", "run")
        self.assertAlmostEqual(self.read("run/summary.json")["round_s"], self.decided("hardware")["time_s"])

    def test_a_larger_job_is_no_reason_for_more_nodes(self):
        config = {**STAR, "task": {**STAR["task"], "shards": 30, "shard_time": "100 s", "result_size": 0},
                  "protocol": {"dispatch": {}}}
        self.assertIn("Decision: 30 nodes, 100 s a round, as written", self.on(config, "scale", "--nodes", "10,30,100"))

    @slow
    def test_a_smaller_size_wins_with_its_own_option(self):
        config = {
            "rounds": 4,
            "task": {"type": "synthetic", "shards": 2000, "shard_work": 5e9, "shard_size": 1e5, "result_size": 2e6},
            "miners": [{"speed": {"type": "lognormal", "median": 2e9, "sigma": 0.5}}],
            "network": {"hub": {"bandwidth": 2e8}, "link": {"bandwidth": 2e7, "latency": 0.04}},
            "faults": {"loss": {"rate": 0.005}, "churn": [{"type": "exponential", "up": "2 h", "down": "10 min"}]},
            "protocol": {"deadline": 300, "reassign": 1},
        }
        self.on(config, "scale", "--nodes", "100,1000", "--repetitions=1")
        self.assertLess(self.decided()["nodes"], 1000)  # Their results alone need 80 s.
        self.assertLess(self.decided()["time_s"], 80)

    @slow
    def test_an_overloaded_size_does_not_mislead_the_search(self):
        config = {
            "rounds": 3,
            "task": {**CRASHES["task"], "shards": 2000},
            "miners": [{"stake": BY_STAKE["stake"]}],
            "network": {**FAST_LINKS["network"], "hub": {"bandwidth": "1 Gbit/s"}},
            "protocol": {"deadline": "25 s"},
        }
        self.on(config, "scale", "--nodes", "100,400")
        # With equal work, a round takes 2,000 s / n + 0.08 s · n, which is at least 25.3 s.
        self.assertLess(self.decided()["time_s"], 1.15 * 25.3)
        self.assertEqual((self.decided()["lost_share"], self.decided("hardware")["nodes"]), (0, 400))

    @slow
    def test_the_decision_completes_the_job(self):
        config = {
            **STAR,
            "task": {**STAR["task"], "shards": 500, "result_size": "1 GB"},
            "miners": [{"count": 4}, {"name": "bad"}],
            "faults": {"churn": [{"from": "5 s", "until": "5000 s", "groups": ["bad"]}]},
            "protocol": {"deadline": "200 s"},
        }
        said = self.on(config, "scale", "--nodes", "5,50")
        self.assertRegex(said, r"\(as written: 200 s, losing \d.* /protocol/reassign=8 retries")
        self.call("run", "out/decision.json", "--out", "run")
        summary = self.read("run/summary.json")
        self.assertEqual((summary["lost_share"], summary["rounds"]), (0, 2))
        self.assertAlmostEqual(summary["round_s"] / self.decided()["time_s"], 1, delta=0.05)
        said = self.on(config, "scale", "--nodes", "5,50", "--repetitions", "1")
        self.assertIn("Not confirmed: it rests on one seed", said)
        self.assertIsNone(self.decided()["low"])

    def test_a_weak_group_is_named_and_its_upgrade_is_no_decision(self):
        said = self.on({**STAR, "miners": [{"count": 9}, {"count": 1, "bandwidth": "1 Mbit/s"}]}, "scale", "--nodes", "400")
        self.assertRegex(said, "links, in `group1` .* With a trade-off: .* /miners/1/bandwidth=")
        self.assertNotIn("/miners/1/bandwidth", self.decided()["set"])

    def test_the_decision_leads_the_advice(self):
        config = {
            **FAST_LINKS,
            "task": {"type": "synthetic", "shards": 800, "shard_time": "1 s"},
            "miners": [{"speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.8}}],
            "faults": {"churn": [{"type": "exponential", "up": "300 s", "down": "30 s"}]},
            "protocol": {"deadline": "30 s"},
        }
        self.assertRegex(self.on(config, "scale", "--nodes", "80,240"), r"Decision: 240 nodes, [34]\.\d+ s ± ")
        first = self.read("out/advice.json")[0]
        self.assertEqual((first["set"], first["adds_hardware"]), (self.decided()["set"], False))

    @slow
    def test_a_promise_that_depends_on_the_seeds_says_so(self):
        config = {
            **FAST_LINKS,
            "task": {"type": "synthetic", "shards": 500, "shard_time": {"type": "lognormal", "median": "1 s", "sigma": 1}},
            "miners": [{"slowdown": {"type": "share_of_rounds", "share": 0.05, "factor": 10}}],
        }
        self.assertRegex(self.on(config, "scale", "--nodes", "400"), r"Decision: 400 nodes, \d+ s ± \d s a round")
        self.assertEqual(self.decided()["seeds"], 20)

    @slow
    def test_the_decision_counts_and_states_lost_work(self):
        config = {
            "rounds": 4,
            "task": {"type": "synthetic", "shards": 480, "shard_work": 1e9, "shard_size": 1e5, "result_size": 2e6},
            "miners": [{"stake": {"type": "lognormal", "median": 5, "sigma": 1}}],
            "network": {"hub": {"bandwidth": "100 Mbit/s"}},
            "faults": {"churn": [{"type": "exponential", "up": "400 s", "down": "60 s"}]},
            "protocol": {"deadline": "15 s", "reassign": 1},
        }
        said = self.on(config, "scale", "--nodes", "60,160")
        self.assertRegex(said, r"as written: (30|29(\.\d)?) s, losing \d\d")
        self.assertLess(self.decided()["lost_share"], 0.002)

    @slow
    def test_a_decision_under_attack_keeps_the_accuracy(self):
        quickstart = Path(__file__).resolve().parents[2] / "configs/quickstart.json"
        said = self.call("scale", str(quickstart), "--nodes", "10,100", "--out", "out")
        self.assertRegex(said, r"Decision: .* Accuracy 9\d")
        self.assertTrue(any("latency" in option["limit"] for option in self.read("out/advice.json")))

    def test_the_decision_states_a_round_time_that_differs_in_longer_runs(self):
        config = {
            "rounds": 4,
            "task": {**CRASHES["task"], "shards": 2000, "shard_size": "10 kB", "result_size": "5 MB"},
            "miners": [{"speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.6}}],
            "network": {**FAST_LINKS["network"], "hub": {"bandwidth": "1 Gbit/s"}, "tcp": False},
            "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 10}},
        }
        said = self.on(config, "scale", "--nodes", "300")
        self.assertRegex(said, r"round time is 0\.40\d s; .* a round \(0\.40\d s in longer runs\), as written")

    @slow
    def test_the_decision_keeps_the_quorum_of_the_user(self):
        config = {
            "rounds": 4,
            "task": {**CRASHES["task"], "shards": 4000, "result_size": "20 MB"},
            "miners": [{"speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.6}}],
            "network": {**FAST_LINKS["network"], "hub": {"bandwidth": "1 Gbit/s"}},
            "protocol": {"quorum": 0.8},
        }
        said = self.on(config, "scale", "--nodes", "100,400")
        advice, decision = self.text("out/advice.json"), self.decided()["set"]
        self.assertIn("/protocol/quorum", advice)
        self.assertIn("20.0 % of the work is lost", said)
        self.assertNotIn("/protocol/quorum", decision)

    def test_a_lower_latency_between_regions_has_its_price(self):
        regions = [{"name": "eu", "share": 0.5}, {"name": "us", "share": 0.5}]
        network = {"type": "regions", "hub": {"region": "eu"}, "regions": regions, "latency": [[0, 0.5], [0.5, 0]]}
        task = {**STAR["task"], "shards": 8, "shard_time": "10 ms", "result_size": 0}
        said = self.on({**STAR, "task": task, "network": network}, "scale", "--nodes", "8", "--verbose")
        self.assertIn("must move closer", said)

    def test_aggregators_are_counted_for_each_region(self):
        regions = [{"name": "eu", "share": 0.5}, {"name": "us", "share": 0.5}]
        hub = {"region": "eu", "bandwidth": "1 Gbit/s"}
        network = {"type": "regions", "hub": hub, "regions": regions, "latency": "10 ms"}
        said = self.on({**STAR, "network": network}, "scale", "--nodes", "400")
        named = int(re.search(r"/exchange/aggregators=(\d+) the number of aggregators in each region ", said)[1])
        self.call("run", "out/decision-hardware.json", "--out", "run")
        self.assertEqual(self.read("run/summary.json")["tree"]["aggregators"], 2 * named)

    def test_only_the_first_seed_of_a_size_runs_alone(self):
        self.on(STAR, "scale", "--nodes", "25,100", "--no-advice", "--repetitions", "3", "--threads", "2")
        self.assertEqual([row["shared_machine"] for row in self.rows("out/times.csv")], ["0", "1", "1"] * 2)

    @slow
    def test_the_search_turns_sums_off(self):
        sums = ["--set", "/protocol/accumulate=true", "--set", "/task/result_size=1kB"]
        self.on(CRASHES, "scale", "--nodes", "30", *sums)
        self.assertIs(self.decided()["set"]["/protocol/accumulate"], False)

    @slow
    def test_crashes_under_the_first_seed_hide_no_option(self):
        config = {
            **STAR,
            "rounds": 10,
            "task": {**STAR["task"], "result_size": "150 MB"},
            "faults": {"churn": [{"type": "exponential", "up": "90 min", "down": "1 min"}]},
            "protocol": {"deadline": "150 s"},
        }
        for seed in ("9", "11"):
            self.on(config, "scale", "--nodes", "20", "--seed", seed)
            self.assertIn("/network/hub/servers", self.text("out/advice.json"))

    @slow
    def test_a_gain_that_grows_in_longer_runs_is_confirmed(self):
        config = {
            "rounds": 3,
            "task": {"type": "timing", "parameters": "650M", "step_work": "32 Pflop", "shards": 2048},
            "miners": [{"count": 4, **BY_STAKE, "speed": {"type": "by_stake", "value": "60 Tflop/s"}}],
            "network": {"tcp": {}, "hub": {"bandwidth": "10 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": 0.01}},
        }
        self.on(config, "scale", "--nodes", "256")
        first = next(
            option for option in self.read("out/advice.json") if "/exchange/download_compression" in option["set"]
        )
        self.assertTrue(first["confirmed"])
        self.assertEqual(first["times_as_fast"], first["long_run_gain"])
        self.assertLessEqual(first["low"], first["times_as_fast"])
        self.assertLessEqual(first["times_as_fast"], first["high"])


if __name__ == "__main__":
    unittest.main()
