#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests prices, regions, and the goal of a sweep file under `sweep` and `plan`, against formulas and plain runs."""

import json
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import finding_laws as laws

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PRICES = {"server_hour": 2, "aggregator_hour": 0.5, "miner_hour": 0.01, "gigabit_hour": 0.1, "gigabyte": 3}
HOMES = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "timing", "parameters": 5_000_000, "step_time": "2 s"},
    "miners": [{"count": 60, "download": 1e9, "upload": {"type": "lognormal", "median": 1e8, "sigma": 0.5}}],
    "network": {"type": "star", "hub": {"bandwidth": 1e10}},
    "exchange": {"type": "tree", "aggregators": 4, "bandwidth": 1e9},
    "prices": {"currency": "EUR", "server_hour": 1, "aggregator_hour": 2, "gigabit_hour": 1},
}
# Some limits lie close to the figures of one design. These figures assume plain fluids and a short way to aggregators.
FLUID_HOMES = HOMES | {"network": HOMES["network"] | {"tcp": False}, "exchange": HOMES["exchange"] | {"latency": "1 ms"}}
AGGREGATORS = {"name": "n", "pointer": "/exchange/aggregators", "range": {"from": 1, "to": 20, "count": 20}}
LINK = {"name": "link", "pointer": "/exchange/bandwidth", "values": ["200 Mbit/s", "1 Gbit/s"]}
QUORUM = {"name": "quorum", "pointer": "/protocol/quorum", "values": [0.5, 1]}
GOAL = {
    "base": "network.json",
    "axes": [AGGREGATORS, LINK],
    "repetitions": 2,
    "require": ["round_s <= 9 s"],
    "least": "/cost/per_round",
}


class Case(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.write("network.json", HOMES)

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content), encoding="utf-8")

    def read(self, name):
        return laws.read_json(self.folder / name)

    def call(self, *words, status=0):
        threads = [] if "--threads" in words or words[0] == "report" else ["--threads", "1"]
        done = subprocess.run([PROGRAM, *words, *threads], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return words_of(done)

    def run_network(self, changes, file="network.json"):
        words = [word for key, value in changes.items() for word in ("--set", f"{key}={json.dumps(value)}")]
        self.call("run", file, *words, "--out", "run", "--force")
        return self.read("run/summary.json")

    def study(self, command, status=0, **keys):
        self.write("goal.json", {key: value for key, value in (GOAL | keys).items() if value is not None})
        text = self.call(command, "goal.json", "--out", command, "--force", status=status)
        if status != 2:
            self.assertEqual(laws.own_figures(self.folder / command, self.read(f"{command}/findings.json")), [])
        return text


class PricesOfGroups(Case):
    def setUp(self):
        super().setUp()
        task = {"type": "synthetic", "shards": 3600, "shard_time": 1, "shard_size": 0, "result_size": 0}
        miners = [{"name": "large", "count": 2, "speed": 5e9, "miner_hour": 3}, {"name": "small", "count": 10}]
        self.write("network.json", {"rounds": 1, "task": task, "miners": miners, "allocation": {"weighting": "nominal_speed"}})

    def test_each_group_is_billed_at_its_own_price(self):
        usual = {"/prices/miner_hour": 0.4}
        for changes, per_hour in [
            ({}, 6),
            (usual, 10),
            (usual | {"/miners/0/miner_hour": 0}, 4),
            (usual | {"/miners/0/identities": 3}, 22),
            (usual | {"/miners/0/identities": 3, "/miners/0/machines": "shared"}, 10),
            (usual | {"/faults/churn": [{"from": 0, "groups": ["large"], "effect": "leave"}]}, 4),
        ]:
            with self.subTest(changes):
                run = self.run_network(changes)
                self.assertAlmostEqual(run["cost"]["miners"], per_hour * run["virtual_time_s"] / 3600)

    def test_two_axes_without_names_find_the_cheapest_mix(self):
        axes = [{"pointer": f"/miners/{group}/count", "values": [1, 2, 5, 10]} for group in ("large", "small")]
        for command in ("plan", "sweep"):
            for price, large, small in [(0.4, 2, 10), (2, 10, 1)]:
                text = self.study(command, axes=axes, require=["round_s <= 190 s"], set={"/miners/1/miner_hour": price})
                self.assertIn(f"`miners/large/count = {large}, miners/small/count = {small}`", text)


class Figures(Case):
    def test_the_cost_follows_from_the_prices(self):
        hub = {"bandwidth": 1e10, "upload": 2e10, "servers": 3}
        design = {"/network/hub": hub, "/exchange/aggregators": 6, "/exchange/fan_in": 3}
        run = self.run_network(design | {"/prices": PRICES})
        hours = run["virtual_time_s"] / 3600
        # In each round, the model goes to 8 aggregators and 60 miners, and each aggregator sends one update.
        gigabytes = 2 * (8 + 60 + 8) * 0.02
        parts = {"servers": 2 * 3 * hours, "aggregators": 0.5 * 8 * hours, "miners": 0.01 * 60 * hours}
        parts |= {"bandwidth": 0.1 * (3 * 20 + 8) * hours, "traffic": 3 * gigabytes}
        expected = parts | {"total": sum(parts.values()), "per_round": sum(parts.values()) / 2}
        self.assertEqual(run["cost"].keys(), expected.keys())
        for name, amount in expected.items():
            self.assertAlmostEqual(run["cost"][name] / amount, 1, delta=1e-4, msg=name)
        without = self.run_network(design | {"/prices": None})
        self.assertNotIn("cost", without)
        self.assertEqual(without["digest"], run["digest"])

    def test_each_region_has_its_own_responses_and_losses(self):
        regions = [{"name": "near", "share": 0.75}, {"name": "far", "share": 0.25}]
        network = {"type": "regions", "regions": regions, "latency": [[0, 3], [3, 0]]}
        small = {"/network": network, "/exchange": None, "/task/parameters": 1}
        near, far = self.run_network(small)["regions"]
        self.assertEqual((near["name"], near["miners"], far["miners"], far["lost_share"]), ("near", 45, 15, 0))
        self.assertAlmostEqual(near["response_s"], 2, places=2)
        self.assertAlmostEqual(far["response_s"], 8, places=2)
        run = self.run_network(small | {"/protocol/deadline": 5})
        self.assertEqual([region["lost_share"] for region in run["regions"]] + [run["lost_share"]], [0, 1, 0.25])
        self.assertNotIn("response_s", run["regions"][1])

    def test_a_region_that_misses_the_keys_of_secure_aggregation_loses_its_shards(self):
        regions = [{"name": "near", "share": 0.75}, {"name": "far", "share": 0.25}]
        network = {"type": "regions", "regions": regions, "latency": [[0, 3], [3, 0]]}
        config = {"seed": 1, "rounds": 2, "task": "synthetic", "miners": [{"count": 12}], "network": network}
        self.write("secure.json", config | {"protocol": {"deadline": 5}})
        run = self.run_network({"/privacy": {"secure_aggregation": {"dropout": 0.3}}}, "secure.json")
        self.assertEqual([region.get("lost_share") for region in run["regions"]] + [run["lost_share"]], [0, 1, 0.25])

    def test_an_asynchronous_run_counts_its_timeouts_as_assigned(self):
        config = {"seed": 1, "rounds": 400, "task": {"type": "synthetic", "shard_work": 0}, "miners": [{"count": 20}]}
        faults = {"protocol": {"mode": "asynchronous", "deadline": 0.3}, "faults": {"loss": {"rate": 0.4}}}
        self.write("lossy.json", config | faults)
        run = self.run_network({}, "lossy.json")
        lost, arrived = run["faults"]["lost_shards"], run["work"]["total"]
        self.assertAlmostEqual(run["lost_share"], lost / (lost + arrived))
        self.assertAlmostEqual(run["lost_share"], 1 - 0.6**2, delta=0.05)  # Both messages must arrive.
        text = self.call("scale", "lossy.json", "--nodes", "20", "--repetitions", "1", "--out", "scale")
        self.assertRegex(text, r"Bottleneck at 20 nodes: faults")


class Goal(Case):
    def test_the_sweep_and_the_plan_find_the_best_cell(self):
        self.write("network.json", FLUID_HOMES)
        text = self.study("sweep")
        cells = {}
        for row in laws.read_rows(self.folder / "sweep/sweep.csv"):
            cells.setdefault((int(row["n"]), row["link"]), []).append(row)
        means = {
            cell: [statistics.fmean(float(row[name]) for row in rows) for name in ("cost/per_round", "round_s")]
            for cell, rows in cells.items()
        }
        best = min((cell for cell in means if means[cell][1] <= 9), key=means.get)
        self.assertNotEqual(best, min(means, key=means.get))
        # That cell is too close to the limit for new seeds, so both name a safer one.
        rejected = [
            finding
            for finding in self.read("sweep/findings.json")
            if (finding["topic"], finding["rank"]) == ("check", "detail")
        ]
        self.assertIn(f"`n = {best[0]}, link = {best[1]}`", rejected[0]["clause"])
        advice = self.read("sweep/advice.json")[0]
        self.assertIn(f"safely within the conditions: `{advice['choice']}`", text)
        self.assertEqual(
            self.run_network(advice["set"], f"sweep/{advice['base']}")["cost"]["per_round"], advice["after"]
        )

        text = self.study("plan")
        plan = self.read("plan/summary.json")
        self.assertEqual(plan["outcome"], "found")
        self.assertEqual(tuple(plan["check"]["rejected"]["set"].values()), best)
        best = tuple(plan["set"].values())
        self.assertEqual(plan["figures"], dict(zip(("/cost/per_round", "round_s"), means[best])))
        self.assertEqual(plan["machines"]["total"], best[0] + 1)
        self.assertTrue(plan["conditions"][0]["binds"])
        self.assertEqual(self.run_network(plan["set"])["digest"], self.read("plan/meets/summary.json")["digest"])
        rows = laws.read_rows(self.folder / "plan/plan.csv")
        self.assertEqual(len(rows), plan["runs"])
        self.assertFalse({int(row["seed"]) for row in rows if row["step"] == "search"} & {*plan["check"]["seeds"]})
        fresh = [self.run_network(plan["set"] | {"/seed": seed})["round_s"] for seed in plan["check"]["seeds"]]
        self.assertAlmostEqual(plan["check"]["figures"]["round_s"], statistics.fmean(fresh))
        self.assertEqual(plan["check"]["meets"], statistics.fmean(fresh) <= 9)

    def test_a_range_is_searched_to_one_percent(self):
        link = {"pointer": "/exchange/bandwidth", "range": {"from": "10 Mbit/s", "to": "100 Gbit/s", "count": 2}}
        fixed = {"/miners/0/upload": 1e8, "/prices": {"gigabit_hour": 1}, "/network/hub/bandwidth": 1e9}
        self.study("plan", axes=[link], set=fixed, require=["round_s <= 8 s"], repetitions=1)
        plan = self.read("plan/summary.json")
        self.assertLessEqual(self.run_network(plan["set"])["round_s"], 8)
        number, unit = plan["set"]["/exchange/bandwidth"].split()
        self.assertTrue(1 <= float(number) < 1000, number)
        lower = f"{0.985 * float(number)} {unit}"
        self.assertGreater(self.run_network(plan["set"] | {"/exchange/bandwidth": lower})["round_s"], 8)

    def test_values_are_written_in_a_large_unit(self):
        # No number of Gbit/s is read as exactly 4,100,000,000 bit/s.
        link = {"pointer": "/exchange/bandwidth", "range": {"from": "4 Gbit/s", "to": "4.2 Gbit/s", "count": 3}}
        self.assertIn("4.1 Gbit/s", self.study("sweep", axes=[link], repetitions=1))
        search = ("--least", "/exchange/bandwidth=4100000000 bit/s,5 Gbit/s", "--require", "round_s <= 1 h")
        self.assertIn(": 4.1 Gbit/s", self.call("plan", "network.json", *search, "--seeds", "1"))

    def test_a_failed_check_names_the_condition_that_it_missed(self):
        limit = self.run_network({"/seed": 2})["round_s"]
        fresh = statistics.fmean(self.run_network({"/seed": seed})["round_s"] for seed in (3, 4, 5))
        self.assertGreater(fresh, limit)
        axes = [LINK | {"values": ["1 Gbit/s"]}]
        self.study("plan", axes=axes, seed=2, repetitions=1, require=[f"round_s <= {limit}", "lost_share <= 0"])
        (check,) = (finding for finding in self.read("plan/findings.json") if finding["topic"] == "check")
        self.assertEqual(check["rank"], "answer")
        self.assertRegex(check["clause"], rf"it misses round_s <= {limit} with [\d.]+ s\.$")

    def test_a_design_that_never_reaches_its_stop_is_out(self):
        rounds = {"name": "length", "pointer": "/rounds", "values": [1, 4]}
        keys = {"axes": [rounds], "set": {"/stop_when": "round >= 3"}, "least": "cost/total"}
        for command in ("sweep", "plan"):
            text = self.study(command, require=None, **keys).replace("`", "")
            self.assertRegex(text, "conditions: length = 4.*implied stop_when/reached >= 1")
            text = self.study(command, require=["stop_when/reached >= 0"], **keys).replace("`", "")
            self.assertIn("conditions: length = 1", text)
        search = ("plan", "network.json", "--set", "/stop_when=round >= 3", "--least", "/rounds=1,4", "--seeds", "2")
        search += ("--require", "round_s <= 1 h", "--out", "one", "--force")
        self.assertRegex(self.call(*search), "misses stop_when 3 .*: 3, .*implied `stop_when/reached >= 1`")
        self.assertIn(": 1 (the end", self.call(*search, "--require", "stop_when/reached >= 0"))
        self.assertNotIn("their last round", self.call(*search, "--require", "stop_when/reached >= 1"))
        self.assertEqual(self.read("one/summary.json")["meets"]["value"], 3)

    def test_losing_shards_wins_only_if_a_condition_allows_it(self):
        for command in ("sweep", "plan"):
            self.assertIn(": `quorum = 1", self.study(command, axes=[QUORUM], require=None))
            self.assertIn(": `quorum = 0.5", self.study(command, axes=[QUORUM], require=["lost_share <= 60 %"]))

    def test_no_loss_does_not_bind_unless_a_loss_would_gain(self):
        self.assertIn("lost_share <= 0 no", self.study("sweep", axes=[LINK], require=["lost_share <= 0"]))
        self.assertIn("lost_share <= 0 yes", self.study("sweep", axes=[QUORUM], require=["lost_share <= 0"]))

    def test_a_tie_is_named(self):
        price = {"name": "price", "pointer": "/prices/server_hour", "values": [3, 1]}
        text = self.study("sweep", axes=[price], require=None, least="round_s")
        self.assertIn("tied within 1 % with `price = 1`", text)
        self.assertNotIn("tied", self.study("sweep", axes=[price], require=None))

    def test_a_design_that_its_privacy_budget_ends_early_gets_a_warning(self):
        task = {"type": "learning", "data": "make_blobs", "placement": "iid", "training": "federated_averaging"}
        privacy = {"unit": "miner", "clip": 0.1, "noise_multiplier": 2, "budget": 100}
        self.write("network.json", {"seed": 1, "rounds": 8, "task": task, "miners": [{"count": 5}], "privacy": privacy})
        budget = {"name": "budget", "pointer": "/privacy/budget", "values": [5, 100]}
        for command in ("sweep", "plan"):
            text = self.study(command, axes=[budget], require=["useful_shards >= 0"], least="virtual_time_s")
            self.assertRegex(text, "budget = 5.*add the condition `rounds >= 8`")
            text = self.study(command, axes=[budget], require=None, least="virtual_time_s")
            self.assertIn("conditions: `budget = 100`", text)
            self.assertNotIn("their last round", text)
        search = ("plan", "network.json", "--least", "/privacy/budget=5,100", "--seeds", "1", "--out", "one", "--force")
        search += ("--require", "virtual_time_s <= 1 h", "--require", "lost_share <= 0")
        self.assertIn("add the condition `rounds >= 8`", self.call(*search))
        self.assertNotIn("their last round", self.call(*search, "--require", "rounds >= 8"))
        self.assertEqual(self.read("one/meets/summary.json")["rounds"], 8)

    def test_refused_cells_are_skipped_and_counted(self):
        axes = [{"name": "n", "pointer": "/exchange/aggregators", "values": [0, 8]}, LINK]
        for command in ("sweep", "plan"):
            text = self.study(command, axes=axes, require=None)
            self.assertIn("skipped 2 designs", text)
            self.assertIn("n = 8", text)
        self.assertEqual(self.read("plan/summary.json")["skipped"], 2)

    def test_a_design_without_a_result_is_named_with_its_cause(self):
        deadline = {"name": "deadline", "pointer": "/protocol/deadline", "values": ["1 s", "100 s"]}
        for command in ("sweep", "plan"):
            text = self.study(command, axes=[deadline], require=None).replace("`", "")
            self.assertRegex(text, " 1 s .* got no updates.*no result 1 design")
        advice = self.read("sweep/advice.json")[0]
        self.assertEqual(advice["before"], advice["after"], "a run without updates has no cost to compare with")
        failures = {(row["deadline"], row["failure"]) for row in laws.read_rows(self.folder / "plan/plan.csv")}
        self.assertEqual(failures, {("1 s", "got no updates"), ("100 s", "")})

    def test_a_small_limit_differs_from_its_neighbours(self):
        text = self.study("sweep", axes=[QUORUM], require=["lost_share <= 0.1 %"])
        self.assertRegex(text, "0.09 %: .* 0.11 %: ")

    def test_no_share_above_100_percent_is_offered_as_a_limit(self):
        text = self.study("sweep", axes=[QUORUM], require=["lost_share <= 95 %"])
        self.assertIn("85.5 %: no change", text)
        self.assertNotIn("looser", text)

    def test_a_design_that_new_seeds_refute_misses_its_condition(self):
        speed = {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.15}
        task = {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "shard_size": "250 kB"}
        network = {"rounds": 1, "task": task, "miners": [{"speed": speed}], "allocation": {"weighting": "nominal_speed"}}
        self.write("network.json", network | {"network": {"tcp": False}})
        axis = {"name": "miners", "pointer": "/miners/0/count", "values": [8, 16, 32, 64]}
        goal = {"axes": [axis], "least": "miners", "repetitions": None}
        text = self.study("plan", require=["round_s <= 66 s"], **goal)
        plan = self.read("plan/summary.json")
        self.assertEqual([plan["set"], plan["check"]["rejected"]["set"]], [{axis["pointer"]: n} for n in (32, 16)])
        condition = plan["conditions"][0]
        self.assertTrue(condition["binds"])
        self.assertIn("72.6 s: 16", text)
        for change in ("looser", "tighter"):
            self.study("plan", require=[f"round_s <= {condition[change]['limit']} s"], **goal)
            self.assertEqual(condition[change]["set"], self.read("plan/summary.json")["set"])

    def test_a_looser_limit_gets_no_credit_for_a_design_that_meets_the_present_one(self):
        upload = {"type": "lognormal", "median": "10 Mbit/s", "sigma": 0.6}
        network = {
            "seed": 1,
            "rounds": 3,
            "task": {"type": "timing", "parameters": 2_000_000, "step_time": "3 s"},
            "miners": [{"count": 2000, "download": "50 Mbit/s", "upload": upload}],
            "network": {"type": "star", "hub": {"bandwidth": "1 Gbit/s"}, "tcp": False},
            "prices": {"server_hour": 1, "gigabit_hour": 0.3, "miner_hour": 0.001},
        }
        self.write("network.json", network)
        axes = [
            {"name": "servers", "pointer": "/network/hub/servers", "range": {"from": 1, "to": 64}},
            {"name": "deadline", "pointer": "/protocol/deadline", "range": {"from": "5 s", "to": "120 s"}},
        ]
        text = self.study("plan", axes=axes, require=["cost/per_round <= 0.15"], least="round_s")
        looser = self.read("plan/summary.json")["conditions"][0]["looser"]
        self.assertLessEqual(looser["figures"]["cost/per_round"], 0.15)
        self.assertIn("0.165: no change", text)

    def random_network(self, seed, task, sigmas, upload, hub, prices):
        """Writes a network of the kind that tests/bench/sizing_bench.py draws."""
        speed = {"type": "lognormal", "median": 1e9, "sigma": sigmas[0]}
        links = {"upload": speed | {"median": upload, "sigma": sigmas[1]}, "download": 3e8}
        miners = {"count": 200, "speed": speed} | links
        changes = {"seed": seed, "rounds": 1, "task": {"type": "timing"} | task, "miners": [miners]}
        changes["network"] = {"type": "star", "hub": {"bandwidth": hub}, "tcp": False}
        changes["prices"] = dict(zip(("server_hour", "aggregator_hour", "gigabit_hour", "gigabyte"), prices))
        self.write("network.json", FLUID_HOMES | changes)

    def test_the_search_looks_across_steps_before_it_gives_up(self):
        task = {"parameters": 11421558, "step_time": 3.3088}
        self.random_network(129, task, (0.2809, 0.45836), 41515546, 1e10, (1.23556, 0.99279, 0.76506, 0.0041725))
        axes = [
            AGGREGATORS | {"range": {"from": 1, "to": 66}},
            {"pointer": "/network/hub/servers", "values": [1, 2, 4, 8, 16]},
            QUORUM | {"values": [0.7, 0.85, 0.92]},
            {"pointer": "/miners/0/count", "range": {"from": 100, "to": 400}},
        ]
        require = ["round_s <= 31.18", "lost_share <= 0.05", "cost/per_round <= 0.9556"]
        self.study("plan", axes=axes, require=require, least=None, most="miners", repetitions=1)
        run = self.run_network(self.read("plan/summary.json")["set"])
        self.assertTrue(run["round_s"] <= 31.18 and run["lost_share"] <= 0.05 and run["cost"]["per_round"] <= 0.9556)

    def test_the_page_says_why_a_better_design_was_not_chosen(self):
        task = {"parameters": 20233734, "step_time": 5.61}
        self.random_network(211, task, (0.221, 0.252), 2.67e7, 1e9, (7.76, 0.68, 0.55, 0.003))
        link = {"pointer": "/exchange/bandwidth", "range": {"from": "100 Mbit/s", "to": "10 Gbit/s"}}
        fixed = {"/exchange/aggregators": 2, "/exchange/compression": ["sign"]}
        text = self.study("plan", axes=[link], set=fixed, require=["round_s <= 21.67"], repetitions=1)
        self.assertNotRegex(text.rpartition(" chosen")[0], "meets|too close")
        self.assertIn("result too close", (self.folder / "plan/findings.json").read_text())

    def test_an_impossible_goal_shows_the_closest_design(self):
        text = self.study("plan", status=1, axes=[LINK], require=["round_s <= 1 s"])
        plan = self.read("plan/summary.json")
        closest = {"/exchange/bandwidth": "1 Gbit/s", "/exchange/latency": "20 ms"}  # The study has fixed the latency.
        self.assertEqual((plan["outcome"], plan["set"]), ("out_of_reach", closest))
        self.assertIn("misses round_s <= 1 s", text.replace("`", ""))
        self.assertFalse((self.folder / "plan/meets").exists())

    def test_a_plan_resumes_from_any_part_of_its_journal_with_any_threads(self):
        self.study("plan", require=["round_s <= 12 s"])
        whole = {name: (self.folder / "plan" / name).read_text() for name in ("plan.csv", "summary.json")}
        journal = self.folder / "plan/trials.journal"
        journal.write_text("".join(journal.read_text().splitlines(keepends=True)[:8]))
        self.call("report", "plan")
        self.assertIn("has not ended; it has 7 runs", (self.folder / "plan/report.html").read_text())
        self.call("plan", "goal.json", "--out", "plan", "--resume", "--threads", "3")
        self.assertEqual({name: (self.folder / "plan" / name).read_text() for name in whole}, whole)
        # The journal also has its heading, and the longer run of the answer.
        self.assertEqual(len(journal.read_text().splitlines()), self.read("plan/summary.json")["runs"] + 2)

    def test_mistakes_are_refused_before_any_run(self):
        mistakes = [
            ({"require": ["round <= 3"]}, '/require/0: no number of summary.json "round"'),
            ({"require": ["round_s = 3"]}, "<= or >="),
            ({"require": ["cost/total <= 5 USD"]}, "a number without a currency"),
            ({"require": ["lost_share <= 5"]}, 'a share of at most 1, such as 0.05 or "5 %"'),
            ({"require": ["test_accuracy >= 0.9"]}, "needs a task that learns"),
            ({"require": ["regions/eu/lost_share <= 0.1"]}, "needs regions"),
            ({"least": "cost/per_rund"}, 'did you mean "cost/per_round"'),
            ({"set": {"/prices": None}}, '/least: "cost/per_round" needs prices'),
            ({"most": "miners"}, "cannot be combined with least"),
            ({"least": None}, '/require: needs "least" or "most"'),
            ({"axes": [{"pointer": "/exchange/agregators", "values": [1, 2]}]}, "aggregators"),
            ({"axes": [{"pointer": "/seed", "values": [1, 2]}]}, "a seed is no part of a design"),
        ]
        for command in ("sweep", "plan"):
            for keys, message in mistakes:
                with self.subTest(command=command, keys=keys):
                    self.assertIn(message, self.study(command, status=2, **keys))
                    self.assertFalse((self.folder / command).exists())

    def test_one_field_meets_several_conditions_between_its_first_values(self):
        # Both conditions hold only for 13 and 14, and the first nine values include 12 and 19, but nothing between.
        conditions = ("--require", "tree/aggregators >= 13", "--require", "tree/aggregators <= 14")
        self.call(
            "plan", "network.json", "--most", "/exchange/aggregators=1,50", *conditions, "--seeds", "1", "--out", "p"
        )
        self.assertEqual([self.read("p/summary.json")[end]["value"] for end in ("meets", "fails")], [14, 15])


class Scale(Case):
    def scale(self, **keys):
        task = {"type": "timing", "parameters": 1_000_000, "step_time": "10 s"}
        network = {"type": "star", "hub": {"bandwidth": "100 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}, "tcp": False}
        base = {"seed": 1, "rounds": 3, "task": task, "miners": [{"count": 40}], "network": network}
        self.write("scale.json", base | keys)
        words = ("--nodes", "40", "--repetitions", "1", "--verbose", "--out", "scale", "--force")
        text = self.call("scale", "scale.json", *words)
        return text.replace("`", ""), next(iter(self.read("scale/advice.json")), None)

    def test_a_deadline_that_most_updates_miss_narrowly_is_made_longer(self):
        miners = [{"count": 40, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.05}}]
        text, advice = self.scale(miners=miners, protocol={"deadline": "10 s"})
        self.assertRegex(text, r"2\.\d× 11.1 s 60.0 % → 0 %")
        self.assertEqual((advice["set"], advice["lost_share"]), ({"/protocol/deadline": "15s"}, 0))  # with a margin

    def test_an_advice_that_ends_a_large_loss_comes_first(self):
        _, advice = self.scale(faults={"loss": {"rate": 0.2}}, protocol={"deadline": "300 s"})
        self.assertEqual((advice["set"]["/faults/loss/retransmit"], advice["lost_share"]), ({}, 0))

    def test_a_loss_that_stays_is_not_the_price_of_the_advice(self):
        miners = [{"count": 30, "background": 0.5}, {"count": 10, "speed": "1 kflop/s"}]
        text, advice = self.scale(miners=miners, protocol={"quorum": 0.5})
        self.assertGreater(advice["lost_share"], 0.1)
        self.assertRegex(text, r"50.0 % 25.0 % computing .* 1 no background load 40 [\d.]+× 10.1 s 50.0 % [^→]")

    def test_the_nodes_links_get_no_blame_for_the_border_of_a_region(self):
        regions = [{"name": "a", "count": 20}, {"name": "b", "count": 20, "uplink": "10 Mbit/s"}]
        link = {"link": {"bandwidth": "1 Gbit/s"}}
        text, _ = self.scale(network={"type": "regions", "regions": regions, "latency": "10 ms"} | link)
        self.assertIn("Bottleneck at 40 nodes: the regions' links, in b ", text)
        self.assertIn(["/network/regions/1/uplink"], [list(option["set"]) for option in self.read("scale/advice.json")])
        designs = {
            option["limit"] for option in self.read("scale/advice.json") if "/exchange/compression" in option["set"]
        }
        self.assertEqual(designs, {"the regions' links"})

    def test_a_time_limit_of_zero_is_left_alone(self):
        text, advice = self.scale(validators=[{"count": 4}], consensus={"type": "quorum", "timeout_step": 0})
        self.assertNotIn("timeout_step", text)
        self.assertIsNone(advice)

    def test_a_link_gets_no_blame_for_the_time_that_compression_saves_on_another(self):
        # In each direction, a message takes 3.2 s on an aggregator's link and as long on the hub's.
        tree = {"type": "tree", "aggregators": 40, "bandwidth": "10 Mbit/s"}
        network = {"type": "star", "hub": {"bandwidth": "400 Mbit/s"}, "link": {"bandwidth": "10 Mbit/s"}}
        task = {"type": "timing", "parameters": 1_000_000, "step_time": "1 ms"}
        self.scale(task=task, network=network, exchange=tree)
        in_tree = [option for option in self.read("scale/advice.json") if "/exchange/type" not in option["set"]]
        limits = [option["limit"] for option in in_tree if "/exchange/compression" in option["set"]]
        self.assertEqual(set(limits), {"large messages"})


class PlainSweep(Case):
    def sweep(self):
        deadlines = {"name": "deadline", "pointer": "/protocol/deadline", "values": ["1 s", "100 s", "200 s"]}
        return self.study("sweep", axes=[deadlines], metrics=["round_s"], require=None, least=None)

    def test_equal_times_tie(self):
        self.assertRegex(self.sweep(), ": `deadline 100 s`.*tied within 1 % with `deadline 200 s`")

    def test_a_range_has_each_whole_number_once(self):
        for pointer, ends, count, expected in [
            ("/protocol/quorum", (2, 20), 5, ["2", "7", "11", "16", "20"]),
            ("/task/number_size", ("1 B", "4 B"), 3, ["1 B", "3 B", "4 B"]),
            ("/network/hub/servers", (1, 2), 4, ["1", "2"]),
            ("/task/step_time", (1, 2), 3, ["1", "1.5", "2"]),
        ]:
            axis = {"name": "n", "pointer": pointer, "range": {"from": ends[0], "to": ends[1], "count": count}}
            self.study("sweep", axes=[axis], repetitions=1, require=None, least=None, metrics=["round_s"])
            self.assertEqual([row["n"] for row in laws.read_rows(self.folder / "sweep/sweep.csv")], expected)

    def test_an_unfinished_sweep_says_so_in_its_answer(self):
        self.assertNotIn("this result has only", self.sweep())
        journal = self.folder / "sweep/trials.journal"
        journal.write_text("".join(journal.read_text().splitlines(keepends=True)[:6]))
        self.call("report", "sweep")
        self.assertIn("this result has only 5 of 6 runs", (self.folder / "sweep/report.html").read_text())


if __name__ == "__main__":
    PROGRAM = Path(sys.argv.pop(1)).absolute()
    unittest.main()
