#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Lets a release write one small folder of each kind: write_folders.py PROGRAM OUT_DIR."""

import json
import pathlib
import random
import signal
import subprocess
import sys
import time

# Stored configs have absolute paths. These work wherever the folder is, if it is the current one.
HERE = "/proc/self/cwd/"
DATA = {"type": "make_classification", "n_samples": 120, "n_features": 4, "random_state": 4, "test_share": 0.25}
NETWORK = {
    "seed": 3,
    "rounds": 6,
    "task": {"type": "learning", "data": DATA, "placement": {"type": "coordinator", "shards": 12}},
    "miners": [{"name": "honest", "count": 6, "stake": {"type": "lognormal", "median": 10, "sigma": 1}}],
}
CHEATS = {"name": "cheats", "count": 2, "stake": 10, "behavior": {"type": "sign_flip", "scale": 2}}
CONFIGS = {
    "network": NETWORK,
    "faults": {
        **NETWORK,
        "miners": [*NETWORK["miners"], CHEATS],
        "faults": {"loss": {"rate": "20 %"}, "reordering": {"rate": "20 %", "delay": "50 ms"}},
        "protocol": {"deadline": "600 ms", "verification": "adaptive", "reputation": {"rule": "beta"}},
        "incentives": {"emission_per_epoch": 1000000, "reward": "work", "slashing": {"wrong_result": 0.1}},
    },
    "validators": {
        **NETWORK,
        "validators": [{"name": "raters", "count": 4, "stake": 10}],
        "consensus": "yuma",
        "incentives": {"emission_per_epoch": 1000000, "reward": "consensus"},
    },
    "model": {
        **NETWORK,
        "task": {**NETWORK["task"], "data": {"type": "csv", "path": "rows.csv", "label": "sick", "test_share": 0.25}},
    },
    "long": {**NETWORK, "rounds": 200},
    "grid": {
        "base": "long.json",
        "axes": [{"pointer": "/miners/0/count", "values": [4, 5, 6]}],
        "repetitions": 4,
        "metrics": ["test_accuracy", "virtual_time_s"],
    },
    "timed": {
        "seed": 3,
        "rounds": 20,
        "task": {"type": "timing", "parameters": 100000, "step_time": "1 s"},
        "miners": [{"count": 6, "slowdown": {"type": "lognormal", "sigma": 0.3}}],
    },
    "designs": {
        "base": "timed.json",
        "axes": [
            {"pointer": "/miners/0/count", "values": [4, 8]},
            {"pointer": "/protocol/deadline", "values": ["1 s", "1.7 s", "10 s"]},
        ],
        "repetitions": 2,
        "require": ["lost_share <= 20 %"],
        "least": "round_s",
    },
    "cheated": {
        "seed": 3,
        "rounds": 6,
        "task": {"type": "synthetic", "shards": 48},
        "miners": [{"name": "honest", "count": 6, "stake": 10}, CHEATS],
        "protocol": {"verification": "adaptive"},
        "incentives": {"emission_per_epoch": 1000000, "reward": "work"},
    },
    "load": {"load": "scatter_gather", "actors": 10, "duration": "20 ms"},
    "game": {
        **NETWORK,
        "rounds": 3,
        "incentives": {"emission_per_epoch": 1000000, "reward": "work"},
        "game": {
            "deviations": [{"name": "idle", "group": "honest", "set": {"/behavior": "free_rider"}}],
            "repairs": [],
            "coalitions": False,
            "dynamics": False,
            "pairs": 64,
        },
    },
}
FIELD = ["--least", "/protocol/deadline=1s,4s", "--require", "lost_share <= 20 %", "--seeds", "2"]
COUNT = ["--least", "/miners/0/count=3,12", "--seeds", "2"]
COUNT += ["--require", "attack/work_share <= 25 %", "--require", "verification/error_rate <= 30 %"]
PLANS = {"field-plan": ["plan", HERE + "timed.json", *FIELD], "design-plan": ["plan", HERE + "designs.json"]}
# Releases from 0.11.0 on have each of these studies three times: finished, interrupted and killed.
STUDIES = {
    "goal-sweep": ["sweep", HERE + "designs.json"],
    "advised-scale": ["scale", HERE + "timed.json", "--nodes", "4,16", "--repetitions", "2"],
    "count-plan": ["plan", HERE + "cheated.json", *COUNT],
    "incentives": ["incentives", HERE + "game.json"],
}
CUTS = {"interrupted": signal.SIGINT, "killed": signal.SIGKILL}
COMMANDS = {
    "run": ["run", HERE + "faults.json"],
    "validators": ["run", HERE + "validators.json"],
    "model": ["run", HERE + "model.json"],
    "sweep": ["sweep", HERE + "grid.json"],
    "scale": ["scale", HERE + "network.json", "--nodes", "4,8", "--repetitions", "2"],
    "stress": ["stress", HERE + "load.json"],
    "killed-run": ["run", HERE + "long.json", "--checkpoint-every", "0"],
    "interrupted-run": ["run", HERE + "long.json", "--checkpoint-every", "0"],
    "killed-sweep": ["sweep", HERE + "grid.json"],
    **PLANS,
    **{f"interrupted-{name}": command for name, command in PLANS.items()},
    **STUDIES,
    **{f"{cut}-{name}": command for cut in CUTS for name, command in STUDIES.items()},
}


def write_inputs(folder):
    for name, config in CONFIGS.items():
        (folder / f"{name}.json").write_text(json.dumps(config) + "\n")
    draw = random.Random(1)
    rows = [(draw.randint(20, 90), draw.randint(50, 110)) for _ in range(40)]
    lines = [f"{age},{weight},{'yes' if age + weight > 135 else 'no'}\n" for age, weight in rows]
    (folder / "rows.csv").write_text("age,weight,sick\n" + "".join(lines))


def has_progress(folder, name):
    journal = folder / name / "trials.journal"
    if journal.exists():
        # A study of STUDIES is killed halfway, when it has begun to judge its runs.
        study = name.removeprefix("killed-")
        lines = (folder / study / journal.name).read_text().count("\n") // 2 if study in STUDIES else 3
        return journal.read_text().count("\n") > lines
    return len(list(folder.glob(f"{name}.checkpoints/*.checkpoint"))) > 1


def write_folder(program, folder, name):
    arguments = ["stakemine", *COMMANDS[name], "--out", name, "--threads", "1", "--quiet"]
    process = subprocess.Popen(arguments, executable=program, cwd=folder)
    cut = CUTS.get(name.split("-")[0])
    if cut:
        while process.poll() is None and not has_progress(folder, name):
            time.sleep(0.0005)
        process.send_signal(cut)
    expected = {None: 0, signal.SIGKILL: -signal.SIGKILL, signal.SIGINT: 130}[cut]
    if process.wait() != expected:
        sys.exit(f"{name}: the status is {process.returncode}, not {expected}; remove {folder} and try again")


def main(program, folder):
    folder.mkdir(parents=True)
    write_inputs(folder)
    commands = subprocess.run([program, "--help"], capture_output=True, text=True, check=True).stdout
    for name, (command, *_) in COMMANDS.items():
        if f"\n  {command} " in commands:
            write_folder(program, folder, name)
    for page in list(folder.rglob("report.html")):  # A page contains the chart library, which is large and not ours.
        page.unlink()


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2]))
