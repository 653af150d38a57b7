# SPDX-License-Identifier: Apache-2.0
"""An image or input that each miner fetches once. Usage: setup_test.py PROGRAM RANDOM_ROUNDS"""

import sys
import unittest

from service_case import ServiceCase, service

CHECKER = sys.argv.pop(1)
GB = 1e9
# A gigabyte needs 8 s on the coordinator's link.
LINKS = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1000 Gbit/s", "latency": "1 us"}, "tcp": False}
QUEUES = {"queue": "shared"}, {"steal": False}, {"queue": "guided"}, {"prefetch": 2}
PROTOCOLS = {}, *({"dispatch": queue} for queue in QUEUES)


def batch(miners, shards, protocol, size=GB, time=7, **sections):
    """Each shard takes a second."""
    task = {"type": "synthetic", "shards": shards, "shard_work": 1e9, "shard_size": 0, "result_size": 0}
    task["setup"] = {"size": size, "time": time}
    return {"rounds": 1, "task": task, "miners": miners, "protocol": protocol, "network": LINKS} | sections


def outage(effect, begin, end=None):
    return {"churn": [{"groups": ["a"], "effect": effect, "from": begin} | ({"until": end} if end else {})]}


class SetUp(ServiceCase):
    def summary(self, config, *flags):
        self.command("run", config, "--quiet", *flags)
        return self.stored("summary.json")

    def durations(self, config):
        self.summary(config, "--history")
        return [round(float(row["duration_s"]), 2) for row in self.table("rounds.csv")]

    def test_all_miners_fetch_it_through_the_hub_and_keep_it(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.assertEqual(self.durations(batch([{"count": 5}], 50, protocol, rounds=3)), [5 * 8 + 7 + 10, 10, 10])
                self.assertEqual(self.stored("summary.json")["bytes"], 5 * GB)

    def test_a_miner_without_work_fetches_nothing(self):
        for protocol in {}, {"dispatch": {"queue": "shared"}}:
            self.assertEqual(self.summary(batch([{"count": 9}], 2, protocol))["bytes"], 2 * GB)

    def test_the_cores_of_a_miner_share_one(self):
        config = batch([{"count": 2, "cores": 4}], 16, {"dispatch": {"queue": "shared"}})
        self.assertEqual(self.durations(config), [2 * 8 + 7 + 2])

    def test_a_miner_that_is_ready_does_not_wait_for_the_others(self):
        miners = [{"name": "a"}, {"name": "b", "bandwidth": "100 Mbit/s"}]
        self.summary(batch(miners, 20, {"dispatch": {"queue": "shared"}}), "--history")
        self.assertEqual([row["miner"] for row in self.table("history.csv")].count("0"), 19)

    def test_a_deadline_begins_after_it(self):
        for protocol in *PROTOCOLS, {"dispatch": {"heartbeat": True}}:
            with self.subTest(protocol):
                self.assertEqual(self.durations(batch([{"count": 5}], 10, protocol | {"deadline": 3})), [5 * 8 + 7 + 2])
                self.assertEqual(self.stored("summary.json")["lost_share"], 0)
        self.assertEqual(self.durations(batch([{"count": 1}], 10, {"deadline": 3})), [8 + 7 + 3])
        self.assertEqual([row["outcome"] for row in self.table("history.csv")], ["late"])

    def test_a_miner_that_fails_is_given_up_one_deadline_after_it_would_have_ended(self):
        for protocol in {}, {"dispatch": {}}, {"dispatch": {"heartbeat": True}}:
            for crash_s in 2, 12:  # during the download, and after it
                with self.subTest(protocol=protocol, crash_s=crash_s):
                    rules = protocol | {"deadline": 3, "reassign": 0}
                    self.summary(batch([{"name": "a"}], 1, rules, faults=outage("crash", crash_s)), "--history")
                    (row,) = self.table("history.csv")
                    self.assertEqual((row["outcome"], round(float(row["ended_s"]), 2)), ("down", 8 + 7 + 3))

    def test_a_download_that_fails_would_have_kept_its_share_of_the_hub(self):
        for protocol in {}, {"dispatch": {"steal": False}}:
            rules = protocol | {"deadline": 3, "reassign": 0}
            config = batch([{"name": "a"}, {"name": "b", "count": 3}], 4, rules, faults=outage("crash", 16))
            self.assertEqual(self.durations(config), [4 * 8 + 7 + 3])
            self.assertAlmostEqual(self.stored("summary.json")["bytes"] / GB, 3.5, places=3)

    def test_a_crash_or_a_leave_loses_it_but_a_pause_does_not(self):
        for protocol in {}, {"dispatch": {}}:
            for effect, fetches in ("crash", 2), ("leave", 2), ("pause", 1):
                with self.subTest(protocol=protocol, effect=effect):
                    rules = protocol | {"deadline": 4}
                    config = batch([{"name": "a"}], 2, rules, rounds=6, faults=outage(effect, 17.5, 18))
                    self.assertEqual(self.summary(config)["bytes"], fetches * GB)

    def test_a_miner_that_joins_fetches_it(self):
        config = batch([{"name": "a"}, {"name": "b"}], 4, {"deadline": 9}, rounds=4, faults=outage("leave", 0, 20))
        self.assertEqual(self.durations(config), [8 + 7 + 4, 4, 8 + 7 + 2, 2])

    def test_one_that_a_quorum_has_cut_off_goes_on_in_the_next_round(self):
        miners = [{"name": "a"}, {"name": "b", "bandwidth": "100 Mbit/s"}]
        self.assert_near(self.summary(batch(miners, 20, {"quorum": 1 / 2}, rounds=12))["bytes"], 2 * GB, 0.01)

    def test_a_lost_download_is_repeated(self):
        faults = {"loss": {"windows": [{"from": 0, "until": 1}]}}
        for protocol in {}, {"dispatch": {}}:
            config = batch([{"name": "a"}], 1, protocol | {"deadline": 3, "reassign": 2}, faults=faults)
            self.assertEqual(self.durations(config), [(8 + 7 + 3) + (8 + 7 + 1)])
            self.assertEqual([row["outcome"] for row in self.table("history.csv")], ["lost", "counted"])

    def test_the_first_requests_of_a_service_wait_for_it(self):
        for dispatch in None, {"queue": "shared"}:
            config = service({"gap": 2}, 1, [{"count": 1}], dispatch, 100)
            config["task"]["setup"] = {"time": 10}
            self.assertAlmostEqual(self.response_times(config)["mean_s"], 1 + sum(range(11)) / 100, places=3)

    def test_a_miner_of_a_running_service_gets_no_request_until_it_is_ready_again(self):
        for dispatch in {"steal": False}, {"queue": "shared"}, {"heartbeat": True}:
            for effect in "crash", "leave":
                with self.subTest(dispatch=dispatch, effect=effect):
                    miners = [{"name": "a", "cores": 2}, {"count": 2}]
                    config = service({"gap": 1}, 0.1, miners, dispatch, 600, faults=outage(effect, 200, 210))
                    config["task"]["setup"] = {"time": 100}
                    config["protocol"] |= {"deadline": 2, "reassign": 1}
                    self.assertEqual(self.summary(config, "--history")["lost_share"], 0)
                    self.assertEqual(self.complaints(CHECKER), "")
                    rows = [row for row in self.table("history.csv") if float(row["sent_s"]) > 210]
                    self.assertLess(max(float(row["ended_s"]) - float(row["sent_s"]) for row in rows), 1)
                    self.assertTrue(310 < min(float(row["sent_s"]) for row in rows if row["miner"] == "0") < 330)

    def test_requests_stop_waiting_for_a_slow_miner_when_the_first_one_is_ready(self):
        miners = [{"name": "fast"}, {"name": "slow", "bandwidth": "8 Mbit/s"}]
        config = service({"gap": 1}, 0.1, miners, {"steal": False}, 900)
        config["task"]["setup"] = {"size": "1 GB", "time": 60}
        self.summary(config, "--history")
        self.assertEqual(self.complaints(CHECKER), "")
        self.assertEqual([row["miner"] for row in self.table("history.csv")].count("1"), 5)  # its first window

    def test_the_first_miner_that_is_ready_does_not_get_all_requests_that_have_waited(self):
        config = service({"gap": 0.2}, 1, [{"count": 10}], {"steal": False}, 5000)
        config["task"]["setup"] = {"time": 100}
        self.assertLess(self.summary(config)["response_time"]["p99_s"], 110)

    def test_a_service_ends_although_no_miner_can_finish_it_any_more(self):
        crashes = [{"from": at, "until": at + 1} for at in range(20, 400, 5)]
        config = service({"gap": 1}, 0.1, [{"count": 3}], None, 50, faults={"churn": crashes})
        config["task"]["setup"] = {"time": 10}
        config["protocol"] |= {"deadline": 2, "reassign": 1}
        summary = self.summary(config)
        self.assertAlmostEqual(summary["response_time"]["lost_requests"], 31, delta=1)
        self.assertLess(summary["virtual_time_s"], 100)

    def test_a_miner_that_crashes_before_its_report_is_handled_is_down(self):
        rules = {"deadline": 14, "message_time": 1}
        self.summary(batch([{"name": "a", "count": 5}], 5, rules, size=0, time=0.1, faults=outage("crash", 5.5, 5.6)), "--history")
        self.assertEqual({row["outcome"] for row in self.table("history.csv")}, {"down"})
        self.assertEqual(self.complaints(CHECKER), "")

    def test_the_checker_accepts_a_chunk_that_joins_it_as_it_is_given_up(self):
        rules = {"dispatch": {"queue": "guided", "heartbeat": True, "prefetch": 2}, "deadline": 2, "reassign": 0}
        miners = [{"stake": 5, "latency": 0.05}, {"cores": 3, "latency": 0.05}]
        config = batch(miners, 38, rules, size=0, time=12, faults={"loss": {"rate": 0.5}}, seed=5553)
        self.summary(config, "--history")
        self.assertTrue(any(row["sent_s"] == row["ended_s"] for row in self.table("history.csv")))
        self.assertEqual(self.complaints(CHECKER), "")

        def give_it_up_earlier(rows):
            row = next(row for row in rows if row["sent_s"] == row["ended_s"])
            row["sent_s"] = row["ended_s"] = float(row["ended_s"]) - 0.01

        self.change_table("history.csv", give_it_up_earlier)
        self.assertIn("a chunk is given up only at its deadline", self.complaints(CHECKER))

    def test_no_miner_is_slashed_for_a_download_that_the_hub_has_lost(self):
        faults = {"hub_outage": [{"from": 2, "until": 3}]}
        config = service({"gap": 1}, 0.1, [{"count": 1}], None, 40, faults=faults, network=LINKS)
        config["task"]["setup"] = {"size": GB}
        config["protocol"] |= {"deadline": 2, "reassign": 1}
        config["incentives"] = {"slashing": {"downtime": 0.5}}
        self.summary(config, "--history")
        self.assertIn("lost", [row["outcome"] for row in self.table("history.csv")])
        self.assertEqual(float(self.table("miners.csv")[0].get("stake_at_end", 1)), 1)

    def test_it_does_not_overload_a_service(self):
        for setup in {"time": 3000}, {"size": 100 * GB}:
            config = service({"gap": 0.5}, 1, [{"count": 4}], {"queue": "shared"}, 2000, network=LINKS)
            config["task"]["setup"] = setup
            self.assertIn("the first requests wait for the miners' set-up", self.command("run", config))
            self.assert_near(self.stored("summary.json")["response_time"]["load"]["factor"], 0.5, 0.01)

    def test_it_is_a_wait_with_its_own_name(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.assertIn("set-up 90 %, computing 10 %", self.command("run", batch([{"count": 1}], 1, protocol, time=1)))
                waits = self.stored("summary.json")["waits"]
                self.assertEqual((waits["causes"][0]["name"], round(waits["setup_s"], 3)), ("setup", 9))
                self.assertEqual(float(self.table("waits.csv")[0]["setup_s"]), waits["setup_s"])

    def test_scale_names_it_and_counts_it(self):
        said = self.command("scale", batch([{"count": 1}], 100, {}, size=1e3, time=300, rounds=2), "--nodes", "10,100")
        self.assertRegex(said, r"Bottleneck at 100 nodes: the miners' set-up \(15\d×")
        self.assertNotIn("warm-up", said)
        self.assertEqual(self.stored("decision.json")["task"]["setup"]["time"], "300 s")

    def test_it_runs_on_real_threads(self):
        for protocol in {}, {"dispatch": {}, "deadline": 5}:
            config = batch([{"count": 3}], 6, protocol, size=1e6, time=0.1)
            self.assertIn("passed", self.command("stress", config, "--duration", "1s"))

    def test_the_history_has_the_wait_for_it(self):
        for protocol in {}, {"dispatch": {"chunk": 4}}:
            self.summary(batch([{"count": 1}], 4, protocol, rounds=2), "--history")
            times = [[round(float(row[name]), 2) for name in ("sent_s", "setup_s")] for row in self.table("history.csv")]
            self.assertEqual(times, [[0, 8 + 7], [8 + 7 + 4, 0]])

    def test_the_checker_finds_work_before_its_end(self):
        self.summary(batch([{"count": 1}], 4, {}), "--history")
        self.assertEqual(self.complaints(CHECKER), "")
        said = self.complaints(CHECKER, lambda config: config["task"]["setup"].update(time=20))
        self.assertIn("no miner works before its set-up can have ended", said)

    def test_the_checker_finds_a_deadline_that_does_not_begin_after_it(self):
        rules = ({}, "a wait ends at its purpose or its deadline"), ({"dispatch": {"chunk": 9}}, "only at its deadline")
        for protocol, rule in rules:
            for faults in {}, outage("crash", 0):
                with self.subTest(protocol=protocol, faults=faults):
                    limits = {"deadline": 3, "reassign": 0}
                    self.summary(batch([{"name": "a"}], 9, protocol | limits, size=0, faults=faults), "--history")
                    self.assertEqual(self.complaints(CHECKER), "")
                    self.assertIn(rule, self.complaints(CHECKER, lambda config: config["protocol"].update(deadline=4)))

    def test_the_checker_finds_one_that_is_repeated_without_a_failure(self):
        self.summary(batch([{"name": "a"}], 2, {"deadline": 4}, rounds=4, faults=outage("crash", 17.5, 18)), "--history")
        self.assertEqual(self.complaints(CHECKER), "")
        said = self.complaints(CHECKER, lambda config: config["faults"]["churn"][0].update(effect="pause"))
        self.assertIn("a miner keeps its set-up until it fails", said)

    def test_features_that_lack_it_are_refused(self):
        for change in "/protocol/mode=asynchronous", "/exchange/type=tree", "/exchange/type=all_reduce":
            said = self.command("run", batch([{"count": 4}], 4, {}), "--set", change, status=2)
            self.assertIn("is not simulated with setup", said)


if __name__ == "__main__":
    unittest.main()
