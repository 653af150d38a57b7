# SPDX-License-Identifier: Apache-2.0
"""A table is read as its author meant it, or refused."""

import json
import unittest

from data_case import DataCase

ONE_SHARD_EACH = {
    "type": "synthetic",
    "shards_per_miner": 1,
    "shard_work": "6 Gflop",
    "shard_size": 0,
    "result_size": 0,
}
NO_WORK = ONE_SHARD_EACH | {"shard_work": 0}
PLAIN = {"tcp": False, "link": {"latency": "1 us"}}


def listed(task=ONE_SHARD_EACH, **table):
    return {"task": task, "network": PLAIN, "miners": [{"table": {"path": "nodes.csv"} | table}]}


def staked(**options):
    stake = {"type": "csv", "path": "nodes.csv", "column": "stake"} | options
    return {"task": "synthetic", "miners": [{"stake": stake}]}


class ColumnsNamedLikeKeys(DataCase):
    def test_stakes_are_read(self):
        self.write("nodes.csv", "name,Stake,place", "whale,900,Oslo", "a,100,Lima")
        self.run_config(listed())
        self.assertEqual(self.column("stake"), [900, 100])

    def test_speeds_are_read_with_their_unit(self):
        for lines in (("name,speed", "a,2 Gflop/s"), ("name,speed_gflops", "a,2")):
            self.write("nodes.csv", *lines)
            self.assertAlmostEqual(self.run_config(listed())["virtual_time_s"], 6 / 2, places=2)

    def test_null_leaves_a_column_unread_also_in_the_stored_config(self):
        self.write("nodes.csv", "name,stake,speed", "a,9,2", "b,1,2")
        digest = self.run_config(listed(stake=None, speed=None, place=None))["digest"]
        self.assertEqual(self.column("stake"), [1, 1])
        self.assertEqual(self.run_file(self.out / "config.json")["digest"], digest)

    def test_a_change_can_name_a_column_in_the_stored_config(self):
        self.write("nodes.csv", "name,gflops", "a,2")
        self.run_config(listed())
        changed = self.run_file(self.out / "config.json", "--set", "/miners/0/table/speed=gflops")
        self.assertAlmostEqual(changed["virtual_time_s"], 6 / 2, places=2)

    def test_a_quantity_without_a_unit_is_refused(self):
        self.write("nodes.csv", "name,speed", "a,2")
        self.assertIn('"speed": {"column": "speed", "unit": "Gflop/s"}', self.refusal(listed()))
        self.run_config(listed(speed={"column": "speed", "unit": "Gflop/s"}))

    def test_a_column_with_a_similar_name_is_not_dropped_in_silence(self):
        def printed(**table):
            return " ".join(self.command("run", self.write_config(listed(**table))).stderr.split())

        cases = (
            ("Total Stake", "stake", "Total Stake"),
            ("GPU TFLOPS", "speed", "GPU TFLOPS"),
            ("ping_ms", "latency", "ping_ms"),
            ("count", "count_column", "count"),
            ("cores", "speed", None),
        )
        for column, key, value in cases:
            with self.subTest(column):
                self.write("nodes.csv", f"name,{column}", "a,8", "b,2")
                self.assertIn(f'column "{column}" is not read', printed())
                self.assertNotIn("is not read", printed(**{key: value}))

    def test_inspect_leaves_out_a_column_that_it_does_not_use(self):
        self.write("nodes.csv", "name,stake,speed,confirmed", "a,9,100 Mbit/s,yes", "b,1,50 Mbit/s,no")
        self.run_config(json.loads(self.command("inspect", "nodes.csv").stdout))
        self.assertEqual(self.column("stake"), [9, 1])


class RoundTrips(DataCase):
    def test_a_message_and_its_reply_take_one_round_trip(self):
        self.write("nodes.csv", "name,rtt_ms", "a,200")
        for latency, time_s in (("rtt_ms", 0.2), ({"column": "rtt_ms", "round_trip": False}, 0.4)):
            self.assertAlmostEqual(
                self.run_config(listed(NO_WORK, latency=latency))["virtual_time_s"], time_s, places=3
            )

    def test_a_list_of_pings_is_halved_too(self):
        self.write("pings.csv", "from,to,rtt_ms", "Oslo,Lima,200")
        network = PLAIN | {
            "type": "regions",
            "regions": [{"name": "Oslo", "count": 1}, {"name": "Lima", "count": 1}],
            "latency": {"path": "pings.csv", "columns": ["from", "to", "rtt_ms"]},
        }
        summary = self.run_config({"task": NO_WORK, "network": network, "miners": [{"count": 2}]})
        self.assertAlmostEqual(summary["virtual_time_s"], 0.2, places=3)


class AmbiguousCells(DataCase):
    def test_thousands_need_the_format(self):
        self.write("nodes.csv", "name;stake", "alder;1,500", "cedar;750")
        self.assertIn('"format": {"decimal_comma": false} if it is 1500', self.refusal(staked()))
        for has_comma, stake in ((False, 1500), (True, 1.5)):
            self.run_config(staked(format={"decimal_comma": has_comma}))
            self.assertEqual(self.column("stake"), [stake, 750])

    def test_a_row_that_may_be_a_comment_needs_the_format(self):
        self.write("nodes.csv", "name,stake", "alder,10", "#birch,80", "cedar,10")
        self.assertIn('"format": {"comments": true}', self.refusal(staked()))
        for has_comments, stakes in ((True, [10, 10]), (False, [10, 80, 10])):
            self.run_config(staked(format={"comments": has_comments}))
            self.assertEqual(self.column("stake"), stakes)

    def test_a_quoted_name_is_no_comment(self):
        self.write("nodes.csv", "name,stake", "alder,10", '"#birch",80')
        self.run_config(staked())
        self.assertEqual(self.column("stake"), [10, 80])


if __name__ == "__main__":
    unittest.main()
