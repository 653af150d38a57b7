# SPDX-License-Identifier: Apache-2.0
"""Options, metrics and costs of a user's own work, and its threads. Usage: measured_work_test.py BUILD [TEST…]"""

import csv
import json
import re
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from few_cases import slow
from own_work_test import BUILD, PLAIN, THREE, TRIAL, InFolder

OPTIONS, THREADED = (BUILD / "tests/system/own_work" / name for name in ("option_work", "threaded_works"))
USUAL = {"factor": 0.5, "grows": False, "label": "value", "size": 64, "slow_ms": 0}
# A call takes 0.5 s. Each of the first 8 shards takes 2 s, the others 0.25 s. A merge takes 0.1 s, and apply 1 s.
COSTS = {
    "costs_of": "Shrinking",
    "options": USUAL,
    "shards": 64,
    "call_s": 0.5,
    "apply_s": 1,
    "divisions": [{"ranges": 2, "compute_s": 31, "merge_s": 0.1}, {"ranges": 8, "compute_s": 34, "merge_s": 0.7}],
    "result_sizes": [{"shards": 1, "bytes": 9}, {"shards": 64, "bytes": 72}],
    "state_bytes": [16],
    "segments_s": [16, *7 * [2]],
}
FAST = {"link": {"latency": "1 us", "bandwidth": "1e15 bit/s"}, "hub": {"bandwidth": "1e15 bit/s"}}


class WithOptions(InFolder):
    def run_it(self, *words, status=0):
        return self.simulate(*words, program=OPTIONS, status=status)

    def study(self, *words, status=0):
        return self.call(OPTIONS, *words, "--out", "study", "--force", status=status)

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))

    def column(self, file, name):
        with (self.folder / file).open() as text:
            return [float(row[name]) for row in csv.DictReader(text)]

    def computed(self):
        return int((self.folder / "computed.txt").read_text())


class Options(WithOptions):
    def test_options_and_the_seed_reach_the_work_and_its_metric_is_a_column(self):
        self.run_it("--set", "/task/options/factor=0.25", "--set", "/task/options/size=1e2", "--seed", 7)
        self.assertEqual(self.column("out/rounds.csv", "value"), [1 / 4, 1 / 16, 1 / 64])
        self.assertEqual((self.folder / "out/finish.txt").read_text(), "0.015625 7\n")
        self.assertEqual(self.computed(), 300 + 100 // 8)  # One miner's share gives TCP the usual size of a result.
        page = self.folder / "out/report.html"
        before = page.read_text(encoding="utf-8")
        self.assertIn('"name":"value","round":[1,2,3],"values":[0.25,0.0625,0.015625]', before)
        page.unlink()
        self.call(PLAIN, "report", "out")
        self.assertEqual(page.read_text(encoding="utf-8"), before)

    def test_wrong_options_are_refused(self):
        for change, error in (
            ("factr=1", 'factr: Shrinking does not read this option; expected "factor", "grows", "label", "size" or'),
            ("size=-1", "size: -1 is not legal; expected a whole number from 0 to 4294967295"),
            ("slow_ms=0.5", "slow_ms: 0.5 is not legal; expected a whole number"),
            ("grows=1", "grows: 1 is not legal; expected true or false"),
            ("factor=[1]", "factor: found a"),
        ):
            with self.subTest(change):
                self.assertIn(f"/task/options/{error}", self.run_it("--set", f"/task/options/{change}", status=2))
        self.assertIn("it reads none", self.simulate("--set", "/task/options/a=1", status=2))
        printed = self.study("scale", "network.json", "--nodes", 2, "--set=/task/options/factr=1", status=2)
        self.assertIn("factr", printed)
        self.assertIn("has already", self.run_it("--set", "/task/options/label=bytes", status=1))

    def test_a_metric_stops_the_run(self):
        self.network(rounds=100, stop_when="value < 0.01")
        self.assertIn("rounds 7 of 100; stopped at value < 0.01", self.run_it())
        self.assertEqual(self.stored("summary")["stop_when"]["value"], 2**-7)
        self.assertIn('expected "value"', self.run_it("--set", "/stop_when=valeu < 1", status=2))
        self.assertIn("on_work_round", self.simulate(status=2))

    def test_a_range_is_rounded_only_for_an_integer_option(self):
        self.network(task={"type": "own"})
        for option, expected in (("size", [1, 2, 3]), ("factor", [1, 1.5, 2, 2.5, 3])):
            axes = [{"pointer": f"/task/options/{option}", "range": {"from": 1, "to": 3}}]
            self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 1, "metrics": ["value"]})
            self.call(OPTIONS, "sweep", "sweep.json", "--part", "1/1", "--out", option)
            self.call(PLAIN, "report", option)
            self.assertEqual(self.column(f"{option}/sweep.csv", option), expected)
        question = ("--least", "/task/options/size=1,20", "--require", "useful_shards >= 21", "--seeds", 1)
        self.study("plan", "network.json", *question)
        self.assertEqual(json.loads((self.folder / "study/summary.json").read_text())["meets"]["value"], 7)

    def test_a_sweep_and_a_plan_read_a_metric(self):
        metrics = ["value", {"column": "value", "round": 1}]
        axes = [{"pointer": "/task/options/factor", "values": [0.5, 0.25]}]
        sweep = {"base": "network.json", "axes": axes, "repetitions": 1, "metrics": metrics, "keep_runs": "all"}
        self.write("sweep.json", sweep)
        self.study("sweep", "sweep.json")
        self.assertEqual(self.column("study/sweep.csv", "value"), [1 / 8, 1 / 64])
        self.assertEqual(self.column("study/sweep.csv", "value@1"), [1 / 2, 1 / 4])
        self.assertEqual(len(list(self.folder.glob("study/runs/*/finish.txt"))), 2)
        self.study("sweep", "sweep.json", "--set", '/metrics=["valeu"]', status=1)
        self.assertIn("or your work's", (self.folder / "study/failures.csv").read_text())
        self.study("plan", "network.json", "--least", "/rounds=1,20", "--require", "value <= 0.01", "--seeds", 1)
        self.assertEqual(len(self.column("study/meets/rounds.csv", "value")), 7)


class Costs(WithOptions):
    def measured(self, miners, **sections):
        self.write("costs.json", COSTS)
        self.network(task={"costs": "costs.json"}, miners=[{"count": miners}], network=FAST, **sections)

    def test_times_follow_the_file(self):
        # The first of 4 miners has the 8 slow shards and 8 others. With chunks, all miners get equal work.
        for miners, protocol, round_s in (
            (1, {}, 0.5 + 30 + 1),
            (4, {}, 0.5 + 18 + 0.3 + 1),
            (16, {}, 0.5 + 8 + 1.5 + 1),
            (1, {"dispatch": {"chunk": 8}}, 34 + 0.7 + 1),
        ):
            with self.subTest(miners=miners, protocol=protocol):
                self.measured(miners, protocol=protocol)
                self.assertNotIn("assumed", self.run_it())
                summary = self.stored("summary")
                self.assertAlmostEqual(summary["virtual_time_s"] / 3, round_s, places=3)
                self.assertAlmostEqual(summary["speed_up"], 30.5 / round_s, places=3)
        self.assertEqual(summary["bytes"], 3 * (16 + 8 * 16))

    def test_lost_shards_weigh_by_their_costs(self):
        # The first of 4 miners has 18 s of the 30 s, and misses the deadline.
        self.measured(4, protocol={"deadline": "10 s"}, allocation="largest_remainder")
        self.run_it()
        summary = self.stored("summary")
        self.assertEqual(summary["lost_share"], 0.25)
        self.assertAlmostEqual(summary["lost_work_share"], 18 / 30)

    def test_costs_of_something_else_are_refused(self):
        self.measured(4)
        self.assertIn("option factor = 0.5, not 0.1", self.run_it("--set", "/task/options/factor=0.1", status=2))
        self.assertIn("the work Shrinking, not Listing", self.simulate(status=2))
        self.assertIn("beside costs", self.run_it("--set", "/task/shard_work=1", status=2))
        for change, error in (({"shards": 65}, "65 shards, not 64"), ({"segments_s": []}, "/segments_s")):
            self.write("costs.json", COSTS | change)
            self.assertIn(error, self.run_it(status=2))
        self.assertIn("not a file of costs", self.run_it("--set", "/task/costs=network.json", status=2))

    def test_a_study_of_times_computes_nothing(self):
        self.measured(4)
        self.study("scale", "network.json", "--nodes", "4,16", "--repetitions", 1)
        self.assertEqual(self.computed(), 0)
        self.assertEqual([round(time, 3) for time in self.column("study/scale.csv", "round_time_s")], [19.8, 11])
        sweep = {"base": "network.json", "axes": [{"pointer": "/miners/0/count", "values": [2]}], "repetitions": 1}
        for metric, shards in (("round_s", 0), ("value", 3 * 64)):
            self.write("sweep.json", sweep | {"metrics": [metric]})
            self.study("sweep", "sweep.json")
            self.assertEqual(self.computed(), shards)

    def test_without_costs_the_search_for_advice_computes_the_work_once(self):
        self.study("scale", "network.json", "--nodes", "4,16", "--repetitions", 1)
        probes = 64 // 4 + 64 // 16  # At each size, one miner's share gives TCP the usual size of a result.
        self.assertEqual(self.computed(), (2 + 1) * 3 * 64 + probes)

    def test_each_command_says_that_the_time_is_assumed(self):
        axes = [{"pointer": "/miners/0/count", "values": [2, 4]}]
        self.write("sweep.json", {"base": "network.json", "axes": axes, "repetitions": 1, "metrics": ["round_s"]})
        self.write("goal.json", {"base": "network.json", "axes": axes, "repetitions": 1, "least": "round_s"})
        for words in (
            ("run", "network.json"),
            ("scale", "network.json", "--nodes", 2, "--repetitions", 1),
            ("sweep", "sweep.json"),
            ("plan", "goal.json"),
            ("plan", "network.json", "--least", "/miners/0/count=1,2", "--require", "round_s <= 9", "--seeds", 1),
        ):
            with self.subTest(words):
                printed = self.call(OPTIONS, *words, "--out", words[0], "--force")
                self.assertRegex(printed, r"option_work profile \S*network.json --out costs.json")
                findings = json.loads((self.folder / words[0] / "findings.json").read_text(encoding="utf-8"))
                self.assertEqual(
                    [finding["rank"] for finding in findings if "is assumed" in finding["clause"]], ["warning"]
                )

    def test_one_file_of_costs_is_not_advised_for_several_options(self):
        axes = [{"pointer": "/task/options/size", "values": [4, 8]}]
        sweep = {"base": "network.json", "axes": axes, "repetitions": 1, "metrics": ["round_s"]}
        self.write("sweep.json", sweep)
        printed = self.call(OPTIONS, "sweep", "sweep.json")
        self.assertNotIn("Then add", printed)
        self.assertIn("linked values of /task/costs", printed)
        for size in (4, 8):
            self.call(OPTIONS, "profile", "network.json", f"--set=/task/options/size={size}", "--out", f"{size}.json")
        linked = [*axes, {"pointer": "/task/costs", "values": ["4.json", "8.json"]}]
        self.write("sweep.json", sweep | {"axes": [{"name": "size", "linked": linked}]})
        self.assertNotIn("assumed", self.call(OPTIONS, "sweep", "sweep.json"))

    def test_profile_finds_the_slow_shards_and_the_sizes(self):
        self.network(task={"options": {"slow_ms": 10}, "costs": "costs.json"})
        self.assertIn("--set /task/costs=costs.json", self.call(OPTIONS, "profile", "network.json"))
        self.assertLessEqual(self.computed(), 26 * 64)
        costs = json.loads((self.folder / "costs.json").read_text())
        self.assertEqual((costs["options"], costs["state_bytes"]), (USUAL | {"slow_ms": 10}, 4 * [16]))
        self.assertEqual({size["bytes"] - size["shards"] for size in costs["result_sizes"]}, {8})
        self.assertEqual(set(sorted(range(64), key=costs["segments_s"].__getitem__)[-8:]), set(range(8)))
        self.assertIn("shard_work from the profile", self.run_it())

    def test_profile_leaves_out_the_serialising(self):
        self.network(rounds=1, task={"options": {"shards": 1, "slow": True}})
        self.assertNotIn("cores at once", self.call(THREADED, "profile", "network.json", work="large"))
        costs = json.loads((self.folder / "costs.json").read_text())
        self.assertLess(costs["segments_s"][0], costs["apply_s"])

    def test_profile_warns_of_several_cores(self):
        self.network(task={"options": {"shards": 1}})
        self.assertIn("cores at once", self.call(THREADED, "profile", "network.json", work="several cores"))

    def test_profile_warns_of_a_growing_state_and_replaces_only_costs(self):
        printed = self.call(OPTIONS, "profile", "network.json", "--set", "/task/options/grows=true")
        self.assertIn("the costs change between rounds: the size of the new state", printed)
        self.assertIn("exists", self.call(OPTIONS, "profile", "network.json", "--out", "network.json", status=2))
        self.assertIn("the program that contains it", self.call(PLAIN, "profile", "network.json", status=2))

    def test_the_wall_clock_names_profile_for_unequal_shards(self):
        self.network(rounds=1, miners=[{"count": 8}], task={"options": {"slow_ms": 100}})
        self.assertRegex(self.run_it("--clock", "wall", "--threads", 8), "the shards differ much.*`profile`")


class Threads(WithOptions):
    def on_threads(self, work, miners, threads, **sections):
        self.network(miners=[{"count": miners}], task={"options": {"shards": miners}}, **sections)
        flags = ("--clock", "wall", "--threads", threads, "--out", "out")
        return self.call(THREADED, "run", "network.json", *flags, work=work)

    def test_no_shard_is_computed_twice_and_the_bytes_are_the_real_ones(self):
        self.run_it()
        simulated = self.column("out/rounds.csv", "bytes")
        self.run_it("--clock", "wall")
        self.assertEqual((self.computed(), self.column("out/rounds.csv", "bytes")), (3 * 64, simulated))

    def test_a_call_keeps_its_buffer_and_its_lock_while_it_waits_for_onetbb(self):
        self.network(rounds=30, miners=[{"count": 8}], task={"options": {"shards": 64}})
        for work in ("scratch", "lock"):
            for clock in ("virtual", "wall"):
                with self.subTest(work=work, clock=clock):
                    flags = ("--clock", clock, "--threads", 8, "--out", "out", "--force")
                    self.call(THREADED, "run", "network.json", *flags, work=work)
                    self.assertEqual(self.stored("state"), 30 * sum(range(64)))

    def test_results_beyond_the_memory_budget_are_computed_again(self):
        # The budget is 128 MiB, or a sixteenth of the limit. The result that exceeds it is still held.
        for runtime, held in (({}, 135), ({"memory_limit": "800 MB"}, 50)):
            self.network(rounds=1, miners=[{"count": 150}], task={"options": {"shards": 150}}, runtime=runtime)
            flags = ("--clock", "wall", "--threads", 1, "--out", "out", "--force")
            self.call(THREADED, "run", "network.json", *flags, work="large")
            self.assertEqual(self.stored("state"), 1_000_149)
            dropped = re.findall(r"(\d+) results did not fit", str(self.stored("summary")["warnings"]))
            self.assertGreaterEqual(int(dropped[0]), 150 - held - 1)

    def test_each_of_65_miners_gets_its_thread(self):
        self.assertIn("missing shards 0", self.on_threads("meeting", 65, 65, rounds=1))

    def test_waiting_for_a_thread_is_named_and_meets_other_miners_each_time(self):
        printed = self.on_threads("waiting", 16, 2, rounds=10, protocol={"deadline": 0.25})
        self.assertIn("waited for a thread", printed)
        self.assertGreater(sum(self.column("out/miners.csv", "results")[10:]), 0)


class Verdicts(InFolder):
    def stress(self, work, *flags, status=0):
        return self.call(THREADED, "stress", "network.json", *(flags or ("--messages", 1)), status=status, work=work)

    def test_lazy_caches_are_found(self):
        for work in ("static", "member", "pointer"):
            with self.subTest(work):
                self.assertRegex(self.stress(work, status=1), "The fault is in your code. In round 1.*data race")

    @slow
    def test_correct_code_with_threads_passes(self):
        self.network(miners=THREE[::-1], rounds=2)
        for work in ("once", "tbb", "openmp", "pool"):
            with self.subTest(work):
                self.assertRegex(self.stress(work), "The engine passed")

    def test_the_signals_of_the_test_cause_no_verdict(self):
        self.network(miners=THREE, rounds=2)
        for work in ("poll", "late poll"):
            with self.subTest(work):
                self.stress(work, "--messages", 1, "--out", "out", "--force")
                self.assertTrue(self.stored("summary")["clean"])

    def test_rounding_is_named(self):
        printed = self.call(TRIAL, "stress", "network.json", "--messages", 1, mistake="last bit")
        self.assertRegex(printed, "differ by rounding.* at /wave.*The engine passed")

    def test_a_duration_that_runs_out_leaves_only_later_checks_undone(self):
        self.network(miners=[{"count": 4}], rounds=50, task={"options": {"shards": 4}})
        printed = self.stress("waiting", "--duration", 0.01, "--verbose")
        self.assertRegex(printed, "your compute repeats: held.*not checked: your .* to 50.*The time ran out")
        self.assertNotIn("passed", printed)


class Failures(InFolder):
    def expect(self, how, where, words):
        out = self.folder / f"{how}-{where}"
        flags = ("--chaos", 1, "--duration", 100) if where == "missing" else ("--messages", 1)
        if where in ("first", "merge"):
            flags = ("--duration", 0.01 if where == "first" else 100)
        program = BUILD / "tests/system/own_work/failing_works"
        printed = self.call(program, "stress", "network.json", "--out", out, *flags, status=1, mistake=how, work=where)
        self.assertRegex(printed, f"The fault is (most likely )?in your code.*{words}")
        self.assertFalse(json.loads((out / "summary.json").read_text())["clean"])

    def test_a_crash_gets_a_verdict(self):
        self.expect("crash", "first", "`compute` of shards .* a segmentation fault, after 0 calls")
        self.expect("abort", "later", "`compute` .* an abort, after 1 call of")
        self.expect("crash", "merge", "`merge` crashed")
        self.expect("abort", "missing", "`apply` crashed.*missing shards")

    @slow
    def test_a_hang_gets_a_verdict(self):
        with ThreadPoolExecutor() as pool:
            phases = ("first", "later", "overlap", "missing")
            list(pool.map(lambda where: self.expect("hang", where, "did not return.*deadlock"), phases))

    def expect_to_pass(self, work):
        program = BUILD / "tests/system/own_work/failing_works"
        printed = self.call(program, "stress", "network.json", "--messages", 1, work=work)
        self.assertRegex(printed, "The engine passed")

    @slow
    def test_a_long_first_call_is_named_but_is_no_hang(self):
        program = BUILD / "tests/system/own_work/failing_works"
        printed = self.call(program, "stress", "network.json", "--messages", 1, work="slow")
        self.assertRegex(printed, r"Your `compute` of shards 0 to \d+ has run for 20 s")

    def test_a_lack_of_memory_is_no_verdict(self):
        program = BUILD / "tests/system/own_work/failing_works"
        for command in ("run", "stress"):
            printed = self.call(program, command, "network.json", status=1, mistake="memory", work="later")
            self.assertIn("the memory ran out during `compute` in round 2", printed)
            self.assertNotIn("in your code", printed)

    def test_hidden_inputs_get_their_own_cause(self):
        self.expect("calls", "hidden", "a second call.*earlier calls")
        self.expect("result", "hidden", "0 and 100.*The result's `serialize`")
        for how in ("state", "member"):
            self.expect(how, "hidden", "In round 2.*a new copy of your work")
        self.expect_to_pass("hidden")

    def test_an_exception_keeps_its_text(self):
        self.expect("throw", "missing", "`apply` threw an exception in round .: planted.*missing shards")
        self.expect("throw", "overlap", "While other miners computed, your `compute` threw .*: planted")


if __name__ == "__main__":
    unittest.main()
