# SPDX-License-Identifier: Apache-2.0
"""Tests the engine under maximum load."""

from __future__ import annotations

import functools
import io
import json
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from . import _config, _core, _long_calls, _page, _shard_work
from ._arguments import Config, Path, path_text, real_number, warn_of, whole_number
from ._errors import ConfigError, Interrupted
from ._progress import Line

if TYPE_CHECKING:
    import pandas


class Stress:
    """The result of a stress test.

    passed     whether all invariants and limits held, as far as they were checked
    answer     the verdict with which the page begins
    unchecked  what the test has not checked, for example because it was interrupted or its time ran out
    summary    the content of summary.json
    table      a DataFrame with the columns of stress.csv
    """

    def __init__(self, *, summary: str, table: str, page: str | None = None) -> None:
        self.summary: dict[str, Any] = json.loads(summary)
        self._table, self._page = table, page

    @property
    def passed(self) -> bool:
        return bool(self.summary["clean"]) and not self.summary.get("failed_limits")

    @property
    def answer(self) -> str | None:
        return _page.data_of(self._page).get("answer")

    @property
    def unchecked(self) -> list[str]:
        return list(self.summary.get("unchecked", []))

    @functools.cached_property
    def table(self) -> pandas.DataFrame:
        import pandas

        return pandas.read_csv(io.StringIO(self._table), float_precision="round_trip")

    def _repr_html_(self) -> str | None:
        return _page.frame(self._page)

    def __repr__(self) -> str:
        return _page.represent(self, self.summary)


def stress(
    config: Config,
    *,
    duration: float | None = None,
    messages: float | None = None,
    nodes: float | Iterable[float] = (),
    threads: int | Iterable[int] = (),
    repetitions: int = 1,
    chaos: int | None = None,
    fail_if: str | Iterable[str] = (),
    seed: int | None = None,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    force: bool = False,
    progress: bool | None = None,
) -> Stress:
    """Runs a stress file or a network in real time, and checks every message.

    duration, messages  when each test ends; the duration is in seconds
    nodes, threads      each combination is tested; default: as the config says
    repetitions         of each test, to show the spread of its rate and its percentiles
    chaos               a seed for random disturbances of the threads
    fail_if             conditions such as "p99 > 1 ms"

    The other arguments are those of `run`. Ctrl-C raises Interrupted, whose `result` has what was measured.
    """
    changes = {**(set or {}), **({} if seed is None else {"/seed": seed})}
    request = _config.Request(config, changes)
    if others := sorted(request.functions.keys() - {_shard_work.PLACE}):
        legal = "a stress test takes a Python object only as a rule or a custom workload"
        raise ConfigError([f"{pointer}: {legal}; name a built-in member here" for pointer in others])
    options = {
        "duration": None if duration is None else real_number("duration", duration),
        "messages": None if messages is None else whole_number("messages", messages),
        "nodes": _counts("nodes", nodes),
        "threads": _counts("threads", threads),
        "repetitions": whole_number("repetitions", repetitions),
        "chaos": None if chaos is None else whole_number("chaos", chaos),
        "fail_if": [str(condition) for condition in ([fail_if] if isinstance(fail_if, str) else fail_if)],
        "out": None if out is None else path_text("out", out),
        "force": bool(force),
    }
    with Line(progress) as line, _long_calls.reported(), request.rules.in_study():
        made = _core.stress(request, options, line and line.show)
    warn_of(made["notes"])
    result = Stress(summary=made["summary"], table=made["table"], page=made["page"])
    if made["is_interrupt"]:
        raise Interrupted(result)
    return result


def _counts(name: str, counts: float | Iterable[float]) -> list[int]:
    several = counts if isinstance(counts, Iterable) and not isinstance(counts, str) else [counts]
    return list(dict.fromkeys(whole_number(name, count) for count in several))


Stress.__module__ = "stakemine"
