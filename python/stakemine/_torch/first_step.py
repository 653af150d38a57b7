# SPDX-License-Identifier: Apache-2.0
"""Compares a step of our copy of a module with plain PyTorch on the original."""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from typing import Any

import torch

from .._state.reach import Reach
from .._state.snapshot import Snapshot
from .copies import copy_with_loss, hooks_of, layers_kept_in_evaluation, trainable
from .loss import Loss
from .outputs import Scores
from .probe import one_number, refuse

_TOLERANCE = 1e-3  # as a share of the largest gradient
_REMEDY = "let the module use its layers only through `self`, and give the loss the module as a variable or an argument"


class FirstStep:
    """`targets_for` takes the outputs, and `seeded` sets the random generators."""

    def __init__(
        self,
        loss: Loss,
        scores: Scores | None,
        inputs: Any,
        targets_for: Callable[[Any], Any],
        seeded: Callable[[int], AbstractContextManager[None]],
    ) -> None:
        self._loss, self._scores, self._inputs = loss, scores, inputs
        self._targets_for, self._seeded = targets_for, seeded

    def compare(self, module: Any, function: Any) -> list[str]:
        """Refuses a difference, and returns warnings. The module and its loss function stay as they are."""
        copied, own_function = copy_with_loss(module, function)
        try:
            plain, _ = self._gradients(module, function)
        except (RuntimeError, TypeError):  # The original may need another precision or device than the run's rows.
            return []
        ours, others = self._gradients(copied, own_function)
        for name, parameter in module.named_parameters():
            if id(parameter) in others:
                refuse(f'a run trains a copy of the module, but your code reads "{name}" of the original; {_REMEDY}')
        for name, parameter in own_function.named_parameters() if isinstance(function, torch.nn.Module) else ():
            if id(parameter) in others:
                refuse(
                    f'the loss has the parameter "{name}", which a run would not train; make the loss an attribute of '
                    "the module, or freeze it with requires_grad_(False)"
                )
        notes = []
        if differing := _first_difference(plain, ours):
            if not _first_difference(plain, self._gradients(module, function)[0]):
                refuse(f'a run trains a copy of the module, but that gets another gradient of "{differing}"; {_REMEDY}')
            notes.append("the same step gives different gradients, so the run cannot be repeated; seed your generators")
        if any(isinstance(tensor, torch.nn.Parameter) for tensor in others.values()):
            notes.append(
                "the loss depends on parameters outside the module, which are not trained; make them part of the "
                "module, or freeze them with requires_grad_(False)"
            )
        return [f"/task/model: {note}" for note in notes]

    def _gradients(self, module: Any, function: Any) -> tuple[dict[str, Any], dict[int, Any]]:
        """By name. Also the other tensors that would get a gradient, by identity."""
        parameters, modes = trainable(module), [(layer, layer.training) for layer in module.modules()]
        loss, kept = copy.copy(self._loss), layers_kept_in_evaluation(module)
        loss.function = function
        tensors = [*module.parameters(), *module.buffers()]
        hooks = [hook for tensor in tensors for _, hook in hooks_of(tensor)]
        with self._seeded(0), torch.enable_grad():
            before = Snapshot(Reach([module, function, *tensors, *hooks], max(tensor.numel() for tensor in tensors)))
            try:
                module.train()
                for layer in kept:
                    layer.training = False
                outputs = module(_like(self._inputs, parameters[0]))
                value = loss.plain(outputs, _like(self._targets_for(outputs), parameters[0]), self._scores)
                if not getattr(one_number("loss", value), "requires_grad", False):
                    return {}, {}
                others = {id(leaf): leaf for leaf in _leaves_of(value)}
                found = torch.autograd.grad(value, parameters, allow_unused=True)
            finally:
                before.undo()
                for layer, mode in modes:
                    layer.training = mode
        for parameter in parameters:
            others.pop(id(parameter), None)
        names = (name for name, parameter in module.named_parameters() if parameter.requires_grad)
        return {
            name: gradient.to_dense()
            for name, gradient in zip(names, found)
            if gradient is not None and gradient.numel()
        }, others


def _like(tensor: Any, parameter: Any) -> Any:
    return tensor.to(parameter.dtype if tensor.is_floating_point() else tensor.dtype, copy=True)


def _leaves_of(value: Any) -> Iterator[Any]:
    waiting, seen = [value.grad_fn], {None}
    while waiting:
        if (step := waiting.pop()) not in seen:
            seen.add(step)
            waiting += [following for following, _ in step.next_functions]
            if hasattr(step, "variable"):
                yield step.variable


def _first_difference(left: dict[str, Any], right: dict[str, Any]) -> str | None:
    allowed = _TOLERANCE * max((float(gradient.abs().max()) for gradient in left.values()), default=0)
    gaps = {name: (left.get(name, 0) - right.get(name, 0)).abs().max() for name in left | right}
    return next((name for name, gap in gaps.items() if gap > allowed), None)
