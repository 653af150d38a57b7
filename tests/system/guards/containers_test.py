# SPDX-License-Identifier: Apache-2.0
"""Studies on imitated servers keep to their limits of threads and memory, and give the results of a single core."""

import sys
from pathlib import Path
import itertools
import json
import os
import resource

from program import ProgramTest, main

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

MB = 10**6
NETWORK = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "synthetic", "shards": 2000, "shard_work": "1 Gflop", "result_size": "1 MB"},
    "miners": [{"count": 100, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}},
}
SERVERS = "/network/hub/servers"
SWEEP = {"base": "network.json", "repetitions": 8, "metrics": ["round_s"]}
RUN = ("run", "quickstart")
WALL = ("stress", "quickstart", "--duration", "0.2")


class Containers(ProgramTest):
    def setUp(self):
        super().setUp()
        self.write("sweep.json", SWEEP | {"axes": [{"pointer": SERVERS, "values": [1, 2, 3, 4]}]})
        self.write_network(100)

    def write_network(self, miners, **runtime):
        task, group = NETWORK["task"] | {"shards": max(2000, miners)}, NETWORK["miners"][0] | {"count": miners}
        self.write("network.json", NETWORK | {"task": task, "miners": [group], "runtime": runtime})
        self.studies = (
            ("scale", "network.json", "--nodes", f"10,30,{miners}", "--repetitions", "2"),
            ("sweep", "sweep.json"),
            ("plan", "network.json", "--least", f"{SERVERS}=1,16", "--require", "bytes > 0", "--seeds", "16"),
        )

    def on_server(self, cores, *words, status=0, ulimit=None, most_bytes=1000 * MB, **imitated):
        """Sets `self.threads` and `self.bytes` to the peaks. glibc allows eight heaps for each core."""
        peaks = self.folder / self.write("peaks", "0 0")
        imitated |= {"cores": cores, "peaks": peaks, "root": self.folder}
        variables = {f"IMITATED_{name.upper()}": str(value) for name, value in imitated.items()}
        variables |= {"LD_PRELOAD": os.environ["STAKEMINE_IMITATIONS"], "GLIBC_TUNABLES": ""}
        variables |= {"MALLOC_ARENA_MAX": str(8 * cores)} if ulimit is None else {}
        limit = ulimit and (lambda: resource.setrlimit(ulimit, (most_bytes,) * 2))
        start = () if "--resume" in words else ("--force",)
        done = self.call(*words, *start, "--out", words[0], status=status, env=os.environ | variables, preexec_fn=limit)
        self.threads, kibibytes = map(int, peaks.read_text().split())
        self.bytes = 1024 * kibibytes
        return done

    def results(self, cores, *words, **limits):
        self.on_server(cores, *words, **limits)
        files = sorted((self.folder / words[0]).glob("*.csv"))
        return {file.name: file.read_text() for file in files if not file.name.startswith("times")}

    def assert_threads_follow(self, words, threads):
        """On a busy machine, oneTBB now and then starts more workers than its limit, so a command has three tries."""
        allowed = range(1, 2 * threads + 9)
        for _ in range(3):
            self.on_server(64, *words, "--threads", str(threads))
            if self.threads in allowed:
                break
        self.assertIn(self.threads, allowed)

    def test_threads_follow_the_option(self):
        for words, threads in itertools.product((*self.studies, RUN, WALL), (1, 2, 16)):
            with self.subTest(words[0], threads=threads):
                self.assert_threads_follow(words, threads)

    def test_threads_of_a_sweep_on_the_wall_clock_follow_the_option(self):
        task = {"type": "synthetic", "shards": 4, "shard_time": "100 ms"}
        self.write("network.json", {"rounds": 2, "task": task, "miners": [{"count": 4}], "runtime": {"clock": "wall"}})
        for threads in (5, 16):
            with self.subTest(threads):
                self.assert_threads_follow(self.studies[1], threads)

    def test_a_sweep_on_the_wall_clock_ends_if_few_stacks_fit(self):
        self.write_network(100, clock="wall")
        for megabytes in (26, 30, 36, 40):
            with self.subTest(megabytes):
                limit = {"ulimit": resource.RLIMIT_DATA, "most_bytes": megabytes * 2**20}
                done = self.on_server(2, *self.studies[1], "--set=/repetitions=1", status=None, **limit)
                self.assertIn(done.returncode, (0, 1, 2), done.stderr)

    @slow
    def test_new_seeds_get_the_memory_of_the_first_runs(self):
        self.write_network(300_000)
        axis = {"pointer": "/allocation/type", "values": ["dhondt", "largest_remainder"]}
        self.write("sweep.json", SWEEP | {"repetitions": 2, "axes": [axis]})
        done = self.on_server(2, *self.studies[1], ulimit=resource.RLIMIT_DATA, most_bytes=300 * MB)
        self.assertIn("confirmed on 2 new seeds", done.stdout.lower())
        self.assertNotIn("memory", done.stdout)

    @slow
    def test_work_goes_on_with_fewer_threads(self):
        limits = ({"threads": 6}, {"threads": 32}, {"ulimit": resource.RLIMIT_AS}, {"ulimit": resource.RLIMIT_DATA})
        for words in (*self.studies, RUN):
            expected = self.results(1, *words)
            for cores, limit in itertools.product((16, 64), limits):
                with self.subTest(words[0], cores=cores, **limit):
                    self.assertEqual(self.results(cores, *words, **limit), expected)

    def test_a_result_names_the_threads_that_it_had(self):
        game = {"deviations": [{"name": "idle", "group": "all", "set": {"/behavior": "free_rider"}}], "pairs": 64}
        game |= {"repairs": [], "coalitions": False, "dynamics": False}
        task = {"type": "synthetic", "shards": 4}
        self.write("game.json", {"rounds": 2, "task": task, "miners": [{"name": "all", "count": 4}], "game": game})
        for words, (limit, used) in itertools.product((RUN, ("incentives", "game.json")), ((6, 1), (64, 8))):
            with self.subTest(words[0], limit=limit):
                done = self.on_server(16, *words, "--threads", "8", threads=limit)
                self.assertRegex(done.stdout + done.stderr, rf"\son\s{used}\sthread")
                self.assertEqual(json.loads((self.folder / words[0] / "manifest.json").read_text())["threads"], used)

    def test_a_soft_limit_of_memory_gives_one_warning_and_the_same_results(self):
        (self.folder / "sys/fs/cgroup").mkdir(parents=True)
        self.write_network(50_000)
        for words in (("run", "network.json"), (*self.studies[1], "--set=/repetitions=1")):
            with self.subTest(words[0]):
                outcomes = []
                for high, warnings in (("max", 0), (2000 * MB, 0), (20 * MB, 1)):
                    self.write("sys/fs/cgroup/memory.high", str(high))
                    done = self.on_server(2, *words)
                    self.assertEqual(done.stderr.count("warning: memory.high"), warnings)
                    outcomes.append((self.folder / words[0] / "findings.json").read_text())
                self.assertEqual(outcomes, outcomes[:1] * 3)

    def test_work_that_cannot_go_on_names_the_option(self):
        for words, threads in (*((words, 1) for words in self.studies), (WALL, 1), (WALL, 32)):
            with self.subTest(words[0], threads=threads):
                done = self.on_server(64, *words, "--threads", "64", threads=threads, status=1)
                self.assertIn("lower --threads", done.stderr.splitlines()[-1])

    def test_a_second_failure_does_not_repeat_the_line(self):
        done = self.on_server(64, *WALL, "--threads", "64", threads=1, late="yes", status=1)
        self.assertEqual(done.stderr.count("lower --threads"), 1, done.stderr)

    def test_a_study_that_loses_its_threads_can_be_resumed(self):
        self.write_network(5000)
        words = (*self.studies[0], "--no-advice")
        expected = self.results(1, *words)
        for starts in range(36, 46, 2):
            with self.subTest(starts):
                done = self.on_server(16, *words, starts=starts, status=None)
                self.assertIn((done.returncode, done.stderr.count("lower --threads")), ((0, 0), (1, 1)), done.stderr)
                self.assertEqual(self.results(16, *words, "--resume", "--threads", "1"), expected)

    @slow
    def test_the_peak_stays_within_the_limit(self):
        (self.folder / "sys/fs/cgroup").mkdir(parents=True)
        self.on_server(1, *self.studies[0])
        fixed_bytes, expected = self.bytes, {}
        for cores, given, found in ((1, 60 * MB, "max"), (16, 60 * MB, "max"), (64, None, 75 * MB)):
            self.write_network(15_000, **({"memory_limit": given} if given else {}))
            self.write("sys/fs/cgroup/memory.max", str(found))
            for words in self.studies:
                with self.subTest(words[0], cores=cores):
                    results = self.results(cores, *words)
                    self.assertLess(self.bytes, fixed_bytes + 60 * MB)
                    self.assertEqual(results, expected.setdefault(words, results))

    def test_resuming_accepts_other_threads_and_another_limit(self):
        for words in self.studies:
            with self.subTest(words[0]):
                self.write_network(100, memory_limit="1 GB")
                self.on_server(2, *words, "--threads", "2")
                journal = self.folder / words[0] / "trials.journal"
                runs = journal.read_text()
                for runtime in ({"memory_limit": "2 GB"}, {}):
                    self.write_network(100, **runtime)
                    self.on_server(2, *words, "--resume", "--threads", "1")
                    self.assertTrue(journal.read_text().startswith(runs))
                    self.call("report", words[0], status=0)

    def test_compared_threads_belong_to_the_study(self):
        self.on_server(2, *self.studies[0], "--threads", "1,2")
        done = self.on_server(2, *self.studies[0], "--resume", "--threads", "1", status=2)
        self.assertIn("another study", done.stderr)

    def test_a_plan_names_a_lack_of_memory_and_tries_again(self):
        axis = {"pointer": "/miners/0/count", "values": [100, 50_000]}
        self.write("goal.json", SWEEP | {"repetitions": 1, "axes": [axis], "least": "round_s"})
        expected = self.results(1, "plan", "goal.json")
        self.write_network(100, memory_limit="9 MB")
        self.assertRegex(self.on_server(16, "plan", "goal.json").stderr, "lack memory.*--resume.*would need")
        self.assertIn("/lacks_memory", (self.folder / "plan/trials.journal").read_text())
        self.write_network(100)
        self.assertEqual(self.results(16, "plan", "goal.json", "--resume"), expected)

    def test_further_rounds_of_a_large_run_reuse_their_pages(self):
        def faults(rounds):
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt
            self.on_server(4, "run", "network.json", "--rounds", str(rounds))
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt - before

        self.write_network(200_000)
        self.assertLess(faults(12), 1.5 * faults(2))


if __name__ == "__main__":
    main()
