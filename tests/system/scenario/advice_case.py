# SPDX-License-Identifier: Apache-2.0
"""Networks and helpers for the tests of advice."""

import json
import random
from pathlib import Path

from table_files import InFolder, write_csv

CLASSES = {"type": "make_classification", "n_samples": 2000, "n_features": 12, "n_informative": 8, "n_classes": 4}


def advice_in(folder):
    return json.loads(Path(folder, "advice.json").read_text())


def visits(**keys):
    """Returns a config for patients with two rows each and a rare outcome."""
    draw = random.Random(1)
    ages = [draw.randrange(100) for _ in range(2000)]
    rows = [[row // 2, age, int(draw.random() < 0.5 * (age / 100) ** 3)] for row, age in enumerate(ages)]
    write_csv("rows.csv", [["patient", "age", "ill"], *rows])
    data = {"type": "csv", "path": "rows.csv", "label": "ill", "standardize": True} | keys
    training = {"type": "distributed_gradient", "learning_rate": 1}
    task = {"type": "learning", "data": data, "placement": "iid", "training": training}
    return {"seed": 1, "rounds": 40, "task": task, "miners": [{"count": 2}]}


class AdviceCase(InFolder):
    def findings(self, config):
        self.run_config(config)
        return Path("run/findings.json").read_text()

    def sweep(self, base, pointer, values, metric):
        Path("base.json").write_text(json.dumps(base))
        axes = [{"pointer": pointer, "values": values}]
        sweep = {"base": "base.json", "axes": axes, "repetitions": 2, "metrics": [metric]}
        Path("sweep.json").write_text(json.dumps(sweep))
        return " ".join(self.command("sweep", "sweep.json", "--out=out", "--force", "--threads=1").stdout.split())
