# SPDX-License-Identifier: Apache-2.0
"""Tests the law that a study compares like with like. Usage: fixed_defaults_test.py PROGRAM

A study of a config must equal the study of that config with its assumed values written, and what it prints or stores
must repeat its runs."""

import csv
import json
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
Config = dict[str, Any]
PLAIN: Config = {
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 40, "shard_work": "1 Gflop", "shard_size": 0, "result_size": "10 MB"},
    "miners": [{"count": 8, "speed": "2 Gflop/s"}],
    "network": {"hub": {"bandwidth": "200 Mbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "5 ms"}},
}
TREE = {"type": "tree", "aggregators": 2}
WRITTEN_TREE = TREE | {"bandwidth": "200 Mbit/s", "latency": "5 ms"}
AUDITS = {"verification": {"type": "audit", "probability": 0.5}}
WRITTEN_AUDITS = AUDITS | {"coordinator_speed": "2 Gflop/s"}
LEAVES = {"churn": [{"type": "window", "from": "1 s", "share": 0.25, "effect": "leave"}]}
HUBS = {"pointer": "/network/hub/bandwidth", "values": ["100 Mbit/s", "10 Gbit/s"]}
LATENCIES = {"pointer": "/network/link/latency", "values": ["1 ms", "300 ms"]}
SPEEDS = {"pointer": "/miners/0/speed", "values": ["1 Gflop/s", "8 Gflop/s"]}


def axis(pointer: str, *values: object) -> Config:
    return {"pointer": pointer, "values": values, "labels": [f"choice {index}" for index in range(len(values))]}


class Studies(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.files = 0

    def new_path(self, suffix: str = "") -> Path:
        self.files += 1
        return self.folder / f"{self.files}{suffix}"

    def saved(self, config: Config) -> Path:
        file = self.new_path(".json")
        file.write_text(json.dumps(config))
        return file

    def command(self, *words: object, suffix: str = "", cwd: Path | None = None) -> tuple[Path, str]:
        """Returns the result's path, and what was printed, in one line."""
        out = self.new_path(suffix)
        command = [PROGRAM, *map(str, words), "--out", str(out)]
        ended = subprocess.run(command, capture_output=True, text=True, check=False, cwd=cwd or self.folder)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return out, " ".join(ended.stdout.split())

    def sweep_file(self, base: Config, axes: list[Config], **fields: object) -> Path:
        sweep = {"base": str(self.saved(base)), "axes": axes, "repetitions": 1, "metrics": ["virtual_time_s"]}
        return self.saved(sweep | {"new_seeds": False, **fields})

    def digest_of_run(self, *words: object, cwd: Path | None = None) -> str:
        out, _ = self.command("run", *words, cwd=cwd)
        return str(json.loads((out / "summary.json").read_text())["digest"])

    def sweep(self, base: Config, axes: list[Config], **fields: object) -> tuple[list[str], Path, str]:
        out, printed = self.command("sweep", self.sweep_file(base, axes, **fields))
        with (out / "sweep.csv").open() as table:
            return [row["digest"] for row in csv.DictReader(table)], out, printed

    def test_an_axis_changes_no_assumed_hardware(self) -> None:
        base = PLAIN | {"exchange": TREE, "protocol": AUDITS}
        written = PLAIN | {"exchange": WRITTEN_TREE, "protocol": WRITTEN_AUDITS}
        digests, _, printed = self.sweep(base, [HUBS, LATENCIES, SPEEDS])
        of_written, _, printed_of_written = self.sweep(written, [HUBS, LATENCIES, SPEEDS])
        self.assertEqual(digests, of_written)
        fixed = "coordinator_speed 2 Gflop/s, aggregators' bandwidth 200 Mbit/s, aggregators' latency 5 ms"
        self.assertIn("fixed defaults " + fixed, printed)
        self.assertNotIn("fixed defaults", printed_of_written)

    def test_that_holds_if_only_some_cells_have_the_hardware(self) -> None:
        def digests(tree: Config, audits: Config) -> list[str]:
            return self.sweep(PLAIN, [HUBS, SPEEDS, axis("/exchange", "hub", tree), axis("/protocol", {}, audits)])[0]

        self.assertEqual(digests(TREE, AUDITS), digests(WRITTEN_TREE, WRITTEN_AUDITS))

    def test_a_switch_that_is_illegal_in_one_cell_is_off_in_all(self) -> None:
        def sweep(exchanges: list[object], **protocol: object) -> tuple[list[str], Path, str]:
            base = PLAIN | {"faults": LEAVES, "protocol": {"deadline": "60 s", **protocol}}
            return self.sweep(base, [axis("/exchange", *exchanges)])

        digests, _, printed = sweep(["hub", TREE])
        self.assertEqual(digests, sweep(["hub", TREE], notice_leave=False)[0])
        self.assertRegex(printed, "fixed defaults.*notice_leave off")
        self.assertEqual(sweep(["hub"])[0], sweep(["hub"], notice_leave=True)[0])
        self.assertNotEqual(digests[0], sweep(["hub"])[0][0])

    def test_a_cell_is_not_as_in_the_config_if_the_sweep_has_turned_a_switch_off(self) -> None:
        def printed(**protocol: object) -> str:
            base = PLAIN | {"faults": LEAVES, "protocol": {"deadline": "60 s", **protocol}}
            slow_tree = TREE | {"bandwidth": "10 Mbit/s"}
            return self.sweep(base, [axis("/exchange", "hub", slow_tree)], metrics=["useful_shards"])[2]

        self.assertIn("as in the config", printed(notice_leave=False))
        self.assertNotIn("as in the config", printed())

    def test_printed_commands_and_kept_configs_repeat_their_cells(self) -> None:
        base = PLAIN | {"faults": LEAVES, "protocol": AUDITS | {"deadline": "60 s"}}
        digests, out, _ = self.sweep(base, [HUBS, SPEEDS, axis("/exchange", "hub", "tree")], keep_runs="all")
        kept = [self.digest_of_run(config) for config in sorted(out.glob("*/*/config.json"))]
        self.assertEqual(sorted(kept), sorted(digests))
        quoted = re.findall(r'"[^" ]*stakemine run (?:[^"\\]|\\.)*"', (out / "report.html").read_text())
        commands = {json.loads(text) for text in quoted if "--seed" in text}
        repeated = [self.digest_of_run(*shlex.split(line)[2:], cwd=out) for line in commands]
        self.assertEqual(sorted(repeated), sorted(digests))

    def test_a_plan_of_one_field_keeps_the_aggregators(self) -> None:
        question = ["--least", "/network/hub/bandwidth=10Mbit/s,10Gbit/s", "--require", "round_s <= 6 s", "--seeds", 1]
        out, printed = self.command("plan", self.saved(PLAIN | {"exchange": TREE}), *question)
        of_written, _ = self.command("plan", self.saved(PLAIN | {"exchange": WRITTEN_TREE}), *question)
        for name in ("plan.csv", "meets/config.json"):
            self.assertEqual((out / name).read_text(), (of_written / name).read_text())
        self.assertIn("fixed defaults aggregators' bandwidth 200 Mbit/s", printed)

    def test_a_plan_of_a_file_keeps_the_speed_of_audits(self) -> None:
        out, printed = self.command("plan", self.sweep_file(PLAIN | {"protocol": AUDITS}, [SPEEDS], least="round_s"))
        answer = json.loads((out / "meets" / "config.json").read_text())
        self.assertEqual(answer["miners"][0]["speed"], "8 Gflop/s")
        self.assertEqual(answer["protocol"]["coordinator_speed"], "2 Gflop/s")
        self.assertIn("fixed defaults coordinator_speed 2 Gflop/s", printed)

    def test_scale_takes_the_median_miner_of_its_base_at_every_size(self) -> None:
        speeds = {"type": "explicit", "values": [1e9, 2e9, 3e9] + [9e9] * 5}
        base = PLAIN | {"miners": [{"count": 3, "speed": speeds, "shuffle": False}], "protocol": AUDITS}
        out, printed = self.command("scale", self.saved(base), "--nodes", "3,8", "--repetitions", 1)
        for name in ("config.json", "decision.json"):
            self.assertEqual(json.loads((out / name).read_text())["protocol"]["coordinator_speed"], "2 Gflop/s")
        self.assertIn("fixed defaults coordinator_speed 2 Gflop/s", printed)

    def test_scale_lists_the_switch_that_a_tree_turns_off(self) -> None:
        late = {"churn": [LEAVES["churn"][0] | {"from": "1 d"}]}
        base = PLAIN | {"task": PLAIN["task"] | {"shards": 100}, "faults": late, "protocol": {"deadline": "600 s"}}
        out, _ = self.command("scale", self.saved(base), "--nodes", "100", "--repetitions", 1)
        changes = [json.dumps(advice["set"]) for advice in json.loads((out / "advice.json").read_text())]
        trees = [change for change in changes if '"tree"' in change]
        self.assertTrue(trees)
        for change in trees:
            self.assertIn('"/protocol/notice_leave": false', change)

    def test_whatif_keeps_the_aggregators(self) -> None:
        def page(exchange: Config) -> str:
            learning = {"type": "learning", "data": {"type": "make_classification", "n_samples": 80}}
            config = self.saved(PLAIN | {"task": learning, "exchange": exchange})
            out, _ = self.command("whatif", config, "--vary", "/network/link/latency=1s", "--seeds", 1, suffix=".html")
            return out.read_text()

        assumed, written = page(TREE), page(WRITTEN_TREE)
        digest = r'"digest":"(\w+)"'
        self.assertTrue(re.findall(digest, assumed))
        self.assertEqual(re.findall(digest, assumed), re.findall(digest, written))
        self.assertIn("fixed defaults", assumed)

    def test_incentives_keep_the_speed_of_audits(self) -> None:
        game = {"repairs": [], "coalitions": False, "dynamics": False, "pairs": 64}
        out, printed = self.command("incentives", self.saved(PLAIN | {"protocol": AUDITS, "game": game}))
        self.assertEqual(json.loads((out / "config.json").read_text())["protocol"]["coordinator_speed"], "2 Gflop/s")
        self.assertIn("fixed defaults for all runs: coordinator_speed 2 Gflop/s", printed)

    def test_the_run_without_privacy_notices_no_goodbyes_if_the_private_run_cannot(self) -> None:
        def privacy_report(**protocol: object) -> object:
            learning = {"type": "learning", "placement": "iid", "data": {"type": "make_classification"}}
            at_once = {"churn": [LEAVES["churn"][0] | {"from": "6 ms"}]}
            private = {"task": learning, "faults": at_once, "privacy": {"clip": 1, "secure_aggregation": {}}}
            out, _ = self.command("run", self.saved(PLAIN | private | {"protocol": {"deadline": "60 s", **protocol}}))
            return json.loads((out / "summary.json").read_text())["privacy"]

        self.assertEqual(privacy_report(), privacy_report(notice_leave=False))


if __name__ == "__main__":
    unittest.main()
