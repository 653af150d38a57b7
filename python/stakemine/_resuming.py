# SPDX-License-Identifier: Apache-2.0
"""Warns if a run or a study is resumed with other Python code or settings than it began with."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import warnings
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

_MOST_NAMED = 3
_MIXED = "changed"  # It replaces a hash once the folder may have results of several versions of that part.

# The hashes after the latest run in each folder. What a run itself changes in an object is no change of the user's.
_left: dict[str, dict[str, str]] = {}


def _hashes(objects: Mapping[str, Any]) -> dict[str, str]:
    from ._state.hashes import hashes_of

    return hashes_of(objects)


def _stored_lines(folder: str) -> list[str] | None:
    for file in (pathlib.Path(folder, "manifest.json"), *pathlib.Path(folder).glob("parts/*/manifest.json")):
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):  # The compiled half reports damage.
            return [str(line) for line in json.loads(file.read_bytes())["python_code"]]
    return None


def _warn_of_changes(folder: str, lines: Sequence[str], now: Mapping[str, str]) -> list[str]:
    """Returns the names of the changed parts."""
    stored = {name: digest for digest, _, name in (line.partition(" ") for line in lines)}
    left = {**_left.get(folder, stored), **{name: _MIXED for name in stored if stored[name] == _MIXED}}
    changed = [name for name in {**now, **stored} if now.get(name) not in (stored.get(name), left.get(name))]
    if changed:
        named = ", ".join(changed[:_MOST_NAMED]) + (" and more" if len(changed) > _MOST_NAMED else "")
        _warn(f"{folder}: what is stored was computed before a change of {named}")
    return changed


def _warn(problem: str) -> None:
    warnings.warn(f"{problem}; to compute everything again, use force=True", RuntimeWarning, stacklevel=6)


@contextlib.contextmanager
def checked(objects: Mapping[str, Any], out: Any, start: str, task: Any = None) -> Iterator[list[str]]:
    """Gives the lines for the manifest. `objects` are parts of the config by JSON pointer, and `task` is a TaskCode.

    A killed run has no manifest, but a task object has the same lines in its checkpoints.
    """
    if out is None or not objects:
        yield []
        return
    folder, now = os.path.abspath(out), _hashes(objects)
    stored = _stored_lines(folder) if start == "resume" else None
    was_killed = start == "resume" and stored is None and os.path.isdir(f"{folder}.checkpoints")
    changed = [] if stored is None else _warn_of_changes(folder, stored, now)
    lines = [f"{digest} {name}" for name, digest in (now | dict.fromkeys(changed, _MIXED)).items()]
    if was_killed and task is None and now:
        _warn(f"{folder}: the run was killed before it stored hashes of your code, so a change of it is not noticed")
    if task is not None:
        task.hashes = lines
    try:
        yield lines
        if was_killed and task is not None and task.stored_hashes:
            _warn_of_changes(folder, task.stored_hashes, now)
    finally:
        if _stored_lines(folder) == lines:
            _left[folder] = _hashes(objects)
