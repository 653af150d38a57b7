# SPDX-License-Identifier: Apache-2.0
"""The names of hospitals and wards in a table decide which miner holds a row, and tariffs are read as amounts."""

import unittest

from table_files import InFolder, column_of, write_csv

ROWS = {"Mercy General": 20, "north": 40, "West": 80}


class Hospitals(InFolder):
    def place(self, miners):
        """Returns the hospital of each miner, and the notes."""
        rows = [
            [name, i % 17, i % 3 % 2, "train" if i < count else "test"]
            for name, count in ROWS.items()
            for i in range(count + count // 4)
        ]
        config, _ = self.inspect(write_csv("rows.csv", [["hospital", "age", "outcome", "split"], *rows]))
        said = self.run_config(config | {"rounds": 1, "miners": miners}).stderr
        names = column_of("run/miners.csv", "name")
        self.assertEqual(column_of("run/miners.csv", "shards", int), [ROWS[name] for name in names])
        self.assertEqual(column_of("run/miners.csv", "test_rows", int), [ROWS[name] // 4 for name in names])
        return names, said

    def test_a_group_gets_the_rows_with_its_name(self):
        for given in (["north", "Mercy General", "West"], ["hospital_north", "mercy", "west"]):
            names, said = self.place([{"name": name} for name in given])
            self.assertEqual(names, ["north", "Mercy General", "West"])
            self.assertNotIn("order alone", said)
        names, _ = self.place([{"name": "West"}, {"name": "others", "count": 2}])
        self.assertEqual(names, ["West", "Mercy General", "north"])

    def test_a_listed_miner_gets_the_rows_with_its_name(self):
        write_csv("sites.csv", [["hospital", "stake"], ["West", 1], ["north", 2], ["Mercy General", 3]])
        names, _ = self.place([{"stake": {"type": "csv", "path": "sites.csv", "column": "stake"}}])
        self.assertEqual(names, ["West", "north", "Mercy General"])

    def test_a_name_without_rows_gets_a_warning(self):
        _, said = self.place([{"name": name} for name in ("nroth", "West", "Mercy General")])
        self.assertRegex(said, r'warning: .*miner 0 \(nroth\) gets the rows of "north"')

    def test_show_takes_names(self):
        self.place([{"name": "all", "count": 3}])
        shown = [self.command("show", "run", "--miner", miner).stdout for miner in ("north", "2")]
        self.assertEqual(*shown)
        self.assertIn("names 3 miners", self.command("show", "run", "--miner=all", status=2).stderr)
        self.assertIn('did you mean "West"', self.command("show", "run", "--miner=west", status=2).stderr)

    def test_tariffs_are_amounts(self):
        rows = [["ABC"[i % 3], 20 + i % 53, 500 * (1 + i % 8)] for i in range(200)]
        for label, model in (("price_range", "softmax_regression"), ("Total Cost", "linear_regression")):
            config, _ = self.inspect(write_csv("rows.csv", [["Ward", "age", label], *rows]))
            self.assertEqual(config["task"]["model"], model)
        said = self.run_config(config, "--rounds=1", "--set=/task/model=softmax_regression").stderr
        self.assertIn("takes its 8 values for unrelated classes", said)

    def test_wards_hold_rows(self):
        for name, wards in (("Ward", [1.1, 1.2, 2.1]), ("Hospital Ward", [1, 2, 3]), ("Ward", [*range(1, 25), "ICU"])):
            rows = [[wards[i % len(wards)], 20 + i % 53, i % 2] for i in range(220)]
            config, _ = self.inspect(write_csv("rows.csv", [[name, "age", "outcome"], *rows]))
            self.assertEqual(config["task"]["placement"], {"type": "column", "column": name})
            self.assertEqual(config["miners"][0]["count"], len(wards))


if __name__ == "__main__":
    unittest.main()
