#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that the manual's tables of rules are current, and that tools/rule_tables notices if they are not."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
TOOL = "tools/rule_tables"
SCHEMA = "tools/stakemine.schema.json"


class RuleTables(unittest.TestCase):
    def setUp(self) -> None:
        self.copy = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.copy)
        shutil.copytree(ROOT / "docs", self.copy / "docs")
        (self.copy / "tools").mkdir()
        for file in (TOOL, SCHEMA):
            shutil.copy(ROOT / file, self.copy / file)

    def replace(self, file: str, old: str, new: str) -> None:
        path = self.copy / file
        path.write_text(path.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")

    def error(self, *options: str) -> str:
        done = subprocess.run([sys.executable, self.copy / TOOL, *options], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode != 0, bool(done.stderr))
        return done.stderr

    def test_all_tables_are_current(self) -> None:
        self.assertEqual(self.error("--check"), "")

    def test_a_renamed_member_makes_its_table_stale_until_it_is_rewritten(self) -> None:
        self.replace(SCHEMA, '"webster"', '"sainte_lague"')
        self.assertIn('"apportionment" is stale', self.error("--check"))
        self.assertEqual(self.error(), "")
        self.assertEqual(self.error("--check"), "")
        self.assertIn("| `sainte_lague` |", (self.copy / "docs/stake/allocation.md").read_text(encoding="utf-8"))

    def test_a_description_must_fill_every_column(self) -> None:
        self.replace(SCHEMA, "Weakness: ", "")
        self.assertIn("`stake` must have the form", self.error())

    def test_a_new_value_needs_a_description(self) -> None:
        self.replace(SCHEMA, '"yuma2", ', '"yuma1", "yuma2", ')
        self.assertIn("`yuma1` must have the form", self.error())

    def test_a_page_must_keep_its_table(self) -> None:
        self.replace("docs/trust/attacks.md", "<!-- step -->", "")
        self.assertIn("has no lines <!-- step -->", self.error("--check"))


if __name__ == "__main__":
    unittest.main()
