# SPDX-License-Identifier: Apache-2.0
"""Tests what shows only in an interpreter that has imported nothing, or that has little memory."""

import subprocess
import sys
import unittest

NETWORK = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 40}, "placement": "iid"},
    "miners": [{"count": 2}],
}
RULE = '{"/aggregation": lambda r: r.updates.mean(axis=0)}'


class FreshProcess(unittest.TestCase):
    def run_script(self, code):
        script = f"import resource, sys, stakemine as sm\nassert 'numpy' not in sys.modules\nnetwork = {NETWORK}\n{code}"
        return subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, timeout=100, check=False)

    def test_studies_with_functions_on_two_threads_end(self):
        for call in (
            f'sm.sweep(network, {{"/rounds": [2, 3]}}, set={RULE}, threads=2)',
            f'sm.plan(network, least={{"/rounds": (1, 3)}}, require="bytes >= 1", set={RULE}, threads=2)',
        ):
            with self.subTest(call):
                done = self.run_script(call)
                self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_grid_is_refused_before_it_is_listed(self):
        for axes in ('{"/rounds": range(1, 401), "/seed": range(400), "/miners/0/count": range(1, 401)}',
                     '{"/seed": range(10**12)}'):
            with self.subTest(axes):
                limit = "resource.setrlimit(resource.RLIMIT_AS, (10**9, 10**9))"
                self.assertRegex(self.run_script(f"{limit}\nsm.sweep(network, {axes})").stderr, "ConfigError: .*10000000")

    def test_an_error_has_no_control_character(self):
        done = self.run_script('sm.run(network, set={"/miners/0/stake": {"type": "csv", "path": "a\\x1b\\x9b"}})')
        self.assertIn("ConfigError", done.stderr)
        self.assertNotRegex(done.stderr, "[\x1b\x9b]")


if __name__ == "__main__":
    unittest.main()
