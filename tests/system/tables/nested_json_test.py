# SPDX-License-Identifier: Apache-2.0
"""JSON may have its rows inside a list of one object."""

import json
import unittest
from pathlib import Path

from table_files import InFolder, column_of

STAKES = {"alder": 50, "birch": 30, "cedar": 20}
ROWS = [{"name": name, "stake": stake} for name, stake in STAKES.items()]
ANSWER = {"result": [{"epoch": 7, "validators": ROWS}]}


def saved(document):
    Path("a.json").write_text(json.dumps(document))
    return "a.json"


class Nested(InFolder):
    def propose_and_run(self, document, *words):
        """Returns the proposed list and the stakes."""
        config, _ = self.inspect(saved(document), *words)
        self.run_config(config)
        return config["miners"][0]["table"].get("format", {}).get("list"), column_of("run/miners.csv", "stake", float)

    def warned(self):
        return "\n".join(text for text in self.summary().get("warnings", []) if "a.json" in text)

    def test_the_inner_rows_are_proposed(self):
        for document, name in (
            (ANSWER, "result.0.validators"),
            ([{"id": 1, "result": {"validators": ROWS}}], "0.result.validators"),
            ({"a": [{"b": [{"c": ROWS}]}]}, "a.0.b.0.c"),
            ([{"epoch": 7, "heights": [1, 2, 3, 4], "set": ROWS}], "0.set"),
            ([{"epoch": 7, "set": {name: {"stake": stake} for name, stake in STAKES.items()}}], "0.set"),
            ([{"epoch": 7, "name": list(STAKES), "stake": list(STAKES.values())}], "0.stake"),
        ):
            with self.subTest(document):
                self.assertEqual(self.propose_and_run(document), (name, [50, 30, 20]))
                self.assertEqual(self.warned(), "")

    def test_a_single_node_keeps_its_details(self):
        node = {**ROWS[0], "tags": [{"tag": "a"}, {"tag": "b"}], "at": {"x": 1, "y": 2}, "ports": [80, 443]}
        self.assertEqual(self.propose_and_run([node]), (None, [50]))
        self.assertEqual(self.warned(), "")

    def test_an_object_with_a_name_and_a_stake_is_a_node(self):
        nodes = [{"name": "solo", "stake": 100, "delegators": ROWS}]
        self.assertEqual(self.propose_and_run([{"epoch": 7, "validators": nodes}]), ("0.validators", [100]))
        for document in (nodes, {"validators": nodes}):
            self.assertEqual(self.propose_and_run(document), (None, [100]))
            self.assertIn('0.delegators" with 3 entries', self.warned())

    def test_with_only_one_of_them_the_inner_rows_are_a_guess(self):
        for outer in ({"name": "main"}, {"stake": 100}):
            inner = [{**outer, "set": ROWS}]
            for document, name in ((inner, "0.set"), ([{"a": inner}], "0.a.0.set")):
                self.assertEqual(self.propose_and_run(document), (name, [50, 30, 20]))
                self.assertIn(f'"{name}" is read', self.warned())

    def test_a_config_reads_the_outer_object_unless_it_names_the_list(self):
        for options, warns in (({}, True), ({"format": {"list": "result"}}, False)):
            miners, _ = self.read_column(saved(ANSWER), column="epoch", **options)
            self.assertEqual([float(miner["stake"]) for miner in miners], [7])
            self.assertEqual('"list": "result.0.validators"' in self.warned(), warns)

    def test_a_refusal_offers_the_inner_list(self):
        for document, words in ((ANSWER, ["--format=list=validators"]), ({**ANSWER, "errors": [{"code": 1}]}, [])):
            said = self.command("inspect", saved(document), *words, status=2).stderr
            self.assertIn("--format list=result.0.validators", said)

    def test_guesses_stay_with_the_result(self):
        rows = [{"name": name, "power": stake} for name, stake in STAKES.items()]
        document = [{"active": rows, "pending": rows[:2]}]
        self.assertEqual(self.propose_and_run(document), ("0.active", [50, 30, 20]))
        self.assertIn('it is a guess that "power" has stakes', self.warned())
        self.assertIn('"0.active" is read, as its largest table', self.warned())
        chosen = self.propose_and_run(document, "--as=nodes", "--format=list=0.pending", "--column=power")
        self.assertEqual(chosen, ("0.pending", [50, 30]))
        self.assertEqual(self.warned(), "")


if __name__ == "__main__":
    unittest.main()
