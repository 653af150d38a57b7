# SPDX-License-Identifier: Apache-2.0
"""Finds the model with which a FlowerTask begins."""

from __future__ import annotations

from typing import Any

from .arrays import Layout, flower, refuse
from .nodes import serving
from .options import listed_clients, option_of, own_methods
from .strategy import Copies


def initialize(strategy: Any, miners: int) -> Any:
    """What the user's `initialize_parameters` returns, with the same random numbers in each call; or None."""
    if isinstance(strategy, type) or not own_methods(strategy, "initialize_parameters"):
        return None
    with serving(miners, 0, lambda miner, config: {}) as nodes:
        return strategy.initialize_parameters(nodes)


def layout_of(task: Any) -> Layout:
    if task.arrays is not None:
        return Layout(task.arrays)
    clients = listed_clients(task) or [None]
    parameters = initialize(Copies(task.strategy).first(), len(clients))
    if parameters := parameters or option_of(task.strategy, "initial_parameters"):
        return Layout(flower("common").parameters_to_ndarrays(parameters))
    if not len(arrays := clients[0].get_parameters({}) if hasattr(clients[0], "get_parameters") else []):
        refuse("arrays is missing; give the first model as an ArrayRecord, a state dict or a list of arrays")
    return Layout(arrays)
