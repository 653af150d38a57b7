# SPDX-License-Identifier: Apache-2.0
"""Gives rules in Python the names by which configs choose them. `src/members.hpp` is the other half."""

from __future__ import annotations

import collections
import contextlib
import functools
import os
import pathlib
import re
import signal
import sys
import threading
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, NoReturn, TypeVar

from . import _core, _resuming
from ._added import added_rules
from ._errors import ConfigError, RunError
from ._spellings import usual_key

if TYPE_CHECKING:
    from ._state.memory import Memory

Code = TypeVar("Code")

# How the pointers of each family end. They may begin in a sweep file or in a deviation.
_PLACES = {
    "policy": r"/allocation/policy",
    "reward": r"/incentives/reward",
    "aggregation": r"/aggregation",
    "behavior": r"(/(miners|deviations)/.*/behavior|/as_leader/forges(/behavior)?)",
}
_one_study = threading.RLock()


def add_member(
    family: Literal["policy", "reward", "aggregation", "behavior"], name: str | None = None
) -> Callable[[Code], Code]:
    """A decorator that lets configs choose a function or a class by its name, or by `name`.

    The function's parameters after the first, or those of the constructor, become options. A class is constructed for
    each run, and that of a behaviour for each miner. The first line of the docstring is the summary in `list`. A later
    rule of the same name replaces this one.

    An option has the type of its default: a number, a `bool`, a `str`, or a list of these. Annotate the parameter with
    `int` to allow only whole numbers. If the rule is a class, its options are the parameters of its constructor. If it
    is an object, they are the constructor's parameters `x` that it stores as `self.x`. A parameter does not become an
    option if its default has an unsupported type, such as an array. Nor does it become an option if its name is already
    a key of the rule's config section. A list may have up to 100 entries.
    """
    if not isinstance(family, str) or usual_key(family) not in _PLACES:
        raise ConfigError([f"add_member: {family!r} is not legal; expected {', '.join(map(repr, _PLACES))}"])
    usual = usual_key(family)
    if name is not None and not isinstance(name, str):
        problem = f"add_member: nothing is added, because the name {name!r} is no text"
        warnings.warn(f"{problem}; write add_member({family!r})(rule)", RuntimeWarning, stacklevel=2)

    def add(code: Code) -> Code:
        from ._rule import Rule

        methods = ["__call__", "weigh", "chunk"] if usual == "policy" else ["__call__"]
        if not {*methods} & {*dir(code)}:
            raise ConfigError([f"add_member: {code!r} is no function, and has no method {' or '.join(methods)}"])
        rule = Rule(usual, _name_of(code) if name is None else name, code)
        with _one_study:
            _core.add_member(rule)
            added_rules[usual, rule.name] = rule
        return code

    return add


def main(arguments: Sequence[str] | None = None) -> NoReturn:
    """Gives a script all commands of `stakemine`, with the members that it has added, and exits with their status.

    arguments  such as ["run", "network.json"]; default: those of the script

    An exception in a rule ends the run with a one-line message and exit status 1. The finished rounds are stored, but
    `--resume` does not continue the run. `--resume` computes a run or a study again if a member or another
    module has changed, and refuses to continue after any other change of the script.
    """
    from ._state.reach import Reach

    if not hasattr(_core, "main"):
        raise RunError("this module was built without the command line; install CLI11, and build it again")
    words = [sys.argv[0], *(sys.argv[1:] if arguments is None else arguments)]
    script = os.path.abspath(sys.argv[0])
    functions = Reach(rule.code for rule in added_rules.values()).functions
    files = {
        function.__globals__.get("__name__"): os.path.abspath(function.__code__.co_filename) for function in functions
    }
    scripts = {"your script": script} | {f"your module {key}": file for key, file in files.items() if file != script}
    prefixes = list(pathlib.Path(_core.__file__).parents)[:5]  # One is that of the wheel, the build or the installation.
    folders = [prefix / below / "stakemine" for prefix in prefixes for below in ("lib", "lib64", "tools")]
    plug_in = next(filter(os.path.exists, (f"{folder}/stakemine_mpi.so" for folder in folders)), "")
    rules = Rules()
    rules.memory.is_resumed = words[1:2] == ["run"] and "--resume" in words
    code = _resuming.lines_of_script(scripts.values())
    sys.stdout.flush()
    handler = signal.signal(signal.SIGINT, signal.SIG_DFL)  # Python could not act on it before the command ends.
    try:
        with rules.in_study():
            sys.exit(_core.main(list(map(os.fsencode, words)), rules, scripts, __file__, plug_in, code))
    finally:
        signal.signal(signal.SIGINT, handler)


class Rules:
    """The rules that one call of this module can choose: the added members, and the functions in its arguments."""

    def __init__(self) -> None:
        self.by_name = {key: rule.as_it_is_now() for key, rule in added_rules.items()}
        self.nulls: set[tuple[str | None, str]] = set()  # the family and the key of each option that is set to None
        self.unnamed: list[str] = []  # the pointers of functions that add_member() has not named
        self.is_in_study = False
        self._names = {(rule.family, id(rule.code)): rule.name for rule in added_rules.values()}
        self._namesakes: collections.Counter[tuple[str, str]] = collections.Counter()

    @functools.cached_property
    def memory(self) -> Memory:
        from ._state.memory import Memory

        return Memory()

    @contextlib.contextmanager
    def in_study(self) -> Iterator[None]:
        """A study reads configs on many threads, which all look up these rules. So such studies take turns."""
        self.is_in_study = bool(self.by_name)
        with _one_study if self.is_in_study else contextlib.nullcontext():
            yield

    def with_names(self, value: Any, pointer: str = "") -> Any:
        """A part of a config or of a sweep file, in which names replace the rules."""
        if value is None:
            section, _, key = pointer.rpartition("/")
            self.nulls.add((family_at(section), key))
        if isinstance(value, (str, int, float)) or value is None or pointer.startswith("/task"):
            return value
        if isinstance(value, Mapping):
            named = {key: self.with_names(item, f"{pointer}/{key}") for key, item in value.items()}
            if "pointer" in value and isinstance(named.get("values"), list):  # It is an axis.
                named["values"] = [self.with_names(item, f"{pointer}{value['pointer']}") for item in named["values"]]
            return named
        if isinstance(value, (list, tuple)):
            return [self.with_names(item, f"{pointer}/{index}") for index, item in enumerate(value)]
        family = family_at(pointer)
        if family == "policy" and not any(hasattr(value, method) for method in ("__call__", "weigh", "chunk")):
            problem = f"{type(value).__name__} has no method `weigh` or `chunk`"
            raise ConfigError([f"{pointer}: {problem}; expected one, or a function"])
        return self._name(family, value, pointer) if family == "policy" or family and callable(value) else value

    def objects_of(self, parts: Mapping[str, Any], *texts: str, file: str = "") -> dict[str, Any]:
        """The code that a call is known to use: `parts` of its config, and the members that these texts name.

        It may use other added members too, which get one hash each (see `_resuming.py`).
        """
        if added_rules and os.path.isfile(file):
            texts = (*texts, pathlib.Path(file).read_text(errors="replace"))
        named = (rule for rule in added_rules.values() if any(f'"{rule.name}"' in text for text in texts))
        return {**(parts if self.unnamed else {}), **{f"the {rule.family} {rule.name}": rule.code for rule in named}}

    def _name(self, family: str, code: Any, pointer: str) -> str:
        from ._rule import Rule

        if (family, id(code)) not in self._names:
            name = _name_of(code)
            if isinstance(code, type):
                raise ConfigError([f"{pointer}: {name} is a class; expected an object, such as {name}(), or add_member"])
            number = self._namesakes[family, name] = self._namesakes[family, name] + 1
            rule = Rule(family, f"{name} (Python)" if number == 1 else f"{name} {number} (Python)", code)
            self.by_name[family, rule.name], self._names[family, id(code)] = rule, rule.name
            if isinstance(code, functools.partial):  # Runs of 0.9.0 have stored this name.
                self.by_name.setdefault((family, "partial (Python)"), rule)
            self.unnamed.append(pointer)
        return self._names[family, id(code)]


def family_at(pointer: str) -> str | None:
    """Returns the family of the rule that a config may have at this place."""
    usual = "/".join(map(usual_key, f"/{pointer}".replace("~1", "/").split("/"))).removesuffix("/type")
    return next((family for family, end in _PLACES.items() if re.search(f"{end}$", usual)), None)


def _name_of(code: Any) -> str:
    unnamed = _name_of(code.func) if isinstance(code, functools.partial) else type(code).__name__
    return str(getattr(code, "__name__", unnamed))
