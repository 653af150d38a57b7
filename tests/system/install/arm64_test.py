# SPDX-License-Identifier: Apache-2.0
"""Builds the program and the modules' tests for arm64, runs them under qemu-user, and compares with x86-64.

usage: arm64_test.py PROGRAM FOLDER [TEST…]
PROGRAM is the build for x86-64. FOLDER keeps the build for arm64, so that a second call builds only what has changed.
A case of the modules' tests is left out, and named, if it needs more than a minute of CPU time under the emulator;
the variable STAKEMINE_SLOW_CASE_S sets another number of seconds. Status 77 means that a package is missing.
"""

import csv
import json
import math
import os
import platform
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from emulated_tests import run_cases
from small_configs import FASHION_MNIST, small_configs

ROOT = Path(__file__).resolve().parents[3]
X86 = Path(sys.argv.pop(1)).resolve()
FOLDER = Path(sys.argv.pop(1)).resolve()
QUICKSTART = ROOT / "configs/quickstart.json"  # A program outside the repository would not find it by name.
MODULES = sorted(module.name for module in (ROOT / "src").iterdir() if (ROOT / "tests" / module.name).is_dir())
SLOW_CASE_S = float(os.environ.get("STAKEMINE_SLOW_CASE_S", "60"))
# These describe the machine, or change with the last bit of any number.
NOT_FIGURES = {"digest", "wall_time_s", "times.csv"}


def build(*targets):
    subprocess.run([ROOT / "tests/system/install/arm64_build.sh", FOLDER, *targets], check=True)


def emulated(program):
    """Writes a script that runs the program. The program sees it as its name, so that a death test can start it."""
    script = FOLDER / "emulated" / program.name
    script.parent.mkdir(exist_ok=True)
    system = shlex.quote(str(FOLDER / "system"))
    script.write_text(f'#!/bin/sh\nexec qemu-aarch64 -L {system} -0 "$0" {shlex.quote(str(program))} "$@"\n')
    script.chmod(0o755)
    return script


def flattened(value, path):
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            if key not in NOT_FIGURES:
                yield from flattened(item, f"{path}/{key}")
    else:
        yield path, value


def figures(folder):
    """Returns the values of a result's tables, summary and model, by their places."""
    files = {file.name: list(csv.DictReader(file.read_text().splitlines())) for file in folder.glob("*.csv")}
    for name in ("summary.json", "model.json"):
        if (folder / name).exists():
            files[name] = json.loads((folder / name).read_text())
    return dict(flattened(files, ""))


def agree(left, right):
    """Numbers agree within 1e-9 of their size, or within 1e-12 if they are the rounding errors of a zero."""
    try:
        return left == right or math.isclose(float(left), float(right), rel_tol=1e-9, abs_tol=1e-12)
    except (TypeError, ValueError):
        return False


def differences(left_folder, right_folder):
    left, right = figures(left_folder), figures(right_folder)
    pairs = {path: (left.get(path, "absent"), right.get(path, "absent")) for path in left | right}
    return [f"{path}: {a} and {b}" for path, (a, b) in pairs.items() if not agree(a, b)]


def manifest(folder):
    return json.loads((folder / "manifest.json").read_text())


def checkpoints_in(folder):
    return {file.name: file.read_bytes() for file in folder.glob("*.checkpoint")}


class Program(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build("stakemine")
        cls.arm = emulated(FOLDER / "build/tools/stakemine/stakemine")

    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words, status=0):
        done = subprocess.run(words, cwd=self.scratch, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def both_ways(self):
        return [("from-x86", X86, self.arm), ("from-arm", self.arm, X86)]

    def test_each_shipped_config_gives_the_figures_of_x86(self):
        for file, command in small_configs(ROOT / "configs", self.scratch / "configs"):
            name = f"{file.parent.name}-{file.stem}"
            with self.subTest(name):
                if command == "stress":  # It runs on the wall clock, and checks its own invariants.
                    self.call(self.arm, command, file, "--nodes", "50", "--duration", "0.2", "--threads", "2")
                    continue
                x86, arm = self.scratch / f"{name}.x86", self.scratch / f"{name}.arm"
                self.call(X86, command, file, "--threads", "1", "--out", x86)
                self.call(self.arm, command, file, "--threads", "2", "--out", arm)
                self.assertGreater(len(figures(x86)), 10)
                if command == "run":
                    print(name, "same digest" if manifest(x86)["digest"] == manifest(arm)["digest"] else "other digest")
                found = differences(x86, arm)
                self.assertFalse(found[:10], f"{len(found)} figures differ")

    def test_a_small_difference_is_found(self):
        self.call(X86, "run", QUICKSTART, "--rounds", "2", "--out", "a")
        shutil.copytree(self.scratch / "a", self.scratch / "b")
        summary = json.loads((self.scratch / "a/summary.json").read_text())
        summary["train_loss"] *= 1 + 2e-9
        (self.scratch / "b/summary.json").write_text(json.dumps(summary))
        self.assertEqual(len(differences(self.scratch / "a", self.scratch / "b")), 1)

    def test_a_folder_opens_on_the_other_processor(self):
        table = ROOT / "configs/data/wdbc.csv"
        for name, writer, reader in self.both_ways():
            with self.subTest(name):
                self.call(writer, "run", QUICKSTART, "--rounds", "3", "--out", name)
                self.assertNotIn("math library", self.call(writer, "report", name).stderr)
                (self.scratch / name / "report.html").unlink()
                self.assertIn("another math library", self.call(reader, "report", name).stderr)
                self.assertTrue((self.scratch / name / "report.html").exists())
                for side, program in [("own", writer), ("other", reader)]:
                    predictions = self.scratch / f"{name}.{side}/predictions.csv"
                    predictions.parent.mkdir()
                    predictions.write_text(self.call(program, "predict", name, table).stdout)
                self.assertGreater(len(figures(self.scratch / f"{name}.own")), 569)
                self.assertEqual(differences(self.scratch / f"{name}.own", self.scratch / f"{name}.other"), [])
        for program in (X86, self.arm):
            compared = self.call(program, "diff", "from-x86", "from-arm", "--no-events", status=1)
            self.assertIn("another math library", compared.stderr)

    def test_resume_keeps_rounds_of_the_other_processor_and_computes_them_again(self):
        run = ["run", QUICKSTART, "--rounds", "4", "--checkpoint-every", "0", "--out"]
        for name, writer, reader in self.both_ways():
            with self.subTest(name):
                # The checkpoints fit into this limit, but the page does not. The run therefore stops before its end.
                self.call("prlimit", "--fsize=500000", writer, *run, name, status=1)
                checkpoints = checkpoints_in(self.scratch / f"{name}.checkpoints")
                self.assertIn("run-0.checkpoint", checkpoints)
                said = self.call(reader, *run, name, "--resume").stderr
                self.assertIn("another math library", said)
                self.assertIn("computed again", said)
                self.assertEqual(checkpoints_in(self.scratch / f"{name}.old-1.checkpoints"), checkpoints)
                self.call(reader, *run, f"{name}.whole")
                self.call(reader, "diff", name, f"{name}.whole")


class Modules(unittest.TestCase):
    def test_each_module(self):
        for module in MODULES:
            build(f"tests/{module}/all")
            programs = sorted((FOLDER / "build/tests" / module).glob("*_test"))
            self.assertTrue(programs, module)
            for program in programs:
                with self.subTest(program.name):
                    outcome = run_cases(emulated(program), SLOW_CASE_S)
                    print(f"{program.name}: {len(outcome.passed)} passed, {len(outcome.skipped)} skipped", flush=True)
                    for name in outcome.too_slow:
                        print(f"  left out, since it is slow under the emulator: {name}", flush=True)
                    self.assertFalse(outcome.failed, "\n".join(outcome.failed.values()))
                    self.assertTrue(outcome.passed or outcome.too_slow)


def reason_to_skip():
    if platform.machine() != "x86_64" or not shutil.which("apt-get"):
        return "needs Debian on x86-64"
    if not (shutil.which("aarch64-linux-gnu-g++") and shutil.which("qemu-aarch64") and FASHION_MNIST.exists()):
        return "needs: sudo apt-get install g++-aarch64-linux-gnu qemu-user dataset-fashion-mnist"
    return None


if __name__ == "__main__":
    if reason := reason_to_skip():
        print(f"skipped: {reason}")
        sys.exit(77)
    unittest.main()
