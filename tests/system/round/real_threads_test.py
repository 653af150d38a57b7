# SPDX-License-Identifier: Apache-2.0
"""The protocol on real threads. Usage: real_threads_test.py PROGRAM"""

import json
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from small_training import BASE, TASK, VOTES, asynchronous, column
from stored_run import read_table, run_tables

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
FAULTS = {"loss": {"rate": 0.1}, "duplicates": {"rate": 0.3}}


def command(name, config, file, *flags):
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "network.json").write_text(json.dumps(config))
        words = [PROGRAM, name, f"{scratch}/network.json", "--out", f"{scratch}/out", *flags]
        ended = subprocess.run(words, capture_output=True, text=True, check=False)
        assert ended.returncode == 0, ended.stdout + ended.stderr
        return Path(scratch, "out", file).read_text()


def said(*words, status=0):
    with tempfile.TemporaryDirectory() as scratch:
        ended = subprocess.run([PROGRAM, *words], capture_output=True, text=True, check=False, cwd=scratch)
    assert ended.returncode == status, ended.stdout + ended.stderr
    return words_of(ended)


def on_threads(config, delay_scale):
    return run_tables(PROGRAM, config | {"runtime": {"clock": "wall", "delay_scale": delay_scale, "threads": 2}}, [])


class RealThreads(unittest.TestCase):
    def test_stress_runs_each_feature_whole(self):
        for features in (
            {"protocol": {"deadline": 0.1, "reassign": 2}, "faults": FAULTS},
            {"protocol": {"quorum": 4, "verification": "majority"}},
            {"protocol": {"replication": {"copies": 2}}, "allocation": {"speed": "measured"}},
            {"protocol": {"dispatch": {"backups": 1}}},
            {"protocol": {"dispatch": {"probe": True}, "deadline": 0.1, "reassign": 2}, "faults": FAULTS},
            asynchronous({"deadline": 0.1}, buffer=3) | {"faults": FAULTS},
            VOTES,
            {
                "task": TASK | {"placement": "iid", "training": "scaffold"},
                "miners": [{"count": 5}, {"speed": 1}],
                "protocol": {"quorum": 4},
            },
            {
                "validators": [{"count": 3}, {"latency": 0.12}],
                "consensus": {"type": "yuma", "rating_deadline": 0.1},
                "incentives": {"reward": "consensus"},
            },
            asynchronous({"deadline": 0.2, "message_time": 0.01}),
        ):
            with self.subTest(features):
                summary = json.loads(command("stress", BASE | features, "summary.json", "--messages", "500"))
                self.assertEqual(summary["left_out"], [])
                self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_stress_accepts_a_chunk_for_a_miner_that_has_just_joined(self):
        config = BASE | {
            "rounds": 2,
            "task": {"type": "synthetic", "shards": 40, "shard_work": "1 Gflop"},
            "miners": [{"count": 1}, {"name": "late", "count": 1}],
            "faults": {"churn": [{"groups": ["late"], "from": 0, "until": 20, "effect": "leave"}]},
            "protocol": {"dispatch": {}, "deadline": 100},
            "runtime": {"delay_scale": 0.002},
        }
        summary = json.loads(command("stress", config, "summary.json", "--messages", "10"))
        self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_stress_accepts_prefetched_chunks_that_overtake_lost_ones(self):
        config = BASE | {
            "task": {"type": "synthetic", "shards": 60, "shard_time": 1},
            "faults": {"loss": {"rate": 0.2}},
            "protocol": {"dispatch": {"prefetch": 2, "probe": True}, "deadline": 5},
        }
        summary = json.loads(command("stress", config, "summary.json", "--messages", "500"))
        self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_a_small_chunk_that_overtakes_an_unfinished_one_has_a_beginning(self):
        config = BASE | {
            "rounds": 1,
            "task": {"type": "synthetic", "shards": 3, "shard_time": 1, "shard_size": "1 MB", "result_size": "100 MB"},
            "miners": [{"count": 1}],
            "faults": {"churn": [{"from": 2.5, "effect": "crash"}]},
            "protocol": {"dispatch": {"prefetch": 1, "chunk": 2}, "deadline": 5},
            "runtime": {"delay_scale": 0.05},
        }
        summary = json.loads(command("stress", config, "summary.json", "--messages", "1"))
        self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_a_duplicate_advances_momentum_once(self):
        config = BASE | {"task": TASK | {"training": {"type": "distributed_gradient", "worker_momentum": 0.9}}}
        real = run_tables(PROGRAM, config | {"faults": {"duplicates": {"rate": 0.9}}}, ["--clock", "wall"])["rounds"]
        self.assertGreater(sum(map(int, column(real, "duplicates"))), 0)
        self.assertEqual(column(real, "train_loss"), column(run_tables(PROGRAM, config)["rounds"], "train_loss"))

    def test_speeds_and_message_time_take_real_time(self):
        task = {"type": "synthetic", "shards": 6, "shard_work": "1 Gflop", "shard_size": 1, "result_size": 1}
        config = BASE | {"rounds": 1, "task": task}
        for rules, least_s in (({}, 1), ({"message_time": 1}, 12), ({"message_time": 1, "dispatch": {}}, 12)):
            rounds = on_threads(config | {"protocol": rules}, 0.01)["rounds"]
            self.assertGreaterEqual(float(rounds[0]["duration_s"]), 0.01 * least_s)
        summary = command("run", config | {"protocol": {"message_time": 1}}, "summary.json", "--clock", "wall")
        self.assertRegex(" ".join(json.loads(summary)["not_modelled"]), "miners' speeds.*message_time")

    def test_a_miner_forgets_work_that_its_speed_would_not_have_finished(self):
        training = {"type": "distributed_gradient", "worker_momentum": 0.9}
        miners = [{"count": 2, "slowdown": {"type": "share_of_rounds", "share": 0.5, "factor": 1e6}, "speed": 1e6}]
        config = BASE | {"seed": 3, "rounds": 4, "task": TASK | {"training": training}, "miners": miners}
        config["protocol"] = {"quorum": 0.5}
        tables = run_tables(PROGRAM, config)
        # Under this seed, one miner of each round would need hours. So no delay of this machine changes the winner.
        winners = [row["miner"] for row in tables["history"] if row["done_s"]]
        self.assertEqual(winners, ["0", "0", "1", "1"])
        real, simulated = on_threads(config, 1)["rounds"], tables["rounds"]
        self.assertEqual(column(real, "train_loss"), column(simulated, "train_loss"))

    def test_interrupted_asynchronous_work_is_no_result(self):
        training = {"type": "federated_averaging", "local_epochs": 1000}
        config = BASE | {"rounds": 1, "task": TASK | {"training": training}, "miners": [{"speed": 1e15}]}
        tables = on_threads(config | asynchronous({"deadline": 1e-4}), 0)
        self.assertEqual(column(tables["miners"], "results"), ["1"])

    def test_stress_accepts_copies_in_one_response_and_leaders_that_fail(self):
        churn = [{"type": "exponential", "up": 0.2, "down": 0.05, "effect": "crash", "groups": ["validators0"]}]
        led = VOTES | {"consensus": {"type": "quorum", "leader": {}}, "faults": {"churn": churn}}
        for features in ({}, led):
            config = BASE | features | {"protocol": {"verification": "majority"}}
            summary = json.loads(command("stress", config, "summary.json", "--messages", "1", "--chaos", "1"))
            self.assertGreater(summary["cells"][0]["coverage"]["rounds"], 0)

    def test_a_leader_does_not_wait_for_a_validator_that_is_down(self):
        led = {"validators": [{"count": 3}, {"name": "down"}], "consensus": {"type": "quorum", "leader": {}}}
        config = BASE | led | {"rounds": 1, "task": {"type": "synthetic"}, "faults": {"churn": [{"groups": ["down"]}]}}
        self.assertNotEqual(on_threads(config, 0)["rounds"][0]["commit_latency_s"], "")

    def test_a_narrow_hub_is_not_left_out_in_silence(self):
        config = BASE | {"rounds": 1, "task": {"type": "synthetic"}, "runtime": {"clock": "wall", "delay_scale": 0.01}}
        for bandwidth in (1000, 1e10):
            summary = command("run", config | {"network": {"hub": {"bandwidth": bandwidth}}}, "summary.json")
            self.assertEqual("leaves out the hub's link" in summary, bandwidth == 1000)

    def test_dropped_messages_are_named_as_the_cause(self):
        mailbox = '/runtime/mailbox={"capacity": 64, "when_full": "drop_oldest"}'
        flags = ("--clock", "wall", "--set", mailbox, "--set", "/rounds=100000")
        self.assertIn("full mailboxes have dropped", said("run", "star-scaling", *flags, status=1))

    def test_stress_says_what_it_has_checked(self):
        text = said("stress", "faulty-star", "--messages", "1", "--verbose")
        self.assertRegex(text, r"round time.* timed .* exercised .*\d duplicates.*no message duplicated: held")
        self.assertNotIn("left out", text)
        text = said("stress", "stake-mine-demo", "--messages", "1", "--verbose")
        self.assertRegex(text, "not exercised [a-z, ]*duplicates")
        self.assertNotIn("no message duplicated", text)
        self.assertIn("whole rounds", said("stress", "stress/all-to-all", "--nodes", "64", "--messages", "1000"))

    def test_the_printed_command_replays_a_failure(self):
        with tempfile.TemporaryDirectory() as scratch:
            file, out = Path(scratch, "wrong.csv"), ("--out", f"{scratch}/out", "--force")
            file.write_text("entry,subject,value\nbatched,0,1\nupdate,0,7\n")
            text = said("stress", "stake-mine-demo", "--replay", file, *out, status=1)
            printed = re.search(r"To replay it: .*? (stress .*recording.csv'?)", text)[1]
            self.assertIn("round 1, miner 0: its result differs", said(*shlex.split(printed), *out, status=1))
            said("stress", "stake-mine-demo", "--messages", "1", *out)
            self.assertFalse(Path(scratch, "out/recording.csv").exists())
            file.write_text("entry,subject,value\ntick\n")
            self.assertIn("line 2", said("stress", "stake-mine-demo", "--replay", file, status=2))

    def test_the_time_of_leaders_is_a_part_of_the_real_time(self):
        config = BASE | VOTES | {"consensus": {"type": "quorum", "leader": {}}, "runtime": {"delay_scale": 0.05}}
        summary = json.loads(command("run", config, "summary.json", "--clock", "wall"))
        self.assertLess(summary["quorum"]["leaders"]["extra_s"], summary["virtual_time_s"])

    def test_scale_compares_threads_on_either_clock(self):
        for clock in ("virtual", "wall"):
            flags = ("--nodes", "6", "--threads", "1,2", "--repetitions", "1", "--clock", clock)
            single, two = read_table(command("scale", BASE, "times.csv", *flags))
            self.assertAlmostEqual(float(two["thread_speed_up"]), float(single["wall_s"]) / float(two["wall_s"]))


if __name__ == "__main__":
    unittest.main()
