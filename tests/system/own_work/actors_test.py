# SPDX-License-Identifier: Apache-2.0
"""Checks the page about a user's own actors against its example. Usage: actors_test.py EXAMPLE COMPILER"""

import re
import subprocess
import sys
import unittest
from pathlib import Path

EXAMPLE, COMPILER = sys.argv.pop(1), sys.argv.pop(1)
ROOT = Path(__file__).resolve().parents[3]
PAGE = (ROOT / "docs/code/actors.md").read_text(encoding="utf-8")
BLOCKS = dict(reversed(re.findall(r"```(\w+)\n(.*?)```", PAGE, re.DOTALL)))  # the first of each language


def without_real_times(text: str) -> str:
    return re.sub(r"(real threads: .*? lost).*", r"\1", text)


class Actors(unittest.TestCase):
    def test_the_page_shows_the_example(self) -> None:
        self.assertEqual(BLOCKS["cpp"], (ROOT / "docs/examples/failure_detector.cpp").read_text().partition("\n")[2])

    def test_the_example_prints_what_the_page_shows(self) -> None:
        printed = subprocess.run([EXAMPLE], capture_output=True, text=True, check=True).stdout
        self.assertEqual(without_real_times(printed), without_real_times(BLOCKS["output"]))
        virtual, _, found, repeated, corrected = printed.splitlines()
        self.assertRegex(virtual, rf"of {99 * 20 + 5} heartbeats lost, node 42 suspected at 44\d ms$")
        self.assertIn("too early", found)
        self.assertEqual(repeated, found)
        self.assertEqual(corrected, "no schedule fails")

    def test_a_body_that_does_not_fit_gets_the_remedy(self) -> None:
        code = """#include "stakemine/engine/message.hpp"
            auto fits = stakemine::engine::Body::of(std::array<char, 24>{});
            auto large = stakemine::engine::Body::of(std::array<char, 25>{});"""
        command = [COMPILER, "-std=c++20", "-fsyntax-only", f"-I{ROOT}/include", "-xc++", "-"]
        errors = subprocess.run(command, input=code, capture_output=True, text=True, check=False).stderr
        self.assertEqual(errors.count("error:"), 1, errors)
        self.assertRegex(errors, "error:.*at most 24 bytes.*send its index")


if __name__ == "__main__":
    unittest.main()
