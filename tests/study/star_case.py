# SPDX-License-Identifier: Apache-2.0
"""A star network, and a test case that runs any command on a config."""

import shutil

from study_case import StudyCase

# A round of n miners takes 1,600 s / n for computing, and 0.16 s · n on the coordinator's link.
STAR = {
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 1600, "shard_time": "1 s", "shard_size": 0, "result_size": "20 MB"},
    "miners": [{"count": 10}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
}
BY_STAKE = {"stake": {"type": "pareto", "minimum": 1, "alpha": 2}, "speed": {"type": "by_stake", "value": "1 Gflop/s"}}
CRASHES = {
    "rounds": 3,
    "task": {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "shard_size": 0, "result_size": "10 MB"},
    "miners": [{"count": 30, **BY_STAKE}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
    "faults": {"churn": [{"type": "exponential", "up": "3 min", "down": "3 min"}]},
    "protocol": {"deadline": "120 s", "reassign": 3, "dispatch": {"queue": "guided", "heartbeat": True, "backups": 8}},
}


class Case(StudyCase):
    def on(self, config, command, *options, status=0):
        self.write("a.json", config)
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        return self.call(command, "a.json", *options, "--out", "out", status=status)
