# SPDX-License-Identifier: Apache-2.0
"""An inventory gives the right number of machines, with the right speeds, or a warning that says why not."""

import json
import unittest
from pathlib import Path

from inventories_test import Case
from table_files import TIMING

SINFO = """NODELIST   NODES PARTITION       STATE CPUS    S:C:T MEMORY TMP_DISK WEIGHT AVAIL_FE REASON
n01            1     short*       idle 32     2:16:1 128000        0      1   (null) none
n01            1      long        idle 32     2:16:1 128000        0      1   (null) none
n02            1     short*      mixed 64     2:32:1 256000        0      1   (null) none
n01            1     debug        idle 32     2:16:1 128000        0      1   (null) none
n03            1      long        down 128    2:64:1 512000        0      1   (null) Not responding
n02            1      long       mixed 64     2:32:1 256000        0      1   (null) none
"""
TYPES = "type,count,cores,memory_gb\nsmall,40,4,8\nmedium,8,16,32\nretired,0,8,8\nlarge,2,96,192\n"


class MachineCase(Case):
    def gflops(self):
        return [speed / 1e9 for speed in self.miners("speed_flops")]

    def run_table(self, text, status=0, **keys):
        Path("a.csv").write_text(text)
        task = TIMING["task"] | {"reference_speed": "1 Gflop/s"}
        config = TIMING | {"task": task, "miners": [{"table": {"path": "a.csv", **keys}}]}
        return self.run_config(config, status=status).stderr


class RepeatedMachines(MachineCase):
    def test_a_machine_in_several_partitions_is_one_miner(self):
        for text in (
            SINFO,
            "Mon Mar 02 10:00:00 2026\n" + SINFO,
            "PARTITION|HOSTNAMES|CPUS\na|n01|32\nb|n01|32\na|n02|64\nb|n02|64\nb|n03|128\n",
            "hostname,queue,cores\nn01,a,32\nn01,b,32\nn02,a,64\nn02,b,64\nn03,a,128\n",
            "host,cores,date\nn01,32,2026-03-01\nn01,32,2026-03-02\nn02,64,2026-03-01\nn03,128,2026-03-01\n",
        ):
            with self.subTest(text[:30]):
                _, said = self.run_file(text)
                self.assertEqual(self.miners("name", str), ["n01", "n02", "n03"])
                self.assertEqual(self.gflops(), [32, 64, 128])
                self.assertIn("a machine that has several rows is read once", said)
                self.assertNotIn("rows have only", said)

    def test_repeats_beyond_the_sample_are_found(self):
        rows = "".join(f"n{i % 1500},q{i // 1500},{1 + i % 1500 % 7}\n" for i in range(3000))
        self.run_file("host,queue,cores\n" + rows)
        self.assertEqual(self.summary()["miners"], 1500)

    def test_other_repeats_stay_and_get_a_warning(self):
        for text in (
            "host,cores\na,4\na,8\nb,2\n",
            "node_type,cores\na,4\na,4\nb,2\n",
            "box,cores\na,4\na,4\nb,2\n",
        ):
            with self.subTest(text):
                _, said = self.run_file(text, "--as=nodes")
                self.assertEqual(self.summary()["miners"], 3)
                self.assertIn("3 rows have only 2 names", said)

    def test_a_config_without_the_new_keys_has_a_miner_for_each_row(self):
        for text, speed, miners in ((SINFO, "CPUS", 6), (TYPES, "cores", 4)):
            self.run_table(text, speed={"column": speed, "unit": "Gflop/s"})
            self.assertEqual(self.summary()["miners"], miners)

    def test_a_numbered_host_is_no_total(self):
        for last, is_total in (("gpu01", False), ("cluster", True)):
            _, said = self.run_file(f"host,cores\ncn01,32\ncn02,32\ncn03,64\n{last},128\n")
            self.assertEqual("looks like a total" in said, is_total)

    def test_where_comes_before_distinct(self):
        said = self.run_table(SINFO, name="NODELIST", distinct="NODELIST", where={"PARTITION": ["long", "debug"]})
        self.assertEqual(self.miners("name", str), ["n01", "n03", "n02"])
        self.assertEqual(said.count("rows have only"), 0)

    def test_ranges_of_names_get_a_warning(self):
        for text, miners, cause in (
            ("NODELIST CPUS\nn[01-04] 32\nm1 8\n", 2, "each row becomes one miner"),
            ("PARTITION NODES NODELIST\na 4 n[01-04]\nb 4 n[01-04]\nc 2 n[04,09]\n", 6, "may count several times"),
        ):
            config, _ = self.run_file(text)
            self.assertEqual(self.summary()["miners"], miners)
            self.assertRegex(" ".join(config["warnings"]), rf'ranges such as "n\[01-04\]".*{cause}')


class Counts(MachineCase):
    def test_a_row_stands_for_its_count(self):
        for name in ("count", "Quantity", "nodes", "Number of nodes", "instance_count"):
            for total in ("", "Total,50,,\n"):
                with self.subTest(name=name, total=total):
                    _, said = self.run_file(TYPES.replace("count", name) + total)
                    self.assertEqual(self.gflops(), [4] * 40 + [16] * 8 + [96] * 2)
                    self.assertEqual(self.miners("name", str), ["small"] * 40 + ["medium"] * 8 + ["large"] * 2)
                    self.assertIn("each row stands for so many machines", said)
                    self.assertNotIn("rows have only", said)

    def test_the_columns_may_have_any_order_and_a_count_may_be_0(self):
        self.run_file("cores,count,type\n4,1,small\n8,0,retired\n96,1,large\n")
        self.assertEqual(self.gflops(), [4, 96])

    def test_the_run_equals_that_of_a_row_for_each_machine(self):
        kinds = [("a", 3, 5, 2, "east"), ("b", 1, 7, 9, "west"), ("a", 2, 1, 4, "west")]
        header = "type,count,stake,tflops,region\n"
        config, _ = self.run_file(header + "".join(",".join(map(str, kind)) + "\n" for kind in kinds))
        digest = self.summary()["digest"]
        self.command("run", "run/config.json", "--out=again", "--quiet")
        self.assertEqual(json.loads(Path("again/summary.json").read_text())["digest"], digest)
        Path("a.csv").write_text(header + "".join(f"{a},1,{c},{d},{e}\n" * b for a, b, c, d, e in kinds))
        del config["miners"][0]["table"]["count_column"]
        self.run_config(config)
        self.assertEqual(self.summary()["digest"], digest)

    def test_groups_share_the_counted_machines(self):
        Path("a.csv").write_text("name,count,stake\na,6,1\nb,4,9\n")
        table = {"path": "a.csv", "stake": "stake", "count_column": "count"}
        self.run_config(TIMING | {"miners": [{"table": table, "share": 0.3}, {"table": table}]})
        nodes = sorted(zip(self.miners("name", str), self.miners("stake"), strict=True))
        self.assertEqual(nodes, [("a", 1)] * 6 + [("b", 9)] * 4)

    def test_illegal_counts_are_refused(self):
        for cell, cause in (
            ("2.5", 'a.csv:2: column "n": "2.5" is not legal'),
            ("many", '"many" is not legal'),
            ("-1", '"-1" is not legal'),
            ("0", "add up to 0"),
            ("1e12", "more than 10000000 nodes"),
        ):
            self.assertIn(cause, self.run_table(f"name,n\na,{cell}\n", status=2, count_column="n"))


class Speeds(MachineCase):
    def test_words_and_products_are_numbers(self):
        for column, cells, gflops in (
            ("cores", ["1 vCPU", "16 vCPUs", "96 vCPUs"], [1, 16, 96]),
            ("cores", ["8", "2x16", "2 × 60 cores"], [8, 32, 120]),
            ("cpus", ["4cores", "0.5", "4*8"], [4, 0.5, 32]),
            ("gpus", ["8x A100", "2 x RTX 4090", "4xH100 80GB"], [8, 2, 4]),
            ("gpus", ["A100 x8", "1 GPU", "2X V100"], [8, 1, 2]),
            ("GRES", ["gpu:a100:8(S:0-1)", "gpu:2", "gpu:v100:4"], [8, 2, 4]),
        ):
            for stake in (False, True):
                with self.subTest(cells=cells, stake=stake):
                    rows = [f"h{i},{cell}{',1' * stake}\n" for i, cell in enumerate(cells)]
                    _, said = self.run_file(f"host,{column}{',stake' * stake}\n" + "".join(rows))
                    self.assertEqual(self.gflops(), gflops)
                    self.assertIn("its cells are read as numbers of processors", said)

    def test_the_median_stands_in_for_no_cores(self):
        _, said = self.run_file("host,cores\na,2\nb,0\nc,8\nd,4\ne,unknown\n")
        self.assertEqual(self.gflops(), [2, 4, 8, 4, 4])
        self.assertIn("has no value in lines 3 and 6", said)

    def test_processors_are_no_speed_without_a_unit(self):
        self.assertIn('"2 vCPUs" is not legal', self.run_table("name,tflops\na,2 vCPUs\n", status=2, speed="tflops"))


class LeftOutColumns(MachineCase):
    def test_each_gets_a_warning_with_its_cell_that_the_run_repeats(self):
        for header, rows, column, decided, cell in (
            ("host,cores", "a,2 b,4-8 c,16 d,32+", "cores", "speed", "4-8"),
            ("host,stake,cpu", "a,1,3.2GHz b,2,2.4GHz", "cpu", "speed", "3.2GHz"),
            ("host,stake,cpus", "a,1,2xEPYC b,2,1xEPYC", "cpus", "speed", "2xEPYC"),
            ("host,cores,gpu", "a,4,A100 b,8,H100", "gpu", "speed", "A100"),
            ("host,cores,gpus", "a,4,2 b,8,4xA100+T4", "gpus", "speed", "4xA100+T4"),
            ("host,cores,speed", "a,4,fast b,8,slow", "speed", "speed", "fast"),
            ("host,stake,gpu_model", "a,1,A100 b,2,T4", "gpu_model", "speed", "A100"),
            ("host,cores,nic", "a,4,10Gbps b,8,2x25GbE c,8,fast", "nic", "bandwidth", "2x25GbE"),
            ("host,cores,bandwidth", "a,4,1-10Gbps b,8,5-25Gbps", "bandwidth", "bandwidth", "1-10Gbps"),
            ("host,cores,eth0,ib0", "a,4,1Gbps,56Gbps b,8,10Gbps,100Gbps", "ib0", "bandwidth", "56Gbps"),
            ("type,count,cores", "a,4,2 b,2-3,8", "count", "number", "2-3"),
            ("type,idle_nodes,cores", "a,1,2 b,3,8", "idle_nodes", "number", "3"),
            ("validator,stake,count", "a,5,1 b,3,70", "count", "number", "70"),
        ):
            with self.subTest(header=header, cell=cell):
                config, said = self.run_file("\n".join([header, *rows.split()]))
                warning = f'"{column}" may decide the {decided} of the machines, but is not used: its cell "{cell}"'
                self.assertIn("taken for a list of nodes", said)
                self.assertIn(warning, said)
                self.assertEqual(sum(warning in text for text in config["warnings"]), 1)
                self.assertEqual(sum(warning in text for text in self.summary()["warnings"]), 1)
                self.assertEqual(self.summary()["miners"], len(rows.split()))

    def test_a_bandwidth_among_words_gets_one(self):
        for cell in ("Up to 10 Gbps", "Up to 12.5 Gigabit"):
            config, _ = self.run_file(f"host,cores,Network\na,4,{cell}\nb,8,{cell}\nc,64,25 Gbps\n")
            self.assertIn(f'its cell "{cell}" is no bandwidth', " ".join(config["warnings"]))

    def test_columns_that_would_change_nothing_get_none(self):
        for text in (
            "host,nodes,stake\na,1,5\nb,1,3\n",
            "host,cores,cpu,gpus\na,4,Xeon 6148,0\nb,8,EPYC 7763,0\n",
            "host,cores,network,disk,size\na,4,10.0.0.0/24,500 MB/s,16 GiB\nb,8,mainnet,2 GB/s,32 GB\n",
            "host,tflops,gpu\na,4,A100\nb,8,H100\n",
        ):
            self.assertNotIn("may decide", self.run_file(text)[1])


if __name__ == "__main__":
    unittest.main()
