# SPDX-License-Identifier: Apache-2.0
"""All studies get the same questions, and must give the same answers."""

from __future__ import annotations

import re
import unittest

from study_case import StudyCase

COUNT, DEADLINE = "/miners/0/count", "/protocol/deadline"
JOB = {"seed": 1, "rounds": 3, "task": {"type": "synthetic", "shards": 8, "shard_time": 1}, "miners": [{"count": 8}]}
NOISY = JOB | {"miners": [{"count": 8, "slowdown": {"type": "lognormal", "sigma": 0.05}}]}
LOSSY = NOISY | {"faults": {"loss": {"rate": 0.001}}, "protocol": {"deadline": 60}}
RULINGS = ("Confirmed", "Refuted", "No margin", "Not confirmed", "by chance", "rare", "longer runs", "slower")
WARNINGS = {"noise", "warm_up", "early_end", "unfinished_study"}


class SameQuestions(StudyCase):
    def least(self, network: dict, pointer: str, values: list[float], *conditions: str) -> dict[str, tuple[float, str]]:
        """Returns the value to use and the printed result, for both kinds of plan and for a sweep with a goal."""
        self.write("network.json", network)
        question = [
            f"--least={pointer}={values[0]},{values[-1]}",
            *(f"--require={condition}" for condition in conditions),
        ]
        text = self.call("plan", "network.json", *question, "--out=field", "--force")
        plan = self.read("field/summary.json")
        answers = {"field": (plan.get("safer", plan.get("unconfirmed", plan["meets"]))["value"], text)}
        goal = {"least": "miners" if pointer == COUNT else "round_s", "require": conditions}
        axes = [{"name": "x", "pointer": pointer, "values": values}]
        self.write("goal.json", {"base": "network.json", "repetitions": 5, "axes": axes} | goal)
        text = self.call("plan", "goal.json", "--out=file", "--force")
        answers["file"] = (self.read("file/summary.json")["set"][pointer], text)
        text = self.call("sweep", "goal.json", "--out=sweep", "--force")
        answers["sweep"] = (self.read("sweep/advice.json")[0]["set"][pointer], text)
        for study in ("file", "sweep"):
            self.assertEqual(self.doubts(study), self.doubts("field"), study)
        return answers

    def doubts(self, out: str) -> tuple[set[str], set[str]]:
        """Returns the rulings on the answer, and the kinds of the warnings that are about it."""
        findings = [finding for finding in self.read(f"{out}/findings.json") if finding["rank"] != "detail"]
        checks = " ".join(finding["clause"] for finding in findings if finding["topic"] == "check")
        kinds = {finding["kind"] for finding in findings if finding["rank"] == "warning"}
        return {ruling for ruling in RULINGS if ruling in checks}, kinds & WARNINGS

    def advice(self, nodes: int, pointer: str, *words: str) -> dict:
        self.call("scale", "network.json", f"--nodes={nodes}", *words, "--out=scale", "--force")
        return next(option for option in self.read("scale/advice.json") if list(option["set"]) == [pointer])

    def test_noise_does_not_hide_a_rare_fault(self) -> None:
        # Four miners need 2.15 s, and 0.8 % of their rounds 60 s: 2.6 s in the mean. Eight need 2.1 s in the mean.
        for study, (value, _) in self.least(LOSSY, COUNT, [1, 2, 4, 8], "round_s <= 2.5 s").items():
            self.assertEqual(value, 8, study)
        self.assertEqual([self.read(f"{plan}/meets/summary.json")["miners"] for plan in ("field", "file")], [8, 8])
        self.assertRegex(self.text("field/report.html"), r'"advised":\{"label":"8".*"rejected":\{"label":"4"')

    def test_the_chart_of_a_plan_has_the_mean_loss_as_its_table_does(self) -> None:
        self.write("network.json", LOSSY | {"faults": {"loss": {"rate": 0.1}}})
        self.call("plan", "network.json", "--least=/protocol/reassign=0,5", "--require=lost_share <= 5 %", "--out=plan")
        first = min(self.page_data("plan")["attempts"], key=lambda attempt: attempt["value"])
        self.assertGreater(max(first["figures"]), first["mean"] + 0.01)
        self.assertEqual(first["loss"], f"{100 * first['mean']:.1f} % of the shards lost")

    def test_one_unlucky_seed_does_not_prove_that_nothing_suffices(self) -> None:
        # One of these five seeds loses a message with four miners and with eight. Two miners need over 4 s in any case.
        self.write("network.json", LOSSY | {"seed": 5001})
        axes = [{"name": "x", "pointer": COUNT, "values": [2, 4, 8]}]
        for limit, is_undecided in ((2.5, True), (0.5, False)):
            condition = f"round_s <= {limit} s"
            self.write("goal.json", {"base": "network.json", "repetitions": 5, "axes": axes, "least": "miners", "require": [condition]})
            field = ("plan", "network.json", f"--least={COUNT}=1,8", f"--require={condition}")
            for words in (field, ("plan", "goal.json"), ("sweep", "goal.json")):
                text = self.call(*words, status=int(words[0] == "plan"))
                self.assertEqual("may miss only by chance" in text, is_undecided, text)

    def test_a_fault_under_a_long_deadline_does_not_count_against_a_short_one(self) -> None:
        # A round takes 1.14 s, and 1.6 % of the rounds wait for the deadline. So up to 55 s keep the mean below 2 s.
        self.write("network.json", LOSSY)
        self.call("plan", "network.json", f"--most={DEADLINE}=2,2000", "--require=round_s <= 2 s", "--out=out")
        self.assertTrue(5 <= self.read("out/summary.json")["safer"]["value"] <= 55)

    def test_a_goal_names_its_figure_on_the_new_seeds(self) -> None:
        answers = self.least(NOISY, COUNT, [2, 4], "round_s <= 3 s")
        for study in ("file", "sweep"):
            self.assertRegex(answers[study][1], r"Confirmed on \d+ new seeds: miners 4\.")

    def test_a_fault_that_never_strikes_needs_many_seeds(self) -> None:
        rare = NOISY | {"faults": {"loss": {"rate": 1e-9}}, "protocol": {"deadline": 60}}
        for study, (value, text) in self.least(rare, COUNT, [1, 2, 4, 8], "round_s <= 2.5 s").items():
            self.assertEqual(value, 4, study)
            self.assertIn("Confirmed on 320 new seeds", text)
        advice = self.advice(4, "/network/link/latency", "--set=/network/link/latency=5")
        self.assertEqual((advice["new_seeds"], advice["confirmed"]), (20, False))

    def test_a_plan_of_a_file_steps_back_from_a_design_that_is_far_too_safe(self) -> None:
        lengths = {"type": "lognormal", "median": "2 s", "sigma": 0.5}
        task = {"type": "synthetic", "shards": 400, "shard_time": lengths, "result_size": "1 MB"}
        miners = [{"count": 20, "slowdown": {"type": "lognormal", "sigma": 0.2}}]
        self.write("network.json", {"seed": 1, "rounds": 1, "task": task, "miners": miners, "prices": {"gigabit_hour": 1000}})
        hub, condition = "/network/hub/bandwidth", "round_s <= 80 s"
        axes = [{"pointer": hub, "range": {"from": 1e6, "to": 1e9, "count": 40, "spacing": "logarithmic"}}]
        self.write("goal.json", {"base": "network.json", "axes": axes, "require": [condition], "least": "cost/per_round"})
        field = self.printed_json("plan", "network.json", f"--least={hub}=1e6,1e9", f"--require={condition}")
        plan = self.printed_json("plan", "goal.json")
        self.assertTrue(plan["check"]["confirmed"])
        self.assertLess(plan["set"][hub], 3 * field["set"][hub], "the first safe design has 25 times as much")

    def test_all_try_noise_if_equal_miners_stay_in_step(self) -> None:
        task = {"type": "synthetic", "shards": 840, "shard_work": "20 Gflop", "shard_size": "125 MB", "result_size": 0}
        links = {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"latency": "1 ms", "bandwidth": "1 Gbit/s"}}
        network = JOB | {"rounds": 1, "task": task, "protocol": {"dispatch": {}}, "network": links}
        for study, (value, text) in self.least(network, COUNT, [10, 25, 43, 60], "round_s <= 20 min").items():
            self.assertEqual(value, 43, study)
            self.assertRegex(text, r"With 5 % of noise in their speed, the answer is (`x = )?[12]\d\b")
            self.assertEqual(self.doubts(study), ({"Confirmed"}, {"noise"}))

    def test_all_doubt_an_answer_that_holds_only_at_the_start(self) -> None:
        outages = {"type": "exponential", "up": 6000, "down": 6000, "effect": "leave", "start": "up"}
        network = JOB | {"faults": {"churn": [outages]}, "protocol": {"deadline": 30}}
        for study, (value, _) in self.least(network, COUNT, [2, 4, 8], "round_s <= 2.5 s").items():
            self.assertEqual(value, 4, study)
            self.assertEqual(self.doubts(study), ({"Not confirmed", "longer runs"}, {"warm_up"}))

    def test_a_rival_that_fails_in_longer_runs_is_no_doubt_about_the_winner(self) -> None:
        network = JOB | {"rounds": 15, "task": JOB["task"] | {"shards": 80, "result_size": 0}}
        network["faults"] = {"loss": {"rate": 0.002}}
        network["protocol"] = {"deadline": "2 s", "reassign": 3, "dispatch": {"chunk": 1}}
        network["incentives"] = {"slashing": {"downtime": 0.001, "missed_share": 0}}
        self.write("network.json", network)
        axes = [{"name": "slash", "pointer": "/incentives/slashing/downtime", "values": [0.001, 1]}]
        self.write("sweep.json", {"base": "network.json", "metrics": ["round_s"], "repetitions": 5, "axes": axes})
        self.assertIn("a longer run with `slash = 1` has failed", self.call("sweep", "sweep.json", "--out=out"))
        self.assertEqual(self.doubts("out")[0], {"Confirmed"})

    def test_a_decision_states_the_loss_of_a_long_run(self) -> None:
        network = {"rounds": 5, "task": {"type": "timing", "parameters": 1000000, "step_time": "1 s"}}
        network["miners"] = [{"count": 10, "slowdown": {"type": "lognormal", "sigma": 0.7}}]
        network["faults"] = {"churn": [{"type": "exponential", "up": "600 s", "down": "30 s", "start": "up"}]}
        self.write("network.json", network | {"protocol": {"deadline": "300 s"}})
        text = self.call("scale", "network.json", "--nodes=20", "--out=out")
        self.call("run", "out/decision.json", "--rounds=4000", "--out=long")
        stated = [float(share) for share in re.findall(r"([\d.]+) %", text.partition("longest wait for a miner")[2])]
        self.assertAlmostEqual(max(stated) / 100, self.read("long/summary.json")["lost_share"], delta=0.015)

    def test_a_deadline_has_a_margin(self) -> None:
        # One miner never answers. The others need 12.04 s, or 14.2 s on slower hardware.
        network = JOB | {"task": JOB["task"] | {"shards": 240, "shard_size": "250 kB"}, "protocol": {"deadline": 60}}
        network["miners"] = [{"count": 19}, {"name": "dead", "count": 1}]
        network["faults"] = {"churn": [{"type": "window", "groups": ["dead"]}]}
        # No deadline keeps the second condition on slower hardware, so it must not count there.
        conditions = ("lost_share <= 6 %", "round_time/compute_s <= 13 s")
        for study, (value, text) in self.least(network, DEADLINE, [10, 12.5, 14, 15, 60], *conditions).items():
            self.assertEqual(value, 15, study)
            self.assertIn("also suffices with links and computers that are 15 % slower, but then", text)
            self.assertNotIn("No margin", text)
            self.assertIn("No margin", self.text(f"{study}/findings.json"))
        for seeds in (1, 5):
            self.call("scale", "network.json", "--nodes=20", f"--repetitions={seeds}", "--out=scale", "--force")
            fitted = {DEADLINE: "19s", "/protocol/reassign": 8}  # 1.5 times a round without faults
            self.assertIn(fitted, [option["set"] for option in self.read("scale/advice.json")])

    def test_stragglers_in_every_run_are_no_rare_fault(self) -> None:
        slowdown = {"type": "share_of_rounds", "share": 0.4, "factor": 6}
        network = JOB | {"task": JOB["task"] | {"shards": 320}, "miners": [{"count": 32, "slowdown": slowdown}]}
        for study, (value, text) in self.least(network, COUNT, [32, 64], "round_s <= 61 s").items():
            self.assertEqual(value, 32, study)
            self.assertIn("Confirmed on", text)
        text = self.call("scale", "network.json", "--nodes=16,32")
        self.assertNotIn("not confirmed", text)
        self.assertIn("Bottleneck at 32 nodes: stragglers", text)


class SameMeasures(StudyCase):
    def setUp(self) -> None:
        super().setUp()
        task = {"type": "learning", "data": {"type": "make_classification", "n_samples": 600}, "placement": "iid"}
        miners = [{"count": 6, "speed": "1 Mflop/s"}, {"count": 2, "speed": "5 kflop/s"}]
        network = {"seed": 1, "rounds": 200, "stop_when": "test_accuracy >= 0.8", "miners": miners}
        self.write("network.json", network | {"task": task | {"training": "federated_averaging"}})
        axes = [{"pointer": "/protocol/mode", "values": ["synchronous", "asynchronous"]}]
        self.write("modes.json", {"base": "network.json", "repetitions": 1, "metrics": ["virtual_time_s"], "axes": axes})

    def test_runs_with_a_target_are_ranked_by_their_time_to_it(self) -> None:
        self.call("run", "network.json", "--out=a")
        self.call("run", "network.json", "--out=b", "--set=/protocol/mode=async")
        self.assertIn("Lowest time to the target: `mode asynchronous`", self.call("report", "a", "b"))
        text = self.call("sweep", "modes.json")
        self.assertRegex(text, "Lowest [a-z ]*time: `asynchronous`")
        self.assertNotIn("set more `/rounds`", text)

    def test_balanced_classes_have_an_auc(self) -> None:
        self.call("sweep", "modes.json", '--set=/metrics=["test_auc", "scores/auc"]', "--out=out")
        for row in self.rows("out/sweep.csv"):
            self.assertEqual(float(row["test_auc"]), float(row["scores/auc"]))


if __name__ == "__main__":
    unittest.main()
