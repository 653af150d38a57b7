#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how far `stakemine plan` can be trusted, and what its checks cost.

answers  whether the confirmed or safer answers of 40 noisy plans hold on 300 other seeds
time     the CPU time of the shipped sweeps and plans, beside an older program
"""

from __future__ import annotations

import argparse
import csv
import json
import random
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean, stdev

from scale_bench import Json, Program

CONFIGS = Path(__file__).resolve().parents[2] / "configs"
OTHER_SEEDS, FIRST_OTHER_SEED = 300, 100_000
STUDENT_T = 1.97  # for a 95 % interval of 300 values
MOST_MISSES, LEAST_ANSWERED, MOST_TIME = 2 / 40, 30 / 40, 1.5
PLANS = {
    "sizing/cheapest": (),
    "leaders": ("--least=/consensus/leader/check=0.1,1", "--require=quorum/forgeries_committed <= 0.5"),
    "stake-mine": ("--most=/miners/0/count=1,1000", "--require=parallel_efficiency >= 80%"),
}


@dataclass
class Question:
    kind: str
    changes: Json  # of the plain network
    goal: str
    pointer: str
    ends: str
    figure: str
    limit: float


def random_question(draw: random.Random, case: int) -> Question:
    """Six miners need about 4.1 s for a round. The first four kinds have rare faults."""
    miners = {"count": 6}
    deadline = {"protocol": {"deadline": 15}}
    crashes = deadline | {"faults": {"churn": [{"type": "exponential", "up": draw.uniform(500, 3000), "down": 5}]}}
    loss = deadline | {"faults": {"loss": {"rate": 0.01}}}
    stragglers = {"miners": [miners | {"slowdown": {"type": "share_of_rounds", "share": 0.01, "factor": 10}}]}
    speeds = {"miners": [miners | {"speed": {"type": "lognormal", "median": 1e9, "sigma": draw.uniform(0.1, 0.5)}}]}
    slowdown = {"miners": [miners | {"slowdown": {"type": "lognormal", "sigma": draw.uniform(0.05, 0.4)}}]}
    lost = ("lost_share", 10 ** draw.uniform(-3, -1.7))
    time = ("round_s", draw.uniform(4.3, 6))
    questions = [
        Question("crashes", crashes, "least", "/faults/churn/0/up", "10,1e7", *lost),
        Question("lost messages", loss, "most", "/faults/loss/rate", "1e-6,0.2", *lost),
        Question("stragglers", stragglers, "most", "/miners/0/slowdown/share", "1e-5,0.5", *time),
        Question("speeds and crashes", speeds | crashes, "least", "/miners/0/speed/median", "1e8,1e11", *time),
        Question("speeds", speeds, "least", "/miners/0/speed/median", "1e8,1e11", *time),
        Question("shards", slowdown, "most", "/task/shards", "6,200", *time),
        Question("deadline and slowdown", slowdown, "least", "/protocol/deadline", "1,100", *lost),
        Question("deadline and speeds", speeds, "least", "/protocol/deadline", "1,100", *lost),
    ]
    return questions[case % len(questions)]


def on_other_seeds(program: Program, network: Json, question: Question, value: float) -> list[float]:
    program.write(network | {"seed": FIRST_OTHER_SEED})
    axis = {"pointer": question.pointer, "values": [value]}
    sweep = {"base": "network.json", "repetitions": OTHER_SEEDS, "metrics": [question.figure], "axes": [axis]}
    (program.folder / "sweep.json").write_text(json.dumps(sweep))
    program.call("sweep", "sweep.json", "--threads", 1)
    rows = csv.DictReader((program.folder / "out/sweep.csv").read_text().splitlines())
    return [float(row[question.figure]) for row in rows]


def measure_answers(program: Program, cases: int) -> bool:
    answered = misses = 0
    for case in range(cases):
        draw = random.Random(case)
        question = random_question(draw, case)
        task = {"type": "synthetic", "shards": 24, "shard_time": 1}
        network = {"seed": draw.randrange(10_000), "rounds": 3, "task": task, "miners": [{"count": 6}]}
        network |= question.changes
        program.write(network)
        search = f"--{question.goal}={question.pointer}={question.ends}"
        try:
            program.call("plan", "network.json", search, f"--require={question.figure} <= {question.limit}")
        except subprocess.CalledProcessError as error:
            if error.returncode != 1:  # A plan may find no value.
                raise
        plan = program.read("summary.json")
        answer = plan["meets"] if plan["confirmed"] else plan.get("safer")
        if answer is None:
            print(f"case {case}, {question.kind}: not confirmed", flush=True)
            continue
        values = on_other_seeds(program, network, question, answer["value"])
        misses_clearly = fmean(values) - STUDENT_T * stdev(values) / len(values) ** 0.5 > question.limit
        answered += 1
        misses += misses_clearly
        print(
            f"case {case}, {question.kind}: {answer['value']:g} takes {fmean(values) / question.limit:.0%} of the limit"
            f"{', a clear miss' if misses_clearly else ''}; the boundary is {plan['meets']['value']:g}",
            flush=True,
        )
    print(f"answers: {answered} of {cases} are confirmed or safer, and {misses} of these clearly miss")
    return misses <= MOST_MISSES * cases and answered >= LEAST_ANSWERED * cases


def measure_time(new: Program, old: Program, names: list[str]) -> bool:
    sweeps = [f"sweeps/{path.stem}" for path in sorted(CONFIGS.glob("sweeps/*.json"))]
    times = []
    for name in names or [*sweeps, *PLANS]:
        words = ("plan" if name in PLANS else "sweep", CONFIGS / f"{name}.json", *PLANS.get(name, ()))
        try:
            older_s = old.cpu_s(*words)
        except subprocess.CalledProcessError as error:
            print(f"{name}: left out, because the older program fails: {error.stderr.strip()}", flush=True)
            continue
        times.append([new.cpu_s(*words), older_s])
        print(f"{name}: {times[-1][0]:.1f} s; the older program takes {times[-1][1]:.1f} s", flush=True)
    ratio = sum(pair[0] for pair in times) / sum(pair[1] for pair in times)
    print(f"time: {ratio:.2f} times that of the older program")
    return ratio <= MOST_TIME


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["answers", "time"])
    parser.add_argument("program")
    parser.add_argument("older_program", nargs="?", help="default: the program itself")
    parser.add_argument("--cases", type=int, default=40, help="number of noisy plans (default: 40)")
    parser.add_argument("--only", nargs="+", default=[], metavar="STUDY", help="time only these, such as sweeps/privacy")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        new = Program(arguments.program, Path(folder))
        if arguments.measure == "answers":
            return 0 if measure_answers(new, arguments.cases) else 1
        old = Program(arguments.older_program or arguments.program, Path(folder)).in_folder("older")
        return 0 if measure_time(new, old, arguments.only) else 1


if __name__ == "__main__":
    sys.exit(main())
