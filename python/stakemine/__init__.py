# SPDX-License-Identifier: Apache-2.0
"""Simulates networks in which miners train a model together and work in proportion to stake.

    import stakemine as sm
    run = sm.run("quickstart")
    run.rounds.plot("virtual_time_s", "test_accuracy")

Where a config names a strategy, such as an aggregation rule, it may contain a Python function instead. The task
"learning" also takes a TorchModel as its "model", and Arrays as its "data".
"""
from ._arrays import Arrays
from ._core import version as __version__
from ._errors import ConfigError, Interrupted, RunError
from ._numbers import aggregate, tree_sum
from ._run import Run, load, open, run
from ._sweep import Sweep, sweep
from ._torch_model import TorchModel

__all__ = ["run", "sweep", "load", "open", "aggregate", "tree_sum", "Run", "Sweep", "TorchModel", "Arrays", "ConfigError", "RunError", "Interrupted"]
