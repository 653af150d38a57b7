#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures rounds of one miner over real TCP, and prints them beside the simulated ones.

Usage: real_transfers.py STAKEMINE

The miner gets a message, works, and sends a message of the same size. If a case has several miners, they take turns, so
the measured miner is idle during the rounds of the others. The result is the median time of both transfers in five rounds.

The hub and the miner each get a new network namespace with one TUN device, whose rate `tc` limits. This program delays
the packets between the two devices, because many kernels lack `netem`. The namespaces have no names and no other links,
and the kernel removes them when their devices and sockets are closed. Without the right to make them, the status is 77.
"""

import collections
import contextlib
import ctypes
import fcntl
import json
import os
import select
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

CLONE_NEWNET, TUNSETIFF, TUN_WITHOUT_HEADER = 0x40000000, 0x400454CA, 0x1001
HUB, MINER, PORT = "192.0.2.1", "192.0.2.2", 5000
BURST_BYTES, ROUNDS, PATIENCE_S, SKIPPED = 3000, 6, 60, 77


class Case(NamedTuple):
    megabits: int
    latency_ms: int
    size: int
    work_s: float = 2.0  # between the two transfers
    miners: int = 1  # They take turns, so the measured one rests during the rounds of the others.


CASES = (
    Case(5, 10, 10_000),
    Case(50, 75, 14_000),
    Case(50, 75, 20_000),
    Case(50, 75, 40_000, work_s=1),
    Case(20, 40, 35_000),
    Case(20, 40, 100_000),
    Case(20, 40, 100_000, work_s=0.3),
    Case(10, 10, 500_000),
    Case(20, 40, 1_000_000),
    Case(20, 100, 2_000_000, work_s=0.1),
    Case(50, 50, 250_000, work_s=0.05, miners=5),
    Case(50, 50, 250_000, work_s=0.05, miners=2),
    Case(20, 40, 60_000, work_s=0.05, miners=8),
    Case(20, 25, 500_000, work_s=0.05, miners=4),
)


class NotAllowedError(Exception):
    """This machine does not let the test make its network."""


def make_end(address: str, case: Case, cleanup: contextlib.ExitStack) -> tuple[int, socket.socket]:
    """Moves the calling thread into a new namespace, and returns the device and a socket there."""
    try:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise NotAllowedError(f"no network namespace: {os.strerror(ctypes.get_errno())}")
        device = os.open("/dev/net/tun", os.O_RDWR)
        cleanup.callback(os.close, device)
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"wire", TUN_WITHOUT_HEADER))
        for command in (
            f"ip address add {address}/24 dev wire",
            "ip link set wire up",
            f"tc qdisc add dev wire root tbf rate {case.megabits}mbit burst {BURST_BYTES} latency 100ms",
        ):
            subprocess.run(command.split(), check=True, capture_output=True)
        end = cleanup.enter_context(socket.socket())
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"cubic")
    except (OSError, subprocess.CalledProcessError) as error:
        raise NotAllowedError(str(error)) from error
    end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    end.settimeout(PATIENCE_S)
    return device, end


def delay_packets(devices: list[int], latency_s: float, stop: threading.Event) -> None:
    waiting: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while not stop.is_set():
        pause_s = max(0.0, waiting[0][0] - time.monotonic()) if waiting else 0.1
        for device in select.select(devices, [], [], pause_s)[0]:
            packet = os.read(device, 65536)
            waiting.append((time.monotonic() + latency_s, devices[1 - devices.index(device)], packet))
        while waiting and waiting[0][0] <= time.monotonic():
            _, device, packet = waiting.popleft()
            os.write(device, packet)


@contextlib.contextmanager
def connection(case: Case) -> Iterator[tuple[socket.socket, socket.socket]]:
    """Yields the hub's and the miner's end of a connection over the shaped link."""
    with contextlib.ExitStack() as cleanup:
        with ThreadPoolExecutor(1) as thread:
            ends = [thread.submit(make_end, address, case, cleanup).result() for address in (HUB, MINER)]
        (hub_device, listener), (miner_device, miner) = ends
        stop = threading.Event()
        relay = threading.Thread(target=delay_packets, args=([hub_device, miner_device], case.latency_ms / 1e3, stop))
        relay.start()
        cleanup.callback(relay.join)
        cleanup.callback(stop.set)
        listener.bind((HUB, PORT))
        listener.listen()
        miner.connect((HUB, PORT))
        hub = cleanup.enter_context(listener.accept()[0])
        hub.settimeout(PATIENCE_S)
        yield hub, miner


def transfer_s(sender: socket.socket, receiver: socket.socket, message: bytes) -> float:
    with ThreadPoolExecutor(1) as thread, receiver.makefile("rb") as stream:
        began = time.monotonic()
        sent = thread.submit(sender.sendall, message)
        received = stream.read(len(message))
        ended = time.monotonic()
        sent.result()
    if received != message:
        raise SystemExit("the message did not arrive as it was sent")
    return ended - began


def measure_s(case: Case) -> float:
    """Returns the median time of the two transfers of a round. The first round does not count."""
    message = os.urandom(case.size)
    times = []
    with connection(case) as (hub, miner):
        for _ in range(ROUNDS):
            down_s = transfer_s(hub, miner, message)
            time.sleep(case.work_s)
            times.append(down_s + transfer_s(miner, hub, message))
            time.sleep((case.miners - 1) * (times[-1] + case.work_s))
    return statistics.median(times[1:])


def simulate_s(program: str, case: Case, network: dict[str, object]) -> float:
    link = {"bandwidth": f"{case.megabits} Mbit/s", "latency": f"{case.latency_ms} ms"}
    task: dict[str, object] = {"type": "timing", "parameters": case.size // 4, "step_time": case.work_s}
    miners: dict[str, object] = {"count": case.miners}
    if case.miners > 1:  # Only a task that learns draws clients. Each miner has one row, and 4 flop for each parameter.
        data = {"type": "make_regression", "n_samples": case.miners, "n_features": case.size // 8 - 1, "test_share": 0}
        training = {"type": "federated_averaging", "learning_rate": 1e-6, "clients_per_round": 1}
        task = {
            "type": "learning",
            "data": data,
            "model": "linear_regression",
            "placement": "iid",
            "training": training,
        }
        miners["speed"] = case.size / 2 / case.work_s
    config = {"seed": 1, "rounds": 1, "task": task, "miners": [miners], "network": {"link": link, **network}}
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "round.json").write_text(json.dumps(config))
        subprocess.run([program, "run", f"{folder}/round.json", "--quiet", "--out", f"{folder}/run"], check=True)
        return float(json.loads(Path(folder, "run", "summary.json").read_text())["virtual_time_s"]) - case.work_s


def main(program: str) -> int:
    sys.setswitchinterval(1e-4)  # The thread that delays the packets must not wait for the others.
    status = 0
    for case in CASES:
        try:
            measured_s = measure_s(case)
        except NotAllowedError as error:
            print(f"skipped: {error}")
            return SKIPPED
        tcp_s, plain_s = simulate_s(program, case, {}), simulate_s(program, case, {"tcp": False})
        print(
            f"{case.size // 1000:5} kB, {case.megabits:2} Mbit/s, {case.latency_ms} ms, {case.work_s} s of work, "
            f"one of {case.miners}: "
            f"measured {measured_s:.3f} s; "
            f"with TCP {tcp_s:.3f} s ({tcp_s / measured_s - 1:+.0%}); without {plain_s:.3f} s ({plain_s / measured_s - 1:+.0%})"
        )
        # Other programs can make a transfer slower, but never faster than the plain fluid after the bucket's burst.
        if measured_s < plain_s - 2 * 8 * BURST_BYTES / (case.megabits * 1e6) or tcp_s <= plain_s:
            print("the plain fluid must be faster than both TCP and its model")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
