# SPDX-License-Identifier: Apache-2.0
"""Other spellings of keys, for the few places at which this half of the module reads a config itself."""

from __future__ import annotations

import re

_AMERICAN = {"behaviour": "behavior", "optimiser": "optimizer", "standardise": "standardize"}


def usual_key(key: str) -> str:
    """Turns "localOptimiser" and "local-optimizer" into "local_optimizer"."""
    words = re.split(r"[-_ ]|(?<=[a-z])(?=[A-Z])", key)
    return "_".join(_AMERICAN.get(word.lower(), word.lower()) for word in words)
