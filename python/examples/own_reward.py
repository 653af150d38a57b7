# SPDX-License-Identifier: Apache-2.0
# User-defined reward rules and attacks.
# %%
import numpy as np

import stakemine as sm

config = sm.load("quickstart")

# %% A reward rule returns one weight per holder. The emission is split in these proportions, exactly, in integer units.
by_work = sm.run(config, set={"/incentives/reward": lambda e: e.shards.astype(int)})
assert by_work.digest == sm.run(config, set={"/incentives/reward": "work"}).digest

flat = sm.run(config, set={"/incentives/reward": lambda e: np.sqrt(e.shards)})
emission = 60 * 1_000_000_000
assert flat.miners["reward"].sum() == by_work.miners["reward"].sum() == emission
assert flat.summary["rewards"]["gini"] < by_work.summary["rewards"]["gini"]


# %% A behaviour returns the update that the miner sends instead of its own.
def opposite(m):
    return -15 * m.visible_mean


def creeping(m):
    """Adds noise that grows with the round. `rng` depends on seed, round and miner only, so the run is reproducible."""
    return m.update + 0.001 * m.round * m.rng.standard_normal(m.update.size)


assert sm.run(config, set={"/miners/1/behavior": opposite}).digest == sm.run(config).digest  # equals "sign_flip" with scale 15
assert sm.run(config, set={"/miners/1/behavior": creeping}).digest == sm.run(config, set={"/miners/1/behavior": creeping}, threads=1).digest
