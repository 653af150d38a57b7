# SPDX-License-Identifier: Apache-2.0
"""The labels, tables and figures of a sweep from Python."""

import csv
import json
import math
import pathlib
import re
import shutil
import statistics
import sys
import tempfile
import unittest

import stakemine as sm
from stakemine._cross_table import CrossTable

import manual_examples

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow  # noqa: E402
from needs import needs, skip_without  # noqa: E402

DATA = {"type": "make_blobs", "n_samples": 90, "n_features": 2, "centers": 3, "cluster_std": 6}
NETWORK = {"seed": 1, "rounds": 4, "miners": [{"count": 5}], "task": {"type": "learning", "data": DATA}}
RATE = "/task/training/learning_rate"
AXES = {"/aggregation": ["mean", {"type": "trimmed_mean", "byzantine_share": 0.2}], RATE: [0.001, 0.01, 0.1]}
LABELS = {"/aggregation": ["R&D_1", "trim 20 %"]}


def curves_of(page):
    return json.loads(re.search(r'id="data">(.*?)</script>', page, re.DOTALL)[1])["curves"]["cells"]


class Labels(unittest.TestCase):
    def test_are_short_by_default(self):
        top = [{"type": "top_k", "share": share} for share in (0.1, 0.5)]
        for pointer, values, expected in (
            ("/aggregation", AXES["/aggregation"], ["mean", "trimmed_mean"]),
            (
                "/exchange/compression",
                [[], top[:1], top[1:], [top[0], "sign"]],
                ["none", "top_k, share 0.1", "top_k, share 0.5", "top_k + sign"],
            ),
            (
                "/network",
                [{"hub": {"bandwidth": f"{n} Mbit/s"}} for n in (1, 2)],
                ["bandwidth 1 Mbit/s", "bandwidth 2 Mbit/s"],
            ),
            ("/aggregation", [lambda r: r.updates[0], lambda r: r.updates[1]], ["<lambda> (1)", "<lambda> (2)"]),
        ):
            self.assertEqual(sm.sweep(NETWORK, {pointer: values}, seeds=1).runs.iloc[:, 0].tolist(), expected)

    def test_must_fit_their_axis(self):
        for labels in ({"/rounds": ["a"]}, {RATE: ["a", "b"]}, {RATE: ["a", "b", "a"]}, {RATE: "abc"}, ["a"]):
            with self.subTest(labels), self.assertRaisesRegex(sm.ConfigError, "^labels: "):
                sm.sweep(NETWORK, AXES, labels=labels)


class Sweeps(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.sweep = sm.sweep(NETWORK, AXES, labels=LABELS, seeds=2, metrics=["test_accuracy"], out=cls.folder / "sweep")
        last = {"/aggregation": AXES["/aggregation"][1], RATE: 0.1}
        runs = [sm.run(NETWORK, set=last, seed=seed).rounds.test_accuracy for seed in (1, 2)]
        cls.last_curve = [statistics.mean(pair) for pair in zip(*runs)]
        cls.last_margin = (
            12.7062 * abs(runs[0].iloc[-1] - runs[1].iloc[-1]) / 2
        )  # Student's t with one degree of freedom

    def test_pass_no_escape_code_on(self):
        table = CrossTable([["rule", "accuracy"], ["\x1b[2Jmean\x9b", "0.9"]])
        for text in (table.markdown(), table.latex()):
            self.assertNotRegex(text, "[\x1b\x9b]")
            self.assertIn("2Jmean", text)

    def test_give_one_axis_against_the_other(self):
        rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in self.sweep.to_markdown().splitlines()]
        self.assertEqual(rows[0], ["aggregation / learning_rate", "0.001", "0.01", "0.1"])
        self.assertEqual([row[0] for row in rows[2:]], LABELS["/aggregation"])
        mean, low, high = map(float, re.fullmatch(r"(.*) \((.*) to (.*)\)", rows[3][3]).groups())
        self.assertAlmostEqual(mean, self.last_curve[-1], delta=0.05)
        self.assertAlmostEqual(mean * math.log(mean / low), self.last_margin, delta=0.05)  # on a logarithmic scale
        self.assertEqual(high, 1)
        latex = self.sweep.to_latex(rows="learning_rate").splitlines()
        self.assertEqual(latex[2], r"learning\_rate / aggregation & R\&D\_1 & trim 20 \% \\")
        self.assertTrue(latex[6].endswith(rows[3][3] + r" \\"), latex)
        self.assertEqual(CrossTable([["1 ± 2"]]).latex().splitlines()[2], r"1 $\pm$ 2 \\")
        with self.assertRaisesRegex(sm.ConfigError, "expected one of test_accuracy"):
            self.sweep.to_latex("accuracy")

    def test_keep_an_interval_within_the_range_of_its_figure(self):
        changes = {"/faults/loss/rate": 1e-9, "/protocol/deadline": "1 h", "/rounds": 1}
        sweep = sm.sweep("star-scaling", {"/miners/0/count": [10]}, set=changes, seeds=3, metrics=["lost_share"])
        self.assertIn("| 0 (0 to 0.103) |", sweep.to_markdown("lost_share"))

    def test_say_if_a_cell_leaves_out_runs(self):
        target = self.sweep.runs.test_accuracy.iloc[:2].max()
        sweep = sm.sweep(NETWORK, {RATE: AXES[RATE][:1]}, seeds=2, target=target, set={"/task/evaluation/every": 4})
        self.assertIn("(1 of 2 runs) |", sweep.to_markdown("time_to_target_s"))
        self.assertNotIn("runs", sweep.to_markdown())

    def test_have_the_learning_curve_of_each_cell_also_when_reported_again(self):
        curves = curves_of(self.sweep.page)
        self.assertEqual([[point[0] for point in curve] for curve in curves], [[1, 2, 3, 4]] * 6)
        for point, expected in zip(curves[-1], self.last_curve):
            self.assertAlmostEqual(point[1], expected, 5)
        self.assertEqual(curves_of(sm.report(self.folder / "sweep").read_text(encoding="utf-8")), curves)

    @needs("Chromium", shutil.which("chromium"))
    @slow
    def test_are_saved_as_figures(self):
        if "Apache ECharts, which draws" not in self.sweep.page:
            skip_without(self, "the chart library, which `tools/bootstrap --page` installs")
        figures = self.folder / "figures"
        sm.report(self.folder / "sweep", figures=figures)
        self.assertTrue((figures / "learning-curves-aggregation-trim-20.pdf").read_bytes().startswith(b"%PDF"))
        with open(figures / "learning-curves-aggregation-trim-20.csv", newline="", encoding="utf-8") as file:
            self.assertAlmostEqual(float(list(csv.reader(file))[-1][2]), self.last_curve[-1], 5)
        table = figures / "tables/test-accuracy-by-learning-rate-and-aggregation.tex"
        self.assertIn(r"trim 20", table.read_text(encoding="utf-8"))

    def test_keep_their_page_if_they_have_functions(self):
        rule = {"/aggregation": lambda r: r.updates[0]}
        for name, axes, changes in (
            ("axis", {key: [value] for key, value in rule.items()}, {}),
            ("set", {RATE: [1]}, rule),
        ):
            options = {"set": changes, "seeds": 2, "out": self.folder / name}
            with self.assertWarnsRegex(RuntimeWarning, "resume=True and without `part`"):
                sm.sweep(NETWORK, axes, part="1/2", **options)
            sweep = sm.sweep(NETWORK, axes, resume=True, **options)
            self.assertEqual(len(sweep.runs), 2)
            self.assertEqual(sm.report(self.folder / name).read_text(encoding="utf-8"), sweep.page)

    def test_open_from_their_journal_if_they_have_functions(self):
        axes = {"/aggregation": [lambda r: r.updates[0], "mean"], "/seed": [7, 20]}
        whole = sm.sweep(NETWORK, axes, seeds=2, out=self.folder / "killed")
        for name in ("sweep.csv", "summary.csv", "report.html"):
            (self.folder / "killed" / name).unlink()
        with self.assertWarnsRegex(RuntimeWarning, "need the parts that were written in Python"):
            opened = sm.open(self.folder / "killed")
        self.assertTrue(opened.runs.equals(whole.runs) and opened.summary.equals(whole.summary))
        self.assertIsNone(opened.answer)

    def test_refuse_a_folder_for_figures_that_is_a_file(self):
        with self.assertRaisesRegex(sm.ConfigError, "not a folder"):
            sm.report(self.folder / "sweep", figures=__file__)

    def test_print_what_the_manual_shows(self):
        manual_examples.check_example(self, "code/python.md")


if __name__ == "__main__":
    unittest.main()
