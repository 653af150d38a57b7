# SPDX-License-Identifier: Apache-2.0
"""The epsilon of sampled Gaussian releases from the binomial formula (Mironov, Talwar, Zhang 2019), without stakemine.

It has only whole orders. Those are the best ones of stakemine as well, if epsilon is below about 2.
"""

import functools
import math

DELTA = 1e-5
ORDERS = [*range(2, 65), 128, 256, 512, 1024]


@functools.cache
def divergence(rate: float, noise: float, order: int) -> float:
    if rate == 1:
        return order / (2 * noise**2)
    logs = [
        math.log(math.comb(order, drawn))
        + drawn * math.log(rate)
        + (order - drawn) * math.log(1 - rate)
        + drawn * (drawn - 1) / (2 * noise**2)
        for drawn in range(order + 1)
    ]
    largest = max(logs)
    return (largest + math.log(sum(math.exp(log - largest) for log in logs))) / (order - 1)


def epsilon(*runs: tuple[float, float, int]) -> float:
    """Each run is a sampling rate, a noise multiplier and a number of releases."""
    if not any(releases for _, _, releases in runs):
        return 0

    def proven(order: int) -> float:
        total = sum(releases * divergence(rate, noise, order) for rate, noise, releases in runs)
        return total + math.log(1 - 1 / order) - math.log(DELTA * order) / (order - 1)

    return min(map(proven, ORDERS))
