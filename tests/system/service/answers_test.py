# SPDX-License-Identifier: Apache-2.0
"""What runs and studies say about a service. Usage: answers_test.py PROGRAM RANDOM_ROUNDS"""

import json
import shutil
import sys
import unittest

from service_case import ServiceCase, exponential, service

CHECKER = sys.argv.pop(1)
SHARED = {"queue": "shared"}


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

    def test_requests_that_have_waited_for_an_outage_to_end_come_first(self):
        faults = {"churn": [{"effect": "leave", "from": 100, "until": 500}]}
        config = service({"rate": 8}, 1, [{"count": 10}], {"steal": False}, 20_000, faults=faults)
        self.assertLess(self.response_times(config)["p99_s"], 400)

    def test_many_miners_are_no_burst_of_messages(self):
        config = service({"rate": 1000}, 0.1, [{"count": 100_000}], None, 100_000)
        self.assertNotIn("messages in a second", self.command("run", config))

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
