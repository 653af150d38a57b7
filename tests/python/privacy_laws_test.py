# SPDX-License-Identifier: Apache-2.0
"""Laws of random private configs: no noise is used twice, and epsilon covers every release in the trace.

PRIVACY_CASES sets the number of configs, and PRIVACY_SEED chooses others.
"""

import collections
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
        functools.reduce(lambda at, name: at.setdefault(name, {}), sections, config)[key] = value
    return config


def is_legal(config):
    try:
        sm.validate(config)
    except sm.ConfigError:
        return False
    return True


def random_networks():
    """Each feature in turn, with up to three others."""
    draw = random.Random(SEED)
    for case in range(CASES):
        feature = list(FEATURES)[case % len(FEATURES)]
        for _ in range(200):
            names = [*draw.sample(list(FEATURES), draw.randint(0, 3)), feature]
            changes = {pointer: value for name in names for pointer, value in FEATURES[name].items()}
            config = network(draw.choice(["record", "miner"]), draw.choice(TRAININGS), changes, draw.randrange(10**6))
            if is_legal(config):
                yield config
                break
        else:
            raise AssertionError(f"privacy does not run with {feature}")


# Each pair has once been counted too low, or is the reason for a rule of the count.
KNOWN = [
    network("record", TRAININGS[3], OVERLAP),
    network("miner", TRAININGS[4], FAILED_VOTE),
    network("miner", TRAININGS[0], {**FEEDBACK, **LOSS}),
    network("record", TRAININGS[4], LOSS),
    network("miner", TRAININGS[4], LOSS),
    *(
        network("miner", TRAININGS[0], FEATURES[exchange] | FEATURES[other])
        for exchange, others in (
            ("tree", ("secure aggregation", "ratings")),
            ("all_reduce", ("quorum", "lost messages")),
        )
        for other in others
    ),
    network("record", TRAININGS[3], {**MASKS, **LOSS, "/faults/loss": {"rate": 0.04}}),
    network("record", TRAININGS[4], {**MASKS, **LOSS, "/faults/loss": {"rate": 0.04}}),
]


def run_traced(config):
    """Returns the rows of miners.csv and rounds.csv, and the events of the trace."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "config.json").write_text(json.dumps(config))
        command = [PROGRAM, "run", "config.json", "--out", "run", "--trace", "--threads", "1"]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if not (folder / "run" / "trace.json").exists():
            raise AssertionError(done.stderr)
        tables = [(folder / "run" / f"{table}.csv").read_text().splitlines() for table in ("miners", "rounds")]
        events = json.loads((folder / "run" / "trace.json").read_text())["traceEvents"]
        return *(list(csv.DictReader(lines)) for lines in tables), events


def work_in(events):
    """For each miner, the rounds in which it computed an update and those in which its update arrived."""
    miner_of_lane, current = {}, {}
    computed, arrived = collections.defaultdict(list), collections.defaultdict(list)
    for event in events:
        lane = event["pid"], event["tid"]
        if event["name"] == "thread_name" and event["args"]["name"].endswith("(group0)"):
            miner_of_lane[lane] = int(event["args"]["name"].split()[1])
        elif lane in miner_of_lane and event["name"] == "assignment":
            current[lane] = event["args"]["round"]
        elif lane in miner_of_lane and event["name"] in ("compute", "result"):
            (computed if event["name"] == "compute" else arrived)[miner_of_lane[lane]].append(current[lane])
    return computed, arrived


@functools.cache
def epsilon_of(rate, steps):
    request = {"query": "epsilon", "rate": rate, "rounds": steps, "noise_multiplier": NOISE, "delta": DELTA}
    return sm.calc("privacy", request)["epsilon"] if steps > 0 else 0


def counted_epsilons(config, rounds, events):
    """Each miner's epsilon by the trace and the rules of the manual."""
    privacy, training = config["privacy"], config["task"]["training"]
    of_records = privacy["unit"] == "record"
    rate, steps = (training.get("batch_share", 1), training.get("local_steps", 1)) if of_records else (1, 1)
    published = {int(row["round"]) for row in rounds if row.get("given_up") != "1"}
    if privacy.get("noise_by") == "coordinator" and not of_records and "client_sampling" in training:
        return [epsilon_of(training["clients_per_round"] / MINERS, len(published))] * MINERS
    remembers = "error_feedback" in config.get("exchange", {}) or (of_records and "local_optimizer" in training)
    computed, arrived = work_in(events)
    counts = [
        sum(made <= max(published.intersection(arrived[miner]), default=0) for made in computed[miner])
        if remembers
        else len(published.intersection(arrived[miner]))
        for miner in range(MINERS)
    ]
    return [epsilon_of(rate, count * steps) for count in counts]


def watched(config):
    """Runs the config with a further miner that notes what it sees: the honest updates and the last aggregate."""
    updates, sums = [], []

    def spy(view):
        updates.extend(view.visible)
        sums.append(view.last_aggregate)
        return np.zeros_like(view.update)

    sm.run({**config, "miners": [*config["miners"], {"behavior": spy}]}, threads=1, progress=False)
    return updates, sums


def largest_cosine(vectors):
    rows = np.array([vector / np.linalg.norm(vector) for vector in vectors if vector.any()] or [[1.0]])
    return np.abs(np.triu(rows @ rows.T, 1)).max()


class PrivacyLaws(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.configs = [*KNOWN, *random_networks()]

    def test_epsilon_is_that_of_the_releases_in_the_trace(self):
        counted_in_all = 0
        for config in self.configs:
            with self.subTest(config=json.dumps(config)):
                miners, rounds, events = run_traced(config)
                reported = np.array([float(miner["epsilon"]) for miner in miners])
                counted = np.array(counted_epsilons(config, rounds, events))
                np.testing.assert_array_less(counted, reported + 1e-9)
                # The trace has no transfers of updates that travel around a ring, or reach only an aggregator.
                exchange = config.get("exchange", {}).get("type")
                stop_in_tree = exchange == "tree" and any(row.get("lost_shards", "0") != "0" for row in rounds)
                if exchange != "all_reduce" and not stop_in_tree:
                    np.testing.assert_allclose(reported, counted, rtol=1e-6)
                counted_in_all += np.count_nonzero(counted)
        self.assertGreater(counted_in_all, MINERS * len(self.configs) / 2)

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
