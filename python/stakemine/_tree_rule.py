# SPDX-License-Identifier: Apache-2.0
"""Refuses a rule that remembers earlier rounds under a tree, whose parents keep no state."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ._errors import ConfigError


def without_state(rule: Callable[[Any], Any]) -> Callable[[Any], Any]:
    import numpy

    def checked(call: Any) -> Any:
        result = rule(call)
        if numpy.any(call.state):
            raise ConfigError(
                [
                    "/aggregation: the function writes its `state`, which the parents of a tree do not keep; move that "
                    "part to /task/training/server_optimizer, or use no tree"
                ]
            )
        return result

    checked.__name__ = getattr(rule, "__name__", type(rule).__name__)
    return checked
