# SPDX-License-Identifier: Apache-2.0
"""A default is named if it decides a third of the time, whatever its share of the bytes is."""

import json
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def deciding_defaults(config):
    findings = json.loads(WholeRun(PROGRAM, config).findings)
    return " ".join(finding["clause"] for finding in findings if finding["topic"] == "deciding defaults")


def network_of(task, miners, **sections):
    return {
        "rounds": 1,
        "task": {"type": "synthetic", "shards_per_miner": 1, "shard_time": "1 s"} | task,
        "miners": [miners | {"latency": "1 ms"}],
        "network": {"hub": {"bandwidth": "100 Gbit/s"}, "tcp": False},
    } | sections


class ResultSize(unittest.TestCase):
    """The default is 100 kB."""

    def test_few_bytes_on_a_slow_upload_decide(self):
        # The result has 1 % of the bytes, and takes 8 s of 9.08 s.
        config = network_of({"shard_size": "10 MB"}, {"count": 4, "upload": "100 kbit/s", "download": "1 Gbit/s"})
        self.assertIn("result_size", deciding_defaults(config))

    def test_many_bytes_on_a_fast_upload_do_not(self):
        # The result has 91 % of the bytes, and takes 0.8 ms of 9 s.
        config = network_of({"shard_size": "10 kB"}, {"count": 4, "upload": "1 Gbit/s", "download": "10 kbit/s"})
        self.assertNotIn("result_size", deciding_defaults(config))

    def test_results_that_a_tree_adds_up_before_the_slow_link_do_not(self):
        # The hub sends 200 shards of 20 kB in 32 s, and receives two sums in 1.6 s. Results are 83 % of the bytes.
        config = network_of(
            {"shard_size": "20 kB"},
            {"count": 200, "bandwidth": "100 Mbit/s"},
            network={"hub": {"bandwidth": "1 Mbit/s"}, "tcp": False},
            exchange={"type": "tree", "aggregators": 2, "bandwidth": "10 Gbit/s", "latency": "1 ms"},
        )
        self.assertNotIn("result_size", deciding_defaults(config))

    def test_results_that_fill_the_link_of_an_aggregator_decide(self):
        # Each aggregator receives 100 results in 8 s.
        tree = {"type": "tree", "aggregators": 2, "bandwidth": "10 Mbit/s", "latency": "1 ms"}
        config = network_of({"shard_size": 0}, {"count": 200, "bandwidth": "100 Mbit/s"}, exchange=tree)
        self.assertIn("result_size", deciding_defaults(config))


if __name__ == "__main__":
    unittest.main()
