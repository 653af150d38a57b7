# SPDX-License-Identifier: Apache-2.0
"""Logs of tasks, from their files to a scaling curve."""

import json
import shlex
import unittest
from pathlib import Path

from table_files import InFolder, column_of

JOBLOG = "Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval\tSignal\tCommand\n" + "".join(
    f'{seq}\t:\t170000000{seq}.125\t{seconds:10.3f}\t0\t0\t{int(seq == 3)}\t0\techo "a, b" {seq}\n'
    for seq, seconds in enumerate((4, 1, 1, 1, 1), 1)
)
SACCT = """JobID|JobName|AllocCPUS|Elapsed|State|ExitCode
7_1|align|1|1-02:00:00|COMPLETED|0:0
7_1.batch|batch|1|1-02:00:00|COMPLETED|0:0
7_1.0|bwa|1|1-01:59:00|COMPLETED|0:0
7_2|align|1|00:30:00|FAILED|1:0
7_3|align|1|00:05:00|RUNNING|0:0
7_[4-9]|align|1|00:00:00|PENDING|0:0
8|sort|1|00:00:00|CANCELLED by 1000|0:0
9|sort|1|01:30:00|COMPLETED|0:0
"""


class Logs(InFolder):
    def propose(self, text, *words):
        Path("log").write_text(text)
        config, said = self.inspect("log", *words)
        return config["task"]["shard_time"], said

    def test_the_job_log_of_parallel(self):
        times, said = self.propose(JOBLOG)
        self.assertEqual(
            times, {"type": "csv", "path": "log", "column": "JobRuntime", "unit": "s", "order_by": "Starttime"}
        )
        self.assertRegex(said, "(?s)5 tasks.*They take 8 s together. The median is 1 s, and the longest 4 s")
        self.assertIn("tasks that failed count with the time that they took: line 4", said)

    def test_steps_and_waiting_jobs_of_slurm_are_no_tasks(self):
        times, said = self.propose(SACCT)
        self.assertEqual(times["column"], "Elapsed")
        self.assertRegex(said, "(?s)3 tasks.*They take 1 d 4 h together")
        self.assertIn("job steps are no tasks, and are left out: lines 3 and 4", said)
        self.assertIn("have not ended are left out: lines 6, 7 and 8", said)

    def test_durations_have_many_forms(self):
        for header, cell in (
            ("duration_ms", "90000"),
            ("time_min", "1.5"),
            ("Wall time (h)", "0.025"),
            ("realtime", "1m 30s"),
            ("took", "1m30.0s"),
            ("elapsed", "01:30.00"),
            ("runtime", "0 days 00:01:30"),
        ):
            times, said = self.propose(f"id,size,{header}\n1,7,{cell}\n2,9,{cell}\n", "--as=tasks")
            self.assertEqual(times["column"], header)
            self.assertIn("the longest 1 min 30 s", said, header)
            self.assertNotIn("guess", said)

    def test_doubts_are_named(self):
        self.assertIn('"s" is a guess', self.propose("task,duration\na,5\nb,7\n")[1])
        self.assertIn("read as minutes and seconds", self.propose("task,duration\na,1:30\nb,2:00\n")[1])
        self.assertIn("rows without a time are left out: line 3", self.propose("task,seconds\na,5\nb,NA\nc,7\n")[1])

    def test_a_time_limit_is_no_duration(self):
        Path("log").write_text("CPUTimeRAW|Timelimit|State\n90|1-00:00:00|COMPLETED\n70|02:00:00|COMPLETED\n")
        self.assertIn("sacct -X -P -o JobID,Elapsed", self.command("inspect", "log", "--as=tasks", status=2).stderr)

    def test_a_bad_cell_gets_one_line(self):
        for cell in ("soon", "-3", "1:75:00", "5 kg", "1.7e9"):
            Path("log").write_text(f"task,seconds\na,5\nb,{cell}\nc,7\n")
            (line,) = self.command("inspect", "log", "--as=tasks", status=2).stderr.splitlines()
            self.assertIn(f'log:3: column "seconds": "{cell}" is not legal; expected a duration', line)


class Replayed(InFolder):
    def replay(self, *words):
        """Returns the times of up to eight tasks, in the order in which the proposal starts them."""
        self.config, self.said = self.inspect(*words)
        self.said_by_run = self.run_config(self.config).stderr
        return [round(seconds, 6) for seconds in column_of("run/miners.csv", "compute_s", float)]

    def assert_times(self, text, expected, *words):
        with self.subTest(text):
            Path("log").write_text(text)
            self.assertEqual(self.replay("log", *words), expected)

    def refusal(self, text, *words):
        Path("log").write_text(text)
        return self.command("inspect", "log", "--as=tasks", *words, status=2).stderr.splitlines()[-1]


def joblog(command="sleep"):
    rows = (f"{seq}\t:\t1700000000.00{seq}\t{s:10.3f}\t0\t0\t0\t0\t{command}\n" for seq, s in ((3, 1), (2, 2), (1, 9)))
    return JOBLOG.splitlines(keepends=True)[0] + "".join(rows)


def aligned(rows, header=True):
    """The output of sacct without -P."""
    if header:
        rows = [("JobID", "Elapsed", "State"), ("-" * 12, "-" * 10, "-" * 10), *rows]

    def cut(cell, width):
        return cell if len(cell) <= width else cell[: width - 1] + "+"

    return "".join(f"{cut(row[0], 12):<12} " + "".join(f"{cut(c, 10):>10} " for c in row[1:]) + "\n" for row in rows)


def array_of(jobs, steps=("", ".batch", ".extern")):
    return [(f"41200577_{job}{step}", "00:10:00", "COMPLETED") for job in jobs for step in steps]


class KnownFormats(Replayed):
    def test_parallel_escapes_nothing(self):
        for command in ('"./my tool" 1', "echo 'a\t1'", 'echo "', "a\0b", "a\nb", "a," * 20):
            self.assert_times(joblog(command), [9, 2, 1])
        self.assertIn("log:5: 3 fields", self.refusal(joblog() + "4\t:\t17"))

    def test_a_config_without_an_order_keeps_that_of_the_rows(self):
        self.assert_times(joblog(), [9, 2, 1])
        del self.config["task"]["shard_time"]["order_by"]
        self.assertIn('add "order_by": "Starttime"', self.run_config(self.config).stderr)
        self.assertEqual(column_of("run/miners.csv", "compute_s", float), [1, 2, 9])

    def test_all_forms_of_sacct_agree(self):
        jobs = [
            ("JobID", "JobName", "Partition", "Elapsed", "State"),
            ("12345678_100", '"a b', "cpu", "00:10:00", "COMPLETED"),
            ("12345678_100.batch", "batch", "", "00:10:00", "COMPLETED"),
            ("12345678_100.0", "bwa", "", "00:09:00", "COMPLETED"),
            ("9", "batch", "cpu", "00:20:00", "FAILED"),
            ("10", "c", "cpu", "00:01:00", "RUNNING"),
        ]
        self.assert_times("".join("|".join(row) + "\n" for row in jobs), [600, 1200])
        self.assert_times("".join("|".join(row[1:]) + "|\r\n" for row in jobs), [600, 1200])
        headless = "".join("|".join(row) + "\n" for row in jobs[1:]).replace('"', "")
        self.assert_times(headless, [600, 1200], "--column=column_4")
        jobs.insert(1, ["-" * 12] * 5)
        lines = ("".join(f"{cell if len(cell) <= 12 else cell[:11] + '+':>12} " for cell in row) for row in jobs)
        self.assert_times("$ sacct\n" + "\n".join(lines), [600, 1200])

    def test_steps_without_an_id_show_in_their_names(self):
        for header in ("JobName|Elapsed", "job name|elapsed"):
            self.assert_times(header + "\nfit|00:01:00\nbatch|00:01:00\nextern|00:01:00\n", [60])
            self.assertIn("steps of srun look like jobs", self.said_by_run)

    def test_sacct_with_start_and_end(self):
        text = (
            "JobID|Start|End\n1|2025-02-28T23:30:00|2025-03-01T00:30:00\n2|2025-02-28T10:00:00|2025-02-28T12:00:00\n"
            "3|2025-02-28T10:00:00|Unknown\n4|None|2025-02-28T10:00:00\n"
        )
        self.assert_times(text, [7200, 3600])
        self.assertIn("ends before it starts", self.refusal(text.replace("03-01", "02-01")))

    def test_nextflow_writes_units_or_milliseconds(self):
        header = "task_id\thash\tscript\tsubmit\tduration\trealtime\n"
        for rows in (
            "2\ta/1\t-\t2025-01-01 10:00:00.200\t5s\t250ms\n1\tb/2\t-\t2025-01-01 10:00:00.100\t2m\t1m 30s\n",
            '2\ta/1\t\n\t"a" b\n\t1735725600200\t5000\t250\n1\tb/2\tc\t1735725600100\t120000\t90000\n',
        ):
            self.assert_times(header + rows, [90, 0.25])

    def test_nextflow_is_known_by_any_of_its_fields(self):
        for more in ("workdir", "hostname", "a_later_field"):
            rows = "".join(f"{i}\tfit\tCOMPLETED\t{ms}\t7\tx\n" for i, ms in enumerate((450, 60000)))
            self.assert_times(f"task_id\tname\tstatus\trealtime\tpeak_rss\t{more}\n{rows}", [0.45, 60])

    def test_scripts_and_environments_of_nextflow_escape_nothing(self):
        script, env = '\n\t\tcut -f "1\t2" a\n\n5\n1\t2\t3\t4\t5\t6\t7\t8\n    ', "A=1\nB=x\ty\n"
        cells = {"name": "fit (a)", "status": "COMPLETED", "script": script, "env": env, "workdir": "/w"}
        for header in (
            "task_id status realtime script env",
            "task_id script status realtime env workdir",
            "task_id env script status realtime",
            "task_id name status realtime script workdir",
            "name script status realtime",
            "script status realtime",
        ):
            rows = (cells | {"task_id": str(i), "realtime": time} for i, time in enumerate(("2s", "1m 3s", "5s")))
            lines = ["\t".join(row[name] for name in header.split()) for row in rows]
            self.assert_times("\n".join([header.replace(" ", "\t"), *lines, ""]), [2, 63, 5])
        self.assertIn('"soon" is not legal', self.refusal("task_id\tscript\trealtime\n1\ta\tsoon\n2\tb\t5s\n"))

    def test_sacct_cuts_long_times_and_ids(self):
        rows = [("7", "10-02:03:00", "COMPLETED"), ("8", "100-00:01:00", "TIMEOUT")]
        self.assert_times(aligned(rows), [871380, 8640060])
        for jobs in ((9, 10, 11), (99, 100, 101)):
            self.assert_times(aligned(array_of(jobs)), [600] * 3)
            self.assertNotIn("warning", self.said_by_run)
        self.assertIn("sacct -X -P", self.refusal(aligned(array_of((999, 1000, 1001)))))
        self.assert_times(aligned(array_of((999, 1000, 1001), steps=[""])), [600] * 3)

    def test_sacct_without_states(self):
        self.assert_times("JobID|Elapsed\n1|00:01:00\n2|00:00:07\n3_[1-4]|00:00:00\n", [60, 7])
        self.assertIn("no column State", self.said_by_run)
        self.assert_times("JobID|Elapsed|End\n1|00:01:00|2025-02-28T10:00:00\n2|00:00:07|Unknown\n", [60])
        self.assertRegex(self.said_by_run, "warning: .*these are 1 of 2")
        self.assertNotIn("no column State", self.said_by_run)

    def test_the_steps_of_a_single_job_are_its_tasks(self):
        steps = (("", 9), (".batch", 9), (".extern", 9), (".0", 2), (".1", 3), (".2", 1), (".3", 2))
        text = "JobID|Elapsed|State\n" + "".join(f"5{step}|00:00:0{s}|COMPLETED\n" for step, s in steps)
        Path("log").write_text(text)
        self.assertCountEqual(self.replay("log"), [2, 3, 1, 2])
        self.assertIn("only one job", self.said_by_run)
        more = "".join(f"5.{step}|00:00:01|COMPLETED\n" for step in range(4, 1200))
        self.assert_times(text + more + "6|00:00:04|COMPLETED\n", [9, 4])
        self.assertIn("each job counts as one task", self.said_by_run)

    def test_sacct_without_a_header(self):
        rows = [
            ("7_1", "cpu", "00:10:00", "COMPLETED"),
            ("7_1.batch", "", "00:10:00", "COMPLETED"),
            ("7_2", "cpu", "00:02:00", "FAILED"),
            ("7_3", "cpu", "00:01:00", "RUNNING"),
        ]
        for kept in (rows, rows[:1] + rows[2:]):
            self.assert_times("".join("|".join(row) + "\n" for row in kept), [600, 120])
            self.assert_times(aligned(kept, header=False), [600, 120])
        self.assert_times("7|1-00:00:00|00:10:00\n8|1-00:00:00|00:02:00\n", [600, 120])
        self.assertRegex(self.said, 'guess that the column "column_3".*--column.*"column_2"')

    def test_snakemake_also_writes_json_lines(self):
        for s in (1, 2):
            Path(f"{s}.jsonl").write_text(json.dumps({"h:m:s": f"0:00:0{s}", "params": {}, "s": s + 0.25}) + "\n")
        self.assertEqual(self.replay("1.jsonl"), [1.25])
        self.assertEqual(self.replay("1.jsonl", "2.jsonl"), [1.25, 2.25])

    def test_snakemake_has_a_file_for_each_task(self):
        texts = {f"{s}.txt": f"s\th:m:s\tmax_rss\n{s}.25\t0:00:0{s}\tNA\n" for s in (1, 2, 3)}
        for name, text in texts.items():
            Path(name).write_text(text)
        self.assertEqual(self.replay(*texts), [1.25, 2.25, 3.25])
        self.assert_times("".join(texts.values()), [1.25, 2.25, 3.25])
        self.assertEqual(self.said_by_run.count("the header"), 1)


class OtherTables(Replayed):
    def test_a_column_counts_by_its_name(self):
        for text in (
            "5\n7\n",
            "file,cost\na,5\nb,7\n",
            "Owner JobStartDate RequestWalltime RemoteWallClockTime\nu 1700000009 900 7\nu 1700000000 900 5\n",
            "task,start_ms,end_ms\na,2000,9000\nb,0,5000\n",
            "task,start,end,duration\na,1700000000,1700000005,5000\nb,1700000001,1700000008,7000\n",
            "task,start,seconds\na,3,7\nb,2,NA\nc,1,5\nTotal,,12\n",
        ):
            self.assert_times(text, [5, 7], "--as=tasks")

    def test_an_unclear_name_gives_a_proposal_and_a_warning(self):
        for column, text in (
            ("render_time", "frame,render_time,node\n1,5,a\n2,7,b\n"),
            ("fit time", "name,size,fit time\na,1,5\nb,2,7\n"),
            ("time", "id,time,fit_time\na,5,1\nb,7,2\n"),
            ("cost", "id,host,cost\n1,a,5\n2,b,7\n"),
            ("spent", "size,host,spent\n1,a,5s\n2,b,7s\n"),
        ):
            self.assert_times(text, [5, 7], "--as=tasks")
            self.assertRegex(self.said, f'warning: log: it is a guess that the column "{column}".*--column')

    def test_one_row_does_not_decide_the_unit(self):
        rows = "".join(f"{i},1700000000,{1700000000 + end},5\n" for i, end in enumerate((5, 5, 90000)))
        self.assert_times("task,start,end,duration\n" + rows, [5, 5, 5])

    def test_a_refusal_names_its_cause(self):
        for text, cause in (
            ("task,state,try_number\na,done,1\nb,done,2\n", '"task", "state" or "try_number"'),
            ("name,ID\na,1\nb,2\n", "--column NAME"),
            ("JobID|State|ExitCode\n1|FAILED|1:0\n", "sacct -X -P -o JobID,Elapsed"),
            ("task,start,end\na,0,500\nb,500,900\n", "--column end"),
            ("task,start,end\na,2025年2月1日 10:00,2025年2月1日 11:00\n", "write them like 2024-03-31"),
            ("task,seconds\n", "has no rows"),
            ("frame,seconds\n1,\n2,\n", 'column "seconds"'),
            ('task,seconds\n"a,5\n', "never closed"),
            ("task,duration\na,PT5S\n", 'such as "PT5S"'),
            ('```json\n[{"seconds": 5}]\n```\n', "code fence"),
        ):
            self.assertIn(cause, self.refusal(text))

    def test_the_printed_command_runs(self):
        line = self.refusal("name;size;fit cost\na;1;5\nb;2;7\n", "--format=separator=;")
        words = shlex.split(line.partition("stakemine inspect")[2].replace("NAME", "'fit cost'"))
        self.assertEqual(self.replay(*words), [5, 7])
        self.assertIn("Not used: name, size.", self.said)
        self.assertIn("The median is 6 s", self.said)

    def test_cores_and_dependencies_get_a_warning(self):
        for name, harmless, other in (("AllocCPUS", 1, 16), ("%cpu", "104.5%", "390%"), ("parents", "[]", "a")):
            for cell in (harmless, other):
                self.assert_times(f"task,seconds,{name}\na,5,{harmless}\nb,7,{cell}\n", [5, 7], "--as=tasks")
                self.assertEqual(f'column "{name}": tasks' in self.said_by_run, cell == other)


class FromLogToCurve(InFolder):
    def test_scale_runs_the_proposal(self):
        Path("log").write_text(JOBLOG)
        Path("job.json").write_text(json.dumps(self.inspect("log", "--as=tasks")[0]))
        self.command("scale", "job.json", "--nodes=1,2,4", "--repetitions=1", "--out=scale")
        # Each shard adds two latencies of 1 ms to the miner that computes it.
        for found, expected in zip(
            column_of("scale/scale.csv", "round_time_s", float), (8.01, 4.008, 4.002), strict=True
        ):
            self.assertAlmostEqual(found, expected, delta=0.01)


if __name__ == "__main__":
    unittest.main()
