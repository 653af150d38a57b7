#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Follows the examples of each page in an empty folder, and compares what the commands print with the page.

A block after "Save this as `NAME`:" becomes a file. A block of the language `sh` is run if a block `text` follows it
directly. That block shows what it prints, where a line `…` stands for any number of lines. Real times, numbers of
threads and the numbers that a stress test measures are ignored. A stress test needs a gap before its verdict, since its
warnings and the events that it exercised depend on timing.
"""

import argparse
import difflib
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILE = r"Save\sthis\sas\s`(?P<file>[^`]+)`:\n\n```\w+\n(?P<content>.*?)```\n"
EXAMPLE = r"```sh\n(?P<commands>(?:(?!```).)*)```\n\n```text\n(?P<shown>.*?)```\n"
STEP = re.compile(f"{FILE}|{EXAMPLE}", re.DOTALL)
REAL_TIME = re.compile(r";\s+took\s.*?\sthreads?\b", re.DOTALL)
MEASURED = re.compile(r"\d[\d,.]*(?:\s+(?:ns|µs|ms|s|cores?)\b)?")
GAP = "…"


class BrokenExample(Exception):
    """An example that cannot be mended by rewriting its printed block."""


def run(commands: str, folder: Path, program: Path) -> list[str]:
    environment = {**os.environ, "PATH": f"{program.parent}{os.pathsep}{os.environ['PATH']}"}
    environment |= {"PYTHONPATH": str(ROOT / "docs/examples"), "PYTHONDONTWRITEBYTECODE": "1", "COLUMNS": "80"}
    done = subprocess.run(
        ["bash", "-e", "-c", commands],
        cwd=folder,
        env=environment,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    if done.returncode != 0:
        raise BrokenExample(f"{commands}ended with status {done.returncode}:\n{done.stderr}")
    # Standard error has progress and estimates, which depend on the machine. It counts only if there is nothing else.
    printed = REAL_TIME.sub("", done.stdout or done.stderr).replace(f"{folder}/", "")
    return [line.rstrip() for line in printed.strip("\n").splitlines()]


def excerpt(shown: list[str], printed: list[str]) -> list[str]:
    """Returns the printed lines that correspond to the shown ones; all of them if the page has no gap.

    A passage between gaps is found by the labels of its lines, in their order. It reaches from the first label to the
    last one, and includes the lines without a label that continue it.
    """
    if GAP not in shown:
        return printed
    labels = [label_of(line) for line in printed]
    lines: list[str] = []
    end = 0
    for line in shown:
        if line == GAP:
            lines.append(GAP)
        elif label := label_of(line):
            if label not in labels[end:]:
                raise BrokenExample(f"the program no longer prints this line here: {line}")
            found = labels.index(label, end)
            begin = found if lines[-1:] == [GAP] else end
            end = found + 1
            while end < len(printed) and printed[end] and labels[end] is None:
                end += 1
            lines += printed[begin:end]
    return lines if shown[-1] == GAP else lines + printed[end:]


def label_of(line: str) -> str | None:
    """Returns the first word with its indentation, unless the line begins with a number or is indented further."""
    found = re.match(r"(  )?[A-Za-z]\w*", line)
    return found[0] if found else None


def without_measurements(text: str) -> list[str]:
    return MEASURED.sub("#", text).split()


def followed(page: str, program: Path) -> tuple[str, bool]:
    """Returns the page with the blocks that its commands really print, and whether it showed all of them rightly."""
    agreements: list[bool] = []

    def follow(step: re.Match[str]) -> str:
        if step["file"]:
            (folder / step["file"]).write_text(step["content"], encoding="utf-8")
            return step[0]
        commands, shown = step["commands"], step["shown"]
        real = "".join(f"{line}\n" for line in excerpt(shown.splitlines(), run(commands, folder, program)))
        if "stakemine stress" in commands:
            agreements.append(without_measurements(real) == without_measurements(shown))
        else:
            agreements.append(real == shown)
        return f"```sh\n{commands}```\n\n```text\n{real}```\n"

    with tempfile.TemporaryDirectory() as name:
        folder = Path(name).resolve()
        return STEP.sub(follow, page), all(agreements)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program stakemine")
    parser.add_argument("pages", type=Path, nargs="*", help="default: the README and all pages in docs")
    parser.add_argument("--update", action="store_true", help="rewrite the printed blocks of the pages")
    arguments = parser.parse_intermixed_args()
    status = 0
    pages = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    for path in arguments.pages or pages:
        page = path.read_text(encoding="utf-8")
        try:
            real, agrees = followed(page, arguments.program.absolute())
        except BrokenExample as error:
            print(f"{path}: {error}")
            status = 1
            continue
        if real == page or (agrees and not arguments.update):
            continue
        sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), real.splitlines(True), path.name, "printed"))
        if arguments.update:
            path.write_text(real, encoding="utf-8")
        else:
            print(f"If the program is right, run {__file__} PROGRAM --update, and check the text around the blocks.")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
