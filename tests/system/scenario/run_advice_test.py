# SPDX-License-Identifier: Apache-2.0
"""A run names the true cause of a bad result, and advises the right remedy."""

import unittest

from advice_case import CLASSES, AdviceCase, advice_in, visits
from table_files import TIMING


class RunAdvice(AdviceCase):
    def test_a_tie_does_not_advise_the_mean(self):
        placement = {"type": "dirichlet", "alpha": 0.3}
        task = {"type": "learning", "data": CLASSES | {"class_sep": 2}, "placement": placement}
        miners = [{"count": 15}, {"count": 5, "behavior": {"type": "inner_product", "scale": 4}}]
        found = self.findings({"seed": 3, "rounds": 30, "task": task, "miners": miners, "aggregation": "krum"})
        self.assertRegex(found, "(?s)Better [a-z ]*: `trimmed_mean`.*aggregation mean, attacked yes")
        self.assertRegex(found, r"(?s)for 25.0 % of the stake.*attackers' share of the weight 1?\d\.\d %")
        (advice,) = advice_in("run")
        self.assertIn("trimmed_mean", str(advice["set"]))

    def test_a_larger_clip_corrects_low_risks(self):
        config, privacy = visits(ignore=["patient"]), {"unit": "record", "budget": 8}
        self.assertRegex(self.findings(config | {"privacy": privacy | {"clip": 0.5}}), "(?s)too low.*/privacy/clip")
        self.assertNotIn("too low", self.findings(config | {"privacy": privacy | {"clip": 5}}))

    def test_the_hub_is_not_blamed_for_the_link_of_a_leader(self):
        votes = {"type": "quorum", "timeout": "1 s", "leader": {"timeout": "100 s", "link": "own"}}
        found = self.findings(TIMING | {"miners": [{"count": 20}], "validators": [{"count": 2}], "consensus": votes})
        self.assertIn("leader's link", found)
        self.assertNotIn("10 Gbit/s", found)

    def test_unequal_lengths_are_not_blamed_on_the_division(self):
        task = {"type": "synthetic", "shards": 8, "shard_time": {"type": "lognormal", "median": "1 s", "sigma": 2}}
        for dispatch in ({"queue": "shared"}, {"steal": False}):
            found = self.findings(TIMING | {"task": task, "miners": [{"count": 4}], "protocol": {"dispatch": dispatch}})
            self.assertNotRegex(found, "division of the shards|other queues")


if __name__ == "__main__":
    unittest.main()
