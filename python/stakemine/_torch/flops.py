# SPDX-License-Identifier: Apache-2.0
"""Counts the floating-point operations of a module."""

from __future__ import annotations

import contextlib
import math
from collections.abc import Callable, Iterator
from typing import Any

import torch


def count_flops(work: Callable[[], object]) -> int:
    """PyTorch's count, or 0 if it has no counter, as before 2.1."""
    try:
        from torch.utils.flop_counter import FlopCounterMode
    except ImportError:
        work()
        return 0
    formulas = {torch.ops.aten.convolution_backward: _convolution_gradients}
    with _without_fused_kernels(), FlopCounterMode(display=False, custom_mapping=formulas) as counter:
        work()
    return int(counter.get_total_flops())


def _convolution_gradients(outputs: Any, inputs: Any, weights: Any, *options: Any, **_results: Any) -> int:
    """Gets shapes. Each of the two gradients has the products of the convolution; PyTorch's formula ignores groups."""
    is_transposed, wanted = options[4], options[7]
    rows, _, *positions = inputs if is_transposed else outputs
    return int(2 * rows * math.prod(positions) * math.prod(weights) * sum(wanted[:2]))


def multiplied_parameters(module: Any) -> int:
    """The number of weights that have just got a gradient. Each takes part in a product, unless it is looked up."""
    tables = (torch.nn.Embedding, torch.nn.EmbeddingBag)
    layers = (layer for layer in module.modules() if not isinstance(layer, tables))
    weights = {
        id(weight): weight for layer in layers for weight in layer.parameters(recurse=False) if weight.grad is not None
    }
    return sum(weight.numel() for weight in weights.values() if weight.dim() > 1)


@contextlib.contextmanager
def _without_fused_kernels() -> Iterator[None]:
    """The counter does not know the CPU's kernels for LSTM, attention and transformer layers, only their parts."""
    backends: Any = torch.backends
    with contextlib.ExitStack() as stack:
        stack.callback(setattr, backends.mkldnn, "enabled", backends.mkldnn.enabled)
        backends.mkldnn.enabled = False
        if hasattr(backends, "mha"):
            stack.callback(backends.mha.set_fastpath_enabled, backends.mha.get_fastpath_enabled())
            backends.mha.set_fastpath_enabled(False)
        stack.callback(backends.cuda.enable_flash_sdp, backends.cuda.flash_sdp_enabled())
        backends.cuda.enable_flash_sdp(False)  # This setting also applies to the CPU.
        yield
