#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures Python miners side by side: with and without workers, and Flower's clients against a plain loop.

    PYTHONPATH=build/release/python ~/.cache/stakemine/python/bin/python tests/bench/python_miners.py [workers] [flower]

workers  Ten miners with 600 rows each train a CNN for one epoch in batches of 50, with one thread of PyTorch in each
         process. The times are those on the clock, so the machine needs two idle cores.
flower   1,000 NumPyClients make 5 or 20 steps of a logistic regression on 100 rows, and then evaluate. The plain loop
         gives each a copy of the arrays, and averages the replies by their counts. The times are CPU time.

The contenders take turns. torch_peer.py compares a TorchModel with a plain PyTorch loop.
"""

import statistics
import sys
import time

import stakemine as sm

import numpy as np

TURNS = 3


def round_s(ends):
    """The median time between two ends of rounds."""
    return statistics.median(later - earlier for earlier, later in zip(ends, ends[1:]))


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
        begin, ends = time.perf_counter(), []
        config = {"seed": 1, "rounds": 6, "miners": [{"count": 10}], "task": task}
        digests.add(sm.run(config, workers=workers, on_round=lambda _: ends.append(time.perf_counter())).digest)
        return round_s(ends), ends[0] - begin

    digests = set()
    alone, with_two = np.min([(measure(None), measure(2)) for _ in range(TURNS)], axis=0)
    assert len(digests) == 1
    for name, (each_s, first_s) in (("no workers", alone), ("two workers", with_two)):
        print(
            f"{name:12} {each_s:.3f} s a round, {alone[0] / each_s:.2f} times as fast; first round after {first_s:.1f} s"
        )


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
        np.average([(loss, own["accuracy"]) for loss, own in zip(losses, metrics)], axis=0, weights=counts)
        ends.append(time.process_time())
    return round_s(ends)


def simulated_round_s(clients, arrays, rounds):
    ends = []
    config = {"seed": 1, "rounds": rounds, "miners": [{"count": len(clients)}], "task": sm.FlowerTask(clients, arrays)}
    sm.run(config, threads=1, on_round=lambda _: ends.append(time.process_time()))
    return round_s(ends)


def compare_flower():
    for steps in (5, 20):
        arguments = ([Client(seed, steps) for seed in range(1000)], [np.zeros((20, 1)), np.zeros(1)], 5)
        plain, simulated = np.min([(plain_round_s(*arguments), simulated_round_s(*arguments)) for _ in range(TURNS)], 0)
        print(
            f"{steps:2} steps: plain loop {1000 * plain:.0f} ms a round, FlowerTask {1000 * simulated:.0f} ms,"
            f" {simulated / plain:.2f} times that"
        )


if __name__ == "__main__":
    cases = {"flower": compare_flower, "workers": compare_workers}
    for name in sys.argv[1:] or cases:
        cases[name]()
