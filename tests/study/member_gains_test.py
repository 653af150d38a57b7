# SPDX-License-Identifier: Apache-2.0
"""`incentives` finds the member of a group that gains by a deviation."""

import unittest

from timing_case import Case


class Incentives(Case):
    def game(self, group, audits, slash=0, **changes):
        network = {
            "rounds": 20 if slash else 3,
            "task": {"type": "synthetic", "shards": 120},
            "miners": [{"name": "m"} | group],
            "protocol": {"verification": {"type": "audit", "probability": audits}},
            "incentives": {"slashing": {"wrong_result": slash}} if slash else {},
            "game": {"repairs": [], "coalitions": False, "dynamics": False, "pairs": 64},
        }
        self.on_network("incentives", network | changes)
        return self.read("out/summary.json")["honesty"]

    def test_a_small_free_rider_with_many_identities_is_found(self):
        group = {"stake": {"type": "explicit", "values": [40, 20, 10, 10, 5, 5]}, "work_cost": 5_000_000}
        self.assertEqual(self.game(group, 0.05, 0.684), "exploitable")

    def test_drawn_stakes_do_not_hide_a_member_with_high_costs(self):
        costs = {"type": "explicit", "values": [1_000_000] * 5 + [20_000_000]}
        group = {"count": 6, "stake": {"type": "uniform", "minimum": 9.9, "maximum": 10.1}, "work_cost": costs}
        self.assertEqual(self.game(group, 1), "exploitable")

    def test_the_largest_miner_gains_once_its_identities_outnumber_its_shards(self):
        group = {"stake": {"type": "explicit", "values": [40, 10, 2, 2]}, "work_cost": 9_000_000}
        verdict = self.game(group, 0.578, 0.01, seed=779, rounds=5, task={"type": "synthetic", "shards": 60})
        self.assertEqual((verdict, self.row("free_rider_with_identities")["member"]), ("exploitable", "largest"))

    def row(self, name):
        return next(deviation for deviation in self.read("out/summary.json")["deviations"] if deviation["name"] == name)

    def test_the_member_with_the_slowest_drawn_link_gains_by_leaving(self):
        group = {"count": 30, "work_cost": 2_000_000, "upload": {"type": "uniform", "minimum": 1e5, "maximum": 1e6}}
        self.game(group, 1, protocol={"quorum": 0.95})
        self.assertEqual(
            (self.row("leave")["member"], self.row("leave")["verdict"]), ("rank 30 by upload", "profitable")
        )

    def test_the_members_of_a_far_region_gain_by_leaving(self):
        regions = [
            {"name": "near", "count": 14},
            {"name": "far", "count": 2, "uplink": 1000},
            {"name": "x", "count": 14},
        ]
        network = {"type": "regions", "regions": regions, "latency": "10 ms"}
        self.game({"count": 30, "work_cost": 2_000_000}, 1, protocol={"quorum": 0.93}, network=network)
        self.assertEqual((self.row("leave")["member"], self.row("leave")["verdict"]), ("members in far", "profitable"))

    def test_the_range_of_a_repair_grows_until_it_stops_the_largest_miner(self):
        split = {"name": "split", "group": "m", "set": {"/identities": 2}}
        game = {"deviations": [split], "coalitions": False, "dynamics": False, "pairs": 64}
        group = {"stake": {"type": "explicit", "values": [100, 100, 10, 10, 10]}}
        self.game(group, 1, rounds=1, allocation={"weighting": "equal"}, game=game)
        repairs = {repair["pointer"]: repair for repair in self.read("out/summary.json")["repairs"]}
        self.assertTrue(50 < repairs["/identity/minimum_stake"]["high"] < 51, repairs)
        self.assertEqual(list(self.read("out/advice.json")[0]["set"]), ["/identity/registration_cost"])

    def test_identities_do_not_make_the_same_rows_cost_more(self):
        split = {"name": "split", "group": "m", "set": {"/identities": 4}}
        game = {"deviations": [split], "repairs": [], "coalitions": False, "dynamics": False, "pairs": 64}
        for rows in (200, 20):
            task = {"type": "learning", "data": {"type": "make_classification", "n_samples": rows}}
            self.game({"count": 5, "work_cost": 20_000_000}, 1, task=task, game=game)
            self.assertAlmostEqual(self.row("split")["gain"], 0, delta=0.02)

    def test_a_gain_is_followed_beyond_the_range_of_identities(self):
        self.game({"count": 30}, 1, allocation={"weighting": "equal"})
        self.assertAlmostEqual(self.row("identities")["gain"], 30 * 256 / (29 + 256) - 1, delta=0.5)


if __name__ == "__main__":
    unittest.main()
