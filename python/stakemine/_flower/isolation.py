# SPDX-License-Identifier: Apache-2.0
"""Gives each run and baseline the app as it was before any run, as Flower does by starting new processes.

Apps keep their partitioned data in global variables, and clients their models in attributes. Only one run's changes of
these are in place at a time.
"""

from __future__ import annotations

import contextlib
import pickle
import weakref
from collections.abc import Sequence
from typing import Any

from .. import _generators
from .._state.reach import Reach
from .._state.snapshot import Changes, Snapshot, dumps_with, loads_with
from .._state.stores import Store, Values

_MAX_NUMBERS = 100_000  # An array that is larger than this and than the model counts as data.

_active: AppState | None = None
_left: dict[int, tuple[Store, Values, Values]] = {}  # what finished runs have changed: the values before and after


def _take_back(target: Any) -> None:
    """What the user has changed since the run stays."""
    if found := _left.pop(id(target), None):
        store, before, after = found
        changed = store.changes_since(after)
        for key in (key for key in before if key not in changed):
            store.write(key, before[key])


def leave() -> None:
    global _active
    with _generators.lock:
        if _active is not None:
            _active.changes, _active = _active.snapshot.undo(), None


def fresh(roots: Sequence[Any], parameters: int) -> Reach:
    """Takes back the changes of all other runs."""
    with _generators.lock:
        leave()
        return Reach(roots, max(parameters, _MAX_NUMBERS), _take_back)


class AppState:
    def __init__(self, roots: Sequence[Any], parameters: int) -> None:
        with _generators.lock:
            self.snapshot = Snapshot(fresh(roots, parameters))
        self.changes: Changes = {}  # while they are not in place

    def enter(self) -> None:
        """The caller holds the lock of the generators for as long as it uses the app."""
        global _active
        if _active is not self:
            leave()
            self.snapshot.write(self.changes)
            _active, self.changes = self, {}

    def leave_to_user(self) -> None:
        """The changes stay in place until another run uses the same objects."""
        with _generators.lock:
            leave()
            reach = self.snapshot.reach
            self.snapshot.write(self.changes)
            for index, before in self.snapshot.before(self.changes).items():
                store = reach.stores[index]
                _left[id(store.target)] = store, before, self.changes[index]
                if index < len(reach.owners):
                    with contextlib.suppress(TypeError):  # Not every object has weak references.
                        weakref.finalize(reach.owners[index], _left.pop, id(store.target), None)

    def save_attributes(self) -> tuple[list[str], bytes] | None:
        """None if they cannot be pickled. Global variables are left out, since they mostly hold data."""
        reach = self.snapshot.reach
        numbers = {id(value): number for number, value in enumerate(reach.attributes)}
        with _generators.lock:
            self.enter()
            if not (changes := self.snapshot.changes(len(reach.owners))):
                return [], b""
            try:
                return self._types(), dumps_with(changes, lambda part: numbers.get(id(part)))
            except (pickle.PicklingError, TypeError, AttributeError, RuntimeError):
                return None

    def restore_attributes(self, saved: tuple[list[str], bytes] | None) -> bool:
        """Returns whether that was possible."""
        if saved is None or saved[1] and saved[0] != self._types():
            return False
        with _generators.lock:
            leave()
            self.changes = loads_with(saved[1], self.snapshot.reach.attributes) if saved[1] else {}
        return True

    def _types(self) -> list[str]:
        return [type(value).__name__ for value in self.snapshot.reach.attributes]
