# SPDX-License-Identifier: Apache-2.0
"""Gives the comparisons the shipped configs, and keeps their tables in docs/reference/validation.md true."""

import argparse
import json
import re
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]


def read_arguments(description: str) -> tuple[str, bool]:
    """Returns the path of the program, and whether to rewrite the manual."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("program", type=Path)
    parser.add_argument("--update", action="store_true", help="rewrite the figures in the manual")
    arguments = parser.parse_args()
    return str(arguments.program.resolve()), arguments.update


def shipped(name: str) -> dict[str, Any]:
    return json.loads((ROOT / f"configs/{name}.json").read_text())


def check_table(mark: str, lines: list[str], *, update: bool) -> None:
    """Prints the lines, and fails unless the page has them between the two comments with this mark."""
    print(*lines, sep="\n")
    page = ROOT / "docs/reference/validation.md"
    text, marked = page.read_text(encoding="utf-8"), "\n".join([f"<!-- {mark} -->", *lines, f"<!-- /{mark} -->"])
    if update:
        page.write_text(re.sub(f"(?s)<!-- {mark} -->.*<!-- /{mark} -->", marked, text), encoding="utf-8")
    elif marked not in text:
        sys.exit(f"{page} has another table. If the program is right, add --update, and check the README's claim.")
