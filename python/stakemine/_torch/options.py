# SPDX-License-Identifier: Apache-2.0
"""Checks the options of a TorchModel, and reads what follows from them."""

from __future__ import annotations

import math
import numbers
from collections.abc import Mapping
from typing import Any

import torch

from .._arrays import Arrays
from .._torch_model import TorchModel
from .copies import trainable
from .loss import is_binary
from .probe import refuse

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
LOSSES_OF_SCORES = {"cross_entropy", "CrossEntropyLoss"}


def name_of(function: Any) -> str:
    return "cross_entropy" if function is None else str(getattr(function, "__name__", type(function).__name__))


def check_options(model: TorchModel) -> None:
    """Refuses what is wrong whatever the data are."""
    if not isinstance(model.module, torch.nn.Module):
        refuse(f"module is a {type(model.module).__name__}; expected a torch.nn.Module")
    if not any(parameter.requires_grad and parameter.numel() for parameter in model.module.parameters()):
        refuse("the module has no trainable parameter; expected one with requires_grad")
    if any(parameter.is_complex() for parameter in model.module.parameters()):
        refuse("the module has complex parameters; expected real ones")
    if model.loss is not None and not callable(model.loss):
        refuse("loss is no function; expected loss(outputs, targets)")
    if not isinstance(model.metrics, Mapping) or not all(
        isinstance(name, str) and name.isidentifier() and callable(metric) for name, metric in model.metrics.items()
    ):
        refuse("metrics is not legal; expected a dict of functions whose names are letters, digits and underscores")
    if model.flops is not None and not (isinstance(model.flops, numbers.Real) and 0 <= model.flops < math.inf):
        refuse(f"flops is {model.flops!r}; expected a finite number >= 0")
    if model.predicts not in (None, "classes", "numbers"):
        refuse(f'predicts is {model.predicts!r}; expected "classes" or "numbers"')


def precision_of(model: TorchModel) -> str:
    return "float64" if any(parameter.dtype == torch.float64 for parameter in trainable(model.module)) else "float32"


def suggested_target(model: TorchModel, arrays: Arrays | None) -> str | None:
    """What the model predicts, if its options say so."""
    if model.predicts or name_of(model.loss) in _LOSSES_OF_NUMBERS:
        return model.predicts or "numbers"
    return "classes" if arrays is not None and arrays._has_binary_targets() and is_binary(model.loss) else None


def notes_on_precision(model: TorchModel, precision: str) -> list[str]:
    short = [tensor.dtype for tensor in trainable(model.module) if tensor.dtype in (torch.float16, torch.bfloat16)]
    if not short:
        return []
    name = str(short[0]).removeprefix("torch.")
    return [
        f"/task/model: the module has parameters in {name}, but the run computes and sends them in {precision}, which "
        f'takes more bytes; to send updates in {name}, set /exchange/compression to [{{"type": "cast", "to": "{name}"}}]'
    ]
