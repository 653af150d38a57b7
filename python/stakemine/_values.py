# SPDX-License-Identifier: Apache-2.0
"""The results and states of a user's own work, as bytes and as the values of JSON."""

from __future__ import annotations

import collections
import dataclasses
import enum
import json
import struct
import sys
from collections.abc import Mapping, Set
from typing import Any

_LEGAL = "numbers, texts, bytes, lists, tuples, sets, dicts, NumPy arrays, or dataclasses of these"
_SEQUENCES = (list, tuple, range, collections.deque)
_integer, _real = struct.Struct("<q").pack, struct.Struct("<d").pack


def _is_numeric_array(value: Any) -> bool:
    return hasattr(value, "tobytes") and hasattr(value, "dtype") and value.dtype.kind in "biuf"


def _simpler(value: Any) -> Any:
    """The same content in built-in types."""
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, complex):
        return [value.real, value.imag]
    for method in ("to_dict", "tolist", "as_integer_ratio", "isoformat"):  # pandas, NumPy, fractions, dates
        if hasattr(value, method):
            return getattr(value, method)()
    raise TypeError(f"a result or the state has a {type(value).__name__}; expected {_LEGAL}")


def _counted(parts: list[bytes]) -> bytes:
    return _integer(len(parts)) + b"".join(parts)


def encoded(value: Any) -> bytes:
    """Equal values give equal bytes in every process, which pickle does not promise. The sizes are those of C++."""
    if isinstance(value, str):
        value = value.encode("utf-8", "surrogatepass")
    if isinstance(value, (bytes, bytearray)):
        return _integer(len(value)) + value
    if value is None or isinstance(value, bool):
        return bytes([2 if value is None else value])
    if isinstance(value, int):
        return value.to_bytes(max(8, value.bit_length() // 8 + 1), "little", signed=True)
    if isinstance(value, float):
        return _real(value)
    try:
        return _encoded_container(value)
    except RecursionError:
        raise TypeError("a result or `state` contains itself, or is nested too deeply") from None


def _encoded_container(value: Any) -> bytes:
    if isinstance(value, _SEQUENCES):
        return _counted([*map(encoded, value)])
    if isinstance(value, Mapping):
        return _counted(sorted(encoded(key) + encoded(item) for key, item in value.items()))
    if isinstance(value, Set):
        return _counted(sorted(map(encoded, value)))
    if _is_numeric_array(value):
        return b"".join([*map(_integer, value.shape), value.tobytes()])
    return encoded(_simpler(value))


class Plain:
    """Turns values into those of JSON. `epsilon` is that of the least precise number so far."""

    epsilon = sys.float_info.epsilon

    def __call__(self, value: Any) -> Any:
        if isinstance(value, int) and not -(2**63) <= value < 2**64:
            return hex(value)
        if value is None or isinstance(value, (int, float)):
            return value
        if isinstance(value, str):
            return value.encode("utf-8", "backslashreplace").decode()
        return value.hex() if isinstance(value, (bytes, bytearray)) else self._container(value)

    def _container(self, value: Any) -> Any:
        if isinstance(value, Mapping):
            pairs = [[self(key), self(item)] for key, item in value.items()]
            named = {key if isinstance(key, str) else json.dumps(key): item for key, item in pairs}
            return named if len(named) == len(pairs) else pairs
        if isinstance(value, Set):
            value = sorted(value, key=encoded)
        if isinstance(value, _SEQUENCES):
            return [*map(self, value)]
        if _is_numeric_array(value) and value.dtype.kind == "f":
            self.epsilon = max(self.epsilon, float(sys.modules["numpy"].finfo(value.dtype).eps))
        return self(_simpler(value))
