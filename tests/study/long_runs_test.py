# SPDX-License-Identifier: Apache-2.0
"""Studies repeat their answers for longer, and confirm nothing that holds only during the warm-up."""

import sys
from pathlib import Path
import re
import unittest

from study_case import StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

TASK = {"type": "synthetic", "shards": 240, "shard_time": "0.5 s", "shard_size": 0, "result_size": 100}
CALM = {"seed": 1, "rounds": 3, "task": TASK, "miners": [{"count": 12}]}
# All miners are there at first. A third of them are away in the long run, so a round of 10 s then takes over 15 s.
LEAVES = {"type": "exponential", "up": 1200, "down": 600, "effect": "leave", "start": "up"}
SPOT = CALM | {"faults": {"churn": [LEAVES]}, "protocol": {"deadline": "120 s", "notice_leave": True}}
MIN_MINERS_GOAL = ("--least=/miners/0/count=6,40", "--require=round_s <= 12 s")
# With equal work, the first round takes 30 s. With measured speeds, all later ones take 12 s.
LEARNS_SPEEDS = CALM | {
    "rounds": 2,
    "miners": [{"count": 2, "speed": "4 Gflop/s", "stake": 2}, {"count": 2, "speed": "1 Gflop/s", "stake": 1}],
    "task": {"type": "synthetic", "shards": 120, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 100},
    "allocation": {"weighting": "measured_speed"},
}
SUBNET = {
    "seed": 1,
    "rounds": 4,
    "task": {"type": "synthetic", "shards": 120},
    "miners": [{"name": "m", "count": 6, "stake": 10, "work_cost": 1000000}],
    "validators": [{"name": "v", "count": 3, "stake": 1000, "evaluation": "recomputation", "evaluation_cost": 5000000}],
    "allocation": {"weighting": "equal"},
    "consensus": {"type": "yuma", "variant": "yuma3"},
    "incentives": {"reward": "consensus"},
}


class LongRunCase(StudyCase):
    def study(self, command: str, network: dict, *words: str) -> str:
        self.write("network.json", network)
        return self.call(command, "network.json", *words, "--out", "out", "--force")

    def study_file(self, command: str, network: dict, **keys: object) -> str:
        self.write("network.json", network)
        self.write("file.json", {"base": "network.json", "repetitions": 3} | keys)
        return self.call(command, "file.json", "--out", "out", "--force")

    def long_round_s(self, text: str) -> float:
        found = re.search(r"round time is ([\d.]+) s", text)
        self.assertIsNotNone(found, text)
        return float(found[1])


class Plans(LongRunCase):
    def test_an_answer_that_fails_later_stays_but_is_not_confirmed(self) -> None:
        text = self.study("plan", SPOT, *MIN_MINERS_GOAL)
        plan = self.read("out/summary.json")
        self.assertEqual((plan["confirmed"], "safer" in plan), (False, False))
        present = 2 / 3 * plan["unconfirmed"]["value"]
        self.assertAlmostEqual(self.long_round_s(text) / (120 / present), 1, delta=0.15)
        self.assertIn("does not hold in longer runs", text)
        (self.folder / "out/conclusions.json").unlink()
        self.call("report", "out")
        self.assertIn("does not hold in longer runs", self.text("out/report.html"))

    def test_the_advised_rounds_let_the_outages_of_the_next_answer_settle(self) -> None:
        rounds = int(re.search(r"--rounds (\d+)", self.study("plan", SPOT, *MIN_MINERS_GOAL))[1])
        self.assertGreater(rounds * 12, 0.95 * 20 * 400)  # These are twenty time constants of the outages.

    def test_short_outages_give_no_alarm(self) -> None:
        pauses = LEAVES | {"up": 2, "down": 0.1, "effect": "pause"}
        text = self.study("plan", SPOT | {"faults": {"churn": [pauses]}}, *MIN_MINERS_GOAL)
        self.assertIn("Confirmed", text)
        self.assertNotIn("warm-up", text)

    def test_a_total_and_an_episode_are_not_repeated(self) -> None:
        self.assertNotIn("warm-up", self.study("plan", SPOT, MIN_MINERS_GOAL[0], "--require=virtual_time_s <= 36 s"))
        later = {"type": "window", "from": 50, "share": 0.5, "effect": "leave"}
        self.assertNotIn("warm-up", self.study("plan", SPOT | {"faults": {"churn": [later]}}, *MIN_MINERS_GOAL))

    def test_goals_are_repeated_too(self) -> None:
        goal = {"axes": [{"pointer": "/miners/0/count", "values": [8, 12]}], "least": "miners"}
        for command in ("sweep", "plan"):
            text = self.study_file(command, SPOT, **goal, require=["round_s <= 12 s"])
            self.assertIn("does not hold in longer runs", text)
            self.assertAlmostEqual(self.long_round_s(text), 15.5, delta=2)

    def test_a_harmless_fault_does_not_hide_a_rare_one(self) -> None:
        # With 4 miners, 0.8 % of the rounds last 60 s, so the mean is 2.67 s.
        crashes = {"type": "exponential", "up": "1000 s", "down": "1 s"}
        pauses = {"type": "exponential", "up": "2 s", "down": "5 ms", "effect": "pause"}
        network = CALM | {
            "seed": 2001,
            "task": {"type": "synthetic", "shards": 8, "shard_time": "1 s"},
            "miners": [{"count": 8, "slowdown": {"type": "lognormal", "sigma": 0.05}}],
            "protocol": {"deadline": "60 s"},
            "faults": {"churn": [crashes, pauses]},
        }
        self.study("plan", network, "--least=/miners/0/count=1,8", "--require=round_s <= 2.5 s")
        plan = self.read("out/summary.json")
        self.assertEqual((plan.get("safer") or plan.get("unconfirmed") or plan["meets"])["value"], 8)

    def test_spare_miners_do_no_less_useful_work(self) -> None:
        phones = CALM | {
            "task": {"type": "timing", "parameters": 1000, "step_time": "60 s"},
            "miners": [{"count": 130, "slowdown": {"type": "lognormal", "sigma": 0.4}}],
            "protocol": {"quorum": 100},
        }
        # 81 % of the phones need at most 85 s, so 100 updates need about 124 phones.
        self.study("plan", phones, "--least=/miners/0/count=100,200", "--require=round_s <= 85 s")
        self.assertAlmostEqual(self.read("out/summary.json")["meets"]["value"], 124, delta=4)
        axes = [{"pointer": "/miners/0/count", "values": [100, 140]}]
        self.study_file("sweep", phones, axes=axes, least="miners", require=["round_s <= 85 s"])
        self.assertEqual(self.read("out/advice.json")[0]["set"], {"/miners/0/count": 140})


class Sweeps(LongRunCase):
    def test_a_rule_that_learns_overtakes_the_winner(self) -> None:
        axes = [{"pointer": "/allocation/weighting", "values": ["stake", "measured_speed"]}]
        text = self.study_file("sweep", LEARNS_SPEEDS, axes=axes, metrics=["round_s"])
        self.assertRegex(text, "Not confirmed: in longer runs, `?measured_speed`? is better")
        self.assertAlmostEqual(self.long_round_s(text), (30 + 15 * 12) / 16, delta=0.3)
        self.assertEqual((len(self.rows("out/sweep.csv")), len(self.rows("out/new_seeds.csv"))), (6, 6))

    def test_a_range_is_tested_at_its_ends(self) -> None:
        axes = [{"pointer": "/miners/0/count", "values": [12, 24]}]
        text = self.study_file("sweep", SPOT, axes=axes, metrics=["round_s"])
        self.assertAlmostEqual(self.long_round_s(text), 15.5, delta=2)
        self.assertFalse((self.folder / "out/new_seeds.csv").exists())

    def test_each_configured_fault_must_strike(self) -> None:
        often, never = ({"type": "exponential", "up": up_s, "down": 1} for up_s in (5, 1e9))
        axes = [{"pointer": "/miners/0/count", "values": [12, 24]}]
        network = SPOT | {"miners": [{"name": "m", "count": 12}]}
        kinds = [("churn", {"effect": effect}) for effect in ("crash", "pause", "leave")]
        for key, more in [*kinds, ("hub_outage", {}), ("partitions", {"groups": ["m"]})]:
            for processes in ([often], [often, never]):
                faults = {"loss": {"rate": 0.1}, key: [process | more for process in processes]}
                text = self.study_file("sweep", network | {"faults": faults}, axes=axes, metrics=["outcomes/counted"])
                self.assertEqual("not confirmed" in text, never in processes, (faults, text))


class Scaling(LongRunCase):
    def test_the_largest_size_wins_only_before_its_miners_crash(self) -> None:
        network = CALM | {
            "task": TASK | {"shards": 2000},
            "faults": {"churn": [{"type": "exponential", "up": 86400, "down": 1800, "start": "up"}]},
            "protocol": {"deadline": "4 min", "reassign": 2},
        }
        text = self.study("scale", network, "--nodes=20,200", "--no-advice")
        self.assertIn("Fastest of these sizes: 200 nodes", text)
        self.assertIn("in longer runs, the best size is 20 nodes", text)
        self.assertRegex(text, r"Tested for \d+ rounds with 200 nodes; without `--no-advice`")

    @slow
    def test_an_option_whose_gain_fades_is_not_the_first(self) -> None:
        network = CALM | {
            "rounds": 5,
            "task": {"type": "synthetic", "shards": 2000, "shard_work": 1e9, "shard_size": 1e3, "result_size": 1e6},
            "network": {"hub": {"bandwidth": "1 Gbit/s"}},
            "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "5 min", "start": "up"}]},
            "protocol": {"deadline": "250 s"},
        }
        self.study("scale", network, "--nodes=100")
        options = [list(option["set"]) for option in self.read("out/advice.json")]
        self.assertGreater(options.index(["/protocol/quorum"]), 0)
        # Five short rounds lose 2 % of the work, but in the long run a miner is down for 5 of 65 minutes.
        quorum = self.read("out/advice.json")[options.index(["/protocol/quorum"])]
        self.assertAlmostEqual(quorum["long_run_lost_share"], 5 / 65, delta=0.015)

    @slow
    def test_an_unconfirmed_option_gets_longer_runs_too(self) -> None:
        network = {
            "seed": 1,
            "rounds": 5,
            "task": {"type": "synthetic", "shards": 400, "shard_work": "1 Gflop", "shard_size": "250 kB", "result_size": "2 MB"},
            "miners": [{"count": 20, "speed": "10 Gflop/s"}],
            "network": {"hub": {"bandwidth": "100 Mbit/s"}},
            "faults": {"churn": [{"type": "exponential", "up": 20000, "down": 10000, "start": "up"}]},
            "protocol": {"deadline": "6 s"},
        }
        self.assertIn("s in longer runs), with", self.study("scale", network, "--nodes=20"))
        servers = next(
            option for option in self.read("out/advice.json") if list(option["set"]) == ["/network/hub/servers"]
        )
        self.assertFalse(servers["confirmed"])
        self.assertEqual(servers["mean_lost_share_before"], 1)
        # Later, a third of the miners are down, and nearly every round waits for the deadline.
        self.assertAlmostEqual(servers["long_run_lost_share"], 1 / 3, delta=0.1)
        self.assertAlmostEqual(servers["long_run_round_s"], 6, delta=0.3)

    def test_it_says_if_the_budget_ends_before_the_outages_settle(self) -> None:
        network = SPOT | {"rounds": 1, "faults": {"churn": [LEAVES | {"up": 1e9, "down": 1e6}]}}
        self.assertIn("Only the first 2 h 47 min were tested", self.study("scale", network, "--nodes=12", "--no-advice"))

    def test_a_gain_of_the_warm_up_is_not_confirmed(self) -> None:
        server = {
            "seed": 1,
            "rounds": 50,
            "task": {"type": "timing", "parameters": "5M", "step_time": "125 ms"},
            "miners": [{"count": 32, "slowdown": {"type": "lognormal", "sigma": 0.2}}],
            "network": {"hub": {"bandwidth": "10 Gbit/s"}, "link": {"bandwidth": "10 Gbit/s", "latency": "0.1 ms"}},
            "protocol": {"mode": "asynchronous"},
        }
        self.study("scale", server, "--nodes=32")
        rounding = next(
            option for option in self.read("out/advice.json") if list(option["set"]) == ["/exchange/compression"]
        )
        self.assertFalse(rounding["confirmed"])
        self.assertGreater(rounding["times_as_fast"], 1.3)
        self.assertAlmostEqual(rounding["long_run_gain"], 1, delta=0.1)  # Each download still takes 16 ms.

    def test_a_trace_is_followed_to_its_last_outage(self) -> None:
        outages = [(0, 1, 2), *((miner, 100, 1000) for miner in range(6)), (7, 1000, 1001)]
        self.write("day.csv", "miner,down_from,up_at\n" + "".join(f"{m},{a},{b}\n" for m, a, b in outages))
        network = SPOT | {"faults": {"churn": [{"type": "trace", "path": "day.csv", "effect": "leave"}]}}
        self.assertIn("only 1 of the trace's 8 outages", self.study("run", network))
        self.write("network.json", network)
        text = self.call("scale", "network.json", "--nodes=12", "--no-advice", "--out", "sizes")
        self.assertAlmostEqual(self.long_round_s(text), 1000 / (10 + 45), delta=0.5)


class Incentives(LongRunCase):
    def play(self, network: dict, deviation: dict, repairs: list[dict]) -> str:
        game = {"coalitions": False, "dynamics": False, "pairs": 64, "deviations": [deviation], "repairs": repairs}
        return self.study("incentives", network | {"game": game})

    def test_a_cost_that_is_paid_once_deters_only_for_a_while(self) -> None:
        split = {"name": "split", "group": "m", "set": {"/identities": 2}}
        text = self.play(SUBNET | {"identity": {"registration_cost": 0.25}}, split, [])
        self.assertIn("is best only in a short run: over 32 rounds", text)
        self.assertGreater(self.read("out/summary.json")["long_run"]["gain"], 0.3)
        self.assertIn("is the best response", self.play(SUBNET | {"identity": {"minimum_stake": 6}}, split, []))

    def test_hidden_ratings_only_delay_a_copier(self) -> None:
        network = SUBNET | {
            "rounds": 10,
            "miners": [{"count": 7}, {"name": "bad", "count": 3, "behavior": "free_rider"}],
            "validators": [SUBNET["validators"][0] | {"count": 5, "evaluation_cost": 1000000}],
        }
        copy = {"name": "copy", "group": "v", "set": {"/behavior": "weight_copier"}}
        text = self.play(network, copy, [{"pointer": "/consensus/commit_reveal_epochs", "range": {"from": 0, "to": 9}}])
        self.assertNotIn("leaves out", text)  # The range has only whole numbers.
        self.assertNotIn("is enough", text)
        # In the end, the copier saves its cost, which is a tenth of its pay.
        self.assertAlmostEqual(self.read("out/summary.json")["repairs"][0]["long_run"]["gain"], 0.09, delta=0.015)


if __name__ == "__main__":
    unittest.main()
