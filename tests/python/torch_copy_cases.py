# SPDX-License-Identifier: Apache-2.0
"""The copy that a run trains does what the user's module does. `torch_model_test.py` runs these."""

import concurrent.futures
import random
import unittest
import warnings

import stakemine as sm

import numpy as np
import torch
from torch import nn
from torch.nn.functional import cross_entropy

ROWS = torch.from_numpy(np.random.default_rng(0).normal(size=(40, 4)))
LABELS = torch.arange(40) % 2
STEPS = {"type": "federated_averaging", "local_steps": 2, "learning_rate": 0.2}


def network(module, x=ROWS, **options):
    task = {"type": "learning", "model": sm.TorchModel(module, **options), "placement": "iid", "training": STEPS}
    task["data"] = sm.Arrays(x, LABELS, test=(x, LABELS))
    return {"seed": 1, "rounds": 2, "miners": [{"count": 1}], "task": task}


def with_penalty():
    net = nn.Sequential(nn.Linear(4, 2), nn.BatchNorm1d(2))

    def penalty():
        return sum(parameter.square().sum() for parameter in net.parameters())

    return net, lambda outputs, labels: cross_entropy(outputs, labels) + 0.5 * penalty()


def with_hook():
    net = nn.Linear(4, 2)
    net.weight.register_hook(lambda gradient: gradient * torch.tensor([1.0, 0.0, 0.5, 0.0]))
    return net, cross_entropy


def with_lambda():
    class Indirect(nn.Module):
        def __init__(self):
            super().__init__()
            self.inner, self.outer = nn.Linear(4, 4), nn.Linear(4, 2)
            self.steps = [lambda x: self.inner(x).tanh()]

        def forward(self, x):
            return self.outer(self.steps[0](x))

    return Indirect(), cross_entropy


class Tempered(nn.Module):
    def __init__(self):
        super().__init__()
        self.scale = nn.Parameter(torch.ones(1))

    def forward(self, outputs, labels):
        return cross_entropy(outputs * self.scale, labels)


def with_its_loss():
    net = nn.Linear(4, 2)
    net.loss = Tempered()
    return net, net.loss


class Copies(unittest.TestCase):
    def test_learn_what_the_original_learns(self):
        for make in (with_penalty, with_hook, with_lambda, with_its_loss):
            with self.subTest(make.__name__), warnings.catch_warnings():
                warnings.simplefilter("error")
                net, loss = make()
                run = sm.run(network(net, loss=loss))
                with concurrent.futures.ThreadPoolExecutor(1) as pool:
                    self.assertEqual(sm.run(network(net, loss=loss), workers=pool).digest, run.digest)
                outputs, optimizer = run.model(ROWS), torch.optim.SGD(net.parameters(), lr=0.2)
                for _ in range(4):
                    loss(net(ROWS), LABELS).backward()
                    optimizer.step()
                    optimizer.zero_grad()
                torch.testing.assert_close(run.model.state_dict(), net.state_dict())
                torch.testing.assert_close(outputs, net.eval()(ROWS))

    def test_read_the_global_variables_of_a_script(self):
        script = {"__name__": "__main__", "net": nn.Linear(4, 2), "strength": 1}
        exec("def loss(outputs, labels): return 0 * outputs.sum() + strength * sum(net.bias)", script)
        config, first = network(script["net"], loss=script["loss"]), script["net"].bias
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            torch.testing.assert_close(sm.run(config, workers=pool).model.bias, first - 0.8)
        run = sm.run(config, on_round=lambda r: script.update(strength=2))
        torch.testing.assert_close(run.model.bias, first - 1.2)

    def test_that_cannot_are_refused(self):
        class Global(nn.Linear):
            def forward(self, x):
                return super().forward(x) + net.bias

        class Forgetful(nn.Linear):
            def __deepcopy__(self, memo):
                return nn.Linear(4, 2)

        net = Global(4, 2)
        for config, message in (
            (network(net), 'reads "bias" of the original'),
            (network(Forgetful(4, 2)), 'another gradient of "weight"'),
            (network(nn.Linear(4, 2), loss=Tempered()), 'the loss has the parameter "scale"'),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(config)
        self.assertIsNone(net.bias.grad)

    def test_repeat_what_they_draw_from_numpy_and_random(self):
        class Noisy(nn.Linear):
            def forward(self, x):
                return super().forward(x) * (np.random.rand() + random.random() if self.training else 1)

        config = network(Noisy(4, 2))
        first = sm.run(config).digest
        np.random.rand(), random.random()
        self.assertEqual(sm.run(config).digest, first)

    def test_warn_of_adam_with_skipped_parameters_and_of_clipped_weights(self):
        class Skipping(nn.Linear):
            def forward(self, x):
                return x @ self.weight.T if self.training and random.random() < 0.5 else super().forward(x)

        adam = {"/task/training/local_optimizer": "adam"}
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for workers in (None, pool):
                with self.assertWarnsRegex(RuntimeWarning, "Adam counts the steps"):
                    sm.run(network(Skipping(4, 2)), rounds=6, set=adam, workers=workers)
        changes = {"/privacy": {"clip": 0.01, "noise_multiplier": 1}, "/task/class_weights": {"1": 9}}
        self.assertIn("undoes", sm.run(network(nn.Linear(4, 2)), rounds=1, set=changes).summary["warnings"][0])


class Work(unittest.TestCase):
    IMAGES = ROWS.reshape(40, 1, 2, 2)
    FLOPS = 4 * 8 * 4 + 6 * 8 * 9 * 4  # The first layer needs no gradient of its inputs.

    @staticmethod
    def depthwise():
        return nn.Sequential(nn.Conv2d(1, 8, 1), nn.Conv2d(8, 8, 3, padding=1, groups=8), nn.AvgPool2d(2), nn.Flatten())

    def setUp(self):
        if torch.__version__ < "2.1":
            self.skipTest("PyTorch has no counter")

    def test_of_grouped_convolutions(self):
        counted, given = (sm.run(network(self.depthwise(), self.IMAGES, flops=flops)) for flops in (None, self.FLOPS))
        self.assertEqual(counted.miners.compute_s[0], given.miners.compute_s[0])

    def test_of_a_flower_client_that_counts_batches_and_keeps_its_optimizer(self):
        class Client:
            def __init__(self, net, images):
                self.net, self.images = net, images
                self.optimizer = torch.optim.SGD(net.parameters(), lr=0.1, momentum=0.9)

            def get_parameters(self, config):
                return [parameter.detach().numpy() for parameter in self.net.parameters()]

            def fit(self, parameters, config):
                for images, labels in zip(self.images.split(20), LABELS.split(20)):
                    self.optimizer.zero_grad()
                    cross_entropy(self.net(images), labels).backward()
                    self.optimizer.step()
                return self.get_parameters({}), 2, {}

        clients = [Client(self.depthwise(), self.IMAGES)]
        tasks = (sm.FlowerTask(clients, flops=flops) for flops in (None, 20 * self.FLOPS))
        counted, given = (sm.run({"rounds": 2, "miners": [{"speed": 1000}], "task": task}) for task in tasks)
        self.assertAlmostEqual(counted.miners.compute_s[0], 2 * 40 * self.FLOPS / 1000)
        self.assertEqual(counted.digest, given.digest)
