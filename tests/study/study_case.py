# SPDX-License-Identifier: Apache-2.0
"""Runs the program, which is the first argument, in a scratch folder."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from printed import words_of

PROGRAM = str(Path(sys.argv.pop(1)).resolve())


class StudyCase(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name) / "project"
        self.folder.mkdir()

    def call(self, *words, status=0):
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (0, 1) if status is None else (status,), done.stdout + done.stderr)
        return words_of(done)

    def printed_json(self, *words):
        done = subprocess.run([PROGRAM, *words, "--json"], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def write(self, name, content):
        (self.folder / name).write_text(content if isinstance(content, str) else json.dumps(content))

    def text(self, name):
        return (self.folder / name).read_text()

    def read(self, name):
        return json.loads(self.text(name))

    def rows(self, name):
        return list(csv.DictReader(self.text(name).splitlines()))

    def page_data(self, out):
        return json.loads(self.text(f"{out}/report.html").partition('id="data">')[2].partition("<")[0])

    def table(self, topic, out="out", rank="line"):
        """The rows of the printed table with this topic, each as its cells by their heads."""
        parts = self.page_data(out)["result"]["parts"]
        part = next(part for part in parts if (part["topic"], part["rank"]) == (topic, rank) and "rows" in part)
        return [dict(zip(part["heads"], row, strict=True)) for row in part["rows"]]

    def decided(self, topic="decision", out="out"):
        """Returns the values of the decision of `scale`, or of its line with more hardware."""
        return next(finding["values"] for finding in self.read(f"{out}/findings.json") if finding["topic"] == topic)
