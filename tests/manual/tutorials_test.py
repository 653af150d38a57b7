#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Follows each tutorial in an empty folder, and compares what the commands print with the page.

A block after "Save this as `NAME`:" becomes a file. A block of the language `sh` is run. The block `text` after it
shows what it prints, where a line `…` stands for any number of lines. Real times and numbers of threads are ignored.
"""

import argparse
import difflib
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"
BLOCK = re.compile(r"(?:Save\sthis\sas\s`(?P<file>[^`]+)`:\n\n)?```(?P<language>\w+)\n(?P<text>.*?)```\n", re.DOTALL)
REAL_TIME = re.compile(r";\s+took\s.*?\sthreads?\b", re.DOTALL)
GAP = "…"


def run(commands: str, folder: Path, program: Path) -> list[str]:
    environment = {**os.environ, "PATH": f"{program.parent}{os.pathsep}{os.environ['PATH']}"}
    done = subprocess.run(
        ["bash", "-e", "-c", commands],
        cwd=folder,
        env=environment,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    if done.returncode != 0:
        sys.exit(f"{commands}ended with status {done.returncode}:\n{done.stderr}")
    # Standard error has progress and estimates, which depend on the machine. It counts only if there is nothing else.
    printed = REAL_TIME.sub("", done.stdout or done.stderr).replace(f"{folder}/", "")
    return [line.rstrip() for line in printed.strip("\n").splitlines()]


def excerpt(shown: list[str], printed: list[str]) -> list[str]:
    """Returns the printed lines that correspond to the shown ones.

    An indented line of a summary begins with its label. If the page shows such lines and gaps, it keeps its choice of
    labels, and the headline before them. Any other page gets all lines.
    """
    if GAP not in shown:
        return printed
    labels = {label_of(line) for line in shown} - {None}
    lines: list[str] = []
    is_kept = shown[0] != GAP
    for line in printed:
        if not line:
            is_kept = False
        elif label_of(line) is not None:
            is_kept = label_of(line) in labels
        if is_kept:
            lines.append(line)
        elif lines[-1:] != [GAP]:
            lines.append(GAP)
    return lines


def label_of(line: str) -> str | None:
    found = re.match(r"  (\S+)", line)
    return found[1] if found else None


def followed(page: str, program: Path) -> str:
    """Returns the page with the blocks that its commands really print."""
    printed: list[str] = []

    def follow(block: re.Match[str]) -> str:
        if block["file"]:
            (folder / block["file"]).write_text(block["text"], encoding="utf-8")
        elif block["language"] == "sh":
            printed[:] = run(block["text"], folder, program)
        elif block["language"] == "text":
            return "\n".join(["```text", *excerpt(block["text"].splitlines(), printed), "```\n"])
        return block[0]

    with tempfile.TemporaryDirectory() as name:
        folder = Path(name).resolve()
        return BLOCK.sub(follow, page)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program stakemine")
    parser.add_argument("--update", action="store_true", help="rewrite the printed blocks of the pages")
    arguments = parser.parse_args()
    status = 0
    for path in (DOCS / "tutorial-network.md", DOCS / "tutorial-data.md", DOCS / "privacy.md"):
        page = path.read_text(encoding="utf-8")
        if "```sh\n" not in page or "```text\n" not in page:
            sys.exit(f"{path} has no commands, or does not show what they print")
        real = followed(page, arguments.program.absolute())
        sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), real.splitlines(True), path.name, "printed"))
        if arguments.update:
            path.write_text(real, encoding="utf-8")
        elif real != page:
            print(f"If the program is right, run {__file__} PROGRAM --update, and check the text around the blocks.")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
