#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how the CPU time of `inspect` grows with the rows, the columns and the sheets of a workbook.

Ten times the size should cost at most about ten times as much. With several programs, it prints them side by side.
"""

import argparse
import os
import random
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "system/tables"))
from table_files import write_workbook

# The rows, columns and sheets of the smaller workbook, and which of them grows.
CASES = {"rows": (5000, 8, 1), "columns": (200, 200, 1), "sheets": (100, 4, 100)}


def table(rows: int, columns: int, label: str) -> list[list[object]]:
    draw = random.Random(1)
    header: list[object] = [*(f"x{column}" for column in range(columns)), label]
    return [header, *([*(round(draw.gauss(row % 2, 4), 2) for _ in range(columns)), row % 2] for row in range(rows))]


def cpu_seconds(program: str, path: str) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run([program, "inspect", path, "--label=outcome"], check=True, capture_output=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", help="builds of stakemine")
    programs = parser.parse_args().programs
    print("| ten times the | program | small (s) | large (s) | factor |\n| --- | --- | ---: | ---: | ---: |")
    with tempfile.TemporaryDirectory() as folder:
        for growing, sizes in CASES.items():
            paths = []
            for factor in (1, 10):
                rows, columns, sheets = (size * factor if name == growing else size for name, size in zip(CASES, sizes))
                others = [table(2 * rows, columns, "other")] * (sheets - 1)
                path = os.path.join(folder, f"{factor}.xlsx")
                paths.append(write_workbook(path, *others, table(rows, columns, "outcome")))
            for program in programs:
                small, large = (cpu_seconds(program, path) for path in paths)
                print(f"| {growing} | {program} | {small:.2f} | {large:.2f} | {large / small:.1f} |")


if __name__ == "__main__":
    main()
