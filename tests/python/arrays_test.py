# SPDX-License-Identifier: Apache-2.0
"""Arrays keep their numbers on the way into the module and out of it. CI runs this with NumPy 1 and with NumPy 2."""

import os
import unittest

import numpy as np

import stakemine as sm

BLOBS = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "learning", "data": "make_blobs", "placement": "iid", "training": "federated_averaging"},
    "miners": [{"count": 4}],
}


class Arrays(unittest.TestCase):
    def assert_is_vector(self, array):
        self.assertEqual(array.strides, (array.itemsize,))
        self.assertGreater(len(set(array.tolist())), 1)

    @unittest.skipUnless("STAKEMINE_EXPECTED_NUMPY" in os.environ, "any version of NumPy will do")
    def test_come_from_the_expected_numpy(self):
        self.assertEqual(np.__version__.split(".")[0], os.environ["STAKEMINE_EXPECTED_NUMPY"])

    def test_are_returned_with_all_their_numbers(self):
        self.assertEqual(sm.aggregate("mean", [[1, 2, 3], [3, 4, 5]]).tolist(), [2, 3, 4])
        self.assertEqual(sm.tree_sum([[1, 2, 3], [3, 4, 5]]).tolist(), [4, 6, 8])
        self.assertEqual(sm.tree_sum(np.arange(8).reshape(2, 2, 2)).tolist(), [[4, 6], [8, 10]])

    def test_are_read_in_any_type_and_layout(self):
        rows = np.array([[1, 2, 3], [3, 4, 5]])
        for updates in (rows.astype("f4"), rows.astype(">f8"), np.asfortranarray(rows), rows.repeat(2, axis=1)[:, ::2]):
            with self.subTest(dtype=updates.dtype, strides=updates.strides):
                self.assertEqual(sm.aggregate("mean", updates).tolist(), [2, 3, 4])

    def test_of_a_run_show_each_parameter_and_miner(self):
        run = sm.run(BLOBS, set={"/miners": [{"count": 1, "stake": 1}, {"count": 1, "stake": 3}]})
        self.assert_is_vector(run.parameters)
        self.assertEqual(len(run.miners.drop_duplicates("group")), 2)

    def test_reach_a_function_whole(self):
        miners, vectors = [], []

        def step(t):
            vectors.extend([t.labels, t.gradient(t.parameters)])
            return -0.5 * t.gradient(t.parameters)

        def rule(r):
            miners.append(r.miners.tolist())
            return r.updates[0]

        sm.run(BLOBS, set={"/task/training": step, "/aggregation": rule})
        self.assertEqual(miners, 2 * [[0, 1, 2, 3]])
        self.assertTrue(vectors)
        for vector in vectors:
            self.assert_is_vector(vector)


if __name__ == "__main__":
    unittest.main()
