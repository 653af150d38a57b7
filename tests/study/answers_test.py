# SPDX-License-Identifier: Apache-2.0
"""Studies compare equal work, and their claims hold in plain runs."""

import shlex
import statistics
import unittest

from study_case import StudyCase

TIMING = {
    "seed": 1,
    "rounds": 4,
    "task": {"type": "timing", "parameters": 25_000_000, "step_time": "1 s"},
    "miners": [{"count": 20}],
    "prices": {"currency": "EUR", "server_hour": 2, "miner_hour": 1},
}
MODES = ("/protocol/mode", ["synchronous", "asynchronous"])
UNEQUAL = {"miners": [{"count": 20, "upload": {"type": "lognormal", "median": 1e8, "sigma": 0.5}}]}


class Case(StudyCase):
    def study(self, command, changes, pointer, values, status=0, **keys):
        self.write("network.json", TIMING | changes)
        axes = [{"pointer": pointer, "values": values}]
        self.write("goal.json", {"base": "network.json", "axes": axes, "repetitions": 2} | keys)
        return self.call(command, "goal.json", "--out", "out", "--force", status=status)

    def on_network(self, command, changes, *words):
        self.write("network.json", TIMING | changes)
        return self.call(command, "network.json", *words, "--out", "out", "--force")

    def plain(self, *words):
        self.call("run", "network.json", *words, "--out", "run", "--force")
        return self.read("run/summary.json")


class UsefulWork(Case):
    def test_rounds_that_commit_nothing_do_not_win(self):
        votes = {"validators": [{"count": 4, "latency": "300 ms"}], "consensus": {"type": "quorum", "attempts": 1}}
        votes["task"] = {"type": "synthetic", "shards": 20}
        axis = ("/consensus/timeout", ["400 ms", "5 s"])
        self.assertIn("Choose `timeout 5 s`", self.study("sweep", votes, *axis, metrics=["round_s", "useful_shards"]))
        self.assertEqual([float(row["useful_shards"]) for row in self.rows("out/sweep.csv")], [0, 0, 80, 80])
        text = self.study("plan", votes, *axis, least="round_s", require=["lost_share <= 5 %"])
        self.assertIn("Choose `timeout = 5 s`", text)

    def test_small_rounds_win_only_if_the_condition_is_lifted(self):
        self.assertIn("`asynchronous` did 95.0 % less", self.study("sweep", {}, *MODES, metrics=["virtual_time_s"]))
        for command in ("sweep", "plan"):
            text = self.study(command, {}, *MODES, least="cost/per_round")
            self.assertRegex(text, "Choose `mode = synchronous`.*`useful_shards >= 0` lifts")
            text = self.study(command, {}, *MODES, least="cost/per_round", require=["useful_shards >= 0"])
            self.assertRegex(text, "Choose `mode = asynchronous`.*the start of the run")

    def test_a_goal_with_a_quality_implies_nothing(self):
        audits = {
            "task": {"type": "synthetic", "shards": 40},
            "miners": [{"count": 16}, {"count": 4, "behavior": "free_rider"}],
            "protocol": {"verification": {"type": "audit"}},
        }
        goal = {"least": "verification/error_rate", "require": ["round_s <= 60 s"]}
        text = self.study("sweep", audits, "/protocol/verification/probability", [0.1, 1], **goal)
        self.assertIn("Choose `probability = 1`", text)
        self.assertNotIn("implied", text)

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
        self.assertIn("Choose `deadline = 30 s`", self.study(*question, least="round_s", require=require))

    def test_a_first_round_that_decides_is_named(self):
        rounding = [{"type": "quantize", "bits": 8}]
        exchange = {"exchange": {"type": "hub", "compression": rounding, "download_compression": rounding}}
        search = ("--least", "/network/hub/bandwidth=1e9,1e11", "--require", "round_s <= 1 h", "--seeds", "1")
        self.assertIn("the start of the run", self.on_network("plan", exchange, *search))
        self.assertNotIn("the start of the run", self.on_network("plan", exchange, *search, "--rounds", "50"))


class NewSeeds(Case):
    def test_the_headline_of_a_plan_has_the_figures_of_its_check(self):
        self.study("plan", UNEQUAL, "/network/link/latency", ["20 ms"], least="round_s")
        fresh = statistics.fmean(self.plain("--seed", seed)["round_s"] for seed in "345")
        self.assertAlmostEqual(self.read("out/findings.json")[0]["figures"][0]["value"], fresh)

    def test_the_plan_of_one_field_is_checked(self):
        self.on_network("plan", UNEQUAL, "--most", "/rounds=3,4", "--require", "round_s <= 1 h", "--seeds", "2")
        fresh = statistics.fmean(self.plain("--seed", seed)["round_s"] for seed in "34")
        self.assertAlmostEqual(self.read("out/summary.json")["check"]["mean"], fresh)


class Tables(Case):
    def test_an_axis_named_count_and_large_stakes(self):
        rich = {"miners": [{"count": 20, "stake": 1e9}]}
        self.study("sweep", rich, "/miners/0/count", [10, 20], metrics=["/ledger/staked"])
        rows = [(row["count_axis"], row["count"], float(row["mean"])) for row in self.rows("out/summary.csv")]
        self.assertEqual(rows, [("10", "2", 1e19), ("20", "2", 2e19)])

    def test_the_kept_run_has_the_time_to_the_target(self):
        learning = {"task": {"type": "learning", "data": "make_classification"}, "miners": [{"count": 2}]}
        self.study("plan", learning, "/rounds", [5], least="time_to_target_s", target=0.1)
        first = float(self.rows("out/plan.csv")[0]["time_to_target_s"])
        self.assertEqual(self.read("out/meets/summary.json")["time_to_target_s"], first)

    def test_a_cost_may_have_its_own_currency(self):
        self.assertIn("Choose", self.study("sweep", {}, *MODES, least="round_s", require=["cost/total <= 5 EUR"]))
        refusal = self.study("sweep", {}, *MODES, status=2, least="round_s", require=["cost/total <= 5 USD"])
        self.assertIn("expected EUR", refusal)

    def test_only_a_sweep_refuses_a_grid_that_is_too_large_to_run(self):
        axes = [{"pointer": f"/prices/{key}_hour", "range": {"from": 1, "to": 2, "count": 300}}
                for key in ("server", "miner", "gigabit")]
        self.assertIn("more than 10000000 runs", self.study("sweep", {}, "", [], 2, axes=axes, least="cost/total"))
        self.assertIn("valid", self.call("validate", "goal.json"))
        self.assertIn("server_hour = 1, miner_hour = 1, gigabit_hour = 1", self.call("plan", "goal.json"))


class Scale(Case):
    def test_each_factor_and_the_advised_curve_replay(self):
        speeds = {"task": {"type": "synthetic"}, "miners": [{"count": 6, "speed": 1e7}, {"count": 2, "speed": 1e6}]}
        self.on_network("scale", speeds, "--nodes", "8", "--repetitions", "1")
        data, before = self.page_data("out"), self.plain()["useful_rate"]
        self.assertIn("unequal speeds", [gain["without"] for gain in data["gains"]])
        for gain in data["gains"]:
            after = self.plain(*shlex.split(gain["change"]))["useful_rate"]
            self.assertAlmostEqual(after / before, gain["factor"]["value"], msg=gain)
        self.assertAlmostEqual(data["advised"][0]["round_s"], self.read("out/advice.json")[0]["round_s_after"])

    def test_a_tree_that_loses_messages_gets_a_wait(self):
        tree = {"exchange": {"type": "tree", "aggregators": 2}, "faults": {"loss": {"rate": 0.01}}}
        self.on_network("scale", tree | {"protocol": {"deadline": "120 s"}}, "--nodes", "100", "--repetitions", "1")
        waits = [one for one in self.read("out/advice.json") if "/exchange/wait" in one["set"]]
        self.assertLess(waits[0]["lost_share"], 0.1)

    def test_a_short_asynchronous_run_is_named(self):
        text = self.on_network("scale", {"protocol": {"mode": "asynchronous"}}, "--nodes", "20", "--repetitions", "1")
        self.assertIn("the start of the run", text)


class Incentives(Case):
    def game(self, group, audits, slash=0):
        network = {
            "rounds": 20 if slash else 3,
            "task": {"type": "synthetic", "shards": 120},
            "miners": [{"name": "m"} | group],
            "protocol": {"verification": {"type": "audit", "probability": audits}},
            "incentives": {"slashing": {"wrong_result": slash}} if slash else {},
            "game": {"repairs": [], "coalitions": False, "dynamics": False, "pairs": 64},
        }
        self.on_network("incentives", network)
        return self.read("out/summary.json")["honesty"]

    def test_a_small_free_rider_with_many_identities_is_found(self):
        group = {"stake": {"type": "explicit", "values": [40, 20, 10, 10, 5, 5]}, "work_cost": 5_000_000}
        self.assertEqual(self.game(group, 0.05, 0.684), "exploitable")

    def test_drawn_stakes_do_not_hide_a_member_with_high_costs(self):
        costs = {"type": "explicit", "values": [1_000_000] * 5 + [20_000_000]}
        group = {"count": 6, "stake": {"type": "uniform", "minimum": 9.9, "maximum": 10.1}, "work_cost": costs}
        self.assertEqual(self.game(group, 1), "exploitable")


if __name__ == "__main__":
    unittest.main()
