# SPDX-License-Identifier: Apache-2.0
"""The last lines of tools/test tell truly what was left out."""

import os
import pathlib
import subprocess
import sys
import unittest

SUMMARY = pathlib.Path(__file__).resolve().parents[2] / "tools/test_summary"
PASSED = '<testcase name="{}" status="run"/>'
FAILED = '<testcase name="{}" status="fail"/>'
WITHOUT_TORCH = """<testcase name="{}" status="notrun"><skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
<system-out>No module named 'torch'</system-out></testcase>"""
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


def result_of_script(all_cases, *arguments):
    variables = os.environ | {"STAKEMINE_ALL_CASES": all_cases, "PYTHONPATH": str(SUMMARY.parents[1] / "tests/support")}
    command = [sys.executable, "-B", "-c", SCRIPT, *arguments]
    output = subprocess.check_output(command, env=variables, stderr=subprocess.STDOUT, text=True)
    return f'<testcase name="script" status="run"><system-out>{output}</system-out></testcase>'


def last_lines(first, second):
    results = f"<testsuite>{first.format('python.model')}{second.format('python.numpy2.model')}</testsuite>"
    return subprocess.check_output([sys.executable, SUMMARY, "/dev/stdin"], input=results, text=True)


class LastLines(unittest.TestCase):
    def test_nothing_is_to_install_if_the_second_python_ran_the_script(self):
        lines = last_lines(WITHOUT_TORCH, PASSED)
        self.assertRegex(lines, "Skipped python.model: .* passed with the second Python")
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
