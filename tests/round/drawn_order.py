# SPDX-License-Identifier: Apache-2.0
"""The order that a round of `dispatch` draws for ties. The reference takes it as an input."""

WORD = 2**64
GOLDEN_RATIO = 0x9E3779B97F4A7C15
PURPOSE_OF_TIES, TIE_OF_TURNS = 47, 3


def philox(counter: list[int], key: list[int]) -> int:
    for _ in range(10):
        first = divmod(0xD2E7470EE14C6C93 * counter[0], WORD)
        second = divmod(0xCA5A826395121157 * counter[2], WORD)
        counter = [second[0] ^ counter[1] ^ key[0], second[1], first[0] ^ counter[3] ^ key[1], first[1]]
        key = [(key[0] + GOLDEN_RATIO) % WORD, (key[1] + 0xBB67AE8584CAA73B) % WORD]
    return counter[0]


def split_mix(bits: int) -> int:
    for shift, factor in ((30, 0xBF58476D1CE4E5B9), (27, 0x94D049BB133111EB), (31, 1)):
        bits = (bits ^ (bits >> shift)) * factor % WORD
    return bits


def drawn_order(seed: int, round_number: int, miners: int) -> list[int]:
    start = philox([0, TIE_OF_TURNS, round_number, 0], [seed, PURPOSE_OF_TIES])
    return sorted(range(miners), key=lambda miner: split_mix((start + miner * GOLDEN_RATIO) % WORD))
