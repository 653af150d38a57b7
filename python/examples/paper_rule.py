# SPDX-License-Identifier: Apache-2.0
# The filter CAF of Allouah, Guerraoui and Stephan 2025, "Towards Trustworthy Federated Learning with Untrusted Participants".
import matplotlib.pyplot as plt
import numpy as np
import stakemine as sm


def caf(r):
    """Lowers the weights of outliers in the direction of the largest variance. Returns the mean at which it was smallest."""
    updates, weights, candidates = r.updates, r.weights, []
    while not candidates or weights.sum() > r.weights.sum() - 2 * r.byzantine_weight:
        mean = np.average(updates, axis=0, weights=weights)
        variances, directions = np.linalg.eigh(np.cov(updates.T, aweights=weights, bias=True))
        candidates.append((variances[-1], mean))
        scores = ((updates - mean) @ directions[:, -1]) ** 2
        kept = scores < scores.max()  # The largest score of the updates that still have weight; ByzFL takes that of all.
        updates, weights = updates[kept], weights[kept] * (1 - scores[kept] / scores.max())
    return min(candidates, key=lambda candidate: candidate[0])[1]


loss = {}
for name, rule in {"mean": "mean", "trimmed mean": "trimmed_mean", "CAF": caf}.items():
    run = sm.run("quickstart", set={"/aggregation": rule, "/report/attack_baselines": False})
    run.rounds["train_loss"].plot(label=name, legend=True, logy=True, ylabel="training loss", title="8 of 48 miners attack")
    loss[name] = run.summary["train_loss"]
plt.savefig("paper_rule.png")
print("paper_rule.png has the plot. Final losses:", loss)
assert loss["CAF"] < loss["trimmed mean"] < loss["mean"]
