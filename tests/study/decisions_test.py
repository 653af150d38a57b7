# SPDX-License-Identifier: Apache-2.0
"""Follows what `run` and `scale` tell a new user to do, and checks that it is right."""

import json
import re
import shutil
import unittest
from pathlib import Path

from study_case import StudyCase

# A round of n miners takes 1,600 s / n for computing, and 0.16 s · n on the coordinator's link.
STAR = {
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 1600, "shard_time": "1 s", "shard_size": 0, "result_size": "20 MB"},
    "miners": [{"count": 10}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
}
FAST_LINKS = {"rounds": 4, "network": {"hub": {"bandwidth": 1e10}, "link": {"bandwidth": 1e8, "latency": 0.02}}}
LEARNING = {"type": "learning", "data": "make_blobs", "placement": "iid", "training": "federated_averaging"}
BY_STAKE = {"stake": {"type": "pareto", "minimum": 1, "alpha": 2}, "speed": {"type": "by_stake", "value": "1 Gflop/s"}}
CRASHES = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "shard_size": 0, "result_size": "10 MB"},
    "miners": [{"count": 30, **BY_STAKE}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
    "faults": {"churn": [{"type": "exponential", "up": "3 min", "down": "3 min"}]},
    "protocol": {"deadline": "120 s", "reassign": 3, "dispatch": {"queue": "guided", "heartbeat": True, "backups": 8}},
}


def members_of(fragment):
    return json.loads("{" + re.sub(r"/\*.*?\*/", "", fragment) + "}")


class Case(StudyCase):
    def on(self, config, command, *options, status=0):
        self.write("a.json", config)
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        return self.call(command, "a.json", *options, "--out", "out", status=status)


class Decisions(Case):
    def test_the_decision_names_the_best_size_of_the_advised_design(self):
        said = self.on(STAR, "scale", "--nodes", "25,100,400")
        self.assertIn("without it). Decision: 100 nodes, 32 s a round, as written. stakemine run out/decision.json", said)
        self.assertIn("With more hardware: 400 nodes", said)
        self.assertNotIn("Fastest of these sizes", said)
        self.assertIn("Fastest of these sizes: 100 nodes, 32 s", self.text("out/findings.json"))
        self.assertTrue(self.page_data("out")["answer"].startswith("Decision: 100 nodes"))
        self.call("run", "out/decision-hardware.json", "--out", "run")
        self.assertAlmostEqual(self.read("run/summary.json")["round_s"], self.decided("hardware")["time_s"])

    def test_a_larger_job_is_no_reason_for_more_nodes(self):
        config = {**STAR, "task": {**STAR["task"], "shards": 30, "shard_time": "100 s", "result_size": 0},
                  "protocol": {"dispatch": {}}}
        self.assertIn("Decision: 30 nodes, 100 s a round, as written", self.on(config, "scale", "--nodes", "10,30,100"))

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

    def test_a_promise_that_depends_on_the_seeds_says_so(self):
        config = {
            **FAST_LINKS,
            "task": {"type": "synthetic", "shards": 500, "shard_time": {"type": "lognormal", "median": "1 s", "sigma": 1}},
            "miners": [{"slowdown": {"type": "share_of_rounds", "share": 0.05, "factor": 10}}],
        }
        self.assertRegex(self.on(config, "scale", "--nodes", "400"), r"Decision: 400 nodes, \d+ s ± \d s a round")
        self.assertEqual(self.decided()["seeds"], 20)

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
        self.assertRegex(said, r"as written: 30 s, losing \d\d")
        self.assertLess(self.decided()["lost_share"], 0.002)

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
            "network": {**FAST_LINKS["network"], "hub": {"bandwidth": "1 Gbit/s"}},
            "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 10}},
        }
        said = self.on(config, "scale", "--nodes", "300")
        self.assertRegex(said, r"round time is 0\.40\d s; .* a round \(0\.40\d s in longer runs\), as written")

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

    def test_a_line_says_what_tcp_changes_in_its_own_design(self):
        # The full link of the coordinator hides TCP's slow start, until more servers remove that limit.
        far = {**STAR, "network": {**STAR["network"], "link": {"bandwidth": "1 Gbit/s", "latency": "100 ms"}}}
        as_written, _, with_hardware = self.on(far, "scale", "--nodes", "400").partition("With more hardware")
        self.assertNotIn("with tcp", as_written.partition("With a trade-off")[0].lower())
        said_s = float(re.search(r"With TCP, it takes ([\d.]+) s\.", with_hardware)[1])
        self.call("run", "out/decision-hardware.json", "--set", "/network/tcp={}", "--out", "run")
        self.assertAlmostEqual(said_s, self.read("run/summary.json")["round_s"], delta=0.05)
        self.assertNotIn("With TCP", self.on(far, "scale", "--nodes", "400", "--set", "/network/tcp={}"))

    def test_only_the_first_seed_of_a_size_runs_alone(self):
        self.on(STAR, "scale", "--nodes", "25,100", "--no-advice", "--repetitions", "3", "--threads", "2")
        self.assertEqual([row["shared_machine"] for row in self.rows("out/times.csv")], ["0", "1", "1"] * 2)

    def test_the_search_turns_sums_off(self):
        sums = ["--set", "/protocol/accumulate=true", "--set", "/task/result_size=1kB"]
        self.on(CRASHES, "scale", "--nodes", "30", *sums)
        self.assertIs(self.decided()["set"]["/protocol/accumulate"], False)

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


class Facts(Case):
    def test_a_warning_leaves_the_advice_to_one_command(self):
        said = self.on(CRASHES, "run")
        self.assertIn("results fill", said)
        self.assertNotIn("set /protocol/accumulate", said)
        self.assertEqual(said.count("stakemine scale out/config.json --nodes 30"), 1)

    def test_the_group_that_holds_up_a_round_is_seen(self):
        self.on({**STAR, "miners": [{"count": 8, "speed": "4 Gflop/s"}, {"count": 8}]}, "run")
        self.assertEqual([row["mean computing time"] for row in self.table("pay")], ["25 s", "100 s"])

    def test_pay_and_slashing_are_netted(self):
        config = {
            **STAR,
            "rounds": 1,
            "miners": [{"name": "honest", "stake": 10}, {"name": "cheat", "stake": 10, "behavior": "free_rider"}],
            "protocol": {"verification": {"type": "audit", "probability": 1}},
            "incentives": {"emission_per_epoch": 3 * 10**9, "slashing": {"wrong_result": 0.5}},
        }
        self.assertIn("pay minus slashing honest +3 tokens, cheat -5 tokens", self.on(config, "run"))

    def test_a_curve_never_hides_wrong_results(self):
        miners = [{"count": 9, **BY_STAKE}, {"count": 1, "behavior": "free_rider", **BY_STAKE}]
        config = {**STAR, "miners": miners, "protocol": {"verification": {"type": "audit", "probability": 0.3}}}
        said = self.on(config, "scale", "--nodes", "20,40", "--no-advice")
        self.assertIn("error rate", self.table("curve")[0])
        self.assertNotIn("error rate", said.split("more with --verbose")[1])

    def test_a_stress_test_names_the_invariants_that_it_counts(self):
        said = self.on({**STAR, "task": {**STAR["task"], "shards": 20}}, "stress", "--threads", "2")
        names = re.search(r"held (no message lost.*?) exercised", said)[1].split(", ")
        self.assertIn(f"passed: {len(names)} invariants held", said)

    def test_speeds_by_stake_are_stated(self):
        config = {**STAR, "miners": [{**BY_STAKE, "stake": {"type": "explicit", "values": [2, 3000]}}]}
        self.assertIn("2 Gflop/s to 3 Tflop/s", self.on(config, "run"))


class Guesses(Case):
    def fragment_for(self, **guess):
        said = self.on({**STAR, **guess}, "run", status=2)
        return members_of(said.partition("write for example ")[2])

    def test_the_seed_is_one_by_default(self):
        self.assertIn("seed 1", self.on(STAR, "run"))
        self.assertEqual(self.read("out/config.json")["seed"], 1)

    def test_every_example_of_a_field_runs(self):
        texts = set(re.findall(r'Example: ((?:[^"\\]|\\.)*)"', self.call("schema")))
        self.assertGreaterEqual(len(texts), 10)
        rows = "".join(f"site{row % 10},{row},{row // 100}\n" for row in range(200))
        (self.folder / "table.csv").write_text("site,x,outcome\n" + rows)
        for text in texts:
            members = members_of(json.loads(f'"{text}"'))
            task = LEARNING if members.keys() & {"privacy", "aggregation", "exchange"} else STAR["task"]
            with self.subTest(text):
                self.on({**STAR, "task": task, **members}, "run")

    def test_a_known_meaning_gets_its_fragment(self):
        self.assertIn("deadline", self.fragment_for(timeout="2 min")["protocol"])
        self.assertEqual(set(self.fragment_for(miners=[{"count": 9, "crash": 0.1}])), {"faults", "protocol"})
        self.assertEqual(self.fragment_for(miners=[{"count": 9, "region": "eu"}])["network"]["type"], "regions")

    def test_the_parts_of_a_guess_tell_its_meaning(self):
        for guess, section in [
            ({"round_deadline": 60}, "protocol"),
            ({"coordinator": {"timeout": 60}}, "protocol"),
            ({"network": {"link": {"packet_loss": 0.1}}}, "network"),
            ({"miners": [{"cost_per_hour": 2}]}, "miners"),
            ({"miners": [{"gpu": "H100"}]}, "miners"),
            ({"compression": "topk"}, "exchange"),
            ({"mode": "async"}, "protocol"),
        ]:
            with self.subTest(guess):
                self.assertIn(section, self.fragment_for(**guess))

    def test_the_hint_for_lost_packets_gives_the_rate_of_tcp(self):
        task = {"type": "synthetic", "shards": 1, "shard_time": 0.001, "shard_size": 0, "result_size": "20 MB"}
        satellite = {"rounds": 1, "task": task, "miners": [{"latency": "300 ms"}]}
        bytes_per_s = 1.22 * 1460 / (0.6 * 0.01**0.5)  # Mathis et al. 1997, for a loss of 1 %
        link_guesses = [{"network": {"link": {key: 0.01}}} for key in ("packet_loss", "loss")]
        for guess in [*link_guesses, {"faults": {"packet_loss_rate": 0.01}}]:
            with self.subTest(guess):
                self.on({**satellite, **self.fragment_for(**guess)}, "run")
                summary = self.read("out/summary.json")
                self.assertAlmostEqual(summary["round_s"] * bytes_per_s / 20e6, 1, delta=0.01)
                self.assertEqual(summary["lost_share"], 0)

    def test_the_hint_for_the_price_of_a_group_stays_in_the_group(self):
        for key in ("cost_per_hour", "price", "hourly_rate"):
            self.assertIn("miner_hour", self.fragment_for(miners=[{key: 2}])["miners"][0])

    def test_the_description_of_result_size_leads_to_a_result_for_each_shard(self):
        advice = re.search(r"Size of one reply[^/\"]*(/\S+) to (\d+)", self.call("schema"))
        config = {"rounds": 1, "task": {"type": "synthetic", "shards": 40, "result_size": 1000}, "miners": [{"count": 4}]}
        for options, replies in [((), 4), (("--set", "=".join(advice.groups())), 40)]:
            self.on(config, "run", *options)
            self.assertEqual(self.read("out/summary.json")["hub"]["bytes_to_hub"], 1000 * replies)

    def test_a_misplaced_key_gets_no_example_of_another_field(self):
        said = self.on({**STAR, "secure_aggregation": True}, "run", status=2)
        self.assertTrue(said.endswith('did you mean "/privacy/secure_aggregation"?'), said)

    def test_an_example_is_printed_once(self):
        said = self.on({**STAR, "miners": [{"crash": 0.1}] * 3}, "run", status=2)
        self.assertEqual((said.count("unknown key"), said.count('"churn"')), (3, 1))

    def test_other_guesses_get_a_hint(self):
        for guess, hint in [
            ({"miners": [{"count": 9, "link": {"latency": "5 ms"}}]}, 'directly here, such as "latency": "5 ms"'),
            ({"faults": {"churn": [{"up": "1 h", "down": "1 min"}]}}, 'it needs the "type" "exponential"'),
            ({"coordinator": {"timeout": 60, "max_retries": 3}}, '"reassign": 3'),
            ({"task": {"type": "training", "dataset": "iris"}}, 'did you mean "data"'),
            ({"allocation": {"weighting": {"type": "stake", "max_share": 0.1}}}, 'it needs the "type" "capped"'),
            ({"allocation": {"weighting": {"max_share": 0.1}}}, 'the spelling "maximum_share"'),
            ({"task": {"type": "llm"}}, '"step_work": "140 Pflop"'),
            ({"faults": {"loss": {"rate": 0.1}}, "round": 3}, "/protocol/deadline"),
        ]:
            with self.subTest(hint):
                self.assertIn(hint, self.on({**STAR, **guess}, "run", status=2))

    def test_an_unknown_meaning_gets_all_keys(self):
        said = self.on({**STAR, "miners": [{"count": 9, "colour": 1}]}, "run", status=2)
        keys = json.loads(self.call("schema"))["$defs"]["miner_group"]["properties"]
        self.assertEqual(set(re.findall(r'"(\w+)"', said)), set(keys))

    def test_a_label_gets_its_figure(self):
        said = self.on(STAR, "plan", "--least", "/rounds=1,2", "--require", "lost_work <= 1 %", status=2)
        self.assertIn('did you mean "lost_share"', said)

    def test_a_dotted_path_gets_its_pointer(self):
        said = self.on(STAR, "run", "--set", "network.hub.bandwidth=1Gbit/s", status=2)
        self.assertIn('did you mean "/network/hub/bandwidth"', said)


if __name__ == "__main__":
    unittest.main()
