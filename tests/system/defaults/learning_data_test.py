# SPDX-License-Identifier: Apache-2.0
"""Plain settings train a model whose test scores can be trusted."""

import json
import random
import statistics
import unittest

from data_case import DataCase

NOISE = {"type": "make_classification", "n_samples": 400, "n_features": 10, "class_sep": 0, "test_share": 0.2}
RATED = {"validators": [{"count": 1}], "consensus": "yuma", "incentives": {"reward": "consensus"}}
BEST = {"aggregation": {"type": "mean", "pre": [{"type": "best_rated", "count": 2}]}}
PRIVATE = {"privacy": {"clip": 1, "noise_multiplier": 5}}


def learning(data, **task):
    return {"task": {"type": "learning", "data": data, "placement": "iid"} | task, "miners": [{"count": 4}]}


class LearningCase(DataCase):
    def table(self, rows, **options):
        header = [f"x{column}" for column in range(len(rows[0]) - 1)] + ["y"]
        self.write("rows.csv", *(",".join(map(str, row)) for row in [header, *rows]))
        return {"type": "csv", "path": "rows.csv", "label": "y"} | options

    def model(self):
        return json.loads((self.out / "model.json").read_text())

    def held_out_marks(self):
        split = self.model()["split"]
        bits = "".join(f"{int(digit, 16):04b}" for digit in split["test_rows"])
        return [bit == "1" for bit in bits[: split["rows"]]]


def random_rows(count):
    draw = random.Random(1)
    return [(draw.gauss(300_000, 50_000), draw.random(), draw.random(), row % 2) for row in range(count)]


class Scaling(LearningCase):
    def test_features_are_standardized_over_the_training_rows(self):
        rows = random_rows(40)
        self.run_config(learning(self.table(rows)))
        trained = [row[0] for row, is_tested in zip(rows, self.held_out_marks(), strict=True) if not is_tested]
        feature = self.model()["preparation"]["features"][0]
        self.assertAlmostEqual(feature["mean"], statistics.mean(trained), places=6)
        self.assertAlmostEqual(feature["deviation"], statistics.pstdev(trained), places=6)

    def test_another_scaling_replaces_it_also_in_a_stored_config(self):
        self.run_config(learning(self.table(random_rows(40))))
        self.run_file(self.out / "config.json", "--set=/task/data/log1p=true")
        self.assertEqual(self.model()["preparation"]["features"][0]["deviation"], 1)

    def test_privacy_needs_the_key(self):
        data = self.table(random_rows(40))
        self.assertIn('"standardize": true', self.refusal(learning(data) | PRIVATE))
        self.run_config(learning(data | {"standardize": False}) | PRIVATE)


class Copies(LearningCase):
    def sides(self, rows):
        tested = {row for row, is_tested in zip(rows, self.held_out_marks(), strict=True) if is_tested}
        trained = {row for row, is_tested in zip(rows, self.held_out_marks(), strict=True) if not is_tested}
        return trained, tested

    def test_no_test_row_equals_a_training_row(self):
        rows = random_rows(200) * 3
        summary = self.run_config(learning(self.table(rows)))
        trained, tested = self.sides(rows)
        self.assertEqual((len(trained), len(tested)), (150, 50))
        self.assertNotIn("equal a training row", str(summary.get("warnings")))

    def test_rows_with_few_values_are_no_copies(self):
        rows = [(row % 2, row // 2 % 2, row % 2) for row in range(200)]
        self.run_config(learning(self.table(rows)))
        trained, tested = self.sides(rows)
        self.assertEqual(trained, tested)

    def test_marked_test_rows_stay_with_a_warning(self):
        rows = [(mark, *row) for mark in (0, 1) for row in random_rows(200)]
        summary = self.run_config(learning(self.table(rows, split_column="x0")))
        self.assertIn("200 of 200 test rows equal a training row", str(summary["warnings"]))


class Ratings(LearningCase):
    def test_the_test_rows_do_not_change_the_model(self):
        # Every second test row of a class rates the updates, so the others may have any values.
        rows = [(int(index >= 40), *row) for index, row in enumerate(random_rows(80))]
        changed = [
            (1, 0, index, -index, row[-1]) if index >= 40 and index % 4 < 2 else row for index, row in enumerate(rows)
        ]
        models = []
        for table in (rows, changed):
            summary = self.run_config(learning(self.table(table, split_column="x0")) | RATED | BEST | {"rounds": 8})
            models.append(self.model()["parameters"])
        self.assertEqual(models[0], models[1])
        self.assertEqual(summary["test_rows"]["count"], 20)

    def test_only_ratings_that_steer_take_rows(self):
        compound = {"incentives": {"reward": "consensus", "compound": True}}
        by_stake = {"aggregation": {"weighting": "stake"}}
        contribution = {"incentives": {"reward": "contribution", "compound": True}}
        similar = {"validators": [{"count": 1, "evaluation": "similarity"}]}
        for steers, config in (
            (True, RATED | BEST),
            (True, RATED | compound | by_stake),
            (True, contribution | by_stake),
            (False, RATED),
            (False, RATED | compound),
            (False, RATED | BEST | similar),
        ):
            with self.subTest(config):
                summary = self.run_config(learning(NOISE | {"stratify": True}) | config)
                self.assertAlmostEqual(summary["test_rows"]["count"], 40 if steers else 80, delta=1)

    def test_sparse_rows_rate_as_dense_ones_do(self):
        self.write(
            "rows.svm", *(f"{y} {1 + index % 3}:{a} 5:{b}" for index, (_, a, b, y) in enumerate(random_rows(80)))
        )
        models = []
        for storage in ("dense", "sparse"):
            data = {"type": "libsvm", "path": "rows.svm", "storage": storage}
            self.run_config(learning(data) | RATED | BEST | {"rounds": 8})
            models.append(self.model()["parameters"])
        for dense, sparse in zip(*models, strict=True):
            self.assertAlmostEqual(dense, sparse)


class PrivateStart(LearningCase):
    def test_only_another_number_of_rows_gets_a_warning(self):
        rows = random_rows(40)
        self.run_config(learning(self.table(rows, standardize=True)) | PRIVATE)
        first = str(self.out)
        for later, is_changed in ((rows, False), (rows[1:], True)):
            summary = self.run_config(learning(self.table(later), start_from=first) | PRIVATE)
            self.assertEqual("only by their places" in str(summary.get("warnings")), is_changed)


if __name__ == "__main__":
    unittest.main()
