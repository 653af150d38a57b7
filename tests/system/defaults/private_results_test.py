# SPDX-License-Identifier: Apache-2.0
"""Whoever cannot read the data cannot read anything that is made from them."""

import json
import os
import stat
import subprocess
import unittest
from pathlib import Path

from data_case import PROGRAM, DataCase

ROWS = ["x,y,label", *(f"{row % 7},{row * row % 11},{'ab'[row % 2]}" for row in range(60))]
QUICK = ("--threads=1", "--quiet")


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode) & 0o777


class PrivateResults(DataCase):
    parent_of_scratch = "/tmp"  # Other users cannot reach the temporary folder of the suite.

    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.folder.chmod(0o755)
        if any(mode_of(folder) & 0o011 != 0o011 for folder in self.folder.resolve().parents):
            self.skipTest("needs a temporary folder that all users can reach")
        self.write("public.csv", *ROWS)
        self.write("secret.csv", *ROWS)
        (self.folder / "secret.csv").chmod(0o600)

    def network(self, path: str | list[str] = "secret.csv", rounds: int = 1, **task: str) -> str:
        files = {"type": "csv", "path": path} if isinstance(path, str) else {"type": "csv_files", "paths": path}
        learning = {"type": "learning", "data": files | {"label": "label"}, "placement": "iid"} | task
        return self.write_config({"rounds": rounds, "task": learning, "miners": [{"count": 2}]})

    def mode(self, name: str) -> int:
        return mode_of(self.folder / name)

    def mode_of_run(self, config: str) -> int:
        self.run_file(config)
        return mode_of(self.out)

    def test_the_mode_follows_who_can_read_the_file(self) -> None:
        for of_file, of_run in ((0o644, 0o755), (0o640, 0o750), (0o600, 0o700), (0o604, 0o700)):
            (self.folder / "secret.csv").chmod(of_file)
            self.assertEqual(self.mode_of_run(self.network()), of_run, oct(of_file))

    def test_a_folder_above_the_file_counts_also_behind_a_link(self) -> None:
        (self.folder / "closed/open").mkdir(parents=True)
        (self.folder / "closed").chmod(0o700)
        (self.folder / "link.csv").symlink_to(self.write("closed/open/rows.csv", *ROWS))
        (self.folder / "closed/link.csv").symlink_to("../public.csv")
        self.assertEqual(self.mode_of_run(self.network("link.csv")), 0o700)
        self.assertEqual(self.mode_of_run(self.network("closed/link.csv")), 0o755)

    def test_another_group_than_that_of_the_data_is_kept_out(self) -> None:
        others = [1] if os.geteuid() == 0 else [group for group in os.getgroups() if group != os.getegid()]
        if not others:
            self.skipTest("needs a second group")
        os.chown(self.folder / "secret.csv", -1, others[0])
        (self.folder / "secret.csv").chmod(0o640)
        self.assertEqual(self.mode_of_run(self.network()), 0o700)

    def test_one_private_file_or_model_is_enough(self) -> None:
        self.assertEqual(self.mode_of_run(self.network(["public.csv", "secret.csv"])), 0o700)
        self.assertEqual(self.mode_of_run(self.network("public.csv", start_from=str(self.out))), 0o700)

    def test_an_existing_folder_is_closed_unless_it_is_refused(self) -> None:
        (self.folder / "empty").mkdir()
        self.command("run", self.network(), "--out=empty", *QUICK)
        self.assertEqual(self.mode("empty"), 0o700)
        self.command("run", self.network("public.csv"), "--out=old", *QUICK)
        self.command("run", self.network(), "--out=old", *QUICK, status=2)
        self.assertEqual(self.mode("old"), 0o755)
        self.command("run", self.network(), "--out=old", "--force", *QUICK)
        self.assertEqual(self.mode("old"), 0o700)

    def test_the_folders_of_a_running_run_are_never_open(self) -> None:
        words = ["run", self.network(rounds=10**7), "--out=out/run", "--checkpoint-every=0", *QUICK]
        (self.folder / "out").mkdir()
        modes: dict[str, set[int]] = {}
        with subprocess.Popen([PROGRAM, *words], cwd=self.folder, stderr=subprocess.DEVNULL) as process:
            while process.poll() is None and not any(self.folder.glob("out/run.checkpoints/run-*")):
                for path in (self.folder / "out").iterdir():
                    modes.setdefault(path.name, set()).add(mode_of(path))
            process.kill()
        for path in (self.folder / "out").iterdir():
            modes.setdefault(path.name, set()).add(mode_of(path))
        self.assertEqual(modes, {"run.partial-1": {0o700}, "run.checkpoints": {0o700}})

    def test_a_sweep_is_private_if_one_cell_is(self) -> None:
        axes = [{"pointer": "/task/data/path", "values": ["public.csv", "secret.csv"]}]
        sweep = {"base": self.network("public.csv"), "axes": axes, "repetitions": 1, "metrics": ["test_accuracy"]}
        self.write("sweep.json", json.dumps(sweep))
        self.command("sweep", "sweep.json", "--out=whole", *QUICK)
        self.assertEqual(self.mode("whole"), 0o700)
        for part in ("1/2", "2/2"):
            self.command("sweep", "sweep.json", "--out=shared", "--part", part, *QUICK)
        self.assertEqual(self.mode("shared"), 0o700)

    def test_other_commands_follow_their_data(self) -> None:
        for data, of_folder, of_file in (("public", 0o755, 0o644), ("secret", 0o700, 0o600)):
            config = self.network(f"{data}.csv")
            self.command("scale", config, "--nodes=2,4", "--no-advice", f"--out={data}-scale", *QUICK)
            self.assertEqual(self.mode(f"{data}-scale"), of_folder)
            self.command("run", config, f"--out={data}", *QUICK)
            self.command("whatif", config, "--vary=/rounds=2", "--seeds=1", f"--out={data}-whatif.html")
            self.command("report", "public", data, f"--out={data}-both.html")
            self.command("predict", data, "public.csv", f"--out={data}-by-model.csv")
            self.command("predict", "public", f"{data}.csv", f"--out={data}-by-rows.csv")
            with (self.folder / f"{data}-proposal.json").open("w") as out:
                words = [PROGRAM, "inspect", f"{data}.csv"]
                subprocess.run(words, cwd=self.folder, stdout=out, stderr=subprocess.DEVNULL, check=True)
            for name in ("whatif.html", "both.html", "by-model.csv", "by-rows.csv", "proposal.json"):
                self.assertEqual(self.mode(f"{data}-{name}"), of_file, name)


if __name__ == "__main__":
    unittest.main()
