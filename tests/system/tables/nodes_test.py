# SPDX-License-Identifier: Apache-2.0
"""Lists of nodes, in which one row is one miner or validator."""

import json
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of

NODES = """stake,name,region,status,up,rtt_ms
500,alder,Europe,bonded,40,30
2,cedar,europe,jailed,80,44
300,birch,asia,Bonded,20,240
"""
TABLE = {"path": "nodes.csv", "where": {"status": "bonded"}, "place": "region", "stake": "stake"}
REGIONS = {"type": "regions", "latency": "50 ms", "regions": [{"name": "asia"}, {"name": "europe"}]}


def listed(**table):
    return {**TIMING, "network": REGIONS, "miners": [{"table": {**TABLE, **table}}]}


class Lists(InFolder):
    def setUp(self):
        super().setUp()
        Path("nodes.csv").write_text(NODES)

    def test_a_bare_number_gets_the_unit_that_fits_the_other_cells(self):
        for bare, unit in (("50", "Mbps"), ("2", "Gbps"), ("50000000", "bit/s")):
            Path("a.csv").write_text(f"name,upload\na,200 Mbps\nb,1 Gbps\nc,{bare}\nd,20 Mbps\ne,90 Mbps\n")
            config, said = self.inspect("a.csv", "--as=nodes")
            self.assertEqual(config["miners"][0]["table"]["upload"]["unit"], unit)
            self.assertIn(f'column "upload" in line 4 states no unit, so "{unit}" is a guess', said)

    def test_a_run_names_a_bare_number_among_numbers_with_units(self):
        Path("a.csv").write_text("upload\n40 Mbps\n50\n20 Mbps\n")
        self.assertIn("has no unit in line 3", self.read_column("a.csv", "upload")[1])

    def test_a_row_is_a_miner_also_in_the_stored_config(self):
        said = self.run_config(listed(latency={"column": "rtt_ms", "round_trip": True})).stderr
        self.assertEqual(said.count('"where" takes 2 of 3 rows'), 1)
        self.assertEqual(column_of("run/miners.csv", "name"), ["alder", "birch"])
        self.assertEqual(column_of("run/miners.csv", "place"), ["europe", "asia"])
        self.assertEqual(column_of("run/miners.csv", "latency_s", float), [0.015, 0.12])
        self.run_config(json.loads(Path("run/config.json").read_text()), "--set=/miners/0/table/where/status=jailed")
        self.assertEqual(column_of("run/miners.csv", "stake", float), [2])

    def test_a_row_is_a_validator(self):
        self.run_config(
            {
                **listed(),
                "task": "synthetic",
                "validators": [{"table": {**TABLE, "where": {"up": 80}}}],
                "consensus": "quorum",
            }
        )
        self.assertEqual([column_of("run/validators.csv", key) for key in ("name", "place")], [["cedar"], ["europe"]])

    def test_groups_that_divide_a_table_keep_its_rows_whole(self):
        self.run_config({**listed(), "miners": [{"table": TABLE, "share": 0.5}, {"table": TABLE}]})
        rows = zip(*(column_of("run/miners.csv", key) for key in ("name", "place", "stake")), strict=True)
        self.assertEqual(sorted(rows), [("alder", "europe", "500"), ("birch", "asia", "300")])

    def test_the_advice_of_scale_draws_more_nodes_than_rows(self):
        self.run_config(listed())
        words = ("scale", "config.json", "--nodes=6", "--repetitions=1")
        advice = self.command(*words, status=2).stderr.split()[-2:]
        self.assertIn("6 nodes", self.command(*words, *advice).stdout)

    def test_doubtful_columns_get_warnings(self):
        said = self.run_config(listed(latency="rtt_ms", upload="up")).stderr
        self.assertIn('"rtt_ms" is halved', said)
        self.assertIn('"up" has no unit', said)
        self.assertEqual(self.read_column("nodes.csv")[0][0]["name"], "alder")

    def test_mistakes_are_named(self):
        for config, expected in (
            (listed(where={"status": "active"}), "takes 0 of 3 rows"),
            (listed(place="name"), 'regions lacks "alder"'),
            (listed(stake="stakes"), 'did you mean "stake"'),
            ({**listed(), "network": "star"}, "has no places"),
        ):
            self.assertIn(expected, self.run_config(config, status=2).stderr)

    def test_json_has_nested_keys_and_quoted_numbers(self):
        rows = [{"tokens": "5000", "about": {"moniker": 'a, "b"'}}, {"about": {"moniker": "c"}, "tokens": 7}]
        Path("two.json").write_text(json.dumps({"result": {"current": rows, "late": rows[:1]}}, indent=1))
        Path("lines.json").write_text("\n".join(map(json.dumps, rows)))
        self.assertRegex(self.command("inspect", "two.json", status=2).stderr, 'result.current.*result.late.*"list"')
        for words in (["two.json", "--format=list=result.current"], ["lines.json"]):
            self.run_config(self.inspect(*words)[0])
            self.assertEqual(column_of("run/miners.csv", "name"), ['a, "b"', "c"])
            self.assertEqual(column_of("run/miners.csv", "stake", float), [5000, 7])

    def test_a_trace_may_have_names_and_events(self):
        digests = set()
        for text in (
            "miner,down_from,up_at\n1,1,9\n",
            "node,down_from,up_at\nbirch,1,9\n",
            "0,add,birch\n1,remove,birch\n9,add,birch\n",
        ):
            Path("trace.csv").write_text(text)
            faults = {"churn": [{"type": "trace", "path": "trace.csv"}]}
            self.run_config({**listed(), "rounds": 4, "protocol": {"deadline": "5 s"}, "faults": faults})
            self.assertGreater(self.summary()["faults"]["lost_shards"], 0)
            digests.add(self.summary()["digest"])
        self.assertEqual(len(digests), 1)


if __name__ == "__main__":
    unittest.main()
