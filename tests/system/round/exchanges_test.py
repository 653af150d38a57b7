# SPDX-License-Identifier: Apache-2.0
"""Trees, rings and gossip together with other features. The right figures follow from arithmetic, or from a hub."""

import sys
import unittest
from typing import Any

from stored_run import Table, run_tables

PROGRAM = sys.argv.pop(1)
Config = dict[str, Any]
Tables = dict[str, Table]
MB = 10**6
LINK = {"bandwidth": "8 Mbit/s", "latency": "10 ms"}  # A megabyte takes 1 s.
FLUIDS = {"link": LINK, "tcp": False}
BASE = {
    "seed": 1,
    "rounds": 1,
    "network": FLUIDS,
    "miners": [{"name": "a", "count": 3}, {"name": "b", "count": 1}],
    "report": {"attack_baselines": False},
}
SHARDS = {"type": "synthetic", "shards": 4, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
FAST_TREE = {"type": "tree", "bandwidth": "10 Gbit/s", "latency": "1 ms"}
TWO = FAST_TREE | {"aggregators": 2}
# A round takes 1.024 s: a shard 1 s, a miner's hop 11 ms, and the coordinator's hop 1 ms.
TREE = BASE | {"task": SHARDS, "exchange": TWO, "protocol": {"deadline": 9}}
# Miners compute for 1 s, an update has 12 MB, and a hop has a latency of 20 ms.
RING = TREE | {"task": {"type": "timing", "parameters": 3 * MB, "step_time": "1 s"}, "exchange": "all_reduce"}
OF_FOUR_S, OF_THREE_S = 6 * 3.02, 4 * 4.02
DATA = {"type": "make_classification", "n_samples": 150, "n_features": 4, "n_informative": 2, "random_state": 1}
TRAINING = {"type": "learning", "data": DATA, "placement": "iid", "training": "federated_averaging"}
LEARNING = BASE | {"rounds": 4, "task": TRAINING, "miners": [{"count": 8}, {"count": 2, "behavior": "sign_flip"}]}
ONE_SLOW = [{"count": 3}, {"count": 1, "speed": "0.25 Gflop/s"}]
AUDITS = {"deadline": 9, "verification": {"type": "audit", "probability": 1}, "coordinator_speed": 1e30}
VOTES = {"validators": [{"count": 4}], "consensus": "quorum"}
YUMA = {"validators": [{"count": 2}], "consensus": "yuma", "incentives": {"reward": "consensus"}}
CRASH = {"churn": [{"groups": ["b"], "from": 0.5}]}


def run(base: Config, **fields: object) -> Tables:
    return run_tables(PROGRAM, base | fields)


def last(tables: Tables, name: str) -> float:
    return float(tables["rounds"][-1][name])


def outcomes(tables: Tables) -> list[str]:
    return [row["outcome"] for row in sorted(tables["history"], key=lambda row: int(row["miner"]))]


def rewards(tables: Tables) -> list[str]:
    return [row["reward"] for row in tables["miners"]]


def regions(counts: tuple[int, ...], uplink: str) -> Config:
    entries = [{"name": f"r{index}", "count": count, "uplink": uplink} for index, count in enumerate(counts)]
    return FLUIDS | {"type": "regions", "latency": 0, "regions": entries}


def vote_s(config: Config) -> float:
    """What a vote adds to a round with a hub."""
    return last(run(config | VOTES, exchange="hub"), "duration_s") - last(run(config, exchange="hub"), "duration_s")


class Case(unittest.TestCase):
    def expect(self, tables: Tables, end_s: float, *missing: str) -> None:
        """The last rows of the history have the outcomes `missing`, and all others count."""
        self.assertAlmostEqual(last(tables, "virtual_time_s"), end_s, places=6)
        found = outcomes(tables)
        self.assertEqual(found, ["counted"] * (len(found) - len(missing)) + list(missing))

    def expect_like_hub(self, config: Config, exchange: object) -> None:
        other, hub = run(config, exchange=exchange), run(config)
        self.assertGreater(last(hub, "parameter_norm"), 0)
        self.assertAlmostEqual(last(other, "train_loss"), last(hub, "train_loss"), places=9)
        self.assertEqual(rewards(other), rewards(hub))


class FaultsInTrees(Case):
    def test_each_hop_has_jitter(self) -> None:
        self.expect(run(TREE, network=FLUIDS | {"link": LINK | {"jitter": 0.1}}), 1.424)

    def test_a_duplicate_uses_the_link_twice(self) -> None:
        tables = run(TREE, task=SHARDS | {"result_size": MB}, faults={"duplicates": {"rate": 1}})
        self.expect(tables, 1.024 + 2 + 0.0032)
        self.assertEqual(last(tables, "duplicates"), 12)

    def test_each_hop_is_reordered(self) -> None:
        faults = {"reordering": {"rate": 1, "delay": 0.1}}
        tables = run(TREE, rounds=200, miners=[{"count": 1, "cores": 4}], faults=faults)
        self.assertAlmostEqual(last(tables, "virtual_time_s") / 200, 1.424, delta=0.05)

    def test_a_partition_cuts_off_a_miner_or_a_region(self) -> None:
        self.expect(run(TREE, exchange=TWO | {"wait": 2}, faults={"partitions": [{"groups": ["b"]}]}), 2.002, "lost")
        faults = {"partitions": [{"regions": ["r1"], "from": 0.5}]}
        tables = run(TREE, exchange=FAST_TREE, network=regions((2, 2), "1 Gbit/s"), faults=faults)
        self.expect(tables, 9, "lost", "lost")
        self.assertEqual(last(tables, "lost_messages"), 1)

    def test_an_outage_of_the_hub_concerns_only_its_own_hops(self) -> None:
        self.expect(run(TREE, faults={"hub_outage": [{"from": 0.005, "until": 1.02}]}), 1.024)
        during_transfer = {"hub_outage": [{"from": 1.0235, "until": 1.5}]}
        self.expect(run(TREE, faults=during_transfer), 9, *["lost"] * 4)
        self.expect(run(TREE, faults=during_transfer | {"loss": {"retransmit": {}}}), 2.0245)

    def test_an_aggregator_sends_after_its_pause(self) -> None:
        for protocol in ({}, AUDITS):
            for start_s, end_s in ((0, 4.023), (0.5, 3.001)):
                pause = {"aggregators": [0], "from": start_s, "until": 3, "effect": "pause"}
                self.expect(run(TREE, protocol=protocol, faults={"churn": [pause]}), end_s)


class RelayingTrees(Case):
    def test_audited_updates_share_the_links_at_their_full_size(self) -> None:
        config = TREE | {"task": SHARDS | {"result_size": MB}, "protocol": AUDITS}
        tables = run(config, exchange=TWO | {"bandwidth": "16 Mbit/s"})
        self.expect(tables, 1.024 + 1 + 1)
        self.assertEqual((last(tables, "bytes"), last(tables, "messages")), (8 * MB, 14))
        for uplink, relay_s in (("4 Mbit/s", 4), ("1 Gbit/s", 1)):
            exchange = FAST_TREE | {"bandwidth": "16 Mbit/s"}
            self.expect(run(config, exchange=exchange, network=regions((2, 2), uplink)), 2.024 + relay_s)

    def test_a_crash_costs_only_its_own_update(self) -> None:
        self.expect(run(TREE, protocol=AUDITS, faults=CRASH), 9, "down")
        self.expect(run(TREE, protocol=AUDITS, faults=CRASH, exchange=TWO | {"wait": 2}), 2.002, "down")

    def test_copies_end_the_wait(self) -> None:
        self.expect(run(TREE, miners=ONE_SLOW, protocol={"replication": {"copies": 2}}), 2.024, *["not_needed"] * 2)

    def test_the_coordinator_counts_the_quorum(self) -> None:
        self.expect(run(TREE, miners=ONE_SLOW, protocol=AUDITS | {"quorum": 3}), 1.024, "not_needed")

    def test_pay_and_ratings_are_those_of_a_hub(self) -> None:
        best = {"aggregation": {"type": "mean", "pre": [{"type": "best_rated", "count": 3}]}}
        for fields in ({"incentives": {"reward": "work_times_quality"}}, YUMA, YUMA | best):
            self.expect_like_hub(LEARNING | fields, TWO)


class CombiningTrees(Case):
    def test_reassigned_work_passes_the_tree_again(self) -> None:
        tables = run(TREE, exchange=TWO | {"wait": 2}, protocol={"deadline": 9, "reassign": 1}, faults=CRASH)
        self.expect(tables, 2.002 + 1.024, "down")
        self.assertEqual(last(tables, "messages"), 11 + 4)

    def test_validators_talk_to_the_coordinator(self) -> None:
        self.expect(run(TREE | VOTES), 1.024 + vote_s(TREE))

    def test_masked_updates_are_added_up_and_keys_are_relayed(self) -> None:
        config = LEARNING | {"privacy": {"unit": "miner", "clip": 1, "secure_aggregation": {}}}
        self.expect_like_hub(config, TWO)
        self.assertEqual(last(run(config, exchange=TWO), "messages"), 4 * 12 + 3 * 20 + 12)

    def test_no_miner_is_blamed_for_keys_that_its_aggregator_loses(self) -> None:
        config = LEARNING | {"privacy": {"unit": "miner", "clip": 1, "secure_aggregation": {}}, "exchange": TWO}
        tables = run(config, protocol={"deadline": 9}, faults={"churn": [{"aggregators": [0]}]})
        self.assertEqual(set(outcomes(tables)), {"lost"})

    # With one aggregator, the coordinator's rule gets a single update, which these rules leave as it is.
    def test_each_parent_has_its_memory(self) -> None:
        for rule in ({"type": "centered_clipping", "radius": 0.01}, "sybil_similarity"):
            self.expect_like_hub(LEARNING | {"aggregation": rule}, "tree")

    def test_the_coordinator_gives_the_result_the_length_of_the_trusted_update(self) -> None:
        rule = {"type": "trust_bootstrapped", "root": [0.1, -0.2] * 5}
        self.assertAlmostEqual(last(run(LEARNING, rounds=1, exchange="tree", aggregation=rule), "parameter_norm"), 0.5)

    def test_a_hostile_weight_becomes_a_share(self) -> None:
        rule = {"type": "trimmed_mean", "weighting": "equal"}
        by_weight = run(LEARNING, exchange=TWO, aggregation=rule | {"byzantine_weight": 3})
        by_share = run(LEARNING, exchange=TWO, aggregation=rule | {"byzantine_share": 0.3})
        self.assertEqual(last(by_weight, "train_loss"), last(by_share, "train_loss"))


class Rings(Case):
    def test_each_piece_has_its_faults(self) -> None:
        self.expect(run(RING, network=FLUIDS | {"link": LINK | {"jitter": 0.1}}), 1 + OF_FOUR_S + 0.6)
        self.expect(run(RING, faults={"duplicates": {"rate": 1}}), 1 + 6 * 6.02)
        tables = run(RING, faults={"loss": {"windows": [{"until": 1.5}], "retransmit": {}}})
        self.expect(tables, 2 + OF_FOUR_S)
        self.assertEqual(last(tables, "retransmissions"), 4)

    def test_faults_that_never_happen_change_nothing(self) -> None:
        unequal = RING | {"miners": [{"count": 2, "speed": 3e8}, {"bandwidth": 3e6}, {"count": 2, "latency": 0.3}]}
        faults = {"loss": {"windows": [{"from": 999}]}, "hub_outage": [{}]}
        for exchange in ("all_reduce", "gossip", {"type": "all_gather", "ring": True}):
            plain = run(unequal, exchange=exchange)
            self.assertEqual(run(unequal, exchange=exchange, faults=faults)["history"], plain["history"])

    def test_a_partition_breaks_the_ring(self) -> None:
        tables = run(RING, faults={"partitions": [{"groups": ["b"], "from": 2}]})
        self.expect(tables, 2 + 9 + OF_THREE_S, "lost")

    def test_the_first_miners_form_the_ring(self) -> None:
        for protocol in ({"quorum": 3}, {"over_provisioning": 0.4}):
            self.expect(run(RING, miners=ONE_SLOW, protocol=protocol), 1 + OF_THREE_S, "not_needed")

    def test_validators_vote_and_rate(self) -> None:
        self.expect(run(RING | VOTES), 1 + OF_FOUR_S + vote_s(RING))
        self.expect_like_hub(LEARNING | YUMA, "all_reduce")

    # With three regions, either both pairs cross the border of the first one, or none does.
    def test_groups_share_the_borders(self) -> None:
        config = RING | {"exchange": "gossip", "network": regions((2, 1, 1), "8 Mbit/s")}
        self.assertEqual({last(run(config, seed=seed), "duration_s") for seed in range(8)}, {13.04, 25.04})


class RobustRings(Case):
    def test_a_rule_gets_slices_or_whole_updates(self) -> None:
        of_four = {"type": "gossip", "size": 4}
        for exchange, rule, time_s, megabytes in (
            ("all_reduce", "coordinate_median", OF_FOUR_S, 72),
            ("all_reduce", "geometric_median", 3 * 12.02, 144),
            (of_four, "coordinate_median", 3 * 12.02, 144),
        ):
            tables = run(RING, exchange=exchange, aggregation=rule)
            self.expect(tables, 1 + time_s)
            self.assertEqual(last(tables, "bytes"), megabytes * MB)

    def test_slices_cross_borders_more_often_than_sums(self) -> None:
        self.expect(run(RING, network=regions((2, 2), "8 Mbit/s"), aggregation="coordinate_median"), 1 + OF_FOUR_S + 3)

    def test_one_ring_of_all_learns_like_a_hub(self) -> None:
        for rule in (
            {"type": "coordinate_median"},
            {"type": "centered_clipping", "radius": 0.01, "pre": ["bucketing"]},
        ):
            for exchange in ("all_reduce", {"type": "gossip", "size": 10}):
                self.expect_like_hub(LEARNING | {"aggregation": rule | {"weighting": "equal"}}, exchange)

    def test_the_median_of_a_pair_is_its_mean(self) -> None:
        pairs = LEARNING | {"exchange": "gossip"}
        median = run(pairs, aggregation="coordinate_median")
        self.assertAlmostEqual(last(median, "train_loss"), last(run(pairs), "train_loss"), places=9)


class CentralData(Case):
    def test_shards_travel_before_the_updates(self) -> None:
        config = TREE | {"rounds": 2, "task": SHARDS | {"shard_size": 2 * MB, "result_size": MB}}
        self.expect(run(config, exchange="all_gather"), 2 * (2.01 + 1 + 1.01 + 3.01))
        self.expect(run(config, exchange={"type": "all_gather", "ring": True}), 2 * (2.01 + 1 + 3 * 1.02))

    def test_a_miner_may_fail_in_reassigned_work(self) -> None:
        faults = {"churn": [*CRASH["churn"], {"groups": ["a"], "from": 9.5}]}
        tables = run(TREE, exchange="all_gather", protocol={"deadline": 9, "reassign": 1}, faults=faults)
        self.assertEqual(sorted(outcomes(tables)), ["counted"] * 3 + ["down"] * 2)
        self.assertAlmostEqual(last(tables, "duration_s"), 9 + 9 + 0.01)

    def test_audits_work_as_with_a_hub(self) -> None:
        config = LEARNING | {"task": TRAINING | {"placement": "coordinator"}, "protocol": AUDITS}
        self.expect_like_hub(config, "all_gather")
        # Each of ten miners gets nine updates of 80 bytes, and no model.
        self.assertEqual(last(run(config, exchange="all_gather"), "bytes") - last(run(config), "bytes"), 10 * 8 * 80)


class AllToAll(Case):
    def expect_s(self, exchange_s: float, **fields: object) -> Tables:
        tables = run(RING | {"exchange": {"type": "all_reduce", "all_to_all": True}}, **fields)
        self.assertAlmostEqual(last(tables, "duration_s"), 1 + exchange_s, 6)
        return tables

    def test_the_bytes_of_a_ring_take_two_phases(self) -> None:
        self.assertEqual(last(self.expect_s(2 * 9.02), "bytes"), last(run(RING), "bytes"))
        self.expect_s(0, miners=[{}])
        self.expect_s(3 + 2 * 9.02, miners=ONE_SLOW)
        self.expect_s(2 * 18.02, miners=[{"count": 3}, {"upload": "4 Mbit/s"}])

    def test_the_number_of_streams_follows_the_size(self) -> None:
        for count in (2, 4, 12):
            network = regions((1, count - 1), "1 Gbit/s") | {"bandwidth": "80 kbit/s"}
            self.expect_s(2 * (1200 / count + 0.02), miners=[{"count": count}], network=network)
            window = {"initial_window": 400, "max_window": 400, "slow_start": False}
            self.expect_s(2 * (1200 / count + 0.02), miners=[{"count": count}], network={"link": LINK, "tcp": window})

    def test_all_streams_share_an_uplink(self) -> None:
        self.expect_s(2 * (4 * 3 + 0.02), network=regions((2, 2), "8 Mbit/s"))

    def test_a_slow_pair_counts_even_if_they_are_no_neighbours(self) -> None:
        limits = [[None, None, "0.8 Mbit/s", None], *[[None] * 4] * 3]
        self.expect_s(2 * 30.02, network=regions((1, 1, 1, 1), "1 Gbit/s") | {"bandwidth": limits})

    def test_the_others_start_again_without_a_member(self) -> None:
        self.expect_s(3 + 2 * 8.02, faults={"churn": [{"groups": ["b"], "from": 4, "effect": "leave"}]})
        self.expect_s(3 + 9 + 2 * 8.02, faults={"partitions": [{"groups": ["b"], "from": 4}]})

    def test_a_robust_rule_gets_slices_or_whole_updates(self) -> None:
        task = SHARDS | {"result_size": 12 * MB}  # Its assignments take 10 ms.
        self.expect_s(0.01 + 2 * 9.02, task=task, aggregation="coordinate_median")
        self.expect_s(0.01 + 36.02, task=task, aggregation="geometric_median")


class SharedLinks(Case):
    def test_a_wait_can_end_early(self) -> None:
        link = {"name": "xy", "from": "x", "to": "y", "bandwidth": "8 Mbit/s", "latency": 0, "sharing": "shared"}
        network = FLUIDS | {"type": "graph", "nodes": [{"name": "x"}, {"name": "y", "share": 1}], "links": [link]}
        config = BASE | {"task": SHARDS | {"result_size": MB // 2}, "network": network, "miners": ONE_SLOW}
        self.expect(run(config, protocol={"quorum": 3}), 2.52, "not_needed")
        self.expect(run(config, protocol={"deadline": 4.2}), 4.2, "late")


if __name__ == "__main__":
    unittest.main()
