# SPDX-License-Identifier: Apache-2.0
"""`stress` leaves nothing out of the shipped networks with a hub. Usage: shipped_stress_test.py PROGRAM [--full]

Without --full, the networks have few rounds and miners, and those with large data are skipped.
"""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM, IS_FULL = sys.argv[1], "--full" in sys.argv
CONFIGS = Path(__file__).resolve().parents[3] / "configs"
MAX_MINERS = 1000


def needs_simulated_time(config):
    exchange = config.get("exchange", "hub")
    exchange = {"type": exchange} if isinstance(exchange, str) else exchange
    is_masked = "secure_aggregation" in config.get("privacy", {})
    return exchange.get("type", "hub") != "hub" or "overlap" in exchange or is_masked


def networks():
    for file in sorted(CONFIGS.rglob("*.json")):
        config = json.loads(file.read_text())
        if "miners" not in config or needs_simulated_time(config):
            continue
        images = config["task"].get("data", {}).get("images")
        if images is None or (IS_FULL and Path(images).exists()):
            yield file, config


def shortening(config):
    flags = ["--messages", "1", "--set", f"/rounds={min(config['rounds'], 5)}"]
    is_large = sum(group.get("count", 1) for group in config["miners"]) > MAX_MINERS
    return flags + (["--nodes", str(MAX_MINERS)] if is_large else [])


class Shipped(unittest.TestCase):
    def test_each_runs_whole(self):
        found = list(networks())
        self.assertGreaterEqual(len(found), 29)
        for file, config in found:
            with self.subTest(file.name), tempfile.TemporaryDirectory() as scratch:
                flags = [] if IS_FULL else shortening(config)
                words = [PROGRAM, "stress", file, "--json", "--out", f"{scratch}/out", *flags]
                ended = subprocess.run(words, capture_output=True, text=True, check=False)
                self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
                summary = json.loads(ended.stdout)
                self.assertEqual(summary["left_out"], [])
                self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
