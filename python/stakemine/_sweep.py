# SPDX-License-Identifier: Apache-2.0
"""Runs all combinations of config values with several seeds."""
import collections.abc
import itertools
import json
import threading
import time

from . import _config, _core
from ._errors import ConfigError, Interrupted
from ._progress import Line
from ._run import execute

_OF_THE_MACHINE = ("seed", "threads", "wall_time_s")


class Sweep:
    """The results of a sweep.

    runs     a DataFrame with a row for each run: the values of the axes, repetition, seed, digest, and the numbers of
             its summary
    summary  a DataFrame with a row for each cell and measure: the number of runs, their mean, median and standard
             deviation, and the 95 % interval of the mean, from `low` to `high`
    """

    def __init__(self, axes, cells, trials):
        """`trials` are (index of the cell, repetition, seed, summary)."""
        import pandas

        rows, values = [], {}
        for cell, repetition, seed, summary in trials:
            numbers = {
                name: value
                for name, value in summary.items()
                if isinstance(value, (int, float)) and not isinstance(value, bool) and name not in (*axes, *_OF_THE_MACHINE)
            }
            rows.append({**cells[cell], "repetition": repetition, "seed": seed, "digest": summary["digest"], **numbers})
            for name, value in numbers.items():
                values.setdefault((cell, name), []).append(value)
        self.runs = pandas.DataFrame(rows)
        columns = ("mean", "median", "deviation", "low", "high")
        self.summary = pandas.DataFrame(
            {**cells[cell], "measure": name, "runs": len(sample), **dict(zip(columns, _core.statistics_of(sample)))}
            for (cell, name), sample in values.items()
        )

    def __repr__(self):
        cells = self.summary["measure"].value_counts().max() if len(self.summary) else 0
        return f"<stakemine.Sweep: {len(self.runs)} runs in {cells} cells>"


def _names(pointers):
    """The last part of each pointer, and more of it where names would repeat."""
    parts = [pointer.strip("/").split("/") for pointer in pointers]

    def name(pointer, part):
        ends = (part[-length:] for length in range(1, len(part) + 1))
        return next(("/".join(end) for end in ends if sum(other[-len(end) :] == end for other in parts) == 1), pointer)

    return list(map(name, pointers, parts))


def _labels(values):
    """A short name for each value of an axis. No two are equal."""

    def label(value):
        kind = value.get("type", value) if isinstance(value, collections.abc.Mapping) else value
        if callable(kind):
            return getattr(kind, "__name__", type(kind).__name__)
        return kind.tolist() if hasattr(kind, "tolist") else kind

    def text(value):
        return str(label(value)) if callable(value) else json.dumps(value, default=lambda other: str(label(other)))

    labels = [label(value) for value in values]
    labels = [one if isinstance(one, (str, int, float, bool)) else text(value) for one, value in zip(labels, values)]
    labels = [text(value) if labels.count(one) > 1 else one for one, value in zip(labels, values)]
    return [f"{one} ({labels[:index].count(one) + 1})" if labels.count(one) > 1 else one for index, one in enumerate(labels)]


def sweep(config, axes, *, seeds=5, set=None, threads=None):
    """Runs a network with all combinations of the `axes`, each with the same seeds, and returns a Sweep.

    config   as for run()
    axes     lists of values by JSON pointer, such as {"/miners/1/count": [0, 4, 8]}
    seeds    number of runs in each cell, with the config's seed and those after it
    set      changes that hold for all runs, as for run()
    threads  number of runs at the same time; default: one for each core, or 1 if the config has functions, which may
             share a model or other state

    Ctrl-C raises Interrupted, whose `result` has the completed runs.
    """
    if seeds < 1 or (threads or 0) < 0:
        raise ValueError(f"expected seeds >= 1 and threads >= 0, got seeds={seeds} and threads={threads}")
    axes = {pointer: _values(pointer, values) for pointer, values in axes.items()}
    names = _names(axes)
    cells = [dict(zip(names, labels)) for labels in itertools.product(*map(_labels, axes.values()))]
    changes = [{**(set or {}), **dict(zip(axes, values))} for values in itertools.product(*axes.values())]
    jobs = []
    for cell, change in enumerate(changes):  # finds mistakes before the first run
        request = _config.Request(config, change)
        first_seed = _core.check(request.text, request.file, request.changes)
        jobs += [(cell, repetition, (first_seed + repetition) % 2**64) for repetition in range(seeds)]
        if request.functions and threads is None:
            threads = 1
    done, stop = {}, _core.Stop()

    def finished():
        return Sweep(names, cells, [(*job, done[job]) for job in jobs if job in done])

    def work(job):
        cell, _, seed = job
        run = execute(_config.Request(config, {**changes[cell], "/seed": seed, "/runtime/threads": 1}), stop=stop)
        if not run.summary["interrupted"]:
            done[job] = {**run.summary, **run._final_metrics()}
        if line:
            line.show(f"{len(done)} of {len(jobs)} runs")

    with Line(None) as line:
        try:
            if threads == 1:  # Ctrl-C can only end a user's function on this thread.
                for job in jobs:
                    work(job)
            else:
                _in_threads(work, jobs, threads or _core.usable_cores(), stop)
        except KeyboardInterrupt:
            raise Interrupted(finished()) from None
    return finished()


def _values(pointer, values):
    is_list = isinstance(values, collections.abc.Iterable) and not isinstance(values, (str, collections.abc.Mapping))
    if is_list and (listed := list(values)):
        return listed
    raise ConfigError([f"{pointer}: {values!r} is not legal as an axis; expected a list with at least one value"])


def _in_threads(work, jobs, count, stop):
    """Calls `work` for each job. The first exception, or Ctrl-C, stops all runs and is raised."""
    waiting, errors = iter(jobs), []

    def fail(error):
        errors.append(error)
        stop.request()

    def serve():
        try:
            while not errors and (job := next(waiting, None)):
                work(job)
        except BaseException as error:
            fail(error)

    threads = [threading.Thread(target=serve, daemon=True) for _ in range(min(count, len(jobs)))]
    try:
        for thread in threads:
            thread.start()
        # This thread only sleeps, because Ctrl-C could leave it with a lock that the others need.
        while any(thread.is_alive() for thread in threads):
            time.sleep(0.02)
    except BaseException as error:
        fail(error)
        for thread in filter(threading.Thread.is_alive, threads):
            thread.join()
    if errors:
        raise errors[0]
