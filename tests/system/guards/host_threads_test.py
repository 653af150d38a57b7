# SPDX-License-Identifier: Apache-2.0
"""A Python script starts threads of its own between two runs, on an imitated server that allows 24 threads."""

import os
import subprocess
import sys
import tempfile
import unittest

BEGINNING = """
import json, os, pathlib, threading, time
import stakemine as sm

def run(threads):
    task = {"type": "synthetic", "shards": 80_000, "shard_work": "1 Gflop"}
    result = sm.run({"rounds": 2, "task": task, "miners": [{"count": 20_000}]}, threads=threads, out="run", force=True)
    print(json.loads(pathlib.Path("run/manifest.json").read_text())["threads"], result.summary["digest"])

def living_threads():
    return len(os.listdir("/proc/self/task"))

# oneTBB's workers end some time after a run, and a Python thread some time after its join().
def wait_until_alone():
    while living_threads() > 1:
        time.sleep(0.01)

ends = threading.Event()
own = [threading.Thread(target=ends.wait, daemon=True) for _ in range(16)]

def start_own():
    wait_until_alone()
    for thread in own:
        thread.start()

def end_own():
    ends.set()
    for thread in own:
        thread.join()
    wait_until_alone()
"""

# This function of oneTBB's binary interface is behind global_control::active_value.
LIMIT_OF_ONETBB = """
import ctypes, resource
limit_of_onetbb = ctypes.CDLL(sm._core.__file__)._ZN3tbb6detail2r127global_control_active_valueEi
"""


class HostThreads(unittest.TestCase):
    def threads_of_runs(self, script, cores=16, threads=24):
        variables = {"LD_PRELOAD": os.environ["STAKEMINE_IMITATIONS"]}
        variables |= {"IMITATED_CORES": str(cores), "IMITATED_THREADS": str(threads)}
        variables |= {"OPENBLAS_NUM_THREADS": "1"}
        command = [sys.executable, "-B", "-c", BEGINNING + script]
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run(command, env=os.environ | variables, cwd=folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        threads, digests = zip(*map(str.split, done.stdout.splitlines()), strict=True)
        self.assertEqual(len(set(digests)), 1)
        return list(map(int, threads))

    def test_a_later_run_leaves_room_for_the_threads_of_the_script(self):
        for first in (2, 8):
            with self.subTest(first):
                threads = self.threads_of_runs(f"run({first}); start_own(); run(8); run(8)")
                self.assertEqual(threads[0], first)
                self.assertLessEqual(max(threads[1:]), 2)

    def test_the_room_returns_when_these_threads_end(self):
        self.assertEqual(self.threads_of_runs("start_own(); run(8); end_own(); run(8)"), [1, 8])

    def test_idle_workers_do_not_count_as_threads_of_the_script(self):
        self.assertEqual(self.threads_of_runs("for _ in range(4): run(7)"), [7] * 4)

    def test_a_run_that_just_fits_starts_no_further_workers_when_it_ends(self):
        # These are the script, seven workers, and perhaps the coordinator's thread, which is just ending.
        script = "for _ in range(20): run(8); assert living_threads() <= 9, living_threads(); wait_until_alone()"
        self.assertEqual(self.threads_of_runs(script), [8] * 20)

    def test_the_script_keeps_its_limit_if_the_system_has_room_for_all_cores(self):
        # An eighth of this address space holds only 61 stacks of 8 MiB, but a worker for each core fits well.
        limit = "resource.setrlimit(resource.RLIMIT_AS, (4_096_000_000, 4_096_000_000))"
        script = f"{LIMIT_OF_ONETBB}{limit}; run(2); assert limit_of_onetbb(0) == 64, limit_of_onetbb(0)"
        self.assertEqual(self.threads_of_runs(script, cores=64, threads=1000), [2])

    def test_a_run_on_the_wall_clock_lowers_the_limit_if_threads_are_scarce(self):
        config = '{"rounds": 2, "task": "synthetic", "miners": [{"count": 20}], "runtime": {"clock": "wall"}}'
        script = f"{LIMIT_OF_ONETBB}sm.run({config}, threads=3); assert limit_of_onetbb(0) < 24; run(1)"
        self.assertEqual(self.threads_of_runs(script, cores=64), [1])


if __name__ == "__main__":
    unittest.main()
