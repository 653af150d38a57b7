#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Scores the decisions of `stakemine scale` on random small networks.

A design is read from the study's decision.json (second line: decision-hardware.json), or else from its sentence in
findings.json. The promise is the first time in the answer of the topic "decision" (or "hardware"), with the interval
that follows it. A study without that topic promises its best size, with the time of summary.csv.

Each design is replayed on unused seeds with ten times the rounds, beside the winner of a brute force. Its regret is the
ratio of their times for equal useful work, or to the target. A case is right if it passes five checks:

  machines  the decision changes only size and settings; a second line adds only servers, aggregators or shared links
  promise   each replay is within the stated interval, or within 10 %
  regret    at most 1.15; a decision that changes machines meets the brute force with hardware
  loss      no line loses over one per cent of the work more than the brute force, or lets majority checks accept
            over half a point more wrong work than its size does as written
  hardware  a second line gains 1.15 and has a regret of at most 1.25; it is not missing where hardware gains 1.5

The further draws have graphs, rings, TCP, lost messages, majority checks and miners from a table. The menu of the brute
force overlaps with the moves of `scale`, so the score tests the choice among these moves.
"""

import argparse
import json
import resource
import shutil
import subprocess
import tempfile
from pathlib import Path
from statistics import geometric_mean

from decisions_brute_force import brute_force
from decisions_draws import DRAWS
from decisions_scoring import CHECKS, Score, run_study, score_study
from decisions_simulator import Simulator

DEFAULT_CASES = {"original": 40, "further": 18}


def cpu_s():
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def case_numbers(text):
    return sorted({int(word) for word in text.split(",")})


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="the program whose decisions are scored")
    parser.add_argument("--simulator", metavar="PROGRAM",
                        help="the program that runs the brute force and the replays (default: the scored one)")
    parser.add_argument("--draws", choices=DRAWS, default="original")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, help="the number of networks (default: 40 original or 18 further ones)")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the cases to score")
    parser.add_argument("--keep", type=Path,
                        help="a new folder in which the networks, the studies and the brute force's winners stay")
    parser.add_argument("--cache", type=Path, default=Path(tempfile.gettempdir()) / "stakemine-decisions",
                        help="the folder in which the simulator's results stay")
    options = parser.parse_args()
    options.simulator = options.simulator or options.program
    for program in options.program, options.simulator:
        if not shutil.which(program):
            parser.error(f"{program} is not a program; give the path of stakemine")
    if options.keep and any(options.keep.glob("*")):
        parser.error(f"{options.keep} is not empty; give --keep a new folder")
    return options


def write_winners(simulator, case, folder):
    winners = brute_force(simulator, simulator.load(folder / "network.json"), case.sizes, case.target)
    for name, winner in zip(["best.json", "best-hardware.json"], winners, strict=True):
        (folder / name).write_text(json.dumps(winner.config, indent=2))


def score_case(options, simulator, case, folder):
    """Returns the score, and the CPU time of `scale`. A study that cannot be run or read fails all checks."""
    folder.mkdir(parents=True)
    start_s, scale_s = cpu_s(), 0
    try:
        run_study(options.program, case, folder)
        scale_s = cpu_s() - start_s
        if options.keep:
            write_winners(simulator, case, folder)
        return score_study(simulator, case, folder), scale_s
    except (subprocess.SubprocessError, FileNotFoundError, ValueError) as error:
        return Score(CHECKS, f"failed: {getattr(error, 'stderr', None) or error}".strip()), scale_s


def print_summary(scores, scale_s):
    for i, name in enumerate(["the decision", "the last line"]):
        if regrets := [score.regrets[i] for score in scores if score.regrets]:
            print(f"regret of {name}: geometric mean {geometric_mean(regrets):.2f}, worst {max(regrets):.2f}")
    print(f"CPU: {scale_s:.0f} s for scale, {cpu_s():.0f} s in all")
    print(f"{sum(not score.failed for score in scores)} of {len(scores)} right;",
          ", ".join(f"{check} {sum(check not in score.failed for score in scores)}" for check in CHECKS))


def main():
    options = parse_options()
    simulator = Simulator(options.simulator, options.cache)
    scores, total_s = [], 0
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases or DEFAULT_CASES[options.draws]):
            case = DRAWS[options.draws](options.seed, number)
            score, scale_s = score_case(options, simulator, case, Path(options.keep or scratch) / str(number))
            print(f"{number:2} {'+'.join(sorted(case.traits)):20} {scale_s:4.1f} s ", score.text,
                  *map(str.upper, score.failed), flush=True)
            scores.append(score)
            total_s += scale_s
    print_summary(scores, total_s)


if __name__ == "__main__":
    main()
