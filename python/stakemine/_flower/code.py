# SPDX-License-Identifier: Apache-2.0
"""Runs a FlowerTask as a task object."""

from __future__ import annotations

import contextlib
import inspect
import pickle
import types
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .. import _generators
from .arrays import Layout, flower, refuse
from .clients import ClientFunctionApp, Clients, Instruction, MessageApp, NumPyClients, Reply, Scores
from .metrics import averaged, measures_of, train_loss_of
from .options import keys_of, layout_of, listed_clients, may_use_metrics, option_of, unused_methods
from .strategy import Configured, Nodes, Result, strategy_of
from .._miners import Miners, TaskCode

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from .._call import Call
    from .._flower_task import FlowerTask, Settings

    Array = NDArray[Any]

_FLOPS_PER_PARAMETER = 6
_TRAINING, _EVALUATION, _SERVER = range(3)  # Each has its own random numbers.


def _clients_of(task: FlowerTask, layout: Layout) -> Clients:
    if listed := listed_clients(task):
        if task.run_config:
            refuse("run_config has no effect on a list of clients, which get no Context; use train_config")
        return NumPyClients(listed, layout)
    if not callable(task.clients) or isinstance(task.clients, type):
        refuse(f"clients is {task.clients!r}; expected a ClientApp, or a list of NumPyClients")
    flower()
    app = task.clients
    if isinstance(app, types.FunctionType):
        app = flower("client").ClientApp(client_fn=app)
    kind = MessageApp if getattr(app, "_call", None) is None else ClientFunctionApp
    return kind(app, layout, dict(task.run_config or {}), keys_of(task.strategy))


class FlowerCode(TaskCode):
    """It has the attributes of a task object."""

    default_seed = 0  # Flower apps have none.

    def __init__(self, task: FlowerTask) -> None:
        for name in ("train_config", "evaluate_config", "run_config"):
            value = getattr(task, name)
            if value is not None and not isinstance(value, Mapping) and (name == "run_config" or not callable(value)):
                refuse(f"{name} is a {type(value).__name__}; expected a dict")
        if task.evaluate is not None and not callable(task.evaluate):
            refuse("evaluate is no function; expected evaluate(round, arrays)")
        self.task, self.layout = task, layout_of(task)
        super().__init__(_clients_of(task, self.layout))
        self.strategy = None if task.strategy is None else strategy_of(task.strategy, self.layout)
        self.parameters, self.bytes = self.layout.first, self.layout.bytes
        self.flops = _FLOPS_PER_PARAMETER * len(self.parameters) if task.flops is None else task.flops
        self.samples = () if task.samples is None else task.samples
        self._running: FlowerMiners | None = None  # A run and its baselines take turns.
        self.holds_counters = self.has_tree = False
        if unused := unused_methods(task.strategy):
            self.note(
                f"the simulator does not call your strategy's {' and '.join(f'`{name}`' for name in unused)}; for "
                "evaluations, give the FlowerTask `evaluate` or `evaluate_config`"
            )

    def fit_to(self, exchange: Mapping[str, Any], privacy: Mapping[str, Any]) -> None:
        self.has_tree = exchange.get("type") == "tree"
        # A counter grows by whole steps, so it would take all of a clipped norm, and set the scale of a compression.
        self.holds_counters = bool(self.layout.counters) and any(
            (exchange.get("compression"), exchange.get("download_compression"), privacy.get("clip"))
        )
        if self.holds_counters:
            self.note(
                f'counters such as the array "{next(iter(self.layout.counters))}" are not trained, because their steps '
                "would crowd out the other numbers in compression and clipping"
            )
        if privacy and may_use_metrics(self.task.strategy):
            self.note(
                "the strategy gets the clients' metrics without noise; if they have an effect on the model, as in "
                "QFedAvg, epsilon is too small"
            )

    def begin(self, seed: int, miners: int) -> FlowerMiners:
        if isinstance(self.trainer, NumPyClients) and len(self.trainer.clients) != miners:
            refuse(f"there are {len(self.trainer.clients)} clients; expected one for each of the {miners} miners")
        self._running = FlowerMiners(self, seed, miners)
        return self._running

    def model_of(self, parameters: Array) -> Any:
        return self.layout.as_given(parameters)

    def rule(self) -> Callable[[Call], Array | None] | None:
        """The function for /aggregation, if there is a strategy."""

        def aggregate(call: Call) -> Array | None:
            assert self._running is not None
            return self._running.aggregate(call)

        aggregate.__name__ = type(self.task.strategy).__name__
        return None if self.strategy is None else aggregate


class _Round(NamedTuple):
    number: int
    given: Mapping[str, Any]  # the config that the strategy gets
    configs: Mapping[int, Mapping[str, Any]]  # by miner, from the strategy
    usual: Mapping[str, Any]  # for the other miners
    keys: Sequence[int]  # for the generators, by miner
    replies: dict[int, tuple[float, Mapping[str, Any]]]  # the count and the metrics, by miner


class FlowerMiners(Miners):
    def __init__(self, code: FlowerCode, seed: int, miners: int) -> None:
        super().__init__(code)
        self.counts_samples = code.task.samples is None
        self._flower, self._seed, self._miners = code, seed, miners
        self._samples: dict[int, float] = {}  # in each miner's latest reply
        self._round = _Round(0, {}, {}, {}, (), {})
        self._configured = Configured(0, b"", {}, {}, {})
        self._early: dict[int, Reply] = {}  # those that were computed for their counts, from `_early_parameters`
        self._early_parameters: Array = numpy.empty(0)
        self._is_in_batch = False

    def samples_of(self, miners: Array, parameters: Array, round_number: int) -> list[float]:
        """The simulator needs a miner's work before it asks for the update. So a new miner trains at once."""
        now, listed = self._round_of(round_number, parameters), miners.tolist()
        new = [
            self._instruction(miner, self.states.get(miner, b""), now) for miner in listed if miner not in self._samples
        ]
        replies = self._flower.call_for_each(Clients.train_each, new, parameters) if new else []
        self._early = {instruction.miner: reply for instruction, reply in zip(new, replies)}
        self._early_parameters = parameters
        self._samples.update((miner, reply.samples) for miner, reply in self._early.items())
        return [self._samples[miner] for miner in listed]

    def train(self, call: Call) -> Any:
        update, samples, metrics = super().train(call)
        if not call.is_audit:
            self._samples[call.miner], self._round.replies[call.miner] = samples, (samples, metrics)
        return update, samples

    def compute(self, call: Call, state: bytes) -> tuple[Any, bytes]:
        now = self._round if self._round.number == call.round else self._round_of(call.round, call.parameters)
        reply = self._early.pop(call.miner, None)
        if reply is None or not numpy.array_equal(call.parameters, self._early_parameters):
            instruction = self._instruction(call.miner, state, now)
            if self._is_in_batch:
                reply = self._flower.trainer.train(instruction, call.parameters)
            else:
                (reply,) = self._flower.call(Clients.train_each, [instruction], call.parameters)
        if self._flower.holds_counters:
            reply.update[list(self._flower.layout.counters.values())] = 0
        return reply[:3], reply.state

    def batch(self) -> contextlib.ExitStack:
        batch, self._is_in_batch = contextlib.ExitStack(), True
        batch.enter_context(_generators.restored())
        batch.callback(setattr, self, "_is_in_batch", False)
        return batch

    def measure(self, parameters: Array, round_number: int) -> Any:
        task = self._flower.task
        key = _generators.key_of(self._seed, _EVALUATION, round_number)
        if central := task.evaluate or option_of(task.strategy, "evaluate_fn"):
            metrics = self._evaluate_centrally(central, parameters, round_number, key)
        elif option_of(task.strategy, "fraction_evaluate") == 0:
            metrics = {}
        else:
            metrics = self._evaluate_on_clients(parameters, round_number, key)
        measures, others = measures_of(metrics)
        for name in others:
            self._flower.note(f'the metric "{name}" is not one number, so it gets no column')
        replies = self._round.replies if self._round.number == round_number else {}
        return {**train_loss_of(averaged(replies[miner] for miner in sorted(replies))), **measures}

    def aggregate(self, call: Call) -> Array | None:
        code, now = self._flower, self._round_of(call.round, call.parameters)
        assert code.strategy is not None
        # An attacker that does not train has no metrics of its own.
        usual = now.replies[min(now.replies)] if now.replies else (0, {})
        results = [
            Result(
                miner,
                code.layout.arrays(call.parameters + update),
                int(weight) if weight.is_integer() else weight,
                now.replies.get(miner, usual)[1],
            )
            for miner, update, weight in zip(call.miners.tolist(), call.updates, call.weights.tolist())
        ]
        # The rule's memory holds four bytes in each number. Reading a pickle ignores the bytes that fill the last one.
        state = call._memory.astype(numpy.uint32).tobytes()
        parameters, state, configs, sends_other_model = code.strategy.aggregate(
            state, call.round, call.parameters, now.given, self._nodes(call.round), results
        )
        call._memory = numpy.frombuffer(state + bytes(-len(state) % 4), numpy.uint32).astype(float)
        if configs != now.configs:
            code.note(
                "the strategy changes its config by what it has aggregated, but the clients do not get that change"
            )
        if sends_other_model:
            code.note(
                "the strategy sends other arrays than the shared model, but the clients get the shared model, so the "
                "result is not Flower's; change the model when the strategy aggregates, or in the clients"
            )
        if code.has_tree and code.strategy.has_changed(state):
            code.note(
                "every parent of the tree applies the strategy, so one that keeps a model or a momentum takes its step "
                "several times; use FedAvg with /task/training/server_optimizer, or no tree"
            )
        if parameters is not None and not numpy.isfinite(parameters).all():
            code.note("the strategy's model was not finite in some rounds of a run or baseline, which have no result")
            return None
        return None if parameters is None else parameters - call.parameters

    def save(self) -> bytes:
        return pickle.dumps((super().save(), self._samples, self._configured))

    def restore(self, content: bytes) -> None:
        states, self._samples, self._configured = pickle.loads(content)
        super().restore(states)

    def _instruction(self, miner: int, state: bytes, now: _Round) -> Instruction:
        return Instruction(miner, self._miners, now.configs.get(miner, now.usual), state, now.keys[miner])

    def _nodes(self, round_number: int) -> Nodes:
        return Nodes(self._miners, _generators.key_of(self._seed, _SERVER, round_number))

    def _config(self, settings: Settings, round_number: int) -> dict[str, Any]:
        config = dict((settings(round_number) if callable(settings) else settings) or {})
        # Flower's strategies add the round to these messages.
        return {**config, "server-round": round_number} if self._flower.trainer.takes_messages else config

    def _round_of(self, number: int, parameters: Array) -> _Round:
        with _generators.lock:
            if self._round.number != number:
                code = self._flower
                configs: Mapping[int, Mapping[str, Any]] = {}
                if code.strategy is None:
                    given: Mapping[str, Any] = self._config(code.task.train_config, number)
                else:
                    self._configure_until(number, parameters)
                    given, configs = self._configured.given, self._configured.configs
                    if len(configs) < self._miners:
                        code.note(
                            f"the strategy would choose {len(configs)} of the {self._miners} clients, but the simulator "
                            "chooses them; remove that option, and set /task/training/clients_per_round"
                        )
                usual = next(iter(configs.values()), given)
                keys = _generators.keys_from(_generators.key_of(self._seed, _TRAINING, number), self._miners)
                self._round, self._early = _Round(number, given, configs, usual, keys, {}), {}
            return self._round

    def _configure_until(self, number: int, parameters: Array) -> None:
        """The strategy configures each round once. It finds its earlier changes in the config, as in Flower's loop."""
        strategy, settings = self._flower.strategy, self._flower.task.train_config
        assert strategy is not None
        for next_number in range(self._configured.number + 1, number + 1):
            is_carried = next_number > 1 and not callable(settings)
            given = self._config(self._configured.left if is_carried else settings, next_number)
            self._configured = strategy.configure(
                self._configured.state, next_number, parameters, given, self._nodes(next_number)
            )

    def _evaluate_on_clients(self, parameters: Array, round_number: int, key: int) -> Mapping[str, Any]:
        task = self._flower.task
        config = self._config(task.evaluate_config or option_of(task.strategy, "on_evaluate_config_fn"), round_number)
        instructions = [
            Instruction(miner, self._miners, config, self.states.get(miner, b""), own_key)
            for miner, own_key in enumerate(_generators.keys_from(key, self._miners))
        ]
        replies: Sequence[Scores] = self._flower.call_for_each(Clients.evaluate_each, instructions, parameters)
        self.states = {miner: state for miner, (_, _, state) in enumerate(replies) if state}
        counted = [(samples, metrics) for samples, metrics, _ in replies if samples > 0]
        strategy = self._flower.strategy
        return {**averaged(counted), **(strategy.metrics(counted, key) if strategy and counted else {})}

    def _evaluate_centrally(
        self, evaluate: Callable[..., Any], parameters: Array, round_number: int, key: int
    ) -> Mapping[str, Any]:
        """Takes Flower's two forms of `evaluate_fn`, and a function of the arrays alone."""
        layout = self._flower.layout
        signature = inspect.signature(evaluate).parameters.values()
        needed = sum(one.default is one.empty and one.kind < one.VAR_POSITIONAL for one in signature)
        with _generators.restored():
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
