# SPDX-License-Identifier: Apache-2.0
"""A function, an object or a class as a member of a family, whose parameters are its options."""

from __future__ import annotations

import copy
import functools
import inspect
import json
import numbers
import re
import traceback
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from . import _core, _policy, _session, _varying
from ._errors import ConfigError
from ._state import source
from ._state.memory import Memory, given_attributes, given_items, logs_of

_KEYS_OF_SECTION = {"aggregation": _core.aggregation_keys, "behavior": ["type", "knowledge"]}
_SHARED_KEYS = ("byzantine_share", "byzantine_weight")  # The section and the rule both get what the user has written.
_NO_DEFAULT = inspect.Parameter.empty
_MAX_ITEMS = 100  # A longer list counts as data.


class Option(NamedTuple):
    name: str
    kind: str  # "bool", "int", "float", "str", "list", "shared" or "any"
    default: Any

    @property
    def is_required(self) -> bool:
        return self.default is _NO_DEFAULT

    @property
    def default_text(self) -> str:
        """As JSON; null for a value that JSON cannot hold exactly, such as infinity."""
        value = self.default
        if self.kind == "shared" or self.kind == "list" and not value:  # An empty list is mostly a log.
            return "null"
        if self.kind in ("int", "float") and value is not None and not self.is_required:
            is_exact = abs(value) < (2**52 if isinstance(value, numbers.Integral) else float("inf"))
            value = (int if self.kind == "int" else float)(value) if is_exact else None
        return json.dumps(None if self.is_required else value)

    def argument(self, value: Any) -> Any:
        """A whole value of a parameter such as `k=3` stays an int."""
        if self.kind not in ("float", "shared"):
            return tuple(value) if isinstance(self.default, tuple) and isinstance(value, list) else value
        return int(value) if isinstance(self.default, numbers.Integral) and value == int(value) else float(value)


class Rule:
    """`src/members.cpp` makes a row of a family's table from it."""

    row: object = None
    is_isolated = False  # whether other code sets back its memory and seeds its random numbers

    def __init__(self, family: str, name: str, code: Any) -> None:
        self.family, self.name, self.code = family, name, code
        documented = code.func if isinstance(code, functools.partial) else code
        self.summary = (str(documented.__doc__ or "").strip() or "Your rule in Python.").splitlines()[0]
        self._is_object = not hasattr(code, "__name__") and not isinstance(code, functools.partial)
        self._parameters = _parameters_of(type(code) if self._is_object else code)
        self._defaults = {parameter.name: parameter.default for parameter in self._parameters}
        if self._is_object:
            held = given_attributes(code)
            self._defaults = {key: held[name] for key in self._defaults for name in (f"_{key}", key) if name in held}
        self.options = list(self._find_options())

    def as_it_is_now(self) -> Rule:
        """The user may have changed the attributes or the lists that are the defaults of the options."""
        may_change = self._is_object or any(option.kind == "list" for option in self.options)
        return Rule(self.family, self.name, self.code) if may_change else self

    def begin(self, given: str, pointer: str, rules: Any) -> _session.Session | _session.MinerSessions:
        """Starts a run. `given` has the options of the config, as JSON."""
        values = json.loads(given)
        is_class, memory = isinstance(self.code, type), rules.memory
        changed = {}
        for option in self.options:
            usual = json.loads(option.default_text) if option.kind == "list" else option.default
            if values.get(option.name) is not None:
                if values[option.name] != usual:
                    changed[option.name] = option.argument(values[option.name])
            elif option.default is not None and (option.name in values or (self.family, option.name) in rules.nulls):
                problem = f"null stands for the default of `{option.name}`, {option.default!r}"
                memory.warn(pointer, f"{problem}; to pass None, make it the default, as functools.partial does")
        kind = _policy.Session if self.family == "policy" else _session.Session
        make = functools.partial(self._with_options, changed, pointer, memory)
        logs = logs_of(self.code) if is_class else frozenset()

        def session() -> _session.Session:
            return kind(make, pointer, memory, is_ours=is_class, may_draw=id(self) in memory.drawing, logs=logs)

        return _session.MinerSessions(session) if is_class and self.family == "behavior" else session()

    def mistake_in(self, work: Callable[[], None]) -> str | None:
        """Calls `work`, and returns its exception as one line."""
        try:
            work()
        except (Exception, SystemExit) as error:
            frames = reversed(list(traceback.walk_tb(error.__traceback__)))
            files = (
                (frame.f_code.co_filename, at)
                for frame, at in frames
                if frame.f_globals.get("__package__") != __package__
            )
            line = next((f" ({file}:{at})" for file, at in files if source.is_own_file(file)), "")
            return f'your {self.family} "{self.name}" failed: {type(error).__name__}: {error}{line}'
        return None

    def _find_options(self) -> Iterator[Option]:
        taken = _KEYS_OF_SECTION.get(self.family, ["type"])
        for parameter in self._parameters:
            if parameter.name not in self._defaults or parameter.name.startswith("_"):
                continue
            default = self._defaults[parameter.name]
            default = given_items(default) if type(default) is list else default
            if parameter.name in taken:
                if parameter.name in _SHARED_KEYS:
                    yield Option(parameter.name, "shared", default)
            elif kind := _kind_of(parameter.annotation, default):
                yield Option(parameter.name, kind, default)

    def _with_options(self, changed: Mapping[str, Any], pointer: str, memory: Memory) -> Any:
        changed = copy.deepcopy(changed)  # Each object gets lists of its own.
        if isinstance(self.code, type):
            made = self.code(**changed)
            memory.doubt_generators(pointer, made)
            return made
        if not changed:
            return self.code
        if not self._is_object:
            return functools.partial(self.code, **changed)
        if lacking := [parameter.name for parameter in self._parameters if parameter.name not in self._defaults]:
            problem = f"cannot be constructed with other options, because it has no attribute `{lacking[0]}`"
            raise ConfigError([f"{pointer}: the object {problem}; register its class with stakemine.add_member"])
        return _varying.with_options(self.code, self._defaults, changed, functools.partial(memory.warn, pointer))


def _parameters_of(code: Any) -> list[inspect.Parameter]:
    """Those that can be given by name, without the first one of a function."""
    try:
        found = list(inspect.signature(code, follow_wrapped=False).parameters.values())
        if any(parameter.kind is parameter.VAR_KEYWORD for parameter in found):
            # A decorator passes them on, or fills in some.
            inner = list(inspect.signature(code).parameters.values())
            found = inner[:1] + [option for option in inner[1:] if option.default is not _NO_DEFAULT or option in found]
    except (TypeError, ValueError):  # Some compiled functions have no signature.
        return []
    named = (inspect.Parameter.POSITIONAL_OR_KEYWORD, inspect.Parameter.KEYWORD_ONLY)
    return [option for option in found[0 if isinstance(code, type) else 1 :] if option.kind in named]


def _kind_of(annotation: Any, default: Any) -> str | None:
    """None for a value that is no option, such as an array."""
    text = annotation.__name__ if type(annotation) is type else str(annotation)
    stated = re.sub(r"(typing\.)?Optional\[|\]| \| None", "", text)
    if default is None or default is _NO_DEFAULT:
        return stated if stated in ("bool", "int", "float", "str") else "any"
    if type(default) in (bool, str):
        return type(default).__name__
    if isinstance(default, numbers.Real):
        return "int" if stated == "int" and isinstance(default, numbers.Integral) else "float"
    return "list" if _is_plain_list(default, depth=2) else None


def _is_plain_list(value: Any, depth: int) -> bool:
    """Whether it is a short list or tuple that JSON holds exactly."""

    def is_plain(item: Any) -> bool:
        if type(item) in (bool, int) or isinstance(item, float):
            return bool(abs(item) < 2**52)
        return item is None or type(item) is str and item.isprintable() or _is_plain_list(item, depth - 1)

    return depth > 0 and type(value) in (list, tuple) and len(value) <= _MAX_ITEMS and all(map(is_plain, value))
