# SPDX-License-Identifier: Apache-2.0
"""Large networks: sparse draws and books, the bound on memory, and what a slow run says."""

import json
import os
import pty
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from stored_run import run_tables

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "bench"))
from growth_bench import measure, memory_bound
from growth_designs import design, merged

PROGRAM = sys.argv.pop(1)


def with_clients(miners: list, rounds: int, **training) -> dict:
    count = sum(group.get("count", 1) for group in miners)
    task = {"training": {"client_draw": "sparse", **training}, "data": {"n_samples": 5 * count}}
    return merged(design("learn-100-clients", count), {"miners": miners, "rounds": rounds, "task": task})


def drawn_by_round(config: dict) -> list[tuple[int, ...]]:
    rounds = [[] for _ in range(config["rounds"])]
    for row in run_tables(PROGRAM, config)["history"]:
        rounds[int(row["round"]) - 1].append(int(row["miner"]))
    return [tuple(sorted(miners)) for miners in rounds]


class SparseDraws(unittest.TestCase):
    ROUNDS = 2000
    STAKES = (1, 2, 3, 10)

    def expect_shares(self, expected: dict, **training) -> None:
        miners = [{"stake": stake} for stake in self.STAKES]
        drawn = Counter(drawn_by_round(with_clients(miners, self.ROUNDS, clients_per_round=2, **training)))
        self.assertLessEqual(set(drawn), set(expected))
        for clients, share in expected.items():
            deviation = (self.ROUNDS * share * (1 - share)) ** 0.5
            self.assertAlmostEqual(drawn[clients], self.ROUNDS * share, delta=4 * deviation + 1, msg=clients)

    def test_all_pairs_are_equally_likely(self):
        self.expect_shares({(a, b): 1 / 6 for b in range(4) for a in range(b)})

    def test_clients_are_drawn_one_after_another_by_stake(self):
        def in_order(a, b):
            return self.STAKES[a] / 16 * self.STAKES[b] / (16 - self.STAKES[a])

        pairs = {(a, b): in_order(a, b) + in_order(b, a) for b in range(4) for a in range(b)}
        self.expect_shares(pairs, client_sampling="stake")

    def test_poisson_draws_each_miner_independently(self):
        shares = {(): 1.0}
        for miner, rate in enumerate((1 / 6, 2 / 6, 3 / 6, 1)):  # The largest stake cannot have a rate above 1.
            shares = {
                clients + taken: share * (rate if taken else 1 - rate)
                for clients, share in shares.items()
                for taken in ((), (miner,))
            }
        self.expect_shares({key: share for key, share in shares.items() if share > 0}, client_sampling="poisson")

    def test_a_miner_that_has_left_is_not_drawn_until_it_is_back(self):
        miners = [{"name": "away", "count": 3}, {"name": "here", "count": 3}]
        config = with_clients(miners, 60, clients_per_round=2)
        absence = {"type": "window", "from": "0.5 s", "until": "1.5 s", "effect": "leave", "groups": ["away"]}
        config |= {"faults": {"churn": [absence]}, "protocol": {"deadline": 0.1}}
        history = run_tables(PROGRAM, config)["history"]
        sent = [float(row["sent_s"]) for row in history if int(row["miner"]) < 3]
        self.assertEqual({(time_s > 0.5) + (time_s >= 1.5) for time_s in sent}, {0, 2})

    def test_it_needs_clients(self):
        config = with_clients([{"count": 10}], 1)
        del config["task"]["training"]["clients_per_round"]
        self.assertIn("/task/training/client_draw: has no effect", measure(PROGRAM, config).text)


class FewWorkers(unittest.TestCase):
    def test_each_round_divides_its_emission_among_its_clients(self):
        for validators in ({}, {"validators": [{"count": 2}], "consensus": "quorum"}):
            config = with_clients([{"count": 1100}], 40, clients_per_round=50) | validators
            tables = run_tables(PROGRAM, config)
            shards, pay = Counter(), Counter()
            for row in tables["history"]:
                shards[row["round"]] += int(row["shards"])
            for row in tables["history"]:
                pay[int(row["miner"])] += 1e9 * int(row["shards"]) / shards[row["round"]]
            for miner, row in enumerate(tables["miners"]):
                self.assertAlmostEqual(float(row["reward"]), pay[miner], delta=40)


class KeptPlans(unittest.TestCase):
    """Each of ten equal miners needs about a second for its nine shards."""

    def history(self, share: float | None, away: int, until: float) -> list[tuple[float, int, int]]:
        absence = {"type": "window", "from": 0, "until": until, "effect": "leave", "groups": ["away"]}
        groups = [{"name": "away", "count": away, "speed": 9}, {"name": "here", "count": 10 - away, "speed": 9}]
        config = {
            "seed": 1,
            "rounds": 60,
            "task": {"type": "synthetic", "shards_per_miner": 9, "shard_work": 1},
            "miners": [group for group in groups if group["count"]],
            "allocation": "webster",
            "protocol": {"mode": "asynchronous", "deadline": 2, "asynchronous": {}},
            "faults": {"churn": [absence | ({"from": 0.5} if away == 10 else {})]},
        }
        if share is not None:
            config["protocol"]["asynchronous"]["reallocate_after"] = share
        rows = run_tables(PROGRAM, config)["history"]
        return sorted((float(row["sent_s"]), int(row["miner"]), int(row["shards"])) for row in rows)

    def test_a_miner_that_comes_back_waits_for_the_share(self):
        at_once, kept = self.history(None, 1, 0.5), self.history(0.5, 1, 0.5)
        self.assertEqual(self.history(0, 1, 0.5), at_once)
        self.assertEqual([shards for _, _, shards in at_once].count(10), 9)
        self.assertIn((0.5, 0, 9), at_once)
        # Five of the nine begin again on the old plan, and the absent one begins with the last of them.
        on_old_plan = [sent for sent, _, shards in kept if shards == 10]
        self.assertEqual(len(on_old_plan), 9 + 5)
        self.assertEqual(next(sent for sent, miner, _ in kept if miner == 0), on_old_plan[-1])

    def test_the_run_goes_on_after_all_have_left(self):
        self.assertEqual(self.history(1, 10, 30)[10:20], [(30, miner, 9) for miner in range(10)])

    def test_quotas_cover_all_rounds_of_a_plan(self):
        for name in ("async-speed-kept", "async-reputation-kept"):
            config = merged(design(name, 200), {"rounds": 500, "protocol": {"asynchronous": {"buffer": 1}}})
            tables = run_tables(PROGRAM, config, ())
            shards = sum(float(row["shards"]) for row in tables["rounds"])
            self.assertAlmostEqual(sum(float(row["quota"]) for row in tables["miners"]), shards, delta=1e-6)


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
            ("learn-dense-clients", 100_000, 'add "client_draw": "sparse"'),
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
