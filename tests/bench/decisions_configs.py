# SPDX-License-Identifier: Apache-2.0
"""Changes configs for decisions_bench.py, without the help of the program that it scores."""

import copy


def changed(config, settings):
    """Applies {JSON pointer: value} to a copy; None removes a key."""
    config = copy.deepcopy(config)
    for pointer, value in settings.items():
        *path, last = pointer.split("/")[1:]
        at = config
        for key in path:
            key = int(key) if isinstance(at, list) else key
            if isinstance(at, dict) and isinstance(at.setdefault(key, {}), str):
                at[key] = {"type": at[key]}
            at = at[key]
        if value is None:
            at.pop(last, None)
        else:
            at[int(last) if isinstance(at, list) else last] = copy.deepcopy(value)
    return config


def nodes_of(config):
    return sum(group.get("count", 1) for group in config["miners"])


def resized(config, nodes):
    """Rounds by largest remainder, as `scale` does."""
    exact = [group.get("count", 1) * nodes / nodes_of(config) for group in config["miners"]]
    larger = sorted(range(len(exact)), key=lambda i: -(exact[i] % 1))[:nodes - sum(map(int, exact))]
    return changed(config, {f"/miners/{i}/count": int(count) + (i in larger) for i, count in enumerate(exact)})


def has_verification(config):
    return "verification" in config.get("protocol", {})


def loses_messages(config):
    return bool(config.get("faults", {}).get("loss", {}).get("rate"))
