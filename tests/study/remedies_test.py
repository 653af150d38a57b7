# SPDX-License-Identifier: Apache-2.0
"""`scale` advises remedies that a designer can choose, and says what they reach and cost."""

from __future__ import annotations

import unittest

from study_case import StudyCase

TASK = {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
WHALE = [{"name": "whale", "stake": 20, "speed": 2e10}, {"count": 16, "stake": 5, "speed": 5e9}]
JOB = {"seed": 1, "rounds": 2, "task": TASK, "miners": WHALE}  # An ideal round takes 10 s.
QUEUE = "/protocol/dispatch/queue"


class Remedies(StudyCase):
    def advice(self, changes: dict, seeds: int = 1) -> list[dict]:
        self.write("network.json", JOB | changes)
        words = ("--nodes=17", f"--repetitions={seeds}", "--verbose", "--out=out", "--force")
        self.printed = self.call("scale", "network.json", *words)
        return self.read("out/advice.json")

    def test_lost_messages_are_sent_again(self) -> None:
        advice = self.advice({"rounds": 6, "faults": {"loss": {"rate": 0.02}}, "protocol": {"deadline": 30}}, seeds=3)
        self.assertIn("Bottleneck at 17 nodes: faults", self.printed)
        self.assertFalse(any("/faults/loss/rate" in option["set"] for option in advice))
        [again] = [option for option in advice if option["set"] == {"/faults/loss/retransmit": {}}]
        self.assertEqual(again["mean_lost_share_after"], 0)
        self.assertAlmostEqual(again["mean_round_s_after"], 10.5, delta=0.5)
        shown = self.table("sizes", rank="detail")[0]["round time"]
        self.assertAlmostEqual(float(shown.split()[0]), advice[0]["mean_round_s_after"], delta=0.06)

    def test_the_work_of_a_dead_miner_is_shared(self) -> None:
        advice = self.advice(
            {"faults": {"churn": [{"type": "window", "groups": ["whale"]}]}, "protocol": {"deadline": 13}}
        )
        self.assertFalse(any("/faults/churn" in option["set"] for option in advice))
        self.assertLess(advice[0]["lost_share"], 0.05, "a quorum is faster, but leaves a fifth of the work lost")
        guided = next(option for option in advice if option["set"].get(QUEUE) == "guided" and option["lost_share"] == 0)
        self.assertLess(guided["round_s_after"], 1.25 * 1000 / 80)
        self.assertFalse(any("/protocol/pieces" in option["set"] for option in advice))
        self.assertIn(0, [option["lost_share"] for option in advice if QUEUE not in option["set"]])

    def test_checks_of_a_large_miner_are_cut_into_pieces(self) -> None:
        advice = self.advice({"protocol": {"verification": "majority"}})
        wanted = {"/protocol/pieces": True}
        [pieces] = [option for option in advice if option["set"] == wanted]
        self.assertGreater(pieces["round_s_before"], 10 + 40)
        self.assertLess(pieces["round_s_after"], 31)

    def test_a_guided_queue_gets_another_factor_or_fixed_chunks(self) -> None:
        miners = [{"count": 16}, {"speed": "200 Mflop/s"}]
        advice = self.advice({"miners": miners, "protocol": {"dispatch": {"queue": "guided", "factor": 1}}})
        self.assertTrue(any(list(option["set"]) == ["/protocol/dispatch/factor"] for option in advice), advice)
        self.assertTrue(any(option["set"].get(QUEUE) == "by_stake" for option in advice), advice)

    def test_machines_without_a_price_are_not_free(self) -> None:
        narrow = {"task": TASK | {"result_size": "50 MB"}, "network": {"hub": {"bandwidth": "100 Mbit/s"}}}
        for priced, unpriced, field in (
            ("server", "aggregator", "/exchange/bandwidth"),
            ("aggregator", "server", "/network/hub/servers"),
        ):
            for option in self.advice(narrow | {"prices": {f"{priced}_hour": 6}}):
                self.assertEqual("lacks_price" in option, field in option["set"], option)
            self.assertIn(f"set `/prices/{unpriced}_hour`", self.printed)


if __name__ == "__main__":
    unittest.main()
