# SPDX-License-Identifier: Apache-2.0
"""Finds the scores of the classes in what a module returns.

A module may output logits or probabilities. To find out which, the run makes a large change to the module's parameters.
If the outputs stay between 0 and 1, as after a sigmoid or a softmax, they count as probabilities. The default loss then
takes their logarithms as logits.
"""

from __future__ import annotations

import copy
import dataclasses
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple

import torch

Path = tuple[Any, ...]
_SUM_TOLERANCE = 1e-3


def tensors_in(outputs: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """The tensors in dicts, tuples, lists and data classes, each with the keys that lead to it."""
    if isinstance(outputs, torch.Tensor):
        yield path, outputs
        return
    for key, value in _members(outputs):
        yield from tensors_in(value, (*path, key))


def map_tensors(function: Callable[[Any], Any], outputs: Any) -> Any:
    """The same structure, in which each tensor is replaced."""
    if isinstance(outputs, torch.Tensor):
        return function(outputs)
    members = {key: map_tensors(function, value) for key, value in _members(outputs)}
    if not members:
        return outputs
    if isinstance(outputs, (tuple, list)):
        return getattr(outputs, "_make", type(outputs))(members.values())
    mapped = copy.copy(outputs)
    for key, value in members.items():
        if isinstance(outputs, Mapping):
            mapped[key] = value
        else:
            object.__setattr__(mapped, key, value)
    return mapped


def first_of_two(tensor: Any) -> Any:
    """The first row, if the tensor belongs to a batch of two."""
    return tensor[:1] if tensor.shape[:1] == (2,) else tensor


def joined(batches: Iterable[tuple[Any, int]], most_numbers: int) -> Iterator[tuple[Any, int]]:
    """Joins the outputs of batches, each with its number of rows, if they fit together and into that many numbers."""
    waiting: list[tuple[Any, int]] = []
    numbers = 0
    for outputs, rows in batches:
        size, shapes = sum(tensor.numel() for _, tensor in tensors_in(outputs)), _shapes_of_a_row(outputs, rows)
        if waiting and (numbers + size > most_numbers or shapes is None or shapes != _shapes_of_a_row(*waiting[0])):
            yield _concatenated(waiting)
            waiting, numbers = [], 0
        waiting.append((outputs, rows))
        numbers += size
    if waiting:
        yield _concatenated(waiting)


def _shapes_of_a_row(outputs: Any, rows: int) -> list[Any] | None:
    """None if the first axis of a tensor is not the row."""
    shapes = [tensor.shape for _, tensor in tensors_in(outputs)]
    return [shape[1:] for shape in shapes] if all(shape[:1] in ((), (rows,)) for shape in shapes) else None


def _concatenated(batches: list[tuple[Any, int]]) -> tuple[Any, int]:
    """A single number, such as a penalty, becomes its mean over the rows."""
    if len(batches) == 1:
        return batches[0]
    counts = [rows for _, rows in batches]
    columns = zip(*([tensor for _, tensor in tensors_in(outputs)] for outputs, _ in batches))

    def join(first: Any) -> Any:
        parts = next(columns)
        return torch.cat(parts) if first.dim() else sum(part * rows for part, rows in zip(parts, counts)) / sum(counts)

    return map_tensors(join, batches[0][0]), sum(counts)


def _members(outputs: Any) -> Iterable[tuple[Any, Any]]:
    if isinstance(outputs, Mapping):
        return outputs.items()
    if isinstance(outputs, (tuple, list)):
        return zip(getattr(outputs, "_fields", range(len(outputs))), outputs)
    if dataclasses.is_dataclass(outputs):
        return [(field.name, getattr(outputs, field.name)) for field in dataclasses.fields(outputs)]
    return ()


class Scores(NamedTuple):
    """Where the outputs have a score for each class, or a single one for the second of two classes."""

    path: Path = ()
    are_probabilities: bool = False  # else logits

    def pick(self, outputs: Any) -> Any:
        return dict(tensors_in(outputs))[self.path] if self.path else outputs

    def of_classes(self, outputs: Any) -> Any:
        """[rows, classes]; the most likely class has the largest number."""
        scores = self.pick(outputs)
        scores = scores.reshape(len(scores), -1)
        if scores.shape[1] > 1:
            return scores
        return torch.cat([1 - scores if self.are_probabilities else torch.zeros_like(scores), scores], 1)

    def probabilities(self, outputs: Any) -> Any:
        scores = self.of_classes(outputs).double()
        if not self.are_probabilities:
            return scores.softmax(1)
        scores = scores.clamp_min(torch.finfo(torch.float64).tiny)  # A sigmoid for each class may give only zeros.
        return scores / scores.sum(1, keepdim=True)


def possible_scores(outputs: Any, rows: int, classes: int) -> list[Path]:
    """The paths of the tensors whose shape fits. Those called "logits" come first, then those of the exact width."""
    ranks = {}
    for path, tensor in tensors_in(outputs):
        if tensor.shape[:1] != (rows,) or tensor.dim() > 2 or not tensor.is_floating_point():
            continue
        width = max(2, tensor.numel() // rows)
        if width >= classes:
            ranks[path] = (path[-1:] != ("logits",), width != classes)
    return sorted(ranks, key=ranks.__getitem__)


def look_like_probabilities(scores: Any) -> bool:
    """Whether all finite scores are from 0 to 1, and not all are 0."""
    finite = scores[scores.isfinite()]
    return bool(finite.numel() and finite.min() >= 0 and 0 < finite.max() <= 1 + _SUM_TOLERANCE)
