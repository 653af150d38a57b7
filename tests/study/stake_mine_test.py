# SPDX-License-Identifier: Apache-2.0
"""Tests hardware that follows stake, parallel efficiency, and the scaling of a training job."""

import json
import math
import statistics
import unittest
from typing import Any

from study_case import StudyCase

Json = dict[str, Any]

SPEED = {"type": "by_stake", "value": "1 Gflop/s"}
LINK = {"type": "by_stake", "value": "1 Mbit/s"}
PARETO = {"type": "pareto", "minimum": 1, "alpha": 2}
FREE_LINKS = {"hub": {"bandwidth": 1e18}, "link": {"bandwidth": 1e18, "latency": 0}}


def three_miners(**group: object) -> Json:
    task = {"type": "synthetic", "shards": 240, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
    miners = {"stake": {"type": "explicit", "values": [1, 2, 5]}, "speed": SPEED, **group}
    return {"seed": 1, "rounds": 1, "task": task, "miners": [miners], "network": FREE_LINKS}


def ring(**task: object) -> Json:
    """Four servers exchange 100 MB in 2 * 3/4 * 0.1 s."""
    return {
        "seed": 1,
        "rounds": 2,
        "task": {"type": "timing", "parameters": 25_000_000, "step_time": "2 s", **task},
        "miners": [{"count": 4}],
        "network": {"link": {"bandwidth": "8 Gbit/s", "latency": 0}, "tcp": False},
        "exchange": {"type": "all_reduce"},
    }


class Case(StudyCase):
    def command(self, name: str, config: Json, *words: str, status: int = 0) -> str:
        self.write("network.json", config)
        return self.call(name, "network.json", *words, "--out", name, "--force", status=status)

    def summary(self, config: Json, *changes: str) -> Any:
        self.command("run", config, *(f"--set={change}" for change in changes))
        return self.read("run/summary.json")

    def column(self, name: str, file: str = "run/miners.csv") -> list[float]:
        return [float(row[name]) for row in self.rows(file)]

    def speeds(self, config: Json) -> list[float]:
        self.summary(config)
        return self.column("speed_flops")

    def curve(self, config: Json, nodes: str, name: str) -> list[float]:
        self.command("scale", config, "--nodes", nodes, "--repetitions", "1", "--no-advice")
        return [round(value, 3) for value in self.column(name, "scale/scale.csv")]


class ByStake(Case):
    def test_work_by_stake_lets_all_finish_together_only_if_power_follows_stake(self) -> None:
        for exponent, weighting, round_s, efficiency in (
            (1, "stake", 30, 1),
            (1, "equal", 80, 3 / 8),
            (0, "stake", 150, 8 / 15),
        ):
            run = self.summary(three_miners(speed=SPEED | {"exponent": exponent}), f"/allocation/weighting={weighting}")
            self.assertAlmostEqual(run["round_s"], round_s, 5)
            self.assertAlmostEqual(run["parallel_efficiency"], efficiency, 5)

    def test_the_formula_has_a_reference_stake_an_exponent_and_a_minimum(self) -> None:
        speed = SPEED | {"at_stake": 2, "exponent": 2, "minimum": "0.5 Gflop/s"}
        self.assertEqual(self.speeds(three_miners(speed=speed)), [0.5e9, 1e9, 6.25e9])

    def test_sigma_is_the_deviation_of_the_logarithm(self) -> None:
        speeds = self.speeds(three_miners(count=2000, stake=PARETO, speed=SPEED | {"sigma": 0.3}))
        logarithms = [math.log(speed / stake / 1e9) for speed, stake in zip(speeds, self.column("stake"), strict=True)]
        self.assertAlmostEqual(statistics.mean(logarithms), 0, delta=0.03)
        self.assertAlmostEqual(statistics.stdev(logarithms), 0.3, delta=0.02)

    def test_only_the_own_stake_from_a_file_counts(self) -> None:
        self.write("stakes.csv", "stake\n3\n7\n")
        config = three_miners(name="pool", stake={"type": "csv", "path": "stakes.csv", "column": "stake"})
        config["miners"].insert(0, {"stake": 100})
        config["identity"] = {"registration_cost": 1}
        config["incentives"] = {"delegation": [{"to": "pool", "delegators": [{"stake": 50}]}]}
        self.assertEqual(self.speeds(config), [1e9, 3e9, 7e9])

    def test_identities_share_the_hardware_once(self) -> None:
        for machines, download_bps in (("separate", 8e6), ("shared", 4e6)):
            config = three_miners(stake=6, identities=2, machines=machines, upload=LINK, download=8e6)
            self.assertEqual(self.speeds(config), [3e9, 3e9])
            self.assertEqual(self.column("upload_bps"), [3e6, 3e6])
            self.assertEqual(self.column("bandwidth_bps"), [download_bps] * 2)

    def test_capacity_follows_stake(self) -> None:
        config = three_miners(capacity={"type": "by_stake", "value": 1, "exponent": 2})
        config["allocation"] = {"weighting": {"type": "collateral", "base": 1}}
        self.summary(config)
        self.assertEqual(self.column("shards"), [8, 32, 200])

    def test_a_miner_without_stake_needs_a_minimum(self) -> None:
        for key, rule in (("speed", SPEED), ("bandwidth", LINK), ("upload", LINK), ("download", LINK)):
            config = three_miners(stake={"type": "explicit", "values": [1, 0]}, **{"speed": 1e9, key: rule})
            self.assertRegex(self.command("run", config, status=2), f'/miners/0/{key}: .*miner 1.*"minimum"')
            self.summary(config, f"/miners/0/{key}/minimum=1e6")

    def test_other_fields_refuse_it(self) -> None:
        for pointer in ("/miners/0/stake", "/miners/0/latency", "/network/link/bandwidth", "/task/shard_work"):
            said = self.command("run", three_miners(), "--set", f"{pointer}={json.dumps(LINK)}", status=2)
            self.assertIn(f'{pointer}: "by_stake" is legal only', said)

    def test_the_stored_config_repeats_the_run(self) -> None:
        first = self.summary(three_miners(stake=1e6, speed=SPEED | {"value": "1 kflop/s", "sigma": 1}))
        self.assertNotIn("has no unit", self.command("run", self.read("run/config.json")))
        self.assertEqual(self.read("run/summary.json")["digest"], first["digest"])

    def test_advice_keeps_work_by_stake_while_power_follows_it(self) -> None:
        self.call("scale", "stake-mine", "--nodes", "30", "--repetitions", "1", "--out", "scale")
        self.assertGreater(self.column("parallel_efficiency", "scale/scale.csv")[0], 0.95)
        self.assertNotIn("weighting", self.text("scale/advice.json"))


class Efficiency(Case):
    def test_a_condition_on_the_median_miner_warns_if_miners_differ(self) -> None:
        for figure, exponent, warns in (
            ("efficiency", 1, True),
            ("efficiency", 0, False),
            ("parallel_efficiency", 1, False),
        ):
            question = ("--most", "/rounds=1,2", "--require", f"{figure} >= 50 %", "--seeds", "1")
            said = self.command("plan", three_miners(speed=SPEED | {"exponent": exponent}), *question)
            self.assertEqual("use parallel_efficiency" in said, warns)

    def test_a_sweep_warns_only_of_an_efficiency_that_was_asked_for(self) -> None:
        self.write("base.json", three_miners(speed=SPEED | {"exponent": 1}))
        sweep = {"base": "base.json", "axes": [{"pointer": "/rounds", "values": [1, 2]}], "repetitions": 1}
        for metrics, warns in (
            (["round_s", "parallel_efficiency", "efficiency"], False),  # as in Python's default metrics
            (["round_s", "efficiency"], True),
            (["efficiency", "parallel_efficiency"], True),
        ):
            self.assertEqual("use parallel_efficiency" in self.command("sweep", sweep | {"metrics": metrics}), warns)

    def test_both_agree_for_equal_machines_also_in_the_mean_of_seeds(self) -> None:
        self.command("scale", three_miners(stake=PARETO, speed=1e9, cores=2), "--nodes", "10", "--no-advice")
        means = {row["measure"]: row["mean"] for row in self.rows("scale/summary.csv")}
        self.assertAlmostEqual(float(means["parallel_efficiency"]), float(means["efficiency"]))


class TrainingJob(Case):
    def test_cores_change_nothing(self) -> None:
        single, eight = self.summary(ring()), self.summary(ring(), "/miners/0/cores=8")
        self.assertAlmostEqual(eight["efficiency"], 2 / 2.15, 3)
        for figure in ("digest", "round_s", "speed_up", "parallel_efficiency", "compute_utilisation"):
            self.assertEqual(eight[figure], single[figure])

    def test_the_step_time_is_a_figure_if_speed_changes_it(self) -> None:
        self.assertNotIn("step_time_s", self.summary(ring()))
        config = ring(scaling="strong") | {"miners": [{"speed": "4 Gflop/s"}]}
        self.assertEqual(self.curve(config, "1,2", "step_time_s"), [0.5, 0.25])

    def test_ordinary_spellings_are_read(self) -> None:
        for parameters, count, size, size_bytes in (
            ("25M", 25e6, "fp16", 2),
            ("7B", 7e9, "bf16", 2),
            ("4.1B", 4.1e9, "fp32", 4),
            ("350 k", 350e3, "16 bit", 2),
        ):
            self.summary(ring(parameters=parameters, number_size=size))
            task = self.read("run/config.json")["task"]
            self.assertEqual((task["parameters"], task["number_size"]), (count, f"{size_bytes} B"))

    def test_other_spellings_are_refused(self) -> None:
        for key, texts in (
            ("parameters", ("25 MB", "", "-1M", "1.0005k")),
            ("number_size", ("4 bit", "12 bit", "fp17")),
        ):
            for text in texts:
                self.assertIn(f"/task/{key}: ", self.command("run", ring(**{key: text}), status=2))

    def test_a_range_of_parameters_is_no_range_of_bytes(self) -> None:
        self.command("plan", ring(), "--most", "/task/parameters=25M,7B", "--require", "round_s <= 8 s", "--seeds", "1")
        self.assertAlmostEqual(self.read("plan/summary.json")["meets"]["value"], 1e9, delta=2e7)

    def test_strong_scaling_divides_the_step(self) -> None:
        self.assertEqual(self.curve(ring(), "1,2,4", "round_time_s"), [2, 2.1, 2.15])
        self.assertEqual(self.curve(ring(scaling="strong"), "1,2,4", "round_time_s"), [2, 1.1, 0.65])

    def test_strong_scaling_overlaps_like_a_shorter_step(self) -> None:
        overlap = "/exchange/overlap/backward=0.2"
        round_s = self.summary(ring(scaling="strong"), overlap)["round_s"]
        self.assertLess(round_s, 0.6)
        self.assertEqual(round_s, self.summary(ring(step_time="0.5 s"), overlap)["round_s"])

    def test_each_miner_has_a_server_at_every_size(self) -> None:
        models: list[Json] = [
            {"type": "star"},
            {"type": "regions", "regions": [{"name": "a", "share": 1}], "latency": 0},
        ]
        for model in models:
            config = ring() | {"exchange": "hub"}
            config["network"] |= model | {"hub": {"bandwidth": "4 Gbit/s", "servers": "per_miner"}}
            self.assertEqual(self.curve(config, "1,3,16", "round_time_s"), [2.4] * 3)
            self.assertEqual(self.summary(config, "/network/hub/servers=4")["digest"], self.summary(config)["digest"])
            self.assertEqual(self.read("run/config.json")["network"]["hub"]["servers"], "per_miner")


if __name__ == "__main__":
    unittest.main()
