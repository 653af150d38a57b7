# SPDX-License-Identifier: Apache-2.0
"""Calls a user's rule during one run, and saves its attributes. `src/rule_session.hpp` is the other half."""

from __future__ import annotations

import io
import marshal
import pickle
import sys
import types
from collections.abc import Callable
from typing import Any

from . import _generators
from ._state.memory import Memory, owner_of
from ._state.snapshot import loads_with
from ._state.stores import Missing, Store

_CODE = (types.ModuleType, types.FunctionType, types.MethodType, types.BuiltinMethodType)
_ODD_STEP = 0x9E3779B97F4A7C15
_ANY_SEED = types.SimpleNamespace(_key=(0, 0))


class Session:
    def __init__(
        self, make: Callable[[], Any], pointer: str, memory: Memory, *, is_ours: bool, may_draw: bool,
        logs: frozenset[str] = frozenset(),
    ) -> None:
        """`make` returns the rule's function or object, with the options of this run. It only appends to `logs`."""
        self._make, self._pointer, self._memory, self._logs = make, pointer, memory, logs
        self.state: Any = None  # of a policy; the compiled half has that of other rules
        self._code: Any = None
        self._owner: Any = None
        self._first_functions: dict[str, Any] = {}  # attributes that no checkpoint needs while they stay the same
        self._is_ours = is_ours  # No user holds the object.
        self._may_draw = may_draw
        self._first, self._round = b"", 0

    def __call__(self, given: Any) -> Any:
        return self.call(self.code(given), given)

    def code(self, given: Any) -> Any:
        """The function or object. The first call makes it, so that a constructor's draws follow the seed."""
        if self._code is None:
            self._code = self.call(lambda _: self._make(), given, -1)
            self._owner = owner_of(self._code)
            self._first_functions = self._functions()
        return self._code

    def call(self, function: Callable[[Any], Any], given: Any, number: int = 0) -> Any:
        """Lets the global generators follow the seed. `number` counts the calls that share `given`."""
        try:
            if not self._may_draw:
                return function(given)
            with _generators.restored():
                _generators.seed((given._key[0] + number * _ODD_STEP) % 2**64)
                return function(given)
        except Exception as error:
            for warning in self._memory.first_warnings.get(self._pointer, ()) if hasattr(error, "add_note") else ():
                error.add_note(warning)
            raise

    def aggregate(self, given: Any, saved: bytes) -> tuple[Any, bytes]:
        """Each node of a tree and each trial of an attack has its own memory, which `saved` and the result carry."""
        if not self._is_ours:
            if given.round == self._round:
                self._memory.repeated.add(self._pointer)
            self._round = given.round
            return self(given), b""
        if self._may_draw and not saved:  # Each node makes its own draws, also in a resumed run.
            self._code, self._first = None, b""
        self.code(given)
        self._first = self._first or self.save()
        self.load(saved or self._first)
        return self(given), self.save()

    def save(self) -> bytes:
        """`state`, the attributes of an object, and the names of those that pickle cannot store."""
        if self._code is None:  # The constructor has failed.
            return b""
        attributes = self._attributes()
        lost = {name for name, function in self._functions().items() if function != self._first_functions.get(name)}
        if saved := self._pickled((self.state, attributes, sorted(lost))):
            return saved
        kept = {name: value for name, value in attributes.items() if self._pickled(value)}
        if saved := self._pickled((self.state, kept, sorted(lost | attributes.keys() - kept))):
            return saved
        raise ValueError("a checkpoint cannot keep the policy's `state`; keep only what pickle can store")

    def load(self, saved: bytes) -> None:
        """Sets what save() has returned."""
        self.code(_ANY_SEED)  # The saved attributes replace its draws.
        self.state, kept, lost = loads_with(saved, [self._owner])
        for name in lost:
            self._memory.note(
                self._pointer, f"pickle cannot store the attribute `{name}`, so its changes are not saved"
            )
        now = self._attributes()
        for name in now.keys() - {*kept, *lost} if self._is_ours else ():
            self._set(name, Missing.VALUE)
        for name, value in kept.items():
            if not self._is_ours and type(value) is type(now.get(name)) is list:  # The user may hold it, as a log.
                now[name][:] = value
            elif self._is_ours or name not in now or self._pickled(value) != self._pickled(now[name]):
                self._set(name, value)

    def _set(self, name: str, value: Any) -> None:
        """Also works for a frozen object."""
        if name not in _slots_of(self._owner):
            Store(vars(self._owner)).write(name, value)
        elif value is Missing.VALUE:
            object.__delattr__(self._owner, name)
        else:
            object.__setattr__(self._owner, name, value)

    def _held(self) -> dict[str, Any]:
        slots = {name: getattr(self._owner, name) for name in _slots_of(self._owner) if hasattr(self._owner, name)}
        return {**getattr(self._owner, "__dict__", {}), **slots}

    def _functions(self) -> dict[str, Any]:
        """The attributes that hold code, other than the object's own methods."""
        return {
            name: value
            for name, value in self._held().items()
            if isinstance(value, _CODE) and not self._is_method(value)
        }

    def _is_method(self, code: Any) -> bool:
        is_bound = isinstance(code, types.MethodType) and code.__self__ is self._owner
        return is_bound and getattr(type(self._owner), getattr(code, "__name__", ""), None) is code.__func__

    def _attributes(self) -> dict[str, Any]:
        """Those that a checkpoint keeps. A log may be the user's list, which no copy must replace."""
        held = self._held()
        left_out = {*self._functions(), *(name for name in self._logs if type(held.get(name)) is list)}
        return {name: value for name, value in held.items() if name not in left_out}

    def _pickled(self, value: Any) -> bytes:
        return pickled(value, self._owner)


def pickled(value: Any, owner: Any) -> bytes:
    """Empty if that is impossible. It only refers to `owner`."""
    out = io.BytesIO()
    try:
        _Pickler(out, owner).dump(value)
    except Exception:  # An object may refuse with any exception.
        return b""
    return out.getvalue()


def _slots_of(value: Any) -> list[str]:
    members = (member for kind in type(value).__mro__ if "__slots__" in vars(kind) for member in vars(kind).items())
    return [name for name, member in members if isinstance(member, types.MemberDescriptorType)]


class MinerSessions:
    """Gives each miner of a group its own object of a behaviour's class, as on separate computers."""

    def __init__(self, begin: Callable[[], Session]) -> None:
        self._begin = begin
        self._sessions: dict[int, Session] = {}

    def __call__(self, given: Any) -> Any:
        if given.miner not in self._sessions:
            self._sessions[given.miner] = self._begin()
        return self._sessions[given.miner](given)

    def save(self) -> bytes:
        each = sorted((miner, session.save()) for miner, session in self._sessions.items())
        return pickle.dumps(each)

    def load(self, saved: bytes) -> None:
        self._sessions = {miner: self._restored(state) for miner, state in pickle.loads(saved)}

    def _restored(self, saved: bytes) -> Session:
        session = self._begin()
        if saved:
            session.load(saved)
        return session


class _Pickler(pickle.Pickler):
    """Also stores a local function, such as that of `defaultdict(lambda: 1)`."""

    def __init__(self, out: io.BytesIO, owner: Any) -> None:
        super().__init__(out)
        self._owner = owner

    def persistent_id(self, value: Any) -> int | None:
        return 0 if value is self._owner else None

    def reducer_override(self, value: Any) -> Any:
        if not isinstance(value, types.FunctionType) or "<" not in value.__qualname__:
            return NotImplemented
        cells = [cell.cell_contents for cell in value.__closure__ or ()]
        code = marshal.dumps(value.__code__, 2)  # The bytes of later versions depend on reference counts.
        return _local_function, (code, value.__module__, value.__defaults__, value.__kwdefaults__, cells)


def _local_function(code: bytes, module: str, defaults: Any, keywords: Any, cells: list[Any]) -> types.FunctionType:
    closure = tuple(map(types.CellType, cells))
    function = types.FunctionType(marshal.loads(code), vars(sys.modules[module]), None, defaults, closure)
    function.__kwdefaults__, function.__qualname__ = keywords, "<restored>"
    return function
