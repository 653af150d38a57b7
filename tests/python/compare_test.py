# SPDX-License-Identifier: Apache-2.0
"""/task/compare with arrays, with a training function and, if PyTorch is there, with its modules."""

import pathlib
import sys
import unittest

import numpy as np

import stakemine as sm

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from needs import needs_module  # noqa: E402

X = np.random.default_rng(0).normal(size=(160, 4))
Y = (X[:, 0] + X[:, 1] > 0).astype(int)
OWNER = np.arange(120) % 3


def network(miners, **task):
    data = sm.Arrays(X[:120], Y[:120], test=(X[120:], Y[120:]), miner=OWNER % miners)
    return {
        "seed": 1,
        "rounds": 5,
        "task": {"type": "learning", "data": data, "training": "federated_averaging", "compare": True, **task},
        "miners": [{"count": miners}],
    }


def step(t):
    return -0.5 * t.gradient(t.parameters)


class Compare(unittest.TestCase):
    def assert_equals_one_miner(self, **task):
        miners, single = sm.run(network(3, **task)).miners, sm.run(network(1, **task)).miners
        self.assertEqual(miners.test_rows.sum(), 40)
        self.assertAlmostEqual(np.average(miners.test_loss_pooled, weights=miners.test_rows), single.test_loss[0], 6)
        self.assertAlmostEqual(single.test_loss_alone[0], single.test_loss[0], 6)
        self.assertTrue((miners.test_loss_alone != miners.test_loss).all())

    def test_works_with_arrays(self):
        self.assert_equals_one_miner()

    def test_works_with_a_training_function(self):
        self.assert_equals_one_miner(training=step)

    @needs_module("torch")
    def test_works_with_a_module_that_has_buffers(self):
        from torch import nn

        module = nn.Sequential(nn.Linear(4, 5), nn.BatchNorm1d(5), nn.ReLU(), nn.Linear(5, 2))
        self.assert_equals_one_miner(model=sm.TorchModel(module))


if __name__ == "__main__":
    unittest.main()
