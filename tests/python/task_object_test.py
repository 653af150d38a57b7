# SPDX-License-Identifier: Apache-2.0
"""A task object has every feature that needs only updates, and refuses the others."""

import pathlib
import random
import re
import tempfile
import unittest

import manual_examples
import numpy as np

import stakemine as sm


class Steps:
    """Miner i moves every parameter by i."""

    parameters = (1.0, 2.0, 3.0)
    flops = 1

    def __init__(self):
        self.calls = []

    def train(self, t):
        self.calls.append((t.round, t.miner))
        return np.full(3, float(t.miner))

    def evaluate(self, parameters):
        return {"train_loss": float(parameters[0])}


def network(**more):
    return {"seed": 1, "rounds": 2, "task": Steps(), "miners": [{"count": 4}, {"count": 1}], **more}


ROWS, RATE = [4, 9, 5, 12, 7, 6, 10], 0.1
X = np.random.default_rng(1).normal(size=(sum(ROWS), 8))
Y = X @ np.arange(8) + 3
HOLDER = np.repeat(range(len(ROWS)), ROWS)


class Regression:
    """Makes the steps of federated averaging on a linear model."""

    parameters = np.zeros(9)
    flops = 0

    def __init__(self, epochs=2):
        self.epochs = epochs

    def train(self, t):
        x, y = np.c_[X, np.ones(len(X))][t.miner == HOLDER], Y[t.miner == HOLDER]
        moved = t.parameters
        for _ in range(self.epochs):
            moved = moved - RATE * x.T @ (x @ moved - y) / len(y)
        return moved - t.parameters, len(y)

    def evaluate(self, parameters):
        return {"norm": np.linalg.norm(parameters)}


def halving(server):
    server.state[0] += server.move
    return server.parameters + server.state[0] / 2


TOP_K = [{"type": "top_k", "share": 0.4}]
POISSON = {"clients_per_round": 4, "client_sampling": "poisson"}
AUDIT = {"type": "audit", "probability": 1}
PRIVATE = {"unit": "miner", "clip": 0.5, "noise_multiplier": 0.3}
FEATURES = {
    "clients": {"/task/training/clients_per_round": 4},
    "a share of clients": {"/task/training/clients_per_round": "50 %"},
    "poisson": {f"/task/training/{key}": value for key, value in POISSON.items()},
    "adam": {"/task/training/server_optimizer": "adam", "/task/training/server_learning_rate": 0.3},
    "nesterov": {"/task/training/server_optimizer": "nesterov", "/task/training/beta1": 0.5},
    "own server": {"/task/training/server_optimizer": halving},
    "evaluation": {"/task/evaluation/every": 4},
    "top_k": {"/exchange/compression": TOP_K},
    "error feedback": {"/exchange/compression": TOP_K, "/exchange/error_feedback": 0.9},
    "gossip": {"/exchange/type": "gossip"},
    "all_reduce": {"/exchange/type": "all_reduce"},
    "tree": {"/exchange/type": "tree", "/exchange/fan_in": 3},
    "fragments": {"/exchange/fragments": 2, "/exchange/overlap/keep": 0.5},
    "private miners": {"/privacy": PRIVATE},
    "trusted coordinator": {"/privacy": {**PRIVATE, "noise_by": "coordinator"}},
    "secure aggregation": {"/privacy": {**PRIVATE, "secure_aggregation": {}}},
    "median": {"/aggregation": "coordinate_median"},
    # The order of two losses decides who leaves a ring, so the built-in task must take no time either.
    "lost messages": {"/protocol/deadline": "1 s", "/faults/loss/rate": 0.1, "/miners/0/speed": "1 Pflop/s"},
    "free rider": {"/miners/1": {"behavior": {"type": "free_rider", "sends": "last_update"}}},
    "copier": {"/miners/1": {"behavior": "copier"}},
    "sign flip": {"/miners/1": {"behavior": "sign_flip"}},
}


def regression(task, names):
    """A config and its changes. An attacker comes after the miners with rows, and has none."""
    changes = {pointer: value for name in names for pointer, value in FEATURES[name].items()}
    miners = [{"count": len(ROWS)}, *([changes.pop("/miners/1")] if "/miners/1" in changes else [])]
    if isinstance(task, Regression):
        task.samples = ROWS + [0] * (len(miners) - 1)
    report = {"attack_baselines": False, "privacy_costs": False}
    return {"seed": 3, "rounds": 6, "task": task, "miners": miners, "report": report}, changes


def built_in(epochs=2):
    training = {"type": "federated_averaging", "local_epochs": epochs, "learning_rate": RATE}
    data = sm.Arrays(X, Y, miner=HOLDER)
    return {"type": "learning", "data": data, "model": "linear_regression", "training": training}


def run_regression(task, names, **more):
    config, changes = regression(task, names)
    return sm.run(config, set={**changes, **more}, threads=1)


class EqualsTheBuiltInTask(unittest.TestCase):
    def assert_equal_runs(self, found, expected):
        np.testing.assert_allclose(found.parameters, expected.parameters, rtol=1e-9, atol=1e-12)
        np.testing.assert_array_equal(np.isnan(found.rounds["parameter_norm"]), np.isnan(expected.rounds["train_loss"]))
        self.assertEqual(found.summary["bytes"], expected.summary["bytes"])
        self.assertEqual(*(run.summary.get("privacy", {}).get("epsilon") for run in (found, expected)))

    def test_under_each_feature(self):
        plain = run_regression(built_in(), [])
        for name in FEATURES:
            with self.subTest(name):
                found = run_regression(Regression(), [name])
                self.assert_equal_runs(found, run_regression(built_in(), [name]))
                if name not in ("evaluation", "all_reduce", "tree"):
                    self.assertGreater(np.abs(found.parameters - plain.parameters).max(), 1e-3)

    def test_under_random_features_together(self):
        draw, ran = random.Random(1), 0
        for _ in range(120):
            names = draw.sample(list(FEATURES), draw.randint(2, 4))
            with self.subTest(names):
                try:
                    expected = run_regression(built_in(), names)
                except sm.ConfigError:
                    self.assertRaises(sm.ConfigError, run_regression, Regression(), names)
                    continue
                self.assert_equal_runs(run_regression(Regression(), names), expected)
                ran += 1
        self.assertGreater(ran, 40)

    def test_with_overlap_of_whole_rounds(self):
        overlap = {"/exchange/overlap/steps": 1}
        self.assert_equal_runs(*(run_regression(task, [], **overlap) for task in (Regression(1), built_in(1))))

    def test_with_counts_from_train_alone(self):
        for names in ([], ["clients"], ["median"], ["secure aggregation"], ["trusted coordinator"], ["free rider"]):
            with self.subTest(names):
                config, changes = regression(Regression(), names)
                del config["task"].samples
                self.assert_equal_runs(sm.run(config, set=changes), run_regression(built_in(), names))

    def test_with_audits_as_if_the_cheat_were_absent(self):
        for names in ([], ["clients"], ["top_k"]):
            with self.subTest(names):
                audited = run_regression(Regression(), names, **{"/protocol/verification": AUDIT})
                self.assert_equal_runs(audited, run_regression(built_in(), names))
        audited = run_regression(Regression(), ["copier"], **{"/protocol/verification": AUDIT})
        np.testing.assert_allclose(audited.parameters, run_regression(built_in(), []).parameters, rtol=1e-9)


class TaskObjects(unittest.TestCase):
    def test_refuse_what_needs_their_rows(self):
        for pointer, value in (
            ("/miners/1/behavior", "label_flip"),
            ("/miners/1/behavior", {"type": "backdoor", "features": [0]}),
            ("/miners/1/behavior", "lazy"),
            ("/task/training/learning_rate", 0.5),
            ("/task/training/type", "scaffold"),
            ("/task/evaluation/train_loss", False),
            ("/task/placement", "iid"),
            ("/task/type", "learning"),
        ):
            with self.subTest(value=value), self.assertRaisesRegex(sm.ConfigError, f"^{pointer}: .*TorchModel"):
                sm.run(network(), set={pointer: value})

    def test_refuse_what_their_features_contradict(self):
        gossip, audit = {"/exchange": "gossip"}, {"/protocol/verification": "audit"}
        for changes, message in (
            ({"/privacy": {"clip": 1}}, '/privacy/unit: .*"miner"'),
            ({"/task": {"type": Steps(), "training": {"local_epochs": 2}}}, "/task/training/local_epochs: "),
            ({"/task/training/clients_per_round": 0}, "/task/training/clients_per_round: "),
            ({"/protocol/verification": "majority"}, "/protocol/verification: "),
            ({**gossip, "/task/training/server_optimizer": "adam"}, "/task/training/server_optimizer: .*no server"),
            ({**gossip, "/exchange": {"type": "gossip", "compression": TOP_K}}, "/exchange/compression: "),
            ({**audit, "/privacy": {"unit": "miner", "clip": 1}}, "/protocol/verification: .*privacy"),
            ({**audit, "/exchange": {"compression": TOP_K, "error_feedback": 1}}, "/protocol/verification: .*memory"),
            ({**audit, "/exchange": {"fragments": 2}}, "/protocol/verification: .*memory"),
            ({"/exchange": {"fragments": 4}}, "/exchange/fragments: .*only 3 parameters"),
        ):
            with self.subTest(changes=changes), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(network(), set=changes)

    def test_weigh_an_update_by_the_samples_that_come_with_it(self):
        task = Steps()
        task.train = lambda t: (np.full(3, float(t.miner)), t.miner * t.round**t.miner)
        moves = [np.average(range(5), weights=[miner * at**miner for miner in range(5)]) for at in (1, 2)]
        for more in ({}, {"protocol": {"deadline": "1 h"}}):  # streamed, and stored
            np.testing.assert_allclose(sm.run(network(task=task, **more)).parameters[0], 1 + sum(moves))
        np.testing.assert_allclose(sm.run(network(task=task, aggregation={"weighting": "equal"})).parameters[0], 5)
        private = {"/privacy": {"unit": "miner", "clip": 1}, "/task/training": POISSON}
        with self.assertRaisesRegex(sm.RunError, "give the task its `samples`"):
            sm.run(network(task=task), set=private)
        for count, error in ((-1, ValueError), (np.nan, ValueError), ("many", TypeError)):
            task.train = lambda t, count=count: (np.zeros(3), count)
            with self.subTest(count=count), self.assertRaisesRegex(error, "number of samples"):
                sm.run(network(task=task))

    def test_may_return_a_tuple_of_two_parameters(self):
        task = Steps()
        task.parameters, task.train = (0, 0), lambda t: (1.0, 2.0)
        self.assertEqual(sm.run(network(task=task)).parameters.tolist(), [2, 4])

    def test_give_further_measures_their_columns(self):
        task = Steps()
        task.evaluate = lambda p: {"accuracy": 0.5, "first": p[0], **({"test_late": 1} if p[0] > 6 else {})}
        config = network(task={"type": task, "evaluation": {"every": 2}}, rounds=5)
        with tempfile.TemporaryDirectory() as folder:
            for run in (sm.run(config, out=f"{folder}/run"), sm.open(f"{folder}/run")):
                np.testing.assert_array_equal(run.rounds["test_first"], [np.nan, 5, np.nan, 9, 11])
                np.testing.assert_array_equal(run.rounds["test_late"], [np.nan, np.nan, np.nan, 1, 1])
                self.assertEqual(run.summary["test_accuracy"], 0.5)
        swept = sm.sweep(config, {"/task/training/server_learning_rate": [1, 2]}, seeds=1, metrics=["test_first"])
        self.assertEqual(list(swept.tables["sweep"]["test_first"]), [11, 21])
        task.evaluate = lambda _: {"loss": 1, "test_loss": 2}
        with self.assertRaisesRegex(ValueError, "both the column test_loss"):
            sm.run(config)

    def test_go_on_if_a_measure_is_not_finite(self):
        task = Steps()
        task.evaluate = lambda p: {"loss": np.inf if p[0] > 4 else 0.25, "accuracy": 0.5, "auc": np.float32("nan")}
        with self.assertWarnsRegex(RuntimeWarning, "test_loss was not finite"):
            run = sm.run(network(task=task))
        np.testing.assert_array_equal(run.rounds["test_loss"], [0.25, np.nan])
        self.assertEqual(run.summary["test_accuracy"], 0.5)

    def test_go_on_if_an_update_is_not_finite_after_the_first_round(self):
        task = Steps()
        task.train = lambda t: np.full(3, np.nan if t.miner == 4 and t.round >= first else float(t.miner))
        first = 2
        with self.assertWarnsRegex(RuntimeWarning, "some updates were not finite"):
            run = sm.run(network(task=task))
        np.testing.assert_allclose(run.parameters, np.add(task.parameters, 2 + 1.5))
        first = 1
        with self.assertRaisesRegex(ValueError, "expected finite numbers"):
            sm.run(network(task=task))

    def test_have_diverged_if_the_training_loss_is_not_finite(self):
        task = Steps()
        task.evaluate = lambda p: {"train_loss": np.nan if p[0] > 4 else 0.25}
        run = sm.run(network(task=task))
        self.assertEqual(run.findings[0]["clause"], "The training diverged.")

    def test_give_a_sweep_their_test_loss_and_auc(self):
        task = Steps()
        task.evaluate = lambda p: {"loss": p[0], "auc": 0.75}
        swept = sm.sweep(network(task=task), {"/rounds": [1, 2]}, seeds=1, metrics=["test_loss", "test_auc"])
        self.assertEqual(list(swept.tables["sweep"]["test_loss"]), [3, 5])
        self.assertEqual(list(swept.tables["sweep"]["test_auc"]), [0.75, 0.75])

    def test_are_judged_by_their_model_in_a_sweep(self):
        task, rate = Steps(), "/task/training/server_learning_rate"
        for evaluate in (lambda p: {"accuracy": p[0] / 10}, lambda p: {"loss": 1 / p[0]}):
            task.evaluate = evaluate
            self.assertRegex(sm.sweep(network(task=task), {rate: [1, 2]}, seeds=2).answer, "^[^`]*: `[^`]*2`")

    def test_state_their_epsilon(self):
        run = sm.run(network(privacy={"unit": "miner", "clip": 1, "budget": 3}))
        self.assertRegex(repr(run), r"epsilon +3 +\(for a miner")
        self.assertIn("no privacy is guaranteed", repr(sm.run(network(privacy={**PRIVATE, "noise_multiplier": 0}))))

    def test_warn_of_an_accuracy_in_per_cent_also_in_a_sweep(self):
        task = Steps()
        task.evaluate = lambda _: {"accuracy": 87.5}
        for start in (sm.run, lambda config: sm.sweep(config, {"/rounds": [1, 2]}, seeds=2, metrics=["test_accuracy"])):
            with self.assertWarnsRegex(RuntimeWarning, "test_accuracy is not between 0 and 1"):
                clauses = " ".join(finding["clause"] for finding in start(network(task=task)).findings)
            self.assertRegex(clauses, r"\b87\.5(?! %)")
            self.assertNotIn("8750", clauses)

    def test_must_return_one_array_or_a_pair(self):
        task = Steps()
        for answer in ((np.ones(3), 4, {}), [np.ones(3), 4], [np.ones(2), np.ones(1)]):
            task.train = lambda _, answer=answer: answer
            with self.subTest(answer), self.assertRaisesRegex(ValueError, r"or the tuple \(change, samples\)"):
                sm.run(network(task=task))

    def test_show_the_parameters_to_a_rule(self):
        seen = []

        def rule(r):
            seen.append(r.parameters.tolist())
            return np.ones(3)

        for more in ({}, {"pre": ["bucketing"]}):
            seen.clear()
            sm.run(network(aggregation={"type": rule, **more}))
            self.assertEqual(seen, [[1, 2, 3], [2, 3, 4]])

    def test_catch_a_free_rider_in_an_audit(self):
        task, audited = Steps(), []

        def train(t):
            audited.extend([t.miner] * t.is_audit)
            return t.rng.normal(size=3)

        task.train = train
        run = sm.run(network(task=task), set={"/miners/1/behavior": "free_rider", "/protocol/verification": AUDIT})
        self.assertEqual(list(run.rounds["wrong_caught"]), [1, 1])
        self.assertEqual(list(run.rounds["right_rejected"]), [0, 0])
        self.assertEqual(set(audited), set(range(5)))

    def test_count_their_rounds_in_the_asynchronous_mode(self):
        config = network(rounds=12, protocol={"mode": "asynchronous"})
        sm.run(config)
        self.assertGreater(max(config["task"].calls)[0], 5)

    def test_resume_with_the_state_of_all_features(self):
        def stop(record):
            if record.round == 3:
                raise StopIteration

        for names in (("error feedback", "adam", "clients", "private miners", "free rider"), ("gossip",)):
            with self.subTest(names=names), tempfile.TemporaryDirectory() as folder:
                config, changes = regression(Regression(), names)
                straight = sm.run(config, set=changes)
                self.assertLess(sm.run(config, set=changes, out=f"{folder}/run", on_round=stop).summary["rounds"], 6)
                resumed = sm.run(config, set=changes, out=f"{folder}/run", resume=True)
                self.assertEqual(resumed.digest, straight.digest)
                np.testing.assert_array_equal(resumed.rounds["test_norm"], straight.rounds["test_norm"])

    def test_run_as_the_manual_shows(self):
        page = (pathlib.Path(__file__).parents[2] / "docs" / "code/training-loops.md").read_text(encoding="utf-8")
        names = {}
        exec(re.search(r"```python\n(.*?)```", page, re.DOTALL)[1], names)
        self.assertLess(list(names["run"].rounds["test_error"])[-1], 0.2)
        manual_examples.check_example(self, "code/training-loops.md")

    def test_accept_attacks_on_updates(self):
        run = sm.run(network(), set={"/miners/1/behavior": {"type": "sign_flip", "scale": 1}})
        np.testing.assert_allclose(run.parameters, np.array(Steps.parameters) + 2 * (0 + 1 + 2 + 3 - 1.5) / 5)

    def test_leave_their_parameters_in_the_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            sm.run(network(), out=f"{folder}/run")
            self.assertEqual(sm.open(f"{folder}/run").parameters.tolist(), [5, 6, 7])
            self.assertEqual(sm.run(network(), out=f"{folder}/run", resume=True).parameters.tolist(), [5, 6, 7])

    def test_are_called_in_order_with_any_number_of_threads(self):
        miners = [{"count": 40, "speed": {"type": "uniform", "minimum": 1, "maximum": 9}}]
        for more in ({}, {"aggregation": "coordinate_median"}, {"protocol": {"quorum": 0.5}}):
            config = network(miners=miners, **more)
            sm.run(config, threads=4)
            self.assertEqual(config["task"].calls, sorted(config["task"].calls))
            self.assertGreaterEqual(len(config["task"].calls), 40)


if __name__ == "__main__":
    unittest.main()
