# SPDX-License-Identifier: Apache-2.0
"""Holds the rules that `add_member` has added."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ._rule import Rule

added_rules: dict[tuple[str, str], Rule] = {}  # by family and name


def added_code() -> dict[str, Any]:
    """All added members, by names such as "reward capped"."""
    return {f"{family} {name}": rule.code for (family, name), rule in added_rules.items()}
