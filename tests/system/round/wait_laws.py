# SPDX-License-Identifier: Apache-2.0
"""The laws of the causes of waiting. They compare a synchronous run's report with waits.csv and history.csv.

Each law returns a text for each violation.
"""

import json
import math
import re
from collections import defaultdict

from whole_run import WholeRun

COMPUTING = ("computing", "retry", "slow_miner", "slow_checker", "much_work", "rounding", "straggler")
TRANSFERS = ("messages", "slow_link", "large_transfer", "exchange", "shared_link")
TIMEOUTS = ("crash", "loss", "partition", "hub_outage", "aggregator_failure")
COLUMNS_OF_CAUSES = {
    COMPUTING: ("compute_s",),
    TRANSFERS: ("download_s", "upload_s", "shared_link_s"),
    TIMEOUTS: ("timeout_s",),
    ("pause", "aggregator_pause"): ("paused_s",),
    ("queue", "absence"): ("queue_s",),
    ("coordinator",): ("coordinator_s",),
}
ERROR_S = 1e-6


def is_close(first_s: float, second_s: float) -> bool:
    return math.isclose(first_s, second_s, abs_tol=ERROR_S)


def causes_of(run: WholeRun) -> list[dict]:
    return run.summary["waits"]["causes"]


def billed_s(cause: dict) -> dict[int, float]:
    """Returns the time that the cause gives each of its miners. A cause with a `miner` gives that miner all of it."""
    times_s = {entry["miner"]: entry["time_s"] for entry in cause.get("miners", [])}
    if "miner" in cause:
        times_s[cause["miner"]] = cause["time_s"]
    return times_s


def printed_causes(run: WholeRun) -> str:
    """Returns the row "waited for", which follows that of the critical path."""
    rows = [finding["clause"] for finding in json.loads(run.findings) if finding["topic"] == "waits"]
    return rows[1] if len(rows) > 1 else ""


def causes_add_up(run: WholeRun) -> list[str]:
    """The causes divide the columns of waits.csv."""
    broken = []
    for names, columns in COLUMNS_OF_CAUSES.items():
        of_causes_s = sum(cause["time_s"] for cause in causes_of(run) if cause["name"] in names)
        of_table_s = sum(sum(run.column("waits", column)) for column in columns)
        if not is_close(of_causes_s, of_table_s):
            broken.append(f"the causes have {of_causes_s} s of {columns}, and waits.csv has {of_table_s} s")
    retry_s = sum(cause["time_s"] for cause in causes_of(run) if cause["name"] == "retry")
    if not is_close(retry_s, run.summary["waits"]["retry_s"]):
        broken.append(f"the cause retry has {retry_s} s, which is not retry_s")
    for cause in causes_of(run):
        if sum(billed_s(cause).values()) + cause.get("others_s", 0) > cause["time_s"] + ERROR_S:
            broken.append(f"the miners of {cause['name']} have more time than their cause")
    return broken


def largest_comes_first(run: WholeRun) -> list[str]:
    """This holds for the causes, for the miners of each cause, and in the terminal."""
    lists = [causes_of(run), *(cause.get("miners", []) for cause in causes_of(run))]
    times_s = [[entry["time_s"] for entry in entries] for entries in lists]
    broken = [f"{times} is out of order" for times in times_s if times != sorted(times, reverse=True)]
    if printed := printed_causes(run):
        shares = [int(share) for share in re.findall(r": (\d+) %", printed)]
        begins_with_largest = shares and abs(shares[0] - 100 * max(cause["share"] for cause in causes_of(run))) <= 0.5
        if not begins_with_largest or shares != sorted(shares, reverse=True):
            broken.append(f"the terminal has another order: {printed}")
    return broken


def miners_have_the_time(run: WholeRun) -> list[str]:
    """A miner is billed at most the time of its own assignments in history.csv that fit the cause."""
    broken = []
    for cause in causes_of(run):
        if cause["name"] in ("slow_miner", "slow_checker", "slow_link") and not billed_s(cause):
            broken.append(f"{cause['name']} names no miner")
        own_s = defaultdict(float)
        for row in run.tables["history"]:
            if cause["name"] != "crash" or row["outcome"] == "down":
                own_s[int(row["miner"])] += float(row["ended_s"]) - float(row["sent_s"])
        for miner, time_s in billed_s(cause).items():
            if time_s > own_s[miner] + ERROR_S:
                broken.append(f"{cause['name']} bills miner {miner} {time_s} s, but its history has {own_s[miner]} s")
    return broken


def miners_have_their_rows(run: WholeRun) -> list[str]:
    """If each round is one request to miners, its row in waits.csv belongs to one miner. So the times are exact."""
    outcomes = {(row["round"], row["miner"]): row["outcome"] for row in run.tables["history"]}
    own_s = defaultdict(lambda: defaultdict(float))  # by the name of a cause, and by miner
    for row in (row for row in run.tables["waits"] if row["miner"]):
        miner = int(row["miner"])
        timeout = "crash" if outcomes[row["round"], row["miner"]] == "down" else "loss"
        own_s[timeout][miner] += float(row["timeout_s"])
        own_s["pause"][miner] += float(row["paused_s"])
        for name in COMPUTING:
            own_s[name][miner] += float(row["compute_s"])
        for name in ("slow_link", "large_transfer"):
            own_s[name][miner] += float(row["download_s"]) + float(row["upload_s"])
    broken = []
    for cause in causes_of(run):
        name, billed = cause["name"], billed_s(cause)
        for miner, time_s in billed.items():
            if not is_close(time_s, own_s[name][miner]):
                broken.append(f"{name} bills miner {miner} {time_s} s, but waits.csv has {own_s[name][miner]} s")
        if name in ("crash", "loss", "pause"):
            others_s = [time_s for miner, time_s in own_s[name].items() if time_s > 0 and miner not in billed]
            if len(others_s) != cause.get("other_miners", 0) or not is_close(sum(others_s), cause.get("others_s", 0)):
                broken.append(f"{name} does not count its {len(others_s)} other miners")
    return broken


def missing_miners(run: WholeRun) -> set[int]:
    """Returns the miners for whose updates the slowest round has waited in vain. The run must have no quorum."""
    rows = (row for row in run.tables["history"] if int(row["round"]) == run.timeline["round"])
    return {int(row["miner"]) for row in rows if not row["arrived_s"] and row["outcome"] in ("late", "down", "lost")}


def awaited_miners_are_shown(run: WholeRun) -> list[str]:
    """Each miner that the slowest round has waited for has a marked lane, or is counted. A few always have lanes."""
    if not run.timeline.get("lanes"):
        return []
    awaited = missing_miners(run)
    if last := run.tables["waits"][run.timeline["round"] - 1]["miner"]:
        awaited.add(int(last))
    drawn = {lane["miner"] for lane in run.timeline["lanes"]}
    marked = {lane["miner"] for lane in run.timeline["lanes"] if lane["is_awaited"]}
    counted = run.timeline.get("awaited", len(marked)) - len(marked)
    broken = [f"the lane of miner {miner} has no mark" for miner in awaited & drawn - marked]
    if len(awaited - drawn) > counted or (counted > 0 and len(marked) < 20):
        broken.append(f"miners {sorted(awaited - drawn)} have no lane, and {counted} are counted")
    return broken


LAWS = (causes_add_up, largest_comes_first, miners_have_the_time, awaited_miners_are_shown)
LAWS_OF_ONE_REQUEST = (*LAWS, miners_have_their_rows)
