# SPDX-License-Identifier: Apache-2.0
"""Tests that Python treats defaults as the command line does: in studies, and in folders of an earlier release."""

import os
import pathlib
import sys
import unittest

import stakemine as sm

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from releases import stored_folders  # noqa: E402

OLD = stored_folders("0.15.0")
PLAIN = {
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 40, "shard_work": "1 Gflop", "result_size": "10 MB"},
    "miners": [{"count": 8, "speed": "2 Gflop/s"}],
    "network": {"hub": {"bandwidth": "200 Mbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "5 ms"}},
}
TREE = {"type": "tree", "aggregators": 2}
AUDITS = {"verification": {"type": "audit", "probability": 0.5}}
ASSUMED = PLAIN | {"exchange": TREE, "protocol": AUDITS}
WRITTEN = PLAIN | {
    "exchange": TREE | {"bandwidth": "200 Mbit/s", "latency": "5 ms"},
    "protocol": AUDITS | {"coordinator_speed": "2 Gflop/s"},
}
HARDWARE = {
    "/network/hub/bandwidth": ["100 Mbit/s", "10 Gbit/s"],
    "/network/link/latency": ["1 ms", "300 ms"],
    "/miners/0/speed": ["1 Gflop/s", "8 Gflop/s"],
}


def sweep(config, axes):
    return sm.sweep(config, axes, seeds=1, new_seeds=False, metrics=["virtual_time_s"], threads=1)


def digests(study):
    return study.runs["digest"].tolist()


def topics(study):
    return [finding["topic"] for finding in study.findings]


class Studies(unittest.TestCase):
    def test_an_axis_changes_no_assumed_hardware(self):
        assumed, written = sweep(ASSUMED, HARDWARE), sweep(WRITTEN, HARDWARE)
        self.assertEqual(digests(assumed), digests(written))
        self.assertIn("fixed defaults", topics(assumed))
        self.assertNotIn("fixed defaults", topics(written))

    def test_that_holds_for_a_network_with_a_function(self):
        own = {"incentives": {"reward": lambda epoch: epoch.shards.astype(int)}}
        self.assertEqual(digests(sweep(ASSUMED | own, HARDWARE)), digests(sweep(WRITTEN | own, HARDWARE)))

    def test_a_switch_that_is_illegal_in_one_cell_is_off_in_all(self):
        def cells(**protocol):
            leaves = {"churn": [{"type": "window", "from": "1 s", "share": 0.25, "effect": "leave"}]}
            base = PLAIN | {"faults": leaves, "protocol": {"deadline": "60 s", **protocol}}
            return digests(sweep(base, {"/exchange": ["hub", TREE]}))

        self.assertEqual(cells(), cells(notice_leave=False))

    def test_scale_takes_the_median_miner_of_its_base_at_every_size(self):
        speeds = {"type": "explicit", "values": [1e9, 2e9, 3e9] + [9e9] * 5}
        base = PLAIN | {"miners": [{"count": 3, "speed": speeds, "shuffle": False}], "protocol": AUDITS}
        options = {"nodes": [3, 8], "repetitions": 1, "threads": 1}
        assumed = sm.scale(base, **options)
        written = sm.scale(base | {"protocol": WRITTEN["protocol"]}, advice=False, **options)
        self.assertEqual(digests(assumed), digests(written))
        self.assertEqual(assumed.designs["decision"]["protocol"]["coordinator_speed"], "2 Gflop/s")
        self.assertIn("fixed defaults", topics(assumed))


class EarlierRelease(unittest.TestCase):
    def setUp(self):
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(OLD)  # The stored configs name their inputs through the working directory.

    def test_a_stored_config_repeats_its_run(self):
        for name in ("plain-star", "plain-tree", "plain-leave", "plain-leader", "plain-regions", "plain-table"):
            with self.subTest(name):
                stored = sm.open(OLD / name)
                self.assertEqual(sm.run(sm.load(OLD / name / "config.json")).digest, stored.digest)
                self.assertIs(stored.config["network"]["tcp"], False)

    def test_the_config_of_an_opened_run_repeats_it(self):
        stored = sm.open(OLD / "plain-star")
        self.assertEqual(sm.run(stored.config).digest, stored.digest)

    def test_the_designs_of_an_opened_study_keep_their_defaults(self):
        study = sm.open(OLD / "advised-scale")
        self.assertIs(study.config["network"]["tcp"], False)
        self.assertEqual(study.designs["decision"], sm.load(OLD / "advised-scale" / "decision.json"))
        self.assertIs(study.designs["decision"]["network"]["tcp"], False)

    def test_the_estimates_of_an_early_sweep_have_its_stored_intervals(self):
        summary = sm.open(stored_folders("0.5.0") / "sweep").summary
        first = summary[summary["measure"] == "test_accuracy"].iloc[0]
        self.assertGreater(first["high"], 1)
        self.assertEqual(first["estimate_high"], 1)


if __name__ == "__main__":
    unittest.main()
