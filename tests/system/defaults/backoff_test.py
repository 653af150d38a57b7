# SPDX-License-Identifier: Apache-2.0
"""In asynchronous mode, a miner that returns starts again with the plain deadline."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

TASK = {"type": "synthetic", "shards": 2, "shard_time": 1, "shard_size": 0, "result_size": 0}
NETWORK = {"tcp": False, "link": {"latency": "1 us"}}
PROTOCOL = {"mode": "asynchronous", "deadline": 2}


def run(rounds, miners, faults):
    config = {"rounds": rounds, "task": TASK, "miners": miners, "network": NETWORK, "protocol": PROTOCOL}
    return WholeRun(PROGRAM, config | {"faults": faults, "report": {"fault_baselines": False}})


class Backoff(unittest.TestCase):
    def test_a_miner_works_as_soon_as_it_is_back(self):
        # The retry at 126 s has 128 s. From 130.5 s on, both miners share the other 70 updates.
        faults = {"churn": [{"from": 0.5, "until": 130.5, "groups": ["away"]}]}
        result = run(200, [{"name": "up"}, {"name": "away"}], faults)
        self.assertEqual(result.column("miners", "results"), [165, 35])

    def test_work_goes_on_after_an_outage_of_the_hub(self):
        result = run(20, [{"count": 2}], {"hub_outage": [{"from": 0.5, "until": 130.5}]})
        self.assertAlmostEqual(result.summary["virtual_time_s"], 130.5 + 10, places=2)

    def test_a_slow_miner_gets_the_time_that_it_needs(self):
        # It needs 10 s, and gets them after attempts of 2, 4 and 8 s. So it delivers every 24 s.
        result = run(110, [{}, {"speed": "100 Mflop/s"}], {})
        self.assertEqual(result.column("miners", "results"), [106, 4])

    def test_a_run_ends_if_no_miner_is_ever_up_for_long_enough(self):
        faults = {"churn": [{"type": "exponential", "up": "10 ms", "down": "10 s"}]}
        with self.assertRaisesRegex(RuntimeError, "all timed out"):
            run(1, [{"count": 2}], faults)


if __name__ == "__main__":
    unittest.main()
