# SPDX-License-Identifier: Apache-2.0
"""Makes a copy of the shipped configs that is small enough for an emulator."""

import gzip
import json
import math
import random
import shutil
import struct
from pathlib import Path

ROUNDS = 5
MAX_MINERS = 1000  # of one group
IMAGES = 2000
FASHION_MNIST = Path("/usr/share/datasets/fashion-mnist")


def copy_first_images(folder):
    for file in FASHION_MNIST.glob("*-ubyte.gz"):
        with gzip.open(file) as source:
            magic = source.read(4)
            _, *shape = struct.unpack(f">{magic[3]}I", source.read(4 * magic[3]))
            items = source.read(IMAGES * math.prod(shape))
        header = magic + struct.pack(f">{magic[3]}I", IMAGES, *shape)
        (folder / file.name).write_bytes(gzip.compress(header + items, compresslevel=1))


def invent_patients(file):
    """The real table of private-hospitals.json is not shipped."""
    draw = random.Random(1)
    rows = [f"{i % 6},{draw.randint(20, 80)},{draw.uniform(1, 90):.1f},{draw.randint(0, 1)}\n" for i in range(300)]
    file.write_text("hospital,age,bilirubin,event\n" + "".join(rows))


def shrink_network(config):
    config["rounds"] = min(config["rounds"], ROUNDS)
    for group in config["miners"]:
        if group.get("count", 0) > MAX_MINERS:
            group["count"] = MAX_MINERS
    if "shards" in config["task"]:
        config["task"]["shards"] = min(config["task"]["shards"], 2 * MAX_MINERS)


def shrink_study(study):
    """Leaves two cells, which have the first two values of the last axis."""
    for axis in study["axes"]:
        kept = 2 if axis is study["axes"][-1] else 1
        for part in [axis, *axis.get("linked", [])]:
            if "range" in part:
                ends = part.pop("range")
                part["values"] = [ends["from"], ends["to"]]
            for key in part.keys() & {"values", "labels"}:
                part[key] = part[key][:kept]
            if part.get("pointer") == "/rounds":
                part["values"] = [1] * kept  # Such a study has long rounds.
    for key in ("baseline", "require"):  # The remaining cells need not have the one, or meet the other.
        study.pop(key, None)
    study["repetitions"] = 2
    if study.get("set", {}).get("/rounds", 0) > ROUNDS:
        study["set"]["/rounds"] = ROUNDS
    if "metrics" in study:
        study["metrics"] = [m for m in study["metrics"] if isinstance(m, str) or m.get("round", 0) <= ROUNDS]


def small_configs(shipped, folder):
    """Writes the copy to the folder, and returns each of its configs with the subcommand that runs it."""
    shutil.copytree(shipped, folder)
    copy_first_images(folder / "data")
    invent_patients(folder / "data/pbc3.csv")
    configs = []
    for file in sorted(folder.rglob("*.json")):
        if file.parent.name == "validation":  # These are published measurements.
            continue
        config = json.loads(file.read_text().replace(str(FASHION_MNIST), str(folder / "data")))
        if "load" in config:
            command = "stress"
        elif "base" in config:
            command = "plan" if "least" in config else "sweep"
            shrink_study(config)
        else:
            command = "run"
            shrink_network(config)
        file.write_text(json.dumps(config))
        configs.append((file, command))
    return configs
