# SPDX-License-Identifier: Apache-2.0
"""Other spellings of keys and groups, for the few places at which this half of the module reads a config itself."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from . import _core

_AMERICAN = {"behaviour": "behavior", "optimiser": "optimizer", "standardise": "standardize"}


def usual_key(key: str) -> str:
    """Turns "localOptimiser" and "local-optimizer" into "local_optimizer"."""
    words = re.split(r"[-_ ]|(?<=[a-z])(?=[A-Z])", key)
    return "_".join(_AMERICAN.get(word.lower(), word.lower()) for word in words)


def place_of(pointer: str, config: Any, changes: Mapping[str, Any]) -> str:
    """The pointer as functions are filed under it: with the index of a group of miners, and the usual keys."""
    tokens = pointer.split("/")
    if tokens[:2] != ["", "miners"] or len(tokens) < 3:
        return "/".join(map(usual_key, tokens))
    if not tokens[2].isdigit():
        names = _group_names(config, changes)
        name = tokens[2].replace("~1", "/").replace("~0", "~")
        if names.count(name) == 1:  # The compiled half refuses any other name.
            tokens[2] = str(names.index(name))
    return "/".join(tokens[:3] + [usual_key(token) for token in tokens[3:]])


def _group_names(config: Any, changes: Mapping[str, Any]) -> list[str]:
    groups = changes.get("/miners", config.get("miners") if isinstance(config, Mapping) else None)
    if groups is None and not isinstance(config, Mapping):
        return list(_core.group_names(config))
    return [
        str(group.get("name") or f"group{index}") if isinstance(group, Mapping) else ""
        for index, group in enumerate(groups if isinstance(groups, (list, tuple)) else ())
    ]
