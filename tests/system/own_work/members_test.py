# SPDX-License-Identifier: Apache-2.0
"""Runs a program that has added members to every family. Usage: members_test.py BUILD [TEST…]"""

import sys
from pathlib import Path
import csv
import json
import re
import shutil
import signal
import unittest
from typing import Any

from own_work_test import BUILD, PLAIN, InFolder, on_ranks

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

PROGRAM = BUILD / "tests/system/own_work/own_members"
# A member is written as FAMILY:NAME here. The program knows each built-in member also as my_NAME.
STAKES = {"type": "distribution:uniform", "minimum": 5, "maximum": 20}
LEARNING = {
    "seed": 1,
    "rounds": 5,
    "task": {
        "type": "task:learning",
        "data": {"type": "data:make_blobs", "n_samples": 200},
        "placement": "placement:iid",
        "model": "model:softmax_regression",
        "training": {
            "type": "training:federated_averaging",
            "local_optimizer": "local_optimizer:adam",
            "schedule": {"type": "schedule:inverse", "decay": 0.1},
            "client_sampling": "client_sampling:stake",
            "clients_per_round": 6,
        },
    },
    "miners": [
        {"name": "m", "count": 6, "stake": STAKES, "slowdown": "slowdown:lognormal"},
        {"count": 2, "stake": 5, "behavior": "behavior:sign_flip"},
    ],
    "aggregation": {"type": "aggregation:trimmed_mean", "pre": ["pre_aggregation:bucketing"], "byzantine_share": 0.1},
    "exchange": {"type": "exchange:hub", "compression": ["compression:sign"]},
    "network": {"type": "network:full_mesh", "latency_model": "latency_model:coordinates"},
    "incentives": {"reward": "reward:work"},
    "runtime": {"threads": 1},
}
GAME = {
    "deviations": [{"name": "zeros", "group": "m", "set": {"/behavior": "behavior:free_rider"}}],
    "coalitions": False,
    "dynamics": False,
    "pairs": 64,
    "repairs": [{"pointer": "/incentives/slashing/wrong_result", "values": [0, 0.5]}],
}
SHARDS = {
    "seed": 1,
    "rounds": 5,
    "task": {"type": "task:synthetic", "shards": 40, "result_size": "10 MB"},
    "miners": [{"name": "m", "count": 5, "stake": STAKES, "work_cost": 15_000_000}],
    "allocation": {"type": "allocation:webster", "weighting": "weighting:power", "policy": "policy:none"},
    "protocol": {
        "verification": {"type": "verification:audit", "probability": 0.2},
        "reputation": {"rule": "reputation:moving_average"},
    },
    "network": {"type": "network:star", "hub": {"bandwidth": "100 Mbit/s"}},
    "incentives": {"reward": "reward:work"},
    "game": GAME,
    "runtime": {"threads": 1},
}
RATED = {
    **SHARDS,
    "miners": [{"name": "m", "count": 5, "stake": STAKES, "identities": 2}],
    "validators": [{"count": 3}, {"behavior": "validator_behavior:silent"}],
    "consensus": "consensus:quorum",
    "faults": {"churn": [{"type": "outage:exponential", "up": "20 s", "down": "1 s"}]},
    "protocol": {"deadline": "10 s"},
    "report": {"split_pairs": 2},
}
ASYNCHRONOUS = {**SHARDS, "protocol": {"mode": "asynchronous", "asynchronous": {"staleness": "staleness:polynomial"}}}
NETWORKS = (LEARNING, SHARDS, RATED, ASYNCHRONOUS)
LOAD = {"load": "load:scatter_gather"}
MEMBER = re.compile(r'"([a-z_]+):([a-z_]+)"')
# These are measured in real time, or are hashes of the config's text.
MEASURED = re.compile("wall|cpu|memory|real|thread|per_second|peak|identity|hash")
SCALE = ("scale", "network.json", "--nodes", "8,24", "--repetitions", 2)


def without_measured(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: without_measured(item) for key, item in value.items() if not MEASURED.search(key)}
    return [without_measured(item) for item in value] if isinstance(value, list) else value


class WithMembers(InFolder):
    def write(self, network: Any, prefix: str = "", file: str = "network.json") -> None:
        (self.folder / file).write_text(MEMBER.sub(rf'"{prefix}\2"', json.dumps(network)))

    def results(self, *files: str) -> Any:
        """The content of these files, without the prefix of the aliases."""
        found = {}
        for file in files:
            text = (self.folder / "out" / file).read_text(encoding="utf-8").replace("my_", "")
            found[file] = json.loads(text) if file.endswith(".json") else list(csv.DictReader(text.splitlines()))
        self.assertTrue(found[files[0]], files[0])
        return without_measured(found)

    def compare(self, network: Any, command: tuple[object, ...], *files: str, launcher: Any = ()) -> Any:
        """The aliases in our program must give what the built-in names give in the program stakemine."""
        self.maxDiff = None
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        self.write(network)
        self.call(PLAIN, *command, "--out", "out", "--force")
        expected = self.results(*files)
        self.write(network, "my_")
        self.call(*launcher, PROGRAM, *command, "--out", "out", "--force")
        self.assertEqual(self.results(*files), expected)
        return expected


class Names(WithMembers):
    def test_the_commands_know_a_member_and_its_option(self) -> None:
        self.write(SHARDS)
        root = ("--set", "/allocation/weighting=root")
        self.assertIn("root A root of the stake.", self.call(PROGRAM, "list", "weighting"))
        self.assertIn("2 is the square root.", self.call(PROGRAM, "schema"))
        self.assertIn("/allocation/weighting/degree", self.call(PROGRAM, "explain", "network.json", *root))
        misspelt = ("--set", "/allocation/weighting/degre=3")
        self.assertIn('did you mean "degree"', self.simulate(*root, *misspelt, program=PROGRAM, status=2))
        self.assertIn('"root" is not legal', self.simulate(*root, program=PLAIN, status=2))
        self.assertIn("own_members", self.call(PROGRAM, "run", "--help"))

    def test_an_option_has_its_effect_and_the_stored_config_runs_again(self) -> None:
        self.write({**SHARDS, "miners": [{"name": "m", "stake": 1}, {"stake": 8}, {"stake": 125}], "protocol": {}})
        self.simulate("--set", '/allocation/weighting={"type": "root", "degree": 3}', program=PROGRAM)
        self.assertEqual([row["shards"] for row in self.results("miners.csv")["miners.csv"]], ["25", "50", "125"])
        digest = self.stored("summary")["digest"]
        self.assertIn(digest, self.call(PROGRAM, "run", "out/config.json", "--out", "again", "--json"))

    def test_a_taken_or_illegal_name_is_refused(self) -> None:
        self.call(PROGRAM, "add", "further")
        for name in ("root", "stake"):
            self.assertIn(f'"{name}" in the family weighting is taken', self.call(PROGRAM, "add", name, status=2))
        for name in ("", "2", "f (Python)"):
            self.assertIn("is not legal; expected a letter", self.call(PROGRAM, "add", name, status=2))


class Aliases(WithMembers):
    def test_the_cases_have_every_family(self) -> None:
        used = {family for family, _ in MEMBER.findall(json.dumps([NETWORKS, LOAD]))}
        self.assertEqual(used, set(re.findall(r"(?:^|[.\]] )([a-z_]+) — [A-Z]", self.call(PLAIN, "list"))))

    def test_run(self) -> None:
        found = [self.compare(network, ("run", "network.json"), "summary.json", "miners.csv") for network in NETWORKS]
        self.assertGreater(len(found[0]["summary.json"]["attack"]["baselines"]), 2)
        self.assertTrue(found[2]["summary.json"]["splitting"])

    @slow
    def test_scale(self) -> None:
        for network in (LEARNING, SHARDS, {**RATED, "miners": SHARDS["miners"]}, ASYNCHRONOUS):
            self.compare(network, SCALE, "scale.csv", "limits.csv")

    def test_sweep(self) -> None:
        axis = {"pointer": "/miners/0/count", "values": [6, 9]}
        self.write({"base": "network.json", "axes": [axis], "metrics": ["rewards/gini"], "repetitions": 2}, file="s.json")
        for network in NETWORKS:
            self.compare(network, ("sweep", "s.json"), "sweep.csv")

    def test_plan(self) -> None:
        command = ("plan", "network.json", "--least", "/rounds=1,4", "--require", "rounds >= 3", "--seeds", 2)
        for network in NETWORKS:
            self.compare(network, command, "plan.csv")

    def test_incentives(self) -> None:
        found = self.compare(SHARDS, ("incentives", "network.json"), "deviations.csv", "repairs.csv")
        self.assertEqual(found["repairs.csv"][0]["high"], "0.5")
        self.compare({**LEARNING, "rounds": 1, "game": {**GAME, "repairs": []}}, ("incentives", "network.json"), "deviations.csv")

    def test_stress(self) -> None:
        self.write(LOAD, "my_")
        self.call(PROGRAM, "stress", "network.json", "--nodes", 4, "--threads", 1, "--messages", 1000, "--out", "out")

    def test_resume(self) -> None:
        for network in (LEARNING, SHARDS, RATED, {**ASYNCHRONOUS, "rounds": 150}):  # It pays after about 100 rounds.
            self.write(network)
            self.simulate(program=PLAIN)
            expected = self.stored("summary")["digest"]
            self.write(network, "my_")
            command = (PROGRAM, "run", "network.json", "--set", "/incentives/reward=moody", "--out", "out")
            self.call(*command, "--force", "--checkpoint-every", 0, mistake="kills", status=-signal.SIGKILL)
            self.assertTrue((self.folder / "out.checkpoints").is_dir())
            self.call(*command, "--resume")
            self.assertEqual(self.stored("summary")["digest"], expected)


class Edits(WithMembers):
    def test_members_that_were_set_in_code_survive(self) -> None:
        (self.folder / "nodes.csv").write_text("stake\n3\n4\n")
        listed = {"table": {"path": "nodes.csv", "stake": "stake"}, "behavior": "free_rider"}
        self.write({**SHARDS, "miners": [*SHARDS["miners"], listed]})  # type: ignore[misc]
        edits = [
            *("/task/shards=50", "/task/result_size=null", "/network/hub/bandwidth=1Gbit/s", "/miners/0/count=7"),
            *("/miners/0/stake/maximum=90", "/allocation/weighting/exponent=0.25", "/incentives/emission_per_epoch=99"),
            *("/aggregation/weighting=equal", "/miners/1/speed=2Gflop/s"),
        ]
        for further, coded in (([], 9), (["/miners/1/behavior=honest", "/allocation/type=dhondt"], 7)):
            self.simulate(*(f"--set={edit}" for edit in edits + further), program=PLAIN)
            digest, _, text = self.call(PROGRAM, "edit", "network.json", *edits, *further).partition(" ")
            self.assertEqual(digest, self.stored("summary")["digest"])
            self.assertEqual(json.loads(text.replace("coded_", "")), self.stored("config"))
            self.assertEqual(text.count("coded_"), coded)
        self.assertIn("unknown key", self.call(PROGRAM, "edit", "network.json", "/allocation/weighting/x=1", status=2))


class Rules(WithMembers):
    def test_a_rule_without_a_limit_gets_the_default_hostile_share(self) -> None:
        self.write(LEARNING)
        printed = self.simulate("--set=/aggregation=short", "--rounds=2", program=PROGRAM)
        self.assertRegex(printed, r"byzantine_share\s+0\.2")


class Mistakes(WithMembers):
    def fail_with(self, *changes: str, mistake: str = "") -> str:
        printed = self.simulate(*(f"--set={change}" for change in changes), program=PROGRAM, mistake=mistake, status=1)
        self.assertNotIn("internal error", printed)
        return printed

    def test_finished_rounds_are_saved(self) -> None:
        moody, wall = "/incentives/reward=moody", "/runtime/clock=wall"
        thrown = 'your reward "moody" threw an exception: no such miner'
        for network, changes, mistake, finished, sentence in (
            (SHARDS, [moody], "throws", 3, thrown),
            (SHARDS, [moody, wall], "throws", 3, thrown),
            (RATED, [moody], "throws", 3, thrown),
            (LEARNING, [moody], "invents", 3, "paid 1000000000 and left 1 unpaid; expected a sum of 1000000000"),
            (LEARNING, ["/aggregation=short"], "", 2, 'your aggregation "short" gave a result of 1 numbers'),
            (LEARNING, ["/miners/1/behavior=tired"], "", 1, 'your behavior "tired" threw an exception: too tired'),
            (LEARNING, ["/task/training/client_sampling=stranger"], "", 2, "drew miner 99; expected one below 8"),
        ):
            with self.subTest(changes):
                self.write(network)
                printed = self.fail_with(*changes, mistake=mistake)
                self.assertIn(sentence, printed)
                self.assertIn(f"in round {finished + 1}, your", printed)
                self.assertEqual(len(self.results("rounds.csv")["rounds.csv"]), finished)

    def test_all_rounds_are_saved_if_the_last_payment_fails(self) -> None:
        self.write(ASYNCHRONOUS)
        printed = self.fail_with("/incentives/reward=moody", mistake="throws")
        self.assertIn('in the last payment, your reward "moody" threw an exception', printed)
        self.assertEqual(len(self.results("rounds.csv")["rounds.csv"]), 5)

    def test_a_mistake_before_the_first_result_is_named(self) -> None:
        self.write(SHARDS)
        for changes, sentence in (
            (["/allocation=floor", "/task/shards=42"], 'in round 1, your allocation "floor" gave out 40 shards'),
            (["/miners/0/slowdown=backwards"], 'in round 1, your slowdown "backwards" gave the factor -1'),
            (["/allocation/weighting=nobody"], 'your weighting "nobody" gave all 5 miners the weight 0'),
            (["/miners/0/speed=no_number"], 'your distribution "no_number" gave nan for node 0'),
        ):
            self.assertIn(sentence, self.fail_with(*changes))

    def test_studies_name_the_mistake(self) -> None:
        self.write({**SHARDS, "incentives": {"reward": "moody"}})
        for command, status in ((SCALE, 1), (("incentives", "network.json"), 2)):
            printed = self.call(PROGRAM, *command, "--out", command[0], mistake="throws", status=status)
            self.assertIn('in round 4, your reward "moody"', printed)

    def test_an_unknown_metric_is_refused(self) -> None:
        self.assertIn('no metric "duration"', self.call(PROGRAM, "metric", "duration", status=2))


class Ranks(WithMembers):
    @slow
    def test_aliases(self) -> None:
        for network in NETWORKS:
            self.compare(network, ("run", "network.json"), "miners.csv", "rounds.csv", launcher=on_ranks(2))
        self.compare(SHARDS, SCALE, "scale.csv", "limits.csv", launcher=on_ranks(2))

    def test_a_mistake_keeps_the_finished_rounds(self) -> None:
        self.write({**LEARNING, "incentives": {"reward": "moody"}})
        printed = self.call(*on_ranks(2), PROGRAM, "run", "network.json", "--out", "out", mistake="throws", status=1)
        self.assertIn('your reward "moody" threw', printed)
        self.assertEqual(self.stored("summary")["rounds"], 3)


if __name__ == "__main__":
    unittest.main()
