# SPDX-License-Identifier: Apache-2.0
"""In a network of another size, each recorded outage stays with its miner, or leaves with it."""

import json
import unittest
from pathlib import Path

from table_files import InFolder, column_of

FLEET = [{"table": {"path": "fleet.csv", "name": "name", "stake": "stake"}}]
GROUPS = [{"name": "a", "count": 4}, {"name": "b", "count": 4}]


def traced(miners, **options):
    """A round takes 1 s, and 100 s more if a paused miner has work."""
    return {
        "rounds": 1,
        "task": {"type": "synthetic", "shards_per_miner": 1, "shard_time": "1 s", "shard_size": 0, "result_size": 0},
        "miners": miners,
        "faults": {"churn": [{"type": "trace", "path": "outages.csv", "effect": "pause", **options}]},
    }


class ResizedTraces(InFolder):
    def setUp(self):
        super().setUp()
        Path("fleet.csv").write_text("name,stake\nalder,1\nbirch,1\ncedar,1\ndogwood,1\n")

    def pause(self, miner):
        Path("outages.csv").write_text(f"miner,down_from,up_at\n{miner},0,100\n")

    def scale(self, config, nodes, *options):
        Path("a.json").write_text(json.dumps(config))
        return self.command("scale", "a.json", f"--nodes={nodes}", "--out=study", "--force", "--repetitions=1", *options)

    def seconds(self, config, nodes):
        self.scale(config, nodes, "--no-advice")
        return [round(float(cell)) for cell in column_of("study/scale.csv", "round_time_s")]

    def test_a_size_has_the_outages_of_its_miners(self):
        for miner, seconds in (("dogwood", [1, 1, 101]), ("3", [1, 1, 101]), ("cedar", [1, 101, 101]), ("alder", [101] * 3)):
            with self.subTest(miner):
                self.pause(miner)
                self.assertEqual(self.seconds(traced(FLEET), "2,3,4"), seconds)

    def test_an_outage_stays_in_its_group(self):
        for miner, seconds in ((2, [1, 1, 101, 101]), (4, [101] * 4), (5, [1, 101, 101, 101])):
            with self.subTest(miner):
                self.pause(miner)
                config = traced(GROUPS, groups=["a" if miner < 4 else "b"])
                self.assertEqual(self.seconds(config, "2,4,8,16"), seconds)

    def test_renumbered_miners_leave_too(self):
        Path("outages.csv").write_text("miner,down_from,up_at\nx,500,600\ny,500,600\nz,0,100\n")
        self.assertEqual(self.seconds(traced([{"count": 3}], renumber=True), "2,3"), [1, 101])

    def test_the_decision_runs_and_says_what_it_lacks(self):
        self.pause("dogwood")
        self.scale(traced(FLEET), "2,3")
        self.command("run", "study/decision.json", "--out=run")
        self.assertLess(self.summary()["round_s"], 2)
        self.assertIn("lacks the miners of 1 of the trace's 1 outages", self.summary()["warnings"][0])

    def refusal(self, miners, nodes):
        Path("a.json").write_text(json.dumps(traced(miners)))
        (line,) = self.command("scale", "a.json", f"--nodes={nodes}", "--out=study", status=2).stderr.splitlines()
        return line

    def test_no_advice_takes_the_names_from_a_trace(self):
        self.pause("dogwood")
        for miners in (FLEET, [{"stake": {"type": "csv", "path": "fleet.csv", "column": "stake"}}]):
            with self.subTest(miners):
                line = self.refusal(miners, "4,8")
                self.assertRegex(line, "drawn rows have no names for the trace.* at most 4 miners")
                self.assertNotIn("--set", line)
        self.pause("3")
        self.assertIn("table/draw=true", self.refusal(FLEET, "4,8"))

    def test_rows_without_names_are_not_told_to_renumber(self):
        self.pause("dogwood")
        table = FLEET[0]["table"]
        for group in ({"table": table | {"draw": True}}, {"table": table, "shuffle": True}, {"table": table, "shuffle": True, "count": 3}):
            with self.subTest(group):
                line = self.refusal([group], "2,3")
                self.assertIn('have no names for a trace; give the file to one group, without "draw"', line)
                self.assertNotIn("renumber", line)
        self.assertIn('"renumber": true, which gives the outages to the first miners', self.refusal(GROUPS, "2,3"))

    def test_the_trace_must_fit_the_config_as_written(self):
        for miner, config, words in (
            ("elm", traced(FLEET), "no miner has this name"),
            (8, traced(GROUPS), "expected indices below 8"),
            (6, traced(GROUPS, recorded_counts=[3, 3]), "expected indices below 6"),
            (0, traced(GROUPS, recorded_counts=[8]), "one number for each group"),
        ):
            with self.subTest(words):
                self.pause(miner)
                Path("a.json").write_text(json.dumps(config))
                self.assertIn(words, self.command("scale", "a.json", "--nodes=2,16", status=2).stderr)


if __name__ == "__main__":
    unittest.main()
