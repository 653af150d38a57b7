# SPDX-License-Identifier: Apache-2.0
"""No machine and no stake is lost because a name repeats, or because one cell is odd."""

import unittest
from pathlib import Path

from table_files import InFolder, column_of


class Case(InFolder):
    def values(self, column, text, kind=float):
        Path("a.csv").write_text(text)
        config, self.said = self.inspect("a.csv", "--as", "nodes")
        self.run_config(config)
        return column_of("run/miners.csv", column, kind)

    def processors(self, text):
        return [speed / 1e9 for speed in self.values("speed_flops", text)]


class Machines(Case):
    def test_rows_that_differ_in_anything_else_all_count(self):
        for other, first, second in (
            ("gpu_index", 0, 1),
            ("ip", "10.0.0.1", "10.0.0.2"),
            ("serial", "A17", "A18"),
            ("purchase_date", "2024-03-01", "2025-06-01"),
            ("cluster", "east", "west"),
            ("gpu_name", "A100", "A100"),
        ):
            with self.subTest(other):
                text = f"host,{other},tflops\nn1,{first},19.5\nn1,{second},19.5\nn2,{first},8\n"
                self.assertEqual(sum(self.values("speed_flops", text)), 47e12)
                self.assertIn("3 rows have only 2 names", self.said)

    def test_rows_that_differ_only_in_a_partition_or_a_time_count_once(self):
        for other, first, second in (("partition", "short", "long"), ("seen", "2025-01-01", "2025-01-02")):
            with self.subTest(other):
                text = f"host,{other},cores\nn1,{first},4\nn1,{second},4\nn2,{first},8\n"
                self.assertEqual(self.processors(text), [4, 8])

    def test_a_row_for_each_gpu_stays_beside_a_partition(self):
        text = "host,partition,gpu_index,tflops\nn1,gpu,0,10\nn1,gpu,1,10\n"
        self.assertEqual(self.values("speed_flops", text), [1e13, 1e13])


class OddCells(Case):
    def test_kinds_of_gpus_add_up(self):
        text = 'host,gpus\na,4x RTX 3090\nb,"2x A100, 6x V100"\nc,2x A100 + 1x T4\nd,"gpu:a100:2,gpu:t4:3"\n'
        self.assertEqual(self.processors(text), [4, 8, 3, 5])

    def test_the_median_stands_in_for_an_odd_cell(self):
        for column, odd in (("gpus", "A100 (broken)"), ("gpus", ""), ("gpus", "2x16"), ("cores", "2x Xeon")):
            with self.subTest(column=column, odd=odd):
                self.assertEqual(self.processors(f"host,{column}\na,1\nb,{odd}\nc,4\nd,8\n"), [1, 4, 4, 8])
                self.assertIn(f'column "{column}" has no value in line 3', self.said)

    def test_a_gap_in_the_counts_is_one_machine(self):
        self.assertEqual(self.processors("type,count,cores\nsmall,,8\nmedium,3,32\nlarge,2,96\n"), [8, *[32] * 3, 96, 96])
        self.assertIn('column "count" has no value in line 2', self.said)

    def test_another_text_in_the_counts_is_refused(self):
        Path("a.csv").write_text("type,count,cores\nsmall,5-6,8\nmedium,3,32\nlarge,2,96\n")
        self.assertIn('a.csv:2: column "count": "5-6" is not legal', self.command("inspect", "a.csv", status=2).stderr)


class Deposits(Case):
    def test_the_deposits_of_a_staker_add_up(self):
        for text in (
            "staker,amount\nalder,32\nbirch,5\nalder,32\n",
            "name,stake\nalder,60\nbirch,5\nalder,4\n",
            "node,time,amount\nalder,2025-01-01,32\nbirch,2025-01-01,5\nalder,2025-01-02,32\n",
            "validator,delegator,stake\nalder,x,32\nbirch,x,5\nalder,y,32\n",
        ):
            with self.subTest(text):
                self.assertEqual(self.values("stake", text), [64, 5])
                self.assertEqual(column_of("run/miners.csv", "name"), ["alder", "birch"])

    def test_namesakes_and_snapshots_are_not_added(self):
        for other, first, second in (("operator_address", "x1", "x2"), ("epoch", 1, 2)):
            with self.subTest(other):
                text = f"moniker,{other},tokens\nalder,{first},30\nalder,{second},40\n"
                self.assertEqual(self.values("stake", text), [30, 40])
                self.assertIn('add up its stakes with "sum_by"', self.said)

    def test_snapshots_withdrawals_and_other_tokens_are_not_added(self):
        for header, first, second in (
            ("epoch,staker,staked_amount", 1, 2),
            ("snapshot_date,staker,amount", "2026-01-01", "2026-01-02"),
            ("type,staker,amount", "deposit", "withdraw"),
            ("token,staker,amount", "ETH", "USDC"),
        ):
            with self.subTest(header):
                self.assertEqual(self.values("stake", f"{header}\n{first},alder,30\n{second},alder,20\n"), [30, 20])
                self.assertIn("2 rows have only 1 name", self.said)

    def test_a_negative_amount_is_refused(self):
        Path("a.csv").write_text("staker,amount\nalder,100\nbirch,5\nalder,-80\n")
        self.assertIn('a.csv:4: column "amount": is negative', self.command("inspect", "a.csv", status=2).stderr)

    def test_other_values_come_from_the_first_row_after_the_filters(self):
        rows = "a,1,t1,ok,10 ms\nb,2,t2,ok,20 ms\na,4,t3,ok,30 ms\na,4,t3,ok,30 ms\nb,8,t4,failed,1 ms\n,16,t5,ok,5 ms\n"
        Path("a.csv").write_text("name,stake,tx,status,latency\n" + rows + ",32,t6,ok,6 ms\n")
        table = {"path": "a.csv", "where": {"status": "ok"}, "distinct": "tx", "sum_by": "name"}
        self.run_config({"rounds": 1, "task": "synthetic", "miners": [{"table": table}]})
        self.assertEqual(column_of("run/miners.csv", "stake", int), [5, 2, 16, 32])
        self.assertEqual(column_of("run/miners.csv", "latency_s", float), [0.01, 0.02, 0.005, 0.006])


if __name__ == "__main__":
    unittest.main()
