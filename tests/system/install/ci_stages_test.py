# SPDX-License-Identifier: Apache-2.0
"""Runs .ci/run with stand-ins that print how they were called."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
STAGES = ["lint", "asan", "tsan", "test"]
STAND_IN = '#!/bin/sh\necho "all=$STAKEMINE_ALL_CASES ${0##*/} $*"\n[ "${0##*/} $1" != "$FAILING" ]\n'


def run_ci(*arguments, failing=""):
    """Returns the status, the verdict of each stage, and the output."""
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch)
        for folder in (".ci", "tools/helpers", "build/tsan", "build/asan-ubsan"):
            (root / folder).mkdir(parents=True)
        for script in (".ci/run", "tools/build_jobs"):
            shutil.copy(ROOT / script, root / script)
        scripts = ("bootstrap", "helpers/conda_check", "helpers/debian_node", "lint", "tsan_onetbb", "test")
        for tool in (*scripts, "cmake", "ctest"):
            (root / "tools" / tool).write_text(STAND_IN)
            (root / "tools" / tool).chmod(0o755)
        variables = os.environ | {"PATH": f"{root}/tools:{os.environ['PATH']}", "FAILING": failing}
        done = subprocess.run([root / ".ci/run", *arguments], env=variables, capture_output=True, text=True)
    return done.returncode, dict(re.findall(r"ci: (\w+) (\w+) in \d+ min \d+ s", done.stdout)), done.stdout


class Stages(unittest.TestCase):
    def test_a_failure_fails_the_run_and_the_other_stages_still_run(self):
        for failing, failed in (
            ("", []),
            ("lint ", ["lint"]),
            ("cmake --preset", ["asan", "tsan"]),
            ("cmake --build", ["asan", "tsan"]),
            ("ctest --preset", ["asan", "tsan"]),
            ("tsan_onetbb ", ["tsan"]),
            ("bootstrap --lint", ["test"]),
            ("test ", ["test"]),
        ):
            verdicts = {stage: "failed" if stage in failed else "passed" for stage in STAGES}
            self.assertEqual(run_ci(failing=failing)[:2], (1 if failed else 0, verdicts), failing)

    def test_a_named_stage_runs_alone(self):
        self.assertEqual(run_ci("tsan")[:2], (0, {"tsan": "passed"}))
        self.assertEqual(run_ci("lint", "unknown"), (2, {}, ""))

    def test_all_adds_modules_and_cases(self):
        plain, whole = run_ci()[2], run_ci("all")[2]
        targets = "--target all_module_tests", "--target threaded_tests"
        for words in (*targets, "all=1 ctest --preset tsan", "all=1 test", "conda_check"):
            self.assertEqual((words in plain, words in whole), (False, True), words)

    def test_the_workflow_has_each_stage(self):
        self.assertIn(f"stage: [{', '.join(run_ci('all')[1])}]", (ROOT / ".github/workflows/ci.yml").read_text())


if __name__ == "__main__":
    unittest.main()
