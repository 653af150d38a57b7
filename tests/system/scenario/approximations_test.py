# SPDX-License-Identifier: Apache-2.0
"""Where a rounding or a simplification would mislead, a run is exact or warns."""

import re
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of

LEARNING = {"type": "learning", "data": "make_classification", "placement": "iid"}
PAID = {"reward": "consensus"}


class Approximations(InFolder):
    def result(self, count=4, **sections):
        self.run_config({**TIMING, "miners": [{"count": count}], **sections})
        return self.summary()

    def warnings(self, count=4, **sections):
        return " ".join(self.result(count, **sections).get("warnings", []))

    def test_a_ring_enters_each_region_once(self):
        def time_s(**part):
            regions = [{"name": "a", **part}, {"name": "b", "uplink": "100 Mbit/s", **part}]
            network = {"type": "regions", "regions": regions, "latency": "30 ms"}
            return self.result(20, exchange="all_reduce", network=network)["round_s"]

        self.assertEqual(time_s(share=0.5), time_s(count=10))

    def test_a_ring_pays_for_no_server(self):
        prices = {"server_hour": 1, "gigabit_hour": 1}
        self.assertEqual(self.result(exchange="all_reduce", prices=prices)["cost"]["total"], 0)
        self.assertGreater(self.result(exchange="all_gather", prices=prices)["cost"]["servers"], 0)

    def test_a_quorum_that_aggregators_round_up(self):
        def said(quorum):
            return self.warnings(1000, exchange={"type": "tree", "fan_in": 8}, protocol={"quorum": quorum})

        self.assertIn("asks for 900 of 1000 updates, but the tree waits for 1000", said(0.9))
        self.assertIn("asks for 100 of 1000 updates, but the tree waits for 125", said(100))
        self.assertNotIn("asks for", said(0.75))

    def test_no_buffer_hides_that_the_data_of_a_slow_miner_count_less(self):
        rows = [f"{site},{x},{x}\n" for site in "abcdeeeeee" for x in (-1, 1)]
        Path("stays.csv").write_text("site,x,days\n" + "".join(rows))
        data = {"type": "csv", "path": "stays.csv", "label": "days", "test_share": 0}
        task = LEARNING | {
            "data": data,
            "model": "linear_regression",
            "placement": {"type": "column", "column": "site"},
        }

        def said(buffer, weighting="samples", speed=1):
            miners = [{"count": 4, "speed": "1 flop/s"}, {"speed": f"{speed} flop/s", "stake": 6}]
            protocol = {"mode": "asynchronous", "asynchronous": {"buffer": buffer}} if buffer else {}
            rule = {"type": "mean", "weighting": weighting}
            rounds = 1000 // (buffer or 200)
            return self.warnings(task=task, miners=miners, protocol=protocol, rounds=rounds, aggregation=rule)

        # The last miner has six times the rows. It sends one of 25 updates, which has the weight of six.
        for buffer, weighting, share in ((1, "samples", 4), (50, "samples", 20), (1, "stake", 4)):
            found = re.search(r"1 miner have (\S+) % .* instead of (\S+) %.*synchronous", said(buffer, weighting))
            self.assertAlmostEqual(float(found[1]), share, delta=share / 10)
            self.assertAlmostEqual(float(found[2]), 60, delta=1)
        self.assertNotIn("aggregation weight", said(None))
        for weighting in ("stake", "equal"):  # A miner counts once in a buffer, and each buffer has all miners.
            self.assertNotIn("aggregation weight", said(50, weighting))
        self.assertNotIn("aggregation weight", said(5, speed=6))
        self.assertIn("(/protocol/asynchronous/buffer)", said(1, speed=6))

    def test_a_validator_loses_its_bonds_with_its_permit(self):
        validators = [{"stake": 100}, {"name": "leaving", "stake": 100}, {"stake": 50}]
        incentives = {**PAID, "withdrawals": [{"group": "leaving", "round": 3, "share": 0.9}]}
        consensus = {"type": "yuma", "variant": "yuma2", "permits": 2}
        pay = []
        for rounds in (4, 8):
            self.result(rounds=rounds, validators=validators, consensus=consensus, incentives=incentives)
            pay.append(column_of("run/validators.csv", "reward", float)[1])
        self.assertEqual(pay[0], pay[1])
        self.assertGreater(pay[0], 0)
        self.assertIn("equal stake", self.warnings(validators=[{"count": 3}], consensus=consensus, incentives=PAID))

    def test_a_minority_leaves_miners_unpaid_under_a_high_kappa(self):
        self.result(
            miners=[{"count": 4}, {"name": "friends", "count": 4}],
            validators=[{"stake": 70}, {"stake": 30, "behavior": {"type": "favour", "group": "friends"}}],
            consensus={"type": "yuma", "kappa": 0.8},
            incentives=PAID,
        )
        self.assertIn("see /validators/1/behavior", Path("run/findings.json").read_text())

    def test_a_schedule_multiplies_the_typed_decimals(self):
        for decay, emitted in ((0.7, 100 + 70 + 49), (0.29, 100 + 29 + 8)):
            incentives = {"emission_per_epoch": 100, "emission_schedule": {"type": "exponential", "decay": decay}}
            self.assertEqual(self.result(rounds=3, incentives=incentives)["ledger"]["emitted"], emitted)

    def test_a_name_cannot_turn_the_text_around(self):
        miners = [{"name": "a\u202eb", "count": 2, "behavior": "free_rider"}, {"count": 2}]
        self.result(miners=miners)
        said = self.command("run", "config.json", "--verbose", "--out=again").stdout
        for text in (said, Path("run/report.html").read_text()):
            self.assertTrue("a\u200bb" in text and "\u202e" not in text)

    def test_rows_times_stake_take_data_without_classes(self):
        self.assertEqual(self.result(task={"type": "row_times_stake", "data": "make_regression"})["rounds"], 1)


if __name__ == "__main__":
    unittest.main()
