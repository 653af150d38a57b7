#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Counts the decisions of `stakemine scale` that do harm, on small networks with all main features.

A case is a shipped config, made small, with up to three changes that a user might make. Its decision is replayed on
unused seeds, beside the config as written at the same size and at the listed sizes. It does harm in three ways:

  slower   it takes 1.15 times as long as a size as written that has the same job, and no worse outcome
  outcome  an outcome (OUTCOMES, or a new kind of warning) is worse than as written, and the line does not name it;
           an outcome that does not follow the size is also compared with the fastest listed size that works
  brittle  under one of four small noises, it takes 1.25 times as long as the written config, an outcome gets worse,
           or the program refuses it; or it sends messages again before a round trip has passed

With `--draws measured`, a case is a custom workload whose calls have an overhead. These cases need the Python module in
the program's build folder.

A difference counts if it exceeds its tolerance by two standard errors of paired seeds. The script reads only the stored
decision, its printed line and the results of runs. It knows no rule of the search.
"""

import argparse
import json
import subprocess
import tempfile
import time
import warnings
from pathlib import Path

from decisions_bench import case_numbers, cpu_s
from decisions_configs import nodes_of
from harm_draws import draw_measured, draw_shipped
from harm_judge import CHECKS, Judge
from harm_programs import Program, ProgramWithWork

# Each kind of draws has its function, the class that runs its configs, and its default number of cases.
DRAWS = {"shipped": (draw_shipped, Program, 60), "measured": (draw_measured, ProgramWithWork, 12)}


def score(judge, traits, config, sizes):
    """Returns a text, and the evidence of each kind of harm. Without a decision, there is no evidence."""
    folder = judge.program.folder
    (folder / "start.json").write_text(json.dumps(config))
    errors = judge.program.scale(config, sizes)
    title = f"{'+'.join(traits)} --nodes {','.join(map(str, sizes))}:"
    out = folder / "study"
    if not (out / "decision.json").exists():
        return f"{title} no decision {errors.strip()[:200]}", None
    findings = [
        finding for finding in json.loads((out / "findings.json").read_text()) if finding["topic"] == "decision"
    ]
    settings = next(finding["values"]["set"] for finding in findings if "values" in finding)
    decision, written = (json.loads((out / name).read_text()) for name in ("decision.json", "config.json"))
    try:
        harm = judge.judge(decision, written, sizes, " ".join(finding["clause"] for finding in findings))
    except ValueError as refusal:
        harm = {"slower": [], "outcome": [], "brittle": [f"another seed: {refusal}"]}
    changes = "".join(f" {key[1:]}={value}" for key, value in settings.items())
    evidence = "".join(f"\n     {check.upper()} {text}" for check in CHECKS for text in harm[check])
    return f"{title} {nodes_of(decision)} nodes{changes}{evidence}", harm


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--draws", choices=DRAWS, default="shipped")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, help="their number (default: 60 shipped or 12 measured ones)")
    parser.add_argument("--only", type=case_numbers, metavar="3,17", help="the numbers of the cases to score")
    parser.add_argument("--keep", type=Path, help="a folder in which the starts and studies stay")
    options = parser.parse_args()
    warnings.simplefilter("ignore")  # The judge reads the warnings of a run from its summary.
    draw, program_class, cases = DRAWS[options.draws]
    results = []
    with tempfile.TemporaryDirectory() as scratch:
        for number in options.only or range(options.cases or cases):
            folder = Path(options.keep or scratch).resolve() / str(number)
            folder.mkdir(parents=True, exist_ok=True)
            judge = Judge(program_class(options.program, folder))
            try:
                text, harm = score(judge, *draw(judge, options.seed, number))
            except (ValueError, subprocess.SubprocessError) as error:
                text, harm = f"failed: {error}", None
            print(f"{number:2} {text}", flush=True)
            results.append(harm)
    judged = [harm for harm in results if harm is not None]
    print(f"{len(results) - len(judged)} without a verdict; CPU: {cpu_s() + time.process_time():.0f} s")
    print(f"{sum(not any(harm.values()) for harm in judged)} of {len(judged)} harmless;",
          ", ".join(f"{check} {sum(bool(harm[check]) for harm in judged)}" for check in CHECKS))


if __name__ == "__main__":
    main()
