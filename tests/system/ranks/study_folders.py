# SPDX-License-Identifier: Apache-2.0
"""What the tests under mpirun and under Slurm share. The first argument of a test is the program."""

import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).absolute()
NETWORK = {
    "seed": 1,
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 200},
    "miners": [{"count": 6, "stake": {"type": "uniform", "minimum": 1, "maximum": 100}, "work_cost": 1000}],
    "game": {"pairs": 64, "repairs": [], "dynamics": False, "coalitions": False},
}
SWEEP = {
    "base": "my-network.json",
    "axes": [{"name": "miners", "pointer": "/miners/0/count", "values": [4, 8, 16, 32]}],
    "repetitions": 4,
    "metrics": ["round_s"],
}


class StudyFolders(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.environment = os.environ | {"PATH": f"{PROGRAM.parent}:{os.environ['PATH']}"}
        self.write("my-network.json", NETWORK)
        self.write("my-sweep.json", SWEEP)

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))

    def start(self, line):
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        process = subprocess.Popen(shlex.split(line), cwd=self.folder, env=self.environment, text=True, **pipes)
        self.addCleanup(process.terminate)
        return process

    def call(self, line, status=0):
        """Returns standard output and standard error."""
        process = self.start(line)
        printed = process.communicate(timeout=200)
        self.assertEqual(process.returncode, status, f"{line}\n{printed[1]}")
        return printed

    def wait_until(self, condition, process):
        while not condition():
            if process.poll() is not None:
                self.fail(process.communicate())
            time.sleep(0.002)

    def journal(self, name):
        file = self.folder / name / "trials.journal"
        return file.read_text().splitlines()[1:] if file.exists() else []

    def results(self, name):
        """The tables without real times, and the number and digest of each run."""
        folder = self.folder / name
        files = [file for file in folder.rglob("*.csv") if not file.name.startswith("times")]
        self.assertTrue(files)
        found = {str(file.relative_to(folder)): file.read_bytes() for file in [*files, *folder.glob("advice.json")]}
        return found | {"runs": sorted(line.split()[:2] for line in self.journal(name))}

    def assert_same_results(self, name, other):
        found, expected = self.results(name), self.results(other)
        self.assertEqual([key for key in found | expected if found.get(key) != expected.get(key)], [])
