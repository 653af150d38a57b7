# SPDX-License-Identifier: Apache-2.0
"""Reads the options of a FlowerTask and of its strategy."""

from __future__ import annotations

from typing import Any

from .arrays import refuse
from .messages import RecordKeys

AGGREGATING = ("aggregate_train", "aggregate_fit")


def option_of(strategy: Any, name: str, default: Any = None) -> Any:
    """Also looks into the strategy that another one wraps, as those for privacy do."""
    while strategy is not None and not hasattr(strategy, name):
        strategy = getattr(strategy, "strategy", None)
    return getattr(strategy, name, default)


def own_methods(strategy: Any, *names: str) -> list[str]:
    """Those that the user has written or given as functions, in the strategy or in one that it wraps."""
    if strategy is None:
        return []
    modules = {name: str(getattr(getattr(strategy, name, None), "__module__", "flwr.")) for name in names}
    inner = own_methods(getattr(strategy, "strategy", None), *names)
    return [name for name in names if name in inner or not modules[name].startswith("flwr.")]


def may_use_metrics(strategy: Any) -> bool:
    """Whether the next model may depend on the metrics in the replies. Among Flower's own, QFedAvg reads the loss."""
    return bool(own_methods(strategy, *AGGREGATING) or option_of(strategy, "train_loss_key"))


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


def config_functions(task: Any) -> list[Any]:
    """The user's functions that make the configs for the clients."""
    in_strategy = (option_of(task.strategy, name) for name in ("on_fit_config_fn", "on_evaluate_config_fn"))
    return list(filter(callable, (task.train_config, task.evaluate_config, task.node_config, *in_strategy)))
