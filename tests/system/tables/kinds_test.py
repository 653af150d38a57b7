# SPDX-License-Identifier: Apache-2.0
"""`inspect` tells the kinds of files apart, and its config uses their values."""

import itertools
import json
import unittest
from pathlib import Path

from table_files import HEADER, InFolder, column_of, patients, regions_config, write_csv


class Proposals(InFolder):
    def run_file(self, text, name="file.txt"):
        """Runs the proposal for a text. Returns the config, and what `inspect` said."""
        Path(name).write_text(text)
        config, said = self.inspect(name)
        self.run_config(config)
        return config, said


class ShippedFiles(Proposals):
    def test_each_is_recognised(self):
        kinds = {
            "digits.csv": "data to learn from",
            "hospitals.csv": "a list of nodes",
            "islands.gml": "the links",
            "subnet-validators.csv": "a list of nodes",
            "subnet-weights.csv": "the weights",
            "task-times.csv": "the times of tasks",
            "wdbc-deciles.libsvm": "data to learn from",
            "wdbc.csv": "data to learn from",
        }
        folder = Path(__file__).resolve().parents[3] / "configs" / "data"
        for name in {path.name for path in folder.iterdir()} - {"README.md", "pbc3.csv"}:  # The last one is fetched.
            with self.subTest(name):
                config, said = self.inspect(str(folder / name))
                self.assertIn("taken for " + kinds[name], said)
                Path("config.json").write_text(json.dumps(config))
                self.command("validate", "config.json")

    def test_stakes_make_a_list_of_nodes(self):
        for first, names in (("site", ["a", "b", "c"]), ("university", ["a", "b", "c"]), ("uid", ["4", "5", "6"])):
            rows = "".join(f"{name},{stake},0.5,{i}\n" for i, (name, stake) in enumerate(zip(names, ("1.2M", "850K", 7))))
            self.run_file(f"{first},stake,trust,rank\n{rows}")
            self.assertEqual(column_of("run/miners.csv", "stake", float), [1.2e6, 850e3, 7])
            self.assertEqual(column_of("run/miners.csv", "name"), names)

    def test_a_column_of_validators_has_stakes(self):
        Path("a.csv").write_text("moniker,rank,vp\na,1,50\nb,2,30\n")
        self.assertEqual(self.inspect("a.csv", "--column=vp")[0]["miners"][0]["table"]["stake"], {"column": "vp"})


class Units(Proposals):
    def unit_of_pings(self, names, values):
        pairs = zip(itertools.combinations(names.split(), 2), values, strict=True)
        config, said = self.run_file("from,to,rtt\n" + "".join(f"{a},{b},{value}\n" for (a, b), value in pairs))
        return config["network"]["latency"]["unit"], said

    def test_small_pings_get_both_readings(self):
        for last in (0.3, 3.4, 900):
            values = [0.25] * 5 + [last]
            unit, said = self.unit_of_pings("Oslo Lima Perth Accra", values)
            self.assertEqual(unit, "s")
            self.assertRegex(said, 'warning: .* the median is then 250 ms, but 250 µs if the file means "ms"')
            unit, said = self.unit_of_pings("node1 node2 node3 node4", values)
            self.assertEqual(unit, "ms")
            self.assertRegex(said, 'warning: .* the median is then 250 µs, but 250 ms if the file means "s"')

    def test_one_time_does_not_decide_the_unit_of_a_trace(self):
        for last in (950, 9_000_000):
            config, said = self.run_file(f"miner,down_from,up_at\n0,10,90\n1,200,260\n2,700,{last}\n")
            self.assertEqual(config["faults"]["churn"][0]["unit"], "s")
            self.assertIn('if the file means "ms"', said)


class Layouts(Proposals):
    def assert_like_csv(self, rows, lines):
        Path("a.txt").write_text("\n".join(lines))
        model, said = self.learn("a.txt")
        self.assertEqual(model, self.learn(write_csv("a.csv", rows))[0])
        self.assertNotIn("warning", said)

    def test_aligned_columns_keep_the_spaces_in_their_texts(self):
        for names in (
            {"north": "far north", "south": "deep in the south", "west": "west"},
            {"north": "ward a", "south": "ward b", "west": "ward c"},
        ):
            rows = [HEADER, *([names[row[0]], *row[1:]] for row in patients(90))]
            self.assert_like_csv(rows, ("".join(f"{cell:>20}" for cell in row) for row in rows))

    def test_a_short_row_does_not_join_columns_of_numbers(self):
        Path("a.txt").write_text("a b  outcome\n" + "1 2  0\n3 4  1\n" * 10 + "5  1\n")
        self.assertIn("a.txt:22: 2 fields", self.command("inspect", "a.txt", status=2).stderr)

    def test_a_line_below_the_header_is_no_row(self):
        rows = [HEADER, *patients()]
        lines = [" | ".join(map(str, row)) for row in rows]
        for rule in ("--- | :-: | --: | ---", "----+----+----+----"):
            self.assert_like_csv(rows, [lines[0], rule, *lines[1:]])

    def test_commas_in_the_names_of_places_do_not_separate(self):
        self.run_file("Oslo,NO Lima,PE 7\nLima,PE Pune,IN 30\nOslo,NO Pune,IN 50\n")
        self.assertEqual(column_of("run/miners.csv", "place"), ["Oslo,NO", "Lima,PE", "Pune,IN"])
        self.assertAlmostEqual(column_of("run/miners.csv", "path_latency_s", float)[2], 0.037)

    def test_an_unused_delay_is_named_with_its_remedy(self):
        graph = "graph [ node [ id 0 ] node [ id 1 ] edge [ source 0 target 1 LinkDelay 10 ] ]"
        config, said = self.run_file(graph, "a.gml")
        self.assertIn('"LinkDelay" is not used, unless "latency_key" names it', said)
        config["network"]["topology"]["latency_key"] = "LinkDelay"
        self.assertNotIn("is not used", self.run_config(config).stderr)
        self.assertAlmostEqual(column_of("run/miners.csv", "path_latency_s", float)[1], 0.01)

    def test_one_column_is_named_as_the_cause(self):
        path = write_csv("a.csv", [[f"word{i}"] for i in range(30)])
        self.assertIn("has only one column", self.command("inspect", path, status=2).stderr)

    def test_yed_names_nodes_in_their_drawing(self):
        self.need_workbooks()
        drawn = '<data key="d"><y:ShapeNode><y:NodeLabel>Oslo</y:NodeLabel></y:ShapeNode></data>'
        self.run_file(
            f'<graphml><graph><node id="a">{drawn}</node><node id="b"/>'
            f'<node id="c">{drawn}<data key="name">Lima</data></node>'
            '<edge source="a" target="b"/><edge source="b" target="c"/></graph></graphml>'
        )
        self.assertEqual(column_of("run/miners.csv", "place"), ["Oslo", "b", "Lima"])


class Stakes(Proposals):
    def test_columns_are_found_by_their_words(self):
        for header in ("identityPubkey,activatedStake", "delegator,voting_power", "stash_address,Own Stake (in DOT)"):
            self.run_file(f"{header},credits,failed\nalder,500,7,true\nbirch,300,9,false\n")
            self.assertEqual(column_of("run/miners.csv", "name"), ["alder", "birch"], header)
            self.assertEqual(column_of("run/miners.csv", "stake", float), [500, 300], header)

    def test_the_amount_of_a_staker_is_a_stake(self):
        for header in ("staker,amount", "delegator_address,balance", "Validator,Amount"):
            self.run_file(f"{header},deposit,lock\nalder,500,1,60\nbirch,300,0,90\n")
            self.assertEqual(column_of("run/miners.csv", "name"), ["alder", "birch"], header)
            self.assertEqual(column_of("run/miners.csv", "stake", float), [500, 300], header)

    def test_a_bare_column_of_numbers_is_a_list_of_stakes(self):
        self.run_file("500.5\n300\n20\n")
        self.assertEqual(column_of("run/miners.csv", "stake", float), [500.5, 300, 20])

    def test_the_largest_stake_counts_and_needs_no_name(self):
        self.run_file("self_stake,active_stake,stake_share\n5,500,0.6\n9,300,0.4\n")
        self.assertEqual(column_of("run/miners.csv", "stake", float), [500, 300])

    def test_other_tables_are_still_learned_from(self):
        for column in ("mistakes", "tokens", "amount"):
            path = write_csv("a.csv", [["account", column, "pressure", "ill"], *patients()])
            self.assertEqual(self.inspect(path)[0]["task"]["type"], "learning")


class Matrices(Proposals):
    def test_a_round_waits_for_the_longest_round_trip_from_the_hub(self):
        for text in (
            "from,Oslo,Lima,Pune\nOslo,,20,900\nLima,20,,50\nPune,900,50,\n",
            "| ms | Oslo | Pune |\n| --- | :-: | :-: |\n| **Oslo** | 0 | 900 |\n| **Pune** | 900 | 0 |\n",
            "0\t0.8\t0.02\n1.0\t0\t0.05\n0.02\t0.05\t0.01\n",
        ):
            self.run_file(text)
            self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.9 + 2 * 0.8, 5, text)

    def test_bandwidths_are_not_taken_for_times(self):
        self.run_file("Mbps,Oslo,Lima\nOslo,,8\nLima,8,\n")
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 2 * 10, 5)

    def test_a_gap_is_announced(self):
        _, said = self.run_file("from,Oslo,Lima,Pune\nOslo,,20,90\nLima,20,,\nPune,90,,\n")
        self.assertRegex(said, 'warning: file.txt: has no value between "Lima" and "Pune".*45 ms one way stands in')

    def test_a_matrix_without_names_must_be_square(self):
        Path("a.csv").write_text("0,9,5\n9,0,7\n")
        done = self.run_config(regions_config({"path": "a.csv", "unit": "ms"}, "01"), status=2)
        self.assertIn("2 rows and 3 columns", done.stderr)


class Libsvm(Proposals):
    def test_classes_with_comments_queries_and_index_zero(self):
        rows = "".join(f"{i % 2 * 2 - 1:+} qid:{i} 0:{1000 * (i % 2) + i} 2:{i % 7} # row\n" for i in range(60))
        _, said = self.run_file("# Indices count from 0.\n" + rows)
        self.assertIn("60 rows and 3 features", said)
        self.assertEqual(self.summary()["judgement"]["value"], 1)

    def test_numbers_from_large_sparse_values(self):
        config, _ = self.run_file("".join(f"{i % 4 + 0.5} {500 * (i % 4) + 1}:3000\n" for i in range(80)))
        self.assertEqual(config["task"]["model"], "linear_regression")
        self.assertNotIn("standardize", config["task"]["data"])
        self.assertLess(self.summary()["judgement"]["value"], 0.02)


class Survival(InFolder):
    def test_the_time_of_follow_up_gets_a_warning(self):
        for name, label, warns in (
            ("time", "status", True),
            ("Follow-up days", "died", True),
            ("stop", "event", True),
            ("time", "class", False),
            ("clotting_time", "died", False),
        ):
            _, said = self.inspect(write_csv("a.csv", [["hospital", "age", name, label], *patients()]))
            self.assertEqual(f'"{name}" may be the time of follow-up' in said, warns, name)


if __name__ == "__main__":
    unittest.main()
