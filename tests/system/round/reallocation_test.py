# SPDX-License-Identifier: Apache-2.0
"""An asynchronous run keeps its plan until enough has changed. Usage: reallocation_test.py PROGRAM"""

import sys
import unittest
from pathlib import Path

from stored_run import run_tables

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from growth_designs import design, merged

PROGRAM = sys.argv.pop(1)


class KeptPlans(unittest.TestCase):
    """Each of ten equal miners needs about a second for its nine shards."""

    def history(self, share: float | None, away: int, until: float) -> list[tuple[float, int, int]]:
        absence = {"type": "window", "from": 0, "until": until, "effect": "leave", "groups": ["away"]}
        groups = [{"name": "away", "count": away, "speed": 9}, {"name": "here", "count": 10 - away, "speed": 9}]
        config = {
            "seed": 1,
            "rounds": 60,
            "task": {"type": "synthetic", "shards_per_miner": 9, "shard_work": 1},
            "miners": [group for group in groups if group["count"]],
            "allocation": "webster",
            "protocol": {"mode": "asynchronous", "deadline": 2, "asynchronous": {}},
            "faults": {"churn": [absence | ({"from": 0.5} if away == 10 else {})]},
        }
        if share is not None:
            config["protocol"]["asynchronous"]["reallocate_after"] = share
        rows = run_tables(PROGRAM, config)["history"]
        return sorted((float(row["sent_s"]), int(row["miner"]), int(row["shards"])) for row in rows)

    def test_a_miner_that_comes_back_waits_for_the_share(self):
        at_once, kept = self.history(None, 1, 0.5), self.history(0.5, 1, 0.5)
        self.assertEqual(self.history(0, 1, 0.5), at_once)
        self.assertEqual([shards for _, _, shards in at_once].count(10), 9)
        self.assertIn((0.5, 0, 9), at_once)
        # Five of the nine begin again on the old plan, and the absent one begins with the last of them.
        on_old_plan = [sent for sent, _, shards in kept if shards == 10]
        self.assertEqual(len(on_old_plan), 9 + 5)
        self.assertEqual(next(sent for sent, miner, _ in kept if miner == 0), on_old_plan[-1])

    def test_the_run_goes_on_after_all_have_left(self):
        self.assertEqual(self.history(1, 10, 30)[10:20], [(30, miner, 9) for miner in range(10)])

    def test_quotas_cover_all_rounds_of_a_plan(self):
        for name in ("async-speed-kept", "async-reputation-kept"):
            config = merged(design(name, 200), {"rounds": 500, "protocol": {"asynchronous": {"buffer": 1}}})
            tables = run_tables(PROGRAM, config, ())
            shards = sum(float(row["shards"]) for row in tables["rounds"])
            self.assertAlmostEqual(sum(float(row["quota"]) for row in tables["miners"]), shards, delta=1e-6)


if __name__ == "__main__":
    unittest.main()
