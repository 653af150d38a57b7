# SPDX-License-Identifier: Apache-2.0
"""The folder of a study opens without its inputs and without its search."""

import shutil
import sys
import unittest
from pathlib import Path

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from releases import stored_folders  # noqa: E402

STAKE = {"type": "empirical", "path": "stakes.csv", "column": "stake"}
NETWORK = {"seed": 1, "rounds": 2, "task": {"type": "synthetic"}, "miners": [{"count": 3, "stake": STAKE}]}
AXES = [{"pointer": "/network/link/latency", "values": ["1 ms", "5 ms"]}]


class Folders(StudyCase):
    def setUp(self):
        super().setUp()
        self.write("stakes.csv", "stake\n1\n2\n")
        self.write("network.json", NETWORK)
        self.write("goal.json", {"base": "network.json", "axes": AXES, "repetitions": 2, "least": "round_s"})

    def move(self):
        self.folder = self.folder.rename(self.folder.with_name("moved"))

    def test_every_study_draws_the_same_page_without_its_inputs(self):
        shutil.copy(stored_folders("0.5.0") / "game.json", self.folder)
        studies = {
            "sweep": ["sweep", "goal.json"],
            "sizing": ["plan", "goal.json"],
            "plan": ["plan", "network.json", "--most", "/rounds=1,3", "--require", "rounds <= 2"],
            "scale": ["scale", "network.json", "--nodes", "4", "--repetitions", "1"],
            "incentives": ["incentives", "game.json"],
        }
        for out, words in studies.items():
            self.call(*words, "--out", out)
        pages = {out: self.text(f"{out}/report.html") for out in studies}
        self.move()
        for file in [*self.folder.glob("*.*"), *self.folder.glob("*/report.html")]:
            file.unlink()
        for out, page in pages.items():
            self.assertEqual(self.call("report", out), f"{out}/report.html")
            self.assertTrue(self.text(f"{out}/report.html") == page, out)

    def test_an_edited_base_changes_no_seed(self):
        self.call("sweep", "goal.json", "--part", "1/1", "--out", "s")
        self.write("network.json", NETWORK | {"seed": 500})
        self.call("report", "s")
        self.assertEqual([row["seed"] for row in self.rows("s/sweep.csv")], ["1", "2", "1", "2"])
        self.assertEqual(self.read("s/stored-base.json"), NETWORK)
        self.assertIn("network.json: was changed after the runs", self.call("report", "s"))

    def test_a_sweep_gains_seeds_and_keeps_its_runs(self):
        self.call("sweep", "goal.json", "--out", "s")
        times = [row["wall_s"] for row in self.rows("s/times.csv")]
        self.call("sweep", "goal.json", "--out", "s", "--resume", "--set", "/repetitions=3")
        self.call("sweep", "goal.json", "--out", "fresh", "--set", "/repetitions=3")
        for name in ("sweep.json", "sweep.csv", "summary.csv", "findings.json"):
            self.assertEqual(self.text(f"s/{name}"), self.text(f"fresh/{name}"), name)
        self.assertEqual([row["wall_s"] for row in self.rows("s/times.csv") if row["repetition"] != "2"], times)

    def test_a_sweep_that_cannot_be_continued_names_only_what_changed(self):
        self.call("sweep", "goal.json", "--out", "s")
        self.call("sweep", "goal.json", "--out", "parts", "--part", "1/1")
        for words, changed in (
            (["--out=s", "--set=/repetitions=1"], "repetitions"),
            (["--out=parts", "--part=1/1", "--set=/repetitions=3"], "repetitions"),
            (["--out=s", "--set=/axes/0/name=other"], "axes"),
            (["--out=s", "--set=/repetitions=3", "--set=/seed=9"], "repetitions, seed"),
        ):
            self.assertIn(f"(changed since: {changed})", self.call("sweep", "goal.json", "--resume", *words, status=2))

    def test_parts_are_joined_in_a_moved_project(self):
        self.call("sweep", "goal.json", "--part", "1/1", "--out", "s")
        self.move()
        self.call("report", "s")
        self.assertIn("moved/network.json", self.text("s/sweep.json"))
        self.assertIn("stakemine run ../network.json ", self.page_data("s")["commands"][0])

    def test_a_table_of_the_user_stays_in_an_unfinished_study(self):
        self.call("sweep", "goal.json", "--part", "1/2", "--out", "s")
        self.write("s/summary.csv", "mine")
        self.assertIn("is yours", self.call("sweep", "goal.json", "--resume", "--out", "s", status=2))
        self.assertEqual(self.text("s/summary.csv"), "mine")

    def test_earlier_releases_keep_their_advice(self):
        for release, latency in (("0.3.0", "4us"), ("0.4.0", "4us"), ("0.5.0", "2ms")):
            shutil.copytree(stored_folders(release) / "scale", self.folder / release)
            for _ in ("from the tables", "from the page"):
                self.call("report", release)
                data = self.page_data(release)
                self.assertEqual(self.table("sizes", release)[0]["change"], f"--set /network/link/latency={latency}")
                self.assertFalse(data["notice"])

    def test_earlier_sweeps_keep_their_page_without_their_base(self):
        for release in ("0.4.0", "0.5.0"):
            shutil.copytree(stored_folders(release), self.folder, dirs_exist_ok=True)
            self.call("report", "sweep")
            before = self.page_data("sweep")
            (self.folder / "long.json").unlink()
            self.call("report", "sweep")
            self.assertEqual(self.page_data("sweep"), before)


if __name__ == "__main__":
    unittest.main()
