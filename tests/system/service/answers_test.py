# SPDX-License-Identifier: Apache-2.0
"""What runs and studies say about a service. Usage: answers_test.py PROGRAM RANDOM_ROUNDS"""

import json
import shutil
import sys
import unittest

from service_case import ServiceCase, exponential, service

CHECKER = sys.argv.pop(1)
SHARED = {"queue": "shared"}
WHALE = [{"name": "whale", "stake": 6}, {"name": "small", "count": 4}]
HELD_REQUESTS = 4.5  # that a busy core has left, on average, when its link is cut
HALVES = [{"name": "up", "count": 2}, {"name": "down", "count": 2}]


def erlang_case(miners=10, requests=20_000):
    """By Erlang's formula, its p95 is over 4 s with 9 miners, 3.3 s with 10, and 3.0 s with many."""
    return service({"rate": 8}, exponential(1), [{"count": miners}], SHARED, requests)


def rough_case():
    config = service({"rate": 3}, exponential(1), [{"count": 4, "cores": 2}], requests=400, rounds=3)
    config["faults"] = {"churn": [{"type": "exponential", "up": 40, "down": 3}], "loss": {"rate": 0.01}}
    config["protocol"] = {"deadline": 8, "reassign": 2, "verification": "audit"}
    return config


class Runs(ServiceCase):
    def test_the_terminal_leads_with_the_response_times(self):
        said = self.command("run", erlang_case())
        self.assertRegex(said, r"seed 1 median response time .* p95 response time .* p99 response time .* utilisation")
        self.assertNotIn("round time", said)
        self.assertNotIn("parallel efficiency", said)
        self.assertNotIn("overloaded", said)

    def test_an_overloaded_miner_is_named_with_its_factor(self):
        said = self.command("run", service({"gap": 0.4}, 1, WHALE, requests=2000))
        self.assertIn("overloaded: miner 0 gets 1.50 times the work that it can do", said)
        said = self.command("run", service({"gap": 0.4}, 1, WHALE, SHARED, requests=2000))
        self.assertNotIn("overloaded", said)

    def test_a_link_and_the_coordinator_can_be_overloaded(self):
        config = service({"gap": 0.1}, 0.1, [{"count": 8}], SHARED, 2000)
        said = self.command("run", config, "--set", "/task/shard_size=25kB", "--set", "/network/hub/bandwidth=1Mbit/s")
        self.assertIn("the coordinator's link gets 2.0 times", said)
        said = self.command("run", config, "--set", "/protocol/message_time=0.15")
        self.assertIn("the coordinator gets 3.0 times", said)

    def test_an_overload_names_what_holds_the_miners_back(self):
        config = service({"gap": 0.1}, 0.01, [{"count": 2}], SHARED, 1000)
        changes = {
            "/miners/0/latency=0.295": "3.0 times as fast as miners fetch them",
            "/miners/0/bandwidth=1Mbit/s /task/shard_size=50kB": "the miners' links get 2.0 times",
            "/protocol/verification/type=audit /protocol/verification/probability=1 /protocol/coordinator_speed=5e7": (
                "the coordinator gets 2.0 times the audits"
            ),
        }
        for change, words in changes.items():
            self.assertIn(words, self.command("run", config, *(f"--set={part}" for part in change.split())))

    def load(self, config):
        return self.response_times(config)["load"]["factor"]

    def test_outages_can_overload_the_miners(self):
        (self.folder / "log.csv").write_text("submit,duration_s\n" + "".join(f"{at / 3},1\n" for at in range(3000)))
        lengths = {"type": "csv", "path": "log.csv", "column": "duration_s"}
        for effect in "crash", "leave", "pause":
            faults = {"churn": [{"groups": ["down"], "effect": effect, "from": 200}]}
            config = service({"column": "submit"}, lengths, HALVES, SHARED, faults=faults)
            config["protocol"]["deadline"] = 5
            self.assert_near(self.load(config), 3 / (2 + 2 * 0.2), 0.01)
        self.assertIn("the miners that are available get 1.25 times", self.command("run", config))

    def test_miners_that_are_gone_do_not_count_for_traffic_that_goes_on(self):
        for dispatch in SHARED, {"steal": False}:
            config = service({"gap": 0.4}, 1, HALVES, dispatch, 2500, faults={"churn": [{"groups": ["down"], "from": 900}]})
            config["protocol"]["deadline"] = 5
            self.assert_near(self.load(config), 2.5 / 2, 0.01)

    def test_a_partition_takes_capacity_away_too(self):
        for cut, factor in ({"from": 900}, 2.5 / 2), ({"from": 100, "until": 600}, 2.5 / 3):
            config = service({"gap": 0.4}, 1, HALVES, SHARED, 2500, faults={"partitions": [{"groups": ["down"]} | cut]})
            config["protocol"]["deadline"] = 5
            self.assert_near(self.load(config), factor, 0.01)

    def test_work_goes_on_when_a_long_outage_ends(self):
        outage = {"from": 50, "until": 400}
        for faults in {"hub_outage": [outage]}, {"churn": [outage | {"effect": "pause"}]}:
            for dispatch in SHARED, {"steal": False}:
                with self.subTest(faults=faults, dispatch=dispatch):
                    config = service({"gap": 1}, 0.1, [{"count": 2}], dispatch, 100, faults=faults)
                    config["protocol"] |= {"deadline": 5, "reassign": 2}
                    self.assertEqual(self.response_times(config)["lost_requests"], 0)
                    self.assertAlmostEqual(self.stored("summary.json")["virtual_time_s"], 400 + 51 * 0.1 / 2, delta=1)

    def test_probes_do_not_know_when_an_outage_ends(self):
        for until_s, heard_s in (96, 100), (99.5, 100), (100.5, 105):
            faults = {"hub_outage": [{"from": 9.5, "until": until_s}]}
            config = service({"gap": 10}, 1, [{"count": 1}], SHARED, 2, faults=faults)
            config["protocol"] |= {"deadline": 5, "reassign": 2}
            self.command("run", config, "--history")
            answered = [row for row in self.table("history.csv") if row["outcome"] == "counted"]
            self.assertAlmostEqual(min(float(row["sent_s"]) for row in answered if float(row["sent_s"]) > 9), heard_s, 3)

    def test_nobody_waits_for_the_end_of_an_outage_that_an_endless_one_follows(self):
        faults = {"hub_outage": [{"from": 5, "until": 500}, {"from": 100}]}
        config = service({"gap": 1}, 0.1, [{"count": 2}], SHARED, 20, faults=faults)
        config["protocol"] |= {"deadline": 2, "reassign": 1}
        self.command("run", config)
        self.assertLess(self.stored("summary.json")["virtual_time_s"], 30)

    def test_the_first_miners_after_an_outage_are_not_overloaded(self):
        churn = [{"type": "exponential", "up": 200, "down": 20}]
        faults = {"churn": churn, "hub_outage": [{"from": 60, "until": 90}]}
        config = service({"rate": 400}, 1, [{"count": 1000}], {"steal": False}, 60_000, faults=faults)
        config["protocol"] |= {"deadline": 10, "reassign": 4}
        self.assert_near(self.load(config), 0.4 / (200 / 220 * (120 + HELD_REQUESTS) / 150), 0.03)

    def test_a_miner_gets_all_requests_until_others_join(self):
        miners = [{"name": "first"}, {"name": "late", "count": 9}]
        for alone_s in 10, 100, 300:
            faults = {"churn": [{"groups": ["late"], "effect": "leave", "from": 0, "until": alone_s}]}
            config = service({"gap": 0.125}, 1, miners, {"steal": False}, 8000, faults=faults)
            self.assert_near(self.load(config), (8 * alone_s + 0.8 * (1000 - alone_s)) / 1000, 0.01)
            self.assertEqual("overloaded" in self.command("run", config), alone_s > 10)

    def test_a_miner_gets_the_requests_of_those_that_are_down(self):
        faults = {"churn": [{"groups": ["small"], "effect": "leave", "from": 250, "until": 750}]}
        config = service({"gap": 1}, 1, WHALE, {"steal": False}, 1000, faults=faults)
        self.assert_near(self.load(config), (0.6 + 1) / 2, 0.01)

    def test_each_shift_of_miners_has_its_own_load(self):
        miners = [{"name": "day", "count": 20}, {"name": "night", "count": 2}]
        shifts = [{"groups": ["night"], "from": 0, "until": 500}, {"groups": ["day"], "from": 500, "until": 2000}]
        faults = {"churn": [shift | {"effect": "leave"} for shift in shifts]}
        config = service({"gap": 0.25}, 1, miners, {"steal": False}, 4000, faults=faults)
        self.assert_near(self.load(config), 4 / 2, 0.01)

    def test_a_short_life_in_a_passing_rush_is_no_overload(self):
        churn = [{"type": "exponential", "up": 60, "down": 60, "effect": "leave"}]
        faults = {"churn": churn, "hub_outage": [{"from": 60, "until": 90}]}
        config = service({"rate": 100}, 1, [{"count": 1000}], {"steal": False}, 15_000, faults=faults)
        config["protocol"] |= {"deadline": 10, "reassign": 4}
        self.assertNotIn("overloaded", self.command("run", config))

    def test_a_new_fleet_takes_over_the_load_of_the_old_one(self):
        miners = [{"name": "old", "count": 10}, {"name": "new", "count": 10}]
        change = [{"groups": ["new"], "from": 0, "until": 500}, {"groups": ["old"], "from": 500}]
        faults = {"churn": [outage | {"effect": "leave"} for outage in change]}
        for dispatch in SHARED, {"steal": False}:
            self.assert_near(self.load(service({"gap": 1 / 7}, 1, miners, dispatch, 7000, faults=faults)), 0.7, 0.01)

    def test_an_overloaded_miner_counts_although_it_leaves_for_good(self):
        faults = {"churn": [{"groups": ["whale"], "effect": "leave", "from": 950}]}
        self.assert_near(self.load(service({"gap": 0.4}, 1, WHALE, {"steal": False}, 2500, faults=faults)), 1.5, 0.01)

    def test_a_request_that_is_passed_on_counts_once(self):
        faults = {"churn": [{"type": "exponential", "up": 60, "down": 60, "effect": "leave"}]}
        for rate in 8, 12:
            config = service({"rate": rate}, 1, [{"count": 20}], {"steal": False}, 6000 * rate, faults=faults)
            self.assert_near(self.load(config), rate / 10, 0.08)

    def test_a_miner_works_on_during_short_cuts(self):
        faults = {"hub_outage": [{"from": at, "until": at + 2} for at in range(2, 1000, 4)]}
        config = service({"gap": 1 / 6}, 1, [{"count": 10}], {"steal": False}, 6000, faults=faults)
        config["network"]["tcp"] = {}
        config["protocol"] |= {"deadline": 60, "reassign": 2}
        self.assert_near(self.load(config), 0.6, 0.01)

    def test_a_brief_visit_of_a_large_miner_is_no_overload(self):
        absences = [{"from": 0, "until": 1000}, {"from": 1010, "until": 90_000}]
        faults = {"churn": [absence | {"groups": ["whale"], "effect": "leave"} for absence in absences]}
        self.assert_near(self.load(service({"gap": 0.4}, 1, WHALE, None, 5000, faults=faults)), 2.5 / 4, 0.01)

    def test_a_log_that_repeats_meets_the_miners_that_remain(self):
        (self.folder / "log.csv").write_text("submit,duration_s\n" + "".join(f"{at * 0.4},1\n" for at in range(1000)))
        lengths = {"type": "csv", "path": "log.csv", "column": "duration_s"}
        faults = {"churn": [{"groups": ["down"], "effect": "leave", "from": 700}]}
        self.assert_near(self.load(service({"column": "submit"}, lengths, HALVES, faults=faults, rounds=2)), 1.25, 0.01)

    def test_a_miner_keeps_its_requests_during_outages_that_nobody_notices(self):
        short = [{"groups": ["whale"], "from": at, "until": at + 10} for at in range(20, 3000, 30)]
        pauses = [outage | {"effect": "pause"} for outage in short]
        for faults, idle_s in ({"churn": pauses}, 10), ({"partitions": short}, 10 - HELD_REQUESTS):
            config = service({"gap": 2 / 3}, 1, WHALE, {"steal": False, "heartbeat": True}, 4500, faults=faults)
            config["protocol"] |= {"deadline": 60, "reassign": 2}
            self.assert_near(self.load(config), 0.9 / (1 - idle_s / 30), 0.02)

    def test_requests_that_have_waited_for_an_outage_to_end_come_first(self):
        faults = {"churn": [{"effect": "leave", "from": 100, "until": 500}]}
        config = service({"rate": 8}, 1, [{"count": 10}], {"steal": False}, 20_000, faults=faults)
        self.assertLess(self.response_times(config)["p99_s"], 400)

    def test_crashes_do_not_hide_the_overload_of_a_miner(self):
        faults = {"churn": [{"groups": ["whale"], "from": at, "until": at + 10} for at in range(60, 2000, 70)]}
        config = service({"gap": 0.5}, 1, WHALE, {"steal": False}, 4000, faults=faults)
        config["protocol"] |= {"deadline": 2, "reassign": 3}
        self.assertIn("miner 0 gets 1.20 times the work that it can do, so the backlog grows", self.command("run", config))

    def test_pauses_overload_no_miner_of_a_large_network_by_chance(self):
        faults = {"churn": [{"type": "exponential", "up": 18, "down": 2, "effect": "pause"}]}
        config = service({"rate": 700}, 1, [{"count": 1000}], {"steal": False}, 30_000, faults=faults)
        self.assert_near(self.load(config), 0.7 / 0.9, 0.03)

    def test_a_large_miner_that_joins_late_is_overloaded(self):
        faults = {"churn": [{"groups": ["whale"], "effect": "leave", "from": 0, "until": 800}]}
        said = self.command("run", service({"gap": 0.4}, 1, WHALE, {"steal": False}, 2500, faults=faults))
        self.assertIn("miner 0 gets 1.50 times", said)

    def test_a_miner_that_stands_in_for_all_others_shows_its_load(self):
        faults = {"churn": [{"groups": ["away"], "effect": "leave", "from": 100, "until": 300}]}
        miners = [{"name": "stays"}, {"name": "away", "count": 1000}]
        config = service({"rate": 50}, 0.01, miners, {"steal": False}, 20_000, faults=faults)
        self.assert_near(self.load(config), 0.5 / 2, 0.05)

    def test_many_miners_are_no_burst_of_messages(self):
        config = service({"rate": 1000}, 0.1, [{"count": 100_000}], None, 100_000)
        self.assertNotIn("messages in a second", self.command("run", config))

    def test_the_set_up_after_an_outage_is_no_time_for_work(self):
        faults = {"churn": [{"groups": ["down"], "from": 100, "until": 200}]}
        config = service({"gap": 0.5}, 1, HALVES, SHARED, 2000, faults=faults)
        config["protocol"]["deadline"] = 5
        config["task"]["setup"] = {"time": 50}
        self.assert_near(self.load(config), 2 / (2 + 2 * 0.85), 0.01)

    def test_a_thousand_requests_can_be_on_their_way_to_one_core(self):
        config = service({"gap": 2e-4}, 1e-4, [{"latency": 0.1}], requests=5000)
        self.assertAlmostEqual(self.response_times(config)["p99_s"], 0.2 + 1e-4, places=4)

    def test_a_core_has_room_for_as_many_requests_as_its_traffic_needs(self):
        config = service({"gap": 4e-6}, 2e-6, [{"latency": 0.1}], {"steal": False}, 120_000)
        self.assertAlmostEqual(self.response_times(config)["p99_s"], 0.2 + 2e-6, places=4)

    def test_a_large_miner_keeps_up_among_many_small_ones(self):
        miners = [{"stake": 2000, "latency": 0.05}, {"count": 20_000, "latency": 0.05}]
        config = service({"rate": 4000}, 0.002, miners, None, 40_000)
        self.assertLess(self.response_times(config)["p99_s"], 0.115)

    def test_short_requests_lose_no_round_trip_behind_a_long_one(self):
        (self.folder / "log.csv").write_text("arrival_s,length_s\n0,100\n" + "1,0.01\n" * 50)
        lengths = {"type": "csv", "path": "log.csv", "column": "length_s"}
        config = service({"column": "arrival_s"}, lengths, [{"latency": 0.5}], {"steal": False})
        self.assertAlmostEqual(self.response_times(config)["p99_s"], 100 + 1, places=3)

    def test_requests_on_their_way_count_for_the_memory_limit(self):
        config = service({"gap": 1e-6}, 1e-7, [{"latency": 0.5}], {"steal": False}, 10**6)
        config["runtime"] = {"memory_limit": "1 GB"}
        self.assertIn("/task/arrivals: with its 1000000 requests", self.command("run", config, status=2))
        config["task"]["arrivals"]["gap"] = 1
        self.command("run", config, "--quiet")

    def test_the_wait_for_a_link_counts_as_waiting(self):
        config = service({"rate": 0.5}, 0, [{"bandwidth": "1 Mbit/s"}], requests=20_000)
        times = self.response_times(config, "--set", "/task/shard_size=125kB")
        self.assertAlmostEqual(times["waiting_share"], 1 / 3, delta=0.02)  # Pollaczek and Khinchine

    def test_a_comparison_and_show_follow_the_responses(self):
        for name, length in ("slow", 3), ("quick", 1):
            self.command("run", service({"gap": 5}, length, [{"count": 1}], requests=20))
            (self.folder / "out").rename(self.folder / name)
        self.assertRegex(self.call("report", "quick", "slow"), r"shard_time 3 s 3 s 3 s 3.0×")
        self.assertRegex(self.call("show", "slow"), "A service has no critical path.* 10 of 20 assignments")

    def test_chance_overloads_no_miner_of_a_large_network(self):
        times = self.response_times(service({"rate": 800}, 1, [{"count": 1000}], requests=20_000))
        self.assert_near(times["load"]["factor"], 0.8, 0.03)

    def test_lost_requests_count_as_later_than_all_others(self):
        config = service({"gap": 5}, 1, [{"count": 3}], SHARED, 2000, faults={"loss": {"rate": 0.015}})
        config["protocol"] |= {"deadline": 2, "reassign": 0}
        times = self.response_times(config)
        self.assertAlmostEqual(times["lost_requests"] / 2000, 0.03, delta=0.015)
        self.assertAlmostEqual(times["mean_s"], 1, places=4)
        self.assertAlmostEqual(times["p95_s"], 1, places=4)
        self.assertIsNone(times["p99_s"])
        for condition, status in ("p95_s <= 2 s", 0), ("p99_s <= 2 s", 1), ("p99_s >= 0 s", 1):
            shutil.rmtree(self.folder / "out")
            goal = "--least", "/miners/0/count=3,4", "--require", f"response_time/{condition}"
            self.command("plan", config, *goal, status=status)

    def test_chance_puts_no_miner_out_of_a_long_window(self):
        config = service({"gap": 5}, 1, [{"count": 2}], SHARED, 20_000, faults={"loss": {"rate": 0.025}})
        config["protocol"] |= {"deadline": 2, "reassign": 0}
        self.assertAlmostEqual(self.response_times(config)["lost_requests"] / 20_000, 1 - 0.975**2, delta=0.005)

    def test_a_window_that_is_too_short_to_settle_gets_a_warning(self):
        self.assertIn("the queues have not settled", self.command("run", erlang_case(miners=9, requests=200)))

    def test_warnings_advise_nothing_that_a_service_refuses(self):
        (self.folder / "log.csv").write_text("submit,duration_s\n" + "".join(f"{at},1\n" for at in range(100)))
        lengths = {"type": "csv", "path": "log.csv", "column": "duration_s"}
        config = service({"column": "submit"}, lengths, [{"count": 2, "cores": 2, "bandwidth": "1 Mbit/s"}], SHARED)
        config["task"]["setup"] = {"time": 20}
        self.assertIn("for those of a running service, use a longer log", self.command("run", config))
        said = self.command("run", config, "--set", "/task/result_size=100kB", "--set", "/protocol/deadline=2")
        self.assertIn("requests or replies were still on their way at /protocol/deadline", said)
        self.assertNotIn("per_core", said)

    def test_threads_do_not_change_the_result(self):
        digests = set()
        for threads in "1", "3":
            self.command("run", rough_case(), "--threads", threads)
            digests.add(self.stored("summary.json")["digest"])
        self.assertEqual(len(digests), 1)

    def test_a_service_runs_on_real_threads(self):
        config = service({"rate": 300}, 0.005, [{"count": 3}], requests=100)
        for dispatch in "null", json.dumps(SHARED):
            said = self.command("stress", config, "--duration", "1s", "--set", f"/protocol/dispatch={dispatch}")
            self.assertIn("passed", said)

    def test_the_checker_finds_a_request_that_begins_before_it_arrives(self):
        self.command("run", service({"gap": 2}, 1, [{"count": 2}], requests=5), "--history")
        self.assertEqual(self.complaints(CHECKER), "")
        said = self.complaints(CHECKER, lambda config: config["task"]["arrivals"].update(gap=2.5))
        self.assertIn("no request is sent before it arrives", said)

    def test_the_checker_finds_a_service_that_waits_too_long_for_dead_miners(self):
        for setup in {}, {"setup": {"time": 1}}:
            config = service({"gap": 1}, 0.1, [{"count": 2}], SHARED, 20, faults={"churn": [{"from": 10.5}]})
            config["task"] |= setup
            config["protocol"] |= {"deadline": 2, "reassign": 1}
            self.command("run", config, "--history")
            self.assertEqual(self.complaints(CHECKER), "")
            self.change_table("rounds.csv", lambda rows: rows[0].update(virtual_time_s=1000))
            self.assertIn("a round ends with its last wait", self.complaints(CHECKER))

    def test_the_checker_finds_a_service_that_sends_nothing_to_a_healthy_miner(self):
        config = service({"gap": 1}, 0.1, [{"count": 2}], SHARED, 5, faults={"churn": [{"from": 1000}]})
        config["task"]["setup"] = {"time": 1}
        config["protocol"]["deadline"] = 2
        self.command("run", config, "--history")
        self.change_table("history.csv", list.clear)
        self.assertIn("work waits for the first miner that comes", self.complaints(CHECKER))

    def test_the_checker_finds_a_backup_while_a_request_waits(self):
        self.command("run", service({"gap": 2}, 1, [{"count": 2}], SHARED | {"backups": 1}, 5), "--history")
        self.assertEqual(self.complaints(CHECKER), "")
        said = self.complaints(CHECKER, lambda config: config["task"]["arrivals"].update(gap=0.1))
        self.assertIn("backups begin when no shard waits", said)


class Studies(ServiceCase):
    def test_plan_finds_the_fewest_miners(self):
        goal = "--least", "/miners/0/count=1,200", "--require", "response_time/p95_s <= 3.65 s"
        said = self.command("plan", erlang_case(), *goal)
        self.assertRegex(said, r"3.65 s`: 10, .* Confirmed on")
        self.assertNotRegex(said, r"utilisation \d")

    def test_plan_confirms_no_overload(self):
        goal = "--least", "/miners/0/count=1,200", "--require", "response_time/p95_s <= 1 h"
        self.command("plan", service({"gap": 0.105}, 1, [{"count": 1}], SHARED, 500), *goal)
        self.assertEqual(self.stored("meets/config.json")["miners"][0]["count"], 10)

    def test_scale_decides_on_the_smallest_size_that_is_nearly_as_quick(self):
        said = self.command("scale", erlang_case(), "--nodes", "6,10,14,40")
        self.assertRegex(said, r"nodes p50 p95 p99 utilisation 6 overloaded overloaded overloaded .* 10 .* 3\.")
        self.assertIn("Decision: 14 nodes", said)
        self.assertIn("no other settings are searched", said)
        self.assertEqual(self.stored("decision.json")["miners"][0]["count"], 14)

    def test_scale_decides_nothing_if_all_sizes_are_overloaded(self):
        self.assertIn("No decision", self.command("scale", erlang_case(requests=2000), "--nodes", "2,4"))
        self.assertFalse((self.folder / "out/decision.json").exists())


if __name__ == "__main__":
    unittest.main()
