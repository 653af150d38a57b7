# SPDX-License-Identifier: Apache-2.0
"""A law on random tables: a DataFrame gives the model and the predictions of the same table in a file."""

import json
import pathlib
import sys
import unittest
import warnings

import pandas as pd
import stakemine as sm

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "system/tables"))
from random_table import RandomTable
from table_files import InFolder


def train(path):
    config = sm.inspect(path, label="outcome")
    config["task"].pop("compare", None)
    sm.run(config, rounds=3, out="run", force=True, threads=1)
    return json.loads(pathlib.Path("run/model.json").read_text())["parameters"]


class RandomFrames(InFolder):
    def test_a_frame_is_the_same_table(self):
        for seed in range(8):
            with self.subTest(seed=seed), warnings.catch_warnings():
                warnings.simplefilter("ignore")
                table = RandomTable(seed)
                frame = pd.DataFrame(table.columns)
                frame.to_csv("frame.csv", index=False)
                self.assertEqual(train("frame.csv"), train(table.write_csv("a.csv")))
                pd.testing.assert_frame_equal(sm.predict("run", frame), sm.predict("run", "a.csv"), check_exact=True)


if __name__ == "__main__":
    unittest.main()
