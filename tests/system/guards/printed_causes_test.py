# SPDX-License-Identifier: Apache-2.0
"""A printed result names the true cause, and names it once. Usage: printed_causes_test.py PROGRAM"""

import subprocess

from program import PROGRAM, ProgramTest, main


class PlainOutput(ProgramTest):
    def printed(self, shards, **sections):
        config = {"rounds": 1, "task": {"type": "synthetic", "shards": shards, "shard_work": "1 Gflop"}, **sections}
        return self.call("run", self.write("net.json", config), "--out", "run", "--force", status=0).stdout

    def test_a_mean_does_not_hide_the_slowest_miner(self):
        homes = {"name": "home", "stake": {"type": "explicit", "values": [1, 1, 40, 39, 1, 1, 1, 1, 1, 1]}}
        text = self.printed(100, miners=[homes, {"name": "fast", "stake": 13, "speed": "13 Gflop/s"}])
        self.assertRegex(text, r"home .* 8.7 s +miner 2: 40 s")
        self.assertRegex(text, r"remedies .* scale .*--nodes 11")
        self.assertNotRegex(self.printed(100, miners=[{"count": 5}, {"count": 5}]), "slowest|remedies")

    def test_crashes_are_not_blamed_if_most_work_is_late(self):
        miners = [{"count": 8}, {"name": "flaky", "count": 2}]
        faults = {"churn": [{"type": "window", "from": "1 s", "until": "100 s", "groups": ["flaky"]}]}
        for deadline, cause in (("5 s", "the time limit"), ("20 s", "miners that are down")):
            text = self.printed(100, miners=miners, faults=faults, protocol={"deadline": deadline})
            self.assertRegex(text, f"waited for +{cause}")
            self.assertTrue(f'"causes":["{cause}' in (self.folder / "run/report.html").read_text())

    def test_each_failed_limit_is_printed_once(self):
        words = [PROGRAM, "stress", "stress/burst", "--nodes", "2", "--messages", "100"]
        words += ["--fail-if", "rate > 0", "--fail-if", "rate < 1e15"]
        for more in ([], ["--quiet"]):
            done = subprocess.run(
                words + more, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
            )
            self.assertEqual([done.stdout.count("rate > 0"), done.stdout.count("rate < 1e15")], [1, 1], done.stdout)


if __name__ == "__main__":
    main()
