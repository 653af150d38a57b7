# SPDX-License-Identifier: Apache-2.0
"""The results of a private run show neither rare values of the data nor their counts."""

import json
import math
import unittest
from typing import Any

from data_case import DataCase

PRIVACY = {"privacy": {"clip": 1, "noise_multiplier": 5}}
CATEGORIES = [{"column": "diagnosis", "texts": ["copd", "asthma", "gout", "never seen"]}]


class PrivateModel(DataCase):
    def table(self, special: str = "3,0,copd") -> None:
        """Writes 60 training rows. One of them has these cells."""
        rows = [f"{row % 7},0,{('asthma', 'copd')[row % 3 % 2]},{'ab'[row % 2]}" for row in range(59)]
        self.write("rows.csv", "dose,flag,diagnosis,label", f"{special},a", *rows)

    def network(self, **keys: Any) -> dict[str, Any]:
        data = {"type": "csv", "path": "rows.csv", "label": "label", "test_share": 0, "standardize": True}
        data |= {"text_columns": ["diagnosis"], "categories": CATEGORIES} | keys
        return {"task": {"type": "learning", "data": data, "placement": "iid"}, "miners": [{"count": 2}]} | PRIVACY

    def preparation(self, config: dict[str, Any]) -> Any:
        self.run_config(config)
        return json.loads((self.out / "model.json").read_text())["preparation"]

    def test_a_text_column_needs_its_categories(self) -> None:
        self.table()
        advice = '"categories": [{"column": "diagnosis", "texts": [...]}]'
        self.assertIn(advice, self.refusal(self.network(categories=[])))
        self.run_config(self.network(categories=[], ignore=["diagnosis"]))

    def test_only_a_run_with_noise_cautions_that_the_seed_gives_it(self) -> None:
        self.table()
        for privacy, has_noise in (PRIVACY, True), ({"privacy": {"clip": 1, "noise_multiplier": 0}}, False):
            self.run_config(self.network() | privacy)
            self.assertEqual("the noise follows from the seed" in (self.out / "findings.json").read_text(), has_noise)

    def test_one_rare_cell_changes_nothing_in_the_preparation(self) -> None:
        self.table()
        usual = self.preparation(self.network(missing="fill"))
        for special in ("3,0,gout", "3,0,kuru", "3,1,copd", "3,,copd", "3,0,"):
            self.table(special)
            self.assertEqual(self.preparation(self.network(missing="fill")), usual, special)

    def test_the_many_rows_of_one_patient_are_rare_too(self) -> None:
        def table(special: str) -> None:
            rows = [f"p{row},0,copd,{'ab'[row % 2]}" for row in range(48)]
            self.write("rows.csv", "patient,flag,diagnosis,label", *[f"ill,{special},copd,a"] * 12, *rows)

        table("0")
        usual = self.preparation(self.network(group_column="patient"))
        table("1")
        self.assertEqual(self.preparation(self.network(group_column="patient")), usual)
        rows = [f"p{row},,copd,{'ab'[row % 2]}" for row in range(48)]
        self.write("rows.csv", "patient,load,diagnosis,label", *["ill,54321,copd,a"] * 12, *rows)
        refusal = self.refusal(self.network(group_column="patient", missing="fill"))
        self.assertIn('"load" has a value in fewer than 10 training groups', refusal)

    def test_public_statistics_show_the_rare_text_and_its_share(self) -> None:
        self.table("3,0,kuru")
        features = self.preparation(self.network(categories=[], public_statistics=True))["features"]
        self.assertEqual(features[-1]["text"], "kuru")
        self.assertAlmostEqual(features[-1]["mean"], 1 / 60)

    def test_categories_are_scaled_as_if_they_were_equally_frequent(self) -> None:
        self.table()
        features = self.preparation(self.network())["features"][2:]
        self.assertEqual([feature["text"] for feature in features], ["asthma", "copd", "gout", "never seen"])
        for feature in features:
            self.assertAlmostEqual(feature["mean"], 1 / 4)
            self.assertAlmostEqual(feature["deviation"], math.sqrt(3) / 4)

    def test_a_row_with_an_unlisted_text_is_used_and_no_file_has_the_text(self) -> None:
        self.table("3,0,kuru")
        summary = json.dumps(self.run_config(self.network()))
        self.assertIn("60 training", summary)
        self.assertIn("does not list", summary)
        self.assertEqual([file.name for file in self.out.iterdir() if "kuru" in file.read_text()], [])
        self.assertIn("kuru", self.command("validate", "network.json").stderr)
        self.command("predict", str(self.out), "rows.csv")

    def test_the_model_does_not_count_dropped_rows(self) -> None:
        self.table(",0,copd")
        self.assertIsNone(self.preparation(self.network(missing="drop_row")).get("rows_left_out"))

    def test_means_are_filled_in_only_if_they_may_be_known(self) -> None:
        self.table()
        self.assertIn("/task/data/missing", self.refusal(self.network(missing="fill", standardize=False)))
        rows = [f"{row},{'417' if row == 0 else ''},copd,{'ab'[row % 2]}" for row in range(60)]
        self.write("rows.csv", "dose,load,diagnosis,label", *rows)
        self.assertIn('"load" has a value in fewer than 10', self.refusal(self.network(missing="fill")))

    def test_a_stored_config_of_an_earlier_release_needs_no_categories(self) -> None:
        self.table()
        config = self.write_config(self.network(categories=[]))
        self.write("manifest.json", json.dumps({"results_version": 14, "files": [{"file": config}]}))
        self.command("validate", config)


if __name__ == "__main__":
    unittest.main()
