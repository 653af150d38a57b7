# SPDX-License-Identifier: Apache-2.0
"""Runs the examples in all help texts of a program, which is the argument. It may have a custom workload."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).absolute()


def examples_in(text):
    """An example follows a `$`, or is a command within a sentence that has no placeholder."""
    listed = re.findall(r"^ *\$ (.*)$", text, re.MULTILINE)
    inline = re.findall(r"(?:: |`)(stakemine [^`\n]*)", text)
    return listed + [command for command in inline if not re.search(r"\b[A-Z]{3,}\b", command)]


class Examples(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "bin").mkdir()
        for name in {"stakemine", PROGRAM.name}:
            (self.folder / "bin" / name).symlink_to(PROGRAM)

    def shell(self, command):
        environment = os.environ | {"PATH": f"{self.folder / 'bin'}:{os.environ['PATH']}"}
        done = subprocess.run(
            ["bash", "-c", command], cwd=self.folder, env=environment, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stderr}")
        return done.stdout

    def test_all_examples_run(self):
        commands = self.shell(f"{PROGRAM.name} complete -- ''").split()
        self.assertIn("calc", commands)
        texts = [self.shell(f"{PROGRAM.name} {command} --help") for command in ["", *commands]]
        texts += [self.shell(f"{PROGRAM.name} calc {topic} --help") for topic in self.topics_of_calc()]
        examples = [example for text in texts for example in examples_in(text)]
        self.assertGreaterEqual(len(examples), 4)
        for example in examples:
            with self.subTest(example):
                self.shell(example)

    def topics_of_calc(self):
        return self.shell(f"{PROGRAM.name} complete -- calc ''").split()

    def test_a_wrong_example_fails(self):
        (example,) = examples_in(f"Examples:\n  $ {PROGRAM.name} stress many-to-one --duration 2\n")
        self.assertRaises(AssertionError, self.shell, example)


if __name__ == "__main__":
    unittest.main()
