# SPDX-License-Identifier: Apache-2.0
"""`inspect` recognises inventories, logs and matrices, and keeps what their columns say."""

import shlex
import unittest
from pathlib import Path

from table_files import TIMING, InFolder, column_of, patients, write_csv

PAIRS = [("paris", "tokyo", 220), ("paris", "ohio", 90), ("ohio", "tokyo", 140)]


class Case(InFolder):
    def run_file(self, text, *options, name="a.csv"):
        Path(name).write_text(text)
        config, said = self.inspect(name, *options)
        self.run_config(config)
        return config, said

    def miners(self, column, kind=float):
        return column_of("run/miners.csv", column, kind)

    def assert_longest_round_trip(self, seconds):
        """A step takes 1 s. In each direction, a miner's own link adds 1 ms, and 80 ms for the model."""
        self.assertAlmostEqual(self.fluid_round_s(), 1 + seconds + 2 * 0.8, 5)


class Processors(Case):
    def test_they_stay_beside_other_quantities(self):
        for processors in ("cores", "GPU Count", "num_vcpus", "CPU(s)"):
            for other in ("stake", "bandwidth_mbps", "rtt_ms"):
                with self.subTest(processors=processors, other=other):
                    config, said = self.run_file(f"name,{processors},{other}\nsmall,2,10\nmid,16,80\nbig,96,480\n")
                    self.assertEqual(self.miners("speed_flops"), [2e9, 16e9, 96e9])
                    # Only "rtt_ms" is not named like its key, so the proposal must name it.
                    self.assertEqual(len(config["miners"][0]["table"]), 4 if other == "rtt_ms" else 3)
                    self.assertNotIn("Not used", said)

    def test_a_column_of_speeds_comes_first(self):
        _, said = self.run_file("name,cores,stake,speed\na,2,1,7 Gflop/s\nb,4,2,3 Gflop/s\n")
        self.assertEqual(self.miners("speed_flops"), [7e9, 3e9])
        self.assertIn("Not used: cores", said)

    def test_the_speed_of_one_processor_gets_a_warning(self):
        for count, speed, factor in (
            ("gpus", "tflops_per_gpu", '"gpus"'),
            ("GPU Count", "GPU TFLOPS", '"GPU Count"'),
            ("cores", "gflops/core", '"cores"'),
            ("racks", "gflops_per_core", "the number of processors"),
        ):
            with self.subTest(speed):
                config, said = self.run_file(f"name,{count},{speed},stake\na,8,300,1\nb,1,80,2\n")
                self.assertRegex(said, f'warning: a.csv: "{speed}" .* one processor.* product with {factor}')
                self.assertIn("one processor", " ".join(config["warnings"]))

    def test_the_speed_of_a_machine_gets_none(self):
        for speed, gpus in (("tflops", 8), ("total_gpu_tflops", 8), ("tflops_per_gpu", 1)):
            self.assertNotIn("warning", self.run_file(f"name,gpus,{speed},stake\na,{gpus},300,1\nb,1,80,2\n")[1])

    def test_gpus_that_only_some_machines_have_get_a_warning(self):
        _, said = self.run_file("host,cores,gpus,stake\na,2,0,1\nb,4,8,2\n")
        self.assertEqual(self.miners("speed_flops"), [2e9, 4e9])
        self.assertIn('warning: a.csv: only some machines have "gpus"', said)

    def test_a_gap_does_not_drop_the_cores(self):
        _, said = self.run_file("host,cores,stake\na,2,1\nb,,2\nc,8,2\nd,4,1\n")
        self.assertEqual(self.miners("speed_flops"), [2e9, 4e9, 8e9, 4e9])
        self.assertIn("has no value in line 3", said)


class Names(Case):
    def test_repeated_names_get_a_warning_with_their_counts(self):
        rows = "".join(f"2026-03-01 10:{i // 3:02}:00,{'abc'[i % 3]},{10 + i}\n" for i in range(180))
        config, said = self.run_file("timestamp,host,rtt_ms\n" + rows)
        self.assertRegex(said, "warning: a.csv: 180 rows have only 3 names.* keep only its first row")
        self.assertEqual(self.run_config(config).stderr.count("180 rows have only 3 names"), 1)

    def test_all_rows_count_but_empty_names_do_not(self):
        rows = "name,stake,uid\n,1,a\n,1,b\n" + "".join(f"n{i},1,{i}\n" for i in range(3000))
        self.assertNotIn("rows have only", self.run_file(rows)[1])
        self.assertIn("3001 rows have only 3000 names", self.run_file(rows + "n7,1,c\n")[1])

    def test_a_run_counts_the_rows_that_it_takes(self):
        Path("a.csv").write_text("name,stake,day\na,1,mon\nb,2,mon\na,3,tue\nb,4,tue\n")
        for choice, warns in (({}, True), ({"where": {"day": "tue"}}, False)):
            done = self.run_config(TIMING | {"miners": [{"table": {"path": "a.csv", "stake": "stake"} | choice}]})
            self.assertEqual("4 rows have only 2 names" in done.stderr, warns)


class Times(Case):
    def test_a_log_of_pings_has_three_places(self):
        for name, time in (
            ("timestamp", "2026-03-01 10:00:0{}"),
            ("run", "2026-03-01_10-00-0{}"),
            ("at", "10:00:0{}"),
            ("day", "1{}/03/2026"),
            ("when", "177235920{}"),
            ("t", "{}.5"),
        ):
            rows = "".join(f"{time.format(i)},{a},{b},{ms}\n" for i, (a, b, ms) in enumerate(PAIRS * 2))
            for options in ((), ("--as=pings",)):
                with self.subTest(time=time, options=options):
                    config, _ = self.run_file(f"{name},client,server,rtt_ms\n{rows}", *options)
                    self.assertEqual(
                        [region["name"] for region in config["network"]["regions"]], ["paris", "tokyo", "ohio"]
                    )
                    self.assert_longest_round_trip(0.22)

    def test_times_without_two_places_are_refused(self):
        for kind, header, row in (
            ("pings", "timestamp,host,rtt_ms", "2026-03-01 10:00:0{0},ohio,9{0}"),
            ("pings", "timestamp,paris,tokyo,ohio", "2026-03-01 10:00:0{0},1{0},22{0},9{0}"),
            ("pings", "from,to,latency_ms", "2026-03-0{0},2026-04-0{0},9{0}"),
            ("links", "timestamp,client,server,rtt_ms", "2026-03-01 10:00:0{0},paris,ohio,9{0}"),
        ):
            with self.subTest(header=header, kind=kind):
                Path("a.csv").write_text("\n".join([header, *(row.format(i) for i in range(1, 7))]))
                (line,) = self.command("inspect", "a.csv", "--as", kind, status=2).stderr.splitlines()
                self.assertIn("has times where places are expected", line)


class Kinds(Case):
    def other_commands(self, said):
        return [
            shlex.split(line.partition(": ")[2])[1:] for line in said.splitlines() if line.startswith("It may also")
        ]

    def test_known_columns_come_before_training_data(self):
        machines = "".join(f"m{i},rack{i % 3},x86,{8 << i % 3},64,2,ssd,linux,{2020 + i % 4},dell\n" for i in range(30))
        jobs = "".join(
            f"u{i % 3},2026-03-01 10:{i:02}:00,2026-03-01 10:{i:02}:{10 + i},{10 + i},q{i % 2}\n" for i in range(30)
        )
        for kind, text in (
            ("a list of nodes", "Machine,Rack,Arch,Cores,RAM,Disks,Disk type,OS,Year,Vendor\n" + machines),
            ("a list of nodes", "name,cores\nsmall,2\nmid,16\nbig,96\n"),
            ("the times of tasks", "user,start,end,duration,queue\n" + jobs),
            ("the times of tasks", "test,duration\n" + "".join(f"suite.case_{i},{1 + i / 8}\n" for i in range(30))),
            ("the times of tasks", "seconds,scene\n" + "".join(f"{1 + i / 8},shot {i}\n" for i in range(30))),
            (
                "pings",
                "time,local_host,target_host,ping_ms\n"
                + "".join(f"10:00:0{i},home,site{i},{9 + i}\n" for i in range(5)),
            ),
            ("pings", "ping,Oslo,Lima,Pune,Accra\nRome,30,190,120,90\nBern,25,180,130,95\n"),
        ):
            with self.subTest(text[:40]):
                self.assertIn("taken for " + kind, self.run_file(text)[1])

    def test_the_other_kinds_are_named_with_commands_that_work(self):
        rows = [[f"host{i}", 2 + i % 7, age, outcome] for i, (_, age, _, outcome) in enumerate(patients())]
        for header, first, other in (
            (["host", "cores", "age", "outcome"], "data to learn from", "nodes"),
            (["host", "cores", "age", "health"], "a list of nodes", None),
            (["name", "cores", "age", "health"], "a list of nodes", "data"),
        ):
            with self.subTest(header):
                _, said = self.inspect(write_csv("my table.csv", [header, *rows], ";"), "--format=separator=;")
                self.assertIn("taken for " + first, said)
                commands = self.other_commands(said)
                self.assertEqual([words[-1] for words in commands], [other] if other else [])
                for words in commands:
                    self.assertNotIn("It may also", self.command(*words).stderr)
                if other == "nodes":
                    self.assertNotIn("speeds follow", said, "a kind that is only named gives no warnings")

    def test_one_column_about_nodes_does_not_hide_training_data(self):
        rows = [
            [f"C{i}", age, 50 << i % 4, pressure, outcome] for i, (_, age, pressure, outcome) in enumerate(patients())
        ]
        for name, quantity in (
            ("customer_id", "bandwidth"),
            ("name", "latency_ms"),
            ("name", "upload"),
            ("name", "stake"),
        ):
            with self.subTest(quantity):
                _, said = self.inspect(write_csv("a.csv", [[name, "age", quantity, "fee", "churned"], *rows]))
                self.assertIn("taken for a list of nodes", said)
                self.assertEqual(self.other_commands(said), [["inspect", "a.csv", "--as", "data"]])
        _, said = self.inspect(write_csv("a.csv", [["name", "age", "bandwidth", "fee"], *(row[:4] for row in rows)]))
        self.assertIn("It may also be data", said, "the label may be an amount")
        _, said = self.inspect(write_csv("a.csv", [["name", "stake", "bandwidth"], *(row[:3] for row in rows)]))
        self.assertEqual(self.other_commands(said), [])

    def test_a_kind_that_cannot_be_read_is_neither_proposed_nor_named(self):
        rows = [[f"host{i}", 4, age, outcome] for i, (_, age, _, outcome) in enumerate(patients(3000))]
        rows = [[name, 10, *rest] for name, *rest in rows]
        rows[-1][1] = "4 to 8"
        _, said = self.inspect(write_csv("a.csv", [["name", "delay", "cores", "age", "health"], *rows]))
        self.assertIn("taken for data", said)
        self.assertEqual(self.other_commands(said), [])


class Units(Case):
    def test_a_name_may_lack_the_slash(self):
        for name, factor in (("bandwidth_MBs", 8e6), ("bandwidth_Mbs", 1e6), ("bandwidth (GBs)", 8e9)):
            _, said = self.run_file(f"name,{name}\na,10\nb,25\n")
            self.assertEqual(self.miners("bandwidth_bps"), [10 * factor, 25 * factor])
            self.assertNotIn("warning", said)

    def test_a_column_of_units_counts_for_each_row(self):
        for name in ("unit", "bandwidth_unit", "bandwidth_metric"):
            _, said = self.run_file(f"name,bandwidth,{name}\na,6.5,Gbits/sec\nb,210,Mbits/sec\n")
            self.assertEqual(self.miners("bandwidth_bps"), [6.5e9, 210e6])
            self.assertNotRegex(said, "warning|Not used")

    def test_pings_and_tasks_may_have_a_column_of_units(self):
        self.run_file("from,to,rtt,unit\nOslo,Lima,0.2,s\nOslo,Pune,80,ms\nLima,Pune,300,ms\n")
        self.assert_longest_round_trip(0.2)
        self.run_file("task,duration,unit\na,2,min\nb,30,s\n")
        self.assertEqual(sorted(self.miners("compute_s")), [30, 120])

    def test_a_bad_unit_is_refused_and_a_replaced_one_is_named(self):
        Path("a.csv").write_text("bandwidth,unit\n1,Gbit/s\n2,Mbit/s\n3,knots\n")
        column = {"type": "csv", "path": "a.csv", "column": "bandwidth"}
        done = self.run_config(TIMING | {"miners": [{"bandwidth": column}]}, status=2)
        self.assertRegex(done.stderr, 'a.csv:4: .*"knots" is not legal')
        done = self.run_config(TIMING | {"miners": [{"bandwidth": column | {"unit": "kbit/s"}}]})
        self.assertEqual(self.miners("bandwidth_bps"), [1e3, 2e3, 3e3])
        self.assertIn('without that key, "unit" gives its units', done.stderr)


if __name__ == "__main__":
    unittest.main()
