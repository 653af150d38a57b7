# SPDX-License-Identifier: Apache-2.0
"""Whole runs do what the sources of their rules do, or say where weights change that."""

import unittest
from pathlib import Path

from table_files import InFolder, column_of

LEARNING = {"type": "learning", "data": {"type": "make_classification", "n_samples": 400}, "placement": "iid"}
BASE = {"seed": 1, "rounds": 5, "task": LEARNING, "report": {"attack_baselines": False, "split_pairs": 0}}
SHARDS = {"type": "synthetic", "shards": 4}
EQUAL_BULYAN = {"type": "bulyan", "weighting": "equal"}
JAIL = {"jail_rounds": 100, "jail_absent": True}


class PublishedRules(InFolder):
    def result(self, miners, **sections):
        self.run_config({**BASE, "miners": miners, **sections})
        return self.summary()

    def warnings(self, miners, **sections):
        return " ".join(self.result(miners, **sections).get("warnings", []))

    def test_bulyan_by_equal_stakes_is_bulyan_by_updates(self):
        def loss(rule):
            self.assertEqual(self.result([{"count": 20, "stake": 10}], aggregation=rule)["rounds_without_update"], 0)
            return column_of("run/rounds.csv", "test_loss", float)[-1]

        self.assertAlmostEqual(loss("bulyan"), loss(EQUAL_BULYAN), 12)

    def test_the_assumed_share_suits_the_drawn_clients(self):
        task = {**LEARNING, "training": {"type": "federated_averaging", "clients_per_round": 10}}
        self.assertEqual(self.result([{"count": 50}], task=task, aggregation=EQUAL_BULYAN)["rounds_without_update"], 0)

    def test_infinite_updates_stop_no_round(self):
        miners = [{"count": 6}, {"count": 4, "behavior": "infinite"}]
        rule = {"type": "trimmed_mean", "byzantine_weight": 4, "weighting": "equal"}
        for exchange in ("hub", "tree"):
            self.assertEqual(self.result(miners, aggregation=rule, exchange=exchange)["rounds_without_update"], 0)

    def test_a_selection_of_less_than_one_update(self):
        for weighting in ("samples", "equal"):
            rule = {"type": "multi_krum", "select": 10, "weighting": weighting}
            said = self.warnings([{"count": 20}], aggregation=rule)
            self.assertEqual("takes only one" in said, weighting == "samples")

    def test_identities_that_spoil_buckets(self):
        def said(identities, *pre):
            miners = [{"count": 19, "stake": 10}, {"stake": 10, "identities": identities, "behavior": "sign_flip"}]
            return self.warnings(miners, aggregation={"type": "trimmed_mean", "pre": pre})

        self.assertIn("5 % of the weight but 50 % of the updates", said(19, "bucketing"))
        self.assertNotIn("bucket", said(1, "bucketing") + said(19))

    def test_validators_without_stake_move_no_dividends(self):
        def recorded(path, rows, **group):
            Path(path).write_text("validator,miner,weight\n" + rows)
            return {"behavior": {"type": "recorded", "path": path}, **group}

        # The consensus is 0.6 and 0.8, so both keep their weights, and 0.75 · 0.4 + 0.6 / 3 is half of the dividends.
        staked = recorded("two.csv", "0,0,0.6\n0,1,0.4\n1,0,0.2\n1,1,0.8\n", count=2)
        validators = [staked, recorded("one.csv", "0,0,1\n", stake=0)]
        paid = {"consensus": "yuma", "incentives": {"reward": "consensus"}}
        self.result([{"count": 2}], task=SHARDS, validators=validators, **paid)
        for reward, right in zip(column_of("run/validators.csv", "reward", int), (1.25e9, 1.25e9, 0), strict=True):
            self.assertAlmostEqual(reward, right, delta=10)

    def test_a_dead_miner_goes_to_jail_and_keeps_its_stake(self):
        miners = [{"count": 3}, {"name": "dead"}]
        dead = {"faults": {"churn": [{"type": "window", "groups": ["dead"]}]}, "protocol": {"deadline": 5}}
        for slashing, lost in ((JAIL, 1), ({"jail_rounds": 100}, 5)):
            summary = self.result(miners, task=SHARDS, incentives={"slashing": slashing}, **dead)
            self.assertEqual((summary["outcomes"]["down"], summary["ledger"]["slashed"]), (lost, 0))

    def test_a_silent_validator_goes_to_jail_and_keeps_its_stake(self):
        voting = {"validators": [{"count": 3}, {"behavior": "silent"}], "consensus": "quorum"}
        incentives = {"reward": "stake", "slashing": JAIL}
        summary = self.result([{"stake": 1000}], task=SHARDS, incentives=incentives, **voting)
        self.assertEqual(summary["ledger"]["slashed"], 0)
        self.assertEqual(column_of("run/validators.csv", "reward", int), [1.2e9, 1.2e9, 1.2e9, 0.2e9])

    def test_jail_for_absence_needs_rounds(self):
        config = {**BASE, "miners": [{}], "incentives": {"slashing": {"jail_absent": True}}}
        self.assertIn('set "jail_rounds"', self.run_config(config, status=2).stderr)


if __name__ == "__main__":
    unittest.main()
