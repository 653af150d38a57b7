# SPDX-License-Identifier: Apache-2.0
"""Tables that can be read, but are probably not what their owner thinks."""

import random
import unittest
from pathlib import Path

from table_files import HEADER, InFolder, column_of, patients, write_csv, write_workbook


class Doubts(InFolder):
    def test_a_typing_error_is_named_with_its_line_and_a_long_tail_is_not(self):
        draw = random.Random(1)
        rows = [[round(draw.gauss(130, 20)), draw.lognormvariate(0, 1.5), draw.randrange(2)] for _ in range(600)]
        header = ["pressure", "cost", "outcome"]
        self.assertNotIn("so far from", self.learn(write_csv("a.csv", [header, *rows]))[1])
        rows[301][0] = 16020
        said = self.learn(write_csv("a.csv", [header, *rows]))[1]
        self.assertEqual(said.count('a.csv:303: column "pressure": 16020 is so far from'), 2, said)

    def test_a_label_in_columns_of_0_and_1(self):
        draw = random.Random(1)
        kinds = [draw.choice("abcd") for _ in range(200)]
        for label, warnings in ((str, 2), (lambda kind: int(kind == "d"), 2), (lambda _: draw.choice("abcd"), 0)):
            rows = [[draw.random(), *(int(kind == letter) for letter in "abc"), label(kind)] for kind in kinds]
            said = self.learn(write_csv("a.csv", [["x", "a", "b", "c", "outcome"], *rows]))[1]
            self.assertEqual(said.count('"a", "b", "c" together tell "outcome"'), warnings, said)

    def test_two_rows_of_headers(self):
        rows = "".join(f"{i % 7},{i % 5},{i % 11},{i % 3},{'ab'[i % 2]}\n" for i in range(40))
        for upper in ("left,,right,,", "left,left,right,right,result"):
            Path("a.csv").write_text(f"{upper}\nlow,high,low,high,outcome\n{rows}")
            self.assertIn("lines 1 and 2 look like two rows of headers", self.inspect("a.csv")[1])

    def test_a_second_sheet_with_the_same_columns(self):
        self.need_workbooks()
        first, words = [HEADER, *patients()], "its rows are not read"
        self.assertNotIn(words, self.learn(write_workbook("a.xlsx", first, [[name, "text"] for name in HEADER]))[1])
        self.assertIn(words, self.learn(write_workbook("a.xlsx", first, [HEADER, *patients(30)]))[1])
        self.assertIn(words, self.command("predict", "run", "a.xlsx").stderr)

    def test_edge_lists_are_no_learning_data(self):
        for text in (
            "0 1 2\n1 2 3\n2 3 4\n",
            "1,2,2.0\n2,3,3.0\n3,4,4.0\n",
            "a b {'latency': 2}\nb c {'note': 'x, y: z', 'latency': '3 ms'}\nc d {'latency': np.float64(4.0)}\n",
            "(0, 0) (0, 1) {'delay': 2}\n(0, 1) (1, 1) {'delay': 3}\n(1, 1) (1, 2) {'delay': 4}\n",
        ):
            Path("net").write_text(text)
            self.run_config(self.inspect("net")[0])
            latencies = column_of("run/miners.csv", "path_latency_s", float)
            self.assertEqual([round(1000 * latency) for latency in latencies], [0, 2, 5, 9], text)
        Path("net").write_text("a b {}\nb c {'latency'}\n")
        self.assertIn("net:2: the dictionary", self.command("inspect", "net", status=2).stderr)
        rows = [[i % 7, i % 5, i % 2] for i in range(3, 60)]
        self.assertEqual(self.inspect(write_csv("a.csv", rows))[0]["task"]["type"], "learning")


if __name__ == "__main__":
    unittest.main()
