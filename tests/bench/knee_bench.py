#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the decision of `stakemine scale` is fast, and buys no machines that it does not need.

Each case is one ordinary network of up to 2,000 nodes. Most have a floor or a flat optimum somewhere in the range of
sizes. Some also have unequal speeds, stragglers or crashes. The `further` draws have several groups, weak scaling or a
target. A small brute force over sizes and harmless settings finds the best time, and the fewest nodes that come within
5 % of it. All times are replays on the same unused seeds.

  regret  the decision's time for equal useful work, over the best time; at most 1.15
  waste   the decision's nodes, over the fewest nodes; at most 1.5
"""

import argparse
import csv
import json
import math
import subprocess
import tempfile
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean, geometric_mean

from decisions_bench import case_numbers, cpu_s
from decisions_simulator import call
from knee_draws import DRAWS, Case, Config, harmless_designs, nodes_of, resized

NEARLY_AS_FAST = 1.05
MAX_REGRET = 1.15
MAX_WASTE = 1.5
MAX_LOST_BY_RIVAL = 0.01
SCREENING_SEEDS = range(50_000, 50_002)
REPLAY_SEEDS = range(80_000, 80_008)
NOISY_REPLAY_SEEDS = range(80_000, 80_024)  # with stragglers, crashes or unequal shards


@dataclass
class Verdict:
    regret: float = math.inf
    waste: float = math.inf
    text: str = "no decision"

    def failed(self) -> list[str]:
        return ["REGRET"] * (self.regret > MAX_REGRET) + ["WASTE"] * (self.waste > MAX_WASTE)


class Simulator:
    """Measures designs with `stakemine sweep`, and remembers the results."""

    def __init__(self, program: str) -> None:
        self.program = program
        self.known: dict[str, list[dict[str, float]]] = {}

    def runs(self, designs: list[Config], seeds: range) -> list[list[dict[str, float]]]:
        """Returns for each design the figures of each seed."""
        keys = [json.dumps([design, seeds.start, seeds.stop], sort_keys=True) for design in designs]
        new = {key: design for key, design in zip(keys, designs, strict=True) if key not in self.known}
        if new:
            self.known.update(zip(new, self.sweep(list(new.values()), seeds), strict=True))
        return [self.known[key] for key in keys]

    def sweep(self, designs: list[Config], seeds: range) -> list[list[dict[str, float]]]:
        figures = ["round_s", "lost_share", "virtual_time_s", *["stop_when/reached"] * ("stop_when" in designs[0])]
        designs = [design | {"description": str(index)} for index, design in enumerate(designs)]
        fields = sorted({field for design in designs for field in design} - {"seed", "$schema"})
        axis = {"name": "design", "labels": [design["description"] for design in designs],
                "linked": [{"pointer": f"/{field}", "values": [one.get(field) for one in designs]} for field in fields]}
        sweep = {"base": "base.json", "axes": [axis], "metrics": figures, "seed": seeds.start,
                 "repetitions": len(seeds), "new_seeds": False}
        runs: list[list[dict[str, float]]] = [[] for _ in designs]
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            (folder / "base.json").write_text(json.dumps(designs[0]))
            (folder / "sweep.json").write_text(json.dumps(sweep))
            call(self.program, "sweep", folder / "sweep.json", "--out", folder / "out")
            for row in csv.DictReader((folder / "out/sweep.csv").read_text().splitlines()):
                runs[int(row["design"])].append({figure: float(row[figure] or "inf") for figure in figures})
        return runs

    def times(self, designs: list[Config], seeds: range, max_lost: float = MAX_LOST_BY_RIVAL) -> list[float]:
        """Returns the time for a whole round's work. It is infinite for a design that loses too much."""
        times = []
        for design, runs in zip(designs, self.runs(designs, seeds), strict=True):
            lost = fmean(run["lost_share"] for run in runs)
            times.append(time_of_job(design, runs) / (1 - lost) if lost < max_lost else math.inf)
        return times


def time_of_job(design: Config, runs: list[dict[str, float]]) -> float:
    """Returns the time to the target, or that of a round. If the job grows with the nodes, it is that for one node."""
    if "stop_when" in design:
        successes = sum(run["stop_when/reached"] for run in runs)
        return sum(run["virtual_time_s"] for run in runs) / successes if successes else math.inf
    return fmean(run["round_s"] for run in runs) / (nodes_of(design) if "shards_per_miner" in design["task"] else 1)


def middle(smaller: int, larger: int) -> int:
    return round(math.sqrt(smaller * larger))


def replay_seeds(case: Case) -> range:
    return NOISY_REPLAY_SEEDS if {"stragglers", "crashes", "tails", "target"} & set(case.traits) else REPLAY_SEEDS


def brute_force(simulator: Simulator, case: Case, designs: list[Config]) -> dict[int, float]:
    """Returns the best time at many sizes, which lie closest around the fastest size and around the fewest nodes."""
    curve: dict[int, float] = {}

    def measure(sizes: Iterable[int]) -> None:
        sizes = sorted(set(sizes) - set(curve))
        grid = [[resized(design, nodes) for design in designs] for nodes in sizes]
        simulator.runs([design for row in grid for design in row], SCREENING_SEEDS)  # all in one sweep
        winners = [min(row, key=lambda design: simulator.times([design], SCREENING_SEEDS)) for row in grid]
        curve.update(zip(sizes, simulator.times(winners, replay_seeds(case)), strict=True))

    smallest, largest, shards = case.sizes[0], case.sizes[-1], case.config["task"].get("shards", 0)
    steps = math.ceil(math.log(largest / smallest, 2.5))
    measure([round(smallest * (largest / smallest) ** (step / steps)) for step in range(steps + 1)]
            + [shards] * (smallest < shards < largest))
    for _ in range(3):
        sizes = sorted(curve)
        fastest, fewest = sizes.index(min(curve, key=curve.__getitem__)), sizes.index(fewest_nodes(curve))
        gaps = [(sizes[at], sizes[at + 1]) for at in {fewest - 1, fastest - 1, fastest} if 0 <= at < len(sizes) - 1]
        measure(middle(smaller, larger) for smaller, larger in gaps if larger == sizes[fewest] or larger > 1.5 * smaller)
    return curve


def fewest_nodes(curve: dict[int, float]) -> int:
    return min(nodes for nodes, time_s in curve.items() if time_s <= NEARLY_AS_FAST * min(curve.values()))


def judge(simulator: Simulator, case: Case, decision: Config) -> Verdict:
    nodes = nodes_of(decision)
    time_s = simulator.times([decision], replay_seeds(case), max_lost=1)[0]
    curve = brute_force(simulator, case, harmless_designs(case))
    if time_s < 0.98 * min(curve.values()):  # The decision knows better settings, so try these at other sizes too.
        curve = brute_force(simulator, case, harmless_designs(case) + [decision])
    curve[nodes] = min(time_s, curve.get(nodes, math.inf))
    best_s, fewest = min(curve.values()), fewest_nodes(curve)
    return Verdict(time_s / best_s, nodes / fewest,
                   f"{nodes:4} nodes, {time_s:.4g} s; fewest {fewest}, best {best_s:.4g} s")


def decide(program: str, config: Config, sizes: list[int], folder: Path) -> Config:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "network.json").write_text(json.dumps(config, indent=1))
    call(program, "scale", folder / "network.json", "--nodes", ",".join(map(str, sizes)), "--out", folder / "study",
         "--force")
    decision: Config = json.loads((folder / "study/decision.json").read_text())
    return decision | {"rounds": config["rounds"]}


def summary(verdicts: list[Verdict]) -> str:
    return (f"{sum(not one.failed() for one in verdicts)} of {len(verdicts)} right; "
            f"worst waste {max(one.waste for one in verdicts):.2f}; "
            f"worst regret {max(one.regret for one in verdicts):.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=20, help="the number of networks")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the networks to score")
    parser.add_argument("--draws", choices=DRAWS, default="plain")
    parser.add_argument("--keep", type=Path, help="a folder in which the networks and studies stay")
    options = parser.parse_args()
    verdicts, studies_s = [], 0.0
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases):
            case = DRAWS[options.draws](options.seed, number)
            try:
                before_s = cpu_s()
                decision = decide(options.program, case.config, case.sizes, Path(options.keep or scratch) / str(number))
                studies_s += cpu_s() - before_s
                verdict = judge(Simulator(options.program), case, decision)
            except (subprocess.SubprocessError, FileNotFoundError) as error:
                verdict = Verdict(text=f"failed: {getattr(error, 'stderr', None) or error}")
            verdicts.append(verdict)
            print(f"{number:2} {'+'.join(case.traits):26} {case.sizes[0]:2} to {case.sizes[-1]:4}: {verdict.text}; "
                  f"waste {verdict.waste:.2f}, regret {verdict.regret:.2f}", *verdict.failed(), flush=True)
    print(f"geometric means: waste {geometric_mean(one.waste for one in verdicts):.2f}, "
          f"regret {geometric_mean(one.regret for one in verdicts):.3f}")
    print(f"CPU: {studies_s:.0f} s for the studies; {cpu_s():.0f} s in all")
    print(summary(verdicts))


if __name__ == "__main__":
    main()
