# SPDX-License-Identifier: Apache-2.0
"""An object with compute, merge and apply as the task."""

from __future__ import annotations

import collections
import json
import pathlib
import tempfile
import threading
import time
import traceback
import unittest
from typing import Any
from unittest import mock

import manual_examples
import numpy

import stakemine as sm

LOSS = {"faults": {"loss": {"rate": 0.3}}, "protocol": {"deadline": 5}}


class Listing:
    """Its merge is not commutative, and each round depends on the one before."""

    shards = 100

    def __init__(self) -> None:
        self.state: Any = []

    def compute(self, shards: range) -> Any:
        return [len(self.state) + shard for shard in shards]

    def merge(self, merged: Any, following: Any) -> Any:
        merged += following
        return merged

    def apply(self, merged: Any) -> None:
        self.state += merged


class Shrinking:
    """It has its shards and its state only when it has started."""

    def on_work_start(self, run: Any) -> None:
        self.factor, self.shards, self.state = run.option("factor", 0.5), run.option("size", 10), 1.0
        self.seed = run.seed()

    def compute(self, shards: range) -> float:
        return self.factor * len(shards)

    def merge(self, merged: float, following: float) -> float:
        return merged + following

    def apply(self, merged: float) -> None:
        self.state *= merged / self.shards

    def on_work_round(self, ended: Any) -> None:
        ended.set("value", self.state)

    def on_work_finish(self, run: Any) -> None:
        pathlib.Path(run.folder(), "seed.txt").write_text(str(self.seed))


def network(task: object, **sections: object) -> dict[str, Any]:
    return {"seed": 1, "rounds": 3, "task": task, "miners": [{"stake": 70}, {"stake": 20}, {"stake": 10}], **sections}


def listing_with(**members: object) -> Any:
    return type("Changed", (Listing,), members)()


class OwnWork(unittest.TestCase):
    def test_work_follows_stake_and_the_object_stays_as_it_was(self) -> None:
        work = Listing()
        for clock in ("virtual", "wall"):
            run = sm.run(network({"type": work, "shard_work": 5}, runtime={"clock": clock}))
            self.assertEqual((run.state, work.state), (list(range(300)), []))
            self.assertEqual(list(run.miners["shards"]), [210, 60, 30])

    def test_a_setup_delays_only_the_first_round(self) -> None:
        plain = sm.run(network({"type": Listing()}))
        run = sm.run(network({"type": Listing(), "setup": {"time": 30}}))
        self.assertEqual(run.state, plain.state)
        self.assertEqual(list((run.rounds["duration_s"] - plain.rounds["duration_s"]).round()), [30, 0, 0])

    def test_apply_learns_the_missing_shards(self) -> None:
        work = listing_with(
            compute=lambda _, shards: list(shards),
            apply=lambda job, merged, missing: job.state.append(sorted(merged + [i for part in missing for i in part])),
        )
        run = sm.run(network(work, **LOSS, miners=[{"count": 10}]))
        self.assertEqual(run.state, 3 * [list(range(100))])
        self.assertIn("the result is incomplete", str(run.findings))

    def test_a_merge_does_not_change_the_data(self) -> None:
        rows = numpy.ones((100, 2))
        work = listing_with(compute=lambda _, shards: rows[shards.start], apply=lambda job, got: job.state.append(got))
        self.assertEqual((numpy.sum(sm.run(network(work)).state), rows.sum()), (18, 200))

    def test_a_stopped_run_is_resumed_and_opened(self) -> None:
        def stop(_: object) -> None:
            raise StopIteration

        with tempfile.TemporaryDirectory() as folder:
            out = f"{folder}/run"
            self.assertEqual(sm.run(network(Listing()), out=out, on_round=stop).state, list(range(100)))
            self.assertEqual(sm.run(network(Listing()), out=out, resume=True).digest, sm.run(network(Listing())).digest)
            self.assertEqual(sm.open(out).state, list(range(300)))

    def test_studies_and_workers_give_the_digest_of_a_run(self) -> None:
        work = listing_with(compute=lambda job, shards: [collections.Counter({f"{len(job.state)}{i}" for i in shards})])
        config = network(work, miners=[{"count": 4}])
        digest = sm.run(config).digest
        self.assertEqual(sm.run(config, workers=2).digest, digest)
        self.assertEqual(sm.sweep(config, {"/task/shard_size": [9, 0]}, seeds=1, workers=1).runs["digest"][1], digest)
        self.assertIn(digest, list(sm.scale(config, nodes=[2, 4], repetitions=1).runs["digest"]))

    def test_an_exception_keeps_its_type_and_gets_its_place(self) -> None:
        for failing in (1, 2):
            work = listing_with(compute=lambda job, shards: [1 // (len(job.state) + i - job.bad) for i in shards])
            work.bad = 100 * failing - 5
            with tempfile.TemporaryDirectory() as folder, self.subTest(failing):
                with self.assertRaises(ZeroDivisionError) as caught:
                    sm.run(network(work), out=f"{folder}/run")
                text = "".join(traceback.format_exception_only(ZeroDivisionError, caught.exception))
                self.assertIn(f"round {failing}, miner 2, shards 90 to 99", text)
                if failing > 1:
                    self.assertEqual(len(sm.open(f"{folder}/run").state), 100)
                with self.assertRaises(ZeroDivisionError):
                    sm.sweep(network(work), {"/rounds": [3]}, seeds=1)

    def test_mistakes_are_named(self) -> None:
        with self.assertRaisesRegex(sm.ConfigError, "no `merge`"):
            sm.run(network(listing_with(merge=None)))
        with self.assertRaisesRegex(TypeError, "must return the merged result"):
            sm.run(network(listing_with(merge=lambda _, merged, following: merged.extend(following))))
        with self.assertRaisesRegex(TypeError, "contains itself"):
            sm.run(network(listing_with(apply=lambda job, _: job.state.append(job.state))))
        with self.assertWarnsRegex(RuntimeWarning, "apply changes `latest`"):
            sm.run(network(listing_with(apply=lambda job, merged: setattr(job, "latest", merged))))
        with self.assertWarnsRegex(RuntimeWarning, "assign it to `self.state`"):
            sm.run(network(listing_with(apply=lambda _, merged: merged)), rounds=1)

    def test_stress_finds_a_dependence_on_the_division(self) -> None:
        self.assertTrue(sm.stress(network(Listing()), messages=1).passed)
        wrong = sm.stress(network(listing_with(merge=lambda _, merged, following: following + merged)), messages=1)
        self.assertRegex(str(wrong.summary), "The fault is in your code.*round 1, miner 1")

    def test_stress_claims_no_parallel_computations(self) -> None:
        running, counts = [], set()

        def compute(_, shards):
            running.append(shards)
            time.sleep(0.001)
            counts.add(len(running))
            return list(running.pop())

        test = sm.stress(network(listing_with(compute=compute)), messages=1, threads=2)
        self.assertEqual(counts, {1})
        self.assertTrue(test.passed)
        self.assertIn("data races in your `compute`, since its calls run one at a time", test.unchecked)
        lines = {part["label"]: part["text"] for part in test.summary["result"]["parts"]}
        self.assertNotIn("parallel", lines["exercised"])
        self.assertIn("parallel computations", lines["not exercised"])

    def test_stress_says_where_a_call_hangs(self) -> None:
        told = threading.Event()

        def merge(_, merged, following):
            self.assertTrue(told.wait(60))
            return merged + following

        with mock.patch("stakemine._long_calls.PATIENCE_S", 0.2), mock.patch("sys.stderr") as stderr:
            stderr.write.side_effect = lambda text: "`merge` has not" in text and "told.wait" in text and told.set()
            self.assertTrue(sm.stress(network(listing_with(merge=merge)), messages=1, progress=False).passed)
        self.assertTrue(told.is_set())

    def test_options_metrics_and_the_final_file(self) -> None:
        config = network({"type": Shrinking(), "options": {"factor": 0.25}}, rounds=9, stop_when="value < 0.02", seed=7)
        with tempfile.TemporaryDirectory() as folder:
            run = sm.run(config, out=f"{folder}/run")
            self.assertEqual(pathlib.Path(folder, "run/seed.txt").read_text(), "7")
        self.assertEqual(list(run.rounds["value"]), [1 / 4, 1 / 16, 1 / 64])
        self.assertEqual(sm.run(config, workers=1).state, 1 / 64)
        with self.assertRaisesRegex(sm.ConfigError, 'factr: Shrinking does not read this option; expected "factor"'):
            sm.run(config, set={"/task/options/factr": 1})
        sweep = sm.sweep(network(Shrinking()), {"/task/options/factor": [0.5, 0.25]}, seeds=1, metrics=["value"])
        self.assertEqual(list(sweep.runs["value"]), [1 / 8, 1 / 64])

    def test_a_study_with_costs_computes_nothing(self) -> None:
        calls = []
        work = listing_with(compute=lambda _, shards: calls.append(shards) or list(shards), apply=lambda _, both: None)
        with tempfile.TemporaryDirectory() as folder:
            costs = sm.profile(network(work, rounds=1), out=f"{folder}/costs.json")
            self.assertEqual((costs["costs_of"], costs["shards"]), ("Changed", 100))
            config = network({"type": work, "costs": f"{folder}/costs.json"})
            round_s = sm.run(config).summary["virtual_time_s"] / 3
            calls.clear()
            self.assertAlmostEqual(sm.scale(config, nodes=[3], repetitions=1).runs["round_time_s"][0], round_s)
        self.assertEqual(calls, [])

    def test_the_overhead_of_calls_is_no_useful_work(self) -> None:
        # Each call needs 20 ms, and each of the 100 shards 1 ms. One call for all shards thus needs 0.12 s.
        divisions = [{"ranges": calls, "compute_s": 0.02 * calls + 0.1, "merge_s": 0} for calls in (1, 100)]
        costs = {"costs_of": "Listing", "options": {}, "shards": 100, "call_s": 0.02, "apply_s": 0, "segments_s": [0.1],
                 "divisions": divisions, "result_sizes": [{"shards": 1, "bytes": 8}], "state_bytes": [8]}
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "costs.json").write_text(json.dumps(costs))

            def config(**sections):
                return {"rounds": 1, "task": {"type": Listing(), "costs": f"{folder}/costs.json"}, "miners": [{"count": 4}]} | sections

            for sections in [{}, {"miners": [{"count": 50}]}, {"protocol": {"dispatch": {"queue": "shared", "chunk": 1}}},
                             {"protocol": {"dispatch": {"queue": "guided", "backups": 4, "prefetch": 1}}},
                             {"protocol": {"verification": "majority"}}]:
                self.assertAlmostEqual(sm.run(config(**sections)).summary["useful_flop"] / 0.12e9, 1, msg=sections)
            study = sm.scale(config(), nodes=[4, 10])
            written_s = sm.run(config(miners=[{"count": study.decision["nodes"]}])).summary["round_s"]
            self.assertLessEqual(sm.run(study.designs["decision"]).summary["round_s"], written_s)

    def test_scale_says_that_its_runs_end_before_the_outages_settle(self) -> None:
        # The outages settle after 20 time constants, each of 600 * 6 / 606 s.
        faults = {"churn": [{"type": "exponential", "up": "10 min", "down": "6 s"}]}
        config = network(Listing()) | {"protocol": {"deadline": "1 s", "reassign": 2}}

        def said(**sections):
            return " ".join(finding["clause"] for finding in sm.scale(config | sections, nodes=[4], repetitions=2).findings)

        self.assertIn("your own code gets no longer runs; the outages need 1 min 59 s", said(faults=faults))
        self.assertNotIn("longer runs", said())

    def test_profile_leaves_out_the_copy_of_a_result(self) -> None:
        class SlowToCopy(list):
            def __reduce_ex__(self, _):
                time.sleep(0.05)
                return list, ()

        work = listing_with(shards=1, compute=lambda *_: SlowToCopy(), apply=lambda *_: time.sleep(0.025))
        costs = sm.profile(network(work, rounds=1))
        self.assertLess(costs["segments_s"][0], costs["apply_s"])

    def test_a_lack_of_memory_keeps_its_type(self) -> None:
        with self.assertRaises(MemoryError) as caught:
            sm.run(network(listing_with(compute=lambda *_: bytes(2**60))))
        self.assertIn("the memory ran out during `compute`", caught.exception.__notes__[0])

    def test_the_manual(self) -> None:
        manual_examples.check_example(self, "tutorials/custom-workloads.md")


if __name__ == "__main__":
    unittest.main()
