# SPDX-License-Identifier: Apache-2.0
"""Gives each run of a call a user's functions as they were when the call began, and policies as before any run.

What a run changes in the objects that a function can reach is taken back when the next such run begins, unless the user
has changed it since. When a run ends, lists, dicts and arrays get the entries of the earlier runs again, so that no log
is lost.
"""

from __future__ import annotations

import collections
import copy
import functools
import io
import operator
import re
import sys
import threading
import types
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

import numpy

from .. import _call
from . import source
from .reach import Reach
from .stores import Generator, Globals, Missing, Store, Values

_MAX_NUMBERS = 2_000_000  # A larger array counts as data.
_POLICY = "/allocation/policy"
_REMEDY = "keep its memory in `state`"

Warnings = list[tuple[str, str]]  # Each has a JSON pointer and a text.


class _Change(NamedTuple):
    """What finished runs have made of one value."""

    given: Any  # before any run
    before: Any  # before the runs of `call`
    after: Any
    call: object
    by_policy: bool


class _Trace(NamedTuple):
    store: Store
    changes: dict[Any, _Change]

    def untouched(self) -> dict[Any, _Change]:
        """The changes that the user has not overwritten."""
        touched = self.store.changes_since({key: change.after for key, change in self.changes.items()})
        return {key: change for key, change in self.changes.items() if key not in touched}


_traces: dict[int, _Trace] = {}  # by the id of the object
_iterators: dict[int, Any] = {}  # those that earlier runs could reach, by their ids
_lock = threading.RLock()


def given_attributes(value: Any) -> dict[str, Any]:
    """The attributes of an object, without the changes that runs have made."""
    held = getattr(value, "__dict__", {})
    with _lock:
        changes = _traces[id(held)].untouched() if id(held) in _traces else {}
    given = {**held, **{name: change.given for name, change in changes.items()}}
    return {name: value for name, value in given.items() if value is not Missing.VALUE}


def given_items(items: list[Any]) -> list[Any]:
    """A copy of a list, without the changes that runs have made."""
    with _lock:
        changes = _traces[id(items)].untouched() if id(items) in _traces else {}
    return list(next((change.given for change in changes.values()), items))


def logs_of(code: Any) -> frozenset[str]:
    """The variables and attributes that the code only appends to."""
    return frozenset(name for name, uses in _uses_by_name(Reach([code])).items() if uses == {"append"})


def _uses_by_name(reach: Reach) -> dict[str, set[str]]:
    uses = collections.defaultdict(set)
    for function in reach.functions:
        for name, use in source.uses_in(function.__code__):
            uses[name].add(use)
    return uses


def owner_of(code: Any) -> Any:
    """The object whose attributes a checkpoint keeps for a rule; None for a function."""
    if isinstance(code, functools.partial):
        return owner_of(code.func)
    owner = getattr(code, "__self__", code)
    return None if isinstance(owner, (types.FunctionType, types.ModuleType, type)) else owner


def _joined_entries(array: Any, *contents: bytes) -> bytes:
    """As _joined(), for the bytes of an array."""
    if len({*map(len, contents)}) > 1:
        return contents[-1]
    earlier, first, last = (numpy.frombuffer(content, f"V{array.itemsize}") for content in contents)
    return numpy.where(last == first, earlier, last).tobytes()


def _joined(earlier: Any, first: Any, last: Any) -> Any:
    """The value that the user sees, if a run has made `last` of `first`, and earlier runs `earlier`."""
    first = type(last)() if first is Missing.VALUE and type(last) in (list, dict) else first
    if type(earlier) is type(first) is type(last) is list and _begins_with(last, first):
        return earlier + last[len(first) :]
    if type(earlier) is type(last) is dict and not first:
        return {**earlier, **{key: _joined(earlier.get(key), Missing.VALUE, item) for key, item in last.items()}}
    return last


def _begins_with(items: list[Any], first: list[Any]) -> bool:
    return len(items) >= len(first) and all(map(operator.is_, items, first))


class _Period:
    """The time from the beginning of a run until no run is under way. Runs that overlap share one."""

    def __init__(self) -> None:
        self.runs = 0  # under way
        self.earlier: dict[int, _Trace] = {}  # what has been taken back
        self.first: dict[int, tuple[Store, Values]] = {}  # each watched object, and its content at the beginning
        self.users: collections.Counter[int] = collections.Counter()  # the runs that have reached each object
        self.of_policies: dict[int, Store] = {}  # the objects that a policy has reached

    def take_back(self, call: object, pointer: str, target: Any) -> None:
        """`call` is None if the run continues an earlier one."""
        if trace := _traces.pop(id(target), None):
            self.earlier[id(target)] = trace = trace._replace(changes=trace.untouched())
            for key, change in trace.changes.items() if call else ():
                if change.by_policy and pointer == _POLICY:
                    trace.changes[key] = change = change._replace(before=change.given, call=call)
                if change.call is call:
                    trace.store.write(key, change.before)

    def left_by_others(self, call: object, store: Store) -> list[Any]:
        """The keys of the values that earlier calls have left."""
        changes = self.earlier[id(store.target)].changes if id(store.target) in self.earlier else {}
        return [key for key, change in changes.items() if change.call is not call and _has_key(store, key)]

    def watch(self, store: Store) -> None:
        known, first = self.first.get(id(store.target)) or (copy.copy(store), {})
        if isinstance(known, Globals) and isinstance(store, Globals):
            known.names = known.names | store.names
        if id(store.target) not in self.first or isinstance(known, Globals):
            self.first[id(store.target)] = known, {**known.read(), **first}

    def changes(self, key: int) -> Values:
        store, first = self.first[key]
        return store.changes_since(first)

    def end(self, call: object) -> None:
        for key in {**self.earlier, **self.first}:
            store, first = self.first.get(key) or (self.earlier[key].store, {})
            last = self.changes(key) if key in self.first else {}
            changes = self.earlier[key].changes if key in self.earlier else {}
            join = functools.partial(_joined_entries, store.target) if type(store.target) is numpy.ndarray else _joined
            for name, after in last.items():
                given = before = first.get(name, Missing.VALUE)
                if earlier := changes.get(name):
                    given, after = earlier.given, join(earlier.after, before, after)
                by_policy = key in self.of_policies and _has_key(self.of_policies[key], name)
                changes[name] = _Change(given, before, after, call, by_policy)
            for name, change in changes.items():
                if name not in last or change.after is not last[name]:
                    store.write(name, change.after)
            if changes:
                whole = Store(store.target) if isinstance(store, Globals) else store
                now = whole.read()
                seen = {name: change._replace(after=now.get(name, Missing.VALUE)) for name, change in changes.items()}
                _traces[key] = _Trace(whole, seen)


def _has_key(store: Store, key: Any) -> bool:
    return not isinstance(store, Globals) or key in store.names


_period = _Period()


def _forget_unused_objects() -> None:
    """Lists and dicts have no weak references. Two references are left if only this module has the object."""
    for key in [key for key, trace in _traces.items() if sys.getrefcount(trace.store.target) <= 2]:
        del _traces[key]
    for key in [key for key in _iterators if sys.getrefcount(_iterators[key]) <= 2]:
        del _iterators[key]


def _code_of(function: Any) -> Any:
    """Takes a Rule, or a step of the training."""
    return function.code if source.package_of(type(function)) == "stakemine" else function


def _may_draw(reach: Reach) -> bool:
    """Whether the code may use a global generator. Seeding them takes longer than most rules do."""
    names = [name for function in reach.functions for kind in source.names_in(function.__code__) for name in kind]
    values = [*reach.attributes, *(value for _, value in reach.variables)]
    methods = (value for value in values if callable(value) and not isinstance(value, type))
    names += [type(getattr(method, "__self__", None)).__module__ for method in methods]
    names += [module.__name__ for module in reach.modules]
    return bool(re.search(r"rand|rvs|sample|torch|sklearn", " ".join([*names, *reach.packages])))


def _named_values(reach: Reach) -> Iterator[tuple[str, Any]]:
    yield from reach.variables
    for store in reach.stores:
        if type(store) is Store:
            yield from ((name, value) for name, value in store.read().items() if isinstance(name, str))


class Memory:
    """That of one call. The compiled half calls begin_run() and end_run() around each run, on that run's thread."""

    def __init__(self) -> None:
        self.is_resumed = False  # whether the next run continues from a checkpoint
        self.drawing: set[int] = set()  # the ids of the rules that may use global generators
        self.repeated: set[str] = set()  # the pointers of aggregations that were called twice in a round
        self.first_warnings: dict[str, list[str]] = {}  # those of begin_run() by pointer, which may explain an exception
        self._searched: set[str] = set()  # the pointers that doubt_generators() has had in this run
        self._call = object()
        self._notes: dict[tuple[str, str], None] = {}
        self._saved: set[int] = set()  # the objects that the checkpoint has
        self._watched: dict[int, dict[int, str]] = {}  # by thread: the objects with memory, and who reaches each

    def warn(self, pointer: str, text: str) -> None:
        """Adds a warning to those of end_run()."""
        self._notes[pointer, text] = None

    def note(self, pointer: str, problem: str) -> None:
        """The same for a problem that `state` avoids."""
        self.warn(pointer, f"{problem}; {_REMEDY}")

    def doubt_generators(self, pointer: str, made: Any) -> None:
        """For an object that the run has constructed."""
        if pointer in self._searched:
            return
        self._searched.add(pointer)
        reach = Reach([made])
        if any(isinstance(store, Generator) for store in reach.stores[: len(reach.owners)]):
            problem = "the class has a generator of its own, so all seeds may repeat the same draws, or no run may repeat"
            self.warn(pointer, f"{problem}; use `r.rng` instead")

    def begin_run(self, functions: Mapping[str, Any]) -> Warnings:
        """`functions` are by JSON pointer."""
        with _lock:
            _period.runs += 1
            watched = self._watched[threading.get_ident()] = {}
            pointers = [
                pointer for pointer, rule in functions.items() if getattr(rule, "is_isolated", False) is not True
            ]
            pointers.sort(key=lambda pointer: pointer != _POLICY)  # It begins fresh, even with objects that it shares.
            self.first_warnings = {
                pointer: list(self._watch(pointer, functions[pointer], watched)) for pointer in pointers
            }
            _period.users.update(watched.keys())
            return [(pointer, text) for pointer, texts in self.first_warnings.items() for text in texts]

    def end_run(self, functions: Mapping[str, Any]) -> Warnings:
        global _period
        with _lock:
            try:
                return [*self._doubts(self._watched.pop(threading.get_ident(), {})), *self._notes]
            finally:
                self.is_resumed, self._notes, self._searched = False, {}, set()
                self.repeated.difference_update(functions)
                _period.runs -= 1
                if _period.runs == 0:
                    ended, _period = _period, _Period()
                    ended.end(self._call)
                    del ended
                    _forget_unused_objects()

    def _watch(self, pointer: str, rule: Any, watched: dict[int, str]) -> Iterator[str]:
        """Yields the warnings about memory that is not set back."""
        take_back = functools.partial(_period.take_back, None if self.is_resumed else self._call, pointer)
        reach = Reach([_code_of(rule)], _MAX_NUMBERS, take_back)
        if _may_draw(reach):
            self.drawing.add(id(rule))
        if self.is_resumed and not pointer.startswith(("/aggregation", "/task")):
            self._saved.update(map(id, Reach([owner_of(_code_of(rule))]).attributes))
        uses = _uses_by_name(reach)
        logs: set[int] = set()
        counted, iterators, names = set(), {}, {}
        for name, value in _named_values(reach):
            names[id(value)] = name
            if isinstance(value, (list, dict, set, collections.deque)) and uses[name] == {"append"}:
                logs.update(map(id, [value, *(value.values() if isinstance(value, dict) else value)]))
            elif isinstance(value, list) and uses[name] == {"append", "len"}:  # It may count the calls of all runs.
                counted.add(id(value))
                if value:
                    yield f"the list `{name}` keeps the calls of earlier runs; if its length matters, {_REMEDY}"
            elif isinstance(value, Iterator) and not isinstance(value, io.IOBase) and uses[name]:
                iterators[id(value)] = value
                if id(value) in _iterators:
                    yield f"the iterator `{name}` cannot be set back, so this run continues an earlier one; {_REMEDY}"
        _iterators.update(iterators)
        left = []
        for store in reach.stores:
            if id(store.target) not in counted and not hasattr(store.target, "cache_info"):
                _period.watch(store)
                if pointer == _POLICY:
                    _period.of_policies[id(store.target)] = store
                if id(store.target) not in logs:
                    watched.setdefault(id(store.target), pointer)
                    left += [names.get(id(store.target), key) for key in _period.left_by_others(self._call, store)]
        if left and not self.is_resumed:
            where = next((f"`{name}`" for name in left if isinstance(name, str)), "its variables")
            yield f"the function begins with what an earlier call left in {where}; to begin afresh, {_REMEDY}"

    def _doubts(self, watched: dict[int, str]) -> Warnings:
        warnings = []
        for key, pointer in watched.items():
            if key in _period.first and isinstance(_period.first[key][0], Generator) and _period.changes(key):
                problem = (
                    "the function draws from a generator of its own, which is set back before each run of a study, so "
                    "all seeds repeat the same draws and intervals are too narrow"
                )
                remedy = "use `r.rng` instead" if _call.has_rng(pointer) else "judge it by runs with several generators"
                warnings.append((pointer, f"{problem}; {remedy}"))
            if _period.users[key] > 1 and _period.changes(key):
                problem = f"runs at the same time share what the function changes; use threads=1, or {_REMEDY}"
                warnings.append((pointer, problem))
            elif self.is_resumed and _period.changes(key) and key not in self._saved:
                problem = f"the function changes objects that no checkpoint has, so a resumed run may differ; {_REMEDY}"
                warnings.append((pointer, problem))
            elif pointer in self.repeated and _period.changes(key):
                problem = "several nodes or trials of an attack call the function in a round, and share what it changes"
                warnings.append((pointer, f"{problem}; {_REMEDY}, or give its class to add_member"))
        return warnings
