# SPDX-License-Identifier: Apache-2.0
"""What a run of a FlowerTask and its baselines share."""

from __future__ import annotations

import sys
import types
from collections.abc import Mapping
from typing import Any

from .._errors import ConfigError
from .._flower_task import FlowerTask
from .._miners import TaskCode
from . import isolation
from .arrays import Layout, flower, refuse
from .clients import ClientFunctionApp, Clients, MessageApp, NumPyClients
from .first_model import layout_of
from .options import config_functions, keys_of, listed_clients, option_of, own_methods
from .strategy import interface_of

_COMBINING = (
    "train_metrics_aggr_fn",
    "evaluate_metrics_aggr_fn",
    "fit_metrics_aggregation_fn",
    "evaluate_metrics_aggregation_fn",
)


def _check_options(task: FlowerTask) -> None:
    for name in ("train_config", "evaluate_config", "run_config", "node_config"):
        given = getattr(task, name)
        if given is None or callable(given) and name != "run_config":
            continue
        for value in given if name == "node_config" and isinstance(given, (list, tuple)) else [given]:
            if not isinstance(value, Mapping):
                refuse(f"{name} is a {type(value).__name__}; expected a dict")
    if task.evaluate is not None and not callable(task.evaluate):
        refuse("evaluate is no function; expected evaluate(round, arrays)")


def _clients_of(task: FlowerTask, layout: Layout) -> Clients:
    if listed := listed_clients(task):
        if task.run_config:
            refuse("run_config has no effect on a list of clients, which get no Context; use train_config")
        if task.node_config:
            refuse("node_config has no effect on a list of clients, which get no Context; give it to each client")
        return NumPyClients(listed, layout)
    if not callable(task.clients) or isinstance(task.clients, type):
        refuse(f"clients is {task.clients!r}; expected a ClientApp, or a list of NumPyClients")
    flower()
    app = task.clients
    if isinstance(app, types.FunctionType):
        app = flower("client").ClientApp(client_fn=app)
    kind = MessageApp if getattr(app, "_call", None) is None else ClientFunctionApp
    return kind(app, layout, dict(task.run_config or {}), keys_of(task.strategy))


class Setup(TaskCode):
    def __init__(self, task: FlowerTask) -> None:
        _check_options(task)
        # Given arrays may be views of a model that an earlier run has trained, so they are read before it is set back.
        given = None if task.arrays is None else layout_of(task)
        reach = isolation.fresh([*(listed_clients(task) or [task.clients]), *config_functions(task)], sys.maxsize)
        self.task, self.layout, self.uses_torch = task, given or layout_of(task), "torch" in reach.packages
        super().__init__(_clients_of(task, self.layout))
        self.interface = None if task.strategy is None else interface_of(task.strategy, self.layout)
        self.holds_counters = self.has_tree = self.has_own_models = self.is_private = False
        self.clients_per_round: int | None = None  # if it follows from the strategy
        if own_methods(task.strategy, "start"):
            self.note("the simulator makes the rounds itself, and does not call your strategy's `start`")

    def fit_to(self, exchange: Mapping[str, Any], privacy: Mapping[str, Any]) -> None:
        if exchange.get("type") == "gossip" and self.interface is not None:
            raise ConfigError(["/exchange/type: gossip has no server; remove the FlowerTask's strategy"])
        self.has_tree = exchange.get("type") == "tree"
        self.has_own_models, self.is_private = bool(exchange.keys() & {"fragments", "overlap"}), bool(privacy)
        # A counter grows by whole steps, so it would take all of a clipped norm, and set the scale of a compression.
        self.holds_counters = bool(self.layout.counters) and any(
            (exchange.get("compression"), exchange.get("download_compression"), privacy.get("clip"))
        )
        if self.holds_counters:
            self.note(
                f'counters such as the array "{next(iter(self.layout.counters))}" are not trained, because their steps '
                "would crowd out the other numbers in compression and clipping"
            )
        if privacy and config_functions(self.task) and (names := own_methods(self.task.strategy, *_COMBINING)):
            self.note(
                f"your `{names[0]}` gets the clients' metrics without noise; epsilon holds only if it passes nothing "
                "to the function that makes the clients' config"
            )

    def _fraction(self) -> float:
        return float(option_of(self.task.strategy, "fraction_train", option_of(self.task.strategy, "fraction_fit", 1)))

    def samples_clients(self) -> bool:
        return 0 < self._fraction() < 1

    def clients_among(self, miners: int) -> int:
        """As Flower's FedAvg counts them."""
        least = option_of(self.task.strategy, "min_train_nodes", option_of(self.task.strategy, "min_fit_clients", 1))
        return min(miners, max(int(miners * self._fraction()), int(least), 1))
