# SPDX-License-Identifier: Apache-2.0
"""What a strategy sees of the miners."""

from __future__ import annotations

import contextlib
import contextvars
import logging
import random
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from .. import _generators
from .arrays import flower, refuse
from .messages import SERVER_NODE, node_of, sent_by

_MAX_QUESTIONS = 3  # A strategy asks for the nodes again only while it waits for more.

Properties = Callable[[int, Mapping[str, Any]], Mapping[str, Any]]  # of a miner, for a config

# A strategy may keep proxies, and is pickled. So they cannot hold this function.
_properties: contextvars.ContextVar[Properties] = contextvars.ContextVar("properties")


class Proxy(NamedTuple):
    """Stands for a ClientProxy."""

    cid: str
    node_id: int
    partition_id: int

    @classmethod
    def of(cls, miner: int) -> Proxy:
        return cls(str(node_of(miner)), node_of(miner), miner)

    def get_properties(self, ins: Any, timeout: float | None = None, group_id: int | None = None) -> Any:
        common, found = flower("common"), _properties.get()(self.partition_id, ins.config)
        return common.GetPropertiesRes(common.Status(common.Code.OK, ""), found)


class Nodes:
    """Stands for a Grid and for a ClientManager."""

    def __init__(self, miners: int) -> None:
        self._miners, self._questions = miners, 0

    def get_node_ids(self) -> list[int]:
        self._questions += 1
        if self._questions > _MAX_QUESTIONS:
            refuse(f"the strategy waits for more than the {self._miners} miners; lower its min_available_nodes")
        return list(map(node_of, range(self._miners)))

    def num_available(self) -> int:
        return self._miners

    def all(self) -> dict[str, Proxy]:
        return {proxy.cid: proxy for proxy in map(Proxy.of, range(self._miners))}

    def wait_for(self, *_arguments: Any, **_options: Any) -> bool:
        return True

    def sample(self, num_clients: int, min_num_clients: int | None = None, criterion: Any = None) -> list[Proxy]:
        fitting = [proxy for proxy in self.all().values() if criterion is None or criterion.select(proxy)]
        return fitting if num_clients >= len(fitting) else random.sample(fitting, num_clients)


@contextlib.contextmanager
def serving(miners: int, key: int, properties: Properties) -> Iterator[Nodes]:
    """For one call of a strategy. Strategies draw random numbers, and log a few lines in each round."""
    logger = logging.getLogger("flwr")
    with _generators.restored(), sent_by(SERVER_NODE), contextlib.ExitStack() as stack:
        stack.callback(logger.setLevel, logger.level)
        stack.callback(_properties.reset, _properties.set(properties))
        logger.setLevel(max(logger.level, logging.WARNING))
        _generators.seed(key)
        yield Nodes(miners)
