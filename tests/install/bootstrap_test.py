# SPDX-License-Identifier: Apache-2.0
"""Runs tools/bootstrap as on a new machine. Its PATH has only stand-ins for the installers, so nothing is installed."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
REAL_COMMANDS = ("bash", "cat", "cmp", "cp", "dirname", "mkdir", "mktemp", "rm", "tail", "touch")
STAND_INS = {
    "apt-get": '[[ $1 == update ]] || printf "installed %s\\n" "${@:4}" >>"$HOME/debian"',
    "dpkg-query": 'cat "$HOME/debian"',
    "node": "",
    "npm": """[[ $* != *--prefix* ]] || cd "${@: -1}"
              [[ -f package-lock.json ]] && mkdir -p node_modules && touch node_modules/.package-lock.json""",
    # Like the real one, `install` fails if `create` has not made the environment.
    "micromamba": '''[[ $1 != create ]] || mkdir -p "$4"
                     echo "${@:8}" >>"$4/packages"''',
}
NPM_FOLDERS = {"web": "source/tools/web", "hub": "source/tests/hub", "eslint": "cache/stakemine/eslint"}
# These names stand for the groups of packages. An option must install its own, and none of the others.
SUITE = {"g++", "libgtest-dev", "pybind11-dev", "web", "hub"}
EXPECTED = {
    "": SUITE,
    "--compile": {"g++"},
    "--page": {"web"},
    "--python": {"pybind11-dev"},
    "--lint": {"shellcheck", "eslint", "numpy"},
    "--package": SUITE | {"dpkg-dev", "file"},
    "--bench": SUITE | {"libcaf-dev"},
    "--tsan": SUITE | {"dpkg-dev"},
    "--numpy2": SUITE | {"numpy"},
    "--torch": SUITE | {"numpy", "pytorch-cpu"},
    "--reference": SUITE | {"libsimgrid-dev"},
}


class NewMachine:
    def __init__(self, test):
        self.home = Path(tempfile.mkdtemp())
        test.addCleanup(shutil.rmtree, self.home)
        for folder in ("tools/web", "tools/linters", "tests/hub"):
            (self.home / "source" / folder).mkdir(parents=True)
            for name in ("package.json", "package-lock.json"):
                shutil.copy(ROOT / folder / name, self.home / "source" / folder)
        self.script = shutil.copy(ROOT / "tools/bootstrap", self.home / "source/tools")
        for folder in ("bin", "cache"):
            (self.home / folder).mkdir()
        for name in REAL_COMMANDS:
            (self.home / "bin" / name).symlink_to(shutil.which(name))
        for name, body in STAND_INS.items():
            self.stand_in(name, body)

    def stand_in(self, name, body):
        file = self.home / "bin" / name
        file.write_text(f"#!/usr/bin/env bash\n{body}\n")
        file.chmod(0o755)

    def run(self, *command):
        variables = {"HOME": self.home, "PATH": f"{self.home}/bin", "XDG_CACHE_HOME": self.home / "cache"}
        variables["TMPDIR"] = self.home
        return subprocess.run(command, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def bootstrap(self, options):
        """Without root, the script only prints a command. This runs that command and tries again, as a user would."""
        done = self.run(self.script, *options.split())
        if os.geteuid() != 0 and "--check" not in options and (advice := re.search("apt-get install.*", done.stderr)):
            self.run(*advice[0].split())
            return self.run(self.script, *options.split())
        return done

    def installed(self):
        names = {name for name, folder in NPM_FOLDERS.items() if (self.home / folder / "node_modules").exists()}
        for file in (self.home / "debian", self.home / "cache/stakemine/python/packages"):
            if file.exists():
                names.update(re.split(r"[\s=]", file.read_text()))
        return names & set().union(*EXPECTED.values())


class Bootstrap(unittest.TestCase):
    def expect(self, status, machine, options):
        done = machine.bootstrap(options)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def test_each_option_installs_its_packages_once(self):
        for option, expected in EXPECTED.items():
            with self.subTest(option):
                machine = NewMachine(self)
                self.assertIn("missing", self.expect(1, machine, f"--check {option}"))
                self.assertEqual(machine.installed(), set())
                self.expect(0, machine, option)
                self.assertEqual(machine.installed(), expected)
                for installer in ("apt-get", "npm", "micromamba"):
                    machine.stand_in(installer, "exit 1")
                self.assertEqual(self.expect(0, machine, option), "")
                self.assertEqual(self.expect(0, machine, f"--check {option}"), "")

    def test_the_usage_has_the_options_that_are_tested(self):
        machine = NewMachine(self)
        usage = self.expect(0, machine, "--help")
        self.assertEqual(set(re.findall(r"--\w+", usage)), {*EXPECTED, "--check"} - {""})
        self.assertEqual(self.expect(2, machine, "--unknown"), usage)

    def test_the_first_step_of_ci_works(self):
        machine = NewMachine(self)
        self.expect(0, machine, re.search(r"^\./tools/bootstrap (.*)", (ROOT / ".ci/run").read_text(), re.MULTILINE)[1])
        self.assertEqual(machine.installed(), EXPECTED["--tsan"] | EXPECTED["--torch"] | EXPECTED["--reference"])

    def test_without_micromamba_the_rest_is_installed(self):
        machine = NewMachine(self)
        (machine.home / "bin/micromamba").unlink()
        self.assertIn("micromamba is not installed", self.expect(0, machine, "--torch"))
        self.assertEqual(machine.installed(), SUITE)

    def test_a_failed_installation_is_shown_and_tried_again(self):
        machine = NewMachine(self)
        self.expect(0, machine, "--numpy2")
        machine.stand_in("micromamba", "echo the disk is full; exit 1")
        self.assertIn("the disk is full", self.expect(1, machine, "--torch"))
        machine.stand_in("micromamba", STAND_INS["micromamba"])
        self.expect(0, machine, "--torch")
        self.assertEqual(machine.installed(), EXPECTED["--torch"])


if __name__ == "__main__":
    unittest.main()
