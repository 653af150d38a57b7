# SPDX-License-Identifier: Apache-2.0
"""Apps and strategies that rely on Flower's runtime: new processes for a run, whole replies, and one strategy."""

import concurrent.futures
import functools
import math
import multiprocessing
import pathlib
import sys
import tempfile
import unittest
import warnings

import stakemine as sm

import numpy as np
from flower_test import (
    ArrayRecord,
    ClientApp,
    ConfigRecord,
    Message,
    MetricRecord,
    NumPyClient,
    RecordDict,
    older,
    strategies,
)
from flwr import common

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from needs import needs_module  # noqa: E402

PRIVATE = {"/privacy": {"unit": "miner", "clip": 1, "noise_multiplier": 1}}
CACHING_MODULE = """
import numpy as np
parts = None
def load(index, count):
    global parts
    if parts is None:
        parts = np.array_split(np.arange(100.0), count)
    return parts[index]
"""


def part_of(index, count):
    return np.array_split(np.arange(100.0), count)[index]


def mean_app(load=part_of):
    """The weighted mean of the replies is 49.5, and that of the lower half is 24.5."""
    app = ClientApp()

    @app.train()
    def train(message, context):
        rows = load(context.node_config["partition-id"], context.node_config["num-partitions"])
        rows = rows + context.node_config.get("shift", 0) + message.content["config"].get("shift", 0)
        metrics = {"num-examples": len(rows), "train_loss": rows.mean(), "acc": int(message.metadata.group_id) / 10}
        reply = {"arrays": ArrayRecord([rows.mean(keepdims=True)]), "metrics": MetricRecord(metrics)}
        return Message(RecordDict({**reply, "flags": ConfigRecord({"low": bool(rows.mean() < 50)})}), reply_to=message)

    @app.evaluate()
    def evaluate(message, context):
        score = context.node_config["partition-id"] * message.content["config"].get("factor", 1)
        return Message(RecordDict({"own": MetricRecord({"num-examples": 1, "score": score})}), reply_to=message)

    return app


def network(clients=None, miners=4, rounds=2, **options):
    task = sm.FlowerTask(clients or mean_app(), options.pop("arrays", [np.zeros(1)]), **options)
    return {"seed": 1, "rounds": rounds, "miners": [{"count": miners - 1}, {"count": 1}], "task": task}


def result(config, **options):
    return sm.run(config, **options).parameters[0]


def keeping(is_kept):
    class Keeping(strategies.FedAvg):
        def aggregate_train(self, number, replies):
            return super().aggregate_train(number, [reply for reply in replies if is_kept(reply.content)])

    return Keeping()


class Remembering(NumPyClient):
    def __init__(self):
        self.calls, self.velocity, self.rng = 0, np.zeros(1), np.random.default_rng(0)

    def fit(self, parameters, config):
        self.calls += 1
        self.velocity += self.rng.random()
        return [parameters[0] + self.velocity / self.calls], 1, {"loss": float(self.calls)}


class State(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        pathlib.Path(folder.name, "caching.py").write_text(CACHING_MODULE)
        sys.path.append(folder.name)

    @staticmethod
    def from_module(index, count):
        import caching

        return caching.load(index, count)

    def test_no_cache_outlives_its_run(self):
        class Holder:
            count = None

        def from_class(index, count):
            Holder.count = Holder.count or count
            return part_of(index, Holder.count)

        def from_dict(index, count):
            return known.setdefault(index, part_of(index, count))

        def from_function(index, count):
            known["count"] = count
            return cached(index)

        known, cached = {}, functools.cache(lambda index: part_of(index, known["count"]))
        for load in (self.from_module, from_class, from_dict, from_function):
            with self.subTest(load.__name__):
                app = mean_app(load)
                np.testing.assert_allclose([result(network(app, miners)) for miners in (10, 2, 5)], 49.5)

    def test_a_sweep_over_the_number_of_nodes_is_right(self):
        for threads in (1, 2):
            axes, config = {"/miners/0/count": [9, 1, 4]}, network(mean_app(self.from_module))
            sweep = sm.sweep(config, axes, seeds=1, threads=threads, metrics=["train_loss", "train_accuracy"])
            np.testing.assert_allclose(sweep.runs[["train_loss", "train_accuracy"]], [[49.5, 0.2]] * 3)

    @needs_module("cloudpickle")
    def test_no_cache_outlives_its_run_in_a_worker(self):
        app = mean_app(self.from_module)
        with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
            np.testing.assert_allclose([result(network(app, miners), workers=pool) for miners in (5, 2)], 49.5)

    def test_clients_begin_each_run_and_baseline_as_they_were_given(self):
        clients = [Remembering() for _ in range(4)]
        plain = result(network(clients))
        attacked = sm.run(network(clients), set={"/miners/1/behavior": "sign_flip"})
        self.assertEqual({baseline["train_loss"] for baseline in attacked.summary["attack"]["baselines"]}, {2})
        self.assertEqual([client.calls for client in clients], [2] * 4)
        self.assertEqual(result(network(clients)), plain)
        clients[0].calls = 100
        result(network(clients))
        self.assertEqual([client.calls for client in clients], [102, 2, 2, 2])

    def test_attributes_are_in_checkpoints(self):
        def stop(r):
            if r.round == 2:
                raise StopIteration

        def config():
            return network([Remembering() for _ in range(4)], rounds=30)

        with tempfile.TemporaryDirectory() as folder, warnings.catch_warnings():
            warnings.simplefilter("error", RuntimeWarning)
            self.assertLess(sm.run(config(), out=f"{folder}/run", on_round=stop).summary["rounds"], 30)
            self.assertEqual(result(config(), out=f"{folder}/run", resume=True), result(config()))


class Clients(unittest.TestCase):
    def test_get_their_node_config(self):
        for given in ({"shift": 1.5}, [{"shift": miner} for miner in range(4)], lambda miner: {"shift": miner}):
            self.assertEqual(result(network(node_config=given)), 51)
        for given, message in (([{}], "has 1 dicts"), ("path", "expected a dict")):
            with self.assertRaisesRegex(sm.ConfigError, message):
                result(network(node_config=given))

    def test_report_their_training(self):
        np.testing.assert_allclose(sm.run(network()).rounds.train_accuracy, [0.1, 0.2])

    def test_are_as_many_as_the_strategy_samples(self):
        with warnings.catch_warnings():
            warnings.simplefilter("error", RuntimeWarning)
            run = sm.run(network(miners=10, strategy=strategies.FedAvg(fraction_train=0.39)))
        self.assertEqual(run.rounds.participants.tolist(), [3, 3])

    def test_with_convolutions_need_their_work(self):
        with self.assertWarnsRegex(RuntimeWarning, "too few for convolutions"):
            result(network([Remembering()] * 4, arrays=[np.zeros((1, 1, 3, 3))]))


class Strategies(unittest.TestCase):
    def test_get_whole_replies(self):
        for is_kept in (lambda reply: reply["metrics"].get("train_loss", 0) < 50, lambda reply: reply["flags"]["low"]):
            self.assertEqual(result(network(strategy=keeping(is_kept))), 24.5)

    def test_remember_a_round_without_a_model(self):
        class Waiting(strategies.FedAvg):
            calls = 0

            def aggregate_train(self, number, replies):
                self.calls += 1
                return super().aggregate_train(number, replies) if self.calls > 1 else (None, None)

        self.assertEqual(sm.run(network(strategy=Waiting())).rounds.parameter_norm.tolist(), [0, 49.5])

    def test_pass_on_what_they_have_aggregated_and_evaluated(self):
        class Steering(strategies.FedAvg):
            shift = 0

            def configure_train(self, number, arrays, config, grid):
                return super().configure_train(number, arrays, ConfigRecord({"shift": self.shift}), grid)

            def aggregate_train(self, number, replies):
                self.shift += len(replies)
                return super().aggregate_train(number, replies)

            def configure_evaluate(self, number, arrays, config, grid):
                content = RecordDict({"arrays": arrays, "config": ConfigRecord({"factor": 100})})
                return [Message(content, node, "evaluate") for node in grid.get_node_ids()[:3]]

            def aggregate_evaluate(self, number, replies):
                self.shift += max(reply.content["own"]["score"] for reply in replies)
                return MetricRecord({"shift": self.shift})

        self.assertEqual(result(network(strategy=Steering())), 49.5 + 204)
        # The measures of an attack also try the strategy, on three replies.
        for changes in ({}, {"/miners/1/behavior": "sign_flip"}):
            self.assertEqual(sm.run(network(strategy=Steering()), set=changes).rounds.test_shift.tolist(), [204, 408])

    def test_of_the_older_kind_have_each_hook_called_once(self):
        class Adding(NumPyClient):
            def get_properties(self, config):
                return {"cores": 3}

            def fit(self, parameters, config):
                return [parameters[0] + config["rate"]], 1, {}

            def evaluate(self, parameters, config):
                return 2.0, 1, {}

        class Asking(older.FedAvg):
            def initialize_parameters(self, client_manager):
                self.cores = 0
                return common.ndarrays_to_parameters([np.full(1, 10.0)])

            def aggregate_evaluate(self, number, results, failures):
                for proxy, _ in results:
                    self.cores += proxy.get_properties(common.GetPropertiesIns({}), None, 0).properties["cores"]
                return sum(reply.loss for _, reply in results), {}

            def evaluate(self, number, parameters):
                return None, {"cores": self.cores}

        def halve(number):
            remembered["rate"] /= 2
            return dict(remembered)

        remembered = {"rate": 1.0}
        strategy = Asking(on_fit_config_fn=halve, fit_metrics_aggregation_fn=lambda replies: {})
        for clients in ([Adding()] * 4, ClientApp(client_fn=lambda context: Adding().to_client())):
            run = sm.run(network(clients, arrays=None, strategy=strategy))
            self.assertEqual((run.parameters[0], run.rounds.test_loss.iloc[-1]), (10.75, 8))
            self.assertEqual(run.rounds.test_cores.tolist(), [0, 12])

    def test_that_read_metrics_have_no_epsilon(self):
        with self.assertWarnsRegex(RuntimeWarning, "epsilon is infinite"):
            run = sm.run(network(strategy=keeping(lambda reply: reply["flags"]["low"])), set=PRIVATE)
        self.assertEqual({*run.miners.epsilon, float(run.summary["privacy"]["epsilon"])}, {math.inf})
        self.assertIn("figures without noise", str(run.findings))
        self.assertLess(sm.run(network(strategy=strategies.FedAvg()), set=PRIVATE).summary["privacy"]["epsilon"], 10)

    def test_save_the_private_model_last(self):
        class Saving(strategies.FedAvg):
            def aggregate_train(self, number, replies):
                arrays, metrics = super().aggregate_train(number, replies)
                saved["strategy"] = arrays.to_numpy_ndarrays()[0][0]
                return arrays, metrics

        saved = {}
        config = network(strategy=Saving(), evaluate=lambda arrays: saved.update(evaluate=arrays[0][0]))
        with self.assertWarns(RuntimeWarning):
            private = result(config, set=PRIVATE)
        np.testing.assert_allclose([saved["strategy"], saved["evaluate"]], private)


if __name__ == "__main__":
    unittest.main()
