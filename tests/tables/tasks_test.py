# SPDX-License-Identifier: Apache-2.0
"""Logs of tasks, from their files to a scaling curve."""

import json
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
        self.assertEqual(times, {"type": "csv", "path": "log", "column": "JobRuntime"})
        self.assertRegex(said, "5 tasks.*\nThey take 8 s together. The median is 1 s, and the longest 4 s")
        self.assertIn("tasks that failed count with the time that they took: line 4", said)

    def test_steps_and_waiting_jobs_of_slurm_are_no_tasks(self):
        times, said = self.propose(SACCT)
        self.assertEqual(times["column"], "Elapsed")
        self.assertRegex(said, "3 tasks.*\nThey take 1 d 4 h together")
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
            ("cost", "90 s"),
        ):
            times, said = self.propose(f"id,size,{header}\n1,7,{cell}\n2,9,{cell}\n", "--as=tasks")
            self.assertEqual(times["column"], header)
            self.assertIn("the longest 1 min 30 s", said, header)
            self.assertNotIn("guess", said)

    def test_doubts_are_named(self):
        self.assertIn('The unit "s" is a guess', self.propose("task,duration\na,5\nb,7\n")[1])
        self.assertIn("read as minutes and seconds", self.propose("task,duration\na,1:30\nb,2:00\n")[1])
        self.assertIn("rows without a time are left out: line 3", self.propose("task,seconds\na,5\nb,NA\nc,7\n")[1])

    def test_a_time_limit_is_no_duration(self):
        Path("log").write_text("CPUTimeRAW|Timelimit|State\n90|1-00:00:00|COMPLETED\n70|02:00:00|COMPLETED\n")
        self.assertIn("has no column of durations", self.command("inspect", "log", "--as=tasks", status=2).stderr)

    def test_a_bad_cell_gets_one_line(self):
        for cell in ("soon", "-3", "1:75:00", "5 kg"):
            Path("log").write_text(f"task,seconds\na,5\nb,{cell}\nc,7\n")
            (line,) = self.command("inspect", "log", "--as=tasks", status=2).stderr.splitlines()
            self.assertIn(f'log:3: column "seconds": "{cell}" is not legal; expected a duration', line)


class FromLogToCurve(InFolder):
    def test_scale_runs_the_proposal(self):
        Path("log").write_text(JOBLOG)
        Path("job.json").write_text(json.dumps(self.inspect("log", "--as=tasks")[0]))
        self.command("scale", "job.json", "--nodes=1,2,4", "--repetitions=1", "--out=scale")
        # Each shard adds two latencies of 20 ms to the miner that computes it.
        for found, expected in zip(column_of("scale/scale.csv", "round_time_s", float), (8.2, 4.16, 4.04), strict=True):
            self.assertAlmostEqual(found, expected, delta=0.01)


if __name__ == "__main__":
    unittest.main()
