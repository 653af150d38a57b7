# SPDX-License-Identifier: Apache-2.0
"""Prints the CPU time of `report`, `show` and `diff` for runs of 100,000 miners. Usage: read_back_bench.py PROGRAM…"""

import json
import statistics
import sys
import tempfile

from dispatch_bench import timed

CONFIG = {"rounds": 1, "task": {"type": "synthetic", "shards": 200_000}, "miners": [{"count": 100_000}]}

if __name__ == "__main__":
    programs = sys.argv[1:]
    with tempfile.TemporaryDirectory() as scratch:
        folders = {program: f"{scratch}/{index}" for index, program in enumerate(programs)}
        for program, folder in folders.items():
            timed([program, "run", "-", "--quiet", "--out", folder], json.dumps(CONFIG))
        for command, count in (("report", 1), ("show", 1), ("diff", 2)):
            turns = [[timed([program, command, *[folder] * count])[0] for program, folder in folders.items()] for _ in range(5)]
            print(command, *(f"{statistics.median(times_s):.2f} s" for times_s in zip(*turns, strict=True)), sep="\t")
