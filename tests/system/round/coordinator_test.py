# SPDX-License-Identifier: Apache-2.0
"""A coordinator that needs time for messages and hands out chunks. The right figures follow from arithmetic."""

import json
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from stored_run import run_tables

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

PROGRAM = sys.argv.pop(1)
# A shard takes 1 s, and a message 1 ns.
TASK = {"type": "synthetic", "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
STAKES = [{"name": "a", "stake": 50}, {"name": "b", "stake": 30}, {"name": "c", "stake": 20}]
BASE = {"seed": 1, "rounds": 1, "task": TASK | {"shards": 30}, "network": {"link": {"latency": 0}}, "miners": STAKES}
ONE_EACH = TASK | {"shards_per_miner": 1}
LEARNING = {
    "type": "learning",
    "data": {"type": "make_classification", "n_samples": 150},
    "placement": {"type": "coordinator", "shards": 30},
}
STEALING = {"dispatch": {}}
PROBING = {"dispatch": {"probe": True}}


def run(**fields) -> dict:
    return run_tables(PROGRAM, BASE | fields)


def column(table: list, name: str) -> list[float]:
    return [float(row.get(name) or 0) for row in table]


def end_s(tables: dict) -> float:
    return round(column(tables["rounds"], "virtual_time_s")[-1], 5)


def said(command: str, *flags: str, status: int = 0, **fields) -> str:
    """What a command prints, in one line. A sweep gets the config as its base."""
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, "network.json").write_text(json.dumps(BASE | fields))
        sweep = {
            "base": "network.json",
            "axes": [{"pointer": "/rounds", "values": [1, 2]}],
            "repetitions": 1,
            "metrics": ["round_s"],
        }
        Path(scratch, "sweep.json").write_text(json.dumps(sweep))
        file = Path(scratch, "sweep.json" if command == "sweep" else "network.json")
        words = [PROGRAM, command, file, "--out", Path(scratch, "out"), *flags]
        ended = subprocess.run(words, capture_output=True, text=True, check=False)
    if ended.returncode != status:
        raise RuntimeError(f"status {ended.returncode}: {ended.stderr}")
    return words_of(ended)


class MessageTime(unittest.TestCase):
    def test_a_round_follows_the_formula(self) -> None:
        link = {"link": {"latency": 0.02}, "tcp": False}
        for count in (1, 10, 104, 300):
            for network, rules in (
                (link, {}),
                (link, STEALING),
                (link | {"hub": {"servers": 4}, "tcp": {}}, {"deadline": 100}),
            ):
                protocol = {"message_time": 0.01, **rules}
                tables = run(rounds=3, miners=[{"count": count}], task=ONE_EACH, network=network, protocol=protocol)
                self.assertAlmostEqual(end_s(tables), 3 * max(2 * count * 0.01, (count + 1) * 0.01 + 0.04 + 1))

    def test_aggregators_divide_the_messages(self) -> None:
        tree = {"type": "tree", "aggregators": 10, "latency": 0}
        tables = run(miners=[{"count": 300}], task=ONE_EACH, exchange=tree, protocol={"message_time": 0.01})
        self.assertAlmostEqual(end_s(tables), 0.01 * (11 + 2 + 31) + 1)

    def test_an_asynchronous_update_needs_two_messages(self) -> None:
        protocol = {"message_time": 0.1, "mode": "asynchronous", "asynchronous": {"buffer": 20}}
        tables = run(rounds=6, miners=[{"count": 20}], task=ONE_EACH, protocol=protocol)
        self.assertAlmostEqual(column(tables["rounds"], "duration_s")[-1], 20 * 0.2, delta=0.21)

    def test_votes_take_their_time_also_beside_a_tree_and_in_asynchronous_mode(self) -> None:
        protocol = {"message_time": 0.01}
        votes = {"validators": [{"count": 3}], "consensus": "quorum"}
        single = {"miners": [{}], "task": ONE_EACH, "protocol": protocol}
        for way in (
            {},
            {"exchange": {"type": "tree", "aggregators": 1}},
            {"protocol": protocol | {"mode": "asynchronous"}},
        ):
            alone_s, voted_s = (end_s(run(**single | way | more)) for more in ({}, votes))
            # The proposer is asked once, and all three validators three times.
            self.assertAlmostEqual(voted_s - alone_s, 0.01 * 2 * (1 + 3 * 3), places=3, msg=way)

    def test_the_utilisation_above_a_tree_counts_votes_and_relayed_updates(self) -> None:
        tree = {"rounds": 3, "miners": [{"count": 6}], "task": LEARNING, "exchange": {"type": "tree", "aggregators": 2}}
        audits = {"verification": {"type": "audit", "probability": 1}}
        for protocol, more, messages in (
            ({}, {}, 2 + 2),
            (audits, {}, 2 + 6),
            ({}, {"validators": [{"count": 3}], "consensus": "quorum"}, 2 + 2 + 2 * (1 + 3 * 3)),
        ):
            summary = json.loads(
                said("run", "--json", "--quiet", protocol=protocol | {"message_time": 0.01}, **tree | more)
            )
            busy_s = summary["coordinator"]["utilisation"] * summary["virtual_time_s"]
            self.assertAlmostEqual(busy_s, 3 * messages * 0.01, msg=protocol | more)

    def test_a_time_of_zero_changes_nothing(self) -> None:
        self.assertEqual(run(protocol={"message_time": 0}), run())

    def test_the_queue_is_fair_and_nobody_is_slashed_for_it(self) -> None:
        fields = {"rounds": 50, "task": ONE_EACH, "incentives": {"slashing": {"downtime": 0.01}}}
        miners = [{"count": 10}, {"speed": 1e8}]
        tables = run(
            miners=miners, allocation={"weighting": "equal"}, protocol={"message_time": 0.1, "deadline": 1.65}, **fields
        )
        *stakes, of_slow = column(tables["miners"], "stake_at_end")
        self.assertEqual(stakes, [1] * 10)
        self.assertLess(of_slow, 0.8)
        rewards = column(tables["miners"], "reward")[:10]
        self.assertLess(max(rewards), 1.4 * min(rewards))

    def test_runs_and_studies_say_that_many_messages_took_no_time(self) -> None:
        fields = {"miners": [{"count": 600}], "task": ONE_EACH | {"shard_work": 2e7}}
        plan = ("plan", "--most", "/rounds=1,2", "--require", "round_s <= 1", "--seeds", "1")
        for command in (("run",), ("sweep",), ("scale", "--nodes", "600", "--repetitions", "1"), plan):
            self.assertIn("no time was assumed", said(*command, **fields))
        self.assertNotIn("assumed", said("run", **fields, protocol={"message_time": 0}))
        self.assertNotIn("assumed", said("run", "--set", "/task/shard_work=3e7", **fields))


class Dispatch(unittest.TestCase):
    def test_stealing_evens_out_time_and_pay(self) -> None:
        self.assertEqual(end_s(run(protocol={"dispatch": {"steal": False}})), 15)
        tables = run(protocol=STEALING)
        self.assertEqual((end_s(tables), column(tables["miners"], "shards")), (10, [10, 10, 10]))
        of_last = [row for row in tables["history"] if row["miner"] == "2"]
        self.assertEqual(column(of_last, "first_shard")[:9], [24, 25, 26, 27, 28, 29, 14, 13, 12])
        self.assertIn("work moved from stake 16.7 %, pay moved from stake 16.7 %", said("run", protocol=STEALING))

    def test_a_chunk_has_shards_for_each_core(self) -> None:
        tables = run(miners=[{"cores": 4}], protocol={"dispatch": {"chunk": 2, "per_core": False}})
        self.assertEqual((end_s(tables), column(tables["history"], "shards")), (8, [8, 8, 8, 6]))

    def test_stake_is_the_first_right_and_other_ties_are_drawn(self) -> None:
        tables = run(rounds=20, miners=[{"stake": 1}, {"stake": 2}], task=TASK | {"shards": 3}, protocol=STEALING)
        self.assertEqual(column(tables["miners"], "shards"), [20, 40])
        tables = run(rounds=300, miners=[{"count": 3}, {"stake": 1e6}], task=TASK | {"shards": 2}, protocol=STEALING)
        for shards in column(tables["miners"], "shards")[:3]:
            self.assertAlmostEqual(shards, 100, delta=30)

    def test_a_backup_overtakes_a_straggler_and_is_paid(self) -> None:
        fields = {"miners": [{"count": 3}, {"speed": 1e7}], "task": ONE_EACH}
        self.assertEqual(end_s(run(protocol=STEALING, **fields)), 100)
        tables = run(protocol={"dispatch": {"backups": 1}}, **fields)
        self.assertEqual(end_s(tables), 2)
        self.assertEqual([row["outcome"] for row in tables["history"] if row["miner"] == "3"], ["not_needed"])
        self.assertEqual(sorted(column(tables["miners"], "reward")), [0, 2.5e8, 2.5e8, 5e8])

    def test_others_take_the_queue_of_an_overdue_miner(self) -> None:
        faults = {"churn": [{"groups": ["a"], "from": 0.5}]}
        for reassign, lost in ((0, 1), (1, 0)):
            tables = run(faults=faults, protocol={"dispatch": {"steal": False}, "deadline": 2, "reassign": reassign})
            self.assertEqual((end_s(tables), column(tables["rounds"], "lost_shards")), (15, [lost]))
            self.assertEqual([row["outcome"] for row in tables["history"] if row["miner"] == "0"], ["down"])

    def test_an_overdue_miner_gets_no_copies_to_verify(self) -> None:
        protocol = STEALING | {"deadline": 2, "reassign": 1, "verification": "majority"}
        tables = run(faults={"churn": [{"groups": ["a"], "from": 1.5}]}, protocol=protocol)
        self.assertEqual([row["outcome"] for row in tables["history"] if row["miner"] == "0"], ["counted", "down"])

    def test_shards_are_lost_if_no_miner_is_left(self) -> None:
        protocol = {"dispatch": {"probe": False}, "deadline": 2, "reassign": 3}
        tables = run(faults={"churn": [{"from": 1.5}]}, protocol=protocol)
        self.assertEqual((end_s(tables), column(tables["rounds"], "lost_shards")), (3, [27]))

    def test_lost_messages_cost_neither_shards_nor_miners(self) -> None:
        protocol = PROBING | {"deadline": 2, "reassign": 8}
        tables = run(task=TASK | {"shards": 300}, faults={"loss": {"rate": 0.1}}, protocol=protocol)
        self.assertEqual(column(tables["rounds"], "lost_shards"), [0])
        losses = 1 / 0.9**2 - 1  # for each chunk or probe that succeeds
        self.assertAlmostEqual(end_s(tables), 100 * (1 + 2 * losses * (1 + losses)), delta=25)

    def test_miners_work_again_after_an_outage(self) -> None:
        # The second chunks are overdue at 3 s. At 4 s, a paused miner answers its probe, and a crashed one is back.
        for effect in ("pause", "crash"):
            faults = {"churn": [{"from": 1.5, "until": 4, "effect": effect}]}
            tables = run(faults=faults, protocol=PROBING | {"deadline": 2, "reassign": 1})
            self.assertEqual(column(tables["rounds"], "lost_shards"), [0])
            # If two miners repeat each other's chunks, that of the third waits for one of them.
            self.assertIn(end_s(tables), (4 + 9, 4 + 10))

    def test_without_probes_an_overdue_miner_gets_no_more(self) -> None:
        faults = {"churn": [{"from": 1.5, "until": 4, "effect": "pause"}]}
        tables = run(faults=faults, protocol={"dispatch": {"probe": False}, "deadline": 2, "reassign": 1})
        self.assertEqual((end_s(tables), column(tables["rounds"], "lost_shards")), (3, [27]))

    def test_a_miner_that_is_too_slow_gets_no_more(self) -> None:
        tables = run(miners=[{}, {"speed": 4e8}], protocol=PROBING | {"deadline": 2, "reassign": 1})
        self.assertEqual((end_s(tables), column(tables["miners"], "shards")), (30, [30, 1]))

    def test_a_miner_that_joins_gets_work_at_once(self) -> None:
        faults = {"churn": [{"groups": ["b", "c"], "from": 0, "until": 2.5, "effect": "leave"}]}
        tables = run(faults=faults, protocol=STEALING | {"deadline": 2})
        self.assertEqual((end_s(tables), column(tables["miners"], "reward")), (12, [4e8, 3e8, 3e8]))

    def test_a_round_that_begins_without_miners_waits_for_them(self) -> None:
        faults = {"churn": [{"from": 0, "until": 1, "effect": "leave"}]}
        miners = [{"count": 2}, {"stake": 0.001}]  # The last one has no shard of its own.
        tables = run(rounds=2, miners=miners, faults=faults, protocol=STEALING | {"deadline": 2, "reassign": 1})
        self.assertEqual((end_s(tables), column(tables["rounds"], "lost_shards")), (1 + 2 * 10, [0, 0]))

    def test_one_chunk_for_each_miner_moves_its_memory_as_without_dispatch(self) -> None:
        task = LEARNING | {"training": {"type": "distributed_gradient", "worker_momentum": 0.9}}
        fields = {"rounds": 20, "miners": [{}], "task": task, "faults": {"loss": {"rate": 0.2}}}
        whole, chunked = (
            column(run(protocol={"deadline": 2, **rules}, **fields)["rounds"], "train_loss")
            for rules in ({}, {"dispatch": {"chunk": 30}})
        )
        self.assertEqual(whole, chunked)

    def test_the_model_travels_once_and_the_gradient_stays(self) -> None:
        whole, chunked = (run(rounds=3, task=LEARNING, protocol=rules)["rounds"] for rules in ({}, STEALING))
        self.assertAlmostEqual(column(whole, "train_loss")[-1], column(chunked, "train_loss")[-1], places=12)
        update_bytes = 2 * 21 * 8  # two classes, each with 20 weights and a bias
        self.assertEqual(column(chunked, "bytes")[0] - column(whole, "bytes")[0], 27 * update_bytes)

    def test_measured_speeds_fill_the_queues(self) -> None:
        protocol = {"dispatch": {"steal": False, "backups": 1}}
        tables = run(rounds=3, miners=[{}, {"speed": 2e9}], allocation={"speed": "measured"}, protocol=protocol)
        self.assertEqual([round(time_s, 5) for time_s in column(tables["rounds"], "duration_s")], [14.5, 10, 10])

    def test_too_many_chunks_are_refused_before_the_run(self) -> None:
        fields = {"task": TASK | {"shards": 10**9}, "runtime": {"memory_limit": "1 GB"}}
        self.assertIn("choose larger chunks", said("run", status=2, protocol=STEALING, **fields))


class Studies(unittest.TestCase):
    def test_scale_finds_the_fastest_size_and_advises_a_tree(self) -> None:
        fields = {"miners": [{}], "task": TASK | {"shards": 1000, "shard_work": 1e7}}
        text = said("scale", "--nodes", "25,100,500", "--repetitions", "1", protocol={"message_time": 0.001}, **fields)
        for words in ("nodes: the coordinator's time per message", "aggregators", "100 nodes as written are only"):
            self.assertIn(words, text)

    def test_scale_advises_larger_chunks(self) -> None:
        fields = {"miners": [{}], "task": TASK | {"shards": 640}, "protocol": STEALING | {"message_time": 1}}
        text = said("scale", "--nodes", "10", "--repetitions", "1", "--verbose", **fields)
        self.assertRegex(text, "Bottleneck.*time per message.* chunks of .* --set /protocol/dispatch/chunk=")

    def test_scale_advises_stealing_with_its_price(self) -> None:
        miners = [{"slowdown": {"type": "share_of_rounds", "share": 0.2, "factor": 5}}]
        text = said(
            "scale", "--nodes", "20", "--repetitions=1", "--verbose", miners=miners, task=TASK | {"shards": 400}
        )
        self.assertRegex(text, "Bottleneck.* chunks of .*--set /protocol/dispatch/chunk=")
        self.assertRegex(text, r"not by stake .* 0 % → 1\d")

    def test_scale_raises_slow_miners_to_the_median_of_ranked_speeds(self) -> None:
        # The fifth of nine ranked miners has 200 Mflop/s.
        miners = [{"count": 9, "speed": {"type": "zipf", "maximum": 1e9, "exponent": 1}}, {"count": 2, "speed": 2e7}]
        task = {"type": "timing", "parameters": 1, "step_work": 1e9}
        text = said("scale", "--nodes", "11", "--repetitions", "1", "--verbose", miners=miners, task=task)
        self.assertIn("/miners/1/speed=200Mflop/s", text)

    def test_an_identity_brings_a_place_in_the_queue(self) -> None:
        game = {"deviations": [{"name": "splitting", "group": "c", "set": {"/identities": 3}}]}
        self.assertIn("splitting gains 80 %", said("incentives", game=game, protocol=STEALING))  # 3/5 against 1/3
        self.assertNotIn("splitting gains", said("incentives", game=game))


class Repeats(unittest.TestCase):
    def test_a_killed_run_continues_on_other_threads(self) -> None:
        for rules in ({"dispatch": {"backups": 1}, "reassign": 1}, {"mode": "asynchronous"}):
            config = BASE | {
                "rounds": 1000,
                "miners": [{"count": 6, "slowdown": "lognormal"}],
                "task": TASK | {"shards": 10, "result_size": "1 MB"},
                "protocol": {"message_time": 0.2, "deadline": 4, **rules},
                "faults": {"loss": {"rate": 0.05}, "churn": [{"type": "exponential", "up": 50, "down": 5}]},
                "report": {"fault_baselines": False},
            }
            with self.subTest(rules), tempfile.TemporaryDirectory() as scratch:
                file, whole, killed = (Path(scratch, name) for name in ("network.json", "whole", "killed"))
                file.write_text(json.dumps(config))
                command = [PROGRAM, "run", str(file), "--history", "--quiet", "--out"]
                subprocess.run([*command, whole, "--threads", "1"], check=True)
                with subprocess.Popen([*command, killed, "--checkpoint-every", "0"]) as process:
                    while process.poll() is None and not any(Path(scratch).glob("killed.checkpoints/*.checkpoint")):
                        time.sleep(0.002)
                    process.kill()
                subprocess.run([*command, killed, "--resume", "--threads", "3"], check=True)
                for name in ("history.csv", "rounds.csv", "miners.csv"):
                    self.assertTrue((whole / name).read_bytes() == (killed / name).read_bytes(), name)


if __name__ == "__main__":
    unittest.main()
