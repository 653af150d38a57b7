# SPDX-License-Identifier: Apache-2.0
"""Reads the options of a FlowerTask and of its strategy."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .arrays import Layout, flower, refuse
from .clients import RecordKeys

_AGGREGATING = ("aggregate_train", "aggregate_fit")
_NOT_CALLED = ("configure_evaluate", "aggregate_evaluate", "evaluate", "start")


def option_of(strategy: Any, name: str, default: Any = None) -> Any:
    """Also looks into the strategy that another one wraps, as those for privacy do."""
    while strategy is not None and not hasattr(strategy, name):
        strategy = getattr(strategy, "strategy", None)
    return getattr(strategy, name, default)


def _own_methods(strategy: Any, names: Sequence[str]) -> list[str]:
    """Those that the user has written, in the strategy or in one that it wraps."""
    if strategy is None:
        return []
    modules = {name: str(getattr(getattr(strategy, name, None), "__module__", "flwr.")) for name in names}
    inner = _own_methods(getattr(strategy, "strategy", None), names)
    return [name for name in names if name in inner or not modules[name].startswith("flwr.")]


def unused_methods(strategy: Any) -> list[str]:
    return _own_methods(strategy, _NOT_CALLED)


def may_use_metrics(strategy: Any) -> bool:
    """Whether the next model may depend on the metrics in the replies. Among Flower's own, QFedAvg reads the loss."""
    return bool(_own_methods(strategy, _AGGREGATING) or option_of(strategy, "train_loss_key"))


def keys_of(strategy: Any) -> RecordKeys:
    names = ("arrayrecord_key", "configrecord_key", "weighted_by_key")
    return RecordKeys(*(option_of(strategy, name, usual) for name, usual in zip(names, RecordKeys())))


def listed_clients(task: Any) -> list[Any] | None:
    """None for a ClientApp."""
    if not isinstance(task.clients, (list, tuple)):
        return None
    clients = [getattr(client, "numpy_client", client) for client in task.clients]  # undoes to_client()
    if not clients or not all(hasattr(client, "fit") for client in clients):
        refuse("clients is not legal; expected a NumPyClient for each miner, or a ClientApp")
    return clients


def layout_of(task: Any) -> Layout:
    if task.arrays is not None:
        return Layout(task.arrays)
    if (parameters := option_of(task.strategy, "initial_parameters")) is not None:
        return Layout(flower("common").parameters_to_ndarrays(parameters))
    first = (listed_clients(task) or [None])[0]
    if not len(arrays := first.get_parameters({}) if hasattr(first, "get_parameters") else []):
        refuse("arrays is missing; give the first model as an ArrayRecord, a state dict or a list of arrays")
    return Layout(arrays)
