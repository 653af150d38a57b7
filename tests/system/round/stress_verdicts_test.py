# SPDX-License-Identifier: Apache-2.0
"""What `stress` says of its repetitions, its limits and its unchecked parts. Usage: stress_verdicts_test.py PROGRAM"""

import csv
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
LOAD = ("stress/burst", "--nodes", "10", "--messages", "2000")
NETWORK = {"seed": 1, "rounds": 3, "task": "synthetic", "miners": [{"count": 4}]}


class StressVerdicts(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def said(self, *words, status=0):
        ended = subprocess.run([PROGRAM, *words], capture_output=True, text=True, check=False, cwd=self.folder)
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return words_of(ended)

    def summary(self, name):
        return json.loads((self.folder / name / "summary.json").read_text(encoding="utf-8"))

    def network(self, **sections):
        (self.folder / "network.json").write_text(json.dumps(NETWORK | sections))
        return "network.json"

    def test_repetitions_give_the_median_and_the_spread(self):
        text = self.said("stress", *LOAD, "--repetitions", "3", "--threads", "1,2", "--out", "out")
        self.assertRegex(text, r"range of the repetitions.* 10 1 [\d,.]+ to [\d,.]+ .* 10 2 [\d,.]+ to [\d,.]+ ")
        with (self.folder / "out/stress.csv").open() as table:
            for cell, row in zip(self.summary("out")["cells"], csv.DictReader(table), strict=True):
                rates = [repetition["messages_a_second"] for repetition in cell["repetitions"]]
                found = [float(row[f"{which}messages_a_second"]) for which in ("least_", "", "most_")]
                self.assertEqual((len(rates), found), (3, [min(rates), statistics.median(rates), max(rates)]))
                worst = max(repetition["corrected_latency_s"][2] for repetition in cell["repetitions"])
                self.assertEqual(float(row["most_p99_s"]), worst)
        self.assertIn("repetitions", self.said("stress", *LOAD, "--repetitions", "0", status=2))

    def test_each_limit_is_printed_with_its_value(self):
        text = self.said("stress", *LOAD, "--fail-if", "p99 > 1 h", "--fail-if", "rate > 0", status=1)
        self.assertRegex(text, r"did not fail on p99 > 1 h: p99 is \d.*failed on rate > 0: rate is \d")

    def test_a_lower_bound_does_not_keep_an_upper_limit(self):
        load = ("stress/slow-consumer", "--set", "/load/work=0.1", "--duration", "0.01")
        text = self.said("stress", *load, "--fail-if", "p99 > 1 h", status=1)
        self.assertRegex(text, "p99 (is at least .* may exceed the limit|was not measured)")

    def test_a_limit_on_rounds_names_its_clock(self):
        words = ("stress", self.network(protocol={"deadline": 100}), "--messages", "1", "--fail-if")
        self.assertRegex(self.said(*words, "p99 > 1 h"), "to compare speeds.*real rounds on this machine")
        self.assertNotIn("real rounds", self.said(*words, "memory > 1 TB"))

    def test_a_test_that_checked_nothing_fails_only_on_its_rate(self):
        network = self.network(miners=[{"count": 4, "latency": 100}], runtime={"delay_scale": 1})
        self.said("stress", network, "--duration", "0.01", "--out", "out")
        self.assertTrue(self.summary("out")["cells"][0]["checked_nothing"])
        self.said("stress", network, "--duration", "0.01", "--fail-if", "rate < 1", status=1)

    def test_threads_that_share_a_core_miss_cpu_time(self):
        cores = os.sched_getaffinity(0)
        self.addCleanup(os.sched_setaffinity, 0, cores)
        os.sched_setaffinity(0, {min(cores)})
        self.said("stress", "stress/all-to-all", "--nodes", "100", "--threads", "8", "--duration", "1", "--out", "out")
        cell = self.summary("out")["cells"][0]
        self.assertEqual(cell["missing_cpu_s"] > 0, Path("/proc/self/schedstat").exists())

    def test_refused_messages_are_not_lost(self):
        load = ("stress/drop-oldest", *LOAD[1:], "--threads", "1", "--set", "/runtime/mailbox/when_full=refuse")
        text = self.said("stress", *load, "--verbose", "--out", "out")
        refused = self.summary("out")["cells"][0]["mailboxes"]["refused"]
        self.assertGreater(refused, 0)
        self.assertRegex(text, f"sent again .* 0 {refused:,} .*no message lost: held")

    def steady(self, gap, *words, status=0, **options):
        load = {"load": {"type": "full_mailbox", "size": 1, "gap": gap} | options, "actors": 100}
        (self.folder / "steady.json").write_text(json.dumps(load))
        text = self.said("stress", "steady.json", *words, "--out", "out", "--force", status=status)
        return text, self.summary("out")["cells"][0]

    def test_latencies_of_a_steady_load_count_from_its_schedule(self):
        # All 500 messages are due at once. With 1 ms for each, the last ones cannot begin before 0.49 s.
        words = ("--nodes", "2", "--messages", "500", "--fail-if", "p99 > 0.4 s", "--verbose")
        small = ("--set=/runtime/mailbox/capacity=64", "--set=/runtime/mailbox/when_full=refuse")
        text, _ = self.steady("1 ns", *words, *small, receiver="single", work="1 ms", status=1)
        self.assertIn("corrected for coordinated omission", text)

    def test_each_offered_message_is_delivered_or_dropped(self):
        small = ("--set=/runtime/mailbox/capacity=64", "--set=/runtime/mailbox/when_full=drop_oldest", "--threads=1")
        for nodes, receiver, senders in ((200, "next", 200), (3000, "next", 3000), (200, "single", 199)):
            words = (*small, f"--nodes={nodes}", f"--messages={100 * senders}", "--fail-if", "dropped > 0")
            text, cell = self.steady("1 s", *words, size=100, receiver=receiver, work="2 us", status=1)
            dropped = cell["mailboxes"]["dropped"]
            self.assertEqual((cell["messages"] + dropped, cell["offered_a_second"]), (100 * senders, 100 * senders))
            self.assertIn(f"dropped is {dropped:,}", text)
            self.assertEqual("fell behind" in text, cell["messages_a_second"] < 90 * senders)
            self.assertNotIn("latencies grow", text)
        # One mailbox of 64 places drops most of the last load, and a dropped message was not handled.
        self.assertIn(f"handled {cell['messages_a_second'] / senders:.1f} % of the offered rate", text)

    def test_a_steady_load_achieves_no_more_than_it_offers(self):
        self.assertLessEqual(self.steady("1 s", "--duration", "0.01")[1]["messages_a_second"], 100)

    def test_a_steady_load_counts_no_timers_and_shows_what_it_offered(self):
        text, cell = self.steady("10 ms", "--messages", "2000")
        self.assertEqual((cell["messages"], cell["offered_a_second"]), (2000, 10000))
        self.assertLessEqual(cell["messages_a_second"], 10000)
        self.assertRegex(text, "offered achieved .* 10,000 ")
        self.assertEqual("fell behind" in text, cell["messages_a_second"] < 9000)
        self.assertIn("but the load fell behind.", self.steady("1 ns", "--messages", "2000")[0])

    def test_a_pattern_of_timers_shows_their_rate(self):
        text = self.said("stress", "stress/timers", "--nodes", "10", "--messages", "2000", "--fail-if", "rate < 1")
        self.assertRegex(text, "timers/s.* held for 2,000 timers")
        self.assertNotIn("messages/s", text)

    def test_the_chart_has_the_rate_of_the_table(self):
        for config in ("stress/questions", "stress/cancel-storm", self.network(miners=[{"count": 2000}])):
            self.said("stress", config, "--duration", "1", "--threads", "1", "--out", "out", "--force")
            cell = self.summary("out")["cells"][0]
            # The whole is a weighted mean of its parts, apart from the last one. A slow machine may have few parts.
            if len(rates := [part["messages_a_second"] for part in cell["course"]]) > 4:
                self.assertTrue(min(rates) / 2 <= cell["messages_a_second"] <= 2 * max(rates), (config, cell))
        self.assertAlmostEqual(cell["messages_a_second"] * cell["timed_s"], cell["timed_messages"], delta=1)

    def test_bounds_of_mailboxes_are_shown_only_if_they_were_set(self):
        words = ("stress", "stress/many-to-one", *LOAD[1:], "--fail-if", "max_queue_depth > 1e6")
        self.assertNotIn("capacity", self.said(*words))
        self.assertIn("capacity", self.said(*words, "--verbose"))
        self.assertIn("capacity", self.said(*words, "--set", "/runtime/mailbox/capacity=100000"))

    def test_a_rate_may_have_its_unit(self):
        for rate in ("1e15/s", "900000M", "900000000k/s", "1,000,000,000,000 messages per second"):
            self.assertIn("The test failed on", self.said("stress", *LOAD, "--fail-if", f"rate < {rate}", status=1))
        for condition in ("rate < 1,5/s", "rate < 5/h", "deepest > 5/s"):
            self.said("stress", *LOAD, "--fail-if", condition, status=2)

    def test_other_commands_name_the_one_for_a_stress_file(self):
        for command in ("run", "sweep"):
            self.assertRegex(self.said(command, "stress/burst", status=2), "is a stress file.*the command `stress`")

    def test_a_comparison_shows_dropped_messages(self):
        load = ("stress/drop-oldest", *LOAD[1:], "--threads", "1")
        self.said("stress", *load, "--set", "/runtime/mailbox/when_full=block", "--out", "a")
        self.said("stress", *load, "--out", "b")
        dropped = f"{self.summary('b')['cells'][0]['mailboxes']['dropped']:,}"
        self.assertIn(f" dropped 0 {dropped} ", self.said("diff", "a", "b", status=1))

    def test_the_deepest_queue_is_that_of_the_config(self):
        busy = {"protocol": {"message_time": "1 s"}}
        tree = busy | {"exchange": {"type": "tree", "aggregators": 2}}
        for sections in (busy, tree, {"runtime": {"delay_scale": 0.01}}):
            network = self.network(miners=[{"count": 40}], **sections)
            self.said("run", network, "--out", "run", "--force")
            self.said("stress", network, "--messages", "1", "--out", "out", "--force")
            deepest = self.summary("run")["waits"]["deepest_queue"]
            self.assertEqual(self.summary("out")["cells"][0]["deepest_queue"], deepest)

    def test_goodbyes_are_no_fault_of_the_engine(self):
        churn = [{"type": "exponential", "up": "1 min", "down": "10 s", "effect": "leave"}]
        network = self.network(faults={"churn": churn}, protocol={"deadline": "10 s", "notice_leave": True})
        self.assertNotIn("violated", self.said("stress", network, "--chaos", "1", "--messages", "50"))

    def test_miners_may_all_leave_before_the_first_plan(self):
        churn = [{"type": "lifetime", "mean": "5 s", "effect": "leave"}]
        network = self.network(faults={"churn": churn}, protocol={"deadline": "10 s"}, runtime={"delay_scale": 1e-9})
        said = self.said("stress", network, "--duration", "0.2")
        self.assertNotIn("violated", said)
        self.assertNotIn("held for 0 messages", said)

    def test_a_test_ends_although_all_miners_are_gone_for_good(self):
        for rounds, lifetime, buffer in ((100, "5 s", 2), (1, "2 s", 5)):
            network = self.network(
                rounds=rounds,
                task={"type": "synthetic", "shards": 6, "shard_time": "1 s"},
                miners=[{"count": 6}],
                faults={"churn": [{"type": "lifetime", "mean": lifetime}]},
                protocol={"mode": "asynchronous", "deadline": "3 s", "asynchronous": {"buffer": buffer}},
            )
            self.assertNotIn("violated", self.said("stress", network, "--chaos", "1", "--messages", "300"))

    def test_an_ignored_condition_to_stop_is_named(self):
        network = self.network(stop_when="round >= 1")
        self.assertIn("stop_when", self.said("stress", network, "--messages", "1"))

    def test_a_deadline_does_not_hide_the_queue(self):
        network = self.network(miners=[{"count": 40}], protocol={"deadline": 1e6})
        text = self.said("stress", network, "--messages", "1", "--fail-if", "deepest > 0", status=1)
        self.assertRegex(text, "deepest is [1-9]")

    def test_a_limit_on_a_queue_that_cannot_grow_gets_a_warning(self):
        network = self.network(exchange={"type": "tree", "aggregators": 2})
        words = ("stress", network, "--messages", "1")
        self.assertIn("/protocol/message_time", self.said(*words, "--fail-if", "deepest > 1"))
        self.assertNotIn("/protocol/message_time", self.said(*words))

    def test_rounds_that_lose_their_work_do_not_pass_for_fast_ones(self):
        task = {"type": "synthetic", "shards": 4, "shard_work": "10 Gflop"}
        for fast in (1, 3):
            miners = [{"count": fast, "speed": "100 Gflop/s"}, {"count": 4 - fast, "speed": "1 Gflop/s"}]
            network = self.network(task=task, miners=miners, protocol={"deadline": 5})
            self.assertEqual("lost most of their shards" in self.said("stress", network, "--messages", "1"), fast == 1)

    def test_ranges_that_lie_apart_are_not_within_the_spread(self):
        for name, rates in (("a", [63, 79, 99]), ("b", [25, 29, 45]), ("c", [60, 70, 80])):
            self.said("stress", *LOAD, "--out", name)
            summary = self.summary(name)
            summary["cells"][0]["repetitions"] = [{"messages_a_second": rate} for rate in rates]
            summary["cells"][0]["messages_a_second"] = rates[1]
            (self.folder / name / "summary.json").write_text(json.dumps(summary))
        self.assertIn("needs more repetitions", self.said("diff", "a", "b"))
        self.assertIn("within the spread", self.said("diff", "a", "c"))

    def test_two_tests_are_compared_by_their_spread(self):
        self.said("stress", *LOAD, "--repetitions", "3", "--out", "a")
        self.said("stress", *LOAD, "--repetitions", "3", "--out", "b")
        for rates, status, words in (([90, 100, 110], 0, "within the spread"), ([990, 1000, 1010], 1, "+900.0 %")):
            for name, measured in (("a", [99, 100, 101]), ("b", rates)):
                summary = self.summary(name)
                summary["cells"][0] |= {"messages_a_second": measured[1]}
                summary["cells"][0]["repetitions"] = [{"messages_a_second": rate} for rate in measured]
                (self.folder / name / "summary.json").write_text(json.dumps(summary))
            self.assertIn(words, self.said("diff", "a", "b", status=status))
            self.said("report", "a", "b", "--out", "comparison.html")
            self.assertIn(words, (self.folder / "comparison.html").read_text(encoding="utf-8"))
        self.said("run", self.network(), "--out", "run")
        for command in ("diff", "report"):
            self.assertIn("run: is no stress test", self.said(command, "a", "run", status=2))

    def test_an_interrupted_test_says_what_it_has_checked(self):
        words = [PROGRAM, "stress", "stress/many-to-one", "--nodes", "10", "--duration", "10 min", "--out", "out"]
        pipe = subprocess.PIPE
        with subprocess.Popen([*words, "--verbose"], cwd=self.folder, stdout=pipe, stderr=pipe, text=True) as test:
            self.assertIn("messages", test.stderr.readline())  # This is its progress.
            test.send_signal(signal.SIGINT)
            text = " ".join(test.communicate()[0].split())
        self.assertEqual(test.returncode, 130)
        self.assertRegex(text, "order: held.*not checked: lost messages.*The test was interrupted after .* of 10 min")
        self.assertNotIn("passed", text)

    def test_two_signals_at_once_are_one_interruption(self):
        words = [PROGRAM, "stress", "stress/timers", "--nodes", "2", "--duration", "10 min", "--out", "out"]
        pipe = subprocess.PIPE
        with subprocess.Popen(words, cwd=self.folder, stdout=pipe, stderr=pipe, text=True) as test:
            test.stderr.readline()  # This is its progress.
            for number in (signal.SIGSTOP, signal.SIGINT, signal.SIGTERM, signal.SIGCONT):
                test.send_signal(number)
            test.communicate()
        self.assertEqual((test.returncode, self.summary("out")["interrupted"]), (130, True))

    def test_the_duration_interrupts_a_round(self):
        network = self.network(runtime={"delay_scale": 1}, network={"link": {"latency": "1 h"}})
        text = self.said("stress", network, "--duration", "0.1", "--out", "out")
        self.assertRegex(text, "The time ran out.*Nothing was checked")
        self.assertEqual(self.summary("out")["unchecked"], ["the network on real threads"])


if __name__ == "__main__":
    unittest.main()
