# SPDX-License-Identifier: Apache-2.0
"""A task object refuses what it cannot simulate, and its folder keeps its parameters."""

import tempfile
import unittest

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


class TaskObjects(unittest.TestCase):
    def test_refuse_what_needs_their_rows_or_models(self):
        for pointer, value in (
            ("/miners/1/behavior", "label_flip"),
            ("/miners/1/behavior", {"type": "backdoor", "features": [0]}),
            ("/miners/1/behavior", "lazy"),
            ("/exchange/type", "gossip"),
            ("/task/training/learning_rate", 0.5),
            ("/task/training/server_optimizer", lambda r: r.parameters),
            ("/task/type", "learning"),
        ):
            with self.subTest(value=value), self.assertRaisesRegex(sm.ConfigError, f"^{pointer}: .*TorchModel"):
                sm.run(network(), set={pointer: value})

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
