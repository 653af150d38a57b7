# SPDX-License-Identifier: Apache-2.0
"""A FlowerTask gives what Flower's own loop gives. Without Flower, the classes in `stand_ins` take its place."""

import copy
import importlib.util
import logging
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import types
import unittest
import warnings

import stakemine as sm
from stakemine._flower.messages import sent_by

import manual_examples
import numpy as np

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow  # noqa: E402
from needs import needs_module  # noqa: E402

os.environ["FLWR_TELEMETRY_ENABLED"] = "0"
HAS_FLOWER = importlib.util.find_spec("flwr") is not None
sys.path.append(str(pathlib.Path(__file__).with_name("stand_ins")))

from flwr.app import Array, ArrayRecord, ConfigRecord, Context, Error, Message, MetricRecord, RecordDict  # noqa: E402
from flwr.client import ClientApp, NumPyClient  # noqa: E402
from flwr.server import strategy as older  # noqa: E402
from flwr.serverapp import strategy as strategies  # noqa: E402

logging.getLogger("flwr").setLevel(logging.ERROR)
ROWS = (10, 20, 30, 40, 100)
FIRST = [np.zeros((3, 1)), np.zeros(1)]


def rows_of(miner):
    rng = np.random.default_rng(miner)
    x = rng.normal(size=(ROWS[miner], 3))
    return x, x @ [[1.0], [-2.0], [miner / 4]] + 1


def step(arrays, miner, rate):
    (weights, bias), (x, y) = arrays, rows_of(miner)
    error = x @ weights + bias - y
    return [weights - rate * x.T @ error / len(x), bias - rate * error.mean(0)], float(np.mean(error**2))


def make_app(*, draws=False):
    """Each node counts its rounds in its state, and takes smaller steps with each."""
    app = ClientApp()

    @app.train()
    def train(message, context):
        miner, config = context.node_config["partition-id"], message.content["config"]
        done = context.state["own"]["rounds"] if "own" in context.state else 0
        context.state["own"] = ConfigRecord({"rounds": done + 1})
        rate = config["lr"] * context.run_config["factor"] / (1 + done) / (1 + config.get("proximal-mu", 0))
        rate *= random.random() + np.random.rand() if draws else 1 + config["server-round"] / 10
        arrays, loss = step(message.content["arrays"].to_numpy_ndarrays(), miner, rate)
        metrics = MetricRecord({"num-examples": ROWS[miner], "train_loss": loss})
        return Message(RecordDict({"arrays": ArrayRecord(arrays), "metrics": metrics}), reply_to=message)

    @app.evaluate()
    def evaluate(message, context):
        miner = context.node_config["partition-id"]
        loss = step(message.content["arrays"].to_numpy_ndarrays(), miner, 0)[1]
        rounds = context.state["own"]["rounds"] if "own" in context.state else 0
        metrics = {"num-examples": ROWS[miner], "eval_loss": loss, "eval_acc": miner / 10, "own rounds": rounds}
        return Message(RecordDict({"metrics": MetricRecord(metrics)}), reply_to=message)

    return app


class Client(NumPyClient):
    def __init__(self, miner):
        self.miner, self.calls = miner, 0

    def fit(self, parameters, config):
        self.calls += 1
        arrays, loss = step(parameters, self.miner, config["lr"])
        return arrays, ROWS[self.miner], {"loss": loss}


class Decaying(strategies.FedAvg):
    """Halves the learning rate in the config in every second round, and lowers it by a factor that it keeps."""

    factor = 1.0

    def configure_train(self, server_round, arrays, config, grid):
        self.factor *= 0.9
        config["lr"] *= self.factor if server_round % 2 else 0.5
        return super().configure_train(server_round, arrays, config, grid)


def task_of(app=None, arrays=FIRST, **options):
    return sm.FlowerTask(app or make_app(), arrays, run_config={"factor": 2}, train_config={"lr": 0.1}, **options)


def network(task, **more):
    return {"seed": 1, "rounds": 4, "miners": [{"count": 4}, {"count": 1}], "task": task, **more}


def flower_loop(strategy):
    """The rounds as `Strategy.start` makes them."""
    app, arrays, nodes = make_app(), ArrayRecord(FIRST), range(len(ROWS))
    contexts = [Context(0, node, {"partition-id": node}, RecordDict(), {"factor": 2}) for node in nodes]
    grid, config = types.SimpleNamespace(get_node_ids=lambda: nodes), ConfigRecord({"lr": 0.1})
    for number in range(1, 5):
        with sent_by(1):
            messages = strategy.configure_train(number, arrays, config, grid)
        replies = [app(message, contexts[message.metadata.dst_node_id]) for message in messages]
        arrays, _ = strategy.aggregate_train(number, replies)
    return arrays.to_numpy_ndarrays()


def plain_averaging(rate_of):
    arrays = FIRST
    for number in range(1, 5):
        trained = [step(arrays, miner, rate_of(number))[0] for miner in range(5)]
        arrays = [np.average(layer, axis=0, weights=ROWS) for layer in zip(*trained)]
    return arrays


class Case(unittest.TestCase):
    def assert_same(self, arrays, expected):
        self.assertEqual(
            [(array.shape, array.dtype) for array in arrays], [(array.shape, array.dtype) for array in expected]
        )
        for array, other in zip(arrays, expected):
            np.testing.assert_allclose(array, other, rtol=0, atol=1e-12)


class EqualsFlower(Case):
    def test_with_each_strategy(self):
        all_strategies = [strategies.FedAvg(), strategies.FedAdam(), strategies.FedMedian()]
        all_strategies += [strategies.FedProx(proximal_mu=1.0), Decaying()]
        if HAS_FLOWER:
            all_strategies += [strategies.Krum(), strategies.FedYogi(), strategies.FedAvgM(server_momentum=0.5)]
        for strategy in all_strategies:
            with self.subTest(type(strategy).__name__), warnings.catch_warnings():
                warnings.simplefilter("error")
                self.assert_same(
                    sm.run(network(task_of(strategy=strategy))).model, flower_loop(copy.deepcopy(strategy))
                )

    def test_with_the_rule_of_the_config(self):
        self.assert_same(sm.run(network(task_of())).model, flower_loop(strategies.FedAvg()))
        median = {"type": "coordinate_median", "weighting": "equal"}
        self.assert_same(sm.run(network(task_of(), aggregation=median)).model, flower_loop(strategies.FedMedian()))

    def test_with_clients_that_can_only_fit(self):
        clients = [Client(miner) for miner in range(5)]
        app = ClientApp(client_fn=lambda context: Client(context.node_config["partition-id"]).to_client())
        for given in (clients, app):
            run = sm.run(network(sm.FlowerTask(given, FIRST, train_config=lambda number: {"lr": 0.1 / number})))
            self.assert_same(run.model, plain_averaging(lambda number: 0.1 / number))
            self.assertNotIn("test_loss", run.rounds)
        self.assertEqual([client.calls for client in clients], [4] * 5)

    def test_with_an_older_strategy_that_reads_the_metrics(self):
        losses = []
        strategy = older.FedAvg(
            on_fit_config_fn=lambda number: {"lr": 0.1 * number},
            fit_metrics_aggregation_fn=lambda replies: losses.append([metrics["loss"] for _, metrics in replies]) or {},
        )
        run = sm.run(network(sm.FlowerTask([Client(miner) for miner in range(5)], FIRST, strategy=strategy)))
        self.assert_same(run.model, plain_averaging(lambda number: 0.1 * number))
        self.assertEqual(losses[0], [step(FIRST, miner, 0)[1] for miner in range(5)])


class Runs(Case):
    def test_assume_no_hostile_share_for_a_strategy(self):
        run = sm.run(network(task_of(strategy=strategies.FedAvg()), rounds=1))
        self.assertNotIn("hostile", run.summary["aggregation"])

    def test_take_time_and_measures_from_the_counts(self):
        run = sm.run(network(task_of(flops=1e9)), set={"/miners/0/speed": "1 Gflop/s", "/miners/1/speed": "2 Gflop/s"})
        np.testing.assert_allclose(run.miners.compute_s, [40, 80, 120, 160, 200])
        losses = [step(run.model, miner, 0)[1] for miner in range(5)]
        self.assertAlmostEqual(run.rounds.test_loss.iloc[-1], np.average(losses, weights=ROWS))
        self.assertAlmostEqual(run.summary["test_accuracy"], np.average(np.arange(5) / 10, weights=ROWS))
        self.assertAlmostEqual(run.rounds.train_loss.iloc[3], run.rounds.test_loss.iloc[2])
        self.assertEqual(run.rounds.test_own_rounds.tolist(), [1, 2, 3, 4])

    def test_combine_metrics_with_the_function_of_the_strategy(self):
        class Tested(Client):
            def evaluate(self, parameters, config):
                return 2.0, ROWS[self.miner], {"accuracy": self.miner / 10}

        strategy = older.FedAvg(on_fit_config_fn=lambda _: {"lr": 0.1}, fit_metrics_aggregation_fn=lambda _: {})
        strategy.evaluate_metrics_aggregation_fn = lambda replies: {
            "accuracy": max(metrics["accuracy"] for _, metrics in replies),
            "rows": sum(count for count, _ in replies),
        }
        newer = strategies.FedAvg()
        newer.evaluate_metrics_aggr_fn = lambda records, count: {
            "eval_acc": max(record["metrics"]["eval_acc"] for record in records),
            "rows": sum(record["metrics"][count] for record in records),
        }
        for task in (sm.FlowerTask([*map(Tested, range(5))], FIRST, strategy=strategy), task_of(strategy=newer)):
            last = sm.run(network(task)).rounds.iloc[-1]
            self.assertEqual((last.test_accuracy, last.test_rows), (0.4, sum(ROWS)))
            self.assertGreater(last.test_loss, 0)

    def test_do_not_take_a_validation_for_the_training_or_the_test(self):
        class Validating(NumPyClient):
            def fit(self, parameters, config):
                return parameters, 1, {"val_loss": 9.0, "train_loss": 1.0}

            def evaluate(self, parameters, config):
                return 2.0, 1, {"val_acc": 0.25, "test_acc": 0.75}

        last = sm.run(network(sm.FlowerTask([Validating()] * 5, FIRST))).rounds.iloc[-1]
        self.assertEqual((last.train_loss, last.test_accuracy, last.test_val_acc), (1, 0.75, 0.25))

    def test_call_only_the_clients_that_were_drawn(self):
        clients = [Client(miner) for miner in range(5)]
        task = sm.FlowerTask(clients, FIRST, train_config={"lr": 0.1})
        sm.run({"rounds": 4, "miners": [{"count": 5}], "task": task}, set={"/task/training/clients_per_round": 2})
        self.assertEqual(sum(client.calls for client in clients), 8)

    def test_evaluate_centrally(self):
        for evaluate, last in (
            (lambda number, arrays: MetricRecord({"loss": number + float(arrays[1][0])}), lambda bias: 4 + bias),
            (lambda number, arrays, config: (arrays[1][0], {}), lambda bias: bias),
            (lambda arrays: {"loss": -arrays[1][0]}, lambda bias: -bias),
        ):
            run = sm.run(network(task_of(evaluate=evaluate)))
            self.assertAlmostEqual(run.rounds.test_loss.iloc[-1], last(run.model[1][0]))

    def test_keep_forms_types_and_shapes(self):
        class Counter(NumPyClient):
            def fit(self, parameters, config):
                seen.append([(array.dtype, array.shape) for array in parameters])
                return [array + 1 for array in parameters], 1 + np.random.randint(9), {}

        seen, first = [], {"weight": np.zeros((2, 2), np.float32), "count": np.array(3), "small": np.ones(2, np.int8)}
        for arrays in (first, ArrayRecord({name: Array(array) for name, array in first.items()})):
            run = sm.run(network(sm.FlowerTask([Counter()] * 5, arrays)))
            self.assertEqual((type(run.model), list(run.model)), (type(arrays), list(first)))
            trained = [array.numpy() if isinstance(array, Array) else array for array in run.model.values()]
            self.assert_same(trained, [np.array(array + 4, array.dtype) for array in first.values()])
        self.assertEqual(seen, [[(array.dtype, array.shape) for array in first.values()]] * 40)

    def test_repeat_what_the_app_draws_and_leave_the_generators_alone(self):
        config, states = network(task_of(make_app(draws=True))), (random.getstate(), np.random.get_state()[1].tolist())
        first = sm.run(config)
        self.assertEqual((random.getstate(), np.random.get_state()[1].tolist()), states)
        random.random(), np.random.rand()
        self.assertEqual(sm.run(config, threads=3).digest, first.digest)
        self.assertFalse(np.allclose(sm.run(config, seed=2).parameters, first.parameters))

    def test_resume_with_the_state_of_clients_and_strategy(self):
        def stop(r):
            if r.round == 2:
                raise StopIteration

        for strategy in (strategies.FedAdam(), Decaying()):
            config = network(task_of(strategy=strategy), rounds=30)
            whole = sm.run(config)
            with tempfile.TemporaryDirectory() as folder:
                self.assertLess(sm.run(config, out=f"{folder}/run", on_round=stop).summary["rounds"], 30)
                self.assertEqual(sm.run(config, out=f"{folder}/run", resume=True).digest, whole.digest)
                self.assert_same(config["task"].trained(sm.open(f"{folder}/run")), whole.model)

    def test_let_a_strategy_configure_rounds_without_updates(self):
        config = network(task_of(strategy=Decaying()), faults={"loss": {"rate": 0.6}}, protocol={"deadline": "2 s"})
        with warnings.catch_warnings():
            warnings.filterwarnings("error", "/task: the strategy")
            run = sm.run(config, rounds=8)
        self.assertIn(0, run.rounds.parameter_norm.diff().tolist()[:-1])

    def test_keep_counters_out_of_compression_and_clipping(self):
        class Counting(NumPyClient):
            def fit(self, parameters, config):
                return [parameters[0] + 0.01, parameters[1] + 50], 1, {}

        task = sm.FlowerTask([Counting()] * 5, [np.zeros(3), np.array(0)])
        for changes in (
            {"/exchange/compression": [{"type": "quantize", "bits": 8}]},
            {"/exchange/download_compression": [{"type": "quantize", "bits": 8}]},
            {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 0}},
        ):
            with self.subTest(changes), self.assertWarnsRegex(RuntimeWarning, 'counters such as the array "1"'):
                np.testing.assert_allclose(sm.run(network(task), set=changes).model[0], 0.04, rtol=1e-6)

    def test_go_on_if_an_attack_ruins_the_model(self):
        task = task_of(arrays=[array.astype(np.float32) for array in FIRST], strategy=strategies.FedAvg())
        with self.assertWarnsRegex(RuntimeWarning, "strategy's model was not finite"):
            run = sm.run(network(task), set={"/miners/1/behavior": {"type": "sign_flip", "scale": 1e15}})
        self.assertEqual(run.summary["rounds"], 4)

    def test_give_each_baseline_its_own_state(self):
        def train(message, context):
            rounds.append((message.content["config"]["server-round"], context.state.get("own", {}).get("rounds", 0)))
            return inner(message, context)

        rounds, inner, app = [], make_app(), ClientApp()
        app.train()(train)
        sm.run(network(task_of(app, strategy=strategies.FedAdam())), set={"/miners/1/behavior": "sign_flip"})
        self.assertGreater(rounds.count((1, 0)), 5)
        self.assertEqual({number - done for number, done in rounds}, {1})

    @needs_module("cloudpickle")
    @slow
    def test_have_the_same_digest_with_workers(self):
        config = network(task_of(make_app(draws=True), strategy=strategies.FedAdam()))
        self.assertEqual(sm.run(config, workers=2).digest, sm.run(config).digest)

    def test_print_what_the_manual_shows(self):
        manual_examples.check_example(self, "code/flower.md")


class Mistakes(unittest.TestCase):
    def test_are_refused(self):
        class Tuning(strategies.FedAvg):
            def configure_train(self, server_round, arrays, config, grid):
                return [Message(RecordDict({"arrays": arrays, "config": config}), 1, "train.tune")]

        for config, message in (
            (network(sm.FlowerTask(make_app())), "arrays is missing"),
            (network(task_of(arrays=np.zeros(3))), "arrays is not legal"),
            (network(sm.FlowerTask([Client(0)], FIRST)), "1 clients; expected one for each of the 5 miners"),
            (network(task_of([Client(0)] * 5)), "run_config has no effect"),
            (network(task_of(strategy=strategies.FedAvg)), r"such as FedAvg\(\)"),
            (network(task_of(strategy=strategies.FedAvg()), aggregation="krum"), "^/aggregation: .*strategy"),
            (network(task_of(strategy=strategies.FedAvg()), exchange="gossip"), "remove the FlowerTask's strategy"),
            (network(task_of(strategy=Tuning())), 'messages of the type "train.tune"'),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(config)

    def test_in_a_reply_end_the_run(self):
        for reply, message in (
            ({"error": Error(0, "out of memory")}, "out of memory"),
            ({"content": RecordDict({"arrays": ArrayRecord(FIRST)})}, "num-examples"),
            ({"content": RecordDict({"a": ArrayRecord(FIRST[:1]), "m": MetricRecord({"num-examples": 1})})}, "shapes"),
        ):
            app = ClientApp()
            app.train()(lambda message, context, reply=reply: Message(**reply, reply_to=message))
            with self.subTest(message), self.assertRaisesRegex((ValueError, RuntimeError), message):
                sm.run(network(task_of(app)))

    def test_a_strategy_that_samples_gets_a_warning(self):
        with self.assertWarnsRegex(RuntimeWarning, "would choose 2 of the 5 clients.*clients_per_round"):
            task = task_of(strategy=strategies.FedAvg(fraction_train=0.4))
            sm.run(network(task), set={"/task/training/clients_per_round": 3})

    def test_fractions_in_an_array_of_integers_end_the_run(self):
        with self.assertRaisesRegex(ValueError, 'fractions in the array "1".*real numbers'):
            sm.run(network(task_of(arrays=[FIRST[0], np.array([0])])))

    def test_a_strategy_gets_a_warning_for_what_is_not_simulated(self):
        class Looping(strategies.FedAvg):
            def start(self, grid, initial_arrays):
                return []

        class Choosing(strategies.FedAvg):
            def aggregate_train(self, server_round, replies):
                best = min(replies, key=lambda reply: reply.content["metrics"]["train_loss"])
                return super().aggregate_train(server_round, [best])

        class Shrinking(strategies.FedAvg):
            def configure_train(self, server_round, arrays, config, grid):
                smaller = ArrayRecord([0.9 * array for array in arrays.to_numpy_ndarrays()])
                return super().configure_train(server_round, smaller, config, grid)

        private = {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 1}}
        tree = {"/exchange": {"type": "tree", "aggregators": 2}}
        for strategy, changes, message in (
            (Looping(), {}, "does not call your strategy's `start`"),
            (Shrinking(), {}, "sends other arrays than the shared model"),
            (Choosing(), private, "metrics without noise"),
            (strategies.FedAdam(), tree, "every parent of the tree applies the strategy"),
        ):
            with self.subTest(message):
                with self.assertWarnsRegex(RuntimeWarning, message):
                    sm.run(network(task_of(strategy=strategy)), set=changes)
                with warnings.catch_warnings():
                    warnings.filterwarnings("error", "/task")
                    sm.run(network(task_of(strategy=strategies.FedAvg())), set=changes)

    def test_without_flower_say_what_to_install(self):
        script = (
            "import sys, stakemine as sm; assert 'flwr' not in sys.modules; sys.modules['flwr'] = None;"
            "sm.run({'rounds': 1, 'miners': [{}], 'task': sm.FlowerTask(print, [[0.0]])})"
        )
        self.assertIn(
            "pip install flwr", subprocess.run([sys.executable, "-c", script], capture_output=True).stderr.decode()
        )


if __name__ == "__main__":
    unittest.main()
