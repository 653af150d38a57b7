# SPDX-License-Identifier: Apache-2.0
"""A task's time holds at its reference speed, which a config with very fast or slow miners must state."""

import json
import unittest

from data_case import DataCase

SHARDS = {"type": "synthetic", "shards": 80, "shard_time": "30 s", "shard_size": 0, "result_size": 0}
STEPS = {"type": "timing", "parameters": 1, "local_steps": 10, "step_time": "30 s"}


def network(task, speed):
    links = {"tcp": False, "link": {"latency": "1 us"}}
    return {"task": task, "miners": [{"count": 8, "speed": speed}], "network": links}


class ReferenceSpeed(DataCase):
    def test_a_time_holds_at_the_reference_speed(self):
        for task in (SHARDS, STEPS):
            for speed, time_s in (("50 Gflop/s", 10 * 30), ("100 Gflop/s", 10 * 15)):
                summary = self.run_config(network(task | {"reference_speed": "50 Gflop/s"}, speed))
                self.assertAlmostEqual(summary["virtual_time_s"], time_s, places=2)

    def test_miners_far_from_the_default_need_the_key(self):
        for task, speed in ((SHARDS, "50 Gflop/s"), (STEPS, "300 Tflop/s"), (SHARDS, "50 Mflop/s")):
            self.assertIn(f'"reference_speed": "{speed}"', self.refusal(network(task, speed)))

    def test_the_median_miner_decides(self):
        by_stake = {"count": 5, "stake": 100, "speed": {"type": "by_stake", "value": "1 Gflop/s"}}
        self.assertIn('"100 Gflop/s"', self.refusal({"task": SHARDS, "miners": [{"count": 4}, by_stake]}))
        self.run_config({"task": SHARDS, "miners": [{"count": 6}, by_stake]})

    def test_the_result_gives_the_time_of_the_median_miner(self):
        self.assertEqual(self.run_config(network(SHARDS, "10 Gflop/s"))["step_time_s"], 3)
        self.assertIn("3 s at the median `speed` (`shard_time`", (self.out / "findings.json").read_text())

    def test_a_change_of_a_fitting_config_may_have_any_speed(self):
        summary = self.run_config(network(SHARDS, "1 Gflop/s"), "--set=/miners/0/speed=100 Gflop/s")
        self.assertAlmostEqual(summary["virtual_time_s"], 3, places=2)
        self.assertEqual(self.run_file(self.out / "config.json")["digest"], summary["digest"])

    def test_a_study_judges_only_its_base(self):
        axis = {"pointer": "/miners/0/speed", "values": ["1 Gflop/s", "1 Tflop/s"]}
        self.write("sweep.json", json.dumps({"base": "network.json", "axes": [axis], "metrics": ["round_s"]}))
        plan = ("plan", "network.json", "--least=/miners/0/speed=1e9,1e12", "--require=round_s <= 5", "--seeds=1")
        self.write_config(network(SHARDS, "1 Gflop/s"))
        self.command("sweep", "sweep.json")
        self.command(*plan)
        self.write_config(network(SHARDS, "50 Gflop/s"))
        for words in (("sweep", "sweep.json"), plan, ("scale", "network.json", "--nodes=8,16")):
            self.assertIn("reference_speed", self.command(*words, status=2).stderr)


if __name__ == "__main__":
    unittest.main()
