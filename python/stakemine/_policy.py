# SPDX-License-Identifier: Apache-2.0
"""Calls a scheduling policy at /allocation/policy: a function that returns weights, or an object with the methods
`weigh` and `chunk`, or with one of them."""
from __future__ import annotations

import pickle
import types
from typing import TYPE_CHECKING, Any

from ._errors import ConfigError

if TYPE_CHECKING:
    import numpy

    Numbers = numpy.typing.NDArray[numpy.float64]

PLACE = "/allocation/policy"
_OUTCOMES = ("counted", "not_needed", "late", "down", "lost", "rejected")
_MOST_SHARDS = 2**62


def is_policy(value: object) -> bool:
    """Whether `value` is a function, or an object with a method of a policy."""
    has_methods = hasattr(value, "weigh") or hasattr(value, "chunk")
    if has_methods and isinstance(value, type):
        raise ConfigError([f"{PLACE}: {value.__name__} is a class; expected an object, such as {value.__name__}()"])
    return has_methods or callable(value)


def is_saved_whole(place: str, value: object) -> bool:
    """Whether checkpoints keep the attributes of the object at this place."""
    return place == PLACE and not isinstance(value, types.FunctionType)


class Session:
    """Holds the state of a policy in one run."""

    def __init__(self, policy: Any) -> None:
        self._policy = policy
        self._weigh = getattr(policy, "weigh", policy if callable(policy) else None)
        self._state: Any = None
        self._known: Any = None

    def weigh(self, known: Any, rows: Numbers) -> object:
        """Completes the argument `known`, and returns the weights."""
        import numpy

        miners = len(known.tokens)
        known.present = known.present.astype(bool)
        known.state = numpy.zeros((2, miners)) if self._state is None else self._state
        known.last_shards, known.last_time_s = numpy.zeros(miners), numpy.zeros(miners)
        ended = known.ended = _columns(rows)
        counted = ended.outcome == "counted"
        numpy.add.at(known.last_shards, ended.miner[counted], ended.shards[counted])
        numpy.add.at(known.last_time_s, ended.miner[counted], ended.time_s[counted])
        self._known = known
        weights = known.weights if self._weigh is None else self._weigh(known)
        self._state = known.state
        return weights

    def chunk(self, free: dict[str, float], rows: Numbers) -> int:
        """Returns the size of a free miner's next chunk."""
        known = self._known
        vars(known).update(free)
        ended = known.ended = _columns(rows)
        counted = ended.outcome == "counted"
        known.last_shards[ended.miner[counted]] = ended.shards[counted]
        known.last_time_s[ended.miner[counted]] = ended.time_s[counted]
        shards = self._policy.chunk(known)
        self._state = known.state
        try:
            if shards == int(shards):
                return max(-_MOST_SHARDS, min(int(shards), _MOST_SHARDS))
        except (TypeError, ValueError, OverflowError):
            pass
        raise ValueError(f"chunk() returned {shards!r} for miner {known.miner}; expected a whole number of shards")

    def save(self) -> bytes:
        """`state`, and the attributes of an object."""
        try:
            return pickle.dumps((self._state, self._attributes()))
        except (pickle.PicklingError, TypeError, AttributeError) as error:
            raise ValueError(
                f"a checkpoint cannot keep the policy's state ({error}); keep only what pickle can store"
            ) from error

    def load(self, saved: bytes) -> None:
        """Sets what save() has returned."""
        self._state, attributes = pickle.loads(saved)
        self._attributes().update(attributes)

    def _attributes(self) -> dict[str, Any]:
        owner = getattr(self._policy, "__self__", self._policy)
        return {} if isinstance(owner, types.FunctionType) else getattr(owner, "__dict__", {})


def _columns(rows: Numbers) -> types.SimpleNamespace:
    import numpy

    miner, shards, sent_s, time_s, compute_s, outcome = rows.T
    return types.SimpleNamespace(
        miner=miner.astype(int),
        shards=shards.astype(int),
        sent_s=sent_s,
        time_s=time_s,
        compute_s=compute_s,
        outcome=numpy.array(_OUTCOMES)[outcome.astype(int)],
    )
