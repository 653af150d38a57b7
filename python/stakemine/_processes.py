# SPDX-License-Identifier: Apache-2.0
"""The worker processes that a run starts on this machine."""

from __future__ import annotations

import multiprocessing
import os
import signal
import sys
import threading
import types
from concurrent.futures import ProcessPoolExecutor
from multiprocessing.context import SpawnContext, SpawnProcess
from typing import Any

_starting = threading.Lock()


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


class _Context(SpawnContext):
    def __init__(self) -> None:
        self.processes: list[_Process] = []

    def Process(self, *arguments: Any, **options: Any) -> _Process:  # type: ignore[override]
        self.processes.append(_Process(*arguments, **options))
        return self.processes[-1]


def _prepare_process() -> None:
    def end_with_the_run() -> None:
        parent = multiprocessing.parent_process()
        assert parent is not None
        parent.join()
        os._exit(1)

    signal.signal(signal.SIGINT, signal.SIG_IGN)
    os.environ.setdefault("OMP_WAIT_POLICY", "passive")  # A thread that spins takes a core from the other workers.
    threading.Thread(target=end_with_the_run, daemon=True).start()


class Processes(ProcessPoolExecutor):
    def __init__(self, count: int) -> None:
        self._spawned = _Context()
        super().__init__(count, self._spawned, _prepare_process)
        for _ in range(count):  # They start while the run is being prepared.
            self.submit(int)

    def end(self) -> None:
        """Also ends the processes that are computing."""
        for process in self._spawned.processes:
            if process.pid is not None:
                process.kill()
        self.shutdown()
