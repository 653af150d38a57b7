#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs tools/lint in a tiny project that has the real settings."""

import contextlib
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tools"))

from linters import clang_tidy  # noqa: E402

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow  # noqa: E402

SETTINGS = [
    "tools/lint",
    "tools/bootstrap",
    "tools/helpers/conda_environment",
    "tools/helpers/requirements",
    ".clang-format",
    ".clang-tidy",
    "pyproject.toml",
    "python/stakemine/_core.pyi",
]
OLDER = {
    "src/a/old.cpp": "int  BadName();\n",
    "src/a/old.hpp": "#pragma once\nint  BadName();\n",
    "src/a/only_gcc.hpp": "#pragma once\n#ifdef __clang__\nint broken = unknown;\n#endif\n",
    "src/report/page/old.js": "var kShared = 1;\n",
    "python/stakemine/__init__.py": "import os\ndef untyped(x): return x\n",
}
REDUNDANT_INITIALISER = "struct A {\n  A();\n};\nstruct B {\n  B(int x) : a{}, b{x} {}\n  A a;\n  int b;\n};\n"
PROJECT = "cmake_minimum_required(VERSION 3.25)\nproject(tiny CXX)\nadd_library(a src/a/old.cpp)\n"


def function_with_branches(count):
    """Its cognitive complexity is `count`."""
    branches = "".join(f"  if (x == {number}) return {2 * number};\n" for number in range(count))
    return f"int branches_{count}(int x) {{\n{branches}  return x;\n}}\n"


def pages(**scripts):
    return {"src/report/page/pages.json": json.dumps({page: {"script": names} for page, names in scripts.items()})}


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools/linters", self.root / "tools/linters")
        for name in SETTINGS:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.root / name)
        self.write(pages(run=["old.js"]))
        self.write({**OLDER, ".ci/older_files": "\n".join(OLDER), "CMakeLists.txt": PROJECT})

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def lint(self, files, status):
        self.write(files)
        command = ["tools/lint", "src", "python", *files]
        done = subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    @slow
    def test_accepts_clean_files_that_use_older_ones(self):
        same_name = '#include "old.hpp"\n\nconst int kTwice = 2 * BadName();\n'
        files = {
            "src/a/one.cpp": same_name,
            "src/a/two.cpp": same_name,
            "src/a/branches.cpp": function_with_branches(25),
            "tests/branches_test.cpp": function_with_branches(26),
            "src/a/three.cpp": '#include "only_gcc.hpp"\n',
            "src/report/page/new.js": "function shared() { return [kShared, document]; }\n",
            **pages(run=["old.js", "new.js"]),
            "python/stakemine/new.py": "from . import _core, untyped\n\nvalue: int = untyped(_core.version)\n",
            "tools/new": '#!/bin/sh\necho "$1"\n',
        }
        self.assertIn("clang cannot compile an older file", self.lint(files, 0))

    def test_finds_a_fault_in_each_language(self):
        faults = {
            "src/a/format.cpp": ("int  one();\n", r"format.cpp:1:.*clang-format"),
            "src/a/name.hpp": ("#pragma once\nint WrongName();\n", r"name.hpp:2:.*identifier-naming"),
            "src/a/using.cpp": ("namespace a {\nint b();\n}\nusing a::b;\n", r"using.cpp:4:.*unused-using"),
            "src/a/branches.cpp": (function_with_branches(26), r"branches.cpp:1:.*cognitive complexity of 26"),
            "src/a/member.cpp": (REDUNDANT_INITIALISER, r"member.cpp:5:.*redundant-member-init"),
            "src/a/throws.cpp": ("int main() {\n  throw 1;\n}\n", r"throws.cpp:1:.*exception-escape"),
            "src/a/program.cpp": ("int main() {}\nint WrongName();\n", r"program.cpp:2:.*identifier-naming"),
            "src/report/page/new.js": ("function f() { return kShared == 1; }\n", r"eqeqeq"),
            "src/report/page/long.js": (f"// {'long ' * 24}\n", r"max-len"),
            "tests/new_test.py": ("import os\n", r"F401"),
            "tools/typed": ("#!/usr/bin/env python3\ndef f(x):\n    return x\n", r"typed:2:.*no-untyped-def"),
            "tools/new": ("#!/bin/sh\necho $1\n", r"SC2086"),
        }
        output = self.lint({name: text for name, (text, _) in faults.items()}, 1)
        for _, remark in faults.values():
            self.assertRegex(output, remark)
        self.assertNotIn("checked twice", output)
        self.assertIn("failed: shellcheck, ruff, mypy, ESLint, clang-format, clang-tidy", output)

    def test_finds_names_that_a_page_lacks_or_declares_twice(self):
        files = {
            "src/report/page/uses.js": "// A comment.\nfunction twice() { return 2 * kShared; }\n",
            "src/report/page/again.js": "function twice() {}\n",
            "src/report/page/constant.js": "const kShared = 2;\n",
            "src/report/page/forgotten.js": "\n",
            **pages(run=["old.js", "uses.js"], hub=["uses.js", "again.js"], scale=["old.js", "constant.js"]),
        }
        output = self.lint(files, 1)
        self.assertIn("""uses.js:2: in the page "hub": 'kShared' is not defined""", output)
        self.assertIn("""again.js:1: in the page "hub": 'twice' is already defined""", output)
        self.assertRegex(output, 'constant.js:1: in the page "scale": .*kShared.* already been declared')
        self.assertIn("forgotten.js: pages.json lists it for no page", output)
        self.assertNotIn('"run"', output)
        self.assertIn("failed: names in pages", output)

    @slow
    def test_the_real_pages_declare_each_name_once(self):
        done = subprocess.run(["tools/lint", "src/report/page/pages.json"], cwd=ROOT, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_new_file_changes_only_the_unit_of_its_folder(self):
        folders = ("src/core", "src/protocol", "src/report", "src/new", "tests/core", "tools")
        files = [Path(f"{folder}/{number}.cpp") for folder in folders for number in range(70)]
        added = [Path("src/core/new.cpp"), Path("include/stakemine/core/new.hpp")]
        self.write(dict.fromkeys(files + added, ""))
        with contextlib.chdir(self.root):
            before, after = clang_tidy.make_units(files), clang_tidy.make_units(files + added)
        self.assertEqual(sum(unit not in before for unit in after), 1)
        self.assertCountEqual([file for unit in after for file in unit], files + added)

    @slow
    def test_checks_again_after_a_header_has_changed(self):
        source = {"src/a/new.cpp": '#include "old.hpp"\n\nconst int kTwice = 2 * BadName();\n'}
        self.lint(source, 0)
        self.assertRegex(self.lint({"src/a/old.hpp": ""}, 1), r"new.cpp:3:.*undeclared identifier")


if __name__ == "__main__":
    has_programs = all(map(shutil.which, ("clang-format-16", clang_tidy.TIDY, "shellcheck", "node")))
    if not has_programs or subprocess.run([ROOT / "tools/bootstrap", "--lint", "--check"]).returncode != 0:
        print("skipped: needs the linters, which `tools/bootstrap --lint` installs")
        sys.exit(77)
    unittest.main()
