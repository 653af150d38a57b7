# SPDX-License-Identifier: Apache-2.0
"""Runs the program under Open MPI's mpirun. Usage: ranks_test.py STAKEMINE ALLREDUCE_CONTROL [TEST…]"""
import itertools
import json
import os
import random
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all, slow, some_of  # noqa: E402
from open_mpi import ranks_named_as_dead, session_variables, with_second_rank  # noqa: E402

PROGRAM, CONTROL = sys.argv[1:3]
CONFIGS = Path(__file__).resolve().parents[3] / "configs"
TRANSPORTS = {"shared memory": ["--mca", "btl", "self,vader"],
              "TCP": ["--mca", "btl", "self,tcp", "--mca", "btl_tcp_if_include", "lo"]}
DIGITS = json.loads((CONFIGS / "federated-digits.json").read_text())["task"]["data"] | {"path": str(CONFIGS / "data/digits.csv")}
# Miners remember an optimiser, what compression has left out, and a model of their own.
WITH_STATE = {
    "rounds": 60, "miners": [{"count": 21}],
    "task": {"type": "learning", "data": DIGITS, "placement": "iid",
             "training": {"type": "federated_averaging", "local_steps": 4, "batch_size": 16, "local_optimizer": "adamw", "learning_rate": 0.01}},
    "exchange": {"type": "hub", "fragments": 2, "compression": [{"type": "top_k", "share": 0.1}], "error_feedback": 1},
}


def mpirun(ranks, transport="shared memory"):
    as_root = ["--allow-run-as-root"] if os.geteuid() == 0 else []
    return ["mpirun", *as_root, "--oversubscribe", "--bind-to", "none", "--mca", "pml", "ob1", *TRANSPORTS[transport], "-n", str(ranks)]


def is_valid(*arguments):
    return subprocess.run([PROGRAM, "validate", *arguments], capture_output=True).returncode == 0


def shipped_networks(pattern):
    """The configs of networks whose data are on this machine."""
    return [file for file in sorted(CONFIGS.glob(pattern))
            if '"miners":' in file.read_text() and '"axes":' not in file.read_text() and is_valid(file)]


def process_of(rank, launcher):
    for child in Path(f"/proc/{launcher.pid}/task/{launcher.pid}/children").read_text().split():
        if f"OMPI_COMM_WORLD_RANK={rank}".encode() in Path(f"/proc/{child}/environ").read_bytes().split(b"\0"):
            return int(child)
    raise ProcessLookupError(rank)


class RanksTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.out = self.folder / "run"
        sessions = tempfile.mkdtemp()
        os.environ.update(session_variables(sessions))
        self.addCleanup(shutil.rmtree, sessions, ignore_errors=True)

    def write(self, config):
        (self.folder / "config.json").write_text(json.dumps({"seed": 1, "rounds": 3} | config))
        return self.folder / "config.json"

    def start(self, launcher, config, *options, delays=""):
        process = subprocess.Popen([*launcher, PROGRAM, "run", config, "--out", self.out, *map(str, options)], text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=os.environ | {"STAKEMINE_RANK_DELAYS": str(delays)})
        self.addCleanup(process.terminate)
        return process

    def result(self, *arguments, **named):
        """Runs to the end. Returns what the run has written, without real times, and removes it."""
        process = self.start(*arguments, "--json", **named)
        printed, errors = process.communicate()
        self.assertEqual(process.returncode, 0, errors)
        summary = json.loads(printed)  # fails if several ranks print
        del summary["wall_time_s"]
        files = {file.name: file.read_text() for file in self.out.iterdir() if file.suffix == ".csv" or file.name == "model.json"}
        shutil.rmtree(self.out)
        return files | summary

    def assert_same(self, found, expected):
        self.assertEqual([name for name in found | expected if found.get(name) != expected.get(name)], [])

    def compare(self, config, ways, rounds=3):
        shorter = ["--rounds", rounds] if is_valid(config, "--set", f"/rounds={rounds}") else []  # Some name later rounds.
        expected = self.result([], config, *shorter)
        for ranks, threads, transport, delays in ways:
            with self.subTest(config=config.name, ranks=ranks, threads=threads, transport=transport, delays=delays):
                self.assert_same(self.result(mpirun(ranks, transport), config, *shorter, "--threads", threads, delays=delays), expected)

    def signal_during_run(self, rank, number, *options, ranks=3, after_s=0):
        """Sends the signal after the second checkpoint. Returns the exit status, our lines, and those that name a killed rank."""
        launcher = self.start(mpirun(ranks), self.write(WITH_STATE), "--quiet", "--checkpoint-every", 0, *options, delays=1)
        while not (self.folder / "run.checkpoints/run-1.checkpoint").exists():
            self.assertIsNone(launcher.poll())
            time.sleep(0.002)
        time.sleep(after_s)
        os.kill(process_of(rank, launcher), number)
        lines = launcher.communicate()[1].splitlines()
        return launcher.returncode, [line for line in lines if line.startswith(("stakemine", "Interrupted")) or "noticed that" in line]

    def kill_and_resume(self, times):
        rounds = ("--rounds", few_or_all(400, 1000))
        expected = self.result([], self.write(WITH_STATE), *rounds)
        draw = random.Random(1)
        for _ in range(times):
            before, after = draw.choice([pair for pair in itertools.permutations([1, 2, 3, 4], 2) if pair[0] > 1])
            rank = draw.randrange(before)
            status, lines = self.signal_during_run(rank, signal.SIGKILL, *rounds, ranks=before, after_s=draw.uniform(0, 0.2))
            self.assertNotEqual(status, 0)
            self.assertEqual(ranks_named_as_dead("\n".join(lines)), [rank], lines)
            self.assert_same(self.result(mpirun(after), self.write(WITH_STATE), *rounds, "--resume"), expected)


class EqualResults(RanksTest):
    def test_shipped_configs(self):
        ways = itertools.cycle(itertools.product([2, 3, 4], [1, 2], TRANSPORTS, [1]))
        for config in some_of(shipped_networks("*.json"), 7):
            self.compare(config, [next(ways)])

    def test_a_slow_launcher_passes_on_the_whole_summary(self):
        launcher = self.start(mpirun(2), CONFIGS / "quickstart.json", "--rounds", 3, "--json")
        while launcher.poll() is None and not self.out.exists():
            time.sleep(0.004)
            launcher.send_signal(signal.SIGSTOP)
            time.sleep(0.05)
            launcher.send_signal(signal.SIGCONT)
        self.assertEqual(json.loads(launcher.communicate()[0])["rounds"], 3)

    def test_features_that_read_rows_or_state_of_other_ranks(self):
        data = {"type": "make_classification", "n_samples": 6000}
        plain = {"task": WITH_STATE["task"] | {"data": data}, "miners": [{"count": 21}]}
        for features in some_of([
            {"exchange": {"type": "gossip", "size": 3}},
            {"faults": {"loss": {"rate": 0.3}}, "protocol": {"deadline": "1 s"}},
            {"validators": [{"count": 4}], "consensus": "yuma", "incentives": {"reward": "consensus"}},
            {"validators": [{"count": 4, "sample": 9, "behavior": {"type": "ranking", "own_data": {"rate": 0.5}}}],
             "consensus": "yuma", "incentives": {"reward": "consensus"},
             "aggregation": {"pre": [{"type": "best_rated", "count": 6}]}},
            {"miners": [{"count": 5}], "incentives": {"reward": "contribution"}},
            {"miners": [{"count": 9}, {"count": 2, "behavior": {"type": "label_flip", "knowledge": "all_data"}}]},
            {"privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 1}},
            {
                "task": plain["task"] | {"threshold": {"sensitivity": 0.8}, "class_weights": "balanced"},
                "miners": [{"count": 9}, {"count": 2, "behavior": "label_flip"}],
                "stop_when": "test_auc > 0.6",
            },
        ], 3):
            with self.subTest(features):
                self.compare(self.write(plain | features), [(3, 1, "TCP", 1)])

    def test_ranks_read_only_their_images(self):
        draw = random.Random(1)
        (self.folder / "images").write_bytes(struct.pack(">III", 0x802, 4000, 100) + draw.randbytes(400_000))
        (self.folder / "labels").write_bytes(struct.pack(">II", 0x801, 4000) + bytes(draw.choices(range(3), k=4000)))
        data = {"type": "idx", "images": "images", "labels": "labels", "divide_by": 255}
        for precision, miners in ("float32", 3), ("float64", 30):  # With three miners, one rank has none.
            task = {"type": "learning", "data": data, "placement": "iid", "precision": precision}
            self.compare(self.write({"task": task, "miners": [{"count": miners}]}), [(4, 1, "shared memory", "")])

    def test_messages_of_several_pieces(self):
        task = {"type": "learning", "data": DIGITS, "model": {"type": "multilayer_perceptron", "hidden": [256]}}
        self.compare(self.write({"task": task, "miners": [{"count": 80}], "aggregation": "coordinate_median"}), [(2, 1, "TCP", "")], 1)

    def test_a_plain_allreduce_would_change_the_digest(self):
        digests = [subprocess.check_output([*mpirun(ranks), CONTROL], text=True).split() for ranks in (1, 3)]
        (tree_alone, allreduce_alone), (tree, allreduce) = digests
        self.assertEqual({tree_alone, allreduce_alone}, {tree})
        self.assertNotEqual(allreduce, tree)


class Failures(RanksTest):
    @slow
    def test_a_killed_run_resumes_on_another_number_of_ranks(self):
        self.kill_and_resume(1)

    def test_the_watchdog_names_a_stopped_rank(self):
        status, lines = self.signal_during_run(2, signal.SIGSTOP, "--rounds", 100_000, "--watchdog", 1.5)
        self.assertEqual((status, [line.split(";")[0] for line in lines]), (1, ["stakemine: rank 2 has not answered for 1.5 s (--watchdog)"]))

    def test_interrupting_any_rank_keeps_the_finished_rounds(self):
        status, lines = self.signal_during_run(1, signal.SIGTERM, "--rounds", 100_000)
        self.assertEqual((status, len(lines)), (130, 1))
        self.assertTrue((self.out / "rounds.csv").exists())

    def test_mistakes_take_one_line_and_write_nothing(self):
        config, other_build = self.write(WITH_STATE), self.folder / "stakemine"
        other_build.write_bytes(Path(PROGRAM).read_bytes() + b"\0")
        other_build.chmod(0o700)
        shutil.copy(Path(PROGRAM).with_name("stakemine_mpi.so"), self.folder)
        for options, second_rank, expected in [
            (["--clock", "wall"], [PROGRAM, "run", config, "--clock", "wall"], "virtual"),
            ([], [PROGRAM, "run", config, "--seed", 99], "rank 1 has another config than rank 0"),
            ([], [PROGRAM, "run", self.folder / "missing.json"], "rank 1: "),
            ([], [other_build, "run", config], "rank 1 has another program file than rank 0"),
        ]:
            with self.subTest(expected):
                launcher = [*mpirun(2), "--mca", "odls_base_sigkill_timeout", "0", *with_second_rank(second_rank)]
                process = self.start(launcher, config, *options)
                errors = process.communicate()[1]
                self.assertEqual((process.returncode, errors.count(expected)), (2, 1), errors)
                self.assertEqual(list(self.folder.glob("*run*")), [])


class Long(RanksTest):
    def test_every_shipped_config_in_every_way(self):
        for config in shipped_networks("**/*.json"):
            if config == CONFIGS / "sizing/homes.json":  # Each rank repeats the network, so its size only costs time.
                config = self.write(json.loads(config.read_text().replace('"count": 200000', '"count": 2000')))
            self.compare(config, itertools.product([2, 3, 4], [1, 2], TRANSPORTS, range(5)))

    def test_twenty_kills(self):
        self.kill_and_resume(20)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
