# SPDX-License-Identifier: Apache-2.0
"""Writes the stakes and weights of a Bittensor subnet as the two tables of a replay (docs/stake/blockchains.md).

`export_subnet` reads them through release 10 or 11 of Bittensor's SDK. It follows the source of both releases, and was
not tried on a live chain.

A validator is included only if it has the chain's permit to validate, and is active. The stake of an inactive validator
has no influence. A validator's weight for itself is dropped, unless that validator is the subnet's owner. A uid can
pass to a newly registered node. Weights that were set before this registration are dropped, because they were meant for
the uid's former holder. The column `validator` holds the validator's row number in `validators.csv`, counted from 0,
and not its uid. The column `miner` is the uid.
"""

from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

CONSENSUS = "SubnetEpochConsensus"  # The chain stores each subnet's choice under this name.


def export_subnet(chain: Any, netuid: int) -> list[int]:
    """Exports a subnet of `chain`, which is a bittensor.Subtensor. Returns the uids that belong to the subnet's owner.

    Raises ValueError, and writes nothing, if the subnet does not exist or does not use Yuma.
    """
    if netuid == 0:
        raise ValueError("subnet 0 is the root, which does not use Yuma; choose another subnet")
    read = read_release_10 if hasattr(chain, "metagraph") else read_release_11
    graph = read(chain, netuid)
    if graph is None or not graph.hotkeys:
        raise ValueError(f"subnet {netuid} does not exist, or has no uids; check its number")
    owner_uid = graph.hotkeys.index(graph.owner_hotkey) if graph.owner_hotkey in graph.hotkeys else -1
    export(graph, owner_uid)
    return [uid for uid, key in enumerate(graph.coldkeys) if key == graph.owner_coldkey or uid == owner_uid]


def read_release_10(chain: Any, netuid: int) -> Any:
    require_yuma(netuid, lambda: chain.query_subtensor(CONSENSUS, params=[netuid]))
    if not chain.subnet_exists(netuid):
        return None
    return chain.metagraph(netuid, lite=False)  # A lite metagraph has no weights.


def read_release_11(chain: Any, netuid: int) -> Any:
    """Returns the subnet in the shape of release 10's metagraph."""
    block = chain.at()  # All reads see the same block.
    require_yuma(netuid, lambda: block.query(("SubtensorModule", CONSENSUS), [netuid]))
    graph = block.subnets.metagraph(netuid, commitments=False)
    if graph is None:
        return None
    weights = block.weights.weights(netuid)
    nodes = graph.neurons
    return SimpleNamespace(
        S=[node.total_stake.amount for node in nodes],
        W=[[weights.get(node.uid, {}).get(miner.uid, 0) for miner in nodes] for node in nodes],
        validator_permit=[node.validator_permit for node in nodes],
        active=[node.active for node in nodes],
        last_update=[node.last_update for node in nodes],
        block_at_registration=[node.block_at_registration for node in nodes],
        hotkeys=graph.hotkeys,
        coldkeys=graph.coldkeys,
        owner_hotkey=graph.owner_hotkey,
        owner_coldkey=graph.owner_coldkey,
    )


def require_yuma(netuid: int, query: Callable[[], Any]) -> None:
    try:
        stored = query()
    except ValueError as error:
        # Each release has its own class of this name. A chain that does not store the choice has only Yuma.
        if type(error).__name__ == "StorageFunctionNotFound":
            return
        raise
    choice = getattr(stored, "value", stored)  # Release 10 may wrap it.
    if isinstance(choice, dict):  # The choice is a name, a number, or the only key of a dict.
        (choice,) = choice
    if choice not in (None, 0, "Yuma"):
        raise ValueError(
            f"subnet {netuid} uses the consensus {choice!r}, and a replay with Yuma would give wrong pay; "
            "choose a subnet that uses Yuma"
        )


def export(graph: Any, owner_uid: int) -> None:
    """Writes validators.csv and weights.csv. `graph` is shaped like a metagraph of release 10, and must use Yuma."""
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
