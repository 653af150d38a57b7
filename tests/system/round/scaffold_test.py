# SPDX-License-Identifier: Apache-2.0
"""SCAFFOLD reaches the optimum over all rows, also if a round has only some updates. Usage: scaffold_test.py PROGRAM"""

import sys
import unittest
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {
    "type": "learning",
    "data": {"type": "make_classification", "n_samples": 80, "n_features": 5},
    "placement": {"type": "dirichlet", "alpha": 0.5},
    "model": {"type": "softmax_regression", "l2": 0.2},
}
SCAFFOLD = {"type": "scaffold", "local_epochs": 2, "learning_rate": 0.05}


def run(training: dict[str, Any], **changes: object) -> WholeRun:
    task = {**TASK, "training": training}
    return WholeRun(PROGRAM, {"seed": 1, "rounds": 400, "task": task, "miners": [{"count": 6}], **changes})


class Scaffold(unittest.TestCase):
    def expect_optimum(self, result: WholeRun) -> None:
        pooled = run({"type": "distributed_gradient", "learning_rate": 0.3})
        self.assertAlmostEqual(result.summary["train_loss"], pooled.summary["train_loss"], 4)
        self.assertNotIn("control variates", result.findings)

    def test_with_drawn_clients_of_unequal_size(self) -> None:
        self.expect_optimum(run({**SCAFFOLD, "clients_per_round": 3}))

    def test_with_lost_updates(self) -> None:
        self.expect_optimum(run(SCAFFOLD, faults={"loss": {"rate": 0.2}}, protocol={"deadline": 1}))

    def test_in_asynchronous_mode(self) -> None:
        self.expect_optimum(run(SCAFFOLD, protocol={"mode": "asynchronous", "asynchronous": {"buffer": 2}}))

    def test_a_buffer_with_more_updates_than_miners_gets_a_warning(self) -> None:
        for buffer in (5, 6):  # Five miners hold rows.
            result = run(SCAFFOLD, rounds=10, protocol={"mode": "asynchronous", "asynchronous": {"buffer": buffer}})
            self.assertEqual("control variates" in str(result.summary), buffer > 5)

    def test_a_rule_that_changes_the_control_variates_gets_a_warning(self) -> None:
        self.assertIn("control variates", run(SCAFFOLD, rounds=2, aggregation="coordinate_median").findings)

    def test_error_feedback_gets_a_warning_only_if_updates_are_lost(self) -> None:
        exchange = {"compression": [{"type": "top_k", "share": 0.5}], "error_feedback": 1}
        for rate in (0, 0.2):
            lossy = {"faults": {"loss": {"rate": rate}}, "protocol": {"deadline": 1}}
            summary = run(SCAFFOLD, rounds=10, exchange=exchange, **lossy).summary
            self.assertEqual("control variates" in str(summary), rate > 0)


if __name__ == "__main__":
    unittest.main()
