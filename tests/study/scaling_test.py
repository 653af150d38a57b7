# SPDX-License-Identifier: Apache-2.0
"""`scale` answers with its curve, and studies count only the work that was done."""

import os
import re
import subprocess
import unittest

from study_case import PROGRAM, StudyCase

# With n nodes, a round takes 2 n ms for messages or 10 / n s for computing.
BUSY = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "synthetic", "shards": 1000, "shard_work": "10 Mflop", "shard_size": 0, "result_size": 0},
    "miners": [{"count": 10}],
    "network": {"link": {"latency": "1 ms"}},
    "protocol": {"message_time": "1 ms"},
}
BLOBS = {"type": "make_blobs", "n_samples": 400, "n_features": 8, "centers": 4, "cluster_std": 3, "standardize": True}
LEARNING = {
    "seed": 1,
    "rounds": 12,
    "task": {
        "type": "learning",
        "data": BLOBS,
        "placement": "iid",
        "model": "multilayer_perceptron",
        "training": {"type": "federated_averaging", "batch_size": 4, "learning_rate": 0.01},
    },
    "miners": [{"count": 2, "speed": "1 Mflop/s"}],
}
# A shard takes 1 s on the hub's link and 20 s to compute, so 21 miners can fill the link.
IN_STEP = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "synthetic", "shards": 840, "shard_work": "20 Gflop", "shard_size": "125 MB", "result_size": 0},
    "miners": [{"count": 21}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"latency": "1 ms", "bandwidth": "1 Gbit/s"}, "tcp": False},
    "protocol": {"dispatch": {}},
}
# Each node adds 64 ms on the hub's link to a round of 10 s.
MODEL = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "timing", "parameters": 1_000_000, "step_time": "10 s"},
    "miners": [{}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"latency": "10 us", "bandwidth": "1 Gbit/s"}, "tcp": False},
}
FULL_SERVER = MODEL | {
    "task": MODEL["task"] | {"step_time": "0.4 s"},
    "miners": [{"speed": {"type": "lognormal", "median": 1e9, "sigma": 0.2}}],
    "protocol": {"mode": "asynchronous"},
}
NOISE = '/miners/0/slowdown={"type": "lognormal", "sigma": 0.05}'
JOB = {"seed": 1, "rounds": 10, "task": {"type": "synthetic", "shards": 100, "shard_work": "1 Gflop"}}


class Case(StudyCase):
    def scale(self, network, nodes, *words, out="out", status=0):
        self.write("network.json", network)
        seeds = () if "--repetitions" in words else ("--repetitions", "1")
        return self.call("scale", "network.json", "--nodes", nodes, *seeds, *words, "--out", out, status=status)

    def plain(self, network, *words):
        self.write("plain.json", network)
        self.call("run", "plain.json", *words, "--out", "run", "--force")
        return self.read("run/summary.json")

    def sweep(self, network, axes, **keys):
        self.write("network.json", network)
        self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 2} | keys)
        return self.call("sweep", "sweep.json", "--out", "out", "--force")

    def curve(self, head):
        return [row[head] for row in self.table("curve")]

    def journal(self):
        return self.text("out/trials.journal").splitlines()[1:]


class Curve(Case):
    def test_a_target_may_be_a_percentage(self):
        share, percentage = (self.scale(LEARNING, "2", "--no-advice", "--target", x, out=x) for x in ("0.57", "57%"))
        self.assertEqual(share.split(" table ")[0], percentage.split(" table ")[0])
        self.assertEqual(self.read("0.57/scale.json"), self.read("57%/scale.json"))
        share, percentage = (self.plain(LEARNING, "--target", x)["time_to_target_s"] for x in ("0.57", "57 %"))
        self.assertEqual(share, percentage)

    def test_lost_work_is_reassigned_if_that_is_quick(self):
        # The round waits 10 s for the deadline in any case, and the lost half of the work takes 0.1 s.
        lost = BUSY | {"protocol": {"deadline": 10}, "miners": [{"count": 50}, {"count": 50, "speed": 1}]}
        self.assertIn("/protocol/reassign=8", self.scale(lost, "100", "--verbose"))

    def test_a_fixed_job_names_its_fastest_size(self):
        text = self.scale(BUSY, "10,100,1000", "--no-advice")
        self.assertIn("Fastest of these sizes: 100 nodes, 0.203 s.", text)
        self.assertEqual(self.curve("round time"), ["1.01 s", "0.203 s", "2 s"])
        self.assertEqual(len(self.journal()), 3 + 2)  # The best and the largest size also run for longer.
        self.assertEqual(self.read("out/advice.json"), [])

    def test_sizes_within_one_percent_tie(self):
        text = self.scale(JOB | {"miners": [{}]}, "10,100,200", "--no-advice")
        self.assertRegex(text, r"Fastest of these sizes: 100 nodes, 1\.\d+ s; tied with 200 nodes\.")

    def test_sizes_that_are_far_apart_do_not_tie(self):
        miners = [{"stake": {"type": "pareto", "minimum": 10, "alpha": 1.5}}]
        network = JOB | {"rounds": 1, "task": JOB["task"] | {"shards": 2048}, "miners": miners}
        text = self.scale(network, "16,256", "--no-advice", "--repetitions", "5")
        self.assertRegex(text, "Fastest of these sizes: 256 nodes.*undecided against 16 nodes .*`--seeds`")
        text = self.scale(network, "16,256", "--no-advice", "--repetitions", "40", "--force")
        self.assertRegex(text, "Fastest of these sizes: 256 nodes[^;]*$")

    def test_the_start_of_a_run_does_not_make_more_nodes_slower(self):
        # Both sizes fill the hub's link, so they are equally fast in the long run.
        for rounds in ("200", "1280"):
            text = self.scale(FULL_SERVER, "32,64", "--no-advice", "--rounds", rounds, "--force")
            self.assertRegex(text, "undecided against 64 nodes .*`--rounds`|tied with")

    def test_a_size_that_loses_the_job_is_not_the_fastest(self):
        # The single miner is of the first group. Half of ten miners miss the quorum.
        network = JOB | {"miners": [{"count": 6}, {"count": 5, "speed": 1}], "protocol": {"quorum": 0.5}}
        self.assertRegex(self.scale(network, "1,10", "--no-advice"), "Fastest of .*: 1 node,")
        self.assertEqual(self.curve("lost work"), ["0 %", "50.0 %"])
        self.assertIn("Strong scaling", self.text("out/report.html"))

    def test_growing_work_tells_how_efficiency_falls(self):
        task = {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
        self.scale(BUSY | {"task": task}, "1,1000", "--no-advice")
        self.assertEqual(self.curve("parallel efficiency"), ["99.6 %", "49.9 %"])

    def test_cores_count(self):
        network = BUSY | {"miners": [{"count": 2, "cores": 32}], "protocol": {}}
        task = BUSY["task"] | {"shard_work": "10 Gflop"}
        self.scale(network | {"task": task | {"shards": 64}}, "2", "--no-advice")
        self.assertAlmostEqual(float(self.rows("out/scale.csv")[0]["efficiency"]), 1, 3)
        for protocol in ({}, {"dispatch": {}}):
            summary = self.plain(network | {"task": task | {"shards": 16}, "protocol": protocol})
            self.assertAlmostEqual(summary["compute_utilisation"], 16 / 64, 3)

    def test_the_answer_fits_a_terminal(self):
        words = [PROGRAM, "scale", "star-scaling", "--nodes", "4,8,16,64", "--rounds", "2"]
        for columns, most_lines in ((100, 24), (80, 24)):
            env = os.environ | {"COLUMNS": str(columns)}
            done = subprocess.run(words, cwd=self.folder, env=env, capture_output=True, text=True, check=True)
            lines = done.stdout.splitlines()
            best_curve = next(part for part in done.stdout.split("\n\n") if "best settings" in part).splitlines()
            self.assertEqual(len(best_curve), 2 + 4)
            self.assertLessEqual(len(lines) - len(best_curve), most_lines)
            self.assertLessEqual(max(map(len, lines)), columns)
        self.assertIn("  stakemine run runs/star-scaling-scale-2/decision.json", lines)

    def test_real_times_have_their_spread(self):
        network = BUSY | {"protocol": {}}
        text = self.scale(network, "2,4", "--clock", "wall", "--threads", "1,2")
        self.assertRegex(text, "(undecided against|tied with) [24] nodes")
        text = self.scale(network, "4", "--threads", "1,2", "--repetitions", "3", "--no-advice", "--force")
        rows = self.rows("out/times.csv")
        for threads, before in (("1", "by threads"), ("2", "by threads .* 1")):
            times = [float(row["wall_s"]) for row in rows if row["threads"] == threads]
            # A margin is left out if the times happen to agree in the shown digits.
            spread = "[±(]" if max(times) > 1.001 * min(times) else ""
            self.assertRegex(text, rf"{before} {threads} [\d.,]+ \S+ {spread}")

    def test_equal_seeds_do_not_narrow_a_fit(self):
        fits = []
        for seeds in ("1", "4"):
            self.scale(BUSY, "10,20,50,100,200", "--no-advice", "--repetitions", seeds, "--force")
            fits.append(self.text("out/fits.csv"))
        self.assertEqual(*fits)


class Learning(Case):
    def test_the_quality_stands_beside_the_shortest_round(self):
        text = self.scale(LEARNING, "2,50", "--no-advice")
        self.assertRegex(text, r"Shortest round of these sizes: 50 nodes, [^,]*, but accuracy [\d.]+ % \(2 nodes: ")
        self.assertEqual(float(self.rows("out/scale.csv")[0]["test_accuracy"]), self.plain(LEARNING)["test_accuracy"])

    def test_a_target_ranks_the_sizes(self):
        network = LEARNING | {"network": {"link": {"latency": 0.2}}}
        text = self.scale(network, "2,50", "--target", "0.9", "--verbose")
        self.assertIn("Decision: 2 nodes", text)
        self.assertIn("Shortest time to 90 %: 2 nodes", text)
        self.assertIn("(the best of these sizes)", text)
        self.assertEqual(self.curve("time to 90 %")[1], "not reached")
        few, many = self.rows("out/scale.csv")
        summary = self.plain(network, "--target", "0.9")
        self.assertEqual((float(few["time_to_target_s"]), many["time_to_target_s"]), (summary["time_to_target_s"], ""))
        advice = self.read("out/advice.json")[0]
        sets = [word for pointer, value in advice["set"].items() for word in ("--set", f"{pointer}={value}")]
        after = self.plain(self.read(f"out/{advice['base']}"), *sets)
        self.assertEqual((advice["before"], advice["after"]), (summary["time_to_target_s"], after[advice["metric"]]))

    def test_stop_when_is_a_target_only_for_a_quality(self):
        network = LEARNING | {"stop_when": "test_accuracy >= 0.9"}
        self.assertIn("Shortest time to 90 %: 2 nodes", self.scale(network, "2,50", "--no-advice"))
        rounds = self.plain(network)["rounds"]
        self.assertEqual(float(self.rows("out/scale.csv")[0]["rounds"]), rounds)
        rate, wall = self.rows("out/times_summary.csv")[3], self.rows("out/times.csv")[0]
        self.assertAlmostEqual(float(rate["mean"]) * float(wall["wall_s"]), 4 * rounds)
        self.assertNotIn("time to", self.scale(network | {"stop_when": "round >= 2"}, "2,50", "--no-advice", "--force"))

    def test_a_target_needs_an_accuracy(self):
        self.assertIn("has no test accuracy", self.scale(BUSY, "2", "--target", "0.9", status=2))
        self.assertIn("from 0 to 1", self.scale(LEARNING, "2", "--target", "90", status=2))


class Advice(Case):
    def test_long_runs_are_screened_and_the_advice_replays(self):
        network = JOB | {"rounds": 1000, "miners": [{"count": 99}, {"stake": 1000}]}
        self.scale(network, "100")
        rounds = [float(count) for line in self.journal() for count in re.findall(r"@(\S+) /work/rounds", line)]
        short = sum(count < 500 for count in rounds)
        self.assertGreater(short, len(rounds) / 2)
        advice = self.read("out/advice.json")[0]
        sets = [word for pointer, value in advice["set"].items() for word in ("--set", f"{pointer}={value}")]
        self.assertEqual(advice["after"], self.plain(network, *sets)["virtual_time_s"])
        self.assertGreater(advice["times_as_fast"], 50)

    def test_the_gain_of_a_row_is_that_of_its_advice(self):
        miners = [{"count": 20, "stake": {"type": "pareto", "minimum": 1, "alpha": 1}}]
        self.scale(JOB | {"rounds": 1, "miners": miners}, "20", "--repetitions", "3")
        gain = float(self.table("sizes", rank="detail")[0]["gain"].partition("×")[0])
        self.assertAlmostEqual(gain, self.read("out/advice.json")[0]["times_as_fast"], delta=0.1)

    def test_a_deadline_follows_the_size(self):
        crashes = {"churn": [{"type": "exponential", "up": 100, "down": 1}]}
        lossy = {"miners": [{}], "protocol": {"deadline": 100, "reassign": 3}, "faults": crashes}
        fitted = {}
        for nodes in (10, 100):
            self.scale(JOB | lossy, str(nodes), out=f"out{nodes}")
            fitted[nodes] = next(
                option for option in self.read(f"out{nodes}/advice.json") if "/protocol/deadline" in option["set"]
            )
        deadlines = [fitted[nodes]["set"]["/protocol/deadline"] for nodes in (10, 100)]
        deadlines_s = [float(text.replace("ms", "e-3").removesuffix("s")) for text in deadlines]
        self.assertGreater(deadlines_s[0], 5 * deadlines_s[1])
        self.assertEqual(fitted[10]["lost_share"], 0)

    def test_a_larger_job_is_not_the_first_advice(self):
        self.scale(JOB | {"rounds": 1, "miners": [{"latency": 0.2}], "network": {"tcp": False}}, "400")
        first = self.read("out/advice.json")[0]["set"]
        self.assertEqual((first["/task/shards"], first["/task/shard_work"]), (10000, "10Mflop"))  # the same 100 Gflop

    def test_miners_that_return_get_probes(self):
        protocol = {"dispatch": {"probe": False}, "reassign": 16, "deadline": "1.5 s"}
        task = JOB["task"] | {"shards": 400}
        network = JOB | {"rounds": 1, "task": task, "miners": [{}], "protocol": protocol}
        self.scale(network | {"faults": {"loss": {"rate": 0.05}}}, "10")
        self.assertIn({"/protocol/dispatch/probe": True}, [option["set"] for option in self.read("out/advice.json")])


class Causes(Case):
    def test_the_wait_that_grows_is_the_bottleneck_and_not_the_longest(self):
        # 100 nodes compute for 10 s, and wait 6.4 s for the hub.
        self.assertIn("Bottleneck at 100 nodes: the coordinator's link", self.scale(MODEL, "1,100"))
        self.assertEqual(self.curve("longest wait"), ["computing", "computing"])
        self.assertNotIn("Bottleneck", self.scale(MODEL, "1,2", "--force"))

    def test_an_asynchronous_study_names_the_wait_that_grows(self):
        self.scale(FULL_SERVER, "2,32", "--no-advice", "--rounds", "3200")
        self.assertEqual(self.curve("longest wait"), ["computing", "coordinator's link"])

    def test_too_few_shards_are_named(self):
        text = self.scale(JOB | {"rounds": 1, "miners": [{"cores": 4}]}, "5,200", "--verbose")
        self.assertRegex(text, "only 100 shards for 800 cores.*finer shards.*More shards are a larger job")

    def test_equal_miners_that_end_unevenly_get_small_chunks(self):
        lengths = {"shards": 400, "shard_work": {"type": "lognormal", "median": "30 Gflop", "sigma": 0.7}}
        network = JOB | {"rounds": 1, "miners": [{}]}
        self.scale(network | {"task": JOB["task"] | lengths}, "20")
        self.assertIn("/protocol/dispatch/chunk", self.text("out/advice.json"))
        protocol = {"dispatch": {"queue": "shared", "chunk": 25}}
        self.scale(network | {"protocol": protocol}, "20", "--force")
        self.assertIn("queue=guided --set /protocol/dispatch/chunk=1 ", self.text("out/findings.json"))

    def test_a_short_asynchronous_run_is_told_enough_rounds(self):
        network = MODEL | {"rounds": 30, "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 2}}}
        self.assertIn("use `--rounds 1000`", self.scale(network, "20", "--no-advice", "--rounds", "12"))
        episode = network | {"stop_when": "virtual_time_s > 1 h"}  # It gets no longer run.
        self.assertIn("use `--rounds 1000`", self.scale(episode, "20", "--no-advice", "--force"))
        self.assertNotIn("warm-up", self.scale(network, "20", "--no-advice", "--rounds", "1000", "--force"))

    def test_a_start_on_a_shared_link_takes_many_turns(self):
        # The link allows an update every 32 ms at both sizes. 1,280 rounds are 20 turns of 64 miners.
        network = MODEL | {"task": MODEL["task"] | {"step_time": "0.4 s"}, "protocol": {"mode": "asynchronous"}}
        words = ("16,64", "--no-advice", "--set", NOISE, "--force", "--rounds")
        text = self.scale(network, *words, "1280")
        self.assertIn("use `--rounds 10000`", text)
        self.assertIn("in longer runs, the best size is 64 nodes", text)
        episode = network | {"stop_when": "virtual_time_s > 1 h"}  # It gets no longer run.
        self.assertIn("use `--rounds 6400`", self.scale(episode, *words, "1280"))
        self.assertNotIn("--rounds", self.scale(episode, *words, "6400"))

    def test_a_plan_warns_of_a_start_on_a_shared_link(self):
        task = MODEL["task"] | {"step_time": "1.6 s"}
        self.write("network.json", MODEL | {"task": task, "protocol": {"mode": "asynchronous"}})
        plan = ("plan", "network.json", "--set", NOISE, "--seeds", "1", "--require", "efficiency >= 70%", "--most")
        self.assertIn("warm-up distorts", self.call(*plan, "/miners/0/count=30,50", "--rounds", "500"))
        self.assertIn("the start of the run", self.call(*plan, "/miners/0/count=55,60", "--rounds", "500", status=1))
        self.assertIn("the start of the run", self.call(*plan[:2], *plan[4:], "/miners/0/count=4,50", "--rounds=500"))
        self.assertNotRegex(self.call(*plan, "/miners/0/count=30,50", "--rounds", "5000"), "warm-up|the start of")

    def test_short_asynchronous_rounds_do_not_blame_the_upload(self):
        miners = [{"speed": {"type": "lognormal", "median": 1e9, "sigma": 0.3}}]
        network = JOB | {"rounds": 2000, "miners": miners, "protocol": {"mode": "asynchronous"}}
        self.scale(network, "100", "--no-advice")
        self.assertEqual(self.curve("longest wait"), ["computing"])

    def test_a_plan_can_require_an_efficiency(self):
        # 10 / (10 + 0.064 n) is at least 0.8 up to n = 39.
        self.write("network.json", MODEL)
        question = ("--most", "/miners/0/count=1,200", "--require", "efficiency >= 80%", "--seeds", "1")
        self.call("plan", "network.json", *question, "--out", "out")
        self.assertEqual(self.read("out/summary.json")["meets"]["value"], 39)


class Designs(Case):
    def advised(self, network, nodes):
        self.scale(network, nodes, "--force")
        return [option["set"] for option in self.read("out/advice.json")]

    def test_aggregators_get_the_links_that_the_network_has(self):
        for rate, step_s in (("1Gbit/s", 1), ("400Gbit/s", 0.001)):
            links = {"hub": {"bandwidth": rate}, "link": {"bandwidth": rate, "latency": "10 us"}}
            sets = self.advised(MODEL | {"task": MODEL["task"] | {"step_time": step_s}, "network": links}, "200")
            self.assertEqual({changes["/exchange/bandwidth"] for changes in sets if "tree" in changes.values()}, {rate})

    def test_a_flat_tree_gets_another_level(self):
        tree = {"type": "tree", "aggregators": 2, "bandwidth": "1 Gbit/s"}
        sets = self.advised(MODEL | {"task": MODEL["task"] | {"step_time": 0.1}, "exchange": tree}, "256")
        self.assertIn({"/exchange/aggregators", "/exchange/fan_in"}, map(set, sets))

    def test_lost_work_is_reassigned_after_a_shorter_deadline(self):
        lossy = {"rounds": 2, "miners": [{}], "protocol": {"deadline": 100}, "faults": {"loss": {"rate": 0.1}}}
        self.assertIn({"/protocol/deadline", "/protocol/reassign"}, map(set, self.advised(JOB | lossy, "50")))

    def test_a_full_hub_gets_a_ring(self):
        self.assertIn({"/exchange/type": "all_reduce"}, self.advised(MODEL, "300"))

    def test_a_long_ring_gets_a_tree(self):
        links = {"link": {"latency": "50 ms", "bandwidth": "1 Gbit/s"}}
        sets = self.advised(MODEL | {"exchange": "all_reduce", "network": links}, "300")
        self.assertEqual(
            {changes["/exchange/bandwidth"] for changes in sets if "tree" in changes.values()}, {"1Gbit/s"}
        )

    def test_chunks_are_fetched_ahead_over_slow_links(self):
        task = JOB["task"] | {"shard_size": "12.5 MB"}
        network = JOB | {"rounds": 1, "task": task, "miners": [{}], "protocol": {"dispatch": {}}}
        self.assertEqual(list(self.advised(network, "2")[0]), ["/protocol/dispatch/prefetch"])

    def test_the_chart_has_the_speed_up_of_the_decision(self):
        self.scale(MODEL, "300")
        advised = self.page_data("out")["advised"][0]
        self.assertAlmostEqual(advised["speed_up"], 300 * 10 / advised["round_s"])


class EqualMiners(Case):
    def test_a_run_warns_of_a_hub_that_is_full_and_idle_in_turns(self):
        self.assertIn("stay in step", " ".join(self.plain(IN_STEP)["warnings"]))
        for change in (NOISE, "/protocol/dispatch=null", "/network/hub/bandwidth=100 Gbit/s"):
            self.assertNotIn("stay in step", " ".join(self.plain(IN_STEP, "--set", change).get("warnings", [])))

    def test_a_run_warns_behind_any_shared_link(self):
        places = [{"name": "home", "share": 0}, {"name": "away", "share": 1}]
        regions = [places[0], places[1] | {"downlink": "1 Gbit/s"}]
        bus = {"name": "bus", "from": "home", "to": "away", "bandwidth": "1 Gbit/s", "sharing": "shared"}
        for name, network in {
            "bus": {"type": "graph", "nodes": places, "links": [bus]},
            "downlink of away": {"type": "regions", "regions": regions, "latency": 0},
        }.items():
            config = IN_STEP | {"network": IN_STEP["network"] | network | {"hub": {"bandwidth": "100 Gbit/s"}}}
            self.assertRegex(" ".join(self.plain(config)["warnings"]), f'"{name}" is full for 51 % .* stay in step')
            self.assertNotIn("stay in step", " ".join(self.plain(config, "--set", NOISE).get("warnings", [])))

    def test_studies_try_their_answer_with_noise(self):
        self.assertRegex(self.scale(IN_STEP, "21"), "5 % of noise .* 21 nodes: 1,640 s → 1,(0[89]|1[0-3])")
        self.assertNotIn("noise", self.scale(IN_STEP, "21", "--set", NOISE, "--force"))
        plan = ("plan", "network.json", "--least", "/miners/0/count=1,200", "--require", "round_s <= 20 min")
        noisy = re.search(r"`: (\d+),", self.call(*plan, "--seeds", "1", "--set", NOISE))[1]
        self.assertIn(f"With 5 % of noise in their speed, the answer is {noisy}.", self.call(*plan, "--seeds", "1"))


class Folders(Case):
    def test_resume_computes_only_further_sizes(self):
        self.scale(BUSY, "10,100", "--no-advice")
        before = {line.split()[2] for line in self.journal()}  # the real times of the runs
        self.scale(BUSY, "5,50", "--resume")
        self.assertLess(before, {line.split()[2] for line in self.journal()})
        self.scale(BUSY, "5,10,50,100", out="whole")
        self.assertEqual(self.call("diff", "out", "whole"), "equal")
        self.assertEqual(self.text("out/advice.json"), self.text("whole/advice.json"))
        self.assertIn("another study", self.scale(BUSY | {"rounds": 2}, "7", "--resume", status=2))

    def test_studies_stand_side_by_side(self):
        self.scale(BUSY, "10,100,200", "--no-advice", out="busy")
        self.scale(BUSY | {"protocol": {}}, "10,100", "--no-advice", out="idle")
        (self.folder / "both").mkdir()
        self.call("report", "busy", "idle", "--out", "both/report.html")
        data = self.page_data("both")
        self.assertEqual(data["answer"], "Round time at 100 nodes: 0.203 s in `busy` and 0.102 s in `idle` (0.50×).")
        self.assertEqual([row["ratio to first"] for row in self.table("curve", "both")][2:4], ["1.00×", "0.50×"])
        self.assertNotIn("lost work", self.table("curve", "both")[0])
        self.assertEqual([row["setting"] for row in self.table("settings", "both")], ["/protocol/message_time"])
        rounds = next(chart for chart in data["charts"] if chart["measure"] == "round_time_s")
        self.assertEqual(
            [[point["x"] for point in series["points"]] for series in rounds["series"]], [[10, 100, 200], [10, 100]]
        )
        self.assertIn("round_time_s 100 nodes 203 ms 102 ms -49.8 %", self.call("diff", "busy", "idle", status=1))
        self.plain(BUSY)
        self.assertIn("run: has no finished scaling study", self.call("report", "busy", "run", status=2))


class Sweeps(Case):
    def test_the_size_at_which_the_best_choice_changes_is_named(self):
        axes = [
            {"name": "nodes", "pointer": "/miners/0/count", "values": [5, 20, 200, 500]},
            {"name": "exchange", "pointer": "/exchange", "labels": ["hub", "tree"]},
        ]
        axes[1]["values"] = ["hub", {"type": "tree", "aggregators": 5, "latency": "50 ms"}]
        text = self.sweep(BUSY, axes, metrics=["round_s"])
        self.assertRegex(text, "on average: `tree`.*: `nodes = 5, exchange = hub` and `nodes = 20, exchange = hub`")

    def test_shards_of_different_work_are_compared_in_flop(self):
        timing = {"type": "timing", "parameters": 100_000_000, "step_time": 1}
        network = {"seed": 1, "rounds": 2, "task": timing, "miners": [{"count": 8}]}
        axes = [{"pointer": "/task/local_steps", "values": [1, 100]}]
        for keys in ({"metrics": ["useful_rate"]}, {"most": "useful_rate"}):
            self.assertRegex(self.sweep(network, axes, **keys), ": `local_steps (= )?100`")
            advice = self.read("out/advice.json")[0]
            self.assertEqual(advice["after"], self.plain(network, "--set", "/task/local_steps=100")[advice["metric"]])
        self.assertRegex(self.sweep(network, axes, metrics=["round_s"]), "did 99.0 % less useful work")


class UsefulWork(Case):
    def useful(self, network):
        summary = self.plain(network)
        self.assertEqual(summary["useful_flop_rate"], summary["useful_flop"] / summary["virtual_time_s"])
        return summary["useful_shards"], summary["useful_flop"]

    def test_fakes_and_forgeries_are_no_work(self):
        for behavior, shards in (("free_rider", 900), ("sign_flip", 900), ({"type": "lazy", "share": 0.5}, 950)):
            network = JOB | {"miners": [{"count": 9}, {"behavior": behavior}]}
            self.assertEqual(self.useful(network), (shards, shards * 1e9), behavior)

    def test_a_forged_round_is_no_work(self):
        validators = [{"count": 7}, {"count": 3, "as_leader": {"forges": "sign_flip"}}]
        consensus = {"type": "quorum", "leader": {"check": 0}}
        network = JOB | {"miners": [{"count": 10}], "validators": validators, "consensus": consensus}
        self.assertEqual(self.useful(network), (700, 700e9))
        axes = [{"pointer": "/consensus/leader/check", "values": [0, 1]}]
        self.assertIn("a forged aggregate [`check = 0`", self.sweep(network, axes, metrics=["useful_rate"]))

    def test_dispatch_gets_no_blame_for_rounding(self):
        network = JOB | {"rounds": 1, "task": JOB["task"] | {"shards": 16}, "miners": [{"count": 64}]}
        self.plain(network | {"protocol": {"dispatch": {}}})
        self.assertIn("stolen shards 0, work moved from stake 75.0 %", self.text("run/findings.json"))

    def test_rejected_updates_are_no_work(self):
        for mode in ("synchronous", "asynchronous"):
            miners = [{"count": 3}, {"behavior": "infinite"}]
            summary = self.plain(LEARNING | {"miners": miners, "protocol": {"mode": mode}})
            self.assertGreater(summary["outcomes"]["rejected"], 0)
            self.assertEqual(summary["useful_shards"], summary["outcomes"]["counted"], mode)

    def test_a_long_run_counts_every_round(self):
        network = {"seed": 1, "rounds": 4400, "task": JOB["task"] | {"shards": 1}, "miners": [{}]}
        silent = {"validators": [{"behavior": "silent"}, {"count": 3}], "consensus": {"type": "quorum", "attempts": 1}}
        self.assertEqual(self.useful(network | silent), (3300, 3300e9))
        late = {"validators": [{"behavior": {"type": "late", "delay": 0.8}}, {"count": 3}], "consensus": "quorum"}
        medians = [self.plain(network | late | {"rounds": n})["quorum"]["latency_median_s"] for n in (400, 4400)]
        self.assertAlmostEqual(*medians)


if __name__ == "__main__":
    unittest.main()
