# SPDX-License-Identifier: Apache-2.0
"""Rules in Python are members with options, and get what their contracts say."""

import collections
import concurrent.futures
import dataclasses
import functools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import unittest
import warnings

import numpy as np
import stakemine as sm

POLICY, REWARD, BEHAVIOR = "/allocation/policy", "/incentives/reward", "/miners/1/behavior"
THREE = {
    "seed": 1,
    "rounds": 6,
    "task": {"type": "synthetic", "shards": 900, "shard_time": 1, "shard_size": 0, "result_size": 0},
    "miners": [{"stake": 1}, {"stake": 3}, {"stake": 5}],
    "runtime": {"threads": 1},
}
LEARNING = {**THREE, "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 200}}}
ASYNCHRONOUS = {"/protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 3}}}


def power(r, exponent=1):
    return r.tokens**exponent


@dataclasses.dataclass
class Power:
    exponent: float
    calls: int = 0

    def __call__(self, r):
        self.calls += 1
        return r.tokens**self.exponent


def stop(done):
    if done.round == 3:
        raise StopIteration


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.enterContext(warnings.catch_warnings())
        warnings.filterwarnings("error", ".*`state`")


class Options(InFolder):
    def test_plan_tunes_every_form_of_a_rule(self):
        sm.add_member("policy", "added")(functools.partial(power))
        for rule in (power, functools.partial(power, exponent=2), Power(2), "added"):
            with self.subTest(rule):
                ends = {f"{POLICY}/exponent": (0, 1)}
                plan = sm.plan(THREE, set={POLICY: rule}, most=ends, require="round_s <= 406 s", seeds=1)
                self.assertAlmostEqual(plan.value, 0.5, delta=0.02)  # 900 · √5 / (1 + √3 + √5) = 405

    def test_have_the_types_of_their_parameters(self):
        seen = []

        def rule(r, needed, count: int = 1, whole=2, cap=np.inf, name="a", flag=False, data=range(3)):
            seen.append((needed, count, whole, cap, name, flag))
            return r.shards

        given = {"type": rule, "needed": [1], "count": -2, "whole": 3, "flag": True}
        stored = sm.run(THREE, set={REWARD: given}).config["incentives"]["reward"]
        self.assertEqual(stored, {**given, "type": "rule (Python)", "name": "a"})
        self.assertEqual(repr(seen[0]), "([1], -2, 3, inf, 'a', True)")
        for key, value, words in (("needed", None, "required"), ("count", 0.5, "whole"), ("data", 1, "unknown key")):
            with self.assertRaisesRegex(sm.ConfigError, f"{REWARD}/{key}: .*{words}"):
                sm.run(THREE, set={REWARD: given, f"{REWARD}/{key}": value})

    def test_tell_runs_apart(self):
        folders = [f"{self.folder}/{exponent}" for exponent in (0, 1)]
        for exponent, folder in enumerate(folders):
            sm.run(THREE, set={POLICY: functools.partial(power, exponent=exponent)}, out=folder)
        self.assertIn(f"{POLICY}/exponent", str(sm.diff(*folders)))
        self.assertIn("exponent 0", sm.report(folders, out=f"{self.folder}/both.html").read_text())

    def test_stop_a_resume_only_if_the_config_changes_them(self):
        for number, on_round in enumerate((stop, None)):
            folder = f"{self.folder}/{number}"
            sm.run(THREE, set={POLICY: {"type": power, "exponent": 1}}, out=folder, on_round=on_round)
            with self.assertRaises(sm.ConfigError):
                sm.run(THREE, set={POLICY: {"type": power, "exponent": 2}}, out=folder, resume=True)
            with self.assertWarnsRegex(RuntimeWarning, "a change of .*`exponent`"):
                sm.run(THREE, set={POLICY: functools.partial(power, exponent=2)}, out=folder, resume=True)

    def test_and_labels_are_not_changed_by_runs(self):
        rules = [Power(1), Power(2)]
        first = sm.sweep(THREE, {REWARD: rules}, seeds=1, out=self.folder)
        with self.assertWarnsRegex(RuntimeWarning, "an earlier call left in `calls`"):
            self.assertEqual(sm.run(THREE, set={REWARD: rules[0]}).config["incentives"]["reward"]["calls"], 0)
        self.assertEqual([rule.calls for rule in rules], [12, 6])
        warnings.simplefilter("error")
        again = sm.sweep(THREE, {REWARD: rules}, seeds=1, out=self.folder, resume=True)
        for sweep in (first, again):
            self.assertEqual(sweep.runs["reward"].tolist(), ["Power, exponent 1", "Power, exponent 2"])


class Names(InFolder):
    def test_a_later_rule_replaces_an_earlier_one(self):
        for weight in range(120):
            sm.add_member("policy", "cell")(lambda r, weight=weight: [weight, 1, 0])
        self.assertEqual(sm.run(THREE, set={POLICY: "cell"}).config["allocation"]["policy"]["weight"], 119)
        self.assertEqual(sm.members("policy")["name"].tolist().count("cell"), 1)
        with self.assertRaisesRegex(sm.ConfigError, "is taken"):
            sm.add_member("reward", "work")(power)
        with self.assertRaisesRegex(sm.ConfigError, "expected 'policy'"):
            sm.add_member(power)

    def test_a_sweep_file_takes_functions(self):
        axis = {"pointer": POLICY, "values": [lambda r: r.tokens, lambda r: r.tokens**0]}
        file = {"base": "stake-mine", "set": {f"/{key}": THREE[key] for key in THREE} | {REWARD: power}, "axes": [axis]}
        times = sm.sweep(file, seeds=1, metrics=["round_s"]).runs["round_s"]
        self.assertEqual(times.round(-1).tolist(), [500, 300])
        self.assertIn("<lambda> 2", sm.plan(file, least="round_s", seeds=2).answer)

    def test_a_deviation_takes_a_function(self):
        senders = set()
        deviation = {"name": "mine", "group": "group0", "set": {"/behavior": lambda r: senders.add(r.miner) or r.update}}
        sm.incentives(LEARNING, set={"/game": {"deviations": [deviation], "coalitions": False, "dynamics": False}})
        self.assertEqual(senders, {0})

    def test_a_sweep_with_a_goal_skips_an_illegal_cell(self):
        grid = {"/protocol/dispatch": [None, {"queue": "guided"}], "/protocol/mode": ["synchronous", "asynchronous"]}
        plain, custom = (
            sm.sweep(THREE, grid, least="round_s", seeds=1, set={REWARD: reward}) for reward in ("stake", power)
        )
        # Own code may draw without the seed.
        self.assertEqual(custom.answer.partition(" Not confirmed")[0], plain.answer)

    def test_calls_on_two_threads_keep_their_namesakes_apart(self):
        def round_s(exponent):
            sweep = sm.sweep(THREE, {POLICY: [lambda r: r.tokens**exponent]}, seeds=3, metrics=["round_s"])
            return round(sweep.runs["round_s"].mean(), -1)

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            self.assertEqual(list(pool.map(round_s, [0, 1, 0, 1])), [300, 500, 300, 500])


class Contracts(InFolder):
    def test_shards_are_mean_shards(self):
        unequal = {"/task/shard_time": {"type": "uniform", "minimum": 0.99, "maximum": 1.01}}
        falling = {**ASYNCHRONOUS, "/incentives/emission_schedule": {"type": "inverse", "decay": 0.1}}
        for changes in ({}, unequal, falling, {**unequal, "/incentives/rounds_per_epoch": 2}):
            seen = []
            run = sm.run(THREE, set={**changes, REWARD: lambda r, seen=seen: seen.append(r.shards) or r.work})
            np.testing.assert_allclose(np.sum(seen), run.summary["useful_shards"], 1e-9)

    def test_colluders_see_the_last_aggregate(self):
        attacks = (
            {"type": lambda r: -r.last_aggregate, "knowledge": known} for known in ("honest_updates", "own_data")
        )
        np.testing.assert_array_equal(*(sm.run(LEARNING, set={BEHAVIOR: attack}).parameters for attack in attacks))

    def test_global_generators_follow_the_seed(self):
        changes, before = {POLICY: lambda r: np.random.random(3)}, np.random.get_state()[1].tolist()
        times = [sm.run(THREE, seed=seed, set=changes).summary["virtual_time_s"] for seed in (1, 1, 2)]
        self.assertTrue(times[0] == times[1] != times[2])
        self.assertEqual(np.random.get_state()[1].tolist(), before)
        self.assertTrue(sm.stress(THREE, set=changes | {REWARD: changes[POLICY]}, messages=100).passed)

    def test_stress_names_a_rule_that_does_not_repeat(self):
        stress = sm.stress(THREE, set={POLICY: lambda r: [1 + byte for byte in os.urandom(3)]}, messages=100)
        self.assertRegex(stress.answer, "The fault is in your code. Your policy .* two results")

    def test_checkpoints_keep_attributes(self):
        class Counting:
            def __init__(self):
                self.counts, self.lock = collections.defaultdict(lambda: 1), threading.Lock()

            def __call__(self, r):
                self.counts[0] += self.counts[r.round]
                return [self.counts[0], 1, 1]

        for pointer in (POLICY, REWARD):
            folder = self.enterContext(tempfile.TemporaryDirectory())  # It is empty, so a run may have it.
            with self.assertWarnsRegex(RuntimeWarning, "pickle cannot store the attribute `lock`"):
                sm.run(THREE, set={pointer: Counting()}, out=folder, on_round=stop)
                resumed = sm.run(THREE, set={pointer: Counting()}, out=folder, resume=True)
            self.assertEqual(resumed.digest, sm.run(THREE, set={pointer: Counting()}).digest)
        with self.assertRaisesRegex(sm.ConfigError, "with force=True"):
            sm.run(THREE, out=folder)

    def test_each_miner_has_its_own_object_of_a_behaviour(self):
        @sm.add_member("behavior")
        class Replay:
            def __init__(self):
                self.last = 0

            def __call__(self, r):
                sent, self.last = self.last + 0 * r.update, r.update
                return sent

        def replay(r):
            sent, r.state[0] = r.state[0].copy(), r.update
            return sent

        def parameters(behavior, **more):
            return sm.run(LEARNING, set={"/miners/1/count": 3, BEHAVIOR: behavior}, **more).parameters

        np.testing.assert_array_equal(parameters("Replay"), parameters(replay))
        parameters("Replay", out=self.folder, on_round=stop)
        np.testing.assert_array_equal(parameters("Replay", out=self.folder, resume=True), parameters(replay))

    def test_an_exception_in_the_last_payment_arrives(self):
        with self.assertRaises(ZeroDivisionError):
            sm.run(THREE, set={**ASYNCHRONOUS, REWARD: lambda r: 1 / 0})

    def test_nodes_that_share_memory_get_a_warning(self):
        last = {}

        def momentum(r):
            last["step"] = 0.5 * last.get("step", 0) + r.updates.mean(0)
            return last["step"]

        with self.assertWarnsRegex(RuntimeWarning, "several nodes"):
            sm.run(LEARNING, set={"/aggregation": momentum, "/exchange": {"type": "tree", "aggregators": 2}})


def pay(run):
    return (100 * run.miners.reward / run.miners.reward.sum()).round().tolist()


class Arguments(InFolder):
    def test_varying_an_option_keeps_what_the_constructor_did_not_set(self):
        class Blend:
            def __init__(self, alpha=0.5, percent=100, **more):
                self.alpha, self.percent, self.floor, self.fitted = alpha, percent / 100, more.get("floor", 0), np.ones(3)

            def __call__(self, r):
                return self.alpha * self.percent * self.fitted + self.floor

        rule = Blend(0.75, percent=50, floor=10)
        rule.fitted = np.array([50, 20, 0])
        with self.assertWarnsRegex(RuntimeWarning, "`fitted`, so it is kept; if it depends on `alpha`"):
            self.assertEqual(pay(sm.run(THREE, set={REWARD: {"type": rule, "alpha": 2}})), [60, 30, 10])
        with self.assertWarnsRegex(RuntimeWarning, "`percent`, and sets it anew"):
            sm.run(THREE, set={REWARD: {"type": rule, "percent": 2}})
        warnings.simplefilter("error")
        self.assertEqual(pay(sm.run(THREE, set={REWARD: {"type": Power(2), "exponent": 1}})), [11, 33, 56])

    def test_an_added_object_is_stored_as_it_runs(self):
        rule = sm.add_member("reward", "later")(Power(1))
        rule.exponent = 0
        self.assertEqual(pay(sm.run(THREE, set={REWARD: {"type": "later", "exponent": 1}})), [11, 33, 56])
        self.assertEqual(sm.run(THREE, set={REWARD: "later"}).config["incentives"]["reward"]["exponent"], 0)
        with self.assertWarnsRegex(RuntimeWarning, "is no text"):
            sm.add_member("reward", power)

    def test_none_gets_a_warning(self):
        for changes in ({REWARD: {"type": power, "exponent": None}}, {REWARD: power, f"{REWARD}/exponent": None}):
            with self.assertWarnsRegex(RuntimeWarning, "null stands for the default of `exponent`, 1"):
                sm.run(THREE, set=changes)

    def test_a_list_is_an_option(self):
        def tiers(r, limits=(200, 400)):
            return 1 + np.digitize(r.shards, limits)

        for rule in (functools.partial(tiers, limits=(50, 200)), {"type": tiers, "limits": [50, 200]}):
            run = sm.run(THREE, set={REWARD: rule})
            self.assertEqual((pay(run), run.config["incentives"]["reward"]["limits"]), ([25, 38, 38], [50, 200]))

    def test_a_written_byzantine_share_reaches_the_rule_also_from_the_stored_config(self):
        seen = []
        sm.add_member("aggregation", "shared")(lambda r, byzantine_share=0.1: seen.append(byzantine_share) or r.updates[0])
        for written, expected in (({}, 0.1), ({"byzantine_share": "30 %"}, 0.3)):
            seen.clear()
            sm.run(sm.run(LEARNING, set={"/aggregation": {"type": "shared", **written}}).config)
            self.assertEqual(seen, [expected] * 12)


class Classes(InFolder):
    def assert_resumes(self, config, changes):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        sm.run(config, set=changes, out=folder, on_round=stop)
        resumed, straight = sm.run(config, set=changes, out=folder, resume=True), sm.run(config, set=changes)
        self.assertEqual((resumed.digest, pay(resumed)), (straight.digest, pay(straight)))

    def test_draws_of_a_constructor_follow_the_seed(self):
        class Drawn:
            def __init__(self):
                self.scale = np.random.uniform(1, 2)

            def __call__(self, r):
                return r.tokens**self.scale if hasattr(r, "tokens") else self.scale * r.updates[0]

        for family, pointer in (("policy", POLICY), ("reward", REWARD), ("aggregation", "/aggregation")):
            sm.add_member(family)(Drawn)
            self.assert_resumes(LEARNING, {pointer: "Drawn"})
        self.assertNotEqual(*(pay(sm.run(THREE, seed=seed, set={REWARD: "Drawn"})) for seed in (1, 2)))

    def test_a_generator_gets_a_warning(self):
        @sm.add_member("policy")
        class Lottery:
            def __init__(self):
                self.rng = np.random.default_rng(0)

            def weigh(self, r):
                return self.rng.random(3)

        with self.assertWarnsRegex(RuntimeWarning, "generator of its own"):
            sm.run(THREE, set={POLICY: "Lottery"})

    def test_checkpoints_keep_slots_and_methods(self):
        @sm.add_member("reward")
        class Phases:
            __slots__ = ("phase", "power")

            def __init__(self):
                self.power, self.phase = 0, self.first

            def first(self):
                self.phase = self.rising

            def rising(self):
                self.power += 1

            def __call__(self, r):
                self.phase()
                return r.tokens**self.power

        self.assert_resumes(THREE, {REWARD: "Phases"})

    def test_an_aggregation_writes_to_the_users_log(self):
        rounds = []

        @sm.add_member("aggregation")
        class Logging:
            def __init__(self):
                self.log = rounds

            def __call__(self, r):
                self.log.append(r.round)
                return r.updates[0]

        sm.run(LEARNING, set={"/aggregation": "Logging"})
        self.assertEqual(rounds, [1, 2, 3, 4, 5, 6])


class Mistakes(InFolder):
    def write_sweep(self, name):
        sweep = {"base": "base.json", "axes": [{"pointer": "/rounds", "values": [2]}], "repetitions": 1, "metrics": ["round_s"]}
        pathlib.Path(self.folder, "base.json").write_text(json.dumps({**THREE, "incentives": {"reward": name}}))
        pathlib.Path(self.folder, "sweep.json").write_text(json.dumps(sweep))
        return f"{self.folder}/sweep.json"

    def test_resuming_notices_a_member_that_the_base_names(self):
        file, out = self.write_sweep("in_base"), f"{self.folder}/out"
        sm.add_member("reward", "in_base")(lambda r: r.shards)
        sm.sweep(file, out=out)
        sm.add_member("reward", "in_base")(lambda r: r.shards**0)
        with self.assertWarnsRegex(RuntimeWarning, "a change of your reward in_base"):
            sm.sweep(file, seeds=2, out=out, resume=True)

    def test_resuming_a_script_notices_its_other_modules(self):
        script = "import stakemine as sm, settings\nsm.add_member('reward', 'mine')(lambda r: r.tokens**settings.POWER)"
        pathlib.Path(self.folder, "rules.py").write_text(f"{script}\nsm.main()")
        words = [sys.executable, "-B", "rules.py", "sweep", self.write_sweep("mine"), "--out", "out", "--resume"]
        is_repeated = []
        for text in ("POWER = 1", "# A comment is no change.\nPOWER = 1", "POWER = 0"):
            pathlib.Path(self.folder, "settings.py").write_text(text)
            done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=True)
            is_repeated.append("computed again" in done.stderr)
        self.assertEqual(is_repeated, [False, False, True])

    def test_stress_blames_the_rule(self):
        for last in (1, 3):
            stress = sm.stress(THREE, set={POLICY: lambda r, last=last: r.weights * (r.round < last)}, messages=100)
            self.assertFalse(stress.passed)
            self.assertRegex(stress.answer, f"^The fault is in your code.*in round {last}, your policy")

    def test_stress_blames_a_rule_that_fails_only_on_threads_also_in_the_replay(self):
        rule = "lambda r: r.weights * (r.round != 3 or abs(r.now_s - 1000.08) < 1e-6)"  # This time is simulated.
        script = f"import stakemine as sm\nsm.add_member('policy', 'mine')({rule})\nsm.main()"
        pathlib.Path(self.folder, "rules.py").write_text(script)
        pathlib.Path(self.folder, "c.json").write_text(json.dumps({**THREE, "allocation": {"policy": "mine"}}))
        for more in (["--out=out", "--messages=100"], ["--replay=out/recording.csv"]):
            words = [sys.executable, "rules.py", "stress", "c.json", *more]
            done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertRegex(done.stdout, "The fault is in your code. A run on threads ended: .*your policy")

    def test_an_exception_tells_of_memory_from_an_earlier_call(self):
        memory = {"score": 0}

        def average(r):
            memory["score"] = memory["score"] + r.work
            return memory["score"]

        sm.run(THREE, set={REWARD: average})
        with self.assertRaises(ValueError) as caught:
            sm.run(THREE, set={REWARD: average, "/miners/0/count": 2})
        self.assertIn("an earlier call left in `memory`", str(caught.exception.__notes__))


if __name__ == "__main__":
    unittest.main()
