# SPDX-License-Identifier: Apache-2.0
"""Predicts scaling curves that others measured on real clusters, and checks the table in docs/reference/validation.md.

In measured_curves.json, a node is one machine, and each config has the computing time of the smallest size. The only
other fit is that of the link's bandwidth, on the third size.
"""

import argparse
import csv
import json
import math
import re
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

DOCS = Path(__file__).resolve().parents[2] / "docs"
TOLERANCE = 0.15
KNOWN = 3  # The calibration uses this size, counted from 1, and predicts the larger ones.
NOMINAL, CALIBRATED = "stakemine, nominal bandwidth", "stakemine, calibrated bandwidth"
LINEAR, LAST = "straight line", "last measured efficiency"
STROKES = {NOMINAL: 'stroke="#b85c00" stroke-dasharray="5 3"', CALIBRATED: 'stroke="#2563a8"'}


@dataclass
class Curve:
    name: str
    nodes: list[int]
    measured_s: list[float]
    predicted_s: dict[str, list[float]]

    def error(self, method: str, known: int) -> float:
        """The largest relative error among the sizes that are not known."""
        pairs = list(zip(self.predicted_s[method], self.measured_s, strict=True))[known:]
        return max(abs(predicted / measured - 1) for predicted, measured in pairs)


def predict(program: Path, given: dict[str, Any], folder: Path) -> Curve:
    nodes, measured_s = given["nodes"], given["measured_round_s"]
    (folder / "job.json").write_text(json.dumps(given["config"]))

    def call(command: str, *options: str) -> None:
        words = [str(program), command, "job.json", *options, "--out", command, "--force"]
        done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode != 0 and (command, done.returncode) != ("plan", 1):  # A plan may find no value.
            sys.exit(done.stderr)

    def simulated(*options: str) -> list[float]:
        call("scale", "--nodes", ",".join(map(str, nodes)), "--repetitions=1", "--no-advice", *options)
        rows = csv.DictReader((folder / "scale/scale.csv").read_text().splitlines())
        return [float(row["round_time_s"]) for row in rows]

    def with_efficiency_of(size: int) -> list[float]:
        return [measured_s[size] * (nodes[size] / count if given["scaling"] == "strong" else 1) for count in nodes]

    times = {NOMINAL: simulated(), LINEAR: with_efficiency_of(0)}
    if len(nodes) > KNOWN:
        measurement = f"--set=/miners/0/count={nodes[KNOWN - 1]}", f"--require=round_s <= {measured_s[KNOWN - 1]}"
        call("plan", "--least=/network/link/bandwidth=100Mbit/s,1000Gbit/s", "--seeds=1", *measurement)
        found = json.loads((folder / "plan/summary.json").read_text()).get("meets")
        times[CALIBRATED] = simulated(f"--set=/network/link/bandwidth={found['value']}") if found else times[NOMINAL]
        times[LAST] = with_efficiency_of(KNOWN - 1)
    return Curve(given["name"], nodes, measured_s, times)


def table(curves: list[Curve]) -> str:
    lines = [
        "| sizes known | prediction | within 15 % | median error | largest error |",
        "| ---: | --- | ---: | ---: | ---: |",
    ]
    for known, methods in ((1, (NOMINAL, LINEAR)), (KNOWN, (NOMINAL, CALIBRATED, LINEAR, LAST))):
        for method in methods:
            errors = [curve.error(method, known) for curve in curves if len(curve.nodes) > known]
            lines.append(
                f"| {known} | {method} | {sum(error <= TOLERANCE for error in errors)} of {len(errors)} | "
                f"{100 * statistics.median(errors):.0f} % | {100 * max(errors):.0f} % |"
            )
    return "\n".join(lines)


def panel(curve: Curve) -> list[str]:
    """Draws the efficiency relative to the smallest size, so the straight line is at 100 %."""

    def place(nodes: int, efficiency: float) -> tuple[int, int]:
        return round(56 + 42 * math.log2(nodes)), round(130 - 100 * efficiency)

    def points(times_s: list[float]) -> list[tuple[int, int]]:
        sizes = zip(curve.nodes, curve.predicted_s[LINEAR], times_s, strict=True)
        return [place(nodes, ideal_s / time_s) for nodes, ideal_s, time_s in sizes]

    parts = [f'<text x="50" y="16" font-weight="bold">{curve.name}</text>']
    for percent in (0, 50, 100):
        _, y = place(1, percent / 100)
        parts.append(f'<path d="M50 {y}h180" stroke="#d5d9de"/>')
        parts.append(f'<text x="45" y="{y + 4}" text-anchor="end">{percent} %</text>')
    parts += [f'<text x="{place(n, 0)[0]}" y="146" text-anchor="middle">{n}</text>' for n in (1, 2, 4, 8, 16)]
    for method in (CALIBRATED, NOMINAL):
        if method in curve.predicted_s:
            line = " ".join(f"{x},{y}" for x, y in points(curve.predicted_s[method]))
            parts.append(f'<polyline points="{line}" fill="none" stroke-width="2" {STROKES[method]}/>')
    return parts + [f'<circle cx="{x}" cy="{y}" r="3"/>' for x, y in points(curve.measured_s)]


def chart(curves: list[Curve]) -> str:
    size = f'width="740" height="{60 + 160 * math.ceil(len(curves) / 3)}"'
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="12" fill="#1c2430">',
        f'<rect {size} fill="#fff"/>',
        '<text x="10" y="20" font-size="14">Efficiency against the number of machines, relative to the smallest size</text>',
        '<circle cx="16" cy="40" r="3"/><text x="26" y="44">measured</text>',
    ]
    for x, (method, stroke) in zip((110, 360), STROKES.items(), strict=True):
        parts.append(f'<path d="M{x} 40h24" stroke-width="2" {stroke}/><text x="{x + 30}" y="44">{method}</text>')
    for index, curve in enumerate(curves):
        parts += [f'<g transform="translate({245 * (index % 3)} {60 + 160 * (index // 3)})">', *panel(curve), "</g>"]
    return "\n".join([*parts, "</svg>\n"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--update", action="store_true", help="rewrite the table and the chart")
    arguments = parser.parse_args()
    measured = json.loads(Path(__file__).with_suffix(".json").read_text())
    with tempfile.TemporaryDirectory() as folder:
        curves = [predict(arguments.program.resolve(), given, Path(folder)) for given in measured]
    print(table(curves))
    page = DOCS / "reference/validation.md"
    text, marked = page.read_text(encoding="utf-8"), f"<!-- curves -->\n{table(curves)}\n<!-- /curves -->"
    if arguments.update:
        page.write_text(re.sub("(?s)<!-- curves -->.*<!-- /curves -->", marked, text), encoding="utf-8")
        (DOCS / "pictures/measured-curves.svg").write_text(chart(curves))
    elif marked not in text:
        sys.exit(f"{page} has another table. If the program is right, add --update, and check the README's claim.")


if __name__ == "__main__":
    main()
