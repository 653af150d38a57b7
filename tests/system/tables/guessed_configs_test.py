# SPDX-License-Identifier: Apache-2.0
"""Twenty configs that a model wrote after reading only the README. The errors of each lead to a config that runs."""

import json
import unittest
from pathlib import Path

from table_files import InFolder

GROUP = {"count": 20, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}, "speed": "1 Gflop/s"}
BASE = {"rounds": 3, "task": {"type": "synthetic", "shards": 1000, "shard_work": "1 Gflop"}, "miners": [GROUP]}
SYBILS = {"name": "sybils", "count": 4, "behaviour": "sign_flip"}
DEADLINE = {"protocol": {"deadline": "120 s"}}
AUDITS = {"protocol": {"verification": {"type": "audit", "probability": 0.1}}}
BLOBS = {"type": "learning", "data": {"type": "make_blobs"}, "placement": "iid", "training": "federated_averaging"}
REGIONS = [{"name": "eu", "groups": ["near"]}, {"name": "us", "groups": ["far"]}]
SUBNET = {
    "seed": 1,
    "rounds": 2,
    "task": {"type": "synthetic", "shards": 40},
    "miners": [{"name": "small", "count": 6, "stake": 10}, {"name": "large", "count": 4, "stake": 100}],
    "validators": [{"count": 3}],
    "consensus": "yuma",
    "incentives": {"reward": "consensus"},
}


def group(**keys):
    return {"miners": [GROUP | keys]}


# The first try, what its errors must say, and the second try.
GUESSES = [
    ({"allocation": {"type": "equal"}}, ['"equal" is a choice of "/allocation/weighting"'], {"allocation": {"weighting": "equal"}}),
    (
        {"allocation": {"type": "stake", "cap": "20 %"}},
        ['"weighting": {"type": "capped_share", "maximum_share"'],
        {"allocation": {"weighting": {"type": "capped_share", "maximum_share": "20 %"}}},
    ),
    (
        group(stake={"type": "uniform", "min": 1, "max": 100}),
        ['mean "minimum"', 'mean "maximum"'],
        group(stake={"type": "uniform", "minimum": 1, "maximum": 100}),
    ),
    (
        group(speed={"type": "normal", "mean": "10 Gflop/s", "stddev": "2 Gflop/s"}),
        ['mean "sigma"'],
        group(speed={"type": "normal", "mean": "10 Gflop/s", "sigma": "2 Gflop/s"}),
    ),
    (
        group(crash_probability=0.05),
        ['"churn": [{"type": "exponential", "up"', '"deadline"'],
        {"faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "30 s"}]}} | DEADLINE,
    ),
    (
        {
            "task": {"type": "logistic_regression", "samples": 1000, "features": 10},
            "miners": [GROUP, SYBILS],
            "aggregation": {"type": "trimmed_mean", "trim": 0.2},
        },
        ['mean "learning"', '"make_blobs"', "/task/data/n_samples", "/task/data/n_features", 'mean "byzantine_share"'],
        {
            "task": BLOBS | {"data": {"type": "make_blobs", "n_samples": 1000, "n_features": 10}},
            "miners": [GROUP, SYBILS],
            "aggregation": {"type": "trimmed_mean", "byzantine_share": 0.2},
        },
    ),
    (
        {"network": {"link": {"bandwidth": "100 Mbit/s", "latency": "20 ms", "packet_loss": "1 %", "jitter": "5 ms"}}},
        ['"tcp": {"max_window": "17.8 kB"', "1.22 * 1460 B / sqrt(p)"],
        {"network": {"link": {"jitter": "5 ms"}, "tcp": {"max_window": "17.8 kB"}}},
    ),
    (
        {"network": {"type": "ring", "link": {"bandwidth": "1 Gbit/s"}}},
        ['"all_reduce" is a choice of "/exchange"'],
        {"network": {"link": {"bandwidth": "1 Gbit/s"}}, "exchange": "all_reduce"},
    ),
    (
        {"network": {"topology": {"type": "tree", "fanout": 4}}},
        ['"tree" is a choice of "/exchange"', '"fanout" is called "fan_in"'],
        {"exchange": {"type": "tree", "fan_in": 4}},
    ),
    (
        {"protocol": {"timeout": "30 s", "retries": 2}},
        ['mean "deadline"', 'mean "reassign"'],
        {"protocol": {"deadline": "30 s", "reassign": 2}},
    ),
    ({"protocol": {"dispatch": {"type": "work_stealing"}}}, ['"steal"'], {"protocol": {"dispatch": {"steal": True}}}),
    (
        {"protocol": {"type": "asynchronous", "max_staleness": 4}},
        ['mean "mode"', "/protocol/asynchronous/max_staleness"],
        {"protocol": {"mode": "asynchronous", "asynchronous": {"max_staleness": 4}}},
    ),
    ({"verification": {"type": "spot_check", "rate": "10 %"}}, ['{"type": "audit", "probability"'], AUDITS),
    (
        {"rewards": {"per_round": 100, "slashing": "10 %"}},
        ['mean "incentives"', '"per_round" is called "emission_per_epoch"', '"slashing": {"wrong_result"'],
        {"incentives": {"emission_per_epoch": 100, "slashing": {"wrong_result": 0.1}}} | AUDITS,
    ),
    (
        {"miners": [{"type": "gpu", "count": 8, "speed": "100 Tflop/s", "stake": 10}, {"type": "cpu", "count": 40}]},
        ['legal here: "name"'],
        {"miners": [{"name": "gpu", "count": 8, "speed": "100 Tflop/s", "stake": 10}, {"name": "cpu", "count": 40}]},
    ),
    (
        {"task": {"type": "classification", "data": "d.csv", "label": "y", "learning_rate": 0.1}},
        ['{"type": "csv", "path"', "/task/data/label", "/task/training/learning_rate"],
        {"task": {"type": "learning", "data": {"type": "csv", "path": "d.csv", "label": "y"}, "training": {"learning_rate": 0.1}}},
    ),
    (
        {"task": {"type": "logistic_regression"}, "privacy": {"epsilon": 1.0, "clip": 1.0}},
        ['mean "learning"', '"make_blobs"', '"iid"', 'mean "budget"'],
        {"task": BLOBS, "privacy": {"budget": 1.0, "clip": 1.0}},
    ),
    (
        group(behaviour={"type": "straggler", "slowdown": 5}) | {"threads": 4},
        ['"slowdown": {"type": "share_of_rounds", "share": 0.1, "factor"', "/runtime/threads"],
        group(slowdown={"type": "share_of_rounds", "share": 0.1, "factor": 5}) | {"runtime": {"threads": 4}},
    ),
    (
        {"miners": [GROUP | {"region": "eu", "bandwidth": "50 Mbit/s"}, GROUP | {"region": "us", "latency": "80 ms"}]},
        ['"regions": [{"name": "eu", "groups"'],
        {
            "miners": [GROUP | {"name": "near", "bandwidth": "50 Mbit/s"}, GROUP | {"name": "far", "latency": "80 ms"}],
            "network": {"type": "regions", "regions": REGIONS, "latency": [["5 ms", "50 ms"], ["50 ms", "5 ms"]]},
        },
    ),
    (
        {"coordinator": {"bandwidth": "10 Gbit/s", "speed": "100 Gflop/s"}, "seed": 7, "quorum": "80 %"},
        ['mean "/network/hub"', '"speed" is not legal', "/protocol/quorum"],
        {"network": {"hub": {"bandwidth": "10 Gbit/s"}}, "seed": 7, "protocol": {"quorum": "80 %"}},
    ),
]


class Guesses(InFolder):
    def errors(self, guess):
        Path("a.json").write_text(json.dumps(BASE | guess))
        return self.command("validate", "a.json", status=2).stderr

    def test_the_second_try_runs(self):
        Path("d.csv").write_text("a,b,y\n" + "".join(f"{i % 17},{i % 5},{i % 2}\n" for i in range(400)))
        for first, hints, second in GUESSES:
            with self.subTest(first):
                said = self.errors(first)
                for hint in hints:
                    self.assertIn(hint, said)
                self.assertNotIn('"behavior": "free_rider"', said)
                self.run_config(BASE | second, "--set", "/report/attack_baselines=false")

    def test_a_key_without_a_fitting_meaning_gets_all_legal_keys(self):
        for key in ("type", "strategy", "role", "queue_type", "gpu"):
            for guess, legal in (
                ({"protocol": {key: "dynamic"}}, "accumulate"),
                ({"protocol": {"dispatch": {key: "dynamic"}}}, "backups"),
                ({"incentives": {key: "dynamic"}}, "compound"),
                ({"runtime": {key: "dynamic"}}, "mailbox"),
                ({"report": {key: "dynamic"}}, "split_pairs"),
            ):
                with self.subTest(guess):
                    said = self.errors(guess)
                    self.assertRegex(said, f'unknown key; legal here: .*"{legal}"')
                    self.assertNotIn('"miners"', said)

    def test_the_value_tells_what_a_type_means(self):
        for guess, hint in (
            (group(type="free_rider"), 'mean "behavior"'),
            (group(type="malicious"), 'mean "behavior"'),
            ({"incentives": {"type": "stake"}}, 'mean "reward"'),
            ({"protocol": {"dispatch": {"strategy": "guided"}}}, 'mean "queue"'),
            ({"faults": {"type": "crash"}}, 'mean "churn"'),
        ):
            with self.subTest(guess):
                self.assertIn(hint, self.errors(guess))

    def test_a_guessed_cap_leads_to_the_weighting(self):
        for key in ("max_share", "max_stake_share", "stake_cap", "maxWorkShare"):
            cap = {key: 0.2}
            for guess in (
                cap,
                group(**cap),
                group(stake=GROUP["stake"] | cap),
                *({key: cap} for key in ("stake", "protocol", "allocation")),
            ):
                with self.subTest(guess):
                    self.assertRegex(self.errors(guess), 'is set in "/allocation/weighting".*"type": "capped_share"')

    def test_other_limits_are_not_taken_for_that_cap(self):
        for guess in (
            {"incentives": {"max_share": 0.2}},
            {"protocol": {"max_lost_share": 0.2}},
            group(speed={"type": "uniform", "minimum": 1, "maximum": 2, "max_share": 0.2}),
            group(bandwidth_cap=1),
        ):
            with self.subTest(guess):
                self.assertNotIn("capped_share", self.errors(guess))

    def test_a_hint_for_the_emission_shows_its_unit(self):
        for guess in (
            {"rewards": {"per_round": 100, "slashing": 0.1}},
            {"incentives": {"per_round": 100}},
            {"block_reward": 100},
        ):
            with self.subTest(guess):
                self.assertRegex(self.errors(guess), r'"emission_per_epoch"( \(in units of 10\^-9 token\)|: 100000000000 /\* 100 tokens)')

    def test_the_words_of_other_systems_find_their_keys(self):
        self.assertIn('"backups"', self.errors({"protocol": {"dispatch": {"speculation": True}}}))
        self.assertIn("/protocol/dispatch/backups", self.errors({"protocol": {"speculation": True}}))
        self.assertIn('mean "compound"', self.errors({"incentives": {"restake": True}}))


class Synonyms(InFolder):
    def test_synonyms_get_a_hint(self):
        for change, meant in {
            "/workers=3": "miners",
            "/num_rounds=3": "rounds",
            "/min_stake=3": "/identity/minimum_stake",
            "/lr=1": "/task/training/learning_rate",
            "/miners/0/ping_ms=3": "latency",
            "/miners/0/uplink=3": "upload",
            "/protocol/timeout=3": "deadline",
            "/aggregation=average": "mean",
        }.items():
            self.assertIn(f'did you mean "{meant}"', self.run_config(SUBNET, "--set", change, status=2).stderr)


if __name__ == "__main__":
    unittest.main()
