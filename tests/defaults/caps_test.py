# SPDX-License-Identifier: Apache-2.0
"""A cap holds for checks in pieces, and its warning is for real excesses. Usage: caps_test.py PROGRAM"""

import sys
import unittest
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "synthetic", "shards": 4000, "shard_work": "50 Mflop", "shard_size": 0, "result_size": 0}
SMALL = {"count": 20, "stake": {"type": "uniform", "minimum": 1, "maximum": 5}}


def run(miners: list[dict[str, Any]], cap: float, **fields: Any) -> WholeRun:
    allocation = {"weighting": {"type": "capped_share", "maximum_share": cap}}
    return WholeRun(
        PROGRAM, {"seed": 1, "rounds": 10, "task": TASK, "miners": miners, "allocation": allocation} | fields
    )


def cap_warnings(result: WholeRun) -> list[str]:
    return [text for text in result.summary.get("warnings", []) if "maximum_share" in text]


class ChecksInPieces(unittest.TestCase):
    def test_no_miner_is_paid_more_than_the_cap(self) -> None:
        pareto = {"count": 60, "stake": {"type": "pareto", "shape": 1.1}}
        few_whales = [{"count": 9, "stake": 500}, SMALL]
        for miners, cap in (([{"stake": 500}, SMALL], 0.1), ([pareto], 0.05), (few_whales, 0.1)):
            with self.subTest(miners=miners):
                result = run(miners, cap, protocol={"verification": "majority", "pieces": True})
                rewards = result.column("miners", "reward")
                # The allocation may round up by one shard.
                self.assertLessEqual(max(rewards) / sum(rewards), cap + 1 / 4000)
                self.assertEqual(cap_warnings(result), [])


if __name__ == "__main__":
    unittest.main()
