# SPDX-License-Identifier: Apache-2.0
"""Gives the checker runs with heartbeats, in which many outages are about as long as the deadline.

Usage: silences_test.py PROGRAM RANDOM_ROUNDS"""

import json
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all

PROGRAM, CHECKER = sys.argv.pop(1), sys.argv.pop(1)


def some_entries(draw: random.Random, share: float, entries: dict) -> dict:
    return {key: value for key, value in entries.items() if draw.random() < share}


def draw_faults(draw: random.Random, groups: list[str]) -> dict:
    def outages() -> dict:
        return {"type": "exponential", "up": draw.choice((8, 40)), "down": draw.choice((0.2, 2))}

    def of_a_group() -> dict:
        return outages() | {"groups": [draw.choice(groups)]}

    window = {"groups": [draw.choice(groups)], "from": 5, "until": draw.uniform(5.1, 12)}
    of_links = {"hub_outage": [outages()], "partitions": [of_a_group()], "reordering": {"rate": 0.2, "delay": 2}}
    return some_entries(draw, 0.3, of_links) | {
        "churn": [of_a_group() | {"effect": effect} for effect in ("crash", "leave", "pause") if draw.random() < 0.4],
        "loss": some_entries(draw, 0.25, {"rate": 0.1, "windows": [window], "retransmit": {"timeout": 0.5, "attempts": draw.choice((2, 6))}}),
    }


def draw_protocol(draw: random.Random) -> dict:
    queue = draw.choice(({"queue": "guided"}, {"queue": "guided"}, {"queue": "shared", "chunk": 3}, {"chunk": 2}))
    options = {"backups": draw.choice((1, 8)), "prefetch": draw.randint(1, 2), "per_core": True, "probe": draw.random() < 0.5}
    protocol = some_entries(draw, 0.35, {"accumulate": True, "message_time": draw.choice((0.011, 0.37)), "verification": "majority"})
    return protocol | {
        "dispatch": queue | some_entries(draw, 0.4, options) | {"heartbeat": True},
        "pieces": "verification" in protocol and "chunk" not in queue,
        "deadline": draw.uniform(0.5, 4),
        "reassign": draw.choice((0, 1, 4)),
    }


def draw_config(seed: int) -> dict:
    draw = random.Random(seed)
    spread = {"type": "lognormal", "sigma": 1}
    machines = {"count": 3, "stake": spread | {"median": 1}, "speed": spread | {"median": 1e9}}
    sizes = {"shard_size": draw.choice((0, 5e6)), "result_size": draw.choice((200, 3e7))}
    leaders = {"validators": [{"name": "v", "count": 4}], "consensus": {"type": "quorum", "leader": {"timeout": 9}}}
    has_leaders = draw.random() < 0.25
    config = (leaders if has_leaders else {}) | {
        "seed": seed,
        "rounds": 3,
        "task": {"type": "synthetic", "shards": draw.choice((8, 100)), "shard_work": 1e9} | sizes,
        "miners": [machines | {"name": "a", "cores": draw.randint(1, 2)}, machines | {"name": "b"}],
        "network": {"link": {"latency": 0.02}},
        "protocol": draw_protocol(draw),
        "faults": draw_faults(draw, ["a", "b", "v"] if has_leaders else ["a", "b"]),
        "incentives": {"slashing": {"downtime": 0.01}},
        "report": {"attack_baselines": False, "split_pairs": 0},
    }
    config["protocol"]["dispatch"]["plain_retries"] = draw.random() < 0.25
    return config


def with_harsh_faults(config: dict) -> dict:
    """Adds crash loops and miners that never come back. It may also replace the heartbeats by a longer deadline."""
    draw = random.Random(-config["seed"])
    protocol, churn = config["protocol"], config["faults"]["churn"]
    if draw.random() < 0.5:
        protocol["dispatch"]["heartbeat"] = False
        protocol["deadline"] *= 3
    if draw.random() < 0.5:
        loop = {"type": "exponential", "up": draw.choice((0.1, 0.5)), "down": 0.1}
        churn.append(loop | {"groups": ["a"], "effect": draw.choice(("crash", "leave"))})
    if draw.random() < 0.3:
        churn.append({"type": "lifetime", "mean": 30, "groups": ["a", "b"], "effect": draw.choice(("crash", "leave"))})
    if draw.random() < 0.3 and not {"verification", "accumulate"} & protocol.keys():
        protocol["replication"] = {"copies": 2}
    if draw.random() < 0.4 and "queue" not in protocol["dispatch"]:
        protocol["dispatch"]["steal"] = False
    return config


def on_the_wall_clock(config: dict) -> dict:
    """Makes everything 200 times as fast. The checker needs a `delay_scale` of 1."""
    times = {"up", "down", "from", "until", "delay", "timeout", "deadline", "message_time", "latency"}
    scaled = times | {"shard_work", "shard_size", "result_size"}

    def shorten(section: dict) -> dict:
        return {key: value / 200 if key in scaled else value for key, value in section.items()}

    return json.loads(json.dumps(config), object_hook=shorten) | {"rounds": 1, "runtime": {"clock": "wall", "delay_scale": 1}}


def violations(config: dict) -> str:
    with tempfile.TemporaryDirectory() as scratch:
        command = [PROGRAM, "run", "-", "--history", "--quiet", "--out", f"{scratch}/run"]
        ran = subprocess.run(command, input=json.dumps(config), capture_output=True, text=True, check=False, timeout=300)
        checked = subprocess.run([CHECKER, "--folder", f"{scratch}/run"], capture_output=True, text=True, check=False)
    return "" if checked.returncode == 0 else checked.stdout or f"no result: {ran.stderr}{checked.stderr}"


class Silences(unittest.TestCase):
    def test_in_virtual_time(self) -> None:
        # A goodbye waits in the coordinator's queue (337).
        for seed in sorted({337, *range(few_or_all(60, 2000))}):
            config = draw_config(seed)
            self.assertEqual(violations(config), "", json.dumps(config))

    def test_with_harsh_faults(self) -> None:
        # A miner dies during a leave (130, 342, 665), leaves before shards are free (886), says goodbye after its crash
        # (1058), is parked while only replicas wait (1332), or dies during its back-off (954).
        for seed in sorted({130, 342, 665, 886, 954, 1058, 1332, *range(few_or_all(20, 1000))}):
            config = with_harsh_faults(draw_config(seed))
            self.assertEqual(violations(config), "", json.dumps(config))

    def test_on_the_wall_clock(self) -> None:
        for seed in range(few_or_all(10, 100)):
            config = on_the_wall_clock(draw_config(seed))
            self.assertEqual(violations(config), "", json.dumps(config))


if __name__ == "__main__":
    unittest.main()
