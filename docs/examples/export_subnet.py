# SPDX-License-Identifier: Apache-2.0
"""Writes the stakes and weights of a Bittensor metagraph as the two tables of a replay (docs/stake/blockchains.md).

A validator is included only if it has the chain's permit to validate, and is active. The stake of an inactive validator
has no influence. A validator's weight for itself is dropped, unless that validator is the subnet's owner. A uid can
pass to a newly registered node. Weights that were set before this registration are dropped, because they were meant for
the uid's former holder. The column `validator` holds the validator's row number in `validators.csv`, counted from 0,
and not its uid. The column `miner` is the uid.
"""

from pathlib import Path
from typing import Any


def export(graph: Any, owner_uid: int) -> None:
    uids = range(len(graph.S))
    validators = [uid for uid in uids if graph.validator_permit[uid] and graph.active[uid]]
    with Path("validators.csv").open("w") as stakes, Path("weights.csv").open("w") as weights:
        print("id,stake", file=stakes)
        print("validator,miner,weight", file=weights)
        for index, uid in enumerate(validators):
            print(uid, float(graph.S[uid]), sep=",", file=stakes)
            for miner in uids:
                is_outdated = graph.last_update[uid] <= graph.block_at_registration[miner]
                if graph.W[uid][miner] > 0 and not is_outdated and (miner != uid or uid == owner_uid):
                    print(index, miner, float(graph.W[uid][miner]), sep=",", file=weights)
