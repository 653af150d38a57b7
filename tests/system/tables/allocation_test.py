# SPDX-License-Identifier: Apache-2.0
"""The allocation is visible although it is a default, caps say what they do, and free groups are named."""

import json
import sys
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import text_of

NETWORK = {"rounds": 1, "task": {"type": "synthetic", "shards": 1000}, "miners": [{"stake": 1}, {"stake": 3}]}
LEARNING = NETWORK | {"task": {"type": "learning", "data": "make_blobs"}}


class Defaults(InFolder):
    def explained(self, config):
        Path("a.json").write_text(json.dumps(config))
        return self.command("explain", "a.json").stdout

    def compared(self, command, config, change, status=0):
        Path("a.json").write_text(json.dumps(config))
        self.command("run", "a.json", "--out=a", "--force")
        self.command("run", "a.json", "--out=b", "--force", "--set", change)
        done = self.command(command, "a", "b", status=status)
        return text_of(done)

    def test_a_comparison_names_the_default(self):
        for config, change, name in (
            (NETWORK, "/allocation/weighting=equal", "allocation weighting stake"),
            (NETWORK, "/allocation/type=dhondt", "allocation systematic"),
            (NETWORK | {"protocol": {"mode": "asynchronous"}}, "/protocol/asynchronous/buffer=2", "default buffer"),
            (NETWORK, "/network/link/latency=1s", "default link latency"),
            (NETWORK | {"protocol": {"quorum": 0.5}}, "/protocol/quorum_of=stake", "quorum_of miners"),
            (NETWORK, "/incentives/rounds_per_epoch=2", "rounds_per_epoch 1"),
            (LEARNING, "/task/evaluation/every=2", "every 1"),
            (LEARNING, "/aggregation/weighting=equal", "aggregation weighting samples"),
            (NETWORK, "/protocol/deadline=100", "no deadline"),
        ):
            with self.subTest(change):
                self.assertIn(name, self.compared("report", config, change))

    def test_diff_has_only_the_changed_key(self):
        said = self.compared("diff", NETWORK, "/allocation/weighting=equal", status=1)
        (line,) = [line for line in said.splitlines() if "/allocation" in line]
        self.assertRegex(line, "/allocation/weighting/type.*stake.*equal")
        self.assertNotIn("allocation", json.loads(Path("a/config.json").read_text()))

    def test_explain_shows_the_allocation_unless_miners_hold_the_data(self):
        for config in (NETWORK, LEARNING, NETWORK | {"task": TIMING["task"] | {"shards": 8}}):
            self.assertIn('/allocation/weighting/type = "stake"  (default)', self.explained(config))
        for task in (TIMING["task"], LEARNING["task"] | {"placement": "iid"}):
            self.assertNotIn("\n/allocation", self.explained(NETWORK | {"task": task}))


class Caps(InFolder):
    def run_cap(self, rule, stakes, **more):
        allocation = {"type": "largest_remainder", "weighting": {"type": rule, "maximum_share": "20 %"}}
        self.run_config(NETWORK | {"miners": [{"stake": stake} for stake in stakes], "allocation": allocation} | more)
        return column_of("run/miners.csv", "shards", int), " ".join(self.summary().get("warnings", []))

    def test_capped_keeps_its_formula_and_warns(self):
        shards, said = self.run_cap("capped", [70, 10, 5, 5, 5, 5])  # The weights are 20, 10, 5, 5, 5 and 5.
        self.assertEqual(shards, [400, 200, 100, 100, 100, 100])
        self.assertRegex(said, 'one miner has 40 % .* is 20 %.*"capped_share"')

    def test_capped_share_holds_the_share(self):
        # Two miners are cut to 20 % each, and the others divide the remaining 60 % by stake.
        self.assertEqual(self.run_cap("capped_share", [70, 10, 5, 5, 5, 5]), ([200, 200, 150, 150, 150, 150], ""))

    def test_stakes_below_the_cap_stay(self):
        for rule in ("capped", "capped_share"):
            self.assertEqual(self.run_cap(rule, [4, 4, 4, 3, 3, 2]), ([200, 200, 200, 150, 150, 100], ""))

    def test_a_miner_without_work_does_not_count(self):
        shards, _ = self.run_cap("capped_share", [70, 10, 5, 5, 5, 5, 4], identity={"minimum_stake": 5})
        self.assertEqual(shards, [200, 200, 150, 150, 150, 150, 0])

    def test_too_few_miners_get_equal_work_and_a_warning(self):
        shards, said = self.run_cap("capped_share", [70, 10, 5, 1, 0])
        self.assertEqual(shards, [250, 250, 250, 250, 0])
        self.assertIn("too few for this cap: it needs 5", said)


class CapsOfDoneWork(InFolder):
    """Ten miners have equal stakes, and the cap is 20 %."""

    FAST = ({"speed": "11 Gflop/s"}, {"count": 9, "speed": "1 Gflop/s"})

    def run_cap(self, rule, miners, allocation=None, shards=1000, **more):
        """Returns the largest share of the work that was done, and the warnings about the cap."""
        task = {"type": "synthetic", "shards": shards, "shard_time": "1 s", "shard_size": 0, "result_size": 0}
        allocation = {"weighting": {"type": rule, "maximum_share": 0.2}} | (allocation or {})
        self.run_config({"rounds": 5, "task": task, "miners": miners, "allocation": allocation} | more)
        has_column = "shards_done" in Path("run/miners.csv").read_text()
        done = column_of("run/miners.csv", "shards_done" if has_column else "shards", float)
        return max(done) / sum(done), " ".join(
            text for text in self.summary().get("warnings", []) if "maximum_share" in text
        )

    def leaving(self, staying):
        miners = [{"name": "rich", "stake": 2}, {"count": staying - 1}, {"name": "gone", "count": 10 - staying}]
        churn = [{"type": "window", "from": 0, "until": "100 h", "effect": "leave", "groups": ["gone"]}]
        return {"miners": miners, "faults": {"churn": churn}, "protocol": {"deadline": "1 h"}}

    def test_capped_share_holds_after_speeds_and_absences(self):
        self.assertEqual(self.run_cap("capped_share", self.FAST, {"speed": "nominal"}), (0.2, ""))
        self.assertEqual(self.run_cap("capped_share", self.FAST, {"speed": "measured"})[1], "")
        self.assertEqual(self.run_cap("capped_share", **self.leaving(7)), (0.2, ""))

    def test_capped_keeps_its_weights_and_names_the_cause(self):
        share, said = self.run_cap("capped", self.FAST, {"speed": "nominal"})
        self.assertEqual(share, 11 / 20)
        self.assertRegex(said, "has 55 % of the work .* because /allocation/speed")
        share, said = self.run_cap("capped", **self.leaving(7))
        self.assertEqual(share, 2 / 8)
        self.assertRegex(said, "has 25 % of the work .* absent miners")

    def test_work_beyond_the_weights_gets_a_warning_with_its_cause(self):
        lazy = [{"count": 4}, {"count": 6, "behavior": "free_rider"}]
        for rule in ("capped", "capped_share"):
            for cause, options in (
                ("/protocol/dispatch", {"miners": self.FAST, "protocol": {"dispatch": {}}}),
                ("/protocol/dispatch", {"miners": self.FAST, "protocol": {"dispatch": {"queue": "shared"}}}),
                ("asynchronous mode", {"miners": self.FAST, "protocol": {"mode": "asynchronous"}, "rounds": 100}),
                ("absent miners", self.leaving(4)),
                ("whole shards", {"miners": [{"count": 5}], "allocation": {"type": "dhondt"}, "shards": 4, "rounds": 50}),
                ("not done all their work", {"miners": lazy}),
            ):
                with self.subTest(rule=rule, options=options):
                    share, said = self.run_cap(rule, **options)
                    self.assertRegex(said, f"has {100 * share:.3g} % of the work .* because .*{cause}")

    def test_a_shard_or_two_get_no_warning(self):
        self.assertEqual(self.run_cap("capped_share", [{"count": 5}], shards=8, rounds=1), (0.25, ""))


class Prices(InFolder):
    def test_a_group_without_a_price_is_named(self):
        for small, prices, warns in (({}, {}, True), ({"miner_hour": 0}, {}, False), ({}, {"miner_hour": 1}, False)):
            self.run_config(NETWORK | {"miners": [{"miner_hour": 3}, {"name": "small"} | small], "prices": prices})
            self.assertEqual('"small" cost nothing' in " ".join(self.summary().get("warnings", [])), warns)


if __name__ == "__main__":
    unittest.main()
