# SPDX-License-Identifier: Apache-2.0
"""A budget holds for a patient, and for all runs that continue one model. Usage: privacy_budget_test.py PROGRAM"""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

import renyi

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
ROWS, ROUNDS = 4, 10  # Each patient has so many rows, which lie with all three hospitals.
PROTECTIONS = ({}, {"noise_by": "coordinator"}, {"secure_aggregation": {"dropout": 0, "colluding": 0}})
BATCHES = {"type": "distributed_gradient", "batch_share": 0.25}
GROUP_RATE = 1 - 0.75**ROWS


class BudgetCase(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.write_visits(range(120))

    def write_visits(self, rows: range) -> None:
        lines = [f"{row // ROWS},h{row % 3},{row * 37 % 101 / 50},{int(row * 7 % 5 < 2)}\n" for row in rows]
        (self.folder / "visits.csv").write_text("patient,hospital,x,ill\n" + "".join(lines))

    def start(
        self, name: str, privacy: dict[str, Any] | None, *, grouped: bool = True, **task: object
    ) -> subprocess.CompletedProcess[str]:
        data: dict[str, Any] = {"type": "csv", "path": "visits.csv", "label": "ill", "standardize": False}
        data |= {"group_column": "patient"} if grouped else {"ignore": ["patient"], "test_share": 0}
        config = {
            "rounds": ROUNDS,
            "task": {"type": "learning", "data": data, "placement": {"type": "column", "column": "hospital"}} | task,
            "miners": [{"count": 3}],
            "report": {"privacy_costs": False},
        }
        if privacy is not None:
            config["privacy"] = {"clip": 1} | privacy
        (self.folder / "config.json").write_text(json.dumps(config))
        command = [PROGRAM, "run", "config.json", "--quiet", "--threads", "1", "--force", "--out", name]
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)

    def train(self, name: str, privacy: dict[str, Any] | None, **options: Any) -> dict[str, Any]:  # noqa: ANN401
        """Returns the section "privacy" of the summary, with the run's rounds and warnings."""
        ended = self.start(name, privacy, **options)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        summary = json.loads((self.folder / name / "summary.json").read_text())
        return summary.get("privacy", {}) | {"rounds": summary["rounds"], "warnings": str(summary.get("warnings"))}

    def assert_refused(self, ended: subprocess.CompletedProcess[str], reason: str) -> None:
        self.assertEqual(ended.returncode, 2)
        self.assertRegex(ended.stderr.splitlines()[-1], f"/privacy/budget: nothing is left .*{reason}")

    def assert_spent(self, budget: float, *runs: tuple[float, float, int]) -> None:
        self.assertLessEqual(renyi.epsilon(*runs), budget + 1e-6)
        self.assertGreater(renyi.epsilon(*runs), budget - 1e-4)


class Patients(BudgetCase):
    def test_the_noise_keeps_a_patient_within_the_budget(self) -> None:
        for protection in PROTECTIONS:
            for rate, task in ((1, {}), (GROUP_RATE, {"training": BATCHES})):
                with self.subTest(protection=protection, rate=rate):
                    made = self.train("run", protection | {"budget": 1}, **task)
                    self.assert_spent(1, (rate, made["noise_multiplier"] / ROWS, ROUNDS))
                    self.assertAlmostEqual(made["group_epsilon"], 1, 4)
                    self.assertEqual(made["rounds"], ROUNDS)
                    self.assertNotIn("budget", made["warnings"])

    def test_the_miners_add_the_reported_noise(self) -> None:
        for training in (BATCHES, {"type": "federated_averaging", "local_steps": 2}):
            self.train("first", {"budget": 0.5}, training=training)
            noise = self.train("derived", {"budget": 1}, training=training, start_from="first")["noise_multiplier"]
            self.train("given", {"noise_multiplier": noise}, training=training, start_from="first")
            derived, given = ((self.folder / name / "model.json").read_text() for name in ("derived", "given"))
            self.assertEqual(derived, given)

    def test_a_run_ends_before_a_patient_exceeds_it(self) -> None:
        budget = renyi.epsilon((1, 50 / ROWS, 6)) + 1e-6
        self.assertEqual(self.train("run", {"noise_multiplier": 50, "budget": budget})["rounds"], 6)


class ContinuedModels(BudgetCase):
    def test_a_chain_keeps_each_budget(self) -> None:
        for grouped, rate, rows in ((False, 0.25, 1), (True, GROUP_RATE, ROWS)):
            runs: list[tuple[float, float, int]] = []
            for budget, protection in zip((0.5, 1, 1.5), PROTECTIONS, strict=True):
                start = {"start_from": str(len(runs) - 1)} if runs else {}
                made = self.train(
                    str(len(runs)), protection | {"budget": budget}, grouped=grouped, training=BATCHES, **start
                )
                runs.append((rate, made["noise_multiplier"] / rows, ROUNDS))
                self.assert_spent(budget, *runs)
                self.assertAlmostEqual(made.get("group_epsilon", made["epsilon"]), budget, 4)
                self.assertNotRegex(made["warnings"], "budget|start_from")

    def test_a_run_ends_before_all_runs_exceed_it(self) -> None:
        self.train("first", {"noise_multiplier": 50})
        budget = renyi.epsilon((1, 50 / ROWS, ROUNDS + 3)) + 1e-6
        self.assertEqual(self.train("run", {"noise_multiplier": 50, "budget": budget}, start_from="first")["rounds"], 3)

    def test_an_account_without_groups_bounds_their_loss(self) -> None:
        noise = self.train("first", {"budget": 0.2}, grouped=False)["noise_multiplier"]
        made = self.train("run", {"budget": 1}, start_from="first")
        self.assert_spent(1, (1, noise / ROWS, ROUNDS), (1, made["noise_multiplier"] / ROWS, ROUNDS))
        self.train("first", {"budget": 0.5}, grouped=False, training=BATCHES)
        self.assert_refused(self.start("run", {"budget": 1}, start_from="first"), "for a group of 4 rows")
        self.assertAlmostEqual(self.train("run", {"budget": 3}, start_from="first")["group_epsilon"], 3, 4)

    def test_a_spent_budget_is_refused(self) -> None:
        self.train("first", {"budget": 1})
        for privacy in ({"budget": 1}, {"budget": 0.5, "noise_multiplier": 1000}):
            self.assert_refused(self.start("run", privacy, start_from="first"), "already has an epsilon of 1 ")
        self.assertFalse((self.folder / "run").exists())

    def test_a_model_without_an_epsilon_for_these_rows_is_refused(self) -> None:
        for earlier, reason in ((None, "these rows"), ({}, "these rows"), ({"unit": "miner", "budget": 1}, '"miner"')):
            self.train("first", earlier)
            self.assert_refused(self.start("run", {"budget": 9}, start_from="first"), reason)
            made = self.train("second", {"noise_multiplier": 50}, start_from="first")
            self.assertEqual(made["epsilon"], self.train("plain", {})["epsilon"])  # Neither has a bound.
            self.assertIn("no privacy is guaranteed, because the model", made["warnings"])
            self.assert_refused(self.start("run", {"budget": 9}, start_from="second"), "these rows")

    def test_a_model_of_other_data_leaves_the_whole_budget(self) -> None:
        self.train("public", None)
        self.write_visits(range(200, 320))
        made = self.train("run", {"budget": 1}, start_from="public")
        self.assert_spent(1, (1, made["noise_multiplier"] / ROWS, ROUNDS))


if __name__ == "__main__":
    unittest.main()
