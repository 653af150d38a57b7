# SPDX-License-Identifier: Apache-2.0
"""A run warns if its coordinator schedules more chunks than a real one could."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def run(shard_time, **protocol):
    task = {"type": "synthetic", "shards": 1000, "shard_time": shard_time, "shard_size": 0, "result_size": 0}
    config = {"rounds": 1, "task": task, "miners": [{"count": 100}], "network": {"link": {"latency": "1 us"}}}
    return WholeRun(PROGRAM, config | {"protocol": {"dispatch": {"queue": "shared"}, **protocol}}).findings


class UntimedMessages(unittest.TestCase):
    def test_a_busy_queue_warns(self):
        # Each of 100 miners has two messages for each shard: 20,000 a second, or 5,000.
        self.assertIn("more than 10,000 messages", run("10 ms"))
        self.assertNotIn("no time was assumed", run("40 ms"))

    def test_a_written_time_ends_the_warning(self):
        self.assertNotIn("no time was assumed", run("10 ms", message_time=0))


if __name__ == "__main__":
    unittest.main()
