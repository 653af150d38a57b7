# SPDX-License-Identifier: Apache-2.0
"""Calls the miners of a task object, here or in workers, and keeps their state. `src/task_session.cpp` calls it."""

from __future__ import annotations

import contextlib
import pickle
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from ._call import Call
    from ._workers import Workers


class TaskCode:
    """What a run and its baselines share: the object that computes, and where it does so."""

    default_seed: int | None = None  # None: the config must have one

    def __init__(self, trainer: Any, evaluate: Callable[[Any], Any] | None = None) -> None:
        self.trainer, self.evaluate = trainer, evaluate
        self.workers: Workers | None = None
        self.notes: list[str] = []  # They become warnings.
        self._key = 0

    def use_workers(self, workers: Workers) -> None:
        self.workers, self._key = workers, workers.share(self.trainer, "/task")

    def begin(self, seed: int, miners: int) -> Miners:
        """The miners of the run, or of one of its baselines."""
        return Miners(self)

    def model_of(self, parameters: NDArray[Any]) -> Any:
        """`run.model`."""
        return None

    def rule(self) -> Callable[[Call], Any] | None:
        """The function for /aggregation, if the task brings one."""
        return None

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

    def __init__(self, code: TaskCode) -> None:
        self._code = code
        self.states: dict[int, bytes] = {}
        self._earlier: dict[int, tuple[int, bytes]] = {}  # the round of a miner's latest call, and its state before

    def train(self, call: Call) -> Any:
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
        assert self._code.evaluate is not None
        return self._code.evaluate(parameters)

    def batch(self) -> contextlib.ExitStack:
        """Until the result is closed, many miners are called in this process, and no other function of the user."""
        return contextlib.ExitStack()

    def save(self) -> bytes:
        return pickle.dumps(self.states) if self.states else b""

    def restore(self, content: bytes) -> None:
        self.states, self._earlier = pickle.loads(content) if content else {}, {}


def _train(train: Callable[[Call], Any], call: Call, state: bytes) -> tuple[Any, bytes]:
    call.state = pickle.loads(state) if state else {}
    answer = train(call)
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
