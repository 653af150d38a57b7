# SPDX-License-Identifier: Apache-2.0
"""Compares each response time of random logs with a plain model (replay.py). Usage: replay_test.py PROGRAM"""

import math
import random
import unittest

from replay import Machine, Replay
from service_case import ServiceCase, service

# isort: split
from few_cases import few_or_all

CASES = few_or_all(12, 150)
REQUESTS = 200
TOLERANCE_S = 1e-6


def draw_machines(draw, max_cores):
    return [
        Machine(draw.uniform(0.5, 3), round(draw.uniform(0.001, 0.1), 6), draw.randint(1, max_cores))
        for _ in range(draw.randint(2, 6))
    ]


def draw_log(draw, rate):
    arrival_s, log = 0, []
    for _ in range(REQUESTS):
        log.append((round(arrival_s, 6), round(draw.uniform(0.2, 1.8), 6)))
        arrival_s += 1e-5 + draw.expovariate(rate)
    return log


def add_crashes(draw, machines, window_s):
    for machine in draw.sample(machines, draw.randint(1, len(machines) - 1)):
        machine.crash_s = round(draw.uniform(0.1, 0.9) * window_s, 6)
        machine.back_s = round(machine.crash_s + draw.uniform(0.3, 3), 6)


def config_of(machines, dispatch, seed):
    miners, churn = [], []
    for number, machine in enumerate(machines):
        hardware = {"speed": machine.speed * 1e9, "latency": machine.latency_s, "cores": machine.cores}
        miners.append({"name": f"m{number}", "stake": machine.speed * machine.cores} | hardware)
        if machine.crash_s < math.inf:
            churn.append({"groups": [f"m{number}"], "from": machine.crash_s, "until": machine.back_s})
    lengths = {"type": "csv", "path": "log.csv", "column": "takes_s"}
    config = service({"column": "sent_s"}, lengths, miners, dispatch, seed=seed)
    if churn:
        config["faults"] = {"churn": churn}
        config["protocol"] |= {"deadline": 1000, "reassign": 8}
    return config


class Replays(ServiceCase):
    def compare(self, seed, dispatch, max_load, max_cores, has_crashes):
        draw = random.Random(seed)
        machines = draw_machines(draw, max_cores)
        capacity = sum(machine.speed * machine.cores for machine in machines)
        log = draw_log(draw, draw.uniform(0.3, max_load) * capacity)
        if has_crashes:
            add_crashes(draw, machines, log[-1][0])
        rows = [f"{arrival_s:.6f},{length_s}\n" for arrival_s, length_s in draw.sample(log, len(log))]
        (self.folder / "log.csv").write_text("sent_s,takes_s\n" + "".join(rows))
        summary = self.response_times(config_of(machines, dispatch, seed), "--history")

        choices, measured_s = [[] for _ in log], [None] * len(log)
        for row in sorted(self.table("history.csv"), key=lambda row: float(row["sent_s"])):
            request = int(row["first_shard"])
            choices[request].append(int(row["miner"]))
            if row["outcome"] == "counted":
                measured_s[request] = float(row["arrived_s"]) - log[request][0]
        expected_s = Replay(machines, log, choices).response_times(dispatch == {"queue": "shared"})
        for request, time_s in enumerate(expected_s):
            self.assertAlmostEqual(measured_s[request], time_s, delta=TOLERANCE_S, msg=f"request {request}")
        self.assertAlmostEqual(summary["mean_s"], sum(expected_s) / REQUESTS, delta=TOLERANCE_S)
        for percent in 50, 95, 99:
            quantile_s = sorted(expected_s)[REQUESTS * percent // 100 - 1]
            self.assertAlmostEqual(summary[f"p{percent}_s"], quantile_s, delta=TOLERANCE_S)
        return sum(len(miners) - 1 for miners in choices)

    def compare_cases(self, dispatch, max_load, max_cores=3, has_crashes=False):
        retries = 0
        for seed in range(CASES):
            with self.subTest(seed=seed):
                retries += self.compare(seed, dispatch, max_load, max_cores, has_crashes)
        self.assertEqual(retries > 0, has_crashes)

    def test_routing_by_stake(self):
        self.compare_cases(None, max_load=1.5)

    def test_a_shared_queue(self):
        self.compare_cases({"queue": "shared"}, max_load=1.5)

    def test_routing_by_stake_with_crashes(self):
        self.compare_cases({"steal": False, "prefetch": 64}, max_load=0.8, max_cores=1, has_crashes=True)

    def test_a_shared_queue_with_crashes(self):
        self.compare_cases({"queue": "shared"}, max_load=1.5, max_cores=1, has_crashes=True)


if __name__ == "__main__":
    unittest.main()
