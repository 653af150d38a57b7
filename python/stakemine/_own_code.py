# SPDX-License-Identifier: Apache-2.0
"""What a run does before and after the simulation if a user's code computes its miners."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from . import _config, _core, _shard_work
from ._errors import ConfigError
from ._learning import MODEL

if TYPE_CHECKING:
    from ._arguments import Config
    from ._members import Rules

_LEADING_METRICS = ("test_accuracy", "test_auc", "test_rmse", "test_loss", "train_loss")
_ONE_ROUND = {"/rounds": 1, "/report/attack_baselines": False, "/report/privacy_costs": False}


@contextlib.contextmanager
def in_workers(functions: Mapping[str, Any], workers: object) -> Iterator[None]:
    """Lets `workers` compute the miners, unless it is None. `functions` are those of a Request."""
    if _shard_work.PLACE in functions:
        with _shard_work.session(workers) as session:
            session.add(functions)
            yield
        return
    if workers is None:
        yield
        return
    if "/task" not in functions and MODEL not in functions:
        raise ConfigError(
            ["workers: only compute a TorchModel, a task object or a FlowerTask; built-in models use `threads`"]
        )
    if "/task/training" in functions:
        raise ConfigError(["workers: cannot compute a function at /task/training; write a task object instead"])
    from ._workers.calls import started

    with started(workers) as running:
        if MODEL in functions:
            from ._torch.in_workers import ModuleInWorkers

            functions[MODEL].workers = ModuleInWorkers(functions[MODEL], running)
        else:
            functions["/task"]["code"].use_workers(running)
        yield


@contextlib.contextmanager
def with_true_remedies(functions: Mapping[str, Any]) -> Iterator[None]:
    """The compiled half takes the strategy of a FlowerTask for a rule that the config names."""
    try:
        yield
    except ConfigError as error:
        if "/task" not in functions or functions["/task"]["code"].rule() is None:
            raise
        remedy = "remove the FlowerTask's strategy, which counts as such a rule; the default is FedAvg's mean"
        raise ConfigError([line.replace('expected "mean"', remedy) for line in error.errors]) from None


def notes_of(functions: Mapping[str, Any]) -> list[str]:
    """The warnings about the user's code. The list grows while that code runs."""
    notes: list[str] = []
    if "/task" in functions:
        notes = functions["/task"]["code"].notes
    elif _shard_work.PLACE in functions:
        notes = functions[_shard_work.PLACE].notes
    elif MODEL in functions:
        notes = functions[MODEL].notes
    return notes


def leading_metric(config: Config, changes: Mapping[str, Any], rules: Rules) -> str | None:
    """The figure by which a sweep judges a user's code, if the config cannot tell it. One round shows it."""
    request = _config.Request(config, {**changes, **_ONE_ROUND}, rules)
    working: Any = request.functions.get(MODEL)
    if "/task" not in request.functions and (working is None or working.has_classes):
        return None
    parts = {key: getattr(request, key) for key in ("text", "file", "changes", "functions")}
    try:
        made = _core.run(**parts, on_round=None, show=None, out=None, start="fresh")
    except Exception:  # The sweep reports it.
        return None
    if made["is_interrupt"]:
        raise KeyboardInterrupt
    columns = made["rounds"].partition("\n")[0].split(",")
    return next((name for name in _LEADING_METRICS if name in columns), None)


def finish(functions: Mapping[str, Any], run: Any, *, is_interrupted: bool) -> list[str]:
    """Gives the Run its model, and checks that unless the user wants to stop. Returns the warnings."""
    if _shard_work.PLACE in functions:
        return list(notes_of(functions))
    if "/task" in functions:
        code = functions["/task"]["code"]
        code.finish(run.parameters, run.summary["rounds"])
        run.model = code.model_of(run.parameters) if len(run.parameters) else None
        return list(code.notes)
    working = functions.get(MODEL)
    if working is None or not len(run.parameters):
        return []
    from ._torch.check import disagreements

    run.model = working.model.trained(run)
    if len(working.uses) > 1 and "adam" in str(run.config["task"]["training"].get("local_optimizer")):
        working.notes.append(
            "/task/model: some batches do not use all parameters, and Adam counts the steps of all together, so the "
            "model differs from PyTorch's; use every parameter in each batch, or choose another local_optimizer"
        )
    return [*working.notes, *([] if is_interrupted else disagreements(working, run.model, _final_figures(run)))]


def _final_figures(run: Any) -> dict[str, float]:
    """The figures that a plain evaluation of the final model must give. A round that was not evaluated has none."""
    figures = {str(name): float(value) for name, value in run.rounds.filter(regex="^test_").tail(1).max().items()}
    if "threshold" in run.config["task"]:
        figures.pop("test_accuracy", None)
    return figures
