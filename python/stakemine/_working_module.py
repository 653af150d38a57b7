# SPDX-License-Identifier: Apache-2.0
"""The copy of a user's module that computes for all miners of a run. `src/torch_model.cpp` calls it."""

from __future__ import annotations

import contextlib
import copy
import math
import numbers
import threading
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn

import numpy
import torch
from torch.nn import functional

from ._arrays import CheckedArrays, checksum
from ._errors import ConfigError

if TYPE_CHECKING:
    from numpy.typing import NDArray

    from ._torch_model import Measure, TorchModel

    Array = NDArray[Any]

_MOST_EVALUATED_ROWS = 512
_MOST_EVALUATED_NUMBERS = 2**24  # in the inputs or outputs of a batch
_FLOPS_PER_PARAMETER = 6
# The names of PyTorch's functions and classes.
_LOSSES_OF_NUMBERS = {
    "mse_loss",
    "MSELoss",
    "l1_loss",
    "L1Loss",
    "smooth_l1_loss",
    "SmoothL1Loss",
    "huber_loss",
    "HuberLoss",
}
_LOSSES_OF_SCORES = {"cross_entropy", "CrossEntropyLoss", "binary_cross_entropy_with_logits", "BCEWithLogitsLoss"}

_generator_lock = threading.RLock()  # The runs of a sweep may use PyTorch's one generator from several threads.


class Buffer(NamedTuple):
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


def _refuse(problem: str) -> NoReturn:
    raise ConfigError([f"/task/model: {problem}"])


def _name_of(function: Any) -> str:
    return str(getattr(function, "__name__", type(function).__name__))


def _flat(tensors: list[Any]) -> Array:
    parts = [tensor.detach().reshape(-1).to("cpu", torch.float64).numpy() for tensor in tensors]
    return numpy.concatenate(parts) if parts else numpy.empty(0)


def check_options(model: TorchModel) -> None:
    """Refuses what is wrong whatever the data are."""
    if not isinstance(model.module, torch.nn.Module):
        _refuse(f"module is a {type(model.module).__name__}; expected a torch.nn.Module")
    if not any(parameter.requires_grad and parameter.numel() for parameter in model.module.parameters()):
        _refuse("the module has no trainable parameter; expected one with requires_grad")
    if any(parameter.is_complex() for parameter in model.module.parameters()):
        _refuse("the module has complex parameters; expected real ones")
    if model.loss is not None and not callable(model.loss):
        _refuse("loss is no function; expected loss(outputs, targets)")
    if not isinstance(model.metrics, Mapping) or not all(
        isinstance(name, str) and name.isidentifier() and callable(metric) for name, metric in model.metrics.items()
    ):
        _refuse("metrics is not legal; expected a dict of functions whose names are letters, digits and underscores")
    if model.flops is not None and not (isinstance(model.flops, numbers.Real) and 0 <= model.flops < math.inf):
        _refuse(f"flops is {model.flops!r}; expected a finite number >= 0")
    if model.predicts not in (None, "classes", "numbers"):
        _refuse(f'predicts is {model.predicts!r}; expected "classes" or "numbers"')


def precision_of(model: TorchModel) -> str:
    trained = (parameter for parameter in model.module.parameters() if parameter.requires_grad)
    return "float64" if any(parameter.dtype == torch.float64 for parameter in trained) else "float32"


def suggested_target(model: TorchModel) -> str | None:
    """What the model predicts, if its options say so."""
    return model.predicts or ("numbers" if _name_of(model.loss) in _LOSSES_OF_NUMBERS else None)


class WorkingModule:
    """Before each call, the compiled half writes the parameters into `parameter_arrays`. Arguments are flat copies."""

    def __init__(self, model: TorchModel, arrays: CheckedArrays | None, predicts: str, precision: str) -> None:
        self.model, self.arrays, self.has_classes = model, arrays, predicts == "classes"
        self.name = type(model.module).__name__
        self._dtype = getattr(torch, precision)
        self._module = copy.deepcopy(model.module).to(self._dtype).train()
        self._is_training = True
        self._parameters = [parameter for parameter in self._module.parameters() if parameter.requires_grad]
        self._device = self._parameters[0].device
        self._loss = functional.cross_entropy if model.loss is None else model.loss
        if isinstance(self._loss, torch.nn.Module):  # It may have weights of classes.
            self._loss = copy.deepcopy(self._loss).to(self._device, self._dtype)
        # A contiguous parameter on the CPU is its own array.
        views = [parameter.detach().cpu().contiguous() for parameter in self._parameters]
        self.parameter_arrays = [view.numpy() for view in views]
        self._copied = [pair for pair in zip(self._parameters, views) if pair[0].data_ptr() != pair[1].data_ptr()]
        self.initial = _flat(self._parameters)
        if not numpy.isfinite(self.initial).all():
            _refuse(f"the module has parameters that are not finite in {precision}; initialise them")
        state = self._module.state_dict()
        tensors = {name: value for name, value in state.items() if isinstance(value, torch.Tensor)}
        options = (_name_of(self._loss), list(model.metrics), model.input_shape, model.flops, predicts)
        layers = [type(layer).__name__ for layer in self._module.modules()]
        self.checksum = checksum(repr((options, layers, list(tensors))), *(_flat([one]) for one in tensors.values()))
        self._facts: Facts | None = None
        self._x_shape: tuple[int, ...] = ()
        self._changing: list[tuple[Any, str]] = []  # the layer and the name of each buffer that training changes
        self._constant: list[tuple[str, Any, str, Any, int]] = []  # of the others also the tensor and its version

    def inspect(self, x: Array, y: Array, rows: int, classes: int) -> Facts:
        """Tries the module on some rows."""
        if self._facts is None:
            self._x_shape = self._shape_of_row(x.size // rows)
            self._facts = self._find_facts(x, y, rows, classes)
        return self._facts

    def gradient(self, x: Array, y: Array, buffers: Array, seed: int) -> tuple[list[Array], Array]:
        """The gradient of the mean loss for each parameter, and the buffers afterwards."""
        with self._computing(buffers, seed, is_training=True):
            outputs = self._module(self._inputs(x))
            self._loss(outputs, self._targets(y, outputs)).backward()
        for name, layer, key, tensor, version in self._constant:
            if getattr(layer, key) is not tensor or tensor._version != version:
                _refuse(f'training has changed the buffer "{name}"; expected that the first batch changes it too')
        return self._take_gradients(), _flat([getattr(layer, key) for layer, key in self._changing])

    def evaluate(self, x: Array, y: Array, buffers: Array) -> tuple[float, int, float]:
        """The sums over the rows of the loss, of the correct classes, and of the mean squared error."""
        with self._computing(buffers):
            inputs = self._inputs(x)
            outputs = self._module(inputs)
            targets = self._targets(y, outputs)
            correct, error = 0, 0.0
            if self.has_classes:
                correct = int((self._scores(outputs).argmax(1) == targets).sum())
            elif self._facts and self._facts.measures_error:
                error = float((outputs.reshape(targets.shape) - targets).double().square().mean())
            return float(self._loss(outputs, targets)) * len(inputs), correct, error * len(inputs)

    def measure(self, x: Array, y: Array, buffers: Array) -> list[float]:
        """The sum over the rows of each metric."""
        with self._computing(buffers):
            inputs = self._inputs(x)
            outputs = self._module(inputs)
            targets = self._targets(y, outputs)
            return [float(metric(outputs, targets)) * len(inputs) for metric in self.model.metrics.values()]

    def predict(self, x: Array, buffers: Array, classes: int) -> Array:
        """The probabilities [rows, classes]."""
        with self._computing(buffers):
            return _flat([self._scores(self._module(self._inputs(x))).double().softmax(1)[:, :classes]])

    def split(self, values: Array) -> tuple[Array, dict[str, Array]]:
        """Divides the final values of a run into its parameters and its buffers."""
        end = len(self.initial)
        buffers = {}
        for buffer in self._facts.buffers if self._facts else ():
            buffers[buffer.name] = values[end : end + len(buffer.values)]
            end += len(buffer.values)
        return values[: len(self.initial)], buffers

    @contextlib.contextmanager
    def _computing(self, buffers: Array, seed: int = 0, *, is_training: bool = False) -> Iterator[None]:
        if is_training != self._is_training:
            self._module.train(is_training)
            self._is_training = is_training
        for parameter, view in self._copied:
            parameter.detach().copy_(view)
        begin = 0
        for layer, key in self._changing:
            buffer = getattr(layer, key).detach()
            buffer.copy_(torch.from_numpy(buffers[begin : begin + buffer.numel()]).reshape(buffer.shape))
            setattr(layer, key, buffer)
            begin += buffer.numel()
        with _generator_lock, self._seeded(seed), torch.set_grad_enabled(is_training):
            yield

    @contextlib.contextmanager
    def _seeded(self, seed: int) -> Iterator[None]:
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

    def _tensor(self, values: Array, like: Array | None) -> Any:
        """A copy in PyTorch's own memory, since the last bits of a result can depend on its alignment."""
        if like is None or like.dtype.kind == "f":
            return torch.from_numpy(values).to(self._device, self._dtype, copy=True)
        return torch.from_numpy(values.astype(like.dtype.type)).to(self._device, copy=True)

    def _inputs(self, x: Array) -> Any:
        return self._tensor(x, self.arrays.x if self.arrays else None).reshape(-1, *self._x_shape)

    def _targets(self, y: Array, outputs: Any) -> Any:
        if self.has_classes:
            return torch.from_numpy(y).to(self._device)
        if self.arrays:
            return self._tensor(y, self.arrays.y).reshape(-1, *self.arrays.y.shape[1:])
        fits = isinstance(outputs, torch.Tensor) and outputs.numel() == y.size
        return self._tensor(y, None).reshape(outputs.shape if fits else -1)

    @staticmethod
    def _scores(outputs: Any) -> Any:
        """A single output is the logit of the second of two classes."""
        scores = outputs.reshape(len(outputs), -1)
        return scores if scores.shape[1] > 1 else torch.cat([torch.zeros_like(scores), scores], 1)

    def _take_gradients(self) -> list[Array]:
        gradients = []
        for parameter in self._parameters:
            gradient = torch.zeros_like(parameter) if parameter.grad is None else parameter.grad
            parameter.grad = None
            gradients.append(gradient.to_dense().cpu().contiguous().numpy())
        return gradients

    def _shape_of_row(self, features: int) -> tuple[int, ...]:
        shape = self.model.input_shape
        if shape is None:
            return tuple(self.arrays.x.shape[1:]) if self.arrays else (features,)
        is_shape = isinstance(shape, (tuple, list)) and all(isinstance(size, int) and size > 0 for size in shape)
        if not is_shape or math.prod(shape) != features:
            _refuse(f"input_shape is {shape!r}; expected sizes whose product is {features}, the numbers in a row")
        return tuple(shape)

    def _find_facts(self, x: Array, y: Array, rows: int, classes: int) -> Facts:
        before = {name: (buffer.clone(), buffer._version) for name, buffer in self._module.named_buffers()}
        with self._computing(numpy.empty(0), is_training=True), _flop_counter(self.model.flops) as counter:
            outputs = self._module(self._inputs(x))
            self._check_scores(outputs, rows, classes)
            targets = self._targets(y, outputs)
            loss = _one_number("loss", self._loss, outputs, targets)
            if not getattr(loss, "requires_grad", False):
                _refuse("the loss does not depend on a trainable parameter; expected a tensor that has a gradient")
            loss.backward()
        self._take_gradients()
        flops = self.model.flops
        if flops is None:
            flops = (counter.get_total_flops() / rows if counter else 0) or _FLOPS_PER_PARAMETER * len(self.initial)
        size = outputs.numel() if isinstance(outputs, torch.Tensor) else 0
        measures_error = (
            targets.is_floating_point() and size == targets.numel() and _name_of(self._loss) not in _LOSSES_OF_SCORES
        )
        with self._computing(numpy.empty(0)):
            self._check_metrics(self._module(self._inputs(x)), targets, measures_error=measures_error)
        evaluated_rows = min(_MOST_EVALUATED_ROWS, max(1, _MOST_EVALUATED_NUMBERS * rows // max(size, x.size)))
        return Facts(self._sort_buffers(before), list(self.model.metrics), measures_error, float(flops), evaluated_rows)

    def _check_scores(self, outputs: Any, rows: int, classes: int) -> None:
        if not self.has_classes:
            return
        shape = tuple(outputs.shape) if isinstance(outputs, torch.Tensor) else None
        if shape is None or shape[:1] != (rows,) or shape[2:] or self._scores(outputs).shape[1] < classes:
            _refuse(
                f"for {rows} rows the module returns {type(outputs).__name__ if shape is None else shape}; expected "
                f'({rows}, {classes}), a score for each class, or else predicts="numbers"'
            )

    def _check_metrics(self, outputs: Any, targets: Any, *, measures_error: bool) -> None:
        taken = {"loss", *(("accuracy", "auc") if self.has_classes else ()), *(("rmse",) if measures_error else ())}
        for name, metric in self.model.metrics.items():
            if name in taken:
                _refuse(f"the column test_{name} is one of the simulator's own; give the metric another name")
            _one_number(f'the metric "{name}"', metric, outputs, targets)

    def _sort_buffers(self, before: dict[str, tuple[Any, int]]) -> list[Buffer]:
        """Finds the buffers that the first batch has changed."""
        changed = []
        for name, buffer in self._module.named_buffers():
            path, _, key = name.rpartition(".")
            layer = self._module.get_submodule(path)
            old, version = before.get(name, (None, 0))
            if old is None or old.shape != buffer.shape:
                _refuse(f'training changes the shape of the buffer "{name}"; give it its final shape from the start')
            if buffer._version == version and torch.equal(old, buffer):
                self._constant.append((name, layer, key, buffer, version))
                continue
            self._changing.append((layer, key))
            described = f'"{path}" ({type(layer).__name__})' if path else type(layer).__name__
            changed.append(Buffer(name, described, not buffer.is_floating_point(), _flat([old]).tolist()))
        return changed


def _flop_counter(flops: float | None) -> Any:
    if flops is None:
        with contextlib.suppress(ImportError):  # PyTorch has it since 2.1.
            from torch.utils.flop_counter import FlopCounterMode

            return FlopCounterMode(display=False)
    return contextlib.nullcontext()


def _one_number(what: str, function: Measure, outputs: Any, targets: Any) -> Any:
    value = function(outputs, targets)
    is_tensor = isinstance(value, torch.Tensor)
    if value.numel() != 1 if is_tensor else not isinstance(value, numbers.Real):
        found = f"the shape {tuple(value.shape)}" if is_tensor else f"a {type(value).__name__}"
        _refuse(f"{what} returns {found}; expected one number, the mean over the batch")
    return value
