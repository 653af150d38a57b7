# SPDX-License-Identifier: Apache-2.0
"""The order that a round of `dispatch` draws for ties. The reference takes it as an input."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from keyed_random import GOLDEN_RATIO, WORD, first_bits  # noqa: E402

PURPOSE_OF_TIES, TIE_OF_TURNS = 47, 3


def split_mix(bits: int) -> int:
    for shift, factor in ((30, 0xBF58476D1CE4E5B9), (27, 0x94D049BB133111EB), (31, 1)):
        bits = (bits ^ (bits >> shift)) * factor % WORD
    return bits


def drawn_order(seed: int, round_number: int, miners: int) -> list[int]:
    start = first_bits(seed, PURPOSE_OF_TIES, TIE_OF_TURNS, round_number)
    return sorted(range(miners), key=lambda miner: split_mix((start + miner * GOLDEN_RATIO) % WORD))
