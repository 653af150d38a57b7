# SPDX-License-Identifier: Apache-2.0
"""Remembers the content of all that some objects can reach, so that changes can be taken out and put back."""

from __future__ import annotations

import io
import pickle
from collections.abc import Callable, Sequence
from typing import Any

from .reach import Reach
from .stores import Missing, Values

Changes = dict[int, Values]  # by the index of the store


class Snapshot:
    def __init__(self, reach: Reach) -> None:
        self.reach = reach
        self.first = [store.read() for store in reach.stores]

    def changes(self, count: int | None = None) -> Changes:
        """Of all stores, or of this many first ones."""
        pairs = enumerate(zip(self.reach.stores[:count], self.first))
        return {index: changed for index, (store, first) in pairs if (changed := store.changes_since(first))}

    def before(self, changes: Changes) -> Changes:
        return {at: {key: self.first[at].get(key, Missing.VALUE) for key in keys} for at, keys in changes.items()}

    def write(self, changes: Changes) -> None:
        for index, values in changes.items():
            for key, value in values.items():
                self.reach.stores[index].write(key, value)

    def undo(self) -> Changes:
        changes = self.changes()
        self.write(self.before(changes))
        return changes


def dumps_with(value: Any, number_of: Callable[[Any], int | None]) -> bytes:
    """Pickles the value. A part that has a number is not copied."""

    class Pickler(pickle.Pickler):
        def persistent_id(self, part: Any) -> int | None:
            return number_of(part)

    out = io.BytesIO()
    Pickler(out).dump(value)
    return out.getvalue()


def loads_with(content: bytes, numbered: Sequence[Any]) -> Any:
    class Unpickler(pickle.Unpickler):
        def persistent_load(self, number: int) -> Any:
            return numbered[number]

    return Unpickler(io.BytesIO(content)).load()
