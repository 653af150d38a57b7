# SPDX-License-Identifier: Apache-2.0
"""A run reports the model that it returns, for the modules that people write. `torch_model_test.py` runs these cases."""

import concurrent.futures
import copy
import pathlib
import sys
import tempfile
import unittest
import warnings

import stakemine as sm

import manual_examples
import numpy as np
import torch
from torch import nn
from torch.nn import functional
from torch.nn.utils import prune

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from needs import needs_module  # noqa: E402

RANDOM = np.random.default_rng(0)
X = RANDOM.normal(size=(132, 4))
Y = (X[:, 0] + 0.3 * RANDOM.normal(size=132) > 0.8).astype(int)
AVERAGING = {"type": "federated_averaging", "local_steps": 3, "learning_rate": 0.5}


def network(module, x=X, y=Y, *, miner=None, training=AVERAGING, **options):
    data = sm.Arrays(x, y, test=(x, y), miner=np.arange(len(x)) % 4 if miner is None else miner)
    task = {"type": "learning", "model": sm.TorchModel(module, **options), "data": data, "training": training}
    return {"seed": 1, "rounds": 5, "task": task, "miners": [{"count": 4}], "report": {"privacy_costs": False}}


def wrapped(forward, **parts):
    """A module with these layers and tensors, and forward(self, x)."""
    module = type("Own", (nn.Module,), {"forward": forward})()
    for name, part in parts.items():
        is_buffer = isinstance(part, torch.Tensor) and not isinstance(part, nn.Parameter)
        module.register_buffer(name, part) if is_buffer else setattr(module, name, part)
    return module


def sorted_rows(copies):
    """More rows than are evaluated at once, in the order of their classes."""
    order = np.argsort(Y).repeat(copies)
    return torch.tensor(X[order]), torch.tensor(Y[order])


class Case(unittest.TestCase):
    """A warning fails a test, so the run's own check of its model applies to each."""

    def setUp(self):
        caught = warnings.catch_warnings()
        caught.__enter__()
        self.addCleanup(caught.__exit__, None, None, None)
        warnings.simplefilter("ignore")
        warnings.filterwarnings("error", "/task/model", RuntimeWarning)
        torch.manual_seed(0)

    def assert_same(self, run, other):
        np.testing.assert_allclose(run.parameters, other.parameters, rtol=0, atol=1e-9)
        self.assertEqual(run.summary["test_accuracy"], other.summary["test_accuracy"])
        self.assertAlmostEqual(run.summary["scores"]["predicted_rate"], other.summary["scores"]["predicted_rate"])


class Classifiers(Case):
    def test_with_one_output_are_alike_as_logit_and_as_probability(self):
        def own_loss(p, y):
            return functional.binary_cross_entropy(p[:, 0], y.double())

        line = nn.Linear(4, 1)
        with torch.no_grad():  # All its logits lie between 0 and 1 at first.
            line.weight.mul_(0.01), line.bias.fill_(0.5)
        expected = sm.run(network(line))
        found = (expected.model(torch.tensor(X))[:, 0] > 0).numpy()
        self.assertEqual(expected.summary["test_accuracy"], (found == Y).mean())
        self.assertGreater(expected.summary["test_accuracy"], 0.85)
        sigmoid = nn.Sequential(line, nn.Sigmoid())
        for name, config in {
            "indices": network(line, loss=nn.BCEWithLogitsLoss()),
            "real labels": network(line, X, Y.astype(float), loss=nn.BCEWithLogitsLoss()),
            "a column": network(line, X, 1.0 * Y[:, None], loss=lambda z, y: nn.BCEWithLogitsLoss()(z, y)),
            "sigmoid": network(sigmoid),
            "BCELoss": network(sigmoid, loss=nn.BCELoss()),
            "own loss": network(sigmoid, loss=own_loss),
            "own sigmoid": network(
                wrapped(lambda m, x: 1 / (1 + (-m.line(x)[:, 0]).exp()), line=line), loss=nn.BCELoss()
            ),
        }.items():
            with self.subTest(name):
                self.assert_same(sm.run(config), expected)

    def test_with_several_outputs_are_alike_in_each_form(self):
        def form(forward):
            return wrapped(lambda m, x: forward(m, x, m.line(x)), line=line)

        line, entropy = nn.Linear(4, 2), functional.cross_entropy
        expected = sm.run(network(line))
        for name, config in {
            "softmax": network(nn.Sequential(line, nn.Softmax(1)), loss=lambda p, y: functional.nll_loss(p.log(), y)),
            "log_softmax": network(nn.Sequential(line, nn.LogSoftmax(1)), loss=nn.NLLLoss()),
            "softmax only to predict": network(form(lambda m, x, z: z if m.training else z.softmax(1))),
            "dict": network(form(lambda m, x, z: {"hidden": -z, "logits": z}), loss=nn.CrossEntropyLoss()),
            "features first": network(form(lambda m, x, z: (x, z))),
            "two heads": network(form(lambda m, x, z: (-z, z)), loss=lambda out, y: entropy(out[1], y)),
            "tuple in training": network(
                form(lambda m, x, z: (z, z) if m.training else z),
                loss=lambda out, y: (
                    (entropy(out[0], y) + entropy(out[1], y)) / 2 if isinstance(out, tuple) else entropy(out, y)
                ),
            ),
        }.items():
            with self.subTest(name):
                self.assert_same(sm.run(config), expected)

    def test_have_metrics_of_all_test_rows(self):
        def recall(outputs, y):
            return (outputs["logits"].argmax(1) * y).sum() / y.sum()

        module = wrapped(lambda m, x: {"logits": m.line(x), "penalty": m.line.bias.sum()}, line=nn.Linear(4, 2))
        x, y = sorted_rows(5)
        data = sm.Arrays(X, Y, test=(x, y))
        run = sm.run(network(module, metrics={"recall": recall}), set={"/task/data": data})
        self.assertAlmostEqual(run.rounds.test_recall.iloc[-1], recall(run.model(x), y).item())

    def test_have_the_mean_of_a_metric_if_outputs_have_no_axis_of_rows(self):
        def error(outputs, y):
            return (outputs.T - y).square().mean()

        x = sorted_rows(5)[0]
        module = wrapped(lambda m, x: m.line(x).T, line=nn.Linear(4, 3))
        run = sm.run(network(module, x, x[:, :3], loss=error, metrics={"error": error}), rounds=1)
        self.assertAlmostEqual(run.rounds.test_error.iloc[-1], error(run.model(x), x[:, :3]).item())

    def test_need_classes_for_the_default_loss(self):
        for outputs, y in ((1, X[:, :1]), (1, X[:, 0]), (2, X[:, :2]), (2, 1.0 * (X[:, :2] > 0)), (2, 1.0 * Y)):
            with self.subTest(y.shape), self.assertRaisesRegex(sm.ConfigError, "default loss is cross entropy"):
                sm.run(network(nn.Linear(4, outputs), X, y))
        line = nn.Linear(4, 2)
        np.testing.assert_allclose(sm.run(network(line, X, np.eye(2)[Y])).parameters, sm.run(network(line)).parameters)


class Weights(Case):
    STEP = {"type": "distributed_gradient", "learning_rate": 0.5}

    def test_of_classes_and_of_the_loss_equal_those_of_the_built_in_model(self):
        line, weights = nn.Linear(4, 2), torch.tensor([1.0, 9.0])
        nn.init.zeros_(line.weight), nn.init.zeros_(line.bias)
        built_in = {"type": "multilayer_perceptron", "hidden": [], "l2": 0, "initial": "zero"}
        losses = (nn.CrossEntropyLoss(weight=weights), lambda z, y: functional.cross_entropy(z, y, weights))
        for name, miner, more in (
            ("mixed", None, {}),
            ("one class each", 2 * Y + np.arange(len(Y)) % 2, {}),
            ("private", None, {"/privacy": {"clip": 5, "noise_multiplier": 0.01}}),
        ):
            with self.subTest(name):
                config, weighed = (
                    network(line, miner=miner, training=self.STEP),
                    {**more, "/task/class_weights": {"1": 9}},
                )
                expected, found = sm.run(config, set={**weighed, "/task/model": built_in}), sm.run(config, set=weighed)
                self.assert_same(found, expected)
                np.testing.assert_allclose(found.rounds.train_loss, expected.rounds.train_loss)
                for loss in losses:
                    self.assert_same(
                        sm.run(config, set={**more, "/task/model": sm.TorchModel(line, loss=loss)}), expected
                    )

    def test_of_the_loss_count_in_reported_losses(self):
        loss, (x, y) = nn.CrossEntropyLoss(weight=torch.tensor([1.0, 9.0])), sorted_rows(5)
        for changes in ({}, {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 0.01}}):
            run = sm.run(network(nn.Linear(4, 2), x, y, loss=loss, training=self.STEP), set=changes)
            for column in ("train_loss", "test_loss"):
                self.assertAlmostEqual(run.rounds[column].iloc[-1], loss(run.model(x), y).item())

    def test_leave_out_ignored_targets(self):
        x, tokens = sorted_rows(1)
        tokens = torch.stack([tokens, 1 - tokens, tokens], 1)
        tokens[:40, 1:] = 255
        module = nn.Sequential(nn.Linear(4, 6), nn.Unflatten(1, (2, 3))).double()
        loss = nn.CrossEntropyLoss(torch.tensor([1.0, 9.0]).double(), ignore_index=255)
        with self.assertWarnsRegex(RuntimeWarning, "ignores some targets"):
            run = sm.run(network(module, x, tokens, loss=loss, training=self.STEP))
        self.assertAlmostEqual(run.rounds.test_loss.iloc[-1], loss(run.model(x), tokens).item())
        with self.assertWarnsRegex(RuntimeWarning, "ignores a class"):
            sm.run(network(nn.Linear(4, 2), loss=nn.CrossEntropyLoss(ignore_index=1)), rounds=1)

    def test_of_zero_in_a_whole_batch_give_a_finite_loss(self):
        x, tokens = (rows[:513] for rows in sorted_rows(4))
        tokens = torch.stack([tokens, tokens], 1)
        tokens[512] = -100
        module = nn.Sequential(nn.Linear(4, 4), nn.Unflatten(1, (2, 2))).double()
        with self.assertWarnsRegex(RuntimeWarning, "give the loss as a metric"):
            run = sm.run(network(module, x, tokens, metrics={"exact": functional.cross_entropy}), rounds=1)
        exact = functional.cross_entropy(run.model(x), tokens).item()
        self.assertAlmostEqual(run.rounds.test_exact.iloc[-1], exact)
        self.assertAlmostEqual(run.rounds.test_loss.iloc[-1], exact * 512 / 513)


class Modules(Case):
    def test_keep_frozen_statistics_also_in_a_second_run(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 2))
        module[1].running_mean.fill_(0.5)
        module[:2].requires_grad_(False).eval()
        for _ in range(2):
            module = sm.run(
                network(module), set={"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 0}}
            ).model
            self.assertEqual(module[1].running_mean.tolist(), [0.5] * 4)
        trained = sm.run(network(module.requires_grad_(True))).model  # It is wholly in evaluation mode.
        self.assertNotEqual(trained[1].running_mean.tolist(), [0.5] * 4)

    def test_print_what_the_manual_shows(self):
        manual_examples.check_example(self, "code/pytorch.md")

    def test_learn_from_a_last_batch_of_one_row(self):
        training = {"type": "federated_averaging", "batch_size": 32}
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 2))
        run = sm.run(network(module, training=training))
        self.assertEqual(run.model[1].num_batches_tracked, 5)
        module[1] = nn.BatchNorm1d(4, track_running_stats=False)
        self.assertEqual(sm.run(network(module, training=training)).summary["rounds"], 5)

    def test_take_single_rows_although_they_squeeze(self):
        line, (x, y) = nn.Linear(4, 1), (rows[15:] for rows in sorted_rows(4))  # One row is left after 512.
        options = {"loss": nn.BCEWithLogitsLoss(), "metrics": {"rows": lambda z, _: z.numel()}}
        private = {"/privacy": {"clip": 1, "noise_multiplier": 0.1}, "/task/training/batch_share": 0.01}
        for changes in ({"/task/training/batch_size": 64}, private):
            run, expected = (
                sm.run(network(wrapped(forward, line=line), x, y, **options), set=changes, rounds=2)
                for forward in (lambda m, x: m.line(x).squeeze(), lambda m, x: m.line(x)[:, 0])
            )
            self.assert_same(run, expected)
            self.assertEqual(run.rounds.test_rows.tolist(), [513, 513])

    def test_that_normalise_over_a_batch_have_no_privacy_of_records(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4, track_running_stats=False), nn.Linear(4, 2))
        config = {**network(module, training="distributed_gradient"), "privacy": {"clip": 1, "noise_multiplier": 1}}
        with self.assertRaisesRegex(sm.ConfigError, "normalises over the rows of a batch"):
            sm.run(config)
        self.assertEqual(sm.run(config, set={"/privacy/unit": "miner"}).summary["rounds"], 5)

    def test_leave_unused_parameters_as_pytorch_does(self):
        def forward(m, x):
            return m.used(x) + (m.sometimes(x) if m.training and m.used.bias[0] > 0.05 else 0)

        module = wrapped(forward, used=nn.Linear(4, 2), sometimes=nn.Linear(4, 2), never=nn.Linear(4, 3))
        nn.init.constant_(module.used.bias, 0.1)
        plain, y = copy.deepcopy(module), torch.tensor(1 - Y)
        optimizer = torch.optim.SGD(plain.parameters(), lr=0.05, momentum=0.9, weight_decay=0.1)
        for _ in range(9):
            optimizer.zero_grad()
            functional.cross_entropy(plain(torch.tensor(X)), y).backward()
            optimizer.step()
        self.assertIsNone(plain.sometimes.bias.grad)
        sgd = {"type": "sgd", "momentum": 0.9, "weight_decay": 0.1}
        training = {**AVERAGING, "local_steps": 9, "learning_rate": 0.05, "local_optimizer": sgd}
        run = sm.run({**network(module, X, 1 - Y, miner=0 * Y, training=training), "miners": [{}], "rounds": 1})
        torch.testing.assert_close(run.model.state_dict(), plain.state_dict())

    def test_are_trained_if_scripted(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 2))
        expected = sm.run(network(module))
        self.assert_same(sm.run(network(torch.jit.script(module))), expected)
        self.assert_same(sm.run(network(nn.Sequential(torch.jit.script(module[0]), *module[1:]))), expected)

    def test_keep_complex_buffers_and_frozen_parameters_that_change(self):
        def rotated(m, x):
            return m.line(torch.view_as_real(torch.view_as_complex(x.reshape(-1, 2, 2)) * m.turn).flatten(1))

        def centred(m, x):
            if m.training:
                m.kept.data.lerp_(x.mean(0), 0.5)
            return m.line(x - m.kept)

        def averaged(m, x):
            if m.training:
                m.kept.data.lerp_(m.line.weight.data, 0.5)
            return m.line(x) if m.training else x @ m.kept.T + m.line.bias

        line = nn.Linear(4, 2)
        for module, x in (
            (wrapped(rotated, line=line, turn=torch.polar(torch.ones(2), torch.tensor([1.5, 2]))), X),
            (wrapped(centred, line=line, kept=nn.Parameter(torch.zeros(4), requires_grad=False)), X + 3),
            (wrapped(averaged, line=line, kept=nn.Parameter(line.weight.detach().clone(), requires_grad=False)), X),
        ):
            run = sm.run(network(module, x))
            self.assertEqual(run.summary["test_accuracy"], (run.model(torch.tensor(x)).argmax(1).numpy() == Y).mean())
            self.assertGreater(run.summary["test_accuracy"], 0.85)

    def test_may_keep_tensors_that_they_have_computed(self):
        def remembering(m, x):
            m.scores = m.line(x * m.scale)
            return m.scores

        line = nn.Linear(4, 2)
        self.assert_same(sm.run(network(wrapped(remembering, line=line, scale=torch.ones(4)))), sm.run(network(line)))
        pruned = sm.run(network(prune.custom_from_mask(line, "weight", torch.eye(2, 4))))
        self.assertGreater(pruned.summary["test_accuracy"], 0.85)

    def test_get_their_parameters_although_they_limit_them(self):
        def limited(m, x):
            m.line.weight.data = m.line.weight.data.clamp(-50, 50)
            return m.line(x)

        line = nn.Linear(4, 2)
        with self.assertWarnsRegex(RuntimeWarning, "changes its own parameters"):
            run = sm.run(network(wrapped(limited, line=line)))
        self.assert_same(run, sm.run(network(line)))
        with self.assertWarnsRegex(RuntimeWarning, "changes its own parameters"):
            sm.run(network(nn.Sequential(nn.Embedding(2, 2, max_norm=9), nn.Flatten()), Y[:, None]))

    def test_have_an_error_only_if_their_outputs_estimate_the_targets(self):
        for loss, has_error in (
            (lambda z, y: functional.binary_cross_entropy_with_logits(z, y), False),
            (nn.PoissonNLLLoss(), False),
            (lambda z, y: torch.max(0.9 * (y - z), 0.1 * (z - y)).mean(), True),
            (lambda z, y: functional.mse_loss(z, y).sqrt(), True),
        ):
            run = sm.run(network(nn.Linear(4, 4), X, 1.0 * (X > 0), loss=loss), rounds=1)
            self.assertEqual("test_rmse" in run.summary, has_error)
        counts = sm.run(network(nn.Linear(4, 1), X, 250 + X[:, :1], loss=nn.PoissonNLLLoss()), rounds=1)
        self.assertNotIn("test_rmse", counts.summary)

    def test_count_the_work_of_fused_kernels(self):
        def work(layer, width):
            def forward(m, x):
                states = m.layer(x)
                return m.head((states[0] if isinstance(states, tuple) else states)[:, -1])

            module = wrapped(forward, layer=layer, head=nn.Linear(width, 2)).float()
            config = network(module, RANDOM.normal(size=(4, 40, 8)), Y[:4], training="distributed_gradient")
            return sm.run(config, rounds=1, set={"/miners/0/speed": "1 flop/s"}).miners.compute_s[0]

        products = 2 * 40 * 4 * 16 * (8 + 16)  # of the forward pass; the backward pass needs one to two times as many
        self.assertTrue(2 * products < work(nn.LSTM(8, 16, batch_first=True), 16) < 3.1 * products)
        with_dropout, without = (work(nn.TransformerEncoderLayer(8, 2, 8, p, batch_first=True), 8) for p in (0.1, 0))
        self.assertEqual(without, with_dropout)

    def test_get_a_warning_for_what_is_not_simulated(self):
        def hidden_state(m, x):
            m.shift = x.mean(0) if m.training else getattr(m, "shift", 0)
            return m.line(x - m.shift)

        def noisy(m, x):
            return m.line(functional.dropout(x, training=True))

        def elementwise(m, x):
            return m.line((x[:, :, None] * m.weights).sum(1)[:, :4])

        for config, message in (
            (
                network(wrapped(hidden_state, line=nn.Linear(4, 2)), X + 3),
                "reports a test_accuracy of .*`run.model` has",
            ),
            (network(wrapped(noisy, line=nn.Linear(4, 1)), X, X[:, :1], loss=nn.SmoothL1Loss()), "reports a test_"),
            (network(nn.Linear(4, 2), loss=nn.CrossEntropyLoss(reduction="sum")), "the loss is a sum"),
            (network(nn.Linear(4, 2).bfloat16()), "bfloat16, but the run computes and sends them in float32"),
            (network(wrapped(elementwise, line=nn.Linear(4, 2), weights=nn.Parameter(torch.rand(4, 99)))), "`flops`"),
        ):
            with self.subTest(message), self.assertWarnsRegex(RuntimeWarning, message):
                sm.run(config)


class StoredRuns(Case):
    def test_are_not_continued_with_another_model(self):
        def model(dropout=0.0, weight=1.0, shift=0.0, factor=1.0, is_own=False):
            torch.manual_seed(0)
            module, weights = nn.Sequential(nn.Dropout(dropout), nn.Linear(4, 2)), torch.tensor([1, weight])
            module.register_buffer("shift", torch.tensor(shift), persistent=False)
            custom = lambda z, y: factor * functional.cross_entropy(z, y, weights)  # noqa: E731
            return {"/task/model": sm.TorchModel(module, loss=custom if is_own else nn.CrossEntropyLoss(weights))}

        def resume(folder, **options):
            return sm.run(network(None), set=model(**options), out=f"{folder}/run", resume=True).digest

        # Tensors are no code, but a part of the config.
        for is_own, of_config, of_code in ((False, ("weight", "shift"), "dropout"), (True, ("weight",), "factor")):
            with tempfile.TemporaryDirectory() as folder:
                first = sm.run(network(None), set=model(is_own=is_own), out=f"{folder}/run")
                self.assertEqual(resume(folder, is_own=is_own), first.digest)
                for name in of_config:
                    with self.subTest(name), self.assertRaisesRegex(sm.ConfigError, "exists already"):
                        resume(folder, is_own=is_own, **{name: 0.5})
                with self.assertWarnsRegex(RuntimeWarning, "computed again"):
                    self.assertNotEqual(resume(folder, is_own=is_own, **{of_code: 0.5}), first.digest)

    def test_are_computed_again_with_other_code(self):
        def run(folder, result):
            names = {"nn": nn, "__name__": "__main__"}
            exec(f"class Net(nn.Linear):\n def forward(self, x):\n  return super().forward(x){result}", names)
            torch.manual_seed(0)
            model = {"/task/model": sm.TorchModel(names["Net"](4, 2))}
            return sm.run(network(None), set=model, out=f"{folder}/run", resume=True).digest

        with tempfile.TemporaryDirectory() as folder:
            first = run(folder, " * 2")
            self.assertEqual(run(folder, " * 2"), first)
            for result in (" * 3", " / 2"):
                with self.subTest(result), self.assertWarnsRegex(RuntimeWarning, "computed again"):
                    self.assertNotEqual(run(folder, result), first)

    def test_are_the_start_of_another_run(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 2))
        with tempfile.TemporaryDirectory() as folder:
            sm.run(network(module), rounds=2, out=f"{folder}/run")
            start = {"/task/start_from": f"{folder}/run"}
            second = sm.run(network(module), rounds=3, set=start)
            torch.testing.assert_close(second.model.state_dict(), sm.run(network(module)).model.state_dict())
            for other, message in ((nn.Linear(4, 2), "has the buffer"), (module[:2], "38 parameters")):
                with self.assertRaisesRegex(sm.ConfigError, f"^/task/start_from: .*{message}"):
                    sm.run(network(other), set=start)

    def test_pass_their_statistics_to_a_frozen_layer(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Linear(4, 2))
        with tempfile.TemporaryDirectory() as folder:
            first = sm.run(network(module), out=f"{folder}/run")
            module[1].eval()
            with self.assertWarnsRegex(RuntimeWarning, 'does not change the buffer "1.running_mean"'):
                second = sm.run(network(module), set={"/task/start_from": f"{folder}/run"})
        torch.testing.assert_close(second.model[1].running_mean, first.model[1].running_mean)
        self.assertFalse(module[1].running_mean.any())

    def test_notice_another_module_with_as_many_parameters(self):
        def module():
            return nn.Sequential(nn.Linear(4, 8).requires_grad_(False), nn.Linear(8, 2))

        with tempfile.TemporaryDirectory() as folder:
            first = sm.run(network(module()), out=f"{folder}/run")
            start, stored = {"/task/start_from": f"{folder}/run"}, sm.open(f"{folder}/run")
            with warnings.catch_warnings():
                warnings.filterwarnings("error", ".*frozen")
                sm.run(network(first.model), set=start)
                sm.TorchModel(first.model).trained(stored)
            with self.assertWarnsRegex(RuntimeWarning, "/task/start_from: .*other frozen parameters"):
                sm.run(network(module()), set=start)
            with self.assertWarnsRegex(RuntimeWarning, "other frozen parameters"):
                sm.TorchModel(module()).trained(stored)
            with self.assertRaisesRegex(sm.ConfigError, "other shapes"):
                sm.run(network(nn.Sequential(nn.Linear(4, 3, bias=False), nn.Linear(3, 2, bias=False))), set=start)


@needs_module("cloudpickle")
class Workers(Case):
    FEATURES = {
        "Adam with its state": {"/task/training/local_optimizer": "adam", "/task/training/keep_optimizer_state": True},
        "scaffold": {"/task/training": {"type": "scaffold", "batch_size": 8}},
        "weights": {"/task/class_weights": "balanced", "/task/precision": "float32"},
        "poison": {"/miners": [{"count": 3}, {"behavior": "label_flip"}]},
        "overlap": {"/exchange": {"fragments": 2, "overlap": {"steps": 1}}},
        "gossip": {"/exchange": {"type": "gossip", "size": 2}},
        "own server": {"/task/training/server_optimizer": lambda s: s.parameters + 0.5 * s.move},
        "private steps": {
            "/task/model": sm.TorchModel(nn.Linear(4, 2), loss=nn.CrossEntropyLoss(torch.tensor([1.0, 3.0]))),
            "/task/training": {**AVERAGING, "batch_share": 0.1},
            "/privacy": {"clip": 1, "noise_multiplier": 1},
        },
        "shards by stake": {
            "/task/data": {"type": "make_blobs", "n_samples": 90, "n_features": 4, "centers": 2},
            "/task/training": "distributed_gradient",
            "/protocol/verification": {"type": "audit", "probability": 1},
        },
    }

    def config(self):
        module = nn.Sequential(nn.Linear(4, 4), nn.BatchNorm1d(4), nn.Dropout(0.2), nn.Linear(4, 2))
        return {**network(module, training={**AVERAGING, "batch_size": 8, "learning_rate": 0.05}), "rounds": 3}

    def test_give_the_same_digest_with_each_feature(self):
        config = self.config()
        with concurrent.futures.ThreadPoolExecutor(2) as executor:  # Threads get the same jobs, and start at once.
            for name, changes in self.FEATURES.items():
                with self.subTest(name):
                    self.assertEqual(
                        sm.run(config, set=changes, workers=executor).digest, sm.run(config, set=changes).digest
                    )

    def test_make_the_steps_in_another_process(self):
        def loss(outputs, targets):
            calls.append(torch.is_grad_enabled())
            return functional.cross_entropy(outputs, targets)

        calls, config = [], self.config()
        config["task"]["model"].loss = loss
        run = sm.run(config, workers=1)
        self.assertLess(sum(calls), 3 * 4)
        self.assertEqual(run.digest, sm.run(config).digest)
        self.assertGreater(sum(calls), 3 * 4 * 3)
