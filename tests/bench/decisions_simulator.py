# SPDX-License-Identifier: Apache-2.0
"""Runs and measures configs for decisions_bench.py, and caches the results."""

import csv
import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

from decisions_configs import changed, has_verification, loses_messages

FIGURES = ["virtual_time_s", "rounds", "useful_flop", "lost_share"]
WRONG_SHARE = "verification/error_rate"
REACHED = "stop_when/reached"
KEYS_OF_FILES = {"path", "paths", "more_paths"}


class Result(NamedTuple):
    config: dict
    time_s: float  # This is the time of a round, or the time to the target.
    cost: float  # This is the time for a unit of useful work, or the time to the target.
    lost_share: float
    wrong_share: float


def table(path):
    return list(csv.DictReader(path.read_text().splitlines()))


def call(*command):
    subprocess.run([*map(str, command), "--threads", "1", "--quiet"], check=True, capture_output=True, text=True,
                   timeout=900)


def total(runs, figure):
    return sum(run.get(figure, 0) for run in runs)


def digest(content):
    return hashlib.sha256(content).hexdigest()[:16]


def write_atomically(path, content):
    partial = path.with_suffix(f".{os.getpid()}.part")
    partial.write_bytes(content)
    partial.replace(path)


def varies_by_round(config):
    is_random = re.search("exponential|share_of_rounds|lognormal", json.dumps(config))
    return bool(is_random) or loses_messages(config) or has_verification(config)


def varies_by_seed(config):
    return "pareto" in json.dumps(config) or any("table" in group for group in config["miners"])


class Simulator:
    """Caches each result by the hashes of the program and of its input, so that no entry can become stale."""

    def __init__(self, program, cache):
        self.program = program
        self.cache = cache.resolve() / digest(Path(shutil.which(program)).read_bytes())
        self.cache.mkdir(parents=True, exist_ok=True)

    def load(self, file):
        """Reads a config. Its data files are copied into the cache, where equal contents have equal paths."""
        def copied(path):
            if isinstance(path, list):
                return [copied(item) for item in path]
            content = (file.parent / path).read_bytes()
            copy = self.cache / f"data-{digest(content)}{Path(path).suffix}"
            if not copy.exists():
                write_atomically(copy, content)
            return str(copy)

        def with_copies(section):
            return {key: copied(value) if key in KEYS_OF_FILES else value for key, value in section.items()}

        return json.loads(file.read_text(), object_hook=with_copies)

    def with_defaults(self, config):
        """Returns the complete config, as a run stores it."""
        return self._cached(self._resolve, config)

    def simulate(self, configs, seed, seeds, figures=None):
        """Runs all configs in one sweep. Returns for each a list of {figure: value}, one for each seed."""
        usual = FIGURES + [REACHED] * ("stop_when" in configs[0]) + [WRONG_SHARE] * has_verification(configs[0])
        figures = figures or usual
        configs = [{**config, "description": str(i)} for i, config in enumerate(configs)]
        keys = sorted({key for config in configs for key in config if any(config[key] != c.get(key) for c in configs)})
        linked = [{"pointer": "/" + key, "values": [c.get(key) for c in configs]} for key in keys or ["rounds"]]
        axis = {"name": "design", "labels": [config["description"] for config in configs], "linked": linked}
        sweep = {"axes": [axis], "metrics": figures, "seed": seed, "repetitions": seeds, "new_seeds": False}
        return self._cached(self._sweep, configs[0], sweep)

    def measure(self, configs, target, seed, seeds, rounds):
        """Returns a Result for each config. Equal rounds need only short runs, and unequal seeds need more runs."""
        if target:
            length = {"/rounds": 400, "/stop_when": f"test_accuracy >= {target}"}
        else:
            length = {"/rounds": rounds if any(map(varies_by_round, configs)) else 3}
        if seeds > 1 and (target or any(map(varies_by_seed, configs))):
            seeds *= 2
        all_runs = self.simulate([changed(config, length) for config in configs], seed, seeds)
        results = []
        for config, runs in zip(configs, all_runs, strict=True):
            time_s = total(runs, "virtual_time_s")
            cost = time_s / max(1e-9, total(runs, REACHED if target else "useful_flop"))
            results.append(Result(config, cost if target else time_s / total(runs, "rounds"), cost,
                                  total(runs, "lost_share") / seeds, total(runs, WRONG_SHARE) / seeds))
        return results

    def replay(self, config, target):
        """Measures a config on seeds that neither `scale` nor the brute force has used for its choice."""
        return self.measure([config], target, seed=90_000, seeds=12, rounds=30)[0]

    def _cached(self, compute, *inputs):
        stored = self.cache / f"{digest(json.dumps([compute.__name__, inputs], sort_keys=True).encode())}.json"
        if not stored.exists():
            with tempfile.TemporaryDirectory() as scratch:
                write_atomically(stored, json.dumps(compute(Path(scratch), *inputs)).encode())
        return json.loads(stored.read_text())

    def _resolve(self, folder, config):
        (folder / "one.json").write_text(json.dumps(config))
        call(self.program, "run", folder / "one.json", "--rounds", 1, "--out", folder / "out")
        return self.load(folder / "out/config.json")

    def _sweep(self, folder, base, sweep):
        (folder / "base.json").write_text(json.dumps(base))
        (folder / "sweep.json").write_text(json.dumps({"base": "base.json"} | sweep))
        call(self.program, "sweep", folder / "sweep.json", "--out", folder / "out")
        runs = [[] for _ in sweep["axes"][0]["labels"]]
        for row in table(folder / "out/sweep.csv"):
            runs[int(row["design"])].append({key: float(row[key] or 0) for key in sweep["metrics"]})
        return runs
