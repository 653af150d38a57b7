# SPDX-License-Identifier: Apache-2.0
"""Copies a user's module, and tells it from other modules."""

from __future__ import annotations

import copy
import functools
import re
import types
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

import numpy
import torch
from torch.overrides import TorchFunctionMode

from .._arrays import checksum
from .._state.code_hash import MARK, hash_of_code
from .rebinding import Rebinding

if TYPE_CHECKING:
    from numpy.typing import NDArray


class Intercepted(TorchFunctionMode):  # type: ignore[misc, unused-ignore]
    """Passes each call of a PyTorch function to `handle`, also from within a user's function."""

    def __init__(self, handle: Callable[..., Any]) -> None:
        super().__init__()  # type: ignore[no-untyped-call, unused-ignore]
        self._handle = handle

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        return self._handle(func, args, kwargs or {})


def _copy_computed_tensors(function: Any, args: Any, options: Any) -> Any:
    """PyTorch refuses to copy a tensor that was computed from parameters, such as a pruned weight."""
    if function is torch.Tensor.__deepcopy__ and not args[0].is_leaf:
        return args[0].detach().clone()
    return function(*args, **options)


def copy_of(module: Any) -> Any:
    return copy_with_loss(module, None)[0]


def copy_with_loss(module: Any, loss: Any) -> tuple[Any, Any]:
    """A deep copy that can be trained, and the loss. Their functions and hooks refer to the copy."""
    originals = [module, loss] if isinstance(loss, torch.nn.Module) else [module]
    with Intercepted(_copy_computed_tensors):
        copies = copy.deepcopy(originals)
    pairs = [pair for old, new in zip(originals, copies) for pair in zip(_members_of(old), _members_of(new))]
    rebound = Rebinding({id(old): new for old, new in pairs})
    for old, new in {id(old): (old, new) for old, new in pairs}.values():
        if isinstance(new, torch.Tensor):
            if not new.is_leaf:  # In the copy of a scripted or traced module, it would get no gradient.
                new.detach_()
            new.requires_grad_(old.requires_grad and old.is_leaf)
            add_hooks(new, rebound(hooks_of(old)))
        elif not isinstance(new, torch.jit.ScriptModule):
            vars(new).update(rebound.changes_in(vars(new)))
    return copies[0], rebound(loss)


def _members_of(module: Any) -> list[Any]:
    return [*module.modules(), *module.parameters(), *module.buffers()]


def hooks_of(tensor: Any) -> list[tuple[str, Any]]:
    """The hooks on its gradient, each with the method that registers it. Neither a copy nor a pickle has them."""
    kinds = {"register_hook": "_backward_hooks", "register_post_accumulate_grad_hook": "_post_accumulate_grad_hooks"}
    return [(method, hook) for method, name in kinds.items() for hook in (getattr(tensor, name, None) or {}).values()]


def add_hooks(tensor: Any, hooks: list[tuple[str, Any]]) -> None:
    for method, hook in hooks if tensor.requires_grad else ():
        getattr(tensor, method)(hook)


def take_hooks(tensor: Any) -> list[tuple[str, Any]]:
    hooks = hooks_of(tensor)
    if tensor._backward_hooks:  # PyTorch would warn that a pickle loses them.
        tensor._backward_hooks.clear()
    return hooks


def in_precision(module: Any, dtype: Any) -> Any:
    """Casts the real tensors of a module. `Module.to` would also cast the complex ones."""
    return module.double() if dtype == torch.float64 else module.float()


def trainable(module: Any) -> list[Any]:
    return [parameter for parameter in module.parameters() if parameter.requires_grad]


def untrained(module: Any) -> dict[str, Any]:
    """The tensors that get no gradient, by name: the buffers and the frozen parameters."""
    frozen = {name: parameter for name, parameter in module.named_parameters() if not parameter.requires_grad}
    return {**dict(module.named_buffers()), **frozen}


def flat(tensors: list[Any]) -> NDArray[numpy.float64]:
    parts = [tensor.detach().reshape(-1).to("cpu", torch.float64).numpy() for tensor in tensors]
    return numpy.concatenate(parts) if parts else numpy.empty(0)


def layers_kept_in_evaluation(module: Any) -> list[Any]:
    """The layers that stay in evaluation mode while the module is trained."""
    if module.training:
        return [layer for layer in module.modules() if not layer.training]
    # The whole module was switched, as `run.model` is. Its modes say nothing, but frozen parts should stay frozen.
    frozen = (part for part in module.modules() if any(True for _ in part.parameters()) and not trainable(part))
    return [layer for part in frozen for layer in part.modules() if not layer.training]


def shaken(module: Any, scale: float, seed: int) -> Any:
    """A copy whose trainable parameters have moved at random."""
    copied, generator = copy_of(module), torch.Generator().manual_seed(seed)
    for parameter in trainable(copied):
        noise = torch.randn(parameter.shape, generator=generator, dtype=parameter.dtype)
        parameter.detach().add_(scale * noise.to(parameter.device))
    return copied


def checksum_of(options: object, module: Any, loss: Any) -> str:
    """A hash of the tensors, the settings and the code of a module and its loss."""
    texts, arrays, code = [repr(options)], [], []
    for part in (*_parts_of_module(module), *_parts_of_loss(loss)):
        if isinstance(part, torch.Tensor):
            dense = part.detach().to_dense()
            arrays.append(flat([torch.view_as_real(dense.resolve_conj()) if dense.is_complex() else dense]))
        elif isinstance(part, types.CodeType):
            code.append(part)
            numbers = [value for value in part.co_consts if isinstance(value, (int, float))]
            texts.append(_without_addresses((part.co_names, numbers)))
        elif isinstance(part, numpy.ndarray):
            texts.append(repr(part.tolist()))
        else:
            texts.append(_without_addresses(part))
    hashes = {block: hash_of_code(block) for block in set(code)}  # Many layers may share their code.
    return MARK + checksum("".join(hashes[block] for block in code)) + ":" + checksum("\n".join(texts), *arrays)


def _without_addresses(value: object) -> str:
    """An address differs between processes."""
    return re.sub(r"0x[0-9a-f]+", "", repr(value))


def _is_setting(value: object) -> bool:
    if isinstance(value, tuple):
        return all(map(_is_setting, value))
    return isinstance(value, (int, float, str, torch.Tensor, numpy.ndarray))


def _parts_of_module(module: Any) -> Iterator[object]:
    for path, layer in module.named_modules():
        yield path, type(layer).__name__
        for name, value in (*layer.named_parameters(recurse=False), *layer.named_buffers(recurse=False)):
            yield from ((name, value.requires_grad), value)
        for name, value in vars(layer).items():
            if not name.startswith("_") and _is_setting(value):
                yield from (name, value)
        if not type(layer).__module__.startswith("torch.") and hasattr(type(layer).forward, "__code__"):
            yield type(layer).forward.__code__


def _parts_of_loss(loss: Any) -> Iterator[object]:
    yield getattr(loss, "__name__", type(loss).__name__)
    if isinstance(loss, torch.nn.Module):
        yield from _parts_of_module(loss)
    elif isinstance(loss, functools.partial):
        yield from _parts_of_loss(loss.func)
        yield from filter(_is_setting, (*loss.args, *loss.keywords, *loss.keywords.values()))
    elif isinstance(loss, types.FunctionType) and not str(loss.__module__).startswith("torch."):
        yield loss.__code__
        for value in _values_read_by(loss):
            if isinstance(value, torch.nn.Module):
                yield from _parts_of_module(value)
            elif isinstance(value, (float, torch.Tensor, numpy.ndarray)):  # Whole numbers and flags may be counters.
                yield value


def _values_read_by(function: types.FunctionType) -> Iterator[object]:
    yield from function.__defaults__ or ()
    yield from (function.__globals__.get(name) for name in function.__code__.co_names)
    for cell in function.__closure__ or ():
        try:
            yield cell.cell_contents
        except ValueError:  # The variable has no value yet.
            continue
