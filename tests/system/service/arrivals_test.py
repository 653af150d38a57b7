# SPDX-License-Identifier: Apache-2.0
"""The ways to say when requests arrive, and the refusals. Usage: arrivals_test.py PROGRAM"""

import json
import re
import unittest

from service_case import ServiceCase, service

LENGTHS = {"type": "csv", "path": "log.csv", "column": "duration_s"}
ONE_MINER = [{"count": 1}]


class Arrivals(ServiceCase):
    def digest(self, config):
        self.command("run", config, "--quiet")
        return self.stored("summary.json")["digest"]

    def replay(self, text, **arrivals):
        (self.folder / "log.csv").write_text(text)
        return service({"column": "submit"} | arrivals, LENGTHS, ONE_MINER)

    def refusal(self, config):
        return self.command("run", config, status=2)

    def test_a_rate_may_have_a_unit(self):
        rates = 0.5, "0.5/s", "30/min", "1800 requests/h"
        self.assertEqual(len({self.digest(service({"rate": rate}, 1, ONE_MINER, requests=50)) for rate in rates}), 1)

    def test_each_round_draws_new_arrivals_but_a_log_repeats(self):
        self.command("run", service({"rate": 0.5}, 1, ONE_MINER, requests=20, rounds=2))
        self.assertEqual(len({row["duration_s"] for row in self.table("rounds.csv")}), 2)
        self.command("run", self.replay("submit,duration_s\n0,1\n5,2\n") | {"rounds": 2})
        self.assertEqual([round(float(row["duration_s"]), 3) for row in self.table("rounds.csv")], [7, 7])

    def test_the_order_and_the_spelling_of_a_log_do_not_matter(self):
        logs = (
            "submit,duration_s\n0,3\n1,1\n1,2\n9,1\n",
            "submit,duration_s\n109,1\n101,2\n100,3\n101,1\n",
            "Duration_s;Submit\n1;01.03.2026 00:00:08\n\n3;28.02.2026 23:59:59\n2;01.03.2026 00:00:00\n"
            "1;01.03.2026 00:00:00\n",
        )
        for log in logs:
            with self.subTest(log=log):
                self.assertAlmostEqual(self.response_times(self.replay(log))["mean_s"], (3 + 3 + 5 + 1) / 4, places=4)

    def test_milliseconds_need_their_unit(self):
        log = "submit,duration_s\n1767225600000,2\n1767225601000,2\n"
        self.assertRegex(self.refusal(self.replay(log)), r'log\.csv:2: .*add "unit"')
        self.assertAlmostEqual(self.response_times(self.replay(log, unit="ms"))["p99_s"], 3, places=4)

    def test_a_bad_time_is_refused_with_its_line(self):
        for cell in "", "soon":
            self.assertRegex(self.refusal(self.replay(f"submit,duration_s\n0,1\n{cell},1\n4,1\n")), r"log\.csv:3: ")

    def test_bad_arrivals_are_refused_at_their_place(self):
        cases = (
            ({"rate": 0}, "/task/arrivals/rate: "),
            ({"rate": "8 per fortnight"}, "/task/arrivals/rate: "),
            ({"gap": 0}, "/task/arrivals/gap: "),
            ({}, "expected exactly one of"),
            ({"rate": 1, "gap": 1}, "expected exactly one of"),
            ({"column": "submit"}, "names a column of no table"),
        )
        for arrivals, words in cases:
            self.assertIn(words, self.refusal(service(arrivals, 1, ONE_MINER)))

    def test_features_without_a_meaning_are_refused_at_their_place(self):
        changes = (
            "/protocol/dispatch/queue=guided",
            "/protocol/dispatch/chunk=2",
            "/protocol/dispatch/per_core=false",
            "/protocol/quorum=0.5",
            "/protocol/over_provisioning=0.5",
            "/protocol/accumulate=true",
            "/protocol/mode=asynchronous",
            "/protocol/replication/copies=2",
            "/protocol/verification=majority",
            "/exchange/type=tree",
            "/exchange/type=all_reduce",
        )
        config = service({"rate": 1}, 1, [{"count": 4}], requests=10)
        for change in changes:
            with self.subTest(change=change):
                said = self.command("run", config, "--set", change, status=2)
                self.assertRegex(said, "(contradicts|is not simulated with) arrivals")

    def test_a_config_that_is_no_service_any_more_loses_its_routing(self):
        config = service({"rate": 1}, 1, [{"count": 4}], requests=10)
        self.command("run", config)
        self.assertNotIn("dispatch", self.stored("config.json")["protocol"])
        self.command("run", config, "--set", "/task/arrivals=null")
        self.assertNotIn("dispatch", self.stored("summary.json"))

    def test_inspect_offers_the_times_of_submission(self):
        for column in "submit", "timestamp":
            rows = "1767225600000,2\n1767225601000,2\n1767225609000,2\n"
            (self.folder / "log.csv").write_text(f"{column},duration_s\n{rows}")
            said = self.call("inspect", "log.csv", "--as", "tasks")
            arrivals = json.loads(re.search(r'"arrivals": (\{.*?\})', said)[1])
            self.assertEqual(arrivals, {"column": column, "unit": "ms"})


if __name__ == "__main__":
    unittest.main()
