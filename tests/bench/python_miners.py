#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures Python miners side by side: with and without workers, and Flower's clients against a plain loop.

    PYTHONPATH=build/release/python ~/.cache/stakemine/python/bin/python tests/bench/python_miners.py [workers] [flower]

workers  Ten miners with 600 rows each train a CNN for one epoch in batches of 50, with one thread of PyTorch in each
         process. The times are those on the clock, so the machine needs two idle cores.
flower   1,000 NumPyClients make 5 or 20 steps of a logistic regression on 100 rows, and then evaluate. The plain loop
         gives each a copy of the arrays, and averages the replies by their counts. The times are CPU time.

The contenders take turns, and each figure is the median of the turns. A ratio is that of two neighbouring runs, so
that slow changes of the machine cancel. torch_peer.py compares a TorchModel with a plain PyTorch loop.
"""

import statistics
import sys
import time

import stakemine as sm

import numpy as np


def round_s(ends):
    """The median time between two ends of rounds."""
    return statistics.median(later - earlier for earlier, later in zip(ends, ends[1:]))


def print_turns(name, times, ratios):
    first, second = 1000 * np.median(times, axis=0)
    low, middle, high = np.quantile(ratios, (0.25, 0.5, 0.75))
    print(f"{name}: {first:.0f} and {second:.0f} ms a round; ratio {middle:.2f} (quartiles {low:.2f} and {high:.2f})")


def compare_workers():
    import torch
    from torch import nn

    torch.set_num_threads(1)
    torch.manual_seed(0)
    x, y = torch.randn(7000, 1, 28, 28), torch.randint(10, (7000,))
    layers = (nn.Conv2d(1, 16, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(16, 32, 5), nn.ReLU(), nn.MaxPool2d(2))
    task = {
        "type": "learning",
        "model": sm.TorchModel(nn.Sequential(*layers, nn.Flatten(), nn.Linear(512, 10))),
        "data": sm.Arrays(x[:6000], y[:6000], test=(x[6000:], y[6000:])),
        "placement": "iid",
        "training": {"type": "federated_averaging", "batch_size": 50, "learning_rate": 0.05},
    }

    def measure(workers):
        ends = []
        config = {"seed": 1, "rounds": 3, "miners": [{"count": 10}], "task": task}
        digests.add(sm.run(config, workers=workers, on_round=lambda _: ends.append(time.perf_counter())).digest)
        return round_s(ends)

    digests = set()
    times = np.array([(measure(None), measure(2)) for _ in range(5)])
    assert len(digests) == 1
    print_turns("no workers and two", times, times[:, 0] / times[:, 1])


class Client:
    def __init__(self, seed, steps):
        rng = np.random.default_rng(seed)
        self.x, self.y, self.steps = rng.normal(size=(100, 20)), rng.integers(2, size=(100, 1)), steps

    def fit(self, parameters, config):
        weights, bias = parameters
        for _ in range(self.steps):
            error = 1 / (1 + np.exp(-self.x @ weights - bias)) - self.y
            weights, bias = weights - 0.1 * self.x.T @ error / 100, bias - 0.1 * error.mean(0)
        return [weights, bias], 100, {}

    def evaluate(self, parameters, config):
        scores = self.x @ parameters[0] + parameters[1]
        loss = np.logaddexp(0, np.where(self.y, -scores, scores)).mean()
        return float(loss), 100, {"accuracy": float(np.mean((scores > 0) == self.y))}


def plain_round_s(clients, arrays, rounds):
    ends = []
    for _ in range(rounds):
        trained, counts, _ = zip(*(client.fit([array.copy() for array in arrays], {}) for client in clients))
        arrays = [np.average(layer, axis=0, weights=counts) for layer in zip(*trained)]
        losses, counts, metrics = zip(*(client.evaluate([array.copy() for array in arrays], {}) for client in clients))
        np.average([(loss, report["accuracy"]) for loss, report in zip(losses, metrics)], axis=0, weights=counts)
        ends.append(time.process_time())
    return round_s(ends)


def simulated_round_s(clients, arrays, rounds):
    ends = []
    config = {"seed": 1, "rounds": rounds, "miners": [{"count": len(clients)}], "task": sm.FlowerTask(clients, arrays)}
    sm.run(config, threads=1, on_round=lambda _: ends.append(time.process_time()))
    return round_s(ends)


def compare_flower():
    for steps in (5, 20):
        arguments = ([Client(seed, steps) for seed in range(1000)], [np.zeros((20, 1)), np.zeros(1)], 3)
        times = np.array([(plain_round_s(*arguments), simulated_round_s(*arguments)) for _ in range(15)])
        print_turns(f"{steps} steps, plain loop and FlowerTask", times, times[:, 1] / times[:, 0])


if __name__ == "__main__":
    cases = {"flower": compare_flower, "workers": compare_workers}
    for name in sys.argv[1:] or cases:
        cases[name]()
