# SPDX-License-Identifier: Apache-2.0
"""Runs all combinations of config values with several seeds."""
from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from . import _config, _core, _learning, _own_code, _shard_work, _task_object
from ._arguments import Config, Path, real_number, whole_number
from ._errors import ConfigError
from ._figures import Metric, metrics_of
from ._labels import labels_of
from ._members import Rules
from ._results import Sweep
from ._study import Job, goal_changes, goal_of, job_of_sweep_file, run_job, thread_count, values_by_pointer

if TYPE_CHECKING:
    from concurrent.futures import Executor


def _names(pointers):
    """The last part of each pointer, and more of it where names would repeat."""
    parts = [pointer.strip("/").split("/") for pointer in pointers]

    def name(pointer, part):
        ends = (part[-length:] for length in range(1, len(part) + 1))
        return next(("/".join(end) for end in ends if sum(other[-len(end) :] == end for other in parts) == 1), pointer)

    return list(map(name, pointers, parts))


def sweep(
    config: Config,
    axes: Mapping[str, Iterable[Any]] | None = None,
    *,
    labels: Mapping[str, Iterable[str]] | None = None,
    seeds: int | None = None,
    set: Mapping[str, Any] | None = None,
    threads: int | None = None,
    metrics: Metric | Iterable[Metric] | None = None,
    target: float | None = None,
    part: str | None = None,
    out: Path | None = None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None = None,
    require: str | Iterable[str] | None = None,
    least: str | None = None,
    most: str | None = None,
    workers: int | Executor | None = None,
    new_seeds: bool | None = None,
    in_runs: float | str | None = None,
) -> Sweep:
    """Runs a network with all combinations of the `axes`, each with the same seeds, and returns a Sweep.

    config   as for run(); without `axes`, a sweep file or its dict
    axes     lists of values by JSON pointer, such as {"/miners/1/count": [0, 4, 8]}
    labels   names for the values of some axes, by the same pointers; default: short names that follow from the values
    seeds    number of runs in each cell, with the config's seed and those after it; default: 5, or the file's
    set      changes that hold for all runs, as for run(); without `axes`, changes of the sweep file
    threads  number of runs at the same time; default: one for each core, or 1 if the config has functions, which may
             share a model or other state
    metrics  numbers of summary.json, such as "rewards/gini"; default: all at its top level, or the file's.
             A function that takes a Run and returns a number adds a column with its name; {"name": function} names it.
    target   a test accuracy; adds the time and the bytes until it is reached
    part     such as "3/16": runs only this part, into `out`; report(out) joins the parts
    require  conditions, such as ["round_s <= 60 s"]; the answer is the best cell whose means meet them
    in_runs  instead, the share of the runs in which the conditions must hold, such as 0.95 or "95 %"
    least    the number of summary.json by which a cell is best, such as "cost/per_round"; or else `most`
    workers  as for run(), but only for your own work
    new_seeds  False saves the runs that confirm the best cell under new seeds

    The other arguments are those of run(). Ctrl-C raises Interrupted, whose `result` has the completed runs.
    """
    seeds = None if seeds is None else whole_number("seeds", seeds)
    chosen = metrics_of(metrics)
    if seeds == 0 or target is not None and not 0 <= real_number("target", target) <= 1:
        raise ConfigError([f"expected seeds >= 1 and a target from 0 to 1, got seeds={seeds} and target={target}"])
    how: dict[str, Any] = {"threads": None if threads is None else thread_count(threads)}
    how["part"] = None if part is None else str(part)
    how["figures"] = chosen.of_parts()
    if axes is None and labels is not None:
        raise ConfigError(['labels: need `axes`; in a sweep file, give each axis its "labels"'])
    goal = goal_of(require, least, most, in_runs)
    notes: list[list[str]] = []  # Each run of a user's code fills one of these lists.
    rules = Rules()
    if axes is None:
        names = None if metrics is None else chosen.names
        fields = {"/repetitions": seeds, "/metrics": names, "/target": target, "/new_seeds": new_seeds}
        if isinstance(config, Mapping) and "base" not in config:
            raise ConfigError(["axes: are missing; expected lists of values by JSON pointer, or a sweep file for the dict"])
        given = {pointer: value for pointer, value in fields.items() if value is not None}
        job, objects = job_of_sweep_file(_core.sweep_file, config, {**(set or {}), **goal_changes(goal), **given}, how, rules)
    else:
        if require is not None and least is None and most is None:
            raise ConfigError(['require: needs least or most, such as least="cost/per_round"'])
        if in_runs is not None and not goal["require"]:
            raise ConfigError(['in_runs: needs a condition, such as require="round_s <= 60 s"'])
        how.update(goal, seeds=seeds or 5, metrics=chosen.names, target=target, new_seeds=new_seeds)
        how["in_runs"] = None if in_runs is None else str(in_runs)
        values = values_by_pointer("axes", axes)
        how["labels"] = labels_of(values, labels, is_stored=out is not None)
        job, objects = _job_of_axes(config, set or {}, values, how, notes, rules)
    if workers is not None and not how.get("has_task_objects"):
        raise _shard_work.without_work()
    objects |= chosen.objects()
    with _shard_work.session(workers) as how["session"]:
        return run_job(Sweep, job, rules, out=out, force=force, resume=resume, progress=progress, own_notes=notes, objects=objects)


def _job_of_axes(
    config: Config, changes: Mapping[str, Any], axes: dict[str, list[Any]], how: dict[str, Any], notes: list[list[str]],
    rules: Rules,
) -> tuple[Job, dict[str, Any]]:
    if math.prod(map(len, axes.values())) * how["seeds"] > _core.most_runs:
        raise ConfigError([f"axes: the grid has more than {_core.most_runs} runs; expected fewer values or seeds"])
    parts = {"": config, **changes, **axes}
    config = rules.with_names(config)
    changes = {pointer: rules.with_names(value, pointer) for pointer, value in changes.items()}
    axes = {pointer: [rules.with_names(value, pointer) for value in values] for pointer, values in axes.items()}
    cells = list(itertools.product(*axes.values()))
    describe = _config.Describer()
    how.update(
        text=describe(config) if isinstance(config, Mapping) else "",
        file="" if isinstance(config, Mapping) else _config.find(config),
        changes=[f"{pointer}={describe(value)}" for pointer, value in changes.items()],
        axes=[(name, key, [*map(describe, axes[key])], how["labels"][key]) for name, key in zip(_names(axes), axes)],
        has_task_objects=describe.has_objects,
    )
    objects = rules.objects_of(parts, how["text"], *how["changes"], str(how["axes"]), file=how["file"])
    objects |= parts if describe.has_objects else {}
    how["has_objects"] = bool(objects)

    def request_of(cell: int) -> _config.Request:
        request = _config.Request(config, {**changes, **dict(zip(axes, cells[cell]))}, rules)
        how["session"].add(request.functions)
        notes.append(_own_code.notes_of(request.functions))
        return request

    def check_cells() -> list[str]:
        """Reports a mistake in the words of run(). Returns the columns that the user's models add."""
        columns = []
        for request in map(request_of, range(len(cells))):
            with _own_code.with_true_remedies(request.functions):
                _core.check(request.text, request.file, request.changes, request.functions)
            if working := request.functions.get(_learning.MODEL):
                columns += [f"test_{name}" for name in working.model.metrics]
            if _task_object.PLACE in request.functions:
                built_in = (name for name in how["metrics"] if name not in how["figures"])
                columns += filter(_task_object.is_further_column, built_in)
        return list(dict.fromkeys(columns))

    def job(given: dict[str, Any]) -> Any:
        if describe.has_objects:
            columns = check_cells()
            if not how["metrics"] and not how["least"] and not how["most"]:
                leading = _own_code.leading_metric(config, {**changes, **dict(zip(axes, cells[0]))}, rules)
                usual = dict.fromkeys([leading, *_core.usual_metrics()]) if leading else ()
                how["metrics"] = [name for name in usual if name not in (*_names(axes), *columns)]
            return _core.sweep_axes(given, how, request_of, columns)
        try:
            return _core.sweep_axes(given, how, None, [])
        except ConfigError as error:
            mistake = error
        check_cells()
        raise mistake

    return job, objects
