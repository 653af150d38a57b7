# SPDX-License-Identifier: Apache-2.0
"""The manual builds as a site with search and an API reference, and a broken link stops that."""

import sys
import html
import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

ROOT = Path(__file__).resolve().parents[3]
README = "# A\n\n## Tutorials\n\n[B](docs/b.md)\n\n## The manual\n"
LICENCE = "// SPDX-License-Identifier: Apache-2.0\n"
SMALL_SOURCE = {
    "README.md": README,
    "configs/a.json": "{}",
    "docs/b.md": "# B\n",
    "docs/code/cpp.md": "# C++\n\nInclude `core/named.hpp`.\n",
    "docs/tutorials/custom-workloads.md": "# Custom workloads\n",
    "docs/code/python.md": "# Python\n\n## Rules\n\nProse.\n\n| gets |\n| --- |\n| [wool](cpp.md), [milk](#rules) |\n",
    "tools/site_parts/python.txt": "# Python\n\n@tables docs/code/python.md Rules\n",
    "include/stakemine/core/named.hpp": LICENCE
    + '/// What the file is for.\n#pragma once\n#include "stakemine/core/direct.hpp"\n'
    + "namespace stakemine {\n/// Counts the sheep.\nstruct Named {};\nnamespace detail { struct Hidden {}; }\n}\n",
    "include/stakemine/core/direct.hpp": LICENCE + '#include "stakemine/core/indirect.hpp"\nstruct Direct {};\n',
    "include/stakemine/core/indirect.hpp": LICENCE + "struct Indirect {};\n",
    "python/stakemine/__init__.py": 'from . import _core\nfrom ._a import count, other\n__all__ = ["count"]\n',
    "python/stakemine/_a.py": 'def count(herd: str, *, by: int = 1) -> int:\n    """Counts.\n\n'
    '    herd  the animals\n          of one field\n    by    the step\n    """\ndef other(): ...\n',
}


def text_of(page):
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", page.read_text(encoding="utf-8"))).split())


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
        for page in ("api/python.html", "api/cpp/index.html"):
            self.assertTrue(f'href="{page}"' in menu)
        self.assertIn("api/python.html#stakemine.sweep", indexed)
        self.assertIn("A run with its directory.", text_of(site / "api/cpp/classstakemine_1_1report_1_1RunJob.html"))
        self.assertIn("stakemine.run( config: Config, *, seed: int | None = None,", text_of(site / "api/python.html"))
        for attribute in ("visible_mean", "last_time_s"):
            self.assertIn(attribute, text_of(site / "api/python.html"))
        start = (site / "api/cpp/index.html").read_text(encoding="utf-8")
        self.assertIn(">stakemine::stake::AllocationPolicy</a>", start)
        self.assertEqual(re.findall(r"stakemine::[\w:]+", re.sub(r"<a .*?</a>", "", start)), [], "names without a link")
        for page in (ROOT / "docs").rglob("*.md"):
            name = str(page.relative_to(ROOT).with_suffix(".html"))
            with self.subTest(name):
                self.assertTrue(f'href="{name}"' in menu, "link to it in the README's table of the manual")
                self.assertTrue(name in indexed)
                text = re.sub(r"(?s)<pre>.*?</pre>", "", (site / name).read_text(encoding="utf-8"))
                self.assertFalse("| --- |" in text, "a table needs an empty line before it")

    def small_source(self):
        source = self.folder / "source"
        for name, text in SMALL_SOURCE.items():
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            (source / name).write_text(text)
        return source

    def test_the_reference_has_the_public_names_and_no_others(self):
        self.build(self.small_source(), 0)
        api = self.folder / "site/api"
        classes = text_of(api / "cpp/annotated.html")
        self.assertEqual(set(re.findall("Named|Direct|Indirect|Hidden", classes)), {"Named", "Direct"})
        self.assertIn("Counts the sheep", classes)
        self.assertIn("named.hpp What the file is for", text_of(api / "cpp/files.html"))
        functions = text_of(api / "python.html")
        self.assertIn("stakemine.count(herd: str, *, by: int = 1) -> int Counts.", functions)
        self.assertIn("<td><code>by</code></td><td>the step</td>", (api / "python.html").read_text(encoding="utf-8"))
        self.assertIn("herd the animals of one field by", functions)
        self.assertNotIn("stakemine.other", functions)
        self.assertIn("gets wool , milk Other names", functions)

    def test_a_table_that_has_left_the_manual_is_named(self):
        source = self.small_source()
        (source / "docs/code/python.md").write_text("# Python\n")
        self.assertIn('docs/code/python.md has no table under "Rules"', self.build(source, 1))

    @slow
    def test_a_broken_link_is_named(self):
        source = self.small_source()
        (source / "docs/b.md").write_text("# B\n\n[page](gone.md)\n")
        self.assertIn("gone.md", self.build(source, 1))
        (source / "docs/b.md").write_text('# B\n\n[here](#b) [not](#c) <img src="d.svg"> ![](https://e.invalid/f.png)\n')
        named = re.findall(r"^site: docs/b.html: (\S+)", self.build(source, 1), re.MULTILINE)
        self.assertEqual(named, ["#c", "d.svg", "https://e.invalid/f.png"])


if __name__ == "__main__":
    unittest.main()
