# SPDX-License-Identifier: Apache-2.0
"""Large networks: the bound on memory, the default of delta, and what a slow run says."""

import json
import os
import pty
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from growth_bench import measure, memory_bound
from growth_designs import design, merged

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

PROGRAM = sys.argv.pop(1)


def with_optimizers(miners: int) -> dict:
    data = {"type": "make_blobs", "n_samples": 2 * miners, "n_features": 30, "centers": 3}
    training = {"type": "federated_averaging", "local_optimizer": "adam", "keep_optimizer_state": True}
    task = {"type": "learning", "data": data, "placement": "iid", "training": training}
    return {"seed": 1, "rounds": 2, "task": task, "miners": [{"count": miners}]}


def attacked_optimizers(miners: int) -> dict:
    return with_optimizers(miners) | {"miners": [{"count": miners}, {"behavior": "sign_flip"}]}


# The copies of the first task need only entries in lists, and those of the second mostly their updates.
TASKS_WITH_CHUNKS = (
    {"type": "synthetic", "shards": 20000},
    {
        "type": "learning",
        "data": {"type": "make_blobs", "n_samples": 2000, "n_features": 200},
        "placement": {"type": "coordinator", "shards": 1000},
    },
)


def with_many_copies(task: dict, quorum: int) -> dict:
    protocol = {"dispatch": {"chunk": 1}, "verification": {"type": "adaptive", "quorum": quorum, "copies": 60}}
    return {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 64}], "protocol": protocol}


class Memory(unittest.TestCase):
    def test_validators_have_no_bonds_for_each_other(self):
        config = design("yuma", 50) | {"rounds": 2}
        few, many = (config | {"validators": [{"count": count}]} for count in (10, 5000))
        costs = [measure(PROGRAM, each, "--set", "/runtime/memory_limit=60 MB") for each in (few, many)]
        self.assertEqual([cost.status for cost in costs], [0, 0])
        self.assertLess(costs[1].peak_bytes - costs[0].peak_bytes, 60e6)

    def test_the_timers_of_a_long_deadline_count(self):
        config = design("async-buffer-100", 100) | {"rounds": 10**5, "stop_when": "participants > 0"}
        for deadline, status in (("20 s", 0), ("10 h", 2)):
            flags = ["--set", f"/protocol/deadline={deadline}", "--set", "/runtime/memory_limit=200 MB"]
            cost = measure(PROGRAM, config, *flags)
            self.assertEqual((cost.status, "keeps a timer" in cost.text), (status, status == 2), cost.text)

    def test_many_transfers_to_each_miner_keep_the_limit(self):
        for name in ("dispatch-per-core", "dispatch-prefetch"):
            cost = measure(PROGRAM, design(name, 3000) | {"rounds": 1, "runtime": {"memory_limit": "100 MB"}})
            self.assertEqual(cost.status, 0, cost.text)
            self.assertLess(cost.peak_bytes, 100e6, name)

    def test_the_bound_counts_chunks_and_their_copies(self):
        few, many = ({"rounds": 1, "task": {"shards_per_miner": shards}} for shards in (1, 100))
        plain, chunks, copies = (
            memory_bound(PROGRAM, merged(design(name, 100), change))
            for name, change in (("dispatch", few), ("dispatch", many), ("dispatch-majority", many))
        )
        self.assertGreater(chunks, plain + 3e6)
        self.assertGreater(copies, chunks + 3e6)

    def test_a_run_that_fits_is_not_refused_for_its_bound(self):
        config = attacked_optimizers(1000) | {"rounds": 1}
        limit = round(0.7 * memory_bound(PROGRAM, config))
        cost = measure(PROGRAM, config, "--set", f"/runtime/memory_limit={limit}")
        self.assertEqual((cost.status, cost.text), (0, ""))

    def test_a_run_that_exceeds_its_limit_stops_and_can_be_resumed(self):
        with tempfile.TemporaryDirectory() as scratch:

            def run(out, *flags):
                words = [PROGRAM, "run", Path(scratch, "network.json"), "--out", Path(scratch, out), "--quiet"]
                done = subprocess.run([*words, "--threads", "1", *flags], capture_output=True, text=True, check=False)
                return done, json.loads(Path(scratch, out, "summary.json").read_text())

            config = attacked_optimizers(2000)
            Path(scratch, "network.json").write_text(json.dumps(config))
            usual = re.search(r"about (\S+) GB", measure(PROGRAM, config, "--set", "/runtime/memory_limit=1").text)
            done, stopped = run("out", "--set", f"/runtime/memory_limit={1.01e9 * float(usual[1]):.0f}")
            self.assertEqual((done.returncode, stopped["interrupted"]), (1, True), done.stderr)
            self.assertRegex(" ".join(done.stderr.split()), r"took more than .*/runtime/memory_limit.*--resume")
            self.assertGreater(stopped["rounds"], 0)
            (done, resumed), (_, whole) = run("out", "--resume"), run("whole")
            self.assertEqual((done.returncode, resumed["attack"]), (0, whole["attack"]), done.stderr)

    def test_copies_that_cannot_fit_are_not_allocated(self):
        for task in TASKS_WITH_CHUNKS:
            cost = measure(PROGRAM, with_many_copies(task, 60), "--set", "/runtime/memory_limit=60 MB")
            self.assertEqual(cost.status, 2, cost.text)
            self.assertIn("would take more", cost.text)
            self.assertLess(cost.peak_bytes, 60e6)

    def test_copies_that_fit_are_not_refused(self):
        for task in TASKS_WITH_CHUNKS:
            config = with_many_copies(task, 12)
            limit = measure(PROGRAM, config).peak_bytes
            self.assertLess(limit, memory_bound(PROGRAM, config))
            cost = measure(PROGRAM, config, "--set", f"/runtime/memory_limit={limit}")
            self.assertEqual((cost.status, cost.text), (0, ""))

    def test_a_sweep_announces_no_less_than_a_run_takes(self):
        many_cores = {"task": {"shards_per_miner": 64}, "protocol": {"dispatch": {"per_core": True, "prefetch": 3}}}
        config = merged(design("dispatch", 1), many_cores) | {"rounds": 1, "miners": [{"count": 500, "cores": 16}]}
        shown = on_terminal("sweep", config, "memory")
        announced = re.search(r"at most ([\d.]+) MB of memory", shown)
        self.assertGreater(1e6 * float(announced[1]), measure(PROGRAM, config).peak_bytes)

    def test_the_bound_grows_at_least_as_fast_as_the_peak(self):
        names = "uplinks graph-shared ring-regions async-churn async-uplinks dispatch-uplinks reassign-uplinks"
        for name in names.split():
            with self.subTest(name):
                small, large = design(name, 1000), design(name, 20_000)
                costs = [measure(PROGRAM, config | {"rounds": config["rounds"] * 2 // 5}) for config in (small, large)]
                self.assertEqual([cost.status for cost in costs], [0, 0])
                allowed = memory_bound(PROGRAM, large) - memory_bound(PROGRAM, small)
                self.assertLessEqual(costs[1].peak_bytes - costs[0].peak_bytes, allowed)

    @slow
    def test_the_bound_covers_checkpoints_and_the_runs_for_comparison(self):
        def asynchronous(miners):
            data = {"type": "make_blobs", "n_samples": 12 * miners, "n_features": 2, "centers": 3}
            return {
                "seed": 1,
                "rounds": 6,
                "task": {"type": "learning", "data": data, "placement": "coordinator"},
                "miners": [{"count": miners, "behavior": "inner_product"}],
                "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": miners * 5 // 8}},
            }

        def split(miners):
            data = {"type": "make_blobs", "n_samples": 10 * miners, "n_features": 100}
            task = {"type": "learning", "data": data, "placement": "coordinator"}
            config = {"seed": 1, "rounds": 1, "task": task, "report": {"split_pairs": 2}}
            return config | {"miners": [{"count": miners // 2, "identities": 2}]}

        for network in (asynchronous, with_optimizers, attacked_optimizers, split):
            with self.subTest(network.__name__):
                small, large = network(1000), network(8000)
                costs = [measure(PROGRAM, config) for config in (small, large)]
                self.assertEqual([cost.status for cost in costs], [0, 0])
                allowed = memory_bound(PROGRAM, large) - memory_bound(PROGRAM, small)
                self.assertLessEqual(costs[1].peak_bytes - costs[0].peak_bytes, allowed)


def on_terminal(command: str, config: dict, until: str) -> str:
    """Returns what the program has shown up to these words, and presses Ctrl-C."""
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "network.json").write_text(json.dumps(config))
        sweep = {"base": "network.json", "axes": [{"pointer": "/rounds", "values": [2, 3]}], "metrics": ["round_s"]}
        Path(scratch, "sweep.json").write_text(json.dumps(sweep))
        file = Path(scratch, "sweep.json" if command == "sweep" else "network.json")
        ours, theirs = pty.openpty()
        words = [PROGRAM, command, file, "--out", Path(scratch, "out"), "--threads", "1"]
        with subprocess.Popen(words, stdout=theirs, stderr=theirs, env=os.environ | {"TERM": "xterm"}) as child:
            os.close(theirs)
            shown = ""
            try:
                while until not in shown:
                    shown += os.read(ours, 4096).decode(errors="replace")
            except OSError as error:
                raise AssertionError(shown) from error
            finally:
                child.send_signal(signal.SIGINT)
                child.wait()
                os.close(ours)
    return " ".join(shown.split())


class SlowRuns(unittest.TestCase):
    ENDLESS_ROUND = design("ring-loss", 100_000)

    def test_the_status_line_moves_within_a_round(self):
        shown = on_terminal("run", self.ENDLESS_ROUND, "2 s so far")
        self.assertIn("note: /faults: each piece of the ring is followed by itself", shown)
        self.assertIn("s so far, starting, and running the first round", shown)

    def test_a_sweep_promises_no_time_before_it_has_measured_one(self):
        shown = on_terminal("sweep", self.ENDLESS_ROUND, "s so far")
        self.assertIn("note: /faults: each piece of the ring is followed by itself", shown)
        self.assertNotRegex(shown, r"about [\d.]+ m?s|left")

    def test_a_slow_part_is_named_with_its_remedy(self):
        for name, miners, words in (
            ("ring-churn", 10_000, "/faults/churn: the ring starts again"),
            ("graph-shared-sites", 50_000, 'use "split_duplex"'),
            ("learn-krum", 7000, "/aggregation: it compares all pairs"),
            ("async-scores", 10_000, "/task/evaluation/every: few miners work"),
            ("async-reputation", 100_000, "/protocol/reputation: it changes the allocation"),
            ("async-leave", 100_000, "/protocol/asynchronous/reallocate_after"),
            ("async-yuma", 100_000, "/consensus: each validator"),
        ):
            with self.subTest(name):
                self.assertIn(words, on_terminal("run", design(name, miners), words))

    def test_a_slow_baseline_is_named(self):
        config = design("learn-krum", 7000) | {"aggregation": "mean", "exchange": "all_reduce", "report": {}}
        config["miners"] = [{"count": 6999}, {"behavior": "sign_flip"}]
        words = "/report/attack_baselines: the comparison"
        self.assertIn(words, on_terminal("run", config, words))

    def test_pairs_count_if_fewer_updates_than_the_limit_may_arrive(self):
        config = design("learn-krum", 20_001) | {"protocol": {"deadline": 1}}
        self.assertGreater(memory_bound(PROGRAM, config), 8 * 20_000**2)
        self.assertIn("it compares all pairs", measure(PROGRAM, config).text)

    def test_a_large_run_without_a_slow_part_has_no_note(self):
        config = design("learn-100-clients", 2000) | {"rounds": 10**6, "stop_when": "participants > 0"}
        self.assertEqual(measure(PROGRAM, config)[2:], (0, ""))


class Privacy(unittest.TestCase):
    def test_the_default_of_delta_is_refused_only_with_noise(self):
        config = design("learn-secure", 100_000)
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "network.json").write_text(json.dumps(config))
            for noise, is_refused in (("null", False), ("1", True)):
                words = [PROGRAM, "run", Path(scratch, "network.json"), "--out", Path(scratch, "out")]
                words += ["--set", f"/privacy/noise_multiplier={noise}", "--set", "/runtime/memory_limit=1 kB"]
                said = subprocess.run(words, capture_output=True, text=True, check=False).stderr
                self.assertIn("/privacy/delta" if is_refused else "would need about", said)


if __name__ == "__main__":
    unittest.main()
