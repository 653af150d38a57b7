# SPDX-License-Identifier: Apache-2.0
"""Asks Flower's clients to train and to evaluate. With `workers`, this runs in them."""

from __future__ import annotations

import abc
import pickle
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .. import _generators
from .arrays import Layout, flower, record_of
from .._miners import pickled_state

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Array = NDArray[Any]

_NO_FUNCTION = "No evaluate function registered"  # Flower's words


class Instruction(NamedTuple):
    miner: int
    miners: int
    config: Mapping[str, Any]
    state: bytes  # the pickled `Context.state`; empty if that is
    key: int  # seeds the global generators


class Reply(NamedTuple):
    update: Array
    samples: float
    metrics: Mapping[str, Any]
    state: bytes


Scores = tuple[float, Mapping[str, Any], bytes]  # of an evaluation: the count, the metrics and the state


class RecordKeys(NamedTuple):
    """The names in messages. A strategy may change them."""

    arrays: str = "arrays"
    config: str = "config"
    samples: str = "num-examples"


class Clients(abc.ABC):
    takes_messages = False  # whether the clients are written for the Message API

    def __init__(self, layout: Layout) -> None:
        self.layout = layout

    def train(self, instruction: Instruction, parameters: Array) -> Reply:
        _generators.seed(instruction.key)
        arrays, samples, metrics, state = self._train(instruction, self.layout.arrays(parameters))
        if not samples and not len(arrays):  # The client has no function for training.
            return Reply(0 * parameters, 0, metrics, state)
        update = self.layout.flat(arrays)
        self.layout.check_whole(update)
        update -= parameters
        return Reply(update, samples, metrics, state)

    def train_each(self, instructions: Sequence[Instruction], parameters: Array) -> list[Reply]:
        with _generators.restored():
            return [self.train(instruction, parameters) for instruction in instructions]

    def evaluate_each(self, instructions: Sequence[Instruction], parameters: Array) -> list[Scores]:
        replies, arrays = [], self.layout.arrays(parameters)
        with _generators.restored():
            for instruction in instructions:
                _generators.seed(instruction.key)
                try:
                    replies.append(self._evaluate(instruction, list(map(numpy.ndarray.copy, arrays))))
                except Exception as error:
                    getattr(error, "add_note", str)(f"in the evaluation of miner {instruction.miner}")
                    raise
        return replies

    @abc.abstractmethod
    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, float, Mapping[str, Any], bytes]:
        """The new arrays, the count, the metrics and the state."""

    @abc.abstractmethod
    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> Scores: ...


class NumPyClients(Clients):
    def __init__(self, clients: Sequence[Any], layout: Layout) -> None:
        super().__init__(layout)
        self.clients = clients

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, float, Mapping[str, Any], bytes]:
        trained, samples, metrics = self.clients[instruction.miner].fit(arrays, dict(instruction.config))
        return trained, samples, metrics, b""

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> Scores:
        client = self.clients[instruction.miner]
        if not hasattr(client, "evaluate"):
            return 0, {}, b""
        loss, samples, metrics = client.evaluate(arrays, dict(instruction.config))
        return samples, {**metrics, "loss": loss}, b""


class MessageApp(Clients):
    takes_messages = True

    def __init__(self, app: Any, layout: Layout, run_config: Mapping[str, Any], keys: RecordKeys) -> None:
        super().__init__(layout)
        self._app, self._run_config, self._keys = app, run_config, keys

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, float, Mapping[str, Any], bytes]:
        content, state = self._send("train", instruction, arrays, self._keys)
        records = list(content.array_records.values())
        if len(records) != 1:
            raise ValueError(f"the reply has {len(records)} ArrayRecords; expected one, with the trained model")
        return self.layout.arrays_in(records[0]), *self._metrics_in(content), state

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> Scores:
        try:
            content, state = self._send("evaluate", instruction, arrays, self._keys)
        except ValueError as error:
            if not str(error).startswith(_NO_FUNCTION):
                raise
            return 0, {}, instruction.state
        return *self._metrics_in(content), state

    def _metrics_in(self, content: Any) -> tuple[float, Mapping[str, Any]]:
        metrics = {name: value for record in content.metric_records.values() for name, value in record.items()}
        if self._keys.samples not in metrics:
            raise ValueError(f'the reply has no "{self._keys.samples}"; expected that count in its MetricRecord')
        return metrics.pop(self._keys.samples), metrics

    def _send(self, kind: str, instruction: Instruction, arrays: list[Array], keys: RecordKeys) -> tuple[Any, bytes]:
        """The content of the reply, and the state afterwards."""
        flwr, node = flower(), node_of(instruction.miner)
        context = flwr.Context(
            run_id=0,
            node_id=node,
            node_config={"partition-id": instruction.miner, "num-partitions": instruction.miners},
            state=pickle.loads(instruction.state) if instruction.state else flwr.RecordDict(),
            run_config=dict(self._run_config),
        )
        config = flwr.ConfigRecord(dict(instruction.config))
        content = flwr.RecordDict({keys.arrays: record_of(self.layout.names, arrays), keys.config: config})
        reply = self._app(flwr.Message(content=content, dst_node_id=node, message_type=kind), context)
        if reply.has_error():
            raise RuntimeError(f"the app has replied with an error: {reply.error.reason}")
        return reply.content, pickled_state(context.state) if len(context.state) else b""


class ClientFunctionApp(MessageApp):
    """A ClientApp with a `client_fn`. Its messages have records of fixed names."""

    takes_messages = False

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, float, Mapping[str, Any], bytes]:
        content, state = self._send("train", instruction, arrays, RecordKeys("fitins.parameters", "fitins.config"))
        samples = content["fitres.num_examples"]["num_examples"]
        trained = [array.numpy() for array in content["fitres.parameters"].values() if array.data]
        return trained, samples, dict(content["fitres.metrics"]), state

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> Scores:
        keys = RecordKeys("evaluateins.parameters", "evaluateins.config")
        content, state = self._send("evaluate", instruction, arrays, keys)
        metrics = {**content["evaluateres.metrics"], "loss": content["evaluateres.loss"]["loss"]}
        return content["evaluateres.num_examples"]["num_examples"], metrics, state


def node_of(miner: int) -> int:
    """Flower gives no node the number 0."""
    return miner + 1
