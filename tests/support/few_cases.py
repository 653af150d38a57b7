# SPDX-License-Identifier: Apache-2.0
"""Slow tests try a fixed part of their cases, unless STAKEMINE_ALL_CASES is 1. few_cases.hpp does the same in C++."""

import os


def few_or_all(few, every):
    return every if os.environ.get("STAKEMINE_ALL_CASES") == "1" else few


def some_of(cases, step):
    """Returns every step-th case, or all of them."""
    return list(cases)[:: few_or_all(step, 1)]
