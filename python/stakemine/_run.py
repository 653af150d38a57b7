# SPDX-License-Identifier: Apache-2.0
"""Runs a network, and reads stored runs."""
import functools
import io
import json
import os
import pathlib
import types
import warnings
from typing import Any

from . import _config, _core, _learning, _own_code, _resuming
from ._cells import text_of_cell
from ._errors import ConfigError, Interrupted
from ._paths import full_path
from ._progress import Line

# These columns of miners.csv are real numbers, even if all their values are whole.
_REAL_COLUMNS = (
    "stake speed_flops latency_s bandwidth_bps quota compute_s shards_done profit stake_at_end contribution "
    "contribution_error reputation delegated epsilon test_accuracy test_rmse test_loss test_auc"
).split()


class Run:
    """The result of a run.

    summary     the content of summary.json
    answer      the sentences with which the page begins; None after pickling
    findings    the content of findings.json; empty after pickling
    config      the config with its defaults
    rounds      a DataFrame with the columns of rounds.csv, and the metrics of a TorchModel
    waits       a DataFrame with the columns of waits.csv; None for a run of a release before 0.7.0
    miners      a DataFrame with the columns of miners.csv
    validators  a DataFrame with the columns of validators.csv; without rows if the network has no validators
    history     a DataFrame with the columns of history.csv; None unless the run was asked for it
    parameters  of the final model; empty if nothing is learned
    state       of your own work after the last round, or the content of state.json if the run was opened; else None
    buffers     by name, the buffers of a TorchModel that training has changed
    model       a trained copy of the module of a TorchModel, or the arrays of a FlowerTask; None for other models, and
                if the run was opened
    """

    # Runs that earlier releases pickled have none of these.
    model, buffers, _metrics = None, types.MappingProxyType({}), ""
    _validators = ""
    _waits = None  # the text of waits.csv
    state = None
    _history = None  # the text of history.csv, or its path
    _page = None  # a function that returns the text of the page; it is not pickled

    def __init__(self, *, summary, config, rounds, miners, parameters, buffers=None, results="", validators=""):
        self.summary = json.loads(summary)
        self.parameters, self.buffers = parameters, buffers or {}
        self._metrics = results if results.startswith("round,") else ""
        self._config, self._rounds, self._miners = config, rounds, miners  # read when they are needed
        self._validators = validators

    @property
    def digest(self):
        """A hash of all events, models and payments. Equal runs have equal digests."""
        return self.summary["digest"]

    @functools.cached_property
    def config(self):
        return json.loads(self._config)

    @functools.cached_property
    def rounds(self):
        rounds = _read_csv(self._rounds, "round")
        return rounds.assign(**_read_csv(self._metrics, "round").astype(float)) if self._metrics else rounds

    @functools.cached_property
    def waits(self):
        if self._waits is None:
            return None
        frame = _read_csv(self._waits, "round")
        reals = {name: float for name in frame if name.endswith(("_s", "_flop"))}
        return frame.astype({"miner": "Int64", **reals})

    @functools.cached_property
    def miners(self):
        if isinstance(self._miners, str):
            frame = _read_csv(self._miners, "miner")
            reals = {name: float for name in _REAL_COLUMNS if name in frame}
            return frame.astype({"group": "category", "behavior": "category", **reals})
        import pandas

        table, group = self._miners, self._miners["group"]
        behaviors = list(dict.fromkeys(table["behavior_names"]))
        of_group = [behaviors.index(name) for name in table["behavior_names"]]
        frame = pandas.DataFrame(
            {
                **({"name": table["names"]} if table["names"] else {}),
                "group": _categories(group, table["group_names"]),
                "behavior": _categories(group, behaviors, of_group),
                **table["columns"],
                **({"place": [table["place_names"][index] for index in table["place"]]} if table["place"] else {}),
            },
            copy=False,
        )
        frame.index.name = "miner"
        return frame

    @functools.cached_property
    def validators(self):
        frame = _read_csv(self._validators or "validator,group,behavior,stake,reward", "validator")
        return frame.astype({"group": "category", "behavior": "category", "stake": float, "reward": "int64"})

    @functools.cached_property
    def history(self):
        if self._history is None:
            return None
        import pandas

        source = io.StringIO(self._history) if isinstance(self._history, str) else self._history
        times = dict.fromkeys(("sent_s", "began_s", "done_s", "arrived_s", "ended_s"), float)
        return pandas.read_csv(source, float_precision="round_trip", dtype={**times, "outcome": "category"})

    @functools.cached_property
    def _page_data(self) -> "dict[str, Any]":
        from ._page import data_of

        data = data_of(self._page and self._page())
        return {key: data[key] for key in ("answer", "findings", "result") if key in data}

    @property
    def answer(self) -> "str | None":
        return self._page_data.get("answer")

    @property
    def findings(self) -> "list[dict[str, Any]]":
        return self._page_data.get("findings", [])

    def _repr_html_(self) -> "str | None":
        from ._page import frame

        return frame(self._page and self._page())

    def __getstate__(self):
        left_out = ("config", "rounds", "waits", "miners", "validators", "history", "_page", "_page_data")
        return {key: value for key, value in self.__dict__.items() if key not in left_out}

    def __repr__(self):
        if result := self._page_data.get("result"):
            return f"<stakemine.Run: {result['text']}  digest       {self.digest}>"
        summary = self.summary
        accuracy = ""
        if "test_accuracy" in summary:
            share = float(summary["test_accuracy"])
            accuracy = f", accuracy {share:.1%}" if share <= 1 else f", accuracy {share:.3g}"
        return (
            f"<stakemine.Run: {summary['miners']:,} miners, {summary['rounds']:,} rounds{accuracy}, "
            f"{summary['virtual_time_s']:.4g} s simulated, digest {self.digest[:8]}>"
        )


def _categories(group, names, of_group=None):
    """The name of each miner's group, or what `of_group` makes of the group's index."""
    import numpy
    import pandas

    codes = group if of_group is None else numpy.array(of_group, dtype=group.dtype)[group]
    unique = list(dict.fromkeys(names))  # groups may share a name
    if len(unique) < len(names):
        codes = numpy.array([unique.index(name) for name in names], dtype=group.dtype)[codes]
    return pandas.Categorical.from_codes(codes, unique)


def _history_in(folder: "str | pathlib.Path") -> "pathlib.Path | None":
    file = pathlib.Path(folder, "history.csv").absolute()
    return file if file.is_file() else None


def _read_csv(text, index):
    import pandas

    texts = {"name": text_of_cell, "group": text_of_cell, "place": text_of_cell, "link": text_of_cell, "digest": str}  # They stay texts, even "NA" or "007".
    return pandas.read_csv(io.StringIO(text), index_col=index, float_precision="round_trip", converters=texts)


def run(config, *, seed=None, rounds=None, threads=None, set=None, out=None, force=False, resume=False, progress=None, on_round=None, workers=None, history=False):
    """Simulates a network and returns a Run.

    config    a dict, a file, or the name of a shipped config such as "quickstart"
    seed, rounds, threads  replace the config's values
    set       values by JSON pointer, such as {"/network/hub/bandwidth": "10 Mbit/s"}; None removes a key
    out       a folder for the results, as `stakemine run` writes it; with `force` it is replaced, with `resume` an
              interrupted run is continued, or computed again if your code has changed. Default: no files are written
    progress  whether to show a line of progress; default: on a terminal and in notebooks
    on_round  a function that is called after each round with its columns of `rounds` as attributes. If it raises
              StopIteration, the run ends
    workers   the number of processes that compute your own work, a TorchModel, a task object or a FlowerTask, or a
              concurrent.futures.Executor that does. The digest stays. Default: this process computes them
    history   whether to record the times and the outcome of every assignment

    Ctrl-C raises Interrupted, whose `result` has the completed rounds.
    """
    changes = {"/seed": seed, "/rounds": rounds, "/runtime/threads": threads}
    changes = {**(set or {}), **{pointer: value for pointer, value in changes.items() if value is not None}}
    if force and resume:
        raise ValueError("force and resume: expected one of the two")
    if resume and out is None or "\0" in str(out):
        raise ConfigError([f"out: {out!r} is not legal; expected the folder of the run"])
    start = "force" if force else "resume" if resume else "fresh"
    request = _config.Request(config, changes)
    with _own_code.in_workers(request.functions, workers), Line(progress) as line:
        with _own_code.with_true_remedies(request.functions):
            with _resuming.checked(request.objects, out, start) as code:
                if request.objects and resume and not code.has_changed and _resuming.has_checkpoints(full_path(out)):
                    request.rules.memory.is_resumed = True
                show = line and line.show_round
                return execute(request, out=out, start=start, show=show, on_round=on_round, code=code.lines, history=history)


def run_of_parts(made: Any) -> Run:
    """The Run that the compiled half has described."""
    parts = ("summary", "config", "rounds", "miners", "validators", "parameters", "results")
    result = Run(**{key: made[key] for key in parts})
    result._page = made["page"]
    result._waits = made["waits"]
    result.state = made["state"]
    return result


def execute(request, *, out=None, start="fresh", show=None, on_round=None, code=(), history=False):
    """Runs a request."""
    made = _core.run(
        text=request.text,
        file=request.file,
        changes=request.changes,
        functions=request.functions,
        on_round=on_round,
        show=show,
        out=None if out is None else os.fspath(out),
        start=start,
        history=bool(history),
        code=code,
    )
    working = request.functions.get(_learning.MODEL)
    if made["was_complete"]:
        result = open(made["directory"])
    else:
        if made["directory"]:  # has all rounds, however many there are
            made["rounds"] = pathlib.Path(made["directory"], "rounds.csv").read_text()
            made["waits"] = pathlib.Path(made["directory"], "waits.csv").read_text(encoding="utf-8")
        result = run_of_parts(made)
        result._history = _history_in(made["directory"]) if made["directory"] else made.get("history")
        if working:
            result.parameters, result.buffers = working.split(result.parameters)
    for note in [*made["notes"], *_own_code.finish(request.functions, result, is_interrupted=made["is_interrupt"])]:
        warnings.warn(note, RuntimeWarning, stacklevel=3)
    if made["is_interrupt"]:
        raise Interrupted(result)
    return result


def load(path):
    """The content of a config file as a dict. Paths in it are absolute."""
    file = _config.find(path)
    files = dict(_core.files_of(file))

    def absolute(value):
        if isinstance(value, dict):
            return {key: absolute(item) for key, item in value.items()}
        if isinstance(value, list):
            return [absolute(item) for item in value]
        return files.get(value, value) if isinstance(value, str) else value

    return absolute(json.loads(_core.config_text(file)))


def open(directory):
    """What a command, or a function with `out`, has stored: a Run, Sweep, Scale, Plan, Incentives, Stress or WhatIf."""
    folder = pathlib.Path(directory)
    if not os.path.exists(folder / "rounds.csv"):
        from ._results import open_result

        study, notes = open_result(folder)
        if study is not None:
            for note in notes:
                warnings.warn(note, RuntimeWarning, stacklevel=2)
            return study
    import numpy

    def read(name):
        try:
            return (folder / name).read_text(encoding="utf-8")
        except OSError as error:
            raise ConfigError([f"{folder / name}: {error.strerror}; expected the folder of a run or a study"]) from None

    for change in _core.describe_changes(str(folder)):
        warnings.warn(change, RuntimeWarning, stacklevel=2)
    model = json.loads(read("model.json")) if (folder / "model.json").exists() else {}
    kind = model.get("model")
    buffers = kind.get("buffers", ()) if isinstance(kind, dict) else ()
    run = Run(
        buffers={buffer["name"]: numpy.array(buffer["values"], dtype=float) for buffer in buffers},
        results=read("results.csv") if (folder / "results.csv").exists() else "",
        summary=read("summary.json"),
        config=_core.config_text(str(folder / "config.json")),
        rounds=read("rounds.csv"),
        miners=read("miners.csv"),
        validators=read("validators.csv") if (folder / "validators.csv").exists() else "",
        parameters=numpy.array(model.get("parameters", []), dtype=float),
    )
    if "own_work" in run.summary:
        run.state = json.loads(read("state.json"))
    if "waits" in run.summary and (folder / "waits.csv").exists():
        run._waits = read("waits.csv")
    run._history = _history_in(folder)
    page = folder.absolute() / "report.html"
    run._page = lambda: page.read_text(encoding="utf-8", errors="replace") if page.is_file() else None
    return run
