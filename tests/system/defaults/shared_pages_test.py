# SPDX-License-Identifier: Apache-2.0
"""The law that a page can be shared: no page has a folder of the user, or the cell of a feature.

Every folder's name and every odd cell has a mark, for which the tests search in the decoded data of each page.
"""

import json
import random
import re
import shlex
import shutil
import subprocess
import unittest
import urllib.request
from pathlib import Path

from data_case import NO_BASELINES, PROGRAM, DataCase
from releases import stored_folders

MARKS = re.compile(r"secret|quill|98765|9\.876e|/proc/self", re.IGNORECASE)
PROJECT = "secret O'Secret, \"secret\" trial"  # A config and a command must escape this name.
DATA = {"type": "csv", "path": "visits.csv", "label": "outcome", "text_columns": ["diagnosis"]}
MINERS = [{"name": "a/b", "count": 1}, {"name": "/rack/one.gpu", "count": 2}]
GAME = {"deviations": [], "repairs": [], "coalitions": False, "dynamics": False, "pairs": 64}


def data_of(page):
    return json.loads(re.search(r'id="data">([^<]*)<', page)[1])


def marks_in(page):
    """Returns each mark with the text around it. Writing the data again undoes all escapes that could hide one."""
    text = json.dumps(data_of(page), ensure_ascii=False) + re.sub(r"(?s)<script.*</script>", "", page)
    return [text[max(0, mark.start() - 60) : mark.end() + 60] for mark in MARKS.finditer(text)]


def visits(odd_cells, scale=1):
    """Returns the lines of a table. `odd_cells` has cells by row and column."""
    draw = random.Random(scale)
    rows = []
    for row in range(80):
        cells = [draw.randint(20, 80), scale * draw.randint(150, 400), draw.choice(["flu", "copd"])]
        cells.append(draw.choice(["well", "ill"]))
        rows.append(",".join(str(odd_cells.get((row, column), cell)) for column, cell in enumerate(cells)))
    return ["age,platelets,diagnosis,outcome", *rows]


class PageCase(DataCase):
    def setUp(self):
        super().setUp()
        self.project = self.folder / PROJECT
        (self.project / "secret-other").mkdir(parents=True)
        odd_cells = {(38, 1): 9876543210, (5, 2): "Mrs Quill", (6, 2): "mrs quill"}
        self.table = self.add("visits.csv", *visits(odd_cells))
        self.other_table = self.add("secret-other/visits.csv", *visits(odd_cells, scale=2))
        self.config = self.add_config("net.json")

    def add(self, name, *lines):
        return str(self.folder / self.write(f"{PROJECT}/{name}", *lines))

    def add_config(self, name, data=DATA, **sections):
        task = {"type": "learning", "data": data, "placement": {"type": "coordinator", "shards": 6}}
        config = {"rounds": 2, "task": task, "miners": MINERS, "report": NO_BASELINES}
        return self.add(name, json.dumps(config | sections))

    def make(self, name, *words, status=0):
        """Runs a command whose result has this name, and returns the result's path."""
        out = str(self.project / name)
        self.said = self.command(*words, "--out", out, status=status).stderr
        return out

    def data(self, name):
        return data_of((self.project / name / "report.html").read_text())

    def assert_shareable(self, pages):
        found = sorted(self.folder.rglob("*.html"))
        self.assertEqual(len(found), pages, found)
        for page in found:
            self.assertEqual(marks_in(page.read_text()), [], page)
        for file in [*self.folder.rglob("summary.json"), *self.folder.rglob("findings.json")]:
            self.assertNotRegex(file.read_text(), "(?i)quill|98765", file)


class Runs(PageCase):
    def test_only_the_terminal_quotes_cells(self):
        self.make("a", "run", self.config, "--set", f"/task/data/path={self.other_table}")
        self.assert_shareable(1)
        self.assertIn("9876543210 is so far", self.said)
        self.assertIn('"Mrs Quill" and "mrs quill" count', self.said)
        data = self.data("a")
        self.assertIn('visits.csv:40: column "platelets": a number is so far', data["summary"]["warnings"][1])
        command = "stakemine run net.json --set /task/data/path=visits.csv --out a"
        self.assertEqual(shlex.split(data["command"]), command.split())
        self.assertEqual(json.loads(data["config"])["task"]["data"]["path"], "visits.csv")
        self.assertEqual([group["name"] for group in data["groups"]], ["a/b", "/rack/one.gpu"])

    def test_the_law_finds_planted_faults(self):
        page = Path(self.make("a", "run", self.config), "report.html").read_text()
        for planted in ("/home/\\u0073ecret/visits.csv", "Mrs Qu\\u0069ll"):
            self.assertTrue(marks_in(page.replace("visits.csv", planted, 1)))

    def test_paths_that_leave_the_working_directory(self):
        up = f"../{self.folder.name}/{PROJECT}"
        self.command("run", f"{up}/net.json", "--out", f"{up}/a", "--set=/description=after ~/secret/notes")
        self.make("b", "run", self.config, "--set", f"/task/start_from=../{PROJECT}/a/model.json")
        self.assert_shareable(2)

    def test_a_command_with_plain_paths_stays(self):
        self.write("network.json", json.dumps({"rounds": 1, "task": {"type": "timing", "parameters": 10, "step_time": "1 s"}, "miners": MINERS}))
        words = ["run", "./network.json", "--out", "runs/a", "--set", "/network/link/bandwidth=1Mbit/s"]
        self.command(*words)
        page = (self.folder / "runs/a/report.html").read_text()
        self.assertEqual(data_of(page)["command"], " ".join(["stakemine", *words]))

    def test_names_of_classes_stay(self):
        self.add("visits.csv", *visits({(row, 3): "Well" for row in range(9)}))
        self.make("a", "run", self.config)
        self.assertIn('"Well" and "well" count as two values', self.data("a")["answer_basis"])

    def test_files_that_differ(self):
        self.add("north.csv", *visits({(row, 1): 98765 + row % 9 - 4 for row in range(80)}))
        self.add("south.csv", *visits({(row, 2): f"quill {row % 2}" for row in range(80)}))
        data = {"type": "csv_files", "paths": ["north.csv", "south.csv"], "label": "outcome"}
        self.make("a", "run", self.add_config("files.json", data | {"text_columns": ["diagnosis"]}))
        self.assertRegex(self.said, "(?s)median.*quill")
        self.assert_shareable(1)

    def test_a_text_that_a_stored_model_lacks(self):
        self.add("visits.csv", *visits({}))
        model = self.make("a", "run", self.config) + "/model.json"
        self.add("visits.csv", *visits({(row, 2): "Mrs Quill" for row in range(9)}))
        self.make("b", "run", self.config, "--set", f"/task/start_from={model}")
        self.assertIn('no feature for "Mrs Quill"', self.said)
        self.assert_shareable(2)

    def test_cells_that_inspect_copies_into_a_config(self):
        self.add("visits.csv", *visits({(row, 1): "<98765" for row in range(8)}))
        proposed = self.command("inspect", self.table, "--label", "outcome").stdout
        self.assertIn("<98765", proposed)
        config = self.add("proposed.json", proposed)
        self.make("a", "run", config, "--rounds=1", "--set", "/task/data/missing=drop_row")
        self.assertIn('8 with "<98765"', self.said)
        self.make("w.html", "whatif", config, "--vary", "/rounds=1,2", "--seeds=1")
        self.assert_shareable(2)


class Studies(PageCase):
    def add_sweep(self, **members):
        axis = {"pointer": "/task/data/path", "values": [self.table, self.other_table]}
        sweep = {"base": "net.json", "axes": [axis], "repetitions": 1, "metrics": ["round_s"]}
        return self.add("grid.json", json.dumps(sweep | members))

    def test_a_sweep_over_files(self):
        self.make("s", "sweep", self.add_sweep(keep_runs="all"))
        self.assertEqual(self.data("s")["axes"][0]["labels"], ["folder-1/visits.csv", "folder-2/visits.csv"])
        self.assert_shareable(3)
        before = self.data("s")
        self.command("report", str(self.project / "s"))
        self.assertEqual(self.data("s"), before)

    def test_the_error_of_a_failed_run(self):
        self.add("secret-other/visits.csv", *visits({(70, 1): "Mrs Quill"}))
        self.make("s", "sweep", self.add_sweep(), status=1)
        self.assertIn("is not a number", json.dumps(self.data("s")))
        self.assert_shareable(1)

    def test_plans(self):
        (self.project / "secret configs").mkdir()
        config = self.add_config("secret configs/plan.json", DATA | {"path": self.table})
        self.make("p", "plan", "--require", "test_accuracy >= 0", "--seeds=1", "--least", "/rounds=1,2", config)
        self.make("d", "plan", self.add_sweep(least="round_s"))
        self.assert_shareable(4)

    def test_incentives(self):
        rewards = {"emission_per_epoch": 1000, "reward": "work"}
        self.make("i", "incentives", self.add_config("game.json", incentives=rewards, game=GAME))
        self.assert_shareable(1)

        # Without its conclusions, this page cannot be drawn again, so `report` cleans the data in it.
        (self.project / "i/conclusions.json").unlink()
        page = self.project / "i/report.html"
        page.write_text(page.read_text().replace("game.json", "/home/secret/game.json"))
        self.assertTrue(marks_in(page.read_text()))
        self.command("report", str(page.parent))
        self.assertEqual(marks_in(page.read_text()), [])

    def test_whatif(self):
        files = f"/task/data/path=visits.csv,{json.dumps(self.other_table)}"
        page = Path(self.make("w.html", "whatif", self.config, "--vary", files, "--seeds=1")).read_text()
        self.assertEqual(data_of(page)["controls"][0]["values"], ["visits.csv", "folder-1/visits.csv"])
        self.assert_shareable(1)

    def test_the_page_that_the_hub_offers(self):
        config = json.loads(Path(self.config).read_text())
        config["task"]["data"] = DATA | {"path": self.table}
        body = {"config": config, "seeds": 1, "controls": [{"pointer": "/rounds", "values": [1, 2]}]}
        words = [PROGRAM, "hub", str(self.project), "--port=0"]
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as hub:
            try:
                address, token = re.match(r"(http://[^/]+).*=(\w+)", hub.stdout.readline()).groups()
                headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
                request = urllib.request.Request(f"{address}/api/share", json.dumps(body).encode(), headers)
                page = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).read().decode()
            finally:
                hub.terminate()
        self.assertEqual(marks_in(page), [])


class Comparisons(PageCase):
    def compare(self, words, other_words):
        """The two results have the same name."""
        folders = [self.make("r", *words), self.make("secret-other/r", *words, *other_words)]
        self.command("report", *folders, "--out", str(self.folder / "both.html"))
        self.assert_shareable(3)
        return data_of((self.folder / "both.html").read_text())

    def test_runs(self):
        data = self.compare(["run", self.config], ["--set", f"/task/data/path={self.other_table}"])
        self.assertEqual([run["directory"] for run in data["runs"]], ["folder-1/r", "folder-2/r"])

    def test_configs_that_list_different_cells(self):
        listing = self.add_config("listing.json", DATA | {"missing": "drop_row", "missing_texts": ["Quill?"]})
        self.make("runs.html", "report", self.make("a", "run", self.config), self.make("b", "run", listing))
        self.assert_shareable(3)
        self.assertIn("/task/data/missing_texts", (self.project / "runs.html").read_text())

    def test_scaling_studies(self):
        words = ["scale", self.config, "--nodes=3,6", "--repetitions=1", "--threads=1"]
        self.compare(words, ["--no-advice", "--set", f"/task/data/path={self.other_table}"])

    def test_stress_tests(self):
        self.compare(["stress", self.config, "--duration=0.02", "--threads=1"], [])
        self.command("report", str(self.project / "r"))
        self.assert_shareable(3)


class EarlierReleases(PageCase):
    def test_their_folders(self):
        for release in ("0.1.0", "0.6.0", "0.15.0"):
            shutil.copytree(stored_folders(release), self.project, dirs_exist_ok=True)
            for name in ("model", "sweep", "scale", "stress", "design-plan", "field-plan", "incentives"):
                stored = self.project / name
                if not (stored / "manifest.json").exists():
                    continue
                with self.subTest(release=release, name=name):
                    subprocess.run([PROGRAM, "report", name], cwd=self.project, capture_output=True, check=True)
                    self.assertEqual(marks_in((stored / "report.html").read_text()), [])
                shutil.rmtree(stored)

    def test_a_stored_warning_with_a_cell(self):
        folder = Path(self.make("a", "run", self.config))
        summary = folder / "summary.json"
        summary.write_text(summary.read_text().replace("a number is so far", "9876543210 is so far"))
        self.assertIn("9876543210", summary.read_text())
        self.command("report", str(folder))
        self.assertEqual(marks_in((folder / "report.html").read_text()), [])


if __name__ == "__main__":
    unittest.main()
