# SPDX-License-Identifier: Apache-2.0
"""Checks that a module fits a stored model, which has only what training has changed."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Collection, Iterable
from typing import Any, NoReturn

import torch

from .._arrays import checksum
from .._errors import ConfigError
from .copies import trainable, untrained

_OTHER_SHAPES = "has parameters of other shapes than this module"
_OTHER_FROZEN = (
    "was trained with other frozen parameters than this module has, and does not store them; give a module with the "
    "same ones, for example by loading them or by torch.manual_seed"
)


def signature_of(module: Any) -> str:
    """Two hashes: of the shapes of the trainable parameters, and of the values of the frozen ones."""
    shapes = [tuple(parameter.shape) for parameter in trainable(module)]
    frozen = [tensor.detach().to_dense().to("cpu", torch.float32).reshape(-1) for tensor in _frozen(module).values()]
    return f"{checksum(repr(shapes))}-{checksum('', *(tensor.contiguous().numpy() for tensor in frozen))}"


def take_stored_buffers(file: str, given: Any, copies: Iterable[Any]) -> list[str]:
    """Writes them into copies of the given module, and returns warnings. The compiled half reports a damaged file."""
    try:
        content = json.loads(pathlib.Path(file).read_bytes())
        stored, count = content["model"], len(content["parameters"])
        is_module = isinstance(stored, dict) and "checksum" in stored
        listed = stored.get("buffers", ()) if is_module else ()
        buffers = {buffer["name"]: torch.tensor(buffer["values"], dtype=torch.float64) for buffer in listed}
    except (OSError, ValueError, LookupError, TypeError):
        return []
    if not is_module:
        _refuse("is no PyTorch module; expected a run of a TorchModel")
    targets = untrained(given)
    for name, values in buffers.items():
        if name not in targets or targets[name].numel() != values.numel():
            _refuse(
                f'has the buffer "{name}" with {values.numel()} numbers, and this module has not; give the module '
                "that was trained, or remove start_from"
            )
    for tensors in map(untrained, copies):
        for name, values in buffers.items():
            tensors[name].detach().copy_(values.reshape(targets[name].shape))
    if count != sum(parameter.numel() for parameter in trainable(given)):
        return []  # The compiled half refuses it, and names both numbers.
    found = difference(str(stored["checksum"]), buffers, given)
    if found == _OTHER_SHAPES:
        _refuse(f"{found}; give the module that was trained, or remove start_from")
    return [f"/task/start_from: the stored model {found}"] if found else []


def difference(stored_checksum: str, stored_buffers: Collection[str], module: Any) -> str | None:
    """How a stored model differs from the module. Its checksum ends in a signature, unless it is from before 0.5.0."""
    _, *stored = stored_checksum.split("-")
    shapes, frozen = signature_of(module).split("-")
    if stored[:1] not in ([], [shapes]):
        return _OTHER_SHAPES
    # A frozen parameter that the module changes by itself is stored, so it need not have its first value.
    is_comparable = not any(name in stored_buffers for name in _frozen(module))
    return _OTHER_FROZEN if is_comparable and stored[1:] not in ([], [frozen]) else None


def _frozen(module: Any) -> dict[str, Any]:
    return {name: parameter for name, parameter in module.named_parameters() if not parameter.requires_grad}


def _refuse(problem: str) -> NoReturn:
    raise ConfigError([f"/task/start_from: the stored model {problem}"])
