# SPDX-License-Identifier: Apache-2.0
"""Calls the strategies of Flower's two interfaces, and copies them."""

from __future__ import annotations

import abc
import math
import pickle
import types
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from .._state.snapshot import dumps_with, loads_with
from .arrays import Layout, flower, record_of, refuse
from .messages import Report, content_of, instruction_to, node_of
from .nodes import Nodes, Proxy
from .options import keys_of, option_of, own_methods

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Model = list[NDArray[Any]]
    Metrics = Mapping[str, Any]
    Sent = tuple[dict[int, Any], list[Model]]  # the config for each chosen miner, and the different models

Kind = Literal["train", "evaluate"]


class Result(NamedTuple):
    """A miner's reply as the coordinator has received it, after attacks, noise and compression."""

    miner: int
    arrays: Model
    report: Report


class Copies:
    """Pickles a strategy without its functions and local classes, which all copies share."""

    def __init__(self, strategy: Any) -> None:
        self._shared: list[Any] = []
        self._is_complete = False
        try:
            self._first = self.dumps(strategy)
        except (pickle.PicklingError, TypeError, AttributeError) as error:
            refuse(f"strategy cannot be copied ({error}); expected one whose attributes can be pickled")
        self._is_complete = True

    def first(self) -> Any:
        return self.loads(self._first)

    def has_changed(self, strategy: Any) -> bool:
        return self.dumps(self.first()) != self.dumps(self.loads(self.dumps(strategy)))

    def dumps(self, value: Any) -> bytes:
        return dumps_with(value, self._number_of)

    def loads(self, content: bytes) -> Any:
        return loads_with(content, self._shared)

    def _number_of(self, part: Any) -> int | None:
        if not isinstance(part, (types.FunctionType, type)):
            return None
        if part not in self._shared and not self._is_complete:
            self._shared.append(part)
        return self._shared.index(part) if part in self._shared else None


class Interface(abc.ABC):
    """Each function gets the copy of the strategy that it calls, and the number of the round."""

    def __init__(self, strategy: Any, layout: Layout) -> None:
        self.layout, self.copies, self._keys = layout, Copies(strategy), keys_of(strategy)

    @abc.abstractmethod
    def configure(self, strategy: Any, kind: Kind, number: int, model: Model, config: Any, nodes: Nodes) -> Sent:
        """What the strategy changes in `config`, a dict, stays there."""

    @abc.abstractmethod
    def aggregate(self, strategy: Any, number: int, results: Sequence[Result]) -> tuple[Model | None, Metrics]: ...

    @abc.abstractmethod
    def aggregate_evaluations(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics: ...

    @abc.abstractmethod
    def combine_metrics(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics:
        """What the user's function in the strategy makes of the clients' evaluations."""

    def evaluate(self, strategy: Any, number: int, model: Model) -> Metrics | None:
        """The result of a central evaluation that the user has written as a method."""
        return None


class MessageInterface(Interface):
    """That of flwr.serverapp.strategy."""

    def configure(self, strategy: Any, kind: Kind, number: int, model: Model, config: Any, nodes: Nodes) -> Sent:
        record, settings = record_of(self.layout.names, model), flower().ConfigRecord(dict(config))
        configs, models = {}, {}
        for message in getattr(strategy, f"configure_{kind}")(number, record, settings, nodes) or ():
            if set(message.content) != {self._keys.arrays, self._keys.config}:
                refuse(f"the strategy sends the records {list(message.content)}; expected only a model and a config")
            if (sent := message.metadata.message_type) not in (kind, f"{kind}.default"):
                refuse(f'the strategy sends messages of the type "{sent}"; expected "{kind}", without an action')
            configs[message.metadata.dst_node_id - node_of(0)] = dict(message.content[self._keys.config])
            models[id(message.content[self._keys.arrays])] = message.content[self._keys.arrays]
        config.clear()
        config.update(settings)
        return configs, list(map(self.layout.arrays_in, models.values()))

    def aggregate(self, strategy: Any, number: int, results: Sequence[Result]) -> tuple[Model | None, Metrics]:
        replies = [
            self._reply("train", number, miner, report, record_of(self.layout.names, arrays))
            for miner, arrays, report in results
        ]
        record, metrics = strategy.aggregate_train(number, replies)
        return None if record is None else self.layout.arrays_in(record), dict(metrics or {})

    def aggregate_evaluations(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics:
        replies = [self._reply("evaluate", number, miner, report) for miner, report in reports.items()]
        return dict(strategy.aggregate_evaluate(number, replies) or {})

    def combine_metrics(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics:
        if not own_methods(strategy, "evaluate_metrics_aggr_fn"):  # Flower's takes the mean.
            return {}
        contents = [content_of(report, self._keys) for report in reports.values()]
        return dict(option_of(strategy, "evaluate_metrics_aggr_fn")(contents, self._keys.samples))

    def _reply(self, kind: Kind, number: int, miner: int, report: Report, arrays: Any = None) -> Any:
        asked = instruction_to(miner, kind, number, {})
        return flower().Message(content=content_of(report, self._keys, arrays), reply_to=asked)


class FitInterface(Interface):
    """That of flwr.server.strategy."""

    def configure(self, strategy: Any, kind: Kind, number: int, model: Model, config: Any, nodes: Nodes) -> Sent:
        common, method = flower("common"), strategy.configure_fit if kind == "train" else strategy.configure_evaluate
        chosen = method(number, common.ndarrays_to_parameters(model), nodes) or ()
        configs = {proxy.partition_id: {**config, **instruction.config} for proxy, instruction in chosen}
        models = {id(instruction.parameters): instruction.parameters for _, instruction in chosen}
        return configs, list(map(common.parameters_to_ndarrays, models.values()))

    def aggregate(self, strategy: Any, number: int, results: Sequence[Result]) -> tuple[Model | None, Metrics]:
        common, replies = flower("common"), []
        for miner, arrays, report in results:
            status, parameters = common.Status(common.Code.OK, ""), common.ndarrays_to_parameters(arrays)
            replies.append((Proxy.of(miner), common.FitRes(status, parameters, report.samples, dict(report.metrics))))
        parameters, metrics = strategy.aggregate_fit(number, replies, [])
        return None if parameters is None else list(common.parameters_to_ndarrays(parameters)), dict(metrics or {})

    def aggregate_evaluations(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics:
        common, replies = flower("common"), []
        for miner, report in reports.items():
            status, metrics = common.Status(common.Code.OK, ""), dict(report.metrics)
            reply = common.EvaluateRes(status, metrics.get("loss", math.nan), report.samples, metrics)
            replies.append((Proxy.of(miner), reply))
        return _with_loss(strategy.aggregate_evaluate(number, replies, [])) or {}

    def combine_metrics(self, strategy: Any, number: int, reports: Mapping[int, Report]) -> Metrics:
        combine = option_of(strategy, "evaluate_metrics_aggregation_fn")
        return {} if combine is None else dict(
            combine([(report.samples, dict(report.metrics)) for report in reports.values()])
        )

    def evaluate(self, strategy: Any, number: int, model: Model) -> Metrics | None:
        return _with_loss(strategy.evaluate(number, flower("common").ndarrays_to_parameters(model)))


def _with_loss(found: Any) -> Metrics | None:
    if found is None:
        return None
    loss, metrics = found
    return dict(metrics or {}) | ({} if loss is None else {"loss": loss})


def interface_of(strategy: Any, layout: Layout) -> Interface:
    if isinstance(strategy, type) or not any(hasattr(strategy, name) for name in ("aggregate_train", "aggregate_fit")):
        refuse(f"strategy is {strategy!r}; expected a strategy of Flower, such as FedAvg()")
    return (MessageInterface if hasattr(strategy, "aggregate_train") else FitInterface)(strategy, layout)
