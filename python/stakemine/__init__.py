# SPDX-License-Identifier: Apache-2.0
"""Simulates networks in which miners train a model together and work in proportion to stake.

    import stakemine as sm
    run = sm.run("quickstart")
    run.rounds.plot("virtual_time_s", "test_accuracy")

Where a config names a strategy, such as an aggregation rule, it may contain a Python function instead. The task
"learning" also takes a TorchModel as its "model", and Arrays as its "data". A FlowerTask runs a Flower app.
"""
import importlib as _importlib
import typing as _typing

from . import _core
from ._arrays import Arrays
from ._errors import ConfigError, Interrupted, RunError
from ._flower_task import FlowerTask
from ._members import add_member, main
from ._numbers import aggregate, tree_sum
from ._run import Run, load, open, run
from ._torch_model import TorchModel

__version__: str = _core.version
__all__ = ["run", "sweep", "load", "open", "aggregate", "tree_sum", "Run", "Sweep", "TorchModel", "Arrays", "FlowerTask", "ConfigError", "RunError", "Interrupted",
           "inspect", "predict", "diff", "report", "validate", "explain", "schema", "members", "configs", "calc", "stress", "profile", "Diff", "Stress",
           "scale", "plan", "incentives", "whatif", "Study", "Scale", "Plan", "Incentives", "WhatIf", "add_member", "main"]

if _typing.TYPE_CHECKING:
    from ._folders import Diff, diff, report
    from ._profile import profile
    from ._reference import calc, configs, explain, members, schema, validate
    from ._results import Incentives, Plan, Scale, Study, Sweep, WhatIf
    from ._stress import Stress, stress
    from ._study import incentives, plan, scale, whatif
    from ._sweep import sweep
    from ._tables import inspect, predict
else:
    # These modules are read when one of their names is first used, so that they do not slow down the import.
    _LATER = {
        "._folders": ("Diff", "diff", "report"),
        "._profile": ("profile",),
        "._reference": ("calc", "configs", "explain", "members", "schema", "validate"),
        "._results": ("Incentives", "Plan", "Scale", "Study", "Sweep", "WhatIf"),
        "._stress": ("Stress", "stress"),
        "._study": ("incentives", "plan", "scale", "whatif"),
        "._sweep": ("sweep",),
        "._tables": ("inspect", "predict"),
    }

    def __getattr__(name):
        for module, names in _LATER.items():
            if name in names:
                return getattr(_importlib.import_module(module, __name__), name)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__():
        return sorted({*globals(), *__all__})
