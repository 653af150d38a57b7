# SPDX-License-Identifier: Apache-2.0
"""No command overwrites or removes what the user has added or edited, or an earlier page."""

import json
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from releases import stored_folders

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
RELEASE = stored_folders("0.15.0")
NETWORK = {"seed": 1, "rounds": 2, "task": "synthetic", "miners": [{"count": 3}], "runtime": {"threads": 1}}
GOAL = {
    "base": "network.json",
    "axes": [{"pointer": "/network/link/latency", "values": ["5 ms", "1 ms"]}],
    "repetitions": 1,
    "least": "round_s",
}
SWEEP = ["sweep", "goal.json", "--set", "/keep_runs=all"]
SCALE = ["scale", "network.json", "--nodes", "4", "--repetitions", "1"]
STUDIES = {
    "sweep": SWEEP,
    "scale": SCALE,
    "sizing": ["plan", "goal.json"],
    "plan": ["plan", "network.json", "--most", "/rounds=1,3", "--require", "rounds <= 2", "--seeds", "1"],
    "incentives": ["incentives", "game.json"],
}


class NothingLost(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.out = self.folder / "out"
        (self.folder / "network.json").write_text(json.dumps(NETWORK))
        (self.folder / "goal.json").write_text(json.dumps(GOAL))
        shutil.copy(RELEASE / "game.json", self.folder)

    def start(self, *words: str) -> subprocess.Popen[str]:
        pipe = subprocess.PIPE
        return subprocess.Popen([PROGRAM, *words], cwd=self.folder, stdout=pipe, stderr=pipe, text=True)

    def call(self, *words: str) -> str:
        process = self.start(*words)
        printed = "".join(process.communicate())
        self.assertEqual(process.returncode, 0, printed)
        return printed

    def interrupt_run(self, *words: str, added: Path | None = None) -> str:
        """Stops an endless run after it has written a new checkpoint, and the user has added a file."""
        checkpoint = self.folder / "out.checkpoints/run-1.checkpoint"
        before = checkpoint.read_bytes() if checkpoint.exists() else None
        process = self.start("run", "network.json", "--rounds=1000000", "--checkpoint-every=0", "--out=out", *words)
        while process.poll() is None and (not checkpoint.exists() or checkpoint.read_bytes() == before):
            time.sleep(0.002)
        if added:
            added.write_text("mine")
        process.send_signal(signal.SIGINT)
        return process.communicate()[1]

    def edit(self, *files: Path) -> dict[Path, bytes]:
        """Appends an empty line to each file. Returns the copies that must appear, with their contents."""
        for file in files:
            file.write_bytes(file.read_bytes() + b"\n")
        return {file.with_suffix(f".old-1{file.suffix}"): file.read_bytes() for file in files}

    def assert_copies(self, expected: dict[Path, bytes], printed: str) -> None:
        self.assertEqual(set(self.folder.rglob("*.old-*")), set(expected))
        for copy, content in expected.items():
            self.assertTrue(copy.read_bytes() == content, copy)
            self.assertIn(f"your version is now {copy.name}", printed)

    def test_a_resumed_study_keeps_exactly_the_edited_files(self) -> None:
        for kind, words in STUDIES.items():
            with self.subTest(kind):
                shutil.rmtree(self.out, ignore_errors=True)
                self.call(*words, "--out=out")
                self.assert_copies({}, self.call(*words, "--out=out", "--resume"))
                files = [*self.out.glob("*.*"), *self.out.glob("meets/*.*")]
                copies = self.edit(*(file for file in files if file.stem not in ("trials", "manifest")))
                self.assert_copies(copies, self.call(*words, "--out=out", "--resume"))
                self.assertFalse(list(self.out.glob(".*")))

    def test_a_study_that_grows_keeps_only_the_edited_table(self) -> None:
        scale = ["scale", "network.json", "--no-advice"]
        for words, more in ((SWEEP, [*SWEEP, "--set=/repetitions=2"]), ([*scale, "--nodes=4"], [*scale, "--nodes=8"])):
            shutil.rmtree(self.out, ignore_errors=True)
            self.call(*words, "--out=out")
            copies = self.edit(self.out / "summary.csv")
            self.assert_copies(copies, self.call(*more, "--out=out", "--resume"))

    def test_tables_that_no_manifest_lists_yet_are_told_apart(self) -> None:
        self.call(*SWEEP, "--out=out")
        (self.out / "findings.json").unlink()
        (self.out / "findings.json").mkdir()  # The study fails between its tables and its manifest.
        failing = self.start(*SWEEP, "--out=out", "--resume")
        self.assertIn("not a regular file", failing.communicate()[1])
        (self.out / "findings.json").rmdir()
        copies = self.edit(self.out / "times.csv")
        self.assert_copies(copies, self.call(*SWEEP, "--set=/repetitions=2", "--out=out", "--resume"))

    def test_a_repeated_run_of_a_sweep_keeps_its_edited_table(self) -> None:
        self.call(*SWEEP, "--out=out")
        journal = self.out / "trials.journal"
        journal.write_text(journal.read_text().splitlines(keepends=True)[0])
        copies = self.edit(self.out / "runs/cell-0-seed-1/rounds.csv")
        self.assert_copies(copies, self.call(*SWEEP, "--out=out", "--resume"))

    def test_a_resumed_run_keeps_exactly_the_edited_files(self) -> None:
        self.interrupt_run()
        self.assert_copies({}, self.interrupt_run("--resume"))
        copies = self.edit(self.out / "rounds.csv", self.out / "summary.json", self.out / "report.html")
        self.assert_copies(copies, self.interrupt_run("--resume"))

    def test_force_keeps_a_file_that_is_added_during_the_run(self) -> None:
        self.call("run", "network.json", "--out=out")
        printed = self.interrupt_run("--force", added=self.out / "results.csv")
        self.assert_copies({self.out / "results.old-1.csv": b"mine"}, printed)

    def test_a_study_of_an_earlier_release_keeps_its_edited_table(self) -> None:
        shutil.copytree(RELEASE / "incentives", self.out)
        (edited,) = self.edit(self.out / "pairs.csv").values()
        self.assertIn("old-1", self.call("incentives", "game.json", "--out=out", "--resume"))
        self.assertEqual((self.out / "old-1/pairs.csv").read_bytes(), edited)
        self.assert_copies({}, "")

    def test_report_keeps_an_edited_page(self) -> None:
        self.call("run", "network.json", "--out=out")
        self.assert_copies({}, self.call("report", "out"))
        page = self.out / "report.html"
        edited = page.read_bytes().replace(b"<title>", b"<title>Mine: ")
        page.write_bytes(edited)
        self.assert_copies({self.out / "report.old-1.html": edited}, self.call("report", "out"))

    def test_no_file_is_removed_for_the_pattern_of_its_name(self) -> None:
        for words in (SWEEP, [*SCALE, "--no-advice"]):
            shutil.rmtree(self.out, ignore_errors=True)
            self.call(*words, "--out=out")
            mine = [self.out / "advice-base-7.json", self.out / "summary.csv.partial-1"]
            for file in mine:
                file.write_text("mine")
            if words is SWEEP:
                backup = shutil.copytree(self.out / "runs/cell-0-seed-1", self.out / "runs/cell-0-seed-1-backup")
                mine.append(backup / "rounds.csv")
            for option in ("--resume", "--force"):
                self.assert_copies({}, self.call(*words, "--out=out", option))
                self.assertEqual([file for file in mine if not file.exists()], [])

    def test_files_of_the_user_stay_among_checkpoints(self) -> None:
        self.interrupt_run()
        mine = {self.folder / "out.checkpoints" / name for name in ("notes.rounds", "torch-0.checkpoint")}
        for file in mine:
            file.write_text("mine")
        checkpoints = self.folder / "out.checkpoints"
        mine.add(shutil.copy(checkpoints / "run-0.checkpoint", checkpoints / "backup-0.checkpoint"))
        self.call("run", "network.json", "--out=out", "--force")
        self.assertEqual(set(self.folder.glob("out.checkpoints/[!.]*")), mine)

    def test_force_keeps_an_unlisted_file_whose_name_it_needs(self) -> None:
        self.call(*SCALE, "--no-advice", "--out=out")
        for name in ("decision.json", "advice-base-4.json"):
            (self.out / name).write_text("mine")
        self.edit(self.out / "summary.csv")  # It is listed, so --force asks for its removal.
        copies = {self.out / name: b"mine" for name in ("decision.old-1.json", "advice-base-4.old-1.json")}
        self.assert_copies(copies, self.call(*SCALE, "--out=out", "--force"))
        self.call(*SCALE, "--no-advice", "--out=out", "--force")
        self.assertFalse((self.out / "advice-base-4.json").exists())

    def test_every_page_stays_also_if_commands_run_at_once(self) -> None:
        self.call("run", "network.json", "--out=a")
        self.call("run", "network.json", "--out=b", "--seed=2")
        quickstart = ["whatif", "quickstart", "--set=/rounds=1", "--vary=/network/link/latency=1 ms", "--seeds=1"]
        for stem, words in (("comparison", ["report", "a", "b"]), ("quickstart-whatif", quickstart)):
            processes = [self.start(*words) for _ in range(3)]
            printed = {process.communicate()[0].strip() for process in processes}
            self.assertEqual(printed, {f"{stem}.html", f"{stem}-2.html", f"{stem}-3.html"})
            self.assertEqual({file.name for file in self.folder.glob(f"{stem}*")}, printed)
        first = (self.folder / "comparison.html").read_bytes()
        self.assertIn("comparison.old-1.html", self.call("report", "b", "a", "--out=comparison.html"))
        self.assertTrue((self.folder / "comparison.old-1.html").read_bytes() == first)


if __name__ == "__main__":
    unittest.main()
