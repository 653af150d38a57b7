# SPDX-License-Identifier: Apache-2.0
"""A shard whose size the config does not state has none."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


class UnwrittenShardSize(unittest.TestCase):
    def test_it_costs_nothing(self):
        config = {
            "rounds": 1,
            "task": {"type": "synthetic", "shards": 1000, "shard_time": "50 ms", "result_size": 0},
            "miners": [{"count": 10}],
            "network": {"link": {"latency": "20 ms"}, "tcp": False},
        }
        self.assertAlmostEqual(WholeRun(PROGRAM, config).summary["round_s"], 100 * 0.05 + 2 * 0.02, places=6)


if __name__ == "__main__":
    unittest.main()
