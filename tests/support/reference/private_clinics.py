#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Trains the classifier of configs/private-clinics.json with numpy alone, and prints the mean and the deviation of its
accuracy over 400 runs. tests/experiment/privacy_run_test.cpp compares whole runs with these figures."""
import csv
import pathlib

import numpy as np

CLINICS, NOISE_SHARES, ROUNDS, BATCH_SHARE, CLIP, L2 = 12, 9, 60, 0.1, 1, 0.001
NOISE_MULTIPLIERS = {1: 3.4307, 3: 1.5283}  # by epsilon; stakemine calc privacy, query noise_multiplier

with open(pathlib.Path(__file__).parents[3] / "configs/data/wdbc.csv", encoding="utf-8") as file:
    rows = list(csv.DictReader(file))
labels = np.array([row.pop("diagnosis") == "malignant" for row in rows], int)
features = np.array([[float(value) for value in row.values()] for row in rows])


def accuracy(seed, noise_multiplier):
    random = np.random.default_rng(seed)
    order = random.permutation(len(rows))
    held_out = int(np.ceil(0.33 * len(rows)))
    test, train = order[:held_out], order[held_out:]
    scaled = (features - features[train].mean(0)) / features[train].std(0)
    inputs = np.c_[scaled, np.ones(len(rows))]
    weights = np.zeros((inputs.shape[1], 2))
    for _ in range(ROUNDS):
        batch = train[random.random(len(train)) < BATCH_SHARE]
        errors = np.exp(inputs[batch] @ weights)
        errors /= errors.sum(1, keepdims=True)
        errors[np.arange(len(batch)), labels[batch]] -= 1
        lengths = np.linalg.norm(inputs[batch], axis=1) * np.linalg.norm(errors, axis=1)
        clipped = errors * np.minimum(1, CLIP / np.maximum(lengths, 1e-300))[:, None]
        noise = np.sqrt(CLINICS / NOISE_SHARES) * noise_multiplier * CLIP * random.normal(size=weights.shape)
        penalty = L2 * weights
        penalty[-1] = 0
        weights -= (inputs[batch].T @ clipped + noise) / (BATCH_SHARE * len(train)) + penalty
    return np.mean((inputs[test] @ weights).argmax(1) == labels[test])


for epsilon, noise_multiplier in NOISE_MULTIPLIERS.items():
    accuracies = [accuracy(seed, noise_multiplier) for seed in range(400)]
    print(f"epsilon {epsilon}: mean {np.mean(accuracies):.4f}, deviation {np.std(accuracies):.4f}")
