# SPDX-License-Identifier: Apache-2.0
"""The laws that findings obey. Each function reads only the files of a folder, and returns its violations."""

from __future__ import annotations

import csv
import json
import math
import re
import statistics
from pathlib import Path
from typing import Any

Finding = dict[str, Any]
Row = dict[str, str]

MIN_WORK = 0.9 - 1e-9  # as a share of the most
CIRCUMSTANCES = ("link", "start")  # the axes of the tested sweeps that nobody chooses
UNITS = {"ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400}
UNITS |= {"%": 0.01, "point": 0.01, "points": 0.01, "kB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12}
NUMBER = re.compile(r"([-+]?\d[\d,]*(?:\.(\d+))?(?:e([-+]\d+))?)(?: (\S+))? ?")


def read_json(path: Path) -> Any:  # noqa: ANN401
    return json.loads(path.read_text(encoding="utf-8"))


def read_rows(path: Path) -> list[Row]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def answer_of(findings: list[Finding]) -> str:
    return " ".join(finding["clause"] for finding in findings if finding["rank"] in ("answer", "warning"))


def written_number(text: str) -> tuple[float, float]:
    """The number that a text such as "3 min 12 s ± 2 s" begins with, and the step of its last digit."""
    value, step = 0.0, 0.0
    for number, decimals, exponent, unit in NUMBER.findall(re.split(r" [±(]", text)[0]):
        factor = UNITS.get(unit, 1)
        value += float(number.replace(",", "")) * factor
        step = 10.0 ** (int(exponent or 0) - len(decimals)) * factor
    if "%" not in text and (margin := text.partition(" ± ")[2]):
        step = max(step, written_number(margin)[0] / 2)  # A mean is rounded to the first digit of its margin.
    return value, step


def rows_of(folder: Path, figure: Finding) -> list[Row]:
    rows = read_rows(folder / figure["file"])
    if "rows" in figure:
        rows = [rows[index] for index in figure["rows"]]

    def matches(cell: str, wanted: str | float) -> bool:
        return cell == wanted if isinstance(wanted, str) else float(cell) == wanted

    return [row for row in rows if all(matches(row[key], wanted) for key, wanted in figure["where"].items())]


def verdict_of(findings: list[Finding]) -> Finding:
    return next(finding for finding in findings if finding["rank"] == "answer")


def stored_number(folder: Path, figure: Finding) -> float:
    if "formula" in figure:
        operands = {letter: stored_number(folder, source) for letter, source in figure["from"].items()}
        return float(eval(figure["formula"], {"__builtins__": {}}, operands))
    if "column" in figure:
        values = [float(row[figure["column"]]) for row in rows_of(folder, figure) if row[figure["column"]]]
        weights = figure.get("weights", [1] * len(values))
        return statistics.fmean(value * weight for value, weight in zip(values, weights, strict=True))
    found = read_json(folder / figure["file"])
    for token in figure["pointer"].split("/")[1:]:
        found = found[int(token) if isinstance(found, list) else token]
    return float(found)


def own_figures(folder: Path, findings: list[Finding]) -> list[str]:
    """Law 1: each figure is its subject's stored number."""
    broken = []
    for finding in findings:
        clause = finding["clause"]
        if re.search(r"\bunknown\b", clause) and "cause is unknown" not in clause and finding["topic"] != "limit":
            broken.append(f"a figure is missing: {clause}")
        for figure in finding["figures"]:
            text, stored = figure["text"], stored_number(folder, figure)
            value, step = written_number(text)
            is_money = figure.get("pointer", "").startswith(("/delegation/", "/ledger/")) and stored > 1e6 * value
            is_near = abs(abs(value) - abs(stored) / (1e9 if is_money else 1)) <= step * (1 + 1e-9)
            if text not in clause or not is_near or not math.isclose(figure["value"], stored, abs_tol=1e-12):
                broken.append(f"{text} is stored as {stored}: {clause}")
            if figure.get("file") in ("sweep.csv", "new_seeds.csv") and any(
                label not in figure["subject"] for label in figure["where"].values()
            ):
                broken.append(f"{text} is not that of {figure['subject']}: {clause}")
    return broken


def rows_with_less_work(folder: Path) -> list[Row]:
    """The rows of the cells that do over a tenth less useful work than another one under the same circumstances."""
    rows = read_rows(folder / "sweep.csv")
    axes = list(rows[0])[: list(rows[0]).index("repetition")]

    def alike(row: Row, keys: list[str]) -> list[Row]:
        return [other for other in rows if all(other.get(key) == row.get(key) for key in keys)]

    def work(row: Row) -> float:
        return statistics.fmean(float(other["useful_shards"]) for other in alike(row, axes))

    return [row for row in rows if work(row) <= MIN_WORK * max(map(work, alike(row, list(CIRCUMSTANCES))))]


def like_with_like(folder: Path, findings: list[Finding]) -> list[str]:
    """Law 2, for a sweep that is judged by its time and has the metrics lost_share and useful_shards."""
    broken = []
    idle = rows_with_less_work(folder)
    for finding in findings:
        for figure in finding["figures"]:
            rows = rows_of(folder, figure)
            if finding["clause"].startswith("Lowest") and any(row in idle for row in rows):
                broken.append(f"{figure['subject']} does too little: {finding['clause']}")
        if finding["topic"] == "cells" and "lost_share" not in [figure["column"] for figure in finding["figures"]]:
            broken.append(f"the loss is not shown: {finding['clause']}")
    return broken


def agrees_with_table(folder: Path, findings: list[Finding]) -> list[str]:
    """Law 3, for a sweep that is judged by its time: no option that does enough work is faster than the chosen one."""
    chosen = next((finding for finding in findings if finding["clause"].startswith("Lowest")), None)
    if chosen is None:
        return []
    figure = chosen["figures"][0]
    options: dict[tuple[str, ...], list[Row]] = {}
    for row in read_rows(folder / "sweep.csv"):
        options.setdefault(tuple(row[axis] for axis in figure["where"]), []).append(row)
    if (chosen_rows := rows_of(folder, figure)) not in options.values():
        return []  # The mean leaves out some runs.
    mean = statistics.fmean(float(row[figure["column"]]) for row in chosen_rows)
    idle = rows_with_less_work(folder)
    broken = [
        f"{name} is faster: {chosen['clause']}"
        for name, rows in options.items()
        if all(row not in idle for row in rows)
        and statistics.fmean(float(row[figure["column"]]) for row in rows) < mean * (1 - 1e-9)
    ]
    advised = [advice["choice"] for advice in read_json(folder / "advice.json")]
    return broken + [f"the advice is {name}: {chosen['clause']}" for name in advised if name != figure["subject"]]


def agrees_with_baselines(summary: Finding, findings: list[Finding]) -> list[str]:
    """Law 3, for an attacked run: an advised rule beats the run's own and keeps half of the accuracy."""
    baselines = summary.get("attack", {}).get("baselines", [])
    verdict = next(
        (finding for finding in findings if (finding["topic"], finding["rank"]) == ("rules", "answer")), None
    )
    if verdict is None:
        return []
    figure = verdict["figures"][0]
    _, _, _, index, measure = figure["pointer"].split("/")
    chosen = baselines[int(index)]
    honest = next(baseline[measure] for baseline in baselines if not baseline["attacked"])
    is_right = chosen["attacked"] and chosen["aggregation"] == figure["subject"]
    broken = [] if is_right and chosen[measure] > max(baselines[0][measure], honest / 2) else [verdict["clause"]]
    rows = sum(finding["topic"] == "compare" for finding in findings)
    return broken + ([] if rows == len(baselines) else ["the table lacks a rule that was tried"])


def answers_the_question(summary: Finding, findings: list[Finding]) -> list[str]:
    """Law 5: a run that has not failed answers with its pay, the time of a round or its model, and shows its loss."""
    first = verdict_of(findings)
    has_model = summary["judgement"]["measure"] != "virtual_time_s"
    wanted = {"model", "rules"} if has_model else {"time"}
    if "consensus" in summary or (not has_model and "attack" in summary):
        wanted = {"pay", "rules"}
    if not summary["judgement"]["usable"]:
        wanted = {"outcome"}
    broken = [] if first["topic"] in wanted else [f"expected {wanted}: {first['clause']}"]
    key_figures = [
        figure.get("pointer") for finding in findings if finding["rank"] == "card" for figure in finding["figures"]
    ]
    if summary["lost_share"] > 0 and "/lost_share" not in key_figures:
        broken.append("the loss is not shown")
    return broken


def readable(text: str) -> list[str]:
    """Law 5, for what a terminal shows: short lines, shares within their limits, and nothing that says nothing."""
    lines = [line for line in text.splitlines() if not line.startswith("  report")]
    # A single option is never broken, so that it can be copied. A table of four or more columns may be wider too.
    wide = [line for line in lines if line.count("--set ") == 1 or re.search(r"(\S  +\S.*){3}|^ {30}", line)]
    # The upper line of such a table's heading may have fewer cells, but it is no longer than the lower one.
    wide += [up for up, low in zip(lines, lines[1:]) if low in wide and up.startswith("   ") and len(up) <= len(low)]
    broken = [f"too long: {line}" for line in lines if len(line) > (120 if line in wide else 80)]
    for share, margin in re.findall(r"(?<![-+\d.])([\d.]+) % ± ([\d.]+)", text):
        if not float(margin) <= float(share) <= 100 + 1e-9 - float(margin):
            broken.append(f"{share} % ± {margin} leaves the range")
    empty = re.findall(
        r"at most\s+0\s|\b0 (?:shards|duplicates|retransmissions)|\de[-+]0\d|\d\n\s*(?:ms|s|min|%)[ .,;]", text
    )
    return broken + [f"says nothing, or is hard to read: {found!r}" for found in empty]
