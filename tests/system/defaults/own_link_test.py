# SPDX-License-Identifier: Apache-2.0
"""An unwritten link adds nothing that the paths of regions or a graph state."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
PLACES = [{"name": "a", "count": 0}, {"name": "b", "count": 1}]
COMPUTING_S = 40
MESSAGE_BITS = 8e8


def round_s(**network):
    config = {
        "rounds": 1,
        "task": {"type": "timing", "parameters": "25M", "step_time": COMPUTING_S},
        "miners": [{"count": 1}],
        "network": {"hub": {"bandwidth": "100 Gbit/s"}, "tcp": False} | network,
    }
    return WholeRun(PROGRAM, config).summary["round_s"]


class UnwrittenLink(unittest.TestCase):
    def expect_path(self, time_s, latency_s, bandwidth_bps):
        self.assertAlmostEqual(time_s, COMPUTING_S + 2 * (latency_s + MESSAGE_BITS / bandwidth_bps), places=6)

    def test_matrices_state_both_quantities(self):
        self.expect_path(round_s(type="regions", regions=PLACES, latency="0.2 ms", bandwidth="10 Gbit/s"), 2e-4, 1e10)

    def test_links_at_the_borders_state_the_bandwidth(self):
        regions = [PLACES[0], PLACES[1] | {"uplink": "1 Gbit/s", "downlink": "1 Gbit/s"}]
        self.expect_path(round_s(type="regions", regions=regions, latency="1 ms"), 1e-3, 1e9)

    def test_a_bandwidth_that_nothing_states_is_assumed(self):
        self.expect_path(round_s(type="regions", regions=PLACES, latency="1 ms"), 1e-3, 1e8)

    def test_a_graph_states_both_quantities(self):
        links = [{"name": "cable", "from": "a", "to": "b", "bandwidth": "10 Gbit/s", "latency": "3 ms"}]
        self.expect_path(round_s(type="graph", nodes=PLACES, links=links), 3e-3, 1e10)

    def test_a_written_link_counts_even_with_the_assumed_values(self):
        link = {"bandwidth": "100 Mbit/s", "latency": "20 ms"}
        time_s = round_s(type="regions", regions=PLACES, latency="1 ms", bandwidth="10 Gbit/s", link=link)
        self.expect_path(time_s, 0.021, 1e8)


if __name__ == "__main__":
    unittest.main()
