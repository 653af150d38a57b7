# SPDX-License-Identifier: Apache-2.0
"""The results of studies. Each is a view of the files that its command writes, whether they are in a folder or not."""

from __future__ import annotations

import csv
import functools
import io
import json
import math
import pathlib
import re
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar

from . import _core, _designs, _page
from ._cells import text_of_cell
from ._cross_table import cross_table
from ._errors import ConfigError

if TYPE_CHECKING:
    import pandas

AnyStudy = TypeVar("AnyStudy", bound="Study")


class Study:
    """What the results of all studies have.

    tables     the CSV files as DataFrames, by their names without ".csv"
    answer     the sentence with which the page begins
    advice     the content of advice.json
    findings   the content of findings.json
    page       the text of report.html
    directory  the folder, or None
    """

    _TABLES: ClassVar[tuple[str, ...]] = ()  # Sweeps and scaling studies write the first one only when they end.
    _DOCUMENTS: ClassVar[tuple[str, ...]] = ()

    def __init__(self, files: Mapping[str, str], directory: pathlib.Path | None = None) -> None:
        self._files, self.directory = files, directory

    @classmethod
    def _read(cls: type[AnyStudy], folder: pathlib.Path) -> AnyStudy:
        common = ("advice.json", "findings.json", "report.html")
        names = [*(f"{name}.csv" for name in cls._TABLES), *cls._DOCUMENTS, *common]
        readers = dict.fromkeys(("config.json", *_designs.FILES.values()), read_config)
        present = [name for name in names if (folder / name).exists()]
        return cls({name: readers.get(name, read_text)(folder / name) for name in present}, folder)

    @classmethod
    def _read_journal(cls: type[AnyStudy], folder: pathlib.Path) -> tuple[AnyStudy, list[str]]:
        """Also returns notes for the user."""
        made = _core.read_journal(str(folder))
        note = f"{folder}: the study has not written its tables; these are made from the runs in its journal"
        return cls(made["files"], folder), [*made["notes"], note]

    @functools.cached_property
    def tables(self) -> dict[str, pandas.DataFrame]:
        return {name: _frame(text) for name in self._TABLES if (text := self._files.get(f"{name}.csv"))}

    @property
    def page(self) -> str | None:
        return self._files.get("report.html")

    @functools.cached_property
    def answer(self) -> str | None:
        answer: str | None = _page.data_of(self.page).get("answer")
        return answer

    @functools.cached_property
    def advice(self) -> list[dict[str, Any]]:
        return list(json.loads(self._files.get("advice.json", "[]")))

    @functools.cached_property
    def findings(self) -> list[dict[str, Any]]:
        return list(json.loads(self._files.get("findings.json", "[]")))

    def _table(self, name: str) -> pandas.DataFrame:
        """Empty if an older release, or an interrupted study, has not written the file."""
        import pandas

        return self.tables[name] if name in self.tables else pandas.DataFrame()

    def _document(self, name: str) -> dict[str, Any]:
        return dict(json.loads(self._files.get(name, "{}")))

    def _repr_html_(self) -> str | None:
        return _page.frame(self.page)

    def __repr__(self) -> str:
        return _page.represent(self, _page.data_of(self.page))


class Sweep(Study):
    """The results of a sweep. `tables` has sweep, summary (with paired differences), times and failures.

    runs     a DataFrame with a row for each run: the values of the axes, repetition, seed, digest, and the metrics
    summary  a DataFrame with a row for each cell and measure: the number of runs, their mean, median and standard
             deviation, and Student's 95 % interval of the mean, from `low` to `high`. `estimate`, `estimate_low`
             and `estimate_high` are what tables and pages show: for a rate, total work over total time.

    The column of an axis is named after the last part of its JSON pointer, such as `count` for `/miners/0/count`. For a
    metric that is a share, the interval from `low` to `high` can reach below 0 or above 1. `tables["summary"]` clips
    each interval to the possible range of the metric.
    """

    _TABLES = ("sweep", "summary", "times", "failures")
    _DOCUMENTS = ("sweep.json",)
    _files, directory = {}, None  # Sweeps that earlier releases pickled have only `runs` and `summary`.

    @functools.cached_property
    def runs(self) -> pandas.DataFrame:
        import pandas

        return pandas.DataFrame({**cell, **run, **numbers} for cell, run, numbers in self._rows())

    @functools.cached_property
    def summary(self) -> pandas.DataFrame:
        import pandas

        samples: dict[tuple[tuple[tuple[str, Any], ...], str], list[float]] = {}
        for cell, _, numbers in self._rows():
            for name, value in numbers.items():
                if math.isfinite(value):
                    samples.setdefault((tuple(cell.items()), name), []).append(value)
        stored, rows = self._stored_estimates(), []
        for (items, name), sample in samples.items():
            row = dict(zip(("mean", "median", "deviation", "low", "high"), _core.statistics_of(sample)))
            row |= {"estimate": row["mean"], "estimate_low": row["low"], "estimate_high": row["high"]}
            rows.append({**dict(items), "measure": name, "runs": len(sample), **row, **stored.get((items, name), {})})
        return pandas.DataFrame(rows)

    def to_markdown(self, measure: str = "test_accuracy", *, rows: str | None = None) -> str:
        """The table of one axis against the other: each cell's estimate ± half its 95 % interval.

        If that margin would reach below 0 or above 100 %, the cell has the ends of the interval instead.

        rows  the name of the axis that runs downwards; default: the first
        """
        return cross_table(self.runs, self.summary, measure, rows).markdown()

    def to_latex(self, measure: str = "test_accuracy", *, rows: str | None = None) -> str:
        """The same table as a `tabular` that needs no package."""
        return cross_table(self.runs, self.summary, measure, rows).latex()

    def _stored_estimates(self) -> dict[tuple[tuple[tuple[str, Any], ...], str], dict[str, float]]:
        """By cell and measure, the columns that need more than the values of the runs."""
        head, *rows = [*_csv_rows(self._files.get("summary.csv", ""))] or [[]]
        if not rows:
            return {}
        axes, of_runs = head.index("measure"), next(_csv_rows(self._files["sweep.csv"]))
        cell_of = self._cell_reader(of_runs[:axes])
        names = ("estimate", "estimate_low", "estimate_high")
        stored = names if "estimate_high" in head else ("mean", "student_low", "student_high")  # before 0.9.0
        columns = {name: head.index(column, axes) for name, column in zip(names, stored)}
        return {
            (tuple(cell_of(row).items()), row[axes]): {name: float(row[at] or "nan") for name, at in columns.items()}
            for row in rows
        }

    def _cell_reader(self, names: list[str]) -> Callable[[list[str]], dict[str, Any]]:
        """Returns a function that reads the values of the axes at the beginning of a row."""
        axes = self._document("sweep.json").get("axes", [])
        texts = [{value for value in axis.get("values", ()) if isinstance(value, str)} for axis in axes]
        return lambda row: {
            name: label if label in strings else _value(label) for name, label, strings in zip(names, row, texts)
        }

    def _rows(self) -> list[tuple[dict[str, Any], dict[str, Any], dict[str, float]]]:
        """For each run its cell, what tells it from the others in that cell, and its metrics."""
        if "sweep.csv" not in self._files:
            return []
        head, *rows = _csv_rows(self._files["sweep.csv"])
        axes = self._document("sweep.json").get("axes", [])
        names, metrics = head[: len(axes)], head[len(axes) + 3 :]
        cell_of = self._cell_reader(names)
        usual = [name for name in _core.usual_metrics() if name not in names]
        # If nobody chose the metrics, they keep the order of summary.json, and a run has only those that apply to it.
        are_chosen = not set(usual) <= set(metrics)
        order = metrics if are_chosen else list(dict.fromkeys(usual + metrics))
        found = []
        for row in rows:
            cell = cell_of(row)
            repetition, seed, digest, *values = row[len(axes) :]
            by_name = dict(zip(metrics, values))
            numbers = {name: _number(by_name[name]) for name in order if are_chosen or by_name[name]}
            found.append((cell, {"repetition": int(repetition), "seed": int(seed), "digest": digest}, numbers))
        return found


class Scale(Study):
    """The results of a scaling study. `tables` also has times, times_summary, times_fits and failures.

    runs, summary, limits, fits  scale.csv, summary.csv, limits.csv and fits.csv as DataFrames
    decision, hardware           the decision and the line "With more hardware" as dicts, or None: `nodes`, `set`,
                                 the promised `time_s` with `low` and `high`, and the file name `config`
    designs                      each line of the answer as a config that `run` takes, by the keys "decision",
                                 "trade_off", "hardware" and "best_so_far". It has the study's Python objects, unless
                                 the study was opened or unpickled
    config                       the config with its defaults
    """

    _TABLES = ("scale", "summary", "limits", "fits", "times", "times_summary", "times_fits", "failures")
    _DOCUMENTS = ("config.json", *_designs.FILES.values())
    _objects = _designs.OwnObjects()
    _folder: pathlib.Path | None = None

    def __init__(self, files: Mapping[str, str], directory: pathlib.Path | None = None) -> None:
        super().__init__(files, directory)
        self._folder = directory and directory.absolute()

    def __getstate__(self) -> dict[str, Any]:
        """Leaves out the user's objects, because not all of them can be pickled."""
        return {key: value for key, value in vars(self).items() if key != "_objects"}

    @property
    def runs(self) -> pandas.DataFrame:
        return self._table("scale")

    @property
    def summary(self) -> pandas.DataFrame:
        return self._table("summary")

    @property
    def limits(self) -> pandas.DataFrame:
        return self._table("limits")

    @property
    def fits(self) -> pandas.DataFrame:
        return self._table("fits")

    @property
    def decision(self) -> dict[str, Any] | None:
        return self._values("decision")

    @property
    def hardware(self) -> dict[str, Any] | None:
        return self._values("hardware")

    @property
    def designs(self) -> dict[str, dict[str, Any]]:
        return {
            key: _designs.runnable(self._document(file), self._folder, self._objects)
            for key, file in _designs.FILES.items()
            if file in self._files
        }

    def _values(self, topic: str) -> dict[str, Any] | None:
        return next(
            (finding["values"] for finding in self.findings if finding["topic"] == topic and "values" in finding), None
        )

    @functools.cached_property
    def config(self) -> dict[str, Any]:
        return self._document("config.json")


class Incentives(Study):
    """Whether honest work pays best. `tables` also has pairs and path.

    summary                          the content of summary.json
    deviations, coalitions, repairs  the CSV files of these names as DataFrames
    config                           the config with its defaults
    """

    _TABLES = ("deviations", "pairs", "coalitions", "path", "repairs")
    _DOCUMENTS = ("config.json", "summary.json")

    @functools.cached_property
    def summary(self) -> dict[str, Any]:
        return self._document("summary.json")

    @property
    def deviations(self) -> pandas.DataFrame:
        return self._table("deviations")

    @property
    def coalitions(self) -> pandas.DataFrame:
        return self._table("coalitions")

    @property
    def repairs(self) -> pandas.DataFrame:
        return self._table("repairs")

    @functools.cached_property
    def config(self) -> dict[str, Any]:
        return self._document("config.json")


class Plan(Study):
    """The best design of a sweep file, or the least or the most of one field, that meets conditions.

    set      the recommended design as values by JSON pointer, for `run(base, set=...)`; if nothing meets the
             conditions, the closest
    figures  of a sweep file: that design's objective and the figures of its conditions
    value    of one field: its value in base units; None if the search has found none
    safer    of one field: the nearest value that held on new seeds and with a margin, if `value` did not; else None
    summary  the content of summary.json
    runs     plan.csv as a DataFrame
    """

    _TABLES = ("plan",)
    _DOCUMENTS = ("summary.json",)

    @functools.cached_property
    def summary(self) -> dict[str, Any]:
        return self._document("summary.json")

    @property
    def set(self) -> dict[str, Any]:
        return dict(self.summary.get("set", {}))

    @property
    def figures(self) -> dict[str, float]:
        return dict(self.summary.get("figures", {}))

    @property
    def value(self) -> float | None:
        value: float | None = self.summary.get("meets", {}).get("value")
        return value

    @property
    def safer(self) -> float | None:
        value: float | None = self.summary.get("safer", {}).get("value")
        return value

    @property
    def runs(self) -> pandas.DataFrame:
        return self._table("plan")


class WhatIf(Study):
    """A page with sliders.

    runs  a DataFrame with a row for each run; empty if the page was opened, because its file does not have them
    """

    _TABLES = ("whatif",)

    @property
    def runs(self) -> pandas.DataFrame:
        return self._table("whatif")


# Each kind of study has a file that no other folder has.
_KINDS: dict[str, type[Study]] = {"sweep.json": Sweep, "scale.json": Scale, "deviations.csv": Incentives, "plan.json": Plan}


def read_text(file: pathlib.Path) -> str:
    try:
        return file.read_bytes().decode()
    except (OSError, UnicodeError) as error:
        reason = error.strerror if isinstance(error, OSError) else "is not UTF-8"
        raise ConfigError([f"{file}: {reason}; expected a file that stakemine has written"]) from None


def read_config(file: pathlib.Path) -> str:
    """A config of an earlier release gets the defaults that it ran with."""
    return str(_core.config_text(str(file)))


def open_result(path: pathlib.Path) -> tuple[Any, list[str]]:
    """The result at a path that has no run, and notes for the user. The result is None if there is none."""
    if path.is_file():
        page = read_text(path) if path.suffix == ".html" else ""
        return WhatIf({"report.html": page}) if "<title>stakemine what if</title>" in page[:1024] else None, []
    notes = _core.describe_changes(str(path))
    if _has_written(path, "stress.csv"):
        from ._stress import Stress

        stored = read_text(path / "report.html") if (path / "report.html").exists() else None
        return Stress(summary=read_text(path / "summary.json"), table=read_text(path / "stress.csv"), page=stored), notes
    kind = next((kind for name, kind in _KINDS.items() if _has_written(path, name)), None)
    is_unfinished = kind in (Plan, Incentives) and _is_unfinished(path)
    if is_unfinished and kind is Incentives:
        notes = [*notes, f"{path}: this study is unfinished; if it is not running, repeat its command with --resume"]
    if kind and (path / f"{kind._TABLES[0]}.csv").exists() and not (is_unfinished and kind is Plan):
        return kind._read(path), notes
    if not (path / "trials.journal").exists() and not any(path.glob("parts/*/trials.journal")):
        return None, notes
    try:
        study, of_journal = (kind or Sweep)._read_journal(path)
    except ConfigError as error:
        if "was written in Python" not in str(error):
            raise
        remedy = "repeat its call with resume=True and without `part`, which keeps the finished runs"
        raise ConfigError([f"{path}: has no tables yet, and a part of it was written in Python; {remedy}"]) from None
    return study, [*notes, *of_journal]


def _has_written(folder: pathlib.Path, name: str) -> bool:
    """If a manifest lists other files and not this one, the user put it there."""
    manifest = folder / "manifest.json"
    listed = [entry["file"] for entry in json.loads(read_text(manifest)).get("files", ())] if manifest.exists() else []
    return (folder / name).exists() and (not listed or name in listed)


def _is_unfinished(folder: pathlib.Path) -> bool:
    """A study writes its manifest when it begins, and again with the time when it ends."""
    manifest = folder / "manifest.json"
    has_both = manifest.exists() and (folder / "trials.journal").exists()
    return has_both and not json.loads(read_text(manifest)).get("finished")


def _csv_rows(text: str) -> Iterator[list[str]]:
    return ([*map(text_of_cell, row)] for row in csv.reader(io.StringIO(text, newline="")))


def _frame(text: str) -> pandas.DataFrame:
    import pandas

    texts = dict.fromkeys(("digest", "group", "name", "place"), str)  # also if they look like numbers
    frame = pandas.read_csv(
        io.StringIO(text), float_precision="round_trip", dtype=texts, keep_default_na=False, na_values=["", "nan"]
    )
    for name in frame.columns:
        if frame[name].dtype.kind == "O":
            frame[name] = frame[name].map(lambda cell: text_of_cell(cell) if isinstance(cell, str) else cell)
    return frame


def _number(text: str) -> float:
    return int(text) if text.lstrip("-").isdigit() else float(text or "nan")


def _value(label: str) -> Any:
    """The number or flag that a label spells, or else the label."""
    is_plain = re.fullmatch(r"true|false|-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?", label)
    return json.loads(label) if is_plain else label


for _kind in (Study, Sweep, Scale, Incentives, Plan, WhatIf):
    _kind.__module__ = "stakemine"
