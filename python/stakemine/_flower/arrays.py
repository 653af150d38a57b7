# SPDX-License-Identifier: Apache-2.0
"""Converts between the arrays of a Flower model and the simulator's one vector of parameters."""

from __future__ import annotations

import importlib
import itertools
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NoReturn

import numpy

from .._errors import ConfigError

if TYPE_CHECKING:
    from numpy.typing import NDArray

    Array = NDArray[Any]


def refuse(problem: str) -> NoReturn:
    raise ConfigError([f"/task: {problem}"])


def flower(module: str = "app") -> Any:
    try:
        return importlib.import_module(f"flwr.{module}")
    except ImportError as error:
        refuse(f"this FlowerTask needs Flower ({error}); install it: pip install flwr")


def record_of(names: Sequence[str], arrays: Sequence[Array]) -> Any:
    app = flower()
    return app.ArrayRecord({name: app.Array(array) for name, array in zip(names, arrays)})


def _as_array(value: Any) -> Array:
    if hasattr(value, "detach"):  # a tensor
        value = value.detach().cpu()
        value = value.float() if str(value.dtype) == "torch.bfloat16" else value
    return numpy.asarray(value.numpy() if hasattr(value, "numpy") else value)


class Layout:
    """The names, shapes and types of the arrays, and the form in which the user gave them."""

    def __init__(self, given: Any) -> None:
        if not isinstance(given, (Mapping, list, tuple)) or not given:
            refuse("arrays is not legal; expected an ArrayRecord, a state dict or a list with at least one array")
        named = dict(given) if isinstance(given, Mapping) else {str(index): array for index, array in enumerate(given)}
        arrays = [_as_array(value) for value in named.values()]
        for name, array in zip(named, arrays):
            if array.dtype.kind not in "fiub" or not numpy.isfinite(array).all():
                refuse(f'the array "{name}" is not legal; expected finite real numbers or integers')
        self.names, self.shapes = list(named), [array.shape for array in arrays]
        self.dtypes = [array.dtype for array in arrays]
        self.bytes = sum(array.nbytes for array in arrays)
        self.first = self.flat(arrays)
        ends = list(itertools.accumulate(array.size for array in arrays))
        self._parts = [slice(end - array.size, end) for end, array in zip(ends, arrays)]
        integers = [index for index, dtype in enumerate(self.dtypes) if dtype.kind != "f"]
        # A counter is a single integer beside real numbers, such as BatchNorm's number of batches.
        counters = [index for index in integers if not self.shapes[index] and len(integers) < len(arrays)]
        self.counters = {self.names[index]: self._parts[index].start for index in counters}
        self._whole = [index for index in integers if index not in counters]
        self._is_record = hasattr(given, "to_numpy_ndarrays")
        self._mapping = type(given) if isinstance(given, dict) else dict if isinstance(given, Mapping) else None
        self._tensor_types = [value.dtype if hasattr(value, "detach") else None for value in named.values()]

    def arrays(self, parameters: Array, dtypes: Sequence[Any] | None = None) -> list[Array]:
        """New arrays. Integers are rounded, since a mean of them is a fraction."""
        return [
            (parameters[part] if dtype.kind == "f" else numpy.rint(parameters[part])).astype(dtype).reshape(shape)
            for part, shape, dtype in zip(self._parts, self.shapes, dtypes or self.dtypes)
        ]

    def flat(self, arrays: Sequence[Any]) -> Array:
        shapes = [getattr(array, "shape", None) for array in arrays]
        if shapes != self.shapes and (shapes := list(map(numpy.shape, arrays))) != self.shapes:
            raise ValueError(f"the reply has arrays of the shapes {shapes}; expected {self.shapes}, as in `arrays`")
        flat: Array = numpy.concatenate(arrays, axis=None, dtype=numpy.float64)
        return flat

    def check_whole(self, parameters: Array) -> None:
        """Refuses a client's fractions in an array of integers, since rounding would undo its training."""
        for index in self._whole:
            if (parameters[self._parts[index]] % 1 > 0).any():
                raise ValueError(
                    f'the reply has fractions in the array "{self.names[index]}", which is {self.dtypes[index]} in '
                    "`arrays`; give its first values as real numbers"
                )

    def arrays_in(self, record: Any) -> list[Array]:
        """The arrays of an ArrayRecord: by name if it has these names, else in its order."""
        names = self.names if set(record) == set(self.names) else list(record)
        return [record[name].numpy() for name in names]

    def as_given(self, parameters: Array) -> Any:
        arrays: list[Any] = self.arrays(parameters)
        if self._is_record:
            return record_of(self.names, arrays)
        if any(self._tensor_types):
            import torch

            arrays = [
                torch.from_numpy(array).to(kind) if kind else array for array, kind in zip(arrays, self._tensor_types)
            ]
        return arrays if self._mapping is None else self._mapping(zip(self.names, arrays))
