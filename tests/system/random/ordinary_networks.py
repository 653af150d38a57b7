# SPDX-License-Identifier: Apache-2.0
"""Draws ordinary networks for the recommended protocol, and bounds their round time from the drawn numbers alone."""

import math
import random

SHARD_FLOP, LINK_BPS, HUB_BPS, RECEIPT_BYTES = 1e15, 1e8, 1e9, 256
MAX_RESULTS, MAX_SHARDS = 20_000, 200_000  # Larger networks are drawn again.
STAKE_SIGMAS = {"equal": 0, "skewed": 2, "very skewed": 3}
FAULTS = ("none", "none", "crash", "crash", "leave", "death", "loss", "outage")


def typical_s(shard_times_s):
    """The time of a shard at the median of the computing power."""
    missing = sum(1 / time_s for time_s in shard_times_s) / 2
    for time_s in sorted(shard_times_s):
        missing -= 1 / time_s
        if missing <= 0:
            break
    return time_s


class Network:
    """With a large model, miners answer with receipts, and send one sum each."""

    def __init__(self, name, has_large_model):
        self.random, self.has_large_model = random.Random(name), has_large_model
        while True:
            self.draw_miners()
            self.draw_messages()
            self.draw_fault()
            self.seed = self.random.randrange(10**6)
            # Factoring needs so many chunks for each miner (Hummel, Schonberg and Flynn 1992).
            self.turns = 1 + math.log2(self.shards / self.count)
            results = self.passes * min(self.shards, self.count * (self.turns + 5 * self.ideal_s / self.up_s))
            if results <= MAX_RESULTS and self.shards <= MAX_SHARDS:
                return

    def __str__(self):
        return f"{self.count} {self.kind} miners, {self.shards} shards, {self.passes} passes, fault {self.fault}"

    def log_uniform(self, low, high):
        return low * max(1, high / low) ** self.random.random()

    def draw_miners(self):
        draw = self.random
        self.count, self.kind = round(self.log_uniform(2, 2000)), draw.choice(list(STAKE_SIGMAS))
        self.shards, self.ideal_s = round(self.count * self.log_uniform(1, 1000)), self.log_uniform(5, 3 * 86400)
        self.passes = draw.choice((1, 2)) if self.count > 2 else 1  # The second pass checks the first.
        stakes = [draw.lognormvariate(0, STAKE_SIGMAS[self.kind]) for _ in range(self.count)]
        token = max(stakes) / 1e4
        self.stakes = [max(0.001, round(stake / token, 4)) for stake in stakes]
        sigma = draw.choice((0, 0.3, 0.5, 1))
        speeds = [stake * draw.lognormvariate(0, sigma) for stake in self.stakes]
        if draw.random() < 0.2:
            (straggler,) = draw.choices(range(self.count), self.stakes)
            speeds[straggler] /= self.log_uniform(10, 1000)
        work_of_shard = sum(speeds) * self.ideal_s / self.shards
        self.shard_s = [work_of_shard / speed for speed in speeds]

    def draw_messages(self):
        share_bps = min(LINK_BPS, HUB_BPS / self.count)
        largest = min(1e10, self.ideal_s * share_bps / 8)  # One such result of each miner takes a whole round.
        least = largest / 100 if self.has_large_model or self.random.random() < 1 / 3 else 10
        size = round(self.log_uniform(least, largest))
        self.model_bytes, self.result_bytes = (size, RECEIPT_BYTES) if self.has_large_model else (0, size)
        self.model_s = 8 * self.model_bytes / share_bps
        self.latency_s = self.log_uniform(0.001, 0.1)
        self.messages_s = 2 * self.latency_s + 8 * self.result_bytes / LINK_BPS
        self.trip_s = typical_s(self.shard_s) + self.messages_s
        self.deadline_s = self.log_uniform(4 * self.trip_s, 10 * self.ideal_s)

    def draw_fault(self):
        self.fault, self.faults = self.random.choice(FAULTS), {}
        self.up_s, self.down_s, self.mortal = math.inf, 0, 0
        begin_s = self.random.uniform(0, self.passes * self.ideal_s)
        if self.fault in ("crash", "leave"):
            self.up_s = self.log_uniform(6 * (self.trip_s + self.model_s), 20 * self.ideal_s)
            self.down_s = min(self.up_s, self.ideal_s) * self.log_uniform(0.02, 0.3)
            self.faults["churn"] = [{"type": "exponential", "effect": self.fault, "up": self.up_s, "down": self.down_s}]
        elif self.fault == "death":
            self.mortal = self.random.randint(1, self.count // 2)
            self.faults["churn"] = [{"groups": ["mortal"], "from": begin_s}]
        elif self.fault == "loss":
            self.faults["loss"] = {"rate": self.log_uniform(0.001, 0.05)}
        elif self.fault == "outage":
            self.down_s = min(2 * self.deadline_s, self.ideal_s) * self.log_uniform(0.05, 1)
            self.faults["hub_outage"] = [{"from": begin_s, "until": begin_s + self.down_s}]

    def group(self, name, miners, pace=1):
        return {
            "name": name,
            "stake": {"type": "explicit", "values": [self.stakes[miner] for miner in miners]},
            "speed": {"type": "explicit", "values": [pace * SHARD_FLOP / self.shard_s[miner] for miner in miners]},
        }

    def config(self):
        dispatch = {"queue": "guided", "backups": 8, "heartbeat": True, "prefetch": 0 if self.has_large_model else 1}
        protocol = {"dispatch": dispatch, "deadline": self.deadline_s, "reassign": 4, "accumulate": self.has_large_model}
        if self.passes == 2:
            protocol |= {"verification": "majority", "pieces": True, "reputation": {}}
        if self.has_large_model:
            task = {"type": "timing", "parameters": self.model_bytes, "number_size": 1, "step_work": self.shards * SHARD_FLOP}
        else:
            task = {"type": "synthetic", "shard_work": SHARD_FLOP, "shard_size": 0, "result_size": self.result_bytes}
        members = {"mortal": range(self.mortal), "others": range(self.mortal, self.count)}
        return {
            "seed": self.seed,
            "rounds": 1,
            "task": task | {"shards": self.shards},
            "miners": [self.group(name, miners) for name, miners in members.items() if miners],
            "network": {"hub": {"bandwidth": HUB_BPS}, "link": {"bandwidth": LINK_BPS, "latency": self.latency_s}},
            "faults": self.faults,
            "protocol": protocol,
        }

    def capable_miners(self):
        """The times of a shard, with downtime, of the lasting miners that do one well within a deadline and a lifetime."""
        longest_s = min(self.deadline_s / 3, self.up_s / 5 - self.model_s) - self.messages_s
        return [time_s * (1 + self.down_s / self.up_s) for time_s in self.shard_s[self.mortal :] if time_s <= longest_s]

    def best_schedule_s(self, miners):
        """The shortest time for all passes with whole shards, within 1 %. No miner checks itself."""
        short_s, enough_s = 0, (self.shards + 1) * max(miners)
        while enough_s > 1.01 * short_s:
            tried_s = (short_s + enough_s) / 2
            suffices = sum(min(self.shards, tried_s // time_s) for time_s in miners) >= self.passes * self.shards
            short_s, enough_s = (short_s, tried_s) if suffices else (tried_s, enough_s)
        return enough_s

    def waits_for_faults_s(self):
        deadlines = 0 if self.fault in ("none", "leave") else 2 * (self.passes + self.has_large_model)
        return 3 * self.down_s + deadlines * self.deadline_s

    def longest_round_s(self):
        """Returns None if too few miners are capable: one without checks, and three with them."""
        miners = self.capable_miners()
        if len(miners) < 2 * self.passes - 1:
            return None
        computing_s = self.best_schedule_s(miners)
        results_s = self.passes * self.turns * max(self.messages_s, self.count * 8 * self.result_bytes / HUB_BPS)
        models_s = (2 + computing_s / self.up_s) * self.model_s  # a sum, and a model for each life
        working_s = computing_s + results_s + models_s + typical_s(miners) + self.messages_s
        return 3 * working_s + self.waits_for_faults_s()
