# SPDX-License-Identifier: Apache-2.0
"""Who checks work, and who votes. Usage: checks_and_votes_test.py PROGRAM"""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
TASK = {"type": "synthetic", "shards": 6, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
BASE = {"seed": 1, "rounds": 10, "task": TASK, "miners": [{"count": 6}]}


def audited(audit, **protocol):
    miners = [{"count": 4}, {"count": 2, "behavior": "free_rider"}]
    protocol["verification"] = {"type": "audit", "probability": 1, **audit}
    return WholeRun(PROGRAM, BASE | {"miners": miners, "protocol": protocol})


def votes(last, **more):
    return WholeRun(PROGRAM, BASE | {"validators": [{"count": 6}, *last], "consensus": "quorum", **more})


class Checks(unittest.TestCase):
    def test_each_miner_checks_one_other(self):
        run = WholeRun(PROGRAM, BASE | {"rounds": 200, "protocol": {"verification": "majority"}})
        self.assertEqual(run.column("miners", "shards"), [400] * 6)

    def test_a_retry_completes_the_round(self):
        run = audited({"retries": 1}, coordinator_speed="6 Gflop/s")
        self.assertEqual(run.summary["lost_share"], 0)
        self.assertEqual(run.summary["outcomes"]["rejected"], 20)
        self.assertEqual(run.column("miners", "reward")[4:], [0, 0])
        self.assertAlmostEqual(run.summary["round_s"], 1.04 + 1 + 1.04)

    def test_a_miner_that_fails_a_retry_gets_none_of_the_next_wave(self):
        def run(retries):
            miners = [{"stake": 1}, {"stake": 1, "behavior": "free_rider"}, {"stake": 40, "behavior": "free_rider"}]
            audits = {"type": "audit", "probability": 0.3, "retries": retries}
            protocol = {"dispatch": {"steal": False}, "verification": audits}
            changes = {"rounds": 1, "task": TASK | {"shards": 42}, "miners": miners, "protocol": protocol}
            return WholeRun(PROGRAM, BASE | changes)

        once, twice = run(1), run(2)
        failed = once.column("miners", "shards")[1] - 1  # Its own shard is not audited.
        self.assertGreater(failed, 0)
        self.assertAlmostEqual(once.summary["lost_share"], failed / 42)
        self.assertEqual((twice.column("miners", "shards")[1], twice.summary["lost_share"]), (1 + failed, 0))

    def test_probes_are_not_advised_for_rejected_shards(self):
        miners = [{"count": 5}, {"count": 1, "behavior": "free_rider"}]
        protocol = {"deadline": 2, "reassign": 8, "verification": {"type": "audit", "probability": 1}}
        protocol["dispatch"] = {"probe": False}
        changes = {"miners": miners, "faults": {"loss": {"rate": 0.03}}, "protocol": protocol}
        summary = WholeRun(PROGRAM, BASE | changes).summary
        self.assertGreater(summary["outcomes"]["lost"], 0)
        self.assertEqual(summary["faults"]["lost_shards"], summary["outcomes"]["rejected"])
        self.assertNotIn("/protocol/dispatch/probe", str(summary))

    def test_reassign_alone_warns(self):
        summary = audited({}, reassign=1, deadline=5).summary
        self.assertAlmostEqual(summary["lost_share"], 1 / 3)
        self.assertIn("/protocol/verification/retries", str(summary["warnings"]))

    def test_chunks_that_are_lost_for_lack_of_probes_warn(self):
        for probe in (False, True):
            protocol = {"deadline": 2, "reassign": 8, "dispatch": {"probe": probe}}
            lossy = {"task": TASK | {"shards": 60}, "faults": {"loss": {"rate": 0.1}}, "protocol": protocol}
            summary = WholeRun(PROGRAM, BASE | lossy).summary
            self.assertEqual(summary["lost_share"] == 0, probe)
            self.assertNotEqual("/protocol/dispatch/probe" in str(summary), probe)


class Votes(unittest.TestCase):
    def test_a_validator_in_jail_does_not_vote(self):
        slashing = {"equivocation": 0.05, "jail_rounds": 100}
        run = votes([{"behavior": "equivocating"}], incentives={"slashing": slashing})
        self.assertEqual(run.summary["ledger"]["slashed"], 50 * 10**9)

    def test_validators_without_stake_send_nothing(self):
        self.assertEqual(
            votes([{"count": 9, "stake": 0}]).column("rounds", "bytes"), votes([]).column("rounds", "bytes")
        )

    def test_a_vote_after_the_timeout_is_missed(self):
        def slashed(behavior):
            run = votes([{"behavior": behavior}], incentives={"slashing": {"missed_votes": 0.01}})
            return run.summary["ledger"]["slashed"]

        self.assertEqual(slashed({"type": "late", "delay": "1 h"}), slashed("silent"))


if __name__ == "__main__":
    unittest.main()
