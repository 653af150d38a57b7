# SPDX-License-Identifier: Apache-2.0
"""An aggregator without a `wait` forwards what it has in time for the deadline. Usage: tree_waits_test.py PROGRAM"""

import random
import sys
import unittest
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
Config = dict[str, Any]
DEAD = {"churn": [{"type": "window", "from": 0.5, "groups": ["odd"]}]}


def run(tree: Config, odd: Config, deadline_s: float, **others: Any) -> WholeRun:
    """Sixteen miners work for 1 s each. A sum needs 1 s on a free link, and nothing else takes notable time."""
    config = {
        "rounds": 1,
        "task": {"type": "synthetic", "shards": 16, "shard_work": "1 Gflop", "result_size": "1 MB"},
        "miners": [{"count": 15}, {"name": "odd", **odd}],
        "network": {"tcp": False, "hub": {"bandwidth": 8e6}, "link": {"bandwidth": 1e12, "latency": 1e-6}},
        "exchange": {"type": "tree", "bandwidth": 1e12, **tree},
        "protocol": {"deadline": deadline_s},
    }
    return WholeRun(PROGRAM, config | others)


def healthy_network(number: int) -> Config:
    draw = random.Random(number)
    speed = {"type": "lognormal", "median": 1e9, "sigma": draw.choice([0.01, 1])}
    return {
        "seed": number,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": 60, "result_size": draw.choice([1e3, 1e7, 1e8])},
        "miners": [{"count": 30, "speed": speed}],
        "network": {"tcp": number % 2 == 0},
        "exchange": {"type": "tree", "fan_in": draw.choice([2, 4, 8])},
        "protocol": {"message_time": draw.choice([0, 0.01])},
    }


class TreeWaits(unittest.TestCase):
    def assert_round(self, result: WholeRun, lost_shards: int, round_s: float) -> None:
        self.assertAlmostEqual(result.summary["lost_share"], lost_shards / 16)
        self.assertAlmostEqual(result.summary["round_s"], round_s, delta=0.001)

    def test_a_dead_miner_loses_only_its_own_work(self) -> None:
        # The cutoff leaves 2 % of the deadline, and 4 s for four sums. Only one sum is sent then.
        self.assert_round(run({"aggregators": 4}, {}, 20, faults=DEAD), 1, 19.6 - 4 + 1)

    def test_every_level_forwards_in_time(self) -> None:
        # The lowest of three levels forwards 2 % of the deadline before the 2 s of the two highest sums.
        self.assert_round(run({"fan_in": 2}, {}, 20, faults=DEAD), 1, 19.6 - 2 + 1)

    def test_an_aggregator_cannot_tell_a_slow_miner_from_a_dead_one(self) -> None:
        self.assert_round(run({"aggregators": 4}, {"speed": 1e9 / 15.5}, 20), 0, 15.5 + 1)
        self.assert_round(run({"aggregators": 4}, {"speed": 1e9 / 15.7}, 20), 1, 19.6 - 4 + 1)

    def test_a_run_names_the_cutoff_that_has_cost_it_an_update(self) -> None:
        self.assertIn("aggregator's cutoff", run({"aggregators": 4}, {"speed": 1e9 / 15.7}, 20).findings)
        self.assertNotIn("aggregator's cutoff", run({"aggregators": 4}, {}, 20, faults=DEAD).findings)

    def test_an_aggregator_without_any_update_waits_on(self) -> None:
        self.assert_round(run({"aggregators": 4}, {}, 5.1), 0, 1 + 4)

    def test_only_a_miner_that_misses_the_deadline_is_blamed(self) -> None:
        for work_s, is_slashed in ((19.5, False), (20.5, True)):
            result = run({"aggregators": 4}, {"speed": 1e9 / work_s}, 20, incentives={"slashing": {"downtime": 0.1}})
            self.assert_round(result, 1, 19.6 - 4 + 1)
            self.assertEqual(result.summary["ledger"]["slashed"] > 0, is_slashed)

    def test_a_deadline_of_twice_the_round_changes_no_time(self) -> None:
        for number in range(16):
            config = healthy_network(number)
            round_s = WholeRun(PROGRAM, config).summary["round_s"]
            config["protocol"]["deadline"] = 2 * round_s
            with self.subTest(config=config):
                summary = WholeRun(PROGRAM, config).summary
                self.assertEqual((summary["round_s"], summary.get("lost_share", 0)), (round_s, 0))


if __name__ == "__main__":
    unittest.main()
