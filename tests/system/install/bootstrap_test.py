# SPDX-License-Identifier: Apache-2.0
"""Runs tools/bootstrap as on a new machine. Its PATH has only stand-ins for the installers, so nothing is installed."""

import sys
from pathlib import Path
import re
import unittest

from new_machine import ROOT, STAND_INS, NewMachine

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

# These names stand for the groups of packages. An option must install its own, and none of the others.
SUITE = {"g++", "libgtest-dev", "pybind11-dev", "web", "hub"}
EXPECTED = {
    "": SUITE,
    "--compile": {"g++"},
    "--page": {"web"},
    "--python": {"pybind11-dev"},
    "--lint": {"shellcheck", "eslint", "numpy", "libsimgrid-dev"},
    "--package": SUITE | {"dpkg-dev", "file"},
    "--bench": SUITE | {"libcaf-dev"},
    "--tsan": SUITE | {"dpkg-dev"},
    "--numpy2": SUITE | {"numpy"},
    "--torch": SUITE | {"numpy", "pytorch-cpu"},
    "--reference": SUITE | {"libsimgrid-dev"},
    "--site": {"mkdocs", "mkdocstrings", "doxygen"},
}


def installed(machine):
    return machine.installed() & set().union(*EXPECTED.values())


class Bootstrap(unittest.TestCase):
    def expect(self, status, machine, options):
        done = machine.bootstrap(options)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    @slow
    def test_each_option_installs_its_packages_once(self):
        for option, expected in EXPECTED.items():
            with self.subTest(option):
                machine = NewMachine(self)
                self.assertIn("missing", self.expect(1, machine, f"--check {option}"))
                self.assertEqual(installed(machine), set())
                self.expect(0, machine, option)
                self.assertEqual(installed(machine), expected)
                for installer in ("apt-get", "npm", "micromamba"):
                    machine.stand_in(installer, "exit 1")
                self.assertEqual(self.expect(0, machine, option), "")
                self.assertEqual(self.expect(0, machine, f"--check {option}"), "")

    def test_the_usage_has_the_options_that_are_tested(self):
        machine = NewMachine(self)
        usage = self.expect(0, machine, "--help")
        self.assertEqual(set(re.findall(r"--[\w-]+", usage)), {*EXPECTED, "--check", "--best-effort"} - {""})
        self.assertEqual(self.expect(2, machine, "--unknown"), usage)

    def test_ci_installs_all_its_tools(self):
        machine = NewMachine(self)
        options = ("--tsan", "--lint", "--torch", "--reference", "--site")
        for given in re.findall(r"\./tools/bootstrap((?: --\w+)+)", (ROOT / ".ci/run").read_text()):
            self.expect(0, machine, given.strip())
        self.assertEqual(installed(machine), set().union(*map(EXPECTED.get, options)))

    def test_without_micromamba_the_rest_is_installed(self):
        machine = NewMachine(self)
        (machine.home / "bin/micromamba").unlink()
        self.assertIn("micromamba is not installed", self.expect(0, machine, "--torch"))
        self.assertEqual(installed(machine), SUITE)

    def test_a_failed_installation_is_shown_and_tried_again(self):
        machine = NewMachine(self)
        self.expect(0, machine, "--numpy2")
        machine.stand_in("micromamba", "echo the disk is full; exit 1")
        self.assertIn("the disk is full", self.expect(1, machine, "--torch"))
        machine.stand_in("micromamba", STAND_INS["micromamba"])
        self.expect(0, machine, "--torch")
        self.assertEqual(installed(machine), EXPECTED["--torch"])

    def test_a_version_that_is_too_old_is_named_before_anything_is_installed(self):
        machine = NewMachine(self)
        machine.remove("micromamba")
        machine.offer({"g++": "4:11.2.0-1ubuntu1", "cmake": "3.22.1-1ubuntu1", "libfmt-dev": "8.1.1+ds1-2"})
        machine.offer({"nlohmann-json3-dev": "3.10.5-2", "python3": "3.10.6-1~22.04"})
        message = self.expect(1, machine, "--best-effort")
        for name in ("g++ 11.2.0", "CMake 3.22.1", "fmt 8.1.1", "nlohmann/json 3.10.5", "Python 3.10.6"):
            self.assertIn(f"{name} is too old", message)
        self.assertIn("Install micromamba or Miniforge", message)
        self.assertNotIn("apt-get", message)
        self.assertEqual(machine.installed(), set())

    def test_a_program_of_another_source_replaces_the_package(self):
        machine = NewMachine(self)
        machine.offer({"cmake": "3.22.1-1ubuntu1"})
        machine.stand_in("cmake", "echo cmake version 3.30.1")
        self.expect(0, machine, "--compile")
        self.assertIn("ninja-build", machine.installed())
        self.assertNotIn("cmake", machine.installed())

    def test_an_old_library_is_accepted_if_cmake_is_told_of_another_place(self):
        machine = NewMachine(self)
        machine.offer({"libfmt-dev": "8.1.1+ds1-2"})
        self.assertIn("fmt 8.1.1 is too old; stakemine needs 9 or later", self.expect(1, machine, "--compile"))
        machine.variables["CMAKE_ARGS"] = "-Dfmt_DIR=/opt/fmt"
        self.expect(0, machine, "--compile")

    def test_a_package_that_the_system_does_not_offer_is_never_asked_for(self):
        machine = NewMachine(self)
        machine.offer({"chromium": None, "chromium-sandbox": None})
        self.assertIn("offers no package of these names: chromium", self.expect(1, machine, ""))
        self.assertNotRegex(self.expect(0, machine, "--best-effort"), "apt-get install.*chromium")
        self.assertEqual(installed(machine), SUITE)

    def test_the_newest_clang_tidy_that_is_offered_is_installed(self):
        versions = ["clang-tidy-22", "clang-tidy-19", "clang-tidy-16"]
        for number, expected in enumerate(versions):
            machine = NewMachine(self)
            machine.offer(dict.fromkeys(versions[:number]))
            self.expect(0, machine, "--lint")
            self.assertEqual(machine.installed() & set(versions), {expected})

    def test_conda_provides_the_formatter_where_apt_does_not(self):
        machine = NewMachine(self)
        machine.offer({"clang-format-16": None})
        self.expect(0, machine, "--lint")
        self.assertEqual((machine.home / "cache/stakemine/clang-format/packages").read_text(), "clang-format-16\n")

    def test_an_older_clang_tidy_suffices_until_a_newer_one_can_be_installed(self):
        machine = NewMachine(self)
        machine.offer({"clang-tidy-22": None, "clang-tidy-19": None})
        self.expect(0, machine, "--lint")
        machine.stand_in("clang-tidy-16", "")
        machine.offer({"clang-tidy-22": "22.1"})
        machine.stand_in("apt-get", "exit 100")
        self.expect(0, machine, "--lint --check")
        self.expect(0, machine, "--lint")
        machine.stand_in("apt-get", STAND_INS["apt-get"])
        self.expect(0, machine, "--lint")
        self.assertIn("clang-tidy-22", machine.installed())

    def test_without_apt_the_tools_of_the_site_are_named(self):
        machine = NewMachine(self)
        machine.remove("apt-get")
        for tool in ("mkdocs", "doxygen"):
            self.assertIn(f"{tool} is missing", self.expect(1, machine, "--site"))
            machine.stand_in(tool, "")
        self.expect(0, machine, "--site")

    def test_without_a_network_only_the_best_effort_goes_on(self):
        machine = NewMachine(self)
        self.expect(0, machine, "--compile")
        machine.stand_in("python3", "echo Python 3.11.2")
        for installer in ("apt-get", "npm"):
            machine.stand_in(installer, "echo no network; exit 1")
        self.expect(1, machine, "")
        self.assertIn("the npm packages of tests/system/hub are not installed", self.expect(0, machine, "--best-effort"))


if __name__ == "__main__":
    unittest.main()
