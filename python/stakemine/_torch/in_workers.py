# SPDX-License-Identifier: Apache-2.0
"""Computes a TorchModel in workers. `src/torch_jobs.cpp` writes and reads the jobs, and calls this."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .. import _core

if TYPE_CHECKING:
    from .._workers.calls import Workers


class _Rows:
    """The rows of a run, which a worker reads once."""

    def __init__(self, content: bytes) -> None:
        self._content = content

    def __reduce__(self) -> tuple[Any, ...]:
        return _read_rows, (self._content,)


def _read_rows(content: bytes) -> object:
    return _core.read_rows(content)


def _do_job(working: Any, rows: object, job: bytes) -> tuple[bytes, set[tuple[bool, ...]]]:
    return bytes(_core.do_torch_job(working, rows, job)), set(working.uses)


class ModuleInWorkers:
    """It only passes the WorkingModule on, to the compiled half in each worker."""

    def __init__(self, working: Any, workers: Workers) -> None:
        self.workers = workers
        self._working = working
        self._module_key: int | None = None
        self._rows_keys: dict[bytes, int] = {}

    def share_rows(self, content: bytes) -> int:
        """Returns the key of the rows. A run and its baselines mostly have the same ones."""
        import hashlib

        if self._module_key is None:
            self._module_key = self.workers.share(self._working, "/task/model")
        digest = hashlib.sha256(content).digest()
        if digest not in self._rows_keys:
            self._rows_keys[digest] = self.workers.share(_Rows(content), "/task/data")
        return self._rows_keys[digest]

    def do_job(self, rows_key: int, job: bytes) -> bytes:
        assert self._module_key is not None
        answer, uses = self.workers.call(_do_job, (self._module_key, rows_key), job)
        self._working.uses.update(uses)
        return bytes(answer)
