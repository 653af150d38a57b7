# SPDX-License-Identifier: Apache-2.0
"""Validators rate all work, in the time of the config, and a described attack or record is no cause for a warning."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
CONFIGS = Path(__file__).resolve().parents[3] / "configs"
RATED = {"validators": [{"count": 3}], "incentives": {"reward": "consensus"}}


class Ratings(unittest.TestCase):
    def test_a_long_epoch_pays_for_all_work(self):
        # Each small miner gets a shard in one round of ten.
        miners = [{"count": 2, "stake": 45}, {"count": 20, "stake": 0.5}]
        config = {"rounds": 100, "task": {"type": "synthetic", "shards": 20}, "miners": miners}
        run = WholeRun(PROGRAM, config | RATED | {"consensus": {"type": "yuma", "rounds_per_epoch": 20}})
        pay, work = run.column("miners", "reward"), run.column("miners", "shards")
        self.assertAlmostEqual(sum(pay[2:]) / sum(pay), sum(work[2:]) / sum(work), places=5)

    def test_votes_that_are_slower_than_the_first_timeout_commit(self):
        validators = [{"count": 7, "latency": "600 ms"}]
        config = {"rounds": 40, "task": {"type": "synthetic"}, "miners": [{"count": 4}], "validators": validators}
        config |= {"consensus": "quorum", "incentives": {"slashing": {"missed_votes": 0.01}}}
        summary = WholeRun(PROGRAM, config).summary
        self.assertEqual((summary["quorum"]["committed"], summary["quorum"]["attempts"]), (40, 80))
        self.assertEqual(summary["ledger"]["offences"], 0)

    def test_the_rating_deadline_follows_the_pace_of_the_wall_clock(self):
        # The late ratings need 0.2 real seconds. The deadline has 0.05, and would have 5 if it were not scaled.
        config = {
            "rounds": 2,
            "task": {"type": "synthetic", "shards": 4},
            "miners": [{"count": 4}],
            "validators": [{"count": 2, "behavior": {"type": "late", "delay": "20 s"}}, {"count": 1}],
            "consensus": {"type": "yuma", "rating_deadline": "5 s"},
            "incentives": {"reward": "consensus"},
            "runtime": {"clock": "wall", "delay_scale": 0.01},
        }
        late = WholeRun(PROGRAM, config).summary["consensus"]["groups"][0]
        self.assertEqual(late["ratings_arrived"], 0)

    def test_infinities_are_rejected_and_slashed_also_if_updates_have_no_numbers(self):
        for mode in ("synchronous", "asynchronous"):
            config = {
                "rounds": 20,
                "task": {"type": "synthetic", "shards": 10},
                "miners": [{"count": 8}, {"count": 2, "behavior": "infinite"}],
                "protocol": {"mode": mode},
                "incentives": {"slashing": {"invalid_result": 0.01}},
            }
            run = WholeRun(PROGRAM, config)
            self.assertEqual(run.column("miners", "reward")[8:], [0, 0], mode)
            self.assertEqual([slashed > 0 for slashed in run.column("miners", "slashed")], 8 * [False] + 2 * [True])
            self.assertEqual(run.summary["useful_shards"], run.summary["outcomes"]["counted"], mode)

    def test_healthy_shipped_configs_get_no_warning(self):
        for name, figure in (("leaders", "committed forgeries"), ("networks/bittensor", "unpaid miners")):
            with tempfile.TemporaryDirectory() as out:
                words = [PROGRAM, "run", CONFIGS / f"{name}.json", "--out", out]
                printed = subprocess.run(words, capture_output=True, text=True, check=True).stdout
            self.assertIn(figure, printed)
            self.assertNotIn("warning", printed)


if __name__ == "__main__":
    unittest.main()
