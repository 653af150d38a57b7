# SPDX-License-Identifier: Apache-2.0
"""The recommended protocol finishes its work in good time, on random networks. Usage: liveness_test.py PROGRAM

work      At most 1 % is lost. This leaves out large models under churn, whose sums die with their miners.
time      A round ends within the bound of ordinary_networks.py.
deadline  Without faults, the deadline and its retries slow a round by at most a quarter.
chunks    A round sends at most ten times the results that the largest drawn network needs.

The bounds are rough, so 95 % of the networks must obey all laws. Never widen a bound or narrow the draw to pass."""

import sys
import unittest
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[2] / folder) for folder in ("system/round", "support"))

from few_cases import few_or_all, slow
from ordinary_networks import MAX_RESULTS, Network
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)


def broken_laws(network, config):
    """Returns the value and the limit of each law that the config breaks."""
    result, longest_s = WholeRun(PROGRAM, config).summary, network.longest_round_s()
    laws = {"chunks": (result["dispatch"]["chunks"], 10 * MAX_RESULTS)}
    if longest_s is not None:
        laws["time"] = (result["round_s"], longest_s)
        if not (network.has_large_model and "churn" in network.faults):
            laws["work"] = (result["lost_share"], 0.01)
        if network.fault == "none":
            patient = {key: value for key, value in config["protocol"].items() if key not in ("deadline", "reassign")}
            laws["deadline"] = (result["round_s"], 1.25 * WholeRun(PROGRAM, config | {"protocol": patient}).summary["round_s"])
    return {law: (value, limit) for law, (value, limit) in laws.items() if value > limit}


class Liveness(unittest.TestCase):
    def check(self, count, has_large_model):
        misses = 0
        for number in range(count):
            network = Network(f"{has_large_model}/{number}", has_large_model)
            if broken := broken_laws(network, network.config()):
                misses += 1
                print(f"network {number}, {network}:", *(f"{law} {value:.3g} > {limit:.3g}" for law, (value, limit) in broken.items()))
        print(f"{count - misses} of {count} networks obey all laws")
        self.assertLessEqual(misses, 0.05 * count)

    @slow
    def test_results_of_any_size(self):
        self.check(few_or_all(200, 400), has_large_model=False)

    @slow
    def test_large_models(self):
        self.check(few_or_all(60, 400), has_large_model=True)

    def test_a_poor_protocol_breaks_the_laws(self):
        network = next(drawn for number in range(1000) if (drawn := Network(str(number), False)).fault == "none"
                       and drawn.kind == "equal" and drawn.count < 30 and drawn.shards > 100 * drawn.count)
        config = network.config()
        hasty = config["protocol"] | {"dispatch": {"queue": "guided"}, "deadline": 1.5 * network.latency_s}
        self.assertIn("work", broken_laws(network, config | {"protocol": hasty}))
        busy = config["protocol"] | {"message_time": min(1e6, network.longest_round_s() / 10), "deadline": 1e9}
        self.assertIn("time", broken_laws(network, config | {"protocol": busy}))
        tiny_chunks = {"task": config["task"] | {"shards": 11 * MAX_RESULTS}, "protocol": {"dispatch": {}}}
        self.assertIn("chunks", broken_laws(network, config | tiny_chunks))


if __name__ == "__main__":
    unittest.main()
