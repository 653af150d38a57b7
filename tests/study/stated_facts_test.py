# SPDX-License-Identifier: Apache-2.0
"""The results of `run`, `scale` and `stress` state the facts that a user needs to judge them."""

import sys
from pathlib import Path
import re
import unittest

from star_case import BY_STAKE, CRASHES, STAR, Case

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow


class Facts(Case):
    def test_a_warning_leaves_the_advice_to_one_command(self):
        # Results fill the link only as long as most miners are up.
        said = self.on(CRASHES, "run", "--set", "/faults/churn/0/start=up")
        self.assertIn("results fill", said)
        self.assertNotIn("set /protocol/accumulate", said)
        self.assertEqual(said.count("stakemine scale out/config.json --nodes 30"), 1)

    def test_the_group_that_holds_up_a_round_is_seen(self):
        self.on({**STAR, "miners": [{"count": 8, "speed": "4 Gflop/s"}, {"count": 8}]}, "run")
        self.assertEqual([row["mean computing time"] for row in self.table("pay")], ["25 s", "100 s"])

    def test_pay_and_slashing_are_netted(self):
        config = {
            **STAR,
            "rounds": 1,
            "miners": [{"name": "honest", "stake": 10}, {"name": "cheat", "stake": 10, "behavior": "free_rider"}],
            "protocol": {"verification": {"type": "audit", "probability": 1}},
            "incentives": {"emission_per_epoch": 3 * 10**9, "slashing": {"wrong_result": 0.5}},
        }
        self.assertIn("pay minus slashing honest +3 tokens, cheat -5 tokens", self.on(config, "run"))

    def test_a_curve_never_hides_wrong_results(self):
        miners = [{"count": 9, **BY_STAKE}, {"count": 1, "behavior": "free_rider", **BY_STAKE}]
        config = {**STAR, "miners": miners, "protocol": {"verification": {"type": "audit", "probability": 0.3}}}
        said = self.on(config, "scale", "--nodes", "20,40", "--no-advice")
        self.assertIn("error rate", self.table("curve")[0])
        self.assertNotIn("error rate", said.split("more with --verbose")[1])

    @slow
    def test_a_stress_test_names_the_invariants_that_it_counts(self):
        said = self.on({**STAR, "task": {**STAR["task"], "shards": 20}}, "stress", "--threads", "2")
        names = re.search(r"held (no message lost.*?) exercised", said)[1].split(", ")
        self.assertIn(f"passed: {len(names)} invariants held", said)

    def test_speeds_by_stake_are_stated(self):
        config = {**STAR, "miners": [{**BY_STAKE, "stake": {"type": "explicit", "values": [2, 3000]}}]}
        self.assertIn("2 Gflop/s to 3 Tflop/s", self.on(config, "run"))


if __name__ == "__main__":
    unittest.main()
