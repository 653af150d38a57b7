# SPDX-License-Identifier: Apache-2.0
"""Scores are those of new patients, also if a patient has several rows."""

import sys
from pathlib import Path
import random
import unittest

from table_files import InFolder, write_csv

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

COLUMNS = ["patient_id", *(f"v{i}" for i in range(8)), "outcome"]


def visits(seed, patients, each):
    """The features tell who the patient is, and the label is a coin's for each patient."""
    draw = random.Random(seed)
    rows = []
    for patient in range(patients):
        centre, label = [draw.gauss(50, 10) for _ in COLUMNS[2:]], draw.choice(["ill", "well"])
        rows += [[f"P{patient}", *(round(draw.gauss(x, 2), 1) for x in centre), label] for _ in range(each)]
    return rows


class Groups(InFolder):
    @slow
    def test_on_noise_the_interval_covers_chance_in_nine_of_ten_tables(self):
        tables, covered = 40, 0
        for seed in range(tables):
            self.learn(write_csv("a.csv", [COLUMNS, *visits(seed, 20 + 2 * seed, 20 - seed // 3)]), rounds=10)
            judgement = self.summary()["judgement"]
            covered += judgement["low"] <= 0.5 <= judgement["high"]
        print(f"[figure] covered: {covered} of {tables}")
        self.assertGreaterEqual(covered, 0.9 * tables)

    def test_patients_far_apart_in_the_file_fall_on_one_side(self):
        rows = visits(1, 1200, 2)
        model, _ = self.learn(write_csv("a.csv", [COLUMNS, *rows[::2], *rows[1::2]]), rounds=1)
        marks = model["split"]["test_rows"]
        self.assertEqual(marks[:300], marks[300:])
        self.assertEqual([self.summary()["test_rows"][key] for key in ("count", "groups")], [600, 300])

    def test_repeating_each_row_narrows_no_interval(self):
        widths = []
        for times in (2, 10):
            rows = [[["north", "south"][i % 2], *row] for i, row in enumerate(visits(2, 160, 1)) for _ in range(times)]
            config, _ = self.inspect(write_csv("a.csv", [["hospital", *COLUMNS], *rows]))
            self.run_config({**config, "rounds": 3})
            # 40 patients, times (1.960 / 2.023)² for Student's quantile; 39 if the rows were very many.
            self.assertAlmostEqual(self.summary()["test_rows"]["effective_for_accuracy"], 37, delta=0.6)
            gain = self.summary()["compare"]["all"]["joining"]
            widths.append(gain["high"] - gain["low"])
        self.assertGreater(widths[1], 0.7 * widths[0])

    def test_a_split_column_that_divides_patients_gets_a_warning(self):
        rows = [[*row, int(i % 4 == 0)] for i, row in enumerate(visits(1, 20, 4))]
        _, said = self.learn(write_csv("a.csv", [[*COLUMNS, "is_test"], *rows]))
        self.assertIn("20 of 20 test rows belong to groups that also have training rows", said)

    def test_copies_are_counted_unless_chance_explains_them(self):
        rows = [row[1:] for row in visits(1, 60, 1)]
        marked = [[*row, int(i >= 50)] for i, row in enumerate(rows + rows[:5])]
        _, said = self.learn(write_csv("a.csv", [[*COLUMNS[1:], "is_test"], *marked]))
        self.assertIn("5 of 15 test rows equal a training row", said)
        self.assertEqual(self.summary()["test_rows"]["copies"], 5)
        coarse = [[int(row[0] > 50), int(row[1] > 50), row[-1]] for row in rows]
        self.assertNotIn("equal a training row", self.learn(write_csv("a.csv", [["a", "b", "outcome"], *coarse]))[1])


if __name__ == "__main__":
    unittest.main()
