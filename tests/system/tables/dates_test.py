# SPDX-License-Identifier: Apache-2.0
"""A log gives one result, however its dates are spelt, and as CSV or as a workbook."""

import datetime
import random
import unittest
from pathlib import Path

from table_files import InFolder, formatted, write_csv, write_workbook

SPELLINGS = (
    "%Y-%m-%dT%H:%M:%S",
    "%Y-%m-%d %-H:%M:%S +0100",
    "%-m/%-d/%Y %-H:%M:%S",
    "%m/%d/%Y %I:%M:%S %p",
    "%d.%m.%Y %H:%M:%S",
    "%d/%m/%Y %H:%M:%S",
    "%b %d, %Y %H:%M:%S",
)
# With three miners, these take 31 s in the order of their starts, and 51 s in the order of the rows.
TASKS = [("a", 1, 10), ("b", 1, 10), ("c", 11, 10), ("d", 11, 10), ("e", 21, 10), ("f", 21, 10), ("g", 0, 31)]


def after(first, seconds):
    return first + datetime.timedelta(seconds=seconds)


def stored_days(time):
    return (time - datetime.datetime(1899, 12, 30)) / datetime.timedelta(days=1)


class Logs(InFolder):
    def round_s(self, file, miners):
        config, self.said = self.inspect(file)
        config["network"] = {"link": {"latency": 0}}
        config["task"] |= {"shard_size": 0, "result_size": 0}
        config["miners"] = [{"count": miners}]
        self.run_config(config)
        return self.summary()["round_s"]


class Spellings(Logs):
    def test_the_order_and_the_durations_stay(self):
        # Day and month of the second date can be swapped, and its tasks pass midnight.
        for first in (datetime.datetime(2026, 3, 14, 9), datetime.datetime(2026, 3, 4, 23, 59, 45)):
            for spelling in SPELLINGS:
                with self.subTest(first=first, spelling=spelling):
                    starts = [after(first, start).strftime(spelling) for _, start, _ in TASKS]
                    ends = [after(first, start + length).strftime(spelling) for _, start, length in TASKS]
                    names, _, lengths = zip(*TASKS)
                    write_csv("lengths.csv", [("task", "start", "seconds"), *zip(names, starts, lengths)])
                    write_csv("ends.csv", [("task", "start", "end"), *zip(names, starts, ends)])
                    self.assertAlmostEqual(self.round_s("lengths.csv", 3), 31)
                    self.assertAlmostEqual(self.round_s("ends.csv", 3), 31)

    def test_the_days_of_a_spreadsheet_are_named(self):
        write_csv("a.csv", [("task", "start", "end"), ("a", 46095.25, 46095.5), ("b", 46095.5, 46095.625)])
        self.assertIn("may be the days of a spreadsheet", self.command("inspect", "a.csv", status=2).stderr)
        self.assertIn("They take 9 h together", self.inspect("a.csv", "--column", "end")[1])

    def test_a_day_that_does_not_exist_is_refused(self):
        rows = [("a", "2026-02-28 09:00", "2026-02-28 10:00"), ("b", "2026-02-28 09:00", "2026-02-31 09:00")]
        write_csv("a.csv", [("task", "start", "end"), *rows])
        self.assertIn('a.csv:3: column "end": "2026-02-31', self.command("inspect", "a.csv", status=2).stderr)

    def test_the_zero_date_of_a_database_is_a_gap(self):
        rows = [("a", "2026-02-28 09:00", "2026-02-28 09:01"), ("b", "2026-02-28 09:00", "0000-00-00 00:00:00")]
        write_csv("a.csv", [("task", "start", "end"), *rows])
        self.assertAlmostEqual(self.round_s("a.csv", 1), 60)
        self.assertIn("rows without a time are left out: line 3", self.said)

    def test_a_cancelled_job_that_ends_at_its_start_is_no_task(self):
        start = "2026-01-01 10:00"
        rows = [("a", start, "2026-01-01 10:10", "COMPLETED"), ("b", start, start, "CANCELLED")]
        self.assertIn("with 1 task", self.inspect(write_csv("a.csv", [("job", "start", "end", "state"), *rows]))[1])

    def test_jobs_that_never_ran_are_no_tasks(self):
        done = "".join(f"{job}|00:10:00|COMPLETED|2026-03-14T09:00:00\n" for job in (1, 2, 3))
        states = ("DEADLINE", "REVOKED", "BOOT_FAIL", "NODE_FAIL")
        never = "".join(f"{job}|00:00:00|{state}|None\n" for job, state in enumerate(states, 4))
        Path("sacct.txt").write_text("JobID|Elapsed|State|Start\n" + done + never)
        self.assertRegex(self.inspect("sacct.txt")[1], "(?s)never ran.*lines 5, 6, 7 and 8.*with 3 tasks")


class Workbooks(Logs):
    def setUp(self):
        super().setUp()
        self.need_workbooks()

    def test_starts_and_ends_keep_their_fractions(self):
        draw = random.Random(1)
        first = datetime.datetime(2026, 3, 14, 23, 59, 50)
        starts = [after(first, draw.randrange(20000) / 1000) for _ in range(20)]
        rows = [(f"t{i}", start, after(start, draw.randrange(1, 900) / 1000)) for i, start in enumerate(starts)]
        write_csv("a.csv", [("task", "start", "end"), *rows])
        expected = self.round_s("a.csv", 3)
        for digits in (15, 17):
            cells = [(name, *(formatted(f"{stored_days(t):.{digits}g}") for t in times)) for name, *times in rows]
            write_workbook("a.xlsx", [("task", "start", "end"), *cells], formats=["yyyy-mm-dd hh:mm:ss.000"])
            self.assertEqual(self.round_s("a.xlsx", 3), expected)

    def test_a_duration_is_no_date_in_any_format(self):
        for seconds in (0.00025, 90.5, 200000):
            for code in ('d "days" hh:mm:ss', "dd:hh:mm:ss", "[h]:mm:ss", "d.hh:mm"):
                with self.subTest(seconds=seconds, code=code):
                    rows = [(f"t{i}", formatted(seconds / 86400)) for i in range(4)]
                    write_workbook("a.xlsx", [("task", "duration"), *rows], formats=[code])
                    self.assertAlmostEqual(self.round_s("a.xlsx", 1), 4 * seconds)

    def test_the_built_in_times_of_east_asia(self):
        for number in (32, 33, 34, 35, 55, 56):
            with self.subTest(number):
                rows = [(f"t{i}", formatted(90 / 86400)) for i in range(4)]
                write_workbook("a.xlsx", [("task", "duration"), *rows], built_in=[number])
                self.assertAlmostEqual(self.round_s("a.xlsx", 1), 360)


if __name__ == "__main__":
    unittest.main()
