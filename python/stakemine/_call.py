# SPDX-License-Identifier: Apache-2.0
"""What the functions of a user receive."""
import functools
import types


def has_rng(pointer: str) -> bool:
    """Whether the function at this place gets `rng`."""
    return not pointer.endswith("/server_optimizer")


class Call(types.SimpleNamespace):
    """The arguments of one call, as attributes. n counts the miners or their updates, and d the numbers of an update.

    Every rule gets `round`, which counts from 1, `rng`, and `state`: two rows of zeros that are its memory in this run.

    A policy returns n weights. It gets
        now_s, shards             the time, and the shards of the round
        weights                   (n,) the shares that the config gives
        tokens, cores, present    (n,) stakes, cores, and who can get work now
        reputation                (n,) scores; empty without /protocol/reputation
        ended                     the assignments that have ended since the last call; see help(r.ended)
        last_shards, last_time_s  (n,) the counted ones among these
    Its method `chunk` returns a number of shards. It also gets
        miner, share, free_cores  who asks, its part of the weights, and the cores that will compute
        waiting, under_way        the shards that wait, and the chunks that are out
        usual                     the shards that /protocol/dispatch would give

    A reward returns a weight for each miner and validator. It gets
        shards       accepted since the last payment; unequal ones count as multiples of their mean
        tokens       the stakes
        work, stake  integers in proportion to work and stakes, for exact splits; their units vary
        emission     the amount to divide, in billionths of a token

    An aggregation returns d numbers, or None to refuse. It gets
        updates           (n, d)
        weights, miners   (n,) their weights and senders
        byzantine_weight  the weight that is assumed to be hostile
        parameters        (d,) the model

    A behaviour returns the d numbers that a miner sends. It gets
        miner, update                           the sender, and its honest update
        visible, visible_weights, visible_mean  the updates that its `knowledge` shows it
        last_aggregate                          (d,) zeros in the first round

    A training step gets `parameters`, `features`, `labels`, `miner` and the function `gradient`. A server optimizer gets
    `parameters` and `move`. `on_round` gets the columns of `Run.rounds`.
    """

    @functools.cached_property
    def rng(self):
        """A NumPy generator that depends only on the seed, the round and the miner."""
        import numpy

        if not hasattr(self, "_key"):
            raise AttributeError("a server optimizer and on_round get no `rng`; they should not be random")
        low, high = self._key
        return numpy.random.Generator(numpy.random.Philox(key=high << 64 | low))
