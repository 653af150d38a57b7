# SPDX-License-Identifier: Apache-2.0
"""Under `dispatch`, a transfer leaves the links when it is given up, or its miner crashes or leaves.

Usage: stopped_transfers_test.py PROGRAM
"""

import itertools
import json
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
MB = 10**6
NARROW, WIDE = 8 * MB, 8000 * MB
STAR = {"hub": {"bandwidth": NARROW}, "link": {"bandwidth": WIDE, "latency": 0}, "tcp": False}
# In each network, all miners share one link that carries 1 MB/s.
NETWORKS = {
    "star": STAR,
    "regions": {
        "type": "regions",
        "hub": {"region": "home", "bandwidth": WIDE},
        "link": STAR["link"],
        "tcp": False,
        "regions": [{"name": "home", "share": 0}, {"name": "far", "share": 1, "uplink": NARROW, "downlink": NARROW}],
        "latency": [[0, 0], [0, 0]],
    },
    "graph": {
        "type": "graph",
        "hub": {"bandwidth": WIDE},
        "link": STAR["link"],
        "tcp": False,
        "nodes": [{"name": "home"}, {"name": "far", "share": 1}],
        "links": [{"name": "cable", "from": "home", "to": "far", "bandwidth": NARROW, "latency": 0}],
    },
}
NETWORKS |= {f"{name} with TCP": links | {"tcp": {"payload_share": 1}} for name, links in NETWORKS.items()}


def task(shards, down_mb=0, up_mb=0, time_s=1):
    sizes = {"shard_size": down_mb * MB, "result_size": up_mb * MB}
    return {"type": "synthetic", "shards": shards, "shard_time": time_s, **sizes}


def protocol(deadline_s, reassign=0, **dispatch):
    return {"dispatch": {"queue": "shared", **dispatch}, "deadline": deadline_s, "reassign": reassign}


def failure(time_s, effect="crash"):
    return {"churn": [{"groups": ["fragile"], "from": time_s, "effect": effect}]}


def run(work, rules, fragile=1, **changes):
    miners = [{"name": "steady"}, {"name": "fragile", "count": fragile}]
    config = {"seed": 1, "rounds": 1, "task": work, "miners": miners, "network": STAR, "protocol": rules}
    return WholeRun(PROGRAM, config | changes)


def duration_s(result):
    return result.column("rounds", "duration_s")[0]


def lost_shards(result):
    return float(result.tables["rounds"][0].get("lost_shards", 0))


class Case(unittest.TestCase):
    def expect(self, result, time_s, down_mb=0, up_mb=0):
        hub = result.summary["hub"]
        self.assertAlmostEqual(duration_s(result), time_s, delta=0.02)
        self.assertAlmostEqual(hub["bytes_to_nodes"] / MB, down_mb, delta=0.02)
        self.assertAlmostEqual(hub["bytes_to_hub"] / MB, up_mb, delta=0.02)
        self.assertAlmostEqual(result.summary["bytes"], hub["bytes_to_nodes"] + hub["bytes_to_hub"], delta=4)


class FailedMiners(Case):
    def test_the_survivor_gets_the_whole_link(self):
        """Ten downloads share the link for a second, so nine waste 0.1 MB each. One miner then does all the work."""
        for (name, links), effect in itertools.product(NETWORKS.items(), ("crash", "leave")):
            with self.subTest(name, effect=effect):
                rules = protocol(10, 3, heartbeat=True)
                result = run(task(10, 40, time_s=5), rules, 9, network=links, faults=failure(1, effect))
                wasted_mb = result.summary["bytes"] / MB - 400
                self.assertAlmostEqual(wasted_mb, 0.9, delta=0.05 if "TCP" in name else 1e-5)  # TCP sends in turns.
                self.expect(result, 450 + wasted_mb, down_mb=400 + wasted_mb)

    def test_uploads_and_sums_stop(self):
        """The uploads share the link from 1 s to 3 s. The survivor then sends the rest of its 10 MB alone."""
        for (name, links), sums, fragile in itertools.product(NETWORKS.items(), (False, True), (1, 199)):
            with self.subTest(name, sums=sums, fragile=fragile):
                rules = protocol(5, heartbeat=True) | {"accumulate": sums}
                result = run(task(1 + fragile, up_mb=10), rules, fragile, network=links, faults=failure(3))
                wasted_mb = 2 * fragile / (1 + fragile)
                self.expect(result, 11 + wasted_mb, up_mb=10 + wasted_mb)

    def test_a_transfer_flows_for_as_long_as_it_was_sent(self):
        """The downloads share the link from 0.5 s to 2.5 s."""
        links = STAR | {"link": {"bandwidth": WIDE, "latency": 0.5}}
        self.expect(run(task(2, 10), protocol(5, heartbeat=True), network=links, faults=failure(2)), 13, down_mb=11)

    def test_a_miner_that_is_down_gets_no_bytes(self):
        self.expect(run(task(2, 10), protocol(20), faults=failure(0)), 20, down_mb=10)

    def test_both_copies_of_a_duplicate_stop(self):
        rules, faults = protocol(5, heartbeat=True), failure(3) | {"duplicates": {"rate": 1}}
        self.expect(run(task(2, down_mb=10), rules, faults=faults), 22.5, down_mb=21.5)
        self.expect(run(task(2, up_mb=10), rules, faults=faults), 22, up_mb=21)

    def test_a_prefetched_chunk_does_not_follow(self):
        """The survivor downloads four chunks without a gap, and then computes the last one."""
        for copies in (1, 2):
            faults = failure(2) | {"duplicates": {"rate": copies - 1}}
            result = run(task(4, 10), protocol(5, 1, heartbeat=True, prefetch=1), faults=faults)
            self.expect(result, 40 * copies + 2, down_mb=40 * copies + 1)

    def test_the_downloads_of_all_cores_stop(self):
        miners = [{"name": "steady"}, {"name": "fragile", "cores": 3}]
        result = run(task(4, 10), protocol(20, per_core=True), miners=miners, faults=failure(2))
        self.expect(result, 20, down_mb=11.5)

    def test_the_link_of_a_leader_is_freed(self):
        led = {"validators": [{"bandwidth": NARROW / 2}], "consensus": {"type": "quorum", "leader": {"link": "own"}}}
        result = run(task(2, 10), protocol(5, heartbeat=True), faults=failure(2), **led)
        self.assertAlmostEqual(duration_s(result), 22, delta=0.02)

    def test_restarts_do_not_pile_up_downloads(self):
        """Each of ten steady miners gets at least 1/11 of the link for its ten shards."""
        miners = [{"count": 10}, {"name": "fragile"}]
        faults = {"churn": [{"type": "exponential", "up": 5, "down": 2, "groups": ["fragile"]}]}
        for name, links in NETWORKS.items():
            with self.subTest(name):
                rules = protocol(60, 4, heartbeat=True)
                result = run(task(100, 8, time_s=60), rules, miners=miners, network=links, faults=faults)
                self.assertLessEqual(duration_s(result), 10 * (11 * 8 + 60))
                self.assertEqual(lost_shards(result), 0)

    def test_plain_rounds_keep_their_transfers(self):
        self.expect(run(task(2, 10), {"deadline": 30}, faults=failure(2)), 30, down_mb=20)


class GivenUp(Case):
    def test_cancelled_chunks_leave_the_link_to_smaller_ones(self):
        """One shard needs 37 s of the 60 s. Larger chunks miss the deadline while they download."""
        for name, links in NETWORKS.items():
            with self.subTest(name):
                result = run(task(60, 32, time_s=5), protocol(60, 3, queue="guided"), miners=[{}], network=links)
                self.assertEqual(lost_shards(result), 0)
                self.expect(result, duration_s(result), down_mb=duration_s(result) - 60 * 5)

    def test_an_overdue_transfer_stops_at_its_deadline(self):
        """The slow miner uses 0.1 MB/s until 20 s. The other miner then repeats its shard with the whole link."""
        miners = [{"name": "steady"}, {"name": "slow", "bandwidth": NARROW / 10}]
        self.expect(run(task(2, down_mb=9), protocol(20, 1), miners=miners), 30, down_mb=20)
        self.expect(run(task(2, up_mb=9), protocol(20, 1), miners=miners), 30, up_mb=19.9)

    def test_cancelled_chunks_delay_nothing_on_the_wall_clock(self):
        links, wall = {"link": {"bandwidth": NARROW}}, {"clock": "wall", "delay_scale": 0.01}
        result = run(task(4, 32), protocol(60, 3, queue="guided"), miners=[{}], network=links, runtime=wall)
        self.assertEqual(lost_shards(result), 0)


class LongRounds(unittest.TestCase):
    def test_empty_messages_cross_regions_after_years(self):
        result = run(task(400, time_s=987654.321), protocol(10**7), miners=[{}], network=NETWORKS["regions"])
        self.assertAlmostEqual(duration_s(result), 400 * 987654.321, delta=0.001)


class Resuming(unittest.TestCase):
    def test_a_killed_run_gives_the_same_results(self):
        for name, miners, rounds in (("star", 6, 400), ("regions with TCP", 6, 400), ("graph", 130, 30)):
            config = {
                "seed": 1,
                "rounds": rounds,
                "task": task(3 * miners, 3 / miners, 3 / miners),
                "miners": [{"count": miners}],
                "network": NETWORKS[name],
                "protocol": protocol(9, 2, prefetch=1, backups=2),
                "faults": {"churn": [{"type": "exponential", "up": 30, "down": 3}]},
                "report": {"fault_baselines": False},
            }
            with self.subTest(name), tempfile.TemporaryDirectory() as scratch:
                file, whole, killed = (Path(scratch, part) for part in ("network.json", "whole", "killed"))
                file.write_text(json.dumps(config))
                command = [PROGRAM, "run", file, "--history", "--quiet", "--threads", "1", "--out"]
                subprocess.run([*command, whole], check=True)
                with subprocess.Popen([*command, killed, "--checkpoint-every", "0"]) as process:
                    while process.poll() is None and not any(Path(scratch).glob("killed.checkpoints/*.checkpoint")):
                        time.sleep(0.002)
                    process.kill()
                subprocess.run([*command, killed, "--resume"], check=True)
                for table in whole.glob("*.csv"):
                    self.assertTrue(table.read_bytes() == (killed / table.name).read_bytes(), table.name)


if __name__ == "__main__":
    unittest.main()
