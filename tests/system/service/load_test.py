# SPDX-License-Identifier: Apache-2.0
"""The offered load of a service, and the verdict that it is overloaded. Usage: load_test.py PROGRAM"""

import unittest

from service_case import ServiceCase, service

SHARED = {"queue": "shared"}
WHALE = [{"name": "whale", "stake": 6}, {"name": "small", "count": 4}]
HELD_REQUESTS = 4.5  # that a busy core has left, on average, when its link is cut
HALVES = [{"name": "up", "count": 2}, {"name": "down", "count": 2}]


class Load(ServiceCase):
    def load(self, config):
        return self.response_times(config)["load"]["factor"]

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

    def test_the_set_up_after_an_outage_is_no_time_for_work(self):
        faults = {"churn": [{"groups": ["down"], "from": 100, "until": 200}]}
        config = service({"gap": 0.5}, 1, HALVES, SHARED, 2000, faults=faults)
        config["protocol"]["deadline"] = 5
        config["task"]["setup"] = {"time": 50}
        self.assert_near(self.load(config), 2 / (2 + 2 * 0.85), 0.01)

    def test_chance_overloads_no_miner_of_a_large_network(self):
        times = self.response_times(service({"rate": 800}, 1, [{"count": 1000}], requests=20_000))
        self.assert_near(times["load"]["factor"], 0.8, 0.03)


if __name__ == "__main__":
    unittest.main()
