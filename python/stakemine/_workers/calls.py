# SPDX-License-Identifier: Apache-2.0
"""Sends the calls of miners to other processes. `worker.py` is the other half."""

from __future__ import annotations

import concurrent.futures
import contextlib
import itertools
import math
import os
import pickle
import threading
import time
import uuid
import warnings
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from .. import _core
from .._errors import ConfigError, RunError
from .processes import ProcessEnded, Processes
from .worker import Job, Reply, Settings, packed

_MAX_PROCESSES = 1024
_MAX_CALLS = 256  # that are under way at once if the size of an executor is not known
_LONGEST_WAIT_S = 0.05  # until it is checked whether the run was stopped
_DELIVERY_WAIT_S = 1  # until a call that waits for shared values tries another worker
_PROBE_PATIENCE_S, _PATIENCE_S = 15.0, 30.0  # until the user hears of a wait

_Wish = tuple[str, tuple[int, ...]]  # a worker, and the keys of the values that it lacks


class WorkerTraceback(Exception):
    """The cause of an exception that a worker has raised: its traceback there."""


class _Abandoned(Exception):
    """The run has ended for another reason, which is the one that the user sees."""


class Workers:
    """An executor, and the values that a run shares with its workers. Any thread may make calls."""

    def __init__(self, executor: concurrent.futures.Executor, patience_s: float) -> None:
        # A second call waits for each worker, so that it has work while its answer travels.
        self.calls_at_once: int = 2 * getattr(executor, "_max_workers", _MAX_CALLS // 2)
        self.has_run_failed: Callable[[], bool] = bool  # The compiled half replaces it.
        self._executor, self._run, self._settings = executor, uuid.uuid4().hex, Settings.of_this_process()
        self._numbers = itertools.count()
        self._shared: dict[int, bytes] = {}
        self._lock = threading.Lock()
        self._deliveries: dict[_Wish, concurrent.futures.Future[Reply]] = {}  # that are under way
        self._delivered: dict[_Wish, int] = {}  # Jobs with a lower number were sent before the delivery had ended.
        self._is_stopped = False
        self._last_reply, self._patience_s = time.monotonic(), patience_s
        self._remedy = "a miner may need that long; if not, check that the executor still has workers"

    def probe(self) -> None:
        """Returns when a worker has answered, with the same release of stakemine."""
        usual = self._patience_s, self._remedy
        self._patience_s = _PROBE_PATIENCE_S
        self._remedy = "the run begins when one answers; check that the executor has a free worker"
        self.call(int, ())
        self._patience_s, self._remedy = usual

    def outlive_the_run(self) -> None:
        """Allows calls after the compiled half has returned."""
        self.has_run_failed, self._is_stopped = bool, False

    def share(self, value: object, pointer: str) -> int:
        """Returns a key for `call`. A worker gets the value only when it first needs it."""
        import cloudpickle

        key = next(self._numbers)
        try:
            self._shared[key] = cloudpickle.dumps(value)
        except Exception as error:
            problem = f"{pointer}: cannot be sent to workers ({error}); make such parts when they are first used"
            raise ConfigError([problem]) from error
        return key

    def call(self, function: Callable[..., Any], shared: tuple[int, ...], *arguments: Any) -> Any:
        """The result of function(*shared values, *arguments) in a worker."""
        job = Job(self._run, 0, self._settings, function, shared, arguments, {})
        reply = self._wait(self._submit(job))
        while reply.missing:
            self._check_that_the_run_goes_on()
            reply = self._repeat(job, reply)
        result = pickle.loads(reply.content)
        if reply.traceback:
            raise result from WorkerTraceback(f"\n{reply.traceback}")
        return result

    def map(self, function: Callable[..., Any], shared: tuple[int, ...], calls: Sequence[tuple[Any, ...]]) -> list[Any]:
        """The results of several calls with these arguments, which are under way at the same time."""
        with concurrent.futures.ThreadPoolExecutor(self.calls_at_once) as threads:
            try:
                return list(threads.map(lambda arguments: self.call(function, shared, *arguments), calls))
            except BaseException:
                self._is_stopped = True
                raise

    def _repeat(self, job: Job, asked: Reply) -> Reply:
        """An executor chooses the worker of each call. So one call brings the values, and others are sent again."""
        wish = (asked.worker, asked.missing)
        with self._lock:
            delivery = self._deliveries.get(wish)
            delivers = delivery is None and asked.number > self._delivered.get(wish, -1)
            if delivers:
                enclosed = {key: self._shared[key] for key in asked.missing}
                delivery = self._deliveries[wish] = self._submit(job._replace(enclosed=enclosed))
        if not delivers:
            if delivery:  # It also computes, which may take long. Meanwhile another worker may have become free.
                concurrent.futures.wait([delivery], _DELIVERY_WAIT_S)
            return self._wait(self._submit(job))
        assert delivery is not None
        reply = self._wait(delivery)
        with self._lock:
            del self._deliveries[wish]
            self._delivered[wish] = next(self._numbers)
        return reply

    def _check_that_the_run_goes_on(self) -> None:
        if self._is_stopped or self.has_run_failed():
            raise _Abandoned

    def _submit(self, job: Job) -> concurrent.futures.Future[Reply]:
        content = packed(job._replace(number=next(self._numbers)))
        with _reporting_lost_workers():
            return self._executor.submit(pickle.loads, content)

    def _report_a_long_wait(self, began: float) -> None:
        with self._lock:
            waited_s = time.monotonic() - max(began, self._last_reply)
            if waited_s < self._patience_s:
                return
            self._patience_s *= 4
        warnings.warn(f"workers: none has answered for {waited_s:.0f} s; {self._remedy}", RuntimeWarning, stacklevel=1)

    def _wait(self, future: concurrent.futures.Future[Reply]) -> Reply:
        began = time.monotonic()
        try:
            while not concurrent.futures.wait([future], _LONGEST_WAIT_S).done and not future.cancelled():
                self._check_that_the_run_goes_on()
                self._report_a_long_wait(began)
        except BaseException:
            with contextlib.suppress(Exception):
                future.cancel()
            raise
        self._last_reply = time.monotonic()
        with _reporting_lost_workers():
            return future.result()


@contextlib.contextmanager
def _reporting_lost_workers() -> Iterator[None]:
    """`serve` returns the exceptions of the user's code, so any other one is the executor's."""
    try:
        yield
    except ImportError as error:
        remedy = f"install stakemine {_core.version} and cloudpickle on all machines"
        raise RunError(f"workers: {error}; {remedy}") from error
    except Exception as error:
        name = type(error).__name__
        if isinstance(error, (concurrent.futures.BrokenExecutor, EOFError)) or name == "KilledWorker":  # Dask's
            cause = f"a worker has ended ({name}), as when it is killed for lack of memory"
        elif isinstance(error, ProcessEnded):
            cause = f"a worker has ended {error}"
        else:
            said = ": ".join([name, *str(error).splitlines()[:1]])
            cause = f"the executor was closed, or cannot be reached ({said}); give an open one"
        raise RunError(f"workers: {cause}; if the run has `out`, continue it with resume=True") from error


@contextlib.contextmanager
def started(workers: object) -> Iterator[Workers]:
    """`workers` is an executor, which stays open, or the number of processes, which end afterwards."""
    is_count = hasattr(workers, "__index__") and not isinstance(workers, bool)
    count = int(workers) if is_count else 0  # type: ignore[call-overload]
    if not isinstance(workers, concurrent.futures.Executor) and not 1 <= count <= _MAX_PROCESSES:
        raise ConfigError(
            [
                f"workers: {workers!r} is not legal; expected a number of processes from 1 to {_MAX_PROCESSES}, or a "
                "concurrent.futures.Executor, such as client.get_executor() of Dask"
            ]
        )
    try:
        import cloudpickle  # noqa: F401
    except ImportError:
        raise ConfigError(["workers: needs the package cloudpickle; install it: pip install cloudpickle"]) from None
    if isinstance(workers, concurrent.futures.Executor):
        given = Workers(workers, _PATIENCE_S)
        given.probe()
        yield given
        return
    threads, cores = Settings.of_this_process().torch_threads or 1, len(os.sched_getaffinity(0))
    if threads > 1 and count * threads > cores:
        warnings.warn(
            f"workers: each uses {threads} threads of PyTorch, as this process does, but there are only {cores} cores; "
            f"call torch.set_num_threads({max(1, cores // count)}) before the run",
            RuntimeWarning,
            stacklevel=6,
        )
    processes = Processes(count)
    try:
        processes.start()
        yield Workers(processes, math.inf)  # The end of such a process is noticed at once.
    finally:
        processes.end()
