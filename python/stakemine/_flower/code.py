# SPDX-License-Identifier: Apache-2.0
"""Runs a FlowerTask as a task object."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from .arrays import refuse
from .clients import NumPyClients
from .miners import FlowerMiners
from .setup import Setup

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from .._call import Call
    from .._flower_task import FlowerTask

    Array = NDArray[Any]

_FLOPS_PER_PARAMETER = 6


class FlowerCode(Setup):
    """It has the attributes of a task object."""

    default_seed = 0  # Flower apps have none.

    def __init__(self, task: FlowerTask) -> None:
        super().__init__(task)
        self.parameters, self.bytes = self.layout.first, self.layout.bytes
        self.flops = _FLOPS_PER_PARAMETER * len(self.parameters) if task.flops is None else task.flops
        self.samples = () if task.samples is None else task.samples
        self._running: FlowerMiners | None = None  # A run and its baselines take turns.

    def begin(self, seed: int, miners: int) -> FlowerMiners:
        if isinstance(self.trainer, NumPyClients) and len(self.trainer.objects) != miners:
            refuse(f"there are {len(self.trainer.objects)} clients; expected one for each of the {miners} miners")
        if isinstance(listed := self.task.node_config, (list, tuple)) and len(listed) != miners:
            refuse(f"node_config has {len(listed)} dicts; expected one for each of the {miners} miners")
        if self._running is None and self.task.flops is None:
            self._count_flops(seed, miners)
        self._running = FlowerMiners(self, seed, miners)
        self._running.flops = self.flops
        return self._running

    def _count_flops(self, seed: int, miners: int) -> None:
        """Counting changes PyTorch's last bits, so it has a training of its own, which leaves no state."""
        counted, is_doubtful = 0.0, any(len(shape) > 2 for shape in self.layout.shapes)
        if self.uses_torch:
            trial = FlowerMiners(self, seed, miners)
            try:
                counted = trial.count_flops()
            except Exception:  # Not all code runs under the counter. The first round reports a mistake of the app.
                is_doubtful = True
            finally:
                trial.end()
        self.flops = counted or self.flops
        if is_doubtful and not counted:
            self.note(
                f"the clients' work could not be counted, and {_FLOPS_PER_PARAMETER} operations for each parameter and "
                "sample are too few for convolutions or several epochs; give the FlowerTask its `flops`"
            )

    def model_of(self, parameters: Array) -> Any:
        return self.layout.as_given(parameters)

    def rule(self) -> Callable[[Call], Array | None] | None:
        """The function for /aggregation, if there is a strategy."""

        def aggregate(call: Call) -> Array | None:
            assert self._running is not None
            return self._running.aggregate(call)

        aggregate.__name__ = type(self.task.strategy).__name__
        return None if self.interface is None else aggregate
