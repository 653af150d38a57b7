# SPDX-License-Identifier: Apache-2.0
"""What an asynchronous run reports about lost and unfinished work. Usage: asynchronous_test.py PROGRAM"""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def run(miners, rounds, **protocol):
    task = {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop"}
    config = {"seed": 1, "rounds": rounds, "task": task, "miners": miners}
    return WholeRun(PROGRAM, config | {"protocol": {"mode": "asynchronous", **protocol}})


def fast_and_slow(fast, slow):
    return [{"count": fast, "speed": "1 Gflop/s"}, {"count": slow, "speed": "1 kflop/s"}]


class Asynchronous(unittest.TestCase):
    def test_a_shard_that_another_miner_delivers_is_not_lost(self):
        for reassign in (0, 1):
            summary = run(fast_and_slow(2, 1), 40, deadline=2, reassign=reassign).summary
            self.assertEqual(summary["outcomes"]["late"], 3)
            self.assertAlmostEqual(summary["lost_share"], 0 if reassign else 3 / 43)
            self.assertEqual(summary["useful_shards"], 40)

    def test_updates_that_are_too_old_are_a_share_of_all(self):
        summary = run([{"count": 10}], 100, asynchronous={"max_staleness": 3}).summary
        late = summary["outcomes"]["late"]
        self.assertGreater(late, 50)
        self.assertAlmostEqual(summary["lost_share"], late / (late + 100))
        self.assertEqual(summary["faults"]["lost_shards"], late)
        self.assertEqual(summary["useful_shards"], 100)

    def test_rejected_work_is_not_useful(self):
        miners = [{"count": 3}, {"count": 1, "behavior": "free_rider"}]
        summary = run(miners, 100, verification={"type": "audit", "probability": 1}, coordinator_speed=1e30).summary
        self.assertGreater(summary["outcomes"]["rejected"], 50)
        self.assertEqual(summary["useful_shards"], summary["outcomes"]["counted"])

    def test_equal_miners_are_too_old_equally_often(self):
        for shards in run([{"count": 10}], 3000, asynchronous={"max_staleness": 3}).column("miners", "shards"):
            self.assertAlmostEqual(shards, 300, delta=60)

    def test_a_fast_miner_that_fills_the_buffer_warns(self):
        config = {
            "seed": 1,
            "rounds": 20,
            "task": {"type": "learning", "data": {"type": "make_classification"}},
            "aggregation": "coordinate_median",
            "protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 5}},
        }
        for latency in (0.005, 0.5):
            miners = [{"count": 9, "latency": 0.5}, {"count": 1, "latency": latency}]
            summary = WholeRun(PROGRAM, config | {"miners": miners}).summary
            self.assertEqual("filled the whole buffer" in str(summary), latency < 0.5)
        pair = WholeRun(PROGRAM, config | {"miners": [{"count": 2}]}).summary
        self.assertIn("needs at least three miners", str(pair["warnings"]))
        idle = WholeRun(PROGRAM, config | {"miners": [{"count": 2}, {"count": 3, "stake": 0}]}).summary
        self.assertIn("needs at least three miners", str(idle["warnings"]))

    def test_more_rounds_are_not_advised_after_a_stop(self):
        task = {"type": "synthetic", "shards_per_miner": 1, "shard_work": "1 Gflop"}
        config = {"seed": 1, "rounds": 100, "task": task, "miners": fast_and_slow(2, 3), "stop_when": "round >= 10"}
        summary = WholeRun(PROGRAM, config | {"protocol": {"mode": "asynchronous"}}).summary
        self.assertIn("fastest miners; change /stop_when", str(summary["warnings"]))

    def test_a_run_that_most_miners_miss_warns(self):
        self.assertIn("before 3 of 5 working miners", str(run(fast_and_slow(2, 3), 10).summary))
        self.assertNotIn("working miners", str(run(fast_and_slow(3, 2), 10).summary))


class Checkers(unittest.TestCase):
    """Twenty miners check each other by majority."""

    def checked(self, miners, rounds=400, faults=None, **protocol):
        config = {"rounds": rounds, "task": {"type": "synthetic", "shards": 20, "shard_time": "5 s"}, "miners": miners}
        rules = {"mode": "asynchronous", "asynchronous": {"buffer": 5}, "verification": "majority"}
        return WholeRun(PROGRAM, config | {"protocol": rules | protocol, "faults": faults or {}}, ["--history"])

    def share_of_checks(self, result, checkers):
        """Returns the share of the checks of the other miners' shards that went to these two miners."""
        rows = [(int(row["miner"]), int(row["first_shard"])) for row in result.tables["history"]]
        checks = [miner for miner, shard in rows if miner != shard and shard not in checkers]  # Miner i owns shard i.
        return sum(miner in checkers for miner in checks) / len(checks)

    def test_the_share_of_the_checks_depends_neither_on_place_nor_on_speed(self):
        for cheat in ({"behavior": "sign_flip"}, {"behavior": "free_rider"}, {"behavior": "sign_flip", "speed": 1e10}):
            together = [{"count": 18}, {"count": 2, **cheat}]
            apart = [cheat, {"count": 9}, cheat, {"count": 9}]
            for miners, cheats in ((together, (18, 19)), (apart, (0, 10))):
                with self.subTest(miners):
                    result = self.checked(miners)
                    self.assertAlmostEqual(self.share_of_checks(result, cheats), 2 / 19, delta=0.025)
                    self.assertLess(result.summary["lost_share"], 0.02)

    def test_colluders_win_a_vote_only_if_the_other_one_is_drawn(self):
        for behavior in ("sign_flip", "free_rider"):
            result = self.checked([{"count": 18}, {"count": 2, "behavior": behavior}])
            # A cheat's update meets the other cheat in two of 19 cases, and cheats send less than half of the updates.
            self.assertGreater(result.summary["verification"]["error_rate"], 0.005)
            self.assertLess(result.summary["verification"]["error_rate"], 2 / 19 * 0.5)

    def test_waiting_for_checkers_costs_equal_miners_little_time(self):
        # Each update takes two computations of 5 s, so 20 miners fill a buffer of five in 2.5 s.
        self.assertAlmostEqual(self.checked([{"count": 20}]).summary["round_s"], 2.5, delta=0.15)

    def test_a_checker_that_is_gone_holds_no_copy(self):
        for effect, protocol in (("crash", {}), ("leave", {}), ("leave", {"notice_leave": True}), ("pause", {})):
            with self.subTest(effect, **protocol):
                faults = {"churn": [{"type": "window", "from": 22, "effect": effect, "groups": ["gone"]}]}
                miners = [{"count": 15}, {"name": "gone", "count": 5}]
                result = self.checked(miners, 200, faults, deadline=12, reassign=2, **protocol)
                self.assertEqual(result.summary["rounds"], 200)
                # The history lists the updates that still wait for a checker at the end as not needed.
                waiting = [row for row in result.tables["history"] if row["outcome"] == "not_needed" and row["arrived_s"]]
                oldest_s = min(float(row["arrived_s"]) for row in waiting)
                self.assertGreater(oldest_s, 0.8 * result.summary["virtual_time_s"])


if __name__ == "__main__":
    unittest.main()
