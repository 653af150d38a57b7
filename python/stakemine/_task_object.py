# SPDX-License-Identifier: Apache-2.0
"""Fits a task object into a config: its attributes, and the options that may stand beside it."""

from __future__ import annotations

import contextlib
import math
from collections.abc import Callable, Mapping
from typing import Any

from . import _core
from ._errors import ConfigError
from ._flower_task import FlowerTask
from ._miners import OWN_MEASURES, TaskCode

PLACE = "/task"
_AVERAGING = "federated_averaging"
# This task takes the object's place while the config is read. Like the object's, its miners hold the data and send the
# change of their parameters.
_STAND_IN = {"type": "learning", "data": "make_blobs", "placement": "iid"}
# The options that need no rows, by the section that has them.
_KEYS = {
    PLACE: ("training", "evaluation", "precision"),
    f"{PLACE}/training": (
        "clients_per_round",
        "client_sampling",
        "server_optimizer",
        "server_learning_rate",
        "beta1",
        "beta2",
        "tau",
    ),
    f"{PLACE}/evaluation": ("every",),
}


def is_task_object(value: object) -> bool:
    return hasattr(value, "train") or isinstance(value, FlowerTask)


def find(section: Any) -> Any:
    """The object in the value of /task, which is the object itself or has it as its "type". None if there is none."""
    task = section.get("type") if isinstance(section, Mapping) else section
    return task if is_task_object(task) else None


def stand_in(section: Any) -> dict[str, Any]:
    """The built-in task with the options that stand beside the object."""
    given = {key: value for key, value in section.items() if key != "type"} if isinstance(section, Mapping) else {}
    options = {key: option(f"{PLACE}/{key}", value) for key, value in {"training": None, **given}.items()}
    return {**_STAND_IN, **{key: value for key, value in options.items() if value is not None}}


def option(pointer: str, value: Any) -> Any:
    """Checks an option below /task, and returns it as the built-in task reads it."""
    tokens = pointer.split("/")
    for depth in range(2, len(tokens)):
        section, key = "/".join(tokens[:depth]), tokens[depth]
        is_method = pointer == f"{PLACE}/training/type" and value == _AVERAGING
        if section in _KEYS and key not in _KEYS[section] and not is_method:
            raise _refusal(pointer, section)
    if pointer in _KEYS and isinstance(value, Mapping):
        value = {key: option(f"{pointer}/{key}", item) for key, item in value.items()}
    if pointer != f"{PLACE}/training":
        return value
    if value is None or isinstance(value, Mapping):
        return {"type": _AVERAGING, **(value or {})}
    if value != _AVERAGING:
        raise _refusal(pointer, pointer)
    return {"type": _AVERAGING}


def _refusal(pointer: str, section: str) -> ConfigError:
    legal = ", ".join(f'"{key}"' for key in _KEYS[section])
    return ConfigError(
        [
            f"{pointer}: has no effect on a task object, which has its own rows and trains and evaluates in its own "
            f'way; legal in {section}: {legal}. Remove it, or give the task "learning" a stakemine.TorchModel and '
            "stakemine.Arrays instead"
        ]
    )


def add_strategy(functions: dict[str, Any], aggregation: Mapping[str, Any]) -> None:
    """Makes the strategy of a FlowerTask the rule. `aggregation` is that section of the config."""
    rule = functions[PLACE]["code"].rule()
    if rule is None:
        return
    if aggregation.get("type", "mean") != "mean":
        raise ConfigError(["/aggregation: names a rule, but the FlowerTask has a strategy; remove one of the two"])
    from ._rule import Rule

    functions["/aggregation"] = Rule("aggregation", f"{rule.__name__} (Python)", rule)
    functions["/aggregation"].is_isolated = True


def add_sampling(request: Any, section: Mapping[str, Any]) -> None:
    """Draws as many miners in a round as a strategy would, unless `section`, the config's task, has a number."""
    code, training = request.functions[PLACE]["code"], section.get("training")
    if not code.samples_clients() or isinstance(training, Mapping) and training.get("clients_per_round") is not None:
        return
    # The run reports a mistake of the config. If a feature needs all miners, it warns that the strategy wanted fewer.
    with contextlib.suppress(ConfigError):
        count = code.clients_among(_core.count_miners(request.text, request.file, request.changes, request.rules))
        changes = [*request.changes, f"{PLACE}/training/clients_per_round={count}"]
        _core.check(request.text, request.file, changes, request.functions)
        request.changes, code.clients_per_round = changes, count


def is_further_column(name: object) -> bool:
    """Whether `evaluate` may add a column of this name to the simulator's."""
    return isinstance(name, str) and name.startswith(("test_", "train_")) and name not in OWN_MEASURES


def parts(task: Any) -> dict[str, Any]:
    """What the compiled half needs of the object."""
    errors = []
    name = f"{getattr(task, '__name__', type(task).__name__)} (Python)"
    is_flower = isinstance(task, FlowerTask)
    if is_flower:
        from ._flower.code import FlowerCode

        task = FlowerCode(task)

    def part(key: str, convert: Callable[[Any], Any], expected: str, default: object = None) -> Any:
        value = getattr(task, key, default)
        try:
            return convert(value)
        except (TypeError, ValueError):
            problem = "missing" if value is None else "not legal"
            errors.append(f"{PLACE}: the attribute `{key}` is {problem}; expected {expected}")
            return None

    found = {
        "name": name,
        "code": task
        if is_flower
        else TaskCode(task.train, part("evaluate", _function, "a function of the parameters")),
        "parameters": part("parameters", _numbers, "a list of finite numbers"),
        "samples": part("samples", lambda each: [*map(_count, each)], "a whole number for each miner", ()),
        "flops": part("flops", _amount, "the work for a sample, in floating-point operations"),
        "bytes": part("bytes", lambda size: size if size is None else _count(size), "the size of an update in bytes"),
        "training_keys": _KEYS[f"{PLACE}/training"],
    }
    if errors:
        raise ConfigError(errors)
    return found


def _numbers(value: Any) -> Any:
    import numpy

    array = numpy.array(value, dtype=float)
    if array.ndim != 1 or array.size == 0 or not numpy.isfinite(array).all():
        raise ValueError
    return array


def _amount(value: Any) -> float:
    if not 0 <= value < math.inf:
        raise ValueError
    return float(value)


def _count(value: Any) -> int:
    if not 0 <= value < 2**53 or value != int(value):
        raise ValueError
    return int(value)


def _function(value: Any) -> Any:
    if not callable(value):
        raise TypeError
    return value
