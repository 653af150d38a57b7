# SPDX-License-Identifier: Apache-2.0
from collections.abc import Callable, Mapping
from concurrent.futures import Executor
from functools import cached_property
from typing import Any

import numpy
import pandas
from numpy.typing import NDArray

from ._arguments import Config, Path

class Run:
    summary: dict[str, Any]
    parameters: NDArray[numpy.float64]
    buffers: Mapping[str, NDArray[numpy.float64]]
    state: Any  # of your own work, or None
    model: Any  # a torch.nn.Module, the arrays of a FlowerTask, or None
    def __init__(
        self,
        *,
        summary: str,
        config: str,
        rounds: str,
        miners: str | Mapping[str, Any],
        parameters: NDArray[numpy.float64],
        buffers: Mapping[str, NDArray[numpy.float64]] | None = None,
        results: str = "",
        validators: str = "",
    ) -> None: ...
    @property
    def digest(self) -> str: ...
    @cached_property
    def config(self) -> dict[str, Any]: ...
    @cached_property
    def rounds(self) -> pandas.DataFrame: ...
    @cached_property
    def waits(self) -> pandas.DataFrame | None: ...
    @cached_property
    def miners(self) -> pandas.DataFrame: ...
    @cached_property
    def validators(self) -> pandas.DataFrame: ...
    @cached_property
    def history(self) -> pandas.DataFrame | None: ...
    @property
    def answer(self) -> str | None: ...
    @property
    def findings(self) -> list[dict[str, Any]]: ...

def run(
    config: Config,
    *,
    seed: int | None = None,
    rounds: int | None = None,
    threads: int | None = None,
    set: Mapping[str, Any] | None = None,
    out: Path | None = None,
    force: bool = False,
    resume: bool = False,
    progress: bool | None = None,
    on_round: Callable[[Any], object] | None = None,
    workers: int | Executor | None = None,
    history: bool = False,
) -> Run: ...
def run_of_parts(made: Mapping[str, Any]) -> Run: ...
def load(path: Path) -> dict[str, Any]: ...

# The folder decides what this returns, so the caller states the type: `run: Run = open(folder)`.
def open(directory: Path) -> Any: ...
