# SPDX-License-Identifier: Apache-2.0
"""The rounds of one run or baseline of a FlowerTask."""

from __future__ import annotations

import contextlib
import inspect
import pickle
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .. import _generators
from .._miners import Miners
from . import isolation
from .clients import Clients, Instruction, Reply
from .first_model import initialize
from .messages import Report
from .metrics import averaged, measures_of, train_measures_of
from .nodes import Nodes, serving
from .options import config_functions, may_use_metrics, option_of, own_methods
from .server import Server
from .strategy import Kind, Result

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from .._call import Call
    from .._flower_task import Settings
    from .setup import Setup

    Array = NDArray[Any]

_TRAINING, _EVALUATION, _SERVER = range(3)  # Each has its own random numbers.


class _Round(NamedTuple):
    number: int
    configs: Mapping[int, Mapping[str, Any]]  # by miner, from the strategy
    usual: Mapping[str, Any]  # for the other miners
    keys: Sequence[int]  # for the generators, by miner
    reports: dict[int, Report]  # by miner


class FlowerMiners(Miners):
    has_train_columns = True

    def __init__(self, code: Setup, seed: int, miners: int) -> None:
        super().__init__(code)
        # If miners train their own models, only samples_of() has the shared one, which the strategy needs.
        self.counts_samples = code.task.samples is None or code.has_own_models
        self._flower, self._seed, self._miners, self._run = code, seed, miners, uuid.uuid4().hex
        self._app: isolation.AppState = code.trainer.state_in(self._run, config_functions(code.task))
        self._samples: dict[int, float] = {}  # in each miner's latest reply
        self._round = _Round(0, {}, {}, (), {})
        self._early: dict[int, Reply] = {}  # those that were computed for their counts, from `_early_parameters`
        self._early_parameters: Array = numpy.empty(0)
        self._is_in_batch = False
        self._server: Server | None = None
        self._node_configs = self._make_node_configs()
        if code.interface is not None:
            initialize(strategy := code.interface.copies.first(), miners)
            self._server, self.has_rule = Server(code.interface, strategy, self._serving, code.note), True

    def count_flops(self) -> float:
        """The work for a sample, in the first round of the first miner that has samples."""
        first, given = self._flower.layout.first, self._flower.task.samples
        now = self._round_of(1, first)
        for miner in (miner for miner in range(self._miners) if given is None or given[miner]):
            flops, samples = self._flower.call(Clients.count_work, self._training(miner, b"", now), first)
            if samples:
                return float(flops / (samples if given is None else given[miner]))
        return 0

    def samples_of(self, miners: Array, parameters: Array, round_number: int) -> list[float]:
        """The simulator needs a miner's work before it asks for the update. So a new miner trains at once."""
        now, listed = self._round_of(round_number, parameters), miners.tolist()
        if (given := self._flower.task.samples) is not None:
            return [given[miner] for miner in listed]
        new = [
            self._training(miner, self.states.get(miner, b""), now) for miner in listed if miner not in self._samples
        ]
        replies = self._flower.call_for_each(Clients.train_each, new, parameters) if new else []
        self._early = {instruction.miner: reply for instruction, reply in zip(new, replies)}
        self._early_parameters = parameters
        self._samples.update((miner, reply.report.samples) for miner, reply in self._early.items())
        return [self._samples[miner] for miner in listed]

    def train(self, call: Call) -> Any:
        update, report = super().train(call)
        if not call.is_audit:
            self._samples[call.miner], self._round.reports[call.miner] = report.samples, report
        return update, report.samples

    def compute(self, call: Call, state: bytes) -> tuple[Any, bytes]:
        now = self._round if self._round.number == call.round else self._round_of(call.round, call.parameters)
        reply = self._early.pop(call.miner, None)
        if reply is None or not numpy.array_equal(call.parameters, self._early_parameters):
            instruction = self._training(call.miner, state, now)
            if self._is_in_batch:
                reply = self._flower.trainer.train(instruction, call.parameters)
            else:
                (reply,) = self._flower.call(Clients.train_each, [instruction], call.parameters)
        if self._flower.holds_counters:
            reply.update[list(self._flower.layout.counters.values())] = 0
        return reply[:2], reply.state

    def batch(self) -> contextlib.ExitStack:
        batch, self._is_in_batch = contextlib.ExitStack(), True
        batch.enter_context(_generators.restored())
        batch.callback(setattr, self, "_is_in_batch", False)
        return batch

    def measure(self, parameters: Array, round_number: int) -> Any:
        task, server = self._flower.task, self._server
        key = _generators.key_of(self._seed, _EVALUATION, round_number)
        central: Mapping[str, Any] | None = None
        if server and own_methods(task.strategy, "evaluate"):
            central = server.evaluate(round_number, parameters)
        if function := task.evaluate or central is None and option_of(task.strategy, "evaluate_fn"):
            central = {**(central or {}), **self._evaluate_centrally(function, parameters, round_number, key)}
        of_clients: Mapping[str, Any] = {}
        if central is None or own_methods(task.strategy, "configure_evaluate", "aggregate_evaluate"):
            of_clients = self._evaluate_on_clients(parameters, round_number, key)
        reports = self._round.reports if self._round.number == round_number else {}
        measures = train_measures_of(averaged(reports[miner][:2] for miner in sorted(reports)))
        if server and reports:
            measures = train_measures_of(server.settled().metrics) | measures
        for numbers, others in map(measures_of, (of_clients, central or {})):
            measures.update(numbers)
            for name in others:
                self._flower.note(f'the metric "{name}" is not one number, so it gets no column')
        return measures

    def aggregate(self, call: Call) -> Array | None:
        code, now = self._flower, self._round_of(call.round, call.parameters)
        assert self._server is not None
        # An attacker that does not train has no metrics of its own.
        usual = now.reports[min(now.reports)] if now.reports else Report(0, {})
        results = [
            Result(
                miner,
                code.layout.arrays(call.parameters + update),
                now.reports.get(miner, usual)._replace(samples=int(weight) if weight.is_integer() else weight),
            )
            for miner, update, weight in zip(call.miners.tolist(), call.updates, call.weights.tolist())
        ]
        if may_use_metrics(code.task.strategy) and any(result.report.has_more_than_count() for result in results):
            self._count_leak("let the clients reply with only their arrays and their count")
        return self._server.aggregate(call.round, call.parameters, results)

    def accept(self, change: Array) -> None:
        """This result of aggregate() changes the model."""
        assert self._server is not None
        self._server.accept(change)
        if self._flower.has_tree and self._server.has_changed():
            self._flower.note(
                "every parent of the tree applies the strategy, so one that keeps a model or a momentum takes its step "
                "several times; use FedAvg with /task/training/server_optimizer, or no tree"
            )

    def end(self) -> None:
        isolation.leave()

    def show_again(self, parameters: Array, round_number: int) -> None:
        try:
            if self._server:
                self._server.repeat_last_round()
            self.measure(parameters, round_number)
        finally:
            self.end()

    def leave_to_user(self) -> None:
        self._app.leave_to_user()

    def save(self) -> bytes:
        strategy = self._server and self._server.save()
        return pickle.dumps((super().save(), self._samples, self.has_leaked, strategy, self._app.save_attributes()))

    def restore(self, content: bytes) -> None:
        states, self._samples, self.has_leaked, strategy, attributes = pickle.loads(content)
        super().restore(states)
        if self._server:
            self._server.restore(strategy)
        if not self._app.restore_attributes(attributes):
            self._flower.note(
                "a resumed run begins without what the clients have kept in their attributes, because that cannot be "
                "pickled or does not fit these clients; keep it in the Context of a ClientApp"
            )

    def _count_leak(self, remedy: str) -> None:
        if self._flower.is_private:
            self.has_leaked = True
            self._flower.note(f"the strategy gets the clients' metrics without noise, so epsilon is infinite; {remedy}")

    @contextlib.contextmanager
    def _serving(self, kind: Kind, number: int) -> Iterator[Nodes]:
        def properties(miner: int, config: Mapping[str, Any]) -> Any:
            state = self.states.get(miner, b"")
            return self._flower.trainer.properties(self._instruction(number, miner, config, state, key))

        key = _generators.key_of(self._seed, _SERVER if kind == "train" else _EVALUATION, number)
        with serving(self._miners, key, properties) as nodes:
            self._app.enter()
            yield nodes

    def _make_node_configs(self) -> Sequence[Mapping[str, Any]]:
        given = self._flower.task.node_config or {}
        if not callable(given):
            return [given] * self._miners if isinstance(given, Mapping) else given
        with self._serving("train", 0):
            return [dict(given(miner)) for miner in range(self._miners)]

    def _instruction(self, number: int, miner: int, config: Mapping[str, Any], state: bytes, key: int) -> Instruction:
        node_config = {"partition-id": miner, "num-partitions": self._miners, **self._node_configs[miner]}
        return Instruction(self._run, number, miner, node_config, config, state, key)

    def _training(self, miner: int, state: bytes, now: _Round) -> Instruction:
        return self._instruction(now.number, miner, now.configs.get(miner, now.usual), state, now.keys[miner])

    def _config(self, kind: Kind, settings: Settings, number: int) -> dict[str, Any]:
        """A strategy finds its earlier changes in the config, as in Flower's loop."""
        if callable(settings):
            with self._serving(kind, number):
                settings = settings(number)
        elif self._server:
            settings = self._server.left.get(kind, settings)
        # Flower's strategies add the round to these messages.
        return dict(settings or {}) | ({"server-round": number} if self._flower.trainer.takes_messages else {})

    def _round_of(self, number: int, parameters: Array) -> _Round:
        with _generators.lock:
            if self._round.number != number:
                server, configs, usual = self._server, self._round.configs, self._round.usual
                # A strategy configures each round once, also those in which no miner has trained.
                for next_number in range(server.configured + 1 if server else number, number + 1):
                    usual = self._config("train", self._flower.task.train_config, next_number)
                    if server:
                        configs = server.configure("train", next_number, parameters, usual)
                        self._check_choice(configs)
                keys = _generators.keys_from(_generators.key_of(self._seed, _TRAINING, number), self._miners)
                self._round, self._early = _Round(number, configs, next(iter(configs.values()), usual), keys, {}), {}
            return self._round

    def _check_choice(self, configs: Mapping[int, Any]) -> None:
        code = self._flower
        may_choose = len(configs) < self._miners and own_methods(code.task.strategy, "configure_train", "configure_fit")
        if may_choose or len(configs) != (code.clients_per_round or self._miners):
            code.note(
                f"the strategy would choose {len(configs)} of the {self._miners} clients, but the simulator chooses "
                "them, by /task/training/clients_per_round"
            )

    def _evaluate_on_clients(self, parameters: Array, number: int, key: int) -> Mapping[str, Any]:
        task, server = self._flower.task, self._server
        if server and own_methods(task.strategy, "configure_evaluate"):
            config = self._config("evaluate", task.evaluate_config, number)
            configs = server.configure("evaluate", number, parameters, config)
        elif option_of(task.strategy, "fraction_evaluate") == 0:
            return {}
        else:
            settings = task.evaluate_config or option_of(task.strategy, "on_evaluate_config_fn")
            configs = dict.fromkeys(range(self._miners), self._config("evaluate", settings, number))
        keys, chosen = _generators.keys_from(key, self._miners), sorted(configs)
        asked = [
            self._instruction(number, miner, configs[miner], self.states.get(miner, b""), keys[miner])
            for miner in chosen
        ]
        replies = dict(zip(chosen, self._flower.call_for_each(Clients.evaluate_each, asked, parameters)))
        self.states.update({miner: state for miner, (_, state) in replies.items() if state or miner in self.states})
        reports = {miner: report for miner, (report, _) in replies.items() if report.samples > 0}
        if reports and own_methods(task.strategy, "aggregate_evaluate"):
            self._count_leak("remove its `aggregate_evaluate`")
        means = averaged(report[:2] for report in reports.values())
        return {**means, **(server.combine(number, reports) if server and reports else {})}

    def _evaluate_centrally(
        self, evaluate: Callable[..., Any], parameters: Array, round_number: int, key: int
    ) -> Mapping[str, Any]:
        """Takes Flower's two forms of `evaluate_fn`, and a function of the arrays alone."""
        layout = self._flower.layout
        signature = inspect.signature(evaluate).parameters.values()
        needed = sum(
            parameter.default is parameter.empty and parameter.kind < parameter.VAR_POSITIONAL
            for parameter in signature
        )
        with _generators.restored():
            self._app.enter()
            _generators.seed(key)
            if needed == 3:
                found = evaluate(round_number, layout.arrays(parameters), {})
            else:
                found = evaluate(*(round_number,)[needed == 1 :], layout.as_given(parameters))
        if isinstance(found, tuple):
            found = {**found[1], "loss": found[0]}
        if found is not None and not isinstance(found, Mapping):
            raise TypeError(f"evaluate returns a {type(found).__name__}; expected a MetricRecord or a dict of numbers")
        return found or {}
