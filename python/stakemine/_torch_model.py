# SPDX-License-Identifier: Apache-2.0
"""A user's PyTorch module as the model of the task "learning". Importing this file does not import PyTorch."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Mapping, Sequence
from typing import Any

Measure = Callable[[Any, Any], Any]


class TorchModel:
    """A PyTorch module for "model" in the task "learning". A run trains a copy of it: `run.model`.

    module       its values are the initial parameters. A classifier returns logits or probabilities, alone or in a
                 dict or tuple. The default "precision" is float64 if the module has such parameters, else float32
    loss         loss(outputs, targets) is the mean over a batch; default: cross entropy
    metrics      such functions by name; the value of each for all test rows is the column `test_<name>` of `run.rounds`
    input_shape  the shape in which the module gets a row, such as (1, 28, 28)
    flops        the work of one row's gradient; default: PyTorch's count, or else 6 for each parameter
    predicts     "classes" or "numbers"; default: what the data and the loss suggest

    The default loss is cross entropy, which needs classes or their probabilities as targets. A regression reports
    `test_rmse` only if the module predicts the targets themselves, and not their logits or logarithms. The loss gets
    class indices. Some losses, such as `BCEWithLogitsLoss`, do not accept indices. These losses get floating-point
    targets with the same shape as the scores. A batch whose targets are all ignored has the loss 0. A loss function
    that you wrote receives the module's whole output. If both the loss and the config have class weights, the two
    weights of each class are multiplied.

    The run uses the module's trainable parameters, in the order of `module.parameters()`. Tied parameters count once.

    A batch of one row has no variance. BatchNorm then normalises with its running statistics, and does not change them.
    Some modules fail on a single row, or lose the batch dimension through `squeeze()`. Such a module gets a batch with
    two copies of the row.

    With two classes, a classifier may return only the score of the second class.

    Before the run, one training step on the copy is compared with a step of plain PyTorch on the original. If the
    results differ, the run refuses the module. A loss that has parameters of its own is refused too, unless it is an
    attribute of the module.

    At the end, the run evaluates `run.model` on the test rows with plain PyTorch, and warns if these scores differ from
    the reported ones. The scores differ if a module stores learned values somewhere other than in its parameters and
    buffers.
    """

    def __init__(
        self,
        module: Any,
        *,
        loss: Measure | None = None,
        metrics: Mapping[str, Measure] | None = None,
        input_shape: Sequence[int] | None = None,
        flops: float | None = None,
        predicts: str | None = None,
    ) -> None:
        self.module, self.loss, self.metrics = module, loss, {} if metrics is None else metrics
        self.input_shape, self.flops, self.predicts = input_shape, flops, predicts

    def __repr__(self) -> str:
        return f"TorchModel({type(self.module).__name__})"

    def trained(self, run: Any) -> Any:
        """A copy of the module with the values that `run` has learned, in evaluation mode. The run may be opened."""
        import torch

        from ._torch.copies import copy_of, trainable, untrained
        from ._torch.stored import difference

        module = copy_of(self.module)
        parameters, buffers = trainable(module), untrained(module)
        sizes = [parameter.numel() for parameter in parameters]
        if sum(sizes) != len(run.parameters):
            raise ValueError(f"the run has {len(run.parameters)} parameters, and the module trains {sum(sizes)}")
        stored = run.config["task"].get("model")
        if isinstance(stored, dict) and (found := difference(stored.get("checksum", ""), run.buffers, self.module)):
            warnings.warn(f"the model of the run {found}", RuntimeWarning, stacklevel=2)
        pairs = list(zip(parameters, torch.split(torch.tensor(run.parameters), sizes)))
        for name, values in run.buffers.items():
            pairs.append((buffers[name], torch.tensor(values)))
        with torch.no_grad():
            for tensor, values in pairs:
                tensor.copy_(values.reshape(tensor.shape))
        module.zero_grad()
        return module.eval()
