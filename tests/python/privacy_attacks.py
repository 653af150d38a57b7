# SPDX-License-Identifier: Apache-2.0
"""Attacks on neighbouring data sets never prove more than the claimed epsilon.

Each target holds one row. In one run all these rows push the first parameter, and in the other run they are zero. A
further miner notes every update that reaches the coordinator. The targets' noise is independent, so each is one trial.
If an event is r times as frequent in one run as in the other, the true epsilon is at least ln r.
"""

import math
import unittest

import numpy as np

import stakemine as sm

DELTA = 1e-5
EARLY = 20  # miners before the targets; `overlap` accepts the first updates of a round
LOCAL_STEPS = {
    "type": "federated_averaging",
    "local_steps": 1,
    "learning_rate": 0.01,
    "local_optimizer": {"type": "sgd", "momentum": 0.9},
}


def losing(rounds):
    """All assignments arrive, and all updates of the first rounds are lost."""
    windows = [{"from": start + 0.01, "until": start + 0.9} for start in range(rounds)]
    return {"rounds": rounds + 1, "protocol": {"deadline": "1 s"}, "faults": {"loss": {"windows": windows}}}


def observe(signal, sections, *, targets, size, training, label):
    """Returns the first number of each update [rounds seen, targets], and the largest epsilon of a target."""
    seen = []

    def spy(view):
        seen.append(view.visible[EARLY:, 0].copy())
        return np.zeros(size)

    rows = np.zeros((EARLY + targets, size))
    rows[:, 0] = signal
    task = {
        "type": "learning",
        "data": sm.Arrays(rows, np.full(len(rows), label), miner=np.arange(len(rows))),
        "model": {"type": "linear_regression", "bias": False},
        "training": training,
    }
    config = {
        "seed": 1 + signal,
        "task": task,
        "miners": [{"count": len(rows)}, {"behavior": spy}],
        "report": {"privacy_costs": False, "attack_baselines": False},
        **sections,
    }
    run = sm.run(config, progress=False)
    return np.array(seen), max(list(run.miners["epsilon"])[EARLY:-1])


def wilson_interval(hits, trials, deviations=3):
    middle = hits + deviations**2 / 2
    half = deviations * math.sqrt(hits * (trials - hits) / trials + deviations**2 / 4)
    return (middle - half) / (trials + deviations**2), (middle + half) / (trials + deviations**2)


def attack(event, sections, *, targets=2000, size=4, training="distributed_gradient", label=1e6):
    """Returns the epsilon that the event proves, and the one that the runs claim."""
    intervals, claims = [], []
    for signal in (0, 1):
        seen, claim = observe(signal, sections, targets=targets, size=size, training=training, label=label)
        intervals.append(wilson_interval(np.count_nonzero(event(seen)), targets))
        claims.append(claim)
    ratio = max((often[0] - DELTA) / rare[1] for often, rare in (intervals, intervals[::-1]))
    return math.log(max(1, ratio)), max(claims)


def privacy(unit, noise):
    return {"privacy": {"unit": unit, "clip": 1, "noise_multiplier": noise, "delta": DELTA}}


def epsilon_of_one_round(noise):
    request = {"query": "epsilon", "rate": 1, "rounds": 1, "noise_multiplier": noise, "delta": DELTA}
    return sm.calc("privacy", request)["epsilon"]


class NeighbouringDataSets(unittest.TestCase):
    """The lower limits show that each attack would find a count that leaves the releases out."""

    def test_updates_that_verification_rejects(self):
        sections = {
            "rounds": 20,
            **privacy("miner", 3),
            "exchange": {"compression": [{"type": "top_k", "share": 0.75}]},
            "protocol": {"verification": "overlap"},
        }
        proven, claimed = attack(lambda seen: seen.mean(axis=0) < -1.2, sections)
        self.assertLessEqual(proven, claimed)
        self.assertGreater(proven, epsilon_of_one_round(3))

    def test_two_updates_around_a_failed_vote(self):
        sections = {
            "rounds": 2,
            **privacy("miner", 100),
            "validators": [{"name": "v", "count": 4}],
            "consensus": {"type": "quorum", "timeout": "200 ms", "attempts": 1},
            "protocol": {"deadline": "10 s"},
            "faults": {"partitions": [{"groups": ["v"], "type": "window", "until": "200 ms"}]},
        }
        proven, claimed = attack(lambda seen: abs(seen[1] - seen[0]) < 1e-3, sections, training=LOCAL_STEPS, label=1.0)
        self.assertLessEqual(proven, claimed)

    def test_error_feedback_after_lost_updates(self):
        size = 144
        exchange = {"compression": [{"type": "top_k", "share": 1 / size}], "error_feedback": 1}
        sections = {**losing(40), **privacy("miner", 5), "exchange": exchange}
        proven, claimed = attack(lambda seen: seen[0] < 0, sections, targets=20_000, size=size)
        self.assertLessEqual(proven, claimed)
        self.assertGreater(proven, epsilon_of_one_round(5))

    def test_momentum_after_lost_updates(self):
        sections = {**losing(30), **privacy("record", 4)}
        proven, claimed = attack(lambda seen: seen[0] > 0.18, sections, training=LOCAL_STEPS)
        self.assertLessEqual(proven, claimed)
        self.assertGreater(proven, epsilon_of_one_round(4))


if __name__ == "__main__":
    unittest.main()
