#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that the verdicts of `stakemine incentives` agree with its tables, on known and on random games.

Usage: incentives_laws_test.py PROGRAM [--cases N] [arguments of unittest]
"""

import argparse
import copy
import csv
import json
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import few_or_all, slow  # noqa: E402
from keyed_random import first_bits  # noqa: E402

OPTIONS = argparse.Namespace()
TABLES = ("deviations", "pairs", "coalitions", "path")
RIDE = {"name": "ride", "group": "miners", "set": {"/behavior": "free_rider"}}
SPLIT = {"name": "split", "group": "miners", "set": {"/identities": 4}}
LAZY = {"name": "lazy", "group": "validators", "set": {"/behavior": "lazy"}}


def play(config):
    """Returns the terminal's text and the files of a study."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "game.json").write_text(json.dumps(config))
        command = [OPTIONS.program, "incentives", "game.json", "--out", "out", "--threads", "1"]
        done = subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8", check=False)
        assert done.returncode == 0, done.stderr
        study = {"config": config, "text": done.stdout}
        for file in (folder / "out").glob("*.json"):
            study[file.name] = json.loads(file.read_text())
        for table in TABLES:
            study[table] = list(csv.DictReader((folder / "out" / f"{table}.csv").read_text().splitlines()))
        return study


def words(study):
    return " ".join(study["text"].split())


def verdict_agrees_with_the_tables(study):
    summary = study["summary.json"]
    deviations = [row for row in study["deviations"] if row["network"] == "0"]
    gains = any(row["verdict"] == "profitable" for row in deviations)
    assert gains == (summary["honesty"] == "exploitable") == ("is not the best response" in words(study))
    assert gains == any(row["verdict"] == "profitable" for row in summary["deviations"])
    assert gains or not any(row["members"] == 1 for row in summary["coalitions"])
    assert gains or not any(row["members"] == "1" and row["verdict"] == "profitable" for row in study["coalitions"])
    if "dynamics" in summary:
        assert gains == (len(summary["dynamics"]["path"]) > 1) == ("all keep their behaviour" not in words(study))
    assert bool(study["advice.json"]) <= gains


def every_deviation_is_tried_or_named(study):
    summary = study["summary.json"]
    known = {(row["group"], row["name"]) for row in summary["deviations"] + summary["not_tried"]}
    for built_in, custom in (("free_rider", "ride"), ("identities", "split"), ("copier", ""), ("leave", "")):
        assert {("miners", built_in), ("miners", custom)} & known, built_in
    assert bool(summary["not_tried"]) == ("  not tried " in study["text"])


def each_figure_is_its_subjects(study):
    rows = study["summary.json"]["deviations"]
    shown = re.findall(r"([+-][\d.]+) +\[([+-][\d.]+), ([+-][\d.]+)\]\s+[npu]", study["text"])
    assert len(shown) == len(rows)
    for texts, row in zip(shown, rows):
        for text, key in zip(texts, ("gain", "low", "high")):
            assert abs(float(text) - 100 * row[key]) <= (0.0501 if "." in text else 0.501), (row, key)
    for finding in study["findings.json"]:
        for figure in finding["figures"]:
            stored = study[figure["file"]]
            for key in figure["pointer"].split("/")[1:]:
                stored = stored[int(key) if isinstance(stored, list) else key]
            assert stored == figure["value"] and figure["text"] in finding["clause"], figure


def certifying_seeds(study, count):
    """Every certification takes its seeds from the start of this list. Searches take none of them."""
    purpose, first_node = 95, 1000
    return [str(first_bits(study["config"]["seed"], purpose, first_node + number) >> 24) for number in range(count)]


def gains_follow_from_their_pairs(study):
    for row in study["summary.json"]["deviations"]:
        if not row["member"].startswith("member "):
            continue
        subject = ("0", row["group"], row["name"], row["member"].split()[1], "1")
        keys = ("network", "group", "name", "member", "members")
        by_seed = {pair["seed"]: pair for pair in study["pairs"] if tuple(pair[key] for key in keys) == subject}
        pairs = [by_seed[seed] for seed in certifying_seeds(study, row["pairs"])]
        gained = sum(float(pair["deviating"]) - float(pair["honest"]) for pair in pairs)
        assert abs(gained / sum(float(pair[row["share_of"]]) for pair in pairs) - row["gain"]) < 1e-9, row


def lines_are_short(study):
    assert max(map(len, study["text"].splitlines())) <= 120


LAWS = (
    verdict_agrees_with_the_tables,
    every_deviation_is_tried_or_named,
    each_figure_is_its_subjects,
    gains_follow_from_their_pairs,
    lines_are_short,
)


def network(miners, deviations, **more):
    """Four miners share one token by their work, which is divided equally among identities."""
    game = {"pairs": 64, "coalitions": False, "dynamics": False, "deviations": deviations, **more.pop("game", {})}
    return {
        "seed": 1,
        "rounds": 1,
        "task": {"type": "synthetic", "shards": 840},
        "miners": [{"name": "miners", "count": 4, "stake": 10, **miners}],
        "allocation": {"type": "systematic", "weighting": "equal"},
        "incentives": {"emission_per_epoch": 1_000_000_000, "reward": "work"},
        "game": game,
        **more,
    }


def listed(*values):
    return {"type": "explicit", "values": values}


def random_game(draw):
    stake = draw.choice([10, listed(1, 5, 20, 50), {"type": "uniform", "minimum": 1, "maximum": 30}])
    cost = draw.choice([0, 300_000, listed(0, 4_000_000, 0, 50_000)])
    game = {"coalitions": draw.random() < 0.6, "dynamics": draw.random() < 0.5, "repairs": []}
    config = network({"stake": stake, "work_cost": cost}, draw.choice([[RIDE], [SPLIT], [RIDE, SPLIT]]), game=game)
    config["seed"] = draw.randrange(1000)
    config["identity"] = {"registration_cost": draw.choice([0, 0.2])}
    config["incentives"]["reward"] = draw.choice(["work", "stake"])
    if draw.random() < 0.6:
        config["protocol"] = {"verification": {"type": "audit", "probability": draw.choice([0.2, 1])}}
    elif draw.random() < 0.5:
        config["validators"] = [{"name": "validators", "stake": listed(5, 3, 1), "evaluation_cost": 4_000_000}]
        config["consensus"] = "yuma"
        config["incentives"]["reward"] = "consensus"
        config["game"]["deviations"] = [*config["game"]["deviations"], LAZY]
    return config


def audited(probability, miners, deviations=(RIDE,), **game):
    """Each miner has one shard, for which it earns a quarter of a token."""
    config = network(miners, list(deviations), game=game, task={"type": "synthetic", "shards": 4})
    return config | {"protocol": {"verification": {"type": "audit", "probability": probability}}}


def with_a_cheat(shards):
    """Four miners, for each of which a quarter of the shards costs an eighth of a token."""
    each = {"stake": 10, "work_cost": 500_000_000 / shards}
    return [{"name": "miners", "count": 3, **each}, {"name": "cheats", "count": 1, "behavior": "free_rider", **each}]


def one_costly_miner():
    """Every update is audited. Work costs miner 2 more than it earns, and the others nothing."""
    audits = {"verification": {"type": "audit", "probability": 1}}
    game = {"coalitions": True, "dynamics": True, "repairs": []}
    return network({"work_cost": listed(0, 0, 4_000_000, 0)}, [RIDE], protocol=audits, game=game)


class Laws(unittest.TestCase):
    def test_hold_for_random_games(self):
        for case in range(OPTIONS.cases):
            study = play(random_game(random.Random(case)))
            for law in LAWS:
                with self.subTest(law=law.__name__, config=json.dumps(study["config"])):
                    law(study)

    def test_each_can_fail(self):
        study = play(one_costly_miner())
        faults = (
            lambda wrong: wrong["summary.json"].update(honesty="best_response"),
            lambda wrong: wrong["summary.json"]["not_tried"].clear(),
            lambda wrong: wrong["summary.json"]["deviations"][0].update(low=0.5),
            lambda wrong: wrong["summary.json"]["deviations"][0].update(gain=0.5),
            lambda wrong: wrong.update(text="x" * 121),
        )
        for law, plant in zip(LAWS, faults, strict=True):
            law(study)
            wrong = copy.deepcopy(study)
            plant(wrong)
            self.assertRaises(AssertionError, law, wrong)


class Cases(unittest.TestCase):
    def test_one_member_that_gains_decides_the_verdict_and_moves_alone(self):
        study = play(one_costly_miner())
        row = study["summary.json"]["deviations"][0]
        self.assertEqual(row["gaining_members"], ["member 2"])
        self.assertAlmostEqual(row["gain"], 210 * 4_000_000 / 250_000_000 - 1)
        self.assertIn("least 1 of 4 miners gains alone", words(study))
        self.assertIn("all miners play honest, except that member 2 plays ride", words(study))

    def test_all_members_are_measured_if_a_random_one_gains(self):
        # Pay, cost and slashes all follow stake, so each member gains the same share. 16 pairs cannot show that.
        config = {
            "seed": 2,
            "rounds": 10,
            "task": {"type": "synthetic", "shards": 1000},
            "miners": [{"name": "miners", "count": 4, "stake": listed(1, 2, 3, 4), "work_cost": 400_000}],
            "protocol": {"verification": {"type": "audit", "probability": 0.25}},
            "incentives": {"slashing": {"wrong_result": 0.02}},
            "game": {"deviations": [RIDE], "coalitions": False, "dynamics": False, "repairs": []},
        }
        study = play(config)
        self.assertEqual(len(study["summary.json"]["deviations"][0]["gaining_members"]), 4)
        self.assertIn("profitable for 4 of 4", words(study))

    def test_a_large_group_is_tried_in_strata(self):
        config = one_costly_miner()
        config["miners"][0].update(count=80, work_cost=listed(*[0] * 70, *[2_000_000] * 10))
        config["game"].update(coalitions=False, dynamics=False)
        study = play(config)
        self.assertEqual(study["summary.json"]["deviations"][0]["gaining_members"], ["ranks 1 to 10 by cost"])
        self.assertIn("8 strata stand for its 80 members", words(study))

    def test_strata_are_not_counted_as_members(self):
        stakes = listed(2000, *[1000] * 9, *[0.001] * 70)
        config = network({"count": 80, "stake": stakes, "work_cost": 100_000}, [RIDE])
        # Work grows faster than pay, so the largest holder saves most.
        config["allocation"] = {"weighting": {"type": "power", "exponent": 2}}
        config["incentives"]["reward"] = "stake"
        config["game"]["repairs"] = []
        text = words(play(config))
        self.assertNotIn("of 8 miners", text)
        self.assertIn("the largest holder of miners gains", text)
        self.assertIn("ride pays at least for ranks 1 to 10 by stake", text)

    # With four identities instead of one, a miner gets 4/7 of the token instead of 1/4, and registers three more.
    def test_a_repair_is_as_exact_with_large_stakes_as_with_small_ones(self):
        least = (4 / 7 - 1.01 / 4) / 3
        for stake in (10, 1e5, 1e8):
            rule = {"pointer": "/identity/registration_cost", "range": {"from": 0, "to": stake / 2}}
            split = {"name": "split", "group": "miners", "axes": [{"pointer": "/identities", "values": [4]}]}
            (repair,) = play(network({"stake": stake}, [split], game={"repairs": [rule]}))["summary.json"]["repairs"]
            self.assertTrue(least / 1.1 < repair["low"] <= least <= repair["high"] < least * 1.1, repair)

    def test_pay_without_work_is_said_first(self):
        study = play(network({}, [RIDE], game={"coalitions": True}))
        self.assertRegex(study["text"], "^Pay does not depend on work: a free rider among miners gets 100 %")
        self.assertNotIn("  coalition ", study["text"])
        self.assertNotIn("Pay does not", play(audited(1, {}))["text"])

    # Work costs half of its pay, and a free rider loses the share of its pay that is audited.
    def test_a_group_that_cheats_in_the_config_is_measured_against_honest_work(self):
        deviations = [RIDE | {"group": "cheats"}, SPLIT | {"group": "cheats"}]
        audits = {"verification": {"type": "audit", "probability": 1}}
        config = network({}, deviations, game={"dynamics": True, "repairs": []}, protocol=audits)
        study = play(config | {"miners": with_a_cheat(840), "allocation": "largest_remainder"})
        gains = {row["name"]: row["gain"] for row in study["summary.json"]["deviations"]}
        self.assertAlmostEqual(gains["ride"], -0.5, places=4)
        self.assertAlmostEqual(gains["split"], 0, delta=0.005)
        self.assertEqual(study["summary.json"]["honesty"], "best_response")
        path = [row["name"] for row in study["path"] if row["group"] == "cheats"]
        self.assertEqual((path[0], len(path)), ("as_configured", 2))

    # If all updates are audited, three honest miners share the token, and keep 1 - 3/8 of their pay.
    def test_what_honest_members_keep_leaves_out_the_cheats(self):
        rule = {"pointer": "/protocol/verification/probability", "values": [0.01, 1]}
        config = audited(0.01, {}, repairs=[rule]) | {"miners": with_a_cheat(4)}
        self.assertAlmostEqual(play(config)["summary.json"]["repairs"][0]["profit_after"], 5 / 8)

    def test_free_riders_with_identities_do_not_stand_for_splitting(self):
        many = RIDE | {"axes": [{"pointer": "/identities", "values": [1, 3]}]}
        for deviations, is_named in (([many], True), ([many, SPLIT], False)):
            untried = play(network({}, deviations))["summary.json"]["not_tried"]
            self.assertEqual("identities" in [row["name"] for row in untried], is_named)

    def test_a_free_rider_that_takes_new_identities_stands_for_whitewashing(self):
        config = audited(0.5, {}, [RIDE | {"set": {"/behavior": "free_rider", "/whitewash": True}}], repairs=[])
        config["protocol"]["reputation"] = {"rule": "beta"}
        untried = [row["name"] for row in play(config)["summary.json"]["not_tried"]]
        self.assertNotIn("whitewash", untried)
        self.assertIn("free_rider_when_trusted", untried)

    @slow
    def test_a_repair_is_found_although_each_value_lets_fewer_identities_gain(self):
        rule = {"pointer": "/identity/minimum_stake", "range": {"from": 0, "to": 20, "count": 2}}
        split = {"name": "split", "group": "miners", "axes": [{"pointer": "/identities", "values": [*range(2, 33)]}]}
        config = network({"stake": 20}, [split], game={"repairs": [rule]}, allocation={"weighting": "equal"})
        config["miners"][0]["work_cost"] = 0
        config["identity"] = {"registration_cost": 0.001}
        (repair,) = play(config)["summary.json"]["repairs"]
        self.assertTrue(10 < repair["high"] <= 12, repair)

    def test_a_repair_also_stops_other_numbers_of_identities(self):
        rule = {"pointer": "/identity/minimum_stake", "range": {"from": 0, "to": 10}}
        repair = play(network({}, [SPLIT], game={"repairs": [rule]}))["summary.json"]["repairs"][0]
        self.assertTrue(5 < repair["high"] < 5.1, repair)

    def test_a_minimum_stake_is_not_said_to_cost_small_miners_nothing(self):
        rule = {"pointer": "/identity/minimum_stake", "values": [0, 6]}
        text = words(play(network({"stake": listed(1, 10, 10, 10)}, [SPLIT], game={"repairs": [rule]})))
        self.assertNotIn("costs honest members nothing", text)
        self.assertIn("miners with less stake get no work", text)
        self.assertIn("=6 It also shuts out 1 honest miner with less stake.", text)

    # A slash of 2 % stops the two large miners, and so a random one. Each small one still gains.
    def test_a_repair_also_stops_the_smallest_miner(self):
        ride = {**RIDE, "set": {"/behavior": {"type": "intermittent", "behavior": "free_rider"}}}
        ride["axes"] = [{"pointer": "/behavior/share", "values": [0.05, 0.95]}]
        game = {"repairs": [{"pointer": "/incentives/slashing/wrong_result", "values": [0, 0.02, 1]}]}
        miners = {"stake": listed(1, 1, 100, 100), "work_cost": 15_000_000}
        config = network(miners, [ride], game=game, rounds=6, seed=3)
        config["task"]["shards"] = 40
        config["protocol"] = {"verification": {"type": "audit", "probability": 0.2}}
        (repair,) = play(config)["summary.json"]["repairs"]
        self.assertEqual((repair["low"], repair["high"]), (0.02, 1))

    # Of 250 million units, a miner keeps a tenth, and a quarter of the rest. Its 210 shards cost 2.1 million.
    def test_a_gain_is_a_share_of_the_pay_that_delegators_leave(self):
        lent = {"to": "miners", "commission": 0.25, "delegators": [{"count": 2, "stake": 45}]}
        for more in ({}, {"compound": True}, {"vesting_epochs": 3}):
            config = network({"work_cost": 10_000}, [RIDE], game={"repairs": []})
            config["incentives"].update(delegation=[lent], **more)
            summary = play(config)["summary.json"]
            self.assertAlmostEqual(summary["deviations"][0]["gain"], 2.1 / 81.25)
            self.assertEqual(summary["honesty"], "exploitable")

    def test_each_deviation_gets_a_repair_and_then_all_together(self):
        study = play(network({"work_cost": 300_000}, [RIDE, SPLIT], game={"dynamics": True}))
        summary = study["summary.json"]
        self.assertEqual(summary["dynamics"]["path"][-1]["miners"]["name"], "ride + split")
        stopped = {repair["against"][0]["name"]: repair["pointer"] for repair in summary["partial_repairs"]}
        self.assertEqual(stopped, {"ride": "/protocol/verification", "split": "/identity/registration_cost"})
        self.assertEqual(set(study["advice.json"][0]["set"]), set(stopped.values()))

    def test_a_network_that_pays_no_miner_is_neither_advised_nor_called_honest(self):
        audits = {"type": "audit", "probability": 1}
        cabal = {"name": "cabal", "count": 1, "stake": 450, "behavior": {"type": "favour", "group": "miners"}}
        config = {
            "seed": 1,
            "rounds": 4,
            "task": {"type": "synthetic", "shards": 100},
            "miners": [{"name": "workers", "count": 8}, {"name": "miners", "count": 2, "behavior": "free_rider"}],
            "validators": [{"name": "validators", "count": 4, "stake": 100}, cabal],
            "consensus": "yuma",
            "incentives": {"emission_per_epoch": 1_000_000_000, "reward": "consensus"},
        }
        game = {"deviations": [SPLIT], "repairs": [{"pointer": "/protocol/verification", "values": [None, audits]}]}
        study = play(config | {"game": game})
        self.assertEqual((study["summary.json"]["honesty"], study["advice.json"]), ("exploitable", []))
        # With the audits, no miner is paid, and the cabal earns twice what honest ratings would bring it.
        only_gains = {"coalitions": False, "dynamics": False, "repairs": [], "pairs": 64}
        audited = play(config | {"protocol": {"verification": audits}, "game": only_gains})
        self.assertEqual(audited["summary.json"]["honesty"], "exploitable")
        self.assertIn("as_configured among cabal gains 100 % of honest pay", words(audited))
        self.assertIn("leave for workers (honest members earn nothing)", words(audited))

    def test_honesty_is_unknown_if_only_validators_are_paid(self):
        config = network({}, [], validators=[{"name": "validators", "count": 3}], consensus="yuma")
        config["incentives"]["reward"] = {"type": "consensus", "withheld": 1}
        del config["game"]["deviations"]
        study = play(config)
        self.assertEqual(study["summary.json"]["honesty"], "undecided")
        self.assertIn("is unknown, because no miner is paid", words(study))

    def test_advice_says_what_it_does_not_stop(self):
        rule = {"pointer": "/identity/registration_cost", "range": {"from": 0, "to": 1}}
        study = play(network({"work_cost": 300_000}, [RIDE, SPLIT], game={"repairs": [rule]}))
        self.assertEqual(study["advice.json"][0]["not_for"], [{"group": "miners", "name": "ride"}])
        self.assertIn("It does not stop ride (miners).", words(study))

    def test_a_repair_that_stops_single_members_names_the_coalition_that_still_gains(self):
        checks = [None, {"type": "majority", "copies": 3}]
        game = {"coalitions": True, "repairs": [{"pointer": "/protocol/verification", "values": checks}]}
        config = network({"count": 8, "work_cost": 100_000}, [RIDE], game=game)
        study = play(config)
        self.assertRegex(words(study), r"It stops single members only: \d miners with .* still gain together with ride")
        self.assertTrue(study["advice.json"][0]["coalition_gains"])
        config["protocol"] = {"verification": checks[1]}
        repaired = play(config)["summary.json"]
        self.assertEqual(repaired["honesty"], "best_response")
        self.assertEqual(study["summary.json"]["repairs"][0]["coalitions"], repaired["coalitions"])

    def test_a_repair_that_also_stops_coalitions_is_advised_first(self):
        checks = ({"type": "majority", "copies": 3}, {"type": "audit", "probability": 1})
        rules = [{"pointer": "/protocol/verification", "values": [None, check]} for check in checks]
        study = play(network({"count": 8, "work_cost": 100_000}, [RIDE], game={"coalitions": True, "repairs": rules}))
        self.assertEqual([advice["coalition_gains"] for advice in study["advice.json"]], [False, True])
        self.assertIn("It also stops the coalitions that were tried with ride (miners).", words(study))

    def test_the_answer_has_every_verdict_the_end_and_the_repair(self):
        wait = {"name": "wait", "group": "miners", "set": {"/speed": 0.5}}
        study = play(network({"work_cost": 300_000}, [RIDE, SPLIT, wait], game={"dynamics": True}))
        answer = " ".join(finding["clause"] for finding in study["findings.json"] if finding["rank"] == "answer")
        self.assertIn("Also profitable: ride (miners). Not profitable: wait (miners).", answer)
        self.assertIn("In the end, all miners play ride + split", answer)
        self.assertIn("No single member gains with --set ", answer)

    def test_advice_says_if_honest_members_then_lose_money(self):
        rule = {"pointer": "/identity/registration_cost", "values": [0, 1]}
        study = play(network({}, [SPLIT], game={"repairs": [rule]}))
        self.assertIn("their costs are 400 % of their pay instead of 0.0 %", words(study))
        self.assertIn("With it, honest members lose money in these rounds", words(study))
        study = play(network({"stake": 5000}, [SPLIT], game={"repairs": [rule | {"values": [0, 500]}]}))
        self.assertIn("their costs are 2,000 times their pay", words(study))

    def test_advice_of_a_registration_cost_says_that_it_is_paid_once(self):
        rule = {"pointer": "/identity/registration_cost", "values": [0, 0.2]}
        self.assertIn("Registration is paid once", words(play(network({}, [SPLIT], game={"repairs": [rule]}))))

    def test_a_member_that_is_caught_in_its_first_pairs_is_not_cleared(self):
        config = audited(0.6, {"work_cost": listed(50e6, 50e6, 50e6, 195e6)}, pairs=256, repairs=[])
        config["seed"] = 12
        row = play(config)["summary.json"]["deviations"][0]
        self.assertEqual(row["member"], "member 3")
        self.assertTrue(row["low"] < 0.78 - 0.6 < row["high"], row)

    def test_a_gain_is_certain_if_every_update_is_caught(self):
        row = play(audited(1, {"work_cost": 275e6}, repairs=[]))["summary.json"]["deviations"][0]
        self.assertEqual(row["verdict"], "profitable")
        self.assertAlmostEqual(row["low"], 0.1)

    def test_a_detection_slashes_one_identity_only(self):
        config = audited(0.1, {"work_cost": 15e6}, repairs=[])
        config["game"]["deviations"] = [RIDE | {"set": {"/behavior": "free_rider", "/identities": 16}}]
        config.update(task={"type": "synthetic", "shards": 64}, allocation={"weighting": "stake"})
        config["incentives"]["slashing"] = {"wrong_result": 0.2}
        row = play(config)["summary.json"]["deviations"][0]
        self.assertLess(row["gain"] - row["low"], 1, row)  # With the whole stake, it would be above 3.

    def test_a_rule_is_not_said_to_fail_if_the_runs_cannot_tell(self):
        # With audits of 40 %, the gain of a free rider is at the tolerance.
        rule = {"pointer": "/protocol/verification/probability", "values": [0.01, 0.4]}
        config = audited(0.01, {"work_cost": 117e6}, repairs=[rule], deviations=[RIDE, SPLIT])
        study = play(config)
        self.assertIn("no rule certainly stops ride (miners): the runs cannot tell whether ride still", words(study))
        self.assertIn("no rule that was tried stops split (miners)", words(study))

    def test_the_share_of_checks_is_a_mean_over_enough_updates(self):
        rule = {"pointer": "/protocol/verification/probability", "values": [0.1, 0.75]}
        study = play(audited(0.1, {"work_cost": 100e6}, repairs=[rule]))
        self.assertAlmostEqual(study["advice.json"][0]["mean_extra_work_after"], 0.75, delta=0.03)
        self.assertAlmostEqual(study["summary.json"]["repairs"][0]["extra_work_before"], 0.1, delta=0.02)

    @slow
    def test_a_slash_that_is_seldom_taken_is_not_simply_the_largest(self):
        config = audited(0.2, {"work_cost": 150e6}, pairs=256)
        repairs = play(config)["summary.json"]["repairs"]
        slash = next(repair["high"] for repair in repairs if repair["pointer"].endswith("wrong_result"))
        self.assertTrue(0.049 < slash < 0.5, slash)  # The gain ends at 0.049.

    def test_the_end_says_if_a_group_moved_for_the_gain_of_one_rank(self):
        costs = {"type": "uniform", "minimum": 0, "maximum": 400e6}
        study = play(audited(1, {"work_cost": costs}, dynamics=True, repairs=[]))
        self.assertEqual(study["summary.json"]["deviations"][0]["gaining_members"], ["rank 1 by cost"])
        self.assertIn("a whole group was moved where only some members certainly gained", words(study))
        self.assertNotIn("a whole group", words(play(one_costly_miner())))

    def test_a_cycle_names_its_strategies(self):
        many, some = ({**SPLIT, "name": name, "set": {"/identities": n}} for name, n in (("many", 13), ("some", 7)))
        config = network({"count": 12, "stake": 100}, [many, some], game={"dynamics": True, "repairs": []})
        config["task"]["shards"] = 24_000
        config["identity"] = {"registration_cost": 0.4583}
        config["incentives"]["emission_per_epoch"] = 24_000_000_000
        self.assertRegex(words(play(config)), "miners keep changing between (honest and many|many and honest)")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda name: Path(name).absolute())
    parser.add_argument("--cases", type=int, default=few_or_all(2, 6))
    rest = parser.parse_known_args(namespace=OPTIONS)[1]
    unittest.main(argv=[sys.argv[0], *rest])
