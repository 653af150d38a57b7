# SPDX-License-Identifier: Apache-2.0
"""Checks the arguments of the commands, and passes their notes on."""

from __future__ import annotations

import operator
import os
import warnings
from collections.abc import Iterable, Mapping
from typing import Any, Union

from . import _config
from ._errors import ConfigError

Path = Union[str, "os.PathLike[str]"]
Config = Union[Mapping[str, Any], Path]


def path_text(name: str, path: object) -> str:
    if not isinstance(path, (str, os.PathLike)):
        raise TypeError(f"{name}: expected a path, got {type(path).__name__}")
    text = os.fsdecode(path)
    if not text or "\0" in text:
        raise ConfigError([f"{name}: {text!r} is not legal; expected a path"])
    return text


def path_texts(name: str, paths: Path | Iterable[Path]) -> list[str]:
    """One path or several, as a list."""
    is_frame = hasattr(paths, "columns")  # It would yield the names of its columns.
    several = paths if isinstance(paths, Iterable) and not isinstance(paths, str) and not is_frame else [paths]
    texts = [path_text(name, path) for path in several]
    if not texts:
        raise ConfigError([f"{name}: is empty; expected at least one path"])
    return texts


def whole_number(name: str, value: Any) -> int:
    """Also accepts a number such as 1e6."""
    is_whole = isinstance(value, float) and value.is_integer() or hasattr(value, "__index__")
    if not is_whole or not 0 <= value < 2**64:
        raise ConfigError([f"{name}: {value!r} is not legal; expected a whole number of at least 0"])
    return int(value) if isinstance(value, float) else operator.index(value)


def real_number(name: str, value: Any) -> float:
    if isinstance(value, bool) or not hasattr(value, "__float__"):
        raise ConfigError([f"{name}: {value!r} is not legal; expected a number"])
    return float(value)


def plain_request(config: Config, changes: Mapping[str, Any] | None) -> _config.Request:
    """A config that must not contain functions, models or arrays."""
    request = _config.Request(config, changes or {})
    if pointers := [*request.functions, *request.rules.unnamed]:
        legal = "expected a name or a dict; add_member gives a rule a name"
        raise ConfigError([f"{pointer}: this call takes no Python object; {legal}" for pointer in pointers])
    return request


def warn_of(notes: Iterable[str]) -> None:
    """For a public function, whose caller the warnings name."""
    for note in notes:
        warnings.warn(note, RuntimeWarning, stacklevel=3)
