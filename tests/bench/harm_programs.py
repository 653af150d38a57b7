# SPDX-License-Identifier: Apache-2.0
"""Runs the configs of harm_bench.py: through the program, or with a custom workload through the Python module."""

import csv
import json
import subprocess
import sys
from pathlib import Path


class Program:
    def __init__(self, path, folder):
        self.path, self.folder = path, folder

    def call(self, command, config, *more):
        (self.folder / "config.json").write_text(json.dumps(config | {"description": ""}))
        return subprocess.run([self.path, command, self.folder / "config.json", *map(str, more)],
                              capture_output=True, text=True, timeout=900)

    def shipped(self, name):
        return json.loads(subprocess.run([self.path, "new", name], capture_output=True, check=True).stdout)

    def is_legal(self, config):
        return self.call("validate", config).returncode == 0

    def run(self, config):
        """Returns the summary and the rows of miners.csv. Raises ValueError if the program refuses the config."""
        said = self.call("run", config, "--out", self.folder / "run", "--force", "--json", "--threads", 1)
        if not said.stdout.startswith("{"):
            raise ValueError(said.stderr.strip().split(": ", 1)[-1].split(";")[0])
        return json.loads(said.stdout), self.miners()

    def miners(self):
        return list(csv.DictReader((self.folder / "run/miners.csv").read_text().splitlines()))

    def scale(self, config, sizes):
        """Writes the folder `study`, and returns the errors."""
        nodes = ",".join(map(str, sizes))
        out = self.folder / "study"
        return self.call("scale", config, "--nodes", nodes, "--out", out, "--force", "--threads", 1, "--quiet").stderr


class Work:
    """Only its costs matter, and these are written out, so that no time is measured."""

    state = 0

    def __init__(self, shards):
        self.shards = shards

    def compute(self, shards):
        return len(shards)

    def merge(self, total, result):
        return total + result

    def apply(self, total, missing):
        self.state = total


class ProgramWithWork(Program):
    """Uses the Python module in the build folder of the program."""

    def __init__(self, path, folder):
        super().__init__(path, folder)
        sys.path.insert(0, str(Path(path).resolve().parents[2] / "python"))
        import stakemine

        self.module = stakemine
        self.costs = folder / "costs.json"

    def write_costs(self, shards, call_s, shard_s, result_bytes):
        divisions = [{"ranges": count, "compute_s": count * call_s + shards * shard_s, "merge_s": 0}
                     for count in (1, shards)]
        self.costs.write_text(json.dumps({
            "costs_of": "Work", "options": {}, "shards": shards, "call_s": call_s, "apply_s": 0, "divisions": divisions,
            "result_sizes": [{"shards": 1, "bytes": result_bytes}], "state_bytes": [8],
            "segments_s": [shards * shard_s]}))

    def with_work(self, config):
        work = Work(json.loads(self.costs.read_text())["shards"])
        return config | {"task": {"type": work, "costs": str(self.costs)}}

    def is_legal(self, config):
        try:
            self.run(config)
        except ValueError:
            return False
        return True

    def run(self, config):
        try:
            self.module.run(self.with_work(config), out=self.folder / "run", force=True, threads=1, progress=False)
        except self.module.ConfigError as refusal:
            raise ValueError(str(refusal)) from refusal
        return json.loads((self.folder / "run/summary.json").read_text()), self.miners()

    def scale(self, config, sizes):
        self.module.scale(self.with_work(config), nodes=sizes, out=self.folder / "study", force=True, progress=False)
        return ""
