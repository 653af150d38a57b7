# SPDX-License-Identifier: Apache-2.0
"""Designs of any size, from the small configs that tests/system/random draws.

The work, the rows and the shared links grow with the miners, so that a round lasts about equally long.
Validators and places stay as they were drawn.
"""

import json
import subprocess
from pathlib import Path
from typing import Any

from growth_designs import Config

GROWING_COUNTS = ("task/shards", "task/placement/shards", "task/data/n_samples", "protocol/asynchronous/buffer")
SHARED_RATES = (
    *(f"network/hub/{rate}" for rate in ("bandwidth", "upload", "download")),
    *(f"network/regions/*/{rate}" for rate in ("uplink", "downlink")),
    "network/links/*/bandwidth",
    "network/bandwidth/*/*",
)


def draw(generator: Path, program: str, count: int, seed: int, folder: Path) -> dict[str, Config]:
    """Returns configs with all their defaults. Their input files are in the folder."""
    options = ["--program", program, "--runs", str(count), "--seed", str(seed), "--write", folder]
    subprocess.run([generator, *options], stdout=subprocess.DEVNULL, check=True)
    configs = {}
    for number in range(count):
        case = folder / f"case-{number}"
        words = [program, "run", case / "config.json", "--out", case / "out", "--force"]
        subprocess.run(words, capture_output=True, check=True)
        configs[f"drawn-{number}"] = json.loads((case / "out/config.json").read_text())
    return configs


def multiplied(value: Any, path: list[str], factor: float) -> Any:
    """Multiplies the numbers or quantities at this path, if there are any. A star stands for all elements of a list."""
    if isinstance(value, list):
        return [multiplied(element, path[1:], factor) for element in value]
    if isinstance(value, dict) and path and path[0] in value:
        return value | {path[0]: multiplied(value[path[0]], path[1:], factor)}
    if path or value is None:
        return value
    if isinstance(value, str):
        number, _, unit = value.partition(" ")
        return f"{float(number) * factor} {unit}"
    return round(value * factor) if isinstance(value, int) else value * factor


def with_endless_values(part: Config) -> Config:
    """A list or a file has values for only a few nodes, so a distribution replaces it."""
    if part.get("type") == "csv" and "column" in part:
        return part | {"type": "empirical"}
    if part.get("type") == "explicit":
        return {"type": "exponential", "mean": max(part["values"], key=lambda value: float(str(value).split()[0]))}
    return part


def generate_rows(task: Config) -> None:
    """Generated rows replace a file that is divided among all miners."""
    if task.get("placement", {}).get("type") in (None, "column") or "n_samples" in task["data"]:
        return
    source = "make_regression" if task["model"]["type"] == "linear_regression" else "make_blobs"
    task["data"] = {"type": source, "n_samples": 90, "n_features": 10, "test_share": 0.2}
    task.pop("positive_class", None)
    task.pop("threshold", None)


def grown(small: Config, miners: int) -> Config:
    config = json.loads(json.dumps(small), object_hook=with_endless_values)
    generate_rows(config["task"])
    factor = miners / sum(group["count"] * group["identities"] for group in config["miners"])
    for path in ("miners/*/count", *GROWING_COUNTS, *SHARED_RATES):
        config = multiplied(config, path.split("/"), factor)
    places = config["network"].get("regions", config["network"].get("nodes", []))
    placed = sum(place.get("count", 0) for place in places)
    for place in places:
        if "count" in place:
            place["share"] = place.pop("count") / placed
    if "delta" in config.get("privacy", {}):
        config["privacy"]["delta"] = 1e-9  # It must be below one divided by the number of rows.
    return multiplied(config, ["protocol", "message_time"], 1 / factor)
