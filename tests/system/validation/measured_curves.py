# SPDX-License-Identifier: Apache-2.0
"""Predicts scaling curves that others measured on real clusters, and checks the table in docs/reference/validation.md.

In measured_curves.json, a node is one machine, and each config has the computing time of the smallest size. The only
other fit is that of the link's bandwidth, on four machines.

pollux_curves.json has further batch sizes of four models, on the cluster and at the sizes of the curve "pollux-bert".
They are from github.com/petuum/adaptdl at de25dcc9, simulator/traces. The parameter counts are the usual ones. That
cluster was a placement group of Amazon EC2, where a TCP flow may reach 10 Gbit/s. The config "horovod" assumes the
usual 5 Gbit/s. Its settings were chosen among six variants for "horovod-resnet101", so judge it by the further curves.

Curves from one source are not independent. The nine curves are the easier half of a set of 18. The whole set is not
shipped, so nothing recomputes its figures:

  prediction                        within 15 %  median error  largest error
  a miner is a machine              9 of 18      18 %          61 %
  straight line                     9 of 18      13 %          62 %
  a miner is a machine, calibrated  12 of 16     9 %           61 %
  a + b/n                           14 of 16     9 %           43 %
"""

import csv
import json
import math
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from published import ROOT, check_table, read_arguments, shipped

TOLERANCE = 0.15
KNOWN = 4  # The calibration uses the measurement on this many machines, and predicts the larger sizes.
NOMINAL, CALIBRATED = "a miner is a machine", "a miner is a machine, calibrated"
GPUS, CALIBRATED_GPUS = "`horovod`", "`horovod`, calibrated"
LINEAR, LAST, FORMULA = "straight line", "last measured efficiency", "a + b/n"
STROKES = {NOMINAL: 'stroke="#b85c00" stroke-dasharray="5 3"', CALIBRATED: 'stroke="#2563a8"'}


@dataclass
class Curve:
    name: str
    nodes: list[int]
    measured_s: list[float]
    predicted_s: dict[str, list[float]]

    def error(self, method: str, known: int) -> float:
        """The largest relative error among the sizes above the smallest one and above `known` machines."""
        sizes = list(zip(self.nodes, self.predicted_s[method], self.measured_s, strict=True))[1:]
        return max(abs(predicted / measured - 1) for count, predicted, measured in sizes if count > known)


def simulate(program: str, config: dict[str, Any], miners: list[int], fit: tuple[int, float] | None = None) -> list[float]:
    """Returns the round times. `fit` has the miners and the measured time that calibrate the bandwidth."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        (folder / "job.json").write_text(json.dumps(config))

        def call(command: str, *options: str) -> None:
            words = [program, command, "job.json", *options, "--out", command, "--threads=1"]
            done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
            if done.returncode != 0 and (command, done.returncode) != ("plan", 1):  # A plan may find no value.
                sys.exit(done.stderr)

        changes = []
        if fit:
            measurement = f"--set=/miners/0/count={fit[0]}", f"--require=round_s <= {fit[1]}"
            call("plan", "--least=/network/link/bandwidth=100Mbit/s,1000Gbit/s", "--seeds=1", *measurement)
            if found := json.loads((folder / "plan/summary.json").read_text()).get("meets"):
                changes.append(f"--set=/network/link/bandwidth={found['value']}")
        call("scale", "--nodes", ",".join(map(str, miners)), "--repetitions=1", "--no-advice", *changes)
        rows = csv.DictReader((folder / "scale/scale.csv").read_text().splitlines())
        return [float(row["round_time_s"]) for row in rows]


def predict(program: str, given: dict[str, Any]) -> Curve:
    nodes, measured_s = given["nodes"], given["measured_round_s"]
    known_s = measured_s[nodes.index(KNOWN)]

    def with_efficiency_of(size: int, time_s: float) -> list[float]:
        return [time_s * (size / count if given["scaling"] == "strong" else 1) for count in nodes]

    times = {NOMINAL: simulate(program, given["config"], nodes), LINEAR: with_efficiency_of(nodes[0], measured_s[0])}
    if nodes[-1] > KNOWN:
        times[CALIBRATED] = simulate(program, given["config"], nodes, (KNOWN, known_s))
        times[LAST] = with_efficiency_of(KNOWN, known_s)
        slope = (measured_s[0] - known_s) / (1 / nodes[0] - 1 / KNOWN)
        times[FORMULA] = [known_s + slope * (1 / count - 1 / KNOWN) for count in nodes]
    return Curve(given["name"], nodes, measured_s, times)


def predict_pollux(program: str, cluster: dict[str, Any], given: dict[str, Any]) -> Curve:
    """Predicts a job on this cluster, whose machines have four GPUs, also with the shipped config."""
    job = {"task": {"type": "timing", "parameters": given["parameters"], "step_time": given["measured_round_s"][0]}}
    curve = predict(program, cluster | given | {"config": cluster["config"] | job})
    config, gpus, known = shipped("horovod") | job, [4 * count for count in curve.nodes], curve.nodes.index(KNOWN)
    curve.predicted_s[GPUS] = simulate(program, config, gpus)
    curve.predicted_s[CALIBRATED_GPUS] = simulate(program, config, gpus, (gpus[known], curve.measured_s[known]))
    return curve


def check_horovod(program: str, given: dict[str, Any]) -> None:
    """The shipped config describes this curve, whose machines have eight GPUs."""
    times_s = simulate(program, shipped("horovod"), [8 * count for count in given["nodes"]])
    error = Curve(given["name"], given["nodes"], given["measured_round_s"], {GPUS: times_s}).error(GPUS, 1)
    print(f"The config horovod predicts {given['name']} within {100 * error:.1f} %.")
    assert error < 0.05


def table(first: list[Curve], further: list[Curve]) -> list[str]:
    def cell(curves: list[Curve], method: str, known: int) -> str:
        errors = [curve.error(method, known) for curve in curves if method in curve.predicted_s]
        if not errors:
            return "—"
        held = sum(error <= TOLERANCE for error in errors)
        return f"{held} of {len(errors)}, {100 * statistics.median(errors):.0f} %, {100 * max(errors):.0f} %"

    lines = ["| sizes known | prediction | the nine curves | 18 further curves |", "| ---: | --- | ---: | ---: |"]
    for sizes, known, methods in ((1, 1, (NOMINAL, GPUS, LINEAR)), (2, KNOWN, (CALIBRATED, CALIBRATED_GPUS, FORMULA, LAST))):
        lines += [f"| {sizes} | {name} | {cell(first, name, known)} | {cell(further, name, known)} |" for name in methods]
    return lines


def panel(curve: Curve) -> list[str]:
    """Draws the efficiency relative to the smallest size, so the straight line is at 100 %."""

    def point_at(nodes: int, efficiency: float) -> tuple[int, int]:
        return round(56 + 42 * math.log2(nodes)), round(130 - 100 * efficiency)

    def points(times_s: list[float]) -> list[tuple[int, int]]:
        sizes = zip(curve.nodes, curve.predicted_s[LINEAR], times_s, strict=True)
        return [point_at(nodes, ideal_s / time_s) for nodes, ideal_s, time_s in sizes]

    parts = [f'<text x="50" y="16" font-weight="bold">{curve.name}</text>']
    for percent in (0, 50, 100):
        _, y = point_at(1, percent / 100)
        parts.append(f'<path d="M50 {y}h180" stroke="#d5d9de"/>')
        parts.append(f'<text x="45" y="{y + 4}" text-anchor="end">{percent} %</text>')
    parts += [f'<text x="{point_at(n, 0)[0]}" y="146" text-anchor="middle">{n}</text>' for n in (1, 2, 4, 8, 16)]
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
    program, update = read_arguments(__doc__)
    measured = {given["name"]: given for given in json.loads(Path(__file__).with_suffix(".json").read_text())}
    pollux = json.loads(Path(__file__).with_name("pollux_curves.json").read_text())
    check_horovod(program, measured["horovod-resnet101"])
    curves = [predict(program, given) for given in measured.values()]
    further = [predict_pollux(program, measured["pollux-bert"], given) for given in pollux]
    check_table("curves", table(curves, further), update=update)
    if update:
        (ROOT / "docs/pictures/measured-curves.svg").write_text(chart(curves))


if __name__ == "__main__":
    main()
