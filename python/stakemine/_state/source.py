# SPDX-License-Identifier: Apache-2.0
"""Tells a user's code from that of libraries, and reads which names it uses."""

from __future__ import annotations

import dis
import functools
import os
import sys
import types
from collections.abc import Iterator
from typing import Any, NamedTuple

_STANDARD_LIBRARY = (os.path.dirname(os.__file__) + os.sep, "<frozen", "built-in", "frozen")
_LIBRARIES = ("flwr", "stakemine", "torch", "numpy")
_LOGGING_METHODS = ("append", "extend", "add")


def package_of(value: Any) -> str:
    """Takes a function, a class or a module."""
    if isinstance(value, types.FunctionType):
        name = value.__globals__.get("__name__")
    else:
        name = value.__name__ if isinstance(value, types.ModuleType) else value.__module__
    return str(name).partition(".")[0]


def _file_of(value: Any) -> str:
    if isinstance(value, types.FunctionType):
        return value.__code__.co_filename
    module = value if isinstance(value, types.ModuleType) else sys.modules.get(value.__module__)
    spec = getattr(module, "__spec__", None)
    if spec is None or package_of(value) == "__main__":
        return ""
    return str(spec.origin or next(iter(spec.submodule_search_locations or ()), ""))


def is_known_library(value: Any) -> bool:
    file = _file_of(value)
    return package_of(value) in _LIBRARIES or file.startswith(_STANDARD_LIBRARY) and not _is_installed(file)


def is_own_file(file: str) -> bool:
    return not file.startswith(_STANDARD_LIBRARY) and not _is_installed(file)


def is_own(value: Any) -> bool:
    """Whether a function, a class or a module comes from a script or a project, and not from an installed package."""
    return package_of(value) not in _LIBRARIES and is_own_file(_file_of(value))


def _is_installed(file: str) -> bool:
    return "/site-packages/" in file or "/dist-packages/" in file


def nested_code(code: types.CodeType) -> Iterator[types.CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield from nested_code(constant)


class Names(NamedTuple):
    """Without logs, to which the code only appends."""

    globals: tuple[str, ...]
    cells: tuple[str, ...]
    attributes: tuple[str, ...]
    imports: tuple[str, ...]  # A relative one begins with its dots.


@functools.lru_cache(maxsize=4096)
def names_in(code: types.CodeType) -> Names:
    found: dict[str, list[str]] = {kind: [] for kind in Names._fields}
    steps = [
        step for block in nested_code(code) for step in dis.get_instructions(block) if step.opname != "EXTENDED_ARG"
    ]
    for index, (step, following) in enumerate(zip(steps, steps[1:])):
        if following.opname in ("LOAD_ATTR", "LOAD_METHOD") and following.argval in _LOGGING_METHODS:
            continue
        if step.opname == "IMPORT_NAME":
            level, parts = steps[index - 2].argval, steps[index - 1].argval or ()
            module = "." * level + step.argval
            found["imports"] += [module, *(f"{module}{'.' if step.argval else ''}{part}" for part in parts)]
        elif step.opname.endswith(("_GLOBAL", "LOAD_NAME")):
            found["globals"].append(step.argval)
        elif step.opname.endswith("DEREF"):
            found["cells"].append(step.argval)
        elif step.opcode in dis.hasname:
            found["attributes"].append(step.argval)
    return Names(*(tuple(dict.fromkeys(names)) for names in found.values()))


@functools.lru_cache(maxsize=4096)
def uses_in(code: types.CodeType) -> frozenset[tuple[str, str]]:
    """The variables and attributes that the code loads, each with its use: "append", "len" or "read"."""
    uses = set()
    steps = [
        step for block in nested_code(code) for step in dis.get_instructions(block) if step.opname != "EXTENDED_ARG"
    ]
    for index, (step, following) in enumerate(zip(steps, steps[1:])):
        if step.opname not in ("LOAD_GLOBAL", "LOAD_DEREF", "LOAD_ATTR"):
            continue
        caller = steps[index - (2 if step.opname == "LOAD_ATTR" else 1)]
        if _appends(steps[index + 1 :]):
            uses.add((step.argval, "append"))
        else:
            uses.add((step.argval, "len" if caller.argval == "len" and "CALL" in following.opname else "read"))
    return frozenset(uses)


def _appends(steps: list[dis.Instruction]) -> bool:
    """Whether the steps append to the value on top of the stack, or to one of its items."""
    above = 0
    for step in steps:
        if above == 0 and step.opname in ("LOAD_ATTR", "LOAD_METHOD") and step.argval != "setdefault":
            return step.argval in _LOGGING_METHODS
        above += dis.stack_effect(step.opcode, step.arg)
        if above < 0 or step.opname.startswith(("STORE", "POP", "RETURN")):
            break
    return False
