# SPDX-License-Identifier: Apache-2.0
"""Makes paths absolute in the same way as the program."""

from __future__ import annotations

import os
import pathlib


def full_path(path: str | bytes | os.PathLike[str]) -> str:
    """Like os.path.abspath, but `link/..` is the folder above the target of the symbolic link."""
    full = ""
    for name in pathlib.Path(os.fsdecode(path)).absolute().parts:
        if name == ".." and os.path.islink(full):
            full = os.path.realpath(full)
        full = os.path.normpath(os.path.join(full, name))
    return full
