# SPDX-License-Identifier: Apache-2.0
"""What rounds wait for. The right figures follow from arithmetic. Usage: critical_paths_test.py PROGRAM"""

import sys
import unittest

from stored_run import run_tables
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
KINDS = ("queue", "download", "compute", "paused", "upload", "shared_link", "timeout", "coordinator", "votes")
LINK = {"latency": 0.1, "bandwidth": 8e6}  # A megabyte takes a second.
FLUIDS = {"link": LINK, "tcp": False}
TREE = {"type": "tree", "fan_in": 2, "latency": 0, "bandwidth": 8e6}
STEPS = {"type": "timing", "parameters": 1, "step_time": 1}
MEGABYTE = STEPS | {"parameters": 250_000}
PAIR = [{}, {"name": "odd"}]


def shards(count, down=0, up=0):
    """Shards of one second, with sizes in megabytes."""
    return {"type": "synthetic", "shards": count, "shard_work": 1e9, "shard_size": down * 1e6, "result_size": up * 1e6}


def outage(effect, begins, **more):
    return {"churn": [{"groups": ["odd"], "effect": effect, "from": begins, **more}]}


class PathTest(unittest.TestCase):
    def paths(self, flags=("--history",), **fields):
        tables = run_tables(PROGRAM, {"seed": 1, "rounds": 1, "network": FLUIDS, **fields}, flags)
        for path, row in zip(tables["waits"], tables["rounds"], strict=True):
            self.assertAlmostEqual(sum(float(path[f"{kind}_s"]) for kind in KINDS), float(row["duration_s"]), 8)
        return tables["waits"]

    def expect(self, path, **expected):
        found = {kind: round(float(path[f"{kind}_s"]), 3) for kind in KINDS}
        others = {name: type(value)(path[name]) for name, value in expected.items() if name not in KINDS}
        self.assertEqual({kind: time for kind, time in found.items() if time} | others, expected)


class AtAHub(PathTest):
    def test_much_work_differs_from_a_slow_machine(self):
        for odd, count in (({"stake": 3}, 3), ({"speed": 2e9 / 3}, 2)):
            (path,) = self.paths(task=shards(4), miners=[odd, {}])
            self.expect(path, miner=0, shards=count, work_flop=count * 1e9, download=0.1, compute=3, upload=0.1)

    def test_a_pause_is_no_computing(self):
        (path,) = self.paths(task=shards(2), miners=PAIR, faults=outage("pause", 0.5, until=5.5))
        self.expect(path, miner=1, download=0.1, compute=1, paused=5, upload=0.1, link="")

    def test_other_transfers_fill_the_hub(self):
        network = FLUIDS | {"hub": {"bandwidth": 4e6}}
        (path,) = self.paths(task=shards(3, 1, 2), miners=[{"count": 3}], network=network)
        self.expect(path, download=2.1, compute=1, upload=4.1, shared_link=12, link="hub")

    def test_the_fullest_link_need_not_be_the_narrowest(self):
        nodes = [{"name": "home"}, {"name": "town", "groups": ["many"]}, {"name": "farm", "groups": ["odd"]}]
        links = [
            {"name": "road", "from": "home", "to": "town", "bandwidth": 16e6, "latency": 0},
            {"name": "lane", "from": "town", "to": "farm", "bandwidth": 8e6, "latency": 0},
        ]
        network = FLUIDS | {"type": "graph", "nodes": nodes, "links": links}
        miners = [{"name": "many", "count": 7}, {"name": "odd", "speed": 5e8}]
        (path,) = self.paths(task=shards(8, 1), miners=miners, network=network)
        self.expect(path, miner=7, download=1.1, compute=2, upload=0.1, shared_link=3, link="road")

    def test_slow_start_belongs_to_the_transfer(self):
        (path,) = self.paths(task=shards(1, 1, 1), miners=[{}], network={"link": LINK, "tcp": {}})
        self.assertGreater(float(path["download_s"]), 1.2)
        self.assertEqual(float(path["shared_link_s"]), 0)

    def test_a_retry_follows_the_timeout(self):
        for more in ({}, {"dispatch": {}}):
            protocol = {"deadline": 5, "reassign": 1, **more}
            (path,) = self.paths(task=shards(2), miners=PAIR, faults=outage("crash", 0.5), protocol=protocol)
            self.expect(path, miner=0, shards=2, download=0.2, compute=1.4, timeout=4.5, upload=0.1)

    def test_a_late_miner_computes_until_the_deadline(self):
        (path,) = self.paths(task=shards(2), miners=[{"speed": 1e8}, {}], protocol={"deadline": 5})
        self.expect(path, miner=0, download=0.1, compute=4.9)

    def test_a_round_waits_for_any_miner(self):
        (path,) = self.paths(
            task=shards(1), miners=PAIR[1:], faults=outage("leave", 0, until=7), protocol={"deadline": 5}
        )
        self.expect(path, queue=7, download=0.1, compute=1, upload=0.1)

    def test_updates_wait_while_the_coordinator_sends(self):
        # Ten messages leave in 10 s. The updates of the first eight are back by then.
        for more in ({}, {"dispatch": {}}):
            (path,) = self.paths(task=shards(10), miners=[{"count": 10}], protocol={"message_time": 1, **more})
            self.expect(path, queue=18.8, download=0.1, compute=1, upload=0.1, deepest_queue=8)

    def test_an_audit_is_the_work_of_the_coordinator(self):
        protocol = {"verification": {"type": "audit", "probability": 1}, "coordinator_speed": 1e9}
        (path,) = self.paths(task=shards(2), miners=PAIR, protocol=protocol)
        self.expect(path, download=0.1, compute=1, upload=0.1, coordinator=2)


class Chains(PathTest):
    def test_prefetching_takes_the_transfers_off_the_path(self):
        for prefetch, transfers_s in ((0, 1), (1, 0.1)):
            (path,) = self.paths(task=shards(10), miners=[{}], protocol={"dispatch": {"prefetch": prefetch}})
            self.expect(path, shards=10, download=transfers_s, compute=10, upload=transfers_s)

    def test_cores_share_the_link_of_their_miner(self):
        (path,) = self.paths(task=shards(4, 1), miners=[{"cores": 4}], protocol={"dispatch": {"per_core": True}})
        self.expect(path, download=1.1, compute=1, upload=0.1, shared_link=3, link="miner 0")

    def test_an_asynchronous_round_has_only_its_own_part(self):
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 1}}
        first, second = self.paths(rounds=2, task=shards(2), miners=[{}, {"speed": 5e8}], protocol=protocol)
        self.expect(first, miner=0, download=0.1, compute=1, upload=0.1)
        self.expect(second, miner=1, compute=0.9, upload=0.1)

    def test_one_miner_fills_a_buffer(self):
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 2}}
        (path,) = self.paths(task=shards(2), miners=[{}, {"speed": 1e8}], protocol=protocol)
        self.expect(path, miner=0, shards=2, download=0.2, compute=2, upload=0.2)


class Exchanges(PathTest):
    def test_a_tree_waits_for_its_slowest_miner(self):
        miners = [{}, {"speed": 1e8}, {"count": 2}]
        (path,) = self.paths(task=shards(4, 1), miners=miners, exchange=TREE)
        self.expect(path, miner=1, download=3.1, compute=10, upload=0.1, shared_link=1, link="aggregator 0")

    def test_the_full_link_of_a_tree_need_not_be_the_narrowest(self):
        regions = [{"name": "home", "groups": ["many"]}, {"name": "far", "groups": ["odd"], "downlink": 6e6}]
        network = FLUIDS | {"type": "regions", "hub": {"bandwidth": 8e6}, "latency": 0, "regions": regions}
        miners = [{"name": "many", "count": 6}, {"name": "odd", "speed": 1e7}]
        (path,) = self.paths(task=shards(7, 1), miners=miners, network=network, exchange=TREE | {"fan_in": 3})
        self.assertEqual(path["link"], "hub")

    def test_an_aggregator_gives_up_a_dead_miner(self):
        (path,) = self.paths(
            task=shards(4, 0, 1),
            miners=[*PAIR, {"count": 2}],
            exchange={**TREE, "wait": 8},
            faults=outage("crash", 0.5),
            protocol={"deadline": 20},
        )
        self.expect(path, miner=1, download=0.1, compute=0.4, timeout=7.5, upload=1)

    def test_peers_do_not_wait_for_a_retry_that_was_given_up(self):
        miners = [{}, {"stake": 19, "speed": 1e8}]
        protocol = {"deadline": 5, "reassign": 1, "whole_retries": True}
        (path,) = self.paths(task=shards(20), miners=miners, exchange="all_gather", protocol=protocol)
        self.expect(path, download=0.2, compute=9.8, upload=0.1)

    def test_a_ring_is_an_exchange_until_it_breaks(self):
        ring = {"task": STEPS, "miners": [*PAIR, {}], "exchange": "all_reduce", "protocol": {"deadline": 5}}
        self.expect(self.paths(**ring)[0], compute=1, upload=0.8)
        self.expect(self.paths(**ring, faults=outage("pause", 1.1, until=3.1))[0], compute=1, upload=0.8, paused=2)
        self.expect(self.paths(**ring, faults=outage("crash", 1.1))[0], compute=1, upload=0.5, timeout=5)
        for faults in ({}, outage("crash", 1.1)):
            (path,) = self.paths(**ring, faults=faults)
            self.assertEqual((path["exchange_s"], path["fetch_s"]), (path["upload_s"], "0"))

    def test_peers_upload_one_update_and_download_the_others(self):
        (path,) = self.paths(task=MEGABYTE, miners=[{"count": 4}], exchange="all_gather")
        self.expect(path, compute=1, upload=1.1 + 3.1)
        self.assertAlmostEqual(float(path["fetch_s"]), 3.1, places=3)
        self.assertEqual(path["exchange_s"], "0")

    def test_peers_download_only_the_best_rated_updates(self):
        rated = {"rounds": 3, "exchange": "all_gather", "validators": [{"bandwidth": 1e12}], "consensus": "yuma"}
        rated["incentives"] = {"reward": "consensus"}
        rated["aggregation"] = {"type": "mean", "pre": [{"type": "best_rated", "count": 3}]}
        for peers, downloads in ((3, 2), (4, 3), (12, 3)):
            for path in self.paths(task=MEGABYTE, miners=[{"count": peers}], **rated):
                self.assertAlmostEqual(float(path["fetch_s"]), 0.1 + downloads, places=3)
        # A model is changed by all updates until the first ratings exist.
        paths = self.paths(task={"type": "learning", "data": "make_blobs"}, miners=[{"count": 10}], **rated)
        first_s, second_s, _ = (float(path["fetch_s"]) - 0.1 for path in paths)
        self.assertAlmostEqual(first_s / second_s, 9 / 3, places=2)


class Summaries(unittest.TestCase):
    def summary(self, **fields):
        return WholeRun(PROGRAM, {"seed": 1, "rounds": 1, "network": FLUIDS, **fields}).summary

    def causes(self, **fields):
        return {cause["name"]: cause for cause in self.summary(**fields)["waits"]["causes"]}

    def test_the_report_calls_no_download_and_no_ring_an_upload(self):
        for exchange, words in (
            ("all_gather", "download of updates 60 %, upload 21 %, computing 19 %"),  # 3.1 s, 1.1 s and 1 s
            ("all_reduce", "exchange 73 %, computing 27 %"),  # six steps of 0.45 s, and 1 s
        ):
            config = {"rounds": 1, "task": MEGABYTE, "miners": [{"count": 4}], "network": FLUIDS}
            self.assertIn(f'"{words}"', WholeRun(PROGRAM, config | {"exchange": exchange}).findings)

    def test_an_asynchronous_run_divides_whole_assignments(self):
        miners = [{"count": 10, "speed": {"type": "uniform", "minimum": 0.99e9, "maximum": 1.01e9}}]
        summary = self.summary(rounds=100, task=shards(10, 8.8), miners=miners, protocol={"mode": "asynchronous"})
        shares = {kind: round(summary["waits"][f"{kind}_s"] / summary["virtual_time_s"], 2) for kind in KINDS}
        self.assertEqual(shares, dict.fromkeys(KINDS, 0) | {"download": 0.89, "compute": 0.1, "upload": 0.01})

    def test_an_asynchronous_run_names_a_miner_only_for_a_fault(self):
        miners = [{"speed": 1e10}, {"name": "odd", "speed": 2e8}]
        faults, protocol = outage("pause", 0.5, until=2.5), {"mode": "asynchronous"}
        causes = self.causes(rounds=40, task=shards(2), miners=miners, faults=faults, protocol=protocol)
        named = {name: cause.get("miner") for name, cause in causes.items()}
        self.assertEqual(named, {"computing": None, "messages": None, "pause": 1})

    def test_a_straggler_is_a_fifth_of_the_round_behind_all_others(self):
        ways = ({}, {"protocol": {"dispatch": {}}}, {"exchange": TREE}, {"exchange": "all_reduce"})
        for way in ways:
            for second_s, named in ((70, 3), (90, None)):
                miners = [{"count": 2}, {"speed": 1e9 / second_s}, {"speed": 1e7}]
                with self.subTest(way, second_s=second_s):
                    causes = self.causes(task=shards(4), miners=miners, **way)
                    self.assertEqual(causes["slow_miner"].get("miner"), named)
                    self.assertEqual([entry["miner"] for entry in causes["slow_miner"]["miners"]], [3])

    def test_nobody_is_named_for_the_latency_of_all(self):
        causes = self.causes(task=shards(6, 0.001) | {"shard_work": 1e3}, miners=[{"stake": 3}, {"count": 3}])
        self.assertEqual([cause.get("miner") for cause in causes.values()], [None, None])

    def test_destroyed_work_is_a_share_of_all_computing(self):
        for more in ({}, {"dispatch": {}}):
            protocol = {"deadline": 5, "reassign": 1, **more}
            summary = self.summary(task=shards(2), miners=PAIR, faults=outage("crash", 0.6), protocol=protocol)
            self.assertAlmostEqual(summary["destroyed_work"], 0.5 / 2.5)
        ring = {"task": STEPS, "miners": [*PAIR, {}], "exchange": "all_reduce", "protocol": {"deadline": 5}}
        self.assertAlmostEqual(self.summary(**ring, faults=outage("crash", 1.1))["destroyed_work"], 1 / 3)
        self.assertNotIn("destroyed_work", self.summary(**ring, faults=outage("pause", 0.5, until=2)))

    def test_a_leader_that_fails_destroys_its_round(self):
        led = {"validators": [{"name": "odd"}, {"count": 3}], "consensus": {"type": "quorum", "leader": {}}}
        fields = {"task": shards(2), "miners": [{}, {"speed": 1e10}], "protocol": {"deadline": 20}, **led}
        self.assertAlmostEqual(self.summary(rounds=2, faults=outage("crash", 1.15), **fields)["destroyed_work"], 0.5)


class RealThreads(PathTest):
    def test_the_times_add_up_and_name_a_miner(self):
        for protocol in ({}, {"dispatch": {}}, {"mode": "asynchronous"}):
            for runtime in ({"clock": "wall"}, {"clock": "wall", "delay_scale": 0.001}):
                paths = self.paths((), rounds=3, task=shards(4), miners=PAIR, protocol=protocol, runtime=runtime)
                self.assertLessEqual({path["miner"] for path in paths}, {"0", "1"})


if __name__ == "__main__":
    unittest.main()
