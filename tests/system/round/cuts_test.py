# SPDX-License-Identifier: Apache-2.0
"""Partitions, absent nodes and quorums of stake, in networks whose right figures follow from arithmetic."""

from pathlib import Path
import sys
import unittest
from typing import Any

from whole_run import WholeRun

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

PROGRAM = sys.argv.pop(1)
Config = dict[str, Any]
MB = 10**6
SHARDS = {"type": "synthetic", "shards": 4, "shard_time": 1, "shard_size": 0, "result_size": 0}
# Without TCP, a cut breaks a transfer.
FLUIDS = {"link": {"bandwidth": "32 Gbit/s", "latency": "10 ms"}, "tcp": False}
# The far miners get their shards at 0.01 s, and upload from 1.01 s to 5.02 s.
BASE = {
    "seed": 1,
    "rounds": 1,
    "task": SHARDS | {"result_size": 4 * MB},
    "network": FLUIDS | {"hub": {"bandwidth": "1 Tbit/s"}},
    "miners": [{"name": "near", "count": 2}, {"name": "far", "count": 2, "bandwidth": "8 Mbit/s"}],
    "protocol": {"deadline": 20},
    "report": {"attack_baselines": False, "fault_baselines": False},
}
STEPS = {"type": "timing", "parameters": MB, "step_time": 1}
WALL = {"runtime": {"clock": "wall", "delay_scale": 0.5}}
AUDITS = {"deadline": 20, "verification": {"type": "audit", "probability": 1}}
TREE = {"type": "tree", "aggregators": 1, "wait": 10, "bandwidth": "1 Tbit/s", "latency": "1 ms"}


def run(**fields: object) -> WholeRun:
    return WholeRun(PROGRAM, BASE | fields, ["--history"])


def partition(start_s: float, end_s: float, group: str = "far") -> Config:
    return {"partitions": [{"groups": [group], "from": start_s, "until": end_s}]}


def outcomes(result: WholeRun) -> list[str]:
    """Returns the outcome of each miner's first assignment."""
    first = {int(row["miner"]): row["outcome"] for row in reversed(result.tables["history"])}
    return [first[miner] for miner in sorted(first)]


def end_s(result: WholeRun) -> float:
    return result.summary["virtual_time_s"]


FAR_IS_LOST = ["counted", "counted", "lost", "lost"]


class Partitions(unittest.TestCase):
    @slow
    def test_transfers_break_in_every_mode_and_exchange(self) -> None:
        modes = (
            {},
            WALL | {"protocol": {"deadline": 6}},
            {"exchange": TREE},
            {"exchange": TREE, "protocol": AUDITS},
            {"protocol": {"deadline": 20, "dispatch": {"steal": False}}},
            {"protocol": {"deadline": 20, "message_time": "1 ms"}},
            {"protocol": {"deadline": 8, "mode": "asynchronous"}, "rounds": 30},
        )
        downloads = {"task": SHARDS | {"shard_size": 4 * MB}}
        for fields in modes:
            for way in ({}, downloads):
                with self.subTest(fields | way):
                    self.assertEqual(outcomes(run(faults=partition(2.5, 3), **fields, **way)), FAR_IS_LOST)

    def test_a_cut_between_two_transfers_loses_nothing(self) -> None:
        self.assertEqual(run(faults=partition(0.1, 0.9)).tables["history"], run().tables["history"])

    def test_every_kind_of_cut_breaks_a_transfer_at_its_beginning(self) -> None:
        period = {"from": 2.01, "until": 2.5}
        regions = [{"name": "here", "groups": ["near"]}, {"name": "there", "groups": ["far"]}]
        network = FLUIDS | {"type": "regions", "latency": 0, "regions": regions}
        for faults in (
            {"partitions": [period | {"groups": ["far"]}]},
            {"partitions": [period | {"regions": ["there"]}]},
            {"hub_outage": [period]},
            {"loss": {"windows": [period | {"groups": ["far"]}]}},
        ):
            with self.subTest(faults):
                result = run(faults=faults, network=network)
                self.assertEqual(outcomes(result), FAR_IS_LOST)
                self.assertAlmostEqual(result.column("rounds", "bytes")[0], (2 * 4 + 2 * 1) * MB, delta=0.01 * MB)
                again = faults | {"loss": faults.get("loss", {}) | {"retransmit": {"timeout": 1}}}
                self.assertAlmostEqual(end_s(run(faults=again, network=network)), 2.01 + 1 + 4.01, places=3)

    def test_a_region_loses_the_upload_of_its_aggregator(self) -> None:
        regions = [{"name": "here", "count": 2}, {"name": "there", "count": 2, "uplink": "8 Mbit/s"}]
        network = FLUIDS | {"type": "regions", "latency": 0, "regions": regions}
        faults = {"partitions": [{"regions": ["there"], "from": 2, "until": 3}]}
        result = run(miners=[{"count": 4}], network=network, exchange="tree", faults=faults)
        self.assertEqual(outcomes(result), FAR_IS_LOST)

    # The first pieces of the far miners travel from 1 s to at least 2 s.
    def test_a_ring_breaks_when_the_cut_begins(self) -> None:
        for exchange in ("all_reduce", {"type": "gossip", "size": 4}, {"type": "all_gather", "ring": True}):
            with self.subTest(exchange):
                result = run(task=STEPS, exchange=exchange, faults=partition(1.3, 1.6))
                self.assertEqual(outcomes(result), FAR_IS_LOST)
                self.assertAlmostEqual(end_s(result), 1.3 + 20, delta=0.1)

    def test_waits_name_the_cut_and_no_single_miner(self) -> None:
        for fields in ({}, {"exchange": TREE}, {"task": STEPS, "exchange": "all_reduce"}):
            for start_s in (0, 1.3):
                with self.subTest(fields, start_s=start_s):
                    result = run(faults=partition(start_s, 3), **fields)
                    cause = result.summary["waits"]["causes"][0]
                    self.assertEqual((cause["name"], cause["cut_off"], cause.get("miner")), ("partition", "far", None))
                    self.assertIn("the partition of", result.findings)
        self.assertEqual(run(faults={"hub_outage": [{"from": 2}]}).summary["waits"]["causes"][0]["name"], "hub_outage")
        cause = run(faults={"churn": [{"groups": ["far"]}]}).summary["waits"]["causes"][0]
        self.assertEqual((cause["name"], cause.get("miner")), ("crash", None))

    def test_one_that_cuts_nothing_gets_a_warning(self) -> None:
        everybody = {"partitions": [{"groups": ["near", "far"]}]}
        self.assertIn("stops no message", run(task=STEPS, exchange="all_reduce", faults=everybody).findings)
        self.assertNotIn("stops no message", run(faults=everybody).findings)


class Places(unittest.TestCase):
    PLACES = [{"name": "here", "groups": ["near"]}, {"name": "there", "groups": ["far"]}]
    REGIONS = FLUIDS | {"type": "regions", "latency": 0, "regions": PLACES}
    RINGS = ("all_reduce", {"type": "gossip", "size": 4}, {"type": "all_gather", "ring": True})

    def cut(self, *places: str, start_s: float = 1.3, **fields: object) -> WholeRun:
        return run(**{"network": self.REGIONS, "faults": {"partitions": [{"regions": places, "from": start_s}]}} | fields)

    def test_either_side_may_be_named(self) -> None:
        link = {"name": "cable", "from": "here", "to": "there", "bandwidth": "1 Tbit/s", "latency": 0}
        graph = FLUIDS | {"type": "graph", "nodes": self.PLACES, "links": [link]}
        for fields in (
            {},
            {"network": graph},
            {"exchange": "tree"},
            {"protocol": {"deadline": 20, "dispatch": {"steal": False}}},
            {"protocol": {"deadline": 8, "mode": "asynchronous"}, "rounds": 30},
            *({"task": STEPS, "exchange": ring} for ring in self.RINGS),
        ):
            for start_s in (0, 1.3):
                with self.subTest(fields, start_s=start_s):
                    here, there = (self.cut(place, start_s=start_s, **fields) for place in ("here", "there"))
                    self.assertEqual(outcomes(here), FAR_IS_LOST)
                    self.assertEqual(here.tables["history"], there.tables["history"])

    def test_the_side_of_the_hub_goes_on(self) -> None:
        moved = self.cut("there", start_s=0, network=self.REGIONS | {"hub": {"region": "there"}})
        self.assertEqual(outcomes(moved), FAR_IS_LOST[::-1])
        self.assertEqual(outcomes(self.cut("here", **WALL, protocol={"deadline": 2})), FAR_IS_LOST)

    def test_only_a_partition_with_an_empty_side_gets_a_warning(self) -> None:
        everybody = self.cut("here", "there")
        self.assertEqual(outcomes(everybody), ["counted"] * 4)
        self.assertIn("all nodes and the hub are inside", everybody.findings)
        network = self.REGIONS | {"regions": [{"name": "office", "count": 0}, *self.PLACES]}
        only_hub = self.cut("office", start_s=0, network=network)
        self.assertEqual(outcomes(only_hub), ["lost"] * 4)
        self.assertNotIn("stops no message", only_hub.findings)

    def test_with_leaders_the_side_with_most_stake_goes_on(self) -> None:
        regions = [{"name": "here", "groups": ["near", "few"]}, {"name": "there", "groups": ["far", "many"]}]
        fields = Validators.VOTES | {
            "rounds": 4,
            "miners": BASE["miners"],
            "network": self.REGIONS | {"regions": regions},
        }
        validators = [{"name": "few"}, {"name": "many", "count": 3}]
        for place in ("here", "there"):
            result = self.cut(place, start_s=0, validators=validators, **fields)
            counted = {row["miner"] for row in result.tables["history"] if row["outcome"] == "counted"}
            self.assertEqual({int(miner) for miner in counted}, {2, 3})

    def test_a_region_loses_what_its_ring_or_its_leader_has_lost(self) -> None:
        for ring in self.RINGS:
            summary = self.cut("there", task=STEPS, exchange=ring).summary
            self.assertEqual([region["lost_share"] for region in summary["regions"]], [0, 1])
        # The leader crashes while it waits for the far miners, so the updates of the near ones are lost as well.
        regions = [{"name": "here", "groups": ["near", "x"]}, self.PLACES[1]]
        summary = run(
            network=self.REGIONS | {"regions": regions},
            validators=[{"name": "x", "count": 4}],
            consensus=Validators.VOTES["consensus"],
            faults={"churn": [{"groups": ["x"], "from": 2}]},
        ).summary
        self.assertEqual([summary["lost_share"], *(region["lost_share"] for region in summary["regions"])], [1, 1, 1])


class Probes(unittest.TestCase):
    def test_they_are_advised_only_if_a_miner_can_answer(self) -> None:
        fields = {"task": SHARDS | {"shards": 40}, "protocol": {"deadline": 2, "dispatch": {"probe": False}}}
        for name, fault in (("churn", {}), ("partitions", {"groups": ["near", "far"]})):
            gone = run(faults={name: [fault | {"from": 1.5}]}, **fields).findings
            self.assertIn("all miners were down or cut off for good", gone)
            self.assertNotIn("dispatch/probe", gone)
        self.assertIn("dispatch/probe", run(faults={"hub_outage": [{"from": 1.5, "until": 9}]}, **fields).findings)


class Validators(unittest.TestCase):
    VOTES = {"task": SHARDS, "miners": [{"count": 4}], "consensus": {"type": "quorum", "leader": {"timeout": 2}}}

    # The aggregate needs 4 s to reach each validator.
    def test_the_leader_gives_up_a_transfer_that_was_cut(self) -> None:
        slow = {"bandwidth": "8 Mbit/s"}
        fields = self.VOTES | {"task": BASE["task"], "validators": [{"count": 3, **slow}, {"name": "x", **slow}]}
        fields["consensus"] = {"type": "quorum", "leader": {"timeout": 2, "link": "hub"}}
        plain = run(**fields)
        for start_s, extra_s in ((2, 0), (4.5, 1.5), (100, 0)):
            with self.subTest(start_s=start_s):
                result = run(faults=partition(start_s, start_s + 0.1, "x"), **fields)
                self.assertEqual(result.summary["quorum"]["committed"], 1)
                self.assertGreaterEqual(end_s(result) + 0.01, end_s(plain) + extra_s - 0.1)
                self.assertLessEqual(end_s(result), end_s(plain) + (20 if extra_s else 0.01))

    def test_a_leader_sends_again_what_its_own_partition_has_broken(self) -> None:
        fields = self.VOTES | {"task": BASE["task"], "validators": [{"name": "x"}, {"count": 3, "bandwidth": 8e6}]}
        self.assertGreater(end_s(run(faults=partition(2, 2.5, "x"), **fields)), end_s(run(**fields)) + 4)

    # A cut at 2 s breaks all three transfers of 40 s, so the leader sends again. By then "a" has crashed, and a further
    # cut breaks the transfer to "b". The leader and "c" still hold three quarters of the stake.
    def test_an_earlier_cut_of_a_crashed_validator_does_not_end_a_later_transfer(self) -> None:
        stakes = {"leader": 40, "a": 10, "b": 15, "c": 35}
        cuts = [{"groups": ["a", "b", "c"], "from": 2, "until": 3}, {"groups": ["b"], "from": 110, "until": 111}]
        result = run(
            task=SHARDS | {"shards": 1, "shard_time": 0.001, "result_size": 40 * MB},
            miners=[{"count": 1}],
            validators=[{"name": name, "stake": stake, "bandwidth": "8 Mbit/s"} for name, stake in stakes.items()],
            consensus={"type": "quorum", "timeout": 100, "attempts": 2, "leader": {"timeout": 5, "check": 0}},
            faults={"churn": [{"groups": ["a"], "from": 50, "until": 10000}], "partitions": cuts},
        )
        self.assertEqual(result.summary["quorum"]["committed"], 1)
        self.assertEqual(result.summary["quorum"]["attempts"], 1)

    def test_those_that_have_not_joined_have_no_turn_and_no_vote(self) -> None:
        old, new = {"count": 2, "stake": 2}, {"name": "new", "count": 2, "stake": 2}
        late = {"churn": [{"groups": ["new"], "effect": "leave", "until": 3.9}]}
        for consensus in (self.VOTES["consensus"], "quorum"):
            fields = self.VOTES | {"rounds": 12, "consensus": consensus}
            result, without = run(validators=[old, new], faults=late, **fields), run(validators=[old], **fields)
            self.assertEqual(result.summary["quorum"]["committed"], 12)
            self.assertEqual(result.column("rounds", "duration_s")[:3], without.column("rounds", "duration_s")[:3])
            if consensus != "quorum":
                leaders = result.column("rounds", "leader")
                self.assertEqual((set(leaders[:4]), set(leaders[4:])), ({0, 1}, {0, 1, 2, 3}))

    def test_yuma_warns_that_they_keep_their_stake(self) -> None:
        yuma = {"consensus": {"type": "yuma", "rating_deadline": 5}, "validators": [{"count": 2}, {"name": "new"}]}
        faults = {"churn": [{"groups": ["new"], "effect": "leave"}]}
        self.assertIn("its stake still counts", run(faults=faults, incentives={"reward": "consensus"}, **yuma).findings)


class FixedJobs(unittest.TestCase):
    BATCH = {"type": "timing", "parameters": 1, "step_time": 8, "scaling": "strong"}

    def test_all_work_is_done_or_lost(self) -> None:
        for exchange in ("hub", "all_reduce", TREE):
            for absence, computing_s, lost_share in (
                ({"effect": "leave"}, 2 * 8, 0),
                ({"effect": "leave", "from": 1}, 4 + 2 * 1 + 8, 2 / 6),
                ({"effect": "crash"}, 2 * 4, 0.5),
            ):
                with self.subTest(absence, exchange=exchange):
                    faults = {"churn": [{"groups": ["far"], **absence}]}
                    result = run(task=self.BATCH, rounds=2, exchange=exchange, faults=faults)
                    self.assertAlmostEqual(sum(result.column("miners", "compute_s")), computing_s, delta=0.05)
                    self.assertAlmostEqual(result.summary["lost_share"], lost_share)

    def test_a_miner_below_the_minimum_stake_leaves_no_gap(self) -> None:
        miners = [{"count": 2, "stake": 5}, {"count": 2, "stake": 1}]
        result = run(task=self.BATCH, miners=miners, identity={"minimum_stake": 2})
        self.assertEqual(result.column("miners", "compute_s"), [4, 4, 0, 0])


class QuorumsOfStake(unittest.TestCase):
    QUORUM = {"quorum": 0.67, "quorum_of": "stake"}
    # They are done after 1 s, 2 s, 4 s and 8 s.
    MINERS = [{"stake": stake, "speed": 1e9 / 2**index} for index, stake in enumerate((10, 60, 20, 10))]

    def test_the_round_ends_when_responders_hold_the_share(self) -> None:
        base = {"task": STEPS | {"parameters": 1}, "miners": self.MINERS}
        shares = ((0.67, 2), (0.1, 1), (0.7, 2), (0.71, 3), (1, 4))
        for fields in ({}, WALL, {"exchange": "all_reduce"}, {"exchange": "all_gather"}):
            for share, count in shares[: 1 if fields is WALL else None]:
                with self.subTest(fields, share=share):
                    result = run(protocol=self.QUORUM | {"quorum": share}, **base, **fields)
                    self.assertEqual(outcomes(result), ["counted"] * count + ["not_needed"] * (4 - count))

    def test_the_stake_of_a_miner_without_work_does_not_count(self) -> None:
        miners = [*self.MINERS, {"name": "gone", "stake": 900}]
        faults = {"churn": [{"groups": ["gone"], "effect": "leave"}]}
        result = run(task=STEPS, miners=miners, protocol=self.QUORUM, faults=faults)
        self.assertEqual(outcomes(result).count("counted"), 2)

    def test_equal_stakes_give_the_rounds_of_a_count(self) -> None:
        for rules in ({}, {"notice_leave": True}, {"message_time": "1 ms"}, {"dispatch": {}}):
            fields = {"task": SHARDS | {"shards": 30}, "miners": [{"count": 30}], "rounds": 3}
            by_count = run(protocol=rules | {"quorum": 0.1}, **fields)
            by_stake = run(protocol=rules | self.QUORUM | {"quorum": 0.1}, **fields)
            self.assertEqual(by_stake.tables["history"], by_count.tables["history"])

    def test_shards_are_reassigned_only_without_the_quorum(self) -> None:
        rules = self.QUORUM | {"deadline": 20, "reassign": 1}
        miners = [{"name": "large", "stake": 7}, {"name": "small", "count": 3}]
        for group, lost_share in (("large", 0), ("small", 0.3)):
            faults = {"churn": [{"groups": [group]}]}
            result = run(task=SHARDS | {"shards": 10}, miners=miners, protocol=rules, faults=faults)
            self.assertAlmostEqual(result.summary["lost_share"], lost_share)

    def test_it_is_refused_or_gets_a_warning_where_it_cannot_hold(self) -> None:
        for fields, words in (
            ({"protocol": self.QUORUM, "exchange": "tree"}, "each aggregator counts its own miners"),
            ({"protocol": self.QUORUM | {"quorum": 3}}, "expected a share"),
        ):
            with self.assertRaisesRegex(RuntimeError, f"status 2.*{words}"):
                run(**fields)
        chunks = {"protocol": self.QUORUM | {"dispatch": {}}, "allocation": {"weighting": "equal"}}
        for fields in ({"protocol": {"quorum_of": "stake"}}, chunks):
            self.assertIn("quorum_of has no effect", run(**fields).findings)


class Jitter(unittest.TestCase):
    def test_only_a_constant_gets_a_warning(self) -> None:
        for jitter, warns in (("10 ms", True), (0, False), ({"type": "exponential", "mean": "10 ms"}, False)):
            self.assertEqual("nothing varies" in run(network={"link": {"jitter": jitter}}).findings, warns)


if __name__ == "__main__":
    unittest.main()
