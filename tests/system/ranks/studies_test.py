# SPDX-License-Identifier: Apache-2.0
"""Runs studies under Open MPI's mpirun. Usage: studies_test.py STAKEMINE [TEST…]"""

import sys
import os
import shlex
import signal
import unittest
from pathlib import Path

from open_mpi import ranks_named_as_dead, session_variables, with_second_rank
from study_folders import SWEEP, StudyFolders

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

MPIRUN = "mpirun --allow-run-as-root --oversubscribe --bind-to none --mca pml ob1"
MEMORY = f"{MPIRUN} --mca btl self,vader"
TCP = f"{MPIRUN} --mca btl self,tcp --mca btl_tcp_if_include lo --mca odls_base_sigkill_timeout 0"


def two_ranks(launcher, first, second):
    return f"{launcher} -n 2 {shlex.join(with_second_rank(second.split()))} {first}"


class Studies(StudyFolders):
    def setUp(self):
        super().setUp()
        self.environment |= session_variables(self.folder)

    def compare(self, study, launcher, threads):
        expected = self.call(f"stakemine {study} --threads 1 --out out")[0]
        (self.folder / "out").rename(self.folder / "alone")
        self.assertEqual(self.call(f"{launcher} stakemine {study} --threads {threads} --out out")[0], expected)
        self.assert_same_results("out", "alone")

    def test_each_rank_makes_runs_of_a_sweep(self):
        self.write("my-sweep.json", SWEEP | {"keep_runs": "first", "repetitions": 1})
        study = "stakemine sweep my-sweep.json --out"
        self.call(f"{study} alone")
        self.call(two_ranks(MEMORY, f"{study} out", f"{study} out --watchdog 77"))
        self.assert_same_results("out", "alone")
        manifests = self.folder.glob("out/runs/*/manifest.json")
        self.assertEqual({"--watchdog" in file.read_text() for file in manifests}, {False, True})

    def test_scale_and_further_sizes(self):
        self.compare("scale my-network.json --nodes 4,16 --repetitions 3", f"{TCP} -n 3", 1)
        further = "stakemine scale my-network.json --nodes 8 --repetitions 3 --threads 1 --resume --out"
        self.call(f"{further} alone")
        self.call(f"{MEMORY} -n 2 {further} out")
        self.assert_same_results("out", "alone")

    def test_a_plan_that_bisects_ahead(self):
        question = "--least '/miners/0/speed=1 kflop/s,1 Tflop/s' --require 'round_s <= 3 s' --seeds 1"
        self.compare(f"plan my-network.json {question}", f"{MEMORY} -n 2", 4)
        self.assertGreater(len(self.journal("out")), 14)

    def test_a_plan_of_a_sweep_file(self):
        self.compare("plan my-sweep.json --least round_s", f"{TCP} -n 2", 1)

    def test_incentives_on_more_threads_than_seeds(self):
        self.compare("incentives my-network.json --json", f"{MEMORY} -n 3", 3)

    def signal_rank(self, launcher, rank, number):
        for child in Path(f"/proc/{launcher.pid}/task/{launcher.pid}/children").read_text().split():
            if f"OMPI_COMM_WORLD_RANK={rank}\0".encode() in Path(f"/proc/{child}/environ").read_bytes():
                os.kill(int(child), number)

    @slow
    def test_a_sweep_resumes_after_a_signal_and_after_a_killed_rank(self):
        self.write("my-sweep.json", SWEEP | {"repetitions": 600, "new_seeds": False})
        study = "stakemine sweep my-sweep.json --quiet --threads 1 --resume --out"
        for launcher, number, statuses, dead in [
            (f"{TCP} -n 2", signal.SIGINT, {130}, []),
            (f"{MEMORY} -n 3", signal.SIGKILL, {1, 137}, [1]),
        ]:
            before = len(self.journal("out"))
            process = self.start(f"{launcher} {study} out")
            self.wait_until(lambda before=before: len(self.journal("out")) > before, process)
            self.signal_rank(process, 1, number)
            errors = process.communicate()[1]
            self.assertIn(process.returncode, statuses, errors)
            self.assertEqual((ranks_named_as_dead(errors), "rank 0" in errors), (dead, False), errors)
            self.assertIn("unfinished", self.call("stakemine report out")[1])
            if not dead:
                self.assertEqual(errors.count("Interrupted. The finished runs are saved"), 1, errors)
        self.call(f"{MEMORY} -n 2 {study} out")
        self.assertNotIn("unfinished", self.call("stakemine report out")[1])
        self.call(f"{study} alone")
        self.assert_same_results("out", "alone")

    def test_a_mistake_of_any_rank_takes_one_line(self):
        choice = {"name": "weighting", "pointer": "/allocation/weighting", "values": ["stake", "equal"]}
        self.write("my-sweep.json", SWEEP | {"axes": [choice]})
        sweep = "stakemine sweep my-sweep.json"
        for second, line, has_folder in [
            (f"{sweep} --set /seed=9", "rank 1 has another seed than rank 0", False),
            ("stakemine sweep missing.json", "rank 1: ", False),
            (f"{sweep} --set /new_seeds=false", "rank 1 asks for other runs", True),
        ]:
            errors = self.call(two_ranks(TCP, f"{sweep} --out out", second), status=2)[1]
            self.assertEqual((errors.count(line), (self.folder / "out").exists()), (1, has_folder), errors)


if __name__ == "__main__":
    unittest.main()
