# SPDX-License-Identifier: Apache-2.0
"""Laws 6 and 8 of a round, which compare miners and runs. Usage: compared_runs_test.py PROGRAM [TEST…]"""

import copy
import math
import sys
import unittest
from collections import Counter

from networks import config_of, draw_network
from stored_run import TIMES, in_order, run_tables

PROGRAM = sys.argv.pop(1)
MINERS, ROUNDS = 10, 400


def history_of_equal_miners(**sections):
    config = {
        "seed": 1,
        "rounds": ROUNDS,
        "task": {"type": "synthetic", "shards_per_miner": 1},
        "miners": [{"name": "equal", "count": MINERS}],
        "runtime": {"threads": 1},
    }
    return run_tables(PROGRAM, config | sections)["history"]


class EqualMinersFareEqually(unittest.TestCase):
    def assert_even(self, rows):
        """Each miner has its share of the rows, within five standard deviations of a fair draw."""
        counts = Counter(int(row["miner"]) for row in rows)
        mean = sum(counts[miner] for miner in range(MINERS)) / MINERS
        self.assertGreater(mean, 30)
        for miner in range(MINERS):
            self.assertAlmostEqual(counts[miner], mean, delta=5 * math.sqrt(mean), msg=counts)

    def test_ties_at_a_quorum(self):
        for exchange in ("hub", "tree"):
            with self.subTest(exchange):
                history = history_of_equal_miners(protocol={"quorum": 0.8}, exchange=exchange)
                self.assert_even(row for row in history if row["outcome"] == "not_needed")

    def test_the_next_by_stake(self):
        for protocol in ({"reassign": 1}, {"replication": {"copies": 2}}):
            with self.subTest(protocol):
                history = history_of_equal_miners(
                    miners=[{"name": "equal", "count": MINERS}, {"name": "dead"}],
                    faults={"churn": [{"groups": ["dead"]}]},
                    protocol={"deadline": 5, **protocol},
                )
                self.assert_even(row for row in history if int(row["first_shard"]) == MINERS)

    def test_asynchronous_work_for_fewer_shards_than_miners(self):
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 4}}
        history = history_of_equal_miners(task={"type": "synthetic", "shards": 4}, protocol=protocol)
        self.assert_even(row for row in history if row["outcome"] == "counted")

    def test_asynchronous_clients(self):
        task = {
            "type": "learning",
            "placement": "iid",
            "data": {"type": "make_classification", "n_samples": 100},
            "training": {"type": "federated_averaging", "clients_per_round": 3},
        }
        history = history_of_equal_miners(task=task, protocol={"mode": "asynchronous", "asynchronous": {"buffer": 3}})
        self.assert_even(row for row in history if row["outcome"] == "counted")


def twice_as_fast(network):
    faster = copy.deepcopy(network)
    faster.deadline_s /= 2
    faster.wait_s /= 2
    for node in [faster.hub, *faster.miners, *faster.aggregators()]:
        node.speed_flops *= 2
        node.bandwidth_bps *= 2
        node.latency_s /= 2
        node.down_s /= 2
        node.up_s /= 2
    return faster


class ScalesAndNeutralOptions(unittest.TestCase):
    """tests/system/random/laws compares the tables of such runs. These tests compare each assignment."""

    def assert_alike(self, config, other, factor):
        first, second = (in_order(run_tables(PROGRAM, each)["history"]) for each in (config, other))
        for row, other_row in zip(first, second, strict=True):
            for column, value in row.items():
                if column in TIMES and value and other_row[column]:
                    self.assertAlmostEqual(float(value) * factor, float(other_row[column]), delta=1e-5, msg=row)
                else:
                    self.assertEqual(value, other_row[column], row)

    def test_double_speeds_halve_all_times(self):
        for number in range(15):
            with self.subTest(number):
                network = draw_network(8, number)
                self.assert_alike(config_of(network), config_of(twice_as_fast(network)), 0.5)

    def test_a_distant_deadline_and_crash_change_nothing(self):
        for number in range(5):
            with self.subTest(number):
                network = draw_network(8, number, plain=True)
                plain = config_of(network)
                network.deadline_s = network.wait_s = network.miners[0].down_s = 1e6
                self.assert_alike(plain, config_of(network), 1)

    def test_the_history_changes_no_result(self):
        for number in range(10):
            with self.subTest(number):
                config = config_of(draw_network(9, number))
                tables = run_tables(PROGRAM, config)
                del tables["history"]
                self.assertEqual(tables, run_tables(PROGRAM, config, []))


if __name__ == "__main__":
    unittest.main()
