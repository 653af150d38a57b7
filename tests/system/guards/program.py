# SPDX-License-Identifier: Apache-2.0
"""Runs the program, which is the first argument of the test, in an empty folder."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

from few_cases import some_of  # noqa: E402, F401  The tests import it from here.
from needs import needs  # noqa: E402, F401

PROGRAM = str(pathlib.Path(sys.argv[1]).absolute())
LONGEST_S = 120


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.enter_new_folder()

    def enter_new_folder(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def write(self, name, content):
        (self.folder / name).write_bytes((content if isinstance(content, str) else json.dumps(content)).encode())
        return name

    def read(self, name):
        return json.loads((self.folder / name).read_text())

    def call(self, *words, status=None, **options):
        """Unlike text mode, this keeps carriage returns."""
        done = subprocess.run(
            [PROGRAM, *words], cwd=self.folder, capture_output=True, timeout=LONGEST_S, check=False, **options
        )
        done.stdout, done.stderr = (text.decode(errors="surrogateescape") for text in (done.stdout, done.stderr))
        if status is not None:
            self.assertEqual(done.returncode, status, f"{words}: {done.stderr[-600:]}")
        return done


def main():
    unittest.main(argv=[sys.argv[0], *(word for word in sys.argv[2:] if word != "--long")])
