# SPDX-License-Identifier: Apache-2.0
"""Runs the README's two commands on imitated systems. Nothing is installed or compiled."""

import re
import unittest

from new_machine import NewMachine

RUN = ("tools/run", "quickstart")
TEST = ("tools/test",)
CONDA_LINE = "Install micromamba or Miniforge .*, then repeat your command"


class Scripts(unittest.TestCase):
    def setUp(self):
        """The machine has the tools, and no package manager."""
        self.machine = NewMachine(self)
        self.machine.add_build_tools()
        self.machine.remove("dpkg-query", "apt-get", "apt-cache", "micromamba")

    def expect(self, status, command, **variables):
        self.machine.variables |= variables
        done = self.machine.run(*command)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def while_building(self, commands):
        (self.machine.home / "while_building").write_text(commands)

    def test_both_commands_work_without_dpkg(self):
        self.assertEqual(self.expect(0, RUN).stdout, "stakemine run quickstart\n")
        self.assertEqual(self.machine.calls()[0], "cmake <--fresh> <--preset> <release> <-DBUILD_TESTING=OFF>")
        self.expect(0, (*TEST, "-R", "Stake"))
        self.assertRegex("\n".join(self.machine.calls()), r"^cmake <--preset> <release>\nninja -j 1 all\nctest .* -R Stake$")
        self.assertEqual(self.machine.installed(), {"web", "hub"})

    def test_the_progress_counts_up_once(self):
        self.expect(0, RUN)
        self.assertEqual(self.machine.calls()[1:], ["ninja -j 1 stakemine"])

    def test_the_program_says_which_words_are_commands(self):
        for word, called in (("show", "show"), ("run", "run"), ("sho", "run sho"), ("s.ow", "run s.ow")):
            self.assertEqual(self.expect(0, ("tools/run", word, "x")).stdout, f"stakemine {called} x\n")

    def test_a_compiler_of_conda_needs_no_debian_packages(self):
        self.machine = NewMachine(self)
        self.machine.add_build_tools()
        (self.machine.home / "conda-meta").mkdir()
        for command in (RUN, TEST):
            self.assertNotIn("apt-get", self.expect(0, command).stderr)
        self.assertEqual(self.machine.installed(), {"web", "hub"})

    def test_debian_packages_that_cannot_be_installed_stop_neither(self):
        self.machine = NewMachine(self)
        self.machine.add_build_tools()
        self.machine.stand_in("apt-get", "exit 100")
        self.expect(0, RUN)
        self.assertRegex(self.expect(0, TEST).stderr, "apt-get install .*chromium")
        self.assertIn("ctest", self.machine.calls()[-1])

    def test_macos_is_refused_at_once(self):
        self.machine.stand_in("uname", "echo Darwin")
        for command in (RUN, TEST):
            self.assertRegex(self.expect(1, command).stderr, r"\Astakemine needs Linux.* macOS.*Containerfile.*\n\Z")
        self.assertEqual((self.machine.calls(), self.machine.installed()), ([], set()))

    def test_a_tool_that_is_too_old_is_named(self):
        for name, printed, sentence in (
            ("cmake", "cmake version 3.22.1", "CMake 3.22.1 is too old; stakemine needs 3.25 or later"),
            ("cmake", "cmake version 3.9.6", "CMake 3.9.6 is too old"),
            ("ninja", "1.8.2", "Ninja 1.8.2 is too old"),
            ("c++", "c++ (GCC) 8.5.0 20210514 (Red Hat 8.5.0-22)", "g++ 8.5.0 is too old; stakemine needs 12"),
            ("c++", "Debian clang version 14.0.6", "clang++ 14.0.6 is too old; stakemine needs 16"),
        ):
            self.machine.add_build_tools()
            self.machine.stand_in(name, f"echo '{printed}'")
            for command in (RUN, TEST):
                with self.subTest(printed=printed, command=command):
                    message = self.expect(1, command).stderr
                    self.assertIn(sentence, message)
                    self.assertRegex(message, CONDA_LINE)
        self.assertEqual((self.machine.calls(), self.machine.installed()), ([], set()))

    def test_the_chosen_compiler_is_the_one_that_is_checked(self):
        self.machine.stand_in("c++", "echo c++ 8.5.0")
        self.machine.stand_in("g++-13", "echo g++ 13.2.0")
        self.expect(0, RUN, CXX="g++-13")
        self.expect(0, RUN, CXX="", CMAKE_ARGS="-DCMAKE_CXX_COMPILER=g++-13")

    def test_a_missing_tool_is_named(self):
        self.machine.remove("python3")
        self.expect(0, RUN)
        self.assertIn("Python 3.11 or later is missing", self.expect(1, TEST).stderr)
        self.machine.remove("ninja")
        self.assertRegex(self.expect(1, RUN).stderr, f"(?s)Ninja 1.10 or later is missing.*{CONDA_LINE}")

    def test_the_suite_is_not_called_passed_without_googletest(self):
        (self.machine.home / "no_gtest").touch()
        self.assertIn("the tests need GoogleTest", self.expect(1, TEST).stderr)

    def test_cmake_args_come_last_and_keep_their_quotes(self):
        for command in (RUN, TEST):
            self.expect(0, command, CMAKE_ARGS="-DA='two words' -DB=x;y -DC=*")
            self.assertRegex(self.machine.calls()[0], r"<-DA=two words> <-DB=x;y> <-DC=\*>$")
        self.assertIn("CMAKE_ARGS has a quote", self.expect(2, RUN, CMAKE_ARGS="-DA='").stderr)

    def test_only_other_cmake_args_configure_again(self):
        for options, is_configured in (("-DA=1", True), ("-DA=1", False), ("", False), ("-DA=2", True)):
            self.expect(0, RUN, CMAKE_ARGS=options)
            self.assertEqual(self.machine.calls()[0].startswith("cmake"), is_configured, options)

    def test_the_number_of_compilers_is_obeyed(self):
        for command in (RUN, TEST):
            self.expect(0, command, CMAKE_BUILD_PARALLEL_LEVEL="23")
            self.assertEqual(set(re.findall(r"ninja -j (\d+)", " ".join(self.machine.calls()))), {"23"})

    def test_a_copy_of_the_charts_replaces_npm(self):
        self.expect(0, RUN, STAKEMINE_NODE_MODULES="../copy")
        self.assertIn(f"<-DSTAKEMINE_NODE_MODULES={self.machine.home}/copy>", self.machine.calls()[0])
        self.expect(0, TEST, STAKEMINE_NODE_MODULES="", CMAKE_ARGS="-DSTAKEMINE_NODE_MODULES=/copy")
        self.assertEqual(self.machine.installed(), {"hub"})

    def test_both_commands_work_without_npm(self):
        self.machine.remove("npm", "node")
        self.while_building('mkdir -p "$2/web"; echo "no charts" >"$2/web/no_charts"')
        for command, name in ((RUN, "run"), (TEST, "test")):
            self.assertRegex(self.expect(0, command).stderr, f"(?s)npm is missing.*{name}: no charts\n")

    def test_a_failing_npm_is_not_tried_at_each_run(self):
        self.machine.stand_in("npm", "echo no network; exit 1")
        self.assertIn("no network", self.expect(0, RUN).stderr)
        self.assertEqual(self.expect(0, RUN).stderr.count("npm"), 0)

    def test_a_build_without_a_terminal_prints_its_progress(self):
        steps = self.machine.source / "tools/helpers/build_steps"
        self.assertIn("progress_interval_s=60\n", steps.read_text())
        steps.write_text(steps.read_text().replace("progress_interval_s=60\n", "progress_interval_s=1\n"))
        # The compiler stays silent until the script has printed a line.
        self.while_building("""echo '[3/40] Building a unit'
            for _ in {1..600}; do ! grep -q '3 of 40' "$HOME/printed" || break; sleep 0.1; done""")
        for command in (RUN, TEST):
            self.expect(0, ("bash", "-c", '"$@" 2>"$HOME/printed"', "-", *command))
            printed = (self.machine.home / "printed").read_text()
            self.assertIn("building: 3 of 40 steps are done\n", printed)
            self.assertNotIn("Building a unit", printed)

    def test_a_failed_build_shows_its_first_error_and_a_remedy_for_memory(self):
        self.while_building("""echo 'FAILED: unit.o'; echo 'c++: fatal error: Killed signal terminated program cc1plus'
            printf 'a later line\\n%.0s' {1..100}; exit 1""")
        for command in (RUN, TEST):
            done = self.expect(1, command)
            self.assertRegex(done.stderr, "(?s)FAILED: unit.o.*CMAKE_BUILD_PARALLEL_LEVEL=1.*build.log")
            self.assertEqual(done.stdout, "")


if __name__ == "__main__":
    unittest.main()
