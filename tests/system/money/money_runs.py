# SPDX-License-Identifier: Apache-2.0
"""Runs the program in STAKEMINE_PROGRAM on a config, and reads who was paid."""

import csv
import json
import os
import subprocess
import tempfile
from pathlib import Path

TOKEN = 10**9
AUDIT_ALL = {"verification": {"type": "audit", "probability": 1}}
LEARNING = {
    "type": "learning",
    "data": {"type": "make_classification", "n_samples": 600, "n_features": 6, "random_state": 4, "test_share": 0.33},
    "placement": {"type": "coordinator", "shards": 100},
}
DEFAULTS = {
    "seed": 1,
    "rounds": 10,
    "task": {"type": "synthetic", "shards": 100},
    "runtime": {"threads": 1},
    "report": {"attack_baselines": False, "fault_baselines": False, "split_pairs": 1},
}


def group(name: str, count: int = 1, stake: float = 100, **more: object) -> dict:
    return {"name": name, "count": count, "stake": stake, **more}


def cheat(stake: float = 100, after_rounds: int = 0) -> dict:
    later = {"type": "intermittent", "behavior": "sign_flip", "after_rounds": after_rounds}
    return group("cheat", 1, stake, behavior=later if after_rounds else "free_rider")


def lending(to: str, stake: float, until: int) -> dict:
    """Returns the keys of /incentives for delegators that leave at the end of a round."""
    return {
        "delegation": [{"to": to, "delegators": [{"name": "lenders", "stake": stake}]}],
        "withdrawals": [{"group": "lenders", "round": until}],
    }


def call(command: str, config: dict, *options: str) -> subprocess.CompletedProcess:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "config.json")
        file.write_text(json.dumps(DEFAULTS | config))
        arguments = [os.environ["STAKEMINE_PROGRAM"], command, file, *options]
        return subprocess.run(arguments, capture_output=True, text=True, check=False)


class Run:
    def __init__(self, **config: object) -> None:
        with tempfile.TemporaryDirectory() as folder:
            out = Path(folder, "out")
            done = call("run", config, "--out", str(out))
            assert done.returncode == 0, f"{done.stderr}\n{json.dumps(config)}"
            self.answer = " ".join(done.stdout.split())
            self.summary = json.loads((out / "summary.json").read_text())
            self.tables = {file.stem: list(csv.DictReader(file.read_text().splitlines())) for file in out.glob("*.csv")}
        self.ledger = self.summary["ledger"]
        self.pay = self.column("reward")
        self.shares = [pay / max(1, sum(self.pay)) for pay in self.pay]
        self.offences = {kind["offence"]: kind for kind in self.ledger.get("by_offence", [])}

    def column(self, name: str, table: str = "miners") -> list[float]:
        return [float(row[name]) for row in self.tables[table]]
