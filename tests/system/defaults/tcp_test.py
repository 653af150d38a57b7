# SPDX-License-Identifier: Apache-2.0
"""Transfers use TCP unless the config says false, and its default window follows the written latencies."""

import json
import subprocess
import sys
import unittest
import tempfile
from pathlib import Path

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
PAYLOAD_SHARE = 0.956
# Each of eight miners gets 100 MB, computes for 10 s, and returns 100 MB.
FAR = {
    "rounds": 1,
    "task": {"type": "timing", "parameters": "25M", "step_time": "10 s"},
    "miners": [{"count": 8}],
    "network": {"link": {"bandwidth": "1 Gbit/s", "latency": "100 ms"}},
}
# Each member sends 14 pieces of 500 MB.
RING = {
    "rounds": 1,
    "task": {"type": "timing", "parameters": "1B", "step_time": "2 s"},
    "miners": [{"count": 8}],
    "network": {"link": {"bandwidth": "100 Gbit/s"}},
    "exchange": "all_reduce",
}
NO_SLOW_START = "/network/tcp/slow_start=false"


def round_s(config, *changes):
    return WholeRun(PROGRAM, config, [f"--set={change}" for change in changes]).summary["round_s"]


def with_network(config, **keys):
    return config | {"network": config["network"] | keys}


def stored(config):
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "network.json").write_text(json.dumps(config))
        subprocess.run(
            [Path(PROGRAM).resolve(), "run", "network.json", "--quiet", "--out=run"], cwd=scratch, check=True
        )
        return json.loads(Path(scratch, "run/config.json").read_text())


def deciding_defaults(config):
    findings = json.loads(WholeRun(PROGRAM, config).findings)
    return " ".join(finding["clause"] for finding in findings if finding["topic"] == "deciding defaults")


class Switch(unittest.TestCase):
    def test_each_model_has_tcp(self):
        # 3 MB for each round trip of 0.2 s are 15 MB/s. Slow start adds at most eight round trips in each direction.
        window_s = 10 + 2 * (0.1 + 100 / 15)
        for keys in (
            {"type": "star"},
            {"type": "regions", "regions": [{"name": "a"}]},
            {"type": "graph", "nodes": [{"name": "a"}]},
            {"type": "full_mesh", "latency_model": {"type": "coordinates", "side": "1 ns"}},
        ):
            with self.subTest(keys["type"]):
                config = with_network(FAR, **keys)
                self.assertAlmostEqual(round_s(config), window_s + 1.6, delta=1.6)
                self.assertAlmostEqual(round_s(config, "/network/tcp=false"), 10 + 2 * (0.1 + 0.8), places=5)

    def test_a_stored_config_keeps_false(self):
        config = stored(with_network(FAR, tcp=False))
        self.assertIs(config["network"]["tcp"], False)
        self.assertAlmostEqual(round_s(config), 11.8, places=6)
        self.assertEqual(round_s(config, "/network/tcp=null"), round_s(FAR))

    def test_a_key_of_the_section_replaces_false(self):
        time_s = round_s(with_network(FAR, tcp=False), "/network/tcp/max_window=1 MB", NO_SLOW_START)
        self.assertAlmostEqual(time_s, 10 + 2 * (0.1 + 100 / 5), delta=0.01)


class Window(unittest.TestCase):
    def test_an_assumed_latency_does_not_limit_the_link(self):
        # Acknowledgements take a further 5 % of a ring's links.
        piece_s = 500e6 * 8 * 1.05 / (PAYLOAD_SHARE * 100e9)
        self.assertAlmostEqual(round_s(RING, NO_SLOW_START), 2 + 14 * (0.04 + piece_s), places=4)
        self.assertLess(round_s(RING), 2 + 14 * (0.04 + piece_s) + 17 * 0.08)

    def test_a_written_latency_gets_the_usual_window_also_in_a_stored_config(self):
        expected_s = 2 + 14 * (0.04 + 500 / 3 * 0.08)
        for config in (RING, stored(RING)):
            for change in ("/network/link/latency=20 ms", "/miners/0/latency=20 ms"):
                self.assertAlmostEqual(round_s(config, change, NO_SLOW_START), expected_s, places=4)

    def test_a_stored_config_repeats_its_run(self):
        self.assertEqual(round_s(stored(RING)), round_s(RING))

    def test_it_is_named_with_its_key_if_it_decides_the_time(self):
        for config in (FAR, with_network(RING, link={"bandwidth": "100 Gbit/s", "latency": "20 ms"})):
            self.assertRegex(deciding_defaults(config), "TCP window 3 MB.*/network/tcp/max_window")

    def test_it_is_not_named_otherwise(self):
        for config in (
            RING,
            with_network(FAR, tcp={"max_window": "3 MB"}),
            with_network(FAR, link={"bandwidth": "100 Mbit/s", "latency": "100 ms"}),
            with_network(FAR, hub={"bandwidth": "500 Mbit/s"}),
            FAR | {"task": FAR["task"] | {"step_time": "100 s"}},
        ):
            self.assertNotIn("TCP window", deciding_defaults(config), config)


if __name__ == "__main__":
    unittest.main()
