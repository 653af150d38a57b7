# SPDX-License-Identifier: Apache-2.0
"""Runs the program, which is the first argument, and reads the results of each run."""

import csv
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())


class Runs(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.count = 0

    def table(self, rows, **options):
        self.count += 1
        with open(self.folder / f"{self.count}.csv", "w", newline="") as file:
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows(rows)
        marks = {"split_column": "test"} if "test" in rows[0] else {}
        return {"type": "csv", "path": f"{self.count}.csv", "label": "y", **marks, **options}

    def start(self, config):
        self.count += 1
        (self.folder / "config.json").write_text(json.dumps({"seed": 1, "rounds": 5, "miners": [{"count": 2}], **config}))
        words = [PROGRAM, "run", "config.json", "--threads", "1", "--out", f"run{self.count}"]
        return subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=False)

    def simulate(self, config):
        run = self.start(config)
        self.assertEqual(run.returncode, 0, run.stderr)
        run.path = self.folder / f"run{self.count}"
        run.text = " ".join(run.stdout.split())
        for name in ["summary", "model"]:
            if (run.path / f"{name}.json").exists():
                setattr(run, name, json.loads((run.path / f"{name}.json").read_text()))
        for name in ["miners", "rounds"]:
            setattr(run, name, list(csv.DictReader((run.path / f"{name}.csv").read_text().splitlines())))
        return run

    def learn(self, data, config=None, **task):
        return self.simulate({"task": {"type": "learning", "data": data, "placement": "iid", **task}, **(config or {})})

    def refusal(self, data, **task):
        run = self.start({"task": {"type": "learning", "data": data, **task}})
        self.assertEqual(run.returncode, 2)
        return run.stderr
