# SPDX-License-Identifier: Apache-2.0
"""The archive and the wheel must start on Red Hat 9 and on a bare system. Usage: older_systems_test.py BUILD"""

import ctypes
import platform
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv.pop(1)).resolve()
sys.path.insert(0, str(ROOT / "tools/python"))

import cmake_build  # noqa: E402

# The versions of Red Hat 9's C and C++ libraries, and the libraries that every bare system has.
NEWEST = {"GLIBC": (2, 34), "GLIBCXX": (3, 4, 29), "CXXABI": (1, 3, 13)}
EVERYWHERE = re.compile(r"(ld-linux.*|lib(c|m|z|gcc_s|stdc\+\+))\.so\.\d+")


def objdump(option, file):
    return subprocess.run(["objdump", option, file], check=True, capture_output=True, text=True).stdout


def too_new(file):
    used = re.findall(r"\*UND\*.*\b(GLIBC|GLIBCXX|CXXABI)_([\d.]+)\)? +(\S+)", objdump("-T", file))
    return [symbol for library, version, symbol in used if tuple(map(int, version.split("."))) > NEWEST[library]]


def not_provided(file, shipped):
    needed = re.findall(r"NEEDED +(\S+)", objdump("-p", file))
    return [name for name in needed if not EVERYWHERE.fullmatch(name) and name not in {path.name for path in shipped}]


class OlderSystems(unittest.TestCase):
    def setUp(self):
        self.shipped = cmake_build.libraries_to_ship(BUILD)
        self.program = BUILD / cmake_build.PROGRAM
        self.files = [self.program, *(BUILD / "python/stakemine").glob("_core*.so"), *self.shipped]

    def test_no_symbol_needs_a_newer_system(self):
        for file in self.files:
            with self.subTest(file=file.name):
                self.assertEqual(too_new(file), [])

    def test_the_shipped_expat_parses(self):
        files = [file for file in self.shipped if "expat" in file.name]
        if not files:
            self.skipTest("built without Expat")
        expat = ctypes.CDLL(str(files[0]))
        expat.XML_ParserCreate.restype = ctypes.c_void_p
        for text, status in [(b'<row n="1"/>', 1), (b"<row></cell>", 0)]:
            parser = ctypes.c_void_p(expat.XML_ParserCreate(None))
            self.assertEqual(expat.XML_Parse(parser, text, len(text), True), status)
            expat.XML_ParserFree(parser)

    def test_each_library_is_shipped_or_on_every_system(self):
        for file in self.files:
            with self.subTest(file=file.name):
                self.assertEqual(not_provided(file, self.shipped), [])

    def test_a_library_that_is_not_shipped_is_found(self):
        without_tbb = [path for path in self.shipped if "tbb" not in path.name]
        self.assertRegex(" ".join(not_provided(self.program, without_tbb)), r"^libtbb\.so\.\d+$")

    def test_a_newer_symbol_is_found(self):
        source = "unsigned arc4random(void); int main(void) { return arc4random() == 0; }"
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run(["cc", "-x", "c", "-", "-o", f"{folder}/planted"], input=source, text=True, check=True)
            self.assertEqual(too_new(f"{folder}/planted"), ["arc4random"])


if __name__ == "__main__":
    if platform.libc_ver()[1] != "2.36" or Path(sys.prefix, "conda-meta").exists():
        print("skipped: only for the compiler of Debian 12, which builds the packages")
        sys.exit(77)
    unittest.main()
