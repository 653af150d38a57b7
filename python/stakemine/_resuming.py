# SPDX-License-Identifier: Apache-2.0
"""Warns if a run or a study is resumed with other Python code or settings than it began with."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import json
import os
import pathlib
import sys
import warnings
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from ._added import added_code
from ._paths import full_path
from ._state.code_hash import VERSION

_HashesByVersion = Callable[[int], dict[str, str]]

_MAX_NAMED = 3
_PRESENT = "your "  # The names of code that may not have been used begin with it.
_MIXED = "changed"  # It replaces a hash once the folder may have results of several versions of that part.

# The hashes after the latest run in each folder. What a run itself changes in an object is no change of the user's.
_left: dict[str, dict[str, str]] = {}


def _hashes(objects: Mapping[str, Any], version: int = VERSION) -> dict[str, str]:
    from ._state.hashes import hashes_of

    others = {name: code for name, code in added_code().items() if f"the {name}" not in objects}
    return _marked(hashes_of(objects, version), version) | _hashes_of_present(others, (), version)


def _marked(hashes: dict[str, str], version: int) -> dict[str, str]:
    return hashes if version == 1 else {name: f"{version}:{digest}" for name, digest in hashes.items()}


def _hashes_of_present(members: Mapping[str, Any], inputs: Collection[str], version: int) -> dict[str, str]:
    """A hash for each member, and for each of the user's imported files other than `inputs`.

    The main script is left out, since it changes with `resume=True`.
    """
    from ._state import hashes, source

    contents = {name: repr(hashes.hashes_of({"": code}, version)).encode() for name, code in members.items()}
    for name, module in list(sys.modules.items()):
        file = _file_of(module)
        is_wanted = file.endswith(".py") and file != _file_of(sys.modules.get("__main__")) and file not in inputs
        if is_wanted and source.is_own_file(file) and source.is_own(module):
            with contextlib.suppress(OSError):
                contents[f"module {name}"] = pathlib.Path(file).read_bytes()
    digests = {_PRESENT + name: hashlib.sha256(content).hexdigest()[:16] for name, content in contents.items()}
    return _marked(digests, version)


def _file_of(module: object) -> str:
    """Another type of module may import itself when it is asked."""
    return str(vars(module).get("__file__")) if type(module) is type(sys) else ""


def has_checkpoints(folder: str) -> bool:
    """They are beside the run's folder, or inside it if it is a mount point."""
    return os.path.isdir(f"{folder}.checkpoints") or os.path.isdir(f"{folder}/stakemine-run.checkpoints")


def _stored_lines(folder: str) -> list[str] | None:
    for file in (pathlib.Path(folder, "manifest.json"), *pathlib.Path(folder).glob("parts/*/manifest.json")):
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):  # The compiled half reports damage.
            return [str(line) for line in json.loads(file.read_bytes())["python_code"]]
    return None


def _by_name(lines: Sequence[str]) -> dict[str, str]:
    return {name: digest for digest, _, name in (line.partition(" ") for line in lines)}


def _upgraded(lines: list[str] | None, now: Mapping[str, str], old: _HashesByVersion) -> list[str] | None:
    """Gives each part its current hash if it is unchanged by the stored version, whose hashes `old` computes."""
    version = next(
        (number for number in range(2, VERSION + 1) for line in lines or () if line.startswith(f"{number}:")), 1
    )
    if lines is None or version == VERSION:
        return lines
    stored, by_old_hash = _by_name(lines), old(version)
    unchanged = {name: digest for name, digest in now.items() if stored.get(name) == by_old_hash.get(name)}
    # Code that is not present now cannot get a current hash, and its old one would later look like a change.
    absent = {name for name in stored if name.startswith(_PRESENT) and name not in now and stored[name] != _MIXED}
    return [f"{digest} {name}" for name, digest in (stored | unchanged).items() if name not in absent]


def _compare(folder: str, lines: Sequence[str] | None, now: Mapping[str, str]) -> tuple[list[str], str]:
    """Returns the lines for the manifest, and the problem, which is empty if nothing has changed."""
    stored = dict(now) if lines is None else _by_name(lines)
    left = {**_left.get(folder, stored), **{name: _MIXED for name in stored if stored[name] == _MIXED}}
    # Present code is compared only if both sides have it.
    now = {**now, **{name: stored[name] for name in stored if name.startswith(_PRESENT) and name not in now}}
    names = [name for name in {**now, **stored} if name in stored or not name.startswith(_PRESENT)]
    changed = [name for name in names if now.get(name) not in (stored.get(name), left.get(name))]
    named = ", ".join(changed[:_MAX_NAMED]) + (" and more" if len(changed) > _MAX_NAMED else "")
    problem = f"what is stored was computed before a change of {named}" if changed else ""
    return [f"{digest} {name}" for name, digest in (now | dict.fromkeys(changed, _MIXED)).items()], problem


def _warn_of_changes(folder: str, stored: Sequence[str] | None, now: Mapping[str, str]) -> list[str]:
    """Returns the lines for the manifest."""
    lines, problem = _compare(folder, stored, now)
    if problem:
        _warn(f"{folder}: {problem}")
    return lines


def check_for_script(inputs: Collection[str]) -> Callable[[bytes, bool], tuple[list[str], list[str]]]:
    """Hashes the code before `main` runs any. The result gives the lines for a folder's manifest, and the warnings."""
    hashes = {version: _hashes_of_present(added_code(), inputs, version) for version in range(1, VERSION + 1)}
    return functools.partial(_check_folder, hashes[VERSION], hashes.__getitem__)


def _check_folder(now: dict[str, str], old: _HashesByVersion, out: bytes, resumes: bool) -> tuple[list[str], list[str]]:
    folder = full_path(out)
    stored = _upgraded(_stored_lines(folder), now, old) if resumes else None
    lines, problem = _compare(folder, stored, now)
    has_modules = any(name.startswith(f"{_PRESENT}module ") for name in now)
    if resumes and stored is None and has_modules and has_checkpoints(folder):
        problem = "the run has stored no hashes of your other modules, so a change of them is not noticed"
    return lines, [f"{problem}; to compute everything again, use --force"] if problem else []


def _warn(problem: str) -> None:
    warnings.warn(f"{problem}; to compute everything again, use force=True", RuntimeWarning, stacklevel=6)


@contextlib.contextmanager
def checked(objects: Mapping[str, Any], out: Any, start: str, task: Any = None) -> Iterator[list[str]]:
    """Gives the lines for the manifest. `objects` are parts of the config by JSON pointer, and `task` is a TaskCode.

    A killed run has no manifest, but a task object has the same lines in its checkpoints.
    """
    if out is None or not (objects or added_code()):
        yield []
        return
    folder, now = full_path(out), _hashes(objects)
    stored = _upgraded(_stored_lines(folder), now, lambda old: _hashes(objects, old)) if start == "resume" else None
    was_killed = start == "resume" and stored is None and has_checkpoints(folder)
    lines = _warn_of_changes(folder, stored, now)
    if was_killed and task is None and any(not name.startswith(_PRESENT) for name in now):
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
