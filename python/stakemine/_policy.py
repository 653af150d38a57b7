# SPDX-License-Identifier: Apache-2.0
"""Calls a scheduling policy at /allocation/policy: a function that returns weights, or an object with the methods
`weigh` and `chunk`, or with one of them."""
from __future__ import annotations

import types
from typing import TYPE_CHECKING, Any

import numpy

from . import _session

if TYPE_CHECKING:
    Numbers = numpy.typing.NDArray[numpy.float64]

_OUTCOMES = ("counted", "not_needed", "late", "down", "lost", "rejected")
_MAX_SHARDS = 2**62


class Ended(types.SimpleNamespace):
    """The assignments that have ended since the last call. Each attribute is an array with an entry for each.

    miner, shards  who got how many
    sent_s         when it was sent
    time_s         from then until its update arrived, or until the coordinator gave it up
    compute_s      the part of this time that the miner reports as computing; 0 if no update arrived
    outcome        "counted", "not_needed", "late", "down", "lost" or "rejected"
    """


class Session(_session.Session):
    """Holds the state of a policy in one run."""

    _known: Any = None
    _chunks = 0  # since weigh()

    def weigh(self, known: Any, rows: Numbers) -> object:
        """Completes the argument `known`, and returns the weights."""
        miners = len(known.tokens)
        known.present = known.present.astype(bool)
        known.state = numpy.zeros((2, miners)) if self.state is None else self.state
        known.last_shards, known.last_time_s = numpy.zeros(miners), numpy.zeros(miners)
        ended = known.ended = _columns(rows)
        counted = ended.outcome == "counted"
        numpy.add.at(known.last_shards, ended.miner[counted], ended.shards[counted])
        numpy.add.at(known.last_time_s, ended.miner[counted], ended.time_s[counted])
        self._known, self._chunks = known, 0
        code = self.code(known)
        weigh = getattr(code, "weigh", code)
        weights = self.call(weigh, known) if callable(weigh) else known.weights
        self.state = known.state
        return weights

    def chunk(self, free: dict[str, float], rows: Numbers) -> int:
        """Returns the size of a free miner's next chunk."""
        known = self._known
        vars(known).update(free)
        ended = known.ended = _columns(rows)
        counted = ended.outcome == "counted"
        known.last_shards[ended.miner[counted]] = ended.shards[counted]
        known.last_time_s[ended.miner[counted]] = ended.time_s[counted]
        self._chunks += 1
        shards = self.call(self.code(known).chunk, known, self._chunks)
        self.state = known.state
        try:
            if shards == int(shards):
                return max(-_MAX_SHARDS, min(int(shards), _MAX_SHARDS))
        except (TypeError, ValueError, OverflowError):
            pass
        raise ValueError(f"chunk() returned {shards!r} for miner {known.miner}; expected a whole number of shards")


def _columns(rows: Numbers) -> Ended:
    miner, shards, sent_s, time_s, compute_s, outcome = rows.T
    return Ended(
        miner=miner.astype(int),
        shards=shards.astype(int),
        sent_s=sent_s,
        time_s=time_s,
        compute_s=compute_s,
        outcome=numpy.array(_OUTCOMES)[outcome.astype(int)],
    )
