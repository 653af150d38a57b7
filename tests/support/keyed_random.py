# SPDX-License-Identifier: Apache-2.0
"""The numbers of a keyed random stream (Philox4x64-10), for tests that must know what a run has drawn."""

WORD = 2**64
GOLDEN_RATIO = 0x9E3779B97F4A7C15


def bits_at(index: int, seed: int, purpose: int, node: int, round_number: int) -> int:
    counter, key = [index // 4, node, round_number, 0], [seed, purpose]
    for _ in range(10):
        first = divmod(0xD2E7470EE14C6C93 * counter[0], WORD)
        second = divmod(0xCA5A826395121157 * counter[2], WORD)
        counter = [second[0] ^ counter[1] ^ key[0], second[1], first[0] ^ counter[3] ^ key[1], first[1]]
        key = [(key[0] + GOLDEN_RATIO) % WORD, (key[1] + 0xBB67AE8584CAA73B) % WORD]
    return counter[index % 4]


def first_bits(seed: int, purpose: int, node: int, round_number: int = 0) -> int:
    return bits_at(0, seed, purpose, node, round_number)
