# SPDX-License-Identifier: Apache-2.0
"""Draws networks in which nothing fails for as long as a deadline, but one trouble could be mistaken for a failure."""

import random

from ordinary_networks import LINK_BPS, SHARD_FLOP, Network

TROUBLES = ("pauses", "hub outages", "speeds", "slow link", "long shards", "fast cheats")
MAX_MINERS = 300


class RoughNetwork(Network):
    """The `marked` miners are the cheats, or the one with the slow link. They come first in the config."""

    def __init__(self, name: str, has_large_model: bool) -> None:
        names = random.Random(name)
        self.trouble = names.choice(TROUBLES)
        while True:
            super().__init__(str(names.random()), has_large_model)
            self.marked = self.draw_marked()
            can_cheat = self.passes == 2 and self.count >= 10 and self.marked
            if self.fault == "none" and self.count <= MAX_MINERS and (self.trouble != "fast cheats" or can_cheat):
                break
        self.deadline_s = self.log_uniform(max(4 * self.latency_s, self.trip_s / 10), self.ideal_s)
        self.slow_bps = LINK_BPS / self.log_uniform(100, 1000)
        self.pace_of_cheats = self.log_uniform(10, 100)
        self.paused_share = 0
        if self.trouble == "pauses":
            self.draw_pauses()
        elif self.trouble == "hub outages":
            self.draw_hub_outages()
        elif self.trouble == "speeds":
            speeds = [self.random.lognormvariate(0, 1.5) for _ in range(self.count)]
            work_of_shard = sum(speeds) * self.ideal_s / self.shards
            self.shard_s = [work_of_shard / speed for speed in speeds]

    def __str__(self) -> str:
        return f"{self.count} {self.kind} miners, {self.shards} shards, {self.passes} passes, {self.trouble}"

    def draw_marked(self) -> list[int]:
        if self.trouble == "slow link":
            return self.random.choices(range(self.count), self.stakes)
        cheats = []
        if self.trouble == "fast cheats":
            budget = self.random.uniform(0.05, 0.2) * sum(self.stakes)
            for miner in self.random.sample(range(self.count), self.count):
                if self.stakes[miner] <= budget:
                    cheats.append(miner)
                    budget -= self.stakes[miner]
        return cheats

    def draw_pauses(self) -> None:
        """A pause lasts a deadline with the probability exp(-30). The program allows no mean below 1 ms."""
        self.deadline_s = max(self.deadline_s, 0.03)
        pause_s = max(self.deadline_s / 30, 0.001)
        between_s = max(self.log_uniform(10 * pause_s, 10 * self.deadline_s), (self.ideal_s + self.model_s) / 100)
        self.paused_share = pause_s / between_s
        self.faults["churn"] = [{"type": "exponential", "effect": "pause", "up": between_s, "down": pause_s}]

    def draw_hub_outages(self) -> None:
        outages, from_s = self.faults.setdefault("hub_outage", []), 0
        for _ in range(self.random.randint(1, 3)):
            from_s += self.deadline_s + self.random.uniform(0, self.passes * self.ideal_s / 2)
            outages.append({"from": from_s, "until": from_s + self.deadline_s * self.log_uniform(0.01, 0.9)})

    def others(self) -> list[int]:
        return [miner for miner in range(self.count) if miner not in self.marked]

    def with_cheats(self, pace: float) -> list[dict]:
        return [self.group("cheats", self.marked, pace) | {"behavior": "sign_flip"}, self.group("others", self.others())]

    def config(self) -> dict:
        config = super().config() | {"incentives": {"slashing": {"downtime": 0.01}}}
        config["report"] = {"attack_baselines": False, "split_pairs": 0}
        if self.trouble == "slow link":
            config["miners"] = [self.group("slow", self.marked) | {"bandwidth": self.slow_bps}, self.group("others", self.others())]
        elif self.trouble == "fast cheats":
            config["miners"] = self.with_cheats(self.pace_of_cheats)
        elif self.trouble == "long shards" and self.has_large_model:
            config["task"]["shards"] = self.count  # Micro-batches cannot differ in length.
        elif self.trouble == "long shards":
            config["task"]["shard_work"] = {"type": "lognormal", "median": SHARD_FLOP / 3, "sigma": 1.5}
        return config

    def capable_miners(self) -> list[float]:
        return [self.shard_s[miner] * (1 + self.paused_share) for miner in self.others()]

    def waits_for_faults_s(self) -> float:
        return 2 * len(self.faults.get("hub_outage", [])) * (self.deadline_s + self.model_s + self.messages_s)

    def longest_round_s(self) -> float | None:
        """There is no bound for unequal shards, or if checks follow the stakes and the speeds do not."""
        if self.trouble in ("long shards", "fast cheats") or (self.trouble == "speeds" and self.passes == 2):
            return None
        return super().longest_round_s()
