# SPDX-License-Identifier: Apache-2.0
"""The table of one axis of a sweep against the other, for a paper."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ._errors import ConfigError

if TYPE_CHECKING:
    import pandas

_LATEX = {
    **{sign: f"\\{sign}" for sign in "#$%&_{}"},
    "\\": r"\textbackslash{}",
    "~": r"\textasciitilde{}",
    "^": r"\textasciicircum{}",
    "<": r"\textless{}",
    ">": r"\textgreater{}",
    "|": r"\textbar{}",
    "[": "{[}",
    "*": "{*}",
    "±": r"$\pm$",
    "–": "--",
    "…": r"\ldots{}",
}


class CrossTable(NamedTuple):
    rows: list[list[str]]  # the head first

    def markdown(self) -> str:
        head, *rows = ([re.sub(r"([\\|<*`])", r"\\\1", _printable(cell)) for cell in row] for row in self.rows)
        rule = ["---", *["---:"] * (len(head) - 1)]
        return "".join(f"| {' | '.join(row)} |\n" for row in (head, rule, *rows))

    def latex(self) -> str:
        head, *rows = (
            " & ".join("".join(_LATEX.get(sign, sign) for sign in _printable(cell)) for cell in row) + r" \\"
            for row in self.rows
        )
        begin = rf"\begin{{tabular}}{{l{'r' * (len(self.rows[0]) - 1)}}}"
        return "\n".join((begin, r"\hline", head, r"\hline", *rows, r"\hline", r"\end{tabular}", ""))


def cross_table(runs: pandas.DataFrame, summary: pandas.DataFrame, measure: str, down: str | None) -> CrossTable:
    """`runs` and `summary` are those of a Sweep."""
    axes = list(runs.columns[: runs.columns.get_loc("repetition")]) if len(runs) else []
    if len(axes) not in (1, 2):
        raise ConfigError([f"the sweep has runs over {len(axes)} axes; expected one or two, or else use its `summary`"])
    if down is not None and down not in axes:
        raise ConfigError([f"rows: {down!r} is no axis; expected {' or '.join(axes)}"])
    measures = list(dict.fromkeys(summary["measure"])) if len(summary) else []
    if measure not in measures:
        raise ConfigError([f"measure: no run has {measure!r}; expected one of {', '.join(measures)}"])
    axes = axes if down in (None, axes[0]) else axes[::-1]
    seeds, cells = runs["repetition"].nunique(), {}
    for row in summary[summary["measure"] == measure].to_dict("records"):
        # The mean leaves out the runs that have failed, diverged or missed the target.
        counted = f" ({row['runs']} of {seeds} runs)" if row["runs"] < seeds else ""
        value = row.get("estimate", row["mean"])  # Sweeps that earlier releases pickled have no estimates.
        # Student's interval of a mean does not end at the figure's range, so a margin is never cut short.
        half = row["high"] - value if value == row["mean"] else 0
        low, high = row.get("estimate_low", row["low"]), row.get("estimate_high", row["high"])
        half = max(high - value, value - low, half)
        text = _with_interval(value, half)
        if value - half < 0 <= low or high == 1 < value + half:  # The margin would reach beyond the figure's range.
            text = f"{value:.3g} ({low:.3g} to {high:.3g})"
        cells[tuple(row[axis] for axis in axes)] = text + counted
    values = [list(dict.fromkeys(runs[axis].tolist())) for axis in axes]
    columns: Sequence[tuple[object, ...]] = [(value,) for value in values[1]] if len(axes) == 2 else [()]
    head = [" / ".join(axes), *(str(column[0]) if column else measure for column in columns)]
    rows = [[str(value), *(cells.get((value, *column), "–") for column in columns)] for value in values[0]]
    return CrossTable([head, *rows])


def _printable(cell: str) -> str:
    """Puts the text on one line, and replaces control characters, which a terminal would obey."""
    return re.sub(r"[\x00-\x1f\x7f-\x9f]", "\ufffd", " ".join(cell.split()))


def _with_interval(mean: float, half: float) -> str:
    """The half width gets two significant digits, and the mean as many decimals."""
    if not half > 1e-9 * abs(mean):
        return f"{mean:.0f}" if abs(mean) >= 1000 else f"{mean:.4g}"
    decimals = max(0, 1 - math.floor(math.log10(half)))
    return f"{mean:.{decimals}f} ± {half:.{decimals}f}"
