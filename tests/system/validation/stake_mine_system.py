# SPDX-License-Identifier: Apache-2.0
"""Predicts the measured rounds of a real Stake Mine system, and checks the tables in docs/reference/validation.md.

Nothing is fitted. The script also fails if the warning about packet loss misses a round that is predicted over 10 % too
short, or appears for more than one round that is predicted well. The warning's thresholds, in
src/experiment/summary/shared_links.cpp, were chosen for these cases.

stake_mine_system.json has the method, and each case's config and rounds. Further measurements show that lost packets
cause the large errors. With a queue of 1 s instead of 100 ms, "near-and-far-16" takes 2.32 s, and "later-quorum-24"
loses 51 % of its work, as predicted. With BBR, "near-and-far-16" takes 2.51 s. In "advice-servers-64", the machine was
short of CPU time, so the measured round is probably too long.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean, median
from typing import Any

PAGE = Path(__file__).resolve().parents[3] / "docs/reference/validation.md"
TOLERANCE = 0.1
WARNING = "lost packets"


@dataclass
class Prediction:
    error: float  # of the mean round time, relative to the measured one
    lost_share: float
    warns: bool


@dataclass
class Case:
    name: str
    measured_s: float
    lost_share: float
    plain: Prediction
    tcp: Prediction


def predict(program: Path, given: dict[str, Any], folder: Path) -> Case:
    measured_s = fmean(given["rounds_s"])
    (folder / "network.json").write_text(json.dumps(given["config"]))

    def run(*options: str) -> Prediction:
        words = [str(program), "run", "network.json", *options, "--threads=1", "--out=run", "--force"]
        subprocess.run(words, cwd=folder, capture_output=True, check=True)
        summary = json.loads((folder / "run/summary.json").read_text())
        warns = any(WARNING in warning for warning in summary.get("warnings", []))
        return Prediction(summary["round_s"] / measured_s - 1, summary["lost_share"], warns)

    return Case(given["name"], measured_s, given["lost_share"], run("--set=/network/tcp=false"), run())


def tables(cases: list[Case], listed: list[Case]) -> str:
    lines = ["| prediction | within 10 % | median error | largest error |", "| --- | ---: | ---: | ---: |"]
    for name, errors in (
        ("with `tcp`", [case.tcp.error for case in cases]),
        ("without it", [case.plain.error for case in cases]),
    ):
        within = sum(abs(error) <= TOLERANCE for error in errors)
        lines.append(
            f"| {name} | {within} of {len(errors)} | {100 * median(map(abs, errors)):.1f} % | "
            f"{100 * max(errors, key=abs):+.0f} % |"
        )
    lines += [
        "",
        "| case | measured round | error with `tcp` | without it | lost work: measured, predicted | warning |",
        "| --- | ---: | ---: | ---: | ---: | --- |",
    ]
    for case in sorted(listed, key=lambda case: case.tcp.error):
        lost = f"{100 * case.lost_share:.0f} %, {100 * case.tcp.lost_share:.0f} %"
        lines.append(
            f"| `{case.name}` | {case.measured_s:.2f} s | {100 * case.tcp.error:+.1f} % | "
            f"{100 * case.plain.error:+.1f} % | {lost if case.lost_share or case.tcp.lost_share else 'none'} | "
            f"{'yes' if case.tcp.warns else 'no'} |"
        )
    return "\n".join(lines)


def check_warning(cases: list[Case]) -> None:
    missed = [case.name for case in cases if case.tcp.error < -TOLERANCE and not (case.tcp.warns and case.plain.warns)]
    needless = [case.name for case in cases if abs(case.tcp.error) <= TOLERANCE and case.tcp.warns]
    if missed or len(needless) > 1:
        sys.exit(f"The warning about packet loss is missing in {missed}, and needless in {needless}.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--update", action="store_true", help="rewrite the tables")
    arguments = parser.parse_args()
    measured = json.loads(Path(__file__).with_suffix(".json").read_text())["cases"]
    with tempfile.TemporaryDirectory() as folder:
        cases = [predict(arguments.program.resolve(), given, Path(folder)) for given in measured]
    print(tables(cases, cases))
    check_warning(cases)
    notable = [case for case in cases if abs(case.tcp.error) > TOLERANCE or case.lost_share]
    text, marked = PAGE.read_text(encoding="utf-8"), f"<!-- system -->\n{tables(cases, notable)}\n<!-- /system -->"
    if arguments.update:
        PAGE.write_text(re.sub("(?s)<!-- system -->.*<!-- /system -->", marked, text), encoding="utf-8")
    elif marked not in text:
        sys.exit(f"{PAGE} has other tables. If the program is right, add --update, and check the text below them.")


if __name__ == "__main__":
    main()
