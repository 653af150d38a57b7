# SPDX-License-Identifier: Apache-2.0
"""Fails if a C++ name of a release has disappeared, an enumerator has moved, or a header is installed without need.

CXX is the compiler.
"""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import cpp_names
import names

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]


def compile_errors(source, wanted, headers, numbers=None):
    command = [os.environ.get("CXX", "c++"), *cpp_names.include_options(source), "-w", "-fno-access-control"]
    text = cpp_names.source_using(wanted, headers) + cpp_names.assertions_of(numbers or {})
    done = subprocess.run([*command, "-fsyntax-only", "-xc++", "-"], input=text, capture_output=True, text=True)
    return "" if done.returncode == 0 else done.stderr or "the compiler failed"


def promised():
    """The names of all releases. Those that 0.2.0 removed are promised only if a later release had them again."""
    first, *later = (release / "names/cpp.txt" for release in names.releases())
    lost = cpp_names.read_lists([HERE / "lost_cpp_names.txt"])
    wanted = cpp_names.read_lists(later)
    for name, members in cpp_names.read_lists([first]).items():
        if lost.get(name) != set():
            wanted.setdefault(name, set()).update(members - lost.get(name, set()))
    return wanted


def unreached_headers(source, released=()):
    """The headers that neither stakemine.hpp nor one of the released headers needs."""
    reached, waiting = set(), ["stakemine/stakemine.hpp", *released]
    while waiting:
        header = waiting.pop()
        if header not in reached:
            reached.add(header)
            file = next(file for root in ("include", "include/compat") if (file := source / root / header).exists())
            waiting += re.findall(r'^#include ["<](stakemine/.*)[">]', file.read_text(), re.MULTILINE)
    return names.headers(source) - reached


class CppNames(unittest.TestCase):
    maxDiff = None

    def tiny_library(self, **headers):
        source = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (source / "include/stakemine").mkdir(parents=True)
        for name, text in headers.items():
            (source / f"include/stakemine/{name}.hpp").write_text(text)
        return source

    def test_released_names_exist_and_enumerators_keep_their_numbers(self):
        wanted = promised()
        self.assertIn("stakemine::learning::count_holders", wanted)
        self.assertIn("test_accuracy", wanted["stakemine::protocol::RoundRecord"])
        numbers = cpp_names.read_lists(HERE.glob("*/names/enumerators.txt"))
        self.assertLessEqual({"bucketing=13", "outage=32"}, numbers["stakemine::Purpose"])
        errors = compile_errors(SOURCE, wanted, names.headers(SOURCE), numbers)
        self.assertFalse(errors, "keep each released name, as a deprecated alias if need be:\n" + errors[:5000])

    def test_removed_names_are_found(self):
        header = "namespace stakemine { void kept(); struct A final { int x; }; enum class E { e }; }"
        source = self.tiny_library(a=header)
        kept = {"stakemine::kept": set(), "stakemine::A": {"x"}, "stakemine::E": {"e"}}
        removed = {"stakemine::no_function": set(), "stakemine::A": {"no_member"}, "stakemine::E": {"no_value"}}
        errors = compile_errors(source, {**kept, **removed}, ["stakemine/a.hpp"])
        self.assertEqual(set(re.findall(r"error: .*\b(no_\w+|kept)", errors)), {"no_function", "no_member", "no_value"})

    def test_a_moved_enumerator_is_found(self):
        source = self.tiny_library(a="enum class E { kept, inserted, moved, fixed = 7, appended };")
        errors = compile_errors(source, {}, ["stakemine/a.hpp"], {"E": {"kept=0", "moved=1", "fixed=7"}})
        self.assertEqual(re.findall(r"error: .*E::(\w+ was \d)", errors), ["moved was 1"])

    def test_new_headers_are_reached_from_the_entrance(self):
        exceptions = set((HERE / "0.4.0/names/headers.txt").read_text().split())  # The rule is younger than these.
        unneeded = sorted(unreached_headers(SOURCE, exceptions))
        self.assertEqual(unneeded, [], "move them to src, or include them in stakemine.hpp if users need them")

    def test_an_unreached_header_is_found(self):
        source = self.tiny_library(stakemine='#include "stakemine/a.hpp"', a='#include "stakemine/b.hpp"', b="", c="")
        self.assertEqual(unreached_headers(source), {"stakemine/c.hpp"})


if __name__ == "__main__":
    unittest.main(argv=["cpp_names_test"])
