# SPDX-License-Identifier: Apache-2.0
"""The orders that a round draws for ties and for unequal shards. The reference takes them as an input."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from keyed_random import GOLDEN_RATIO, WORD, bits_at, first_bits  # noqa: E402

PURPOSE_OF_TIES, TIE_OF_TURNS, PURPOSE_OF_RANGES = 47, 3, 48


def split_mix(bits: int) -> int:
    for shift, factor in ((30, 0xBF58476D1CE4E5B9), (27, 0x94D049BB133111EB), (31, 1)):
        bits = (bits ^ (bits >> shift)) * factor % WORD
    return bits


def draws_for_ranges(seed: int, round_number: int, miners: int) -> list[float]:
    return [bits_at(index, seed, PURPOSE_OF_RANGES, 0, round_number) / WORD for index in range(miners)]


def drawn_order(seed: int, round_number: int, miners: int) -> list[int]:
    start = first_bits(seed, PURPOSE_OF_TIES, TIE_OF_TURNS, round_number)
    return sorted(range(miners), key=lambda miner: split_mix((start + miner * GOLDEN_RATIO) % WORD))
