# SPDX-License-Identifier: Apache-2.0
"""`scale` names the fewest nodes that are nearly as fast, keeps the job, and offers the remedies that it needs."""

import sys
from pathlib import Path
import re
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

SINGLE = {"queue": "shared", "chunk": 1}
FAST_LINKS = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "0.5 ms"}}


def tasks(shards, shard_time, **sizes):
    task = {"type": "synthetic", "shards": shards, "shard_time": shard_time, "shard_size": 0, "result_size": 0} | sizes
    return {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 4}], "protocol": {"dispatch": SINGLE}}


# The inputs fill the coordinator's link for 84 s, and two miners compute for 50 s.
LARGE_INPUTS = tasks(1000, "100 ms", shard_size="10 MB") | {"network": FAST_LINKS}


class Case(StudyCase):
    def scale(self, network, nodes, *words):
        self.write("network.json", network)
        return self.call("scale", "network.json", f"--nodes={nodes}", "--out=out", "--force", *words)

    def summary(self, config, *words):
        return self.printed_json("run", config, "--out=run", "--force", *words)


class FewestNodes(Case):
    def test_one_free_setting_replaces_many_machines(self):
        self.scale(LARGE_INPUTS, "2,5,20,80")
        decision = self.decided()
        self.assertEqual((decision["nodes"], decision["set"]), (2, {"/protocol/dispatch/prefetch": 1}))
        with_many = self.summary("network.json", "--set=/miners/0/count=80")["round_s"]
        self.assertLess(self.summary("out/decision.json")["round_s"], 1.05 * with_many)

    def test_no_node_is_left_without_a_task(self):
        self.scale(tasks(500, "40 min"), "400,1000")
        self.assertEqual(self.decided()["nodes"], 500)

    @slow
    def test_names_a_larger_design_that_is_slightly_faster(self):
        network = tasks(2000, "40 ms") | {"network": {"link": {"latency": "60 ms"}}}
        network["protocol"] = {"dispatch": {"chunk": 1}, "message_time": "2 ms"}
        text = self.scale(network, "4,16,64,256")
        decision, faster = self.decided(), self.decided()["faster"]
        self.assertLess(decision["nodes"], faster["nodes"])
        self.assertRegex(text, rf"{faster['nodes']} nodes [a-z ]+ are only \d\.\d % faster")
        sets = [f"--set={pointer}={value}" for pointer, value in faster["set"].items()]
        time_s = self.summary("network.json", f"--set=/miners/0/count={faster['nodes']}", *sets)["round_s"]
        self.assertAlmostEqual(self.summary("out/decision.json")["round_s"] / time_s, faster["times_as_fast"], delta=0.005)

    @slow
    def test_keeps_the_spare_machines_that_insure_against_stragglers(self):
        network = tasks(20, "10 s") | {"rounds": 2}
        network["miners"] = [{"count": 4, "slowdown": {"type": "share_of_rounds", "share": 0.05, "factor": 6}}]
        network["protocol"] = {"dispatch": SINGLE | {"backups": 4}}
        self.scale(network, "10,80")
        decided = self.summary("out/decision.json", "--rounds=2000", "--seed=999")["round_s"]
        largest = self.summary("out/decision.json", "--rounds=2000", "--seed=999", "--set=/miners/0/count=80")["round_s"]
        without_spares = self.summary("out/decision.json", "--rounds=2000", "--set=/miners/0/count=20")["round_s"]
        self.assertGreater(without_spares, 1.3 * largest)
        self.assertLess(decided, 1.1 * largest)

    @slow
    def test_long_tasks_leave_no_decision_far_from_the_largest_size(self):
        network = tasks(600, {"type": "lognormal", "median": "2 s", "sigma": 0.8})
        self.scale(network | {"network": {"link": {"latency": "50 ms"}}}, "20,100,400,700")
        axes = [{"pointer": "/miners/0/count", "values": [self.decided()["nodes"], 700]}]
        sweep = {"base": "out/decision.json", "axes": axes, "metrics": ["round_s"], "seed": 20_000, "new_seeds": False}
        self.write("check.json", sweep)
        decided, largest = self.printed_json("sweep", "check.json", "--seeds=200")["summary"]
        self.assertLess(decided["mean"], 1.06 * largest["mean"])

    def test_the_curve_says_why_its_best_settings_are_slower(self):
        network = tasks(8, "1 s") | {"miners": [{"count": 2}, {"name": "dead", "count": 2}], "protocol": {"deadline": 2.2}}
        said = self.scale(network | {"faults": {"churn": [{"groups": ["dead"], "from": 0}]}}, "4,8")
        self.assertIn("slower settings are better if they lose less work", said)

    @slow
    def test_the_curve_with_the_best_settings_has_times_that_were_simulated(self):
        self.scale(LARGE_INPUTS, "2,5,80")
        self.assertEqual([row["settings"] for row in self.table("best curve")], ["of the decision"] * 2 + ["as written"])
        for row in self.rows("out/scale.csv")[::5]:
            config = "network.json" if row["best_settings"] == "as written" else "out/decision.json"
            time_s = self.summary(config, f"--set=/miners/0/count={row['nodes']}")["round_s"]
            self.assertAlmostEqual(float(row["best_round_time_s"]) / time_s, 1, delta=0.001)


class Budget(Case):
    def simulated_messages(self):
        runs = re.findall(r"@(\S+) messages\t.*@(\S+) /work/rounds", self.text("out/trials.journal"))
        return sum(float(messages) * float(rounds) for messages, rounds in runs)

    @slow
    def test_bounds_a_study_without_a_miniature(self):
        task = {"type": "synthetic", "shards": 4800, "shard_time": "5 s", "shard_size": "20 kB", "result_size": "20 kB"}
        miners = [{"name": "good", "count": 199}, {"name": "throttled", "count": 1, "speed": "0.05 Gflop/s"}]
        network = {"rounds": 5, "task": task, "miners": miners, "faults": {"loss": {"rate": "0.01 %"}}}
        network["protocol"] = {"deadline": "1 h", "reassign": 1}
        text = self.scale(network, "1600", "--budget=1e6")
        self.assertIn("a larger `--budget` may find a better design", text)
        self.assertIn("times its `--budget`", text)
        text = self.scale(network, "200,800,1600", "--budget=1e7")
        self.assertLess(self.simulated_messages(), 1e7)
        self.assertNotIn("times its `--budget`", text)
        self.assertLess(self.decided()["time_s"], 60, "as written, the throttled miner needs over 300 s")
        self.assertIn("all-reduce at 1,600 nodes", text.partition("untried")[2])


class SameJob(Case):
    def test_the_decision_delivers_every_result(self):
        for cores in (1, 8):
            network = tasks(256, "10 ms", result_size="8 MB") | {"network": FAST_LINKS}
            self.scale(network | {"miners": [{"count": 4, "cores": cores}]}, "4,16")
            for config in ("out/decision.json", "out/decision-hardware.json"):
                self.assertGreaterEqual(self.summary(config)["hub"]["bytes_to_hub"], 256 * 8e6, (cores, config))
            self.assertLess(self.summary("out/decision-trade-off.json")["hub"]["bytes_to_hub"], 256 * 8e6)

    def test_a_caution_stands_once(self):
        network = tasks(256, "10 ms", result_size="8 MB") | {"network": FAST_LINKS}
        text = self.scale(network, "16")
        self.assertEqual(text.count("Results must add up"), 1)
        self.assertEqual(text.count("no longer gets a result for each shard"), 1)


class Remedies(Case):
    def test_finer_shards_in_a_queue(self):
        network = tasks(4, "48 h") | {"rounds": 20}
        network["protocol"] = {"dispatch": SINGLE | {"heartbeat": True}, "deadline": "5 min", "reassign": 16}
        network["faults"] = {"churn": [{"type": "exponential", "up": "30 h", "down": "5 min", "effect": "leave"}]}
        self.scale(network, "4")
        self.assertGreater(self.decided("trade-off")["set"]["/task/shards"], 4)
        self.assertLess(self.decided("trade-off")["time_s"], 60 * 3600)

    def test_fewer_ratings_if_validators_are_the_bottleneck(self):
        network = {"task": {"type": "synthetic", "shards_per_miner": 2, "shard_time": "3 s"}, "miners": [{"count": 8}]}
        network |= {"validators": [{"count": 3, "evaluation_time": "0.5 s"}], "consensus": "yuma"}
        network["incentives"] = {"reward": "consensus"}
        for rounds, pointer in ((6, "/consensus/rounds_per_epoch"), (13, "/validators/0/sample")):
            self.scale(network | {"rounds": rounds}, "64")
            self.assertIn(pointer, self.decided("trade-off")["set"])
            self.assertLess(self.decided("trade-off")["time_s"], self.decided()["time_s"] / 2)

    def test_an_asynchronous_deadline_is_fitted(self):
        task = {"type": "synthetic", "shards_per_miner": 4, "shard_time": "5 s", "result_size": "1 MB"}
        network = {"rounds": 30, "task": task, "miners": [{"count": 20}]}
        network["faults"] = {"churn": [{"type": "exponential", "up": "20 min", "down": "1 min"}]}
        network["protocol"] = {"mode": "asynchronous", "asynchronous": {"buffer": 10}, "deadline": "1 h"}
        self.assertIn("weak scaling", self.scale(network, "20,40"))
        nodes = self.decided()["nodes"]
        written = self.summary("network.json", "--rounds=3000", f"--set=/miners/0/count={nodes}")
        self.assertGreater(written["round_s"], 1.8 * self.summary("out/decision.json", "--rounds=3000")["round_s"])

    def test_a_deadline_is_named_as_the_bottleneck(self):
        network = tasks(20, {"type": "explicit", "values": [6000] * 9 + [600] * 11})
        network["protocol"] = {"dispatch": SINGLE, "deadline": "1 h", "reassign": 3}
        self.assertIn("Bottleneck at 20 nodes: the deadline", self.scale(network, "4,20"))


if __name__ == "__main__":
    unittest.main()
