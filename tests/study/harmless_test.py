# SPDX-License-Identifier: Apache-2.0
"""A decision of `scale` takes no gain that only the model allows, and its line says what it wins and costs."""

import sys
import unittest
from pathlib import Path
from statistics import fmean

from study_case import PROGRAM, StudyCase

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "bench"))
from harm_bench import score
from harm_draws import draw_shipped
from harm_judge import Judge, seconds
from harm_programs import Program

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

SHARDS = {"type": "synthetic", "shards": 48, "shard_time": "1 s"}
# A validator needs a second for each update, so 19 updates are rated in time.
RATED = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards_per_miner": 1, "shard_time": "20 s"},
    "miners": [{"count": 16}],
    "validators": [{"count": 3, "evaluation_time": "1 s"}],
    "consensus": {"type": "yuma", "rating_deadline": "20 s"},
    "incentives": {"reward": "consensus"},
}
SILENT = {"name": "gone", "count": 1, "behavior": "silent"}
CRASH = {"churn": [{"type": "window", "from": "1.5 s", "until": "1 h", "share": 0.1}]}


class Case(StudyCase):
    def scale(self, network, nodes, *words):
        self.write("network.json", network)
        self.said = self.call("scale", "network.json", f"--nodes={nodes}", "--threads=1", "--out=out", "--force", *words)
        return self.said

    def summary(self, config, *words):
        self.write("replay.json", config)
        self.call("run", "replay.json", *words, "--out=run", "--force")
        return self.read("run/summary.json")

    def decision(self):
        return self.read("out/decision.json")

    def cards(self):
        return {card["name"]: card["value"] for card in self.page_data("out")["cards"]}


class TimeLimits(Case):
    def test_a_deadline_survives_slower_machines(self):
        stragglers = [{"count": 16, "slowdown": {"type": "share_of_rounds", "share": 0.05, "factor": 5}}]
        task = {"type": "timing", "parameters": "1M", "step_time": "20 s"}
        self.scale({"rounds": 6, "task": task, "miners": stragglers, "protocol": {"deadline": "60 s"}}, "8,32")
        slower = self.summary(self.decision(), "--set=/miners/0/background=0.2", "--rounds=30")
        self.assertLess(slower["lost_share"], 0.1, self.said)

    def test_the_wait_of_a_tree_survives_slower_machines(self):
        batch = {"type": "timing", "parameters": "1M", "step_time": "1 s"}
        self.scale({"rounds": 4, "task": batch, "miners": [{"count": 20}], "faults": CRASH,
                    "protocol": {"deadline": "10 min"},
                    "exchange": {"type": "tree", "aggregators": 2, "wait": "10 min"},
                    "aggregation": "coordinate_median"}, "20")
        self.assertIn("/exchange/wait", self.decided()["set"], self.said)
        slower = self.summary(self.decision(), "--set=/miners/0/background=0.25", "--set=/faults={}")
        self.assertEqual(slower["lost_share"], 0, self.said)

    def test_the_timeout_of_retransmissions_is_not_shortened(self):
        faults = {"loss": {"rate": "5 %", "retransmit": {"timeout": "1 s"}}}
        self.scale({"rounds": 6, "task": SHARDS, "miners": [{"count": 12}], "faults": faults,
                    "protocol": {"deadline": "30 s"}}, "16")
        self.assertGreaterEqual(seconds(self.decision()["faults"]["loss"]["retransmit"]["timeout"]), 1, self.said)
        self.assertNotIn("time limits", self.said)

    def fitted_deadline_s(self, network):
        """Single chunks with heartbeats leave the search nothing but a shorter deadline against a crash."""
        queue = {"queue": "shared", "chunk": 1, "heartbeat": True, "backups": 0}
        protocol = {"deadline": "10 min", "reassign": 3, "dispatch": queue} | network.pop("protocol", {})
        self.scale({"rounds": 1, "task": SHARDS, "miners": [{"count": 20}], "faults": CRASH, "protocol": protocol} | network,
                   "20", "--verbose")
        changes = [one["set"] for one in self.read("out/advice.json")]
        deadlines = [one["/protocol/deadline"] for one in changes if "/protocol/deadline" in one]
        self.assertTrue(deadlines, changes)
        return min(float(one.removesuffix("ms")) / 1000 if one.endswith("ms") else float(one[:-1]) for one in deadlines)

    def test_a_deadline_is_longer_than_the_round_trip_to_the_farthest_region(self):
        regions = [{"name": "near", "share": 0.9}, {"name": "far", "share": 0.1}]
        self.assertGreater(self.fitted_deadline_s({"network": {"type": "regions", "regions": regions, "latency": "2 s"}}), 4)

    def test_a_deadline_lets_the_coordinator_hear_every_miner(self):
        few = SHARDS | {"shards": 10, "shard_time": "3 s"}
        self.assertGreater(self.fitted_deadline_s({"task": few, "protocol": {"message_time": "100 ms"}}), 2)

    def test_the_wait_for_a_silent_validator_is_cut_to_a_multiple_of_the_time_of_the_others(self):
        consensus = {"type": "yuma", "rating_deadline": "1 h"}
        self.scale(RATED | {"validators": [*RATED["validators"], SILENT], "consensus": consensus}, "8,16")
        decision = self.decision()
        needed_s = decision["miners"][0]["count"]
        self.assertAlmostEqual(seconds(decision["consensus"]["rating_deadline"]) / needed_s, 1.5, delta=0.1, msg=self.said)
        self.assertIn("Bottleneck at 16 nodes: the wait for missing ratings", self.said)
        slower = self.summary(decision, "--set=/validators/0/evaluation_time=1.25s")
        self.assertEqual((slower["consensus"]["missed_ratings"], slower["pay"]["unpaid_share"]), (0, 0))

    def far_network(self, rating_deadline, *more_validators):
        """TCP's window makes these links several times slower, but hardly the round."""
        return RATED | {"task": {"type": "timing", "parameters": "50M", "step_time": "900 s", "shards": 128},
                        "network": {"link": {"bandwidth": "1 Gbit/s", "latency": "50 ms"}},
                        "validators": [{"count": 5, "evaluation_time": "0.2 s"}, *more_validators],
                        "consensus": {"type": "yuma", "rating_deadline": rating_deadline}}

    def test_a_fitted_limit_leaves_time_for_tcp(self):
        self.scale(self.far_network("1 h", SILENT), "16")
        self.assertIn("/consensus/rating_deadline", self.decided()["set"], self.said)
        self.assertEqual(self.summary(self.decision())["consensus"]["missed_ratings"], 0, self.said)

    def scale_votes(self, keys, has_ratings, **network):
        """The keys of the votes stand in `quorum` beside ratings, and otherwise in `consensus` itself."""
        rule = {"consensus": {"type": "quorum"} | keys}
        if has_ratings:
            rule = {"consensus": {"type": "yuma", "rating_deadline": "1 s", "quorum": keys}, "incentives": RATED["incentives"]}
        validators = [{"count": 3, "latency": "100 ms"}, SILENT]
        self.scale({"rounds": 8, "task": SHARDS, "miners": [{"count": 16}], "validators": validators} | rule | network, "16")
        slower = self.summary(self.decision(), "--set=/validators/0/latency=200ms", "--set=/miners/0/background=0.2")
        self.assertEqual(slower["quorum"]["uncommitted"], 0, self.said)
        self.assertLess(slower["round_s"], 20, self.said)  # As written, it takes over a minute.

    @slow
    def test_a_fitted_limit_on_a_link_that_would_lose_packets_gets_a_caution(self):
        task = {"type": "synthetic", "shards": 4096, "shard_time": "76 us", "shard_size": 0, "result_size": 528}
        links = {"hub": {"bandwidth": "100 Mbit/s"}, "link": {"bandwidth": "10 Mbit/s", "latency": "2 ms"}}
        crash = {"churn": [{"type": "window", "from": "1 ms", "until": "1 h", "share": 0.01}]}
        network = {"rounds": 3, "task": task, "miners": [{"count": 512}], "network": links, "faults": crash,
                   "protocol": {"deadline": "10 s", "reassign": 2}}
        decision, _, hardware = self.scale(network, "512", "--repetitions=2").partition("With more hardware")
        self.assertRegex(decision, "/protocol/deadline=.*Its time limits may be too short")
        # Ten servers leave no link full.
        self.assertIn("/protocol/deadline=", hardware)
        self.assertNotIn("may be too short", hardware)

    @slow
    def test_the_wait_for_a_silent_leader_is_fitted(self):
        for has_ratings in False, True:
            self.scale_votes({"timeout": "1 s", "leader": {"timeout": "5 min"}}, has_ratings)
            self.assertIn("the longest wait for a leader", self.said)

    @slow
    def test_the_wait_for_lost_votes_is_fitted(self):
        for has_ratings in False, True:
            self.scale_votes({"timeout": "5 min", "attempts": 10}, has_ratings, faults={"loss": {"rate": "5 %"}},
                             protocol={"deadline": "10 s"})
            self.assertIn("the longest wait for votes", self.said)


class Ratings(Case):
    def test_the_figure_leaves_silent_validators_out(self):
        late = {"name": "slow", "count": 1, "evaluation_time": "2 s"}
        summary = self.summary(RATED | {"validators": [*RATED["validators"], late, SILENT]})
        self.assertEqual(summary["consensus"]["missed_ratings"], 1 / 4)
        self.assertEqual((summary["lost_share"], summary["lost_work_share"]), (0, 0))

    def test_the_decision_pays_its_miners(self):
        self.scale(RATED, "8,16,32,64")
        self.assertEqual(self.summary(self.decision())["consensus"]["unpaid_honest_miners"], 0, self.said)
        self.assertIn("Bottleneck at 64 nodes: the validators' evaluation (", self.said)

    def test_the_curve_names_a_size_that_is_rated(self):
        said = self.scale(RATED, "8,16,32", "--no-advice")
        self.assertIn("Highest throughput of the sizes with the most useful work: 16 nodes", said)
        self.assertIn("No size gets a rating in time", self.scale(RATED, "32,64", "--no-advice"))

    def test_without_any_rating_nothing_is_decided(self):
        self.assertIn("No decision: at no size does a rating arrive", self.scale(RATED | {"validators": [SILENT]}, "4,8"))
        self.assertFalse((self.folder / "out/decision.json").exists())

    def test_a_plan_stops_where_the_ratings_do(self):
        self.write("network.json", RATED)
        plan = ["plan", "network.json", "--most=/miners/0/count=4,64", "--require=round_s <= 60 s", "--out=out", "--force"]
        self.assertRegex(self.call(*plan), r"Largest `/miners/0/count` with `round_s <= 60 s`: 19,")
        self.assertRegex(self.call(*plan, "--require=useful_shards >= 0"), r"`: 64 \(the end of the range\)")

    def test_a_plan_still_finds_the_shortest_deadline(self):
        self.write("network.json", RATED | {"validators": [*RATED["validators"], SILENT]})
        self.call("plan", "network.json", "--least=/consensus/rating_deadline=1s,60s", "--require=round_s <= 60 s", "--out=out")
        self.assertAlmostEqual(seconds(self.read("out/meets/config.json")["consensus"]["rating_deadline"]), 18, delta=2)

    def test_a_sweep_does_not_recommend_a_deadline_that_no_rating_meets(self):
        self.write("network.json", RATED)
        axes = [{"pointer": "/consensus/rating_deadline", "values": ["1 s", "20 s"]}]
        for goal in {"metrics": ["round_s"]}, {"metrics": ["useful_rate"]}, {"least": "round_s"}, {"most": "useful_rate"}:
            self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 2} | goal)
            self.call("sweep", "sweep.json", "--out=out", "--force")
            answer = next(one["clause"] for one in self.read("out/findings.json") if one["rank"] == "answer")
            self.assertRegex(answer, r"^[^;(]*20 s", goal)


class Fallback(Case):
    @slow
    def test_a_size_that_diverges_under_one_seed_leaves_the_decision_to_another(self):
        self.folder.mkdir(exist_ok=True)
        _, network, _ = draw_shipped(Judge(Program(PROGRAM, self.folder)), 1, 3)
        # With these two keys, the training of 24 miners diverges under one of the five seeds.
        network["aggregation"]["rounding"] = "floor"
        network["faults"]["churn"][0]["start"] = "up"
        self.assertIn("No decision", self.scale(network, "24"))
        self.assertIn("Decision: 12 nodes", self.scale(network, "12,24"))


class UnluckySeeds(Case):
    @slow
    def test_crashes_in_both_seeds_of_the_climb_do_not_rule_out_the_largest_size(self):
        # Under the seeds 81 and 82, crashes strike 48 nodes, but not 24. These need 800 / 24 s even without a crash.
        task = {"type": "synthetic", "shards": 800, "shard_work": "1 Gflop", "shard_size": "1 kB", "result_size": "500 kB"}
        links = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "30 ms"}}
        self.scale({"seed": 81, "rounds": 3, "task": task, "miners": [{"count": 12}], "network": links,
                    "protocol": {"message_time": "300 ms", "deadline": "600 s", "reassign": 0},
                    "faults": {"churn": [{"type": "exponential", "up": "4 h", "down": "2 min"}]}}, "12,48")
        self.assertLess(self.summary(self.decision(), "--rounds=100")["round_s"], 40, self.said)


class OrderOfGroups(Case):
    @slow
    def test_the_decision_keeps_its_promise_and_its_wrong_work_with_the_groups_reversed(self):
        batch = {"type": "timing", "parameters": "125M", "number_size": "fp16", "step_work": "4 Pflop", "shards": 512}
        fleet = [{"name": "fast", "count": 2, "speed": "150 Tflop/s"}, {"name": "slow", "count": 6, "speed": "20 Tflop/s"}]
        cheats = [{"name": "honest", "count": 8}, {"name": "cheats", "count": 2, "behavior": "sign_flip"}]
        checked = {"task": SHARDS | {"shards": 20}, "miners": cheats, "protocol": {"verification": "adaptive"}}
        for network, nodes in ({"task": batch, "miners": fleet, "protocol": {"message_time": 0.1}}, "32"), (checked, "30"):
            self.scale({"rounds": 10} | network, nodes)
            decision = self.decision()
            means = []
            for miners in decision["miners"], decision["miners"][::-1]:
                runs = [self.summary(decision | {"miners": miners, "seed": seed}) for seed in range(100, 112)]
                means.append((fmean(run["round_s"] for run in runs),
                              fmean(run.get("verification", {}).get("error_rate", 0) for run in runs)))
            (_, written_errors), (reversed_s, reversed_errors) = means
            self.assertAlmostEqual(reversed_s / self.decided()["time_s"], 1, delta=0.1, msg=self.said)
            self.assertAlmostEqual(reversed_errors, written_errors, delta=0.02, msg=self.said)


class Lines(Case):
    def test_a_slower_decision_says_what_it_buys(self):
        said = self.scale(RATED, "32")
        self.assertRegex(said, r"It is slower than as written, by 3[01]\.")  # The ratings take 32 s instead of 20 s.
        self.assertIn("In return: missed ratings 0 % instead of 100 %; unpaid miners 0 % instead of 100 %.", said)

    @slow
    def test_a_slower_decision_names_the_wrong_work_that_it_saves(self):
        _, network, _ = draw_shipped(Judge(Program(PROGRAM, self.folder)), 10161, 41)
        self.assertRegex(self.scale(network, "12,24,48"), r"slower than as written, by [\d.]+ %. In return: wrong or unused work 10")

    @slow
    def test_a_gain_that_the_warm_up_hides_is_named(self):
        for start, words in ("up", "In return:"), ("steady_state", "little time in these runs, but it takes"):
            outages = {"type": "exponential", "up": "5 min", "down": "1 min", "start": start}
            self.scale({"rounds": 30, "task": {"type": "timing", "parameters": "2M", "step_time": "20 s"},
                        "miners": [{"count": 64, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.6}}],
                        "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 8}, "deadline": "2 h"},
                        "faults": {"churn": [outages]}}, "64")
            self.assertRegex(self.said, words + r" [\d.]+ s a round in longer runs instead of \d\d")

    def test_a_small_group_without_work_is_named(self):
        miners = [{"count": 15}, {"name": "old", "count": 1, "speed": "10 Mflop/s"}]
        said = self.scale({"rounds": 2, "task": {**SHARDS, "shards": 45}, "miners": miners}, "16")
        self.assertIn("The group `old` gets no work.", said)

    def test_silent_validators_are_no_model_for_the_others(self):
        validators = [{"count": 4, "evaluation_time": "200 ms"}, SILENT]
        consensus = {"type": "yuma", "rounds_per_epoch": 1, "rating_deadline": "120 s"}
        said = self.scale(RATED | {"task": SHARDS, "validators": validators, "consensus": consensus}, "16,48")
        self.assertNotIn("evaluation_time=0", said)

    def test_the_gain_is_that_of_the_useful_work(self):
        # As written, half of the miners miss the deadline: 4 shards count in 3 s. Without it, 8 shards count in 4.04 s.
        task = {"type": "timing", "parameters": 1000, "step_time": "2 s"}
        miners = [{"count": 4}, {"count": 4, "speed": "0.5 Gflop/s"}]
        said = self.scale({"rounds": 2, "task": task, "miners": miners, "protocol": {"deadline": "3 s"}}, "8")
        round_s = self.summary(self.decision())["round_s"]
        self.assertAlmostEqual(round_s, 4.04, places=2)
        self.assertEqual(self.cards()["Gain"], f"{(8 / round_s) / (4 / 3):.2f}×", said)
        self.assertRegex(said, r"slower than as written.*In return: 1\.\d+× the useful work in a second; lost work 0 % instead of 50")

    def test_weak_scaling_states_the_throughput(self):
        task = {"type": "synthetic", "shards_per_miner": 1, "shard_work": "10 Gflop", "shard_size": 0, "result_size": 0}
        network = {"rounds": 1, "task": task, "miners": [{"count": 4}], "network": {"link": {"latency": "1 us"}}}
        self.assertIn("as written. Its throughput is 20 Gflop/s, 4.0× that of 5 nodes.", self.scale(network, "5,20"))
        self.assertEqual(self.cards()["Throughput"], "20 Gflop/s")
        self.assertNotIn("throughput", self.scale(network | {"task": SHARDS}, "4,16"))

    def test_miners_that_work_for_nothing_are_named(self):
        # Backups beat the slow miners to every chunk.
        miners = [{"name": "fast", "count": 6}, {"name": "slow", "count": 2, "speed": "0.1 Gflop/s"}]
        queue = {"dispatch": {"queue": "shared", "chunk": 1}}
        said = self.scale({"rounds": 3, "task": SHARDS | {"shards": 24}, "miners": miners, "protocol": queue}, "8")
        unpaid = self.summary(self.decision())["pay"]["unpaid_share"]
        self.assertEqual(unpaid, 2 / 8, said)
        self.assertIn("Worse than as written: unpaid miners 25.0 % instead of 0 %.", said)

    def test_a_size_that_pays_fewer_miners_is_named(self):
        validators = [{"count": 3, "sample": 8}]
        said = self.scale(RATED | {"validators": validators, "consensus": "yuma"}, "8,64")
        self.assertRegex(said, r"Decision: 64 nodes.* Worse than with 8 nodes: unpaid miners [\d.]+ % instead of 0 %")

    def test_more_nodes_are_not_suggested_if_the_figures_exclude_a_gain(self):
        lengths = {"type": "explicit", "values": [100] + [10] * 99}
        said = self.scale({"rounds": 1, "task": {"type": "synthetic", "shard_time": lengths}, "miners": [{}]}, "4,100")
        self.assertNotIn("a larger one may be better", said)
        task = {"type": "synthetic", "shards_per_miner": 1, "shard_time": "1 s", "result_size": "100 MB"}
        hub = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "10 Gbit/s"}}
        said = self.scale({"rounds": 1, "task": task, "miners": [{}], "network": hub}, "2,8")
        self.assertNotIn("a larger one may be better", said)
        task |= {"shard_time": "0.5 s"}
        said = self.scale({"rounds": 1, "task": task, "miners": [{}], "network": hub}, "2,3")
        self.assertRegex(said, r"Decision: 3 nodes.*More nodes can gain little, because the coordinator or its link is busy 8\d")

    @slow
    def test_runs_that_miss_a_rare_crash_do_not_deny_the_gain_of_a_protection(self):
        task = {"type": "synthetic", "shards": 8000, "shard_time": "1 s"}
        faults = {"churn": [{"type": "exponential", "up": "365 d", "down": "10 min", "start": "up"}]}
        said = self.scale({"rounds": 2, "task": task, "miners": [{"count": 800}], "faults": faults,
                           "protocol": {"deadline": "1 h", "reassign": 2}}, "800")
        self.assertIn("/protocol/deadline", self.decided()["set"], said)
        self.assertIn("is too rare", said)
        self.assertNotIn("no time in these runs", said)

    def test_a_trade_off_that_needs_better_links_says_so(self):
        validators = [{"count": 4, "latency": "20 ms"}, {"count": 3, "latency": "2 s"}]
        said = self.scale({"rounds": 2, "task": SHARDS, "miners": [{"count": 48}], "validators": validators,
                           "consensus": {"type": "quorum", "timeout": "30 s"}}, "48")
        self.assertRegex(said, "With a trade-off.*/validators/1/latency.*You must first upgrade")

    def test_a_run_names_the_shards_that_free_riders_take_from_a_queue(self):
        miners = [{"count": 9}, {"count": 1, "behavior": "free_rider"}]
        self.write("riders.json", {"rounds": 1, "task": SHARDS | {"shards": 100}, "miners": miners})
        self.assertIn("(for 10.0 % of the stake)", self.call("run", "riders.json", "--out=plain"))
        said = self.call("run", "riders.json", "--set=/protocol/dispatch/chunk=1", "--out=queue")
        share = self.read("queue/summary.json")["attack"]["work_share"]
        self.assertGreater(share, 0.5)
        self.assertIn(f"for 10.0 % of the stake and {100 * share:.1f} % of the shards", said)

    def test_written_retries_are_not_raised_without_a_gain(self):
        self.call("scale", "dask", "--nodes=4", "--set=/task/shards=400", "--set=/faults/churn/0/effect=crash", "--out=out")
        self.assertNotIn("/protocol/reassign", self.decided()["set"])
        self.assertGreater(seconds(self.decision()["protocol"]["deadline"]), 0.1)


class Yardstick(StudyCase):
    @slow
    def test_drawn_cases_are_harmless(self):
        for number in 1, 18, 29, 30:  # They have votes, far miners, ratings and a tree.
            judge = Judge(Program(PROGRAM, self.folder))
            text, harm = score(judge, *draw_shipped(judge, 1, number))
            self.assertEqual(harm, {"slower": [], "outcome": [], "brittle": []}, text)

    @slow
    def test_asynchronous_votes_survive_longer_latencies(self):
        judge = Judge(Program(PROGRAM, self.folder))
        text, harm = score(judge, *draw_shipped(judge, 8161, 39))
        self.assertEqual(harm["brittle"], [], text)

    @slow
    def test_a_small_share_of_slashed_stake_is_named(self):
        judge = Judge(Program(PROGRAM, self.folder))
        text, harm = score(judge, *draw_shipped(judge, 2, 15))  # It slashes 4 % of the honest stake; a smaller size, none.
        self.assertEqual(harm["outcome"], [], text)

    def test_it_finds_a_planted_deadline_for_ratings(self):
        judge = Judge(Program(PROGRAM, self.folder))
        judge.run(RATED | {"consensus": {"type": "yuma", "rating_deadline": "30 s"}}, 1)
        written = self.read("run/config.json")
        for deadline, kind in ("1 s", "outcome"), ("16.5 s", "brittle"):
            planted = written | {"consensus": written["consensus"] | {"rating_deadline": deadline}}
            self.assertTrue(judge.judge(planted, written, [16], "")[kind], deadline)


if __name__ == "__main__":
    unittest.main()
