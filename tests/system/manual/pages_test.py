#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks the links and anchors of all Markdown pages, and the form of the READMEs."""

import re
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from tutorials_test import tutorials

ROOT = Path(__file__).resolve().parents[3]
FOLDERS = ("configs", "docs", "include", "python", "src", "tests", "tools")


def pages() -> list[Path]:
    nested = (page for folder in FOLDERS for page in (ROOT / folder).rglob("*.md"))
    return sorted([*ROOT.glob("*.md"), *(page for page in nested if "node_modules" not in page.parts)])


def prose(page: Path) -> str:
    return re.sub(r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE)


def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub gives to the headings."""
    found: set[str] = set()
    for heading in re.findall(r"^#+ (.*)", prose(page), flags=re.MULTILINE):
        anchor = name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{name}-{repeats}"
        found.add(anchor)
    return found


def links(page: Path) -> list[tuple[Path, str]]:
    """Returns the file and the anchor of each link or picture, except for those to other sites."""
    targets = re.findall(r'(?:\]\(|<img src=")([^\s)"]+)', re.sub(r"`[^`\n]*`", "", prose(page)))
    parts = (target.partition("#") for target in targets if "://" not in target)
    return [((page.parent / file).resolve() if file else page, anchor) for file, _, anchor in parts]


def broken_links(page: Path) -> list[str]:
    return [
        f"{file.name}#{anchor}"
        for file, anchor in sorted(set(links(page)))
        if not file.exists() or (anchor and anchor not in anchors(file))
    ]


class Links(unittest.TestCase):
    def test_every_link_has_its_file_and_anchor(self) -> None:
        for page in pages():
            with self.subTest(page=str(page)):
                self.assertEqual(broken_links(page), [])

    def test_a_missing_file_or_anchor_is_found(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder) / "a.md"
            page.write_text(
                "# A `b`, c\n# A b c\n[1](#a-b-c) [2](a.md#a-b-c-1) [3](#d) [4](b.md) `[5](c.md)`\n```sh\n# d\n```\n"
            )
            self.assertCountEqual(broken_links(page), ["a.md#d", "b.md#"])

    def test_every_page_of_the_manual_is_reached_from_the_readme(self) -> None:
        reached = [ROOT / "README.md"]
        for page in reached:
            reached += {file for file, _ in links(page) if file.suffix == ".md" and file.exists()} - set(reached)
        self.assertEqual(set((ROOT / "docs").rglob("*.md")) - set(reached), set())

    def test_the_manual_links_only_to_installed_files(self) -> None:
        for page in [*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md")]:
            for file, _ in links(page):
                top = file.relative_to(ROOT).parts[0]
                self.assertTrue(top in ("configs", "docs") or top.endswith(".md"), f"{page} links to {file}")


class Tutorials(unittest.TestCase):
    def test_the_readme_lists_each_tutorial_once(self) -> None:
        self.assertCountEqual(tutorials(), [ROOT / "README.md", *(ROOT / "docs/tutorials").glob("*.md")])

    def test_no_two_commands_write_the_same_result(self) -> None:
        """This also covers the commands that tutorials_test.py does not run, because they need a compiler."""
        text = "".join(page.read_text(encoding="utf-8") for page in tutorials())
        commands = "".join(re.findall(r"```sh\n(.*?)```", text, re.DOTALL))
        results = Counter(re.findall(r"--out (\S+)", commands))
        self.assertTrue(results)
        self.assertEqual([name for name, count in results.items() if count > 1], [])


class Readmes(unittest.TestCase):
    def test_the_printed_examples_of_the_readme_fit_80_columns(self) -> None:
        blocks = re.findall(r"```text\n(.*?)```", (ROOT / "README.md").read_text(encoding="utf-8"), re.DOTALL)
        self.assertTrue(blocks)
        self.assertEqual([line for block in blocks for line in block.splitlines() if len(line) > 80], [])

    def test_a_module_only_points_to_the_manual(self) -> None:
        for page in (ROOT / "include").rglob("*.md"):
            with self.subTest(page=str(page)):
                _title, *paragraphs = page.read_text(encoding="utf-8").strip().split("\n\n")
                self.assertEqual(len(paragraphs), 1, "explain the topic in docs, and link to that page")
                self.assertNotEqual(links(page), [])


if __name__ == "__main__":
    unittest.main()
