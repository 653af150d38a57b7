# SPDX-License-Identifier: Apache-2.0
"""Measures the costs of a user's own work."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from . import _config, _core, _shard_work
from ._arguments import Config, Path, path_text, warn_of
from ._errors import ConfigError


def profile(config: Config, *, out: Path | None = None, set: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """Measures the work at /task on this thread, and returns its costs.

    It warns if they change between rounds, and if a call uses several cores.

    out  the file for the key /task/costs, with which simulated times follow these costs
    """
    request = _config.Request(config, {**(set or {}), "/task/costs": None})
    if _shard_work.PLACE not in request.functions:
        raise ConfigError(["/task: profile measures a custom workload; expected an object with `compute`"])
    with _shard_work.session(None) as session:
        session.add(request.functions)
        made = _core.profile(request, "" if out is None else path_text("out", out))
    warn_of(made["notes"])
    costs: dict[str, Any] = json.loads(made["costs"])
    return costs
