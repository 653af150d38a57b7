# SPDX-License-Identifier: Apache-2.0
"""`scale` finds the peak of its curve, a tree across narrow borders, and the designs for large models."""

import re
import unittest

from study_case import StudyCase

# Together, these miners compute the batch in 10 s. With equal parts, the small ones need 55 s.
UNEQUAL = [{"count": 4, "stake": 10, "speed": "10 Gflop/s"}, {"count": 4, "stake": 1, "speed": "1 Gflop/s"}]
BATCH = {"type": "timing", "parameters": 1000, "step_work": "440 Gflop", "scaling": "strong"}
LARGE_BATCH = BATCH | {"parameters": "25M", "shards": 440}  # The model needs 0.8 s on the hub's link.
LINKS = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "10 Gbit/s", "latency": "1 ms"}, "tcp": False}


class Designs(StudyCase):
    def scale(self, nodes: str, **network: object) -> str:
        self.write("network.json", {"seed": 1, "rounds": 2, "miners": UNEQUAL, "network": LINKS} | network)
        return self.call("scale", "network.json", "--nodes", nodes, "--repetitions=2", "--out", "out", "--force")

    def advice_with(self, pointer: str, value: str | None = None) -> dict:
        advice = self.read("out/advice.json")
        found = [option for option in advice if pointer in option["set"] and value in (None, option["set"][pointer])]
        self.assertTrue(found, [option["set"] for option in advice])
        return min(found, key=lambda option: len(option["set"]))

    def test_the_peak_between_the_sizes_is_simulated(self) -> None:
        # A round takes 1,000 s / n + n · 0.4 s, which is least for 50 nodes: 40 s.
        task = {"type": "synthetic", "shards": 10000, "shard_time": 0.1, "shard_size": 0, "result_size": "50 MB"}
        text = self.scale("1,4,16,200", task=task, miners=[{"count": 1}])
        nodes, round_s = re.search(r"Decision: (\d+) nodes, ([\d.]+) s", text).groups()
        self.assertAlmostEqual(float(round_s), 1000 / int(nodes) + 0.4 * int(nodes), delta=0.1)
        fastest = self.decided()["faster"]
        self.assertAlmostEqual(float(round_s) / fastest["times_as_fast"], 40, delta=0.5)
        self.assertEqual({row["nodes"] for row in self.rows("out/scale.csv")}, {"1", "4", "16", "200"})
        self.assertIn("50 nodes as written are only", self.scale("1,4,50,200", task=task, miners=[{"count": 1}]))

    def test_only_a_possible_bottleneck_gets_all_seeds(self) -> None:
        self.scale("8", task=LARGE_BATCH)
        has_interval = {row["without"]: row["low"] != "" for row in self.rows("out/limits.csv")}
        self.assertEqual((has_interval["the coordinator's link"], has_interval["latency"]), (True, False))

    def test_a_tree_relieves_the_link_of_a_region(self) -> None:
        far = {"name": "far", "share": 0.5, "uplink": "300 Mbit/s", "downlink": "300 Mbit/s"}
        network = {"type": "regions", "link": LINKS["link"], "regions": [{"name": "home", "share": 0.5}, far]}
        task = {"type": "synthetic", "shards": 40, "shard_time": "10 s", "result_size": "100 MB"}
        self.scale("40", task=task, miners=[{"count": 40}], network=network | {"latency": "20 ms"})
        tree = self.advice_with("/exchange/type", "tree")
        self.assertLess(tree["round_s_after"], 16)  # One sum crosses the border in 2.7 s, instead of twenty in 53 s.

    def test_shards_let_stake_divide_a_batch(self) -> None:
        text = self.scale("8", task=BATCH)
        self.assertAlmostEqual(self.advice_with("/task/shards")["round_s_after"], 10.5, delta=0.6)
        self.assertNotIn("larger job", text)

    def test_coarse_shards_are_cut_finer_with_the_same_data(self) -> None:
        self.scale("8", task=BATCH | {"shards": 5, "shard_size": "10 kB"}, allocation={"type": "dhondt"})
        finer = self.advice_with("/task/shards")
        self.assertLess(finer["round_s_after"], 11.5)
        self.assertIn((finer["set"]["/task/shards"], finer["set"]["/task/shard_size"]), [(50, "1kB"), (500, "100B")])

    def test_fewer_shards_spare_tiny_miners_the_model(self) -> None:
        tiny = {"count": 36, "stake": 0.1, "speed": "100 Mflop/s"}
        self.scale("40", task=LARGE_BATCH | {"shards": 4360}, miners=[UNEQUAL[0], tiny])
        fewer = self.advice_with("/task/shards")
        self.assertLess(fewer["set"]["/task/shards"], 400)
        self.assertAlmostEqual(fewer["round_s_after"], 11 + 8 * 0.8, delta=0.5)

    def test_chunks_of_a_large_model_are_accumulated(self) -> None:
        self.scale("8", task=LARGE_BATCH, protocol={"dispatch": {"queue": "guided"}})
        self.assertLess(self.advice_with("/protocol/accumulate")["round_s_after"], 12 + 16 * 0.8)

    def test_guided_chunks_under_a_deadline_come_with_heartbeats(self) -> None:
        miners = [group | {"stake": 1} for group in UNEQUAL]
        self.scale("8", task=LARGE_BATCH, miners=miners, protocol={"deadline": "100 s"})
        guided = self.advice_with("/protocol/dispatch/queue", "guided")["set"]
        self.assertTrue(guided["/protocol/dispatch/heartbeat"] and guided["/protocol/accumulate"])


if __name__ == "__main__":
    unittest.main()
