# SPDX-License-Identifier: Apache-2.0
"""The strategy of one run or baseline. As in Flower's loop, one object configures, aggregates and evaluates."""

from __future__ import annotations

import copy
import math
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy

from .messages import Report
from .nodes import Nodes
from .options import AGGREGATING, own_methods
from .strategy import Interface, Kind, Result

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Array = NDArray[Any]


class _Outcome(NamedTuple):
    """Of one aggregation by a copy of the strategy."""

    strategy: Any
    dtypes: list[Any] | None  # A strategy may go on in wider numbers than those of the clients.
    metrics: Mapping[str, Any]
    change: Array | None = None
    weight: float = 0
    repeated: tuple[bytes, int, Sequence[Result]] | None = None  # the arguments of `_aggregate`, if they may be needed


class Server:
    """The simulator also tries a rule on other updates, for attacks and their measures. Only one outcome lasts."""

    def __init__(
        self,
        interface: Interface,
        strategy: Any,
        serving: Callable[[Kind, int], AbstractContextManager[Nodes]],
        note: Callable[[str], None],
    ) -> None:
        self._interface, self._serving, self._note = interface, serving, note
        self._now = _Outcome(strategy, None, {})
        self._tried: list[_Outcome] = []
        self.configured = 0  # the latest round
        self.left: dict[Kind, dict[str, Any]] = {}  # the configs with its changes, which Flower passes to it again

    def settled(self) -> _Outcome:
        """Attackers try the rule before the round does, and later trials leave out updates."""
        if self._tried:
            self._now, self._tried = max(reversed(self._tried), key=lambda outcome: outcome.weight), []
        return self._now

    def accept(self, change: Array) -> None:
        equal = [trial for trial in self._tried if trial.change is not None and numpy.array_equal(trial.change, change)]
        self._tried = equal or self._tried
        self.settled()

    def configure(self, kind: Kind, number: int, parameters: Array, config: Mapping[str, Any]) -> dict[int, Any]:
        """The config for each miner that the strategy chooses."""
        now, self.left[kind] = self.settled(), copy.deepcopy(dict(config))
        if kind == "train":
            self.configured, self._now = number, now._replace(metrics={})
        model = self._interface.layout.arrays(parameters, now.dtypes)
        with self._serving(kind, number) as nodes:
            configs, sent = self._interface.configure(now.strategy, kind, number, model, self.left[kind], nodes)
        if not all(_are_alike(model, other) for other in sent):
            self._note(
                "the strategy sends other arrays than the shared model, but the clients get the shared model, so the "
                "result is not Flower's; change the model when the strategy aggregates, or in the clients"
            )
        return configs

    def aggregate(self, number: int, parameters: Array, results: Sequence[Result]) -> Array | None:
        """The change of the parameters."""
        arguments = self._interface.copies.dumps(self._now.strategy), number, results
        strategy, arrays, metrics = self._aggregate(*arguments)
        outcome = _Outcome(strategy, self._now.dtypes, metrics)
        if arrays is not None:
            change = self._interface.layout.flat(arrays) - parameters
            outcome = outcome._replace(change=change, dtypes=[array.dtype for array in arrays])
            if not numpy.isfinite(change).all():
                self._note(
                    "the strategy's model was not finite in some rounds of a run or baseline, which have no result"
                )
                outcome = self._now._replace(change=None)
        weight = math.fsum(result.report.samples for result in results)
        # An earlier trial of at most this weight is hardly the round's, so its replies need not stay in memory.
        self._tried = [trial if trial.weight > weight else trial._replace(repeated=None) for trial in self._tried]
        repeated = arguments if own_methods(strategy, *AGGREGATING) else None
        self._tried.append(outcome._replace(weight=weight, repeated=repeated))
        return outcome.change

    def repeat_last_round(self) -> None:
        """A strategy that saves its model does so again."""
        if repeated := self.settled().repeated:
            self._aggregate(*repeated)

    def _aggregate(self, state: bytes, number: int, results: Sequence[Result]) -> tuple[Any, Any, Mapping[str, Any]]:
        strategy = self._interface.copies.loads(state)
        with self._serving("train", number):
            return strategy, *self._interface.aggregate(strategy, number, results)

    def has_changed(self) -> bool:
        return self._interface.copies.has_changed(self.settled().strategy)

    def combine(self, number: int, reports: Mapping[int, Report]) -> Mapping[str, Any]:
        """The metrics that the user's code in the strategy makes of the clients' evaluations."""
        strategy = self.settled().strategy
        with self._serving("evaluate", number):
            if own_methods(strategy, "aggregate_evaluate"):
                return self._interface.aggregate_evaluations(strategy, number, reports)
            return self._interface.combine_metrics(strategy, number, reports)

    def evaluate(self, number: int, parameters: Array) -> Mapping[str, Any] | None:
        with self._serving("evaluate", number):
            return self._interface.evaluate(self.settled().strategy, number, self._interface.layout.arrays(parameters))

    def save(self) -> bytes:
        return self._interface.copies.dumps((*self.settled()[:2], self.configured, self.left))

    def restore(self, content: bytes) -> None:
        strategy, dtypes, self.configured, self.left = self._interface.copies.loads(content)
        self._now, self._tried = _Outcome(strategy, dtypes, {}), []


def _are_alike(model: list[Array], other: list[Array]) -> bool:
    """A strategy may keep its own copy of the model, which differs by rounding."""
    has_shapes = [array.shape for array in model] == [array.shape for array in other]
    return has_shapes and all(numpy.allclose(left, right, equal_nan=True) for left, right in zip(model, other))
