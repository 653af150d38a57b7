# SPDX-License-Identifier: Apache-2.0
"""The commands for stored results: `diff` and `report`."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Iterable, Mapping
from typing import Any

from . import _core
from ._arguments import Path, path_text, path_texts, warn_of


class Diff:
    """The differences between two stored results. It prints as `stakemine diff` does.

    equal        whether the results, and all fields that can change results, are equal
    config       a DataFrame of the fields that differ: left, right, changes_results. None stands for an absent field
    summary      of runs, a DataFrame of the numbers that differ: left, right, relative
    first_round  of runs, the first round that differs, or None
    first_event  of runs, the first event that differs, or None
    tables       of studies, the names of the tables that differ
    """

    def __init__(self, found: Mapping[str, Any]) -> None:
        import pandas

        fields = [
            (pointer, json.loads(left or "null"), json.loads(right or "null"), changes_results)
            for pointer, left, right, changes_results in found["configs"]
        ]
        config = pandas.DataFrame(fields, columns=["pointer", "left", "right", "changes_results"], dtype=object)
        summary = pandas.DataFrame(found["metrics"], columns=["figure", "left", "right", "relative"])
        self.equal: bool = not found["differs"]
        self.config: pandas.DataFrame = config.astype({"changes_results": bool}).set_index("pointer")
        self.summary: pandas.DataFrame = summary.set_index("figure").astype(float)
        self.first_round: int | None = found["first_round"]
        self.first_event: str | None = found["first_event"] or None
        self.tables: list[str] = found["tables"]
        self._text: str = found["text"]

    def __repr__(self) -> str:
        return self._text.rstrip("\n")


def diff(left: Path, right: Path, *, events: bool = True) -> Diff:
    """Compares the folders of two runs, two studies or two stress tests.

    events  repeat both runs up to the first round that differs, to find the first event that differs
    """
    found = _core.diff(path_text("left", left), path_text("right", right), events)
    warn_of(found["notes"])
    return Diff(found)


def report(folders: Path | Iterable[Path], *, out: Path | None = None, figures: Path | None = None) -> pathlib.Path:
    """Writes the page of one folder again, or a page that compares several runs, and returns its path.

    out      the file of a comparison; default: the first free one of comparison.html, comparison-2.html, ...
    figures  a folder for each chart of the page as SVG, PDF, PNG and CSV, and each table as Markdown, LaTeX and CSV.
             This needs Chromium or Chrome
    """
    page, charts = (
        "" if path is None else path_text(name, path) for name, path in (("out", out), ("figures", figures))
    )
    made = _core.report(path_texts("folders", folders), page, charts)
    warn_of(made["notes"])
    return pathlib.Path(made["page"])


Diff.__module__ = "stakemine"
