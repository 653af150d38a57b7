# SPDX-License-Identifier: Apache-2.0
"""With heartbeats, only a long silence is a failure. Usage: heartbeat_laws_test.py PROGRAM

quiet     Nothing is lost, and no miner has an offence. This leaves out cheats, whose votes may have no majority.
patience  Without faults, a thousand times the deadline changes the round time by at most 1 %.
fair      Fast cheats get at most 1.25 times the checks that their usual speed or their stake among the checkers gives
          them, plus three standard errors.
time      A round ends within the bound of rough_networks.py.

The first two laws hold in every network. The others are rough bounds, so 95 % of the networks must obey them. Never
widen a bound or narrow the draw to pass."""

import math
import sys
import unittest
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[2] / folder) for folder in ("system/round", "support"))

from few_cases import few_or_all, slow
from rough_networks import RoughNetwork
from whole_run import WholeRun

PROGRAM = sys.argv.pop(1)
STAKE_OF_CHECKERS = 0.9


def checks_by_cheats(network: RoughNetwork, config: dict) -> tuple[float, list[int]]:
    """Returns the cheats' share of the checked shards, and the sizes of all copies."""
    history = WholeRun(PROGRAM, config, ["--history"]).tables["history"]
    computed, sizes, of_cheats = set(), [], 0
    for row in sorted(history, key=lambda row: float(row["sent_s"])):
        if row["outcome"] not in ("counted", "rejected") or row["shards"] == "0":
            continue
        if row["first_shard"] in computed:
            sizes.append(int(row["shards"]))
            of_cheats += sizes[-1] * (int(row["miner"]) < len(network.marked))
        computed.add(row["first_shard"])
    return (of_cheats / sum(sizes), sizes) if sizes else (0, [1])


def fairness(network: RoughNetwork, config: dict) -> tuple[float, float]:
    share, sizes = checks_by_cheats(network, config)
    at_usual_speed, _ = checks_by_cheats(network, config | {"miners": network.with_cheats(pace=1)})
    by_stake = sum(network.stakes[miner] for miner in network.marked) / sum(network.stakes) / STAKE_OF_CHECKERS
    expected = max(at_usual_speed, by_stake)
    return share, 1.25 * expected + 3 * math.sqrt(expected) * math.hypot(*sizes) / sum(sizes)


def broken_laws(network: RoughNetwork, config: dict) -> dict[str, str]:
    """Returns the value and the limit of each law that the config breaks."""
    result, laws = WholeRun(PROGRAM, config).summary, {}
    if network.trouble == "fast cheats":
        laws["fair"] = fairness(network, config)
    else:
        laws["quiet"] = (result["lost_share"] + result["ledger"]["offences"], 0)
    if longest_s := network.longest_round_s():
        laws["time"] = (result["round_s"], longest_s)
    if not network.faults:
        patient = WholeRun(PROGRAM, config | {"protocol": config["protocol"] | {"deadline": 1000 * network.deadline_s}})
        laws["patience"] = (abs(math.log(result["round_s"] / patient.summary["round_s"])), 0.01)
    return {law: f"{value:.3g} > {limit:.3g}" for law, (value, limit) in laws.items() if value > limit}


class HeartbeatLaws(unittest.TestCase):
    def check(self, count: int, has_large_model: bool) -> None:
        misses = []
        for number in range(count):
            network = RoughNetwork(f"{has_large_model}/{number}", has_large_model)
            if broken := broken_laws(network, network.config()):
                misses.append(broken)
                print(f"network {number}, {network}: {broken}")
        print(f"{count - len(misses)} of {count} networks obey all laws")
        self.assertEqual([broken for broken in misses if "quiet" in broken or "patience" in broken], [])
        self.assertLessEqual(len(misses), 0.05 * count)

    @slow
    def test_results_of_any_size(self) -> None:
        self.check(few_or_all(60, 400), has_large_model=False)

    def test_large_models(self) -> None:
        self.check(few_or_all(20, 200), has_large_model=True)

    def test_a_fixed_deadline_breaks_each_law(self) -> None:
        unbroken = {"quiet", "patience", "fair", "time"}
        for number in range(300):
            network = RoughNetwork(str(number), has_large_model=False)
            if network.shards < 2000:
                config = network.config()
                config["protocol"]["dispatch"]["heartbeat"] = False
                unbroken -= broken_laws(network, config).keys()
            if not unbroken:
                break
        self.assertEqual(unbroken, set())


if __name__ == "__main__":
    unittest.main()
