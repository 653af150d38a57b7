# SPDX-License-Identifier: Apache-2.0
"""Fits a TorchModel and Arrays into the task "learning"."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Mapping
from typing import Any

from ._arrays import Arrays, CheckedArrays
from ._errors import ConfigError
from ._spellings import usual_key
from ._torch_model import TorchModel

MODEL, DATA = "/task/model", "/task/data"
PLACES = {MODEL: TorchModel, DATA: Arrays}
# These built-in members take the places while the config is read.
_MODELS = {"classes": "multilayer_perceptron", "numbers": "linear_regression"}
_SOURCES = {"classes": "make_blobs", "numbers": "make_regression"}


def section_of(config: Any, changes: Mapping[str, Any], name: str) -> dict[str, Any]:
    """The keys of a section after the changes. `config` is a dict or a file, whose mistakes are reported later."""
    if not isinstance(config, Mapping):
        try:
            config = json.loads(pathlib.Path(config).read_bytes())
        except (OSError, ValueError):
            config = {}
    keys = _section(_section(config).get(name))
    for pointer, value in changes.items():
        section, key, inner, *_ = [*pointer.split("/")[1:], None, None, None]
        if section != name:
            continue
        if key is None:
            keys = _section(value)
        else:
            key = usual_key(key)
            keys |= _section({key: value if inner is None else {**_section(keys.get(key)), inner: value}})
    return {key: value for key, value in keys.items() if value is not None}


def prepare(objects: dict[str, Any], task: Mapping[str, Any]) -> dict[str, Any]:
    """Replaces the objects by what the compiled half needs of them. Returns the changes of the config that follow."""
    model, arrays = objects.get(MODEL), objects.get(DATA)
    source = _section(task.get("data"))
    changes: dict[str, Any] = {}
    precision = str(task.get("precision"))
    if model is None:
        predicts: str | None = "numbers" if _section(task.get("model")).get("type") == _MODELS["numbers"] else "classes"
    else:
        from . import _generators
        from ._torch import options, working_module

        options.check_options(model)
        predicts = options.suggested_target(model, arrays)
        if "precision" not in task:
            precision = changes["/task/precision"] = options.precision_of(model)
    precision = "float32" if precision == "float32" else "float64"
    checked = None
    if arrays is not None:
        checked = objects[DATA] = CheckedArrays(arrays, predicts, precision)
        predicts = "classes" if checked.classes else "numbers"
        changes[DATA] = _SOURCES[predicts]
        changes.update(_placement(checked, task))
        if model is None and checked.y.size != checked.rows:
            raise ConfigError([f"{DATA}: y has several numbers in a row; expected one, or a TorchModel"])
    if model is not None:
        if source.get("storage") == "sparse":
            raise ConfigError([f'{DATA}/storage: a TorchModel reads dense rows only; expected "dense"'])
        predicts = predicts or ("numbers" if source.get("type") == _SOURCES["numbers"] else "classes")
        given = None
        if checked is not None:
            has_indices = not checked.classes and checked.y.dtype.kind in "iu"  # such as a class for each token
            given = working_module.Given(checked.x[:0].copy(), checked.y if has_indices else checked.y[:0].copy())
        with _generators.lock:  # Another run of a sweep may be trying the original.
            objects[MODEL] = working_module.WorkingModule(model, given, predicts, precision)
        changes[MODEL] = _MODELS[predicts]
    return changes


def _section(value: Any) -> dict[str, Any]:
    """A name alone is short for a section with this type. Keys and types get their usual spelling."""
    given = {"type": value} if isinstance(value, str) else value if isinstance(value, Mapping) else {}
    keys = {usual_key(str(key)): item for key, item in given.items()}
    if isinstance(keys.get("type"), str):
        keys["type"] = usual_key(keys["type"])
    return keys


def _placement(arrays: CheckedArrays, task: Mapping[str, Any]) -> dict[str, Any]:
    if not arrays.holders:
        return {}
    if "placement" in task:
        raise ConfigError(
            ["/task/placement: `miner` of the arrays already says who holds each row; remove one of them"]
        )
    return {"/task/placement": {"type": "column", "column": "miner"}}
