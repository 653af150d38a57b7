#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Follows the examples of each page, and compares what the commands print with the page.

The README and its tutorials run one after another in one folder, as a new user would follow them. Every other page gets
an empty folder.

A block after "Save this as `NAME`:" becomes a file. A block of the language `sh` is run if a block `text` follows it
directly. That block shows what it prints, where a line `…` stands for any number of lines. Real times, numbers of
threads and the numbers that a stress test measures are ignored. A stress test needs a gap before its verdict, since its
warnings and the events that it exercised depend on timing.

A block of the language `python` is run under the same condition, if this interpreter has the module stakemine and
pandas. In a tutorial, a block `sh` that only calls stakemine is run even if it shows no output. The examples that need
a compiler are run by the tests in tests/system/own_work.
"""

import argparse
import difflib
import importlib.util
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FILE = r"Save\sthis\sas\s`(?P<file>[^`]+)`:\n\n```\w+\n(?P<content>.*?)```\n"
EXAMPLE = r"```(?P<language>sh|python)\n(?P<code>(?:(?!```).)*)```\n\n```text\n(?P<shown>.*?)```\n"
SILENT_EXAMPLE = r"```sh\n(?P<silent>(?:stakemine [^\n]*\n)+)```\n"
STEP = re.compile(f"{FILE}|{EXAMPLE}|{SILENT_EXAMPLE}", re.DOTALL)
REAL_TIME = re.compile(r";\s+took\s.*?\sthreads?\b", re.DOTALL)
MEASURED = re.compile(r"\d[\d,.]*(?:\s+(?:ns|µs|ms|s|cores?)\b)?")
LAST_DIGITS = re.compile(r"(?<=\.\d{9})\d+")  # They depend on the math library.
GAP = "…"


class BrokenExample(Exception):
    """An example that cannot be mended by rewriting its printed block."""


def run(commands: str, folder: Path, program: Path) -> list[str]:
    environment = {**os.environ, "PATH": f"{program.parent}{os.pathsep}{os.environ['PATH']}"}
    modules = os.pathsep.join(filter(None, [str(ROOT / "docs/examples"), os.environ.get("PYTHONPATH")]))
    environment |= {"PYTHONPATH": modules, "PYTHONDONTWRITEBYTECODE": "1", "COLUMNS": "80"}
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


def tutorials() -> list[Path]:
    """Returns the README and its tutorials, in the order in which it lists them."""
    readme = ROOT / "README.md"
    section = readme.read_text(encoding="utf-8").partition("\n## Tutorials\n")[2].partition("\n## ")[0]
    return [readme, *(ROOT / name for name in re.findall(r"\]\((docs/tutorials/[^)#]+)\)", section))]


def can_run_python() -> bool:
    return all(importlib.util.find_spec(name) for name in ("stakemine", "pandas"))


def followed(path: Path, folder: Path, program: Path) -> tuple[str, bool]:
    """Returns the page with the blocks that its commands really print, and whether it showed all of them rightly."""
    agreements: list[bool] = []

    def follow(step: re.Match[str]) -> str:
        if step["file"]:
            (folder / step["file"]).write_text(step["content"], encoding="utf-8")
            return step[0]
        if step["silent"]:
            if path.parent.name == "tutorials":
                run(step["silent"], folder, program)
            return step[0]
        language, code, shown = step["language"], step["code"], step["shown"]
        commands = code
        if language == "python":
            if not can_run_python():
                print(f"test skipped - {path.name} - needs the Python modules stakemine and pandas")
                return step[0]
            commands = shlex.join([sys.executable, "-c", code])
        real = "".join(f"{line}\n" for line in excerpt(shown.splitlines(), run(commands, folder, program)))
        if "stakemine stress" in commands:
            agreements.append(without_measurements(real) == without_measurements(shown))
        else:
            agreements.append(LAST_DIGITS.sub("", real) == LAST_DIGITS.sub("", shown))
        return f"```{language}\n{code}```\n\n```text\n{real}```\n"

    return STEP.sub(follow, path.read_text(encoding="utf-8")), all(agreements)


def check(path: Path, folder: Path, arguments: argparse.Namespace) -> bool:
    """Returns whether the page is right, or has been updated."""
    page = path.read_text(encoding="utf-8")
    try:
        real, agrees = followed(path, folder, arguments.program.absolute())
    except BrokenExample as error:
        print(f"{path}: {error}")
        return False
    if real == page or (agrees and not arguments.update):
        return True
    sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), real.splitlines(True), path.name, "printed"))
    if not arguments.update:
        print(f"If the program is right, run {__file__} PROGRAM --update, and check the text around the blocks.")
        return False
    path.write_text(real, encoding="utf-8")
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the program stakemine")
    parser.add_argument("pages", type=Path, nargs="*", help="default: the README and all pages in docs")
    parser.add_argument("--update", action="store_true", help="rewrite the printed blocks of the pages")
    arguments = parser.parse_intermixed_args()
    pages = [page.resolve() for page in arguments.pages] or [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    in_one_folder = [page for page in tutorials() if page in pages]
    groups = [in_one_folder, *([page] for page in pages if page not in in_one_folder)]
    status = 0
    for group in groups:
        with tempfile.TemporaryDirectory() as name:
            for path in group:
                if not check(path, Path(name).resolve(), arguments):
                    status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
