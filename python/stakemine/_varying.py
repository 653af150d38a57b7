# SPDX-License-Identifier: Apache-2.0
"""Gives a copy of a user's object other options, and keeps what was done to the object after its construction."""

from __future__ import annotations

import copy
from collections.abc import Callable, Mapping
from typing import Any

from ._session import pickled

_REMEDY = "pass one object for each value"


def with_options(given: Any, held: Mapping[str, Any], changed: Mapping[str, Any], warn: Callable[[str], None]) -> Any:
    """`held` are the attributes that have the names of the constructor's parameters.

    A construction with these shows which attributes have another origin, such as a method `fit`.
    """
    varied = _constructed(given, {**held, **changed})
    options = ", ".join(f"`{name}`" for name in changed)
    try:
        same = _constructed(given, held)
    except Exception:  # The constructor may convert its arguments.
        warn(f"the constructor refuses the object's own attributes, so varying {options} may change others; {_REMEDY}")
        return varied
    for name, value in vars(given).items():
        if _agree(name, given, same):
            continue
        cause = f"the constructor does not reproduce the object's `{name}`"
        if name not in changed and _agree(name, same, varied):
            vars(varied)[name] = value
            warn(f"{cause}, so it is kept; if it depends on {options}, {_REMEDY}")
        else:
            warn(f"{cause}, and sets it anew when varying {options}; if that is wrong, {_REMEDY}")
    return varied


def _constructed(given: Any, arguments: Mapping[str, Any]) -> Any:
    other = copy.copy(given)
    other.__init__(**arguments)
    return other


def _agree(name: str, left: Any, right: Any) -> bool:
    """Values that pickle cannot store, such as locks, count as equal."""
    first, second = vars(left).get(name), vars(right).get(name)
    return first is second or pickled(first, left) == pickled(second, right)
