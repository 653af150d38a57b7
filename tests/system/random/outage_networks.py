# SPDX-License-Identifier: Apache-2.0
"""Draws networks with heartbeats and ordinary outages.

A plain network is a star of equal miners with a few long tasks, many short ones, or large inputs. Some or all miners
have 1, 2, 3 or 6 outages. A quarter of the networks with steady miners also have miners in a crash loop. A varied
network adds one or two of FEATURES."""

import copy
import random

FEATURES = ("regions", "graph", "speeds", "lossy", "per_core", "leaders")
HUB_BPS = 1e9


class OutageNetwork:
    def __init__(self, seed: int, case: int, is_varied: bool = False) -> None:
        draw = random.Random(f"{seed} {case}")
        self.shape = ("long", "short", "large")[case % 3]
        self.miners, self.deadline_s = draw.randint(3, 32), draw.choice([10, 30, 60])
        turns, self.task_s, self.size = {
            "long": (draw.randint(1, 2), draw.uniform(1200, 14400), 0),
            "short": (draw.randint(40, 120), draw.uniform(2, 30), 10_000),
            "large": (draw.randint(1, 4), draw.uniform(5, 120), draw.randint(1, 8) * 10**9),
        }[self.shape]
        self.shards = turns * self.miners - draw.randint(0, self.miners // 3)
        self.kind = draw.choice(["crash", "leave", "pause", "partition", "hub"])
        hits_all = self.kind == "hub" or draw.random() < 0.3
        self.hit = self.miners if hits_all else draw.randint(self.miners // 2, self.miners - 1)
        self.looping = 1 + self.miners // 8 if not hits_all and draw.random() < 0.25 else 0
        self.dispatch = {
            "queue": draw.choice(["guided", "shared", "by_stake"]),
            "heartbeat": True,
            "backups": draw.choice([0, 1, 8]),
            "prefetch": draw.randint(0, 1) if self.shape == "short" else 0,
        }
        self.draw_outages(draw, turns * self.task_s + self.shards * self.size * 8 / HUB_BPS)
        self.features = draw.sample(FEATURES, draw.randint(1, 2)) if is_varied else []
        self.draw_features(draw)

    def draw_outages(self, draw: random.Random, calm_s: float) -> None:
        count, self.is_brief = draw.choice([1, 2, 3, 6]), draw.random() < 0.4
        self.outages, end = [], 0
        for _ in range(count):
            length = self.deadline_s * (draw.uniform(0.1, 0.9) if self.is_brief else 1.2 * 50 ** draw.random())
            meets_results = end == 0 and self.shape == "long" and self.is_brief and draw.random() < 0.5
            begin = self.task_s - length / 2 if meets_results else end + draw.uniform(0.05, 0.9) * calm_s / count
            end = begin + length
            self.outages.append({"from": round(begin, 3), "until": round(end, 3)})

    def draw_features(self, draw: random.Random) -> None:
        self.places, self.loss, self.cores = {}, {}, 1
        self.speeds = [2 ** draw.uniform(-1, 1) if "speeds" in self.features else 1 for _ in range(2 * self.miners)]
        border_bps = draw.uniform(0.3, 1) * HUB_BPS
        if "regions" in self.features:
            far = {"name": "far", "share": 0.5, "uplink": border_bps, "downlink": border_bps}
            self.places = {"type": "regions", "latency": "40 ms", "regions": [{"name": "near", "share": 0.5}, far]}
        if "graph" in self.features:
            link = {"latency": "5 ms", "bandwidth": border_bps, "sharing": draw.choice(["shared", "split_duplex"])}
            self.places = {
                "type": "graph",
                "nodes": [{"name": "core"}, *({"name": name, "share": 0.25} for name in "abcd")],
                "links": [link | {"name": b, "from": a, "to": b} for a, b in zip(("core", "core", "a", "b"), "abcd", strict=True)],
            }
        if "lossy" in self.features:
            self.loss = draw.choice([{"rate": draw.uniform(0.001, 0.02)}, {"rate": draw.uniform(0.02, 0.2), "retransmit": {}}])
        if "per_core" in self.features:
            self.cores = draw.choice([2, 4, 8])
            self.dispatch["per_core"] = True
            self.shards *= self.cores
            self.size //= self.cores

    @property
    def loses_messages(self) -> bool:
        return bool(self.loss) and "retransmit" not in self.loss

    def changed(self, **changes) -> "OutageNetwork":
        other = copy.copy(self)
        vars(other).update(changes)
        return other

    def faults(self) -> dict:
        windows = [outage | {"groups": ["hit"]} for outage in self.outages]
        cuts = {"hub": {"hub_outage": self.outages}, "partition": {"partitions": windows}}
        faults = cuts.get(self.kind, {"churn": [window | {"effect": self.kind} for window in windows]})
        if self.looping:
            loop = {"type": "exponential", "up": self.task_s / 30, "down": 2, "groups": ["looping"]}
            faults.setdefault("churn", []).append(loop)
        return faults | {"loss": self.loss}

    def groups(self) -> list[dict]:
        speeds = {"hit": self.speeds[: self.hit], "looping": [1] * self.looping, "steady": self.speeds[self.hit : self.miners]}
        return [
            {
                "name": name,
                "count": len(values),
                "cores": self.cores,
                "speed": {"type": "explicit", "values": [1e9 * speed for speed in values]},
            }
            for name, values in speeds.items()
            if values
        ]

    def config(self) -> dict:
        leaders = {"validators": [{"name": "leaders", "count": 4}], "consensus": {"type": "quorum", "leader": {"timeout": "30 d"}}}
        sizes = {"shard_time": self.task_s, "shard_size": self.size, "result_size": 1000}
        retries = len(self.outages) + self.looping + 1 + 3 * self.loses_messages
        return (leaders if "leaders" in self.features else {}) | {
            "seed": 1,
            "rounds": 1,
            "task": {"type": "synthetic", "shards": self.shards} | sizes,
            "miners": self.groups(),
            "network": self.places | {"link": {"latency": "10 ms", "bandwidth": HUB_BPS}, "hub": {"bandwidth": HUB_BPS}},
            "protocol": {"dispatch": self.dispatch, "deadline": self.deadline_s, "reassign": retries},
            "faults": self.faults(),
            "report": {"attack_baselines": False, "split_pairs": 0},
        }

    def __str__(self) -> str:
        design = ", ".join([self.shape, self.dispatch["queue"], f"{self.dispatch['backups']} backups", *self.features])
        return f"{design}, {len(self.outages)} x {self.kind} of {self.hit}/{self.miners}, {self.looping} looping"
