# SPDX-License-Identifier: Apache-2.0
"""Finds the functions and the changeable objects that a user's code can reach."""

from __future__ import annotations

import collections
import contextlib
import functools
import importlib
import importlib.util
import types
from collections.abc import Callable, Iterable
from typing import Any

from . import source
from .stores import Cell, Class, Globals, Store, store_of

_SCALARS = (type(None), int, float, complex, str, bytes)
_CODE = (types.FunctionType, type)
_LONGEST_SEARCHED = 10_000  # A longer collection counts as data, whose items stay as they are.
# The attributes of other libraries' objects, such as loggers and connections, are not the user's state.
_OPEN_LIBRARIES = ("flwr", "torch", "sklearn", "types", "argparse", "functools")


class Reach:
    """It visits the attributes of all roots first, and then their code. Equal objects give the same order."""

    def __init__(self, roots: Iterable[Any], most_numbers: int = 0, prepare: Callable[[Any], object] = id) -> None:
        """`prepare` gets each changeable object before it is read. `most_numbers` is that of store_of()."""
        self.stores: list[Store] = []
        self.owners: list[Any] = []  # for each of the first stores, the root among whose attributes it is
        self.functions: list[types.FunctionType] = []  # the user's
        self.variables: list[tuple[str, Any]] = []  # that these read, outside their arguments
        self.packages: set[str] = set()  # of all that was met
        self._most_numbers, self._prepare = most_numbers, prepare
        self._seen: dict[int, Any] = {}
        self._globals: dict[int, Globals] = {}
        self._apps: set[str] = set()  # installed packages that count as the user's
        self._code: collections.deque[tuple[Any, bool]] = collections.deque()
        for root in roots:
            self._visit([root], is_entry=True)
            self.owners += [root] * (len(self.stores) - len(self.owners))
        self.attributes = list(self._seen.values())
        while self._code:
            code, is_entry = self._code.popleft()
            if isinstance(code, type):
                self._visit_class(code)
            else:
                self._visit_function(code, is_entry=is_entry)

    @property
    def modules(self) -> list[types.ModuleType]:
        return [value for value in self._seen.values() if isinstance(value, types.ModuleType)]

    def _is_own(self, value: Any) -> bool:
        return source.package_of(value) in self._apps or source.is_own(value)

    def _add(self, store: Store) -> None:
        self._prepare(store.target)
        self.stores.append(store)

    def _visit(self, values: Iterable[Any], *, is_entry: bool = False) -> None:
        """An entry is what the user has given to us or to Flower. Its package is the user's, even if it is installed."""
        waiting = collections.deque((value, is_entry) for value in values)
        while waiting:
            value, is_entry = waiting.popleft()
            if isinstance(value, _SCALARS) or id(value) in self._seen:
                continue
            self._seen[id(value)] = value
            origin = value if isinstance(value, (*_CODE, types.ModuleType)) else type(value)
            self.packages.add(source.package_of(origin))
            is_entry = is_entry and not hasattr(origin, "named_modules")  # A model may come from a large library.
            if is_entry and not source.is_known_library(origin):
                if callable(value) or hasattr(origin, "fit") or hasattr(origin, "train"):
                    self._apps.add(source.package_of(origin))
                is_entry = False
            if isinstance(value, _CODE):
                self._code.append((value, is_entry))
            elif origin is not value:
                if store := store_of(value, self._most_numbers):
                    self._add(store)
                waiting.extend((part, is_entry) for part in self._parts_of(value))

    def _parts_of(self, value: Any) -> list[Any]:
        parts: list[Any] = []
        if isinstance(value, (dict, list, tuple, collections.deque)) and len(value) <= _LONGEST_SEARCHED:
            parts += value.values() if isinstance(value, dict) else value
        elif isinstance(value, types.CellType):
            parts += Cell(value).read().values()
        elif isinstance(value, (types.MethodType, staticmethod, classmethod)):
            parts += [value.__func__, getattr(value, "__self__", None)]
        elif isinstance(value, functools.partial):
            parts += [value.func, value.args, value.keywords]
        elif isinstance(value, property):
            parts += [value.fget, value.fset]
        kind = type(value)
        if source.package_of(kind) in _OPEN_LIBRARIES or self._is_own(kind):
            parts += [kind, getattr(value, "__dict__", None)]
        elif callable(value):  # It may wrap a function of the user's, as numpy.vectorize and compilers do.
            parts += map(getattr(value, "__dict__", {}).get, ("__wrapped__", "pyfunc"))
        return parts

    def _visit_class(self, kind: type) -> None:
        if self._is_own(kind):
            self._add(Class(kind))
            self._visit([*kind.__bases__, *vars(kind).values()])

    def _visit_function(self, function: types.FunctionType, *, is_entry: bool) -> None:
        cells = dict(zip(function.__code__.co_freevars, function.__closure__ or ()))
        if not self._is_own(function):  # It may wrap one of the user's.
            wrapped = (value for cell in cells.values() for value in Cell(cell).read().values())
            self._visit(filter(callable, wrapped), is_entry=is_entry)
            return
        self.functions.append(function)
        names = source.names_in(function.__code__)
        self._visit([function.__defaults__, function.__kwdefaults__, vars(function)])
        for name in filter(cells.__contains__, names.cells):
            self._visit([cells[name]])
            for value in Cell(cells[name]).read().values():
                self._visit_variable(name, value, names, set())
        self._visit_globals(function.__globals__, names.globals, names, set())
        for name in names.imports:
            self._visit_variable(name, self._imported(name, function.__globals__.get("__package__")), names, set())

    def _imported(self, name: str, package: str | None) -> Any:
        """A module of the user's that a function imports must be there now, or its first state could not be known."""
        with contextlib.suppress(Exception):  # The function may never come to this import.
            name = importlib.util.resolve_name(name, package)
            self.packages.add(top := name.partition(".")[0])
            spec = importlib.util.find_spec(top)
            if top in self._apps or spec and spec.origin and source.is_own_file(spec.origin):
                return importlib.import_module(name)
        return None

    def _visit_globals(self, values: dict[str, Any], keys: Iterable[str], names: source.Names, done: set[int]) -> None:
        if id(values) not in self._globals:
            self._add(self._globals.setdefault(id(values), Globals(values)))
        for key in (key for key in keys if not key.startswith("__")):
            self._globals[id(values)].names.add(key)
            if key in values:
                self._visit_variable(key, values[key], names, done)

    def _visit_variable(self, name: str, value: Any, names: source.Names, done: set[int]) -> None:
        self._visit([value])
        if not isinstance(value, types.ModuleType):
            self.variables.append((name, value))
        elif id(value) not in done and self._is_own(value):
            done.add(id(value))
            self._visit_globals(vars(value), names.attributes, names, done)
