# SPDX-License-Identifier: Apache-2.0
"""The advice of `scale` and the values of plans hold under seeds that their searches have not used."""

import sys
from pathlib import Path
import unittest
from statistics import fmean, geometric_mean

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

PARETO = {"type": "pareto", "minimum": 5, "alpha": 1.5}
TASK = {"type": "synthetic", "shards": 256, "shard_time": 0.2}
JOB = {"seed": 1, "rounds": 1, "task": TASK, "miners": [{}]}
NOISY = JOB | {"miners": [{"count": 8, "speed": {"type": "lognormal", "median": 1e9, "sigma": 0.3}}]}
STEADY = {"seed": 1, "rounds": 2, "task": TASK | {"shards": 24, "shard_time": 1}, "miners": [{"count": 6}]}
CRASHING = STEADY | {"protocol": {"deadline": 15}, "faults": {"churn": [{"type": "exponential", "up": 60, "down": 5}]}}
SCATTERED = {
    "rounds": 4,
    "task": {"type": "synthetic", "shards": 64, "shard_work": "1 Gflop"},
    "miners": [
        {
            "count": 8,
            "stake": {"type": "lognormal", "median": 10, "sigma": 1},
            "speed": {"type": "lognormal", "median": 1e9, "sigma": 0.5},
        }
    ],
}


class Case(StudyCase):
    def advice(self, network, nodes, *words):
        self.write("network.json", network)
        self.call("scale", "network.json", "--nodes", nodes, *words, "--threads=1", "--out=out", "--force")
        return self.read("out/advice.json")

    def replay(self, base, changes, figure, seed=101, seeds=20):
        sweep = {
            "base": base,
            "set": changes,
            "axes": [{"pointer": "/description", "values": [""]}],
            "seed": seed,
            "repetitions": seeds,
            "metrics": [figure],
        }
        self.write("replay.json", sweep)
        self.call("sweep", "replay.json", "--out=replay", "--force")
        return [float(row[figure]) for row in self.rows("replay/sweep.csv")]


class Advice(Case):
    @slow
    def test_a_deadline_leaves_room_for_a_larger_top_stake(self):
        lossy = JOB | {"rounds": 6, "faults": {"loss": {"rate": 0.01}}, "protocol": {"deadline": 60}}
        deadlines = set()
        for alpha in (1.5, 4):
            for option in self.advice(lossy | {"miners": [{"stake": PARETO | {"alpha": alpha}}]}, "32"):
                lost = self.replay(f"out/{option['base']}", option["set"], "lost_share", seeds=30)
                self.assertLess(max(lost), option["mean_lost_share_after"] + 0.1, option)
                if "/protocol/deadline" in option["set"]:
                    deadlines.add((option["new_seeds"], option["confirmed"]))
        self.assertEqual(deadlines, {(20, True)})

    @slow
    def test_a_gain_of_the_first_seed_alone_is_no_advice(self):
        main = {"count": 3, "stake": PARETO, "speed": {"type": "lognormal", "median": 1e9, "sigma": 0.4}}
        main["slowdown"] = {"type": "lognormal", "sigma": 0.3}
        network = {
            "seed": 7,
            "rounds": 6,
            "task": TASK | {"shards": 128, "result_size": 1e7},
            "miners": [main, {"stake": 2, "behavior": "free_rider"}],
            "network": {"hub": {"bandwidth": 1e9}, "link": {"latency": 0.005}},
            "protocol": {"verification": {"type": "audit", "probability": 0.1}},
        }
        self.assertEqual([option for option in self.advice(network, "64") if option["low"] < 1.1], [])

    def test_the_figures_are_those_of_the_new_seeds_at_every_size(self):
        firsts = {
            option["nodes"]: option for option in reversed(self.advice(JOB | {"miners": [{"stake": PARETO}]}, "8,16"))
        }
        for option in (firsts[8], firsts[16]):
            before, after = (
                self.replay(f"out/{option['base']}", x, "round_s", 3, option["new_seeds"]) for x in ({}, option["set"])
            )
            self.assertAlmostEqual(option["times_as_fast"], geometric_mean(before) / geometric_mean(after))

    def test_a_missed_target_gets_advice(self):
        data = {"type": "make_blobs", "n_samples": 200, "n_features": 8, "centers": 8, "standardize": True}
        task = {"type": "learning", "data": data, "placement": {"type": "label", "classes_per_miner": 1}}
        task["training"] = {"type": "distributed_gradient", "learning_rate": 1}
        miners = [{"count": 2}, {"count": 6, "latency": "120 ms"}]
        network = JOB | {"rounds": 5, "task": task, "miners": miners, "protocol": {"deadline": "200 ms"}}
        advice = self.advice(network, "8", "--target=0.9")
        self.assertEqual((advice[0]["aim"], advice[0]["reached"]), ("target", advice[0]["new_seeds"]))
        self.assertIn({"/protocol/deadline": "250ms"}, [option["set"] for option in advice])
        self.assertIn("time limits", [row["without"] for row in self.rows("out/limits.csv")])

    @slow
    def test_a_half_lost_job_gets_retries(self):
        churn = [{"type": "weibull", "up": "5 h", "down": "5 min", "up_shape": 10, "effect": "leave"}]
        task = TASK | {"shards": 200, "shard_time": "4 h"}
        advice = self.advice(JOB | {"task": task, "faults": {"churn": churn}, "protocol": {"dispatch": {}}}, "50")
        [retries] = [option for option in advice if option["set"] == {"/protocol/reassign": 8}]
        self.assertLess(retries["mean_lost_share_after"], retries["mean_lost_share_before"] / 2)
        self.assertIn("/protocol/reassign", advice[0]["set"])

    def test_work_by_speed_alone_is_one_change(self):
        miners = [{"count": 8, "speed": 1e13, "stake": 1000}, {"count": 40, "speed": 5e11, "stake": 200}]
        task = {"type": "synthetic", "shards": 1000, "shard_work": 2e12, "shard_size": 0}
        advice = self.advice(JOB | {"task": task, "miners": miners}, "48", "--repetitions=1")
        [by_speed] = [option for option in advice if option["set"] == {"/allocation/weighting": "nominal_speed"}]
        self.assertAlmostEqual(by_speed["round_s_after"], 20, delta=0.5)
        self.assertAlmostEqual(by_speed["pay_moved_after"], 0.3)
        self.assertEqual((by_speed["new_seeds"], by_speed["confirmed"]), (0, False))

    def test_more_servers_show_their_cost(self):
        network = JOB | {"task": TASK | {"result_size": 1e7}, "network": {"hub": {"bandwidth": 1e8}}}
        advice = self.advice(network | {"prices": {"server_hour": 3600}}, "16", "--repetitions=1")
        [servers] = [option for option in advice if list(option["set"]) == ["/network/hub/servers"]]
        cost = {"before": servers["cost_before"], "after": servers["cost_after"]}
        self.assertEqual(servers["harms"], {"cost/total": cost})


class Plans(Case):
    def plan(self, network, *words):
        self.write("network.json", network)
        self.call("plan", *words, "--out=out", "--force")
        return self.read("out/summary.json")

    def test_a_boundary_that_fails_gets_a_safer_value(self):
        for goal, pointer, side in (("--least", "/miners/0/count", 1), ("--most", "/task/shards", -1)):
            # Chance decides whether the boundary fails, so take the first seed with which it does.
            question = ("network.json", goal, f"{pointer}=1,256", "--require=round_s <= 3")
            plans = (self.plan(NOISY | {"seed": seed}, *question) for seed in range(1, 21))
            plan = next(plan for plan in plans if not plan["confirmed"])
            self.assertGreater(side * plan["safer"]["value"], side * plan["meets"]["value"])
            times = self.replay("network.json", {pointer: plan["safer"]["value"]}, "round_s", seeds=60)
            self.assertTrue(2 < fmean(times) <= 3, fmean(times))

    def test_the_check_of_a_boundary_has_all_its_new_seeds(self):
        question = ("--least=/miners/0/count=2,18", "--require=round_s <= 17", "--seeds=3")
        plan = self.plan(SCATTERED | {"seed": 20}, "network.json", *question)
        times = self.replay("network.json", {"/miners/0/count": plan["meets"]["value"]}, "round_s", seed=23, seeds=6)
        self.assertTrue(fmean(times[:3]) < 17 < fmean(times))
        self.assertAlmostEqual(plan["check"]["mean"], fmean(times))
        self.assertIn("Refuted on 6 new seeds", self.text("out/findings.json"))

    def test_a_design_that_loses_work_only_under_new_seeds_gives_way(self):
        values = {"/protocol/deadline": ["1 ms", "20 s", "500 s"], "/miners/0/count": [4, 8, 16, 32]}
        axes = [{"pointer": pointer, "values": listed} for pointer, listed in values.items()]
        goal = {"least": "bytes", "require": ["round_s <= 22"]}
        self.write("designs.json", {"base": "network.json", "repetitions": 3, "axes": axes} | goal)
        check = self.plan(SCATTERED | {"seed": 9}, "designs.json")["check"]
        self.assertTrue(check["meets"] or "safer" in check, check)

    def test_a_safer_design_gets_seeds_until_it_is_confirmed(self):
        axes = [{"pointer": "/miners/0/count", "values": [4, 8, 12, 16, 32]}]
        goal = {"least": "bytes", "require": ["round_s <= 22"]}
        self.write("designs.json", {"base": "network.json", "repetitions": 3, "axes": axes} | goal)
        plan = self.plan(SCATTERED | {"seed": 8}, "designs.json")
        self.assertIn("safely within the conditions: `count = 32`", plan["answer"])
        self.assertTrue(plan["check"]["confirmed"])
        self.assertLess(plan["check"]["rejected"]["set"]["/miners/0/count"], 32)

    def test_a_value_with_room_needs_no_safer_one(self):
        plan = self.plan(NOISY, "network.json", "--least=/miners/0/count=8,16", "--require=round_s <= 60")
        self.assertEqual((plan["confirmed"], "safer" in plan), (True, False))

    def test_seeds_without_a_fault_do_not_confirm_a_value(self):
        plan = self.plan(CRASHING, "network.json", "--least=/faults/churn/0/up=10,1e7", "--require=lost_share <= 0.2%")
        self.assertEqual((plan["meets"]["mean"], plan["confirmed"]), (0, False))
        # A miner is hit if it crashes within its 4 s of work, or is still down from a crash in the 5 s before.
        self.assertLess((4 + 5) / plan["safer"]["value"], 0.002)
        self.assertGreater(4 / plan["meets"]["value"], 0.002)

    def test_a_loss_that_the_budget_cannot_rule_out_is_not_confirmed(self):
        plan = self.plan(CRASHING, "network.json", "--least=/faults/churn/0/up=10,1e7", "--require=lost_share <= 1e-6")
        self.assertEqual((plan["confirmed"], "safer" in plan, plan["unconfirmed"]["mean"]), (False, False, 0))
        self.assertIn("too few to rule out a rare loss", plan["answer"])

    def test_a_design_without_an_observed_fault_needs_many_seeds(self):
        axes = [{"pointer": "/faults/churn/0/up", "values": [10, 1e6]}]
        goal = {"least": "round_s", "require": ["lost_share <= 1e-6"]}
        self.write("designs.json", {"base": "network.json", "repetitions": 3, "axes": axes} | goal)
        self.plan(CRASHING, "designs.json")
        self.assertIn("Confirmed on 320 new seeds", self.text("out/findings.json"))

    def test_a_config_without_random_draws_needs_no_new_seeds(self):
        plan = self.plan(STEADY, "network.json", "--least=/miners/0/speed=1e8,1e10", "--require=round_s <= 3")
        self.assertEqual((plan["confirmed"], "check" in plan), (True, False))
        self.assertEqual(plan["meets"]["value"], float(f"{plan['meets']['value']:.3g}"))

    def test_a_miss_by_lost_messages_is_not_blamed_on_slower_hardware(self):
        # A round takes 10 s, or 11.8 s on slower hardware. One round in a hundred waits for the deadline.
        task = {"type": "synthetic", "shards": 160, "shard_time": 1, "shard_size": "1 kB", "result_size": "10 kB"}
        rare = JOB | {"rounds": 10, "task": task, "miners": [{"count": 16}], "faults": {"loss": {"rate": "0.03 %"}}}
        plan = self.plan(rare, "network.json", "--most=/protocol/deadline=11s,10min", "--require=round_s <= 12 s")
        self.assertIn("Refuted on 20 new seeds", self.text("out/findings.json"))
        self.assertNotIn("No margin", self.text("out/findings.json"))
        self.assertTrue(11.8 < plan["safer"]["value"] < 10 + (12 - 10) * 100, plan)

    def test_a_dip_between_the_first_values_is_found(self):
        # n miners compute for 1,000 s / n, and their updates then need n times 0.1 s: at least 20 s, with 100 miners.
        task = {"type": "synthetic", "shards": 100000, "shard_time": 0.01, "shard_size": 0, "result_size": "1 MB"}
        links = {"hub": {"bandwidth": "80 Mbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": 0}, "tcp": False}
        network = JOB | {"task": task, "network": links}
        for goal, side in (("--least", -1), ("--most", 1)):
            question = ("network.json", f"{goal}=/miners/0/count=1,962", "--seeds=1")
            plan = self.plan(network, *question, "--require=round_s <= 20.2")
            self.assertEqual(plan["fails"]["value"], plan["meets"]["value"] + side)
            self.assertAlmostEqual(plan["meets"]["value"], 101 + 14 * side, delta=2)
        self.call("plan", *question, "--require=round_s <= 19.9", "--out=near", status=1)
        self.assertAlmostEqual(self.read("near/summary.json")["fails"]["mean"], 20, delta=0.1)

    def test_no_deadline_is_called_safer_if_real_rounds_may_take_longer(self):
        task = TASK | {"shards": 64, "shard_time": 0.25, "shard_size": "1 kB", "result_size": "200 kB"}
        miners = [{"count": 8, "latency": "10 ms"}, {"count": 8, "latency": "100 ms"}]
        links = {"hub": {"bandwidth": "20 Mbit/s"}, "link": {"bandwidth": "10 Mbit/s"}, "tcp": {}}
        network = JOB | {"rounds": 5, "task": task, "miners": miners, "network": links}
        plan = self.plan(network, "network.json", "--least=/protocol/deadline=1s,20s", "--require=lost_share <= 1%")
        self.assertIn("That margin may be too small", plan["answer"])
        self.assertNotIn("safe", plan["answer"])

    def test_a_figure_in_place_of_a_field_is_refused_with_a_way_to_the_fastest_size(self):
        self.write("network.json", JOB)
        self.assertIn("use the command `scale`", self.call("plan", "network.json", "--least=round_s", status=2))

    def test_a_time_limit_gets_a_margin(self):
        # The miners compute for 4 s, and their updates then fill the shared link for 6 s.
        link = {"bandwidth": "1 Gbit/s", "latency": 0}
        shared = [{"name": "home", "share": 0}, {"name": "away", "share": 1, "uplink": "8 Mbit/s"}]
        for network in ({"hub": {"bandwidth": "8 Mbit/s"}}, {"type": "regions", "regions": shared, "latency": 0}):
            task = STEADY["task"] | {"shard_size": 0, "result_size": "1 MB"}
            config = STEADY | {"task": task, "network": network | {"link": link, "tcp": False}}
            plan = self.plan(config, "network.json", "--least=/protocol/deadline=1,100", "--require=lost_share <= 1%")
            self.assertEqual([plan[key]["value"] for key in ("meets", "safer")], [10.1, 12])
            self.assertEqual((plan["confirmed"], plan["slower"]["mean"]), (False, 1))
            self.assertIn("Least `/protocol/deadline` with `lost_share <= 1%`: 12,", plan["answer"])
            self.assertIn("It includes a margin: the search ended at 10.1", self.text("out/findings.json"))
            page = self.text("out/report.html")
            self.call("report", "out")
            self.assertEqual(self.text("out/report.html"), page)
            conditions = ("--require=round_s <= 60", "--require=lost_share <= 1%")
            plan = self.plan(config, "network.json", "--least=/protocol/deadline=50,100", *conditions)
            self.assertTrue(plan["confirmed"])
            self.assertAlmostEqual(plan["slower"]["mean"], 10 / 0.85, delta=0.01)

    def test_a_time_limit_among_several_axes_gets_a_margin(self):
        # The miners compute for 4 s, and their updates then fill the shared link for 6 s or more.
        task = STEADY["task"] | {"shard_size": 0, "result_size": "1 MB"}
        config = STEADY | {"task": task, "network": {"link": {"bandwidth": "1 Gbit/s", "latency": 0}}}
        hub = {"pointer": "/network/hub/bandwidth", "values": ["4 Mbit/s", "8 Mbit/s"]}
        # Slower hardware misses the limit on the round time whatever the deadline is.
        goal = {"base": "network.json", "least": "round_s", "require": ["lost_share <= 1 %", "round_s <= 10.5"]}
        for values, safer in (([13, 11], 13), ([11], None)):
            self.write("designs.json", goal | {"axes": [hub, {"pointer": "/protocol/deadline", "values": values}]})
            plan = self.plan(config, "designs.json")
            found = (plan["set"]["/protocol/deadline"], plan["check"]["slower"]["lost_share"], "No margin" in plan["answer"])
            self.assertEqual(found, (13, 0, False) if safer else (11, 1, True))
            self.assertEqual(plan["check"].get("safer", {"set": {}})["set"].get("/protocol/deadline"), safer)
            page = self.text("out/report.html")
            self.call("report", "out")
            self.assertEqual(self.text("out/report.html"), page)

    def test_no_margin_names_only_what_a_longer_time_limit_mends(self):
        # The slower miners need 4 s, and 4.7 s on slower hardware, which no deadline brings below 4.2 s.
        config = STEADY | {"miners": [{"count": 3}, {"count": 3, "speed": "2 Gflop/s"}]}
        config["task"] = {"type": "synthetic", "shards": 24, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
        goal = {"base": "network.json", "least": "round_s", "require": ["lost_share <= 1 %", "round_s <= 4.2"]}
        self.write("designs.json", goal | {"axes": [{"pointer": "/protocol/deadline", "values": [4.5]}]})
        answer = self.plan(config, "designs.json")["answer"]
        self.assertIn("15 % slower, it misses lost_share <= 1 % with 50.0 %.", answer)


if __name__ == "__main__":
    unittest.main()
