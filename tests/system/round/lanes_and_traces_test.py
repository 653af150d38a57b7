# SPDX-License-Identifier: Apache-2.0
"""Destroyed work, the page's lanes and the trace show what the miners did. Usage: lanes_and_traces_test.py PROGRAM"""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from stored_run import read_table

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from few_cases import few_or_all, slow

PROGRAM = sys.argv.pop(1)
CONFIGS = Path(__file__).resolve().parents[3] / "configs"
PER_CORE = {"queue": "shared", "per_core": True}
LARGE_MODEL = {"type": "timing", "parameters": 5e6, "step_time": "20 s", "shards": 300}
GENERATED_ROWS = {"type": "learning", "data": {"type": "make_blobs", "n_samples": 2000}, "placement": "iid"}


class Slice(NamedTuple):
    begin_ns: int
    end_ns: int
    name: str = ""
    arguments: dict | None = None


def crossings(slices: list[Slice]) -> list[Slice]:
    """Returns the slices that begin inside another one and end after it, which the format forbids."""
    found, ends = [], []
    for span in sorted(slices, key=lambda span: (span.begin_ns, -span.end_ns)):
        ends = [end for end in ends if end > span.begin_ns]
        if span.end_ns < span.begin_ns or (ends and span.end_ns > ends[-1]):
            found.append(span)
        ends.append(span.end_ns)
    return found


def slices_by_lane(events: list[dict]) -> dict[str, list[Slice]]:
    names = {(event["pid"], event["tid"]): event["args"]["name"] for event in events if event["name"] == "thread_name"}
    lanes = defaultdict(list)
    for event in (event for event in events if event["ph"] == "X"):
        begin_ns = round(1000 * event["ts"])
        span = Slice(begin_ns, begin_ns + round(1000 * event["dur"]), event["name"], event.get("args"))
        lanes[names[event["pid"], event["tid"]]].append(span)
    return lanes


class Pictures:
    def __init__(self, file: Path | None = None, flags: tuple[str, ...] = (), **fields: object) -> None:
        with tempfile.TemporaryDirectory() as scratch:
            written, out = Path(scratch, "network.json"), Path(scratch, "run")
            written.write_text(json.dumps({"seed": 1, "rounds": 1, **fields}))
            words = [PROGRAM, "run", file or written, "--trace", "--quiet", "--threads", "1", "--out", out, *flags]
            ended = subprocess.run(words, capture_output=True, text=True, check=False)
            if ended.returncode != 0:
                raise RuntimeError(ended.stderr)
            self.files = {path.stem: json.loads(path.read_text()) for path in out.glob("*.json")}
            self.compute_s = [float(row["compute_s"]) for row in read_table((out / "miners.csv").read_text())]
        self.trace = slices_by_lane(self.files["trace"]["traceEvents"])

    def slices(self, miner: int, name: str) -> list[Slice]:
        lanes = [slices for lane, slices in self.trace.items() if re.match(rf"miner {miner} ", lane)]
        return [span for slices in lanes for span in slices if span.name == name]

    def traced_s(self, miner: int, name: str) -> float:
        return sum(span.end_ns - span.begin_ns for span in self.slices(miner, name)) / 1e9

    def bars(self, miner: int, activity: str) -> list[dict]:
        (lane,) = (lane for lane in self.files["timeline"]["lanes"] if lane["miner"] == miner)
        keys = ("from_s", "until_s", "busy", "shards")
        return [{key: lane[key][i] for key in keys} for i, name in enumerate(lane["activity"]) if name == activity]

    def drawn_s(self, miner: int, activity: str) -> float:
        return sum(bar["busy"] * (bar["until_s"] - bar["from_s"]) for bar in self.bars(miner, activity))


def shards(count: int, **more: object) -> dict:
    return {"type": "synthetic", "shards": count, "shard_time": "10 s", "shard_size": 0, "result_size": 0, **more}


def crash(time_s: float) -> dict:
    return {"churn": [{"type": "window", "from": time_s, "groups": ["spot"]}]}


class DestroyedWork(unittest.TestCase):
    def test_a_crash_destroys_what_its_miner_has_computed(self) -> None:
        for dispatch in (PER_CORE, {"queue": "shared"}):
            run = Pictures(
                task=shards(1280),
                miners=[{"count": 7, "cores": 16}, {"name": "spot", "cores": 16}],
                faults=crash(85),
                protocol={"dispatch": dispatch, "deadline": "30 s", "reassign": 2, "accumulate": True},
            )
            self.assertAlmostEqual(run.compute_s[7], 85, delta=1)
            self.assertAlmostEqual(run.files["summary"]["destroyed_work"], run.compute_s[7] / sum(run.compute_s))

    def test_pieces_that_were_computed_together_count_once(self) -> None:
        run = Pictures(
            task=shards(64, result_size="1 GB"),
            miners=[{"count": 7, "cores": 64}, {"name": "spot", "cores": 64, "stake": 2}],
            faults=crash(21),
            protocol={"pieces": True, "verification": "majority", "deadline": "1 h", "accumulate": True},
        )
        # Its own shards took one step, and so did its checks, which are no loss.
        self.assertAlmostEqual(run.files["summary"]["destroyed_work"] * sum(run.compute_s), 10)


class LanesOfCores(unittest.TestCase):
    def test_a_starved_machine_is_not_busy(self) -> None:
        run = Pictures(
            task=shards(512, shard_time={"type": "lognormal", "median": "1 s", "sigma": 0.5}, shard_size="5 MB"),
            miners=[{"count": 2, "cores": 16}],
            network={"link": {"bandwidth": "100 Mbit/s", "latency": "1 ms"}},
            protocol={"dispatch": PER_CORE},
        )
        for miner, compute_s in enumerate(run.compute_s):
            self.assertAlmostEqual(run.drawn_s(miner, "work") / compute_s, 1, delta=0.02)
        self.assertEqual(sum(bar["shards"] for miner in (0, 1) for bar in run.bars(miner, "work")), 512)

    def test_the_last_busy_core_is_a_low_bar(self) -> None:
        for cores in (4, 250):
            task = shards(2 * cores + 1, shard_time={"type": "uniform", "minimum": "9 s", "maximum": "10 s"})
            bars = Pictures(task=task, miners=[{"cores": cores}], protocol={"dispatch": PER_CORE}).bars(0, "work")
            self.assertEqual((bars[0]["busy"], bars[-1]["busy"]), (1, 1 / cores))


class Traces(unittest.TestCase):
    def expect_nesting(self, run: Pictures) -> None:
        self.assertIn("compute", {span.name for slices in run.trace.values() for span in slices})
        for lane, slices in run.trace.items():
            self.assertEqual(crossings(slices)[:1], [], lane)

    def test_the_check_finds_a_crossing(self) -> None:
        self.assertEqual(crossings([Slice(0, 4), Slice(0, 2), Slice(2, 4), Slice(3, 5)]), [Slice(3, 5)])

    @slow
    def test_slices_nest_in_every_shipped_network(self) -> None:
        configs = {file: json.loads(file.read_text()) for file in sorted(CONFIGS.rglob("*.json"))}
        networks = {file: config for file, config in configs.items() if "miners" in config}
        self.assertGreater(len(networks), 40)
        for file, config in networks.items():
            flags = ("--clock", "virtual", "--set", f"/stop_when=round >= {few_or_all(2, 10)}")
            data = config["task"].get("data", {})
            if "images" in data or "pbc3" in data.get("path", ""):  # These data are not shipped.
                flags += ("--set", f"/task={json.dumps(GENERATED_ROWS)}")
            with self.subTest(file.name):
                self.expect_nesting(Pictures(file, flags))

    def test_overlapping_chunks_have_all_their_computing(self) -> None:
        for dispatch, workers in (({"prefetch": 2, "per_core": False}, 1), (PER_CORE | {"prefetch": 1}, 4)):
            run = Pictures(
                task=shards(90, shard_time={"type": "lognormal", "median": "5 s", "sigma": 0.5}, shard_size="5 MB"),
                miners=[{"count": 2, "cores": 4}, {"name": "spot", "cores": 4}],
                faults=crash(17),
                protocol={"dispatch": dispatch, "deadline": "60 s", "reassign": 2},
            )
            self.expect_nesting(run)
            for miner, compute_s in enumerate(run.compute_s):
                self.assertAlmostEqual(run.traced_s(miner, "compute") / workers, compute_s, 6)
            sent_bytes = sum(span.arguments["bytes"] for span in run.slices(0, "assignment"))
            self.assertEqual(sent_bytes, 5e6 * sum(span.arguments["shards"] for span in run.slices(0, "compute")))

    def test_overlapping_outages_nest(self) -> None:
        windows = [{"from": begin, "until": begin + 3, "groups": ["spot"]} for begin in (3, 1)]
        faults = {"churn": [{"effect": "pause", **window} for window in windows], "partitions": windows}
        run = Pictures(task=shards(2), miners=[{}, {"name": "spot"}], faults=faults, protocol={"deadline": "60 s"})
        self.expect_nesting(run)
        self.assertEqual(run.traced_s(1, "down"), 6)

    def test_sums_and_rings_are_as_long_as_on_the_page(self) -> None:
        for exchange, protocol, traced, drawn in (
            ("hub", {"accumulate": True}, "sum", "sum"),
            ("hub", {"accumulate": True, "dispatch": {}}, "sum", "sum"),
            ("all_reduce", {"accumulate": True}, "sum", "sum"),
            ("all_reduce", {}, "result", "upload"),
        ):
            with self.subTest(exchange=exchange, protocol=protocol):
                run = Pictures(task=LARGE_MODEL, miners=[{"count": 3}], exchange=exchange, protocol=protocol)
                self.expect_nesting(run)
                self.assertGreater(run.traced_s(0, traced), 1)
                self.assertAlmostEqual(run.traced_s(0, traced), run.drawn_s(0, drawn), delta=0.02)

    def test_the_sums_of_a_group_end_with_the_round(self) -> None:
        run = Pictures(task=LARGE_MODEL, miners=[{"name": "all", "count": 300}], protocol={"accumulate": True})
        self.expect_nesting(run)
        *_, sums, rest = run.trace["all (300 miners)"]
        self.assertEqual((sums.name, rest.end_ns), ("sum", run.trace["rounds"][-1].end_ns))


if __name__ == "__main__":
    unittest.main()
