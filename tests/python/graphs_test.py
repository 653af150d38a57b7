# SPDX-License-Identifier: Apache-2.0
"""A NetworkX graph is a topology."""

import importlib
import pathlib
import sys
import unittest

import numpy as np

import stakemine as sm

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from needs import needs_module  # noqa: E402


@needs_module("networkx")
class Graphs(unittest.TestCase):
    def test_routes_have_the_lengths_that_networkx_finds(self):
        nx = importlib.import_module("networkx")
        graph, draw = nx.grid_2d_graph(4, 5), np.random.default_rng(1)
        for _, _, data in graph.edges(data=True):
            data.update(latency=draw.integers(1, 30), bandwidth=np.nan, owner=object())
        lengths = nx.single_source_dijkstra_path_length(graph, (0, 0), weight="latency")
        for topology in (graph, {"graph": graph, "bandwidth": "1 Mbit/s"}):
            network = {"type": "graph", "topology": topology, "link": {"latency": 0}}
            config = {"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 20}], "network": network}
            miners = sm.run(config).miners
            self.assertEqual(list(miners.place), [str(node) for node in graph])
            np.testing.assert_allclose(miners.path_latency_s, [lengths[node] / 1000 for node in graph])


if __name__ == "__main__":
    unittest.main()
