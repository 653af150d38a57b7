# SPDX-License-Identifier: Apache-2.0
"""Compares assumed hardware and goodbyes with arithmetic. Usage: assumed_hardware_test.py PROGRAM"""

import json
import sys
import unittest
from typing import Any

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
Config = dict[str, Any]
FLUIDS = {"tcp": False, "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"}}


def shards(count: int, **fields: object) -> Config:
    """Each shard takes a second at 1 Gflop/s."""
    return {"type": "synthetic", "shards": count, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0, **fields}


def run(config: Config) -> WholeRun:
    return WholeRun(PROGRAM, {"rounds": 1, "network": FLUIDS, **config})


def time_s(result: WholeRun) -> float:
    return float(result.summary["virtual_time_s"])


def findings(result: WholeRun, topic: str) -> str:
    return " ".join(json.dumps(entry) for entry in json.loads(result.findings) if entry["topic"] == topic)


class Audits(unittest.TestCase):
    def audited(self, probability: float = 1, **protocol: object) -> WholeRun:
        """The three miners have 1, 4 and 10 Gflop/s in all, and each gets 20 shards."""
        miners = [{"speed": 1e9}, {"speed": 2e9, "cores": 2}, {"speed": 1e10}]
        audits = {"verification": {"type": "audit", "probability": probability}}
        return run({"task": shards(60), "miners": miners, "protocol": audits | protocol})

    def test_they_run_at_the_speed_of_the_median_miner(self) -> None:
        result = self.audited()
        self.assertAlmostEqual(time_s(result), 20 + 60 / 4 + 0.04, delta=0.001)
        self.assertIn("coordinator_speed 4 Gflop/s", findings(result, "deciding defaults"))

    def test_a_written_speed_holds_and_is_not_named(self) -> None:
        result = self.audited(coordinator_speed=1e9)
        self.assertAlmostEqual(time_s(result), 20 + 60 + 0.04, delta=0.001)
        self.assertNotIn("coordinator_speed", result.findings)

    def test_rare_audits_decide_nothing(self) -> None:
        self.assertNotIn("coordinator_speed", findings(self.audited(1e-6), "deciding defaults"))


class Aggregators(unittest.TestCase):
    def test_they_have_the_bandwidth_of_the_hub(self) -> None:
        network = FLUIDS | {"hub": {"bandwidth": "200 Mbit/s"}}
        tree = {"type": "tree", "aggregators": 2}
        task = shards(20, result_size="25 MB")
        result = run({"task": task, "miners": [{"count": 20}], "network": network, "exchange": tree})
        # A result takes 1 s on such a link. Ten reach each aggregator, and two sums reach the hub.
        self.assertAlmostEqual(time_s(result), 1 + 10 + 2 + 6 * 0.02, delta=0.001)
        self.assertIn("aggregators' bandwidth 200 Mbit/s", findings(result, "deciding defaults"))
        self.assertNotIn("aggregators' latency", findings(result, "deciding defaults"))

    def test_they_have_the_latency_of_the_median_miner(self) -> None:
        miners = [{"latency": latency_s} for latency_s in (0.1, 1, 2)]
        result = run({"task": shards(3), "miners": miners, "exchange": {"type": "tree"}})
        self.assertAlmostEqual(time_s(result), 1 + 2 * (2 + 2 * 1), delta=0.001)
        self.assertIn("aggregators' latency 1 s", findings(result, "deciding defaults"))


class Leaders(unittest.TestCase):
    def led(self, validators: Config, hub: Config, size: str = "12.5 MB") -> WholeRun:
        consensus = {"type": "quorum", "leader": {"check": 0, "timeout": "1 h"}}
        config = {"task": shards(20, result_size=size), "miners": [{"count": 20}], "consensus": consensus}
        return run(config | {"validators": [validators], "network": FLUIDS | hub})

    def test_a_leader_uses_its_own_link(self) -> None:
        result = self.led({"bandwidth": "50 Mbit/s"}, {})
        self.assertAlmostEqual(time_s(result), 1 + 20 * 2, delta=0.5)  # The votes take a few latencies.
        self.assertIn("leader's link 50 Mbit/s", findings(result, "deciding defaults"))
        self.assertNotIn("leader", findings(result, "warning"))

    def test_a_written_hub_does_not_hide_that_link(self) -> None:
        result = self.led({}, {"hub": {"bandwidth": "10 Gbit/s"}})
        self.assertAlmostEqual(time_s(result), 1 + 20, delta=0.5)
        self.assertIn("leader's link 100 Mbit/s", findings(result, "deciding defaults"))
        self.assertIn("/network/hub has no effect", findings(result, "warning"))

    def test_small_messages_decide_nothing(self) -> None:
        self.assertNotIn("leader's link", findings(self.led({}, {}, "1 kB"), "deciding defaults"))


class Goodbyes(unittest.TestCase):
    def one_leaves(self, protocol: Config, **fields: object) -> WholeRun:
        """Four miners have 12 shards each, and one of them leaves after 2 s."""
        churn = [{"type": "window", "from": "2 s", "groups": ["goes"], "effect": "leave"}]
        miners = [{"count": 3}, {"name": "goes"}]
        return run({"task": shards(48), "miners": miners, "faults": {"churn": churn}, "protocol": protocol, **fields})

    def test_nobody_waits_for_a_miner_that_has_left(self) -> None:
        self.assertAlmostEqual(time_s(self.one_leaves({"deadline": 300})), 12.04, delta=0.001)
        self.assertAlmostEqual(time_s(self.one_leaves({"deadline": 300, "notice_leave": False})), 300, delta=0.001)

    def test_retries_need_no_deadline_even_in_the_runs_without_faults(self) -> None:
        result = self.one_leaves({"reassign": 1}, report={"fault_baselines": True})
        self.assertEqual(result.summary["lost_share"], 0)

    def test_a_tree_waits_until_just_before_the_deadline(self) -> None:
        self.assertAlmostEqual(time_s(self.one_leaves({"deadline": 300}, exchange="tree")), 0.98 * 300, delta=0.001)

    def test_without_leaves_the_default_is_off(self) -> None:
        plain = {"task": shards(48), "miners": [{"count": 4}]}
        self.assertNotIn("faults", run(plain).summary)  # Only a round that may end early has this section.
        self.assertIn("faults", run(plain | {"protocol": {"notice_leave": True}}).summary)


if __name__ == "__main__":
    unittest.main()
