# SPDX-License-Identifier: Apache-2.0
"""Describes a user's code by lines with a hash and a name each.

The compiled half stores the lines, and computes a resumed run or study again if it gets other ones. So code that counts
as unchanged must get the stored lines.
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import json
import os
import pathlib
import sys
import warnings
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ._added import added_code
from ._errors import ConfigError
from ._paths import full_path
from ._state.code_hash import hash_of_code

_MAX_NAMED = 3
_PRESENT = "your "  # The names of code that may not have been used begin with it.
_MARK = "3:"  # Stored hashes begin with it since 0.13.0.


class Code(NamedTuple):
    lines: list[str]
    has_changed: bool = False


class _Call(NamedTuple):
    lines: list[str]
    left: dict[str, str]  # the hashes after the call


# The latest call for each folder. What a run itself changes in an object is no change of the user's.
_latest_calls: dict[str, _Call] = {}


def _hashes(objects: Mapping[str, Any]) -> dict[str, str]:
    from ._state.hashes import hashes_of

    others = {name: code for name, code in added_code().items() if f"the {name}" not in objects}
    used = hashes_of(objects)  # It is empty if the objects are only arrays.
    return used | _hashes_of_present(others, ()) if used or others else {}


def _hashes_of_present(members: Mapping[str, Any], inputs: Collection[str]) -> dict[str, str]:
    """A hash for each member, and for each of the user's imported files other than `inputs`.

    The main script is left out, since it changes with `resume=True`.
    """
    from ._state import hashes, source

    contents = {name: repr(hashes.hashes_of({"": code})) for name, code in members.items()}
    for name, module in list(sys.modules.items()):
        file = _file_of(module)
        is_wanted = file.endswith(".py") and file != _file_of(sys.modules.get("__main__")) and file not in inputs
        if is_wanted and source.is_own_file(file) and source.is_own(module):
            with contextlib.suppress(OSError, SyntaxError, ValueError):  # Such a file is not the one that was imported.
                contents[f"module {name}"] = _hash_of_source(pathlib.Path(file).read_bytes())
    return {_PRESENT + name: hashlib.sha256(content.encode()).hexdigest()[:16] for name, content in contents.items()}


@functools.lru_cache(maxsize=1024)
def _hash_of_source(text: bytes) -> str:
    """Comments and docstrings do not count."""
    return hash_of_code(compile(text, "<module>", "exec", dont_inherit=True, optimize=2))


def _file_of(module: object) -> str:
    """Another type of module may import itself when it is asked."""
    return str(vars(module).get("__file__")) if type(module) is type(sys) else ""


def has_checkpoints(folder: str) -> bool:
    """They are beside the run's folder, or inside it if it is a mount point."""
    return os.path.isdir(f"{folder}.checkpoints") or os.path.isdir(f"{folder}/stakemine-run.checkpoints")


def _stored_lines(folder: str) -> list[str]:
    for file in (pathlib.Path(folder, "manifest.json"), *pathlib.Path(folder).glob("parts/*/manifest.json")):
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):  # The compiled half reports damage.
            return [str(line) for line in json.loads(file.read_bytes())["python_code"]]
    return []


def _lines_of(hashes: Mapping[str, str]) -> list[str]:
    return [f"{_MARK}{digest} {name}" for name, digest in sorted(hashes.items())]


def _changed_parts(lines: Sequence[str], now: Mapping[str, str], left: Mapping[str, str]) -> list[str]:
    """Present code is compared only if both sides have it."""
    stored = {name: digest.removeprefix(_MARK) for digest, _, name in (line.partition(" ") for line in lines)}
    names = [name for name in {**now, **stored} if not name.startswith(_PRESENT) or (name in stored and name in now)]
    return [name for name in names if now.get(name) not in (stored.get(name), left.get(name, stored.get(name)))]


def _resumed_code(folder: str, now: Mapping[str, str]) -> Code:
    """A call that has failed or was killed may have left no manifest. Then only the compiled half sees a change."""
    latest = _latest_calls.get(folder)
    if latest is not None and not _changed_parts(latest.lines, now, latest.left):
        return Code(latest.lines)
    stored = _stored_lines(folder)
    if not stored:
        return Code(_lines_of(now))
    changed = _changed_parts(stored, now, {})
    if not changed:
        return Code(stored)
    named = ", ".join(changed[:_MAX_NAMED]) + (" and more" if len(changed) > _MAX_NAMED else "")
    warnings.warn(f"{folder}: resume cannot keep the stored results after a change of {named}", RuntimeWarning, 6)
    return Code(_lines_of(now), has_changed=True)


def lines_of_script(inputs: Collection[str]) -> list[str]:
    """Hashes the code before `main` runs any."""
    return _lines_of(_hashes_of_present(added_code(), inputs))


@contextlib.contextmanager
def checked(objects: Mapping[str, Any], out: Any, start: str) -> Iterator[Code]:
    """Surrounds a run or a study. `objects` are parts of the config by JSON pointer."""
    if out is None or not (objects or added_code()):
        yield Code([])
        return
    folder, now = full_path(out), _hashes(objects)
    code = _resumed_code(folder, now) if start == "resume" else Code(_lines_of(now))
    is_refused = False
    try:
        yield code
    except ConfigError:
        is_refused = True
        raise
    finally:
        if not is_refused:
            _latest_calls[folder] = _Call(code.lines, _hashes(objects))
