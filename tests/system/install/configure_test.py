# SPDX-License-Identifier: Apache-2.0
"""Configures the project with plain CMake, as on machines that lack something. None of its sources is compiled."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from new_machine import ROOT, write_script

CMAKE = shutil.which("cmake")
CHART_FILES = re.search(r"chart_files (.*)\)", (ROOT / "tools/cmake/ChartFiles.cmake").read_text())[1].split()


class Configure(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)

    def cmake(self, *words, status=0, **variables):
        variables = os.environ | {"STAKEMINE_NODE_MODULES": ""} | variables
        done = subprocess.run([CMAKE, *words], cwd=self.folder, env=variables, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def configure(self, *options, **more):
        usual = ["-G", "Ninja", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-DSTAKEMINE_MPI=OFF"]
        return self.cmake("-S", ROOT, "-B", "build", *usual, *options, **more)

    def units(self):
        """The sources of each unit that joins several."""
        files = (self.folder / "build").rglob("unity_*.cxx")
        return {file: [Path(name) for name in re.findall(r'#include "(.*)"', file.read_text())] for file in files}

    def test_a_user_gets_small_units_without_werror_and_without_tests(self):
        no_room = {"CMAKE_BUILD_PARALLEL_LEVEL": "100000"}  # No machine has 3 GB for each of these compilers.
        self.assertIn("The tests are left out", self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON", **no_room))
        commands = json.loads((self.folder / "build/compile_commands.json").read_text())
        self.assertLess(len(commands), 100)
        self.assertEqual([entry["file"] for entry in commands if "-Werror" in entry["command"]], [])
        self.assertFalse((self.folder / "build/tests").exists())
        units = self.units()
        for unit, sources in units.items():
            self.assertLess(sum(source.stat().st_size for source in sources), 420_000, unit)
        compiled = [Path(entry["file"]) for entry in commands] + sum(units.values(), [])
        for module in ("report", "protocol", "experiment"):
            folder = ROOT / "src" / module
            self.assertCountEqual([file for file in compiled if folder in file.parents], folder.rglob("*.cpp"))

    def test_all_compilers_share_a_pool_beside_those_of_the_user(self):
        self.configure("-DBUILD_TESTING=OFF", "-DCMAKE_JOB_POOLS=mine=1")
        rules = (self.folder / "build/CMakeFiles/rules.ninja").read_text()
        self.assertCountEqual(re.findall(r"pool (\w+)\n +depth = [1-9]", rules), ["mine", "stakemine_compilers"])
        steps = (self.folder / "build/build.ninja").read_text().split("\nbuild ")
        self.assertEqual({"pool = stakemine_compilers" in step for step in steps if ": CXX_COMPILER" in step}, {True})

    def test_a_parent_project_can_declare_its_pools_later(self):
        for name, declaration in (
            ("property", "set_property(GLOBAL PROPERTY JOB_POOLS mine=2)"),
            ("variable", "set(CMAKE_JOB_POOLS mine=2)"),
        ):
            with self.subTest(name):
                lines = [
                    "cmake_minimum_required(VERSION 3.25)",
                    "project(parent CXX)",
                    f'add_subdirectory("{ROOT}" stakemine)',
                    declaration,
                    "add_executable(mine main.cpp)",
                    "set_property(TARGET mine PROPERTY JOB_POOL_LINK mine)",
                ]
                (self.folder / "CMakeLists.txt").write_text("\n".join(lines))
                (self.folder / "main.cpp").write_text("int main() {}")
                self.cmake("-S", ".", "-B", "build", "-G", "Ninja", "-DSTAKEMINE_MPI=OFF")
                self.cmake("--build", "build", "--target", "mine")
                rules = (self.folder / "build/CMakeFiles/rules.ninja").read_text()
                self.assertCountEqual(re.findall(r"pool (\w+)\n +depth = [1-9]", rules), ["mine", "stakemine_compilers"])

    def test_large_units_have_a_limit_too(self):
        self.configure("-DBUILD_TESTING=OFF", "-DSTAKEMINE_LARGE_UNITS=ON")
        largest = max(sum(source.stat().st_size for source in sources) for sources in self.units().values())
        self.assertIn(largest, range(420_000, 900_000))

    def test_a_library_that_is_too_old_is_not_asked_from_apt_again(self):
        package = self.folder / "prefix/lib/cmake/fmt"
        package.mkdir(parents=True)
        (package / "fmt-config.cmake").touch()
        (package / "fmt-config-version.cmake").write_text("set(PACKAGE_VERSION 8.1.1)")
        only_this = [f"-DCMAKE_FIND_ROOT_PATH={self.folder}/prefix", "-DCMAKE_FIND_ROOT_PATH_MODE_PACKAGE=ONLY"]
        message = self.configure(*only_this, "-DCMAKE_PREFIX_PATH=/", f"-Dfmt_ROOT={package}", status=1)
        self.assertIn("fmt 8.1.1 is too old; stakemine needs 9 or later", message)
        self.assertIn(f"conda env create --file {ROOT}/environment.yml", message)
        self.assertNotIn("apt-get", message)

    def test_a_copy_of_the_charts_is_checked_and_used(self):
        copy = self.folder / "copy"
        message = self.configure("-DBUILD_TESTING=OFF", status=1, STAKEMINE_NODE_MODULES=str(copy))
        self.assertIn(f"STAKEMINE_NODE_MODULES: {copy}/{CHART_FILES[0]} is missing", message)
        for name in CHART_FILES:
            write_script(copy / name, "")
        self.configure()
        embedded = (self.folder / "build/src/report/generated/page_files.inc").read_text()
        self.assertIn(f"{copy}/{CHART_FILES[0]}", embedded)
        self.assertNotIn("FetchCharts", (self.folder / "build/build.ninja").read_text())

    def test_the_build_goes_on_without_npm_or_a_network(self):
        web = self.folder / "web"
        fetch = [f"-DSOURCE={ROOT}/tools/web", f"-DTARGET={web}", "-P", ROOT / "tools/cmake/FetchCharts.cmake"]
        self.assertRegex(self.cmake(*fetch, PATH="/none"), "npm is missing.*tools/bootstrap --page.*NODE_MODULES")
        self.assertEqual([(web / "node_modules" / name).read_text() for name in CHART_FILES], [""] * len(CHART_FILES))
        path = f"{self.folder}/bin:{os.environ['PATH']}"
        write_script(self.folder / "bin/npm", "exit 1")
        self.cmake(*fetch, PATH=path)
        self.assertIn("npm could not fetch", (web / "no_charts").read_text())
        failed = (web / "outcome.inc").read_text()
        write_script(self.folder / "bin/npm", "")
        self.cmake(*fetch, PATH=path)
        self.assertFalse((web / "no_charts").exists())
        self.assertNotEqual((web / "outcome.inc").read_text(), failed)


if __name__ == "__main__":
    unittest.main()
