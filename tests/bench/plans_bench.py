#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how far `plan`, goals and the advice of `scale` can be trusted, and what their checks cost.

answers  whether the answers of 40 noisy studies hold on 300 other seeds, and their CPU time beside an older program
tails    whether the answers with `--in-runs` hold in that share of 4,000 other seeds
warm-up  whether ten plans with a slow start are confirmed wrongly, and how many sound studies get a false alarm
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
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import fmean, median, stdev

from scale_bench import Json, Program

CONFIGS = Path(__file__).resolve().parents[2] / "configs"
OTHER_SEEDS, FIRST_OTHER_SEED = 300, 100_000
LONG_RUN_ROUNDS = 20_000
TAIL_SEEDS = 4000
SHARES_OF_RUNS = (0.8, 0.9, 0.95, 0.95, 0.99)
STUDENT_T = 1.97  # for a 95 % interval of 300 values
MAX_MISSES, MIN_ANSWERED, MAX_TIME = 2 / 40, 30 / 40, 1.5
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
    study: str = "field"  # or "plan" and "sweep" of a file, or "scale"
    in_runs: float | None = None


def random_question(draw: random.Random, case: int) -> Question:
    """Six miners need about 4.1 s for a round."""
    miners = {"count": 6}
    deadline = {"protocol": {"deadline": 15}}
    crashes = deadline | {"faults": {"churn": [{"type": "exponential", "up": draw.uniform(500, 3000), "down": 5}]}}
    loss = deadline | {"faults": {"loss": {"rate": 0.01}}}
    stragglers = {"miners": [miners | {"slowdown": {"type": "share_of_rounds", "share": 0.01, "factor": 10}}]}
    speeds = {"miners": [miners | {"speed": {"type": "lognormal", "median": 1e9, "sigma": draw.uniform(0.1, 0.5)}}]}
    slowdown = {"miners": [miners | {"slowdown": {"type": "lognormal", "sigma": draw.uniform(0.05, 0.4)}}]}
    lost = ("lost_share", 10 ** draw.uniform(-3, -1.7))
    time = ("round_s", draw.uniform(4.3, 6))
    stalls = slowdown | {"protocol": {"deadline": 120}, "faults": {"loss": {"rate": draw.uniform(2e-4, 6e-4)}}}
    outliers = {"miners": [speeds["miners"][0] | {"slowdown": {"type": "share_of_rounds", "share": 0.002, "factor": 30}}]}
    lossy = {"rounds": 10, "protocol": {"deadline": 30}, "faults": {"loss": {"rate": draw.uniform(0.01, 0.04)}}}
    size = ("least", "/miners/0/count", "1,24", *time)
    questions = [
        Question("crashes", crashes, "least", "/faults/churn/0/up", "10,1e7", *lost),
        Question("lost messages", loss, "most", "/faults/loss/rate", "1e-6,0.2", *lost),
        Question("stragglers", stragglers, "most", "/miners/0/slowdown/share", "1e-5,0.5", *time),
        Question("speeds and crashes", speeds | crashes, "least", "/miners/0/speed/median", "1e8,1e11", *time),
        Question("speeds", speeds, "least", "/miners/0/speed/median", "1e8,1e11", *time),
        Question("shards", slowdown, "most", "/task/shards", "6,200", *time),
        Question("deadline and slowdown", slowdown, "least", "/protocol/deadline", "1,100", *lost),
        Question("deadline and speeds", speeds, "least", "/protocol/deadline", "1,100", *lost),
        Question("noise and rare loss", stalls, *size),
        Question("noise and rare stragglers", outliers, *size),
        Question("noise and rare loss, plan of a file", stalls, *size, study="plan"),
        Question("noise and rare loss, sweep", stalls, *size, study="sweep"),
        Question("advice against loss", lossy, *size, study="scale"),
        Question("advice against noise and loss", lossy | slowdown, *size, study="scale"),
    ]
    return questions[case % len(questions)]


def plain_network(seed: int) -> Json:
    task = {"type": "synthetic", "shards": 24, "shard_time": 1, "reference_speed": 1e9}
    return {"seed": seed, "rounds": 3, "task": task, "miners": [{"count": 6}]}


def random_case(case: int) -> tuple[Question, Json]:
    draw = random.Random(case)
    question = random_question(draw, case)
    return question, plain_network(draw.randrange(10_000)) | question.changes


def slow_starts() -> list[Question]:
    """All these outages last far longer than the three rounds of a plan."""

    def outages(key: str = "churn", retries: int = 0, **process: object) -> Json:
        faults = {key: [{"type": "exponential", "up": 600, "down": 200} | process]}
        return {"faults": faults, "protocol": {"deadline": 30, "reassign": retries, "notice_leave": True}}

    leaves = outages(effect="leave")
    size = ("least", "/miners/0/count", "2,48", "round_s")
    return [
        Question("leaves, size", leaves, *size, 4.5),
        Question("leaves, deadline", leaves, "least", "/protocol/deadline", "1,60", "lost_share", 0.05),
        Question("leaves, shards", leaves, "most", "/task/shards", "6,100", "round_s", 8),
        Question("leaves, plan of a file", leaves, *size, 4.5, study="plan"),
        Question("leaves, sweep", leaves, *size, 3.5, study="sweep"),
        Question("crashes, copies", outages(), "least", "/protocol/replication/copies", "1,5", "lost_share", 0.02),
        Question("crashes, retries", outages(retries=2), *size, 12),
        Question("ageing miners", outages(type="weibull", up_shape=3, effect="leave"), *size, 4.5),
        Question("long pauses", outages(effect="pause"), *size, 10),
        Question("outages of the hub", outages("hub_outage"), *size, 5),
    ]


def clearly_exceeds(values: list[float], limit: float) -> bool:
    return fmean(values) - STUDENT_T * stdev(values) / len(values) ** 0.5 > limit


def on_other_seeds(program: Program, changes: Json, figure: str, seeds: int = OTHER_SEEDS) -> list[float]:
    axis = {"pointer": "/seed", "values": [FIRST_OTHER_SEED]}
    sweep = {"base": "network.json", "set": changes, "repetitions": seeds, "metrics": [figure], "axes": [axis]}
    (program.folder / "sweep.json").write_text(json.dumps(sweep))
    program.call("sweep", "sweep.json", "--threads", 1)
    return [float(row[figure]) for row in csv.DictReader((program.folder / "out/sweep.csv").read_text().splitlines())]


def ask(program: Program, network: Json, question: Question) -> float:
    """Runs the study, and returns its CPU time."""
    program.write(network)
    require = f"{question.figure} <= {question.limit}"
    words = ["plan", "network.json", f"--{question.goal}={question.pointer}={question.ends}", f"--require={require}"]
    if question.study == "scale":
        words = ["scale", "network.json", "--nodes=6"]
    elif question.study != "field":
        axis = {"pointer": question.pointer, "values": [1, 2, 3, 4, 6, 8, 12, 24]}
        goal = {"base": "network.json", "repetitions": 5, "axes": [axis], "least": "miners", "require": [require]}
        (program.folder / "goal.json").write_text(json.dumps(goal))
        words = [question.study, "goal.json"]
    if question.in_runs is not None:
        words.append(f"--in-runs={question.in_runs}")
    try:
        return program.cpu_s(*words)
    except subprocess.CalledProcessError as error:
        if error.returncode != 1:  # A plan may find no value.
            raise
        return 0


def confirmed_value(program: Program, question: Question) -> float | None:
    if question.study == "field":
        plan = program.read("summary.json")
        return (plan["meets"] if plan["confirmed"] else plan.get("safer", {})).get("value")
    if not any(finding["clause"].startswith("Confirmed") for finding in program.read("findings.json")):
        return None
    answer = program.read("summary.json") if question.study == "plan" else program.read("advice.json")[0]
    return answer["set"][question.pointer]


def advice_misses(program: Program, advice: Json) -> bool:
    """It misses if it gains nothing, or if computers that are 5 % slower lose five points more work than it says."""
    slower = on_other_seeds(program, advice["set"] | {"/miners/0/background": 0.05}, "lost_share")
    figure = "round_s" if advice["aim"] == "speed" else "lost_share"
    gains = fmean(on_other_seeds(program, advice["set"], figure)) < fmean(on_other_seeds(program, {}, figure))
    return not gains or clearly_exceeds(slower, advice["mean_lost_share_after"] + 0.05)


def check_answer(program: Program, question: Question) -> tuple[bool, str] | None:
    """Returns whether the confirmed answer clearly misses, and words for it."""
    if question.study == "scale":
        advice = [option for option in program.read("advice.json") if option["confirmed"]]
        return (any(advice_misses(program, option) for option in advice), f"{len(advice)} options") if advice else None
    value = confirmed_value(program, question)
    if value is None:
        return None
    values = on_other_seeds(program, {question.pointer: value}, question.figure)
    return clearly_exceeds(values, question.limit), f"{value:g} takes {fmean(values) / question.limit:.0%} of the limit"


def measure_answers(new: Program, old: Program | None, cases: range) -> bool:
    misses: list[bool] = []
    new_s = old_s = 0.0
    for case in cases:
        question, network = random_case(case)
        new_s += ask(new, network, question)
        old_s += ask(old, network, question) if old else 0
        words = "not confirmed"
        if checked := check_answer(new, question):
            misses.append(checked[0])
            words = checked[1] + (", a clear miss" if checked[0] else "")
        print(f"case {case}, {question.kind}: {words}", flush=True)
    print(f"answers: {len(misses)} of {len(cases)} are confirmed, and {sum(misses)} of these clearly miss")
    print(f"time: {new_s:.1f} s" + (f", {new_s / old_s:.2f} times that of the older program" if old else ""))
    holds = sum(misses) <= MAX_MISSES * len(cases) and len(misses) >= MIN_ANSWERED * len(cases)
    return holds and (not old or new_s <= MAX_TIME * old_s)


def true_share_of_answer(program: Program, network: Json, question: Question) -> float | None:
    """Returns the share of the runs in which the confirmed answer meets the condition."""
    ask(program, network, question)
    value = confirmed_value(program, question)
    if value is None:
        return None
    values = on_other_seeds(program, {question.pointer: value}, question.figure, TAIL_SEEDS)
    return fmean(figure <= question.limit for figure in values)


def measure_tails(program: Program, cases: range) -> bool:
    """The answers for the mean get the same test, which shows that it can fail."""
    asked = 0
    allowances: list[float] = []  # For each confirmed answer: its misses, as a part of those that its share allows.
    mean_misses: list[bool] = []
    for case in cases:
        question, network = random_case(case)
        if question.study == "scale":
            continue
        asked += 1
        wanted = SHARES_OF_RUNS[case % len(SHARES_OF_RUNS)]
        share = true_share_of_answer(program, network, replace(question, in_runs=wanted))
        words = "not confirmed"
        if share is not None:
            allowances.append((1 - share) / (1 - wanted))
            words = f"holds in {share:.2%}"
        print(f"case {case}, {question.kind}, {wanted:.0%}: {words}", flush=True)
        if (share_for_mean := true_share_of_answer(program, network, question)) is not None:
            mean_misses.append(share_for_mean < wanted)
    misses = sum(allowance > 1 for allowance in allowances)
    print(f"tails: {len(allowances)} of {asked} are confirmed, and {misses} of these miss their share")
    print(f"the median answer has {median(allowances):.0%} of the misses that its share allows")
    print(f"without --in-runs: {len(mean_misses)} are confirmed, and {sum(mean_misses)} of these miss that share")
    return misses <= len(allowances) / 20 and len(allowances) >= asked / 2


def measure_slow_starts(program: Program) -> bool:
    wrong = 0
    for seed, question in enumerate(slow_starts()):
        ask(program, plain_network(seed) | question.changes, question)
        words = "not confirmed"
        if (value := confirmed_value(program, question)) is not None:
            reference = program.in_folder("reference")
            change = f"--set={question.pointer}={value:g}"
            reference.call("run", "../network.json", change, "--rounds", LONG_RUN_ROUNDS, "--seed", FIRST_OTHER_SEED)
            share = reference.read("summary.json")[question.figure] / question.limit
            wrong += share > 1
            words = f"{value:g} takes {share:.0%} of the limit"
        print(f"{question.kind}: {words}", flush=True)
    print(f"slow starts: {wrong} of {len(slow_starts())} are confirmed wrongly")
    return wrong <= 1


def measure_false_alarms(program: Program, cases: range) -> bool:
    """The noisy questions have no slow start: their rounds are independent, or their outages last five seconds."""
    alarms = 0
    for case in cases:
        question, network = random_case(case)
        ask(program, network, question)
        for finding in program.read("findings.json"):
            if "warm-up distorts" in finding["clause"]:
                alarms += 1
                print(f"case {case}, {question.kind}: {finding['clause']}", flush=True)
    print(f"false alarms: {alarms} of {len(cases)}")
    return alarms <= len(cases) / 20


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
    return ratio <= MAX_TIME


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["answers", "tails", "warm-up", "time"])
    parser.add_argument("program")
    parser.add_argument("older_program", nargs="?", help="default: the program itself")
    parser.add_argument("--cases", type=int, default=40, help="number of noisy plans (default: 40)")
    parser.add_argument("--first", type=int, default=0, help="number of the first noisy plan; it seeds the questions")
    parser.add_argument("--only", nargs="+", default=[], metavar="STUDY", help="time only these, such as sweeps/privacy")
    arguments = parser.parse_args()
    cases = range(arguments.first, arguments.first + arguments.cases)
    with tempfile.TemporaryDirectory() as folder:
        new = Program(arguments.program, Path(folder))
        old = Program(arguments.older_program or arguments.program, Path(folder)).in_folder("older")
        if arguments.measure == "warm-up":
            return 0 if all([measure_slow_starts(new), measure_false_alarms(new, cases)]) else 1
        if arguments.measure == "tails":
            return 0 if measure_tails(new, cases) else 1
        if arguments.measure == "answers":
            return 0 if measure_answers(new, old if arguments.older_program else None, cases) else 1
        return 0 if measure_time(new, old, arguments.only) else 1


if __name__ == "__main__":
    sys.exit(main())
