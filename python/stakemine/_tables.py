# SPDX-License-Identifier: Apache-2.0
"""The commands for a user's tables: `inspect` and `predict`."""

from __future__ import annotations

import csv
import io
import json
import os
import re
import tempfile
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Literal

from . import _core
from ._arguments import Path, path_text, path_texts, real_number, warn_of
from ._cells import text_of_cell
from ._errors import ConfigError

if TYPE_CHECKING:
    import pandas

_ROW_COLUMN = "stakemine_row"
_FORMAT_OF_FRAMES = {"separator": ",", "decimal_comma": False, "encoding": "UTF-8", "header_line": 1}


def inspect(
    path: Path | Iterable[Path],
    *,
    label: str | None = None,
    miners: str | None = None,
    format: Mapping[str, Any] | None = None,
    describe: bool = False,
    kind: Literal["nodes", "links", "pings", "trace", "tasks", "weights", "data", "regression", "classification"]
    | None = None,
    column: str | Mapping[str, str] | None = None,
) -> dict[str, Any]:
    """A config that uses a file, as `stakemine inspect` proposes it. Its doubts are warnings.

    path      a CSV or xlsx file, or a list: logs of tasks, or one file for each miner
    label     the column to predict; default: guessed
    miners    the column that says who holds a row; default: guessed
    format    any of separator, decimal_comma, encoding, header_line and sheet; default: as the file shows
    describe  also print what each column holds, and what was guessed
    kind      what the rows are, as `--as` says it; default: guessed
    column    the column with the durations of tasks, the stakes or the pings, or a column for each role, such as
              {"miner": "site"}; default: found by their names
    """
    files = path_texts("path", path)
    made = _core.inspect(files, label or "", miners or "", _settings(format), kind or "", _column_words(column))
    warn_of(made["notes"] + made["doubts"])
    if describe:
        print(made["description"].rstrip())
    config: dict[str, Any] = json.loads(made["config"])
    return config


def predict(
    run: Path,
    rows: Path | pandas.DataFrame,
    *,
    id: str | None = None,
    threshold: float | None = None,
    format: Mapping[str, Any] | None = None,
    date_order: Literal["year_first", "day_first", "month_first"] | None = None,
) -> pandas.DataFrame:
    """The predictions of a stored model, with the columns of `stakemine predict`.

    run         the folder of a run, or its model.json
    rows        a CSV or xlsx file, or a DataFrame, whose index the result keeps
    id          a column to copy, such as the patient's identifier
    threshold   for two classes: the positive one is predicted from this score on; default: as the model says
    format      of a file, as for `inspect`
    date_order  default: as the rows show

    Class labels are returned as strings, except labels that are all whole numbers, and `True` and `False`.
    """
    import pandas

    def table_of(file: str, form: Mapping[str, Any] | None) -> Any:
        return _core.predict(folder, file, id or "", _settings(form), date_order or "", threshold)

    folder = _folder_of(run)
    threshold = None if threshold is None else real_number("threshold", threshold)
    if not isinstance(rows, pandas.DataFrame):
        made = table_of(path_text("rows", rows), format)
        warn_of(made["notes"])
        return _frame(made["csv"], made["classes"], has_id=bool(id))
    if format:
        raise ConfigError(["format: has no effect on a DataFrame; remove it, or give the path of a file"])
    with tempfile.TemporaryDirectory() as scratch:
        file = os.path.join(scratch, "rows")
        _write_rows(rows, file)
        try:
            made = table_of(file, _FORMAT_OF_FRAMES)
        except ConfigError as error:
            lines = [line.replace(file, "rows").replace(f'"{_ROW_COLUMN}", ', "") for line in error.errors]
            raise ConfigError(lines) from None
    warn_of(note.replace(file, "rows") for note in made["notes"])
    frame = _frame(made["csv"], made["classes"], has_id=bool(id))
    frame.index = rows.index
    if id in rows:
        frame.isetitem(1, rows[id].array)
    return frame


def _folder_of(run: object) -> str:
    if not isinstance(run, (str, os.PathLike)):
        raise TypeError(f"run: expected the folder that run(..., out=folder) has written, got {type(run).__name__}")
    return path_text("run", run)


def _column_words(column: str | Mapping[str, str] | None) -> list[str]:
    """The words of --column."""
    if not column:
        return []
    if isinstance(column, str):
        return [column]
    return [f"{role}={name}" for role, name in column.items()]


def _settings(format: Mapping[str, Any] | None) -> list[str]:
    """The words of --format."""
    given = {key: value for key, value in (format or {}).items() if value is not None}
    return [f"{key}={json.dumps(value) if isinstance(value, bool | dict) else value}" for key, value in given.items()]


def _write_rows(rows: pandas.DataFrame, file: str) -> None:
    def number(value: float) -> str:
        # pandas makes whole numbers real if one is missing, but a model may know "2" as a text.
        return repr(float(value)).removesuffix(".0")

    # The numbers in front keep a row without values from looking like an empty line.
    rows.reset_index(drop=True).to_csv(file, index_label=_ROW_COLUMN, float_format=number, encoding="utf-8")


def _frame(text: str, classes: list[str], *, has_id: bool) -> pandas.DataFrame:
    """Reads the table by position, because the identifier may have the name of another column."""
    import pandas

    names = [text_of_cell(name) for name in next(csv.reader(io.StringIO(text)))]
    prediction = 2 if has_id else 1
    texts = range(1, prediction + bool(classes))
    frame = pandas.read_csv(
        io.StringIO(text),
        header=0,
        names=range(len(names)),
        dtype={0: "int64", **{column: object if column in texts else float for column in range(1, len(names))}},
        keep_default_na=False,
        na_values=[""],
        float_precision="round_trip",
    )
    for column in texts:
        cells = frame[column].map(text_of_cell, na_action="ignore")
        frame[column] = cells.map(_values_of(classes if column == prediction else cells.dropna().unique()))
    frame.columns = names
    return frame


def _values_of(texts: Iterable[str]) -> dict[str, Any]:
    """Texts become whole numbers or truth values only if all are such and nothing is lost: "007" stays a text."""
    unique = list(texts)
    if all(re.fullmatch(r"0|-?[1-9][0-9]{0,14}", text) for text in unique):
        return {text: int(text) for text in unique}
    if all(text in ("True", "False") for text in unique):
        return {text: text == "True" for text in unique}
    return {text: text for text in unique}
