# SPDX-License-Identifier: Apache-2.0
"""The rules of twin_rules.cpp in Python, with the same planted mistakes."""

import os
import signal
from typing import Any

import numpy as np
import stakemine as sm

MISTAKE = os.environ.get("MISTAKE")
unsaved: dict[str, Any] = {}


def memory_of(rule: object, family: str) -> dict[str, Any]:
    return unsaved if family == MISTAKE else vars(rule)


class Tuned:
    def __init__(self, rate: float = 0, sign: int = -1) -> None:
        self.rate, self.sign = rate, sign


@sm.add_member("policy", "twin")
def policy(r: Any, rate: float = 0) -> Any:
    r.state[0, 0] += 1
    r.weights[0] *= 1 + rate * r.state[0, 0]
    return r.weights


@sm.add_member("reward", "twin")
class Reward(Tuned):
    def __call__(self, r: Any) -> Any:
        if r.round == 4 and MISTAKE == "throws":
            raise RuntimeError("planted")
        memory = memory_of(self, "reward")
        memory["done"] = memory.get("done", 0) + r.shards
        return r.shards / (1 + self.rate * memory["done"])


@sm.add_member("aggregation", "twin")
class Aggregation(Tuned):
    def __call__(self, r: Any) -> Any:
        if r.round == 4 and MISTAKE == "killed":
            signal.raise_signal(signal.SIGKILL)
        memory = memory_of(self, "aggregation")
        steps, radius = r.updates - memory.get("last", 0), 0.02 * (1 + self.rate)
        kept = radius / np.maximum(radius, np.linalg.norm(steps, axis=1))
        memory["last"] = memory.get("last", 0) + (kept * r.weights / r.weights.sum()) @ steps
        return memory["last"]


@sm.add_member("behavior", "twin")
class Behavior(Tuned):
    def __call__(self, r: Any) -> Any:
        memory = memory_of(self, "behavior")
        memory["calls"] = memory.get("calls", 0) + 1
        return self.sign * (1 + self.rate * memory["calls"]) * r.visible_mean


sm.main()
