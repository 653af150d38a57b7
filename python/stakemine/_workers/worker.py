# SPDX-License-Identifier: Apache-2.0
"""What runs in a worker. A worker keeps the values that a run shares with it, such as code and data."""

from __future__ import annotations

import os
import pickle
import sys
import threading
import traceback
import uuid
from collections.abc import Callable
from typing import Any, NamedTuple

from .. import _core
from .._errors import RunError

_KEPT_RUNS = 2  # A worker of a user's executor is not told when a run ends.

_values: dict[str, dict[int, Any]] = {}  # by run and by number; the latest run is last
_one_call = threading.Lock()  # The calls of a process share models and global random generators.
_name = uuid.uuid4().hex


class Settings(NamedTuple):
    """What must be equal in all processes of a run, so that they compute the same bits."""

    version: str
    torch_threads: int | None
    torch_dtype: str | None

    @classmethod
    def of_this_process(cls) -> Settings:
        torch = sys.modules.get("torch")
        if torch is None:
            return cls(_core.version, None, None)
        return cls(_core.version, torch.get_num_threads(), str(torch.get_default_dtype()).removeprefix("torch."))

    def apply(self) -> None:
        if self.version != _core.version:
            raise RunError(f"workers: one has stakemine {_core.version}; install {self.version} on all machines")
        torch = sys.modules.get("torch")
        if torch is None or self.torch_dtype is None:
            return
        if torch.get_num_threads() != self.torch_threads:
            torch.set_num_threads(self.torch_threads)
        torch.set_default_dtype(getattr(torch, self.torch_dtype))


class Job(NamedTuple):
    """A call of function(*shared values, *arguments)."""

    run: str
    number: int  # Dask would answer equal calls from its cache.
    settings: Settings
    function: Callable[..., Any]
    shared: tuple[int, ...]
    arguments: tuple[Any, ...]
    enclosed: dict[int, bytes]  # those shared values that a worker has asked for


class Reply(NamedTuple):
    worker: str
    number: int  # of the job
    missing: tuple[int, ...] = ()  # If the worker lacks shared values, it has not called the function.
    content: bytes = b""  # the pickled result or exception
    traceback: str = ""  # of the exception


class _Served(NamedTuple):
    job: Job

    def __reduce__(self) -> tuple[Any, ...]:
        return serve, (self.job,)


def packed(job: Job) -> bytes:
    """Unpickling the result serves the job. So a worker without stakemine fails in the call, where we hear of it."""
    import cloudpickle

    return bytes(cloudpickle.dumps(_Served(job)))


def serve(job: Job) -> Reply:
    import cloudpickle

    worker = f"{_name} {os.getpid()}"
    with _one_call:
        values = _values[job.run] = _values.pop(job.run, {})
        for run in list(_values)[:-_KEPT_RUNS]:
            del _values[run]
        if missing := tuple(key for key in job.shared if key not in values and key not in job.enclosed):
            return Reply(worker, job.number, missing)
        try:
            job.settings.apply()
            for key in job.enclosed.keys() - values.keys():
                values[key] = pickle.loads(job.enclosed[key])
                job.settings.apply()  # Reading the value may have imported PyTorch.
            result = job.function(*(values[key] for key in job.shared), *job.arguments)
            return Reply(worker, job.number, content=cloudpickle.dumps(result))
        except SystemExit as error:
            ended = RunError(f"workers: your code has called sys.exit({error.code!r}); raise an exception instead")
            return Reply(worker, job.number, content=pickle.dumps(ended), traceback=traceback.format_exc())
        except Exception as error:
            try:
                content = cloudpickle.dumps(error)
                pickle.loads(content)
            except Exception:
                content = pickle.dumps(RunError(f"{type(error).__name__}: {error}"))
            return Reply(worker, job.number, content=content, traceback=traceback.format_exc())
