# SPDX-License-Identifier: Apache-2.0
"""Fails if a documented name has disappeared. The argument is the program.

documented_names.txt lists these names. `names_test.py PROGRAM --update` adds the new keys, flags, results and names of
Python. Delete a name only with a step in docs/reference/upgrading.md.
"""

import pathlib
import re
import sys
import tempfile
import unittest

import names

PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
LIST = pathlib.Path(__file__).resolve().with_name("documented_names.txt")
SOURCE = LIST.parents[3]
OFFERED = {
    "key": lambda: names.config_keys(PROGRAM),
    "command": lambda: names.commands(PROGRAM),
    "result": lambda: names.results(PROGRAM),
    "python": lambda: names.python_names(SOURCE),
}


def listed(kind):
    return set(re.findall(f"^{kind} (.*)", LIST.read_text(), re.MULTILINE))


def update():
    lines = LIST.read_text().splitlines()
    comments = [line for line in lines if line.startswith("#")]
    new = {f"{kind} {name}" for kind, offered in OFFERED.items() for name in offered()}
    LIST.write_text("\n".join([*comments, *sorted(new.union(lines).difference(comments))]) + "\n")


def unreached_headers(include, promised):
    """The installed headers that none of the promised ones needs."""
    reached, waiting = set(), list(promised)
    while waiting:
        header = waiting.pop()
        if header not in reached:
            reached.add(header)
            waiting += re.findall(r'^#include ["<]stakemine/(.*)[">]', (include / header).read_text(), re.MULTILINE)
    return {file.relative_to(include).as_posix() for file in include.rglob("*.hpp")} - reached


class Names(unittest.TestCase):
    maxDiff = None

    def check(self, kind, offered):
        self.assertTrue(listed(kind), f"the list has no {kind}")
        self.assertEqual(sorted(listed(kind) - offered), [], "these names have disappeared")

    def test_keys_commands_results_and_python(self):
        for kind, offered in OFFERED.items():
            with self.subTest(kind):
                self.check(kind, offered())

    def test_routes(self):
        unknown = {"GET /other", "GET /api/other", "POST /api/other"}
        answered = names.answered_routes(PROGRAM, unknown | listed("route"))
        self.assertEqual(answered & unknown, set())
        self.check("route", answered)

    def test_the_manual_lists_the_promised_headers(self):
        section = (SOURCE / "docs/code/cpp.md").read_text().partition("\n## Headers\n")[2].partition("\n## ")[0]
        self.assertEqual(set(re.findall(r"`(?:stakemine/)?([\w/]+\.hpp)`", section)), listed("header"))

    def test_only_what_the_promised_headers_need_is_installed(self):
        unneeded = unreached_headers(SOURCE / "include/stakemine", listed("header"))
        self.assertEqual(sorted(unneeded), [], "move them to src")

    def test_an_unreached_header_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            for name, text in (("a", '#include "stakemine/b.hpp"'), ("b", ""), ("c", "")):
                pathlib.Path(folder, f"{name}.hpp").write_text(text)
            self.assertEqual(unreached_headers(pathlib.Path(folder), ["a.hpp"]), {"c.hpp"})


if __name__ == "__main__":
    if "--update" in sys.argv:
        update()
    else:
        unittest.main()
