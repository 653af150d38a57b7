# SPDX-License-Identifier: Apache-2.0
"""A retry repeats all missing work, divided by stake. Usage: divided_retries_test.py PROGRAM"""

import random
import sys
import unittest
from collections import Counter
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
Config = dict[str, Any]
NO_BYTES = {"shard_size": 0, "result_size": 0}
CAP = {"weighting": {"type": "capped_share", "maximum_share": 0.2}}
# Each design allows retries.
DESIGNS: list[Config] = [
    {},
    {"protocol": {"accumulate": True}},
    {"protocol": {"replication": {"copies": 2}}},
    {"protocol": {"verification": "audit"}},
    {"protocol": {"verification": "majority", "pieces": True}},
    {"allocation": CAP},
    {"exchange": {"type": "tree", "fan_in": 4, "wait": 4e5}},
    {"exchange": {"type": "tree"}},
    {"exchange": {"type": "tree", "fan_in": 2, "assignment": "round_robin"}},
    {"exchange": {"type": "tree", "fan_in": 4}, "protocol": {"accumulate": True}},
    {"exchange": {"type": "all_gather"}},
]


def run(shards: int, miners: list[Config], churn: list[Config], **protocol: Any) -> WholeRun:
    task = {"type": "synthetic", "shards": shards, "shard_work": "1 Gflop", **NO_BYTES}
    config = {"rounds": 1, "task": task, "miners": miners, "faults": {"churn": churn}, "protocol": protocol}
    return WholeRun(PROGRAM, config | {"network": {"tcp": False}}, ["--history"])


def crash(group: str, time_s: float) -> Config:
    return {"type": "window", "from": time_s, "groups": [group]}


def retried_shards(result: WholeRun) -> list[int]:
    """Returns the number of shards that each miner with a retry has repeated, in ascending order."""
    shards: Counter[str] = Counter()
    for row in result.tables["history"]:
        if float(row["sent_s"]) > 0:
            shards[row["miner"]] += int(row["shards"])
    return sorted(shards.values())


def random_network(number: int) -> Config:
    """Most miners fail at once, and three survive. The deadline allows any of them to repeat all work.

    Every miner has a shard, so the survivors have responded.
    """
    draw = random.Random(number)
    groups = [
        {"name": name, "count": count, "stake": {"type": "uniform", "minimum": 1, "maximum": draw.uniform(1, 20)}}
        for name, count in (("early", draw.randint(2, 12)), ("stays", 3), ("late", draw.randint(2, 12)))
    ]
    effect = draw.choice(["crash", "leave"])
    task = {
        "type": "synthetic",
        "shards": draw.randint(600, 2000),
        "shard_work": 10 ** draw.uniform(6, 9),
        "shard_size": draw.choice([0, 10_000]),
        "result_size": draw.choice([0, 1_000_000]),
    }
    design = DESIGNS[number % len(DESIGNS)]
    rules: Config = {"deadline": 1e6, "reassign": 1}
    if number // len(DESIGNS) % 2 == 1:
        rules["whole_retries"] = True
    return design | {
        "seed": number,
        "rounds": 2,
        "task": task,
        "miners": groups,
        "faults": {
            "churn": [crash(name, draw.uniform(0.001, 0.01)) | {"effect": effect} for name in ("early", "late")]
        },
        "protocol": rules | design.get("protocol", {}),
    }


class Retries(unittest.TestCase):
    def assert_complete(self, result: WholeRun, round_s: float) -> None:
        self.assertEqual(result.summary["lost_share"], 0)
        self.assertAlmostEqual(result.summary["round_s"], round_s, delta=0.1)

    def test_small_miners_share_the_work_of_a_large_one(self) -> None:
        miners = [{"name": "large", "stake": 50, "speed": "50 Gflop/s"}, {"count": 50}]
        result = run(1000, miners, [crash("large", 1)], deadline=30, reassign=3)
        self.assert_complete(result, 30 + 500 / 50)

    def test_survivors_get_all_missing_work_by_stake(self) -> None:
        miners = [{"name": "spot", "count": 6}, {"stake": 1}, {"stake": 3, "speed": "3 Gflop/s"}]
        result = run(100, miners, [crash("spot", 5)], deadline=600, reassign=1)
        self.assert_complete(result, 600 + 60 / 4)
        self.assertEqual(retried_shards(result), [15, 45])

    def test_one_lost_assignment_is_divided(self) -> None:
        result = run(48, [{"count": 3}, {"name": "spot"}], [crash("spot", 5)], deadline=20, reassign=1)
        self.assert_complete(result, 20 + 12 / 3)
        self.assertEqual(retried_shards(result), [4, 4, 4])

    def test_a_retry_is_not_divided_if_that_saves_little_time(self) -> None:
        for machine in ({"latency": 15}, {"cores": 12}):
            miners = [{"count": 3, **machine}, {"name": "spot"}]
            self.assertEqual(retried_shards(run(48, miners, [crash("spot", 5)], deadline=100, reassign=1)), [12])

    def test_whole_assignments_go_to_the_survivors_in_turns(self) -> None:
        miners = [{"name": "spot", "count": 7}, {"stake": 1}, {"stake": 2}]
        result = run(100, miners, [crash("spot", 5)], deadline=600, reassign=1, whole_retries=True)
        self.assert_complete(result, 600 + 40)
        self.assertEqual(retried_shards(result), [30, 40])

    def test_latency_does_not_count_as_work(self) -> None:
        # The survivor needs 11 s for its one shard, and 109 s for the other 99.
        miners = [{"name": "spot", "count": 99}, {"latency": 5}]
        self.assert_complete(run(100, miners, [crash("spot", 0.5)], deadline=200, reassign=1), 200 + 109)

    def test_a_miner_that_has_missed_a_retry_gets_no_further_one(self) -> None:
        miners = [{"name": "first", "count": 8}, {"name": "second"}, {"name": "stays"}]
        result = run(100, miners, [crash("first", 5), crash("second", 105)], deadline=100, reassign=2)
        self.assert_complete(result, 200 + 40)

    def test_the_others_take_what_does_not_fit_into_a_large_share(self) -> None:
        # By stake, the large survivor would get 135 of the 150 lost shards, but it can only compute 90.
        miners = [{}, {"stake": 9}, {"name": "dead", "stake": 15, "speed": "15 Gflop/s"}]
        result = run(250, miners, [crash("dead", 0)], deadline=100, reassign=1)
        self.assert_complete(result, 100 + 90)
        self.assertEqual(retried_shards(result), [60, 90])

    def test_the_last_retry_prefers_miners_that_have_responded(self) -> None:
        # Half of the miners have no shard, and most of them are down.
        result = run(20, [{"count": 10}, {"name": "dead", "count": 30}], [crash("dead", 0)], deadline=1000, reassign=1)
        self.assertGreater(result.summary["faults"]["reassigned_shards"], 10)
        self.assertEqual(result.summary["lost_share"], 0)

    def test_small_idle_miners_take_what_the_others_cannot(self) -> None:
        # Nine shards are lost. The only miner with a shard has time for one more.
        dead = {"name": "dead", "stake": 8100}
        for speed, lost_shards in (("1 Gflop/s", 0), ("0.1 Gflop/s", 8)):
            miners = [{"stake": 900}, {"count": 20, "stake": 0.001, "speed": speed}, dead]
            result = run(10, miners, [crash("dead", 0)], deadline=2, reassign=1)
            self.assertEqual(result.summary["lost_share"], lost_shards / 10)
            self.assertAlmostEqual(result.summary["round_s"], 2 + 1, delta=0.1)

    def test_a_retry_with_ample_time_loses_nothing(self) -> None:
        for number in range(4 * len(DESIGNS)):
            config = random_network(number)
            with self.subTest(config=config):
                summary = WholeRun(PROGRAM, config).summary
                self.assertGreater(summary["faults"]["reassigned_shards"], 0)
                self.assertEqual(summary["lost_share"], 0)


class LargeOutages(unittest.TestCase):
    def lost(self, task, machine, deadline_s, attempts, **others):
        """Four of five miners crash, and the last one must repeat their work in several attempts."""
        config = {
            "rounds": 1,
            "task": {"type": "synthetic", **task},
            "miners": [machine, {"name": "gone", "count": 4, **machine}],
            "faults": {"churn": [{"type": "window", "from": 2, "groups": ["gone"]}]},
            "protocol": {"deadline": deadline_s, "reassign": attempts},
        }
        return WholeRun(PROGRAM, config | others).summary["lost_share"]

    def test_a_share_leaves_time_for_its_last_wave_of_shards(self):
        # Eight cores need 40 s for the 320 missing shards.
        for deadline_s in (20, 25, 27.5, 30, 33, 35, 40):
            self.assertEqual(self.lost({"shards": 400}, {"cores": 8}, deadline_s, attempts=3), 0, deadline_s)

    def test_a_share_follows_the_slowdown_of_its_miner(self):
        # The missing shards need 40 s of the 47 s. At a slowdown of 1.25, only 0.9 * 47 / 1.25 of them fit.
        task = {"shards": 50, "shard_work": "1 Gflop", "result_size": 0}
        slow = {"slowdown": {"type": "share_of_rounds", "share": 1, "factor": 1.25}}
        self.assertEqual(self.lost(task, {}, 47, attempts=1), 0)
        self.assertAlmostEqual(self.lost(task, slow, 47, attempts=1), (40 - 33) / 50)

    def test_a_share_leaves_time_for_tcp(self):
        # The 16 missing shards need 16 s. Their four results need 0.3 s on the link, but 8 s with a window of 3 MB.
        far = {"latency": 0.3, "bandwidth": 1e9}
        lost = [self.lost({"shards": 20, "result_size": 1e7}, far, deadline_s, attempts=1) for deadline_s in range(12, 34)]
        self.assertEqual(lost, sorted(lost, reverse=True))
        self.assertEqual(lost[-1], 0)

    def test_the_wait_of_an_aggregator_is_not_the_time_of_its_miner(self):
        self.assertEqual(self.lost({"shards": 50, "result_size": 0}, {}, 30, attempts=2, exchange="tree"), 0)

    def test_a_share_leaves_time_for_the_sum_of_its_aggregator(self):
        # The sum needs 10 s, so only 17 of the 40 missing shards fit into a deadline of 30 s.
        network = {"tcp": False, "hub": {"bandwidth": 8e6}, "link": {"bandwidth": 1e12}}
        tree = {"type": "tree", "bandwidth": 1e12}
        self.assertEqual(self.lost({"shards": 50, "result_size": 1e7}, {}, 30, 3, network=network, exchange=tree), 0)

    def test_a_share_leaves_time_for_all_its_results(self):
        # Each of the four missing results needs 10 s of work, and 8.4 s on the link.
        for deadline_s in (19, 25, 30, 35):
            self.assertEqual(self.lost({"shards": 50, "result_size": 1e8}, {}, deadline_s, attempts=4), 0, deadline_s)


class SharedLinks(unittest.TestCase):
    """A result needs 1 s on a link of 1 Gbit/s, and a shard needs 1 s."""

    def run_round(self, shards, alive, dead, network, others=None, **protocol):
        config = {
            "rounds": 1,
            "task": {"type": "synthetic", "shards": shards, "shard_work": "1 Gflop", "result_size": "125 MB"},
            "miners": [{"count": alive}, {"name": "dead", "count": dead}],
            "network": {"tcp": False, "link": {"bandwidth": 1e9, "latency": 0.001}, **network},
            "faults": {"churn": [crash("dead", 0)]},
            "protocol": protocol,
        }
        return WholeRun(PROGRAM, config | (others or {})).summary

    def test_a_share_leaves_time_for_the_results_of_the_others(self):
        # The survivors compute 100 shards in 10 s, and then need 10 s on the hub's link.
        for deadline_s in (21, 24, 28, 33):
            summary = self.run_round(300, 10, 20, {"hub": {"bandwidth": 1e9}}, deadline=deadline_s, reassign=2)
            self.assertEqual(summary["lost_share"], 0, deadline_s)
            self.assertAlmostEqual(summary["round_s"], deadline_s + 20 + 20, delta=0.1)

    def test_a_share_leaves_time_for_a_full_link_between_regions(self):
        regions = [{"name": "home", "share": 0}, {"name": "far", "share": 1, "uplink": 1e9}]
        network = {"type": "regions", "regions": regions, "latency": 0.001, "hub": {"bandwidth": 1e11}}
        for deadline_s in (21, 24, 28, 33, 38):
            summary = self.run_round(300, 10, 20, network, deadline=deadline_s, reassign=2)
            self.assertEqual(summary["lost_share"], 0, deadline_s)

    def test_a_share_leaves_time_for_the_link_of_an_aggregator(self):
        config = {"exchange": {"type": "tree", "bandwidth": 1e9}}
        for deadline_s in (24, 28, 33):
            summary = self.run_round(300, 10, 20, {"hub": {"bandwidth": 1e11}}, config, deadline=deadline_s, reassign=2)
            self.assertEqual(summary["lost_share"], 0, deadline_s)

    def test_a_full_hub_keeps_a_retry_to_few_miners(self):
        # With k miners, the retry takes 100 / k + k seconds, which is at least 20.
        summary = self.run_round(10_000, 99, 1, {"hub": {"bandwidth": 1e9}}, deadline=250, reassign=1)
        self.assertLess(summary["round_s"], 250 + 1.1 * 20)


if __name__ == "__main__":
    unittest.main()
