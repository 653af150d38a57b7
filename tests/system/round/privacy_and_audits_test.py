# SPDX-License-Identifier: Apache-2.0
"""What privacy and audits mean together with other features. Usage: privacy_and_audits_test.py PROGRAM"""

import re
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
DATA = {"type": "make_classification", "n_samples": 160, "n_features": 7, "n_informative": 4}
TASK = {"type": "learning", "placement": "iid", "data": DATA}
PARAMETERS, ROUNDS = 16, 4
NOISY = {"unit": "miner", "clip": 1, "noise_multiplier": 1}
MASKED = {**NOISY, "secure_aggregation": {"dropout": 0.3}}
ASYNCHRONOUS = {"mode": "asynchronous", "asynchronous": {"buffer": 2}}


def run(**changes: object) -> WholeRun:
    return WholeRun(PROGRAM, {"seed": 1, "rounds": ROUNDS, "task": TASK, "miners": [{"count": 10}], **changes})


def warnings_of(result: WholeRun) -> str:
    return " ".join(result.summary.get("warnings", []))


class SecureAggregation(unittest.TestCase):
    def test_miners_that_a_quorum_cuts_off_are_drop_outs(self) -> None:
        miners = [{"count": 8}, {"count": 2, "speed": 10}]
        dropped = run(privacy=MASKED, miners=miners, protocol={"deadline": 1})
        for protocol in ({"quorum": 0.8}, {"over_provisioning": 0.25}):
            result = run(privacy=MASKED, miners=miners, protocol=protocol)
            self.assertEqual(result.summary["train_loss"], dropped.summary["train_loss"])
            self.assertEqual(result.column("miners", "epsilon")[8:], [0, 0])
            self.assertLess(result.summary["virtual_time_s"], 1)

    def test_a_round_waits_until_the_masks_can_be_removed(self) -> None:
        result = run(privacy=MASKED, protocol={"quorum": 0.5})
        self.assertEqual(result.column("rounds", "results"), [7] * ROUNDS)
        self.assertIn("waits for 7 of 10 updates instead of 5", warnings_of(result))

    def test_private_steps_keep_their_noise_and_epsilon(self) -> None:
        task = {**TASK, "training": {"type": "federated_averaging", "local_steps": 3, "learning_rate": 5}}
        masked, seen = (run(task=task, privacy={**privacy, "unit": "record"}) for privacy in (MASKED, NOISY))
        self.assertEqual(masked.column("miners", "epsilon"), seen.column("miners", "epsilon"))
        self.assertAlmostEqual(masked.summary["train_loss"], seen.summary["train_loss"], 9)

    def test_numbers_of_a_common_grid_are_as_wide_as_their_sum(self) -> None:
        exact = run(privacy=MASKED)
        fine, coarse = (
            run(privacy=MASKED, exchange={"compression": [{"type": "quantize", "bits": bits}]}) for bits in (12, 2)
        )
        self.assertEqual(exact.summary["bytes"] - fine.summary["bytes"], ROUNDS * 10 * PARAMETERS * (64 - 12 - 4) / 8)
        self.assertAlmostEqual(fine.summary["train_loss"], exact.summary["train_loss"], 3)
        self.assertNotAlmostEqual(coarse.summary["train_loss"], exact.summary["train_loss"], 3)
        self.assertEqual(["common grid" in warnings_of(result) for result in (fine, coarse)], [False, True])


class Budget(unittest.TestCase):
    def test_the_run_without_protection_ends_with_the_budget(self) -> None:
        privacy = {**NOISY, "noise_multiplier": 5, "budget": 3}
        for protocol in ({}, ASYNCHRONOUS):
            result = run(rounds=200, privacy=privacy, protocol=protocol, report={})
            rounds = result.summary["rounds"]
            plain = run(rounds=rounds, protocol=protocol).summary
            for figure in ("rounds", "bytes", "train_loss"):
                self.assertEqual(result.summary["privacy"]["unprotected"][figure], plain[figure])
            self.assertIn(f"{rounds} of 200; the privacy budget is spent", result.findings)

    def test_the_advised_noise_uses_the_budget_and_lasts_for_all_rounds(self) -> None:
        privacy = {"unit": "miner", "clip": 1, "budget": 3}
        first = run(rounds=100, privacy=privacy, protocol=ASYNCHRONOUS)
        (noise,) = re.findall(r"noise_multiplier to (\S+)", warnings_of(first))
        second = run(rounds=100, privacy={**privacy, "noise_multiplier": float(noise)}, protocol=ASYNCHRONOUS)
        self.assertEqual(second.summary["rounds"], 100)
        self.assertAlmostEqual(second.summary["privacy"]["epsilon"], 2.85, delta=0.15)


class Coordinator(unittest.TestCase):
    def test_its_noise_does_not_hide_pay_for_single_updates(self) -> None:
        for noise_by in ("coordinator", "miners"):
            result = run(privacy={**NOISY, "noise_by": noise_by}, incentives={"reward": "contribution"})
            self.assertEqual("does not cover the miners' pay" in warnings_of(result), noise_by == "coordinator")

    def test_clipping_before_the_noise_stops_a_long_update_at_the_same_epsilon(self) -> None:
        miners = [{"count": 9}, {"behavior": {"type": "sign_flip", "scale": 100}}]
        unclipped, clipped = (
            run(privacy={**NOISY, "noise_by": "coordinator"}, miners=miners, aggregation={"type": "mean", "pre": steps})
            for steps in ([], [{"type": "norm_clipping", "radius": 1}])
        )
        self.assertEqual(clipped.column("miners", "epsilon"), unclipped.column("miners", "epsilon"))
        self.assertLess(clipped.summary["train_loss"], 0.69)
        self.assertGreater(unclipped.summary["train_loss"], 1)
        self.assertIn("norm_clipping", warnings_of(unclipped))

    def test_an_update_without_a_copy_is_not_called_detected(self) -> None:
        result = run(
            task={"type": "synthetic"},
            miners=[{"name": "gone", "count": 5}, {"behavior": "free_rider"}],
            protocol={"deadline": 100, "verification": "majority"},
            faults={"churn": [{"from": 0, "groups": ["gone"], "effect": "leave"}]},
        )
        self.assertIn("dropped all updates unchecked", result.findings)
        self.assertNotIn("detect", result.findings)

    def test_audits_fetch_the_residuals_of_error_feedback(self) -> None:
        sparse = {
            "task": {**TASK, "placement": "coordinator"},
            "exchange": {"compression": [{"type": "top_k", "count": 3}], "error_feedback": 1},
        }
        audits = {"verification": {"type": "audit", "probability": 1}}
        audited, plain = run(**sparse, protocol=audits), run(**sparse)
        self.assertEqual(audited.summary["train_loss"], plain.summary["train_loss"])
        self.assertEqual(audited.summary["bytes"] - plain.summary["bytes"], ROUNDS * 10 * PARAMETERS * 8)
        cheated = run(**sparse, protocol=audits, miners=[{"count": 9}, {"behavior": "free_rider"}])
        self.assertEqual([pay > 0 for pay in cheated.column("miners", "reward")], [True] * 9 + [False])


if __name__ == "__main__":
    unittest.main()
