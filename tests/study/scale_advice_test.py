# SPDX-License-Identifier: Apache-2.0
"""The advice of `scale` suits the cause of a loss, and holds in plain runs."""

import shlex
import unittest

from timing_case import TIMING, VOTES, Case


class Scale(Case):
    def test_each_factor_and_the_advised_curve_replay(self):
        speeds = {"task": {"type": "synthetic"}, "miners": [{"count": 6, "speed": 1e7}, {"count": 2, "speed": 1e6}]}
        self.on_network("scale", speeds, "--nodes", "8", "--repetitions", "1")

        def rate(*words):  # Finer shards are the same job.
            summary = self.plain(*words)
            return summary["useful_flop"] / summary["virtual_time_s"]

        data, before = self.page_data("out"), rate()
        self.assertIn("unequal speeds", [gain["without"] for gain in data["gains"]])
        for gain in data["gains"]:
            self.assertAlmostEqual(rate(*shlex.split(gain["change"])) / before, gain["factor"]["value"], msg=gain)
        self.assertAlmostEqual(data["advised"][0]["round_s"], self.read("out/advice.json")[0]["round_s_after"])

    def test_a_slow_majority_in_a_queue_is_the_bottleneck(self):
        # A slow miner needs 20 s for one shard. At the mean speed of 840 Mflop/s, 11 shards take 13.1 s.
        task = {"type": "synthetic", "shards": 52, "shard_work": 1e9, "result_size": 0}
        miners = [{"cores": 4}, {"count": 4, "speed": 5e7}]
        network = {"task": task, "miners": miners, "protocol": {"dispatch": {"queue": "shared", "chunk": 1}}}
        network["network"] = {"link": {"latency": 1e-6}}
        text = self.on_network("scale", network, "--nodes", "5", "--repetitions", "1")
        self.assertIn("Bottleneck at 5 nodes: unequal speeds (1.53× as fast without it)", text)

    def test_a_tree_that_loses_messages_gets_a_wait(self):
        tree = {"exchange": {"type": "tree", "aggregators": 2}, "faults": {"loss": {"rate": 0.01}}}
        self.on_network("scale", tree | {"protocol": {"deadline": "120 s"}}, "--nodes", "100", "--repetitions", "1")
        waits = [option for option in self.read("out/advice.json") if "/exchange/wait" in option["set"]]
        self.assertLess(waits[0]["lost_share"], 0.1)

    def test_the_page_knows_whether_its_results_repeat(self):
        network = {"task": {"type": "synthetic", "shard_work": 1}, "rounds": 2}
        for clock in ("virtual", "wall"):
            self.on_network(
                "scale", network, "--nodes", "2", "--repetitions", "1", "--threads", "1,2", "--clock", clock
            )
            self.assertEqual(self.page_data("out")["is_in_real_time"], clock == "wall")

    def test_a_short_asynchronous_run_is_named(self):
        text = self.on_network("scale", {"protocol": {"mode": "asynchronous"}}, "--nodes", "20", "--repetitions", "1")
        self.assertIn("warm-up distorts the result with 20 nodes", text)

    def test_votes_that_commit_nothing_get_a_longer_timeout(self):
        self.on_network("scale", VOTES, "--nodes", "20", "--repetitions", "1")
        advice = self.read("out/advice.json")[0]
        after = self.plain("--set", f"/consensus/timeout={advice['set']['/consensus/timeout']}")
        self.assertEqual((advice["before"], advice["after"]), (0, after[advice["metric"]]))
        self.assertEqual(after["useful_shards"], 80)

    def test_a_longer_deadline_helps_although_other_losses_stay(self):
        miners = [{"count": 5}, {"count": 10, "speed": 8e8}, {"count": 5, "speed": 1}]
        network = {"task": TIMING["task"] | {"parameters": 10}, "miners": miners, "protocol": {"deadline": "1.2 s"}}
        self.on_network("scale", network, "--nodes", "20", "--repetitions", "1")
        self.assertIn({"/protocol/deadline": "1.6s"}, [option["set"] for option in self.read("out/advice.json")])


if __name__ == "__main__":
    unittest.main()
