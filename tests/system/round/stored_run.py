# SPDX-License-Identifier: Apache-2.0
"""Runs the program on a config, and reads the tables of the run."""

import csv
import json
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

Table = list[dict[str, str]]
TIMES = ("sent_s", "began_s", "done_s", "arrived_s", "ended_s")


def read_table(text: str) -> Table:
    return list(csv.DictReader(text.splitlines()))


def run_tables(program: str, config: dict[str, Any], flags: Iterable[str] = ("--history",)) -> dict[str, Table]:
    """Returns the tables by their names, such as "rounds"."""
    with tempfile.TemporaryDirectory() as scratch:
        file, folder = Path(scratch, "network.json"), Path(scratch, "run")
        file.write_text(json.dumps(config))
        command = [program, "run", str(file), "--quiet", "--out", str(folder), *flags]
        ended = subprocess.run(command, capture_output=True, text=True, check=False)
        if ended.returncode != 0:
            raise RuntimeError(f"status {ended.returncode}: {ended.stderr}")
        return {table.stem: read_table(table.read_text()) for table in folder.glob("*.csv")}


def in_order(history: Table) -> Table:
    return sorted(history, key=lambda row: [float(row[name]) for name in ("round", "miner", "sent_s", "first_shard")])
