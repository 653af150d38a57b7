# SPDX-License-Identifier: Apache-2.0
# Trains a PyTorch CNN with BatchNorm to find the brightest of three lines in an image. Two of ten miners flip labels.
# %%
import torch
from torch import nn

import stakemine as sm

torch.manual_seed(0)
torch.set_num_threads(1)  # Sums then have the same order on every machine.
images = torch.randn(2400, 1, 3, 8)
labels = images[:, 0].sum(dim=2).argmax(dim=1)
net = nn.Sequential(nn.Conv2d(1, 4, (1, 3)), nn.BatchNorm2d(4), nn.ReLU(), nn.Flatten(), nn.Linear(72, 3))


def among_best_two(outputs: torch.Tensor, targets: torch.Tensor) -> torch.Tensor:
    return (outputs.argmin(dim=1) != targets).float().mean()


# %%
run = sm.run(
    {
        "seed": 1,
        "rounds": 10,
        "task": {
            "type": "learning",
            "model": sm.TorchModel(net, metrics={"top_2": among_best_two}),
            "data": sm.Arrays(images[:2000], labels[:2000], test=(images[2000:], labels[2000:])),
            "placement": "iid",
            "training": {"type": "federated_averaging", "batch_size": 50, "learning_rate": 0.2},
        },
        "miners": [{"name": "honest", "count": 8}, {"name": "attackers", "count": 2, "behavior": "label_flip"}],
        "aggregation": "coordinate_median",
    }
)
print(run.rounds[["test_accuracy", "test_top_2"]])

# %% `run.model` is a trained copy of `net`.
accuracy = (run.model(images[2000:]).argmax(dim=1) == labels[2000:]).float().mean().item()
assert accuracy > 0.8 and abs(accuracy - run.summary["test_accuracy"]) < 0.01
