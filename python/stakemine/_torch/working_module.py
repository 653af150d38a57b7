# SPDX-License-Identifier: Apache-2.0
"""The copy of a user's module that computes for all miners of a run. `src/torch_model.cpp` calls it."""

from __future__ import annotations

import contextlib
import copy
import math
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy
import torch

from .. import _generators
from .._errors import ConfigError
from .._state.reach import Reach
from .copies import (
    add_hooks,
    checksum_of,
    copy_with_loss,
    flat,
    hooks_of,
    in_precision,
    layers_kept_in_evaluation,
    take_hooks,
    trainable,
    untrained,
)
from .first_step import FirstStep
from .flops import count_flops, multiplied_parameters
from .loss import Loss
from .options import LOSSES_OF_SCORES, name_of, notes_on_precision
from .outputs import Scores, first_of_two, joined, map_tensors, tensors_in
from .probe import (
    Buffer,
    Facts,
    are_equal,
    changed_tensors,
    changes_its_parameters,
    check_default_loss,
    find_scores,
    gives_probabilities,
    needs_two_rows,
    one_number,
    refuse,
)
from .stored import signature_of, take_stored_buffers

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from .._torch_model import TorchModel
    from .in_workers import ModuleInWorkers

    Array = NDArray[Any]

_MAX_EVALUATED_ROWS = 512
_MAX_EVALUATED_NUMBERS = 2**24  # in the inputs or outputs of a batch
_FLOPS_PER_PARAMETER = 6
_FIRST_BATCH = 2  # Batch normalisation needs more than one row.


class Given(NamedTuple):
    """The types and shapes of a user's arrays. They have no rows, except for a `y` of integers that the loss may count."""

    x: Array
    y: Array


class Sample(NamedTuple):
    """Some training rows, flat, and the number of training rows of each class."""

    x: Array
    y: Array
    rows: int
    class_counts: Array


class WorkingModule:
    """Before each call, the compiled half writes the parameters into `parameter_arrays`. Arguments are flat copies."""

    def __init__(self, model: TorchModel, given: Given | None, predicts: str, precision: str) -> None:
        self.model, self.given, self.has_classes = model, given, predicts == "classes"
        self.name = type(model.module).__name__
        self.dtype = getattr(torch, precision)
        self._predicts, self._precision = predicts, precision
        self._original: TorchModel | None = model  # with which the first step is compared
        module, loss = copy_with_loss(model.module, model.loss)
        self._module = in_precision(module, self.dtype)
        # Seeding the generators of Python and NumPy takes as long as a small module's step.
        packages = Reach([module, loss, *map(hooks_of, module.parameters())]).packages
        self._has_own_code = not packages <= {"torch", "builtins", "collections"}
        self._kept_in_evaluation = layers_kept_in_evaluation(self._module)
        self._is_training: bool | None = None
        self._parameters = trainable(self._module)
        self._device = self._parameters[0].device
        self.loss = Loss(loss, self._device, self.dtype)
        self._views = [(parameter, parameter.detach().cpu().contiguous()) for parameter in self._parameters]
        self.parameter_arrays = [view.numpy() for _, view in self._views]
        self._copied = self._views  # the parameters that need the values of their arrays before each call
        self.initial = flat(self._parameters)
        if not numpy.isfinite(self.initial).all():
            refuse(f"the module has parameters that are not finite in {precision}; initialise them")
        options = (list(model.metrics), model.input_shape, model.flops, predicts)
        self.checksum = f"{checksum_of(options, self._module, model.loss)}-{signature_of(model.module)}"
        self.notes = notes_on_precision(model, precision)  # They become warnings.
        self.is_private = False  # whether the run has "privacy"
        self.protects_records = False  # whether its unit is the record
        self.workers: ModuleInWorkers | None = None
        self.test_rows: tuple[Array, Array, int] | None = None  # x and y, flat, and their number
        self.facts: Facts | None = None
        self.scores: Scores | None = None  # in evaluation mode; None if numbers are predicted
        self._training_scores: Scores | None = None
        self._sample: Sample | None = None
        self._x_shape: tuple[int, ...] = ()
        self._needs_two_rows = False
        self.uses: set[tuple[bool, ...]] = set()  # the parameters that batches have used; two entries show a difference
        self._changing: list[tuple[Any, str]] = []  # the layer and the name of each buffer that training changes
        self._constant: list[tuple[str, Any, str, Any, int]] = []  # of the others also the tensor and its version
        self._taken: list[str] = []  # the buffers to which a stored model has given other values

    def __reduce__(self) -> tuple[Any, ...]:
        """A worker makes its own copy, and tries it on the same rows."""
        assert self.facts is not None
        model = copy.copy(self.model)
        model.flops, model.metrics = self.facts.flops_per_row, {}
        model.module, model.loss = copy_with_loss(model.module, model.loss)
        hooks = list(map(take_hooks, model.module.parameters()))
        arguments = (model, self.given, self._predicts, self._precision)
        return _tried_module, (arguments, hooks, self.is_private, self._sample)

    def start_from(self, file: str) -> None:
        """The compiled half reads the parameters of the stored model."""
        given, self.model = self.model.module, copy.copy(self.model)
        # Workers and `run.model` need the stored buffers too.
        self.model.module, self.model.loss = copy_with_loss(given, self.model.loss)
        self.notes += take_stored_buffers(file, given, (self._module, self.model.module))
        taken = untrained(self.model.module)
        self._taken += [name for name, tensor in untrained(given).items() if not are_equal(tensor, taken[name])]

    def inspect(self, x: Array, y: Array, rows: int, class_counts: Array) -> Facts:
        """Tries the module on some rows."""
        if self.facts is None:
            self._sample = Sample(x, y, rows, class_counts)
            self._x_shape = self._shape_of_row(x.size // rows)
            self.facts = self._find_facts(self._sample)
        return self.facts

    def gradient(
        self, x: Array, y: Array, buffers: Array, class_weights: Array | None, seed: int
    ) -> tuple[list[Array | None], Array]:
        """The gradient of the mean loss for each parameter, or None if it is unused, and the buffers afterwards."""
        with self._computing(buffers, seed, is_training=True):
            outputs, targets = self._forward_in_training(x, y, buffers)
            scores = self._training_scores
            self.loss.for_training(outputs, targets, scores, class_weights, is_private=self.is_private).backward()
        for name, layer, key, tensor, version in self._constant:
            if getattr(layer, key) is not tensor or tensor._version != version:
                refuse(f'training has changed the buffer "{name}"; expected that the first batch changes it too')
        gradients = self._take_gradients()
        if len(self.uses) <= 1:
            self.uses.add(tuple(gradient is not None for gradient in gradients))
        return gradients, flat([getattr(layer, key) for layer, key in self._changing])

    def evaluate(self, x: Array, y: Array, buffers: Array, class_weights: Array | None) -> tuple[float, int, float]:
        """The sums over the rows of the loss, of the correct classes, and of the mean squared error."""
        with self._computing(buffers):
            outputs, rows = self.forward(self._module, self.inputs(x))
            targets = self.targets(y, outputs)
            correct, error = 0, 0.0
            if self.scores is not None:
                correct = int((self.scores.of_classes(outputs).argmax(1) == targets).sum())
            elif self.facts and self.facts.measures_error:
                error = float((outputs.reshape(targets.shape) - targets).double().square().mean())
            loss = float(self.loss.for_evaluation(outputs, targets, self.scores, class_weights))
            return loss * rows, correct, error * rows

    def measure(self, x: Array, y: Array, buffers: Array, rows: int) -> list[float]:
        """Each metric of all these rows. If their outputs cannot be joined, it is the mean over parts of them."""
        assert self.facts is not None
        x, y, batch = x.reshape(rows, -1), y.reshape(rows, -1), self.facts.evaluated_rows
        sums, begin = numpy.zeros(len(self.model.metrics)), 0
        with self._computing(buffers):
            batches = (self.forward(self._module, self.inputs(x[row : row + batch])) for row in range(0, rows, batch))
            for outputs, count in joined(batches, _MAX_EVALUATED_NUMBERS):
                targets = self.targets(y[begin : begin + count].reshape(-1), outputs)
                targets = self.loss.targets(outputs, targets, self.scores)
                sums += [float(metric(outputs, targets)) * (count / rows) for metric in self.model.metrics.values()]
                begin += count
        return [float(total) for total in sums]

    def predict(self, x: Array, buffers: Array, classes: int) -> Array:
        """The probabilities [rows, classes]."""
        assert self.scores is not None
        with self._computing(buffers):
            return flat([self.scores.probabilities(self.forward(self._module, self.inputs(x))[0])[:, :classes]])

    def forward(self, module: Any, inputs: Any) -> tuple[Any, int]:
        """The outputs and the number of rows. A module that cannot take a single row gets it twice."""
        if len(inputs) > 1 or not self._needs_two_rows:
            return module(inputs), len(inputs)
        return map_tensors(first_of_two, module(torch.cat([inputs, inputs]))), 1

    def take_parameters_of(self, module: Any) -> None:
        """A penalty in the loss reads the parameters of this copy."""
        for parameter, other in zip(self._parameters, trainable(module)):
            parameter.detach().copy_(other.detach())

    def split(self, values: Array) -> tuple[Array, dict[str, Array]]:
        """Divides the final values of a run into its parameters and its buffers."""
        end = len(self.initial)
        buffers = {}
        for buffer in self.facts.buffers if self.facts else ():
            buffers[buffer.name] = values[end : end + len(buffer.values)]
            end += len(buffer.values)
        return values[: len(self.initial)], buffers

    def inputs(self, x: Array) -> Any:
        return self._tensor(x, self.given.x if self.given else None).reshape(-1, *self._x_shape)

    def targets(self, y: Array, outputs: Any) -> Any:
        if self.has_classes:
            return torch.from_numpy(y).to(self._device)
        if self.given:
            return self._tensor(y, self.given.y).reshape(-1, *self.given.y.shape[1:])
        fits = isinstance(outputs, torch.Tensor) and outputs.numel() == y.size
        return self._tensor(y, None).reshape(outputs.shape if fits else -1)

    @contextlib.contextmanager
    def seeded(self, seed: int) -> Iterator[None]:
        with _generators.restored() if self._has_own_code else _generators.lock:
            if self._has_own_code:
                _generators.seed(seed)
            if self._device.type != "cpu":
                with torch.random.fork_rng([self._device], device_type=self._device.type):
                    torch.manual_seed(seed)
                    yield
                return
            state = torch.get_rng_state()
            torch.default_generator.manual_seed(seed)
            try:
                yield
            finally:
                torch.set_rng_state(state)

    @contextlib.contextmanager
    def _computing(self, buffers: Array, seed: int = 0, *, is_training: bool = False) -> Iterator[None]:
        if is_training != self._is_training:
            self._module.train(is_training)
            for layer in self._kept_in_evaluation:
                layer.training = False
            self._is_training = is_training
        for parameter, view in self._copied:
            parameter.detach().copy_(view)
        self._set_buffers(buffers)
        with self.seeded(seed), torch.set_grad_enabled(is_training):
            yield

    def _set_buffers(self, buffers: Array) -> None:
        begin = 0
        for layer, key in self._changing:
            tensor = getattr(layer, key)
            buffer = tensor.detach()
            buffer.copy_(torch.from_numpy(buffers[begin : begin + buffer.numel()]).reshape(buffer.shape))
            if tensor.requires_grad:  # The module has computed it from its parameters.
                setattr(layer, key, buffer)
            begin += buffer.numel()

    def _forward_in_training(self, x: Array, y: Array, buffers: Array) -> tuple[Any, Any]:
        """The outputs and the targets."""
        inputs = self.inputs(x)
        if len(inputs) == 1 and self._needs_two_rows:
            return self._forward_of_one_row(x, y)
        try:
            outputs = self._module(inputs)
        except (ValueError, torch.jit.Error) as error:
            if len(inputs) > 1 or "more than 1 value per channel" not in str(error):
                raise
            self._set_buffers(buffers)
            return self._forward_of_one_row(x, y)
        return outputs, self.targets(y, outputs)

    def _forward_of_one_row(self, x: Array, y: Array) -> tuple[Any, Any]:
        """A single row has no variance. Batch normalisation then uses its running statistics, and keeps them."""
        for layer in self._module.modules():
            if layer.training and hasattr(layer, "running_var"):
                layer.training = False
                self._is_training = None  # The next call sets all modes again.
        outputs, _ = self.forward(self._module, self.inputs(x))
        return outputs, self.targets(y, outputs)

    def _tensor(self, values: Array, like: Array | None) -> Any:
        """A copy in PyTorch's own memory, since the last bits of a result can depend on its alignment."""
        if like is None or like.dtype.kind == "f":
            return torch.from_numpy(values).to(self._device, self.dtype, copy=True)
        return torch.from_numpy(values.astype(like.dtype.type)).to(self._device, copy=True)

    def _take_gradients(self) -> list[Array | None]:
        gradients = []
        for parameter in self._parameters:
            gradient, parameter.grad = parameter.grad, None
            gradients.append(None if gradient is None else gradient.to_dense().cpu().contiguous().numpy())
        return gradients

    def _shape_of_row(self, features: int) -> tuple[int, ...]:
        shape = self.model.input_shape
        if shape is None:
            return tuple(self.given.x.shape[1:]) if self.given else (features,)
        is_shape = isinstance(shape, (tuple, list)) and all(isinstance(size, int) and size > 0 for size in shape)
        if not is_shape or math.prod(shape) != features:
            refuse(f"input_shape is {shape!r}; expected sizes whose product is {features}, the numbers in a row")
        return tuple(shape)

    def _find_facts(self, sample: Sample) -> Facts:
        picked = numpy.arange(_FIRST_BATCH) % sample.rows
        x, y = (values.reshape(sample.rows, -1)[picked].reshape(-1) for values in (sample.x, sample.y))
        before = {name: (tensor.detach().clone(), tensor._version) for name, tensor in untrained(self._module).items()}
        no_buffers = numpy.empty(0)
        with self._computing(no_buffers, is_training=True):
            self._training_scores = self._fit_loss(x, y, sample)
            self._compare_first_step(x, y)
            flops = self._count_flops(x, y)
            changed = changed_tensors(self._module, before, lambda module: module(self.inputs(x)))
            if changes_its_parameters(self._module, lambda module: module(self.inputs(x))):
                self.notes.append(
                    "/task/model: the module changes its own parameters, as with max_norm; that counts for its outputs, "
                    "but the optimiser goes on from the unchanged ones, so the model differs from PyTorch's"
                )
            else:  # A contiguous parameter on the CPU is its own array.
                self._copied = [pair for pair in self._views if pair[0].data_ptr() != pair[1].data_ptr()]
        with self._computing(no_buffers):
            outputs = self._module(self.inputs(x))
            targets = self.targets(y, outputs)
            self.scores = self._find_scores(outputs, targets, sample)
            size = outputs.numel() if isinstance(outputs, torch.Tensor) else 0
            measures_error = targets.is_floating_point() and size == targets.numel()
            measures_error = measures_error and name_of(self.model.loss) not in LOSSES_OF_SCORES
            measures_error = measures_error and self.loss.wants_targets(outputs, targets)
            self._check_metrics(outputs, targets, measures_error=measures_error)
            self._needs_two_rows = needs_two_rows(
                self._module, self.inputs(x), outputs, protects_records=self.protects_records
            )
        self._take_gradients()  # A loss that was tried may have left those of its penalty.
        numbers = max(x.size, sum(tensor.numel() for _, tensor in tensors_in(outputs)))
        evaluated_rows = min(_MAX_EVALUATED_ROWS, max(1, _MAX_EVALUATED_NUMBERS * _FIRST_BATCH // numbers))
        buffers = self._sort_buffers(before, changed)
        if kept := [name for name in self._taken if name not in changed]:
            self.notes.append(
                f'/task/start_from: this run does not change the buffer "{kept[0]}", and so does not store it; to open '
                "its model later, use the module of the earlier run"
            )
        return Facts(buffers, list(self.model.metrics), measures_error, flops, evaluated_rows)

    def _compare_first_step(self, x: Array, y: Array) -> None:
        if self._original is not None:
            step = FirstStep(
                self.loss, self._training_scores, self.inputs(x), lambda out: self.targets(y, out), self.seeded
            )
            self.notes += step.compare(self._original.module, self._original.loss)

    def _find_scores(self, outputs: Any, labels: Any, sample: Sample) -> Scores | None:
        if not self.has_classes:
            return None
        scores = find_scores(outputs, labels, len(sample.class_counts), self.loss)
        with torch.no_grad():
            found = gives_probabilities(self._module, lambda module: scores.pick(module(self.inputs(sample.x))))
        return scores._replace(are_probabilities=found)

    def _fit_loss(self, x: Array, y: Array, sample: Sample) -> Scores | None:
        """Returns the scores of training mode."""
        outputs = self._module(self.inputs(x))
        targets = self.targets(y, outputs)
        scores = None
        if self.has_classes and self.model.loss is None:
            scores = self._find_scores(outputs, targets, sample if sample.rows > 1 else sample._replace(x=x))
        elif self.has_classes:
            try:
                scores = find_scores(outputs, targets, len(sample.class_counts), self.loss)
            except ConfigError:
                if self.loss.takes_scores or isinstance(outputs, torch.Tensor):
                    raise
        elif self.model.loss is None:
            check_default_loss(outputs, targets)
        self.loss.fit(outputs, targets, scores, self.given.y if self.given else None)
        if self.loss.is_sum(outputs, targets, scores):
            self.notes.append(
                "/task/model: the loss is a sum over the batch, so steps and reported losses depend on how the "
                'simulator cuts the rows into batches; give a mean, as with reduction="mean"'
            )
        if self.has_classes:
            self.loss.count_classes(numpy.arange(len(sample.class_counts)).repeat(sample.class_counts.astype(int)))
        else:
            self.loss.count_classes(self.given.y if self.given and len(self.given.y) else sample.y)
        if self.loss.ignores_targets:
            self.notes.append(
                "/task/model: the loss ignores a class, but test_accuracy counts its rows too; remove these rows"
                if self.has_classes
                else "/task/model: the loss ignores some targets, so train_loss and test_loss are means of the batches' "
                "means, and not of all other targets; to get that mean for the test rows, give the loss as a metric too"
            )
        return scores

    def _count_flops(self, x: Array, y: Array) -> float:
        def differentiate() -> None:
            outputs = self._module(self.inputs(x))
            loss = one_number("loss", self.loss.plain(outputs, self.targets(y, outputs), self._training_scores))
            if not getattr(loss, "requires_grad", False):
                refuse("the loss does not depend on a trainable parameter; expected a tensor that has a gradient")
            loss.backward()

        flops = self.model.flops
        if flops is not None:
            differentiate()
        else:
            flops = count_flops(differentiate) / _FIRST_BATCH or _FLOPS_PER_PARAMETER * len(self.initial)
            if flops < (weights := multiplied_parameters(self._module)):
                self.notes.append(
                    f"/task/model: PyTorch counts {flops:,.0f} operations for a row, fewer than the module's "
                    f"{weights:,} weights, so simulated times are probably too short; give the work as `flops`"
                )
        self._take_gradients()
        return float(flops)

    def _check_metrics(self, outputs: Any, targets: Any, *, measures_error: bool) -> None:
        taken = {"loss", *(("accuracy", "auc") if self.has_classes else ()), *(("rmse",) if measures_error else ())}
        for name, metric in self.model.metrics.items():
            if name in taken:
                refuse(f"the column test_{name} is one of the simulator's own; give the metric another name")
            one_number(f'the metric "{name}"', metric(outputs, self.loss.targets(outputs, targets, self.scores)))

    def _sort_buffers(self, before: dict[str, tuple[Any, int]], changed: list[str]) -> list[Buffer]:
        layers, buffers = dict(self._module.named_modules()), []
        for name, tensor in untrained(self._module).items():
            path, _, key = name.rpartition(".")
            layer = layers[path]
            if name not in changed:
                self._constant.append((name, layer, key, tensor, tensor._version))
                continue
            self._changing.append((layer, key))
            described = f'"{path}" ({type(layer).__name__})' if path else type(layer).__name__
            buffers.append(Buffer(name, described, not tensor.is_floating_point(), flat([before[name][0]]).tolist()))
        return buffers


def _tried_module(arguments: tuple[Any, ...], hooks: list[Any], is_private: bool, sample: Sample) -> WorkingModule:
    for parameter, its_hooks in zip(arguments[0].module.parameters(), hooks):
        add_hooks(parameter, its_hooks)
    working = WorkingModule(*arguments)
    working.is_private, working._original = is_private, None
    working.inspect(*sample)
    return working
