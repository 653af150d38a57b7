# SPDX-License-Identifier: Apache-2.0
"""Runs the README's two commands as a user who is not root, on an imitated bare system."""

import sys
from pathlib import Path
import os
import shutil
import unittest

from new_machine import STAND_INS, NewMachine, write_script

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

RUN = ("tools/run", "quickstart")
TEST = ("tools/test",)
SUDO = """[[ $RIGHTS != none ]] || { [[ $1 == -n ]] || touch "$HOME/asked"; echo you may not run sudo >&2; exit 1; }
          if [[ $1 == -n ]]; then
            shift
            [[ $RIGHTS == free || -f $HOME/asked ]] || { echo sudo: a password is required >&2; exit 1; }
          else
            echo Password: >&2
            touch "$HOME/asked"
          fi
          [[ $1 == -v ]] || USER_ID=0 "$@" """


class Users(unittest.TestCase):
    def setUp(self):
        self.machine = NewMachine(self)
        self.machine.variables |= {"USER_ID": "1000", "RIGHTS": "none"}
        self.machine.stand_in("sudo", SUDO)

    def expect(self, status, command, **variables):
        self.machine.variables |= variables
        done = self.machine.run(*command)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def run_on_terminal(self, rights):
        self.machine.variables["RIGHTS"] = rights
        screen, terminal = os.openpty()
        with open(screen, "rb", buffering=0) as shown, open(terminal) as file:
            self.assertEqual(self.machine.run(*RUN, stdin=file, stderr=file).returncode, 0)
            return shown.read(4096).decode()

    def was_asked(self):
        return (self.machine.home / "asked").exists()

    def environments(self):
        return [file.parent for file in self.machine.home.glob("cache/stakemine/environment-*/installed")]

    def test_sudo_installs_what_was_announced(self):
        for command, package in ((RUN, "libtbb-dev"), (TEST, "libgtest-dev")):
            self.assertRegex(self.expect(0, command, RIGHTS="free"), f"installing .*{package}.*with sudo")
            self.assertIn(package, self.machine.installed())
        self.assertIn("chromium-sandbox", self.machine.installed())
        self.assertEqual((self.environments(), self.was_asked()), ([], False))

    def test_a_password_is_asked_for_only_on_a_terminal(self):
        self.machine.remove("micromamba")
        self.assertRegex(self.expect(1, RUN, RIGHTS="password"), "(?s)sudo apt-get install.*Install micromamba")
        self.assertFalse(self.was_asked())
        self.assertRegex(self.run_on_terminal("password"), r"\Abootstrap: installing .*libtbb-dev.*\nPassword:")
        self.assertIn("libtbb-dev", self.machine.installed())

    def test_a_user_without_rights_is_not_asked(self):
        self.run_on_terminal("none")
        self.assertEqual((len(self.environments()), self.was_asked()), (1, False))

    def test_a_package_that_is_not_offered_needs_no_sudo(self):
        self.machine.offer({"chromium": None, "chromium-sandbox": None})
        self.expect(0, TEST, RIGHTS="free")
        self.assertNotIn("sudo", self.expect(0, TEST))

    @slow
    def test_each_kind_of_conda_makes_the_environment_once(self):
        for program in ("bin/micromamba", "bin/mamba", "bin/conda", "elsewhere/conda"):
            with self.subTest(program):
                self.setUp()
                home = self.machine.home
                self.machine.remove("micromamba", "sudo")
                write_script(home / program, STAND_INS["micromamba"])
                (home / "while_configuring").write_text('echo "$CXX" >"$HOME/compiler"')
                self.assertNotIn("apt-get", self.expect(0, RUN, CONDA_EXE=home / "elsewhere/conda"))
                (environment,) = self.environments()
                self.assertEqual((home / "compiler").read_text(), f"{environment}/bin/c++\n")
                self.assertRegex((environment / "packages").read_text(), r"\Agxx=\d+( [\w>=.-]+)+\n\Z")
                (home / program).unlink()
                self.assertNotIn("bootstrap", self.expect(0, RUN))
                shutil.rmtree(self.machine.source / "build")
                self.expect(0, TEST)

    def test_old_tools_are_replaced_also_with_sudo(self):
        self.machine.offer({"g++": "4:11.2.0-1ubuntu1"})
        self.assertIn("g++ 11.2.0 is too old", self.expect(0, RUN, RIGHTS="free"))
        self.assertEqual((len(self.environments()), self.machine.installed()), (1, {"web"}))

    def test_conda_is_used_only_if_cmake_misses_a_library(self):
        for complaint in ("echo '  TBB 2021 or later is missing'; exit 1", "echo they need GoogleTest; exit"):
            self.setUp()
            self.machine.add_build_tools()
            self.expect(0, RUN)
            self.assertEqual(self.environments(), [])
            (self.machine.home / "while_configuring").write_text(f"[[ -n $CXX ]] || {{ {complaint}; }}")
            self.expect(0, TEST)
            self.assertEqual(self.machine.calls()[-3], "cmake <--fresh> <--preset> <release>")
            self.assertEqual(len(self.environments()), 1)

    def test_an_environment_that_is_partial_or_deleted_or_outdated_is_made_again(self):
        self.machine.stand_in("micromamba", 'mkdir -p "$4/bin"; echo the disk is full; exit 1')
        self.assertIn("the disk is full", self.expect(1, RUN))
        self.machine.stand_in("micromamba", STAND_INS["micromamba"])
        self.expect(0, RUN)
        shutil.rmtree(self.machine.home / "cache")
        self.expect(0, RUN)
        with open(self.machine.source / "environment.yml", "a") as file:
            file.write("  - scipy\n")
        self.expect(0, RUN)
        self.assertIn("<--fresh>", self.machine.calls()[-2])
        self.assertEqual(len(self.environments()), 2)

    def test_one_variable_turns_all_installing_off(self):
        self.machine.variables |= {"RIGHTS": "free", "STAKEMINE_NO_INSTALL": "1"}
        for user in ("0", "1000"):
            self.assertIn("apt-get install", self.expect(1, RUN, USER_ID=user))
        self.machine.add_build_tools()
        for command in (RUN, TEST):
            self.assertIn("npm ci", self.expect(0, command))
        self.expect(1, ("tools/bootstrap", "--lint"))
        self.assertEqual((self.environments(), self.machine.installed()), ([], set()))


if __name__ == "__main__":
    unittest.main()
