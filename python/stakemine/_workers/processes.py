# SPDX-License-Identifier: Apache-2.0
"""The worker processes that a run starts on this machine.

Each has its own pipe. Those of a ProcessPoolExecutor share one, and the pool waits for ever if a process is killed in
the middle of an answer.
"""

from __future__ import annotations

import contextlib
import ctypes
import gc
import io
import multiprocessing
import os
import queue
import signal
import sys
import threading
import time
import types
from collections.abc import Callable
from concurrent.futures import Executor, Future
from multiprocessing.connection import Connection
from multiprocessing.context import SpawnProcess
from typing import Any

_M_TRIM_THRESHOLD, _M_MMAP_THRESHOLD = -1, -3  # glibc's malloc.h
_ENDING_S, _BUSY_ENDING_S = 30, 1  # the time that a worker has to end by itself; a busy one belongs to a failed run

_starting = threading.Lock()

_Call = tuple[Future[Any], Callable[..., Any], tuple[Any, ...], dict[str, Any]]


class ProcessEnded(Exception):
    """Its text says how."""


class _Process(SpawnProcess):
    """A new interpreter, because a forked one can hang in the threads of PyTorch or of the simulator."""

    def start(self) -> None:
        # Python would run the user's script again in each process. Its functions travel by cloudpickle instead.
        with _starting:
            script, sys.modules["__main__"] = sys.modules["__main__"], types.ModuleType("__main__")
            # Ctrl-C in a terminal reaches all processes, but only the run should handle it. They inherit this mask.
            mask = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
            try:
                super().start()
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, mask)
                sys.modules["__main__"] = script


def _end_with_the_run() -> None:
    parent = multiprocessing.parent_process()
    assert parent is not None
    parent.join()
    os._exit(1)


def _keep_freed_memory() -> None:
    """glibc would return the tensors of each batch to the system. Getting them again makes a CNN up to a third slower."""
    if set_option := getattr(ctypes.CDLL(None), "mallopt", None):
        set_option(_M_MMAP_THRESHOLD, 32 * 2**20)  # the largest legal value
        set_option(_M_TRIM_THRESHOLD, 256 * 2**20)


def _flush_open_files() -> None:
    """Python drops the buffer of a file that is in a cycle of references when it ends."""
    for value in gc.get_objects():
        if type(value) in (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom):
            with contextlib.suppress(OSError, ValueError):
                value.flush()


def _how_it_ended(process: _Process) -> str:
    process.join(_ENDING_S)
    if process.exitcode is None or process.exitcode >= 0:
        return f"with the status {process.exitcode}"
    if process.exitcode == -signal.SIGKILL:
        return "by SIGKILL, as when it is killed for lack of memory"
    return f"by a signal ({signal.strsignal(-process.exitcode)})"


def _answer_calls(run: Connection, start_method: str | None) -> None:
    """All that a worker does. The functions do not raise exceptions."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.environ.setdefault("OMP_WAIT_POLICY", "passive")  # A thread that spins takes a core from the other workers.
    _keep_freed_memory()
    # The user's code starts processes, such as those of a DataLoader, as it would without workers.
    multiprocessing.set_start_method(start_method, force=True)
    os.register_at_fork(after_in_child=run.close)
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    threading.Thread(target=_end_with_the_run, daemon=True).start()
    with contextlib.suppress(EOFError, ConnectionError):
        for function, arguments, options in iter(run.recv, None):
            run.send(function(*arguments, **options))
    _flush_open_files()


class Processes(Executor):
    def __init__(self, count: int) -> None:
        self._max_workers = count
        self._calls: queue.SimpleQueue[_Call | None] = queue.SimpleQueue()
        self._started: list[_Process] = []
        self._busy: set[_Process] = set()

    def start(self) -> None:
        for _ in range(self._max_workers):
            ours, theirs = multiprocessing.Pipe()
            with theirs:
                process = _Process(target=_answer_calls, args=(theirs, multiprocessing.get_start_method(True)))
                process.start()
            self._started.append(process)
            threading.Thread(target=self._pass_calls_to, args=(ours, process), daemon=True).start()

    def submit(self, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Future[Any]:
        future: Future[Any] = Future()
        self._calls.put((future, function, arguments, options))
        return future

    def end(self) -> None:
        """Lets the processes write their files and end. Kills those that do not."""
        began = time.monotonic()
        try:
            for _ in self._started:
                self._calls.put(None)
            for process in self._started:
                process.join(max(0, began + _BUSY_ENDING_S - time.monotonic()))
                if process not in self._busy:
                    process.join(max(0, began + _ENDING_S - time.monotonic()))
        finally:
            for process in self._started:
                process.kill()
                process.join()

    def _pass_calls_to(self, worker: Connection, process: _Process) -> None:
        with worker:
            for future, *call in iter(self._calls.get, None):
                if future.set_running_or_notify_cancel():
                    self._busy.add(process)
                    try:
                        worker.send(call)
                        future.set_result(worker.recv())
                    except (EOFError, OSError):
                        future.set_exception(ProcessEnded(_how_it_ended(process)))
                    except Exception as error:
                        future.set_exception(error)
                    self._busy.discard(process)
            with contextlib.suppress(OSError):  # A process that the user has forked would keep a closed pipe open.
                worker.send(None)
