# SPDX-License-Identifier: Apache-2.0
"""Built-in models learn from Arrays, which need no PyTorch, and are evaluated as /task/evaluation says."""

import pathlib
import tempfile
import unittest

import numpy as np

import stakemine as sm

X = np.random.default_rng(0).normal(size=(60, 2, 2))
Y = X[:, 0].argmax(axis=1)


def network(arrays, **task):
    return {"seed": 1, "rounds": 5, "task": {"type": "learning", "data": arrays, **task}, "miners": [{"count": 3}]}


class BuiltInModels(unittest.TestCase):
    def test_descend_as_numpy_does(self):
        y, ones = X[:, 0, 0] + 3, np.ones((60, 1))
        rows, weights = np.hstack([X.reshape(60, 4), ones]), np.zeros(5)
        for _ in range(5):
            weights -= 0.1 * rows.T @ (rows @ weights - y) / 60
        model = {"type": "linear_regression", "l2": 0}
        run = sm.run(
            network(sm.Arrays(X, y), model=model, training={"type": "distributed_gradient", "learning_rate": 0.1})
        )
        np.testing.assert_allclose(run.parameters, weights)
        self.assertNotIn("test_rmse", run.summary)
        self.assertIsNone(run.model)

    def test_give_each_miner_its_rows(self):
        holders = ["c"] * 10 + ["a"] * 20 + ["b"] * 30
        run = sm.run(network(sm.Arrays(X, Y, test=(X[:7], Y[:7]), miner=holders)))
        self.assertEqual((list(run.miners.name), list(run.miners.rows)), (["a", "b", "c"], [20, 30, 10]))
        self.assertEqual(run.summary["test_rows"]["count"], 7)

    def test_read_data_frames_by_their_columns(self):
        import pandas

        frame = pandas.DataFrame({"a": X[:, 0, 0], "b": X[:, 0, 1] > 0, "c": pandas.array(range(60), dtype="Int64")})
        plain = frame.to_numpy(dtype=float)
        run = sm.run(network(sm.Arrays(frame, pandas.Series(Y, dtype="Int64"), test=(frame[["c", "a", "b"]], Y))))
        self.assertEqual(run.digest, sm.run(network(sm.Arrays(plain, Y, test=(plain, Y)))).digest)
        for arrays, message in (
            (sm.Arrays(frame, Y, test=(frame[["a", "b"]], Y)), 'only the training rows of x have the column "c"'),
            (sm.Arrays(frame.assign(d="text"), Y), 'the column "d" of x has no numbers'),
            (sm.Arrays(frame.assign(c=frame.c.shift()), Y), "not finite"),
            (sm.Arrays(frame, Y, miner=pandas.Series(["a", None, "b"] * 20)), "no name for row 1"),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(network(arrays))

    def test_read_any_memory_layout(self):
        turned = np.asfortranarray(X)
        self.assertEqual(sm.run(network(sm.Arrays(turned, Y.tolist()))).digest, sm.run(network(sm.Arrays(X, Y))).digest)

    def test_refuse_arrays_that_do_not_fit(self):
        for arrays, task, message in (
            (sm.Arrays(X, Y[1:]), {}, "x has 60 rows and y has 59"),
            (sm.Arrays(X, Y, test=(X[:, 0], Y)), {}, "a test row of x"),
            (sm.Arrays(X, Y, test=X), {}, r"the pair \(x, y\)"),
            (sm.Arrays(X * np.nan, Y), {}, "not finite"),
            (sm.Arrays([[1], [1, 2]], [0, 1]), {}, "x is no array"),
            (sm.Arrays(X, Y - 1), {}, "the class -1"),
            (sm.Arrays(X, Y + 0.5), {}, "the model predicts classes"),
            (sm.Arrays(X, X), {"model": "linear_regression"}, "several numbers"),
            (sm.Arrays(Y + 2**30, Y), {"precision": "float32"}, "float32 would round"),
            (sm.Arrays(X, Y, miner=[0]), {}, "miner has the shape"),
            (sm.Arrays(X, Y, miner=Y), {}, "has 2 values"),
            (sm.Arrays(X, Y, miner=Y), {"placement": "iid"}, "/task/placement: `miner`"),
        ):
            with self.subTest(message), self.assertRaisesRegex(sm.ConfigError, message):
                sm.run(network(arrays, **task))


class Evaluation(unittest.TestCase):
    CONFIG = {
        **network(sm.Arrays(X, Y, test=(X[:20], Y[:20]))),
        "rounds": 7,
        "miners": [{"count": 3}, {"count": 1, "behavior": "sign_flip"}],
    }

    def test_can_skip_rounds_and_training_rows_without_changing_the_run(self):
        whole = sm.run(self.CONFIG)
        run = sm.run(self.CONFIG, set={"/task/evaluation": {"every": 3, "train_loss": False}})
        self.assertEqual(run.digest, whole.digest)
        self.assertEqual(run.rounds.test_loss.dropna().to_dict(), whole.rounds.test_loss[[3, 6, 7]].to_dict())
        self.assertEqual(run.summary["test_accuracy"], whole.summary["test_accuracy"])
        self.assertNotIn("train_loss", run.summary)

    def test_keeps_the_rounds_of_baselines_right(self):
        with tempfile.TemporaryDirectory() as folder:
            for every in (1, 3):
                sm.run(self.CONFIG, set={"/task/evaluation/every": every}, out=f"{folder}/{every}")
            whole, some = (pathlib.Path(folder, every, "baselines.csv").read_text().splitlines() for every in "13")
        self.assertEqual(some, [line for line in whole if line.split(",")[1] in ("round", "3", "6", "7")])


if __name__ == "__main__":
    unittest.main()
