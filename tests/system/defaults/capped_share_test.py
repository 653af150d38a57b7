# SPDX-License-Identifier: Apache-2.0
"""A cap holds for checks in pieces, and its warning is for real excesses. Usage: capped_share_test.py PROGRAM"""

import json
import sys
import unittest
from pathlib import Path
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
        pareto = {"count": 60, "stake": {"type": "pareto", "minimum": 1, "alpha": 1.1}}
        few_whales = [{"count": 9, "stake": 500}, SMALL]
        for miners, cap in (([{"stake": 500}, SMALL], 0.1), ([pareto], 0.05), (few_whales, 0.1)):
            with self.subTest(miners=miners):
                result = run(miners, cap, protocol={"verification": "majority", "pieces": True})
                rewards = result.column("miners", "reward")
                # The allocation may round up by one shard.
                self.assertLessEqual(max(rewards) / sum(rewards), cap + 1 / 4000)
                self.assertEqual(cap_warnings(result), [])


class FailuresOfOthers(unittest.TestCase):
    def test_a_miner_exceeds_the_cap_only_if_it_gets_their_pay(self) -> None:
        miners = [{"stake": 100}, {"count": 5}, {"name": "offline", "count": 2}]
        faults = {"churn": [{"type": "window", "groups": ["offline"]}]}
        # The largest miner has 30 % of the shards, and 20 % are lost. Pay by weight keeps their part of the emission.
        for reward, warnings in (("weight", 0), ("work", 1)):
            result = run(miners, 0.3, faults=faults, protocol={"deadline": 1000}, incentives={"reward": reward})
            rewards = result.column("miners", "reward")
            self.assertAlmostEqual(rewards[0] / sum(rewards), 0.3 / 0.8, delta=0.001)
            self.assertEqual(len(cap_warnings(result)), warnings)

    def test_the_shipped_network_of_gonka_keeps_its_cap(self) -> None:
        config = json.loads((Path(__file__).resolve().parents[3] / "configs/networks/gonka.json").read_text())
        self.assertEqual(cap_warnings(WholeRun(PROGRAM, config)), [])


if __name__ == "__main__":
    unittest.main()
