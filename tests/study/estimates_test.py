# SPDX-License-Identifier: Apache-2.0
"""All studies combine seeds in the same way, and call a difference clear only with evidence."""

import unittest
from statistics import fmean

from study_case import StudyCase

TASK = {"type": "synthetic", "shards": 40, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
JOB = {"seed": 1, "rounds": 1, "task": TASK, "miners": [{"count": 4}]}
# A lost message makes a round of 10 s or less wait for the deadline.
STALLS = JOB | {"protocol": {"deadline": "10 min"}, "faults": {"loss": {"rate": 0.03}}}
NOISY = JOB | {"miners": [{"count": 4, "speed": {"type": "lognormal", "median": 1e9, "sigma": 0.5}}]}
COUNT = "/miners/0/count"


def total_over_total(rows, column):
    times = [float(row["virtual_time_s"]) for row in rows]
    return sum(float(row[column]) * time for row, time in zip(rows, times, strict=True)) / sum(times)


class Case(StudyCase):
    def sweep(self, network, pointer, values, *metrics, command="sweep", status=0, **keys):
        self.write("network.json", network)
        axes = [{"name": "x", "pointer": pointer, "values": values}]
        self.write("sweep.json", {"base": "network.json", "axes": axes, "metrics": list(metrics)} | keys)
        return self.call(command, "sweep.json", "--out=out", "--force", status=status)

    def scale(self, network, nodes, seeds, *words, out="out", status=0):
        self.write("network.json", network)
        words = (f"--nodes={nodes}", f"--repetitions={seeds}", "--no-advice", f"--out={out}", *words)
        return self.call("scale", "network.json", *words, *(() if "--resume" in words else ("--force",)), status=status)

    def summary(self, measure):
        return [row for row in self.rows("out/summary.csv") if row["measure"] == measure]


class Rates(Case):
    def test_all_commands_divide_total_work_by_total_time(self):
        self.sweep(STALLS, COUNT, [4], "parallel_efficiency", "virtual_time_s", repetitions=12)
        runs, [of_sweep] = self.rows("out/sweep.csv"), self.summary("parallel_efficiency")
        rate, mean = total_over_total(runs, "parallel_efficiency"), fmean(float(x["parallel_efficiency"]) for x in runs)
        self.assertLess(rate, mean / 3)
        self.assertAlmostEqual(float(of_sweep["estimate"]), rate)
        self.assertAlmostEqual(float(of_sweep["mean"]), mean)
        self.assertAlmostEqual(self.page_data("out")["measures"][0]["mean"][0], rate, 5)
        printed = self.table("cells")[0]["parallel efficiency"]

        self.scale(STALLS, 4, 12)
        [of_scale] = self.summary("parallel_efficiency")
        for column in ("estimate", "estimate_low", "estimate_high"):
            self.assertAlmostEqual(float(of_scale[column]), float(of_sweep[column]))
        self.assertEqual(of_scale["mean"], of_scale["estimate"])
        self.assertEqual(self.table("curve")[0]["parallel efficiency"], printed)

        condition = f"parallel_efficiency >= {(rate + mean) / 2}"
        words = (f"--least={COUNT}=4,5", f"--require={condition}", "--seeds=12", "--out=plan")
        self.assertIn("No value that was tried meets", self.call("plan", "network.json", *words, status=1))
        self.assertEqual(self.table("values", "plan")[0]["parallel efficiency"], printed)
        goal = {"repetitions": 12, "least": "bytes", "require": [condition]}
        for command, status in (("sweep", 0), ("plan", 1)):
            text = self.sweep(STALLS, COUNT, [4], command=command, status=status, **goal)
            self.assertIn("No design that was tried meets", text)

    def test_a_fixed_job_is_ranked_by_its_work_and_not_by_its_shards(self):
        task = {"type": "timing", "parameters": 1_000_000, "step_time": "10 s", "scaling": "strong"}
        network = JOB | {"task": task, "network": {"hub": {"bandwidth": "1 Gbit/s"}}}
        self.assertIn(": `x = 16`", self.sweep(network, COUNT, [16, 128], most="useful_rate", repetitions=1))

    def test_miners_that_beat_their_speed_are_not_over_100_percent_efficient(self):
        miners = [{"count": 4, "slowdown": {"type": "lognormal", "sigma": 1}}]
        self.scale(JOB | {"miners": miners, "protocol": {"dispatch": {}}}, 4, 6, "--metric=compute_utilisation")
        runs = self.rows("out/scale.csv")
        self.assertGreater(max(float(run["efficiency"]) for run in runs), 1.1)
        for run in runs:
            self.assertLessEqual(float(run["parallel_efficiency"]), float(run["compute_utilisation"]) + 1e-9)
        self.assertLessEqual(float(self.summary("parallel_efficiency")[0]["estimate_high"]), 1)

    def test_the_mean_round_of_the_wall_clock_leaves_out_the_start(self):
        self.call("run", "stake-mine-demo", "--clock=wall", "--rounds=3", "--out=out")
        durations = [float(row["duration_s"]) for row in self.rows("out/rounds.csv")]
        self.assertAlmostEqual(self.read("out/summary.json")["round_s"], fmean(durations), 9)


class Intervals(Case):
    def test_seeds_without_a_loss_do_not_prove_that_there_is_none(self):
        self.sweep(STALLS, "/faults/loss/rate", [0, 1e-6], "lost_share", repetitions=5)
        self.assertEqual([float(row["estimate_high"]) for row in self.summary("lost_share")], [0, 3 / (5 * 4)])

    def test_runs_without_destroyed_work_count_as_zero(self):
        self.sweep(STALLS, "/faults/loss/rate", [0.15], "destroyed_work", repetitions=12)
        values = [float(row["destroyed_work"]) for row in self.rows("out/sweep.csv")]
        self.assertTrue(min(values) == 0 < max(values))
        self.assertAlmostEqual(float(self.summary("destroyed_work")[0]["estimate"]), fmean(values))

    def test_the_interval_of_a_loss_is_a_share_and_reaches_upwards(self):
        self.scale(STALLS, 4, 12)
        [row] = self.summary("lost_share")
        low, mean, high = (float(row[column]) for column in ("estimate_low", "estimate", "estimate_high"))
        self.assertTrue(0 < low < mean < 2 * mean - low < high <= 1, row)

    def test_a_seed_that_takes_most_of_the_time_does_not_narrow_the_interval(self):
        speed = {"type": "lognormal", "median": 1e9, "sigma": 8}
        self.scale(JOB | {"miners": [{"count": 1, "speed": speed, "slowdown": {"type": "lognormal", "sigma": 0.5}}]}, 1, 5)
        runs, [row] = self.rows("out/scale.csv"), self.summary("speed_up")
        runs.sort(key=lambda run: float(run["virtual_time_s"]))
        self.assertGreater(float(runs[-1]["virtual_time_s"]), 10 * float(runs[-2]["virtual_time_s"]))
        self.assertAlmostEqual(float(row["estimate"]), total_over_total(runs, "speed_up"))
        self.assertTrue(float(row["estimate_low"]) < total_over_total(runs[:-1], "speed_up") < float(row["estimate_high"]))

    def test_an_estimate_is_not_rounded_across_its_limit(self):
        self.sweep(NOISY, COUNT, [4], "round_s")
        mean = float(self.summary("round_s")[0]["mean"])
        limit = (mean + round(mean)) / 2
        self.sweep(NOISY, COUNT, [4], least="round_s", require=[f"round_s {'<=' if mean < limit else '>='} {limit}"])
        shown = float(self.table("designs")[0]["round time"].split()[0])
        self.assertEqual(shown < limit, mean < limit, shown)


class Verdicts(Case):
    def test_one_seed_decides_only_without_random_draws(self):
        self.assertIn("rests on one seed, so it is undecided against 2 nodes", self.scale(NOISY, "2,40", 1))
        self.assertNotIn("undecided", self.scale(NOISY, "2,40", 5))
        self.assertNotIn("undecided", self.scale(JOB, "2,40", 1))
        axis = ("/protocol/message_time", [0, "20 s"], "round_s")
        text = self.sweep(NOISY, *axis, repetitions=1)
        self.assertIn("rests on one seed", text)
        self.assertNotIn("Confirmed", text)
        self.assertEqual(self.read("out/advice.json")[0]["caveat"], "it rests on one seed")
        self.assertNotIn("undecided", self.sweep(JOB, *axis, repetitions=1))

    def test_seeds_that_escape_a_rare_fault_confirm_nothing(self):
        doubt, axis = "not confirmed: faults strike by chance", ("/protocol/message_time", [0, "20 s"], "round_s")
        for network in (JOB, NOISY):
            rare = STALLS | network | {"faults": {"loss": {"rate": 1e-6}}}
            text = self.sweep(rare, *axis, repetitions=5)
            self.assertIn(doubt, text)
            self.assertNotIn("Confirmed", text)
            self.assertIn(doubt, self.read("out/advice.json")[0]["caveat"])
            self.assertIn(doubt, self.scale(rare, "2,40", 5))
            self.assertIn(doubt, self.sweep(rare, COUNT, [2, 40], "round_s", repetitions=5))
            self.assertIn("Confirmed on 320 new seeds", self.sweep(rare, *axis[:2], least="round_s", repetitions=5))
            self.assertIn("Confirmed", self.sweep(network, *axis, repetitions=5))
        self.assertNotIn(doubt, self.scale(rare, "2,4", 160))
        self.assertNotIn(doubt, self.scale(STALLS | {"faults": {"loss": {"rate": 0.3}}}, "20,40", 5))

    def test_two_seeds_in_the_same_order_are_no_proof(self):
        words = ("--nodes=100,1000", "--rounds=2", "--repetitions=2", "--seed=80", "--no-advice", "--out=out")
        self.assertIn("undecided", self.call("scale", "star-scaling", *words))

    def test_a_tie_names_the_smallest_size(self):
        network = JOB | {"task": TASK | {"shard_work": 1e5}, "network": {"link": {"latency": "1 s"}}}
        self.assertRegex(self.scale(network, "10,40", 1), "Fastest of these sizes: 10 nodes.*tied with 40 nodes")

    def test_a_range_of_times_leaves_out_a_cell_without_work(self):
        network = JOB | {"protocol": {"deadline": "15 s"}}
        text = self.sweep(network, "/miners/0/speed", [1, 1e9, 2e9], "round_s", repetitions=1)
        self.assertRegex(text, r"from [^`]*`x = 2[^`]*`\) to 10")

    def test_costs_in_different_currencies_are_not_compared(self):
        for currency, price, speed in (("JPY", 360_000, 2e9), ("EUR", 360, 1e9)):
            prices = {"currency": currency, "server_hour": price}
            self.write("network.json", JOB | {"miners": [{"count": 4, "speed": speed}], "prices": prices})
            self.call("run", "network.json", f"--out={currency}")
        text = self.call("report", "JPY", "EUR")
        self.assertRegex(text, r"\d JPY .*\d EUR")
        self.assertNotIn("but cost", text)

    def test_two_stored_runs_with_random_draws_stay_undecided(self):
        self.write("network.json", NOISY)
        for count in (4, 20):
            self.call("run", "network.json", f"--set={COUNT}={count}", f"--out=run-{count}")
        self.assertIn("one seed leaves it undecided", self.call("report", "run-4", "run-20"))

    def test_stored_runs_that_differ_only_in_their_seed_share_a_row(self):
        self.write("network.json", NOISY)
        for count in (4, 5, 40):
            for seed in range(1, 5):
                self.call("run", "network.json", f"--set={COUNT}={count}", f"--seed={seed}", f"--out={count}-{seed}")
        text = self.call("report", "4-1", "5-1", "4-2", "5-2")
        self.assertRegex(text, r"time: `miners count .`, .*; these seeds leave it undecided against `miners count .`")
        text = self.call("report", *(f"{count}-{seed}" for count in (4, 40) for seed in range(1, 5)))
        self.assertNotIn("undecided", text)
        mean = fmean(self.read(f"40-{seed}/summary.json")["virtual_time_s"] for seed in range(1, 5))
        self.assertAlmostEqual(float(text.partition("time: `miners count 40`, ")[2].split()[0]), mean, delta=0.1)

    def test_real_and_simulated_times_are_not_ranked(self):
        self.write("network.json", JOB | {"task": TASK | {"shard_work": 1}})
        for clock in ("virtual", "wall"):
            self.call("run", "network.json", f"--clock={clock}", f"--out={clock}")
        self.assertIn("Nothing is ranked", self.call("report", "virtual", "wall"))

    def test_diff_names_and_counts_the_cells_of_two_sweeps(self):
        self.sweep(JOB, COUNT, [1, 2, 4], "round_s", repetitions=2)
        (self.folder / "out").rename(self.folder / "before")
        self.sweep(JOB, COUNT, [1, 3, 4], "round_s", repetitions=2)
        self.assertIn("line 4 (x = 2); cells that differ: 1 of 3", self.call("diff", "before", "out", status=1))
        self.assertIn("use `diff`", self.call("report", "before", "out", status=2))


class Metrics(Case):
    def test_scale_adds_figures_of_the_summary(self):
        metrics = ("--metric=/rewards/gini", "--metric=bytes", "--metric=useful_rate", "--metric=rounds")
        network = JOB | {"rounds": 2, "task": TASK | {"shard_size": 100}}
        self.scale(network, "3", 2, *metrics)
        self.scale(network, "7", 2, *metrics, "--resume")
        self.call("run", "network.json", f"--set={COUNT}=7", "--out=run")
        run, rows = self.read("run/summary.json"), self.rows("out/scale.csv")
        self.assertEqual([row["nodes"] for row in rows], ["3", "3", "7", "7"])
        self.assertEqual(float(rows[2]["rewards/gini"]), run["rewards"]["gini"])
        self.assertEqual((float(rows[2]["summary/bytes"]), float(rows[2]["bytes"])), (run["bytes"], run["bytes"] / 2))
        self.assertAlmostEqual(float(self.summary("useful_rate")[1]["estimate"]), total_over_total(rows[2:], "useful_rate"))
        self.assertIn("Gini coefficient of rewards", self.table("curve")[0])
        (self.folder / "out/conclusions.json").unlink()
        self.call("report", "out")
        self.assertEqual(self.page_data("out")["metrics"][0]["measure"], "rewards/gini")
        self.scale(network, "3", 2, *metrics, out="other")
        self.call("report", "out", "other", "--out=both.html")
        self.assertIn('"measure":"rewards/gini"', self.text("both.html"))

    def test_scale_explains_a_metric_that_it_cannot_have(self):
        self.assertIn('did you mean "rewards/gini"', self.scale(JOB, 2, 1, "--metric=rewards/ginni", status=2))
        self.assertIn("needs prices", self.scale(JOB, 2, 1, "--metric=cost/total", status=2))
        self.assertIn("no run has a finite value", self.scale(JOB, 2, 1, "--metric=attack/stake_share"))


if __name__ == "__main__":
    unittest.main()
