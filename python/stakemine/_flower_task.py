# SPDX-License-Identifier: Apache-2.0
"""A Flower app as the task of a network. Importing this file does not import Flower."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Union

Settings = Union[Mapping[str, Any], Callable[[int], Mapping[str, Any]], None]
NodeSettings = Union[Settings, Sequence[Mapping[str, Any]]]


class FlowerTask:
    """Flower's clients as the miners: the value of "task". Miner i has the "partition-id" i.

    clients          a ClientApp, or a list of NumPyClients with one for each miner
    arrays           the first model: an ArrayRecord, a state dict or a list of arrays. `run.model` has the same form.
                     Default: the strategy's initial parameters, or those of the first NumPyClient
    run_config       the `run_config` of each Context
    node_config      further entries of each Context's `node_config`: a dict for all, a list with one for each miner, or
                     a function of the miner's index
    train_config     the config of each instruction to train, or a function that returns it for a round
    evaluate_config  the same for evaluations
    evaluate         evaluate(round, arrays) returns the metrics of a central evaluation. Default: the clients
                     evaluate, and their metrics are averaged by their counts
    strategy         a Flower strategy that aggregates. A run uses a copy of it. Default: the config's rule
    flops            the work for a sample in a round; default: PyTorch's count, or else 6 for each parameter
    samples          the number of samples of each miner, for what needs them before the first reply: pay for work and
                     sampling by size. Default: 1 for these; time and weights follow the counts in the replies

    A `ClientApp` may use the Message API or a `client_fn`. A `NumPyClient` needs only `fit`. The `strategy` may come
    from `flwr.serverapp.strategy` or `flwr.server.strategy`. If you pass a function as `evaluate`, or if the strategy
    has an `evaluate_fn`, that function evaluates the model, and the clients do not. The function
    `evaluate(round, arrays)` may take `config` as a third argument. `flops` is the number of operations for one example
    in one round, summed over all local epochs. If you omit it for a PyTorch app, stakemine counts the operations in an
    extra training call before the run. Without `samples`, every client trains when it first gets work, even an
    attacker, because the run needs its number of examples.

    A strategy's `fraction_train` or `fraction_fit` sets the number of clients in a round, unless the config has
    `clients_per_round`. The simulator selects these clients at random. `fraction_evaluate=0` turns the clients'
    evaluation off. With any other value, all clients evaluate, unless you have written `configure_evaluate`. All
    clients get the shared model and Flower's training config. The strategy may add values to that config, such as
    FedProx's `proximal-mu`. A strategy that sends any other records to the clients is refused.

    If you have overridden the strategy's `configure_evaluate` or `aggregate_evaluate`, the clients evaluate in addition
    to the server. A metric that the strategy has combined replaces the clients' mean of the same name.

    If you pass the clients as a list of `NumPyClient` objects, they have no Flower context. Checkpoints then store the
    attributes of these objects, unless the run uses workers. If a client reports that it has used 0 examples, the run
    ignores its reply.

    Counters are scalar integers among a model's floating-point arrays, such as BatchNorm's count of batches. If updates
    are compressed or clipped (`clip`), the run drops the clients' changes to counters, and warns. These changes are
    large, and would otherwise dominate the update. Without compression or clipping, counters are part of the update. A
    rule that measures the update's norm then includes the counters.

    You can give a strategy your own function for combining metrics, as `evaluate_metrics_aggr_fn` or
    `evaluate_metrics_aggregation_fn`. Each result of this function becomes a column in the table of rounds.

    Some strategies save each model that they aggregate. The baselines run after the main run, so the last saved model
    would be that of a baseline. To prevent this, stakemine calls the strategy once more after the baselines, and lets
    it aggregate the main run's last round again.

    A strategy returns the next model, and keeps its state between all calls and in checkpoints. As in Flower, the
    strategy's changes to the dict `train_config` persist, so `config["lr"] *= 0.5` lowers the rate for all later
    rounds.
    """

    node_config: NodeSettings = None  # Tasks that earlier releases pickled have none.

    def __init__(
        self,
        clients: Any,
        arrays: Any = None,
        *,
        run_config: Mapping[str, Any] | None = None,
        train_config: Settings = None,
        evaluate_config: Settings = None,
        evaluate: Callable[..., Any] | None = None,
        strategy: Any = None,
        flops: float | None = None,
        samples: Sequence[int] | None = None,
        node_config: NodeSettings = None,
    ) -> None:
        self.clients, self.arrays, self.strategy, self.evaluate = clients, arrays, strategy, evaluate
        self.run_config, self.train_config, self.evaluate_config = run_config, train_config, evaluate_config
        self.flops, self.samples, self.node_config = flops, samples, node_config

    def __repr__(self) -> str:
        return "FlowerTask"

    def trained(self, run: Any) -> Any:
        """The arrays that `run` has learned, in the form of `arrays`. The run may be opened."""
        from ._flower.first_model import layout_of

        layout = layout_of(self)
        if len(run.parameters) != len(layout.first):
            raise ValueError(f"the run has {len(run.parameters)} parameters, and the arrays have {len(layout.first)}")
        return layout.as_given(run.parameters)
