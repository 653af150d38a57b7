# SPDX-License-Identifier: Apache-2.0
"""In every kind of table, a row that is commented out is either skipped or refused."""

import json
import subprocess
import unittest
from pathlib import Path

from table_files import HEADER, PROGRAM, InFolder, column_of, patients, regions_config, write_csv, write_workbook

PINGS = ["Oslo,Lima,200", "Oslo,Pune,120", "Lima,Pune,300"]


class Comments(InFolder):
    def run_lines(self, lines, *words):
        """Runs the proposal for a file. Returns the run's standard error."""
        Path("file.txt").write_text("".join(f"{line}\n" for line in lines))
        return self.run_config(self.inspect("file.txt", *words)[0] | {"rounds": 1}).stderr

    def warned(self):
        return [text for text in self.summary().get("warnings", []) if "comment" in text]

    def assert_warned(self, start):
        self.assertEqual(len(self.warned()), 1, self.warned())
        self.assertIn(f": {start}", self.warned()[0])


class Links(Comments):
    def test_a_comment_at_any_place_changes_nothing(self):
        named = ["hub,alder,5", "alder,birch,7", "hub,cedar,9", "birch,elm,4"]
        for header, rows, comment in (
            (["from,to,latency_ms"], named, "#birch,cedar,300"),
            (["from,to,latency_ms"], named, " # old, slow, removed"),
            (["id,from,to,latency_ms"], [f"{i},{row}" for i, row in enumerate(named)], "#9,birch,fir,300"),
            ([], named, "#birch,cedar,300"),
            ([], ["a,b", "b,c", "c,d", "d,a"], "# links of our lab"),
            ([], ["0 1", "1 2", "2 3", "0 3"], "#1 3"),
            ([], ["hub a 5", "hub b 7", "b d 3", "d e 4"], "# a c 300"),
            (["name stake"], ["a 10", "c 30", "d 5"], "# b 500"),
            (["from,to,rtt_ms"], PINGS, "#Oslo,Rome,900"),
            (["validator,miner,weight"], ["0,0,0.5", "0,1,0.5", "1,0,0.2", "1,1,0.8"], "#1,2,0.9"),
        ):
            self.run_lines([*header, *rows])
            clean = self.summary()["digest"], Path("run/miners.csv").read_text()
            for position in (0, 2, len(rows)):
                with self.subTest(comment, header=header, place=position):
                    said = self.run_lines([*header, *rows[:position], comment, *rows[position:]])
                    self.assertEqual((self.summary()["digest"], Path("run/miners.csv").read_text()), clean)
                    self.assertIn("skipped", said)
                    self.assertNotIn("may be a comment", said)

    def test_the_result_names_a_skipped_link(self):
        self.run_lines(["from,to,latency_ms", "hub,a,5", "#ops,hub,300", "hub,b,7"])
        self.assert_warned("line 3 is skipped as a comment")

    def test_a_node_that_the_config_names_is_no_comment(self):
        Path("a.csv").write_text("from,to,latency_ms\n#hub,a,5\n#hub,b,7\na,b,9\n#old,a,300\n")
        pings = {"path": "a.csv", "columns": ["from", "to", "latency_ms"]}
        config = regions_config(pings, ("#hub", "a", "b"))
        graph = {"type": "graph", "topology": {"path": "a.csv"}}
        for network in (graph | {"hub": {"node": "#hub"}}, graph | {"nodes": [{"name": "#hub"}]}, config["network"]):
            with self.subTest(network):
                self.run_config(config | {"network": network})
                self.assertCountEqual(column_of("run/miners.csv", "place"), ["#hub", "a", "b"])
                self.assert_warned("line 5 is skipped as a comment")

    def test_names_may_begin_with_the_mark(self):
        for rows, places in (
            ("#1,#2 #2,#3", "#1 #2 #3"),
            ("#1,#2 ##2,#3 #1,hub", "#1 #2 hub"),
            ("#1,a hub,#1", "#1 a hub"),
            ("#1,hub #2,hub", "#1 #2 hub"),
            ('"#1",hub a,hub', "#1 a hub"),
            ("a,#1 #a,#2", "#1 a"),
        ):
            with self.subTest(rows):
                self.run_lines(["from,to", *rows.split()], "--as=links")
                self.assertCountEqual(column_of("run/miners.csv", "place"), places.split())

    def test_a_name_counts_at_any_distance(self):
        said = self.run_lines(["from,to", "#1,a", "#2,a", *(f"a,n{i}" for i in range(1100)), "a,#1"], "--as=links")
        self.assertIn("line 3 is skipped as a comment", said)

    def test_pings_may_come_from_a_pipe(self):
        config = regions_config({"path": "/dev/stdin", "columns": ["from", "to", "ms"], "unit": "ms"})
        Path("config.json").write_text(json.dumps(config))
        text = "\n".join(["from,to,ms", "#Oslo,Lima,9", *PINGS])
        done = subprocess.run([PROGRAM, "run", "config.json"], input=text, capture_output=True, text=True, check=True)
        self.assertIn("line 2 is skipped as a comment", done.stderr)


class OtherTables(Comments):
    def test_the_refusal_names_the_line(self):
        for lines in (
            ["name,stake,latency_ms", "alder,100,5", "#cedar,5000,7", "elm,100,9"],
            [",Oslo,Lima,Pune", "Oslo,0,200,120", "#Lima,200,0,300", "Pune,120,300,0"],
            ["miner,down_from,up_at", "alder,10,20", "#birch,30,40", "cedar,50,60"],
            ["task,duration_s", "a,5", "#b,700", "c,9"],
        ):
            with self.subTest(lines[0]):
                Path("file.txt").write_text("".join(f"{line}\n" for line in lines))
                self.assertIn('"#" begins line 3', self.command("inspect", "file.txt", status=2).stderr)
                self.run_lines(lines, "--format=comments=false")

    def test_a_workbook_is_refused_too(self):
        self.need_workbooks()
        rows = [["name", "stake"], ["alder", 1], ["#cedar", 50], ["elm", 2]]
        for path in (write_csv("a.csv", rows), write_workbook("a.xlsx", rows)):
            self.assertIn('"#" begins line 3', self.read_column(path, status=2)[1])

    def test_evident_names_get_no_warning(self):
        for lines in (
            ["name,stake", "alder,1", '"#2",50'],
            ["name,stake", "#1,1", "#2,50", "Total,51"],
            ['[{"name": "alder", "stake": 1}, {"name": "#2", "stake": 50}]'],
        ):
            with self.subTest(lines):
                self.run_lines(lines)
                self.assertEqual(column_of("run/miners.csv", "name")[1], "#2")
                self.assertEqual(self.warned(), [])

    def test_an_error_says_that_the_line_may_be_a_comment(self):
        _, said = self.read_column(write_csv("a.csv", [["stake"], [1], ["#50"], [2]]), status=2)
        self.assertRegex(said, "a.csv:3: .*if this line is a comment, remove it")

    def test_all_parts_of_learning_data_give_one_refusal(self):
        rows = [[f"patient {i:0200}", *row[1:]] for i, row in enumerate(patients(24_000))]
        for row in rows[8::3000]:
            row[0] = f"#{row[0]}"
        data = {"type": "csv", "path": write_csv("a.csv", [HEADER, *rows]), "label": "outcome", "ignore": HEADER[:1]}
        config = {"seed": 1, "rounds": 1, "task": {"type": "learning", "data": data}, "miners": [{"count": 2}]}
        said = self.run_config(config, status=2).stderr
        self.assertIn('"#" begins lines 10, 3010, 6010, 9010, 12010 and 3 more', said)


if __name__ == "__main__":
    unittest.main()
