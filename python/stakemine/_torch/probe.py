# SPDX-License-Identifier: Apache-2.0
"""Tries a module on a first batch, to find what the simulator must know about it."""

from __future__ import annotations

import contextlib
import numbers
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn

import torch

from .._errors import ConfigError
from .copies import shaken, trainable, untrained
from .outputs import Scores, look_like_probabilities, possible_scores, tensors_in

if TYPE_CHECKING:
    from .loss import Loss

_SHAKES = (0.3, 1.0, 3.0, 10.0)  # deviations of the noise that is added to the parameters
_SMALL_SHAKE = 0.01
_SUM_TOLERANCE = 1e-3  # of probabilities


class Buffer(NamedTuple):
    """A tensor that training changes without a gradient."""

    name: str
    layer: str
    is_integer: bool
    values: list[float]


class Facts(NamedTuple):
    """What a first batch has shown."""

    buffers: list[Buffer]
    metrics: list[str]
    measures_error: bool
    flops_per_row: float
    evaluated_rows: int


def refuse(problem: str) -> NoReturn:
    raise ConfigError([f"/task/model: {problem}"])


def one_number(what: str, value: Any) -> Any:
    is_tensor = isinstance(value, torch.Tensor)
    if value.numel() != 1 if is_tensor else not isinstance(value, numbers.Real):
        found = f"the shape {tuple(value.shape)}" if is_tensor else f"a {type(value).__name__}"
        refuse(f"{what} returns {found}; expected one number, the mean over the batch")
    return value


def find_scores(outputs: Any, labels: Any, classes: int, loss: Loss) -> Scores:
    """Among several tensors that fit, the one that the loss reads comes first."""
    paths = possible_scores(outputs, len(labels), classes)
    if not paths:
        shapes = ", ".join(str(tuple(tensor.shape)) for _, tensor in tensors_in(outputs)) or type(outputs).__name__
        refuse(
            f"for {len(labels)} rows the module returns {shapes}; expected ({len(labels)}, {classes}), a score for "
            'each class, or else predicts="numbers"'
        )
    read = loss.paths_read(outputs, labels) if len(paths) > 1 else []
    return Scores(next((path for path in paths if path in read), paths[0]))


def check_default_loss(outputs: Any, targets: Any) -> None:
    """Cross entropy also accepts targets that are no classes, and is then 0 or has no minimum."""
    if isinstance(outputs, torch.Tensor) and outputs.shape[1:] > (1,):
        if not targets.is_floating_point() and targets.dim() < outputs.dim():
            return
        is_alike = targets.is_floating_point() and targets.shape == outputs.shape
        if is_alike and targets.min() >= 0 and (targets.sum(1) - 1).abs().max() < _SUM_TOLERANCE:
            return
    refuse(
        "the default loss is cross entropy, but the targets are neither indices nor probabilities of classes; "
        'give a loss, such as torch.nn.MSELoss() for numbers, or predicts="classes" if each row has one class'
    )


def needs_two_rows(module: Any, two_rows: Any, outputs: Any, *, protects_records: bool) -> bool:
    """Whether a single row fails or loses its axis, as after `squeeze()`. `outputs` are those of `two_rows`."""
    try:
        single = dict(tensors_in(module(two_rows[:1])))
    except Exception as error:
        if protects_records and "more than 1 value per channel" in str(error):
            refuse(
                "the module normalises over the rows of a batch, but the privacy of records needs the gradient of "
                "each row alone; replace that layer, such as BatchNorm, with GroupNorm or LayerNorm"
            )
        return True
    return any(path in single and single[path].dim() != tensor.dim() for path, tensor in tensors_in(outputs))


def gives_probabilities(module: Any, compute_scores: Callable[[Any], Any]) -> bool:
    """Logits may happen to lie between 0 and 1, but they do not stay there if the parameters move far."""
    if not look_like_probabilities(compute_scores(module)):
        return False
    found = []
    for seed, scale in enumerate(_SHAKES):
        with contextlib.suppress(RuntimeError, ValueError):  # Not every module can compute with any parameters.
            found.append(compute_scores(shaken(module, scale, seed)).reshape(-1))
    return bool(found) and look_like_probabilities(torch.cat(found))


def changed_tensors(module: Any, before: dict[str, tuple[Any, int]], train: Callable[[Any], object]) -> list[str]:
    """The names of the untrained tensors that training changes. `before` has their values and versions at first."""
    now, changed = untrained(module), set()
    for name, tensor in now.items():
        old, version = before.get(name, (None, 0))
        if old is None or old.shape != tensor.shape:
            refuse(f'training changes the shape of the buffer "{name}"; give it its final shape from the start')
        if tensor._version != version or not are_equal(old, tensor):
            changed.add(name)
    if len(changed) < len(now):  # A moving average of the parameters changes only after these have moved.
        moved = shaken(module, _SMALL_SHAKE, 0)
        with contextlib.suppress(RuntimeError, ValueError):
            train(moved)
        changed.update(
            name for name, tensor in untrained(moved).items() if not are_equal(now.get(name, tensor), tensor)
        )
    for name in changed:
        if now[name].is_complex():
            refuse(f'training changes the complex buffer "{name}"; expected a real one, as from torch.view_as_real')
    return [name for name in now if name in changed]


def changes_its_parameters(module: Any, train: Callable[[Any], object]) -> bool:
    """Whether training changes a parameter by itself, or gives it new memory. A limit may act only on large ones."""
    moved = shaken(module, _SHAKES[-1], 0)
    before = [(tensor.data_ptr(), tensor.detach().clone()) for tensor in trainable(moved)]
    with contextlib.suppress(Exception):  # Not every module can compute with any parameters.
        train(moved)
    pairs = zip(trainable(moved), before)
    return any(tensor.data_ptr() != address or not are_equal(tensor, old) for tensor, (address, old) in pairs)


def are_equal(left: Any, right: Any) -> bool:
    if left.shape != right.shape:
        return False
    left, right = left.detach().to_dense(), right.detach().to_dense()
    return bool(((left == right) | (left.isnan() & right.isnan())).all())
