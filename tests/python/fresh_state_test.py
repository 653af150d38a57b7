# SPDX-License-Identifier: Apache-2.0
"""Each run gives a user's functions a fresh state, wherever they keep it."""

import collections
import functools
import itertools
import os
import tempfile
import threading
import unittest
import warnings

import stakemine as sm

import numpy as np

REWARD, BEHAVIOR = "/incentives/reward", "/miners/1/behavior"
SHARDS = {
    "seed": 1,
    "rounds": 6,
    "task": {"type": "synthetic", "shards": 50},
    "miners": [{"name": "m", "count": 6, "stake": {"type": "uniform", "minimum": 1, "maximum": 10}}],
    "runtime": {"threads": 1},
}
LEARNING = {
    **SHARDS,
    "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 200}},
    "miners": [{"count": 6}, {"count": 2}],
    "aggregation": "trimmed_mean",
}
scores = 0


def with_state(r):
    r.state[0] = 0.9 * r.state[0] + r.work
    return r.state[0]


class InAttribute:
    def __init__(self):
        self.score = 0

    def __call__(self, r):
        self.score = 0.9 * self.score + r.work
        return self.score


def in_global(r):
    global scores
    scores = 0.9 * scores + r.work
    return scores


def in_array():
    score = np.zeros(6)

    def reward(r):
        score[:] = 0.9 * score + r.work
        return score

    return reward


def in_list():
    history = []

    def reward(r):
        history.append(0.9 * (history[-1] if history else 0) + r.work)
        return history[-1]

    return reward


def growing_attack(r):
    r.state[0] += 1
    return -r.state[0] * r.visible_mean


def digests_of(reward, **options):
    return sm.sweep(SHARDS, {REWARD: [reward]}, seeds=3, new_seeds=False, **options).runs["digest"].tolist()


class Quiet(unittest.TestCase):
    def setUp(self):
        caught = warnings.catch_warnings()
        caught.__enter__()
        self.addCleanup(caught.__exit__)
        warnings.filterwarnings("error", ".*`state`")


class State(Quiet):
    def test_of_a_reward_lasts_for_one_run(self):
        seen = []

        def reward(r):
            seen.append(r.state.copy())
            r.state[1] += r.work
            return r.work

        for _ in range(2):
            run = sm.run(SHARDS, set={REWARD: reward})
        self.assertEqual([state.sum() for state in seen], 2 * [0, 50, 100, 150, 200, 250])
        self.assertEqual(seen[0].shape, (2, len(run.miners)))

    def test_of_a_behaviour_belongs_to_one_miner(self):
        by_round = sm.run(LEARNING, set={BEHAVIOR: lambda r: -r.round * r.visible_mean})
        run = sm.run(LEARNING, set={BEHAVIOR: growing_attack})
        self.assertEqual(run.digest, by_round.digest)
        self.assertEqual(run.summary["attack"]["baselines"], by_round.summary["attack"]["baselines"])

    def test_is_part_of_checkpoints(self):
        def stop(r):
            if r.round == 3:
                raise StopIteration

        changes = {REWARD: with_state, BEHAVIOR: growing_attack, "/miners/0/stake": SHARDS["miners"][0]["stake"]}
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(len(sm.run(LEARNING, set=changes, out=f"{folder}/run", on_round=stop).rounds), 3)
            resumed = sm.run(LEARNING, set=changes, out=f"{folder}/run", resume=True)
        self.assertEqual(resumed.digest, sm.run(LEARNING, set=changes).digest)

    def test_counts_only_real_payments(self):
        counts = {}

        def reward(r):
            counts[r.round] = r.state[0, 0]
            r.state[0] += 1
            return r.work

        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 1}}
        sm.run(SHARDS, rounds=12, set={REWARD: reward, "/protocol": protocol})
        self.assertEqual(counts, {12: 0})  # All rounds are paid as one window.


class OtherMemory(Quiet):
    def test_is_set_back_in_a_study(self):
        expected = [sm.run(SHARDS, seed=seed, set={REWARD: with_state}).digest for seed in (1, 2, 3)]
        for reward in (with_state, InAttribute(), in_global, in_array(), in_list()):
            with self.subTest(reward):
                self.assertEqual(digests_of(reward), expected)

    def test_stays_between_calls(self):
        reward = InAttribute()
        sm.run(SHARDS, set={REWARD: reward})
        with self.assertWarnsRegex(RuntimeWarning, "an earlier call left in `score`"):
            digests_of(reward)  # Each of its runs begins there.
        self.assertAlmostEqual(reward.score.sum(), 50 * (1 - 0.9**12) / 0.1)

    def test_arrays_keep_the_entries_of_all_calls(self):
        def logging(r):
            table[seed, r.round - 1] = 1
            return r.tokens

        warnings.simplefilter("ignore")
        for pointer in (REWARD, "/allocation/policy"):
            table = np.zeros((3, 6))
            for seed in range(3):
                sm.run(SHARDS, seed=seed, set={pointer: logging})
            self.assertTrue(table.all())

    def test_is_set_back_for_baselines(self):
        strength = collections.Counter()

        def attack(r):
            strength[r.miner] += 1
            return -strength[r.miner] * r.visible_mean

        run, expected = (sm.run(LEARNING, set={BEHAVIOR: behavior}) for behavior in (attack, growing_attack))
        self.assertEqual(run.summary["attack"]["baselines"], expected.summary["attack"]["baselines"])

    def test_stays_readable_and_keeps_the_changes_of_the_user(self):
        reward = InAttribute()
        first = sm.run(SHARDS, set={REWARD: reward})
        self.assertAlmostEqual(reward.score.sum(), 50 * (1 - 0.9**6) / 0.1)
        reward.score = np.array([1000.0, 0, 0, 0, 0, 0])
        changed = sm.run(SHARDS, set={REWARD: reward})
        self.assertGreater(changed.miners.reward[0], 2 * first.miners.reward[0])

    def test_logs_keep_the_calls_of_all_runs(self):
        calls, by_label, labels = [], {}, ["a"]

        class Logging:
            def __init__(self):
                self.calls = []

            def __call__(self, r):
                calls.append(r.round)
                self.calls.append(r.round)
                by_label.setdefault(labels[0], []).append(r.round)
                return r.work

        reward, rounds = Logging(), 3 * [1, 2, 3, 4, 5, 6]
        digests_of(reward)
        labels[0] = "b"
        digests_of(reward)
        self.assertEqual((calls, reward.calls, by_label), (2 * rounds, 2 * rounds, {"a": rounds, "b": rounds}))

    def test_gets_a_warning_if_it_cannot_be_set_back(self):
        numbers, calls = itertools.count(1), []

        def counting(r):
            calls.append(r.round)
            return r.work + len(calls)

        with self.assertWarnsRegex(RuntimeWarning, "/incentives/reward: the list `calls` keeps the calls"):
            digests_of(counting)
        with self.assertWarnsRegex(RuntimeWarning, "the iterator `numbers` cannot be set back"):
            digests_of(lambda r: r.work + next(numbers))

    def test_gets_a_warning_if_it_is_a_generator(self):
        generator = np.random.default_rng(1)

        def notes_of(pointer, function):
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                return str(sm.sweep(SHARDS, {pointer: [function]}, seeds=2, metrics=["round_s"]).findings)

        self.assertRegex(
            notes_of("/allocation/policy", lambda r: generator.random(6)), "repeat the same draws.*`r.rng`"
        )
        self.assertRegex(notes_of(REWARD, lambda r: generator.random(6)), "repeat the same draws.*`r.rng`")
        self.assertNotIn("same draws", notes_of("/allocation/policy", lambda r: (r.rng or generator).random(6)))
        with self.assertRaisesRegex(AttributeError, "get no `rng`"):
            sm.run(SHARDS, on_round=lambda r: r.rng)

    def test_gets_a_warning_in_runs_at_the_same_time(self):
        if len(os.sched_getaffinity(0)) < 2:
            self.skipTest("one core runs one run at a time")
        both, reward = threading.Barrier(2, timeout=60), InAttribute()

        def waiting(r):
            both.wait()
            return reward(r)

        with self.assertWarnsRegex(RuntimeWarning, "runs at the same time share"):
            sm.sweep(SHARDS, {REWARD: [waiting]}, seeds=2, threads=2, new_seeds=False)

    def test_gets_a_warning_in_a_resumed_run(self):
        def stop(r):
            raise StopIteration

        def enclosing():
            seen = np.zeros(6)
            return functools.partial(lambda r, step: np.add(seen, step, out=seen), step=1)

        for pointer in (REWARD, "/allocation/policy"):
            with tempfile.TemporaryDirectory() as folder:
                sm.run(SHARDS, set={pointer: enclosing()}, out=f"{folder}/run", on_round=stop)
                with self.assertWarnsRegex(RuntimeWarning, "no checkpoint has"):
                    sm.run(SHARDS, set={pointer: enclosing()}, out=f"{folder}/run", resume=True)


class Rewards(unittest.TestCase):
    def test_get_stakes_in_tokens(self):
        for factor in (1, 1e12):  # Huge stakes have a coarser unit.
            stakes, seen = [factor, 3 * factor, 5 * factor], []

            def reward(r, seen=seen):
                seen.append(r)
                return r.tokens**2

            run = sm.run(SHARDS, set={"/miners": [{"stake": stake} for stake in stakes], REWARD: reward})
            self.assertEqual(seen[0].tokens.tolist(), stakes)
            self.assertEqual(seen[0].stake.dtype, np.int64)
            np.testing.assert_allclose(run.miners.reward / run.miners.reward.sum(), np.array([1, 9, 25]) / 35, 1e-6)

    def test_survive_the_changes_of_a_study(self):
        game = {"deviations": [{"name": "zeros", "group": "m", "set": {"/behavior": "free_rider"}}], "pairs": 64}
        game["repairs"] = [{"pointer": "/incentives/slashing/wrong_result", "values": [0, 0.5]}]
        network = {
            **SHARDS,
            "miners": [{"name": "m", "count": 5, "stake": 10, "work_cost": 12_000_000}],
            "protocol": {"verification": {"type": "audit", "probability": 0.2}},
            "game": {**game, "coalitions": False, "dynamics": False},
        }
        named, custom = (sm.incentives(network, set={REWARD: reward}).repairs for reward in ("work", lambda r: r.work))
        self.assertTrue(custom.equals(named))
        self.assertEqual(float(custom["high"].iloc[0]), 0.5)


if __name__ == "__main__":
    unittest.main()
