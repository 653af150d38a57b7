# SPDX-License-Identifier: Apache-2.0
"""Turns a NetworkX graph into node-link JSON, without importing NetworkX."""
import math
from collections.abc import Mapping
from typing import Any


def is_graph(value: object) -> bool:
    return all(hasattr(value, name) for name in ("nodes", "edges", "is_directed"))


def section_of(graph: Any, pointer: str) -> dict[str, object]:
    """What stands for the graph at /network/topology, or at its key "graph"."""
    document: dict[str, object] = {
        "directed": graph.is_directed(),
        "nodes": [{**_attributes(data), "id": str(node)} for node, data in graph.nodes(data=True)],
        "links": [{**_attributes(data), "source": str(a), "target": str(b)} for a, b, data in graph.edges(data=True)],
    }
    return document if pointer.endswith("/graph") else {"graph": document}


def _attributes(data: Mapping[object, object]) -> dict[str, object]:
    return {str(key): _value(value) for key, value in data.items()}


def _value(value: object) -> object:
    """What JSON cannot hold becomes a text, which the reader refuses if it needs a number there."""
    if hasattr(value, "tolist"):
        value = value.tolist()
    if isinstance(value, (list, tuple)):
        return [_value(item) for item in value]
    if isinstance(value, float) and not math.isinf(value):
        return None if math.isnan(value) else value
    return value if value is None or isinstance(value, (int, str)) else str(value)
