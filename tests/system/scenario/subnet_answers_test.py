# SPDX-License-Identifier: Apache-2.0
"""Runs and sweeps of a subnet say whom a minimum stake shuts out, and their advice starts at the baseline."""

import json
import unittest
from pathlib import Path

from table_files import InFolder

SUBNET = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 40},
    "miners": [{"name": "small", "count": 6, "stake": 10}, {"name": "large", "count": 4, "stake": 100}],
    "validators": [{"count": 3}],
    "consensus": "yuma",
    "incentives": {"reward": "consensus"},
}


class SubnetAnswers(InFolder):
    def findings(self, config):
        self.run_config(config)
        return Path("run/findings.json").read_text()

    def test_a_run_tells_who_is_shut_out(self):
        self.assertNotIn("no work", self.findings(SUBNET | {"identity": {"minimum_stake": 10}}))
        found = self.findings(SUBNET | {"identity": {"minimum_stake": 11}})
        self.assertIn("minimum_stake shuts out 6 honest miners", found)
        self.assertIn("6 of 10 honest miners got no work and no pay", found)

    def sweep(self, axes, **keys):
        Path("base.json").write_text(json.dumps(SUBNET))
        Path("sweep.json").write_text(json.dumps({"base": "base.json", "axes": axes, "repetitions": 2} | keys))
        return " ".join(self.command("sweep", "sweep.json", "--out=out", "--threads=1").stdout.split())

    def test_a_sweep_tells_who_is_shut_out(self):
        axis = {"pointer": "/identity/minimum_stake", "values": [0, 50]}
        said = self.sweep([axis], metrics=["round_s"], set={"/miners/0/latency": "10 s"})
        self.assertRegex(said, "shuts out 6 honest miners.*`minimum_stake = 50`")

    def test_the_advice_of_a_sweep_starts_at_its_baseline(self):
        axes = [
            {"name": "rounds", "pointer": "/rounds", "values": [2, 3]},
            {"pointer": "/allocation/weighting", "values": ["stake", "equal"]},
        ]
        self.sweep(axes, metrics=["round_s"], baseline={"rounds": 3}, set={"/task/shard_time": "1 s"})
        (base,) = Path("out").glob("advice-*.json")
        self.assertEqual(json.loads(base.read_text())["rounds"], 3)


if __name__ == "__main__":
    unittest.main()
