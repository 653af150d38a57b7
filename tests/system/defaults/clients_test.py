# SPDX-License-Identifier: Apache-2.0
"""A round takes random numbers only for its clients. Usage: clients_test.py PROGRAM"""

import sys
import unittest
from typing import Any

from keyed_random import WORD, bits_at
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
MINERS, CLIENTS, ROUNDS = 40, 5, 6
PURPOSE_OF_CLIENTS = 66


def run(**training: Any) -> WholeRun:
    task = {
        "type": "learning",
        "data": {"type": "make_blobs", "n_samples": 10 * MINERS},
        "placement": "iid",
        "training": {"type": "federated_averaging", "clients_per_round": CLIENTS, **training},
    }
    return WholeRun(PROGRAM, {"seed": 1, "rounds": ROUNDS, "task": task, "miners": [{"count": MINERS}]}, ["--history"])


def floyd_sample(round_number: int) -> set[int]:
    """Draws the clients by Floyd's method, which takes one random number for each."""
    drawn: set[int] = set()
    for index, last in enumerate(range(MINERS - CLIENTS, MINERS)):
        miner = bits_at(index, 1, PURPOSE_OF_CLIENTS, 0, round_number) * (last + 1) // WORD
        drawn.add(last if miner in drawn else miner)
    return drawn


class Clients(unittest.TestCase):
    def test_each_client_takes_one_random_number(self) -> None:
        history = run().tables["history"]
        for number in range(1, ROUNDS + 1):
            clients = {int(row["miner"]) for row in history if int(row["round"]) == number}
            self.assertEqual(clients, floyd_sample(number))

    def test_no_key_chooses_the_method(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "status 2.*client_draw"):
            run(client_draw="sparse")


if __name__ == "__main__":
    unittest.main()
