# SPDX-License-Identifier: Apache-2.0
"""A user's arrays as the data of the task "learning"."""

from __future__ import annotations

import math
import zlib
from typing import TYPE_CHECKING, Any, NoReturn

from ._errors import ConfigError

if TYPE_CHECKING:
    from numpy.typing import NDArray

_MOST_CLASSES = 2**20
_EXACT_INTEGERS = {"float32": 2**24, "float64": 2**53}


class Arrays:
    """Rows for "data" in the task "learning". The first axis of each array or tensor is the row.

    x      the inputs. A TorchModel gets them in their shape, and integers stay integers
    y      integers [n] are the indices of classes; other targets go to the loss of a TorchModel as they are
    test   the pair (x, y) of the test rows; default: there are none
    miner  [n] names the holder of each row: the k-th miner gets the rows with the k-th smallest name
    """

    def __init__(self, x: Any, y: Any, *, test: tuple[Any, Any] | None = None, miner: Any = None) -> None:
        self.x, self.y, self.test, self.miner = x, y, test, miner

    def __repr__(self) -> str:
        return "Arrays"


class CheckedArrays:
    """Arrays as the compiled half reads them. `predicts` is "classes", "numbers", or None if `y` decides."""

    def __init__(self, arrays: Arrays, predicts: str | None, precision: str) -> None:
        import numpy

        pairs = _pairs(arrays, precision)
        self.x, self.y = pairs[0]
        self.rows, self.test_rows = len(self.x), sum(len(x) for x, _ in pairs[1:])
        self.features = math.prod(self.x.shape[1:])
        has_classes = predicts == "classes" if predicts else _are_indices(self.y)
        self.classes = _class_count([y for _, y in pairs]) if has_classes else 0
        self.holders = [] if arrays.miner is None else _holders(arrays.miner, self.rows)
        self.parts = [
            (
                numpy.ascontiguousarray(x, dtype=x.dtype if x.dtype == numpy.float32 else float),
                numpy.ascontiguousarray(y, dtype=float),
            )
            for x, y in pairs
        ]
        layout = repr([(array.shape, array.dtype.kind) for pair in pairs for array in pair] + [self.holders])
        self.checksum = checksum(layout, *(array for part in self.parts for array in part))


def checksum(text: str, *arrays: NDArray[Any]) -> str:
    """A short hash of a text and of contiguous arrays."""
    value = zlib.crc32(text.encode())
    for array in arrays:
        value = zlib.crc32(array.data, value)
    return f"{value:08x}"


def _refuse(problem: str) -> NoReturn:
    raise ConfigError([f"/task/data: {problem}"])


def _to_numpy(values: Any) -> NDArray[Any]:
    import numpy

    if hasattr(values, "detach"):  # a tensor
        values = values.detach().cpu()
        values = values.float() if str(values.dtype) == "torch.bfloat16" else values
        values = values.numpy()
    return numpy.asarray(values)


def _numbers(name: str, values: Any, precision: str) -> NDArray[Any]:
    import numpy

    try:
        array = _to_numpy(values)
    except (TypeError, ValueError) as error:
        _refuse(f"{name} is no array ({error}); expected a dense array whose rows have the same shape")
    if array.dtype.kind not in "fiub" or array.ndim == 0 or array.size == 0:
        _refuse(f"{name} has the type {array.dtype} and the shape {array.shape}; expected at least one row of numbers")
    low, high = float(array.min()), float(array.max())
    if not -float(numpy.finfo(precision).max) <= low <= high <= float(numpy.finfo(precision).max):
        _refuse(f"{name} has numbers that are not finite in {precision}; fill them in, or leave their rows out")
    if array.dtype.kind != "f" and max(-low, high) > _EXACT_INTEGERS[precision]:
        _refuse(f"{name} has integers that {precision} would round; expected at most {_EXACT_INTEGERS[precision]}")
    return array


def _pairs(arrays: Arrays, precision: str) -> list[tuple[NDArray[Any], NDArray[Any]]]:
    """The pair (x, y) of the training rows, and that of the test rows if there are any."""
    given = {"": (arrays.x, arrays.y)}
    if arrays.test is not None:
        if not isinstance(arrays.test, (tuple, list)) or len(arrays.test) != len(given[""]):
            _refuse("test is not legal; expected the pair (x, y)")
        given["the test rows' "] = arrays.test
    pairs = []
    for whose, (inputs, targets) in given.items():
        x, y = _numbers(f"{whose}x", inputs, precision), _numbers(f"{whose}y", targets, "float64")
        if len(x) != len(y):
            _refuse(f"{whose}x has {len(x)} rows and y has {len(y)}; expected equal lengths")
        pairs.append((x, y))
    for name, train, test in zip("xy", pairs[0], pairs[-1]):
        if train.shape[1:] != test.shape[1:] or (train.dtype.kind != "f" and test.dtype.kind == "f"):
            _refuse(
                f"a test row of {name} is {test.dtype} of the shape {test.shape[1:]}; "
                f"expected {train.dtype} of the shape {train.shape[1:]}, like a training row"
            )
    return pairs


def _are_indices(y: NDArray[Any]) -> bool:
    return y.ndim == 1 and y.dtype.kind != "f"


def _class_count(labels: list[NDArray[Any]]) -> int:
    if not _are_indices(labels[0]):
        _refuse(
            f"y is {labels[0].dtype} of the shape {labels[0].shape}, but the model predicts classes; "
            "expected one integer for each row, or a model that predicts numbers"
        )
    low, high = min(int(y.min()) for y in labels), max(int(y.max()) for y in labels)
    if low < 0 or high >= _MOST_CLASSES:
        _refuse(f"y has the class {low if low < 0 else high}; expected indices from 0 to {_MOST_CLASSES - 1}")
    return max(2, high + 1)


def _holders(miner: Any, rows: int) -> list[str]:
    names = _to_numpy(miner)
    if names.shape != (rows,):
        _refuse(f"miner has the shape {names.shape}; expected ({rows},), a name for each training row")
    return [str(name) for name in names.tolist()]
