# SPDX-License-Identifier: Apache-2.0
"""Studies compare equal work, and their claims hold in plain runs."""

import json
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
VOTES = {
    "task": {"type": "synthetic", "shards": 20},
    "validators": [{"count": 4, "latency": "300 ms"}],
    "consensus": {"type": "quorum", "attempts": 1, "timeout": "400 ms"},
}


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
        protocol = {"dispatch": {"queue": "shared", "chunk": 10}, "deadline": "1 s", "reassign": 1}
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
        self.assertIn("Lowest simulated time: `step_time 1 s`", answer)

    def test_a_cost_until_the_stop_includes_the_lost_work(self):
        learning = {"task": {"type": "learning", "data": "make_classification"}, "stop_when": "test_accuracy >= 0.1"}
        search = ("--least", "/protocol/quorum=0.5,1", "--require", "cost/total <= 5", "--seeds", "1")
        self.assertRegex(self.on_network("plan", learning, *search), "the end of the range.* EUR")


class NewSeeds(Case):
    BITS = ("/exchange/compression", [[{"type": "quantize", "bits": 4}], []])

    def quoted(self):
        return next(
            finding for finding in self.read("out/findings.json") if finding["rank"] == "answer"
        )["figures"][0]["value"]

    def test_new_seeds_change_no_figure_of_a_sweep(self):
        for question in ({"metrics": ["round_s"]}, {"least": "round_s"}):
            text = self.study("sweep", UNEQUAL, *self.BITS, **question, repetitions=4, new_seeds=False)
            self.assertIn("may be too good", text)
            quoted = self.quoted()
            tables = {name: self.text(f"out/{name}") for name in ("sweep.csv", "summary.csv", "advice.json")}
            self.assertNotIn("too good", self.study("sweep", UNEQUAL, *self.BITS, **question, repetitions=4))
            self.assertEqual(tables, {name: self.text(f"out/{name}") for name in tables})
            short = f"{self.BITS[0]}={json.dumps(self.BITS[1][0])}"
            fresh = [self.plain("--set", short, "--seed", seed)["round_s"] for seed in "5678"]
            self.assertEqual([float(row["round_s"]) for row in self.rows("out/new_seeds.csv")[:4]], fresh)
            self.assertEqual(self.quoted(), quoted)
            self.assertEqual([row["seed"] for row in self.rows("out/new_seeds.csv")[:4]], list("5678"))

    def test_parts_and_a_killed_check_give_the_same_answer(self):
        self.study("sweep", UNEQUAL, *self.BITS, metrics=["round_s"], repetitions=4)
        files = {name: self.text(f"out/{name}") for name in ("findings.json", "new_seeds.csv")}
        lines = self.text("out/trials.journal").splitlines(keepends=True)
        self.write("out/trials.journal", "".join(lines[:-3]))
        self.call("report", "out")
        self.assertIn("may be too good", str(self.page_data("out")))
        self.call("sweep", "goal.json", "--out", "out", "--resume")
        self.assertEqual(self.text("out/trials.journal").count("\n"), len(lines))
        for part in ("2/2", "1/2"):
            self.call("sweep", "goal.json", "--out", "parts", "--part", part)
        self.call("report", "parts")
        for out in ("out", "parts"):
            self.assertEqual(files, {name: self.text(f"{out}/{name}") for name in files})

    def test_a_sweep_warns_if_its_choice_was_luck(self):
        self.write("network.json", TIMING | UNEQUAL)
        times = [self.plain("--seed", str(seed))["round_s"] for seed in range(6)]
        lucky = next(seed for seed in range(5) if times[seed + 1] > 1.1 * times[seed])
        limit, network = 1.05 * times[lucky], UNEQUAL | {"seed": lucky}
        goal = {"least": "cost/total", "require": [f"round_s <= {limit}"]}
        text = self.study("sweep", network, "/prices/server_hour", [1, 2], **goal, repetitions=1)
        self.assertIn("Refuted on 1 new seed: it misses round_s", text)
        # One seed finds no lead. Under the next two seeds, this deadline loses the work of the slowest miner.
        self.study("sweep", UNEQUAL | {"seed": 0}, "/rounds", [TIMING["rounds"]], metrics=["round_s"], repetitions=40)
        times = [float(row["round_s"]) for row in self.rows("out/sweep.csv")]
        lucky = next(seed for seed in range(37) if min(times[seed + 2 : seed + 4]) > 1.06 * max(times[seed : seed + 2]))
        ends = ("/protocol", [{"deadline": 1.03 * max(times[lucky : lucky + 2])}, {"quorum": 0.95}])
        text = self.study("sweep", UNEQUAL | {"seed": lucky}, *ends, metrics=["lost_share"], repetitions=2)
        self.assertIn("Refuted on 2 new seeds: its lead", text)

    def test_a_limit_within_the_scatter_of_the_seeds_is_named(self):
        self.study("sweep", UNEQUAL | {"seed": 0}, "/rounds", [TIMING["rounds"]], metrics=["round_s"], repetitions=60)
        times = [float(row["round_s"]) for row in self.rows("out/sweep.csv")]
        means = [statistics.fmean(times[seed : seed + 20]) for seed in range(41)]
        seed = next(seed for seed in range(21) if means[seed] < means[seed + 20])
        for factor in (1.001, 100):
            goal = {"least": "cost/total", "require": [f"round_s <= {factor * means[seed + 20]}"], "repetitions": 20}
            text = self.study("sweep", UNEQUAL | {"seed": seed}, "/prices/server_hour", [1, 2], **goal)
            self.assertEqual("may hold only by chance" in text, factor < 2)
            self.assertIn("`server_hour = 1`", text, "a dearer design that is no safer gets no second chance")

    def test_the_headline_of_a_plan_has_the_figures_of_its_table(self):
        self.study("plan", UNEQUAL, "/network/link/latency", ["20 ms"], least="round_s")
        searched = statistics.fmean(self.plain("--seed", seed)["round_s"] for seed in "12")
        self.assertAlmostEqual(self.quoted(), searched)

    def test_the_plan_of_one_field_is_checked(self):
        self.on_network("plan", UNEQUAL, "--most", "/rounds=3,4", "--require", "round_s <= 1 h", "--seeds", "2")
        # Two new seeds are doubled until they are at least ten.
        fresh = statistics.fmean(self.plain("--seed", str(seed))["round_s"] for seed in range(3, 3 + 16))
        self.assertAlmostEqual(self.read("out/summary.json")["check"]["mean"], fresh)
        self.assertAlmostEqual(self.quoted(), self.read("out/summary.json")["meets"]["mean"])


class Harms(Case):
    def test_each_study_gives_the_warning_of_its_runs_once(self):
        far = {"network": {"link": {"bandwidth": "1 Gbit/s", "latency": "40 ms"}}}
        axis = ("/rounds", [3, 4])
        texts = [self.study(command, far, *axis, least="round_s") for command in ("sweep", "plan")]
        texts.append(self.study("sweep", far, *axis, metrics=["round_s"]))
        texts.append(self.on_network("plan", far, "--most", "/rounds=3,4", "--require", "round_s <= 1 h"))
        (warning,) = self.plain()["warnings"]
        self.assertEqual([text.count(warning) for text in texts], [1, 1, 1, 1])

    def test_a_plan_of_one_field_names_the_forgeries_of_its_answer(self):
        validators = [{"count": 7}, {"count": 3, "as_leader": {"forges": "sign_flip"}}]
        network = VOTES | {"rounds": 20, "validators": validators, "consensus": {"type": "quorum", "leader": {}}}
        question = ("--least", "/consensus/leader/check=0,1", "--require", "rounds >= 1", "--seeds", "1")
        self.assertIn("committed a forged aggregate [0", self.on_network("plan", network, *question))
        self.assertRegex(self.read("out/summary.json")["answer"], ": 0 .*, but .*forge")

    def test_a_plan_whose_boundary_fails_names_a_value_that_held(self):
        question = ("--most", "/task/step_time=1s,100s", "--require", "round_s <= 60 s")
        self.on_network("plan", UNEQUAL | {"seed": 6}, *question)
        summary = self.read("out/summary.json")
        self.assertLess(summary["safer"]["value"], summary["meets"]["value"])
        self.assertIn(f"Largest `/task/step_time` with `round_s <= 60 s`: {summary['safer']['value']:g} s", summary["answer"])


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
        self.assertIn("Lowest", self.study("sweep", {}, *MODES, least="round_s", require=["cost/total <= 5 EUR"]))
        self.assertRegex(self.study("sweep", {}, *MODES, metrics=["/cost/total"]), r", [\d.]+ EUR")
        refusal = self.study("sweep", {}, *MODES, status=2, least="round_s", require=["cost/total <= 5 USD"])
        self.assertIn("expected EUR", refusal)

    def test_only_a_sweep_refuses_a_grid_that_is_too_large_to_run(self):
        axes = [
            {"pointer": f"/prices/{key}_hour", "range": {"from": 1, "to": 2, "count": 300}}
            for key in ("server", "miner", "gigabit")
        ]
        self.assertIn("more than 10000000 runs", self.study("sweep", {}, "", [], 2, axes=axes, least="cost/total"))
        self.assertIn("valid", self.call("validate", "goal.json"))
        self.assertIn("server_hour = 1, miner_hour = 1, gigabit_hour = 1", self.call("plan", "goal.json"))


class Scale(Case):
    def test_each_factor_and_the_advised_curve_replay(self):
        speeds = {"task": {"type": "synthetic"}, "miners": [{"count": 6, "speed": 1e7}, {"count": 2, "speed": 1e6}]}
        self.on_network("scale", speeds, "--nodes", "8", "--repetitions", "1")

        def rate(*words):  # Finer shards are the same job.
            summary = self.plain(*words)
            return summary["useful_flop"] / summary["virtual_time_s"]

        data, before = self.page_data("out"), rate()
        self.assertIn("unequal speeds", [gain["without"] for gain in data["gains"]])
        for gain in data["gains"]:
            self.assertAlmostEqual(rate(*shlex.split(gain["change"])) / before, gain["factor"]["value"], msg=gain)
        self.assertAlmostEqual(data["advised"][0]["round_s"], self.read("out/advice.json")[0]["round_s_after"])

    def test_a_tree_that_loses_messages_gets_a_wait(self):
        tree = {"exchange": {"type": "tree", "aggregators": 2}, "faults": {"loss": {"rate": 0.01}}}
        self.on_network("scale", tree | {"protocol": {"deadline": "120 s"}}, "--nodes", "100", "--repetitions", "1")
        waits = [option for option in self.read("out/advice.json") if "/exchange/wait" in option["set"]]
        self.assertLess(waits[0]["lost_share"], 0.1)

    def test_the_page_knows_whether_its_results_repeat(self):
        network = {"task": {"type": "synthetic", "shard_work": 1}, "rounds": 2}
        for clock in ("virtual", "wall"):
            self.on_network(
                "scale", network, "--nodes", "2", "--repetitions", "1", "--threads", "1,2", "--clock", clock
            )
            self.assertEqual(self.page_data("out")["is_in_real_time"], clock == "wall")

    def test_a_short_asynchronous_run_is_named(self):
        text = self.on_network("scale", {"protocol": {"mode": "asynchronous"}}, "--nodes", "20", "--repetitions", "1")
        self.assertIn("warm-up distorts the result with 20 nodes", text)

    def test_votes_that_commit_nothing_get_a_longer_timeout(self):
        self.on_network("scale", VOTES, "--nodes", "20", "--repetitions", "1")
        advice = self.read("out/advice.json")[0]
        after = self.plain("--set", f"/consensus/timeout={advice['set']['/consensus/timeout']}")
        self.assertEqual((advice["before"], advice["after"]), (0, after[advice["metric"]]))
        self.assertEqual(after["useful_shards"], 80)

    def test_a_longer_deadline_helps_although_other_losses_stay(self):
        miners = [{"count": 5}, {"count": 10, "speed": 8e8}, {"count": 5, "speed": 1}]
        network = {"task": TIMING["task"] | {"parameters": 10}, "miners": miners, "protocol": {"deadline": "1.2 s"}}
        self.on_network("scale", network, "--nodes", "20", "--repetitions", "1")
        self.assertIn({"/protocol/deadline": "1.6s"}, [option["set"] for option in self.read("out/advice.json")])


class Incentives(Case):
    def game(self, group, audits, slash=0, **changes):
        network = {
            "rounds": 20 if slash else 3,
            "task": {"type": "synthetic", "shards": 120},
            "miners": [{"name": "m"} | group],
            "protocol": {"verification": {"type": "audit", "probability": audits}},
            "incentives": {"slashing": {"wrong_result": slash}} if slash else {},
            "game": {"repairs": [], "coalitions": False, "dynamics": False, "pairs": 64},
        }
        self.on_network("incentives", network | changes)
        return self.read("out/summary.json")["honesty"]

    def test_a_small_free_rider_with_many_identities_is_found(self):
        group = {"stake": {"type": "explicit", "values": [40, 20, 10, 10, 5, 5]}, "work_cost": 5_000_000}
        self.assertEqual(self.game(group, 0.05, 0.684), "exploitable")

    def test_drawn_stakes_do_not_hide_a_member_with_high_costs(self):
        costs = {"type": "explicit", "values": [1_000_000] * 5 + [20_000_000]}
        group = {"count": 6, "stake": {"type": "uniform", "minimum": 9.9, "maximum": 10.1}, "work_cost": costs}
        self.assertEqual(self.game(group, 1), "exploitable")

    def test_the_largest_miner_gains_once_its_identities_outnumber_its_shards(self):
        group = {"stake": {"type": "explicit", "values": [40, 10, 2, 2]}, "work_cost": 9_000_000}
        verdict = self.game(group, 0.578, 0.01, seed=779, rounds=5, task={"type": "synthetic", "shards": 60})
        self.assertEqual((verdict, self.row("free_rider_with_identities")["member"]), ("exploitable", "largest"))

    def row(self, name):
        return next(deviation for deviation in self.read("out/summary.json")["deviations"] if deviation["name"] == name)

    def test_the_member_with_the_slowest_drawn_link_gains_by_leaving(self):
        group = {"count": 30, "work_cost": 2_000_000, "upload": {"type": "uniform", "minimum": 1e5, "maximum": 1e6}}
        self.game(group, 1, protocol={"quorum": 0.95})
        self.assertEqual(
            (self.row("leave")["member"], self.row("leave")["verdict"]), ("rank 30 by upload", "profitable")
        )

    def test_the_members_of_a_far_region_gain_by_leaving(self):
        regions = [
            {"name": "near", "count": 14},
            {"name": "far", "count": 2, "uplink": 1000},
            {"name": "x", "count": 14},
        ]
        network = {"type": "regions", "regions": regions, "latency": "10 ms"}
        self.game({"count": 30, "work_cost": 2_000_000}, 1, protocol={"quorum": 0.93}, network=network)
        self.assertEqual((self.row("leave")["member"], self.row("leave")["verdict"]), ("members in far", "profitable"))

    def test_the_range_of_a_repair_grows_until_it_stops_the_largest_miner(self):
        split = {"name": "split", "group": "m", "set": {"/identities": 2}}
        game = {"deviations": [split], "coalitions": False, "dynamics": False, "pairs": 64}
        group = {"stake": {"type": "explicit", "values": [100, 100, 10, 10, 10]}}
        self.game(group, 1, rounds=1, allocation={"weighting": "equal"}, game=game)
        repairs = {repair["pointer"]: repair for repair in self.read("out/summary.json")["repairs"]}
        self.assertTrue(50 < repairs["/identity/minimum_stake"]["high"] < 51, repairs)
        self.assertEqual(list(self.read("out/advice.json")[0]["set"]), ["/identity/registration_cost"])

    def test_identities_do_not_make_the_same_rows_cost_more(self):
        split = {"name": "split", "group": "m", "set": {"/identities": 4}}
        game = {"deviations": [split], "repairs": [], "coalitions": False, "dynamics": False, "pairs": 64}
        for rows in (200, 20):
            task = {"type": "learning", "data": {"type": "make_classification", "n_samples": rows}}
            self.game({"count": 5, "work_cost": 20_000_000}, 1, task=task, game=game)
            self.assertAlmostEqual(self.row("split")["gain"], 0, delta=0.02)

    def test_a_gain_is_followed_beyond_the_range_of_identities(self):
        self.game({"count": 30}, 1, allocation={"weighting": "equal"})
        self.assertAlmostEqual(self.row("identities")["gain"], 30 * 256 / (29 + 256) - 1, delta=0.5)


if __name__ == "__main__":
    unittest.main()
