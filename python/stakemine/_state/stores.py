# SPDX-License-Identifier: Apache-2.0
"""The kinds of objects in which code can remember something. Each is read and written as values by key."""

from __future__ import annotations

import collections
import enum
import operator
import pickle
import random
import sys
import types
from typing import Any

import numpy


class Missing(enum.Enum):
    VALUE = enum.auto()


Values = dict[Any, Any]


class Store:
    """A dict, or the attributes of an object."""

    def __init__(self, target: Any) -> None:
        self.target = target

    def read(self) -> Values:
        return dict(self.target)

    def write(self, key: Any, value: Any) -> None:
        if value is Missing.VALUE:
            self.target.pop(key, None)
        else:
            self.target[key] = value

    def are_same(self, left: Any, right: Any) -> bool:
        return left is right

    def changes_since(self, earlier: Values) -> Values:
        now = {**dict.fromkeys(earlier, Missing.VALUE), **self.read()}
        return {
            key: value for key, value in now.items() if key not in earlier or not self.are_same(value, earlier[key])
        }


class Globals(Store):
    """Those variables of a module that the code names."""

    def __init__(self, target: Any) -> None:
        super().__init__(target)
        self.names: set[str] = set()

    def read(self) -> Values:
        return {name: self.target[name] for name in self.names if name in self.target}


class Class(Store):
    def read(self) -> Values:
        return {name: value for name, value in vars(self.target).items() if not name.startswith("__")}

    def write(self, key: Any, value: Any) -> None:
        if value is not Missing.VALUE:
            setattr(self.target, key, value)
        elif key in vars(self.target):
            delattr(self.target, key)


class Cell(Store):
    def read(self) -> Values:
        try:
            return {0: self.target.cell_contents}
        except ValueError:  # The variable has no value yet.
            return {}

    def write(self, key: Any, value: Any) -> None:
        if value is Missing.VALUE:
            del self.target.cell_contents
        else:
            self.target.cell_contents = value


class _Collection(Store):
    def read(self) -> Values:
        return {0: list(self.target)}

    def write(self, key: Any, value: Any) -> None:
        self.target.clear()
        (self.target.update if isinstance(self.target, set) else self.target.extend)(value)

    def are_same(self, left: Any, right: Any) -> bool:
        return len(left) == len(right) and all(map(operator.is_, left, right))


class _Compared(Store):
    def are_same(self, left: Any, right: Any) -> bool:
        return bool(left == right)


class _Array(_Compared):
    def read(self) -> Values:
        return {0: self.target.tobytes()}

    def write(self, key: Any, value: Any) -> None:
        if len(value) == self.target.nbytes and self.target.flags.writeable:
            self.target[...] = numpy.frombuffer(value, self.target.dtype).reshape(self.target.shape)


class _Tensor(Store):
    def read(self) -> Values:
        gradient = self.target.grad
        return {"data": self.target.detach().clone(), "grad": None if gradient is None else gradient.clone()}

    def write(self, key: Any, value: Any) -> None:
        if key == "data" and _form_of(value) == _form_of(self.target):
            self.target.detach().copy_(value)
        else:
            setattr(self.target, key, None if value is None else value.clone())

    def are_same(self, left: Any, right: Any) -> bool:
        if left is None or right is None or _form_of(left) != _form_of(right):
            return left is right
        left, right = left.to_dense(), right.to_dense()
        return bool(left.equal(right) or ((left == right) | (left.isnan() & right.isnan())).all())


def _form_of(tensor: Any) -> tuple[Any, ...]:
    return tensor.shape, tensor.dtype, tensor.device


class Generator(_Compared):
    def read(self) -> Values:
        if isinstance(self.target, numpy.random.Generator):
            state = self.target.bit_generator.state
        else:
            state = (getattr(self.target, "getstate", None) or self.target.get_state)()
        return {0: pickle.dumps(state.numpy() if hasattr(state, "numpy") else state)}

    def write(self, key: Any, value: Any) -> None:
        state = pickle.loads(value)
        if isinstance(self.target, numpy.random.Generator):
            self.target.bit_generator.state = state
        elif isinstance(state, numpy.ndarray):
            self.target.set_state(sys.modules["torch"].from_numpy(state))
        else:
            (getattr(self.target, "setstate", None) or self.target.set_state)(state)


class _Cache(_Compared):
    """One of functools. It can only be emptied."""

    def read(self) -> Values:
        return {0: self.target.cache_info().misses}

    def write(self, key: Any, value: Any) -> None:
        self.target.cache_clear()


def store_of(value: Any, most_numbers: int) -> Store | None:
    """None if the value has no content of its own that can change. A larger array counts as data, which stay."""
    torch = sys.modules.get("torch")
    if isinstance(value, dict):
        return Store(value)
    if isinstance(value, (list, set, collections.deque)):
        return _Collection(value)
    if isinstance(value, types.CellType):
        return Cell(value)
    if type(value) is numpy.ndarray:
        return _Array(value) if 0 < value.size <= most_numbers and not value.dtype.hasobject else None
    if type(value) in (random.Random, numpy.random.Generator, numpy.random.RandomState, torch and torch.Generator):
        return Generator(value)
    if torch and type(value) in (torch.Tensor, torch.nn.Parameter):
        is_plain = value.is_leaf and value.layout == torch.strided and not value.is_meta
        return _Tensor(value) if is_plain and value.numel() <= most_numbers else None
    return _Cache(value) if type(value).__name__ == "_lru_cache_wrapper" else None
