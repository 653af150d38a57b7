# SPDX-License-Identifier: Apache-2.0
"""Runs programs with scheduling policies in C++. Usage: policies_test.py BUILD [TEST…]"""

import csv
import json
import re
import shutil
import signal
import unittest
from collections import Counter

from own_work_test import BUILD, DOCS, InFolder, on_ranks

PROGRAM, BY_RATE = (BUILD / "tests/system/own_work" / name for name in ("own_policies", "by_rate"))
TASK = {"type": "synthetic", "shards": 120, "shard_work": "100 Mflop", "shard_size": 0, "result_size": 0}
FAULTS = {"churn": [{"type": "exponential", "up": "6 s", "down": "1 s", "effect": "leave"}], "loss": {"rate": 0.05}}
CHUNKS = {"dispatch": {"queue": "shared", "probe": True}, "deadline": 2, "reassign": 9}


class WithPolicies(InFolder):
    def restless(self, **sections):
        self.network(rounds=6, task=TASK, allocation={"policy": "restless"}, protocol=CHUNKS, faults=FAULTS, **sections)

    def digest(self, *words, program=PROGRAM):
        self.simulate(*words, program=program)
        return self.stored("summary")["digest"]

    def table(self, name):
        return list(csv.DictReader((self.folder / "out" / f"{name}.csv").read_text().splitlines()))


class Tutorial(WithPolicies):
    def setUp(self):
        super().setUp()
        self.page = (DOCS / "tutorials/scheduler.md").read_text(encoding="utf-8")

    def test_the_page_shows_the_program_in_under_30_lines(self):
        source = (DOCS / "examples/by_rate.cpp").read_text().partition("\n")[2]
        self.assertIn(source, self.page)
        self.assertLess(len(source.splitlines()), 30)

    def test_the_commands_print_what_the_page_shows(self):
        for name, content in re.findall(r"Save this as `(\S+json)`:\n\n```json\n(.*?)```", self.page, re.DOTALL):
            (self.folder / name).write_text(content)
        examples = re.findall(r"```sh\nbuild/by_rate ([^`]*)\n```\n\n```output\n(.*?)```", self.page, re.DOTALL)
        self.assertEqual(len(examples), 3)
        for command, shown in examples:
            printed = self.call(BY_RATE, *command.replace("\\\n", "").split())
            for passage in shown.split("…"):
                self.assertIn(" ".join(passage.split()), printed)

    def test_it_learns_the_speeds_in_one_round(self):
        miners = [{"stake": 1, "speed": 3e9}, {"stake": 4, "speed": 2e9}, {"stake": 1, "speed": 1e9}]
        self.network(task={**TASK, "shard_work": 1e9}, miners=miners, allocation={"policy": "by_rate"})
        self.simulate(program=BY_RATE)
        self.assertEqual([round(float(row["duration_s"])) for row in self.table("rounds")], [40, 20, 20])


class Results(WithPolicies):
    def test_a_policy_that_changes_nothing_gives_the_plain_run(self):
        for protocol in ({"deadline": 2}, {"dispatch": {}, "deadline": 2}, {"dispatch": {"queue": "guided"}, "deadline": 2}):
            self.network(task=TASK, faults=FAULTS, protocol=protocol)
            self.assertEqual(self.digest("--set=/allocation/policy=same"), self.digest())

    def test_heartbeats_replace_a_stuck_miner_under_a_policy(self):
        miners = [{"stake": 10_000, "speed": 1}, {"count": 10}]
        for policy, queue in (("same", "guided"), ("forgetful_chunks", "shared")):
            self.network(task=TASK, miners=miners, protocol={"dispatch": {"queue": queue, "heartbeat": True}, "deadline": 60})
            self.simulate(f"--set=/allocation/policy={policy}", program=PROGRAM)
            self.assertEqual(self.stored("summary")["lost_share"], 0)
            self.assertLess(self.stored("summary")["round_s"], 5)

    def test_seeds_that_a_policy_may_ignore_confirm_no_plan(self):
        self.network(task=TASK, miners=[{"count": 2}], allocation={"policy": "by_rate"})
        text = self.call(BY_RATE, "plan", "network.json", "--least=/rounds=1,2", "--require=round_s <= 60", "--out=out")
        self.assertIn("Not confirmed on 5 new seeds: all gave the same value", text)
        self.assertFalse(self.stored("summary")["confirmed"])

    def test_no_shard_is_lost_or_doubled(self):
        self.restless()
        self.simulate("--history", program=PROGRAM)
        counted = Counter(
            (row["round"], int(row["first_shard"]) + index)
            for row in self.table("history")
            if row["outcome"] == "counted"
            for index in range(int(row["shards"]))
        )
        self.assertEqual((len(counted), set(counted.values())), (6 * 120, {1}))
        self.assertEqual({row["shards"] for row in self.table("history")}, set("12345"))

    def test_threads_and_resuming_change_nothing(self):
        self.restless()
        expected = self.digest("--threads", 1)
        self.assertEqual(self.digest("--threads", 4), expected)
        command = (PROGRAM, "run", "network.json", "--out", "out")
        self.call(*command, "--force", "--checkpoint-every", 0, mistake="kills", status=-signal.SIGKILL)
        self.assertTrue((self.folder / "out.checkpoints").is_dir())
        self.call(*command, "--resume")
        self.assertEqual(self.stored("summary")["digest"], expected)

    def test_the_checker_passes_on_real_threads(self):
        self.restless()
        printed = self.call(PROGRAM, "stress", "network.json", "--messages", 3000, "--threads", 2, "--out", "out")
        self.assertIn("passed", printed)

    def test_an_asynchronous_run_follows_the_policy(self):
        miners = [{"speed": 3e9}, {"speed": 1e9}]
        self.network(rounds=20, task=TASK, miners=miners, protocol={"mode": "asynchronous"}, allocation={"policy": "by_rate"})
        self.simulate("--history", program=BY_RATE)
        self.assertEqual({row["miner"]: row["shards"] for row in self.table("history")}, {"0": "90", "1": "30"})


class Mistakes(WithPolicies):
    def test_a_mistake_is_named_and_keeps_the_finished_rounds(self):
        mistakes = {
            "negative": "gave miner 0 the weight -1",
            "nobody": "gave the weight 0 to all 8 miners",
            "negative_chunk": "a chunk of -1 shards",
            "no_chunk": "although 120 shards wait",
            "throws": "threw an exception: no such miner",
        }
        for name, words in mistakes.items():
            with self.subTest(name):
                self.network(rounds=5, task=TASK, allocation={"policy": name}, protocol={"dispatch": {}})
                printed = self.simulate(program=PROGRAM, status=1)
                self.assertIn(f'in round 3, your policy "{name}"', printed)
                self.assertIn(words, printed)
                self.assertEqual(self.stored("summary")["rounds"], 2)

    def test_a_mistake_in_one_design_of_scale_gives_one_warning(self):
        self.network(rounds=2, task=TASK, miners=[{"count": 4}], allocation={"policy": "two_sizes"})
        printed = " ".join(self.call(PROGRAM, "scale", "network.json", "--nodes", "4,16", "--out", "study").split())
        self.assertIn("Decision: 16 nodes", printed)
        self.assertEqual(printed.count("of the search failed"), 1)
        self.assertRegex(printed, r'At 8 nodes as written, under seed \d+: .*"two_sizes" threw an exception: no table')

    def test_stress_finds_state_that_a_checkpoint_would_lose(self):
        for name, protocol in (("forgetful", {}), ("forgetful_chunks", CHUNKS)):
            self.network(task=TASK, allocation={"policy": name}, protocol=protocol)
            printed = self.call(PROGRAM, "stress", "network.json", "--messages", 1, "--out", name, status=1)
            self.assertIn(f'The fault is in your code. Your policy "{name}" gave another result', printed)

    def test_a_mode_without_an_effect_refuses_it(self):
        held = {"type": "timing", "parameters": 10, "step_time": 1}
        for task, policy, protocol, words in (
            (TASK, "restless", {}, "chooses the sizes of chunks, but the run has none"),
            (TASK, "same", {"dispatch": {"queue": "shared"}}, "which a shared queue ignores"),
            (held, "same", {}, "has no effect if miners hold the data"),
        ):
            self.network(task=task, allocation={"policy": policy}, protocol=protocol)
            self.assertIn(words, self.simulate(program=PROGRAM, status=2))


class Figures(WithPolicies):
    STUDIES = (
        ("sweep", "goal.json"),
        ("plan", "goal.json", "--require", "most_shards <= 45"),
        ("plan", "network.json", "--least", "/miners/0/count=1,6", "--require", "most_shards <= 45", "--seeds", 1),
        ("scale", "network.json", "--nodes", "2,4", "--repetitions", 1, "--no-advice", "--metric", "most_shards"),
    )

    def setUp(self):
        super().setUp()
        self.network(rounds=1, task=TASK, miners=[{"count": 2}])
        axes = [{"name": "count", "pointer": "/miners/0/count", "values": [1, 2, 3, 4]}]
        goal = {"base": "network.json", "axes": axes, "repetitions": 1, "require": ["most_shards <= 70"], "least": "bytes"}
        (self.folder / "goal.json").write_text(json.dumps(goal))

    def test_each_study_can_name_an_added_figure(self):
        sweep, plan, of_field, scale = self.STUDIES
        self.call(PROGRAM, *sweep, "--out", "out")
        self.assertEqual([row["most_shards"] for row in self.table("sweep")], ["120", "60", "40", "30"])
        self.assertNotIn("broken", self.table("sweep")[0])
        shutil.rmtree(self.folder / "out")
        self.call(PROGRAM, *scale, "--out", "out")
        self.assertEqual([row["most_shards"] for row in self.table("scale")], ["60", "30"])
        for words in (plan, of_field):
            shutil.rmtree(self.folder / "out")
            self.call(PROGRAM, *words, "--out", "out")
            self.assertEqual(self.stored("meets/summary")["miners"], 3)
            self.call(BY_RATE, "report", "out")

    def test_no_study_is_resumed_with_another_program(self):
        with open(shutil.copy(PROGRAM, self.folder / "changed"), "ab") as changed:
            changed.write(b"other code")
        for number, words in enumerate(self.STUDIES):
            with self.subTest(words):
                self.call(PROGRAM, *words, "--out", number)
                self.call(PROGRAM, *words, "--out", number, "--resume")
                self.assertIn("your program", self.call("./changed", *words, "--out", number, "--resume", status=2))

    def test_an_exception_names_the_figure(self):
        for words in (("sweep", "goal.json", '--set=/metrics=["broken"]'), (*self.STUDIES[-1], "--metric", "broken")):
            self.assertIn('your figure "broken" threw an exception: no such miner', self.call(PROGRAM, *words, status=1))


class Ranks(WithPolicies):
    def test_two_ranks_give_the_same_run(self):
        self.restless()
        expected = self.digest()
        self.call(*on_ranks(2), PROGRAM, "run", "network.json", "--out", "out", "--force")
        self.assertEqual(self.stored("summary")["digest"], expected)


if __name__ == "__main__":
    unittest.main()
