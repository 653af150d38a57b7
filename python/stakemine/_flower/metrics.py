# SPDX-License-Identifier: Apache-2.0
"""Turns the metrics of Flower's clients into the measures of a round."""

from __future__ import annotations

import numbers
import re
from collections.abc import Iterable, Mapping
from typing import Any

_USUAL_NAMES = {"acc": "accuracy", "logloss": "loss", "log_loss": "loss"}
_TESTED = re.compile(r"^(eval|evaluate|evaluation|test|val|valid|validation)_")
_TRAINED = re.compile(r"^(train|training)_")


def averaged(replies: Iterable[tuple[float, Mapping[str, Any]]]) -> dict[str, Any]:
    """The mean of each metric over the replies that have it, weighted by their counts. What is no number stays."""
    sums: dict[str, list[float]] = {}  # of the weighted values, and of the counts
    others = {}
    for samples, metrics in replies:
        for name, value in metrics.items() if samples > 0 else ():
            if not isinstance(value, float) and not _is_number(value):
                others[name] = value
            elif found := sums.get(name):
                found[0] += float(value) * samples
                found[1] += samples
            else:
                sums[name] = [float(value) * samples, samples]
    return {**others, **{name: total / count for name, (total, count) in sums.items()}}


def measures_of(metrics: Mapping[str, Any]) -> tuple[dict[str, float], list[str]]:
    """The numbers by the names of their columns, and the names of the metrics that are no numbers."""
    measures: dict[str, float] = {}
    # A name that needs no change has the first choice, and a test comes before a validation.
    names = (name for name, value in metrics.items() if _is_number(value))
    for name in sorted(names, key=lambda name: (_short(name) != name, not _plain(name).startswith("test_"))):
        column = f"test_{_short(name)}"
        measures[f"test_{_plain(name)}" if column in measures else column] = float(metrics[name])
    return measures, [name for name, value in metrics.items() if not _is_number(value)]


def train_measures_of(metrics: Mapping[str, Any]) -> dict[str, float]:
    """The numbers in the replies to the training, by their columns. A loss of their validation is no `train_loss`."""
    measures: dict[str, float] = {}
    for name, value in metrics.items():
        if _is_number(value):
            short = _TRAINED.sub("", _plain(name))
            column = f"train_{_USUAL_NAMES.get(short, short)}"
            measures.setdefault(f"train_{_plain(name)}" if column in measures else column, float(value))
    return measures


def _is_number(value: Any) -> bool:
    return isinstance(value, numbers.Real) or getattr(value, "ndim", None) == 0 and not isinstance(value, (str, bytes))


def _plain(name: str) -> str:
    return re.sub(r"[^0-9a-z]+", "_", str(name).lower()).strip("_") or "metric"


def _short(name: str) -> str:
    short = _TESTED.sub("", _plain(name))
    return _USUAL_NAMES.get(short, short)
