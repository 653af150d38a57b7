# SPDX-License-Identifier: Apache-2.0
"""Hashes the code and the settings of the Python objects in a config."""

from __future__ import annotations

import argparse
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
from .code_hash import hash_of_code
from .memory import given_attributes
from .reach import Reach

_DEEPEST, _MAX_ITEMS, _MAX_NUMBERS = 4, 1000, 100_000  # What exceeds these is compared by its beginning.
_PLAIN = (type(None), numbers.Number, str, bytes, os.PathLike, range)


def hashes_of(values: Mapping[str, Any]) -> dict[str, str]:
    """A hash for each part, by a name for users. `values` are parts of configs, by JSON pointer."""
    parts: dict[str, list[Any]] = {}
    for pointer, value in values.items():
        for path, found in _objects_in(value, pointer):
            for name, part in _parts_of(found):
                parts.setdefault(f"{name} at {path}", []).append(part)
    return {name: hashlib.sha256(repr(part).encode()).hexdigest()[:16] for name, part in parts.items()}


def _objects_in(value: Any, pointer: str) -> Iterator[tuple[str, Any]]:
    if isinstance(value, (Mapping, list, tuple)):
        for key, item in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from _objects_in(item, f"{pointer}/{key}")
    elif not isinstance(value, (*_PLAIN, Arrays)) and not hasattr(value, "tolist"):
        yield pointer.removesuffix("/type"), value


def _parts_of(value: Any) -> Iterator[tuple[str, Any]]:
    attributes = _attributes_of(value)
    is_ours = source.package_of(type(value)) == "stakemine"
    reach = Reach(attributes.values() if is_ours or isinstance(value, types.ModuleType) else [value])
    yield "the code", sorted({repr(_code_of(function)) for function in reach.functions})
    for name, setting in (*attributes.items(), *_hidden_attributes_of(value).items(), *reach.variables):
        is_in_code = isinstance(setting, types.FunctionType) and setting.__name__ == name and setting in reach.functions
        if not is_in_code and (plain := _plain(_used_part(setting, reach), _DEEPEST)) is not None:
            yield f"`{name}`", plain


def _used_part(setting: Any, reach: Reach) -> Any:
    """A script's arguments include `--resume` or the number of a part, so only those count that the code names."""
    if not isinstance(setting, argparse.Namespace):
        return setting
    blocks = (block for function in reach.functions for block in source.nested_code(function.__code__))
    words = {word for block in blocks for word in block.co_names}
    if words & {"getattr", "vars", "__dict__"}:
        return setting
    return argparse.Namespace(**{name: value for name, value in vars(setting).items() if name in words})


def _code_of(function: types.FunctionType) -> Any:
    return hash_of_code(function.__code__), _plain([function.__defaults__, function.__kwdefaults__], _DEEPEST)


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


def _settings_of_class(kind: type, depth: int) -> Any:
    """None if it has only code."""
    if issubclass(kind, enum.Enum):  # Through its class, each member leads to all others.
        attributes = {name: member.value for name, member in kind.__members__.items()}
    else:
        attributes = _attributes_in(_own_bases(kind))
    return [(name, plain) for name, plain in _plain(attributes, depth) if plain is not None] or None


def _plain(value: Any, depth: int) -> Any:
    """What is equal in each process that runs the same script; None for all else."""
    content = _content_of(value, depth)
    if isinstance(value, _PLAIN):
        return content
    if isinstance(value, numpy.dtype):
        return str(value)
    if name := _name_of(value):
        return name, content
    if depth > 0 and (hidden := _hidden_attributes_of(value)):
        return type(value).__name__, _content_of(_attributes_of(value) | hidden, depth)
    return content


def _content_of(value: Any, depth: int) -> Any:
    if isinstance(value, _PLAIN):
        return value
    if isinstance(value, numpy.ndarray) and not value.dtype.hasobject:
        return value.shape, hashlib.sha256(value.flat[:_MAX_NUMBERS].tobytes()).digest()
    if source.package_of(type(value)) in ("pandas", "numpy") and hasattr(type(value), "__array__"):
        return _content_of_table(value, depth)
    if depth > 0 and isinstance(value, type):
        return _settings_of_class(value, depth)
    if depth == 0 or isinstance(value, (type, types.FunctionType)):
        return None
    if hasattr(type(value), "named_modules"):
        return [(name, _layer_of(layer, depth)) for name, layer in value.named_modules()]
    if isinstance(value, (list, tuple)):
        return [_plain(item, depth - 1) for item in value[:_MAX_ITEMS]]
    if isinstance(value, dict):
        keys = list(value)[:_MAX_ITEMS]
        return [(_plain(key, 1), _plain(value[key], depth - 1)) for key in keys]
    if isinstance(value, (set, frozenset)):  # It has no beginning, so a huge one counts by its size.
        items = value if len(value) <= _MAX_NUMBERS else ()
        return "set", len(value), sorted(repr(_plain(item, depth - 1)) for item in items)
    if isinstance(value, slice):
        return "slice", _plain([value.start, value.stop, value.step], 1)
    if source.is_own(type(value)) or source.package_of(type(value)) in ("flwr", "types", "argparse"):
        return type(value).__name__, _plain(_attributes_of(value), depth)
    if source.package_of(type(value)) == "sklearn" and hasattr(value, "get_params"):
        return type(value).__name__, _plain(value.get_params(deep=False), depth)
    return None


def _content_of_table(table: Any, depth: int) -> Any:
    """The cells and labels of a pandas object, a polynomial, or an array of objects."""
    beginning = table.head(_MAX_NUMBERS) if hasattr(table, "head") else table
    arrays = map(numpy.asarray, (beginning, *getattr(beginning, "axes", ())))
    cells = (array.flat[:_MAX_ITEMS].tolist() if array.dtype.hasobject else array for array in arrays)
    return numpy.shape(table), [_plain(part, depth) for part in cells]


def _layer_of(layer: Any, depth: int) -> Any:
    """The class and the options of a PyTorch module, without what training changes."""
    options = {name: value for name, value in vars(layer).items() if name != "training" and not name.startswith("_")}
    return type(layer).__name__, _plain(options, depth)
