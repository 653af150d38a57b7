# SPDX-License-Identifier: Apache-2.0
"""The default of `checkers` follows `pieces`, also in a stored config. Usage: checkers_test.py PROGRAM"""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

PROGRAM = sys.argv.pop(1)
# A round takes 10 s without checks. In pieces, they take as long again. As a whole, the largest takes 250 s.
WHALE = {
    "seed": 1,
    "rounds": 1,
    "task": {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0},
    "miners": [{"stake": 25, "speed": "25 Gflop/s"}, {"count": 75}],
}


def run(config: dict[str, Any], *changes: str) -> tuple[float, dict[str, Any]]:
    """Returns the time of a round, and the stored config."""
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        flags = [word for change in changes for word in ("--set", change)]
        command = [PROGRAM, "run", str(file), "--quiet", "--out", str(folder), *flags]
        subprocess.run(command, capture_output=True, check=True)
        summary = json.loads((folder / "summary.json").read_text())
        return summary["round_s"], json.loads((folder / "config.json").read_text())


class Checkers(unittest.TestCase):
    def test_a_stored_config_gets_the_default_of_its_pieces(self) -> None:
        whole_s, whole = run(WHALE | {"protocol": {"verification": "majority"}})
        self.assertAlmostEqual(whole_s, 260, delta=1)
        cut_s, cut = run(whole, "/protocol/pieces=true")
        self.assertAlmostEqual(cut_s, 20, delta=1)
        self.assertNotIn("checkers", cut["protocol"]["verification"])
        self.assertEqual(run(cut, "/protocol/pieces=false")[0], whole_s)

    def test_a_written_value_stays(self) -> None:
        verification = {"type": "majority", "checkers": "identity"}
        round_s, stored = run(WHALE | {"protocol": {"verification": verification, "pieces": True}})
        self.assertAlmostEqual(round_s, 260, delta=1)
        self.assertEqual(stored["protocol"]["verification"]["checkers"], "identity")


if __name__ == "__main__":
    unittest.main()
