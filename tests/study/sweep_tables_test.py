# SPDX-License-Identifier: Apache-2.0
"""The grids, tables and kept runs of sweeps and plans."""

import unittest

from timing_case import MODES, Case


class Tables(Case):
    def test_an_axis_named_count_and_large_stakes(self):
        rich = {"miners": [{"count": 20, "stake": 1e9}]}
        self.study("sweep", rich, "/miners/0/count", [10, 20], metrics=["/ledger/staked"])
        rows = [(row["count_axis"], row["count"], float(row["mean"])) for row in self.rows("out/summary.csv")]
        self.assertEqual(rows, [("10", "2", 1e19), ("20", "2", 2e19)])

    def test_the_kept_run_has_the_time_to_the_target(self):
        learning = {"task": {"type": "learning", "data": "make_classification"}, "miners": [{"count": 2}]}
        self.study("plan", learning, "/rounds", [5], least="time_to_target_s", target=0.1)
        first = float(self.rows("out/plan.csv")[0]["time_to_target_s"])
        self.assertEqual(self.read("out/meets/summary.json")["time_to_target_s"], first)

    def test_a_cost_may_have_its_own_currency(self):
        self.assertIn("Lowest", self.study("sweep", {}, *MODES, least="round_s", require=["cost/total <= 5 EUR"]))
        self.assertRegex(self.study("sweep", {}, *MODES, metrics=["/cost/total"]), r", [\d.]+ EUR")
        refusal = self.study("sweep", {}, *MODES, status=2, least="round_s", require=["cost/total <= 5 USD"])
        self.assertIn("expected EUR", refusal)

    def test_only_a_sweep_refuses_a_grid_that_is_too_large_to_run(self):
        axes = [
            {"pointer": f"/prices/{key}_hour", "range": {"from": 1, "to": 2, "count": 300}}
            for key in ("server", "miner", "gigabit")
        ]
        self.assertIn("more than 10000000 runs", self.study("sweep", {}, "", [], 2, axes=axes, least="cost/total"))
        self.assertIn("valid", self.call("validate", "goal.json"))
        self.assertIn("server_hour = 1, miner_hour = 1, gigabit_hour = 1", self.call("plan", "goal.json"))


if __name__ == "__main__":
    unittest.main()
