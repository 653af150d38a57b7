# SPDX-License-Identifier: Apache-2.0
"""A stored config repeats its run, and can be changed like the user's own file."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
JOB = {"rounds": 3, "task": {"type": "synthetic", "shards": 48, "result_size": "8 MB"}, "miners": [{"count": 6}]}
DATA = {"type": "make_blobs", "n_samples": 240}
HELD = JOB | {"task": {"type": "learning", "data": DATA, "placement": "dirichlet"}, "miners": [{"count": 6}] * 2}
CLIENTS = {"type": "federated_averaging", "clients_per_round": 4}
CHURN = {"churn": [{"type": "exponential", "up": 20, "down": 5}]}
AUDITS = {"verification": {"type": "audit", "probability": 0.5}}
REGIONS = {"type": "regions", "latency": "1 ms", "regions": [{"name": "a", "count": 3}, {"name": "b", "count": 3}]}
LEADERS = {"validators": [{"count": 4}], "consensus": {"type": "quorum", "leader": {}}}
# This attack has a `scale` of 1 by default, and model_replacement has one of 10.
SIGN_FLIP = HELD | {"miners": [{"count": 6}, {"count": 2, "behavior": "sign_flip"}]}
# Each change moves a default that follows the changed key.
CHANGES = {
    "window": (JOB | {"network": {"link": {"bandwidth": 1e10}}}, ["/network/link/latency=50ms", "/network/tcp=false"]),
    "link": (JOB | {"network": REGIONS}, ["/network/bandwidth=1Gbit/s"]),
    "audits": (JOB | {"protocol": AUDITS}, ["/miners/0/speed=4e9", "/protocol/verification=null"]),
    "tree": (
        JOB | {"exchange": {"type": "tree", "aggregators": 2}},
        ["/network/hub/bandwidth=1e8", "/miners/0/latency=1"],
    ),
    "leader": (JOB | LEADERS, ["/validators/0/bandwidth=1e7"]),
    "leave": (JOB | {"faults": CHURN, "protocol": {"deadline": 30}}, ["/faults/churn/0/effect=leave"]),
    "leave in a tree": (
        JOB | {"faults": {"churn": [CHURN["churn"][0] | {"effect": "leave"}]}, "protocol": {"deadline": 30}},
        ["/exchange=tree"],
    ),
    "cores": (
        JOB | {"miners": [{"count": 2, "cores": 4}], "protocol": {"dispatch": {"queue": "shared"}}},
        ["/protocol/dispatch/queue=guided"],
    ),
    "checkers": (JOB | {"miners": [{"count": 6}, {"stake": 6}], "protocol": {"verification": "majority"}}, ["/protocol/pieces=true"]),
    "buffer": (
        HELD | {"protocol": {"mode": "asynchronous", "asynchronous": {}}},
        ["/aggregation/type=coordinate_median"],
    ),
    "weighting": (HELD, ["/miners/0/stake=5", "/task/placement=coordinator"]),
    "clients": (
        HELD | {"task": HELD["task"] | {"training": CLIENTS}, "miners": [{"count": 6, "stake": 4}, {"count": 6}]},
        ["/task/training/client_sampling=stake"],
    ),
    "type without an option": (HELD | {"aggregation": "trimmed_mean"}, ["/aggregation/type=bulyan"]),
    "type of training": (HELD, ["/task/training/type=federated_averaging"]),
    "type with another default": (SIGN_FLIP, ["/miners/1/behavior/type=model_replacement"]),
    "hostile share": (HELD | {"aggregation": "bulyan"}, ["/miners/0/count=2"]),
}


class StoredConfigs(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def result(self, file, out, *words):
        command = [PROGRAM, "run", file, "--out", out, "--force", "--quiet", "--threads", "1", *words]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [(self.folder / out / name).read_text() for name in ("config.json", "rounds.csv", "miners.csv")]

    def test_a_stored_config_behaves_like_the_users_file(self):
        for name, (config, changes) in CHANGES.items():
            with self.subTest(name):
                (self.folder / "own.json").write_text(json.dumps(config))
                plain = self.result("own.json", "stored")
                self.assertEqual(self.result("stored/config.json", "out"), plain)
                for change in changes:
                    changed = self.result("own.json", "out", "--set", change)
                    self.assertNotEqual(changed[1:], plain[1:], change)
                    self.assertEqual(self.result("stored/config.json", "out", "--set", change), changed, change)

    def test_a_sweep_of_a_type_takes_a_stored_config_like_the_users_file(self):
        def table(base):
            axis = {"pointer": "/miners/1/behavior/type", "values": ["sign_flip", "model_replacement"]}
            sweep = {"base": base, "axes": [axis], "repetitions": 1, "metrics": ["test_loss"]}
            (self.folder / "sweep.json").write_text(json.dumps(sweep))
            command = [PROGRAM, "sweep", "sweep.json", "--out", "cells", "--force", "--quiet"]
            subprocess.run(command, cwd=self.folder, capture_output=True, check=True)
            with (self.folder / "cells" / "sweep.csv").open() as rows:
                return [row["digest"] for row in csv.DictReader(rows)]

        (self.folder / "own.json").write_text(json.dumps(SIGN_FLIP))
        self.result("own.json", "stored")
        self.assertEqual(table("stored/config.json"), table("own.json"))


if __name__ == "__main__":
    unittest.main()
