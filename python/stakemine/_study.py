# SPDX-License-Identifier: Apache-2.0
"""Runs the jobs of studies. `src/study_call.hpp` is the other half."""

from __future__ import annotations

import functools
import itertools
import json
import pathlib
import re
import tempfile
import warnings
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, Any

from . import _config, _core, _designs, _learning, _resuming, _shard_work
from ._arguments import Config, Path, path_text, plain_request, real_number, whole_number
from ._errors import ConfigError, Interrupted
from ._figures import Metric, metrics_of
from ._members import Rules
from ._own_code import notes_of
from ._progress import Line
from ._results import AnyStudy, Incentives, Plan, Scale, WhatIf

if TYPE_CHECKING:
    from concurrent.futures import Executor

Job = Callable[[dict[str, Any]], Mapping[str, Any]]
_MAX_THREADS = 1024


def run_job(
    kind: type[AnyStudy],
    job: Job,
    rules: Rules,
    *,
    out: Path | None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None,
    own_notes: Iterable[list[str]] = (),
    objects: Mapping[str, Any] | None = None,
    complete: Callable[[AnyStudy], list[str]] | None = None,
) -> AnyStudy:
    """For a public function. Calls `job` with the options that all studies share, and reads what it has made.

    `own_notes` are the lists that get the warnings about the user's code while the job runs. `objects` are the parts
    of the config that may have such code. `complete` gets the result, also after Ctrl-C, and returns further warnings.
    """
    if force and resume:
        raise ConfigError(["force and resume: expected one of the two"])
    if resume and out is None:
        raise ConfigError(["out: None is not legal with resume; expected the folder of the study"])
    start = "force" if force else "resume" if resume else "fresh"
    path = None if out is None else path_text("out", out)
    with Line(progress) as line, _resuming.checked(objects or {}, path, start) as code, rules.in_study():
        made = job({"out": path, "start": start, "line": line, "code": code.lines, "rules": rules})
    folder, notes = pathlib.Path(made["directory"]), made["notes"]
    if not made["directory"]:
        result = kind(made["files"])
    elif (folder / "report.html").exists():
        result = kind._read(folder)
    else:  # A part of a sweep has no tables of its own.
        try:
            result, of_parts = kind._read_journal(folder.parents[1])
        except ConfigError as error:
            if "was written in Python" not in str(error):
                raise
            joining = "repeat the call with resume=True and without `part`"
            result, of_parts = kind({}, folder), [f"{folder}: has this part's runs; to join the parts, {joining}"]
        notes = [*notes, *of_parts]
    if complete is not None:
        notes = [*notes, *complete(result)]
    for note in dict.fromkeys(itertools.chain(notes, *own_notes)):
        warnings.warn(note, RuntimeWarning, stacklevel=3)
    if made["is_interrupt"]:
        raise Interrupted(result)
    return result


def thread_count(threads: Any) -> int:
    count = whole_number("threads", threads)
    if count > _MAX_THREADS:
        raise ConfigError([f"threads: {threads} is not legal; expected 0 to {_MAX_THREADS}"])
    return count


def values_by_pointer(name: str, lists: Any) -> dict[str, list[Any]]:
    """Checks an argument that has a list of values for each JSON pointer."""
    if not isinstance(lists, Mapping):
        raise ConfigError([f'{name}: {lists!r} is not legal; expected a dict such as {{"/rounds": [10, 20]}}'])
    checked = {}
    for pointer, values in lists.items():
        checked[str(pointer)] = list(itertools.islice(values, _core.most_runs + 1)) if _is_list(values) else []
        if len(checked[str(pointer)]) > _core.most_runs:
            raise ConfigError([f"{pointer}: has more than {_core.most_runs} values; expected fewer"])
        if not checked[str(pointer)]:
            raise ConfigError(
                [f"{pointer}: {values!r} is not legal as an axis; expected a list with at least one value"]
            )
    return checked


def goal_of(require: str | Iterable[str] | None, least: object, most: object, in_runs: object) -> dict[str, Any]:
    """Checks the arguments that give a sweep a goal."""
    given = [figure for figure in (least, most) if figure is not None]
    if len(given) > 1 or not all(isinstance(figure, str) for figure in given):
        raise ConfigError(['least, most: expected one of the two, with a figure such as "cost/per_round"'])
    conditions = None if require is None else [str(condition) for condition in _as_list(require)]
    return {"require": conditions, "least": least, "most": most, "in_runs": in_runs}


def goal_changes(goal: Mapping[str, Any]) -> dict[str, Any]:
    """The changes of a sweep file that replace the given parts of its goal."""
    keys = [key for key in ("require", "in_runs") if goal[key] is not None]
    if goal["least"] is not None or goal["most"] is not None:
        keys += ["least", "most"]
    return {f"/{key}": goal[key] for key in keys}


def job_of_sweep_file(
    function: Callable[..., Any], config: Config, changes: Mapping[str, Any], how: dict[str, Any], rules: Rules
) -> tuple[Job, dict[str, Any]]:
    """Gives a function of the compiled half a sweep file and its changes. A dict becomes a temporary file.

    Also returns the `objects` of run_job().
    """
    parts = {"": config, **changes}
    config = rules.with_names(config)
    changes = {pointer: rules.with_names(value, pointer) for pointer, value in changes.items()}
    if isinstance(config, Mapping) and isinstance(config["base"], str):
        config = {**config, "base": pathlib.Path(_config.find(config["base"]))}
    try:
        content = _config.to_json(config) if isinstance(config, Mapping) else ""
        texts = [f"{pointer}={_config.to_json(value, pointer)}" for pointer, value in changes.items()]
    except ConfigError as error:
        remedy = "a sweep file has only JSON and rules; for other objects, use sm.sweep(network, axes, set=, require=, least=)"
        raise ConfigError([*error.errors, remedy]) from None
    path = "" if isinstance(config, Mapping) else _config.find(config)
    objects = rules.objects_of(parts, content, *texts, file=path)
    if objects:
        how = {**how, "threads": 1}
    if path:
        return lambda given: function(given, {**how, "file": path, "changes": texts}), objects

    def job(given: dict[str, Any]) -> Any:
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "sweep.json")
            file.write_text(content)
            try:
                return function(given, {**how, "file": str(file), "changes": texts})
            except ConfigError as error:
                raise ConfigError(
                    [re.sub(re.escape(str(file)) + r"(:1)?: ", "", text) for text in error.errors]
                ) from None

    return job, objects


def network_request(config: Config, changes: Mapping[str, Any] | None, **fields: int | None) -> _config.Request:
    """The config of a study that changes the miners. `fields` replace values at its top level, unless they are None."""
    given = {f"/{key}": value for key, value in fields.items() if value is not None}
    request = _config.Request(config, {**(changes or {}), **given})
    if "/task" in request.functions:
        raise ConfigError(
            [
                "/task: a task object has data for one number of miners, which this study changes; expected the task "
                '"learning" with a stakemine.TorchModel and stakemine.Arrays'
            ]
        )
    return request


def _objects_of(request: _config.Request) -> _designs.OwnObjects:
    of_task = {}
    for pointer, given in sorted(request.given_functions.items()):
        if pointer == _shard_work.PLACE:
            of_task["/task/type"] = given.work
        else:  # The section of the training has further keys, which must stay.
            of_task[f"{pointer}/type" if pointer == "/task/training" else pointer] = given
    if _learning.DATA in of_task and request.functions[_learning.DATA].holders:
        of_task["/task/placement"] = None  # The arrays say who holds each row.
    return _designs.OwnObjects(of_task, {key: rule.code for key, rule in request.rules.by_name.items()})


def _complete_scale(request: _config.Request, study: Scale) -> list[str]:
    study._objects = _objects_of(request)
    if not (study.decision or {}).get("lacked_memory"):
        return []
    return ["some designs were not tried for lack of memory, so there may be a better decision"]


def _number_of_seeds(seeds: int | None, repetitions: int | None) -> int | None:
    if seeds is not None and repetitions is not None:
        raise ConfigError(["seeds and repetitions: these mean the same; give only one of them"])
    if seeds is not None:
        return whole_number("seeds", seeds)
    return None if repetitions is None else whole_number("repetitions", repetitions)


def scale(
    config: Config,
    *,
    nodes: float | Iterable[float],
    threads: int | Iterable[int] | None = None,
    repetitions: int | None = None,
    seed: int | None = None,
    rounds: int | None = None,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None = None,
    workers: int | Executor | None = None,
    target: float | None = None,
    advice: bool = True,
    metrics: Metric | Iterable[Metric] | None = None,
    miniature: float | None = None,
    budget: float | None = None,
    seeds: int | None = None,
) -> Scale:
    """Runs a network with different numbers of miners, and searches for the best size and settings.

    nodes        the numbers of miners, such as [10, 1000, 1e6]
    threads      the numbers of threads with which each size is simulated; default: the config's
    seeds        number of runs for each size; default: 5, and fewer for large networks
    repetitions  another name for `seeds`
    workers      as for `run`, but only for your own work
    target       a test accuracy; sizes and advice are ranked by the time until it is reached
    advice       False makes only the curve
    metrics      further columns, as for `sweep`: names of figures, or functions of a Run
    miniature    the miners of the small copies on which designs are screened; default: 400
    budget       the messages that the search may simulate; default: 25 times the curve's, and at least 1e7
    resume       also adds `nodes` to those of the stored study

    The other arguments are those of `run`. Ctrl-C raises Interrupted, whose `result` has the completed runs.
    """
    request = network_request(config, set, seed=seed, rounds=rounds)
    sizes = [whole_number("nodes", count) for count in _as_list(nodes)]
    counts = [] if threads is None else [thread_count(count) for count in _as_list(threads)]
    seeds = _number_of_seeds(seeds, repetitions)
    accuracy = None if target is None else real_number("target", target)
    chosen = metrics_of(metrics)
    columns = (chosen.names, chosen.of_parts())
    effort = (None if miniature is None else whole_number("miniature", miniature),
              None if budget is None else whole_number("budget", budget))
    with _shard_work.session(workers) as session:
        session.add(request.functions)
        return run_job(
            Scale,
            lambda given: _core.scale(given, request, sizes, counts, seeds, accuracy, bool(advice), *columns, *effort),
            request.rules,
            objects={**request.objects, **chosen.objects()},
            out=out,
            force=force,
            resume=resume,
            progress=progress,
            own_notes=[notes_of(request.functions)],
            complete=functools.partial(_complete_scale, request),
        )


def plan(
    config: Config,
    *,
    require: str | Iterable[str] | None = None,
    least: Mapping[str, Iterable[float | str]] | str | None = None,
    most: Mapping[str, Iterable[float | str]] | str | None = None,
    seeds: int | None = None,
    seed: int | None = None,
    rounds: int | None = None,
    threads: int | None = None,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None = None,
    metrics: Metric | Iterable[Metric] | None = None,
    in_runs: float | str | None = None,
) -> Plan:
    """Finds the best design of a sweep file, or the least or the most of one field, that meets conditions.

    config       a sweep file or its dict, with "least" or "most", whose keys the other arguments replace; or a network
    require      a number of summary.json and its limit, such as "round_s <= 20 s", or a list of these
    in_runs      the share of the runs in which the conditions must hold, such as 0.95 or "95 %"; default: for the means
    least, most  one of the two: the field and the ends of its range, such as {"/exchange/aggregators": (1, 1000)};
                 for a sweep file, a figure
    seeds        number of runs with each value; default: 5, or the file's
    threads      number of runs at the same time; default: the config's, or 1 if the config has functions
    metrics      functions of a Run, as for `sweep`, which `require`, `least` and `most` can then name

    The other arguments are those of `run`. Ctrl-C raises Interrupted, whose `result` has the completed attempts.
    """
    count = None if threads is None else thread_count(threads)
    chosen = metrics_of(metrics)
    may_be_sweep = not isinstance(config, Mapping) or "base" in config
    if may_be_sweep and all(goal is None or isinstance(goal, str) for goal in (least, most)):
        keys = {"/repetitions": seeds, "/seed": seed, "/set/~1rounds": rounds, "/metrics": chosen.names or None}
        edits = {**(set or {}), **goal_changes(goal_of(require, least, most, in_runs))}
        edits |= {key: value for key, value in keys.items() if value is not None}
        rules, how = Rules(), {"threads": count, "figures": chosen.of_parts()}
        job, objects = job_of_sweep_file(_core.plan_file, config, edits, how, rules)
        objects |= chosen.objects()
        return run_job(Plan, job, rules, objects=objects, out=out, force=force, resume=resume, progress=progress)
    conditions = [] if require is None else [str(condition) for condition in _as_list(require)]
    if not conditions:
        raise ConfigError(['require: is missing; expected a condition such as "round_s <= 20 s"'])
    for name in chosen.names:
        if not any(condition.lstrip().startswith(name) for condition in conditions):
            raise ConfigError([f"metrics: a plan of one field measures only its conditions; name {name} in `require`"])
    ranges = [
        (name, pointer, ends)
        for name, given in (("least", least), ("most", most))
        if given is not None
        for pointer, ends in values_by_pointer(name, given).items()
    ]
    if len(ranges) != 1 or len(ranges[0][2]) != 2:
        raise ConfigError(['least, most: expected one of the two, with one field, such as {"/rounds": (1, 100)}'])
    goal, pointer, ends = ranges[0]
    fields = {"/seed": seed, "/rounds": rounds}
    changes = {**(set or {}), **{key: value for key, value in fields.items() if value is not None}}
    request = _config.Request(config, changes)
    question = {
        "is_least": goal == "least",
        "pointer": pointer,
        "ends": [_config.to_json(end, pointer) for end in ends],
        "require": conditions[0],
        "also_require": conditions[1:],
        "in_runs": None if in_runs is None else str(in_runs),
        "seeds": 5 if seeds is None else whole_number("seeds", seeds),
        "threads": count,
        "figures": chosen.of_parts(),
    }

    notes = []

    def request_of(value: str) -> _config.Request:
        changed = _config.Request(config, {**changes, pointer: json.loads(value)}, request.rules)
        notes.append(notes_of(changed.functions))
        return changed

    return run_job(
        Plan,
        lambda given: _core.plan(given, request, question, request_of if request.functions else None),
        request.rules,
        objects={**request.objects, **chosen.objects()},
        out=out,
        force=force,
        resume=resume,
        progress=progress,
        own_notes=notes,
    )


def incentives(
    config: Config,
    *,
    seed: int | None = None,
    threads: int | None = None,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None = None,
) -> Incentives:
    """Searches for strategies that earn more than honest work, and for rules that prevent them.

    threads  number of runs at the same time; default: the config's, or 1 if the config has functions

    The other arguments are those of `run`. Ctrl-C raises Interrupted, whose `result` has what was found.
    """
    request = network_request(config, set, seed=seed)
    count = thread_count(threads) if threads is not None else 1 if request.objects else None
    return run_job(
        Incentives,
        lambda given: _core.incentives(given, request, count),
        request.rules,
        objects=request.objects,
        out=out,
        force=force,
        resume=resume,
        progress=progress,
        own_notes=[notes_of(request.functions)],
    )


def whatif(
    config: Config,
    vary: Mapping[str, Iterable[Any]],
    *,
    target: float = 0.95,
    seeds: int = 5,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    progress: bool | None = None,
) -> WhatIf:
    """Makes a page with sliders that shows how long training takes if some values of a config change.

    vary    the values of each slider by JSON pointer, such as {"/network/hub/bandwidth": ["10 Mbit/s", "1 Gbit/s"]}
    target  the test accuracy to reach
    seeds   number of runs of each combination
    out     a file for the page; default: none is written
    """
    request = plain_request(config, set)
    controls = [
        (pointer, [_config.to_json(value, pointer) for value in values])
        for pointer, values in values_by_pointer("vary", vary).items()
    ]
    if not controls:
        raise ConfigError(["vary: is empty; expected the values of at least one field"])
    accuracy, count = real_number("target", target), whole_number("seeds", seeds)
    return run_job(
        WhatIf,
        lambda given: _core.whatif(given, request, controls, accuracy, count),
        request.rules,
        out=out,
        progress=progress,
    )


def _is_list(values: Any) -> bool:
    return isinstance(values, Iterable) and not isinstance(values, (str, Mapping))


def _as_list(values: Any) -> list[Any]:
    return list(values) if _is_list(values) else [values]
