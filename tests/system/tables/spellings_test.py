# SPDX-License-Identifier: Apache-2.0
"""A config may spell its keys, names, numbers and pointers in any ordinary way that has one meaning."""

import json
import subprocess
import unittest
from pathlib import Path

from table_files import PROGRAM, InFolder, column_of

GROUPS = [{"name": "europe", "count": 2}, {"name": "asia", "count": 3, "behavior": "sign_flip"}, {"count": 1}]
CONFIG = {"seed": 1, "rounds": 1, "task": {"type": "synthetic"}, "miners": GROUPS}


def sets(changes):
    return [word for change in changes for word in ("--set", change)]


class Spellings(InFolder):
    def setUp(self):
        super().setUp()
        Path("c.json").write_text(json.dumps(CONFIG))

    def explained(self, *changes):
        return self.command("explain", "c.json", *sets(changes)).stdout

    def refusal(self, *changes):
        return self.command("validate", "c.json", *sets(changes), status=2).stderr

    def test_a_spelling_gives_the_same_config(self):
        for written, usual in {
            '/miners/0={"behaviour": "Sign-Flip"}': '/miners/0={"behavior": "sign_flip"}',
            "/miners/1/behaviour/scale=3": "/miners/1/behavior/scale=3",
            '/task={"type": "Synthetic", "shardWork": "1 GFLOP"}': "/task/shard_work=1 Gflop",
            "/task/result-size=2 megabytes": "/task/result_size=2 MB",
            "/miners/0/bandwidth=100 mbps": "/miners/0/bandwidth=100 Mbit/s",
            "/miners/0/speed=2 GFLOP": "/miners/0/speed=2 Gflop/s",
            "/miners/0/latency=0.5 seconds": "/miners/0/latency=500 ms",
            '/miners/0/latency="0.5"': "/miners/0/latency=500 ms",
            '/miners/0/count="20"': "/miners/0/count=20",
            '/miners/0/speed="2e9"': "/miners/0/speed=2e9",
            '/seed="18446744073709551615"': "/seed=18446744073709551615",
            "/miners/0/stake=1.2M": "/miners/0/stake=1200000",
            "/report/attack_baselines=False": "/report/attack_baselines=false",
            "/miners/asia/count=7": "/miners/1/count=7",
            "miners/asia/count=7": "/miners/1/count=7",
            "/protocol/quorum=3/4": "/protocol/quorum=0.75",
            "/protocol/mode=async": "/protocol/mode=asynchronous",
            "/protocol/deadline=1m30s": "/protocol/deadline=90 s",
            "/protocol/deadline=00:01:30": "/protocol/deadline=90 s",
            "/protocol/dispatch=true": "/protocol/dispatch={}",
            "/miners/group2/count=7": "/miners/2/count=7",
        }.items():
            with self.subTest(written):
                self.assertEqual(self.explained(written), self.explained(usual))
                self.assertNotEqual(self.explained(written), self.explained())

    def test_false_leaves_out_a_section(self):
        without = self.explained("/protocol/dispatch={}", "/protocol/dispatch=null")
        self.assertEqual(self.explained("/protocol/dispatch={}", "/protocol/dispatch=false"), without)
        self.assertNotEqual(self.explained("/protocol/dispatch={}"), without)

    def test_two_meanings_are_refused_with_both(self):
        for change, remedy in {
            "/task/result_size=10KB": '"10 kB" in powers of 1000, or "10 KiB"',
            "/miners/0/bandwidth=100 mb/s": '"100 Mbit/s" for bits, or "100 MB/s" for bytes',
            "/miners/0/latency=5m": '"5 min" or "5 ms"',
            "/protocol/deadline=1:30": "hours, minutes and seconds",
            "/protocol/deadline=1m30": "expected a duration",
            "/protocol/quorum=4/2": "expected a share",
            "/miners/0/count=1,000": "like 1.5 or 1500",
            '/miners/0/count="2.5"': "a whole number",
            "/miners/africa/count=1": 'or the name "europe" or "asia"',
        }.items():
            self.assertIn(remedy, self.refusal(change))
        self.assertIn("0 and 1 both have this name", self.refusal("/miners/0/name=asia", "/miners/asia/count=1"))
        Path("c.json").write_text(json.dumps(CONFIG | {"miners": [{"behavior": "honest", "behaviour": "sign_flip"}]}))
        self.assertIn("keep one of the two", self.refusal())

    def test_studies_take_the_name_of_a_group(self):
        axes = [{"pointer": "/miners/asia/count", "values": [1, 5]}]
        sweep = {"base": "c.json", "axes": axes, "repetitions": 1, "metrics": [{"field": "miners"}]}
        Path("s.json").write_text(json.dumps(sweep))
        self.command("sweep", "s.json", "--out=sweep")
        self.assertEqual(column_of("sweep/summary.csv", "mean", float), [4, 8])
        plan = self.command("plan", "c.json", "--least=/miners/asia/count=1,9", "--require=miners >= 8", "--seeds=1")
        self.assertRegex(plan.stdout, r"\n +5 +8 .*meets")
        self.assertNotRegex(plan.stdout, r"\n +4 +7 .*meets")

    def test_a_dash_is_standard_input(self):
        Path("stakes.csv").write_text("stake\n3\n5\n")
        text = json.dumps(self.inspect("stakes.csv")[0])
        for words in (
            ["run", "-", "--out=run"],
            ["run", "-"],
            ["validate", "-"],
            ["explain", "-"],
            ["scale", "-", "--nodes=1,2", "--repetitions=1", "--no-advice", "--out=scale"],
            ["plan", "-", "--least=/rounds=1,2", "--require=rounds >= 2", "--seeds=1", "--out=plan"],
            ["whatif", "-", "--vary=/rounds=1,2", "--seeds=1", "--out=whatif"],
        ):
            done = subprocess.run([PROGRAM, *words], input=text, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, (words, done.stderr))
        self.assertEqual(column_of("run/miners.csv", "stake", float), [3, 5])
        self.assertTrue(Path("runs/stdin-1/summary.json").exists())
        self.assertIn("save standard input", self.command("inspect", "-", status=2).stderr)


if __name__ == "__main__":
    unittest.main()
