# SPDX-License-Identifier: Apache-2.0
"""Runs the program on a config, and keeps the summary and the tables."""

import json
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from stored_run import read_table


class WholeRun:
    def __init__(self, program: str, config: dict[str, Any], flags: Iterable[str] = ()) -> None:
        with tempfile.TemporaryDirectory() as scratch:
            file, folder = Path(scratch, "network.json"), Path(scratch, "run")
            file.write_text(json.dumps({"report": {"attack_baselines": False, "privacy_costs": False}, **config}))
            command = [program, "run", str(file), "--quiet", "--threads", "1", "--out", str(folder), *flags]
            ended = subprocess.run(command, capture_output=True, text=True, check=False)
            if not (folder / "summary.json").exists():
                raise RuntimeError(f"status {ended.returncode}: {ended.stderr}")
            self.summary = json.loads((folder / "summary.json").read_text())
            self.findings = (folder / "findings.json").read_text()
            timeline = folder / "timeline.json"
            self.timeline = json.loads(timeline.read_text()) if timeline.exists() else {}
            self.tables = {table.stem: read_table(table.read_text()) for table in folder.glob("*.csv")}

    def column(self, table: str, name: str) -> list[float]:
        return [float(row[name]) for row in self.tables[table]]
