# SPDX-License-Identifier: Apache-2.0
"""With TCP, a partition or an outage of the hub delays a transfer, and only the deadline ends it."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

# Each miner computes for 1 s, and then uploads for about 9 s.
SHARDS = {"type": "synthetic", "shards": 4, "shard_time": "1 s", "shard_size": 0, "result_size": "100 MB"}
# The model travels for about 9 s in each direction.
MODEL = {"type": "timing", "parameters": "25M", "step_time": "1 s"}
DESIGNS = {
    "plain": {"task": SHARDS},
    "dispatch": {"task": SHARDS, "protocol": {"dispatch": {}}},
    "asynchronous": {"task": MODEL, "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 4}}},
    "tree": {"task": MODEL, "exchange": {"type": "tree", "aggregators": 2, "bandwidth": "10 Gbit/s"}},
    "ring": {"task": MODEL, "exchange": {"type": "all_reduce"}},
}


def run(design, faults, tcp=True, deadline=60):
    config = {
        "rounds": 1,
        "miners": [{"name": "near", "count": 2}, {"name": "far", "count": 2}],
        "network": {"tcp": {} if tcp else False},
        "faults": faults,
        "report": {"fault_baselines": False},
        **design,
        "protocol": {"deadline": deadline, **design.get("protocol", {})},
    }
    return WholeRun(PROGRAM, config)


def partition(until, groups=("far",)):
    return {"partitions": [{"from": 5, "until": until, "groups": groups}]}


def seconds(result):
    return result.summary["virtual_time_s"]


def lost(result):
    return float(result.tables["rounds"][0].get("lost_shards", 0))


class ShortCuts(unittest.TestCase):
    def test_a_partition_adds_its_length(self):
        for name, design in DESIGNS.items():
            with self.subTest(name):
                # Transfers that share a link end at different times, so cut them all. A ring needs two sides.
                cut = run(design, partition(7, ["far"] if name == "ring" else ["near", "far"]))
                self.assertAlmostEqual(seconds(cut) - seconds(run(design, {})), 2, delta=0.001)
                self.assertEqual(cut.summary["lost_messages"], 0)

    def test_an_outage_of_the_hub_adds_its_length(self):
        for name in ("plain", "dispatch", "asynchronous"):
            with self.subTest(name):
                cut = run(DESIGNS[name], {"hub_outage": [{"from": 5, "until": 5.1}]})
                self.assertAlmostEqual(seconds(cut) - seconds(run(DESIGNS[name], {})), 0.1, delta=0.001)

    def test_an_aggregator_waits_for_the_hub(self):
        cut = run(DESIGNS["tree"], {"hub_outage": [{"from": 0, "until": 3}]})
        self.assertAlmostEqual(seconds(cut) - seconds(run(DESIGNS["tree"], {})), 3, delta=0.001)

    def test_the_deadline_ends_the_wait(self):
        for until in (22, 100):
            with self.subTest(until):
                result = run(DESIGNS["plain"], partition(until), deadline=20)
                self.assertEqual((seconds(result), lost(result)), (20, 2))

    def test_without_tcp_a_cut_breaks_the_transfer(self):
        result = run(DESIGNS["plain"], partition(5.1), tcp=False)
        self.assertEqual((seconds(result), lost(result)), (60, 2))

    def test_a_window_of_losses_loses_messages(self):
        result = run(DESIGNS["plain"], {"loss": {"windows": [{"from": 0, "until": 2, "groups": ["far"]}]}})
        self.assertEqual(lost(result), 2)

    def test_the_wall_clock_waits_too(self):
        design = {"task": SHARDS | {"shard_time": "1 ms", "result_size": 0}, "runtime": {"clock": "wall"}}
        result = run(design, {"hub_outage": [{"from": 0, "until": 0.5}]}, deadline=20)
        self.assertEqual(lost(result), 0)


if __name__ == "__main__":
    unittest.main()
