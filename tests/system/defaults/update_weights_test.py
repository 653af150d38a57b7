# SPDX-License-Identifier: Apache-2.0
"""Updates count as much as the config promises."""

import json
import subprocess
import unittest

from data_case import PROGRAM, DataCase


def drawn(sampling, clients=4):
    training = {"type": "federated_averaging", "clients_per_round": clients, "client_sampling": sampling}
    data = {"type": "make_blobs", "n_samples": 200}
    return {
        "rounds": 3,
        "task": {"type": "learning", "data": data, "placement": "iid", "training": training},
        "miners": [{"count": 5, "stake": 4}, {"count": 20, "stake": 1}],
    }


class DrawnClients(DataCase):
    def test_stake_counts_once(self):
        for config, weighting in (
            (drawn("stake"), "equal"),
            (drawn("poisson"), "equal"),
            (drawn({"type": "poisson", "by": "equal"}), "stake"),
            (drawn("uniform"), "stake"),
            (drawn("stake", clients=25), "stake"),
        ):
            with self.subTest(config["task"]["training"]):
                written = self.run_config(config | {"aggregation": {"weighting": weighting}})
                self.assertEqual(self.run_config(config)["digest"], written["digest"])

    def test_the_weighting_follows_a_change_of_a_stored_config(self):
        for before, after in (("uniform", "stake"), ("stake", "uniform")):
            expected = self.run_config(drawn(after))["digest"]
            self.run_config(drawn(before))
            changed = self.run_file(self.out / "config.json", f"--set=/task/training/client_sampling={after}")
            self.assertEqual(changed["digest"], expected)


class TrimmedMean(unittest.TestCase):
    def test_a_fraction_below_one_update_cuts_a_part_of_it(self):
        request = {"aggregation": {"type": "trimmed_mean", "fraction": 0.11}, "updates": [[0]] * 8 + [[100]]}
        words = [PROGRAM, "calc", "aggregate"]
        done = subprocess.run(words, input=json.dumps(request), capture_output=True, text=True, check=True)
        cut = 0.11 * 9
        self.assertAlmostEqual(json.loads(done.stdout)["result"][0], 100 * (1 - cut) / (9 - 2 * cut))


if __name__ == "__main__":
    unittest.main()
