# SPDX-License-Identifier: Apache-2.0
"""The last lines of tools/test tell truly what was left out."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

SUMMARY = pathlib.Path(__file__).resolve().parents[3] / "tools/helpers/test_summary"
PASSED = '<testcase name="{}" status="run"/>'
FAILED = '<testcase name="{}" status="fail"/>'
WITHOUT_TORCH = """<testcase name="{}" status="notrun"><skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
<system-out>No module named 'torch'</system-out></testcase>"""
WITHOUT_MPI = """<testcase name="Ranks" status="notrun"><skipped message="SKIP_RETURN_CODE=77"/>
<system-out>skipped: needs Open MPI</system-out></testcase>"""
GOOGLE_TEST = """<testcase name="Suite.Case" status="notrun"><skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
<system-out>case_test.cpp:7: Skipped
{}
[  SKIPPED ] Suite.Case</system-out></testcase>"""
SCRIPT_WITH_TOOLS = """
import unittest
from needs import needs, needs_module
@needs("a printer", False)
class Printing(unittest.TestCase):
    def test_page(self): self.fail()
class Tests(unittest.TestCase):
    @needs_module("json")
    def test_json(self): print("the test with its tool ran")
    @needs_module("no_such_module")
    def test_other(self): self.fail()
unittest.main()
"""
SCRIPT = """
import unittest
from few_cases import slow
class Tests(unittest.TestCase):
    def test_quick(self): pass
    @slow
    def test_long(self): print("the long test ran")
    @unittest.skip("needs a printer")
    def test_printer(self): pass
unittest.main()
"""


def result_of_script(all_cases, *arguments, script=SCRIPT):
    variables = os.environ | {"STAKEMINE_ALL_CASES": all_cases, "PYTHONPATH": str(SUMMARY.parents[2] / "tests/support")}
    command = [sys.executable, "-B", "-c", script, *arguments]
    output = subprocess.check_output(command, env=variables, stderr=subprocess.STDOUT, text=True)
    return f'<testcase name="script" status="run"><system-out>{output}</system-out></testcase>'


def summary(first, second, require_tools):
    results = f"<testsuite>{first.format('python.model')}{second.format('python.numpy2.model')}</testsuite>"
    variables = os.environ | {"STAKEMINE_REQUIRE_TOOLS": require_tools}
    command = [sys.executable, SUMMARY, "/dev/stdin"]
    return subprocess.run(command, input=results, env=variables, stdout=subprocess.PIPE, text=True)


def last_lines(first, second):
    return summary(first, second, "0").stdout


class MissingTools(unittest.TestCase):
    def expect(self, status, line, first, second=""):
        """Without its tool, a test is skipped. Under .ci/run, the status and the line are the expected ones."""
        self.assertEqual(summary(first, second, "0").returncode, 0)
        self.assertIn(line.replace("Failed", "Skipped"), last_lines(first, second))
        done = summary(first, second, "1")
        self.assertIn(line, done.stdout)
        self.assertEqual(done.returncode, status)
        self.assertEqual(", 0 failed" in done.stdout, status == 0)

    def test_a_whole_test_fails_in_ci(self):
        self.expect(1, "Failed Ranks: needs Open MPI", WITHOUT_MPI)
        self.expect(1, "Failed Suite.Case: needs Expat", GOOGLE_TEST.format("needs Expat"))
        self.expect(1, "Failed python.model and 1 more: needs the Python module torch", WITHOUT_TORCH, WITHOUT_TORCH)

    def test_a_part_of_a_script_fails_in_ci(self):
        result = result_of_script("1", script=SCRIPT_WITH_TOOLS)
        self.assertIn("the test with its tool ran", result)
        self.expect(1, "Failed Printing.test_page in script: needs a printer", result)
        self.expect(1, "Failed Tests.test_other in script: needs the Python module no_such_module", result)
        self.assertIn("1 passed, 0 failed, 2 skipped", last_lines(result, ""))

    def test_a_test_that_does_not_apply_stays_skipped(self):
        self.expect(0, "Skipped Suite.Case: has no rounds", GOOGLE_TEST.format("has no rounds"))
        self.expect(0, "Skipped Suite.Case: the test is for all types", GOOGLE_TEST.format(""))

    def test_one_of_the_two_pythons_is_enough(self):
        part = result_of_script("1", "Tests", script=SCRIPT_WITH_TOOLS).replace('name="script"', 'name="{}"')
        self.expect(0, "passed with the other Python", WITHOUT_TORCH, PASSED)
        self.expect(0, "passed with the other Python", part, PASSED)
        self.expect(0, "passed with the other Python", PASSED, part)
        self.expect(1, "Failed Tests.test_other in python.model and 1 more", part, part)

    def test_a_command_runs_only_with_its_tools(self):
        def run(*tools):
            command = [SUMMARY.parents[2] / "tests/support/with_tools", build, *tools, "--", "sh", "-c", "exit 5"]
            done = subprocess.run(command, stdout=subprocess.PIPE, text=True)
            return done.returncode, done.stdout

        with tempfile.TemporaryDirectory() as build:
            self.assertEqual(run("sh", "charts"), (5, ""))
            self.assertEqual(run("sh", "no-such-tool"), (77, "skipped: needs no-such-tool\n"))
            pathlib.Path(build, "web").mkdir()
            pathlib.Path(build, "web/no_charts").touch()
            self.assertIn("skipped: needs the chart library", run("charts")[1])


class LastLines(unittest.TestCase):
    def test_nothing_is_to_install_if_the_second_python_ran_the_script(self):
        lines = last_lines(WITHOUT_TORCH, PASSED)
        self.assertRegex(lines, "Skipped python.model: .* passed with the other Python")
        self.assertNotIn("--torch", lines)
        self.assertIn("1 passed, 0 failed, 1 skipped", lines)

    def test_a_module_that_both_lack_has_a_remedy(self):
        self.assertRegex(last_lines(WITHOUT_TORCH, WITHOUT_TORCH), "Skipped python.model and 1 more: .*--torch")

    def test_what_a_script_skips_is_counted(self):
        result = result_of_script("0")
        self.assertNotIn("the long test ran", result)
        self.assertNotIn("skipped: ", result)  # With these words, ctest would ignore the status of the whole script.
        lines = last_lines(result, "")
        self.assertIn("Skipped Tests.test_long in script: slow", lines)
        self.assertIn("1 passed, 0 failed, 2 skipped", lines)

    def test_a_slow_test_runs_with_all_cases_or_by_its_name(self):
        self.assertIn("the long test ran", result_of_script("0", "Tests.test_long"))
        self.assertIn("the long test ran", result_of_script("1"))
        self.assertIn("1 passed, 0 failed, 1 skipped", last_lines(result_of_script("1"), ""))

    def test_no_test_is_no_pass(self):
        self.assertIn("No test ran", last_lines("", ""))

    def test_a_failure_with_the_second_python_is_no_pass(self):
        lines = last_lines(WITHOUT_TORCH, FAILED)
        self.assertNotIn("passed with", lines)
        self.assertIn("Failed: python.numpy2.model", lines)


if __name__ == "__main__":
    unittest.main()
