# SPDX-License-Identifier: Apache-2.0
"""Applies the five checks that decisions_bench.py describes to one study."""

from typing import NamedTuple

from decisions_answers import read_lines
from decisions_brute_force import TOLERATED_LOST_SHARE, adds_wrong_work, brute_force
from decisions_configs import nodes_of, resized
from decisions_simulator import Result, call

CHECKS = "machines promise regret loss hardware".split()


class Line(NamedTuple):
    """Holds the decision, or the line on hardware."""

    replay: Result
    promise: tuple
    asks_for: str

    def keeps_promise(self):
        time_s, low_s, high_s = self.promise
        return min(low_s, 0.9 * time_s) <= self.replay.time_s <= max(high_s, 1.1 * time_s)

    def text(self, regret):
        replay = self.replay
        wrong = f"wrong {replay.wrong_share:.1%}, " if replay.wrong_share else ""
        return (f"{nodes_of(replay.config):2} nodes, {self.asks_for}: {self.promise[0]:.3g} s -> "
                f"{replay.time_s:.3g} s, lost {replay.lost_share:.1%}, {wrong}regret {regret:.2f}")


class Score(NamedTuple):
    failed: list
    text: str
    regrets: tuple = ()  # These belong to the decision and to the last line.


def job_of(full):
    """Returns the parts of a complete config that say what is computed, and how it is checked."""
    task, exchange = full["task"], full["exchange"]
    if task["type"] != "timing":
        # Pieces change how checkers are drawn. The check of wrong work shows whether that does harm.
        return [task, full["protocol"].get("verification", {}) | {"checkers": None}]
    # Micro-batches only divide a step. Smaller or later updates change the training, which this task cannot show.
    return [task | {"shards": None}, exchange["type"] == "gossip",
            [exchange.get(key) for key in ("compression", "download_compression", "fragments", "overlap")]]


def parts_of(simulator, config):
    """Returns everything in a config that is not a setting."""
    full = simulator.with_defaults(config)
    network = full["network"]
    full["faults"]["loss"].pop("retransmit", None)
    payload_share = (network.pop("tcp", None) or {}).get("payload_share")
    place_of_hub = network["hub"].pop("node", None)
    shared = [network.pop("hub"), [region.pop("uplink", None) for region in network.get("regions", [])],
              [link.pop("bandwidth") for link in network.get("links", [])]]
    return {"machines": [full["miners"], full["faults"], network, payload_share, place_of_hub,
                         full["protocol"].get("message_time")],
            "job": job_of(full), "hardware": [shared, full["exchange"]["type"] == "tree"]}


def asks_for(simulator, config, design):
    """Returns the first of "machines", "job" and "hardware" that the design changes, or else "settings"."""
    before, after = parts_of(simulator, resized(config, nodes_of(design))), parts_of(simulator, design)
    return next((part for part in before if before[part] != after[part]), "settings")


def run_study(program, case, folder):
    """Writes the case into the folder, and its study into the subfolder "study"."""
    call(program, "scale", case.write(folder), "--out", folder / "study", "--nodes", ",".join(map(str, case.sizes)),
         *(["--target", case.target] if case.target else []))


def score_study(simulator, case, folder):
    """Scores what run_study() has left in the folder."""
    config = simulator.load(folder / "network.json")
    best_settings, best = brute_force(simulator, config, case.sizes, case.target)
    lines = [Line(simulator.replay(design, case.target), promise, asks_for(simulator, config, design))
             for design, promise in read_lines(simulator, folder / "study", config, case.target)]
    if not lines:
        return Score(CHECKS, "no decision")
    first, last = lines[0], lines[-1]
    regrets = (
        first.replay.cost / (best_settings if first.asks_for == "settings" else best).cost,
        last.replay.cost / best.cost,
    )
    # Neither faster miners nor a cheaper training earn credit.
    if first.asks_for == "machines" or (first.asks_for == "job" and config["task"]["type"] == "timing"):
        regrets = tuple(max(1, regret) for regret in regrets)
    passed = {
        "machines": first.asks_for == "settings" and last.asks_for in ("settings", "hardware"),
        "promise": all(line.keeps_promise() for line in lines),
        "regret": regrets[0] <= 1.15,
        "loss": all(line.replay.lost_share <= best_settings.lost_share + TOLERATED_LOST_SHARE
                    and not adds_wrong_work(simulator, config, line.replay, case.target) for line in lines),
        "hardware": (first.replay.cost >= 1.15 * last.replay.cost and regrets[1] <= 1.25 if len(lines) > 1
                     else min(best_settings.cost, first.replay.cost) < 1.5 * best.cost),
    }
    text = " | ".join(line.text(regret) for line, regret in zip(lines, regrets, strict=False))
    return Score([check for check in CHECKS if not passed[check]], text, regrets)
