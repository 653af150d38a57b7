# SPDX-License-Identifier: Apache-2.0
"""Tests searches over wide ranges and ranges with units, and inputs that are large in one direction.

Usage: limits_test.py PROGRAM
"""

import json
import resource
import socket

from program import ProgramTest, main

SMALL = {"seed": 1, "rounds": 2, "task": {"type": "synthetic"}, "miners": [{"name": "m", "count": 5}]}
TIMING = {**SMALL, "task": {"type": "timing", "parameters": 1000000, "step_time": "1 s"}, "protocol": {"deadline": 100}}
FEDERATED = {
    **SMALL,
    "task": {
        "type": "learning",
        "data": {"type": "make_classification", "n_samples": 60, "n_features": 4},
        "placement": "iid",
        "model": {"type": "softmax_regression"},
        "training": {"type": "federated_averaging"},
    },
}
LATENCY = "/network/link/latency"
CLIENTS = "/task/training/clients_per_round"


def regions(count, latency):
    places = [{"name": f"r{index}", "count": 1} for index in range(count)]
    return {**SMALL, "miners": [{"count": count}], "network": {"type": "regions", "regions": places, "latency": latency}}


class Limits(ProgramTest):
    def plan(self, config, goal, ends, require):
        words = [self.write("network.json", config), goal, ends, "--require", require, "--seeds", "1", "--threads", "1"]
        self.call("plan", *words, "--out", "p", "--force", status=0)
        return self.read("p/summary.json")

    def test_too_many_shards_are_refused_by_their_key(self):
        def with_shards(config, shards):
            return self.write("network.json", {**config, "task": {**config["task"], "shards": shards}})

        self.call("validate", with_shards(SMALL, 2**62), status=0)
        for config in (SMALL, TIMING):
            said = self.call("run", with_shards(config, 2**62 + 1), status=2).stderr
            self.assertRegex(said, f"/task/shards: {2**62 + 1} is not legal; .* from 1 to {2**62}")
        by_quota = {**SMALL, "miners": [{"stake": 10**12}, {"stake": 1}], "allocation": {"type": "quota_method"}}
        self.assertIn("lower /task/shards", self.call("run", with_shards(by_quota, 10**11), status=2).stderr)

    def test_a_wide_range_gives_the_answer_of_a_narrow_one(self):
        for goal, pointer, narrow, wide in (
            ("--most", "/network/link/latency", "0,100", ("0,1e30", "0,1e300 s", "1e-300,1e300")),
            ("--least", "/network/hub/bandwidth", "1,1e9", ("1e-200,1e200",)),
        ):
            right = self.plan(SMALL, goal, f"{pointer}={narrow}", "virtual_time_s <= 20 s")["meets"]["value"]
            for ends in wide:
                with self.subTest(ends):
                    found = self.plan(SMALL, goal, f"{pointer}={ends}", "virtual_time_s <= 20 s")
                    self.assertAlmostEqual(found["meets"]["value"] / right, 1, delta=0.011)
                    self.assertNotIn("gave up", str(self.read("p/findings.json")))

    def plan_of_file(self, axis, *words, status=0, **keys):
        goal = {"base": self.write("network.json", SMALL), "axes": [axis], "repetitions": 1, **keys}
        words = [self.write("goal.json", goal), *words, "--threads", "1", "--out", "p", "--force"]
        return self.call("plan", *words, status=status)

    def test_a_wide_range_of_a_sweep_file_gives_the_answer_of_a_narrow_one(self):
        found = []
        for low, high in ((0.001, 1000), (1e-300, 1e300)):
            axis = {"pointer": LATENCY, "range": {"from": low, "to": high}}
            self.plan_of_file(axis, most="round_s", require=["round_s <= 10 s"])
            found.append(self.read("p/summary.json")["set"][LATENCY])
        self.assertAlmostEqual(found[1] / found[0], 1, delta=0.02)

    def test_a_range_with_equal_ends_is_one_design(self):
        self.plan_of_file({"pointer": LATENCY, "range": {"from": 2, "to": 2}}, least="round_s")
        self.assertEqual(self.read("p/summary.json")["designs"], 1)

    def test_an_axis_does_not_repeat_a_column_of_a_plan(self):
        for name in ("seed", "meets"):
            self.plan_of_file({"name": name, "pointer": LATENCY, "values": [1]}, least="bytes")
            columns = (self.folder / "p/plan.csv").read_text().splitlines()[0].split(",")
            self.assertEqual(columns[:4], [f"{name}_axis", "step", "seed", "bytes"])

    def test_the_closest_design_is_found_for_a_limit_of_zero_or_less(self):
        for limit in (0, -1):
            axis = {"pointer": LATENCY, "values": [2, 1, 3]}
            self.plan_of_file(axis, status=1, least="bytes", require=[f"round_s <= {limit}"])
            self.assertEqual(self.read("p/summary.json")["set"], {LATENCY: 1})

    def test_conditions_of_the_file_and_of_options_count_together(self):
        goal = {"least": "bytes", "require": ["rounds <= 9"] * 32}
        done = self.plan_of_file({"pointer": LATENCY, "values": [1]}, "--require", "rounds <= 8", status=2, **goal)
        self.assertIn("too many conditions", done.stderr)

    def test_a_search_that_ends_next_to_zero_says_so(self):
        # Even a penalty of 1e-9 raises the loss.
        self.call("run", self.write("network.json", FEDERATED), "--set", "/task/model/l2=0", "--out", "zero", status=0)
        limit = self.read("zero/summary.json")["train_loss"]
        found = self.plan(FEDERATED, "--most", "/task/model/l2=0,1e30", f"train_loss <= {limit}")
        self.assertEqual(found["meets"]["value"], 0)
        self.assertIn("gave up", str(self.read("p/findings.json")))

    def test_a_plain_end_takes_the_unit_of_the_other(self):
        question = "/faults/loss/rate={}", "virtual_time_s <= 50 s"
        found = [self.plan(TIMING, "--most", question[0].format(ends), question[1]) for ends in ("0,50%", "0%,50%")]
        self.assertEqual(found[0]["meets"], found[1]["meets"])
        self.assertEqual(found[0]["outcome"], "found")

    def test_a_quantity_may_be_a_whole_number(self):
        # 2 rounds of 5 miners move 20 messages of a million numbers.
        found = self.plan(TIMING, "--most", "/task/number_size=1B,16B", "bytes <= 150 MB")
        self.assertEqual((found["meets"]["value"], found["fails"]["value"]), (7, 8))

    def test_a_share_of_clients_stays_a_share(self):
        axis = {"pointer": CLIENTS, "range": {"from": "20%", "to": "100%", "count": 3}}
        self.write("network.json", FEDERATED)
        self.write("grid.json", {"base": "network.json", "repetitions": 1, "metrics": ["bytes"], "axes": [axis]})
        self.call("sweep", "grid.json", "--out", "s", status=0)
        rows = [line.split(",") for line in (self.folder / "s/sweep.csv").read_text().splitlines()[1:]]
        self.assertEqual([row[0] for row in rows], ["20 %", "60 %", "100 %"])
        self.assertEqual([float(row[-1]) / float(rows[0][-1]) for row in rows], [1, 3, 5])
        found = self.plan(FEDERATED, "--most", f"{CLIENTS}=10%,100%", f"bytes <= {rows[1][-1]}")
        self.assertAlmostEqual(found["meets"]["value"], 0.6, delta=0.006)

    def test_one_latency_needs_no_matrix(self):
        def limit_memory():
            resource.setrlimit(resource.RLIMIT_AS, (2 * 10**9, 2 * 10**9))

        self.write("network.json", regions(20000, "20 ms"))  # A matrix would have 3.2 GB.
        self.call("run", "network.json", "--threads", "1", "--quiet", status=0, preexec_fn=limit_memory)

    def test_ulimit_limits_the_estimate(self):
        self.write("network.json", {**TIMING, "miners": [{"count": 8_000_000}]})
        for kind in (resource.RLIMIT_AS, resource.RLIMIT_DATA):
            done = self.call("run", "network.json", status=2, preexec_fn=lambda of=kind: resource.setrlimit(of, (10**9,) * 2))
            self.assertRegex(done.stderr, r"/miners/0/count: the run would need .*; 0\.[0-9]+ GB may be used")

    def test_under_ulimit_a_run_ends_or_is_refused_or_can_be_resumed(self):
        data = {"type": "make_blobs", "n_samples": 4000, "n_features": 300, "centers": 3}
        training = {"type": "federated_averaging", "local_optimizer": "adam", "keep_optimizer_state": True}
        task = {"type": "learning", "data": data, "placement": "iid", "training": training}
        self.write("network.json", SMALL | {"task": task, "miners": [{"count": 2000}, {"behavior": "sign_flip"}]})
        run = ("run", "network.json", "--threads", "1", "--quiet", "--out")
        self.call(*run, "whole", status=0)
        for limit in (135_000_000, 195_000_000):
            out = str(limit)
            done = self.call(*run, out, preexec_fn=lambda to=limit: resource.setrlimit(resource.RLIMIT_AS, (to, to)))
            if done.returncode == 2:
                self.assertIn("may be used", done.stderr)
                continue
            if done.returncode != 0:
                self.assertIn(f"the finished rounds are in {out}", done.stderr)
                self.call(*run, out, "--resume", status=0)
            for key in ("digest", "attack"):
                self.assertEqual(self.read(f"{out}/summary.json")[key], self.read("whole/summary.json")[key])

    def test_too_many_updates_to_compare_are_refused_before_the_run(self):
        data = {"type": "make_blobs", "n_samples": 30_000, "n_features": 2}
        task = {"type": "learning", "data": data, "placement": "iid", "training": {"type": "federated_averaging"}}
        config = {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 20_001}], "aggregation": "krum"}
        self.write("network.json", config)
        self.assertIn('"krum" compares at most 20000', self.call("validate", "network.json", status=2).stderr)
        self.call("validate", "network.json", "--set", "/task/training/clients_per_round=10", status=0)

    def test_a_list_with_unstaked_rows_scales_from_one_miner(self):
        for small, rules in ((0, {}), (1, {"identity": {"registration_cost": 2}})):
            stakes = [50, 20] + [small] * 38
            self.write("nodes.csv", "name,stake\n" + "".join(f"n{row},{stake}\n" for row, stake in enumerate(stakes)))
            for group in ({"count": 40, "stake": {"type": "explicit", "values": stakes}}, {"table": {"path": "nodes.csv", "name": "name", "stake": "stake"}}):
                self.write("network.json", SMALL | rules | {"miners": [group]})
                self.call("scale", "network.json", "--nodes", "1,2,40", "--no-advice", status=0)
        self.write("network.json", SMALL | rules | {"miners": [group | {"count": 1, "shuffle": True}]})
        self.call("run", "network.json", "--out", "one", status=0)
        self.assertRegex((self.folder / "one/miners.csv").read_text(), r"\bn[01]\b")

    def test_standard_input_may_be_a_socket(self):
        ours, theirs = socket.socketpair()
        with ours, theirs:
            ours.sendall(json.dumps(SMALL).encode())
            ours.shutdown(socket.SHUT_WR)
            self.assertIn("5 miners", self.call("run", "-", status=0, stdin=theirs).stdout)

    def test_rows_times_stake_need_no_classes(self):
        task = {"type": "row_times_stake", "data": "make_regression"}
        self.write("network.json", {"seed": 1, "rounds": 1, "task": task, "miners": [{"count": 2}]})
        self.call("run", "network.json", "--quiet", status=0)

    def test_a_matrix_is_in_the_estimate(self):
        self.write("network.json", regions(200, [[0.01] * 200] * 200))
        done = self.call("run", "network.json", "--set", "/runtime/memory_limit=1 MB", status=2)
        self.assertIn("/network/regions: the run would need", done.stderr)

    def test_a_wrong_option_is_one_error(self):
        self.write("network.json", {**TIMING, "exchange": {"type": "tree", "fan_in": 1, "latency": 0, "fan_on": 2}})
        lines = self.call("validate", "network.json", status=2).stderr.splitlines()
        self.assertEqual([line.split(": ")[1] for line in lines], ["/exchange/fan_in", "/exchange/fan_on"])


if __name__ == "__main__":
    main()
