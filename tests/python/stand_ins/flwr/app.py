# SPDX-License-Identifier: Apache-2.0
"""Records, messages and the context."""

import dataclasses
import types

import numpy as np

from .supercore.task_identity import TaskIdentity


class Array:
    def __init__(self, values):
        self._values = np.array(values)
        self.data = self._values.tobytes()

    def numpy(self):
        return self._values.copy()


class ArrayRecord(dict):
    def __init__(self, arrays=()):
        is_list = isinstance(arrays, list)
        super().__init__({str(index): Array(array) for index, array in enumerate(arrays)} if is_list else arrays)

    def to_numpy_ndarrays(self):
        return [array.numpy() for array in self.values()]


class MetricRecord(dict):
    pass


class ConfigRecord(dict):
    pass


class RecordDict(dict):
    @property
    def array_records(self):
        return {name: record for name, record in self.items() if isinstance(record, ArrayRecord)}

    @property
    def metric_records(self):
        return {name: record for name, record in self.items() if isinstance(record, MetricRecord)}


@dataclasses.dataclass
class Error:
    code: int
    reason: str


class Message:
    def __init__(self, content=None, dst_node_id=0, message_type="", *, error=None, reply_to=None, group_id=""):
        if reply_to is None and None in vars(TaskIdentity).values():
            raise RuntimeError("TaskIdentity is not set")
        self.content, self.error = content, error
        source = reply_to.metadata.dst_node_id if reply_to else 0
        self.metadata = types.SimpleNamespace(dst_node_id=dst_node_id, src_node_id=source, message_type=message_type)
        self.metadata.group_id = group_id

    def has_error(self):
        return self.error is not None


@dataclasses.dataclass
class Context:
    run_id: int
    node_id: int
    node_config: dict
    state: RecordDict
    run_config: dict
