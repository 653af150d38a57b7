# SPDX-License-Identifier: Apache-2.0
"""Configs and output folders: a refusal names a way on."""

import json
import resource
import subprocess
import unittest
from pathlib import Path

from table_files import PROGRAM, InFolder

NETWORK = {"seed": 1, "rounds": 3, "task": "synthetic", "miners": [{"count": 3}]}


class Remedies(InFolder):
    def test_a_misplaced_key_is_told_its_place(self):
        for key, section in (("verification", "/protocol"), ("chunk", "/protocol/dispatch"), ("speed", "/miners/0")):
            self.assertIn(f'"{section}/{key}"', self.run_config({**NETWORK, key: 1}, status=2).stderr)

    def test_only_an_empty_config_is_called_empty(self):
        for text in ("", '{"seed":', '{"seed": 1'):
            Path("a.json").write_text(text)
            self.assertEqual("it is empty" in self.command("run", "a.json", status=2).stderr, not text)

    def test_results_follow_a_link_of_the_user(self):
        Path("scratch").mkdir()
        Path("run").symlink_to("scratch")
        self.run_config(NETWORK)
        self.assertTrue(Path("run").is_symlink() and Path("scratch/summary.json").exists())
        self.assertIn("already complete", self.command("run", "config.json", "--out=run/", "--resume").stderr)

    def test_a_recording_is_replaced_only_if_the_manifest_lists_it(self):
        self.run_config(NETWORK)
        Path("run/rounds.csv").rename("run/recording.csv")
        self.assertIn("recording.csv: is yours", self.run_config(NETWORK, status=2).stderr)
        manifest = Path("run/manifest.json")
        manifest.write_text(manifest.read_text().replace("rounds.csv", "recording.csv"))
        self.run_config(NETWORK)
        self.assertFalse(Path("run/recording.csv").exists())

    def test_an_unfinished_sweep_keeps_a_run_that_has_the_name_of_a_cell(self):
        self.run_config(NETWORK)
        axes = [{"pointer": "/rounds", "values": [1, 2]}]
        Path("grid.json").write_text(
            json.dumps({"base": "config.json", "axes": axes, "metrics": ["round_s"], "keep_runs": "all"})
        )
        self.command("sweep", "grid.json", "--out=s", "--part=1/2")
        self.command("run", "config.json", "--out=s/runs/cell-1-seed-1", "--force")
        for option in ("--resume", "--part=2/2"):
            self.assertIn("seed-1: is yours", self.command("sweep", "grid.json", "--out=s", option, status=2).stderr)

    def test_a_full_disk_says_how_to_go_on(self):
        self.run_config(NETWORK)
        words = ["run", "config.json", "--checkpoint-every=0", "--threads=1"]
        done = subprocess.run(
            [PROGRAM, *words],
            capture_output=True,
            text=True,
            check=False,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (100_000, 100_000)),
        )
        self.assertEqual(done.returncode, 1)
        advice = done.stderr.split("repeat the command with")[1].split()
        self.assertEqual(json.loads(self.command(*words, *advice, "--json").stdout)["digest"], self.summary()["digest"])


if __name__ == "__main__":
    unittest.main()
