# SPDX-License-Identifier: Apache-2.0
"""Hashes the code and the settings of the Python objects in a config."""

from __future__ import annotations

import enum
import functools
import hashlib
import inspect
import numbers
import os
import types
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import numpy

from .._arrays import Arrays
from . import source
from .code_hash import VERSION, hash_of_code
from .memory import given_attributes
from .reach import Reach

_DEEPEST, _MAX_ITEMS, _MAX_NUMBERS = 4, 1000, 100_000  # What exceeds these is compared by its beginning.
_PLAIN = (type(None), numbers.Number, str, bytes, os.PathLike, range)


def hashes_of(values: Mapping[str, Any], version: int = VERSION) -> dict[str, str]:
    """A hash for each part, by a name for users. `values` are parts of configs, by JSON pointer."""
    parts: dict[str, list[Any]] = {}
    for pointer, value in values.items():
        for path, found in _objects_in(value, pointer):
            for name, part in _parts_of(found, version):
                parts.setdefault(f"{name} at {path}", []).append(part)
    return {name: hashlib.sha256(repr(part).encode()).hexdigest()[:16] for name, part in parts.items()}


def _objects_in(value: Any, pointer: str) -> Iterator[tuple[str, Any]]:
    if isinstance(value, (Mapping, list, tuple)):
        for key, item in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from _objects_in(item, f"{pointer}/{key}")
    elif not isinstance(value, (*_PLAIN, Arrays)) and not hasattr(value, "tolist"):
        yield pointer.removesuffix("/type"), value


def _parts_of(value: Any, version: int) -> Iterator[tuple[str, Any]]:
    attributes = _attributes_of(value)
    is_ours = source.package_of(type(value)) == "stakemine"
    reach = Reach(attributes.values() if is_ours or isinstance(value, types.ModuleType) else [value])
    yield "the code", sorted({repr(_code_of(function, version)) for function in reach.functions})
    more = _hidden_attributes_of(value) if version > 2 else {}
    for name, setting in (*attributes.items(), *more.items(), *reach.variables):
        is_in_code = isinstance(setting, types.FunctionType) and setting.__name__ == name and setting in reach.functions
        if not is_in_code and (plain := _plain(setting, _DEEPEST, version)) is not None:
            yield f"`{name}`", plain


def _code_of(function: types.FunctionType, version: int) -> Any:
    defaults = [function.__defaults__, function.__kwdefaults__]
    if version > 1:
        return hash_of_code(function.__code__), _plain(defaults, _DEEPEST, version)
    nested = source.nested_code(function.__code__)
    code = [(block.co_code, block.co_names, _plain(block.co_consts, 2, version)) for block in nested]
    return code, _plain(defaults, 2, version)


def _attributes_of(value: Any) -> dict[str, Any]:
    if isinstance(value, functools.partial):
        return {"arguments": value.args, **value.keywords}
    value = value.__self__ if isinstance(value, types.MethodType) else value
    return _attributes_in([*_own_bases(type(value)), value])


def _hidden_attributes_of(value: Any) -> dict[str, Any]:
    """Returns the attributes that are not in the object's `__dict__`."""
    if isinstance(value, functools.partial):
        return {"func": value.func}
    value = value.__self__ if isinstance(value, types.MethodType) else value
    members = _attributes_in(_own_bases(type(value)))
    return {name: getattr(value, name, None) for name, member in members.items() if inspect.ismemberdescriptor(member)}


def _name_of(value: Any) -> str | None:
    """Names a function or a class, as pickle does. The user's module is left out, since it may be `__main__`."""
    if isinstance(value, (type, types.FunctionType)) and source.is_own(value):
        return value.__qualname__
    if isinstance(value, (type, numpy.ufunc)) or (callable(value) and inspect.isroutine(value)):
        return f"{getattr(value, '__module__', '')}.{getattr(value, '__qualname__', getattr(value, '__name__', ''))}"
    return None


def _own_bases(kind: type) -> list[type]:
    return list(filter(source.is_own, reversed(kind.__mro__)))


def _attributes_in(holders: Iterable[Any]) -> dict[str, Any]:
    named = (item for holder in holders for item in given_attributes(holder).items())
    return {name: part for name, part in named if not name.startswith("__")}


def _settings_of_class(kind: type, depth: int, version: int) -> Any:
    """None if it has only code."""
    if issubclass(kind, enum.Enum):  # Through its class, each member leads to all others.
        attributes = {name: member.value for name, member in kind.__members__.items()}
    else:
        attributes = _attributes_in(_own_bases(kind))
    return [(name, plain) for name, plain in _plain(attributes, depth, version) if plain is not None] or None


def _plain(value: Any, depth: int, version: int) -> Any:
    """What is equal in each process that runs the same script; None for all else."""
    content = _content_of(value, depth, version)
    if version < 3 or isinstance(value, _PLAIN):
        return content
    if isinstance(value, numpy.dtype):
        return str(value)
    if name := _name_of(value):
        return name, content
    if depth > 0 and (hidden := _hidden_attributes_of(value)):
        return type(value).__name__, _content_of(_attributes_of(value) | hidden, depth, version)
    return content


def _content_of(value: Any, depth: int, version: int) -> Any:
    if isinstance(value, _PLAIN):
        return value
    if isinstance(value, numpy.ndarray) and not value.dtype.hasobject:
        return value.shape, hashlib.sha256(value.flat[:_MAX_NUMBERS].tobytes()).digest()
    if version > 1 and depth > 0 and isinstance(value, type):
        return _settings_of_class(value, depth, version)
    if depth == 0 or isinstance(value, (type, types.FunctionType)) or hasattr(type(value), "named_modules"):
        return None
    if isinstance(value, (list, tuple)):
        return [_plain(item, depth - 1, version) for item in value[:_MAX_ITEMS]]
    if isinstance(value, dict):
        keys = list(value)[:_MAX_ITEMS]
        return [(_plain(key, 1, version), _plain(value[key], depth - 1, version)) for key in keys]
    if version > 1 and isinstance(value, (set, frozenset)):  # It has no beginning, so a huge one counts by its size.
        items = value if len(value) <= _MAX_NUMBERS else ()
        return "set", len(value), sorted(repr(_plain(item, depth - 1, version)) for item in items)
    if version > 1 and isinstance(value, slice):
        return "slice", _plain([value.start, value.stop, value.step], 1, version)
    if source.is_own(type(value)) or source.package_of(type(value)) in ("flwr", "types", "argparse"):
        return type(value).__name__, _plain(_attributes_of(value), depth, version)
    return None
