# SPDX-License-Identifier: Apache-2.0
"""Response times beside the formulas of queueing theory. Usage: theory_test.py PROGRAM"""

import math
import random
import unittest

from service_case import ServiceCase, exponential, service

# isort: split
from few_cases import few_or_all

REQUESTS = 200_000
SHARED = {"queue": "shared"}


def share_that_waits(servers, load):
    """Erlang's formula C for an M/M/c queue."""
    top = load**servers / math.factorial(servers) / (1 - load / servers)
    return top / (top + sum(load**busy / math.factorial(busy) for busy in range(servers)))


def time_of_tail(share_above, share):
    """Inverts a falling function by bisection."""
    early_s, late_s = 0, 1e4
    while late_s - early_s > 1e-9:
        middle_s = (early_s + late_s) / 2
        if share_above(middle_s) > share:
            early_s = middle_s
        else:
            late_s = middle_s
    return late_s


class Theory(ServiceCase):
    def draws(self):
        for seed in range(1, few_or_all(2, 6)):
            self.seed = seed
            yield random.Random(seed)

    def measure(self, rate, length, miners, dispatch=None, requests=REQUESTS):
        return self.response_times(service({"rate": rate}, length, miners, dispatch, requests, seed=self.seed))

    def check_erlang(self, times, servers, rate, mean_s):
        waits, drain = share_that_waits(servers, rate * mean_s), servers / mean_s - rate

        def share_above(time_s):
            served = math.exp(-time_s / mean_s)
            return served + waits * (served - math.exp(-drain * time_s)) / (drain * mean_s - 1)

        self.assert_near(times["mean_s"], mean_s + waits / drain, 0.05)
        for percent in 50, 95, 99:
            self.assert_near(times[f"p{percent}_s"], time_of_tail(share_above, 1 - percent / 100), 0.08)
        self.assert_near(times["utilisation"], rate * mean_s / servers, 0.02)
        self.assert_near(times["load"]["factor"], rate * mean_s / servers, 0.02)
        self.assertAlmostEqual(times["waiting_share"], waits / (waits + drain * mean_s), delta=0.04)

    def test_a_shared_queue_follows_erlang(self):
        for draw in self.draws():
            servers, mean_s = draw.randint(4, 40), draw.uniform(0.2, 3)
            rate = draw.uniform(0.6, 0.8) * servers / mean_s
            times = self.measure(rate, exponential(mean_s), [{"count": servers}], SHARED)
            self.check_erlang(times, servers, rate, mean_s)

    def test_each_core_serves_one_request(self):
        ways = ([{"count": 4, "cores": 4}], SHARED), ([{"count": 4, "cores": 4}], {}), ([{"cores": 16}], None)
        for draw in self.draws():
            for miners, dispatch in ways:
                with self.subTest(miners=miners, dispatch=dispatch):
                    rate = draw.uniform(9, 12.5)
                    self.check_erlang(self.measure(rate, exponential(1), miners, dispatch), 16, rate, 1)

    def test_miners_whose_speeds_follow_their_stakes_are_equally_busy_queues(self):
        for draw in self.draws():
            stakes, busy = [draw.randint(1, 8) for _ in range(6)], draw.uniform(0.4, 0.7)
            miners = [{"stake": stake, "speed": stake * 1e9} for stake in stakes]
            times = self.measure(busy * sum(stakes), exponential(1), miners)

            def share_above(time_s, stakes=stakes, busy=busy):
                return sum(stake * math.exp(-stake * (1 - busy) * time_s) for stake in stakes) / sum(stakes)

            self.assert_near(times["mean_s"], len(stakes) / sum(stakes) / (1 - busy), 0.05)
            self.assert_near(times["p95_s"], time_of_tail(share_above, 0.05), 0.08)

    def test_equal_machines_with_unequal_stakes_follow_pollaczek_and_khinchine(self):
        for draw in self.draws():
            stakes = [draw.randint(3, 6), 1, 1, 1, 1, 1]
            loads = [0.7 * stake / stakes[0] for stake in stakes]
            times = self.measure(sum(loads), 1, [{"stake": stake} for stake in stakes])
            mean_s = sum(load * (1 + load / (2 * (1 - load))) for load in loads) / sum(loads)
            self.assert_near(times["mean_s"], mean_s, 0.04)
            self.assert_near(times["max_utilisation"], 0.7, 0.02)

    def test_under_overload_the_median_request_waits_half_as_long_as_the_last(self):
        for draw in self.draws():
            factor = draw.uniform(1.5, 3)
            times = self.measure(5 * factor, 1, [{"count": 5}], SHARED, 20_000)
            self.assert_near(times["p50_s"], 20_000 / 5 * (1 - 1 / factor) / 2, 0.05)
            self.assert_near(times["load"]["factor"], factor, 0.03)
            self.assert_near(max(times["backlog"]), 20_000 * (1 - 1 / factor), 0.05)

    def test_a_request_that_never_waits_needs_its_time_and_a_round_trip(self):
        network = {"link": {"latency": 0.04}, "tcp": False}
        times = self.response_times(service({"gap": 0.7}, 1, [{"count": 2}], SHARED, 500, network=network))
        self.assertAlmostEqual(times["p99_s"], 1.08)
        self.assertEqual(times["waiting_share"], 0)


if __name__ == "__main__":
    unittest.main()
