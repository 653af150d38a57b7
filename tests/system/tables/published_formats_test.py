# SPDX-License-Identifier: Apache-2.0
"""Matrices, stakes, servers and traces give the same run in each of the shapes in which they are published."""

import json
import unittest
from pathlib import Path

from table_files import HEADER, TIMING, InFolder, column_of, patients, regions_config, write_csv

PLACES = ["Oslo", "Lima", "Pune"]
RTT = [[0, 200, 120], [200, 0, 300], [120, 300, 0]]
STAKES = {f"chain1{letter * 38}": stake for letter, stake in zip("abc", (2000, 300, 50), strict=True)}


def lines(rows):
    return "".join(",".join(map(str, row)) + "\n" for row in rows)


def beside(names, rows):
    return [[name, *row] for name, row in zip(names, rows, strict=True)]


class Shapes(InFolder):
    def run_file(self, content, *words):
        """Runs the proposal for a text, or for a value as JSON. Returns the config, and what `inspect` said."""
        Path("file.txt").write_text(content if isinstance(content, str) else json.dumps(content))
        config, said = self.inspect("file.txt", *words)
        self.run_config(config)
        return config, said

    def miners(self, column, kind=float):
        return column_of("run/miners.csv", column, kind)


class Matrices(Shapes):
    def assert_round_trips(self, expected_ms):
        self.assertAlmostEqual(self.fluid_round_s(), 1 + max(expected_ms) / 1000 + 2 * 0.8, 5)

    def test_one_side_names_the_other(self):
        hosts = ["10.0.0.7", "10.0.0.2", "10.0.0.9"]
        with_units = [[f"{ms}ms" for ms in row] for row in RTT]
        for rows, names in (
            ([PLACES, *RTT], PLACES),
            ([[*row, ""] for row in [PLACES, *RTT]], PLACES),
            ([["", *PLACES], *beside("012", RTT)], PLACES),
            ([["Unnamed: 0", *PLACES], *beside("123", RTT)], PLACES),
            ([["", "from", *PLACES], *beside("012", beside(PLACES, RTT))], PLACES),
            (beside(PLACES, RTT), PLACES),
            (["012", *RTT], "012"),
            ([["", *"012"], *beside("012", RTT)], "012"),
            ([["", *"729"], *beside("729", RTT)], "729"),
            (beside("012", RTT), "012"),
            ([hosts, *RTT], hosts),
            ([PLACES, *with_units], PLACES),
            (with_units, "012"),
        ):
            with self.subTest(rows):
                config, _ = self.run_file(lines(rows))
                self.assertEqual(self.miners("place", str), list(names))
                self.assert_round_trips(RTT[0])
                config["network"]["latency"].pop("format", None)
                self.run_config(config, f'--set=/network/hub/region="{names[1]}"')
                self.assert_round_trips(RTT[1])

    def test_the_diagonal_may_be_measured(self):
        self.run_file(lines([PLACES, *([ms or 4 for ms in row] for row in RTT)]))
        self.assert_round_trips([4, 200, 120])

    def test_an_ascending_first_row_is_no_header(self):
        rows = [[10.5 * abs(a - b) for b in range(9)] for a in range(9)]
        self.run_file(lines(rows))
        self.assert_round_trips(rows[0])
        _, said = self.run_file(lines(map(int, row) for row in rows))
        self.assertIn("the first row and column are taken for names", said)

    def test_a_matrix_that_is_not_square_gets_a_warning(self):
        for rows in ([PLACES, *RTT[:2]], RTT[:2], [PLACES, *RTT, [30, 180, 90]]):
            self.assertIn("make it square", self.run_file(lines(rows), "--as=pings")[1])
        self.assertIn("not square", self.run_file("0,1,2,3\n0,200,120,30\n200,0,300,180\n120,300,0,90\n")[1])

    def test_json_may_have_lists_of_lists(self):
        for content in (RTT, {"rtt": [PLACES, *RTT]}):
            self.run_file(content)
            self.assert_round_trips(RTT[0])

    def test_numbered_probes_stay_sources_with_a_warning(self):
        Path("a.csv").write_text("probe,Oslo,Lima\n0,30,20\n1,10,50\n")
        done = self.run_config(regions_config({"path": "a.csv", "unit": "ms"}, ["0", "Lima"]))
        self.assertIn("the numbers in the first column are taken for names", done.stderr)


class Servers(Shapes):
    def test_a_speed_beside_a_ping_is_that_of_the_link(self):
        rows = "a,10.0.0.1,20,80000000\nb,10.0.0.2,-,40000000\nc,10.0.0.3,8,50000000\n"
        _, said = self.run_file(f"*servers\n#HostName,IP,Ping,Speed\n{rows}*\n")
        self.assertEqual(self.miners("bandwidth_bps"), [8e7, 4e7, 5e7])
        self.assertIn("taken for the speed of the link", said)

    def test_a_speed_beside_cores_is_that_of_computing(self):
        _, said = self.run_file("name,cores,ping,speed\na,4,20,80\nb,2,30,40\n")
        self.assertEqual(self.miners("speed_flops"), [8e10, 4e10])
        self.assertIn("taken for the speed of computing", said)

    def test_numbers_of_processors_stand_in_for_speeds(self):
        for gpus, speeds in ((2, [8e9, 2e9]), (0, [64e9, 16e9])):
            _, said = self.run_file(f"sn,cpu_milli,gpu,model\na,64000,8,x\nb,16000,{gpus},y\n")
            self.assertEqual(self.miners("speed_flops"), speeds)
            self.assertEqual(self.miners("name", str), ["a", "b"])
            self.assertIn("as if all processors were alike", said)

    def test_units_in_cells_tell_the_quantity(self):
        for header in ("name,latency,speed\n", "name,delay,network\n", ""):
            for space in ("", " "):
                with self.subTest(header=header, space=space):
                    self.run_file(f"{header}a,30ms,100{space}mbps\nb,0.1s,1{space}Gbps\n")
                    self.assertEqual(self.miners("bandwidth_bps"), [1e8, 1e9])
                    self.assertEqual(self.miners("latency_s"), [0.03, 0.1])

    def test_links_with_units_need_no_header(self):
        for text in ("a,b,30ms,100 mbps\nb,c,5ms,1 gbps\n", "a b 100Mbps 30ms\nb c 1Gbps 5ms\n"):
            self.run_file(text)
            self.assertEqual(column_of("run/links.csv", "latency_s", float), [0.03, 0.005])
            self.assertEqual(column_of("run/links.csv", "bandwidth_bps", float), [1e8, 1e9])

    def test_a_feature_with_a_unit_is_a_number_unless_the_config_calls_it_a_text(self):
        def table(unit):
            rows = [[place, age, f"{age // 20}{unit}", label] for place, age, _, label in patients()]
            return write_csv("a.csv", [HEADER, *rows])

        self.assertEqual(self.learn(table("ms"))[0], self.learn(table(""))[0])
        config, _ = self.inspect(table("xy"))
        predictions = []
        for unit in ("xy", "ms"):
            path = table(unit)
            self.run_config(config, "--rounds=2")
            predictions.append(self.command("predict", "run", path).stdout.replace(unit, ""))
        self.assertEqual(*predictions)


class Stakes(Shapes):
    def assert_stakes(self, content, *words):
        with self.subTest(content):
            self.run_file(content, *words)
            self.assertEqual(dict(zip(self.miners("name", str), self.miners("stake"), strict=True)), STAKES)

    def test_columns_as_pandas_writes_them(self):
        columns = {"name": list(STAKES), "age": [7, 8, 9], "stake": list(STAKES.values())}
        for content in (
            columns,
            {name: dict(enumerate(cells)) for name, cells in columns.items()},
            {"note": dict.fromkeys(STAKES, "new"), "stake": STAKES},
            {"columns": list(columns), "index": [0, 1, 2], "data": list(zip(*columns.values(), strict=True))},
            {"columns": ["stake"], "index": list(STAKES), "data": [[stake] for stake in STAKES.values()]},
        ):
            self.assert_stakes(content)

    def test_metadata_is_not_taken_for_the_table(self):
        meta, stakes = {"epoch": 512, "height": 90210}, [500, 120, 80, 40]
        for content in (
            {"meta": meta, "stakes": stakes},
            {"epoch": 512, "stakes": stakes},
            {"meta": meta, "data": {"stakes": stakes}},
            {"meta": meta, "balances": dict(zip("abcd", stakes, strict=True))},
            {"epoch": 512, "result": {"name": list("abcd"), "age": [1, 2, 3, 4], "stake": stakes}},
        ):
            with self.subTest(content):
                self.run_file(content)
                self.assertEqual(self.miners("stake"), stakes)
        self.run_file({"parameters": meta, "seconds": [5, 20, 30]}, "--as=tasks")
        self.assertEqual(sum(self.miners("compute_s")), 55)

    def test_a_result_names_a_table_that_was_passed_over(self):
        for first in ({"a": 5, "b": 3}, [{"value": 5}, {"value": 3}], {"a": {"value": 5}, "b": {"value": 3}}):
            Path("a.json").write_text(json.dumps({"first": first, "value": [7, 8, 9]}))
            for chosen, stakes in (({}, [5, 3]), ({"list": "first"}, [5, 3]), ({"list": "value"}, [7, 8, 9])):
                self.read_column("a.json", column="value", format=chosen)
                self.assertEqual(self.miners("stake"), stakes)
                self.assertEqual('not "value" with 3' in " ".join(self.summary().get("warnings", [])), not chosen)

    def test_lists_of_numbers_with_different_lengths_need_a_choice(self):
        Path("a.json").write_text(json.dumps({"blocks": [1, 2], "stakes": [7, 8, 9]}))
        self.assertIn("--format list=stakes", self.command("inspect", "a.json", status=2).stderr)

    def test_groups_that_share_a_file_may_keep_its_order(self):
        stakes = [50, 30, 6, 5, 4, 3, 2, 1]
        Path("a.csv").write_text(lines([("id", "stake"), *zip("abcdefgh", stakes, strict=True)]))
        drawn = {"stake": {"type": "csv", "path": "a.csv", "column": "stake"}}
        ordered = drawn | {"shuffle": False}

        def stakes_of(*groups):
            self.run_config({"seed": 1, "rounds": 1, "task": "synthetic", "miners": groups})
            return self.miners("stake")

        self.assertEqual(stakes_of(ordered | {"count": 2}, ordered), stakes)
        self.assertEqual(stakes_of(ordered | {"share": 0.25}), [50, 30])
        *rest, first, second = stakes_of(drawn, ordered | {"count": 2})
        self.assertEqual((first, second, self.miners("name", str)[-2:]), (50, 30, ["a", "b"]))
        self.assertCountEqual(rest, stakes[2:])
        self.assertNotEqual(rest, stakes[2:])

    def test_hexadecimal_balances(self):
        accounts = {name: {"balance": hex(stake)} for name, stake in STAKES.items()}
        self.assert_stakes({"config": {"chainId": 5}, "gasLimit": "0x47b760", "alloc": accounts})

    def test_addresses_with_amounts(self):
        pairs = list(STAKES.items())
        for content in (
            lines(pairs),
            lines((stake, address) for address, stake in pairs),
            lines(beside("123", pairs)),
            lines([("wallet", "balance"), *pairs]),
            STAKES,
            pairs,
            [cell for pair in pairs for cell in pair],
            {"height": 7, "balances": {address: str(stake) for address, stake in pairs}},
            {"team": dict(pairs[:1]), "public": dict(pairs[1:])},
            [{"addr": address, "power": stake} for address, stake in pairs],
        ):
            self.assert_stakes(content)

    def test_amounts_may_have_one_denomination(self):
        rows = lines((address, f"{stake}uatom") for address, stake in STAKES.items())
        for header in ("", "address,stake\n", "address,amount\n"):
            self.assert_stakes(header + rows)
        Path("mixed.csv").write_text("name,stake\na,5uatom\nb,7uosmo\n")
        self.command("inspect", "mixed.csv", "--as=nodes", status=2)

    def test_short_names_with_amounts(self):
        for content in ("alder,500\nbirch,300\n", {"alder": 500, "birch": 300}):
            self.assertIn("It is a guess that", self.run_file(content)[1])
            self.assertEqual(self.miners("stake"), [500, 300])

    def test_genesis_files(self):
        accounts, messages, validators = [], [], []
        for name, stake in STAKES.items():
            coin, about = {"denom": "ustake", "amount": str(stake)}, {"description": {"moniker": name}}
            accounts.append({"address": name, "coins": [{"denom": "other", "amount": "9"}, coin]})
            messages.append({**about, "validator_address": "v", "value": coin})
            validators.append({**about, "tokens": str(stake)})
        rest = {"accounts": accounts[:1], "staking": {"params": {"bond_denom": "ustake"}}}
        for state in (
            {"bank": {"balances": accounts}},
            {"genutil": {"gen_txs": [{"body": {"messages": [message]}} for message in messages]}},
            {"gentxs": [{"value": {"msg": [{"value": message}]}} for message in messages]},
            {"staking": {"validators": validators}},
        ):
            self.assert_stakes({"app_state": rest | state})


class Tasks(Shapes):
    def test_states_beside_times_of_execution_make_a_log(self):
        rows = "a,SUCCEED,30,1\nb,SUCCEED,20,2\na,FAILED,5,1\nb,PENDING,0,2\na,PROCESSING,9,1\n"
        self.run_file(f"kind,request_status,exec_time_seconds,images\n{rows}")
        self.assertEqual(sorted(self.miners("compute_s")), [5, 20, 30])


class Traces(Shapes):
    def digest_with(self, text):
        Path("trace.csv").write_text(text)
        faults = {"churn": [{"type": "trace", "path": "trace.csv", "effect": "leave"}]}
        config = {**TIMING, "rounds": 9, "protocol": {"deadline": "5 s"}, "miners": [{"count": 2}], "faults": faults}
        self.run_config(config)
        return self.summary()["digest"]

    def test_all_shapes_of_one_outage_agree(self):
        expected = self.digest_with("miner,down_from,up_at\n1,2,9\n")
        self.assertNotEqual(self.digest_with("miner,down_from,up_at\n1,2,4\n"), expected)
        for text in (
            "down_from [s];up_at_ms;node;comment\n2;9000;1;a b\n",
            "node_id,event_time,event_type\n1,2,fault_start\n1,3,fault_start\n1,4,fault_end\n1,9,fault_end\n",
            "node,time,event,fault.class\n1,2,start,fan\n1,9,end,fan\n",
            "node,time,event\n1,0,start\n1,2,stop\n1,9,start\n",
            "node,time,event\n1,2,NODE_FAILED\n1,9,NodeRecovered\n",
            "node,start,end\n1,2,9\n1,3,4\n1,11,11\n",
            "node,fault_start_ms,fault_end_ms,cause\n1,2000,9000,crash\n",
            "node,outage_start,duration_ms\n1,2,7000\n",
            "node,time,is_up\n1,0,1\n1,2,0\n1,9,1\n",
            "time,offline,host\n2,1,1\n9,0,1\n",
            "node,joined_at,left_at\n1,0,2\n1,9,\n",
            "node,start_time,end_time,state\n1,0,2,up\n1,2,9,down\n1,9,99,up\n",
        ):
            with self.subTest(text):
                self.assertEqual(self.digest_with(text), expected)
                self.assertIn("taken for a trace", self.inspect("trace.csv")[1])

    def test_the_meaning_of_codes_is_never_guessed(self):
        Path("a.csv").write_text("time,machine_id,event_type\n0,7,0\n5,7,1\n")
        self.assertIn('call the column "up" if 1 means up', self.command("inspect", "a.csv", status=2).stderr)

    def test_patients_with_a_coded_status_are_no_trace(self):
        _, said = self.run_file(lines([("id", "time", "status"), *((i // 2, i % 7, i % 2) for i in range(60))]))
        self.assertIn("taken for data", said)

    def test_ids_that_never_repeat_get_a_warning(self):
        for last, warns in (("b", True), ("a", False)):
            _, said = self.run_file(f"id,start,end\na,2,4\n{last},6,9\n")
            self.assertEqual('each "id" is taken for another miner' in said, warns)

    def test_many_faults_shorter_than_one_unit_count_in_days(self):
        rows = [(day % 3, day, day + 0.25) for day in range(1, 30)]
        config, _ = self.run_file(lines([("node", "fault_start", "fault_end"), *rows]))
        self.assertEqual(config["faults"]["churn"][0]["unit"], "d")

    def test_the_run_starts_when_the_first_miner_joins(self):
        config, _ = self.run_file("480,add,a\n484,add,b\n489,remove,a\n")
        self.assertTrue(config["faults"]["churn"][0]["shift_times"])
        self.assertEqual(self.miners("shards"), [8, 4])  # Rounds take 1.21 s, and the second miner joins the fifth.


if __name__ == "__main__":
    unittest.main()
