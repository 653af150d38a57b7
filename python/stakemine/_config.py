# SPDX-License-Identifier: Apache-2.0
"""Turns configs with Python objects into JSON and functions."""
import collections.abc
import json
import math
import os
import re

from . import _core, _designs, _graphs, _learning, _members, _shard_work, _spellings, _task_object
from ._errors import ConfigError
from ._paths import full_path

# Where functions replace steps of the training, and the built-in strategy that takes their place while the config is read.
_PLACES = {
    r"/task/training(/type)?": "federated_averaging",
    r"/task/training/server_optimizer": "average",
}


class Functions(dict):
    """The Python objects of a config's task, by JSON pointer."""

    rules = None  # The config has these by their names.


def _refuse_line_of_scale(config):
    """`Scale.decision` and `Scale.hardware` describe a design, and name the file of its config."""
    if not isinstance(config, collections.abc.Mapping) or not {"config", "nodes", "set"} <= config.keys():
        return
    key = next((key for key, file in _designs.FILES.items() if file == config["config"]), "decision")
    raise ConfigError([f'config: has the figures of a design of `scale`, not its config; pass study.designs["{key}"]'])


class Request:
    """A config as the compiled half of this module reads it."""

    def __init__(self, config, changes, rules=None):
        """`config` is a dict, a file or the name of a shipped config; `changes` are values by JSON pointer."""
        _refuse_line_of_scale(config)
        self.functions = Functions()
        self.rules = self.functions.rules = rules or _members.Rules()
        parts = {"": config, **changes}
        config = self.rules.with_names(config)
        changes = {pointer: self.rules.with_names(value, pointer) for pointer, value in changes.items()}
        self.text, self.file = "", ""
        if isinstance(config, collections.abc.Mapping):
            self.text = to_json(config, "", self.functions)
        else:
            self.file = find(config)
        self.changes = []
        for pointer, value in changes.items():
            if pointer.startswith("/task/") and "/task" in self.functions:
                if pointer == "/task/type" and _task_object.is_task_object(value):
                    self.functions["/task"] = _task_object.parts(value)
                    continue
                value = _task_object.option(pointer, value)
            filed = "/".join(map(_spellings.usual_key, pointer.split("/")))
            for place in list(self.functions):
                if place in _learning.PLACES and pointer.startswith(f"{place}/"):
                    raise ConfigError([f"{pointer}: {self.functions[place]!r} has no such option; remove it, or replace {place}"])
                if f"{place}/".startswith(f"{filed}/") or filed == f"{place}/type":
                    del self.functions[place]
            self.changes.append(f"{pointer}={to_json(value, pointer, self.functions)}")
        self.given_functions = dict(self.functions)  # _learning.prepare() replaces some.
        self.objects = self.rules.objects_of(parts, self.text, *self.changes, file=self.file) | (parts if self.functions else {})
        if "/task" in self.functions:
            seed = self.functions["/task"]["code"].default_seed
            if seed is not None and self.text and "seed" not in config and "/seed" not in changes:
                self.changes.append(f"/seed={seed}")
            _task_object.add_strategy(self.functions, _learning.section_of(self.file or config, changes, "aggregation"))
            sections = (_learning.section_of(self.file or config, changes, name) for name in ("exchange", "privacy"))
            self.functions["/task"]["code"].fit_to(*sections)
            _task_object.add_sampling(self, _learning.section_of(self.file or config, changes, "task"))
        if self.functions.keys() & _learning.PLACES.keys():
            following = _learning.prepare(self.functions, _learning.section_of(self.file or config, changes, "task"))
            self.changes += [f"{pointer}={to_json(value)}" for pointer, value in following.items()]


def find(config):
    """The file that `config` names, which may be a shipped one."""
    if not isinstance(config, (str, os.PathLike)):
        raise TypeError(f"expected a dict, a path or the name of a shipped config, got {type(config).__name__}")
    return _core.find_config(os.fspath(config), __file__)


def to_json(value, pointer="", functions=None):
    """The JSON text of `value`. Functions are put into `functions`, by JSON pointer."""
    return json.dumps(_plain(value, pointer, functions))


class Describer:
    """Writes values as JSON text, in which Python objects appear by their names, as in stored configs."""

    has_objects = False

    def __call__(self, value: object) -> str:
        return json.dumps(value, default=self._replace)

    def _replace(self, value: object) -> object:
        if isinstance(value, collections.abc.Mapping):
            return dict(value)
        if isinstance(value, range):
            return list(value)
        if isinstance(value, os.PathLike):
            return full_path(value)
        if hasattr(value, "tolist"):
            return value.tolist()
        self.has_objects = True
        return f"{getattr(value, '__name__', type(value).__name__)} (Python)"


def _plain(value, pointer, functions):
    kind = type(value)
    if kind is str or kind is int or kind is bool or value is None or kind is float and math.isfinite(value):
        return value
    if functions is not None and pointer == "/task" and (task := _task_object.find(value)) is not None:
        functions[pointer] = _task_object.parts(task)
        value = _task_object.stand_in(value)
    if functions is not None and pointer in ("/task", "/task/type") and _shard_work.is_work(value):
        functions[_shard_work.PLACE] = _shard_work.WorkCode(value)
        return "own"
    if _graphs.is_graph(value):
        return _graphs.section_of(value, pointer)
    if isinstance(value, collections.abc.Mapping):
        return {str(key): _plain(item, f"{pointer}/{_token(key)}", functions) for key, item in value.items()}
    if isinstance(value, (list, tuple, range)):
        return [_plain(item, f"{pointer}/{index}", functions) for index, item in enumerate(value)]
    if isinstance(value, os.PathLike):
        return full_path(value)
    if hasattr(value, "tolist"):  # NumPy and pandas
        return _plain(value.tolist(), pointer, functions)
    if functions is not None and isinstance(value, _learning.PLACES.get(pointer, ())):
        functions[pointer] = value
        return "object"  # _learning.prepare() replaces it.
    if functions is not None and pointer == _learning.MODEL and callable(value):
        raise ConfigError([f"{pointer}: a function or a module is not legal here; expected stakemine.TorchModel(module)"])
    if functions is not None and callable(value):
        usual = "/".join(map(_spellings.usual_key, pointer.split("/")))
        for place, stand_in in _PLACES.items():
            if re.fullmatch(place, usual):
                functions[usual.removesuffix("/type")] = value
                return stand_in
        raise ConfigError(
            [f"{pointer}: a function is not legal here; expected one at /allocation/policy, /aggregation, /incentives/reward, /miners/N/behavior, "
             "/task/training or /task/training/server_optimizer, or an object with a function `train` at /task"]
        )
    shown = value if isinstance(value, float) else f"a value of the type {kind.__name__}"
    raise ConfigError([f"{pointer}: {shown} is not legal; expected a text, a finite number, a list or a dict"])


def _token(key):
    return str(key).replace("~", "~0").replace("/", "~1")
