# SPDX-License-Identifier: Apache-2.0
"""A message that is sent again uses the links again."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

MEGABYTE = 1e6
SIZES = {"type": "synthetic", "shard_time": "0.1 s", "shard_size": "10 MB", "result_size": "10 MB"}


def run(miners, rounds, faults, **others):
    config = {
        "rounds": rounds,
        "task": SIZES | {"shards": miners},
        "miners": [{"count": miners}],
        "network": {"tcp": False, "hub": {"bandwidth": "100 Mbit/s"}},
        "faults": faults,
        "protocol": {"deadline": "1 h"},
        "report": {"fault_baselines": False},
    }
    return WholeRun(PROGRAM, config | others).summary


class RepeatedMessages(unittest.TestCase):
    def test_a_full_link_carries_each_attempt(self):
        lossy = run(50, 30, {"loss": {"rate": "20 %", "retransmit": {}}})
        attempts = 2 * 50 * 30 + lossy["faults"]["retransmissions"]
        self.assertEqual(lossy["bytes"], attempts * 10 * MEGABYTE)
        # Each direction needs 50 s instead of 40 s. No upload can begin in the first 40 s of the downloads.
        self.assertGreater(lossy["round_s"], 90)
        self.assertLess(lossy["round_s"], 100)

    def test_a_second_attempt_adds_its_timeout_and_its_transfer(self):
        # A rate just below 1 loses the first attempt by chance. It is no cut.
        window = {"until": 0.5, "rate": 0.999999}
        lossy = run(1, 1, {"loss": {"windows": [window], "retransmit": {"timeout": 1}}})
        self.assertAlmostEqual(lossy["round_s"] - run(1, 1, {})["round_s"], 1 + 0.8, places=6)

    def test_an_attempt_on_a_cut_path_carries_nothing(self):
        cut = run(1, 1, {"hub_outage": [{"until": 0.5}], "loss": {"retransmit": {"timeout": 1}}})
        self.assertEqual((cut["faults"]["retransmissions"], cut["bytes"]), (1, 20 * MEGABYTE))


if __name__ == "__main__":
    unittest.main()
