# SPDX-License-Identifier: Apache-2.0
"""Runs the lines of docs/experiments/clusters.md on Slurm. Usage: with_slurm python3 slurm_test.py STAKEMINE [TEST…]"""

import re
import shutil
import unittest
from pathlib import Path

from study_folders import NETWORK, SWEEP, StudyFolders

ROOT = Path(__file__).resolve().parents[3]
SRUN = "srun -N 2 -n 2 --mpi=pmix --kill-on-bad-exit"


def lines_of_manual(launcher):
    return re.findall(rf"^{launcher} [^#\n]*", (ROOT / "docs/experiments/clusters.md").read_text(), re.MULTILINE)


class Slurm(StudyFolders):
    def test_the_lines_with_srun(self):
        lines = lines_of_manual("srun")
        self.assertEqual([line.split("stakemine ")[1].split()[0] for line in lines], ["scale", "run"])
        for number, line in enumerate(lines):
            self.call(f"{line} --out ranks-{number}")
            self.call(f"{line[line.index('stakemine') :]} --out alone-{number}")
            self.assert_same_results(f"ranks-{number}", f"alone-{number}")

    def test_the_line_with_sbatch(self):
        shutil.copytree(ROOT / "tools/slurm", self.folder / "tools/slurm")
        (line,) = lines_of_manual("sbatch")
        self.call(line.replace("sbatch", "sbatch --wait", 1))
        self.call("stakemine report results")
        self.call("stakemine sweep my-sweep.json --out alone")
        for table in ("sweep.csv", "summary.csv"):
            self.assertEqual(self.results("results")[table], self.results("alone")[table])

    def test_tasks_without_mpi_are_refused(self):
        self.assertIn("add --mpi=pmix", self.call("srun -n 2 stakemine sweep my-sweep.json", status=2)[1])

    def cancel_and_resume(self, command, has_begun):
        job = self.start(f"{SRUN} --job-name=cancelled {command} --out out")
        self.wait_until(has_begun, job)
        self.call("scancel --name=cancelled")
        errors = job.communicate()[1]
        self.assertIn(f"Interrupted. The finished {'runs' if 'sweep' in command else 'rounds'} are saved", errors)
        self.assertNotIn("has died", errors)
        self.call(f"srun -n 3 --mpi=pmix {command} --out out --resume")
        self.call(f"{command} --out alone")
        self.assert_same_results("out", "alone")

    def test_a_cancelled_run(self):
        self.write("my-network.json", NETWORK | {"rounds": 500, "miners": [{"count": 20_000}]})
        command = "stakemine run my-network.json --quiet --threads 1 --checkpoint-every 0.1"
        self.cancel_and_resume(command, lambda: any(self.folder.glob("out.checkpoints/*.checkpoint")))

    def test_a_cancelled_sweep(self):
        self.write("my-sweep.json", SWEEP | {"repetitions": 2000, "new_seeds": False})
        self.cancel_and_resume("stakemine sweep my-sweep.json --quiet --threads 1", lambda: self.journal("out"))


if __name__ == "__main__":
    unittest.main()
