# SPDX-License-Identifier: Apache-2.0
"""Seeds the global random generators of Python, NumPy and PyTorch, for code that takes no generator."""

from __future__ import annotations

import contextlib
import random
import sys
import threading
from collections.abc import Iterator

import numpy

lock = threading.RLock()  # The runs of a sweep may use the generators from several threads.
_ALL_BITS = 2**64 - 1
_depth = 0


def keys_from(first: int, count: int) -> list[int]:
    """64 bits for each of `count` consecutive numbers. It mixes as SplitMix64 does (Steele, Lea and Flood 2014)."""
    keys = numpy.arange(count, dtype=numpy.uint64) + numpy.uint64((first + 0x9E3779B97F4A7C15) & _ALL_BITS)
    for shift, factor in ((30, 0xBF58476D1CE4E5B9), (27, 0x94D049BB133111EB), (31, 1)):
        keys = (keys ^ keys >> numpy.uint64(shift)) * numpy.uint64(factor)
    return list(keys.tolist())


def key_of(*numbers: int) -> int:
    """64 bits that depend on each of the numbers."""
    key = 0
    for number in numbers:
        (key,) = keys_from(key + number, 1)
    return key


def seed(key: int) -> None:
    """Call it within `restored`."""
    random.seed(key)
    # NumPy and PyTorch have the same generator and take 32 bits, so each gets its own half.
    numpy.random.seed(key >> 32)
    if torch := sys.modules.get("torch"):
        torch.default_generator.manual_seed(key)
        if torch.cuda.is_initialized():
            torch.cuda.manual_seed_all(key)


@contextlib.contextmanager
def restored() -> Iterator[None]:
    """Afterwards the generators are as before. Only the outermost use does the work, which takes longer than seeding."""
    global _depth
    with lock, contextlib.ExitStack() as stack:
        if _depth == 0:
            stack.callback(random.setstate, random.getstate())
            stack.callback(numpy.random.set_state, numpy.random.get_state())
            if torch := sys.modules.get("torch"):
                stack.callback(torch.set_rng_state, torch.get_rng_state())
                if torch.cuda.is_initialized():
                    stack.callback(torch.cuda.set_rng_state_all, torch.cuda.get_rng_state_all())
        _depth += 1
        try:
            yield
        finally:
            _depth -= 1
