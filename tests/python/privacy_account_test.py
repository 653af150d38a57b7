# SPDX-License-Identifier: Apache-2.0
"""Epsilon counts the noise that was really added, and the runs that trained the starting model."""

import json
import math
import pathlib
import tempfile
import unittest

import stakemine as sm

import numpy as np

SECURE = {"clip": 1, "budget": 1, "secure_aggregation": {"dropout": 0, "colluding": 0}}
NOISY = {"clip": 1, "noise_multiplier": 20}
RIDERS = [{"count": 4}, {"count": 6, "behavior": "free_rider"}]


def run(privacy, out=None, miners=({"count": 10},), rounds=5, **task):
    data = {"type": "make_classification", "n_samples": 200, "n_features": 100, "random_state": 1}
    task = {"type": "learning", "data": data, "placement": "iid", **task}
    config = {"seed": 1, "rounds": rounds, "task": task, "miners": miners}
    report = {"privacy_costs": False, "attack_baselines": False}
    return sm.run({**config, "report": report, **({"privacy": privacy} if privacy else {})}, out=out, force=True)


def epsilon_of(noise, rounds, rate=1):
    request = {"query": "epsilon", "rate": rate, "rounds": rounds, "noise_multiplier": noise, "delta": 1e-5}
    return sm.calc("privacy", request)["epsilon"]


def warnings_of(made):
    return " ".join(made.summary.get("warnings", []))


class MissingNoise(unittest.TestCase):
    def test_raises_epsilon(self):
        for rate in (0.5, 1):
            made = run(SECURE, miners=RIDERS, rounds=20, training={"type": "distributed_gradient", "batch_share": rate})
            expected = epsilon_of(made.summary["privacy"]["noise_multiplier"] * math.sqrt(0.4), 20, rate)
            found = [made.summary["privacy"]["epsilon"], made.rounds.epsilon.iloc[-1], made.miners.epsilon[0]]
            np.testing.assert_allclose(found, expected)
        self.assertIn("only 63 % of it, and epsilon is 1.65 where 1 was planned", warnings_of(made))

    def test_counts_in_its_own_rounds(self):
        training = {"type": "federated_averaging", "clients_per_round": 5}
        privacy = {**SECURE, "unit": "miner", "noise_multiplier": 30, "budget": 100}
        seen = []

        class Noting:
            parameters, flops = [0.0], 1

            def train(self, t):
                seen.append((t.round, t.miner))
                return [1.0]

            def evaluate(self, parameters):
                return {}

        config = {"seed": 1, "rounds": 12, "miners": RIDERS, "task": {"type": Noting(), "training": training}}
        made = sm.run({**config, "privacy": privacy, "report": {"privacy_costs": False, "attack_baselines": False}})
        honest = np.bincount([number for number, _ in seen])
        for miner in range(4):  # Without sampling of units, the inverse variances of the rounds add up.
            weight = sum(5 / honest[number] for number, other in seen if other == miner)
            self.assertAlmostEqual(made.miners.epsilon[miner], epsilon_of(30 / math.sqrt(weight), 1))
        self.assertEqual(made.summary["privacy"]["epsilon"], made.miners.epsilon.max())

    def test_is_planned_for_with_colluding(self):
        made = run({**SECURE, "secure_aggregation": {"dropout": 0, "colluding": 0.6}}, miners=RIDERS)
        self.assertAlmostEqual(made.summary["privacy"]["epsilon"], 1, 4)
        self.assertEqual(warnings_of(made), "")


class StartingModels(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.first, self.second = pathlib.Path(folder.name, "first"), pathlib.Path(folder.name, "second")

    def test_bring_new_noise_and_their_account(self):
        for more in ({}, {"noise_by": "coordinator"}, {"secure_aggregation": {}}):
            privacy = {"clip": 1, "noise_multiplier": 200, **more}
            first, second = run(privacy, self.first), run(privacy, self.second, start_from=self.first)
            self.assertLess(abs(np.corrcoef(first.parameters, second.parameters - first.parameters)[0, 1]), 0.3)
            third = run(privacy, start_from=self.second)
            self.assertAlmostEqual(third.summary["privacy"]["epsilon"], epsilon_of(200, 15))
            self.assertEqual(warnings_of(third), "")

    def test_bring_new_draws_of_miners(self):
        privacy = {"unit": "miner", "clip": 1, "noise_multiplier": 5, "noise_by": "coordinator"}
        training = {"type": "federated_averaging", "clients_per_round": 5, "client_sampling": "poisson"}
        first = run(privacy, self.first, training=training)
        second = run(privacy, training=training, start_from=self.first)
        self.assertNotEqual(first.rounds.participants.tolist(), second.rounds.participants.tolist())

    def test_without_an_account_leave_all_later_runs_without_a_guarantee(self):
        for earlier in (None, {"unit": "miner", "clip": 1, "budget": 1}):
            run(earlier, self.first)
            for made in (run(NOISY, self.second, start_from=self.first), run(NOISY, start_from=self.second)):
                self.assertIn("no privacy is guaranteed, because the model", warnings_of(made))

    def test_with_a_damaged_account_are_refused(self):
        run(SECURE, self.first)
        model = json.loads((self.first / "model.json").read_text())
        model["privacy"]["divergences"].pop()
        (self.first / "model.json").write_text(json.dumps(model))
        with self.assertRaisesRegex(sm.ConfigError, "divergences are damaged"):
            run(SECURE, start_from=self.first)


class ClassWeights(unittest.TestCase):
    def test_that_clipping_undoes_get_a_warning(self):
        narrow, wide = (run({"clip": clip, "noise_multiplier": 0}, class_weights={"1": 9}) for clip in (0.1, 1000))
        self.assertIn("counts 1 times as much as the lightest, instead of 9 times", warnings_of(narrow))
        self.assertEqual(warnings_of(wide), "")


class SmallClip(unittest.TestCase):
    def test_that_slows_a_regression_gets_advice_that_helps(self):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            (folder / "stays.csv").write_text("age,days\n" + "".join(f"{i / 10},{15 + i / 100}\n" for i in range(900)))
            data = {"type": "csv", "path": str(folder / "stays.csv"), "label": "days", "standardize": True}
            task = {"type": "learning", "data": data, "placement": "iid", "model": "linear_regression"}
            task["training"] = {"type": "distributed_gradient", "learning_rate": 0.1}
            config = {"seed": 1, "rounds": 100, "task": task, "miners": [{"count": 3}]}
            for clip, is_too_small in ((1, True), (10, False)):
                out = folder / str(clip)
                made = sm.run({**config, "privacy": {"clip": clip, "budget": 2}}, out=out)
                self.assertEqual("no better than a guess" in made.answer, is_too_small)
                self.assertEqual("clipping may have made the steps too short" in str(made.findings), is_too_small)


class SecureSum(unittest.TestCase):
    def test_of_local_steps_is_right_if_one_number_is_the_largest_of_all_updates(self):
        x = np.linspace(-1, 1, 200)
        task = {"type": "learning", "model": "linear_regression", "training": "federated_averaging", "placement": "iid"}
        for intercept in (10, -10):
            data = sm.Arrays(x[:, None], intercept + 2 * x)
            config = {"seed": 1, "rounds": 30, "miners": [{"count": 4}], "task": task | {"data": data}}
            plain = sm.run(config | {"privacy": {"clip": 1000}})
            secure = sm.run(config | {"privacy": {"clip": 1000, "secure_aggregation": {}}})
            np.testing.assert_allclose(secure.parameters, plain.parameters, rtol=1e-9)


class FewFeatures(unittest.TestCase):
    def records_read(self, rows, miners):
        data = {"type": "make_regression", "n_samples": rows, "n_features": 1, "n_informative": 1}
        task = {"type": "learning", "data": data, "placement": "iid", "model": "linear_regression"}
        task["training"] = {"type": "distributed_gradient", "learning_rate": 0.1}
        config = {"seed": 1, "rounds": 100, "task": task, "miners": [{"count": miners}]}
        privacy = sm.run({**config, "privacy": {"clip": 10, "budget": 2}}).summary["privacy"]
        return privacy["records_read"], privacy["unprotected"]["records_read"]

    def test_noise_reads_no_record(self):
        self.assertEqual(self.records_read(900, 3), (0, 0))

    def test_the_only_record_of_a_miner_is_read_without_noise(self):
        self.assertEqual(self.records_read(20, 15), (0, 15))


if __name__ == "__main__":
    unittest.main()
