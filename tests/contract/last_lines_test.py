# SPDX-License-Identifier: Apache-2.0
"""The last lines of tools/test tell truly what was left out."""

import pathlib
import subprocess
import sys
import unittest

SUMMARY = pathlib.Path(__file__).resolve().parents[2] / "tools/test_summary"
PASSED = '<testcase name="{}" status="run"/>'
FAILED = '<testcase name="{}" status="fail"/>'
WITHOUT_TORCH = """<testcase name="{}" status="notrun"><skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
<system-out>No module named 'torch'</system-out></testcase>"""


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

    def test_no_test_is_no_pass(self):
        self.assertIn("No test ran", last_lines("", ""))

    def test_a_failure_with_the_second_python_is_no_pass(self):
        lines = last_lines(WITHOUT_TORCH, FAILED)
        self.assertNotIn("passed with", lines)
        self.assertIn("Failed: python.numpy2.model", lines)


if __name__ == "__main__":
    unittest.main()
