# SPDX-License-Identifier: Apache-2.0
"""Opens folders whose input files a release read in an encoding that it had guessed. The argument is the program.

Release 0.9.0 has written old_encodings.tar.gz with `run NAME.json --out NAME` and `sweep sweep.json --out sweep`.
"""

import csv
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv.pop(1)
ARCHIVE = pathlib.Path(__file__).resolve().parent / "old_encodings.tar.gz"
RUNS = ("western", "japanese", "wide")


def stakemine(*words):
    return subprocess.run([PROGRAM, *words], capture_output=True, encoding="utf-8", check=False)


def miners_of(folder):
    with open(f"{folder}/miners.csv", encoding="utf-8") as file:
        return [(row["stake"], row["shards"]) for row in csv.DictReader(file)]


class OldEncodings(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, "/")
        shutil.unpack_archive(ARCHIVE, scratch.name)
        os.chdir(scratch.name)

    def succeed(self, *words):
        done = stakemine(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def test_show_simulates_a_stored_run_again(self):
        self.assertIn("Müller", self.succeed("show", "western", "--miner", "Müller").stdout)

    def test_a_stored_config_runs_but_the_users_own_must_state_the_encoding(self):
        for name in RUNS:
            with self.subTest(name):
                self.succeed("run", f"{name}/config.json", "--out", "again", "--force")
                self.assertEqual(miners_of("again"), miners_of(name))
                self.assertIn('"format": {"encoding": ', stakemine("validate", f"{name}.json").stderr)

    def test_a_sweep_opens(self):
        pathlib.Path("sweep/report.html").unlink(missing_ok=True)
        self.succeed("report", "sweep")
        self.assertTrue(pathlib.Path("sweep/report.html").is_file())


if __name__ == "__main__":
    unittest.main()
