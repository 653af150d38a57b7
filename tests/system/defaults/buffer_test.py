# SPDX-License-Identifier: Apache-2.0
"""A robust rule in asynchronous mode gets enough updates to compare."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

TASK = {"type": "learning", "data": {"type": "make_blobs", "n_samples": 200}, "placement": "iid"}


def run(rule, count, flags=(), **options):
    config = {"rounds": 3, "task": TASK, "miners": [{"count": count}], "aggregation": rule}
    return WholeRun(PROGRAM, config | {"protocol": {"mode": "asynchronous", "asynchronous": options}}, flags)


class Buffer(unittest.TestCase):
    def test_the_default_follows_the_rule_and_the_miners(self):
        mixing = {"type": "mean", "pre": ["nearest_neighbor_mixing"]}
        cases = (("coordinate_median", 12, 10), ("coordinate_median", 4, 4), (mixing, 12, 10), ("mean", 12, 1))
        for rule, count, buffer in cases:
            self.assertEqual(run(rule, count).column("rounds", "results"), [buffer] * 3, rule)

    def test_a_written_buffer_holds(self):
        self.assertEqual(run("coordinate_median", 12, buffer=3).column("rounds", "results"), [3] * 3)

    def test_a_buffer_without_a_majority_is_refused(self):
        with self.assertRaisesRegex(RuntimeError, "status 2.*/protocol/asynchronous/buffer.*at least 3"):
            run("coordinate_median", 12, buffer=2)
        with self.assertRaisesRegex(RuntimeError, "status 2.*add miners"):
            run("coordinate_median", 2)


if __name__ == "__main__":
    unittest.main()
