# SPDX-License-Identifier: Apache-2.0
"""Slow tests try a fixed part of their cases, unless STAKEMINE_ALL_CASES is 1. few_cases.hpp does the same in C++."""

import functools
import os
import sys


def few_or_all(few, every):
    return every if os.environ.get("STAKEMINE_ALL_CASES") == "1" else few


def some_of(cases, step):
    """Returns every step-th case, or all of them."""
    return list(cases)[:: few_or_all(step, 1)]


def slow(test):
    """Marks a test method that is skipped unless all cases are tried, or the command line names it."""

    @functools.wraps(test)
    def run_or_skip(self):
        if few_or_all(not any(test.__name__ in argument for argument in sys.argv), False):
            print(f"slow test skipped - {test.__qualname__}", flush=True)  # tools/helpers/test_summary reads this line.
            self.skipTest("slow")
        test(self)

    return run_or_skip
