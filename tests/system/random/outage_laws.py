# SPDX-License-Identifier: Apache-2.0
"""Scores whether `dispatch` with heartbeats recovers from ordinary outages. No law knows the scheduler's rules.

work      Nothing is lost, since the retries exceed the outages. A miner in a crash loop counts as one outage.
gentle    A leave, pause, partition or outage of the hub takes about as long as a crash at the same times, or less.
recovery  After the last outage, the missing shards take about as long as they take the fleet without outages.
blink     Pauses and cuts that are shorter than the deadline cost about their length.
more      With a third more miners, all steady, the job takes about as long, or less.

"About" allows a quarter more, two deadlines, and two tasks if they are short. Looping and added miners may use their
share of a full hub. By chance, the last task may go to the slowest miner, or lose its message.

The status is 1 unless 98 % of the plain networks, or 95 % of the varied ones, obey all laws. Never widen a bound or
narrow the draw to pass."""

import argparse
import json
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "round"))

from outage_networks import OutageNetwork
from whole_run import WholeRun


def slack_s(network: OutageNetwork) -> float:
    tasks = 2 * (network.shape != "long") + network.loses_messages + 1 / min(network.speeds) - 1 / max(network.speeds)
    return 2 * network.deadline_s + tasks * network.task_s


def broken_laws(program: str, network: OutageNetwork) -> dict[str, str]:
    is_large = network.shape == "large"

    def time_s(**changes) -> float:
        return WholeRun(program, network.changed(**changes).config()).summary["round_s"]

    def calm_s(shards: int) -> float:
        return time_s(shards=shards, outages=[], looping=0) * (1 + is_large * network.looping / network.miners)

    result = WholeRun(program, network.config(), ["--history"])
    if lost := result.summary["lost_share"]:
        return {"work": f"{lost:.1%} lost"}
    took_s, last_s = result.summary["round_s"], network.outages[-1]["until"]
    laws = {"more": (time_s(miners=network.miners + network.miners // 3), took_s * (4 / 3 if is_large else 1))}
    if network.kind != "crash":
        laws["gentle"] = took_s, time_s(kind="crash")
    counted = [row for row in result.tables["history"] if row["outcome"] == "counted"]
    if missing := sum(int(row["shards"]) for row in counted if float(row["ended_s"]) > last_s):
        laws["recovery"] = took_s - last_s, calm_s(missing)
    if network.is_brief and network.kind not in ("crash", "leave"):
        laws["blink"] = took_s - sum(outage["until"] - outage["from"] for outage in network.outages), calm_s(network.shards)
    return {law: f"{got:.0f} s against {right:.0f} s" for law, (got, right) in laws.items() if got > 1.25 * right + slack_s(network)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=200)
    parser.add_argument("--varied", action="store_true", help="draw more than stars of equal miners")
    parser.add_argument("--show", type=int, metavar="CASE", help="print the config of this case")
    options = parser.parse_args()
    if options.show is not None:
        print(json.dumps(OutageNetwork(options.seed, options.show, options.varied).config()))
        return 0
    held = 0
    for case in range(options.cases):
        network = OutageNetwork(options.seed, case, options.varied)
        if broken := broken_laws(options.program, network):
            print(f"{case}: {network}: {broken}", flush=True)
        held += not broken
    print(f"{held} of {options.cases} networks obey all laws")
    return 0 if 100 * held >= (95 if options.varied else 98) * options.cases else 1


if __name__ == "__main__":
    sys.exit(main())
