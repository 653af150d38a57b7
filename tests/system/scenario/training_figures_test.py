# SPDX-License-Identifier: Apache-2.0
"""Training figures mean what they say: class weights, the positive class, start_from and compare."""

import json
import math
import random
import statistics
import subprocess
import unittest
from run_case import PROGRAM, Runs


def patients(count, label, seed=1):
    """Rows with one feature x, of which each fourth is marked as a test row."""
    draw = random.Random(seed)
    rows = [{"x": round(draw.gauss(0, 1), 3), "test": int(row % 4 == 0)} for row in range(count)]
    return [{**row, "y": label(row["x"] + draw.gauss(0, 0.7))} for row in rows]


def marked_test_rows(model):
    bits = "".join(f"{int(digit, 16):04b}" for digit in model["split"]["test_rows"])
    return {row for row, bit in enumerate(bits) if bit == "1"}


class Training(Runs):
    def test_class_weights_count_at_any_batch_size(self):
        # Without a useful feature, the risk approaches the weighted share: 20 * 4 / (20 * 4 + 80).
        data = self.table([{"x": 0, "test": row // 100, "y": int(row % 5 == 0)} for row in range(110)])
        for rounds, training in [
            (10, {"type": "federated_averaging", "batch_size": 1}),
            (20, {"type": "federated_averaging", "batch_size": 2, "local_steps": 25}),
            (10, {"type": "scaffold", "batch_size": 1}),
            (500, {"type": "distributed_gradient", "batch_size": 1}),
        ]:
            training = {**training, "learning_rate": 0.01}
            run = self.learn(data, {"rounds": rounds}, class_weights={"1": 4}, training=training)
            self.assertAlmostEqual(run.summary["scores"]["predicted_rate"], 0.5, delta=0.06, msg=training)

    def test_scaffold_makes_its_local_steps(self):
        data = self.table(patients(80, lambda risk: int(risk > 0)))
        steps, epochs, fewer = (
            self.learn(data, training={"type": "scaffold", "batch_size": 10, **length})
            for length in [{"local_steps": 6}, {"local_epochs": 2}, {"local_steps": 5}]
        )
        self.assertEqual(steps.summary["digest"], epochs.summary["digest"])
        self.assertNotEqual(steps.model["parameters"], fewer.model["parameters"])
        both = {"type": "scaffold", "local_steps": 2, "local_epochs": 2}
        self.assertIn("replaces local_epochs", self.refusal(data, placement="iid", training=both))

    def test_first_parameters_may_be_normal_around_zero(self):
        normal = {"type": "normal", "mean": 0, "sigma": 0.5}
        model = {"type": "multilayer_perceptron", "hidden": [400], "initial": normal}
        frozen = {"type": "distributed_gradient", "learning_rate": 1e-300}
        run = self.learn(self.table(patients(20, lambda risk: int(risk > 0))), model=model, training=frozen)
        self.assertAlmostEqual(statistics.mean(run.model["parameters"]), 0, delta=0.05)
        self.assertAlmostEqual(statistics.stdev(run.model["parameters"]), 0.5, delta=0.05)
        self.assertEqual(self.start({"task": {"type": "synthetic"}, "miners": [{"speed": normal}]}).returncode, 2)

    def test_a_code_for_missing_in_one_column_is_a_value_in_the_others(self):
        rows = [
            {"age": row % 80 + 20, "score": 99 if row % 7 == 0 else row % 5, "y": int(row % 80 > 50)}
            for row in range(240)
        ]
        codes = [{"column": "score", "texts": ["99"]}, {"column": "y", "texts": ["9"]}]
        run = self.learn(self.table(rows, missing="fill", missing_in_columns=codes, standardize=True))
        mean_score = run.model["preparation"]["features"][1]["if_missing"]
        new = self.table(
            [{"score": score, "age": age} for score, age in [(2, 98), (2, 99), (2, 100), (99, 50), (mean_score, 50)]]
        )
        output = subprocess.check_output([PROGRAM, "predict", run.path, self.folder / new["path"]], text=True)
        chances = [float(line.split(",")[-1]) for line in output.splitlines()[1:]]
        logits = [math.log(chance / (1 - chance)) for chance in chances]
        self.assertAlmostEqual(logits[1], (logits[0] + logits[2]) / 2, places=3)
        self.assertAlmostEqual(logits[3], logits[4], places=3)


class PositiveClass(Runs):
    def test_is_the_rarer_one_in_the_training_rows_unless_it_is_named(self):
        rows = patients(100, lambda risk: "ill" if risk > 0.3 else "well")
        data = self.table([{**row, "y": "ill"} if row["test"] else row for row in rows])
        self.assertEqual(self.learn(data).model["positive"], "ill")
        named = self.learn(data, positive_class="well")
        self.assertEqual(named.summary["scores"]["positive"], "well")
        self.assertEqual(self.learn(data, start_from=named.path.name).model["positive"], "well")
        self.assertEqual(self.learn(data, start_from=named.path.name, positive_class="ill").model["positive"], "ill")

    def test_a_list_equals_a_file_with_two_classes(self):
        def grade(risk):
            return min(4, max(0, math.ceil(2 * risk)))

        def drawn(label):
            return self.table([{"x": row["x"], "y": row["y"]} for row in patients(200, label)], stratify=True)

        merged = self.learn(drawn(grade), positive_class=[4, 1, "2", 3.0], threshold={"sensitivity": 0.9})
        plain = self.learn(drawn(lambda risk: int(risk > 0)), threshold={"sensitivity": 0.9})
        self.assertEqual(merged.model["classes"], ["0", "1 or 2 or 3 or 4"])
        for key in ["parameters", "threshold"]:
            self.assertEqual(merged.model[key], plain.model[key])
        later = self.learn(self.table(patients(50, lambda risk: min(2, grade(risk)))), start_from=merged.path.name)
        self.assertEqual(later.model["classes"], merged.model["classes"])
        self.assertEqual(self.learn(drawn(grade), positive_class=4).model["classes"], ["other", "4"])

    def test_a_wrong_one_is_refused(self):
        data = self.table(patients(40, lambda risk: "ill" if risk > 0 else "well"))
        for given, message in [("sick", 'expected "ill" or "well"'), (["ill", "well"], "all classes"), ([], "a list")]:
            self.assertRegex(self.refusal(data, positive_class=given), f"/task/positive_class: .*{message}")

    def test_a_miners_auc_does_not_depend_on_the_names(self):
        def aucs(other):
            rows = patients(720, lambda risk: "died" if risk < -1.2 else other)
            rows = [{**row, "x": 200 + 20 * row["x"], "site": index % 3} for index, row in enumerate(rows)]
            run = self.learn(
                self.table(rows),
                {"rounds": 1, "miners": [{"count": 3}]},
                placement={"type": "column", "column": "site"},
                training={"type": "federated_averaging", "learning_rate": 0.01},
                compare=True,
            )
            self.assertEqual(run.summary["compare"]["all"]["together"], run.summary["scores"]["auc"])
            return [float(miner["test_auc"]) for miner in run.miners]

        self.assertEqual(aucs("lived"), aucs("alive"))
        self.assertGreater(min(aucs("lived")), 0.7)


class StartFrom(Runs):
    ROWS = tuple({"x": row["x"], "y": row["y"]} for row in patients(120, lambda risk: int(risk > 0)))

    def go_on(self, earlier, rows, seed=2, **options):
        return self.learn(self.table(rows, **options), {"seed": seed}, start_from=earlier.path.name)

    def test_never_tests_on_earlier_training_rows(self):
        first = self.learn(self.table(self.ROWS[:80]))
        unseen = marked_test_rows(first.model)
        second = self.go_on(first, self.ROWS[:80], stratify=True)
        self.assertEqual(marked_test_rows(second.model), unseen)
        self.assertNotIn("warning", second.stderr)
        fewer = marked_test_rows(self.go_on(second, self.ROWS[:80], seed=3, test_share=0.1).model)
        self.assertTrue(len(fewer) == 8 and fewer < unseen)
        self.assertIn("20 test rows instead of 40", self.go_on(first, self.ROWS[:80], test_share=0.5).stderr)
        grown = marked_test_rows(self.go_on(first, self.ROWS).model)
        self.assertTrue(len(grown) == 30 and unseen < grown < unseen | set(range(80, 120)))
        marked = self.go_on(first, [{**row, "test": int(index < 40)} for index, row in enumerate(self.ROWS[:80])])
        self.assertEqual(marked_test_rows(marked.model), unseen & set(range(40)))

    def test_warns_if_it_cannot_know_the_rows(self):
        first = self.learn(self.table(self.ROWS))
        turned = self.go_on(first, self.ROWS[::-1]).stderr
        self.assertIn("has other rows", turned)
        self.assertNotIn("was not trained on", turned)
        self.assertIn("has other rows", self.go_on(first, self.ROWS[1:]).stderr)
        del first.model["split"]
        (first.path / "model.json").write_text(json.dumps(first.model))
        self.assertIn("does not store its split", self.go_on(first, self.ROWS).stderr)

    def test_a_private_model_has_no_checksum_of_its_rows(self):
        first = self.learn(self.table(self.ROWS) | {"standardize": True}, {"privacy": {"clip": 1, "budget": 3}})
        self.assertNotIn("checksum", first.model["split"])
        self.assertEqual(marked_test_rows(self.go_on(first, self.ROWS).model), marked_test_rows(first.model))
        for seed in [1, 2]:
            turned = self.go_on(first, self.ROWS[::-1], seed=seed).stderr
            self.assertIn("knows its training rows only by their places", turned)
            self.assertNotIn("was not trained on", turned)


class Compare(Runs):
    def by_site(self, rows, sites, rounds, **task):
        config = {"rounds": rounds, "miners": [{"count": sites}]}
        return self.learn(
            self.table(rows), config, placement={"type": "column", "column": "site"}, compare=True, **task
        )

    def test_the_total_gain_lies_among_those_of_the_sites(self):
        rows = []
        for site, limit in enumerate([0.6, 1.4, 2.0]):
            of_site = patients(400, lambda risk: risk, seed=site)
            noise = random.Random(site)
            for row in of_site:
                columns = {f"n{column}": round(noise.gauss(0, 1), 2) for column in range(12)}
                rows.append(
                    {**row, **columns, "y": int(row["y"] > limit), "test": noise.randrange(4) > 0, "site": site}
                )
        compare = self.by_site(rows, 3, 30, training={"type": "federated_averaging", "learning_rate": 1}).summary[
            "compare"
        ]
        gains = [site["joining"]["value"] for site in compare["miners"]]
        weights = [site["events"] * (1 - site["events"] / site["test_rows"]) for site in compare["miners"]]
        self.assertEqual(compare["measure"], "auc")
        mean = sum(gain * weight for gain, weight in zip(gains, weights, strict=True)) / sum(weights)
        self.assertAlmostEqual(compare["all"]["joining"]["value"], mean)
        self.assertAlmostEqual(compare["all"]["together"] - compare["all"]["alone"], mean)

    def test_a_model_that_diverged_gives_no_gain(self):
        rows = [{**row, "site": int(index >= 8) + int(index >= 200)} for index, row in enumerate(patients(400, float))]
        for row in rows[:8]:
            row["x"] *= 20
        task = {"model": "linear_regression", "training": {"type": "distributed_gradient", "learning_rate": 0.05}}
        run = self.by_site(rows, 3, 20, **task)
        self.assertEqual([miner["gain"] == "" for miner in run.miners], [True, False, False])
        self.assertEqual((run.summary["compare"]["diverged"], run.summary["compare"]["compared"]), (1, 2))
        self.assertLess(abs(run.summary["compare"]["all"]["joining"]["value"]), 1)
        self.assertIn("training alone diverged for 1 of the miners", run.text)
        task["training"]["learning_rate"] = 5
        self.assertEqual(self.by_site(rows, 3, 20, **task).summary["compare"]["compared"], 0)


class Warnings(Runs):
    def warns(self, words, config=None, **task):
        data = self.table(patients(80, lambda x: int(x > 0)))
        run = self.learn(data, {"miners": [{"count": 5, "stake": 1}], **(config or {})}, **task)
        return any(words in warning for warning in run.summary.get("warnings", []))

    def test_a_comparison_says_that_all_begin_with_the_stored_model(self):
        words = "own models also begin with"
        self.assertFalse(self.warns(words, compare=True))
        first = f"run{self.count}"
        self.assertFalse(self.warns(words, start_from=first))
        self.assertTrue(self.warns(words, start_from=first, compare=True))

    def test_options_that_need_more_clients_are_named(self):
        for words, protocol in [
            ("quorum is 4, but", {"quorum": 4}),
            ("copies is 4, but", {"verification": {"type": "majority", "copies": 4}}),
            ("replication/copies is 4, but", {"replication": {"copies": 4}}),
        ]:
            for clients in (3, 5):
                with self.subTest(words, clients=clients):
                    training = {"type": "federated_averaging", "clients_per_round": clients}
                    found = self.warns(words, {"protocol": protocol}, training=training, placement="coordinator")
                    self.assertEqual(found, clients == 3)

    def test_other_classes_than_the_stored_ones_are_the_only_complaint(self):
        data = self.table([{"x": row, "y": row % 3} for row in range(60)])
        for stored in ({}, {"positive_class": [2]}):
            refusal = self.refusal(data, start_from=self.learn(data, **stored).path.name, positive_class=[1, 2])
            self.assertRegex(refusal, r"\Aconfig.json: /task/positive_class: makes other classes than .*\n\Z")


if __name__ == "__main__":
    unittest.main()
