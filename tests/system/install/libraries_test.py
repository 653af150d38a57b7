# SPDX-License-Identifier: Apache-2.0
"""Lets CMake choose and check the libraries while an imitated environment of conda is active."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from new_machine import ROOT

PROJECT = f"""cmake_minimum_required(VERSION 3.25)
project(libraries CXX)
list(APPEND CMAKE_MODULE_PATH "{ROOT}/tools/cmake")
add_library(stakemine_options INTERFACE)
set(CMAKE_CROSSCOMPILING ${{IS_CROSS}})
include(${{PART}})
message(STATUS "prefixes <${{CMAKE_PREFIX_PATH}}>, CLI11 <${{CLI11_DIR}}>")
"""
PACKAGE = """add_library(CLI11::CLI11 INTERFACE IMPORTED)
set_target_properties(CLI11::CLI11 PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "${CMAKE_CURRENT_LIST_DIR}/../../include")
"""
FILES = {
    "CMakeLists.txt": PROJECT,
    "base/bin/conda": "",
    "base/conda-meta/history": "",
    "base/share/CLI11/CLI11Config.cmake": PACKAGE,
    "base/share/CLI11/CLI11ConfigVersion.cmake": "set(PACKAGE_VERSION 2.9)\nset(PACKAGE_VERSION_COMPATIBLE ON)",
    "base/include/CLI/CLI.hpp": "",
}


class Libraries(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """The tests share a build folder, so that CMake examines the compiler only once."""
        cls.folder = Path(tempfile.mkdtemp()).resolve()
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.base = cls.folder / "base"
        for name, text in FILES.items():
            (cls.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (cls.folder / name).write_text(text)

    def setUp(self):
        self.write_iconv("#define iconv_open other_iconv_open\nvoid* iconv_open(const char*, const char*);")

    def write_iconv(self, text):
        """Like GNU libiconv's, this header hides the system's, and needs a library of its own."""
        (self.base / "include/iconv.h").write_text(text)

    def configure(self, *options, status=0, part="StakemineLibraries"):
        forgotten = ["-UCLI11_DIR", "-UIS_CROSS", "-USTAKEMINE_CHECKED_*", "-UCMAKE_PREFIX_PATH", "-UCMAKE_FIND_ROOT_*"]
        words = ["cmake", "-S", ".", "-B", "build", "-G", "Ninja", *forgotten, f"-DPART={part}", *options]
        variables = os.environ | {"PATH": f"{self.base}/bin/:{os.environ['PATH']}"}
        done = subprocess.run(words, cwd=self.folder, env=variables, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def test_an_active_environment_is_ignored(self):
        self.assertNotIn(str(self.base), self.configure())

    def test_an_environment_is_used_if_only_it_has_a_library(self):
        no_headers = [f"-DCMAKE_FIND_ROOT_PATH={self.folder}/none", "-DCMAKE_FIND_ROOT_PATH_MODE_INCLUDE=ONLY"]
        self.assertIn(f"{self.base}>, CLI11", self.configure(*no_headers, part="StakemineConda"))

    def test_libraries_that_cannot_be_linked_are_refused_with_a_remedy(self):
        message = self.configure(f"-DCMAKE_PREFIX_PATH={self.base}/", status=1)
        base = re.escape(str(self.base))
        self.assertRegex(message, f"cannot be linked.*other_iconv_open.*{base}.*conda deactivate.*delete")

    def test_the_program_must_run_unless_it_is_for_another_machine(self):
        self.write_iconv('#include <cstdlib>\n#define iconv_open(to, from) std::cerr << "no such version", std::exit(3)')
        chosen = f"-DCMAKE_PREFIX_PATH={self.base}"
        self.assertIn("does not run (status 3): no such version", self.configure(chosen, status=1))
        self.configure(chosen, "-DIS_CROSS=ON")


if __name__ == "__main__":
    unittest.main()
