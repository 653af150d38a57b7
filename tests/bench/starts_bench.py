#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the decision of `stakemine scale` depends on the machines and the job, not on the settings or the seed.

Each case is one random world, studied from three starts: the defaults, and two random settings. The pool of rivals
holds the three decisions and a random search. The score is that of `scale`, with work in flop. A study has three
checks, and fails one only by more than two standard errors of replays on unused seeds:

  regret   its score is at most 1.15 times that of the best rival that the contract allows from its start
  promise  the replay is within the stated interval or 10 %, or the promise is called not confirmed
  loss     it loses at most one per cent of the work more than that rival, or states at least 70 % of its loss

No design has a quorum, compression, other checks, or sums under crashes. Only a model that is trained may change its
exchange. A start with chunks of one shard meets only such rivals. A rival adds at most 0.2 points of wrong work to the
start. Its deadline has retries unless the start's has none, and may be a fifth shorter without harm.
"""

import argparse
import json
import math
import re
import subprocess
import tempfile
from pathlib import Path
from statistics import fmean, geometric_mean, pstdev

from decisions_bench import case_numbers, cpu_s
from decisions_configs import nodes_of
from decisions_simulator import Simulator, call, total
from starts_worlds import World, cost, lost_share

CHECKS = ["regret", "promise", "loss"]


def estimate(function, *samples):
    """Returns a function of paired runs, and twice its standard error by a jackknife over 16 blocks."""
    values = [function(*([run for i, run in enumerate(runs) if i % 16 != block] for runs in samples))
              for block in range(16)]
    return function(*samples), 2 * pstdev(values) * math.sqrt(len(values) - 1)


def study(program, world, start, folder):
    """Runs `scale` with and without advice. Returns the decision, its promise, the stated loss, and both CPU times."""
    file, out = folder.with_suffix(".json"), folder
    file.write_text(json.dumps(start | {"seed": world.random.randrange(1, 10_000)}))
    result = {}
    for name, more in ("curve", ["--no-advice"]), ("cpu", []):
        before = cpu_s()
        call(program, "scale", file, "--nodes", ",".join(map(str, world.sizes)), "--out", out, "--force", *more)
        result[name] = cpu_s() - before
    if not (out / "decision.json").exists():
        return result
    findings = [
        finding for finding in json.loads((out / "findings.json").read_text()) if finding["topic"] == "decision"
    ]
    promise, text = (
        next(finding["values"] for finding in findings if "values" in finding),
        " ".join(f["clause"] for f in findings),
    )
    stated = [float(share) / 100 for share in re.findall(r"([\d.]+) % of the work is lost", text)]
    return result | {"config": json.loads((out / "decision.json").read_text()), "promise": promise,
                     "stated": max(stated + [promise["lost_share"]]), "doubted": "not confirmed" in text.lower()}


def judge(world, result, rival):
    """Returns the regret, the failed checks and a text. A miss that may be noise is measured again with more seeds."""
    design, promise = result["config"], result["promise"]
    low, high = min(promise["low"], 0.9 * promise["time_s"]), max(promise["high"], 1.1 * promise["time_s"])
    for seeds in 16 * world.effort, 64 * world.effort:
        decided, best = world.measure([design, rival], 80_000, seeds, 12)
        stored = world.measure([design], 90_000, seeds * (10 // design["rounds"]), design["rounds"])[0]
        regret, regret_noise = estimate(lambda a, b: math.log(cost(a) / cost(b)), decided, best)
        time, time_noise = estimate(lambda runs: fmean(run["time"] for run in runs), stored)
        more, more_noise = estimate(lambda a, b: lost_share(a) - lost_share(b), decided, best)
        lost, lost_noise = estimate(lost_share, stored)
        excess = {"regret": (regret - math.log(1.15), regret_noise),
                  "promise": (-1 if result["doubted"] else max(low - time, time - high), time_noise),
                  "loss": (min(more - 0.01, lost - result["stated"] / 0.7), max(more_noise, lost_noise))}
        if not any(0 < value <= 2 * noise for value, noise in excess.values()):
            break
    text = (f"{nodes_of(design):2} nodes, {promise['time_s']:.3g} s{'?' * result['doubted']} -> {time:.3g} s, "
            f"lost {result['stated']:.1%} -> {abs(lost):.1%}, regret {math.exp(regret):.3g}")
    return math.exp(regret), [key for key, (value, noise) in excess.items() if value > noise], text


def score(options, simulator, number, folder):
    world = World(simulator, options.seed, number)
    starts = world.draw_starts()
    studies = [study(options.program, world, start, folder / f"start-{index}") for index, (_, start) in enumerate(starts)]
    ranked, decisions = world.search(starts), [result["config"] for result in studies if "config" in result]
    for index, ((_, start), result) in enumerate(zip(starts, studies, strict=True)):
        result["failed"], text = CHECKS, "no decision"
        if "config" in result:
            rival = world.best_rival(start, decisions, ranked) or result["config"]
            (folder / f"rival-{index}.json").write_text(json.dumps(rival))
            result["regret"], result["failed"], text = judge(world, result, rival)
            text += f" against {f'start {decisions.index(rival)}' if rival in decisions else 'the search'}"
        print(f"{number:2}.{index} {'+'.join(world.traits):20} {result['cpu']:4.1f} s  {text}",
              *map(str.upper, result["failed"]), flush=True)
    return studies


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="the program whose decisions are scored")
    parser.add_argument("--simulator", metavar="PROGRAM",
                        help="the program that runs the random search and the replays (default: the scored one)")
    parser.add_argument("--cache", type=Path, default=Path(tempfile.gettempdir()) / "stakemine-decisions",
                        help="the folder in which the simulator's results stay")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=20, help="the number of worlds")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the worlds to score")
    parser.add_argument("--keep", type=Path, help="a folder in which the starts, studies and rivals stay")
    options = parser.parse_args()
    simulator = Simulator(options.simulator or options.program, options.cache)
    studies = []
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases):
            folder = Path(options.keep or scratch) / str(number)
            folder.mkdir(parents=True, exist_ok=True)
            try:
                studies += score(options, simulator, number, folder)
            except subprocess.SubprocessError as error:
                print(f"{number:2} failed:", error.stderr or error, flush=True)
                studies += [{"failed": CHECKS, "cpu": 0, "curve": 0}] * 3
    regrets = [max(1, result["regret"]) for result in studies if "regret" in result] or [1]
    print(f"regret: geometric mean {geometric_mean(regrets):.3f}, worst {max(regrets):.3g}")
    cpu, curves = total(studies, "cpu"), max(1e-9, total(studies, "curve"))
    print(f"CPU: {cpu:.0f} s for the studies, {cpu / curves:.1f} times their curves; {cpu_s():.0f} s in all")
    print(f"{sum(not result['failed'] for result in studies)} of {len(studies)} right;",
          ", ".join(f"{key} {sum(key not in result['failed'] for result in studies)}" for key in CHECKS))


if __name__ == "__main__":
    main()
