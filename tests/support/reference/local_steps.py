#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An independent implementation (numpy) of training with local steps and compressed updates, for
tests/system/scenario/local_steps_test.cpp.

usage: tests/support/reference/local_steps.py > tests/support/vectors/local_steps.json     (needs python3-numpy)

The 16 miners of configs/data/digits.csv take full-batch steps on their own rows. Each case holds its config and the
expected columns of rounds.csv.
"""
import csv
import json
import math
import pathlib
import sys

import numpy as np

DATA = pathlib.Path(__file__).resolve().parents[3] / "configs" / "data" / "digits.csv"
MINERS = 16


def load():
    with open(DATA, newline="") as file:
        rows = list(csv.DictReader(file))
    x = np.array([[float(value) for name, value in row.items() if name.startswith("pixel_")] for row in rows]) / 16
    y = np.array([int(row["y"]) for row in rows])
    test = np.array([row["is_test"] == "1" for row in rows])
    miner = np.array([int(row["miner"]) if row["miner"] else -1 for row in rows])
    held = [(x[~test & (miner == m)], y[~test & (miner == m)]) for m in range(MINERS)]
    return (x[~test], y[~test]), (x[test], y[test]), held


class Network:
    """Layers of weights [inputs, outputs] and biases, with relu between them and a softmax at the end."""

    def __init__(self, hidden, l2):
        sizes = [64, *hidden, 10]
        self.shapes, self.l2 = list(zip(sizes[:-1], sizes[1:])), l2
        self.size = sum(i * o + o for i, o in self.shapes)

    def layers(self, w):
        at, found = 0, []
        for i, o in self.shapes:
            found.append((w[at:at + i * o].reshape(i, o), w[at + i * o:at + i * o + o]))
            at += i * o + o
        return found

    def loss_and_gradient(self, w, x, y):
        layers, inputs = self.layers(w), [x]
        for k, (weights, bias) in enumerate(layers):
            z = inputs[-1] @ weights + bias
            inputs.append(np.maximum(z, 0) if k + 1 < len(layers) else z)
        z = inputs.pop()
        z = z - z.max(axis=1, keepdims=True)
        log_p = z - np.log(np.exp(z).sum(axis=1, keepdims=True))
        rows = np.arange(len(y))
        loss = -log_p[rows, y].mean() + self.l2 / 2 * sum((weights ** 2).sum() for weights, _ in layers)
        delta = np.exp(log_p)
        delta[rows, y] -= 1
        delta /= len(y)
        parts = []
        for k in range(len(layers) - 1, -1, -1):
            parts.insert(0, np.concatenate([(inputs[k].T @ delta + self.l2 * layers[k][0]).ravel(), delta.sum(axis=0)]))
            delta = delta @ layers[k][0].T * (inputs[k] > 0)
        accuracy = (z.argmax(axis=1) == y).mean()
        return loss, np.concatenate(parts), accuracy

    def flops_of_step(self, rows):
        return rows * (6 if len(self.shapes) > 1 else 4) * self.size


class Optimizer:
    def __init__(self, config, rate, size):
        config = {"type": config} if isinstance(config, str) else config
        self.kind, self.o, self.rate = config["type"], config, rate
        self.m, self.v, self.t = np.zeros(size), np.zeros(size), 0

    def step(self, w, g):
        self.t += 1
        decay = self.o.get("weight_decay", 0.01 if self.kind == "adamw" else 0)
        if self.kind == "adamw":
            w = w * (1 - self.rate * decay)
        else:
            g = g + decay * w
        if self.kind == "sgd":
            self.m = self.o.get("momentum", 0) * self.m + g
            return w - self.rate * (g + self.o["momentum"] * self.m if self.o.get("nesterov") else self.m)
        b1, b2 = self.o.get("beta1", 0.9), self.o.get("beta2", 0.999)
        self.m, self.v = b1 * self.m + (1 - b1) * g, b2 * self.v + (1 - b2) * g * g
        return w - self.rate * (self.m / (1 - b1 ** self.t)) / (np.sqrt(self.v / (1 - b2 ** self.t)) + 1e-8)


def blocks(count, block):
    return [slice(first, min(first + (block or count), count)) for first in range(0, count, block or count)]


def compressed(steps, x):
    """What arrives of an update, and the bits of the message."""
    kept, bits, each = np.arange(len(x)), 0, 64
    for step in steps:
        block = step.get("block")
        if step["type"] == "top_k":
            places = []
            for part in blocks(len(x), block):
                count = step.get("count") or max(1, math.ceil(step["share"] * (part.stop - part.start) - 1e-9))
                order = np.argsort(-np.abs(x[part]), kind="stable")[:count]
                places += sorted(part.start + order)
            kept = np.array(places)
            bits += len(kept) * math.ceil(math.log2(min(block or len(x), len(x))))
            continue
        out = x.copy()
        for part in blocks(len(kept), block):
            v = x[kept[part]]
            if step["type"] == "sign":
                out[kept[part]] = np.where(v < 0, -1, 1) * np.abs(v).mean()
            else:
                s, levels = np.abs(v).max(), 2 ** (step["bits"] - 1) - 1
                out[kept[part]] = np.round(v * levels / s) * s / levels if s > 0 else v
            bits += 32
        x, each = out, 1 if step["type"] == "sign" else step["bits"]
    sent = np.zeros(len(x))
    sent[kept] = x[kept]
    return sent, math.ceil((bits + len(kept) * each) / 8)


def server_step(o, m, w, move):
    """Moves w, and the moments m of the same parameters, in place."""
    eta, b1 = o.get("server_learning_rate", 1), o.get("beta1", 0.9)
    m[:] = b1 * m + move
    w += eta * (move + b1 * m if o.get("server_optimizer") == "nesterov" else move)


def run(config, data):
    train, test, held = data
    o, model, exchange = config["task"]["training"], config["task"]["model"], config.get("exchange", {})
    network = Network(model.get("hidden", []), model.get("l2", 0))
    initial = model.get("initial", "zero")
    w = np.zeros(network.size) if initial == "zero" else np.array(initial["values"])
    speeds = config["miners"][0].get("speed", {"values": [1e9] * MINERS})["values"]
    step_s = [network.flops_of_step(len(y)) / speed for (_, y), speed in zip(held, speeds)]
    new = lambda: Optimizer(o.get("local_optimizer", "sgd"), o["learning_rate"], network.size)
    optimizers, residuals, rounds = [new() for _ in held], [np.zeros(network.size) for _ in held], []
    overlap, parts = exchange.get("overlap", {}), exchange.get("fragments", 1)
    own, taken, late = [w.copy() for _ in held], [0] * MINERS, [[] for _ in held]  # late: results to be taken over
    moments, news = np.zeros(network.size), network.size
    for number in range(config["rounds"]):
        p = number % parts
        part = slice(p * network.size // parts, (p + 1) * network.size // parts)
        total, size = np.zeros(part.stop - part.start), 8 * news * MINERS
        for m, (x, y) in enumerate(held):
            if not o.get("keep_optimizer_state", True):
                optimizers[m] = new()
            steps = o["local_steps"]
            if o.get("match_speed"):
                steps = max(1, math.floor(steps * min(step_s) / step_s[m] + 0.5))
            for _ in range(steps):
                while late[m] and late[m][0][0] == taken[m]:
                    _, where, shared = late[m].pop(0)
                    keep = overlap.get("keep", 0)
                    own[m][where] = keep * own[m][where] + (1 - keep) * shared
                own[m] = optimizers[m].step(own[m], network.loss_and_gradient(own[m], x, y)[1])
                taken[m] += 1
            e = exchange.get("error_feedback", 0) * residuals[m][part] + (own[m] - w)[part]
            sent, message = compressed(exchange.get("compression", []), e)
            residuals[m][part] = e - sent
            total, size = total + sent, size + message
        server_step(o, moments[part], w[part], total / MINERS)
        for m in range(MINERS):
            late[m].append((taken[m] + overlap.get("steps", 0), part, w[part].copy()))
        news = part.stop - part.start
        rounds.append({"train_loss": network.loss_and_gradient(w, *train)[0],
                       "test_accuracy": network.loss_and_gradient(w, *test)[2],
                       "parameter_norm": float(np.linalg.norm(w)), "bytes": size})
    return rounds


def config_of(model, training, exchange=None, speeds=None, rounds=8):
    config = {"seed": 1, "rounds": rounds, "task": {
        "type": "learning", "data": {"type": "csv", "path": "data/digits.csv", "label": "y", "split_column": "is_test",
                                     "divide_by": 16},
        "placement": {"type": "column", "column": "miner"}, "model": model,
        "training": {"type": "federated_averaging", **training}},
        "miners": [{"count": MINERS}], "aggregation": {"type": "mean", "weighting": "equal"}}
    if speeds:
        config["miners"][0]["speed"] = {"type": "explicit", "values": speeds}
    if exchange:
        config["exchange"] = {"type": "hub", **exchange}
    return config


def cases():
    softmax = {"type": "softmax_regression", "l2": 0.001}
    start = [round(0.25 * math.sin(0.7 * i * i + 1), 4) for i in range(64 * 5 + 5 + 5 * 10 + 10)]
    perceptron = {"type": "multilayer_perceptron", "hidden": [5], "initial": {"type": "explicit", "values": start}}
    sparse = [{"type": "top_k", "count": 8, "block": 64}, {"type": "quantize", "bits": 4}]
    yield "sgd", config_of(softmax, {"local_steps": 5, "learning_rate": 0.5})
    yield "nesterov-twice", config_of(softmax, {
        "local_steps": 4, "learning_rate": 0.1, "server_optimizer": "nesterov", "server_learning_rate": 0.5,
        "local_optimizer": {"type": "sgd", "momentum": 0.8, "nesterov": True, "weight_decay": 0.01}})
    yield "adam-forgets", config_of(softmax, {
        "local_steps": 6, "learning_rate": 0.01, "local_optimizer": "adam", "keep_optimizer_state": False})
    yield "adamw-matches-speed", config_of(
        softmax, {"local_steps": 12, "match_speed": True, "learning_rate": 0.01, "local_optimizer": "adamw"},
        speeds=[1e9 / (1 + i % 5) for i in range(MINERS)])
    yield "perceptron-adamw", config_of(perceptron, {
        "local_steps": 5, "learning_rate": 0.01, "local_optimizer": {"type": "adamw", "weight_decay": 0.1}})
    yield "top_k-quantize", config_of(softmax, {"local_steps": 5, "learning_rate": 0.01, "local_optimizer": "adamw"},
                                      {"compression": sparse, "error_feedback": 0.95})
    yield "sign", config_of(softmax, {"local_steps": 3, "learning_rate": 0.3},
                            {"compression": [{"type": "sign", "block": 100}], "error_feedback": 1})
    yield "diloco", config_of({"type": "softmax_regression"}, {
        "local_steps": 30, "learning_rate": 0.0025, "local_optimizer": {"type": "adamw", "weight_decay": 0.1},
        "server_optimizer": "nesterov", "server_learning_rate": 0.7}, {"compression": sparse, "error_feedback": 0.95}, rounds=20)
    steps = {"local_steps": 4, "learning_rate": 0.02, "local_optimizer": "adamw", "server_optimizer": "nesterov",
             "server_learning_rate": 0.6}
    yield "fragments", config_of(softmax, steps, {"fragments": 3})
    yield "fragments-overlap-keep", config_of(softmax, steps, {
        "fragments": 3, "overlap": {"steps": 2, "keep": 0.25}, "compression": sparse, "error_feedback": 0.9})
    yield "overlap-of-more-than-a-round", config_of(softmax, steps, {"overlap": {"steps": 9, "keep": 0.5}})
    yield "overlap-at-own-speed", config_of(softmax, steps | {"match_speed": True}, {"fragments": 2, "overlap": {"steps": 3}},
                                            speeds=[1e9 / (1 + i % 3) for i in range(MINERS)])


def main():
    data = load()
    json.dump({"source": "tests/support/reference/local_steps.py", "cases": [
        {"id": name, "config": config, "rounds": run(config, data)} for name, config in cases()]}, sys.stdout)
    print()


if __name__ == "__main__":
    main()
