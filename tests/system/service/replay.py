# SPDX-License-Identifier: Apache-2.0
"""A plain model of a service, which replays a log request by request.

Where the program chooses a miner by lot, the model is told that choice. It computes all times itself. Messages have no
size, and each miner crashes at most once, for less than the deadline."""

import heapq
import itertools
import math
from collections import deque
from dataclasses import dataclass


@dataclass
class Machine:
    speed: float
    latency_s: float
    cores: int
    crash_s: float = math.inf
    back_s: float = math.inf


class Replay:
    def __init__(self, machines, log, choices):
        """`log` has the time and the length of each request, and `choices` the miner of each of its attempts."""
        self.machines = machines
        self.log = log
        self.choices = [deque(miners) for miners in choices]
        self.free_s = [[0.0] * machine.cores for machine in machines]
        self.open = [{} for _ in machines]  # for each miner, when each of its requests was sent
        self.answered_s = [None] * len(log)
        self.retries = deque()
        self.waiting = deque()
        self.events = []
        self.numbers = itertools.count()

    def response_times(self, has_shared_queue):
        for request, (arrival_s, _) in enumerate(self.log):
            self.plan(arrival_s, self.arrive, request)
        for miner, machine in enumerate(self.machines):
            if machine.back_s < math.inf:
                self.plan(machine.back_s + machine.latency_s, self.hear_of_restart, miner)
        while self.events:
            now_s, _, handle, subject = heapq.heappop(self.events)
            handle(subject, now_s)
            while (self.retries or self.waiting) and (not has_shared_queue or self.has_free_core()):
                request = (self.retries or self.waiting).popleft()
                miner = self.choices[request].popleft()
                assert not has_shared_queue or self.is_free(miner), f"request {request} went to a busy miner"
                self.send(request, miner, now_s)
        assert not any(self.choices), "the program has made more attempts"
        return [answered_s - arrival_s for answered_s, (arrival_s, _) in zip(self.answered_s, self.log, strict=True)]

    def plan(self, time_s, handle, subject):
        heapq.heappush(self.events, (time_s, next(self.numbers), handle, subject))

    def is_free(self, miner):
        return len(self.open[miner]) < self.machines[miner].cores

    def has_free_core(self):
        return any(self.is_free(miner) for miner in range(len(self.machines)))

    def arrive(self, request, _now_s):
        self.waiting.append(request)

    def send(self, request, miner, now_s):
        machine, free_s = self.machines[miner], self.free_s[miner]
        self.open[miner][request] = now_s
        begin_s = max(now_s + machine.latency_s, free_s[0])
        done_s = begin_s + self.log[request][1] / machine.speed
        if now_s < machine.back_s and done_s + machine.latency_s > machine.crash_s:
            heapq.heapreplace(free_s, machine.back_s)
            return
        heapq.heapreplace(free_s, done_s)
        self.plan(done_s + machine.latency_s, self.answer, (request, miner))

    def answer(self, subject, now_s):
        request, miner = subject
        del self.open[miner][request]
        self.answered_s[request] = now_s

    def hear_of_restart(self, miner, _now_s):
        lost = [request for request, sent_s in self.open[miner].items() if sent_s < self.machines[miner].back_s]
        for request in lost:
            del self.open[miner][request]
        self.retries.extend(lost)
