# SPDX-License-Identifier: Apache-2.0
"""With a grace, work begins only after its assignment has crossed the links."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

NETWORK = {"tcp": False, "link": {"latency": "1 us"}}


class Grace(unittest.TestCase):
    def test_miners_begin_again_with_the_last_of_them(self):
        # The first two need 1 s and 1.25 s, and begin together. Nobody waits for the third.
        miners = [{"speed": 1e9}, {"speed": 8e8}, {"speed": 1e7}]
        task = {"type": "synthetic", "shards": 3, "shard_time": 1, "shard_size": 0, "result_size": 0}
        protocol = {"mode": "asynchronous", "asynchronous": {"grace": 0.5}}
        config = {"rounds": 6, "task": task, "miners": miners, "network": NETWORK, "protocol": protocol}
        times_s = WholeRun(PROGRAM, config).column("rounds", "virtual_time_s")
        self.assertEqual([round(time_s, 3) for time_s in times_s], [1, 1.25, 2.25, 2.5, 3.5, 3.75])

    def test_assignments_are_no_faster_than_the_link_of_the_hub(self):
        config = {
            "rounds": 30,
            "miners": [{"count": 7, "speed": {"type": "lognormal", "median": "1 Gflop/s", "sigma": 0.6}}],
            "task": {"type": "synthetic", "shard_size": "250 kB"},
            "network": {"tcp": False, "hub": {"bandwidth": "100 Mbit/s"}},
            "protocol": {"message_time": "0.1 ms", "mode": "asynchronous", "asynchronous": {"buffer": 4, "grace": 0.2}},
        }
        with tempfile.TemporaryDirectory() as scratch:
            Path(scratch, "network.json").write_text(json.dumps(config))
            command = [PROGRAM, "stress", "network.json", "--duration", "1", "--threads", "2"]
            ended = subprocess.run(command, cwd=scratch, capture_output=True, text=True, check=False)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)


if __name__ == "__main__":
    unittest.main()
