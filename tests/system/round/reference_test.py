# SPDX-License-Identifier: Apache-2.0
"""Compares the program's rounds with those of the reference on SimGrid (docs/internals/checks.md)."""

import argparse
import json
import math
import statistics
import subprocess
import sys
from collections import Counter
from dataclasses import replace
from itertools import zip_longest
from pathlib import Path

from networks import Network, config_of, draw_busy_network, draw_network, draw_queue_network, reference_input
from stored_run import TIMES, Table, in_order, read_table, run_tables

TOLERANCE = 0.001


def run_reference(reference: str, network: Network, *, switches_off: bool = False) -> Table:
    text = reference_input(network, switches_off=switches_off)
    return read_table(subprocess.run([reference], input=text, capture_output=True, text=True, check=True).stdout)


def rounds_of(network: Network, history: Table) -> Table:
    """The columns of rounds.csv that follow from a history."""
    rounds = []
    for number in range(1, network.rounds + 1):
        rows = [row for row in history if int(row["round"]) == number]
        if network.way == "asynchronous":
            lost = sum(int(row["shards"]) for row in rows if row["outcome"] in ("late", "down"))
        else:
            counted = {row["first_shard"]: int(row["shards"]) for row in rows if row["outcome"] == "counted"}
            lost = network.shards() - sum(counted.values())
        end_s = max(float(row["ended_s"]) for row in rows)
        rounds.append({"round": str(number), "virtual_time_s": str(end_s), "lost_shards": str(lost)})
        if network.way == "dispatch" and lost > 0:
            del rounds[-1]["virtual_time_s"]  # It may end with probes. The rows of the next round show when.
    return rounds


def deviation(column: str, expected: str, found: str) -> float:
    if expected == found:
        return 0
    if column not in (*TIMES, "virtual_time_s") or not expected or not found:
        return math.inf
    return abs(float(found) - float(expected)) / max(float(expected), 1e-6)


def compare(expected: Table, found: Table) -> tuple[float, str]:
    """Returns the largest deviation, or the first one beyond the tolerance with its rows."""
    largest = 0.0
    for right, row in zip_longest(expected, found, fillvalue={}):
        for column in right or row:
            largest = max(largest, deviation(column, right.get(column, ""), row.get(column, "")))
            if largest > TOLERANCE:
                shown = ",".join(row.get(name, "") for name in right or row)
                return largest, f"{column} differs\n  reference {','.join(right.values())}\n  program   {shown}"
    return largest, ""


def compare_run(options: argparse.Namespace, network: Network, history: Table) -> tuple[float, str]:
    try:
        tables = run_tables(options.program, config_of(network), [] if options.rounds_only else ["--history"])
    except RuntimeError as error:
        return math.inf, str(error)
    rounds = [row | {"lost_shards": row.get("lost_shards") or "0"} for row in tables["rounds"]]
    by_rounds = compare(rounds_of(network, history), rounds)
    if options.rounds_only:
        return by_rounds
    by_rows = compare(in_order(history), in_order(tables["history"]))
    return by_rows if by_rows[1] else max(by_rows, by_rounds)


def print_allowance(reference: str, networks: list[Network]) -> None:
    """Measures what changes if the transfers of a miner that is down free their links at once."""
    changes, moved, assignments = [], 0, 0
    for network in networks:
        if network.way in ("ring", "dispatch") or all(miner.down_s == math.inf for miner in network.miners):
            continue
        runs = [run_reference(reference, network, switches_off=off) for off in (False, True)]
        kept_s, freed_s = (max(float(row["ended_s"]) for row in run) for run in runs)
        changes.append(abs(kept_s / freed_s - 1))
        kept, freed = (Counter((row["miner"], row["outcome"]) for row in run) for run in runs)
        moved += (kept - freed).total()
        assignments += kept.total()
    if not changes:
        return
    print(
        f"With hosts switched off, the time of {sum(change > TOLERANCE for change in changes)} of {len(changes)} runs "
        f"with crashes differs by more than {TOLERANCE:.1%}: median {statistics.median(changes):.2%}, "
        f"mean {statistics.mean(changes):.2%}, at most {max(changes):.1%}. {moved} of {assignments} outcomes differ."
    )


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("reference")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=300)
    parser.add_argument("--case", type=int, nargs="+", help="run only these cases")
    parser.add_argument("--plain", action="store_true", help="no deadlines, quorums, copies or crashes")
    parser.add_argument("--busy", action="store_true", help="networks with message_time and dispatch")
    parser.add_argument("--queue", action="store_true", help="also unequal shards, cores, leaves and all of dispatch")
    parser.add_argument("--plain-retries", action="store_true", help="only the networks with dispatch, with that key")
    parser.add_argument("--rounds-only", action="store_true", help="for releases without --history")
    parser.add_argument("--allowance", action="store_true", help="also measure the effect of switching hosts off")
    parser.add_argument("--keep", type=Path, default=Path("round_reference.failures"))
    return parser.parse_args()


def main() -> int:
    options = read_options()
    numbers = options.case or range(options.cases)
    draw = draw_queue_network if options.queue else draw_busy_network if options.busy else draw_network
    networks = {number: draw(options.seed, number, plain=options.plain) for number in numbers}
    if options.plain_retries:
        networks = {
            number: replace(network, plain_retries=True)
            for number, network in networks.items()
            if network.way == "dispatch"
        }
    failed: Counter[str] = Counter()
    largest = 0.0
    for number, network in networks.items():
        history = run_reference(options.reference, network)
        size, difference = compare_run(options, network, history)
        if not difference:
            largest = max(largest, size)
            continue
        failed[network.way] += 1
        print(f"case {number} ({network.way}, {len(network.miners)} miners): {difference}")
        options.keep.mkdir(parents=True, exist_ok=True)
        kept = options.keep / f"{options.seed}-{number}.json"
        kept.write_text(json.dumps(config_of(network), indent=1))
        lines = [history[0].keys(), *(row.values() for row in in_order(history))]
        kept.with_suffix(".csv").write_text("".join(",".join(line) + "\n" for line in lines))
    for way, count in Counter(network.way for network in networks.values()).items():
        print(f"{way}: {failed[way]} of {count} networks differ")
    print(f"The times of the others agree within {largest:.5%}.")
    if options.allowance:
        print_allowance(options.reference, list(networks.values()))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
