# SPDX-License-Identifier: Apache-2.0
"""Laws on random tables: CSV and a workbook give the same model, and every proposal runs without diverging.

tests/python/frames_test.py adds DataFrames.
"""

import csv
import os
import unittest
from pathlib import Path

from random_table import RandomTable
from table_files import InFolder

SEEDS = range(int(os.environ.get("STAKEMINE_RANDOM_TABLES", "12")))


def read_table(path):
    return list(csv.DictReader(Path(path).read_text().splitlines()))


class RandomTables(InFolder):
    def test_csv_and_a_workbook_give_the_same_model(self):
        self.need_workbooks()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                table = RandomTable(seed)
                of_csv, _ = self.learn(table.write_csv("a.csv"), "--label=outcome")
                of_workbook, _ = self.learn(table.write_workbook("a.xlsx"), "--label=outcome")
                self.assertEqual(of_workbook, of_csv)
                self.assertEqual(*(self.command("predict", "run", path).stdout for path in ("a.csv", "a.xlsx")))

    def test_every_proposal_runs_without_diverging(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                table = RandomTable(seed)
                self.learn(table.write_csv("a.csv"), "--label=outcome", rounds=None)
                losses = [float(row["train_loss"]) for row in read_table("run/rounds.csv") if row["train_loss"]]
                self.assertLessEqual(losses[-1], min(losses) * 1.001)
                if table.predicts_number:
                    largest = max(abs(value) for value in table.columns["outcome"] if value is not None)
                    for miner in read_table("run/miners.csv"):
                        self.assertLess(float(miner.get("test_rmse_alone") or 0), 10 * largest)


if __name__ == "__main__":
    unittest.main()
