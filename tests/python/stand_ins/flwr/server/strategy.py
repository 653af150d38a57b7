# SPDX-License-Identifier: Apache-2.0
"""The older form of a strategy."""

import numpy as np

from ..common import FitIns


class FedAvg:
    def __init__(self, *, on_fit_config_fn, fit_metrics_aggregation_fn):
        self.on_fit_config_fn, self.fit_metrics_aggregation_fn = on_fit_config_fn, fit_metrics_aggregation_fn

    def configure_fit(self, server_round, parameters, client_manager):
        instruction = FitIns(parameters, self.on_fit_config_fn(server_round))
        return [(client, instruction) for client in client_manager.sample(num_clients=client_manager.num_available())]

    def aggregate_fit(self, server_round, results, failures):
        replies = [reply for _, reply in results]
        counts = [reply.num_examples for reply in replies]
        layers = zip(*(reply.parameters for reply in replies))
        metrics = self.fit_metrics_aggregation_fn([(reply.num_examples, reply.metrics) for reply in replies])
        return tuple(np.average(layer, axis=0, weights=counts) for layer in layers), metrics
