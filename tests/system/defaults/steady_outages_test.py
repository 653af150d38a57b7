# SPDX-License-Identifier: Apache-2.0
"""Random outages begin in their steady state, unless "start" is "up"."""

import math
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
HOUR = 3600


def run(faults, miners, seconds=1, deadline=None, seed=1, **protocol):
    """One round, in which each miner computes for so many seconds."""
    task = {"type": "synthetic", "shards_per_miner": 1, "shard_time": seconds, "shard_size": 0, "result_size": 0}
    config = {
        "seed": seed,
        "rounds": 1,
        "task": task,
        "miners": [{"count": miners}],
        "network": {"tcp": False},
        "faults": faults,
        "protocol": {"deadline": deadline or seconds + 1, **protocol},
        "report": {"fault_baselines": False},
    }
    return WholeRun(PROGRAM, config)


def lost(result):
    return result.column("rounds", "shards")[0] - result.column("rounds", "results")[0]


def lost_share(churn, miners, seconds=1):
    return lost(run({"churn": [churn]}, miners, seconds)) / miners


def residual_tail(time, mean):
    """P(the rest of a Weibull time of shape 0.5 exceeds `time`), by integrating exp(-sqrt(t / scale)) / mean."""
    root = math.sqrt(time / (mean / 2))
    return (1 + root) * math.exp(-root)


class SteadyOutages(unittest.TestCase):
    MINERS = 4000

    def assert_share(self, found, expected, count=MINERS):
        self.assertAlmostEqual(found, expected, delta=4 * math.sqrt(expected * (1 - expected) / count))

    def test_the_share_that_is_down_at_the_start(self):
        for kind in ("exponential", "weibull"):
            with self.subTest(kind):
                self.assert_share(lost_share({"type": kind, "up": 24 * HOUR, "down": 8 * HOUR}, self.MINERS), 0.25)

    def test_a_weibull_uptime_is_under_way(self):
        churn = {"type": "weibull", "up": 1000, "down": 0.001}
        self.assert_share(lost_share(churn, self.MINERS, 300), 1 - residual_tail(300, 1000))

    def test_a_weibull_downtime_is_under_way(self):
        # A miner is late only if it is paused at the start, and still at the deadline.
        churn = {"type": "weibull", "up": 1e6, "up_shape": 10, "down": 1e6, "down_shape": 0.5, "effect": "pause"}
        late = lost(run({"churn": [churn]}, self.MINERS, deadline=3e5))
        self.assert_share(late / self.MINERS, residual_tail(3e5, 1e6) / 2)

    def test_a_new_cluster_starts_up(self):
        churn = {"type": "weibull", "up": 1000, "down": 1000, "start": "up"}
        self.assert_share(lost_share(churn, self.MINERS, 300), 1 - math.exp(-math.sqrt(300 / 500)))
        churn = {"type": "exponential", "up": 1e8, "down": 1e8, "start": "up"}
        self.assertEqual(lost_share(churn, 100), 0)

    def test_the_hub_can_be_down_at_the_start(self):
        outage = {"type": "exponential", "up": HOUR, "down": 1e4 * HOUR}
        self.assertEqual(lost(run({"hub_outage": [outage]}, 3)), 3)
        self.assertEqual(lost(run({"hub_outage": [outage | {"start": "up"}]}, 3)), 0)

    def test_the_run_waits_if_nobody_is_there_at_the_start(self):
        churn = {"type": "exponential", "up": HOUR, "down": 1e4 * HOUR, "effect": "leave"}
        for mode in ({}, {"dispatch": {}}, {"mode": "asynchronous", "asynchronous": {"buffer": 1}}):
            with self.subTest(mode):
                result = run({"churn": [churn]}, 3, deadline=10, **mode)
                self.assertGreater(result.summary["virtual_time_s"], HOUR)
                self.assertGreater(result.column("rounds", "results")[0], 0)


if __name__ == "__main__":
    unittest.main()
