# SPDX-License-Identifier: Apache-2.0
"""Runs clients that were written for Flower, unchanged, as the miners of a simulated network.

The client below has the methods of a `NumPyClient`; yours derives from `flwr.client.NumPyClient`. A list of such
clients needs no Flower. docs/code/flower.md shows a `ClientApp` with a strategy.
"""

# %% A client with a logistic regression. It trains on its first rows, and tests on the last quarter.
from typing import Any

import numpy as np
from numpy.typing import NDArray

import stakemine as sm

Array = NDArray[np.float64]


class Clinic:
    def __init__(self, rows: int, seed: int) -> None:
        rng = np.random.default_rng(seed)
        self.x = rng.normal(size=(rows, 5))
        self.y = self.x @ [2, -1, 1, 0, 0] + rng.normal(size=rows) > 0.5
        self.train_rows = rows * 3 // 4

    def get_parameters(self, config: dict[str, Any]) -> list[Array]:
        return [np.zeros((5, 1)), np.zeros(1)]

    def fit(self, parameters: list[Array], config: dict[str, Any]) -> tuple[list[Array], int, dict[str, Any]]:
        (weights, bias), x, y = parameters, self.x[: self.train_rows], self.y[: self.train_rows, None]
        for _ in range(5):
            error = 1 / (1 + np.exp(-x @ weights - bias)) - y
            weights, bias = weights - 0.5 * x.T @ error / len(x), bias - 0.5 * error.mean(0)
        return [weights, bias], len(x), {}

    def evaluate(self, parameters: list[Array], config: dict[str, Any]) -> tuple[float, int, dict[str, Any]]:
        scores, y = (self.x[self.train_rows :] @ parameters[0] + parameters[1])[:, 0], self.y[self.train_rows :]
        return np.logaddexp(0, np.where(y, -scores, scores)).mean(), len(y), {"accuracy": np.mean((scores > 0) == y)}


clinics = [Clinic(rows, seed) for seed, rows in enumerate((80, 200, 400, 1200))]
run = sm.run({"seed": 1, "rounds": 10, "task": sm.FlowerTask(clinics, flops=200), "miners": [{"count": len(clinics)}]})
print(run)
assert run.summary["test_accuracy"] > 0.8

# %% The result is that of Flower's FedAvg: the mean of the clients' parameters, weighted by their counts.
shared = clinics[0].get_parameters({})
for _ in range(10):
    trained, counts, _metrics = zip(*(clinic.fit(shared, {}) for clinic in clinics))
    shared = [np.average(layer, axis=0, weights=counts) for layer in zip(*trained)]
for array, expected in zip(run.model, shared):
    np.testing.assert_allclose(array, expected)
