#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Scores the miniatures of `stakemine scale` against the oracle, which is the same search at the real sizes.

The networks are those of decisions_bench.py and starts_bench.py, with eight times the miners, shards and shared
capacities. Those that cannot shrink are left out. They are still small, so their miniatures get only 64 miners, which
is harsher than the default.

Both answers are replayed on unused seeds. The regret of a line is its time for equal useful work, divided by that of
the oracle's line. The last line is the one with more hardware, or else the decision.
"""

import argparse
import copy
import json
import re
import tempfile
from pathlib import Path
from statistics import geometric_mean

from decisions_bench import case_numbers, cpu_s
from decisions_configs import nodes_of
from decisions_draws import DRAWS, Case
from decisions_simulator import Simulator, call
from starts_worlds import World

TIMES = 8


def multiplied(quantity, factor):
    number, unit = re.fullmatch(r"([\d.]+) ?(.*)", quantity).groups()
    return f"{float(number) * factor:g} {unit}"


def enlarged(case):
    config = copy.deepcopy(case.config)
    task, network, protocol = config["task"], config["network"], config.get("protocol", {})
    for counted, key in [(task, "shards")] + [(group, "count") for group in config["miners"]]:
        if key in counted:
            counted[key] *= TIMES
    if isinstance(task.get("shard_time"), dict) and "values" in task["shard_time"]:
        task["shard_time"]["values"] *= TIMES
    for group in config["miners"]:
        if "table" in group:
            group["table"]["draw"] = True
            del group["shuffle"]
    shared = [(network["hub"], "bandwidth")] + [(link, "bandwidth") for link in network.get("links", [])]
    for link, key in shared + [(region, "uplink") for region in network.get("regions", []) if "uplink" in region]:
        link[key] = multiplied(link[key], TIMES)
    if "message_time" in protocol:
        protocol["message_time"] = multiplied(protocol["message_time"], 1 / TIMES)
    return Case(case.traits, config, [nodes * TIMES for nodes in case.sizes], files=case.files)


def draw_case(simulator, seed, number):
    """Takes the three sources in turns. A world of starts_bench.py begins at its last, random start."""
    source, own_number = number % 3, number // 3
    if source < 2:
        return DRAWS[["original", "further"][source]](seed, own_number)
    world = World(simulator, seed, own_number)
    return Case(set(world.traits), world.draw_starts()[-1][1] | {"seed": seed}, world.sizes)


def answer(program, case, folder, miniature):
    """Returns the files of the decision and of the last line, and the CPU time."""
    folder.mkdir(parents=True, exist_ok=True)
    before_s, out = cpu_s(), folder / "out"
    call(program, "scale", case.write(folder), "--nodes", ",".join(map(str, case.sizes)), "--miniature", miniature,
         "--out", out, "--resume" if out.exists() else "--force")
    last = out / "decision-hardware.json"
    return [out / "decision.json", last if last.exists() else out / "decision.json"], cpu_s() - before_s


def regret(simulator, file, of_oracle):
    """Weighs lost work as `scale` does. Returns the regret, and the two sizes."""
    configs = [simulator.load(path) for path in (file, of_oracle)]
    if configs[0] == configs[1]:
        return 1, [nodes_of(configs[0])] * 2
    results = [simulator.measure([config], None, seed=90_000, seeds=8, rounds=6)[0] for config in configs]
    decided, best = (result.cost / max(1e-3, 1 - result.lost_share) ** 9 for result in results)
    return decided / best, list(map(nodes_of, configs))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=36, help="the number of draws")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the draws to score")
    parser.add_argument("--miniature", type=int, default=64)
    parser.add_argument("--keep", type=Path, help="a folder in which the studies stay; a later call reuses their runs")
    options = parser.parse_args()
    simulator = Simulator(options.program, Path(tempfile.gettempdir()) / "stakemine-decisions")
    regrets, times_s = [[], []], [0, 0]
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases):
            case = draw_case(simulator, options.seed, number)
            if case.config["task"]["type"] != "synthetic":
                continue
            case, folder = enlarged(case), Path(options.keep or scratch) / str(number)
            decided, decided_s = answer(options.program, case, folder / "miniature", options.miniature)
            best, best_s = answer(options.program, case, folder / "oracle", case.sizes[-1])
            lines = [regret(simulator, *files) for files in zip(decided, best, strict=True)]
            for of_line, (value, _) in zip(regrets, lines, strict=True):
                of_line.append(max(1, value))
            times_s = [times_s[0] + decided_s, times_s[1] + best_s]
            print(f"{number:2} {'+'.join(sorted(case.traits)):20} {decided_s:4.1f} s against {best_s:4.1f} s ",
                  "; ".join(f"regret {value:.2f}, nodes {json.dumps(sizes)}" for value, sizes in lines), flush=True)
    for name, values in zip(["the decision", "the last line"], regrets, strict=True):
        print(f"regret of {name}: geometric mean {geometric_mean(values):.3f}, worst {max(values):.2f}")
    print(f"CPU: {times_s[0]:.0f} s with miniatures, {times_s[1]:.0f} s for the oracle, in {len(regrets[0])} studies")


if __name__ == "__main__":
    main()
