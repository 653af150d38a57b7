# SPDX-License-Identifier: Apache-2.0
"""A TorchModel learns what a plain PyTorch loop learns, and works with the features of the task "learning"."""

import copy
import itertools
import pickle
import sys
import tempfile
import unittest

import stakemine as sm

assert "torch" not in sys.modules, "importing stakemine must not import PyTorch"

import numpy as np  # noqa: E402  It comes second, so that stakemine is the first to load the C++ library.
import torch  # noqa: E402  Without it, the test is skipped.
from torch import nn  # noqa: E402
from torch.nn.functional import cross_entropy, l1_loss, mse_loss  # noqa: E402

torch.manual_seed(0)
torch.set_num_threads(1)
torch.set_default_dtype(torch.float64)
from torch_cases import Classifiers, Modules, StoredRuns, Weights, Workers  # noqa: E402, F401  They share PyTorch's slow import.
from torch_copy_cases import Copies, Work  # noqa: E402, F401

X = torch.randn(120, 1, 6, 6)
Y = X[:, 0, :3].sum(2).argmax(1)
OWNER = torch.tensor([0] * 20 + [1] * 40 + [2] * 60)
AVERAGING = {"type": "federated_averaging", "local_steps": 2, "learning_rate": 0.2}


def linear(*before):
    return nn.Sequential(nn.Flatten(), *before, nn.Linear(36, 3))


def normalised():
    return nn.Sequential(nn.Conv2d(1, 4, 3), nn.BatchNorm2d(4), nn.ReLU(), nn.Flatten(), nn.Linear(64, 3))


def network(module, x=X, y=Y, *, miner=OWNER, training=AVERAGING, **options):
    data = sm.Arrays(x, y, test=(x[:30], y[:30]), miner=miner)
    return {
        "seed": 1,
        "rounds": 3,
        "task": {"type": "learning", "model": sm.TorchModel(module, **options), "data": data, "training": training},
        "miners": [{"count": 2}, {"count": 1}],
        "aggregation": {"type": "mean", "weighting": "samples"},
    }


def local_states(module, x=X, y=Y, loss=cross_entropy):
    """What the three miners make of the module with AVERAGING."""
    states = []
    for miner in range(3):
        local, is_held = copy.deepcopy(module).train(), OWNER == miner
        optimizer = torch.optim.SGD(local.parameters(), lr=0.2)
        for _ in range(2):
            optimizer.zero_grad()
            loss(local(x[is_held]), y[is_held]).backward()
            optimizer.step()
        states.append(local.state_dict())
    return states


def plain_averaging(module, *rows_and_loss):
    module = copy.deepcopy(module)
    for _ in range(3):
        a, b, c = local_states(module, *rows_and_loss)
        mean = {name: (a[name] + 2 * b[name] + 3 * c[name]) / 6 for name in a}
        module.load_state_dict({name: mean[name] if a[name].is_floating_point() else a[name] for name in a})
    return module.eval()


class Case(unittest.TestCase):
    def assert_same(self, module, plain, tolerance=1e-9):
        torch.testing.assert_close(module.state_dict(), plain.state_dict(), rtol=0, atol=tolerance)


class EqualsAPlainLoop(Case):
    def test_with_batch_normalisation(self):
        module = normalised()
        before = copy.deepcopy(module)
        run, plain = sm.run(network(module)), plain_averaging(module)
        self.assert_same(run.model, plain)
        self.assert_same(module, before, 0)
        self.assertFalse(run.model.training)
        self.assertEqual(len(run.parameters), sum(parameter.numel() for parameter in module.parameters()))
        last = run.rounds.iloc[-1]
        self.assertAlmostEqual(last.train_loss, cross_entropy(plain(X), Y).item(), 9)
        self.assertAlmostEqual(last.test_accuracy, (plain(X[:30]).argmax(1) == Y[:30]).double().mean().item())

    def test_with_shards_by_stake_and_frozen_tied_and_unused_parameters(self):
        shared = nn.Linear(8, 8)
        module = nn.Sequential(nn.Flatten(), nn.Linear(36, 8).requires_grad_(False), shared, nn.Tanh(), shared)
        module.unused = nn.Parameter(torch.ones(5))
        plain = copy.deepcopy(module)
        optimizer = torch.optim.SGD(plain.parameters(), lr=0.2)
        for _ in range(3):
            optimizer.zero_grad()
            cross_entropy(plain(X), Y).backward()
            optimizer.step()
        config = network(module, miner=None, training={"type": "distributed_gradient", "learning_rate": 0.2})
        run = sm.run({**config, "miners": [{"stake": 1}, {"stake": 2}, {"stake": 9}]})
        self.assert_same(run.model, plain)
        self.assertEqual((list(run.miners.shards), len(run.parameters)), ([3, 6, 27], 5 + 72))

    def test_with_several_numbers_as_targets(self):
        module, y = linear(), X[:, 0, 0, :3]
        run = sm.run(network(module, X, y, loss=mse_loss, metrics={"absolute": l1_loss}))
        plain = plain_averaging(module, X, y, mse_loss)
        self.assert_same(run.model, plain)
        self.assertAlmostEqual(run.summary["test_rmse"] ** 2, mse_loss(plain(X[:30]), y[:30]).item(), 9)
        self.assertAlmostEqual(run.rounds.test_absolute.iloc[-1], l1_loss(plain(X[:30]), y[:30]).item(), 9)

    def test_with_a_column_of_outputs_for_flat_targets(self):
        module, y = nn.Sequential(nn.Flatten(), nn.Linear(36, 1)), X[:, 0, 0, 0]
        run = sm.run(network(module, X, y, loss=nn.MSELoss()))
        self.assert_same(run.model, plain_averaging(module, X, y[:, None], mse_loss))

    def test_with_tokens_in_shuffled_batches(self):
        def loss(outputs, targets):
            self.assertTrue(torch.equal(targets, (seen[-1] + 1) % 12))
            return cross_entropy(outputs.transpose(1, 2), targets)

        seen, x = [], torch.randint(12, (120, 5))
        module = nn.Sequential(nn.Embedding(12, 4), nn.Linear(4, 12))
        module.register_forward_pre_hook(lambda _, inputs: seen.append(inputs[0]))
        config = network(module, x, (x + 1) % 12, loss=loss)
        run = sm.run(config)
        self.assert_same(run.model, plain_averaging(module, x, (x + 1) % 12, loss))
        self.assertNotIn("test_rmse", run.summary)
        sm.run(config, set={"/task/training/batch_size": 7})
        self.assertIn(7, map(len, seen))

    def test_in_single_precision_and_another_memory_format(self):
        module = nn.Sequential(nn.Conv2d(1, 2, 3), nn.Conv2d(2, 3, 4), nn.Flatten()).float()
        module = module.to(memory_format=torch.channels_last)
        run = sm.run(network(module))
        self.assertEqual(run.config["task"]["precision"], "float32")
        self.assert_same(run.model, plain_averaging(module, X.float()), 1e-5)

    def test_with_the_median_of_buffers_under_a_robust_rule(self):
        module = normalised()
        run = sm.run({**network(module), "aggregation": {"type": "coordinate_median", "weighting": "equal"}}, rounds=1)
        variances = torch.stack([state["1.running_var"] for state in local_states(module)])
        torch.testing.assert_close(run.model[1].running_var, variances.median(0).values)

    def test_with_buffers_that_gossip_averages_in_groups(self):
        def mean(states):
            return {
                name: (sum(state[name] for state in states) / len(states)).to(first.dtype)
                for name, first in states[0].items()
            }

        def trained(state, miner):
            local = normalised()
            local.load_state_dict(state)
            return local_states(local)[miner]

        def plain_gossip(corner, first, second):
            """In a grid of 2 x 2 with three miners, the one in the corner meets the two others in turns."""
            states = [module.state_dict()] * 3
            for partner in (first, second, first):
                states = [trained(state, miner) for miner, state in enumerate(states)]
                states[corner] = states[partner] = mean([states[corner], states[partner]])
            return mean(states)

        module, gossip = normalised(), {"type": "gossip", "formation": "grid", "size": 2}
        found = sm.run({**network(module), "aggregation": "mean", "exchange": gossip}).model.state_dict()
        errors = sorted(
            max((found[name] - value).abs().max().item() for name, value in plain_gossip(*order).items())
            for order in itertools.permutations(range(3))  # The places in the grid are random.
        )
        self.assertLess(errors[0], 1e-9)
        self.assertGreater(errors[1], 1e-4)


class EqualsTheBuiltInModel(Case):
    """The same perceptron with the same initial values, whatever else the config has."""

    FEATURES = {
        "label_flip": {"/miners/1/behavior": "label_flip"},
        "backdoor": {"/miners/1/behavior": {"type": "backdoor", "features": [0]}},
        "lazy": {"/miners/1/behavior": "lazy"},
        "robust rule": {"/miners/1/behavior": "sign_flip", "/aggregation": "coordinate_median"},
        "gossip": {"/exchange": {"type": "gossip", "size": 2}},
        "compression": {"/exchange/compression": [{"type": "top_k", "share": 0.3}]},
        "fragments": {"/exchange/fragments": 2},
        "sampling": {"/task/training/clients_per_round": 2},
        "outer optimiser": {"/task/training/server_optimizer": "nesterov"},
        "asynchronous": {"/protocol/mode": "asynchronous"},
        "privacy": {"/task/training": "distributed_gradient", "/privacy": {"clip": 1, "noise_multiplier": 1}},
        "private steps": {
            "/task/training": {**AVERAGING, "batch_share": 0.5, "clients_per_round": "50 %"},
            "/privacy": {"clip": 1, "noise_multiplier": 1},
        },
        "stop": {"/stop_when": "train_loss < 1"},
        "secure aggregation": {
            "/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 0, "secure_aggregation": {}}
        },
        "audit": {
            "/task/placement": "coordinator",
            "/task/training": "distributed_gradient",
            "/miners/1/behavior": "sign_flip",
            "/protocol/verification": {"type": "audit", "probability": 1},
        },
        "rating": {
            "/validators": [{"count": 2, "evaluation": "loss_improvement"}],
            "/consensus": "yuma",
            "/incentives/reward": "consensus",
        },
        "shapley": {"/incentives/reward": {"type": "contribution", "method": "shapley"}},
        "own training": {"/task/training": lambda t: -0.1 * t.gradient(t.parameters)},
    }

    def test_with_each_feature(self):
        data = {"type": "make_blobs", "n_samples": 60, "n_features": 4, "centers": 3, "standardize": True}
        task = {"type": "learning", "data": data, "placement": "iid", "training": {**AVERAGING, "batch_size": 5}}
        config = {"seed": 1, "rounds": 3, "task": task, "miners": [{"count": 3}, {"count": 1}]}
        module = nn.Linear(4, 3)
        nn.init.zeros_(module.weight), nn.init.zeros_(module.bias)
        built_in = {"type": "multilayer_perceptron", "hidden": [], "l2": 0, "initial": "zero"}
        for name, changes in self.FEATURES.items():
            with self.subTest(name):
                found = sm.run(config, set={**changes, "/task/model": sm.TorchModel(module, flops=6 * 15)})
                expected = sm.run(config, set={**changes, "/task/model": built_in})
                np.testing.assert_allclose(found.parameters, expected.parameters, rtol=0, atol=1e-9)
                columns = expected.rounds.columns.drop("digest")
                np.testing.assert_allclose(found.rounds[columns], expected.rounds[columns], rtol=1e-6, atol=1e-9)
                np.testing.assert_allclose(found.miners.reward, expected.miners.reward, rtol=1e-6)

    def test_a_threshold_is_the_largest_that_reaches_its_sensitivity(self):
        x, y = X.flatten(1), (Y == 0).long()
        result = sm.run(network(nn.Linear(36, 2), x, y), set={"/task/threshold": {"sensitivity": 0.8}})
        risks = result.model(x).softmax(1)[y == 1, 1].sort(descending=True).values
        self.assertAlmostEqual(result.summary["scores"]["threshold"], risks[-(-4 * len(risks) // 5) - 1].item())


class Runs(Case):
    def test_repeat_dropout_with_any_threads_and_leave_the_generator_alone(self):
        config, state = network(linear(nn.Dropout(0.5))), torch.get_rng_state()
        first = sm.run(config, threads=1)
        self.assertTrue(torch.equal(torch.get_rng_state(), state))
        torch.rand(3)
        with torch.no_grad():
            self.assertEqual(sm.run(config, threads=4).digest, first.digest)
        self.assertFalse(np.allclose(sm.run(config, seed=2).parameters, first.parameters))

    def test_pass_audits_with_dropout(self):
        config = network(linear(nn.Dropout(0.5)), miner=None, training="distributed_gradient")
        audited = sm.run(config, set={"/protocol/verification": {"type": "audit", "probability": 1}})
        np.testing.assert_array_equal(audited.parameters, sm.run(config).parameters)

    def test_count_the_bytes_of_buffers_and_the_work_of_the_module(self):
        def run(**options):
            return sm.run(network(linear(nn.BatchNorm1d(36, **options))), rounds=1)

        more = run().summary["bytes"] - run(track_running_stats=False).summary["bytes"]
        self.assertEqual(more, 3 * 2 * 8 * (36 + 36 + 1))
        module = linear()
        self.assertEqual(sm.run(network(module)).digest, sm.run(network(module, flops=2 * 2 * 36 * 3)).digest)

    def test_are_stored_and_resumed_with_buffers_and_metrics(self):
        def stop(r):
            if r.round == 2:
                raise StopIteration

        config = {**network(normalised(), metrics={"nats": cross_entropy}), "rounds": 30}
        whole = sm.run(config)
        with tempfile.TemporaryDirectory() as folder:
            out = f"{folder}/run"
            self.assertLess(sm.run(config, out=out, on_round=stop).summary["rounds"], 30)
            with_other_weights = {**network(normalised(), metrics={"nats": cross_entropy}), "rounds": 30}
            with self.assertRaisesRegex(sm.ConfigError, "config"):
                sm.run(with_other_weights, out=out, resume=True)
            resumed, complete = (sm.run(config, out=out, resume=True) for _ in range(2))
            opened = sm.open(out)
            stored = np.genfromtxt(f"{out}/rounds.csv", delimiter=",", names=True)
            np.testing.assert_allclose(stored["test_nats"], whole.rounds.test_loss)
            opened.model = config["task"]["model"].trained(opened)
        for run in (resumed, complete, opened, pickle.loads(pickle.dumps(whole))):
            self.assertEqual(run.digest, whole.digest)
            self.assert_same(run.model, whole.model, 0)
            np.testing.assert_allclose(run.rounds.test_nats, whole.rounds.test_loss)

    def test_keep_their_model_after_ctrl_c(self):
        def loss(outputs, targets):
            if rounds:
                raise KeyboardInterrupt
            return cross_entropy(outputs, targets)

        rounds, module = [], normalised()
        with self.assertRaises(sm.Interrupted) as raised:
            sm.run(network(module, loss=loss), on_round=rounds.append)
        self.assert_same(raised.exception.result.model, sm.run(network(module), rounds=1).model, 0)

    def test_make_sweeps(self):
        config = network(linear(nn.Dropout(0.5)), metrics={"nats": cross_entropy})
        alone, parallel = (sm.sweep(config, {"/rounds": [1, 2]}, seeds=2, threads=threads) for threads in (1, 3))
        self.assertEqual(list(alone.runs.digest), list(parallel.runs.digest))
        self.assertEqual(alone.runs.test_nats.nunique(), 4)

    def test_in_studies_keep_their_warnings(self):
        config = network(linear().to(torch.bfloat16), miner=None)
        for name, study in {
            "sweep": lambda: sm.sweep(config, {"/rounds": [1, 2]}, seeds=1),
            "scale": lambda: sm.scale(config, nodes=[3], rounds=1, repetitions=1),
            "plan": lambda: sm.plan(config, require="round_s <= 1 h", least={"/rounds": (1, 2)}, seeds=1),
        }.items():
            with self.subTest(name), self.assertWarnsRegex(RuntimeWarning, "parameters in bfloat16"):
                study()

    def test_shape_the_rows_of_built_in_sources(self):
        images = sm.TorchModel(nn.Sequential(nn.Conv2d(1, 10, 8), nn.Flatten()), input_shape=(1, 8, 8))
        changes = {"/task/model": images, "/task/data": {"type": "make_blobs", "n_features": 64, "n_samples": 400}}
        self.assertGreater(
            sm.run("quickstart", rounds=3, set={**changes, "/miners/1/count": 0}).summary["test_accuracy"], 0.9
        )
        line = {"/task/model": sm.TorchModel(nn.Linear(2, 1), loss=mse_loss), "/task/placement": "iid"}
        run = sm.run(network(None), set={**line, "/task/data": {"type": "make_regression", "n_features": 2}})
        self.assertAlmostEqual(run.rounds.test_loss.iloc[-1] / run.summary["test_rmse"] ** 2, 1)

    def test_survive_divergence(self):
        config = network(linear(), X, X[:, 0, 0, :3], loss=mse_loss, training={**AVERAGING, "learning_rate": 1e200})
        self.assertEqual(sm.run(config).rounds.rejected.iloc[-1], 3)


class Errors(unittest.TestCase):
    def test_come_before_the_first_round(self):
        privacy = {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 1}}
        for config, changes, message in (
            (network(linear().requires_grad_(False)), {}, "no trainable parameter"),
            (network(linear(), loss=nn.CrossEntropyLoss(reduction="none")), {}, r"loss returns the shape \(2,\)"),
            (network(linear(), metrics={"accuracy": cross_entropy}), {}, "another name"),
            (network(linear(), input_shape=(5, 5)), {}, "product is 36"),
            (network(linear(), X, Y + 1), {}, "a score for each class"),
            (network(linear(), X, X[:, 0, 0, :3], loss=mse_loss), {"/miners/1/behavior": "label_flip"}, "class labels"),
            (network(normalised()), privacy, r'/task/model/module: .*layer "1" \(BatchNorm2d\).*privacy.*GroupNorm'),
            (
                network(linear(), metrics={"nats": cross_entropy}),
                {"/task/data": sm.Arrays(X, Y, miner=OWNER)},
                "test rows",
            ),
            (network(linear()), {"/task/training": lambda t: 0, "/privacy/clip": 1}, "^/privacy/unit: "),
            (network(linear()), {"/task/model/l2": 0.1}, "^/task/model/l2: TorchModel"),
            (network(linear()), {"/task/model": linear()}, r"expected stakemine.TorchModel\(module\)"),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(config, set=changes, on_round=self.fail)

    def test_of_the_module_name_the_miner_and_the_round(self):
        def loss(outputs, targets):
            if rounds and len(targets) == 40:
                raise ZeroDivisionError
            return cross_entropy(outputs, targets)

        rounds = []
        with self.assertRaises(ZeroDivisionError) as raised:
            sm.run(network(linear(), loss=loss), on_round=rounds.append)
        self.assertEqual(raised.exception.__notes__, ["in the function at /task/model, miner 1, round 2"])


if __name__ == "__main__":
    unittest.main()
