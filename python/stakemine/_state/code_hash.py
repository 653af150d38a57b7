# SPDX-License-Identifier: Apache-2.0
"""Hashes compiled Python code. It needs only the standard library, so that every Python can test it."""

from __future__ import annotations

import bisect
import dis
import functools
import hashlib
import types

MARK = "2:"  # This is the version of hash_of_code().


def hash_of_code(code: types.CodeType) -> str:
    """Covers the instructions with their names and constants, also those of inner functions.

    The file, the comments and the docstring do not count. Another version of Python may give another hash.
    """
    bytecode = dis.Bytecode(code)
    steps = [step for step in bytecode if step.opname not in ("NOP", "EXTENDED_ARG")]
    index_at = functools.partial(bisect.bisect_left, [step.offset for step in steps])

    def argument_of(step: dis.Instruction) -> object:
        if step.opcode in dis.hasconst:
            return _text_of_constant(code.co_consts[step.arg or 0])
        return index_at(step.argval) if step.opcode in dis.hasjrel or step.opcode in dis.hasjabs else step.arg

    # Since Python 3.11, the extent of a `try` block is not among the instructions.
    handlers = getattr(bytecode, "exception_entries", ())
    parts = (
        [(step.opname, argument_of(step)) for step in steps],
        [(index_at(entry.start), index_at(entry.end), index_at(entry.target)) for entry in handlers],
        code.co_names,
    )
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]


def _text_of_constant(value: object) -> str:
    if isinstance(value, types.CodeType):
        return hash_of_code(value)
    if isinstance(value, tuple):
        return f"({','.join(map(_text_of_constant, value))})"
    if isinstance(value, frozenset):  # Its order differs between processes.
        return f"set({','.join(sorted(map(_text_of_constant, value)))})"
    return repr(value)
