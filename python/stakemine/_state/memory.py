# SPDX-License-Identifier: Apache-2.0
"""Gives each run a user's functions as they were before any run.

What a run changes in the objects that a function can reach is taken back when the next run begins, unless the user has
changed it since. When a run ends, lists and dicts get the entries of the earlier runs again, so that no log is lost.
"""

from __future__ import annotations

import collections
import io
import operator
import sys
import threading
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from .. import _call, _policy
from . import source
from .places import Generator, Globals, Missing, Place, Values
from .reach import Reach

_MOST_NUMBERS = 2_000_000  # A larger array counts as data.
_REMEDY = "keep its memory in `state`"

Warnings = list[tuple[str, str]]  # Each has a JSON pointer and a text.


class _Trace(NamedTuple):
    """What finished runs have changed in one object."""

    place: Place
    before: Values
    after: Values


_traces: dict[int, _Trace] = {}  # by the id of the object
_iterators: dict[int, Any] = {}  # those that earlier runs could reach, by their ids
_lock = threading.RLock()


def _joined(earlier: Any, first: Any, last: Any) -> Any:
    """The value that the user sees, if a run has made `last` of `first`, and earlier runs `earlier`."""
    first = type(last)() if first is Missing.VALUE and type(last) in (list, dict) else first
    if type(earlier) is type(first) is type(last) is list and _begins_with(last, first):
        return earlier + last[len(first) :]
    if type(earlier) is type(last) is dict and not first:
        return {**earlier, **{key: _joined(earlier.get(key), Missing.VALUE, one) for key, one in last.items()}}
    return last


def _begins_with(items: list[Any], first: list[Any]) -> bool:
    return len(items) >= len(first) and all(map(operator.is_, items, first))


class _Period:
    """The time from the beginning of a run until no run is under way. Runs that overlap share one."""

    def __init__(self) -> None:
        self.runs = 0  # under way
        self.earlier: dict[int, _Trace] = {}  # what has been taken back
        self.first: dict[int, tuple[Place, Values]] = {}  # each watched object, and its content at the beginning
        self.users: collections.Counter[int] = collections.Counter()  # the runs that have reached each object

    def take_back(self, target: Any) -> None:
        if trace := _traces.pop(id(target), None):
            changed = trace.place.changes_since(trace.after)
            after = {key: value for key, value in trace.after.items() if key not in changed}
            for key in after:
                trace.place.write(key, trace.before[key])
            self.earlier[id(target)] = trace._replace(after=after)

    def watch(self, place: Place) -> None:
        known, first = self.first.get(id(place.target), (place, {}))
        if isinstance(known, Globals) and isinstance(place, Globals):
            known.names |= place.names
        if known is place or isinstance(known, Globals):
            self.first[id(place.target)] = known, {**known.read(), **first}

    def changes(self, key: int) -> Values:
        place, first = self.first[key]
        return place.changes_since(first)

    def end(self) -> None:
        for key in {**self.earlier, **self.first}:
            place, first = self.first.get(key) or (self.earlier[key].place, {})
            last = self.changes(key) if key in self.first else {}
            _, before, after = self.earlier.get(key) or (place, {}, {})
            for name, value in last.items():
                before[name] = first.get(name, Missing.VALUE)
                after[name] = _joined(after[name], before[name], value) if name in after else value
            for name, value in after.items():
                if name not in last or value is not last[name]:
                    place.write(name, value)
            if after:
                whole = Place(place.target) if isinstance(place, Globals) else place
                _traces[key] = _Trace(whole, before, {name: whole.read().get(name, Missing.VALUE) for name in after})


_period = _Period()


def _forget_unused_objects() -> None:
    """Lists and dicts have no weak references. Two references are left if only this module has the object."""
    for key in [key for key, trace in _traces.items() if sys.getrefcount(trace.place.target) <= 2]:
        del _traces[key]
    for key in [key for key in _iterators if sys.getrefcount(_iterators[key]) <= 2]:
        del _iterators[key]


def _roots_of(value: Any) -> list[Any]:
    is_wrapper = source.package_of(type(value)) == "stakemine"
    return list(vars(value).values()) if is_wrapper else [value]


def _named_values(reach: Reach) -> Iterator[tuple[str, Any]]:
    yield from reach.variables
    for place in reach.places:
        if type(place) is Place:
            yield from ((name, value) for name, value in place.read().items() if isinstance(name, str))


class Memory:
    """The compiled half calls begin_run() and end_run() around each run, on that run's thread."""

    def __init__(self, functions: Mapping[str, Any]) -> None:
        self.is_resumed = False  # whether the next run continues from a checkpoint
        self._functions = functions
        self._watched: dict[int, dict[int, str]] = {}  # by thread: the objects with memory, and who reaches each

    def begin_run(self) -> Warnings:
        with _lock:
            _period.runs += 1
            watched = self._watched[threading.get_ident()] = {}
            warnings = [(place, text) for place in self._functions for text in self._watch(place, watched)]
            _period.users.update(watched.keys())
            return warnings

    def end_run(self) -> Warnings:
        global _period
        with _lock:
            try:
                return self._doubts(self._watched.pop(threading.get_ident(), {}))
            finally:
                self.is_resumed = False
                _period.runs -= 1
                if _period.runs == 0:
                    ended, _period = _period, _Period()
                    ended.end()
                    del ended
                    _forget_unused_objects()

    def _watch(self, pointer: str, watched: dict[int, str]) -> Iterator[str]:
        """Yields the warnings about memory that is not set back."""
        take_back = (lambda target: _traces.pop(id(target), None)) if self.is_resumed else _period.take_back
        reach = Reach(_roots_of(self._functions[pointer]), _MOST_NUMBERS, take_back)
        uses = collections.defaultdict(set)
        for function in reach.functions:
            for name, use in source.uses_in(function.__code__):
                uses[name].add(use)
        logs, counted, iterators = set(), set(), {}
        for name, value in _named_values(reach):
            if isinstance(value, list) and uses[name] == {"append"}:
                logs.add(id(value))
            elif isinstance(value, list) and uses[name] == {"append", "len"}:  # It may count the calls of all runs.
                counted.add(id(value))
                if value:
                    yield f"the list `{name}` keeps the calls of earlier runs; if its length matters, {_REMEDY}"
            elif isinstance(value, Iterator) and not isinstance(value, io.IOBase) and uses[name]:
                iterators[id(value)] = value
                if id(value) in _iterators:
                    yield f"the iterator `{name}` cannot be set back, so this run continues an earlier one; {_REMEDY}"
        _iterators.update(iterators)
        for place in reach.places:
            if id(place.target) not in counted and not hasattr(place.target, "cache_info"):
                _period.watch(place)
                if id(place.target) not in logs:
                    watched.setdefault(id(place.target), pointer)

    def _doubts(self, watched: dict[int, str]) -> Warnings:
        warnings = []
        for key, pointer in watched.items():
            if key in _period.first and isinstance(_period.first[key][0], Generator) and _period.changes(key):
                problem = (
                    "the function draws from a generator of its own, which is set back before each run, so all seeds "
                    "repeat the same draws and intervals are too narrow"
                )
                remedy = "use `r.rng` instead" if _call.has_rng(pointer) else "judge it by runs with several generators"
                warnings.append((pointer, f"{problem}; {remedy}"))
            if _period.users[key] > 1 and _period.changes(key):
                problem = f"runs at the same time share what the function changes; use threads=1, or {_REMEDY}"
                warnings.append((pointer, problem))
            elif self.is_resumed and _period.changes(key) and not _policy.is_saved_whole(pointer, self._functions[pointer]):
                problem = f"the function changes objects that no checkpoint has, so a resumed run may differ; {_REMEDY}"
                warnings.append((pointer, problem))
        return warnings
