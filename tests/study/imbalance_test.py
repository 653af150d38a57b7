# SPDX-License-Identifier: Apache-2.0
"""Tests the diagnosis of load imbalance, and the advice of `scale` under the Stake Mine algorithm."""

import sys
from pathlib import Path
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

BY_STAKE = {"type": "by_stake", "value": "1 Gflop/s"}
PARETO = {"type": "pareto", "minimum": 1, "alpha": 2}
SKEWED = {"type": "lognormal", "median": 1, "sigma": 2.5}


def network(shards, *groups, rounds=3, **task):
    task = {"type": "synthetic", "shards": shards, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0, **task}
    return {"seed": 1, "rounds": rounds, "task": task, "miners": list(groups), "network": {"link": {"latency": 0}}}


def listed(*values):
    return {"type": "explicit", "values": values}


class Case(StudyCase):
    def run_of(self, config, *changes):
        self.write("network.json", config)
        said = self.call("run", "network.json", "--out", "run", "--force", *(f"--set={change}" for change in changes))
        return said, self.read("run/summary.json")

    def scale(self, config, nodes, *words):
        self.write("network.json", config)
        return self.call("scale", "network.json", "--nodes", nodes, "--out", "scale", "--force", *words)

    def advice(self):
        return self.read("scale/advice.json")

    def replayed(self, advice):
        changes = [f"--set={pointer}={value}" for pointer, value in advice["set"].items()]
        self.call("run", f"scale/{advice['base']}", *changes, "--out", "replay", "--force")
        return self.read("replay/summary.json")


class Runs(Case):
    def test_the_two_parts_follow_from_arithmetic(self):
        # Speeds could do 6 shards in 1.5 s. Exact shares take 2 s, and 7 whole shards take 3 s instead of 7 / 3 s.
        miners = {"count": 3, "speed": listed(1e9, 1e9, 2e9)}
        even = self.run_of(network(6, miners))[1]["imbalance"]
        self.assertEqual((round(even["mismatch"], 6), even["rounding"]), (0.25, 0))
        odd = self.run_of(network(7, miners), "/allocation/type=largest_remainder")[1]["imbalance"]
        self.assertAlmostEqual(odd["rounding"], (3 - 7 / 3) / 3, places=6)
        self.assertAlmostEqual(odd["mismatch"], (7 / 3 - 7 / 4) / 3, places=6)

    def test_rounding_counts_the_rows_of_the_shards(self):
        # Each miner has one shard. Some shards have two rows, but an exact share is 1.2 rows.
        data = {"type": "make_classification", "n_samples": 12, "test_share": 0}
        task = {"type": "learning", "data": data, "placement": {"type": "coordinator", "shards": 10}}
        config = network(10, {"count": 10, "speed": "1 flop/s"}) | {"task": task}
        said, summary = self.run_of(config)
        self.assertAlmostEqual(summary["imbalance"]["rounding"], (2 - 1.2) / 2, places=4)
        self.assertIn("rounding to whole shards costs 40 %", said)
        whole_quotas = config | {"miners": [{"count": 9, "stake": listed(2, *[1] * 8), "speed": BY_STAKE}]}
        self.assertIn("depends on the number of shards", self.run_of(whole_quotas, "/miners/0/speed/value=1 flop/s")[0])
        # Each miner computes a whole batch, which is no loss by rounding.
        batches = ("/task/data/n_samples=100", "/task/placement/shards=100")
        training = '/task/training={"type": "distributed_gradient", "batch_size": 4}'
        self.assertEqual(self.run_of(config, *batches, training)[1]["imbalance"]["rounding"], 0)

    def test_rounding_is_named_with_a_remedy_that_works(self):
        config = network(10000, {"count": 200, "stake": SKEWED, "speed": BY_STAKE}, rounds=10)
        said, summary = self.run_of(config)
        self.assertLess(summary["parallel_efficiency"], 0.3)
        self.assertRegex(said, r'rounding to whole shards costs \d+ % of the time.*/allocation/type')
        said, summary = self.run_of(config, "/allocation/type=dhondt")
        self.assertGreater(summary["parallel_efficiency"], 0.95)
        self.assertNotIn("rounding to whole shards", said)

    def test_a_tiny_miner_that_steals_is_named_with_a_remedy_that_works(self):
        # It gets no shard by stake, but it steals one, which takes 1,000 s.
        config = network(90, {"count": 4, "stake": listed(1, 1, 1, 0.001), "speed": BY_STAKE})
        stealing = ("/allocation/type=dhondt", "/protocol/dispatch={}")
        said, summary = self.run_of(config, *stealing)
        self.assertEqual((summary["waits"]["causes"][0]["name"], round(summary["round_s"])), ("slow_miner", 1000))
        self.assertIn("/protocol/dispatch/backups is 0", said)
        said, summary = self.run_of(config, *stealing, "/protocol/dispatch/backups=1")
        self.assertAlmostEqual(summary["round_s"], 30, delta=1)
        self.assertNotIn("warning", said)

    def test_rounding_that_nobody_waits_for_is_not_counted(self):
        config = network(10000, {"count": 200, "stake": SKEWED, "speed": BY_STAKE}, rounds=10)
        self.assertLess(self.run_of(config, "/protocol/quorum=0.5")[1]["imbalance"]["rounding"], 1 / 3)

    def test_a_miner_is_slow_if_it_is_slow_for_its_stake(self):
        weak = {"stake": 10, "speed": {**BY_STAKE, "value": "0.4 Gflop/s"}}
        cause = self.run_of(network(1900, {"count": 9, "stake": 1, "speed": BY_STAKE}, weak))[1]["waits"]["causes"][0]
        self.assertEqual((cause["name"], cause["miner"]), ("slow_miner", 9))

    def test_speed_is_a_weighting(self):
        config = network(1000, {"count": 20, "stake": PARETO, "speed": {**BY_STAKE, "sigma": 0.3}})
        for source in ("nominal", "measured"):
            said, old = self.run_of(config, "/allocation/weighting=equal", f"/allocation/speed={source}")
            self.assertNotIn("counts stake twice", said)
            self.assertEqual(self.run_of(config, f"/allocation/weighting={source}_speed")[1]["digest"], old["digest"])
            self.assertIn("counts stake twice", self.run_of(config, f"/allocation/speed={source}")[0])


class Advice(Case):
    @slow
    def test_the_first_advice_for_skewed_stakes_loses_no_work(self):
        for sigma in (0, 0.3):
            with self.subTest(sigma=sigma):
                miners = {"count": 200, "stake": SKEWED, "speed": {**BY_STAKE, "sigma": sigma}}
                said = self.scale(network(20000, miners, rounds=5), "200")
                self.assertIn("load imbalance from rounding", said)
                first = self.advice()[0]
                summary = self.replayed(first)
                self.assertGreater(summary["parallel_efficiency"], 0.9)
                self.assertEqual(first["worst_lost_share"], 0)
                self.assertGreater(first["idle_share_after"], 0.1)
                self.assertIn("idle miners", self.text("scale/report.html"))

    def test_finer_shards_keep_the_job(self):
        miners = {"count": 100, "stake": {"type": "uniform", "minimum": 10, "maximum": 100}, "speed": BY_STAKE}
        config = network(100, miners, shard_work="500 Gflop", shard_size="50 kB")
        self.assertIn("load imbalance from rounding", self.scale(config, "100"))
        first = next(option for option in self.advice() if "/task/shards" in option["set"])
        self.assertAlmostEqual(self.replayed(first)["useful_flop"], 3 * 100 * 500e9, delta=1e3)

    def test_work_by_speed_has_its_own_caveat(self):
        said = self.scale(network(20000, {"count": 50, "stake": PARETO, "speed": {**BY_STAKE, "sigma": 0.3}}), "50")
        self.assertIn("load imbalance", said)
        self.assertIn({"/allocation/weighting": "nominal_speed"}, [option["set"] for option in self.advice()])
        self.assertNotIn("split their stake", said)

    @slow
    def test_advice_multiplies_a_distribution(self):
        links = {
            "/miners/0/bandwidth/value": {"type": "by_stake", "value": "10 Mbit/s"},
            "/miners/0/bandwidth/median": {"type": "lognormal", "median": "10 Mbit/s", "sigma": 0.2},
        }
        for pointer, link in links.items():
            miners = {"count": 40, "stake": PARETO, "speed": BY_STAKE, "bandwidth": link}
            config = network(2000, miners, shard_size="10 MB") | {"network": {"hub": {"bandwidth": "100 Gbit/s"}}}
            self.scale(config, "40")
            self.assertIn([pointer], [list(option["set"]) for option in self.advice()])

    def test_a_weak_group_gets_the_speed_that_its_stake_promises(self):
        weak = {"count": 10, "stake": PARETO, "speed": {**BY_STAKE, "value": "300 Mflop/s"}}
        self.scale(network(20000, weak, {"count": 30, "stake": PARETO, "speed": BY_STAKE}), "40")
        self.assertIn({"/miners/0/speed/value": "1Gflop/s"}, [option["set"] for option in self.advice()])

    def test_delegation_makes_stakes_unequal(self):
        config = network(1000, {"name": "pool", "count": 2, "stake": 100}, {"count": 8, "stake": 100})
        config["incentives"] = {"delegation": [{"to": "pool", "delegators": [{"count": 10, "stake": 100}]}]}
        self.assertIn("load imbalance from unequal stake", self.scale(config, "10"))


class Lists(Case):
    def listed_network(self, stakes):
        self.write("stakes.csv", "name,stake\n" + "".join(f"node{stake},{stake}\n" for stake in stakes))
        return network(10000, {"table": {"path": "stakes.csv", "stake": "stake"}})

    def test_a_sorted_list_gives_the_curve_of_a_shuffled_one(self):
        stakes, found = [round(1.1**power, 3) for power in range(60)], []
        for order in (stakes, stakes[::-1]):
            self.scale(self.listed_network(order), "10", "--no-advice", "--repetitions", "200", "--rounds", "1")
            runs = [float(row["parallel_efficiency"]) for row in self.rows("scale/scale.csv")]
            found.append(sum(runs) / len(runs))
        self.assertAlmostEqual(*found, delta=0.04)
        self.assertLess(max(found), 0.4)  # Ten neighbouring rows would give 0.68.

    def test_a_plain_run_keeps_its_rows_and_advice_replays(self):
        config = self.listed_network([round(1.1**power, 3) for power in range(60)])
        self.run_of(config, "/miners/0/count=2")
        self.assertEqual([row["name"] for row in self.rows("run/miners.csv")], ["node1.0", "node1.1"])
        self.scale(config, "10")
        first = self.advice()[0]
        self.assertEqual(self.replayed(first)["virtual_time_s"], first["after"])
        self.assertEqual(self.replayed({**first, "set": {}})["virtual_time_s"], first["before"])
        for row in self.rows("replay/miners.csv"):
            self.assertEqual(float(row["name"].removeprefix("node")), float(row["stake"]))


class RealStakes(Case):
    """The list is sorted and spans six orders of magnitude, as real ones do."""

    def setUp(self):
        super().setUp()
        self.write("stakes.csv", "stake\n" + "".join(f"{10 ** (6 - row / 16):.0f}\n" for row in range(96)))
        stake = {"type": "csv", "path": "stakes.csv", "column": "stake"}
        self.group = {"stake": stake, "speed": BY_STAKE | {"at_stake": 1e5}}

    def test_the_top_of_the_list_is_taken_with_a_warning(self):
        config = network(1000, self.group | {"count": 10})
        self.assertIn("has the 10 largest of 96 stakes", self.run_of(config)[0])
        for change in ("/miners/0/shuffle=false", "/miners/0/shuffle=true", "/miners/0/count=96"):
            self.assertNotIn("is sorted", self.run_of(config, change)[0])

    def test_sizes_with_unlike_median_miners_are_ranked_by_throughput(self):
        config = network(0, self.group | {"shuffle": False}, result_size="10 MB", shards_per_miner=20)
        del config["task"]["shards"]
        config["network"]["hub"] = {"bandwidth": "100 Mbit/s"}
        said = self.scale(config, "8,96", "--no-advice", "--verbose", "--metric=useful_rate")
        rates = {row["nodes"]: float(row["useful_rate"]) for row in self.rows("scale/scale.csv")}
        speed_ups = {row["nodes"]: float(row["speed_up"]) for row in self.rows("scale/scale.csv")}
        self.assertEqual((max(rates, key=rates.get), max(speed_ups, key=speed_ups.get)), ("8", "96"))
        self.assertRegex(said, r"Highest throughput of these sizes: 8 nodes, [\d.]+ \([\d.]+ to [\d.]+\) Gflop/s")
        self.assertIn("speed-up not shown", said)

    def test_aggregators_can_share_the_working_miners_evenly(self):
        config = network(100, self.group, result_size="100 MB") | {"allocation": "dhondt"}
        config["exchange"] = {"type": "tree", "aggregators": 4, "bandwidth": "100 Mbit/s"}
        said, blocks = self.run_of(config)
        self.assertIn("(/exchange/assignment)", said)
        said, dealt = self.run_of(config, "/exchange/assignment=round_robin")
        self.assertNotIn("round_robin", said)
        self.assertLess(dealt["round_s"], blocks["round_s"] / 2)
        self.scale(config, "96", "--repetitions=1")
        self.assertIn({"/exchange/assignment": "round_robin"}, [option["set"] for option in self.advice()])


if __name__ == "__main__":
    unittest.main()
