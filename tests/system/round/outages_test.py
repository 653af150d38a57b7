# SPDX-License-Identifier: Apache-2.0
"""After an outage, healthy miners work again, and the result names the outage. Usage: outages_test.py PROGRAM"""

import itertools
import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
LINK = {"latency": 1e-6, "bandwidth": 1e8}
FLUIDS = {"link": LINK, "tcp": False}


def rules(deadline_s=60, reassign=4, **dispatch):
    return {"dispatch": {"queue": "shared", "heartbeat": True} | dispatch, "deadline": deadline_s, "reassign": reassign}


def windows(group, *periods, **more):
    return [{"from": begin, "until": end} | ({"groups": [group]} if group else {}) | more for begin, end in periods]


def crash_loop(up_s=3):
    return {"type": "exponential", "up": up_s, "down": 1, "groups": ["looping"]}


def run(counts, tasks, protocol, faults, cores=1, result_size=0, **fields):
    """`tasks` has the number of shards, and the seconds of each. Messages have nearly no latency."""
    task = {"type": "synthetic", "shards": tasks[0], "shard_time": tasks[1], "shard_size": 0, "result_size": result_size}
    task["reference_speed"] = "1 Gflop/s"
    miners = [{"name": name, "count": count, "cores": cores} for name, count in counts.items()]
    config = {"seed": 1, "rounds": 1, "task": task, "miners": miners, "network": {"link": LINK}}
    return WholeRun(PROGRAM, config | {"protocol": protocol, "faults": faults} | fields, ["--history"])


def time_and_loss(result):
    return round(result.summary["round_s"]), result.summary["lost_share"]


def waits(result):
    return {cause["name"]: round(cause["time_s"]) for cause in result.summary["waits"]["causes"] if cause["time_s"] > 0.5}


class Returns(unittest.TestCase):
    def test_miners_work_as_soon_as_their_silence_ends(self):
        for end_s in (700, 40_000):
            cut = windows("site", (105, end_s))
            for faults in ({"partitions": cut}, {"loss": {"windows": cut}}, {"churn": [cut[0] | {"effect": "pause"}]}):
                self.assertEqual(time_and_loss(run({"site": 10}, (1000, 10), rules(), faults)), (end_s + 900, 0))

    def test_the_wait_for_one_miner_forgets_no_other(self):
        faults = {"partitions": windows("site", (105, 700)), "churn": windows("away", (5, 3600))}
        self.assertEqual(time_and_loss(run({"site": 10, "away": 1}, (1000, 10), rules(), faults)), (1600, 0))
        # After the timeout at 160 s, six probes take a deadline each, and the next ones two and four deadlines.
        probed = run({"site": 10, "away": 1}, (1000, 10), rules(heartbeat=False, probe=True), faults, network=FLUIDS)
        self.assertEqual(time_and_loss(probed), (160 + 12 * 60 + 900, 0))

    def test_an_endless_silence_ends_the_round(self):
        for faults in ({"partitions": [{"from": 0, "groups": ["site"]}]}, {"loss": {"rate": 1}}):
            self.assertEqual(time_and_loss(run({"site": 3}, (30, 10), rules(), faults)), (60, 1))

    def test_a_miner_with_a_very_lossy_link_seldom_comes_back(self):
        faults = {"loss": {"windows": [{"rate": 0.8, "groups": ["lossy"]}]}}
        result = run({"good": 4, "lossy": 12}, (300, 5), rules(10) | {"verification": "majority"}, faults)
        self.assertEqual(result.summary["lost_share"], 0)
        # One round trip in 25 succeeds, so each of them should lose a chunk about once in 25 deadlines.
        self.assertLess(result.summary["outcomes"]["lost"], 12 * (1 + 1.5 * result.summary["round_s"] / 250))

    def test_real_threads_outlast_a_partition(self):
        wall = {"clock": "wall", "delay_scale": 1e-4}
        result = run({"site": 4}, (8, 1000), rules(), {"partitions": windows("site", (0, 3000))}, runtime=wall)
        self.assertEqual(result.summary["lost_share"], 0)


class ShortCuts(unittest.TestCase):
    def test_a_result_waits_for_its_path(self):
        cuts = ({"hub_outage": windows(None, (3590, 3640))}, {"partitions": windows("site", (3590, 3640))})
        for cut, loss in itertools.product(cuts, ({}, {"retransmit": {"attempts": 2}})):
            self.assertEqual(time_and_loss(run({"site": 3}, (3, 3600), rules(reassign=0), cut | {"loss": loss})), (3640, 0))

    def test_an_upload_resumes(self):
        faults = {"hub_outage": windows(None, (20, 50), (60, 100))}
        result = run({"site": 1}, (1, 10), rules(reassign=0), faults, result_size=1e9, network=FLUIDS)
        self.assertEqual(waits(result), {"computing": 10, "messages": 80, "hub_outage": 70})

    def test_a_result_that_a_backup_overtakes_is_not_lost(self):
        result = run({"site": 1, "other": 1}, (2, 10), rules(backups=1), {"partitions": windows("site", (5, 50))})
        self.assertEqual((time_and_loss(result), result.summary["outcomes"]["lost"]), ((20, 0), 0))


class Retries(unittest.TestCase):
    def test_repeated_outages_bar_no_miner(self):
        periods = [(100, 170), (300, 370), (500, 570)]
        for faults in ({"churn": windows("site", *periods)}, {"partitions": windows("site", *periods)}, {"hub_outage": windows(None, *periods)}):
            result = run({"site": 30, "steady": 10}, (40, 3600), rules(queue="guided"), faults)
            self.assertEqual(time_and_loss(result), (570 + 3600, 0))

    def test_failed_backups_use_no_retries(self):
        result = run({"healthy": 6, "looping": 3}, (4, 60), rules(reassign=16, queue="by_stake", backups=1), {"churn": [crash_loop(10)]}, rounds=100)
        self.assertEqual(result.summary["lost_share"], 0)

    def test_crash_loops_lose_nothing_while_the_stable_miners_are_away(self):
        for heartbeat in (False, True):
            faults = {"churn": [crash_loop(), *windows("stable", (250, 850))]}
            result = run({"stable": 4, "looping": 4}, (100, 100), rules(120, heartbeat=heartbeat), faults)
            self.assertEqual(result.summary["lost_share"], 0)

    def test_the_cores_of_a_miner_do_not_use_up_the_retries_in_turn(self):
        result = run({"healthy": 1, "looping": 1}, (4, 100), rules(reassign=1, per_core=True), {"churn": [crash_loop()]}, cores=8)
        self.assertEqual(result.summary["lost_share"], 0)

    def test_a_miner_in_a_crash_loop_backs_off(self):
        result = run({"healthy": 1, "looping": 1}, (1, 1e7), rules(queue="guided"), {"churn": [crash_loop()]})
        self.assertEqual(result.summary["lost_share"], 0)
        self.assertLess(result.summary["outcomes"]["down"], 450)  # 32 + 32 ln(10⁷ s / 128 s) = 393, of 2.5 million crashes

    def test_a_miner_that_is_to_blame_still_gets_its_own_queue(self):
        restarts = {"churn": windows("site", (31, 32), (33, 34))}
        miners = [{"name": "site"}, {"name": "fast", "count": 2, "speed": 1e11}]
        result = run({}, (30, 10), rules(queue="by_stake", steal=False), restarts, miners=miners)
        self.assertEqual(time_and_loss(result), (34 + 50, 0))

    def test_a_round_ends_if_all_miners_are_hopeless(self):
        result = run({"looping": 5}, (10, 1000), rules(), {"churn": [crash_loop()]})
        self.assertEqual(result.summary["lost_share"], 1)

    def test_plain_retries_count_every_lost_chunk(self):
        restarts = {"churn": windows("site", (1, 2), (3, 4), (5, 6))}
        for is_plain, lost_share in ((False, 0), (True, 0.5)):
            result = run({"site": 1, "steady": 1}, (4, 100), rules(reassign=2, prefetch=1, plain_retries=is_plain), restarts)
            self.assertEqual(result.summary["lost_share"], lost_share)


class Sums(unittest.TestCase):
    def outcome(self, faults):
        """The receipts are complete after 100 s, and a sum travels for 8 s."""
        return time_and_loss(run({"site": 1, "other": 1}, (20, 10), rules(15, 2) | {"accumulate": True}, faults, result_size=1e8))

    def test_they_outlast_an_outage_of_the_hub(self):
        outage = {"hub_outage": windows(None, (102, 1000))}
        self.assertEqual(self.outcome(outage), (1008, 0))
        self.assertEqual(self.outcome(outage | {"churn": windows("site", (500, 501))}), (1008, 0.5))
        self.assertEqual(self.outcome({"hub_outage": [{"from": 102}]}), (117, 1))

    def test_a_paused_miner_is_asked_again(self):
        # Its last chunk is given up after 110 s, and the other miner has repeated it after 120 s.
        self.assertEqual(self.outcome({"churn": windows("site", (95, 125), effect="pause")}), (133, 0))
        self.assertEqual(self.outcome({"churn": windows("site", (95, 1e6), effect="pause")}), (150, 0.45))


class Causes(unittest.TestCase):
    def test_a_long_cut_destroys_work_and_is_named(self):
        for name, faults in (("hub_outage", {"hub_outage": windows(None, (800, 900))}), ("partition", {"partitions": windows("site", (800, 900))})):
            result = run({"site": 20}, (20, 1000), rules(25), faults)
            self.assertEqual(waits(result), {"computing": 800, "retry": 1000, name: 100})
            self.assertAlmostEqual(result.summary["destroyed_work"], 825 / 1825, places=5)

    def test_attempts_on_a_cut_path_are_neither_uploads_nor_traffic(self):
        loss = {"retransmit": {"timeout": 50, "backoff": 1, "attempts": 64}}
        faults = {"hub_outage": windows(None, (120, 1320)), "loss": loss}
        result = run({"site": 10}, (10, 240), {"deadline": 7200}, faults, network=FLUIDS)
        self.assertEqual(waits(result), {"computing": 240, "hub_outage": 1100})
        self.assertNotIn("traffic", " ".join(result.summary.get("warnings", [])))

    def test_probes_that_find_nobody_name_the_cut(self):
        result = run({"site": 10}, (100, 10), rules(15, 3, heartbeat=False, probe=True), {"hub_outage": windows(None, (25, 325))})
        self.assertEqual(waits(result), {"computing": 30, "hub_outage": 5 + 5 * 15})

    def test_a_dead_miner_is_never_late(self):
        result = run({"site": 3}, (5, 1), rules(10, 1, heartbeat=False, prefetch=1), {"churn": [{"from": 0}]})
        self.assertEqual({row["outcome"] for row in result.tables["history"]}, {"down"})


if __name__ == "__main__":
    unittest.main()
