# SPDX-License-Identifier: Apache-2.0
"""Turns the lines of a scaling study's answer into configs that `run` takes."""

from __future__ import annotations

import dataclasses
import pathlib
from collections.abc import Mapping
from typing import Any

from ._members import family_at

# The file of each line, by its key in `Scale.designs`.
FILES = {
    "decision": "decision.json",
    "trade_off": "decision-trade-off.json",
    "hardware": "decision-hardware.json",
    "best_so_far": "best-so-far.json",
}


@dataclasses.dataclass
class OwnObjects:
    """Holds the Python objects of a config, which its stored text has only by their names."""

    of_task: Mapping[str, Any] = dataclasses.field(default_factory=dict)  # by JSON pointer; None removes a key
    rules: Mapping[tuple[str, str], Any] = dataclasses.field(default_factory=dict)  # by family and name


def runnable(config: dict[str, Any], folder: pathlib.Path | None, objects: OwnObjects) -> dict[str, Any]:
    """Gives a stored config its Python objects, and paths that do not depend on the working directory."""

    def restored(value: Any, pointer: str) -> Any:
        if isinstance(value, dict):
            return {key: restored(item, f"{pointer}/{key}") for key, item in value.items()}
        if isinstance(value, list):
            return [restored(item, f"{pointer}/{index}") for index, item in enumerate(value)]
        if not isinstance(value, str):
            return value
        if folder is not None and value.startswith(("./", "../")) and (folder / value).exists():
            return str((folder / value).resolve())
        return objects.rules.get((family_at(pointer) or "", value), value) if value.endswith("(Python)") else value

    made: dict[str, Any] = restored(config, "")
    for pointer, given in objects.of_task.items():
        _put(made, pointer, given)
    return made


def _put(config: dict[str, Any], pointer: str, value: Any) -> None:
    *sections, key = pointer.split("/")[1:]
    for section in sections:
        if isinstance(config.get(section), str):  # A name alone is short for a section with this type.
            config[section] = {"type": config[section]}
        config = config.setdefault(section, {})
    if value is None:
        config.pop(key, None)
    else:
        config[key] = value
