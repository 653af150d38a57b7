# SPDX-License-Identifier: Apache-2.0
"""Chunks divide the training of a round, and never multiply it."""

import sys
import unittest

from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)

DATA = {"type": "make_blobs", "n_samples": 400}
TASK = {"type": "learning", "data": DATA, "placement": {"type": "coordinator", "shards": 40}}


def run(training, protocol):
    config = {"rounds": 1, "task": TASK | {"training": training}, "miners": [{"count": 4}], "protocol": protocol}
    return WholeRun(PROGRAM, config)


class ChunkSteps(unittest.TestCase):
    def test_a_fixed_number_of_batches_is_refused(self):
        with self.assertRaisesRegex(RuntimeError, 'status 2.*/task/training/local_steps.*"local_epochs": 1'):
            run({"type": "federated_averaging", "local_steps": 5, "batch_size": 2}, {"dispatch": {}})
        with self.assertRaisesRegex(RuntimeError, 'status 2.*/task/training/batch_size.*"batch_share"'):
            run({"type": "distributed_gradient", "batch_size": 2}, {"dispatch": {}})

    def test_other_trainings_compute_as_much_as_without_chunks(self):
        for training in (
            {"type": "federated_averaging", "local_epochs": 1, "batch_size": 2},
            {"type": "federated_averaging", "local_steps": 5},
            {"type": "distributed_gradient", "batch_share": 0.5},
        ):
            whole, chunked = (
                sum(run(training, rules).column("miners", "compute_s")) for rules in ({}, {"dispatch": {}})
            )
            self.assertAlmostEqual(chunked / whole, 1, places=3, msg=training)


if __name__ == "__main__":
    unittest.main()
