# SPDX-License-Identifier: Apache-2.0
"""`scale` screens a large network on a miniature, keeps to its budget, and shows how far it is."""

import sys
from pathlib import Path
import json
import os
import pty
import re
import shlex
import signal
import subprocess
import unittest

from study_case import PROGRAM, StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

# A miniature of 32 miners makes networks of a few hundred large.
SMALL_MINIATURE = "--miniature=32"
TASK = {"type": "synthetic", "shards": 2560, "shard_time": 1, "shard_size": "1 kB", "result_size": "10 kB"}
FLEET = [{"name": "new", "count": 8, "speed": "4 Gflop/s"}, {"name": "old", "count": 8}]
HUB = {"hub": {"bandwidth": "1 Gbit/s"}}
STRAGGLERS = [{"count": 16, "slowdown": {"type": "share_of_rounds", "share": 0.05, "factor": 5}}]
RARE_CRASHES = {
    "miners": [{"count": 16}],
    "faults": {"churn": [{"type": "exponential", "up": "90 min", "down": "60 s", "start": "up"}]},
    "protocol": {"deadline": "300 s", "reassign": 1},
}


class Case(StudyCase):
    def scale(self, *flags, out="out", **config):
        self.write("network.json", {"rounds": 2, "task": TASK, "miners": FLEET} | config)
        nodes = () if any(flag.startswith("--nodes") for flag in flags) else ("--nodes=32,256",)
        self.said = self.call("scale", "network.json", *nodes, f"--out={out}", "--force", *flags)
        return self.decided(out=out)

    def summary(self, file, *changes):
        self.call("run", file, *changes, "--out=run", "--force")
        return self.read("run/summary.json")


class Miniatures(Case):
    @slow
    def test_it_decides_as_the_oracle_does(self):
        for miners in FLEET, STRAGGLERS:
            oracle = self.scale("--miniature=256", miners=miners)
            decided = self.scale(SMALL_MINIATURE, miners=miners)
            self.assertEqual(decided["nodes"], oracle["nodes"], self.said)
            self.assertLess(decided["time_s"], 1.1 * oracle["time_s"], self.said)

    def test_the_promise_has_the_extremes_of_the_real_size(self):
        # The slowest of 256 miners is much slower than the slowest of 32, and no setting can split a single shard.
        miners = [{"count": 16, "slowdown": {"type": "lognormal", "sigma": 0.6}}]
        decided = self.scale(SMALL_MINIATURE, miners=miners, task=TASK | {"shards": 1024}, rounds=6)
        replayed_s = self.summary("out/decision.json", "--rounds=60", "--seed=900")["round_s"]
        self.assertAlmostEqual(decided["time_s"] / replayed_s, 1, delta=0.12, msg=self.said)

    @slow
    def test_a_short_deadline_stays_although_few_runs_show_no_need_for_it(self):
        crashes = {"churn": [{"type": "exponential", "up": "30 min", "down": "60 s"}]}
        # Without it, one round in fifteen waits for minutes.
        task = TASK | {"shards": 12_000, "shard_time": 5, "shard_size": "50 kB", "result_size": "100 kB"}
        miners = [{"count": 99}, {"count": 1, "speed": "0.25 Gflop/s"}]
        self.write("network.json", {"rounds": 2, "task": task, "miners": miners, "faults": crashes,
                                    "protocol": {"deadline": "300 s"}})
        said = self.call("scale", "network.json", "--nodes=4000", "--out=out")
        self.assertLess(float(self.decided()["set"]["/protocol/deadline"].removesuffix("s")), 100, said)
        self.assertNotIn("--no-advice", said)

    @slow
    def test_a_queue_races_although_its_miniature_meets_no_crash(self):
        crashes = {"churn": [{"type": "exponential", "up": "4 h", "down": "30 s"}]}
        task = TASK | {"shards": 4000, "result_size": "500 kB"}
        network = {"hub": {"bandwidth": "8 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "30 ms"}}
        decided = self.scale("--nodes=384", "--miniature=64", "--seed=39", rounds=3, task=task, miners=[{"count": 12}],
                             network=network, faults=crashes, protocol={"deadline": "600 s", "reassign": 2})
        self.assertLess(decided["time_s"], 13, self.said)  # The work alone takes 10.4 s.

    def test_only_minor_limits_stay_on_the_miniature_and_say_so(self):
        self.scale(SMALL_MINIATURE, "--verbose", task=TASK | {"result_size": "50 MB"}, network=HUB)
        miniatures = {row["without"]: row["miniature"] for row in self.rows("out/limits.csv")}
        self.assertEqual((miniatures["the coordinator's link"], miniatures["latency"]), ("", "32"))
        self.assertRegex(self.said, r"latency .* a miniature of 32 nodes")
        self.assertIn("a miniature of 32 nodes", self.text("out/report.html"))

    def test_a_bottleneck_that_the_miniature_lacks_is_found(self):
        # The hub needs about 50 s at both sizes. Only among thousands does the richest miner compute for much longer.
        miners = [{"count": 16, "stake": {"type": "pareto", "minimum": 1, "alpha": 2.5}}]
        task = TASK | {"shards": 20_480, "result_size": "3 MB"}
        self.scale("--nodes=2048", SMALL_MINIATURE, "--seed=9", task=task, miners=miners, network=HUB)
        self.assertRegex(self.said, r"Bottleneck at 2,048 nodes: load imbalance")
        self.assertEqual(self.rows("out/limits.csv")[0]["miniature"], "")

    @slow
    def test_the_time_as_written_has_the_seeds_of_the_promise(self):
        # No crash strikes under the five seeds of the table, whose round takes 10 s.
        self.scale("--nodes=256", SMALL_MINIATURE, **RARE_CRASHES)
        self.assertGreater(float(re.search(r"as written: ([\d.]+) s", self.said)[1]), self.decided()["time_s"], self.said)

    @slow
    def test_a_line_says_if_its_longer_runs_end_before_the_outages_settle(self):
        outages = {"churn": [{"type": "exponential", "up": "40 h", "down": "10 h"}]}
        self.scale("--nodes=256", SMALL_MINIATURE, faults=outages, protocol={"deadline": "2 h"})
        self.assertRegex(self.said, r"Decision: .* changes.* Only the first [^;]* were tested; the outages need")

    def test_a_slow_group_is_named(self):
        miners = [{"name": "new", "count": 12}, {"name": "old", "count": 4, "speed": "100 Mflop/s"}]
        self.scale(SMALL_MINIATURE, miners=miners)
        self.assertRegex(self.said, r"ottleneck[^.]*`old`")

    def test_a_slow_region_is_named(self):
        regions = [{"name": "near", "share": 0.5}, {"name": "far", "share": 0.5, "uplink": "100 kbit/s"}]
        network = {"type": "regions", "regions": regions, "latency": "20 ms"}
        self.scale(SMALL_MINIATURE, miners=[{"count": 16}], network=network)
        self.assertRegex(self.said, r"ottleneck[^.]*`far`")

    def test_a_region_that_is_too_small_for_the_miniature_is_named_and_relieved(self):
        regions = [{"name": "near", "share": 0.99}, {"name": "island", "share": 0.01, "uplink": "5 kbit/s"}]
        network = {"type": "regions", "regions": regions, "latency": "20 ms"}
        self.scale("--nodes=256", SMALL_MINIATURE, miners=[{"count": 256}], network=network)
        self.assertRegex(self.said, r"ottleneck[^.]*`island`")
        self.assertLess(self.decided()["time_s"], 25, self.said)  # As written, its results need over 30 s.

    @slow
    def test_crashes_that_strike_under_few_seeds_are_measured_at_the_real_size_and_called_uncertain(self):
        self.scale("--nodes=256", SMALL_MINIATURE, "--seed=3", **RARE_CRASHES)
        self.assertIn("The bottleneck at 256 nodes is uncertain. It may be faults", self.said)
        self.assertEqual({row["without"]: row["miniature"] for row in self.rows("out/limits.csv")}["faults"], "")
        self.scale("--nodes=256", SMALL_MINIATURE, "--repetitions=20", **RARE_CRASHES)
        self.assertIn("Bottleneck at 256 nodes: faults", self.said)

    def test_the_advice_replays_at_the_real_size(self):
        self.scale(SMALL_MINIATURE, miners=STRAGGLERS)
        advice = self.read("out/advice.json")
        self.assertTrue(advice[0]["confirmed"])
        for option in advice:
            changes = [f"--set={pointer}={json.dumps(value)}" for pointer, value in option["set"].items()]
            self.assertEqual(self.summary("out/" + option["base"])[option["metric"]], option["before"])
            self.assertEqual(self.summary("out/" + option["base"], *changes)[option["metric"]], option["after"])

    def test_threads_change_nothing(self):
        for threads in 1, 3:
            self.scale(SMALL_MINIATURE, "--budget=5e5", f"--threads={threads}", out=f"out{threads}", miners=STRAGGLERS)
        for name in "findings.json", "advice.json", "limits.csv":
            self.assertEqual(self.text(f"out1/{name}"), self.text(f"out3/{name}"))

    def test_a_report_follows_the_stored_options(self):
        self.scale(SMALL_MINIATURE, "--budget=5e5")
        self.assertEqual(self.read("out/scale.json") | {"miniature": 32, "budget": 500_000}, self.read("out/scale.json"))
        self.assertNotIn("interrupted", self.call("report", "out"))

    def test_options_out_of_range_are_refused(self):
        self.write("network.json", {"rounds": 1, "task": TASK, "miners": FLEET})
        for option in "--miniature=3", "--budget=0":
            said = self.call("scale", "network.json", "--nodes=32", option, status=2)
            self.assertIn(option.replace("=", ": ") + " is not legal; expected at least", said)


class Budget(Case):
    def test_a_design_beyond_it_is_named_with_the_budget_that_it_needs(self):
        poor = self.scale(SMALL_MINIATURE, "--budget=2000", miners=STRAGGLERS)
        self.assertRegex(self.said, r"untried:? .* at 256 nodes.* without `--budget \de\d`")
        rich = self.scale(SMALL_MINIATURE, miners=STRAGGLERS)
        self.assertNotIn("untried", self.said)
        self.assertLess(rich["time_s"], 0.8 * poor["time_s"])

    def test_a_larger_one_confirms_more_changes_and_keeps_the_stored_runs(self):
        self.scale(SMALL_MINIATURE, "--budget=1e5", "--verbose")
        self.assertIn("a larger `--budget` confirms and lists more", self.said)
        few, runs = self.read("out/advice.json"), self.text("out/trials.journal").splitlines()[1:]
        self.assertTrue(any(option["confirmed"] for option in few))
        self.call("scale", "network.json", "--nodes=32,256", SMALL_MINIATURE, "--budget=1e8", "--out=out", "--resume")
        self.assertGreater(len(self.read("out/advice.json")), len(few))
        self.assertLessEqual(set(runs), set(self.text("out/trials.journal").splitlines()))


class Interruption(Case):
    def interrupt_at(self, pattern, *words):
        """Runs the program on a terminal, and presses Ctrl-C when that shows the pattern. Returns all that it wrote."""
        reader, terminal = pty.openpty()
        process = subprocess.Popen([PROGRAM, *words], cwd=self.folder, stdout=terminal, stderr=terminal,
                                   env=os.environ | {"TERM": "xterm", "NO_COLOR": "1"})
        os.close(terminal)
        shown, is_pressed = b"", False
        with open(reader, "rb", buffering=0) as screen:
            try:
                while text := screen.read(4096):
                    shown += text
                    if not is_pressed and re.search(pattern, shown.decode(errors="replace")):
                        process.send_signal(signal.SIGINT)
                        is_pressed = True
            except OSError:  # The program has closed its terminal.
                pass
        self.assertEqual(process.wait(), 130, shown)
        return shown.decode()

    @slow
    def test_ctrl_c_leaves_the_best_design_so_far_and_the_command_that_resumes(self):
        self.write("network.json", {"rounds": 2, "task": TASK | {"shards": 10_000}, "miners": STRAGGLERS})
        study = ["scale", "network.json", "--nodes=100,1000", "--threads=1"]
        bar = r"\[=* +\] [\d.]+ %, trying settings; best so far: [\d,]+ nodes, [\d.]+ s, [\d.]+ m?s left"
        shown = self.interrupt_at(bar, *study, "--out=out", "--force")
        self.assertIn("Best so far, not confirmed: ", shown)
        self.assertIn("run out/best-so-far.json", shown)
        self.assertFalse((self.folder / "out/decision.json").exists())
        so_far = self.decided("best so far")
        self.assertFalse(so_far["confirmed"])
        self.assertAlmostEqual(self.summary("out/best-so-far.json")["round_s"] / so_far["time_s"], 1, delta=0.2)

        self.call(*shlex.split(re.search(r"^ *resume +(.*)", shown, re.MULTILINE)[1])[1:])
        self.assertFalse((self.folder / "out/best-so-far.json").exists())
        self.call(*study[:-1], "--out=whole")
        self.assertEqual(self.text("out/findings.json"), self.text("whole/findings.json"))

    def test_an_interrupted_search_with_a_larger_budget_keeps_the_earlier_decision(self):
        self.write("network.json", {"rounds": 2, "task": TASK | {"shards": 10_000}, "miners": STRAGGLERS})
        study = ["scale", "network.json", "--nodes=100,1000", "--threads=1", "--out=out"]
        self.call(*study, "--budget=2000")
        earlier = self.text("out/decision.json")
        shown = self.interrupt_at("trying settings", *study, "--resume")
        self.assertIn("decision.old-1.json", shown)
        self.assertEqual(self.text("out/decision.old-1.json"), earlier)


if __name__ == "__main__":
    unittest.main()
