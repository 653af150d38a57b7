# SPDX-License-Identifier: Apache-2.0
"""The recipe that exports a Bittensor subnet, against stand-ins for releases 10 and 11 of the SDK.

Each stand-in has only the calls, arguments and shapes that the source of its release has. No chain is contacted.
"""

import contextlib
import os
import re
import sys
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

DOCS = Path(__file__).resolve().parents[3] / "docs"
sys.path.append(str(DOCS / "examples"))

from export_subnet import export_subnet  # noqa: E402

NETUID = 15
# Uid 0 is the owner, uid 2 is inactive, uid 3 shares the owner's coldkey, and uid 4 is newer than all weights.
NODES = {
    "hotkey": ["owner", "b", "c", "d", "e"],
    "coldkey": ["OWNER", "B", "C", "OWNER", "E"],
    "validator_permit": [True, True, True, False, False],
    "active": [True, True, False, True, True],
    "last_update": [900, 900, 10, 0, 950],
    "block_at_registration": [1, 1, 1, 1, 950],
}
STAKES = [600.0, 250.5, 5000.0, 0.0, 0.0]
WEIGHTS = {0: {0: 0.5, 3: 0.25, 4: 0.25}, 1: {0: 0.125, 1: 0.5, 3: 0.375}, 2: {3: 1.0}}


class StorageFunctionNotFound(ValueError):
    pass


class Chain:
    def __init__(self, consensus="Yuma", owner="owner"):
        self._consensus = consensus
        self._keys = {"hotkeys": NODES["hotkey"], "coldkeys": NODES["coldkey"]}
        self._keys |= {"owner_hotkey": owner, "owner_coldkey": "OWNER"}

    def _stored(self, pallet, name, params):
        assert (pallet, name, len(params)) == ("SubtensorModule", "SubnetEpochConsensus", 1)
        if isinstance(self._consensus, Exception):
            raise self._consensus
        return self._consensus


class Release10(Chain):
    def query_subtensor(self, name, params=None, block=None):
        return SimpleNamespace(value=self._stored("SubtensorModule", name, params))

    def subnet_exists(self, netuid, block=None):
        return netuid == NETUID

    def metagraph(self, netuid, mechid=0, lite=True, block=None):
        assert (netuid, mechid) == (NETUID, 0)
        uids = range(len(STAKES))
        weights = [] if lite else [[WEIGHTS.get(uid, {}).get(miner, 0.0) for miner in uids] for uid in uids]
        arrays = {name: values for name, values in NODES.items() if not name.endswith("key")}
        return SimpleNamespace(S=STAKES, W=weights, **arrays, **self._keys)


class Release11(Chain):
    def at(self, block=None):
        subnets, weights = SimpleNamespace(metagraph=self._metagraph), SimpleNamespace(weights=self._weights)
        return SimpleNamespace(query=lambda item, params=None: self._stored(*item, params), subnets=subnets, weights=weights)

    def _metagraph(self, netuid, block=None, *, commitments=True):
        neurons = [
            SimpleNamespace(uid=uid, total_stake=SimpleNamespace(amount=stake), **{key: NODES[key][uid] for key in NODES})
            for uid, stake in enumerate(STAKES)
        ]
        return SimpleNamespace(neurons=neurons, **self._keys) if netuid == NETUID else None

    def _weights(self, netuid, mechid=0):
        assert (netuid, mechid) == (NETUID, 0)
        return WEIGHTS


class Export(unittest.TestCase):
    @contextlib.contextmanager
    def case(self, *names):
        with self.subTest(names), tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            try:
                yield
            finally:
                os.chdir(DOCS)

    def assert_tables(self, of_owner=("0,0,0.5",)):
        self.assertEqual(Path("validators.csv").read_text().split(), ["id,stake", "0,600.0", "1,250.5"])
        weights = ["validator,miner,weight", *of_owner, "0,3,0.25", "1,0,0.125", "1,3,0.375"]
        self.assertEqual(Path("weights.csv").read_text().split(), weights)

    def test_the_lines_of_the_manual_work_with_both_releases(self):
        lines = re.search(r"```python\n(import bittensor\n.*?)```", (DOCS / "stake/blockchains.md").read_text(), re.S)[1]
        for release in (Release10, Release11):
            with self.case(release), mock.patch.dict(sys.modules, bittensor=SimpleNamespace(Subtensor=release)):
                names = {}
                exec(lines, names)
                self.assert_tables()
                self.assertEqual(names["owner_uids"], [0, 3])

    def test_each_spelling_of_yuma_is_taken(self):
        for release in (Release10, Release11):
            for consensus in ({"Yuma": ()}, 0, None, StorageFunctionNotFound()):
                with self.case(release, consensus):
                    export_subnet(release(consensus), NETUID)
                    self.assert_tables()

    def test_the_owner_need_not_have_a_uid(self):
        for release in (Release10, Release11):
            with self.case(release):
                export_subnet(release(owner="absent"), NETUID)
                self.assert_tables(of_owner=())

    def test_a_refusal_says_why_and_writes_nothing(self):
        for release in (Release10, Release11):
            for consensus, netuid, cause in (
                ("Null", NETUID, "subnet 15 uses the consensus 'Null'.* choose a subnet that uses Yuma"),
                ({"Null": None}, NETUID, "uses the consensus 'Null'"),
                (1, NETUID, "uses the consensus 1"),
                ("Yuma", 0, "is the root, which does not use Yuma"),
                ("Yuma", 99, "subnet 99 does not exist"),
                (ValueError("no answer"), NETUID, "no answer"),
            ):
                with self.case(release, cause):
                    self.assertRaisesRegex(ValueError, cause, export_subnet, release(consensus), netuid)
                    self.assertEqual(os.listdir(), [])


if __name__ == "__main__":
    unittest.main()
