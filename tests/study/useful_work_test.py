# SPDX-License-Identifier: Apache-2.0
"""Studies compare equal work, so an option does not win by doing less."""

import unittest

from timing_case import MODES, TIMING, UNEQUAL, VOTES, Case


class UsefulWork(Case):
    def test_rounds_that_commit_nothing_do_not_win(self):
        axis = ("/consensus/timeout", ["400 ms", "5 s"])
        self.assertIn("work: `timeout 5 s`", self.study("sweep", VOTES, *axis, metrics=["round_s", "useful_shards"]))
        self.assertEqual([float(row["useful_shards"]) for row in self.rows("out/sweep.csv")], [0, 0, 80, 80])
        text = self.study("plan", VOTES, *axis, least="round_s", require=["lost_share <= 5 %"])
        self.assertIn("conditions: `timeout = 5 s`", text)

    def test_small_rounds_win_only_if_the_condition_is_lifted(self):
        self.assertIn("did 95.0 % less", self.study("sweep", {}, *MODES, metrics=["virtual_time_s"]))
        for command in ("sweep", "plan"):
            text = self.study(command, {}, *MODES, least="cost/per_round")
            self.assertRegex(text, "conditions: `mode = synchronous`.*require `useful_shards >= 0`")
            text = self.study(command, {}, *MODES, least="cost/per_round", require=["useful_shards >= 0"])
            self.assertRegex(text, ": `mode = asynchronous`.*warm-up distorts")

    def test_an_option_that_delivers_under_some_seeds_is_not_called_unusable_under_all(self):
        task = {"type": "synthetic", "shards": 400, "shard_time": "1 s", "shard_size": "10 kB", "result_size": "100 kB"}
        miners = [{"count": 30, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.5}}]
        protocol = {"dispatch": {"queue": "shared", "chunk": 10, "probe": False}, "deadline": "1 s", "reassign": 1}
        network = {"task": task, "miners": miners, "protocol": protocol, "faults": {"loss": {"rate": "2 %"}}}
        self.write("network.json", network | {"rounds": 10})
        axis = {"pointer": "/protocol/deadline", "values": ["3 s", "30 s"]}
        self.write("sweep.json", {"base": "network.json", "axes": [axis], "repetitions": 5, "metrics": ["round_s"]})
        self.assertIn("did less or no useful work in 5 of 5 runs", self.call("sweep", "sweep.json", "--out=out"))

    def test_options_that_only_do_less_work_have_not_failed(self):
        text = self.study("sweep", UNEQUAL, "/protocol/quorum", [0.4, 0.5, 0.6, 0.7, 1], metrics=["round_s"])
        self.assertEqual((text.count("less useful work in"), text.count("fail least")), (4, 0))

    def test_rejected_cheats_are_no_missing_work(self):
        audits = {
            "task": {"type": "synthetic", "shards": 40},
            "miners": [{"count": 16}, {"count": 4, "behavior": "free_rider"}],
            "protocol": {"verification": {"type": "audit"}},
        }
        goal = {"least": "verification/error_rate", "require": ["round_s <= 60 s"]}
        text = self.study("sweep", audits, "/protocol/verification/probability", [0.1, 1], **goal)
        self.assertIn(": `probability = 1`", text)
        self.assertIn("implied", text)

    def test_a_region_is_not_fast_because_its_miners_are_dropped(self):
        groups = [("near", 46, 1e9), ("far", 1, 1e9), ("slow", 3, 1e7)]
        regions = [{"name": "eu", "groups": ["near"]}, {"name": "2024", "groups": ["far", "slow"]}]
        network = {
            "miners": [{"name": name, "count": count, "bandwidth": bits} for name, count, bits in groups],
            "network": {"type": "regions", "regions": regions, "latency": "50 ms"},
        }
        question = ("plan", network, "/protocol/deadline", ["30 s", "300 s"])
        require = ["regions/2024/response_s <= 50 s"]
        self.assertIn("meets all conditions", self.study(*question, status=1, least="round_s", require=require))
        require.append("regions/2024/lost_share <= 80 %")
        self.assertIn("conditions: `deadline = 30 s`", self.study(*question, least="round_s", require=require))

    def test_a_first_round_that_decides_is_named(self):
        rounding = [{"type": "quantize", "bits": 8}]
        exchange = {"exchange": {"type": "hub", "compression": rounding, "download_compression": rounding}}
        search = ("--least", "/network/hub/bandwidth=1e9,1e11", "--require", "round_s <= 1 h", "--seeds", "1")
        self.assertIn("warm-up distorts", self.on_network("plan", exchange, *search))
        self.assertNotIn("warm-up distorts", self.on_network("plan", exchange, *search, "--rounds", "50"))

    def test_a_deadline_that_nobody_meets_is_not_fast_on_average(self):
        ends = {"pointer": "/protocol", "values": [{"deadline": "30 s"}, {"quorum": 0.5}], "labels": ["time", "half"]}
        links = {"pointer": "/network/link/bandwidth", "values": [1e7, 1e9]}
        self.assertNotIn("Lowest", self.study("sweep", {}, "", [], axes=[ends, links], metrics=["round_s"]))

    def test_a_plan_of_one_field_says_why_a_fast_value_is_out(self):
        search = ("--least", "/consensus/timeout=10ms,10s", "--require", "round_s <= 1 h", "--seeds", "1")
        self.assertRegex(self.on_network("plan", VOTES, *search), r"596 ms [\d. ms]*too little useful work")

    def compare(self, network, *changes):
        self.write("network.json", TIMING | network)
        for name, change in zip("ab", changes, strict=True):
            self.call("run", "network.json", "--set", change, "--out", name, "--force")
        self.call("report", "a", "b", "--out", "report.html")
        return self.page_data(".")["answer"]

    def test_a_comparison_of_runs_follows_the_same_rule(self):
        answer = self.compare(VOTES, "/consensus/timeout=400ms", "/consensus/timeout=5s")
        self.assertIn(": `timeout 5 s`", answer)
        self.assertEqual([row["useful work"] for row in self.table("runs", ".")], ["0", "80"])
        answer = self.compare({}, *(f"{MODES[0]}={mode}" for mode in MODES[1]))
        self.assertRegex(answer, "with the most useful work: `[^`]*(?<!a)synchronous")
        answer = self.compare({"protocol": {"quorum": 0.5}}, "/task/step_time=1s", "/task/step_time=9s")
        self.assertIn("Lowest round time: `step_time 1 s`", answer)

    def test_a_cost_until_the_stop_includes_the_lost_work(self):
        learning = {"task": {"type": "learning", "data": "make_classification"}, "stop_when": "test_accuracy >= 0.1"}
        search = ("--least", "/protocol/quorum=0.5,1", "--require", "cost/total <= 5", "--seeds", "1")
        self.assertRegex(self.on_network("plan", learning, *search), "the end of the range.* EUR")


if __name__ == "__main__":
    unittest.main()
