# SPDX-License-Identifier: Apache-2.0
"""Laws of random private configs: no noise is used twice, and epsilon covers every release in the history.

PRIVACY_CASES sets the number of further configs, and PRIVACY_SEED chooses others.
"""

import copy
import csv
import functools
import json
import os
import pathlib
import random
import subprocess
import tempfile
import unittest

import numpy as np

import stakemine as sm

PROGRAM = pathlib.Path(sm.__path__[0]).parents[1] / "tools" / "stakemine" / "stakemine"
CASES, SEED = int(os.environ.get("PRIVACY_CASES", "40")), int(os.environ.get("PRIVACY_SEED", "1"))
MINERS, NOISE, DELTA = 8, 40, 1e-5
MOMENTUM = {"type": "sgd", "momentum": 0.5}
TOP_K = [{"type": "top_k", "share": 0.5}]
DEADLINE = {"/protocol/deadline": "1 s"}
VALIDATORS = {"/validators": [{"name": "v", "count": 4}]}
FAILED_VOTE = {
    **VALIDATORS,
    **DEADLINE,
    "/consensus": {"type": "quorum", "timeout": "200 ms", "attempts": 1},
    "/faults/partitions": [{"groups": ["v"], "type": "window", "until": "400 ms"}],
}
LOSS = {**DEADLINE, "/faults/loss": {"rate": 0.25}}
FEEDBACK = {"/exchange/compression": TOP_K, "/exchange/error_feedback": 1}
OVERLAP = {"/exchange/compression": TOP_K, "/protocol/verification": {"type": "overlap", "threshold": 0.5}}
MASKS = {"/privacy/secure_aggregation": {"dropout": 0.3, "colluding": 0}}
ASYNCHRONOUS = {"/protocol/mode": "asynchronous", "/protocol/asynchronous/buffer": 3}
FEATURES = {
    "lost messages": LOSS,
    "duplicates": {"/faults/duplicates": {"rate": 0.3}},
    "crashes": {**DEADLINE, "/faults/churn": [{"type": "exponential", "up": "1 s", "down": "0.5 s"}]},
    "quorum": {"/protocol/quorum": 0.5},
    "clients": {"/task/training/clients_per_round": 5},
    "poisson": {"/task/training/clients_per_round": 5, "/task/training/client_sampling": "poisson"},
    "over-provisioning": {"/task/training/clients_per_round": 4, "/protocol/over_provisioning": 0.5},
    "top_k": {"/exchange/compression": TOP_K},
    "error feedback": FEEDBACK,
    "overlap": OVERLAP,
    "reputation": {**OVERLAP, "/protocol/reputation": {"applies_to": ["aggregation"]}},
    "failed vote": FAILED_VOTE,
    "ratings": {
        **VALIDATORS,
        "/consensus": {"type": "yuma", "rating_deadline": "1 s"},
        "/incentives/reward": "consensus",
    },
    "robust rule": {"/aggregation/type": "coordinate_median"},
    "refusing rule": {"/aggregation/type": "trimmed_mean", "/aggregation/byzantine_weight": 1e6},
    "tree": {"/exchange/type": "tree", "/exchange/fan_in": 3},
    "all_reduce": {"/exchange/type": "all_reduce"},
    "all_gather": {"/exchange/type": "all_gather"},
    "float32": {"/task/precision": "float32"},
    "secure aggregation": MASKS,
    "masked quorum": {**MASKS, "/protocol/quorum": 0.75},
    "masked over-provisioning": {**MASKS, "/protocol/over_provisioning": 0.2},
    "common grid": {**MASKS, "/exchange/compression": [{"type": "quantize", "bits": 8}]},
    "clipping coordinator": {"/privacy/noise_by": "coordinator", "/aggregation/pre": ["norm_clipping"]},
    "leaders": {**VALIDATORS, "/consensus": {"type": "quorum", "leader": {"check": 0}}},
    "trusted coordinator": {"/privacy/noise_by": "coordinator"},
    "asynchronous": ASYNCHRONOUS,
    "large buffer": {**ASYNCHRONOUS, "/protocol/asynchronous/buffer": 2 * MINERS},
    "stale updates": {**ASYNCHRONOUS, "/protocol/asynchronous/max_staleness": 1},
    "jitter": {"/network/link/jitter": 0.002},
    "reordering": {"/faults/reordering": {"rate": 0.3}},
    "pauses": {**DEADLINE, "/faults/churn": [{"type": "window", "from": "30 ms", "until": "90 ms", "effect": "pause"}]},
    "partition": {**DEADLINE, "/faults/partitions": [{"groups": ["group0"], "type": "window", "until": "400 ms"}]},
    "hub outage": {**DEADLINE, "/faults/hub_outage": [{"from": 0, "until": "400 ms"}]},
    "pay by contribution": {"/incentives/reward": "contribution"},
    "rule with memory": {"/aggregation/type": "centered_clipping"},
    "private steps": {
        "/privacy/unit": "record",
        "/aggregation/weighting": "samples",
        "/task/training": {"type": "federated_averaging", "local_steps": 2},
    },
}
ON_THE_WAY = ["lost messages", "duplicates", "jitter", "reordering", "pauses", "partition", "failed vote", "ratings"]
# These pairs change who reads a release, or when. Every run of the test has all of them.
PAIRS = {
    "secure aggregation": ["private steps", "tree", "leaders"],
    "private steps": ["common grid", "masked quorum", "masked over-provisioning"],
    "asynchronous": [*ON_THE_WAY, "private steps", "error feedback", "clients", "clipping coordinator"],
    "trusted coordinator": ["asynchronous", "large buffer", "stale updates"],
    "tree": [*ON_THE_WAY, "hub outage", "overlap", "pay by contribution", "rule with memory"],
    "all_reduce": [*ON_THE_WAY, "quorum", "over-provisioning", "robust rule"],
}
TRAININGS = [
    {"type": "distributed_gradient"},
    {"type": "distributed_gradient", "batch_share": 0.5},
    {"type": "distributed_gradient", "worker_momentum": 0.5},
    {"type": "federated_averaging", "local_steps": 2, "batch_share": 0.5},
    {"type": "federated_averaging", "local_steps": 3, "local_optimizer": MOMENTUM},
    {"type": "federated_averaging", "local_steps": 1, "server_optimizer": "adam"},
    {"type": "scaffold"},
]


def network(unit, training, changes, seed=1):
    """All miners add equally much to a sum, so that each has the whole noise multiplier."""
    config = {
        "seed": seed,
        "rounds": 6,
        "task": {
            "type": "learning",
            "data": {"type": "make_classification", "n_samples": 100, "n_features": 40},
            "placement": "iid",
            "training": training,
        },
        "miners": [{"count": MINERS, "speed": {"type": "uniform", "minimum": 1e5, "maximum": 1e6}}],
        "aggregation": {"type": "mean", "weighting": "equal" if unit == "miner" else "samples"},
        "privacy": {"unit": unit, "clip": 1, "noise_multiplier": NOISE, "delta": DELTA},
        "report": {"privacy_costs": False, "attack_baselines": False},
    }
    config = json.loads(json.dumps(config))
    for pointer, value in changes.items():
        *sections, key = pointer.split("/")[1:]
        functools.reduce(lambda at, name: at.setdefault(name, {}), sections, config)[key] = copy.deepcopy(value)
    return config


def is_legal(config):
    try:
        sm.validate(config)
    except sm.ConfigError:
        return False
    return True


def random_networks():
    """Each pair and then each feature in turn, with up to three others."""
    draw = random.Random(SEED)
    pairs = [[first, other] for first, others in PAIRS.items() for other in others]
    for wanted in pairs + [[list(FEATURES)[case % len(FEATURES)]] for case in range(CASES)]:
        for _ in range(200):
            names = [*draw.sample(list(FEATURES), draw.randint(0, 3)), *wanted]
            changes = {pointer: value for name in names for pointer, value in FEATURES[name].items()}
            config = network(draw.choice(["record", "miner"]), draw.choice(TRAININGS), changes, draw.randrange(10**6))
            if is_legal(config):
                yield config
                break
        else:
            raise AssertionError(f"privacy does not run with {wanted}")


# Each pair has once been counted too low, or is the reason for a rule of the count.
KNOWN = [
    network("record", TRAININGS[3], OVERLAP),
    network("miner", TRAININGS[4], FAILED_VOTE),
    network("miner", TRAININGS[0], {**FEEDBACK, **LOSS}),
    network("record", TRAININGS[4], LOSS),
    network("miner", TRAININGS[4], LOSS),
    network("miner", TRAININGS[0], FEATURES["tree"] | LOSS),
    network("record", TRAININGS[1], FEATURES["large buffer"] | FEATURES["trusted coordinator"]),
    network("record", TRAININGS[3], {**MASKS, **LOSS, "/faults/loss": {"rate": 0.04}}),
    network("record", TRAININGS[4], {**MASKS, **LOSS, "/faults/loss": {"rate": 0.04}}),
]


def tables_of(config):
    """Runs it, and returns the rows of miners.csv, rounds.csv and history.csv."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "config.json").write_text(json.dumps(config))
        command = [PROGRAM, "run", "config.json", "--out", "run", "--history", "--threads", "1"]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if not (folder / "run" / "history.csv").exists():
            raise AssertionError(done.stderr)
        files = [folder / "run" / f"{table}.csv" for table in ("miners", "rounds", "history")]
        return [list(csv.DictReader(file.read_text().splitlines())) for file in files]


def mark_releases(config, rounds, history):
    """Gives each row "is_released": whether its update has left the miner, or is in a trusted coordinator's sum."""
    given_up = {row["round"] for row in rounds if row.get("given_up") == "1"}
    for row in history:
        if "noise_by" in config["privacy"]:
            is_in_sum = row["outcome"] != "late" and row["round"] not in given_up
            row["is_released"] = bool(row["arrived_s"]) and is_in_sum
        else:
            row["is_released"] = bool(row["done_s"])


@functools.cache
def epsilon_of(rate, steps):
    request = {"query": "epsilon", "rate": rate, "rounds": steps, "noise_multiplier": NOISE, "delta": DELTA}
    return sm.calc("privacy", request)["epsilon"] if steps > 0 else 0


def counted_epsilons(config, rounds, history):
    """Each miner's epsilon by the history and the rules of the manual."""
    privacy, training = config["privacy"], config["task"]["training"]
    of_records = privacy["unit"] == "record"
    rate, steps = (training.get("batch_share", 1), training.get("local_steps", 1)) if of_records else (1, 1)
    is_asynchronous = "asynchronous" in config.get("protocol", {})
    hides_miners = privacy.get("noise_by") == "coordinator" and not of_records
    if hides_miners and "client_sampling" in training and not is_asynchronous:
        published = sum(row.get("given_up") != "1" for row in rounds)
        return [epsilon_of(training["clients_per_round"] / MINERS, published)] * MINERS
    remembers = "error_feedback" in config.get("exchange", {}) or (of_records and "local_optimizer" in training)

    def releases(miner):
        of_miner = [row for row in history if int(row["miner"]) == miner]
        read = [row for row in of_miner if row["is_released"]]
        if hides_miners:
            return len({row["round"] for row in read})
        if not remembers:
            return len(read)
        # An asynchronous update changes its miner's memory as soon as it is ordered.
        last_s = max((float(row["sent_s"]) for row in read), default=-1)
        return sum(float(row["sent_s"]) <= last_s for row in of_miner if row["done_s"] or is_asynchronous)

    return [epsilon_of(rate, releases(miner) * steps) for miner in range(MINERS)]


def watched(config):
    """Runs the config with a further miner that notes what it sees: the honest updates and the last aggregate."""
    updates, sums = {}, {}  # by round, because an asynchronous spy can have several updates in one

    def spy(view):
        updates[view.round] = list(view.visible)
        sums[view.round] = view.last_aggregate
        return np.zeros_like(view.update)

    sm.run({**config, "miners": [*config["miners"], {"behavior": spy}]}, threads=1, progress=False)
    return [update for of_round in updates.values() for update in of_round], list(sums.values())


def largest_cosine(vectors):
    rows = np.array([vector / np.linalg.norm(vector) for vector in vectors if vector.any()] or [[1.0]])
    return np.abs(np.triu(rows @ rows.T, 1)).max()


class PrivacyLaws(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.configs = [*KNOWN, *random_networks()]

    def test_epsilon_is_that_of_the_releases_in_the_history(self):
        released = 0
        for config in self.configs:
            with self.subTest(config=json.dumps(config)):
                miners, rounds, history = tables_of(config)
                mark_releases(config, rounds, history)
                reported = np.array([float(miner["epsilon"]) for miner in miners])
                np.testing.assert_allclose(reported, counted_epsilons(config, rounds, history), rtol=1e-6)
                released += np.count_nonzero(reported)
        self.assertGreater(released, MINERS * len(self.configs) * 3 / 4)

    def test_no_two_releases_have_the_same_noise(self):
        seen = 0
        for config in self.configs:
            with self.subTest(config=json.dumps(config)):
                updates, sums = watched(config)
                protects_sums = config["privacy"].keys() & {"secure_aggregation", "noise_by"}
                releases = sums if protects_sums else updates
                # The noise is so large that a release is nearly parallel to it.
                self.assertLess(largest_cosine(releases), 0.98)
                seen += len(releases)
        self.assertGreater(seen, MINERS * len(self.configs))

    def test_records_are_drawn_anew_after_a_failed_vote(self):
        for protection in ({}, FEATURES["secure aggregation"], FEATURES["trusted coordinator"]):
            with self.subTest(protection=protection):
                changes = {**FAILED_VOTE, **protection, "/rounds": 2, "/privacy/noise_multiplier": 0}
                updates, _ = watched(network("record", TRAININGS[1], changes))
                self.assertEqual(len({update.tobytes() for update in updates}), 2 * MINERS)

    def test_the_budget_holds_when_lost_updates_are_revealed(self):
        budget = epsilon_of(1, 10)
        for seed in range(5):
            changes = {**FEEDBACK, **LOSS, "/faults/loss": {"rate": 0.5}, "/rounds": 100, "/privacy/budget": budget}
            summary = sm.run(network("miner", TRAININGS[0], changes, seed), threads=1, progress=False).summary
            self.assertLess(summary["rounds"], 100)
            self.assertLessEqual(summary["privacy"]["epsilon"], budget)


if __name__ == "__main__":
    unittest.main()
