# SPDX-License-Identifier: Apache-2.0
"""A user's arrays as the data of the task "learning"."""

from __future__ import annotations

import math
import zlib
from typing import TYPE_CHECKING, Any, NoReturn

from ._errors import ConfigError

if TYPE_CHECKING:
    from numpy.typing import NDArray

_MAX_CLASSES = 2**20
_EXACT_INTEGERS = {"float32": 2**24, "float64": 2**53}


class Arrays:
    """Rows for "data" in the task "learning". The first axis of each array or tensor is the row.

    x      the inputs. A TorchModel gets them in their shape, and integers stay integers. The columns of DataFrames are
           matched by name
    y      integers [n] are the indices of classes; other targets go to the loss of a TorchModel as they are
    test   the pair (x, y) of the test rows; default: there are none
    miner  [n] names the holder of each row: the miner with that name, or else miners in the order of the names

    Under binary cross entropy, targets that are all 0 or 1 are read as class indices whatever their type.
    """

    def __init__(self, x: Any, y: Any, *, test: tuple[Any, Any] | None = None, miner: Any = None) -> None:
        self.x, self.y, self.test, self.miner = x, y, test, miner

    def __repr__(self) -> str:
        return "Arrays"

    def _has_binary_targets(self) -> bool:
        """Whether each row has one target, which is 0 or 1, but not in the form of an index."""
        import numpy

        ys = [y for _, y in _given_pairs(self).values()]
        targets = [_numbers("y", y, "float64") for y in ys]
        return not _are_indices(targets[0]) and all(y.size == len(y) and numpy.isin(y, (0, 1)).all() for y in targets)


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

    if hasattr(values, "isna") and hasattr(values, "dtypes"):  # a DataFrame or a Series
        return _from_pandas(values)
    if hasattr(values, "detach"):  # a tensor
        values = values.detach().cpu()
        values = values.float() if str(values.dtype) == "torch.bfloat16" else values
        values = values.numpy()
    return numpy.asarray(values)


def _from_pandas(values: Any) -> NDArray[Any]:
    """NumPy alone would make objects of nullable columns, and of numbers beside truth values."""
    import numpy

    array = numpy.asarray(values)
    if array.dtype.kind != "O":
        return array
    columns = [values] if values.ndim == 1 else [column for _, column in values.items()]
    types = [getattr(column.dtype, "categories", column).dtype for column in columns]
    if not all(dtype.kind in "fiub" for dtype in types):
        return array
    if values.isna().to_numpy().any():
        return numpy.asarray(values.to_numpy(dtype=float, na_value=numpy.nan))
    return array.astype(
        numpy.result_type(*(getattr(dtype, "numpy_dtype", getattr(dtype, "subtype", dtype)) for dtype in types))
    )


def _numbers(name: str, values: Any, precision: str) -> NDArray[Any]:
    import numpy

    try:
        array = _to_numpy(values)
    except (TypeError, ValueError) as error:
        _refuse(f"{name} is no array ({error}); expected a dense array whose rows have the same shape")
    if array.dtype.kind == "O" and hasattr(values, "columns"):
        texts = [column for column, kind in values.dtypes.items() if kind.kind not in "fiub"]
        _refuse(f'the column "{texts[0]}" of {name} has no numbers; remove it, or encode it with pandas.get_dummies')
    if array.dtype.kind not in "fiub" or array.ndim == 0 or array.size == 0:
        _refuse(f"{name} has the type {array.dtype} and the shape {array.shape}; expected at least one row of numbers")
    low, high = float(array.min()), float(array.max())
    if not -float(numpy.finfo(precision).max) <= low <= high <= float(numpy.finfo(precision).max):
        _refuse(f"{name} has numbers that are not finite in {precision}; fill them in, or leave their rows out")
    if array.dtype.kind != "f" and max(-low, high) > _EXACT_INTEGERS[precision]:
        _refuse(f"{name} has integers that {precision} would round; expected at most {_EXACT_INTEGERS[precision]}")
    return array


def _in_order_of(name: str, train: Any, test: Any) -> Any:
    """The test rows with their columns in the order of the training rows, if both have names."""
    if not hasattr(train, "columns") or not hasattr(test, "columns") or list(train.columns) == list(test.columns):
        return test
    for whose, frame, other in (("training", train, test), ("test", test, train)):
        for column in frame.columns:
            if column not in other.columns:
                _refuse(
                    f'only the {whose} rows of {name} have the column "{column}"; expected the same columns in both'
                )
    if len({*train.columns}) < len(train.columns):
        _refuse(f"{name} has several columns of one name, and the test rows have another order; rename them")
    return test[list(train.columns)]


def _given_pairs(arrays: Arrays) -> dict[str, tuple[Any, Any]]:
    given = {"": (arrays.x, arrays.y)}
    if arrays.test is not None:
        if not isinstance(arrays.test, (tuple, list)) or len(arrays.test) != len(given[""]):
            _refuse("test is not legal; expected the pair (x, y)")
        given["the test rows' "] = (
            _in_order_of("x", arrays.x, arrays.test[0]),
            _in_order_of("y", arrays.y, arrays.test[1]),
        )
    return given


def _pairs(arrays: Arrays, precision: str) -> list[tuple[NDArray[Any], NDArray[Any]]]:
    """The pair (x, y) of the training rows, and that of the test rows if there are any."""
    pairs = []
    for whose, (inputs, targets) in _given_pairs(arrays).items():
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
    if not all(y.size == len(y) and (y.dtype.kind != "f" or (y == y.round()).all()) for y in labels):
        _refuse(
            f"y is {labels[0].dtype} of the shape {labels[0].shape}, but the model predicts classes; "
            "expected one whole number for each row, or a model that predicts numbers"
        )
    low, high = min(int(y.min()) for y in labels), max(int(y.max()) for y in labels)
    if low < 0 or high >= _MAX_CLASSES:
        _refuse(f"y has the class {low if low < 0 else high}; expected indices from 0 to {_MAX_CLASSES - 1}")
    return max(2, high + 1)


def _holders(miner: Any, rows: int) -> list[str]:
    names = _to_numpy(miner)
    if names.shape != (rows,):
        _refuse(f"miner has the shape {names.shape}; expected ({rows},), a name for each training row")
    listed = names.tolist()
    for row, name in enumerate(listed):
        if name is None or not isinstance(name, str) and str(name) in ("nan", "<NA>", "NaT"):
            _refuse(f"miner has no name for row {row}; name the holder of each row, or leave such rows out")
    return [str(name) for name in listed]
