# SPDX-License-Identifier: Apache-2.0
"""Runs the program in a scratch folder, beside the tables that a test has written."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
NO_BASELINES = {"attack_baselines": False, "privacy_costs": False}


class DataCase(unittest.TestCase):
    parent_of_scratch = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(dir=self.parent_of_scratch)
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.runs = 0

    def write(self, name, *lines):
        (self.folder / name).write_text("".join(f"{line}\n" for line in lines))
        return name

    def command(self, *words, status=0):
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def write_config(self, config):
        return self.write("network.json", json.dumps({"rounds": 1, "report": NO_BASELINES} | config))

    def run_file(self, file, *words):
        """Returns the summary. `self.out` is then the run's folder."""
        self.runs += 1
        self.out = self.folder / f"run{self.runs}"
        self.command("run", str(file), "--threads=1", "--out", str(self.out), *words)
        return json.loads((self.out / "summary.json").read_text())

    def run_config(self, config, *words):
        return self.run_file(self.write_config(config), *words)

    def refusal(self, config):
        """Returns the error, without the breaks of long lines."""
        return " ".join(self.command("run", self.write_config(config), status=2).stderr.split())

    def column(self, name):
        rows = csv.DictReader((self.out / "miners.csv").read_text().splitlines())
        return [float(row[name]) for row in rows]
