# SPDX-License-Identifier: Apache-2.0
"""A wait names its true cause, and bills each miner its own time. Usage: wait_causes_test.py PROGRAM"""

import copy
import json
import random
import sys
import unittest
from pathlib import Path

import wait_laws as laws
from whole_run import WholeRun

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from few_cases import few_or_all

PROGRAM = sys.argv.pop(1)
INSTANT = {"link": {"latency": 1e-6, "bandwidth": 1e12}, "tcp": False}
SHARED_QUEUE = {"queue": "shared", "chunk": 1}
WAYS = {
    "one request": {},
    "retries": {"protocol": {"reassign": 2}},
    "queue": {"protocol": {"dispatch": SHARED_QUEUE, "reassign": 2}},
    "backups": {"protocol": {"dispatch": {"queue": "guided", "backups": 1, "heartbeat": True}, "reassign": 1}},
    "checks": {"protocol": {"verification": "majority"}},
    "tree": {"exchange": {"type": "tree", "fan_in": 4}},
}


def run(**fields) -> WholeRun:
    config = {"seed": 1, "rounds": 1, "network": INSTANT, "report": {"fault_baselines": False}, **fields}
    return WholeRun(PROGRAM, config, ["--history"])


def shards(count: int, seconds: float = 1) -> dict:
    return {"type": "synthetic", "shards": count, "shard_work": seconds * 1e9, "result_size": 1e4}


def crashes(**times_s: float) -> dict:
    """Each group is down for a tenth of a second, from its time on."""
    return {"churn": [{"groups": [group], "from": time_s, "until": time_s + 0.1} for group, time_s in times_s.items()]}


def cause_of(result: WholeRun, name: str) -> dict:
    (cause,) = (cause for cause in laws.causes_of(result) if cause["name"] == name)
    return cause


def rounded_times(cause: dict) -> dict[int, float]:
    return {miner: round(time_s, 2) for miner, time_s in laws.billed_s(cause).items()}


def random_network(way: str, draw: random.Random) -> dict:
    sizes = [draw.choice([3, 20, 150]), draw.randint(1, 8), draw.choice([1, 4, 40])]
    slow = draw.choice(
        [
            {"speed": {"type": "uniform", "minimum": 1e8, "maximum": 6e8}},
            {"latency": {"type": "uniform", "minimum": 0.2, "maximum": 1}},
            {"stake": {"type": "uniform", "minimum": 2, "maximum": 5}},
            {"slowdown": {"type": "share_of_rounds", "share": 0.3, "factor": 4}},
        ]
    )
    churn = [
        {"type": "exponential", "up": draw.choice([10, 100, 1000]), "down": 3, "groups": ["flaky"], "effect": effect}
        for effect in draw.sample(["crash", "pause", "leave"], draw.randint(1, 2))
    ]
    faults = {"churn": churn} | draw.choice([{}, {}, {"loss": {"rate": 0.01}}])
    return {
        "seed": draw.randrange(1000),
        "rounds": draw.randint(1, 12),
        "task": shards(sum(sizes) * draw.randint(1, 3)),
        "miners": [
            {"name": "usual", "count": sizes[0]},
            {"name": "slow", "count": sizes[1], **slow},
            {"name": "flaky", "count": sizes[2]},
        ],
        "network": draw.choice([INSTANT, {}, {"hub": {"bandwidth": 1e7}}]),
        "faults": faults,
        **WAYS[way],
        "protocol": {"deadline": draw.choice([5, 12, 40]), **WAYS[way].get("protocol", {})},
    }


def two_crashes() -> WholeRun:
    """Miner 1 costs the first round 9.75 s, and miner 2 costs the second round 9.25 s."""
    miners = [{}, {"name": "early"}, {"name": "late"}]
    faults = crashes(early=0.25, late=10.75)
    return run(rounds=3, task=shards(3), miners=miners, faults=faults, protocol={"deadline": 10})


def many_missing(down: int, late: int, **protocol) -> WholeRun:
    miners = [{"count": 300}, {"name": "down", "count": down}, {"name": "late", "count": late, "speed": 1e7}, {}]
    task = shards(301 + down + late)
    return run(task=task, miners=miners, faults=crashes(down=0.5), protocol={"deadline": 10, **protocol})


class Laws(unittest.TestCase):
    def test_they_hold_in_random_networks(self) -> None:
        names = set()
        for case in range(few_or_all(60, 900)):
            way = list(WAYS)[case % len(WAYS)]
            fields = random_network(way, random.Random(case))
            with self.subTest(case=case, config=json.dumps(fields)):
                result = run(**fields)
                names |= {cause["name"] for cause in laws.causes_of(result)}
                for law in laws.LAWS_OF_ONE_REQUEST if way == "one request" else laws.LAWS:
                    self.assertEqual(law(result), [])
        self.assertLessEqual({"crash", "loss", "pause", "retry", "slow_miner", "slow_link"}, names)

    def test_they_find_planted_faults(self) -> None:
        def bill_one_miner(result):
            laws.causes_of(result)[0]["miner"] = 1

        def forget_a_miner(result):
            laws.causes_of(result)[0]["miners"].pop()

        def blame_a_healthy_miner(result):
            laws.causes_of(result)[0]["miners"][0]["miner"] = 0

        def lose_a_cause(result):
            laws.causes_of(result).pop(0)

        def print_a_smaller_cause(result):
            result.findings = json.dumps(2 * [{"topic": "waits", "clause": "computing: 10 %"}])

        def drop_a_lane(result):
            result.timeline["lanes"] = [lane for lane in result.timeline["lanes"] if lane["miner"] != 1]

        right = two_crashes()
        for plant, law in (
            (bill_one_miner, laws.miners_have_their_rows),
            (forget_a_miner, laws.miners_have_their_rows),
            (blame_a_healthy_miner, laws.miners_have_the_time),
            (lose_a_cause, laws.causes_add_up),
            (print_a_smaller_cause, laws.largest_comes_first),
            (drop_a_lane, laws.awaited_miners_are_shown),
        ):
            with self.subTest(plant.__name__):
                wrong = copy.deepcopy(right)
                plant(wrong)
                self.assertEqual(law(right), [])
                self.assertNotEqual(law(wrong), [])


class Causes(unittest.TestCase):
    def test_each_miner_is_billed_its_own_time(self) -> None:
        result = two_crashes()
        self.assertEqual(rounded_times(cause_of(result, "crash")), {1: 9.75, 2: 9.25})
        self.assertEqual(
            laws.printed_causes(result),
            "miners that are down: 90 %, of which 9.75 s for miner 1 (early) and 9.25 s for miner 2 (late)",
        )

    def test_many_miners_of_a_cause_are_counted(self) -> None:
        faults = crashes(**{f"g{index}": 10.1 * index + 0.1 for index in range(8)})
        miners = [{"name": f"g{index}"} for index in range(8)]
        result = run(rounds=8, task=shards(8), miners=miners, faults=faults, protocol={"deadline": 10})
        cause = cause_of(result, "crash")
        self.assertEqual(rounded_times(cause), {0: 9.9, 1: 9.8, 2: 9.7, 3: 9.6, 4: 9.5})
        self.assertEqual((cause["other_miners"], round(cause["others_s"], 2)), (3, 27.9))
        self.assertIn("of which 9.9 s for miner 0 (g0), the longest of 8 miners", laws.printed_causes(result))

    def test_a_crash_and_a_lost_update_of_one_round_are_two_causes(self) -> None:
        # The first attempt crashes after 0.5 s. The retry is lost, and waits for the whole deadline.
        faults = crashes(down=0.5) | {"loss": {"windows": [{"from": 9, "until": 12, "rate": 1}]}}
        protocol = {"deadline": 10, "reassign": 1}
        result = run(task=shards(2), miners=[{}, {"name": "down"}], faults=faults, protocol=protocol)
        self.assertEqual(rounded_times(cause_of(result, "crash")), {1: 9.5})
        self.assertAlmostEqual(cause_of(result, "loss")["time_s"], 10, places=2)

    def test_slow_machines_come_before_a_shorter_crash(self) -> None:
        miners = [{"count": 8}, {"name": "flaky"}, {"name": "slow", "count": 2, "speed": 1e8}]
        result = run(rounds=10, task=shards(11), miners=miners, faults=crashes(flaky=0.5), protocol={"deadline": 12})
        self.assertEqual(rounded_times(laws.causes_of(result)[0]), {10: 90})
        self.assertEqual(
            laws.printed_causes(result),
            "slow machines, such as that of miner 10 (slow): 88 %; miners that are down, such as miner 8 (flaky): 11 %",
        )

    def test_restarts_of_equal_tasks_are_no_large_assignment(self) -> None:
        # The task of 100 s is interrupted after 60 s and after another 80 s.
        churn = [{"from": time_s, "until": time_s + 1, "effect": "leave"} for time_s in (60, 141)]
        protocol = {"dispatch": SHARED_QUEUE | {"heartbeat": True}, "deadline": 5, "reassign": 4}
        result = run(task=shards(1, 100), miners=[{}], faults={"churn": churn}, protocol=protocol)
        times_s = [(cause["name"], round(cause["time_s"])) for cause in laws.causes_of(result)]
        self.assertEqual(times_s[:2], [("retry", 180), ("computing", 60)])
        self.assertEqual(laws.printed_causes(result), "work that restarts after a failure: 74 %")

    def test_slow_machines_in_a_queue_are_named_even_if_they_are_the_majority(self) -> None:
        # The fast machine needs 12 s for all other shards.
        miners = [{"name": "new", "cores": 4}, {"name": "old", "count": 4, "speed": 5e7}]
        result = run(task=shards(52), miners=miners, protocol={"dispatch": SHARED_QUEUE})
        self.assertEqual(list(rounded_times(cause_of(result, "slow_miner")).values()), [20])
        self.assertRegex(laws.printed_causes(result), r"^slow machines, such as that of miner \d \(old\): 100 %$")

    def test_few_cores_in_a_queue_are_no_slow_machine(self) -> None:
        miners = [{"cores": 64}, {"count": 4}]
        result = run(task=shards(70, 10), miners=miners, protocol={"dispatch": SHARED_QUEUE})
        self.assertNotIn("slow", laws.printed_causes(result))

    def test_a_slow_checker_is_named(self) -> None:
        miners = [{"count": 9}, {"name": "weak", "speed": 2e7}]
        protocol = {"mode": "asynchronous", "asynchronous": {"buffer": 3}}
        checked = protocol | {"verification": "majority"}
        result = run(rounds=300, task=shards(10), miners=miners, protocol=checked)
        cause = laws.causes_of(result)[0]
        self.assertEqual((cause["name"], cause["miner"]), ("slow_checker", 9))
        self.assertRegex(laws.printed_causes(result), r"^the slow checks of miner 9 \(weak\): [89]\d %$")
        self.assertLessEqual(cause["time_s"], sum(result.column("waits", "compute_s")))
        self.assertEqual(laws.miners_have_the_time(result), [])
        self.assertAlmostEqual(sum(cause["share"] for cause in laws.causes_of(result)), 1)
        # Nobody waits for the same miner if it checks nothing, or for checkers that are all equal.
        self.assertEqual(laws.printed_causes(run(rounds=300, task=shards(10), miners=miners, protocol=protocol)), "")
        equal = run(rounds=300, task=shards(10), miners=[{"count": 10}], protocol=checked)
        self.assertEqual(laws.printed_causes(equal), "")

    def test_slow_checks_are_told_from_slow_work(self) -> None:
        miners = [{"count": 9}, {"name": "weak", "speed": 1e8}]
        result = run(task=shards(10), miners=miners, protocol={"verification": "majority"})
        own_rows = [row for row in result.tables["history"] if row["miner"] == "9"]
        self.assertEqual(rounded_times(cause_of(result, "slow_miner")), {9: 10})
        self.assertEqual(rounded_times(cause_of(result, "slow_checker")), {9: 10 * (len(own_rows) - 1)})


class Lanes(unittest.TestCase):
    def marked(self, result: WholeRun) -> list[dict]:
        return [lane for lane in result.timeline["lanes"] if lane["is_awaited"]]

    def test_all_that_are_down_or_late_are_drawn(self) -> None:
        result = many_missing(down=2, late=3)
        lanes = {lane["miner"]: lane for lane in self.marked(result)}
        self.assertEqual((sorted(lanes), result.timeline["awaited"]), ([300, 301, 302, 303, 304], 5))
        for miner, lane in lanes.items():
            self.assertIn("down" if miner < 302 else "late", lane["activity"])
            self.assertFalse(lane["is_partial"])

    def test_those_without_a_lane_are_counted(self) -> None:
        result = many_missing(down=70, late=30)
        self.assertEqual((len(result.timeline["lanes"]), result.timeline["awaited"]), (40, 100))
        self.assertGreaterEqual(len(self.marked(result)), 20)

    def test_a_round_with_its_quorum_waits_for_no_missing_update(self) -> None:
        result = many_missing(down=2, late=3, quorum=0.5)
        self.assertEqual((len(self.marked(result)), result.timeline["awaited"]), (1, 1))


if __name__ == "__main__":
    unittest.main()
