# SPDX-License-Identifier: Apache-2.0
"""Refuses a rule that remembers earlier rounds in a tree or in gossip, where many nodes apply it."""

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
                    "/aggregation: the function writes its `state`, which the nodes of a tree or of gossip do not keep; "
                    'choose the exchange "hub", or in a tree move that part to /task/training/server_optimizer'
                ]
            )
        return result

    checked.__name__ = getattr(rule, "__name__", type(rule).__name__)
    return checked
