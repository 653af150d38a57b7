# SPDX-License-Identifier: Apache-2.0
"""What the tests of services share. The first argument of each is the program."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))


def service(arrivals, length, miners, dispatch=None, requests=None, **sections):
    """Returns a network whose messages take a microsecond. A length is a time on a miner of 1 Gflop/s."""
    task = {"type": "synthetic", "shard_time": length, "reference_speed": 1e9, "shard_size": 0, "result_size": 0}
    config = {
        "seed": 1,
        "rounds": 1,
        "task": task | {"arrivals": arrivals} | ({"shards": requests} if requests else {}),
        "miners": miners,
        "network": {"link": {"latency": "1 us"}, "tcp": False},
        "protocol": {} if dispatch is None else {"dispatch": dispatch},
    }
    return config | sections


def exponential(mean_s):
    return {"type": "exponential", "mean": mean_s}


class ServiceCase(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def call(self, *words, status=0):
        """Returns all that the program prints, in one line."""
        ended = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return " ".join((ended.stdout + ended.stderr).split())

    def command(self, name, config, *flags, status=0):
        (self.folder / "case.json").write_text(json.dumps(config))
        return self.call(name, "case.json", "--out", "out", "--force", *flags, status=status)

    def stored(self, name):
        return json.loads((self.folder / "out" / name).read_text())

    def table(self, name):
        with (self.folder / "out" / name).open() as rows:
            return list(csv.DictReader(rows))

    def change_table(self, name, change):
        rows = self.table(name)
        columns = list(rows[0])
        change(rows)
        with (self.folder / "out" / name).open("w") as file:
            writer = csv.DictWriter(file, columns, lineterminator="\n")
            writer.writeheader()
            writer.writerows(rows)

    def response_times(self, config, *flags):
        self.command("run", config, "--quiet", *flags)
        return self.stored("summary.json")["response_time"]

    def complaints(self, checker, change=lambda config: None):
        """Returns what the checker says about the last run, if its config had had this change."""
        config = self.stored("config.json")
        change(config)
        (self.folder / "out/config.json").write_text(json.dumps(config))
        ended = subprocess.run([checker, "--folder", self.folder / "out"], capture_output=True, text=True, check=False)
        return ended.stdout + ended.stderr if ended.returncode else ""

    def assert_near(self, got, expected, tolerance):
        self.assertAlmostEqual(got / expected, 1, delta=tolerance, msg=f"{got}, expected {expected}")
