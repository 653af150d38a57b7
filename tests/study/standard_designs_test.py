# SPDX-License-Identifier: Apache-2.0
"""No standard design beats the decision of `scale`, its races are paired, and a resumed study equals a new one."""

import sys
from pathlib import Path
import unittest
from statistics import fmean

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

# With a miniature of 32 miners, a network of 320 can hide its few odd machines. Each miner then works for 20 s.
LARGE = ["--nodes=320", "--miniature=32"]
TASK = {"type": "synthetic", "shards": 3200, "shard_time": "2 s", "shard_size": "2 kB", "result_size": "10 kB"}
EQUAL = {"rounds": 2, "task": TASK, "miners": [{"count": 320}]}
CRASHES = EQUAL | {
    "rounds": 8,
    "faults": {"churn": [{"type": "exponential", "up": "5 h", "down": "10 min"}]},
    "protocol": {"deadline": "10 min", "reassign": 1},
}
ANSWERS = ["decision.json", "advice.json", "findings.json", "limits.csv"]


class Case(StudyCase):
    def scale(self, network, *words, out="out", start="--force"):
        self.write("network.json", network)
        self.said = self.call("scale", "network.json", *words, f"--out={out}", start)

    def replayed_s(self, seeds=10):
        times_s = []
        for seed in range(500, 500 + seeds):
            self.call("run", "out/decision.json", f"--seed={seed}", "--out=run", "--force")
            times_s.append(self.read("run/summary.json")["round_s"])
        return fmean(times_s)


class RareThings(Case):
    def test_one_slow_machine_that_the_miniature_lacks(self):
        speeds = {"type": "explicit", "values": [1e8 if row == 200 else 1e9 for row in range(320)]}
        for seed in 1, 11, 21:
            self.scale(EQUAL | {"miners": [{"count": 320, "speed": speeds}]}, *LARGE, f"--seed={seed}")
            self.assertLess(self.decided()["time_s"], 25, self.said)  # As written, it needs 200 s.

    @slow
    def test_rare_stragglers(self):
        miners = [{"count": 320, "slowdown": {"type": "share_of_rounds", "share": 0.001, "factor": 10}}]
        for seed in 1, 11, 21:
            self.scale(EQUAL | {"miners": miners}, *LARGE, f"--seed={seed}")
            self.assertLess(self.replayed_s(), 25, self.said)

    @slow
    def test_rare_crashes(self):
        for seed in 1, 11:
            self.scale(CRASHES, *LARGE, f"--seed={seed}")
            self.assertLess(self.replayed_s(), 25, self.said)

    @slow
    def test_a_written_tree_gives_way_to_a_queue(self):
        self.scale(CRASHES | {"exchange": {"type": "tree", "aggregators": 4}}, *LARGE)
        self.assertLess(self.replayed_s(), 25, self.said)

    def test_a_tree_stays_if_the_hub_is_slower(self):
        network = EQUAL | {"task": TASK | {"result_size": "10 MB"}, "network": {"hub": {"bandwidth": "100 Mbit/s"}},
                           "exchange": {"type": "tree", "aggregators": 4}}
        self.scale(network, *LARGE)
        self.assertEqual(self.read("out/decision.json")["exchange"]["type"], "tree", self.said)

    @slow
    def test_a_tree_under_crashes_gets_a_fitted_wait(self):
        self.scale({"rounds": 8, "task": TASK | {"shards": 1024, "shard_time": "1 s", "shard_size": "10 kB", "result_size": "5 MB"},
                    "miners": [{"count": 256}], "network": {"hub": {"bandwidth": "1 Gbit/s"}},
                    "exchange": {"type": "tree", "aggregators": 8, "wait": "10 min"}, "protocol": {"deadline": "30 min"},
                    "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "1 min"}]}}, "--nodes=32,128,256", "--seed=1")
        self.assertIn("/exchange/wait", self.decided()["set"], self.said)

    @slow
    def test_written_retries_do_not_cost_the_fitted_deadline(self):
        stake = {"type": "lognormal", "median": 5, "sigma": 1}
        miners = [{"count": 10, "stake": 50, "bandwidth": "1 Gbit/s", "cores": 32, "speed": "2 Gflop/s"},
                  {"count": 90, "cores": 4, "stake": stake}]
        task = {"type": "synthetic", "shards": 1000, "shard_time": "30 s", "shard_size": "100 kB", "result_size": "100 kB"}
        crashes = {"churn": [{"type": "exponential", "up": "11000 h", "down": "40 min"}]}
        self.scale({"rounds": 5, "task": task, "miners": miners, "faults": crashes,
                    "protocol": {"deadline": "160 min", "reassign": 1}}, "--nodes=100")
        self.assertIn("/protocol/deadline", self.decided()["set"], self.said)

    def test_settings_that_gain_only_together(self):
        stake = {"type": "lognormal", "median": 5, "sigma": 1}
        miners = [{"count": 1, "stake": 50, "speed": "10 Gflop/s", "bandwidth": "1 Gbit/s"},
                  {"count": 9, "stake": stake, "upload": "10 Mbit/s", "download": "100 Mbit/s"}]
        network = {"rounds": 3, "task": TASK | {"shards": 2000, "shard_time": "10 s", "result_size": "2 MB"}, "miners": miners}
        self.scale(network, "--nodes=10,100")
        decided_s = self.replayed_s()
        standard = {"allocation": {"weighting": "nominal_speed"},
                    "protocol": {"dispatch": {"queue": "guided", "prefetch": 1, "backups": 4}},
                    "miners": [group | {"count": 10 * group["count"]} for group in miners]}
        self.write("out/decision.json", network | standard)
        self.assertLess(decided_s, 1.1 * self.replayed_s(), self.said)

    @slow
    def test_a_queue_that_gains_only_with_sums(self):
        task = TASK | {"shards": 500, "shard_time": "4 s", "result_size": "20 MB", "reference_speed": "1 Gflop/s"}
        miners = [{"count": 12}, {"count": 4, "speed": "10 Gflop/s"}]
        self.scale({"rounds": 3, "task": task, "miners": miners, "network": {"hub": {"bandwidth": "200 Mbit/s"}}}, "--nodes=4,16,64")
        self.assertLess(self.replayed_s(), 30, self.said)  # Work by speed alone needs 43 s.

    def test_a_standard_design_beyond_the_budget_is_named(self):
        self.scale(CRASHES, *LARGE, "--budget=1000")
        self.assertRegex(self.said, r"untried .*guided self-scheduling at 320 nodes")


class Promises(Case):
    def test_under_faults_the_budget_cuts_seeds_and_no_rounds(self):
        # A tree allows no queue, so each miner that is down costs every later round. The first crash decides the time.
        outages = CRASHES["faults"]["churn"][0] | {"start": "up"}
        network = CRASHES | {"exchange": {"type": "tree", "aggregators": 4}, "faults": {"churn": [outages]}}
        self.scale(network, *LARGE, "--budget=1e5")
        promise = self.decided()
        self.assertEqual(promise["seeds"], 3, self.said)
        times_s = []
        for seed in 3, 4, 5:
            self.call("run", "out/decision.json", f"--seed={seed}", "--out=run", "--force")
            times_s.append(self.read("run/summary.json")["round_s"])
        self.assertAlmostEqual(promise["time_s"], fmean(times_s), places=6)
        self.assertGreater(max(times_s), 1.05 * min(times_s))
        self.assertFalse(promise["confirmed"])
        self.assertIn("`--budget` allows only 3 seeds", self.said)


class Rows(Case):
    def test_asynchronous_devices_get_retries_and_need_no_bound_on_their_waits(self):
        # A device that returns starts again with the plain deadline, so `longest_retry` gains nothing.
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 8}, "deadline": "120 s"}
        self.scale({"rounds": 40, "task": {"type": "synthetic", "shards_per_miner": 1, "shard_time": "60 s"},
                    "miners": [{"count": 8}], "protocol": protocol,
                    "faults": {"churn": [{"type": "exponential", "up": "20 min", "down": "30 min"}]}}, "--nodes=8")
        self.assertEqual(set(self.decided()["set"]), {"/protocol/deadline", "/protocol/reassign"}, self.said)
        self.assertLess(self.decided()["lost_share"], 0.03)

    @slow
    def test_a_long_asynchronous_deadline_is_fitted(self):
        # A miner that crashes is missed for the whole deadline, although its shard takes 2 s and its outage 10 s.
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 4}, "deadline": "1 h"}
        self.scale({"rounds": 200, "task": {"type": "synthetic", "shards_per_miner": 1, "shard_time": "2 s"},
                    "miners": [{"count": 8}], "protocol": protocol,
                    "faults": {"churn": [{"type": "exponential", "up": "1 min", "down": "10 s"}]}}, "--nodes=8")
        self.assertIn(self.decided()["set"].get("/protocol/deadline"), ("3.2s", "8.5s", "22s"), self.said)  # TCP adds 0.1 s.
        self.assertLess(self.decided()["time_s"], 2)  # Without faults, four of eight miners deliver in a second.

    def test_unequal_trainers_are_offered_matched_steps(self):
        task = {"type": "timing", "parameters": 1000, "step_time": "1 s", "local_steps": 100}
        miners = [{"count": 1}, {"count": 3, "speed": "0.2 Gflop/s"}]
        self.scale({"rounds": 2, "task": task, "miners": miners}, "--nodes=8")
        self.assertEqual((self.decided()["set"], self.decided("trade-off")["set"]), ({}, {"/task/match_speed": True}))
        self.scale({"rounds": 2, "task": task | {"local_steps": 1}, "miners": miners}, "--nodes=8", "--verbose")
        self.assertNotIn("match_speed", self.said)

    def test_a_ring_is_offered_on_the_condition_that_results_add_up(self):
        task = TASK | {"shards": 160, "shard_time": 1, "result_size": "20 MB"}
        network = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}}
        self.scale({"rounds": 1, "task": task, "miners": [{}], "network": network}, "--nodes=40")
        self.assertRegex(self.said, r"With a trade-off: .*all_reduce .* Results must add up\.")


class Resuming(Case):
    @slow
    def test_a_resumed_study_equals_a_new_one_with_the_same_options(self):
        outages = CRASHES | {"rounds": 2, "faults": {"churn": [{"type": "exponential", "up": "2 h", "down": "1 h"}]}}
        for first, then in [(["--budget=1e5"], ["--budget=3e6"]), (["--budget=3e6"], ["--budget=1e5"]),
                            (["--no-advice"], ["--budget=1e5"])]:
            with self.subTest(first=first, then=then):
                self.scale(outages, *LARGE, *first)
                self.scale(outages, *LARGE, *then, start="--resume")
                self.scale(outages, *LARGE, *then, out="new")
                for name in ANSWERS:
                    self.assertEqual(self.text(f"out/{name}"), self.text(f"new/{name}"), name)

    @slow
    def test_an_earlier_decision_is_not_lost_in_silence(self):
        for options, reason in (["--budget=1000"], "give another answer"), (["--no-advice"], "other sizes or options"):
            self.scale(CRASHES | {"rounds": 3}, *LARGE, out=reason)
            earlier = self.text(f"{reason}/decision.json")
            self.scale(CRASHES | {"rounds": 3}, *LARGE, *options, out=reason, start="--resume")
            self.assertRegex(self.said, rf"decision\.json: [^;]*{reason}; the earlier answer is now decision\.old-1\.json")
            self.assertEqual(self.text(f"{reason}/decision.old-1.json"), earlier)

    def test_the_same_options_keep_no_copy(self):
        self.scale(EQUAL, *LARGE)
        self.scale(EQUAL, *LARGE, start="--resume")
        self.assertEqual(list(self.folder.glob("out/*.old-*")), [])


if __name__ == "__main__":
    unittest.main()
