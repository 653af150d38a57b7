# SPDX-License-Identifier: Apache-2.0
"""Reads the designs and promises of a study for decisions_bench.py."""

import json
import re
import shlex

from decisions_configs import changed, resized
from decisions_simulator import table

SECONDS = {"µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600}


def promise_in(sentence):
    """Returns time, low and high from "5 s", "5 s ± 1 s", "5 s (4 to 7)" or "(5 s in longer runs)"."""
    time = r"([\d.]+) (µs|ms|s|min|h)\b"
    text = sentence.split("`")[0].replace(",", "")
    found = re.search(time + " in longer runs", text) or re.search(time, text)
    if not found:
        raise ValueError(f"this answer promises no time: {sentence!r}")
    unit, rest = SECONDS[found[2]], text[found.end():]
    value = float(found[1]) * unit
    if half := re.match(" ± " + time, rest):
        return value, value - float(half[1]) * SECONDS[half[2]], value + float(half[1]) * SECONDS[half[2]]
    ends = re.match(r" \(([\d.]+) to ([\d.]+)\)", rest)
    return (value, float(ends[1]) * unit, float(ends[2]) * unit) if ends else (value, value, value)


def read_sentence(answers, folder, config, target):
    """Reads a study of version 0.12.0, which states its decision only as a sentence with `--set` options."""
    sentence = answers.get("decision") or answers["curve"]
    size = re.search(r"best size is (\d+) node", sentence) or re.search(r"(\d+) node", sentence)
    if not size:
        return []
    settings = {}
    for word in shlex.split(sentence.partition("`")[2].rstrip("`"))[1::2]:
        pointer, _, value = word.partition("=")
        try:
            settings[pointer] = json.loads(value)
        except ValueError:
            settings[pointer] = value
    rows = [[float(row[key] or row["estimate"]) for key in ("estimate", "estimate_low", "estimate_high")]
            for row in table(folder / "summary.csv") if "decision" not in answers
            and (row["nodes"], row["measure"]) == (size[1], "time_to_target_s" if target else "round_time_s")]
    return [(changed(resized(config, int(size[1])), settings), rows[0] if rows else promise_in(sentence))]


def read_lines(simulator, folder, config, target):
    """Returns (config, promise) of the decision, and of the line on hardware if there is one."""
    answers = {finding["topic"]: finding["clause"] for finding in json.loads((folder / "findings.json").read_text())
               if finding["rank"] == "answer"}
    if not (folder / "decision.json").exists():
        return read_sentence(answers, folder, config, target)
    files = {"decision": folder / "decision.json", "hardware": folder / "decision-hardware.json"}
    return [(simulator.load(file), promise_in(answers.get(topic, ""))) for topic, file in files.items()
            if file.exists()]
