# SPDX-License-Identifier: Apache-2.0
"""The `metrics` of a study: names of built-in figures, and the user's functions of a run."""

from __future__ import annotations

import numbers
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple, Union

from ._errors import ConfigError
from ._run import Run, run_of_parts

Figure = Callable[[Run], Union[float, None]]
Metric = Union[str, Figure, Mapping[str, Figure]]


class Metrics(NamedTuple):
    names: list[str]
    functions: dict[str, Figure]

    def of_parts(self) -> dict[str, Callable[[Mapping[str, Any]], float | None]]:
        """The functions as the compiled half calls them."""
        return {name: _checked(name, function) for name, function in self.functions.items()}

    def objects(self) -> dict[str, Figure]:
        """The code after whose change a resumed study is computed again."""
        return {f"/metrics/{name}": function for name, function in self.functions.items()}


def metrics_of(given: Metric | Iterable[Metric] | None) -> Metrics:
    found = Metrics([], {})
    is_list = isinstance(given, Iterable) and not isinstance(given, (str, Mapping))
    metrics: Any = () if given is None else given if is_list else [given]
    for metric in metrics:
        if isinstance(metric, str):
            found.names.append(metric)
            continue
        named = metric if isinstance(metric, Mapping) else {getattr(metric, "__name__", type(metric).__name__): metric}
        for name, function in named.items():
            if not callable(function) or not isinstance(name, str):
                raise ConfigError([f"metrics: {metric!r} is not legal; expected a figure's name or a function of a run"])
            if name == "<lambda>" or name in found.functions:
                raise ConfigError([f'metrics: {name} needs a name of its own; write {{"name": function}}'])
            found.names.append(name)
            found.functions[name] = function
    return found


def _checked(name: str, function: Figure) -> Callable[[Mapping[str, Any]], float | None]:
    def compute(parts: Mapping[str, Any]) -> float | None:
        import numpy

        value: object = function(run_of_parts(parts))
        if value is None:
            return None
        if isinstance(value, (numbers.Real, numpy.bool_)):
            return float(value)
        raise TypeError(f"the metric {name} has returned a {type(value).__name__}; expected a number or None")

    return compute
