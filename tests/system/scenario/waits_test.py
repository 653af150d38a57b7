#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a run stores and says about its waits: waits.csv, the answer, the page, the trace, `show`, `scale`, `stress`."""

import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import finding_laws as laws

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all  # noqa: E402
from releases import stored_folders  # noqa: E402

HEADER = (
    "round,miner,shards,work_flop,queue_s,download_s,compute_s,paused_s,upload_s,shared_link_s,link,timeout_s,"
    "coordinator_s,votes_s,deepest_queue,fetch_s,exchange_s"
)
TIMES = [name for name in HEADER.split(",")[:-2] if name.endswith("_s")]  # The last two are parts of upload_s.
TASK = {"type": "timing", "parameters": 25_000, "step_time": "1 s"}  # Without TCP, each way takes 20 + 8 ms.
CROWD = {
    "seed": 1,
    "rounds": 2,
    "task": TASK,
    "miners": [{"count": 40}],
    "network": {"hub": {"bandwidth": "10 Mbit/s"}},
}
CAUSES = {
    "slow_miner": "the slow machine of {}",
    "slow_link": "the slow link of {}",
    "pause": "a pause of {}",
    "crash": "{} while it is down",
    "shared_link": "critical path coordinator's link",
    "queue": "critical path queues",
    "votes": "critical path validators",
}


def outage(effect, begins, lasts):
    return {"churn": [{"type": "window", "from": begins, "until": begins + lasts, "groups": ["odd"], "effect": effect}]}


def paused(rounds=5, slow=3, others=2):
    """Miner 1 pauses for 4 s in one round. The other rounds take 1.056 s."""
    return {
        "seed": 1,
        "rounds": rounds,
        "task": TASK,
        "miners": [{"count": 1}, {"name": "odd"}, {"count": others}],
        "network": {"hub": {"bandwidth": 1e15}, "tcp": False},
        "faults": outage("pause", 1.056 * (slow - 0.5), 4),
        "report": {"fault_baselines": False},
    }


def planted(cause, draw):
    """Returns a network of similar miners with this cause of delay, and the number of the miner `odd`."""
    before, after, strength = draw.randint(1, 12), draw.randint(2, 12), draw.uniform(4, 12)
    usual = {
        "speed": {"type": "uniform", "minimum": 0.95e9, "maximum": 1.05e9},
        "latency": {"type": "uniform", "minimum": 0.005, "maximum": 0.03},
    }
    odd, miners = {"name": "odd"}, before + 1 + after
    shards = {"type": "synthetic", "shards_per_miner": 2, "shard_work": 5e8, "shard_size": 5e4, "result_size": 1e5}
    config = {
        "seed": draw.randrange(1000),
        "rounds": draw.randint(3, 8),
        "task": draw.choice([TASK, shards]),
        "miners": [{"count": before, **usual}, odd, {"count": after, **usual}],
        "protocol": draw.choice([{}, {"deadline": 100}]),
        "report": {"fault_baselines": False},
    }
    if config["task"] is shards and draw.random() < 0.5:
        config["protocol"]["dispatch"] = {}
    if cause == "slow_miner":
        odd["speed"] = 1e9 / strength
    elif cause == "slow_link":
        odd |= draw.choice([{"latency": strength / 2}, {"bandwidth": 1e6 / strength}, {"upload": 1e6 / strength}])
    elif cause == "pause":
        config["faults"] = outage("pause", draw.uniform(0, 2), strength)
    elif cause == "crash":
        config["faults"] = outage("crash", draw.uniform(0, 2), draw.choice([1, 1000]))
        config["protocol"] = {"deadline": strength, "reassign": draw.randint(0, 1) if config["task"] is shards else 0}
    elif cause == "shared_link":
        config["network"] = {"hub": {"bandwidth": miners * 1e6 / strength}}
    elif cause == "queue":
        config["protocol"]["message_time"] = strength / miners
    elif cause == "votes":
        config["validators"] = [{"count": draw.randint(4, 7), "latency": strength / 2}]
        config["consensus"] = {"type": "quorum", "timeout": 100}
    return config, before


class InFolder(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.out = self.folder / "out"

    def call(self, *arguments, status=0):
        """Returns what the program prints, in one line."""
        command = [PROGRAM, *arguments]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, encoding="utf-8", check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        self.notes = done.stderr
        return " ".join(done.stdout.split())

    def start(self, config, *arguments, command="run", status=0):
        (self.folder / "net.json").write_text(json.dumps(config))
        return self.call(command, "net.json", "--out=out", "--force", "--threads=1", *arguments, status=status)

    def stored(self, name="summary.json"):
        return laws.read_json(self.out / name)

    def page(self):
        text = (self.out / "report.html").read_text(encoding="utf-8")
        return json.loads(re.search(r'id="data">(.*?)</script>', text, re.DOTALL)[1])


class Answers(InFolder):
    def test_retries_are_told_from_first_attempts(self):
        # One miner computes its own shard in 10 s, and then that of a miner which has crashed.
        task = {"type": "synthetic", "shards": 2, "shard_work": "10 Gflop"}
        config = {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 1}, {"name": "odd"}]}
        config["faults"] = outage("crash", 4, 1000)
        for dispatch in ({}, {"dispatch": {}}):
            config["protocol"] = {"deadline": 11, "reassign": 1} | dispatch
            self.assertRegex(self.start(config), r"critical path retries \d+ %")
            self.assertAlmostEqual(self.stored()["waits"]["retry_s"], 10)
        shutil.rmtree(self.out)
        self.assertIn(" retries ", self.start(config, "--nodes=2", "--no-advice", "--verbose", command="scale"))

    def test_a_saturated_coordinator_is_the_longest_wait(self):
        # It handles 500 chunks a second, and 40 miners could compute 667.
        task = {"type": "synthetic", "shards": 2000, "shard_work": "60 Mflop", "shard_size": 1, "result_size": 1}
        config = {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 4}], "network": {"link": {"latency": 1e-4}}}
        config["protocol"] = {"message_time": "1 ms", "dispatch": {"queue": "shared"}}
        printed = self.start(config, "--nodes=4,40", "--no-advice", "--repetitions=1", command="scale")
        self.assertRegex(printed, r"% computing 40 [^%]*% busy coordinator")

    def test_exact_quotas_are_not_blamed_for_unequal_shards(self):
        task = {"type": "synthetic", "shards": 200, "shard_time": {"type": "lognormal", "median": 60, "sigma": 1.5}}
        printed = self.start({"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 50}]})
        self.assertIn("warning: unequal shard lengths cost", printed)
        self.assertNotIn("rounding", printed)

    def test_a_planted_cause_is_named_with_its_miner(self):
        for case in range(few_or_all(14, 200)):
            cause = list(CAUSES)[case % len(CAUSES)]
            config, miner = planted(cause, random.Random(case))
            with self.subTest(cause=cause, config=json.dumps(config)):
                printed = self.start(config)
                findings = self.stored("findings.json")
                self.assertEqual(laws.own_figures(self.out, findings), [])
                for other, words in CAUSES.items():
                    self.assertEqual(words.format(f"miner {miner} (odd)") in printed, other == cause, printed)
                self.assertLessEqual(set(re.findall(r"miner (\d+)", printed)), {str(miner)}, printed)

    def test_a_distant_miner_is_named_if_tcp_multiplies_its_latency(self):
        for name, parameters, tcp in [("slow start", 25_000, {}), ("window", 25_000_000, {"slow_start": False})]:
            with self.subTest(name):
                miners = [{"count": 9, "latency": "5 ms"}, {"name": "odd", "latency": "500 ms"}]
                network = {"link": {"bandwidth": "10 Gbit/s"}, "hub": {"bandwidth": "100 Gbit/s"}, "tcp": tcp}
                task = TASK | {"parameters": parameters}
                printed = self.start({"seed": 1, "rounds": 3, "task": task, "miners": miners, "network": network})
                self.assertIn("the slow link of miner 9 (odd)", printed)

    def test_none_of_similar_miners_is_blamed(self):
        for case in range(few_or_all(2, 30)):
            printed = self.start(planted(None, random.Random(case))[0])
            self.assertIn("critical path computing", printed)
            self.assertNotRegex(printed, r"miner \d|slow round")

    def test_a_server_that_fails_is_no_miner(self):
        fault = {"type": "window", "from": 1.5, "until": 9.5}
        base = {"seed": 1, "rounds": 4, "task": TASK, "miners": [{"count": 4}], "protocol": {"deadline": 20}}
        for effect, words in (("pause", "a pause of an aggregator"), ("crash", "an aggregator that is down")):
            churn = [{**fault, "aggregators": [0], "effect": effect}]
            tree = {**base, "exchange": {"type": "tree", "fan_in": 2}, "faults": {"churn": churn}}
            self.assertIn(words, self.start(tree))
            self.assertIn(words, self.call("show", "out"))
        base["validators"] = [{"name": "first"}, {"name": "second"}, {"count": 2}]
        base["consensus"] = {"type": "quorum", "leader": {}}
        base["faults"] = {"churn": [{**fault, "groups": ["second"], "effect": "crash"}]}
        self.assertIn("a leader that has failed", self.start(base))

    def test_a_ring_waits_for_its_slowest_link(self):
        miners = [{"count": 5}, {"name": "odd", "bandwidth": "1 Mbit/s"}]
        printed = self.start({"seed": 1, "rounds": 2, "task": TASK, "miners": miners, "exchange": "all_reduce"})
        self.assertIn("the slow link of miner 5 (odd)", printed)

    def test_much_work_is_no_slow_machine(self):
        miners = [{"count": 4, "stake": 1}, {"name": "rich", "stake": 6}]
        printed = self.start({"seed": 1, "rounds": 2, "task": {"type": "synthetic", "shards": 10}, "miners": miners})
        self.assertRegex(printed, r"the large assignment of miner 4 \(rich\).* rich 1 60.0 % 60.0 %")

    def test_scale_names_the_wait_of_its_largest_size(self):
        # Each way takes 3.2 s through the hub, of which a transfer alone needs 0.08 s.
        fluids = CROWD | {"network": CROWD["network"] | {"tcp": False}}
        printed = self.start(fluids, "--nodes=2,40", "--repetitions=1", "--no-advice", command="scale")
        self.assertRegex(printed, r" computing 40 7.44 s [\d. %]+ coordinator's link")
        rows = laws.read_rows(self.out / "scale.csv")
        self.assertAlmostEqual(float(rows[1]["wait_shared_link_s"]), 2 * (3.2 - 0.08), 3)
        for row in rows:
            self.assertAlmostEqual(sum(float(row[f"wait_{name}"]) for name in TIMES), float(row["round_time_s"]))

    def test_stress_limits_the_queue_of_a_network(self):
        arguments = ("--messages=200", "--fail-if=deepest > 40")
        busy = CROWD | {"protocol": {"message_time": "0.5 s"}, "runtime": {"delay_scale": 0.001}}
        self.start(busy, *arguments, command="stress")
        printed = self.start(busy, *arguments, "--fail-if=deepest >= 1", command="stress", status=1)
        (row,) = laws.read_rows(self.out / "stress.csv")
        self.assertIn(f"deepest is {row['deepest_mailbox']} with", printed)


class Files(InFolder):
    def test_a_long_run_has_every_round_also_after_a_kill(self):
        config = paused(rounds=4200, slow=2)  # Only its odd rounds stay in memory.
        del config["network"]["tcp"]  # The checkpoints must restore its state too.
        printed = self.start(config)
        self.assertIn("round 2: 5.21 s (others 1.21 s); waited 4 s for a pause of miner 1", printed)
        rows, waits, page = laws.read_rows(self.out / "waits.csv"), self.stored()["waits"], self.page()["waits"]
        self.assertEqual((",".join(rows[0]), len(rows)), (HEADER, 4200))
        for name in TIMES:
            self.assertAlmostEqual(waits[name], sum(float(row[name]) for row in rows))
        self.assertEqual([(bar["round"], bar["paused_s"]) for bar in page["rounds"] if "paused_s" in bar], [(2, 4)])
        self.call("report", "out")
        self.assertEqual(self.page()["waits"], page)

        command = ["run", "net.json", "--out=killed", "--threads=1"]
        with subprocess.Popen([PROGRAM, *command, "--checkpoint-every=0", "--quiet"], cwd=self.folder) as process:
            while process.poll() is None and not any(self.folder.glob("killed.checkpoints/*.checkpoint")):
                time.sleep(0.02)
            process.kill()
        self.call(*command, "--resume")
        self.assertNotIn("again", self.notes)
        self.assertEqual(laws.read_json(self.folder / "killed/summary.json")["waits"], waits)
        for name in ("waits.csv", "timeline.json"):
            self.assertTrue((self.folder / "killed" / name).read_bytes() == (self.out / name).read_bytes(), name)

    def test_timeline_and_trace_have_the_last_of_many_miners(self):
        self.start(paused(others=398), "--trace")
        timeline, mean = self.stored("timeline.json"), self.stored()["round_time"]
        self.assertEqual((timeline["round"], timeline["rows"][1]["miner"], timeline["rows"][1]["paused_s"]), (3, 1, 4))
        self.assertAlmostEqual(mean["compute_s"], 1)
        self.assertAlmostEqual(mean["paused_s"], 4 / 400 / 5)
        (pause,) = (event for event in self.stored("trace.json")["traceEvents"] if event["name"] == "pause: miner 1")
        self.assertEqual((pause["dur"], pause["args"]), (4e6, {"round": 3, "last_miner": 1}))

    def test_the_trace_counts_the_queue(self):
        self.start(CROWD | {"protocol": {"message_time": "0.5 s"}}, "--trace")
        depths = [int(row["deepest_queue"]) for row in laws.read_rows(self.out / "waits.csv")]
        events = self.stored("trace.json")["traceEvents"]
        self.assertEqual([event["args"]["messages"] for event in events if event["ph"] == "C"], depths)
        self.assertEqual(self.stored()["waits"]["deepest_queue"], max(depths))
        self.assertGreater(max(depths), 30)


class Show(InFolder):
    def test_a_round_and_a_miner(self):
        self.start(paused(others=30))
        slowest = self.call("show", "out")
        self.assertEqual(slowest, self.call("show", "out", "--round=3"))
        self.assertIn("Round 3 took 5.06 s, and ended with miner 1 (odd).", slowest)
        self.assertIn("4 s 79.1 % pause", slowest)
        self.assertIn("3 1 1 2.11 s 28 ms 5 s 28 ms 5.06 s counted These are 10 of 32 assignments", slowest)
        self.assertEqual(self.call("show", "out", "--miner=1").count("counted"), 5)
        self.assertEqual(self.call("show", "out", "--miner=1", "--round=2").count("counted"), 1)

    def test_a_new_simulation_agrees_with_the_history(self):
        for changes in ({"stop_when": "round >= 4"}, {"protocol": {"mode": "asynchronous", "deadline": 3}}):
            shown = []
            for flags in (["--history"], []):
                self.start(paused() | changes, *flags)
                shown.append([self.call("show", "out", flag) for flag in ("--round=2", "--round=4", "--miner=1")])
                self.assertEqual("simulated again" in self.notes, not flags)
            self.assertEqual(*shown)

    def test_what_cannot_be_shown_is_refused(self):
        self.start(paused())
        for option, legal in (("--round=0", "1 to 5"), ("--round=6", "1 to 5"), ("--miner=4", "0 to 3")):
            self.call("show", "out", option, status=2)
            self.assertIn(f"expected {legal}", self.notes)
        (self.out / "config.json").write_text(json.dumps(paused(slow=1)))
        for option in ("--round=1", "--miner=1"):
            self.assertNotIn("counted", self.call("show", "out", option, status=2))
            self.assertRegex(self.notes, "another digest.*--history")
        self.start(CROWD, "--clock=wall")
        self.assertIn("Round 1 took", self.call("show", "out", "--round=1", status=2))
        self.assertRegex(self.notes, "wall clock.*--history")

    def test_an_old_folder_shows_what_it_stored(self):
        shutil.copytree(stored_folders("0.6.0") / "interrupted-run", self.out)
        self.call("report", "out")
        self.assertNotIn("waits", self.page())
        self.assertEqual(self.page()["timeline"], self.stored("timeline.json"))
        self.call("show", "out", status=2)
        self.assertIn("add --round or --miner", self.notes)


if __name__ == "__main__":
    PROGRAM = Path(sys.argv.pop(1)).absolute()
    unittest.main()
