# SPDX-License-Identifier: Apache-2.0
"""Applies a user's loss so that it is a mean over the rows, however the simulator cuts them into batches."""

from __future__ import annotations

import contextlib
import functools
import math
import warnings
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

import numpy
import torch
from torch.nn import functional

from .copies import Intercepted, in_precision
from .outputs import Path, Scores, map_tensors, tensors_in

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from .._torch_model import Measure

_BINARY_LOSSES = (functional.binary_cross_entropy, functional.binary_cross_entropy_with_logits)
_LOSSES_WITH_WEIGHTS = (functional.cross_entropy, functional.nll_loss)
_IGNORED_CLASS = -100  # PyTorch's default
_SUM_TOLERANCE = 1e-4
_TRIED_STEP = 0.1  # as a share of the targets' size


def is_binary(loss: Measure | None) -> bool:
    """Whether the loss uses PyTorch's binary cross entropy."""
    used = []

    def note(function: Any, args: Any, options: Any) -> Any:
        used.append(function)
        return function(*args, **options)

    # The real outputs are not known yet, so the loss may well fail on these.
    for shape in ((2, 1), (2,)) if loss is not None else ():
        with contextlib.suppress(Exception), warnings.catch_warnings(), Intercepted(note):
            warnings.simplefilter("ignore")
            loss(torch.full(shape, 0.5), torch.ones(shape))  # type: ignore[misc]
    return any(function in _BINARY_LOSSES for function in used)


class Loss:
    """A user's loss, or cross entropy. `fit` must see a first batch before the loss is used."""

    def __init__(self, function: Measure | None, device: Any, dtype: Any) -> None:
        if isinstance(function, torch.nn.Module):  # It is a copy, and may have weights of classes.
            function = in_precision(function, dtype).to(device)
        self.function = function
        inner = function.func if isinstance(function, functools.partial) else function
        # PyTorch's own losses take one tensor. A user's function gets all that the module returns.
        self.takes_scores = function is None or str(getattr(inner, "__module__", "")).startswith("torch.nn.")
        self.ignores_targets = False  # whether some training targets are its `ignore_index`
        self._ignored_class: int | None = None
        self._divides_by_weights = False
        self._class_shares: NDArray[numpy.float64] | None = None  # among all training targets that count
        self._form: Callable[[Any, Any], Any] = _unchanged

    def fit(self, outputs: Any, targets: Any, scores: Scores | None, given: NDArray[Any] | None) -> None:
        """Finds the form in which the loss takes classes, and whether it weighs them. `given` is the user's y."""

        def note(function: Any, args: Any, options: Any) -> Any:
            if _is_mean_over_classes(function, args, options):
                self._divides_by_weights |= options.get("weight") is not None
                self._ignored_class = options.get("ignore_index", _IGNORED_CLASS)
                self.ignores_targets |= bool((args[1] == self._ignored_class).any())
            return function(*args, **options)

        forms: list[Callable[[Any, Any], Any]] = [_unchanged]
        if scores is not None and self.function is not None:
            forms.append(_like_scores)
            if given is not None and (given.dtype.kind == "f" or given.ndim > 1):
                forms.insert(0, functools.partial(_like_given, given))
        errors = []
        for self._form in forms:  # noqa: B020
            try:
                with Intercepted(note):
                    self.plain(outputs, targets, scores)
                return
            except (ValueError, RuntimeError) as error:
                errors.append(error)
        raise errors[0]

    def count_classes(self, targets: NDArray[Any]) -> None:
        """Gets the targets of the training rows, after `fit`."""
        if self._ignored_class is None:
            return
        counted = targets[targets != self._ignored_class]
        self.ignores_targets |= counted.size < targets.size
        if self._divides_by_weights:
            counts = numpy.bincount(counted[counted >= 0].astype(int))
            self._class_shares = counts / max(1, counts.sum())

    def targets(self, outputs: Any, targets: Any, scores: Scores | None) -> Any:
        """The targets as the loss and the metrics get them."""
        return targets if scores is None or self._form is _unchanged else self._form(targets, scores.pick(outputs))

    def plain(self, outputs: Any, targets: Any, scores: Scores | None) -> Any:
        """The loss as the user would compute it. `scores` is None if numbers are predicted."""
        targets = self.targets(outputs, targets, scores)
        if scores is not None and self.takes_scores:
            outputs = scores.pick(outputs)
        elif self.takes_scores and _differ_in_axes_of_one(outputs, targets):
            targets = targets.reshape(outputs.shape)  # PyTorch would compare each output with the target of every row.
        if self.function is not None:
            return self.function(outputs, targets)
        if scores is None or not scores.are_probabilities and outputs.shape[1:] > (1,):
            return functional.cross_entropy(outputs, targets)
        table = scores._replace(path=()).of_classes(outputs)
        if scores.are_probabilities:
            table = table.clamp_min(torch.finfo(table.dtype).tiny).log()
        return functional.cross_entropy(table, targets)

    def is_sum(self, outputs: Any, targets: Any, scores: Scores | None) -> bool:
        """Whether the loss of a batch doubles if each of its rows occurs twice."""

        def twice(tensor: Any) -> Any:
            return torch.cat([tensor, tensor]) if tensor.shape[:1] == targets.shape[:1] else tensor

        with contextlib.suppress(Exception), warnings.catch_warnings():  # A user's loss need not take such outputs.
            warnings.simplefilter("ignore")
            single = float(self.plain(outputs, targets, scores))
            double = float(self.plain(map_tensors(twice, outputs), twice(targets), scores))
            return 0 < abs(single) < math.inf and math.isclose(double, 2 * single, rel_tol=_SUM_TOLERANCE)
        return False

    def wants_targets(self, outputs: Any, targets: Any) -> bool:
        """Whether outputs that equal the targets are best. Logits or logarithms get a lower loss with a step away."""
        exact = targets.reshape(outputs.shape).clone().requires_grad_()
        with contextlib.suppress(Exception), torch.enable_grad():  # A user's loss need not take such outputs.
            least = self.plain(exact, targets, None)
            step = _TRIED_STEP * (float(targets.abs().mean()) or 1) * torch.autograd.grad(least, exact)[0].sign()
            return not (least == math.inf or self.plain(exact - step, targets, None) < least)  # exp() may overflow.
        return True

    def for_training(
        self, outputs: Any, targets: Any, scores: Scores | None, class_weights: Any, *, is_private: bool
    ) -> Any:
        """With privacy, no step may depend on how many rows of a class there are."""
        with self._with_usual_weight(None if is_private else self._class_shares):
            return self._weighted(outputs, targets, scores, class_weights)

    def for_evaluation(self, outputs: Any, targets: Any, scores: Scores | None, class_weights: Any) -> Any:
        with self._with_usual_weight(self._class_shares):
            return self._weighted(outputs, targets, scores, class_weights)

    def _with_usual_weight(self, shares: NDArray[numpy.float64] | None) -> contextlib.AbstractContextManager[Any]:
        """PyTorch divides by the weights of the batch, which cancels them in a batch of one class. This does not."""
        if not self._divides_by_weights and not self.ignores_targets:
            return contextlib.nullcontext()
        return Intercepted(functools.partial(_divide_by_usual_weight, shares))

    def _weighted(self, outputs: Any, targets: Any, scores: Scores | None, class_weights: Any) -> Any:
        """The sum over the rows of weight times loss, divided by the number of rows. `class_weights` may be None."""
        if class_weights is None:
            return self.plain(outputs, targets, scores)
        rows, total = len(targets), 0.0
        weights = class_weights[targets.cpu().numpy()]
        for weight in numpy.unique(weights):
            chosen = torch.from_numpy(weights == weight).to(targets.device)
            part = map_tensors(functools.partial(_rows_of, chosen), outputs)
            total = total + self.plain(part, targets[chosen], scores) * float(weight * int(chosen.sum()) / rows)
        return total

    def paths_read(self, outputs: Any, targets: Any) -> list[Path]:
        """The paths of the outputs on which a user's function depends; none if that cannot be found."""
        if self.takes_scores:
            return []
        leaves = map_tensors(lambda tensor: tensor.detach().requires_grad_(tensor.is_floating_point()), outputs)
        with contextlib.suppress(Exception), torch.enable_grad():
            self.function(leaves, targets).backward()  # type: ignore[misc]
        return [path for path, leaf in tensors_in(leaves) if leaf.grad is not None]


def _divide_by_usual_weight(shares: NDArray[numpy.float64] | None, function: Any, args: Any, options: Any) -> Any:
    if not _is_mean_over_classes(function, args, options):
        return function(*args, **options)
    counted = int((args[1] != options.get("ignore_index", _IGNORED_CLASS)).sum())
    if options.get("weight") is None:  # The mean of no targets would be NaN, as if the model had diverged.
        return function(*args, **{**options, "reduction": "mean" if counted else "sum"})
    weights, usual = options["weight"].tolist(), 1.0
    if shares is not None:
        usual = sum(weight * share for weight, share in zip(weights, shares.tolist())) or 1.0
    return function(*args, **{**options, "reduction": "sum"}) / (max(1, counted) * usual)


def _is_mean_over_classes(function: Any, args: Any, options: Any) -> bool:
    is_mean = function in _LOSSES_WITH_WEIGHTS and options.get("reduction", "mean") == "mean"
    return is_mean and not args[1].is_floating_point()


def _differ_in_axes_of_one(outputs: Any, targets: Any) -> bool:
    if not isinstance(outputs, torch.Tensor) or outputs.ndim == targets.ndim or not targets.is_floating_point():
        return False
    return bool(outputs.squeeze().shape == targets.squeeze().shape)


def _rows_of(chosen: Any, tensor: Any) -> Any:
    return tensor[chosen] if tensor.shape[:1] == chosen.shape else tensor


def _unchanged(labels: Any, _scores: Any) -> Any:
    return labels


def _like_given(given: NDArray[Any], labels: Any, scores: Any) -> Any:
    return labels.to(scores.dtype if given.dtype.kind == "f" else labels.dtype).reshape(-1, *given.shape[1:])


def _like_scores(labels: Any, scores: Any) -> Any:
    """Real numbers in the shape of the scores, as binary cross entropy takes them."""
    if scores.shape[1:] > (1,):
        return functional.one_hot(labels, scores.shape[1]).to(scores.dtype)
    return labels.to(scores.dtype).reshape(scores.shape)
