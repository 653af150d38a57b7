# SPDX-License-Identifier: Apache-2.0
"""All study commands take `--seeds` and `--json`."""

import unittest

from study_case import StudyCase

COUNT = "/miners/0/count"
NETWORK = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 8, "shard_time": 1},
    "miners": [{"count": 4, "slowdown": {"type": "lognormal", "sigma": 0.1}}],
}


class CommonOptions(StudyCase):
    def setUp(self):
        super().setUp()
        self.write("network.json", NETWORK)

    def seeds_in(self, table):
        return len({row["seed"] for row in self.rows(table) if row.get("step", "search") == "search"})

    def test_plan(self):
        question = (f"--least={COUNT}=1,8", "--require=round_s <= 3 s")
        printed = self.printed_json("plan", "network.json", *question, "--seeds=3", "--out=out")
        self.assertEqual(printed, self.read("out/summary.json"))
        self.assertEqual(self.seeds_in("out/plan.csv"), 3)

    def test_sweep(self):
        axes = [{"pointer": COUNT, "values": [2, 4]}]
        self.write("sweep.json", {"base": "network.json", "repetitions": 5, "metrics": ["round_s"], "axes": axes})
        printed = self.printed_json("sweep", "sweep.json", "--seeds=3", "--out=out")
        self.assertEqual(self.seeds_in("out/sweep.csv"), 3)
        self.assertEqual(printed["findings"], self.read("out/findings.json"))
        means = [float(row["mean"]) for row in self.rows("out/summary.csv")]
        self.assertEqual([row["mean"] for row in printed["summary"]], means)

    def test_scale(self):
        printed = self.printed_json("scale", "network.json", "--nodes=2,4", "--seeds=3", "--out=out")
        self.assertEqual(self.seeds_in("out/scale.csv"), 3)
        self.assertEqual(printed["advice"], self.read("out/advice.json"))
        self.assertIn("Decision", printed["answer"])

    def test_whatif(self):
        printed = self.printed_json("whatif", "quickstart", "--vary=/rounds=1,2", "--seeds=2", "--out=page.html")
        self.assertEqual(len(printed["runs"]), 3 * 2, "the config's own value is added")

    def test_incentives(self):
        printed = self.printed_json("incentives", "network.json", "--seeds=64", "--out=out")
        self.assertEqual(printed, self.read("out/summary.json"))
        self.assertIn("64", self.call("incentives", "network.json", "--seeds=3", status=2))


if __name__ == "__main__":
    unittest.main()
