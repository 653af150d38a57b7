# SPDX-License-Identifier: Apache-2.0
"""The two kinds of clients."""

from .app import ArrayRecord, ConfigRecord, Message, MetricRecord, RecordDict


class NumPyClient:
    def get_parameters(self, config):
        return []

    def fit(self, parameters, config):
        return [], 0, {}

    def evaluate(self, parameters, config):
        return 0.0, 0, {}

    def to_client(self):
        return self


class ClientApp:
    def __init__(self, client_fn=None):
        self._functions = {}
        self._call = client_fn and (lambda message, context: _ask(client_fn(context), message))

    def train(self):
        return lambda function: self._functions.setdefault("train", function)

    def evaluate(self):
        return lambda function: self._functions.setdefault("evaluate", function)

    def __call__(self, message, context):
        kind = message.metadata.message_type
        if not self._call and kind not in self._functions:
            raise ValueError(f"No {kind} function registered with name 'default'")
        return (self._call or self._functions[kind])(message, context)


def _ask(client, message):
    if message.metadata.message_type == "get_properties":
        found = ConfigRecord(client.get_properties(message.content["getpropertiesins.config"]))
        return Message(RecordDict({"getpropertiesres.properties": found}), reply_to=message)
    name = "fit" if message.metadata.message_type == "train" else "evaluate"
    arrays, config = message.content[f"{name}ins.parameters"].to_numpy_ndarrays(), message.content[f"{name}ins.config"]
    first, count, metrics = getattr(client, name)(arrays, config)
    records = {"parameters": ArrayRecord(first)} if name == "fit" else {"loss": MetricRecord(loss=first)}
    records.update(num_examples=MetricRecord(num_examples=count), metrics=ConfigRecord(metrics))
    return Message(RecordDict({f"{name}res.{key}": record for key, record in records.items()}), reply_to=message)
