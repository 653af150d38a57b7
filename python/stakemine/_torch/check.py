# SPDX-License-Identifier: Apache-2.0
"""Evaluates the model that a run returns, and compares that with what the run has reported."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

import torch

from .copies import copy_of, trainable
from .outputs import look_like_probabilities, map_tensors

if TYPE_CHECKING:
    from .working_module import WorkingModule

_TOLERANCE, _TOLERANCE_OF_SHORT_NUMBERS = 0.002, 0.03
_SMALLEST_DIFFERENCE = 1e-4  # of a loss or an error


def disagreements(working: WorkingModule, model: Any, reported: Mapping[str, Any]) -> list[str]:
    """A line for the user if the figures of `model` on the test rows are not the reported ones."""
    if working.test_rows is None:
        return []
    dtype = trainable(model)[0].dtype
    working.take_parameters_of(model)
    try:
        plain = _plain_figures(working, copy_of(model), dtype)
    except RuntimeError as error:
        return [f"/task/model: `run.model` could not be checked, because it fails on the test rows: {error}"]
    tolerance = _TOLERANCE if dtype in (torch.float32, torch.float64) else _TOLERANCE_OF_SHORT_NUMBERS
    for name, found in plain.items():
        said = reported.get(name)
        if not isinstance(said, (int, float)) or not math.isfinite(said):
            continue
        least = tolerance if name == "test_accuracy" else _SMALLEST_DIFFERENCE
        if not math.isclose(said, found, rel_tol=tolerance, abs_tol=least):
            return [
                f"/task/model: the run reports a {name} of {said:.4g}, but `run.model` has {found:.4g} on the test "
                "rows. The cause is not known. Check that the module keeps all that training changes in parameters or "
                "buffers, and that it draws no random numbers in evaluation mode"
            ]
    return []


def _plain_figures(working: WorkingModule, model: Any, dtype: Any) -> dict[str, float]:
    assert working.test_rows is not None and working.facts is not None
    (x, y, rows), batch = working.test_rows, working.facts.evaluated_rows
    x, y = x.reshape(rows, -1), y.reshape(rows, -1)
    loss, squares, scores = 0.0, 0.0, []
    with torch.no_grad(), working.seeded(1):
        for begin in range(0, rows, batch):
            inputs = _real_as(working.inputs(x[begin : begin + batch]), dtype)
            outputs = map_tensors(lambda tensor: _real_as(tensor, working.dtype), working.forward(model, inputs)[0])
            targets = working.targets(y[begin : begin + batch].reshape(-1), outputs)
            loss += float(working.loss.for_evaluation(outputs, targets, working.scores, None)) * len(inputs)
            if working.scores is not None:
                scores.append(working.scores.pick(outputs).reshape(len(inputs), -1).cpu())
            elif working.facts.measures_error:
                squares += float((outputs.reshape(targets.shape) - targets).double().square().mean()) * len(inputs)
    figures = {}
    if working.scores is not None:
        figures["test_accuracy"] = float(
            (_classes(torch.cat(scores), working.scores.are_probabilities) == y[:, 0]).mean()
        )
    elif working.facts.measures_error:
        figures["test_rmse"] = math.sqrt(squares / rows)
    figures["test_loss"] = loss / rows
    return figures


def _real_as(tensor: Any, dtype: Any) -> Any:
    return tensor.to(dtype) if tensor.is_floating_point() else tensor


def _classes(scores: Any, are_probabilities: bool) -> Any:
    if scores.shape[1] > 1:
        return scores.argmax(1).numpy()
    # Logits that all happen to lie between 0 and 1 rarely come near both ends.
    fills_the_range = look_like_probabilities(scores) and scores.min() < 0.05 and scores.max() > 0.95
    return (scores[:, 0] > (0.5 if are_probabilities or fills_the_range else 0)).numpy()
