# SPDX-License-Identifier: Apache-2.0
"""Finds the best design of a network for decisions_bench.py, by trying all combinations in a fixed menu.

No design sets a quorum, weakens a check, or changes the task or the miners.
"""

import itertools
import math

from decisions_configs import changed, has_verification, loses_messages, nodes_of, resized
from decisions_simulator import total

BY_SPEED = {"/allocation": {"type": "dhondt", "weighting": "nominal_speed"}}
# Each stage has the number of designs that it keeps, its first seed, its number of seeds, and its rounds.
STAGES = [(8, 60_000, 1, 6), (3, 70_000, 2, 20), (1, 80_000, 4, 30)]
TOLERATED_LOST_SHARE = 0.01
# `scale` tolerates 0.002. The rest allows for the noise of two replays.
TOLERATED_WRONG_SHARE = 0.005


def work_settings(config, nodes):
    """Returns the ways to hand out the work and to collect the updates."""
    task = config["task"]
    if task["type"] == "timing":
        return [{}, *({"/exchange": {"type": name}} for name in ("hub", "all_reduce")
                      if name != config["exchange"]["type"])]
    if task["type"] == "learning":
        rounding = {f"/exchange/{way}compression": [{"type": "quantize", "bits": 8}] for way in ("", "download_")}
        return [{}, BY_SPEED, rounding, BY_SPEED | rounding]
    each = task.get("shards_per_miner") or math.ceil(task["shards"] / nodes)
    guided = {"queue": "guided", "backups": 4, "heartbeat": "faults" in config}
    queues = [guided, guided | {"factor": 1}, guided | {"factor": 2, "prefetch": 1},
              *(guided | {"queue": "by_stake", "chunk": math.ceil(each / turns)} for turns in (1, 3))]
    return [{}, BY_SPEED, *(BY_SPEED | {"/protocol/dispatch": queue} for queue in queues),
            BY_SPEED | {"/protocol/dispatch": guided, "/protocol/accumulate": True}]


def verification_settings(config, work):
    """Returns the ways to hand out checks. Chunks of a fixed size cannot be cut into pieces."""
    has_fixed_chunks = "chunk" in work.get("/protocol/dispatch", {})
    return [{}, {"/protocol/pieces": True}] if has_verification(config) and not has_fixed_chunks else [{}]


def transport_settings(config):
    """Returns settings that every design gets, because they only shorten transfers."""
    settings = {}
    if config["network"].get("tcp") is not False:
        settings |= {"/network/tcp/max_window": "30 MB", "/network/tcp/slow_start": False}
    if loses_messages(config):
        settings["/faults/loss/retransmit"] = {"timeout": "1 s"}
    return settings


def tenfold(bandwidth):
    return bandwidth.replace(" ", "0 ")


def hardware_settings(config, nodes):
    """Returns no hardware, ten servers with tenfold shared links, and these with aggregators."""
    network = config["network"]
    servers = {"/network/hub/servers": 10}
    if "regions" in network:
        servers["/network/regions/1/uplink"] = tenfold(network["regions"][1]["uplink"])
    if "links" in network:  # A graph cannot have aggregators.
        links = {f"/network/links/{i}/bandwidth": tenfold(link["bandwidth"]) for i, link in enumerate(network["links"])}
        return [{}, servers | links]
    tree = {"/exchange/type": "tree", "/exchange/aggregators": round(math.sqrt(nodes)),
            "/exchange/bandwidth": network["hub"]["bandwidth"]}
    return [{}, servers, servers | tree]


def can_use(design, hardware):
    """Tells whether a design can use this hardware. A ring needs no hub, and a tree cannot dispatch chunks."""
    if design.get("exchange", {}).get("type", "hub") != "hub":
        return not hardware
    return "/exchange/type" not in hardware or "dispatch" not in design["protocol"]


def with_deadlines(simulator, designs):
    """Yields each design with retries, and with deadlines that follow its round time without faults."""
    calm = [changed(design, {"/faults": None, "/protocol/deadline": "24 h", "/rounds": 1}) for _, design in designs]
    for (adds_hardware, design), runs in zip(designs, simulator.simulate(calm, seed=50_000, seeds=1), strict=True):
        for factor in [0.2] if "dispatch" in design["protocol"] else [0.6, 1.2, 3]:
            deadline = f"{factor * total(runs, 'virtual_time_s'):.3f} s"
            yield adds_hardware, changed(design, {"/protocol/deadline": deadline, "/protocol/reassign": 6})


def menu(simulator, config, sizes):
    """Returns (whether it adds hardware, config) for the sizes, their geometric middles, and all settings."""
    designs = []
    for nodes in sizes + [round(math.sqrt(a * b)) for a, b in itertools.pairwise(sizes)]:
        choices = [work | more for work in work_settings(config, nodes) for more in verification_settings(config, work)]
        for settings in choices:
            design = changed(resized(config, nodes), settings | transport_settings(config))
            designs += [(bool(hardware), changed(design, hardware)) for hardware in hardware_settings(config, nodes)
                        if can_use(design, hardware)]
    return list(with_deadlines(simulator, designs)) if "faults" in config else designs


def ranked(simulator, designs, target):
    """Returns the designs with the best first. Each stage measures fewer designs more precisely."""
    dropped = []
    for keep, seed, seeds, rounds in STAGES:
        results = simulator.measure(designs, target, seed, seeds, rounds)
        results.sort(key=lambda result: (max(TOLERATED_LOST_SHARE, result.lost_share), result.cost))
        order = [result.config for result in results]
        designs, dropped = order[:keep], order[keep:] + dropped
    return designs + dropped


def adds_wrong_work(simulator, config, replay, target):
    """Tells whether a replay accepts more wrong work than the config as written does at the same size."""
    if replay.wrong_share <= TOLERATED_WRONG_SHARE:
        return False
    as_written = simulator.replay(resized(config, nodes_of(replay.config)), target)
    return replay.wrong_share > as_written.wrong_share + TOLERATED_WRONG_SHARE


def brute_force(simulator, config, sizes, target):
    """Returns the replays of the best design without further hardware, and of the best of all."""
    designs, winners = menu(simulator, config, sizes), []
    for hardware in False, True:
        order = ranked(simulator, [design for adds_hardware, design in designs if adds_hardware == hardware], target)
        replays = (simulator.replay(design, target) for design in order)
        winners.append(next(replay for replay in replays if not adds_wrong_work(simulator, config, replay, target)))
    return winners[0], min(winners, key=lambda winner: winner.cost)
