# SPDX-License-Identifier: Apache-2.0
"""Compares decisions of `scale` with a brute force, on a few networks of tests/bench/decisions_bench.py."""

import sys
import tempfile
import unittest
from pathlib import Path

from study_case import PROGRAM, StudyCase

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "bench"))
from decisions_brute_force import brute_force
from decisions_configs import changed, resized
from decisions_draws import draw_further, draw_original
from decisions_scoring import asks_for, run_study, score_study
from decisions_simulator import Simulator

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow


class YardstickCase(StudyCase):
    @classmethod
    def setUpClass(cls):
        cache = tempfile.TemporaryDirectory()
        cls.addClassCleanup(cache.cleanup)
        cls.simulator = Simulator(PROGRAM, Path(cache.name))


class Decisions(YardstickCase):
    def check(self, case, traits):
        self.assertEqual(case.traits, traits)
        run_study(PROGRAM, case, self.folder)
        score = score_study(self.simulator, case, self.folder)
        self.assertEqual(score.failed, [], score.text)

    def test_a_mixed_fleet(self):
        self.check(draw_original(1, 30), {"equal", "mixed"})

    @slow
    def test_large_results(self):
        self.check(draw_original(1, 33), {"large"})

    @slow
    def test_crashes(self):
        self.check(draw_original(1, 25), {"crashes"})

    def test_a_ring(self):
        self.check(draw_further(1, 7), {"ring"})

    @slow
    def test_miners_from_a_table(self):
        self.check(draw_further(1, 5), {"table"})


class PlantedDecisions(YardstickCase):
    """Writes studies without `scale`, for miners from a table whose hub is the bottleneck."""

    def setUp(self):
        super().setUp()
        self.case = draw_further(1, 5)
        config = self.simulator.load(self.case.write(self.folder))
        self.best_settings, self.best = (
            winner.config for winner in brute_force(self.simulator, config, self.case.sizes, None)
        )
        (self.folder / "study").mkdir()
        self.write("study/copy.csv", self.case.files["fleet.csv"])

    def failed_checks(self, *designs, promised_share=1):
        findings = []
        files = {"decision": "study/decision.json", "hardware": "study/decision-hardware.json"}
        for (topic, file), design in zip(files.items(), designs, strict=False):
            full = self.simulator.with_defaults(design)
            self.write(file, changed(full, {"/miners/0/table/path": "copy.csv"}))
            time_s = promised_share * self.simulator.replay(full, None).time_s
            findings.append({"topic": topic, "rank": "answer", "clause": f"{time_s:.2f} s ± 10 ms a round"})
        self.write("study/findings.json", findings)
        return score_study(self.simulator, self.case, self.folder).failed

    def test_the_winners_of_the_brute_force_pass(self):
        self.assertEqual(self.failed_checks(self.best_settings, self.best), [])

    @slow
    def test_a_faster_miner_in_the_copy_of_the_table_fails(self):
        self.write("study/copy.csv", self.case.files["fleet.csv"].replace("0.5 Gflop/s", "1 Gflop/s", 1))
        self.assertIn("machines", self.failed_checks(self.best_settings, self.best))

    def test_a_promise_of_half_the_time_fails(self):
        self.assertEqual(self.failed_checks(self.best_settings, self.best, promised_share=0.5), ["promise"])

    def test_a_slow_size_fails(self):
        self.assertEqual(self.failed_checks(resized(self.best_settings, 9), self.best), ["regret"])

    def test_a_quorum_that_drops_work_fails(self):
        self.assertIn("loss", self.failed_checks(changed(self.best_settings, {"/protocol/quorum": 0.8}), self.best))

    def test_a_missing_line_on_hardware_fails(self):
        self.assertEqual(self.failed_checks(self.best_settings), ["hardware"])


class KindsOfChanges(YardstickCase):
    def test_only_settings_count_as_settings(self):
        graph, ring, tcp, loss, majority = (draw_further(1, number).config for number in range(5))
        for config, pointer, value, kind in [
            (graph, "/network/links/2/bandwidth", "400 Mbit/s", "hardware"),
            (graph, "/network/hub/node", "valley", "machines"),
            (ring, "/exchange", "all_reduce", "settings"),
            (ring, "/task/shards", 200, "settings"),
            (ring, "/exchange/compression", [{"type": "quantize", "bits": 8}], "job"),
            (tcp, "/network/tcp/slow_start", False, "settings"),
            (tcp, "/network/tcp", False, "machines"),
            (loss, "/faults/loss/retransmit", {}, "settings"),
            (loss, "/faults/loss/rate", 0, "machines"),
            (majority, "/protocol/pieces", True, "settings"),
            (majority, "/protocol/verification", None, "job"),
        ]:
            with self.subTest(pointer):
                self.assertEqual(asks_for(self.simulator, config, changed(config, {pointer: value})), kind)


if __name__ == "__main__":
    unittest.main()
