# SPDX-License-Identifier: Apache-2.0
"""The manual builds as a site with search, and a broken link stops that."""

import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
README = "# A\n\n## Tutorials\n\n[B](docs/b.md)\n\n## The manual\n"


class Site(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def build(self, source, status):
        command = [ROOT / "tools/site", "--source", source, "--build", self.folder]
        done = subprocess.run(command, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def test_each_page_is_in_the_menu_and_can_be_found(self):
        self.build(ROOT, 0)
        site = self.folder / "site"
        menu = (site / "index.html").read_text(encoding="utf-8").partition('role="main"')[0]
        indexed = {entry["location"] for entry in json.loads((site / "search/search_index.json").read_bytes())["docs"]}
        for page in (ROOT / "docs").rglob("*.md"):
            name = str(page.relative_to(ROOT).with_suffix(".html"))
            with self.subTest(name):
                self.assertTrue(f'href="{name}"' in menu, "link to it in the README's table of the manual")
                self.assertTrue(name in indexed)
                text = re.sub(r"(?s)<pre>.*?</pre>", "", (site / name).read_text(encoding="utf-8"))
                self.assertFalse("| --- |" in text, "a table needs an empty line before it")

    def test_a_broken_link_is_named(self):
        source = self.folder / "source"
        for name in ("docs", "configs"):
            (source / name).mkdir(parents=True)
        (source / "README.md").write_text(README)
        (source / "docs/b.md").write_text("# B\n\n[page](gone.md)\n")
        self.assertIn("gone.md", self.build(source, 1))
        (source / "docs/b.md").write_text('# B\n\n[here](#b) [not](#c) <img src="d.svg"> ![](https://e.invalid/f.png)\n')
        named = re.findall(r"^site: docs/b.html: (\S+)", self.build(source, 1), re.MULTILINE)
        self.assertEqual(named, ["#c", "d.svg", "https://e.invalid/f.png"])


if __name__ == "__main__":
    unittest.main()
