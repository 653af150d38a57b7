# SPDX-License-Identifier: Apache-2.0
"""If a study adds miners to a group with a trace, they repeat its recorded outages, shifted in time."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = str(Path(sys.argv.pop(1)).resolve())

# Each miner is down for 20 s of every 100 s. It loses a round if it is down during the round's first 10 s.
OUTAGES = [(miner, 7 * miner + start, 7 * miner + start + 20) for miner in range(10) for start in range(0, 3000, 100)]
LOST_SHARE = (20 + 10) / 100
TASK = {"type": "synthetic", "shards_per_miner": 10, "shard_time": "1 s", "shard_size": 0, "result_size": 0}


class GrownTraces(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def write(self, outages, miners=10, rounds=30, deadline=12, **trace):
        rows = "".join(f"{miner},{down},{up}\n" for miner, down, up in outages)
        (self.folder / "outages.csv").write_text("miner,down_from,up_at\n" + rows)
        config = {
            "rounds": rounds,
            "task": TASK,
            "miners": [{"count": miners}],
            "network": {"tcp": False},
            "faults": {"churn": [{"type": "trace", "path": "outages.csv", **trace}]},
            "protocol": {"deadline": deadline} if deadline else {},
        }
        (self.folder / "a.json").write_text(json.dumps(config))

    def call(self, *words):
        ended = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended.stdout + ended.stderr

    def column(self, table, name):
        with (self.folder / table).open() as file:
            return [float(row[name]) for row in csv.DictReader(file)]

    def lost_share(self, run):
        table = f"{run}/rounds.csv"
        return sum(self.column(table, "lost_shards")) / sum(self.column(table, "shards"))

    def test_each_size_loses_the_same_share(self):
        self.write(OUTAGES)
        said = self.call("scale", "a.json", "--nodes=10,100,300", "--repetitions=1", "--no-advice", "--out=study")
        self.assertNotIn("never fail", said)
        for share in self.column("study/scale.csv", "lost_share"):
            self.assertAlmostEqual(share, LOST_SHARE, delta=0.02)

    def test_a_sweep_of_the_count_repeats_the_outages(self):
        self.write(OUTAGES)
        sweep = {"base": "a.json", "repetitions": 1, "axes": [{"pointer": "/miners/0/count", "values": [10, 100]}]}
        (self.folder / "sweep.json").write_text(json.dumps(sweep | {"metrics": ["round_s"], "keep_runs": "all"}))
        self.call("sweep", "sweep.json", "--out=study")
        runs = sorted((self.folder / "study/runs").iterdir())
        self.assertEqual(len(runs), 2)
        for run in runs:
            self.assertAlmostEqual(self.lost_share(run), LOST_SHARE, delta=0.02)

    def test_the_copies_fail_at_different_times(self):
        self.write([(0, start, start + 20) for start in range(50, 3000, 100)], miners=100, recorded_counts=[1])
        self.call("run", "a.json", "--out=run")
        self.assertLess(max(self.column("run/rounds.csv", "lost_shards")), 500)
        self.assertAlmostEqual(self.lost_share("run"), LOST_SHARE, delta=0.02)

    def test_a_permanent_outage_keeps_its_time(self):
        self.write([(0, 15, ""), (1, 900, 901)], miners=20, rounds=4, recorded_counts=[2])
        self.call("run", "a.json", "--out=run")
        self.assertEqual(self.column("run/rounds.csv", "lost_shards"), [0, 100, 100, 100])

    def test_late_joins_need_no_deadline(self):
        self.write([(0, 0, 5), (1, 0, 500)], miners=20, rounds=2, deadline=None, effect="leave", recorded_counts=[2])
        self.call("run", "a.json", "--out=run")
        self.assertEqual(self.column("run/rounds.csv", "participants"), [10, 10])


if __name__ == "__main__":
    unittest.main()
