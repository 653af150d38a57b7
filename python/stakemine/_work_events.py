# SPDX-License-Identifier: Apache-2.0
"""What the optional members of a user's own work receive. They have the names of `work_events.hpp`."""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import Any, SupportsFloat, TypeVar, cast

Option = TypeVar("Option", bool, int, float, str)


class WorkStart:
    """The argument of `on_work_start`. It remembers the options, so that workers can start in the same way."""

    def __init__(self, seed: int, read: Callable[[str, Any], Any] | None, options: dict[str, Any]) -> None:
        self._seed, self._read, self._options = seed, read, options

    def option(self, name: str, default: Option) -> Option:
        """The value of /task/options/NAME, which must have the type of the default."""
        if not isinstance(default, (bool, int, float, str)):
            raise TypeError(f"option({name!r}, {default!r}): expected a number, a bool or a text as the default")
        if self._read is not None:
            self._options[name] = self._read(name, default)
        elif name not in self._options:
            raise RuntimeError(f"option({name!r}): can be read only in on_work_start")
        return cast("Option", self._options[name])

    def seed(self) -> int:
        """The seed of this run."""
        return self._seed

    def close(self) -> None:
        """The compiled half's reader ends with the call of `on_work_start`."""
        self._read = None


class WorkRound:
    """The argument of `on_work_round`."""

    def __init__(self) -> None:
        self.metrics: list[tuple[str, float]] = []

    def set(self, name: str, value: SupportsFloat) -> None:
        """Sets this round's cell in the column NAME of rounds.csv."""
        if not isinstance(name, str) or not hasattr(value, "__float__"):
            raise TypeError(f"set({name!r}, {value!r}): expected a name and a number")
        self.metrics.append((name, float(value)))


class WorkFinish:
    """The argument of `on_work_finish`."""

    def __init__(self, folder: bytes) -> None:
        self._folder = os.fsdecode(folder)

    def folder(self) -> str:
        """The folder of the run. It has all of the run's files already."""
        return self._folder
