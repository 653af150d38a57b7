# SPDX-License-Identifier: Apache-2.0
"""Runs the README's two commands on an imitated machine that has a history, and other work to do."""

import os
import unittest

from new_machine import STAND_INS, NewMachine, write_script

RUN = ("tools/run", "quickstart")
TEST = ("tools/test",)
# apt 2.6 begins this line in one way for its lists, and in another for dpkg.
LOCKED = """[[ $1 == update ]] && printf 'E: ' || printf 'Waiting for cache lock: '
            echo 'Could not get lock /var/lib/lock. It is held by process 7 (unattended-upgr)'; exit 100"""


class UsedMachine(unittest.TestCase):
    def setUp(self):
        self.machine = NewMachine(self)
        self.home = self.machine.home

    def expect(self, status, command, **variables):
        self.machine.variables |= variables
        done = self.machine.run(*command)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def before_apt(self, commands):
        self.machine.stand_in("apt-get", f"{commands}\n{STAND_INS['apt-get']}")

    def assert_uses_apt(self):
        self.assertIn("libtbb-dev", self.machine.installed())
        self.assertEqual(list(self.home.glob("cache/stakemine/environment-*")), [])

    def test_a_dead_source_is_named_and_the_others_are_used(self):
        self.before_apt('[[ $1 != update ]] || { echo "E: file:/gone has no Release file"; exit 100; }')
        self.assertIn("file:/gone", self.expect(0, RUN))
        self.assert_uses_apt()

    def test_the_printed_line_works_with_a_dead_source(self):
        self.before_apt("[[ $1 != update ]] || exit 100")
        (line,) = (line for line in self.expect(1, RUN, STAKEMINE_NO_INSTALL="1").splitlines() if "apt-get" in line)
        self.expect(0, ("bash", "-c", line))
        self.assert_uses_apt()

    def test_the_printed_line_waits_for_the_lock_of_the_downloads(self):
        self.machine.stand_in("sleep", 'touch "$HOME/slept"')
        self.before_apt(f'[[ $1 != install || -f $HOME/slept ]] || {{ {LOCKED}; }}')
        (line,) = (line for line in self.expect(1, RUN, STAKEMINE_NO_INSTALL="1").splitlines() if "apt-get" in line)
        self.assertIn("unattended-upgr", self.expect(0, ("bash", "-c", line)))
        self.assert_uses_apt()

    def test_a_checkout_that_cannot_be_written_gets_one_line(self):
        (self.machine.source / "build/release.lock").mkdir(parents=True)  # Not even root can write to this.
        for command in (RUN, TEST):
            self.assertRegex(self.expect(2, command), r"\A\w+: .*/build cannot be written.*copy the checkout.*\n\Z")

    def test_it_waits_for_each_lock_of_apt(self):
        for step in ("update", "install"):
            with self.subTest(step):
                self.setUp()
                self.machine.stand_in("sleep", 'printf z >>"$HOME/slept"')
                self.before_apt(f'[[ $1 != {step} || $(cat "$HOME/slept") == zzz ]] || {{ {LOCKED}; }}')
                self.assertEqual(self.expect(0, RUN).count("unattended-upgr"), 1)
                self.assertEqual((self.home / "slept").read_text(), "zzz")
                self.assert_uses_apt()

    def test_a_lock_that_stays_does_not_bind_the_build_to_conda(self):
        self.machine.stand_in("sleep", "")
        self.before_apt(LOCKED)
        self.assertIn("repeat your command later", self.expect(1, RUN))
        self.before_apt("")
        self.expect(0, RUN)
        self.assert_uses_apt()

    def test_the_advice_for_an_old_system_names_only_programs_that_exist(self):
        self.machine.offer({"g++": "4:11.2.0", "cmake": "3.22.1"})
        self.machine.remove("micromamba")
        message = self.expect(1, RUN)
        self.assertIn("Install micromamba or Miniforge", message)
        self.assertNotIn("env create", message)
        self.machine.stand_in("micromamba", STAND_INS["micromamba"])
        line = f"micromamba env create --file {self.machine.source}/environment.yml && micromamba activate stakemine"
        self.assertIn(line, self.expect(1, ("tools/bootstrap",)))
        self.expect(0, RUN)

    def test_an_old_python_gives_way_to_that_of_the_system(self):
        write_script(self.home / "old/python3", "echo Python 3.10.12")
        self.machine.stand_in("ctest", "python3 --version >&2")
        for _ in ("apt installs it", "it is installed"):
            self.assertIn("Python 3.11.2", self.expect(0, TEST, PATH=f"{self.home}/old:{self.home}/bin"))
            self.assert_uses_apt()

    def test_the_compiler_is_found_among_the_words_of_cxx(self):
        self.machine.remove("micromamba")
        self.machine.stand_in("ccache", "echo ccache version 4.7.5")
        spaced = self.home / "my tools/g++"
        for version, status in (("11.4.0", 1), ("13.2.0", 0)):
            for file in (self.home / "bin/g++", spaced):
                write_script(file, f"echo g++ {version}")
            for words in ("ccache g++", "ccache g++ -m64", spaced):
                self.assertEqual("g++ 11.4.0 is too old" in self.expect(status, RUN, CXX=words), status == 1)

    def test_the_cache_may_have_a_space_in_its_path(self):
        self.assertNotIn("apt-get", self.expect(0, RUN, USER_ID="1000", XDG_CACHE_HOME=self.home / "my cache"))

    def test_cdpath_has_no_effect(self):
        (self.home / "tools").mkdir()
        for command in (RUN, TEST, ("tools/bootstrap",)):
            self.expect(0, command, CDPATH=f"{self.home}:.")

    def test_a_checkout_that_was_moved_is_configured_again(self):
        self.expect(0, RUN)
        (self.home / "link").symlink_to("source")
        for before, is_moved in (("link", False), ("old name", True)):
            self.machine.calls()
            cache = self.machine.source / "build/release/CMakeCache.txt"
            cache.write_text(f"CMAKE_HOME_DIRECTORY:INTERNAL={self.home / before}\n")
            self.assertEqual("built again" in self.expect(0, RUN), is_moved)
            self.assertEqual("<--fresh>" in self.machine.calls()[0], is_moved)

    def test_a_second_build_waits_for_the_first(self):
        # The first build starts the second command, and goes on when that has printed something.
        (self.home / "while_building").write_text("""rm "$HOME/while_building"
            tools/run quickstart >"$HOME/second" 2>&1 8>&- &
            until [[ -s $HOME/second ]]; do sleep 0.02; done
            echo "first ends" >>"$HOME/calls" """)
        self.expect(0, ("bash", "-c", "tools/run quickstart 7>&1"))  # The second keeps this pipe open until it ends.
        self.assertRegex((self.home / "second").read_text(), "(?s)^run: waiting for another build.*run quickstart")
        self.assertEqual([call.split()[0] for call in self.machine.calls()], ["cmake", "ninja", "first", "ninja"])

    def test_a_simulation_does_not_hold_the_lock_of_the_build(self):
        write_script(self.home / "packages/stakemine/stakemine", "flock --nonblock build/release.lock env")
        self.expect(0, RUN)

    def test_a_terminal_gets_the_progress_and_the_remedy_for_memory(self):
        killed = "echo '[3/40] unit'; echo 'c++: fatal error: Killed signal terminated program cc1plus'; exit 1"
        (self.home / "while_building").write_text(killed)
        screen, terminal = os.openpty()
        with open(screen, "rb", buffering=0) as shown, open(terminal, "w") as file:
            self.assertEqual(self.machine.run(*RUN, stderr=file).returncode, 1)
            print("END", file=file, flush=True)
            text = b"".join(iter(shown.readline, b"END\r\n")).decode()
        self.assertRegex(text, "(?s)\rrun: building: 3 of 40 steps.*CMAKE_BUILD_PARALLEL_LEVEL=1")


if __name__ == "__main__":
    unittest.main()
