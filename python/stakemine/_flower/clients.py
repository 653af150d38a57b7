# SPDX-License-Identifier: Apache-2.0
"""Asks Flower's clients to train and to evaluate. With `workers`, this runs in them."""

from __future__ import annotations

import abc
import pickle
import weakref
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .. import _generators
from .._miners import pickled_state
from .arrays import Layout, flower, record_of
from .isolation import AppState
from .messages import RUN, RecordKeys, Report, instruction_to, node_of, report_in, sent_by

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Array = NDArray[Any]

_NO_FUNCTION = "No evaluate function registered"  # Flower's words

_app_states: weakref.WeakValueDictionary[tuple[int, str], AppState] = weakref.WeakValueDictionary()


class Instruction(NamedTuple):
    run: str  # differs for each run and baseline
    round: int
    miner: int
    node_config: Mapping[str, Any]
    config: Mapping[str, Any]
    state: bytes  # the pickled `Context.state`; empty if that is
    key: int  # seeds the global generators


class Reply(NamedTuple):
    update: Array
    report: Report
    state: bytes


class Clients(abc.ABC):
    takes_messages = False  # whether the clients are written for the Message API

    def __init__(self, objects: Sequence[Any], layout: Layout) -> None:
        self.objects, self.layout = objects, layout

    def state_in(self, run: str, functions: Sequence[Any] = ()) -> AppState:
        """It lasts while the caller keeps it, or until another one is entered. `functions` belong to the app too."""
        state = _app_states.get((id(self), run))
        if state is None:
            state = _app_states[id(self), run] = AppState([*self.objects, *functions], len(self.layout.first))
        return state

    def _begin(self, instruction: Instruction) -> None:
        self.state_in(instruction.run).enter()
        _generators.seed(instruction.key)

    def train(self, instruction: Instruction, parameters: Array) -> Reply:
        self._begin(instruction)
        arrays, report, state = self._train(instruction, self.layout.arrays(parameters))
        if not report.samples and not len(arrays):  # The client has no function for training.
            return Reply(0 * parameters, report, state)
        update = self.layout.flat(arrays)
        self.layout.check_whole(update)
        update -= parameters
        return Reply(update, report, state)

    def train_each(self, instructions: Sequence[Instruction], parameters: Array) -> list[Reply]:
        with _generators.restored():
            return [self.train(instruction, parameters) for instruction in instructions]

    def count_work(self, instruction: Instruction, parameters: Array) -> tuple[int, float]:
        """PyTorch's operations in this training, and the count in the reply."""
        from .._torch.flops import count_flops

        replies: list[Reply] = []
        with _generators.lock:
            flops = count_flops(lambda: replies.extend(self.train_each([instruction], parameters)))
        return flops, replies[0].report.samples

    def evaluate_each(self, instructions: Sequence[Instruction], parameters: Array) -> list[tuple[Report, bytes]]:
        replies, arrays = [], self.layout.arrays(parameters)
        with _generators.restored():
            for instruction in instructions:
                self._begin(instruction)
                try:
                    replies.append(self._evaluate(instruction, list(map(numpy.ndarray.copy, arrays))))
                except Exception as error:
                    getattr(error, "add_note", str)(f"in the evaluation of miner {instruction.miner}")
                    raise
        return replies

    def properties(self, instruction: Instruction) -> Mapping[str, Any]:
        """The answer to `get_properties`, which only the older API has."""
        return {}

    @abc.abstractmethod
    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, Report, bytes]:
        """The new arrays, the rest of the reply, and the state."""

    @abc.abstractmethod
    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> tuple[Report, bytes]: ...


class NumPyClients(Clients):
    def properties(self, instruction: Instruction) -> Mapping[str, Any]:
        client = self.objects[instruction.miner]
        return dict(client.get_properties(dict(instruction.config))) if hasattr(client, "get_properties") else {}

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, Report, bytes]:
        trained, samples, metrics = self.objects[instruction.miner].fit(arrays, dict(instruction.config))
        return trained, Report(samples, metrics), b""

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> tuple[Report, bytes]:
        client = self.objects[instruction.miner]
        if not hasattr(client, "evaluate"):
            return Report(0, {}), b""
        loss, samples, metrics = client.evaluate(arrays, dict(instruction.config))
        return Report(samples, {**metrics, "loss": loss}), b""


class MessageApp(Clients):
    takes_messages = True

    def __init__(self, app: Any, layout: Layout, run_config: Mapping[str, Any], keys: RecordKeys) -> None:
        super().__init__([app], layout)
        self._app, self._run_config, self._keys = app, run_config, keys

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, Report, bytes]:
        content, state = self._send("train", instruction, arrays, self._keys)
        records = list(content.array_records.values())
        if len(records) != 1:
            raise ValueError(f"the reply has {len(records)} ArrayRecords; expected one, with the trained model")
        return self.layout.arrays_in(records[0]), report_in(content, self._keys), state

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> tuple[Report, bytes]:
        try:
            content, state = self._send("evaluate", instruction, arrays, self._keys)
        except ValueError as error:
            if not str(error).startswith(_NO_FUNCTION):
                raise
            return Report(0, {}), instruction.state
        return report_in(content, self._keys), state

    def _send(self, kind: str, instruction: Instruction, arrays: list[Array], keys: RecordKeys) -> tuple[Any, bytes]:
        """The content of the reply, and the state afterwards."""
        flwr, node = flower(), node_of(instruction.miner)
        context = flwr.Context(
            run_id=RUN,
            node_id=node,
            node_config=dict(instruction.node_config),
            state=pickle.loads(instruction.state) if instruction.state else flwr.RecordDict(),
            run_config=dict(self._run_config),
        )
        config = flwr.ConfigRecord(dict(instruction.config))
        records = {keys.arrays: record_of(self.layout.names, arrays), keys.config: config}
        message = instruction_to(instruction.miner, kind, instruction.round, records)
        with sent_by(node):
            reply = self._app(message, context)
        if reply.has_error():
            raise RuntimeError(f"the app has replied with an error: {reply.error.reason}")
        return reply.content, pickled_state(context.state) if len(context.state) else b""


class ClientFunctionApp(MessageApp):
    """A ClientApp with a `client_fn`. Its messages have records of fixed names."""

    takes_messages = False

    def properties(self, instruction: Instruction) -> Mapping[str, Any]:
        content, _ = self._send("get_properties", instruction, [], RecordKeys(config="getpropertiesins.config"))
        return dict(content["getpropertiesres.properties"])

    def _train(self, instruction: Instruction, arrays: list[Array]) -> tuple[Any, Report, bytes]:
        content, state = self._send("train", instruction, arrays, RecordKeys("fitins.parameters", "fitins.config"))
        samples = content["fitres.num_examples"]["num_examples"]
        trained = [array.numpy() for array in content["fitres.parameters"].values() if array.data]
        return trained, Report(samples, dict(content["fitres.metrics"])), state

    def _evaluate(self, instruction: Instruction, arrays: list[Array]) -> tuple[Report, bytes]:
        keys = RecordKeys("evaluateins.parameters", "evaluateins.config")
        content, state = self._send("evaluate", instruction, arrays, keys)
        metrics = {**content["evaluateres.metrics"], "loss": content["evaluateres.loss"]["loss"]}
        return Report(content["evaluateres.num_examples"]["num_examples"], metrics), state
