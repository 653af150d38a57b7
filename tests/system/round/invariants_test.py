# SPDX-License-Identifier: Apache-2.0
"""Invariants of rings, chunks, links and owners, on random networks. Usage: invariants_test.py PROGRAM"""

import random
import sys
import tempfile
import unittest
from pathlib import Path

from whole_run import WholeRun

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all  # noqa: E402

PROGRAM = sys.argv.pop(1)
REPORT = {"fault_baselines": False, "split_pairs": 0}
SHARDS = {"type": "synthetic", "shard_size": 0, "result_size": 0}
ROWS = {"type": "learning", "data": {"type": "make_classification", "n_samples": 400, "n_features": 4}}


def run(**config):
    return WholeRun(PROGRAM, {"seed": 1, "rounds": 1, "report": REPORT} | config, ["--history"])


def for_random_cases(test):
    def run_cases(self):
        for case in range(few_or_all(6, 30)):
            with self.subTest(case=case):
                test(self, random.Random(case))

    return run_cases


def outage(effect, begins_s, **more):
    return {"churn": [{"groups": ["odd"], "effect": effect, "from": begins_s, **more}]}


class Invariants(unittest.TestCase):
    @for_random_cases
    def test_a_member_of_a_ring_computes_only_after_sending(self, draw):
        count = draw.randint(2, 9)
        exchange = draw.choice([{"type": "all_reduce"}, {"type": "all_gather", "ring": True}])
        result = run(
            rounds=3,
            task={"type": "timing", "parameters": 10**7, "step_time": draw.uniform(1, 20)},
            miners=[{"upload": 10 ** draw.uniform(7, 10)} for _ in range(count)],
            network={"link": {"bandwidth": 1e10, "jitter": draw.choice([0, 1e-6])}},
            exchange=exchange | {"handshake": draw.random() < 0.5},
        )
        rows = {(int(row["round"]), int(row["miner"])): row for row in result.tables["history"]}
        for miner in range(count):
            has_sent_s = float(rows[1, (miner + 1) % count]["arrived_s"])
            self.assertGreaterEqual(float(rows[2, miner]["began_s"]), has_sent_s)
        first_s, _, last_s = result.column("rounds", "duration_s")
        self.assertAlmostEqual(last_s / first_s, 1, 3)

    @for_random_cases
    def test_a_miner_that_is_back_takes_the_chunk_that_it_lost(self, draw):
        count, back_s = draw.randint(2, 8), draw.uniform(20, 60)
        dispatch = {"queue": draw.choice(["by_stake", "shared"]), "per_core": draw.random() < 0.5}
        result = run(
            task=SHARDS | {"shards": count, "shard_time": 100},
            miners=[{"count": count - 1}, {"name": "odd"}],
            faults=outage(draw.choice(["leave", "crash"]), draw.uniform(1, 19), until=back_s),
            protocol={"dispatch": dispatch, "reassign": draw.randint(1, 3), "deadline": 150},
        )
        self.assertAlmostEqual(result.summary["virtual_time_s"], back_s + 100, delta=0.1)

    def test_a_crash_excuses_a_missed_deadline(self):
        result = run(
            task=SHARDS | {"shards": 3, "shard_time": 100},
            miners=[{}, {"name": "odd"}],
            faults=outage("crash", 1, until=130),
            protocol={"dispatch": {"queue": "shared"}, "reassign": 1, "deadline": 110},
        )
        self.assertAlmostEqual(result.summary["virtual_time_s"], 230, delta=0.1)

    @for_random_cases
    def test_prefetched_chunks_travel_behind_the_earlier_ones(self, draw):
        # Each miner is a pipeline of download, computing and upload, with a megabyte a second on its links.
        count, chunks, latency_s = draw.randint(1, 3), draw.randint(5, 12), draw.uniform(0.001, 0.2)
        down_s, compute_s, up_s = stages_s = [draw.randint(2, 20) / 10 for _ in range(3)]
        link_bps, hub_bps = draw.choice([(8e6, 1e9), (1e9, count * 8e6)])
        shape = draw.choice([{}, {"type": "regions", "latency": 0, "regions": [{"name": "all", "share": 1}]}])
        shape["tcp"] = False
        one_s = 2 * latency_s + sum(stages_s)
        sizes = {"shard_size": round(down_s * 1e6), "result_size": round(up_s * 1e6)}
        result = run(
            task=SHARDS | sizes | {"shards_per_miner": chunks, "shard_time": compute_s},
            miners=[{"count": count}],
            network=shape | {"link": {"bandwidth": link_bps, "latency": latency_s}, "hub": {"bandwidth": hub_bps}},
            protocol={"dispatch": {"prefetch": draw.randint(4, 16)}, "deadline": 1.01 * one_s},
        )
        self.assertEqual({row["outcome"] for row in result.tables["history"]}, {"counted"})
        self.assertAlmostEqual(result.summary["virtual_time_s"], one_s + (chunks - 1) * max(stages_s), 5)

    @for_random_cases
    def test_a_link_that_is_named_was_full(self, draw):
        # Widening a link that is never full changes nothing.
        link, hub = {"bandwidth": 1e8}, {"bandwidth": draw.choice([3e8, 1e10, 1e10])}
        regions = [{"name": name, "count": 3, "downlink": draw.choice([2e8, 1e9, 2e9])} for name in ("home", "a", "b")]
        config = {
            "task": SHARDS | {"shards": 72, "shard_time": 1, "shard_size": 1e7},
            "miners": [{"count": 9, "cores": 4}],
            "protocol": {"dispatch": draw.choice([{"per_core": True}, {"prefetch": 2}])},
            "network": {"type": "regions", "latency": 0.02, "link": link, "hub": hub, "regions": regions},
        }
        before = run(**config)
        name = before.tables["waits"][0]["link"]
        downlinks = {f"downlink of {region['name']}": (region, "downlink") for region in regions}
        section, key = (
            (link, "bandwidth") if name.startswith("miner ") else (downlinks | {"hub": (hub, "bandwidth")})[name]
        )
        section[key] *= 100
        self.assertGreater(abs(run(**config).summary["virtual_time_s"] - before.summary["virtual_time_s"]), 1e-4, name)

    @for_random_cases
    def test_the_place_in_the_file_does_not_decide_the_work(self, draw):
        count = draw.randint(2, 4)
        lengths = sorted(draw.uniform(0.1, 8) for _ in range(2 * count))
        result = run(
            seed=draw.randrange(1000),
            rounds=300,
            task=SHARDS | {"shard_time": {"type": "explicit", "values": lengths}},
            miners=[{"count": count}],
            allocation={"type": draw.choice(["systematic", "largest_remainder"])},
            protocol=draw.choice([{}, {"dispatch": {"steal": False}}]),
        )
        pay = result.column("miners", "reward")
        for amount in pay:
            self.assertAlmostEqual(amount / sum(pay), 1 / count, delta=0.08)

    @for_random_cases
    def test_only_miners_that_are_present_set_the_steps(self, draw):
        steps = {"local_steps": draw.randint(8, 12), "match_speed": True}
        timing = {"type": "timing", "parameters": 10, "step_work": 1000} | steps
        learning = ROWS | {"placement": "iid", "training": {"type": "federated_averaging", "batch_size": 8} | steps}
        task, faults = draw.choice([timing, learning]), outage("leave", draw.choice([0, 0.01]))

        def last_computing_s(speed):
            miners = [{"count": 2, "speed": 1e4}, {"name": "odd", "speed": speed}]
            protocol = {"mode": "asynchronous", "deadline": 100, "notice_leave": True}
            history = run(rounds=8, task=task, miners=miners, faults=faults, protocol=protocol).tables["history"]
            last = [row for row in history if row["outcome"] == "counted"][-1]
            return float(last["done_s"]) - float(last["began_s"])

        self.assertAlmostEqual(last_computing_s(draw.uniform(2e4, 2e5)), last_computing_s(1e4))

    @for_random_cases
    def test_splitting_changes_no_rows_of_other_owners(self, draw):
        before, after, identities = draw.randint(1, 3), draw.randint(1, 3), draw.randint(2, 9)
        placement = draw.choice(["iid", "dirichlet", "quantity", {"type": "label", "classes_per_miner": 1}])

        def rows(count):
            miners = [{"count": before}, {"identities": count}, {"count": after}]
            held = run(task=ROWS | {"placement": placement}, miners=miners).column("miners", "shards")
            return [*held[:before], sum(held[before:-after]), *held[-after:]]

        self.assertEqual(rows(identities), rows(1))

    def test_identities_divide_the_rows_that_have_the_name_of_their_owner(self):
        with tempfile.TemporaryDirectory() as scratch:
            file = Path(scratch, "rows.csv")
            file.write_text("site,x,y,test\n" + "".join(f"{'abb'[i % 3]},{i},{i % 2},{i // 30}\n" for i in range(42)))
            data = {"type": "csv", "path": str(file), "label": "y", "split_column": "test"}
            task = {"type": "learning", "data": data, "placement": {"type": "column", "column": "site"}}
            result = run(task=task, miners=[{"name": "b", "identities": 4}, {"name": "a"}])
            self.assertEqual(result.column("miners", "shards"), [5, 5, 5, 5, 10])
            self.assertEqual(run(task=task, miners=[{"identities": 2}]).column("miners", "shards"), [10, 20])


if __name__ == "__main__":
    unittest.main()
