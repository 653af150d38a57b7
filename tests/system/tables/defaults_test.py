# SPDX-License-Identifier: Apache-2.0
"""A default is no fact, and a typed config gets the hints that keep its units."""

import json
import re
import unittest
from pathlib import Path

from table_files import TIMING, InFolder

SYNTHETIC = {"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 2}]}
SCALE = ("scale", "--nodes=4", "--repetitions=1")


class Answers(InFolder):
    def defaults(self, config, *words):
        """The row of defaults of a run, or of another command. Afterwards, `said` is all that it printed."""
        Path("c.json").write_text(json.dumps(config))
        self.said = self.command(*(words or ["run"]), "c.json", "--out=out", "--force").stdout
        findings = json.loads(Path("out/findings.json").read_text())
        return " ".join(finding["clause"] for finding in findings if finding["topic"] == "defaults")

    def test_a_link_without_a_bandwidth_is_not_blamed_as_a_fact(self):
        config = {**TIMING, "miners": [{"count": 40}], "network": {"type": "graph", "topology": {"path": "net"}}}
        for bandwidth in ("", "1000"):
            Path("net").write_text(f"from,to,latency,bandwidth_mbps\na,b,5,{bandwidth}\n")
            self.assertEqual("links without a bandwidth 1 Gbit/s" in self.defaults(config), not bandwidth)
            self.assertRegex(self.said, 'waited for +the link "a–b"')

    def test_the_hub_and_messages_name_their_defaults(self):
        config = {**TIMING, "miners": [{"count": 2}]}
        self.assertIn("bandwidth 100 Mbit/s, coordinator's link 10 Gbit/s", self.defaults(config))
        self.assertNotIn("coordinator", self.defaults(config | {"network": {"hub": {"bandwidth": "5 Gbit/s"}}}))
        self.assertNotIn("bandwidth", self.defaults(config | {"miners": [{"count": 2, "bandwidth": "90 Mbit/s"}]}))

    def test_the_terminal_has_only_the_defaults_that_decide_the_time(self):
        for parameters, step, miners, shown in (
            (10, "100 s", 2, []),
            (10, "1 ms", 2, ["latency 20 ms"]),
            (10**8, "1 ms", 2, ["bandwidth 100 Mbit/s"]),
            (10**8, "1 ms", 1000, ["coordinator's link 10 Gbit/s"]),
        ):
            task = {"type": "timing", "parameters": parameters, "step_time": step}
            config = SYNTHETIC | {"task": task, "miners": [{"count": miners}]}
            stored = self.defaults(config)
            self.assertEqual(re.findall("defaults +(.*)", self.said), shown)
            self.defaults(config, "run", "--verbose")
            self.assertIn(stored, " ".join(self.said.split()))

    def test_scale_keeps_its_standing_notes_for_verbose(self):
        for flags in ([], ["--verbose"]):
            self.defaults(SYNTHETIC, *SCALE, "--no-advice", *flags)
            self.assertEqual(["relative to the median miner" in self.said, "10 Gbit/s" in self.said], [bool(flags)] * 2)

    def test_scale_names_a_default_beside_its_limit(self):
        task = {"type": "timing", "parameters": 10, "step_time": "1 ms"}
        for given in ({}, {"latency": "30 ms"}):
            config = SYNTHETIC | {"task": task, "miners": [{"count": 2} | given]}
            self.assertEqual("latency 20 ms" in self.defaults(config, *SCALE), not given)
            self.assertIn("Bottleneck at 4 nodes: latency", self.said)

    def test_inspect_names_the_default_of_the_link(self):
        Path("a.csv").write_text("rtt_ms,a,b\na,0,2\nb,2,0\n")
        self.assertIn("/network/link/bandwidth has its default", self.inspect("a.csv")[1])


class TypedConfigs(InFolder):
    def said(self, status=0, **changes):
        Path("c.json").write_text(json.dumps(SYNTHETIC | changes))
        return self.command("validate", "c.json", status=status).stderr

    def test_a_hint_keeps_the_unit_of_the_key(self):
        for key, value, hint in (
            ("latency_ms", 50, '"latency", with the value "50 ms"?'),
            ("latencyMs", {"type": "uniform"}, '"latency", with the unit in each value, as in "5 ms"?'),
            ("latency_seconds", 0.05, '"latency"?'),
            ("bandwith_mbps", 100, '"bandwidth", with the value "100 Mbit/s"?'),
            ("upload_mbit_s", 8, '"upload", with the value "8 Mbit/s"?'),
            ("speed_tflops", 2.5, '"speed", with the value "2.5 Tflop/s"?'),
        ):
            self.assertIn("did you mean " + hint, self.said(2, miners=[{key: value}]))
        self.assertIn(
            '"shard_size", with the value "4 MB"?', self.said(2, task={"type": "synthetic", "shard_size_mb": 4})
        )
        self.assertIn(
            '/link/latency", with the value "50 ms"?', self.said(2, network={"type": "star", "latency_ms": 50})
        )

    def test_an_unlikely_bare_number_gets_a_warning(self):
        for key, value, likely in (
            ("latency", 50, '"50 ms"'),
            ("latency", {"type": "uniform", "minimum": 0, "maximum": 80}, '"80 ms"'),
            ("latency", {"type": "explicit", "values": [20, 30, 40]}, '"5 ms"'),
            ("bandwidth", 100, '"100 Mbit/s"'),
            ("speed", 2.0, '"2 Gflop/s"'),
        ):
            (line,) = self.said(miners=[{key: value}]).splitlines()
            self.assertRegex(line, f"^warning: c.json: /miners/0/{key}.*{likely}")
        self.assertEqual(len(self.said(miners=[{"speed": 2}] * 500).splitlines()), 11)

    def test_likely_numbers_and_units_get_none(self):
        group = {"latency": 0.05, "bandwidth": 1e6, "upload": "100 bit/s", "speed": "2 flop/s"}
        self.assertEqual(self.said(miners=[group], protocol={"deadline": 60}), "")

    def test_a_missing_comma_is_called_that(self):
        for text in ('{"seed": 1\n"rounds": 2}', '{"miners": [{}\n{}]}', '{"a": [1\n2]}'):
            Path("c.json").write_text(text)
            self.assertIn("c.json:2: not JSON: a comma is missing", self.command("validate", "c.json", status=2).stderr)
        Path("c.json").write_text('{"seed": 1')
        self.assertNotIn("comma", self.command("validate", "c.json", status=2).stderr)


class PlaceOfTheCoordinator(InFolder):
    """Two racks have four miners each. The links between the racks are slow."""

    def said(self, network, shard_time="1 s"):
        task = {"type": "synthetic", "shards": 8, "shard_time": shard_time, "shard_size": "100 MB"}
        links = {"link": {"bandwidth": "10 Gbit/s", "latency": "1 ms"}, "hub": {"bandwidth": "100 Gbit/s"}}
        network = links | network | {"hub": links["hub"] | network.get("hub", {})}
        Path("a.json").write_text(json.dumps({"rounds": 1, "task": task, "miners": [{"count": 8}], "network": network}))
        return " ".join(self.command("run", "a.json", "--out=run", "--force").stdout.split())

    def test_the_first_region_is_named_if_it_decides_the_time(self):
        regions = [{"name": name, "count": 4, "uplink": "1 Gbit/s"} for name in ("r1", "r2")]
        racks = {"type": "regions", "regions": regions, "latency": "1 ms"}
        default = 'coordinator in the first region, "r1"'
        self.assertIn("r1 (coordinator)", self.said(racks))
        self.assertIn(default, self.said(racks))
        self.assertNotIn(default, self.said(racks, shard_time="100 s"))
        chosen = self.said(racks | {"hub": {"region": "r2"}})
        self.assertIn("r2 (coordinator)", chosen)
        self.assertNotIn("first region", chosen)

    def test_the_first_node_of_a_graph_is_named_if_it_decides_the_time(self):
        link = {"name": "trunk", "from": "r1", "to": "r2", "bandwidth": "1 Gbit/s", "latency": "1 ms"}
        racks = {"type": "graph", "nodes": [{"name": "r1"}, {"name": "r2"}], "links": [link]}
        self.assertIn('coordinator at the first node, "r1"', self.said(racks))
        chosen = self.said(racks | {"hub": {"node": "r2"}})
        self.assertIn('coordinator at "r2"', chosen)
        self.assertNotIn("first node", chosen)


if __name__ == "__main__":
    unittest.main()
