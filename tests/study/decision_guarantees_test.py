# SPDX-License-Identifier: Apache-2.0
"""The decision of `scale` keeps the user's machines and job, can be run, and names what it has not tried."""

import sys
from pathlib import Path
import shlex
import subprocess
import unittest

from study_case import PROGRAM, StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

TASK = {"type": "synthetic", "shards": 600, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
FLEET = {"rounds": 2, "task": TASK, "miners": [{"count": 8}, {"count": 2, "speed": "11 Gflop/s"}]}
STRAGGLERS = FLEET | {"miners": [{"slowdown": {"type": "share_of_rounds", "share": 0.2, "factor": 5}}]}
BLOBS = {"type": "make_blobs", "n_samples": 400, "n_features": 8, "centers": 4, "cluster_std": 3, "standardize": True}
DESCENT = {"type": "federated_averaging", "batch_size": 4, "learning_rate": 0.01}
TRAINING = {
    "rounds": 12,
    "task": {"type": "learning", "data": BLOBS, "placement": "iid", "model": "multilayer_perceptron", "training": DESCENT},
    "miners": [{"speed": "1 Mflop/s"}],
    "network": {"link": {"latency": 0}},
}


class Race(StudyCase):
    def scale(self, network, nodes, *words, out="out", start="--force", status=0):
        self.write("network.json", network)
        return self.call("scale", "network.json", "--nodes", nodes, *words, "--out", out, start, status=status)

    def replay(self, *words):
        self.call("run", "out/decision.json", *words, "--out=run", "--force")
        return self.read("run/summary.json")

    def test_a_mixed_fleet_keeps_its_machines(self):
        # Twenty miners have 60 Gflop/s together. With equal work, the slow ones need 30 s.
        said = self.scale(FLEET, "10,20")
        self.assertIn("Decision: 20 nodes, 10 s a round, with 1 change (as written: 30 s).", said)
        self.assertIn("/allocation/weighting=nominal_speed work by speed", said)
        self.assertIn("53.3 % of the pay does not follow stake", said)
        self.assertIn("(3.0× as fast without it)", said)
        self.assertNotIn("/miners/", self.text("out/advice.json"))
        self.assertEqual([group["count"] for group in self.read("out/decision.json")["miners"]], [16, 4])

    def test_the_printed_command_runs_and_its_config_finds_the_data_from_any_folder(self):
        self.write("stakes.csv", "stake\n" + "".join(f"{row + 1}\n" for row in range(20)))
        miners = [{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}]
        said = self.scale(FLEET | {"miners": miners}, "5,20", out="my study")
        self.assertRegex(said, r"30 s a round, with 1 change \(.*\)\. /allocation/weighting=equal equal work")
        file = shlex.split(said.partition("stakemine run ")[2].partition(" table ")[0])[0]
        words = [PROGRAM, "run", self.folder / file, "--out", self.folder / "run"]
        subprocess.run(words, cwd=self.folder.parent, capture_output=True, check=True)
        self.assertAlmostEqual(self.read("run/summary.json")["round_s"], self.decided(out="my study")["time_s"])

    def test_a_folder_that_looks_like_an_option_does_not_break_the_command(self):
        said = self.scale(FLEET, "10,20", out="it's --set /a")
        command = said.partition("stakemine run ")[2].partition(" table ")[0]
        self.assertEqual(shlex.split(command), ["it's --set /a/decision.json"])

    def test_of_two_sizes_of_chunks_only_the_better_is_listed(self):
        self.scale(STRAGGLERS, "10")
        chunks = [option["set"].get("/protocol/dispatch/chunk") for option in self.read("out/advice.json")]
        self.assertEqual([chunk for chunk in chunks if chunk], [2])

    def test_the_time_as_written_has_the_seeds_of_the_promise(self):
        said = self.scale(STRAGGLERS | {"miners": [{"slowdown": {"type": "lognormal", "sigma": 0.5}}]}, "10")
        times_s = []
        for seed in range(self.decided()["seeds"]):
            self.call("run", "out/advice-base-10.json", f"--seed={3 + seed}", "--out=run", "--force")
            times_s.append(self.read("run/summary.json")["round_s"])
        self.assertIn(f"(as written: {sum(times_s) / len(times_s):.3g} s)", said)

    def test_the_changes_of_the_search_cause_no_notes_on_the_users_table(self):
        self.write("fleet.csv", "speed\n" + "".join(f"{1 + row % 4} Gflop/s\n" for row in range(10)))
        said = self.scale(FLEET | {"miners": [{"table": {"path": "fleet.csv", "speed": "speed"}}]}, "5,10")
        self.assertIn("work by speed", said)
        self.assertNotIn("replaces the column", said)

    def test_wrong_work_that_rises_only_by_chance_is_no_veto(self):
        # Equal work takes 3 · 250 · 2 s / 36 = 42 s with its checks, and work by these stakes takes about 140 s.
        stake = {"type": "pareto", "minimum": 1, "alpha": 2.5}
        network = {
            "seed": 80,
            "rounds": 3,
            "task": TASK | {"shards": 250, "shard_work": "2 Gflop", "shard_size": "1 kB", "result_size": "5 MB"},
            "miners": [{"count": 12, "stake": stake}, {"count": 2, "stake": stake, "behavior": "sign_flip"}],
            "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "30 ms"}},
            "protocol": {"verification": "majority"},
        }
        self.scale(network, "36")
        self.assertLess(self.decided()["time_s"], 60)

    def test_the_promise_is_the_mean_of_unused_seeds(self):
        self.scale(FLEET | {"miners": [{"slowdown": {"type": "lognormal", "sigma": 0.1}}]}, "10")
        decided = self.decided()
        times_s = [self.replay(f"--seed={3 + seed}")["round_s"] for seed in range(decided["seeds"])]
        self.assertAlmostEqual(decided["time_s"], sum(times_s) / len(times_s))
        self.assertTrue(decided["low"] < decided["time_s"] < decided["high"])

    @slow
    def test_no_setting_gives_fast_cheats_more_work(self):
        cheat = {"count": 1, "speed": "3 Gflop/s", "behavior": "sign_flip"}
        self.scale(FLEET | {"task": TASK | {"shards": 4000}, "miners": [{"count": 98}, {"speed": 1e8}, cheat]}, "100")
        summary = self.replay()
        self.assertGreaterEqual(summary["useful_shards"] / summary["work"]["total"], 0.99 - 0.002)

    def test_chunks_of_one_shard_belong_to_the_job(self):
        frames = {"task": TASK | {"result_size": "50 MB"}, "protocol": {"dispatch": {"chunk": 1}}}
        self.assertIn("With a trade-off", self.scale(FLEET | frames, "10"))
        self.assertGreaterEqual(self.replay()["bytes"], 2 * 600 * 50e6)

    def test_an_outage_at_a_fixed_time_is_not_spread_over_more_rounds(self):
        pause = {"churn": [{"type": "window", "from": 1, "until": 500, "effect": "pause"}]}
        self.scale(FLEET | {"rounds": 1, "faults": pause, "protocol": {"deadline": 1000}}, "10")
        self.assertGreater(self.decided()["time_s"], 500)
        self.assertAlmostEqual(self.replay()["round_s"], self.decided()["time_s"], delta=1)

    def test_a_size_that_needs_more_rounds_is_no_loser(self):
        said = self.scale(TRAINING, "2,50", "--target=0.9", "--repetitions=1", "--no-advice")
        self.assertIn("undecided against 50 nodes (use more `--rounds`)", said)
        self.scale(TRAINING, "50", "--target=0.9", "--repetitions=1")
        summary = self.replay()
        self.assertTrue(summary["stop_when"]["reached"])
        self.assertGreater(summary["rounds"], TRAINING["rounds"])

    def test_a_target_out_of_reach_gets_no_decision(self):
        said = self.scale(TRAINING, "50", "--target=1", "--repetitions=1", "--rounds=1")
        self.assertIn("No decision: no size or setting that was tried reaches 100 % in 16 rounds.", said)
        self.assertFalse((self.folder / "out/decision.json").exists())

    def test_short_rounds_do_not_hide_a_worse_model(self):
        self.assertRegex(self.scale(TRAINING, "2,50", "--repetitions=1"), "Accuracy .* with 2 nodes; .* `--target`")

    def test_what_lacks_memory_is_untried_until_the_study_resumes(self):
        network = {"rounds": 1, "task": TASK | {"shards": 10000, "result_size": "1 MB"}, "miners": [{}]}
        said = self.scale(network, "10000", "--repetitions=1", "--set=/runtime/memory_limit=9MB")
        self.assertRegex(said, "untried for lack of memory: .* at 10,000 nodes")
        scarce_s = self.decided("hardware")["time_s"]
        self.assertNotIn("lack of memory", self.scale(network, "10000", "--repetitions=1", start="--resume"))
        self.assertLess(self.decided("hardware")["time_s"], scarce_s)

    def test_threads_do_not_change_the_answer(self):
        crashes = {"faults": {"churn": [{"type": "exponential", "up": 600, "down": 30}]}, "protocol": {"deadline": 200}}
        for threads in ("1", "5"):
            self.scale(FLEET | crashes, "5,15", "--threads", threads, out=threads)
        for name in ("decision.json", "advice.json", "findings.json"):
            self.assertEqual(self.text(f"1/{name}"), self.text(f"5/{name}"))

    def test_a_replaced_study_leaves_no_old_decision(self):
        network = FLEET | {"task": TASK | {"shards": 40, "result_size": "2 MB"}, "miners": [{}]}
        network["network"] = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}}
        self.assertIn("With more hardware", self.scale(network, "40"))
        self.scale(network, "2")
        self.assertEqual([file.name for file in self.folder.glob("out/decision*")], ["decision.json"])


if __name__ == "__main__":
    unittest.main()
