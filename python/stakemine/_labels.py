# SPDX-License-Identifier: Apache-2.0
"""The labels of the values on the axes of a sweep."""

from __future__ import annotations

import functools
import json
import numbers
import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ._errors import ConfigError

_LONGEST = 48  # characters of a label that is made from a list or a dict


def labels_of(axes: Mapping[str, list[Any]], given: Any, *, is_stored: bool) -> dict[str, list[str]]:
    """A label for each value of each axis. Stored plain values get none, as in a sweep file."""
    given = {} if given is None else given
    if not isinstance(given, Mapping):
        raise ConfigError([f"labels: {given!r} is not legal; expected a list of texts for each pointer of the axes"])
    for pointer in given.keys() - axes.keys():
        raise ConfigError([f"labels: {pointer} is no axis; expected one of {', '.join(axes)}"])
    labels = {}
    for pointer, values in axes.items():
        if pointer in given:
            labels[pointer] = _checked(pointer, given[pointer], len(values))
        elif is_stored and all(map(_is_plain, values)) and len({*values}) == len(values):
            labels[pointer] = []
        else:
            labels[pointer] = _numbered(_short_labels(values))
    return labels


def _checked(pointer: str, labels: Any, count: int) -> list[str]:
    texts = [str(label) for label in labels] if isinstance(labels, Iterable) and not isinstance(labels, str) else []
    if len(texts) != count or len({*texts} - {""}) != count:
        raise ConfigError([f"labels: {labels!r} is not legal for {pointer}; expected {count} different texts"])
    return texts


def _is_plain(value: Any) -> bool:
    return isinstance(value, (str, numbers.Real)) or value is None


def _short_labels(values: Sequence[Any]) -> list[str]:
    """The types of each value, and only if these repeat, the options in which such values differ."""
    leaves = [dict(_leaves(value, ())) for value in values]
    names = [" + ".join(text for path, text in parts.items() if _is_name(path)) for parts in leaves]
    labels = []
    for value, parts, name in zip(values, leaves, names):
        alike = [other for other, its_name in zip(leaves, names) if its_name == name]
        options = [
            f"{next(key for key in reversed(path) if isinstance(key, str))} {text}"
            for path, text in parts.items()
            if not _is_name(path) and (any(other.get(path) != text for other in alike) or not name and len(alike) == 1)
        ]
        label = ", ".join(filter(None, (name, *options))) or ("none" if not parts else "base")
        labels.append(label if _is_plain(value) or len(label) <= _LONGEST else f"{label[: _LONGEST - 1]}…")
    return labels


def _is_name(path: tuple[Any, ...]) -> bool:
    """Whether the path leads to the value itself, to an item of its list, or to the type of one of these."""
    return [key for key in path if isinstance(key, str)] in ([], ["type"])


def _leaves(value: Any, path: tuple[Any, ...]) -> Iterator[tuple[tuple[Any, ...], str]]:
    value = value.tolist() if hasattr(value, "tolist") else value
    if isinstance(value, Mapping):
        for key, item in value.items():
            yield from _leaves(item, (*path, str(key)))
    elif isinstance(value, (list, tuple, range)):
        for index, item in enumerate(value):
            yield from _leaves(item, (*path, index))
    elif _is_plain(value):
        yield path, value if isinstance(value, str) else json.dumps(value, default=float)
    elif isinstance(value, functools.partial):
        yield from _leaves({"type": value.func, "argument": value.args, **value.keywords}, path)
    elif isinstance(value, os.PathLike):
        yield path, os.path.basename(value)
    else:
        named = getattr(value, "module", value)  # A TorchModel has the name of its module.
        yield path, getattr(named, "__name__", type(named).__name__)
        if callable(value) or hasattr(value, "weigh") or hasattr(value, "chunk"):
            from ._state.memory import given_attributes

            attributes = {} if hasattr(named, "__name__") else given_attributes(value)
            yield from _leaves(
                {key: item for key, item in attributes.items() if key[0] != "_" and _is_plain(item)}, path
            )


def _numbered(labels: list[str]) -> list[str]:
    return [
        f"{label} ({labels[:index].count(label) + 1})" if labels.count(label) > 1 else label
        for index, label in enumerate(labels)
    ]
