# SPDX-License-Identifier: Apache-2.0
"""Strategies of the Message API: one without state, one with state, and one that changes the config."""

import numpy as np

from ..app import Array, ArrayRecord, Message, RecordDict


class FedAvg:
    def __init__(self, fraction_train=1.0):
        self.fraction_train = fraction_train

    def configure_train(self, server_round, arrays, config, grid):
        nodes = list(grid.get_node_ids())
        config["server-round"] = server_round
        content = RecordDict(arrays=arrays, config=config)
        return [Message(content, node, "train") for node in nodes[: int(self.fraction_train * len(nodes))]]

    def aggregate_train(self, server_round, replies):
        contents = [reply.content for reply in replies]
        counts = [content["metrics"]["num-examples"] for content in contents]
        layers = {name: [content["arrays"][name].numpy() for content in contents] for name in contents[0]["arrays"]}
        return ArrayRecord({name: Array(self._combine(name, arrays, counts)) for name, arrays in layers.items()}), None

    def _combine(self, name, layers, counts):
        return np.average(layers, axis=0, weights=counts)


class FedMedian(FedAvg):
    def _combine(self, name, layers, counts):
        return np.median(layers, axis=0)


class FedAdam(FedAvg):
    def __init__(self):
        super().__init__()
        self.arrays, self.moments = {}, {}

    def configure_train(self, server_round, arrays, config, grid):
        self.arrays = {name: array.numpy() for name, array in arrays.items()}
        return super().configure_train(server_round, arrays, config, grid)

    def _combine(self, name, layers, counts):
        move = super()._combine(name, layers, counts) - self.arrays[name]
        first, second = self.moments.get(name, (0, 0))
        first, second = self.moments[name] = 0.9 * first + 0.1 * move, 0.99 * second + 0.01 * move**2
        return self.arrays[name] + 0.1 * first / (np.sqrt(second) + 1e-3)


class FedProx(FedAvg):
    def __init__(self, proximal_mu):
        super().__init__()
        self.proximal_mu = proximal_mu

    def configure_train(self, server_round, arrays, config, grid):
        config["proximal-mu"] = self.proximal_mu
        return super().configure_train(server_round, arrays, config, grid)
