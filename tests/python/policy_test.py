# SPDX-License-Identifier: Apache-2.0
"""Scheduling policies in Python."""

import contextlib
import functools
import io
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
import warnings
from unittest import mock

import numpy as np
import stakemine as sm

THREE = {
    "seed": 1,
    "rounds": 4,
    "task": {"type": "synthetic", "shards": 120, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0},
    "miners": [{"stake": 1, "speed": 3e9}, {"stake": 4, "speed": 2e9}, {"name": "third", "stake": 1, "speed": 1e9}],
    "network": {"link": {"latency": 0}},
}
SHARED = {"dispatch": {"queue": "shared"}}


def run(policy, protocol=None, faults=None, **options):
    config = {**THREE, "allocation": {"policy": policy}, "protocol": protocol or {}, "faults": faults or {}}
    return sm.run(config, **options)


def by_last_rate(r):
    seen = r.last_shards > 0
    r.state[0, seen] = r.last_shards[seen] / r.last_time_s[seen]
    return np.where(r.state[0] > 0, r.state[0], r.tokens)


class Growing:
    def __init__(self):
        self.size = 0

    def weigh(self, r):
        self.size += 1
        return r.weights * (1 + r.rng.random(3))

    def chunk(self, r):
        return self.size


class Fixed:
    def __init__(self, size):
        self.size = size

    def chunk(self, r):
        return self.size


class Policies(unittest.TestCase):
    def setUp(self):
        self.enterContext(warnings.catch_warnings())
        warnings.simplefilter("error")

    def test_a_function_learns_the_speeds(self):
        self.assertEqual(run(by_last_rate).rounds["duration_s"].round().tolist(), [40, 20, 20, 20])

    def test_it_sees_what_has_happened(self):
        seen = []

        def watch(r):
            seen.append((r.round, round(r.now_s), r.tokens.tolist(), r.present.tolist(), sorted(r.ended.outcome)))
            return r.weights

        leaves = {"churn": [{"type": "window", "from": 1, "until": 1e6, "groups": ["third"], "effect": "leave"}]}
        run(watch, {"deadline": 30}, leaves, rounds=2)
        self.assertEqual(seen[0], (1, 0, [1, 4, 1], [True] * 3, []))
        self.assertEqual(seen[1], (2, 30, [1, 4, 1], [True, True, False], ["counted", "down", "late"]))

    def test_an_absent_miner_gets_no_work_whatever_its_weight(self):
        away = {"churn": [{"type": "window", "from": 0, "until": 1e6, "groups": ["third"], "effect": "leave"}]}
        shards = run(lambda r: [1, 1, 100], {"deadline": 100}, away).miners["shards"]
        self.assertEqual(shards.tolist(), [240, 240, 0])

    def test_an_object_sizes_chunks_and_begins_each_run_anew(self):
        policy = Growing()
        for _ in range(2):
            self.assertEqual(run(policy, SHARED).summary["dispatch"]["chunks"], 120 + 60 + 40 + 30)
        self.assertEqual(run(Fixed(7), SHARED).digest, run("none", {"dispatch": {"queue": "shared", "chunk": 7}}).digest)

    def test_a_resumed_run_has_the_state(self):
        def stop(done):
            if done.round == 2:
                raise StopIteration

        for make, protocol in ((lambda: by_last_rate, None), (Growing, SHARED)):
            with tempfile.TemporaryDirectory() as folder:
                run(make(), protocol, out=f"{folder}/run", on_round=stop)
                resumed = run(make(), protocol, out=f"{folder}/run", resume=True)
            self.assertEqual(resumed.digest, run(make(), protocol).digest)

    def test_the_finished_rounds_are_stored_after_ctrl_c_or_an_exception(self):
        class Fragile(Growing):
            def weigh(self, r):
                weights = super().weigh(r)
                if r.round == 3 and "POLICY_FAILS" in os.environ:
                    raise Fragile.error
                return weights

        for raised, seen in ((KeyboardInterrupt, sm.Interrupted), (ZeroDivisionError, ZeroDivisionError)):
            Fragile.error = raised
            with self.subTest(seen), tempfile.TemporaryDirectory() as folder:
                with mock.patch.dict(os.environ, POLICY_FAILS="1"), self.assertRaises(seen):
                    run(Fragile(), SHARED, out=f"{folder}/run")
                self.assertIn(len(sm.open(f"{folder}/run").rounds), (1, 2))
                resumed = run(Fragile(), SHARED, out=f"{folder}/run", resume=True)
                self.assertEqual(resumed.digest, run(Growing(), SHARED).digest)

    def test_objects_are_labelled_by_what_differs(self):
        sweep = sm.sweep(THREE | {"protocol": SHARED}, {"/allocation/policy": [Fixed(4), Fixed(1)]}, seeds=1)
        self.assertEqual(sweep.runs.iloc[:, 0].tolist(), ["Fixed, size 4", "Fixed, size 1"])

    def test_a_sweep_of_a_dict_takes_more_seeds(self):
        axes = {"/allocation/policy": ["none", by_last_rate]}
        with tempfile.TemporaryDirectory() as folder:
            sm.sweep(THREE, axes, seeds=2, out=f"{folder}/sweep")
            more = sm.sweep(THREE, axes, seeds=3, out=f"{folder}/sweep", resume=True)
            self.assertEqual(more.runs["seed"].tolist(), [1, 2, 3] * 2)

    def test_it_is_a_value_of_an_axis(self):
        sweep = sm.sweep(THREE, {"/allocation/policy": ["none", by_last_rate]}, seeds=2, metrics=["round_s"])
        self.assertEqual(sorted(sweep.runs["round_s"].round()), [25, 25, 40, 40])

    def test_a_sweep_finds_the_best_argument(self):
        def power(r, exponent):
            return r.tokens**exponent

        policies = [functools.partial(power, exponent=exponent) for exponent in (1, 0.5, 0)]
        sweep = sm.sweep(THREE, {"/allocation/policy": policies}, least="round_s")
        self.assertIn("`policy = power, exponent 0.5`", sweep.answer)

    def test_mistakes_are_named(self):
        for policy, protocol, words in (
            (lambda r: [1, -2, 1], None, "gave miner 1 the weight -2"),
            (lambda r: [1, 1], None, "3"),
            (lambda r: [1, np.nan, 1], None, "finite"),
            (Fixed(2.5), SHARED, "returned 2.5 for miner"),
            (Fixed(0), SHARED, "120 shards wait"),
            (Fixed(1), None, "chooses the sizes of chunks"),
            (object(), None, "no method `weigh` or `chunk`"),
            ({"type": by_last_rate, "cap": 2}, None, "cap: unknown key"),
            (Growing, SHARED, r"such as Growing\(\)"),
        ):
            with self.subTest(words), self.assertRaisesRegex(Exception, words):
                run(policy, protocol)


class Advice(unittest.TestCase):
    def test_scale_finds_the_imbalance_that_a_policy_causes(self):
        def nearly_equal(r):
            return r.tokens**0.1

        miners = [{"stake": stake, "speed": {"type": "by_stake", "value": 1e9}} for stake in (1, 10, 100)]
        with tempfile.TemporaryDirectory() as folder:
            study = sm.scale(THREE | {"miners": miners}, nodes=[3], set={"/allocation/policy": nearly_equal}, out=folder)
            self.assertIn("load imbalance", str(study))
            self.assertTrue(any(option["set"].get("/allocation/policy") == "none" for option in study.advice))

    def test_scale_finds_unequal_stake_behind_a_policy_that_reads_the_stakes(self):
        # The roots of the stakes give the largest of three equal machines 80 shards instead of 40.
        miners = [{"stake": stake, "speed": 1e9} for stake in (1, 1, 16)]
        study = sm.scale(THREE | {"miners": miners}, nodes=[3], set={"/allocation/policy": lambda r: r.tokens**0.5})
        self.assertIn(
            {"/allocation/weighting": "equal", "/allocation/policy": "none"}, [option["set"] for option in study.advice]
        )
        self.assertNotIn("/allocation/policy", study.decision["set"])
        self.assertIn("load imbalance from unequal stake (2.00×", str(study))

    def test_a_policy_that_fails_in_one_design_neither_ends_the_study_nor_is_hidden(self):
        def by_last_rate(r):
            if r.round > 1 and not r.last_shards.all():
                raise ZeroDivisionError("a miner had no work")
            return r.last_shards / r.last_time_s if r.round > 1 else r.weights

        network = THREE | {"rounds": 2, "miners": [{"count": 9}, {"count": 1, "speed": 2e8}]}
        study = sm.scale(network, nodes=[10, 20], set={"/allocation/policy": by_last_rate})
        printed = " ".join(str(study).split())
        self.assertEqual(study.decision["nodes"], 20)
        self.assertEqual(printed.count("of the search failed"), 1)
        self.assertRegex(printed, r"At \d+ nodes with `--set /\S+=.*ZeroDivisionError: a miner had no work")

    def test_a_policy_that_fails_as_written_still_raises(self):
        with self.assertRaises(ZeroDivisionError):
            sm.scale(THREE, nodes=[3], set={"/allocation/policy": lambda r: 1 // 0})


class Tutorial(unittest.TestCase):
    def test_its_python_runs_and_prints_what_it_shows(self):
        page = (pathlib.Path(__file__).parents[2] / "docs/tutorials/scheduler.md").read_text(encoding="utf-8")
        blocks = re.findall(r"```python\n(.*?)```\n(?:\n```output\n(.*?)```)?", page, re.DOTALL)
        self.assertGreater(len(blocks), 2)
        names = {"__name__": "__main__"}
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))
        for code, shown in blocks:
            if "sm.main()" in code:
                pathlib.Path("rules.py").write_text(code)
                continue
            with contextlib.redirect_stdout(io.StringIO()) as printed:
                exec(code, names)
            self.assertEqual(printed.getvalue(), shown)
        command, shown = re.search(r"```sh\npython3 (.*?)```\n\n```output\n(.*?)```", page, re.DOTALL).groups()
        printed = subprocess.check_output([sys.executable, *shlex.split(command.replace("\\\n", ""))], text=True)
        for passage in shown.split("…"):
            self.assertIn(" ".join(passage.split()), " ".join(printed.split()))


if __name__ == "__main__":
    unittest.main()
