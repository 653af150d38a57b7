# SPDX-License-Identifier: Apache-2.0
"""Names, guesses and hints on the way from a table and a config to a decision."""

import json
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of, write_csv

ROWS = {"Mercy General": 20, "north": 40, "West": 80}
SUBNET = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 40},
    "miners": [{"name": "small", "count": 6, "stake": 10}, {"name": "large", "count": 4, "stake": 100}],
    "validators": [{"count": 3}],
    "consensus": "yuma",
    "incentives": {"reward": "consensus"},
}


class Hospitals(InFolder):
    def place(self, miners):
        """Returns the hospital of each miner, and the notes."""
        rows = [
            [name, i % 17, i % 3 % 2, "train" if i < count else "test"]
            for name, count in ROWS.items()
            for i in range(count + count // 4)
        ]
        config, _ = self.inspect(write_csv("rows.csv", [["hospital", "age", "outcome", "split"], *rows]))
        said = self.run_config(config | {"rounds": 1, "miners": miners}).stderr
        names = column_of("run/miners.csv", "name")
        self.assertEqual(column_of("run/miners.csv", "shards", int), [ROWS[name] for name in names])
        self.assertEqual(column_of("run/miners.csv", "test_rows", int), [ROWS[name] // 4 for name in names])
        return names, said

    def test_a_group_gets_the_rows_with_its_name(self):
        for given in (["north", "Mercy General", "West"], ["hospital_north", "mercy", "west"]):
            names, said = self.place([{"name": name} for name in given])
            self.assertEqual(names, ["north", "Mercy General", "West"])
            self.assertNotIn("order alone", said)
        names, _ = self.place([{"name": "West"}, {"name": "others", "count": 2}])
        self.assertEqual(names, ["West", "Mercy General", "north"])

    def test_a_listed_miner_gets_the_rows_with_its_name(self):
        write_csv("sites.csv", [["hospital", "stake"], ["West", 1], ["north", 2], ["Mercy General", 3]])
        names, _ = self.place([{"stake": {"type": "csv", "path": "sites.csv", "column": "stake"}}])
        self.assertEqual(names, ["West", "north", "Mercy General"])

    def test_a_name_without_rows_gets_a_warning(self):
        _, said = self.place([{"name": name} for name in ("nroth", "West", "Mercy General")])
        self.assertRegex(said, r'warning: .*miner 0 \(nroth\) gets the rows of "north"')

    def test_show_takes_names(self):
        self.place([{"name": "all", "count": 3}])
        shown = [self.command("show", "run", "--miner", miner).stdout for miner in ("north", "2")]
        self.assertEqual(*shown)
        self.assertIn("names 3 miners", self.command("show", "run", "--miner=all", status=2).stderr)
        self.assertIn('did you mean "West"', self.command("show", "run", "--miner=west", status=2).stderr)

    def test_tariffs_are_amounts(self):
        rows = [["ABC"[i % 3], 20 + i % 53, 500 * (1 + i % 8)] for i in range(200)]
        for label, model in (("price_range", "softmax_regression"), ("Total Cost", "linear_regression")):
            config, _ = self.inspect(write_csv("rows.csv", [["Ward", "age", label], *rows]))
            self.assertEqual(config["task"]["model"], model)
        said = self.run_config(config, "--rounds=1", "--set=/task/model=softmax_regression").stderr
        self.assertIn("takes its 8 values for unrelated classes", said)

    def test_wards_hold_rows(self):
        for name, wards in (("Ward", [1.1, 1.2, 2.1]), ("Hospital Ward", [1, 2, 3]), ("Ward", [*range(1, 25), "ICU"])):
            rows = [[wards[i % len(wards)], 20 + i % 53, i % 2] for i in range(220)]
            config, _ = self.inspect(write_csv("rows.csv", [[name, "age", "outcome"], *rows]))
            self.assertEqual(config["task"]["placement"], {"type": "column", "column": name})
            self.assertEqual(config["miners"][0]["count"], len(wards))


class Configs(InFolder):
    def findings(self, config):
        self.run_config(config)
        return Path("run/findings.json").read_text()

    def test_synonyms_get_a_hint(self):
        for change, meant in {
            "/workers=3": "miners",
            "/num_rounds=3": "rounds",
            "/min_stake=3": "/identity/minimum_stake",
            "/lr=1": "/task/training/learning_rate",
            "/miners/0/ping_ms=3": "latency",
            "/miners/0/uplink=3": "upload",
            "/protocol/timeout=3": "deadline",
            "/aggregation=average": "mean",
        }.items():
            self.assertIn(f'did you mean "{meant}"', self.run_config(SUBNET, "--set", change, status=2).stderr)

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

    def test_a_comparison_prints_its_answer_with_clear_names(self):
        for latency in (1, 2):
            self.run_config(TIMING | {"miners": [{"name": "near"}, {"name": "far", "latency": f"{latency} s"}]})
            Path("run").rename(f"run{latency}")
        done = self.command("report", "run1", "run2")
        self.assertEqual(done.stdout, "comparison.html\n")
        self.assertIn("Lowest simulated time: `far latency 1 s`", done.stderr)
        self.assertRegex(done.stderr, "far latency 2 s .* run2\n")

    def test_unequal_lengths_are_not_blamed_on_the_division(self):
        task = {"type": "synthetic", "shards": 8, "shard_time": {"type": "lognormal", "median": "1 s", "sigma": 2}}
        for dispatch in ({"queue": "shared"}, {"steal": False}):
            found = self.findings(TIMING | {"task": task, "miners": [{"count": 4}], "protocol": {"dispatch": dispatch}})
            self.assertNotRegex(found, "division of the shards|other queues")


if __name__ == "__main__":
    unittest.main()
