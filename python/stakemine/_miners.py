# SPDX-License-Identifier: Apache-2.0
"""Calls the miners of a task object, here or in workers, and keeps their state. `src/task_session.cpp` calls it."""

from __future__ import annotations

import contextlib
import math
import pickle
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from ._call import Call
    from ._workers.calls import Workers

# The simulator has these measures itself. `evaluate` may leave out the "test_".
OWN_MEASURES = ("train_loss", "test_loss", "test_accuracy", "test_rmse", "test_auc")
# A run has diverged if one of these is not finite.
_MAY_DIVERGE = ("train_loss", "test_rmse")


class TaskCode:
    """What a run and its baselines share: the object that computes, and where it does so."""

    default_seed: int | None = None  # None: the config must have one

    def __init__(self, trainer: Any, evaluate: Callable[[Any], Any] | None = None) -> None:
        self.trainer, self.evaluate = trainer, evaluate
        self.workers: Workers | None = None
        self.notes: list[str] = []  # They become warnings.
        self._key = 0
        self._of_run: Miners | None = None  # not of a baseline
        self._has_baselines = False

    def use_workers(self, workers: Workers) -> None:
        self.workers, self._key = workers, workers.share(self.trainer, "/task")

    def begin(self, seed: int, miners: int) -> Miners:
        """The miners of the run, or of one of its baselines."""
        return Miners(self)

    def count_run(self, miners: Miners) -> None:
        """The run itself comes before its baselines."""
        self._of_run = self._of_run or miners
        self._has_baselines |= miners is not self._of_run

    def finish(self, parameters: NDArray[Any], rounds: int) -> None:
        """The last model that the user's code sees is the run's own. That of a baseline may have no noise."""
        miners, self._of_run = self._of_run, None
        if miners is None:
            return
        if self._has_baselines and len(parameters):
            if self.workers is not None:
                self.workers.outlive_the_run()
            miners.show_again(parameters.copy(), rounds)
        miners.leave_to_user()

    def samples_clients(self) -> bool:
        """Whether the task wants only some miners in a round, and clients_among() exists."""
        return False

    def model_of(self, parameters: NDArray[Any]) -> Any:
        """`run.model`."""
        return None

    def rule(self) -> Callable[[Call], Any] | None:
        """The function for /aggregation, if the task brings one."""
        return None

    def fit_to(self, exchange: Mapping[str, Any], privacy: Mapping[str, Any]) -> None:
        """Gets these sections of the config before the run."""

    def note(self, line: str) -> None:
        if f"/task: {line}" not in self.notes:
            self.notes.append(f"/task: {line}")

    def call(self, function: Callable[..., Any], *arguments: Any) -> Any:
        """The result of function(trainer, *arguments)."""
        if self.workers is None:
            return function(self.trainer, *arguments)
        return self.workers.call(function, (self._key,), *arguments)

    def call_for_each(self, function: Callable[..., Any], items: Sequence[Any], *arguments: Any) -> list[Any]:
        """Divides the items among the workers. function(trainer, some items, *arguments) has a result for each."""
        if self.workers is None:
            return list(function(self.trainer, items, *arguments))
        size = max(1, len(items) // (2 * self.workers.calls_at_once))
        calls = [(items[begin : begin + size], *arguments) for begin in range(0, len(items), size)]
        return [result for part in self.workers.map(function, (self._key,), calls) for result in part]


class Miners:
    """A miner's state is kept pickled. So it behaves alike in every process, and no call can change it by mistake."""

    counts_samples = False  # whether samples_of() exists
    has_rule = False  # whether accept() exists
    has_train_columns = False  # whether any measure may begin with "train_"
    has_leaked = False  # whether the coordinator has got more of a miner's data than its protected update
    flops: float | None = None  # replaces the task's work for a sample

    def __init__(self, code: TaskCode) -> None:
        self._code = code
        self.states: dict[int, bytes] = {}
        self._earlier: dict[int, tuple[int, bytes]] = {}  # the round of a miner's latest call, and its state before

    def train(self, call: Call) -> Any:
        self._code.count_run(self)
        before = self.states.get(call.miner, b"")
        if call.is_audit:  # It sees the state with which the miner began this round, and has no effect on it.
            trained_in, earlier = self._earlier.get(call.miner, (None, b""))
            return self.compute(call, earlier if trained_in == call.round else before)[0]
        answer, after = self.compute(call, before)
        if before or after:
            self.states[call.miner], self._earlier[call.miner] = after, (call.round, before)
        return answer

    def compute(self, call: Call, state: bytes) -> tuple[Any, bytes]:
        """What `train` returns, and the state afterwards."""
        answer, after = self._code.call(_train, call, state)
        return answer, after

    def evaluate(self, parameters: NDArray[Any], round_number: int) -> Any:
        """A model that diverges, as under an attack, loses the scores that are not finite, and the run goes on."""
        self._code.count_run(self)
        measures = self.measure(parameters, round_number)
        if not isinstance(measures, dict):
            return measures  # The caller refuses it.
        kept = dict(measures)
        for name, value in measures.items():
            column = name if name in OWN_MEASURES else f"test_{name}"
            if column not in OWN_MEASURES or (number := _number_in(value)) is None:
                continue
            if not math.isfinite(number) and column not in _MAY_DIVERGE:
                del kept[name]
                self._code.note(f"{column} was not finite in some rounds of a run or baseline, and is left out there")
            elif column == "test_accuracy" and not 0 <= number <= 1:
                self._code.note(
                    "test_accuracy is not between 0 and 1, as a share must be; if it is in per cent, divide it by 100"
                )
        return kept

    def measure(self, parameters: NDArray[Any], round_number: int) -> Any:
        """What the task's evaluation returns."""
        assert self._code.evaluate is not None
        return self._code.evaluate(parameters)

    def batch(self) -> contextlib.ExitStack:
        """Until the result is closed, many miners are called in this process, and no other function of the user."""
        return contextlib.ExitStack()

    def end(self) -> None:
        """The run or baseline has ended, in whatever way."""

    def show_again(self, parameters: NDArray[Any], round_number: int) -> None:
        self.measure(parameters, round_number)

    def leave_to_user(self) -> None:
        """The user's objects get the state in which this run has left them."""

    def save(self) -> bytes:
        return pickle.dumps(self.states)

    def restore(self, content: bytes) -> None:
        self.states, self._earlier = pickle.loads(content), {}
        self._code.count_run(self)


def _number_in(value: Any) -> float | None:
    try:
        return None if isinstance(value, (str, bytes)) else float(value)
    except (TypeError, ValueError, RuntimeError):
        return None


def _is_sequence(value: Any) -> bool:
    return isinstance(value, (list, tuple)) or getattr(value, "ndim", 0) > 0


def _train(train: Callable[[Call], Any], call: Call, state: bytes) -> tuple[Any, bytes]:
    call.state = pickle.loads(state) if state else {}
    answer = train(call)
    has_parts = isinstance(answer, (list, tuple)) and len(answer) > 0 and _is_sequence(answer[0])
    if has_parts and (not isinstance(answer, tuple) or len(answer) != 2):
        raise ValueError(
            f"train returns a {type(answer).__name__} of {len(answer)} parts; expected the change of all parameters as "
            "one flat array, or the tuple (change, samples)"
        )
    return answer, b"" if isinstance(call.state, dict) and not call.state else pickled_state(call.state)


def pickled_state(state: object) -> bytes:
    """cloudpickle is needed only for lambdas and local classes, and for a script's classes in a worker."""
    try:
        return pickle.dumps(state)
    except (pickle.PicklingError, AttributeError, TypeError):
        try:
            import cloudpickle

            return bytes(cloudpickle.dumps(state))
        except (ImportError, pickle.PicklingError, TypeError):
            pass
        raise
