# SPDX-License-Identifier: Apache-2.0
"""What the functions of a user receive."""
import functools
import types


def has_rng(pointer: str) -> bool:
    """Whether the function at this place gets `rng`."""
    return not pointer.endswith(("/reward", "/server_optimizer"))


class Call(types.SimpleNamespace):
    """The arguments of one call, as attributes."""

    @functools.cached_property
    def rng(self):
        """A NumPy generator that depends only on the seed, the round and the miner."""
        import numpy

        if not hasattr(self, "_key"):
            raise AttributeError("a reward, a server optimizer and on_round get no `rng`; they should not be random")
        low, high = self._key
        return numpy.random.Generator(numpy.random.Philox(key=high << 64 | low))
