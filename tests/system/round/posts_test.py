# SPDX-License-Identifier: Apache-2.0
"""All ways to carry a request give the same round. Usage: posts_test.py PROGRAM

This holds exactly only for fluids. Under TCP, a scatter and single messages estimate slow start from different shares
of the hub's link, and asynchronous mode goes on sending to the validators that a quorum has left behind."""

import random
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def random_network(draw):
    """Miners that differ in speed and latency, so that no two events fall together. One leaves after the run."""
    miners = [
        {"name": f"m{i}", "stake": draw.randint(1, 9), "speed": draw.uniform(3e8, 2e9), "latency": draw.uniform(0, 0.1)}
        for i in range(draw.randint(3, 8))
    ]
    protocol = {"deadline": draw.uniform(3, 9), "message_time": draw.choice([0, 0.01])}
    protocol |= draw.choice([{}, {"reassign": 2}, {"quorum": 0.6}, {"replication": {"copies": 2}}])
    faults = {"churn": [{"type": "window", "from": "1000 h", "groups": ["m0"], "effect": "leave"}]}
    if draw.random() < 0.5:
        faults["loss"] = {"rate": 0.1}
    task = {"type": "synthetic", "shards": 20, "shard_work": "1 Gflop", "shard_size": "1 MB", "result_size": "2 MB"}
    network = {"hub": {"bandwidth": draw.choice(["100 Mbit/s", "10 Gbit/s"])}, "tcp": False}
    return {"seed": 1, "rounds": 3, "task": task, "miners": miners, "network": network, "faults": faults}, protocol


class Posts(unittest.TestCase):
    def test_single_messages_give_the_round_of_a_scatter(self):
        for seed in range(30):
            network, protocol = random_network(random.Random(seed))
            scattered, single = (
                WholeRun(PROGRAM, {**network, "protocol": {**protocol, "notice_leave": notices}})
                for notices in (False, True)
            )
            with self.subTest(seed=seed):
                self.assertNotEqual(scattered.summary["digest"], single.summary["digest"])  # The ways do differ.
                self.assertEqual(scattered.summary["outcomes"], single.summary["outcomes"])
                self.assertEqual(scattered.column("rounds", "messages"), single.column("rounds", "messages"))
                for name in ("duration_s", "bytes"):
                    for value, other in zip(
                        scattered.column("rounds", name), single.column("rounds", name), strict=True
                    ):
                        self.assertAlmostEqual(value / other, 1, places=5)

    def test_asynchronous_votes_take_as_long_as_synchronous_ones(self):
        network = {
            "seed": 1,
            "rounds": 1,
            "task": {"type": "synthetic", "shards": 4, "shard_size": 0, "result_size": 0},
            "miners": [{"count": 4}],
            "validators": [{"count": 100}],
            "consensus": "quorum",
            "network": {"hub": {"bandwidth": "10 Mbit/s"}, "tcp": False},
        }
        synchronous = WholeRun(PROGRAM, network)
        asynchronous = WholeRun(PROGRAM, {**network, "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 4}}})
        for name in ("duration_s", "bytes"):
            self.assertAlmostEqual(asynchronous.column("rounds", name)[0] / synchronous.column("rounds", name)[0], 1, 5)


if __name__ == "__main__":
    unittest.main()
