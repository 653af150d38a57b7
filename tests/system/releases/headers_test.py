# SPDX-License-Identifier: Apache-2.0
"""Fails if a header is installed without need."""

import pathlib
import re
import tempfile
import unittest

import names

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]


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


class Headers(unittest.TestCase):
    maxDiff = None

    def tiny_library(self, **headers):
        source = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (source / "include/stakemine").mkdir(parents=True)
        for name, text in headers.items():
            (source / f"include/stakemine/{name}.hpp").write_text(text)
        return source

    def test_new_headers_are_reached_from_the_entrance(self):
        exceptions = set((HERE / "0.4.0/names/headers.txt").read_text().split())  # The rule is younger than these.
        unneeded = sorted(unreached_headers(SOURCE, exceptions))
        self.assertEqual(unneeded, [], "move them to src, or include them in stakemine.hpp if users need them")

    def test_an_unreached_header_is_found(self):
        source = self.tiny_library(stakemine='#include "stakemine/a.hpp"', a='#include "stakemine/b.hpp"', b="", c="")
        self.assertEqual(unreached_headers(source), {"stakemine/c.hpp"})


if __name__ == "__main__":
    unittest.main(argv=["headers_test"])
