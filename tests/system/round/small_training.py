# SPDX-License-Identifier: Apache-2.0
"""A small network that trains a model, and options to combine with it."""

TASK = {"type": "learning", "data": {"type": "make_classification", "n_samples": 400}}
BASE = {"seed": 1, "rounds": 12, "task": TASK, "miners": [{"count": 6}]}
VOTES = {"validators": [{"count": 4}], "consensus": "quorum"}


def asynchronous(more=None, **options):
    return {"protocol": {"mode": "asynchronous", "asynchronous": options, **(more or {})}}


def column(table, name):
    return [row[name] for row in table]
