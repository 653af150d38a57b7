# SPDX-License-Identifier: Apache-2.0
"""Graphs, from their files to the results."""

import json
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of

SAMPLES = Path(__file__).resolve().parents[1] / "fuzz/corpus/topology"


def graph(miners=3, **network):
    link = {"bandwidth": "1 Gbit/s", "latency": "1 ms"}
    return {**TIMING, "miners": [{"count": miners}], "network": {"type": "graph", "link": link, **network}}


def links(*rows):
    return [dict(zip(("name", "from", "to", "bandwidth", "latency"), row.split(), strict=True)) for row in rows]


class Topologies(InFolder):
    def test_all_formats_encodings_and_line_ends_give_the_same_network(self):
        for sample in SAMPLES.glob("coast.*"):
            for encoding, end in (("utf-8-sig", "\n"), ("utf-16", "\r\n"), ("cp1252", "\r")):
                with self.subTest(file=sample.name, encoding=encoding):
                    Path("net").write_text(sample.read_text(), encoding=encoding, newline=end)
                    stated = ["--format=encoding=cp1252"] if encoding == "cp1252" else []
                    self.run_config(self.inspect("net", *stated)[0], "--set=/network/tcp=false")
                    self.assertEqual(column_of("run/miners.csv", "place"), ["capital", "port [é]", "island"])
                    # Nine degrees of the equator are 1,000.754 km. The model needs 2 s each way at 40 Mbit/s.
                    self.assertAlmostEqual(column_of("run/miners.csv", "path_latency_s", float)[2], 0.008003772, 9)
                    self.assertAlmostEqual(self.summary()["round_s"], 5.016, 3)
        self.assertEqual([round(n / 1e7) for n in column_of("run/links.csv", "bytes_back", int)], [2, 1])
        self.assertAlmostEqual(column_of("run/links.csv", "busy_share", float)[1], 2 / 5.016, 3)
        self.assertIn('island\\", mean use 39.9 % forward', Path("run/findings.json").read_text())

    def test_one_note_has_the_defaults_and_what_cannot_be_reached(self):
        Path("net").write_text("a b 2\nb a 2\nb c 3\nx y 1\n")
        said = self.run_config(graph(6, topology={"path": "net"})).stderr
        self.assertRegex(said, '3 of 3 links took the default bandwidth.*cannot reach 2 of 5 nodes: "x"')
        self.assertEqual(column_of("run/miners.csv", "place"), list("abcabc"))

    def test_a_chain_that_is_too_long_is_not_called_unreachable(self):
        Path("net").write_text("".join(f"n{node} n{node + 1} 1\n" for node in range(6400)))
        said = self.run_config(graph(topology={"path": "net"}, hub={"node": "n0"}), status=2).stderr
        self.assertIn("join chains of links", said)
        self.assertNotIn("cannot reach", said)

    def test_two_spellings_of_a_node_get_a_warning(self):
        Path("net").write_text("from,to,latency\nOslo,Lima,1\nLIMA,Pune,2\n")
        self.assertIn('"LIMA" and "Lima" count as two nodes', self.inspect("net")[1])

    def test_a_log_of_pings_gets_a_warning(self):
        for latencies, is_log in ((range(1, 6), True), (range(1, 5), False), ([3] * 9, False)):
            Path("net").write_text("from,to,latency\nPune,Oslo,7\n" + "".join(f"Oslo,Lima,{n}\n" for n in latencies))
            config, proposed = self.inspect("net")
            for said in (proposed, self.run_config(config).stderr):
                self.assertEqual("repeated measurements" in said, is_log)
                self.assertEqual('"Oslo" and "Lima" have 5 different latencies' in said, is_log)

    def test_a_file_of_brite_is_refused_by_its_name(self):
        Path("net").write_text(
            "Topology: ( 2 Nodes, 1 Edges )\nModel (3 - ASWaxman): 2 10 10\n\nNodes: ( 2 )\n"
            "0 1 1 1 1 0 AS_NODE\n1 4 5 1 1 1 AS_NODE\n\nEdges: ( 1 )\n0 0 1 5.0 0.02 10.0 0 1 E_AS U\n"
        )
        config = graph(topology={"path": "net"})
        for done in (self.command("inspect", "net", status=2), self.run_config(config, status=2)):
            (line,) = done.stderr.splitlines()
            self.assertIn("net: is a topology of BRITE", line)

    def test_a_bad_file_gets_one_line(self):
        for text, expected in {
            "graph [\nnode [ id 0 ]\nedge [ source 0 target 7 ] ]": 'net:3: the target of a link is "7"',
            "GRAPH [ NODE [ ID 0 ] NODE [ ID 0 ] ]": "repeated",
            "graph [ node [ id 0": "ends before",
            "graph [" + " a [" * 100: "nests more than 64",
            "graph [" + " node [ ]" * 100_001: "more than 100000 nodes",
            '<!DOCTYPE g [<!ENTITY a "b">]><graphml/>': "remove the DOCTYPE",
            '<platform version="4.1"/>': "SimGrid",
            "<graphml>\n<graph></graphml>": "net:2: is not valid XML",
            '{"nodes": []}': "node-link",
            "from,to,latency\na,b,1\nb,c,-1\n": 'net:3: "latency" is "-1"',
        }.items():
            Path("net").write_text(text)
            (line,) = self.run_config(graph(topology={"path": "net"}), status=2).stderr.splitlines()
            self.assertIn(expected, line)

    def test_the_widest_parallel_link_is_used_and_counts_follow_the_groups(self):
        nodes = [{"name": "a"}, {"name": "b", "count": 10}]
        config = graph(10, nodes=nodes, links=links("old a b 102400Kibit 2ms", "new a b 10Gbps 2ms"), tcp=False)
        self.run_config(config)
        self.assertAlmostEqual(self.summary()["round_s"], 1.166, 3)
        self.command("scale", "config.json", "--nodes=5,20", "--repetitions=1", "--out=scale")
        nodes[0]["count"], nodes[1]["count"] = 2, 8
        self.run_config(config, "--set=/miners/0/count=5")
        self.assertEqual(column_of("run/miners.csv", "place"), list("abbbb"))
        axis = {"name": "size", "pointer": "/miners/0/count", "values": [5, 20]}
        sweep = {"base": "config.json", "axes": [axis], "metrics": ["round_s"]}
        Path("sweep.json").write_text(json.dumps(sweep))
        self.command("sweep", "sweep.json", "--out=sweep")
        self.assertEqual(len(set(column_of("sweep/sweep.csv", "round_s"))), 2)

    def test_late_updates_are_no_load(self):
        config = graph(topology={"path": str(SAMPLES / "coast.gml")})
        self.run_config({**config, "protocol": {"deadline": "4 s"}})
        self.assertEqual([round(n / 1e7) for n in column_of("run/links.csv", "bytes_back", int)], [1, 0])

    def test_scale_keeps_the_routes_and_tells_the_links_apart(self):
        rows = ("fibre a b 10Gbps 2ms", "cable b c 400Mbps 3ms", "satellite a c 20Mbps 280ms")
        Path("net").write_text("\n".join(("name from to bandwidth latency", *rows)))
        nodes = [{"name": "a"}, {"name": "b"}, {"name": "c", "share": 1}]
        for network in ({"topology": {"path": "net"}}, {"links": links(*rows)}):
            Path("c.json").write_text(json.dumps(graph(40, nodes=nodes, **network)))
            said = self.command("scale", "c.json", "--nodes=40", "--repetitions=1", "--verbose").stdout
            suffix = ", in `cable`" if "links" in network else ""
            self.assertIn(f"Bottleneck at 40 nodes: the graph's links{suffix} (10× ", said)
            for limit in ("latency", "the coordinator's link", "the nodes' links"):
                self.assertRegex(said, rf"\n +\d+  {limit} +1.00×")
        self.assertIn('the link "cable"', said)


if __name__ == "__main__":
    unittest.main()
