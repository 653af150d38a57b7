# SPDX-License-Identifier: Apache-2.0
"""Slow tests try a fixed part of their cases, unless STAKEMINE_ALL_CASES is 1. few_cases.hpp does the same in C++."""

import os


def few_or_all(few, every):
    return every if os.environ.get("STAKEMINE_ALL_CASES") == "1" else few


def some_of(cases, step):
    """Returns every step-th case, or all of them."""
    return list(cases)[:: few_or_all(step, 1)]


def some_tests(step):
    """Returns a `load_tests` for unittest, which runs every step-th test of each class. Named tests always run."""

    def load_tests(loader, classes, _):
        return loader.suiteClass(test for tests in classes for test in some_of(tests, step))

    return load_tests
