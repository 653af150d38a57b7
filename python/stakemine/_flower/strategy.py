# SPDX-License-Identifier: Apache-2.0
"""Lets a Flower strategy configure and aggregate the rounds. The simulator chooses the miners."""

from __future__ import annotations

import abc
import contextlib
import copy
import io
import logging
import pickle
import types
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .. import _generators
from .arrays import Layout, flower, record_of, refuse
from .clients import node_of
from .options import keys_of, option_of

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Array = NDArray[Any]
    Sent = tuple[dict[int, Any], Iterator[list[Array]]]  # the config for each chosen miner, and the different models

_MOST_QUESTIONS = 3  # A strategy asks for the nodes again only while it waits for more.


class Result(NamedTuple):
    """A miner's reply as the coordinator has received it, after attacks, noise and compression."""

    miner: int
    arrays: list[Array]
    samples: float
    metrics: Mapping[str, Any]


@contextlib.contextmanager
def _quietly(key: int) -> Iterator[None]:
    """Strategies draw random numbers, and log a few lines in each round."""
    logger = logging.getLogger("flwr")
    with _generators.restored():
        level = logger.level
        logger.setLevel(max(level, logging.WARNING))
        _generators.seed(key)
        try:
            yield
        finally:
            logger.setLevel(level)


class _Copies:
    """Pickles a strategy without its functions and local classes, which all copies share."""

    def __init__(self, strategy: Any) -> None:
        self._shared: list[Any] = []
        self._is_complete = False
        try:
            self.dumps(strategy)
        except (pickle.PicklingError, TypeError, AttributeError) as error:
            refuse(f"strategy cannot be copied ({error}); expected one whose attributes can be pickled")
        self._is_complete = True

    def dumps(self, value: Any) -> bytes:
        copies, out = self, io.BytesIO()

        class Pickler(pickle.Pickler):
            def persistent_id(self, part: Any) -> int | None:
                return copies._number_of(part)

        Pickler(out).dump(value)
        return out.getvalue()

    def loads(self, content: bytes) -> Any:
        shared = self._shared

        class Unpickler(pickle.Unpickler):
            def persistent_load(self, number: int) -> Any:
                return shared[number]

        return Unpickler(io.BytesIO(content)).load()

    def _number_of(self, part: Any) -> int | None:
        if not isinstance(part, (types.FunctionType, type)):
            return None
        if part not in self._shared and not self._is_complete:
            self._shared.append(part)
        return self._shared.index(part) if part in self._shared else None


class _Stored(NamedTuple):
    strategy: Any
    dtypes: list[Any] | None = None  # A strategy may go on in wider numbers than those of the clients.
    latest: int = 0  # the round that it has aggregated last


class Configured(NamedTuple):
    """A strategy that has configured all rounds up to `number`, and has aggregated none."""

    number: int
    state: bytes
    given: Mapping[str, Any]  # the config that it got in this round
    left: Mapping[str, Any]  # the same after its changes. Flower passes this one to the next round.
    configs: Mapping[int, Mapping[str, Any]]  # for each miner that it would choose


class Aggregated(NamedTuple):
    parameters: Array | None
    state: bytes
    configs: Mapping[int, Mapping[str, Any]]  # that the strategy would have sent in this round
    sends_other_model: bool  # whether a miner would have got another model than the shared one


class Strategy(abc.ABC):
    """Its state is an argument, because a rule is also tried on other updates, and each baseline has its own."""

    def __init__(self, strategy: Any, layout: Layout) -> None:
        self._layout, self._keys = layout, keys_of(strategy)
        self._copies = _Copies(strategy)
        self._first = self._copies.dumps(_Stored(strategy))

    def configure(
        self, state: bytes, round_number: int, parameters: Array, config: Mapping[str, Any], nodes: Nodes
    ) -> Configured:
        """`state` is that of the round before, or empty."""
        strategy, left = self._copies.loads(state or self._first).strategy, copy.deepcopy(dict(config))
        with _quietly(nodes.key):
            configs, _ = self._configure(strategy, round_number, self._layout.arrays(parameters), left, nodes)
        return Configured(round_number, self._copies.dumps(_Stored(strategy)), config, left, configs)

    def has_changed(self, state: bytes) -> bool:
        """Whether the strategy has kept anything of the rounds that led to this state."""
        first, now = (self._copies.loads(one).strategy for one in (self._first, state or self._first))
        return self._copies.dumps(first) != self._copies.dumps(now)

    def aggregate(
        self,
        state: bytes,
        round_number: int,
        parameters: Array,
        config: Mapping[str, Any],
        nodes: Nodes,
        results: Sequence[Result],
    ) -> Aggregated:
        strategy, dtypes, latest = self._copies.loads(state or self._first)
        with _quietly(nodes.key):
            # It also configures the rounds in which it had nothing to aggregate.
            for number in (*range(latest + 1, round_number), round_number):
                model, own = self._layout.arrays(parameters, dtypes), copy.deepcopy(dict(config))
                configs, sent = self._configure(strategy, number, model, own, copy.copy(nodes))
            differs = not all(_are_alike(model, other) for other in sent)
            arrays = self._aggregate(strategy, round_number, results)
        if arrays is None:
            return Aggregated(None, state, configs, differs)
        stored = _Stored(strategy, [array.dtype for array in arrays], round_number)
        return Aggregated(self._layout.flat(arrays), self._copies.dumps(stored), configs, differs)

    def metrics(self, replies: Sequence[tuple[float, Mapping[str, Any]]], key: int) -> Mapping[str, Any]:
        """What the user's function in the strategy makes of the counts and metrics of the clients' evaluations."""
        strategy = self._copies.loads(self._first).strategy
        with _quietly(key):
            return self._metrics(strategy, replies)

    @abc.abstractmethod
    def _metrics(self, strategy: Any, replies: Sequence[tuple[float, Mapping[str, Any]]]) -> Mapping[str, Any]: ...

    @abc.abstractmethod
    def _configure(
        self, strategy: Any, round_number: int, arrays: list[Array], config: dict[str, Any], nodes: Nodes
    ) -> Sent:
        """What the strategy changes in `config` stays there."""

    @abc.abstractmethod
    def _aggregate(self, strategy: Any, round_number: int, results: Sequence[Result]) -> list[Array] | None: ...


def _are_alike(model: list[Array], other: list[Array]) -> bool:
    """A strategy may keep its own copy of the model, which differs by rounding."""
    has_shapes = [array.shape for array in model] == [array.shape for array in other]
    return has_shapes and all(map(numpy.allclose, model, other))


class _Proxy(NamedTuple):
    """Stands for a ClientProxy."""

    cid: str
    node_id: int


class Nodes:
    """Stands for a Grid and for a ClientManager, while a strategy configures one round."""

    def __init__(self, miners: int, key: int) -> None:
        self.key, self._miners, self._questions = key, miners, 0

    def get_node_ids(self) -> list[int]:
        self._questions += 1
        if self._questions > _MOST_QUESTIONS:
            refuse(f"the strategy waits for more than the {self._miners} miners; lower its min_available_nodes")
        return list(map(node_of, range(self._miners)))

    def num_available(self) -> int:
        return self._miners

    def all(self) -> dict[str, _Proxy]:
        return {proxy.cid: proxy for proxy in self.sample(self._miners)}

    def wait_for(self, *_arguments: Any, **_options: Any) -> bool:
        return True

    def sample(self, num_clients: int, *_arguments: Any, **_options: Any) -> list[_Proxy]:
        return [_Proxy(str(node_of(miner)), node_of(miner)) for miner in range(min(num_clients, self._miners))]


class MessageStrategy(Strategy):
    """One of flwr.serverapp.strategy."""

    def _configure(
        self, strategy: Any, round_number: int, arrays: list[Array], config: dict[str, Any], nodes: Nodes
    ) -> Sent:
        record, settings = record_of(self._layout.names, arrays), flower().ConfigRecord(dict(config))
        configs, models = {}, {}
        for message in strategy.configure_train(round_number, record, settings, nodes):
            if set(message.content) != {self._keys.arrays, self._keys.config}:
                refuse(f"the strategy sends the records {list(message.content)}; expected only a model and a config")
            if (kind := message.metadata.message_type) not in ("train", "train.default"):
                refuse(f'the strategy sends messages of the type "{kind}"; expected "train", without an action')
            configs[message.metadata.dst_node_id - node_of(0)] = dict(message.content[self._keys.config])
            models[id(message.content[self._keys.arrays])] = message.content[self._keys.arrays]
        config.clear()
        config.update(settings)
        return configs, map(self._layout.arrays_in, models.values())

    def _aggregate(self, strategy: Any, round_number: int, results: Sequence[Result]) -> list[Array] | None:
        flwr, replies = flower(), []
        for result in results:
            numbers = {name: value for name, value in result.metrics.items() if type(value) in (int, float, list)}
            metrics = flwr.MetricRecord({**numbers, self._keys.samples: result.samples})
            content = {self._keys.arrays: record_of(self._layout.names, result.arrays), "metrics": metrics}
            asked = flwr.Message(content=flwr.RecordDict(), dst_node_id=node_of(result.miner), message_type="train")
            replies.append(flwr.Message(content=flwr.RecordDict(content), reply_to=asked))
        record, _ = strategy.aggregate_train(round_number, replies)
        return None if record is None else self._layout.arrays_in(record)

    def _metrics(self, strategy: Any, replies: Sequence[tuple[float, Mapping[str, Any]]]) -> Mapping[str, Any]:
        combine = option_of(strategy, "evaluate_metrics_aggr_fn")
        if combine is None or str(getattr(combine, "__module__", "")).startswith("flwr."):  # Flower's takes the mean.
            return {}
        flwr, count = flower(), self._keys.samples
        records = [flwr.MetricRecord({**metrics, count: samples}) for samples, metrics in replies]
        return dict(combine([flwr.RecordDict({"metrics": record}) for record in records], count))


class FitStrategy(Strategy):
    """One of flwr.server.strategy."""

    def _configure(
        self, strategy: Any, round_number: int, arrays: list[Array], config: dict[str, Any], nodes: Nodes
    ) -> Sent:
        common = flower("common")
        chosen = strategy.configure_fit(round_number, common.ndarrays_to_parameters(arrays), nodes)
        configs = {proxy.node_id - node_of(0): {**config, **instruction.config} for proxy, instruction in chosen}
        models = {id(instruction.parameters): instruction.parameters for _, instruction in chosen}
        return configs, map(common.parameters_to_ndarrays, models.values())

    def _aggregate(self, strategy: Any, round_number: int, results: Sequence[Result]) -> list[Array] | None:
        common, replies = flower("common"), []
        for result in results:
            parameters, node = common.ndarrays_to_parameters(result.arrays), node_of(result.miner)
            reply = common.FitRes(common.Status(common.Code.OK, ""), parameters, result.samples, dict(result.metrics))
            replies.append((_Proxy(str(node), node), reply))
        parameters, _ = strategy.aggregate_fit(round_number, replies, [])
        return None if parameters is None else list(common.parameters_to_ndarrays(parameters))

    def _metrics(self, strategy: Any, replies: Sequence[tuple[float, Mapping[str, Any]]]) -> Mapping[str, Any]:
        combine = option_of(strategy, "evaluate_metrics_aggregation_fn")
        return {} if combine is None else dict(combine([(samples, dict(metrics)) for samples, metrics in replies]))


def strategy_of(strategy: Any, layout: Layout) -> Strategy:
    if (
        isinstance(strategy, type)
        or not hasattr(strategy, "aggregate_train")
        and not hasattr(strategy, "aggregate_fit")
    ):
        refuse(f"strategy is {strategy!r}; expected a strategy of Flower, such as FedAvg()")
    return (MessageStrategy if hasattr(strategy, "aggregate_train") else FitStrategy)(strategy, layout)
