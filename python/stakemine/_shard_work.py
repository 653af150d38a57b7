# SPDX-License-Identifier: Apache-2.0
"""A user's own work: an object with shards, compute, merge, apply and state. `python_work.cpp` is the other half."""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import inspect
import operator
import pickle
import time
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ._errors import ConfigError, RunError
from ._values import Plain, encoded
from ._work_events import WorkFinish, WorkRound, WorkStart

if TYPE_CHECKING:
    from ._workers.calls import Workers

PLACE = "/task/work"  # among the functions of a Request
_MAX_SHARDS = 2**53
_UNUSED = "/task: apply has left `state` unchanged, and what it returns is not used; assign it to `self.state`"
_MAX_STARTED = 4  # copies of works that a worker keeps


def is_work(value: object) -> bool:
    return not hasattr(value, "train") and any(hasattr(value, name) for name in ("compute", "shards"))


@dataclasses.dataclass
class _Result:
    value: Any
    content: bytes | None  # encoded(value), until it is used
    time_s: float = 0  # of `compute` in a worker


def _shards_of(work: Any) -> int:
    count = work.shards() if callable(work.shards) else work.shards
    if not hasattr(count, "__index__") or not 1 <= count <= _MAX_SHARDS:
        raise ConfigError([f"/task: `shards` is {count!r}; expected a whole number from 1 to 2^53"])
    return operator.index(count)


def _check_members(work: Any, data: tuple[str, ...]) -> None:
    if isinstance(work, type):
        raise ConfigError([f"/task: {work.__name__} is a class; expected an object, such as {work.__name__}()"])
    missing = [name for name in data if not hasattr(work, name)]
    missing += [name for name in ("compute", "merge", "apply") if not callable(getattr(work, name, None))]
    if missing:
        expected = "shards, state, compute(range), merge(all, next) and apply(all)"
        raise ConfigError([f"/task: the object has no `{name}`; expected {expected}" for name in missing])


def _checked_shards(work: Any) -> int:
    """Checks what `on_work_start` may still change."""
    _check_members(work, ("shards", "state"))
    try:
        encoded(work.state)
    except TypeError as error:
        raise ConfigError([f"/task: {error}"]) from None
    return _shards_of(work)


def _learns_missing(work: Any) -> bool:
    """A second parameter with a default is something else, unless it has the documented name."""
    further = list(inspect.signature(work.apply).parameters.values())[1:2]
    return any(
        second.kind <= second.POSITIONAL_OR_KEYWORD and (second.name == "missing" or second.default is second.empty)
        for second in further
    )


def _copy_of(work: Any) -> Any:
    made = copy.copy(work)
    if hasattr(work, "state"):
        made.state = _copied(work.state)
    return made


_Start = tuple[int, dict[str, Any]]  # the seed and the options of a run
_started: list[tuple[Any, _Start, Any]] = []  # in a worker: a work, a start, and the copy that has had this start


def _started_in_worker(work: Any, start: _Start) -> Any:
    for known, its_start, started in list(_started):
        if known is work and its_start == start:
            return started
    started = _copy_of(work)
    started.on_work_start(WorkStart(start[0], None, start[1]))
    _started[:] = [(work, start, started), *_started][:_MAX_STARTED]
    return started


def _compute_in_worker(work: Any, state: bytes, shards: range, start: _Start | None) -> _Result:
    if start is not None:
        work = _started_in_worker(work, start)
    work.state = pickle.loads(state)
    began = time.perf_counter()
    value = work.compute(shards)
    time_s = time.perf_counter() - began
    return _Result(value, encoded(value), time_s)


def _copied(value: Any) -> Any:
    try:
        return pickle.loads(pickle.dumps(value))  # This is many times as fast as deepcopy.
    except (pickle.PicklingError, AttributeError):
        return copy.deepcopy(value)


class WorkCode:
    """The object as the compiled half calls it. Each run has a copy with a state of its own."""

    def __init__(self, work: Any) -> None:
        _check_members(work, ())
        self.work, self.name = work, type(work).__name__
        self.shards = 0 if hasattr(work, "on_work_start") else _checked_shards(work)
        self._learns_missing = _learns_missing(work)
        self._start: _Start | None = None
        self.workers: Workers | None = None
        self._key, self._saved = 0, b""
        self._encoded_state = b""  # as the compiled half has last seen it
        # All copies share these.
        self.notes: list[str] = []
        self.raised: list[Exception] = []
        self._errors: dict[str, Exception] = {}

    def use_workers(self, workers: Workers, keys: dict[int, int]) -> None:
        """`keys` has the objects that the workers know already, by their id."""
        if id(self.work) not in keys:
            keys[id(self.work)] = workers.share(self.work, "/task")
        self.workers, self._key = workers, keys[id(self.work)]

    def copy(self) -> WorkCode:
        code = copy.copy(self)
        code.work = _copy_of(self.work)
        return code

    def start(self, read: Callable[[str, Any], Any], seed: int) -> int:
        """Returns the number of shards."""
        self._start = (seed, {})
        run = WorkStart(seed, read, self._start[1])
        try:
            self.work.on_work_start(run)
        finally:
            run.close()
        self.shards, self._learns_missing = _checked_shards(self.work), _learns_missing(self.work)
        return self.shards

    def metrics(self) -> list[tuple[str, float]]:
        ended = WorkRound()
        self.work.on_work_round(ended)
        return ended.metrics

    def finish(self, folder: bytes) -> None:
        self.work.on_work_finish(WorkFinish(folder))

    def compute(self, first: int, count: int) -> Any:
        """Returns a worker's _Result, or else the value for result_of. This call is timed."""
        shards = range(first, first + count)
        if self.workers is not None:
            return self.workers.call(_compute_in_worker, (self._key,), self._saved, shards, self._start)
        return self.work.compute(shards)

    def result_of(self, value: Any) -> _Result:
        content = encoded(value)
        return _Result(_copied(value), content)  # It may be a view of the data, which a merge would change.

    def merge(self, merged: _Result, following: _Result) -> None:
        value = self.work.merge(merged.value, following.value)
        if value is None and merged.value is not None:
            raise TypeError("merge(all, next) returned None; it must return the merged result")
        merged.value, merged.content = value, None

    def apply(self, merged: _Result, missing: list[tuple[int, int]]) -> None:
        before = dict(getattr(self.work, "__dict__", {}))
        further = [[range(first, first + count) for first, count in missing]] if self._learns_missing else []
        returned = self.work.apply(merged.value, *further)
        is_unused = returned is not None and returned is not self.work.state and _UNUSED not in self.notes
        if is_unused and encoded(self.work.state) == self._encoded_state:
            self.notes.append(_UNUSED)
        if _shards_of(self.work) != self.shards:
            raise ValueError("the number of shards has changed; it must stay the same")
        for name, value in getattr(self.work, "__dict__", {}).items():
            note = f"/task: apply changes `{name}`, which workers and checkpoints do not get; keep it in `state`"
            if value is not self.work.state and before.get(name) is not value and note not in self.notes:
                self.notes.append(note)

    def result_bytes(self, result: _Result) -> bytes:
        content, result.content = result.content, None
        return encoded(result.value) if content is None else content

    def state_bytes(self) -> bytes:
        self._encoded_state = encoded(self.work.state)
        return self._encoded_state

    def save_state(self) -> bytes:
        try:
            self._saved = pickle.dumps(self.work.state) if self.workers is None else b""
        except (pickle.PicklingError, AttributeError):  # A class or a function is local.
            self._saved = b""
        if not self._saved:
            import cloudpickle

            self._saved = cloudpickle.dumps(self.work.state)
        return self._saved

    def load_state(self, saved: bytes) -> None:
        self._saved, self.work.state = saved, pickle.loads(saved)

    def plain_result(self, result: _Result) -> tuple[Any, float]:
        plain = Plain()
        return plain(result.value), plain.epsilon

    def plain_state(self) -> Any:
        return Plain()(self.work.state)

    def remember(self, error: Exception) -> str:
        """Returns a text by which raise_fault finds the exception again."""
        text = ": ".join([type(error).__name__, *str(error).splitlines()[:1]])
        self._errors[text] = error
        return text

    def raise_fault(self, fault: str) -> None:
        """Raises the user's exception with a note on its place. Before Python 3.11, it is the cause of a RunError."""
        error = next((error for text, error in self._errors.items() if fault.endswith(text)), None)
        if error is not None and hasattr(error, "add_note"):
            if not self.raised:
                error.add_note(fault)
        else:
            cause, error = error, RunError(fault)
            error.__cause__ = cause
        self.raised.append(error)
        raise error


class Session:
    """One call of this module. It gives workers to the own work of its requests."""

    def __init__(self, workers: Workers | None) -> None:
        self._workers = workers
        self._keys: dict[int, int] = {}
        self.codes: list[WorkCode] = []

    def add(self, functions: Mapping[str, Any]) -> None:
        if PLACE in functions:
            self.codes.append(functions[PLACE])
            if self._workers is not None:
                functions[PLACE].use_workers(self._workers, self._keys)
        elif self._workers is not None:
            raise without_work()


def without_work() -> ConfigError:
    return ConfigError(["workers: in a study, they compute only an object with `compute` at /task; use `threads`"])


@contextlib.contextmanager
def session(workers: object) -> Iterator[Session]:
    """A run that fails in its first round ends with a RunError. The user's own exception replaces it here."""
    with contextlib.ExitStack() as stack:
        running = None
        if workers is not None:
            from ._workers.calls import started

            running = stack.enter_context(started(workers))
        opened = Session(running)
        try:
            yield opened
        except RunError:
            for code in opened.codes:
                if code.raised:
                    raise code.raised[0] from code.raised[0].__cause__
            raise
