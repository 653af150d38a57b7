# SPDX-License-Identifier: Apache-2.0
"""No row leaves in silence, files are compared, and what `inspect` proposes runs and learns."""

import csv
import json
import random
import unittest
from pathlib import Path

from table_files import HEADER, InFolder, patients, write_csv

ROWS = patients()


def with_column(name, cell, rows=ROWS):
    return [[*HEADER, name], *([*row, cell(i, row)] for i, row in enumerate(rows))]


class Ledger(InFolder):
    def test_both_commands_count_the_rows_by_column_and_reason(self):
        rows = [list(row) for row in patients(100)]
        rows[3][3], rows[4][3], rows[5][3], rows[6][0] = "", "", "NA", ""
        config, said = self.inspect(write_csv("a.csv", [HEADER, *rows]))
        ledger = '100 rows read, 96 used, 4 left out (4 %): 2 with no value in "outcome", 1 with no value in "hospital"'
        self.assertIn(f'note: a.csv: {ledger}, 1 with "NA" in "outcome"\n', said)
        self.assertIn(ledger, self.run_config(config, "--rounds=1").stderr)
        self.assertNotIn("left out", self.learn(write_csv("b.csv", [HEADER, *ROWS]))[1])

    def test_many_rows_and_a_vanished_class_or_holder_get_warnings(self):
        config, _ = self.inspect(write_csv("a.csv", [HEADER, *ROWS]))
        write_csv("a.csv", [HEADER, *ROWS, *[["east", 50, "", "dead"]] * 4])
        said = self.run_config(config, "--rounds=1", "--set=/task/data/missing=drop_row").stderr
        self.assertRegex(
            said, r'warning: .*64 rows read, 60 used, 4 left out \(6.25 %\): 4 with no value in "pressure"'
        )
        self.assertRegex(said, 'warning: .*the class "dead" vanishes')
        self.assertRegex(said, 'warning: .*the holder "east" vanishes')

    def test_a_large_table_is_counted_whole_and_keeps_its_small_holders(self):
        rows = patients(13_000)
        rows[7001][0], rows[9002][3] = "east", ""
        config, said = self.inspect(
            write_csv("a.csv", with_column("rare", lambda i, _: i % 7 if i % 2000 == 1 else "", rows))
        )
        self.assertIn("13000 rows read, 12999 used, 1 left out", said)
        self.assertNotIn("vanishes", said)
        self.assertEqual(config["miners"][0]["count"], 4)
        self.assertNotIn("ignore", config["task"]["data"])

    def test_a_word_among_numbers_stays_a_value_in_other_columns(self):
        for word in ("well", "west", "None"):
            rows = [[*row[:2], word if i in (7, 40) else row[2], row[3]] for i, row in enumerate(ROWS)]
            rows = [[*row[:3], "None" if word == "None" and row[3] == "well" else row[3]] for row in rows]
            model, said = self.learn(write_csv("a.csv", [HEADER, *rows]))
            self.assertNotIn("left out", said)
            self.assertEqual((len(model["classes"]), self.summary()["miners"]), (2, 3))
            self.assertEqual(model["preparation"]["features"][1]["filled"], 2)
            self.assertEqual(self.command("predict", "run", "a.csv").stderr, "")

    def test_predict_counts_rows_without_a_prediction(self):
        self.learn(write_csv("a.csv", [HEADER, *ROWS]))
        said = self.command("predict", "run", write_csv("b.csv", [HEADER[1:3], [50, ""], [60, 120]])).stderr
        self.assertIn('warning: b.csv: 2 rows read, 1 used, 1 left out (50 %): 1 with no value in "pressure"', said)


class SeveralFiles(InFolder):
    def warnings(self, north, south):
        for name, change, rows in (("north.csv", north, ROWS[:30]), ("south.csv", south, ROWS[30:])):
            write_csv(name, [HEADER[1:], *(change(*row[1:]) for row in rows)])
        config, said = self.inspect("north.csv", "south.csv")
        found = [
            [
                line[line.index("column") :].replace(f"{Path.cwd()}/", "")
                for line in text.splitlines()
                if "warning:" in line
            ]
            for text in (said, self.run_config(config, "--rounds=1").stderr)
        ]
        self.assertEqual(*found)
        return "\n".join(found[0])

    def test_files_that_agree_get_no_warning(self):
        self.assertEqual(self.warnings(lambda *row: row, lambda age, *rest: (age + 15, *rest)), "")

    def test_truth_values_may_be_spelled_differently(self):
        said = self.warnings(lambda a, p, y: (a, p, y == "ill"), lambda a, p, y: (a, p, str(y == "ill").upper()))
        self.assertEqual(said, "")
        self.assertNotIn("TRUE", Path("run/model.json").read_text())

    def test_other_classes_units_and_scales_are_named(self):
        def coded(first):
            return lambda age, pressure, outcome: (age, pressure, first + (outcome == "ill"))

        def measured(form):
            return lambda age, pressure, outcome: (age, form(pressure), outcome)

        self.assertIn('"outcome" has the classes "0" or "1", but "ill" or', self.warnings(lambda *row: row, coded(0)))
        self.assertIn('"outcome" has the classes "1" or "2", but "0" or', self.warnings(coded(0), coded(1)))
        self.assertIn(
            '"pressure" has the unit "lb", but "kg"', self.warnings(measured("{} kg".format), measured("{} lb".format))
        )
        self.assertIn('"pressure" has the median', self.warnings(measured(float), measured(lambda value: value / 100)))

    def test_zeros_in_one_file_are_named_and_the_remedy_works(self):
        def zero(age, _, outcome):
            return age, 0, outcome

        self.assertRegex(
            self.warnings(zero, lambda *row: row), '"pressure" has the median 1.*but 0 in.*if 0 stands for'
        )
        self.assertRegex(self.warnings(lambda *row: row, zero), '"pressure" has the median 0, .*if 0 stands for')
        config, _ = self.inspect("north.csv", "south.csv")
        config["task"]["data"].update(missing="fill", missing_in_columns=[{"column": "pressure", "texts": ["0"]}])
        self.assertEqual(self.run_config(config, "--rounds=1").stderr, "")
        self.assertEqual(self.warnings(zero, lambda age, _, outcome: (age, age % 2, outcome)), "")

    def test_a_number_in_two_spellings_is_one_value(self):
        for name, form in (("a.csv", int), ("b.csv", float)):
            write_csv(name, [HEADER[1:], *([*row[1:3], form(i % 10 == 0)] for i, row in enumerate(ROWS))])
        config, said = self.inspect("a.csv", "b.csv")
        self.assertRegex(said, r"predicted +0 \(108\), 1 \(12\)\n")
        self.assertIn("threshold", config["task"])

    def test_the_class_of_the_events_is_named(self):
        rows = [[*row[:3], "well" if i % 3 == 0 else "ill"] for i, row in enumerate(ROWS)]
        config, _ = self.inspect(write_csv("a.csv", [HEADER, *rows]))
        Path("a.json").write_text(json.dumps(config))
        said = self.command("run", "a.json", "--rounds=2", "--threads=1").stdout
        self.assertRegex(said, r'test +with .*\n +hospital +rows +"well"')

    def test_every_file_that_differs_is_named(self):
        for name, sexes, scale in (("a.csv", "MF", 1), ("b.csv", "mf", 100), ("c.csv", "12", 100), ("d.csv", "MF", 1)):
            rows = [[sexes[i % 2], row[2] * scale, row[3]] for i, row in enumerate(ROWS)]
            write_csv(name, [["sex", *HEADER[2:]], *rows])
        said = self.inspect("a.csv", "b.csv", "c.csv", "d.csv")[1]
        for column in ("sex", "pressure"):
            self.assertRegex(said, f'b.csv: column "{column}" has .*; the column also differs in c.csv\n')


class Proposals(InFolder):
    def data(self, rows, *words):
        return self.inspect(write_csv("a.csv", rows), *words)[0]["task"]["data"]

    def test_a_number_is_learned_from_correlated_columns_also_by_small_hospitals(self):
        draw = random.Random(2)
        rows = [["hospital", *(f"lab{k}" for k in range(30)), "days"]]
        for i in range(80):
            level = draw.gauss(0, 1)
            labs = [round(level + draw.gauss(0, 0.3), 2) for _ in range(30)]
            rows.append(["ab"[i % 10 == 0], *labs, round(200 + 2 * level + draw.gauss(0, 1), 1)])
        _, said = self.learn(write_csv("a.csv", rows), "--label=days", rounds=None)
        self.assertNotIn("guess of", said)
        self.assertLess(self.summary()["metrics"]["test_rmse"], 1.6)
        for miner in csv.DictReader(Path("run/miners.csv").read_text().splitlines()):
            self.assertLess(float(miner["test_rmse_alone"]), 200)

    def test_it_is_said_if_nothing_beats_a_guess(self):
        draw = random.Random(3)
        noise = [[*(round(draw.random(), 3) for _ in range(20)), draw.choice("ab")] for _ in range(200)]
        path = write_csv("a.csv", [[*(f"x{k}" for k in range(20)), "outcome"], *noise])
        self.assertIn("nothing beats a guess", self.inspect(path)[1])
        self.assertNotRegex(self.inspect(write_csv("b.csv", [HEADER, *patients(400)]))[1], "beats a guess|be chance")

    def test_small_and_gappy_tables_run(self):
        self.learn(write_csv("a.csv", [HEADER[1:], *(row[1:] for row in ROWS[::5])]))
        self.assertEqual(self.summary()["miners"], 9)
        rows = [[i % 7, row[1], ""] if i % 3 == 0 else ["", row[1], row[3]] for i, row in enumerate(ROWS)]
        self.assertIn("no values in training", self.learn(write_csv("b.csv", [["county", "age", "outcome"], *rows]))[1])

    def test_a_column_that_marks_test_rows_is_the_split(self):
        for name, marks in (("is_test", (0, 1)), ("IsTest", (False, True)), ("part", ("Train", "Test"))):
            rows = with_column(name, lambda i, _, marks=marks: marks[i % 6 == 0])
            rows[0][3] = "illness"
            rows[2][0] = ""  # A training row needs its holder.
            model, _ = self.learn(write_csv("a.csv", rows))
            self.assertEqual([feature["column"] for feature in model["preparation"]["features"]], ["age", "pressure"])
            self.assertEqual((model["classes"], self.summary()["test_rows"]["count"]), (["ill", "well"], 10))
        self.assertEqual(self.data(with_column("is_train", lambda i, _: i % 2))["ignore"], ["is_train"])
        self.assertNotIn("split_column", self.data(with_column("test", lambda i, _: i % 2)))

    def test_a_measurement_that_repeats_for_a_patient_is_no_leak(self):
        rows = [["patient_id", "weight", "discharge", "pulse", "outcome"]]
        for i, row in enumerate(ROWS[:40]):
            weight, discharge = round(55 + 0.7 * (i * 7 % 40), 1), 2 * (i % 3) + (row[3] == "ill")
            rows += [[f"P{i}", weight, discharge, 55 + (i * 31 + visit * 17) % 44, row[3]] for visit in range(4)]
        self.assertEqual(self.data(rows)["ignore"], ["discharge"])

    def test_a_run_warns_of_patients_with_several_rows_until_they_are_split_whole(self):
        warning = 'column "patient_id" has only 30 different values in its first 60 rows.*"group_column"'
        rows = with_column("patient_id", lambda i, _: f"P{i // 2}")
        config, _ = self.inspect(write_csv("a.csv", rows))
        config["task"]["data"]["ignore"] = [config["task"]["data"].pop("group_column")]
        self.assertRegex(self.run_config({**config, "rounds": 1}).stderr, warning)
        marked = [[*row, "is_test" if i < 0 else int(i % 8 < 2)] for i, row in enumerate(rows, -1)]
        for harmless in (marked, with_column("patient_id", lambda i, _: f"P{i % 58}")):
            self.assertNotIn("different values in", self.learn(write_csv("a.csv", harmless))[1])

    def test_both_commands_warn_of_a_class_with_one_row(self):
        rows = [HEADER[1:], *(row[1:] for row in patients(120))]
        said = self.learn(write_csv("a.csv", [*rows, [0, 3, 2], [0, 2.5, 1.7]]))[1]
        self.assertEqual(said.count('column "outcome": only one row has "1.7" or "2", yet each counts as a class'), 2)
        coded = [rows[0], *([*row[:2], int(row[2] == "ill")] for row in rows[1:]), [50, 120, "1.0"]]
        self.assertNotIn("only one row", self.learn(write_csv("a.csv", coded))[1])

    def test_a_class_that_means_unknown_is_named_and_its_remedy_works(self):
        warning = 'column "outcome": "[Not Available]" counts as a class'
        rows = [[*row[1:3], "[Not Available]" if i % 20 == 3 else row[3]] for i, row in enumerate(ROWS)]
        config, said = self.inspect(write_csv("a.csv", [HEADER[1:], *rows]))
        self.assertIn(warning, said)
        self.assertIn(warning, self.run_config(config, "--rounds=1").stderr)
        missing = [{"column": "outcome", "texts": ["[Not Available]"]}]
        config["task"]["data"].update(missing="fill", missing_in_columns=missing)
        said = self.run_config(config, "--rounds=1").stderr
        self.assertIn("60 rows read, 57 used", said)
        self.assertNotIn(warning, said)

    def test_times_of_day_are_not_called_numbers_in_several_forms(self):
        said = self.inspect(write_csv("a.csv", with_column("admitted", lambda i, _: f"{10 + i % 9}:{10 + i % 50}")))[1]
        self.assertIn('column "admitted" has times without a date, such as "10:', said)
        self.assertNotIn("in one form", said)

    def test_identifiers_group_the_rows_or_are_ignored(self):
        for name in ("uniquepid", "PATIENT_IDENTIFIER", "patientunitstayid", "patient_nbr", "uricacid"):
            data = self.data(with_column(name, lambda i, _: 500 + i * 17 % 45))
            self.assertEqual(data.get("group_column"), None if name == "uricacid" else name)
            data = self.data(with_column(name, lambda i, _: 500 + i * 17 % 67))
            self.assertEqual(data.get("ignore", []), [] if name == "uricacid" else [name])

    def test_the_outcome_with_two_classes_is_the_label(self):
        for label, last, cell in (
            ("hospital_expire_flag", "has_chart", lambda i, _: int(i != 9)),
            ("illness", "has_chart", lambda i, _: int(i != 9)),
            ("Disease (Y/N)", "readmissions", lambda i, _: i % 5),
            ("OS_STATUS", "origin", lambda i, _: "abcdefg"[i % 7]),
        ):
            rows = with_column(last, cell)
            rows[0][3] = label
            self.assertEqual(self.data(rows)["label"], label)

    def test_the_label_is_found_by_its_place_if_no_name_is_sure(self):
        cells = {"id": lambda i: i, "hospital": lambda i: ROWS[i][0], "diagnosis": lambda i: "abcde"[i % 5]}
        cells.update({name: lambda i: i * 7 % 4 for name in ("visits", "rooms")})
        cells.update({name: lambda i, k=k: ROWS[i - k][2] for k, name in enumerate(("bmi", "strength", "total_cost"))})
        for label, *header in (
            ("fell", "id", "fell", "diabetic", "visits", "bmi"),
            ("fell", "bmi", "diabetic", "visits", "fell", "hospital", "id"),
            ("fell", "diagnosis", "bmi", "fell"),
            ("diagnosis", "diagnosis", "bmi", "visits"),
            ("fell", "bmi", "fell", "patient_sex"),
            ("outcome_30d", "bmi", "outcome_30d", "diabetic"),
            ("strength", "sex", "rooms", "bmi", "strength"),
            ("total_cost", "rooms", "diabetic", "total_cost", "bmi"),
        ):
            rows = [
                [cells.get(name, lambda i, k=k: i // k % 2)(i) for k, name in enumerate(header, 1)] for i in range(60)
            ]
            config, said = self.inspect(write_csv("a.csv", [header, *rows]))
            self.assertEqual(config["task"]["data"]["label"], label, header)
            self.assertEqual("a guess by place is often wrong" in said, label in ("fell", "strength"), header)

    def test_a_number_that_is_named_like_an_outcome_is_the_label(self):
        for name, label in (("outcome", "outcome"), ("Target", "Target"), ("y", "smoker")):
            rows = [[row[1], row[2], i % 2] for i, row in enumerate(ROWS)]
            self.assertEqual(self.data([["age", name, "smoker"], *rows])["label"], label)
        self.assertEqual(self.data([["x", "y"], *(row[1:3] for row in ROWS)])["label"], "y")

    def test_measurements_of_a_small_table_are_no_classes(self):
        for count, cell, model in (
            (8, lambda i: 17.5 + 3 * i, "linear_regression"),
            (8, lambda i: i % 5 / 2, "softmax_regression"),
            (18, lambda i: 100 + 3 * i, "linear_regression"),
            (60, lambda i: 36 + i % 15 / 10, "linear_regression"),
            (60, lambda i: 1 + i % 12 if i else 45, "linear_regression"),
            (60, lambda i: i % 15, "softmax_regression"),
        ):
            path = write_csv("a.csv", [["age", "level"], *([ROWS[i][1], cell(i)] for i in range(count))])
            self.assertEqual(self.inspect(path, "--label=level")[0]["task"]["model"], model)

    def test_counts_with_one_peak_are_amounts_unless_the_user_decides(self):
        one_peak = [4, 12, 25, 40, 34, 26, 18, 12, 8, 5, 3, 1, 2]
        for counts, words, model in (
            (one_peak, [], "linear_regression"),
            (one_peak, ["--as=classification"], "softmax_regression"),
            (one_peak[1::2] + one_peak[::2], [], "softmax_regression"),
            ([30, 30, 30], ["--as=regression"], "linear_regression"),
        ):
            rows = [[value + i % 3, value] for value, count in enumerate(counts, 1) for i in range(count)]
            config, said = self.inspect(write_csv("a.csv", [["x", "y"], *rows]), "--label=y", *words)
            self.assertEqual(config["task"]["model"], model)
            self.assertIn("the error was" if model == "linear_regression" else "the log loss was", said)

    def test_the_measure_does_not_change_with_the_seed(self):
        def measure(rows, seed, **data):
            data |= {"type": "csv", "path": write_csv("a.csv", rows), "label": "y"}
            task = {"type": "learning", "data": data, "placement": "iid"}
            self.run_config({"seed": seed, "rounds": 1, "task": task, "miners": [{"count": 2}]})
            return self.summary()["judgement"]["measure"], self.summary()["test_rows"]["most_frequent_class"] >= 0.8

        for positives, expected in ((38, "scores/auc"), (42, "test_accuracy")):
            rows = [["x", "y"], *([i % 13, int(i < positives)] for i in range(200))]
            self.assertEqual({measure(rows, seed) for seed in range(1, 9)}, {(expected, True), (expected, False)})
        rows = [[i % 13, i % 2, "train"] for i in range(600)] + [[i % 13, int(i < 10), "test"] for i in range(200)]
        self.assertEqual(measure([["x", "y", "part"], *rows], 1, split_column="part")[0], "scores/auc")

    def test_a_placeholder_in_the_label_is_named_and_its_remedy_works(self):
        warning = 'column "outcome": -99 is far from its other numbers.*"missing_in_columns"'
        for cell in (lambda row: int(row[3] == "ill"), lambda row: row[2]):
            rows = [[row[1], -99 if i % 20 == 3 else cell(row)] for i, row in enumerate(ROWS)]
            config, said = self.inspect(write_csv("a.csv", [["age", "outcome"], *rows]), "--label=outcome")
            self.assertRegex(said, warning)
            self.assertRegex(self.run_config(config, "--rounds=1").stderr, warning)
            config["task"]["data"].update(missing="fill", missing_in_columns=[{"column": "outcome", "texts": ["-99"]}])
            said = self.run_config(config, "--rounds=1").stderr
            self.assertIn("60 rows read, 57 used", said)
            self.assertNotRegex(said, warning)

    def test_other_negative_codes_are_named_and_their_remedy_matches_every_spelling(self):
        def table(code, number):
            rows = [
                [(code, f"{code},0")[i % 20 == 3] if i % 10 == 3 else number(i), row[3]] for i, row in enumerate(ROWS)
            ]
            return write_csv("a.csv", [["level", "outcome"], *rows], ";")

        self.assertNotIn("far from", self.inspect(table(-1, lambda i: i % 9))[1])
        for code, least in ((-200, -3), (-1, 30)):
            config, said = self.inspect(table(code, lambda i, least=least: least + i % 30))
            self.assertIn(f'column "level": {code} is far from its other numbers', said)
            config["task"]["data"].update(
                missing="fill", missing_in_columns=[{"column": "level", "texts": [str(code)]}]
            )
            self.assertNotIn("far from", self.run_config(config, "--rounds=1").stderr)
            new = write_csv("new.csv", [["level", "x"], ["", 1], [f"{code}.00", 1]])
            empty, coded = self.command("predict", "run", new).stdout.splitlines()[1:]
            self.assertEqual(empty[1:], coded[1:])

    def test_pooling_adds_nothing_if_the_models_differ_only_by_rounding(self):
        config, _ = self.inspect(write_csv("a.csv", [HEADER, *patients(400)]), "--label=age")
        Path("a.json").write_text(json.dumps(config))
        said = self.command("run", "a.json", "--rounds=20", "--threads=1", "--verbose").stdout
        self.assertRegex(said, r"gain from pooling +0\s")

    def test_blood_pressures_and_towns_are_not_called_names_of_rows(self):
        said = self.inspect(write_csv("a.csv", with_column("bp", lambda i, _: f"{120 + i}/80", ROWS[::4])))[1]
        self.assertRegex(said, "bp +text +0 +ignored: too many texts")
        self.assertIn('column "bp" has two numbers in a field, such as "120/80"', said)
        said = self.inspect(write_csv("a.csv", with_column("town", lambda i, _: f"T{i % 50}")))[1]
        self.assertRegex(said, "town +text +0 +ignored: too many texts")

    def test_a_range_of_years_is_shown_whole(self):
        self.assertIn(
            "1990 to 2024", self.inspect(write_csv("a.csv", with_column("born", lambda i, _: 1990 + i % 35)))[1]
        )


class Joining(InFolder):
    def compare(self, rows, **task):
        """Returns the words of the run, and its comparison."""
        config, _ = self.inspect(write_csv("a.csv", [HEADER, *rows]))
        config["task"].update(task)
        Path("a.json").write_text(json.dumps(config))
        said = self.command("run", "a.json", "--rounds=5", "--out=run", "--force", "--threads=1").stdout
        return " ".join(said.split()), self.summary()["compare"]

    def test_an_unclear_gain_is_not_called_clear(self):
        said, compare = self.compare([[f"H{i % 10}", *row[1:]] for i, row in enumerate(patients(120))])
        self.assertEqual((compare["better"] > 0, compare["clearly_better"]), (True, 0))
        self.assertRegex(said, rf"together than alone: {compare['better']} of \d+ \(clearly better 0,")

    def test_a_clear_loss_is_shown_among_many_hospitals(self):
        opposite = [["H0", *row[1:3], "well" if row[3] == "ill" else "ill"] for row in patients(100, seed=2)]
        said, _ = self.compare([*opposite, *([f"H{1 + i % 20}", *row[1:]] for i, row in enumerate(patients(400)))])
        self.assertRegex(said, r" H0 [^(]* \(-[\d. %]+ to -.*clearly worse [1-9].*By chance, one miner in 40")

    def test_models_with_thresholds_are_compared_by_auc(self):
        self.assertEqual(self.compare(patients(200))[1]["measure"], "accuracy")
        _, compare = self.compare(patients(200), threshold={"sensitivity": "95 %"})
        self.assertEqual(compare["measure"], "auc")
        self.assertAlmostEqual(compare["all"]["together"], self.summary()["scores"]["auc"], 12)


class Predictions(InFolder):
    def test_absent_columns_list_those_of_the_file_once(self):
        names = [f"lab{k}" for k in range(13)]
        rows = [[*((i + k) % 7 for k in range(13)), row[3]] for i, row in enumerate(ROWS)]
        self.learn(write_csv("a.csv", [[*names, "outcome"], *rows]))
        new = write_csv("new.csv", [["weight", "outcome"], [70, "ill"]])
        said = self.command("predict", "run", new, status=2).stderr
        self.assertEqual((said.count("there is no column"), said.count('"weight"')), (10, 1))
        self.assertIn("lacks 3 more", said)
        said = self.command(
            "validate",
            "config.json",
            "--set",
            f"/task/data/path={new}",
            "--set",
            f"/task/data/ignore={json.dumps(names[:3])}",
            status=2,
        ).stderr
        self.assertEqual((said.count("there is no column"), said.count('"weight"')), (3, 1))

    def test_only_doubtful_values_get_warnings(self):
        rows = [[row[1], int(i in (5, 200)), i % 2 == 0, row[3]] for i, row in enumerate(patients(400))]
        header = ["age", "transplant", "smoker"]
        self.learn(write_csv("a.csv", [[*header, "outcome"], *rows]))

        def predict(*new_rows):
            return self.command("predict", "run", write_csv("new.csv", [header, *new_rows]))

        self.assertEqual(predict([60, 1, "True"], [60, 0, ""]).stderr, "")
        self.assertEqual(predict([60, 0, "TRUE"], [60, 0, "true"]).stdout, predict(*[[60, 0, "True"]] * 2).stdout)
        self.assertRegex(predict([21_900, 0, "Tru"]).stderr, '(?s)"smoker".*check its spelling.*"age".*check its unit')


if __name__ == "__main__":
    unittest.main()
