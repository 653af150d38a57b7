# SPDX-License-Identifier: Apache-2.0
"""A test case that runs studies on variants of one network with the task `timing`."""

from study_case import StudyCase

TIMING = {
    "seed": 1,
    "rounds": 4,
    "task": {"type": "timing", "parameters": 25_000_000, "step_time": "1 s"},
    "miners": [{"count": 20}],
    "prices": {"currency": "EUR", "server_hour": 2, "miner_hour": 1},
}
MODES = ("/protocol/mode", ["synchronous", "asynchronous"])
UNEQUAL = {"miners": [{"count": 20, "upload": {"type": "lognormal", "median": 1e8, "sigma": 0.5}}]}
VOTES = {
    "task": {"type": "synthetic", "shards": 20},
    "validators": [{"count": 4, "latency": "300 ms"}],
    "consensus": {"type": "quorum", "attempts": 1, "timeout": "400 ms"},
}


class Case(StudyCase):
    def study(self, command, changes, pointer, values, status=0, **keys):
        self.write("network.json", TIMING | changes)
        axes = [{"pointer": pointer, "values": values}]
        self.write("goal.json", {"base": "network.json", "axes": axes, "repetitions": 2} | keys)
        return self.call(command, "goal.json", "--out", "out", "--force", status=status)

    def on_network(self, command, changes, *words):
        self.write("network.json", TIMING | changes)
        return self.call(command, "network.json", *words, "--out", "out", "--force")

    def plain(self, *words):
        self.call("run", "network.json", *words, "--out", "run", "--force")
        return self.read("run/summary.json")
