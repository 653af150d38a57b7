# SPDX-License-Identifier: Apache-2.0
"""The tests read what a command prints in the same way on a fast and on a slow machine."""

import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PROGRESS = """10.0 %, nodes = 10, 3.2 s left
42 %, trying other settings
confirming the decision, 5.01 s so far
round 30/300, accuracy 91.0 %, 9 s left
comparison 1 of 3 (only honest miners)
comparison 1 of 3 (only honest miners), round 7/300
"""


class Printed(unittest.TestCase):
    def test_only_progress_is_left_out(self):
        done = subprocess.CompletedProcess([], 0, "stakemine run a.json\n", PROGRESS + "note: 10 %, or more\n")
        self.assertEqual(words_of(done), "stakemine run a.json note: 10 %, or more")


if __name__ == "__main__":
    unittest.main()
