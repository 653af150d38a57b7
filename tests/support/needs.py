# SPDX-License-Identifier: Apache-2.0
"""Skips a test that lacks its tool, and says so in a line that tools/helpers/test_summary reads."""

import functools
import importlib.util
import inspect


def skip_without(test, tool):
    """Ends a running test. unittest itself shows no reason unless it runs with -v."""
    print(f"\ntest skipped - {'.'.join(test.id().split('.')[-2:])} - needs {tool}", flush=True)
    test.skipTest(f"needs {tool}")


def needs(tool, is_present):
    """Marks a test method, or each test of a class."""

    def mark(test):
        if is_present:
            return test
        if inspect.isclass(test):
            for name in (name for name in dir(test) if name.startswith("test")):
                setattr(test, name, mark(getattr(test, name)))
            return test
        return functools.wraps(test)(lambda self: skip_without(self, tool))

    return mark


def needs_module(name):
    return needs(f"the Python module {name}", importlib.util.find_spec(name))
