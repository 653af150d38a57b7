# SPDX-License-Identifier: Apache-2.0
"""Lets the functions that refer to a module refer to its copy. A deep copy shares all functions."""

from __future__ import annotations

import collections
import copy
import functools
import types
from typing import Any

import torch

from .._state import source
from .._state.stores import Cell

_LONGEST_SEARCHED = 10_000  # A longer collection counts as data.
_DEEPEST = 40


class _Overlay(dict[str, Any]):
    """Replaces some global variables. The others stay those of the script, which may change them during the run."""

    def __init__(self, below: dict[str, Any], replaced: dict[str, Any]) -> None:
        super().__init__({name: value for name, value in below.items() if name.startswith("__")} | replaced)
        self._below = below

    def __missing__(self, name: str) -> Any:
        return self._below[name]

    def __contains__(self, name: object) -> bool:
        return super().__contains__(name) or name in self._below


class Rebinding:
    def __init__(self, copies: dict[int, Any]) -> None:
        """`copies` are the new layers and tensors, by the identity of the old ones."""
        self._results = {**{id(new): new for new in copies.values()}, **copies}
        self._met: list[Any] = []  # They stay alive, so that no other object gets the identity of one.
        self._depth = 0

    def __call__(self, value: Any) -> Any:
        """The value itself if it does not refer to the module."""
        if id(value) not in self._results and self._depth < _DEEPEST:
            self._met.append(value)
            self._results[id(value)] = value
            self._depth += 1
            self._results[id(value)] = self._rebound(value)
            self._depth -= 1
        return self._results.get(id(value), value)

    def changes_in(self, values: dict[Any, Any]) -> dict[Any, Any]:
        return {key: new for key, old in values.items() if (new := self(old)) is not old}

    def _rebound(self, value: Any) -> Any:
        kind = type(value)
        if kind is types.FunctionType:
            return self._function(value)
        if kind is types.MethodType:
            return value if self(value.__self__) is value.__self__ else kind(value.__func__, self(value.__self__))
        if kind is functools.partial:
            new = self(parts := (value.func, value.args, value.keywords))
            return value if new is parts else functools.partial(new[0], *new[1], **new[2])
        if kind in (list, tuple) and len(value) <= _LONGEST_SEARCHED:
            return kind(map(self, value)) if self.changes_in(dict(enumerate(value))) else value
        if kind in (dict, collections.OrderedDict) and len(value) <= _LONGEST_SEARCHED:
            return kind({**value, **changes}) if (changes := self.changes_in(value)) else value
        is_open = isinstance(value, (torch.nn.Module, types.SimpleNamespace)) or source.is_own(kind)
        if is_open and not isinstance(value, type) and (changes := self.changes_in(getattr(value, "__dict__", {}))):
            value = copy.copy(value)
            vars(value).update(changes)
        return value

    def _function(self, old: types.FunctionType) -> types.FunctionType:
        names = source.names_in(old.__code__).globals if source.is_own(old) else ()
        variables = self.changes_in({name: old.__globals__[name] for name in names if name in old.__globals__})
        cells = old.__closure__ or ()
        contents = self.changes_in({index: Cell(cell).read().get(0) for index, cell in enumerate(cells)})
        defaults = self(given := (old.__defaults__, old.__kwdefaults__))
        if not variables and not contents and defaults is given:
            return old
        closure = tuple(types.CellType(contents[at]) if at in contents else cell for at, cell in enumerate(cells))
        known = _Overlay(old.__globals__, variables) if variables else old.__globals__
        new = types.FunctionType(old.__code__, known, old.__name__, defaults[0], closure)
        new.__kwdefaults__ = defaults[1]
        return new
