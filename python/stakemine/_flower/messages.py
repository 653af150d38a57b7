# SPDX-License-Identifier: Apache-2.0
"""Makes Flower's messages outside its runtime."""

from __future__ import annotations

import contextlib
import copy
import numbers
import sys
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from .arrays import flower

RUN, SERVER_NODE = 0, 1  # The second is Flower's SUPERLINK_NODE_ID.
_TASK = 1

Records = tuple[tuple[str, str, dict[str, Any]], ...]  # the name, class and entries of each; arrays are left out


class RecordKeys(NamedTuple):
    """The names in messages. A strategy may change them."""

    arrays: str = "arrays"
    config: str = "config"
    samples: str = "num-examples"


class Report(NamedTuple):
    """A client's reply without its arrays."""

    samples: float
    metrics: Mapping[str, Any]
    records: Records = ()  # empty unless the client is written for the Message API

    def has_more_than_count(self) -> bool:
        return bool(self.metrics) or any(entries for _, kind, entries in self.records if kind == "ConfigRecord")


def node_of(miner: int) -> int:
    """Flower gives no node the number 0."""
    return miner + 1


@contextlib.contextmanager
def sent_by(node: int) -> Iterator[None]:
    """From Flower 1.38 on, a new message takes its sender from an identity of the process, and fails without one."""
    identity = getattr(sys.modules.get("flwr.supercore.task_identity"), "TaskIdentity", None)
    with contextlib.ExitStack() as stack:
        for name, value in (("run_id", RUN), ("node_id", node), ("task_id", _TASK)) if identity else ():
            try:
                before = getattr(identity, name)
            except RuntimeError:
                before = None
            stack.callback(setattr, identity, name, before)
            setattr(identity, name, value)
        yield


def instruction_to(miner: int, kind: str, round_number: int, records: Mapping[str, Any]) -> Any:
    flwr = flower()
    content = flwr.RecordDict(dict(records))
    with sent_by(SERVER_NODE):
        return flwr.Message(content=content, dst_node_id=node_of(miner), message_type=kind, group_id=str(round_number))


def report_in(content: Any, keys: RecordKeys) -> Report:
    kinds = dict.fromkeys(content.array_records, "ArrayRecord") | dict.fromkeys(content.metric_records, "MetricRecord")
    records = tuple(
        (name, kinds.get(name, "ConfigRecord"), {} if kinds.get(name) == "ArrayRecord" else dict(record))
        for name, record in content.items()
    )
    metrics = {key: value for _, kind, entries in records if kind == "MetricRecord" for key, value in entries.items()}
    if keys.samples not in metrics:
        raise ValueError(f'the reply has no "{keys.samples}"; expected that count in its MetricRecord')
    return Report(metrics.pop(keys.samples), metrics, records)


def content_of(report: Report, keys: RecordKeys, arrays: Any = None) -> Any:
    """The records of the reply, with the report's count and this ArrayRecord."""
    flwr, content = flower(), {}
    for name, kind, entries in report.records or _usual_records(report.metrics, keys):
        if kind != "ArrayRecord":
            count = {keys.samples: report.samples} if kind == "MetricRecord" and keys.samples in entries else {}
            content[name] = getattr(flwr, kind)({key: copy.copy(value) for key, value in entries.items()} | count)
        elif arrays is not None:
            content[name] = arrays
    return flwr.RecordDict(content)


def _usual_records(metrics: Mapping[str, Any], keys: RecordKeys) -> Records:
    """A MetricRecord takes only Python's own numbers, and no texts or flags."""
    measures: dict[str, Any] = {keys.samples: 0}
    others = {}
    for name, value in metrics.items():
        if isinstance(value, (bool, str, bytes)):
            others[name] = value
        elif isinstance(value, (numbers.Real, list)):
            measures[name] = value.item() if hasattr(value, "item") else value
    records: Records = ((keys.arrays, "ArrayRecord", {}), ("metrics", "MetricRecord", measures))
    return (*records, (keys.config, "ConfigRecord", others)) if others else records
