# SPDX-License-Identifier: Apache-2.0
"""Runs the cases of a GoogleTest program under an emulator, and leaves out those that take too long there."""

import os
import re
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path


@dataclass
class Outcome:
    passed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    too_slow: list[str] = field(default_factory=list)
    failed: dict[str, str] = field(default_factory=dict)  # the output of each case

    def names(self):
        return [*self.passed, *self.skipped, *self.too_slow, *self.failed]


def cpu_seconds(process):
    fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def cases_in(log):
    """Returns the name and the output of each case that has started."""
    parts = re.split(r"\[ RUN      \] (\S+)\n", log.read_text(errors="replace"))
    return list(zip(parts[1::2], parts[2::2], strict=True))


def watch(process, log, limit_s):
    """Waits for the program. If a case needs more CPU time than the limit, ends the program and returns its name."""
    current, began_s = None, 0.0
    while True:
        try:
            process.wait(timeout=0.5)
            return None
        except subprocess.TimeoutExpired:
            cases = cases_in(log)
        if cases and cases[-1][0] != current:
            current, began_s = cases[-1][0], cpu_seconds(process)
        elif cases and cpu_seconds(process) - began_s > limit_s:
            process.kill()
            process.wait()
            return current


def run_cases(command, limit_s):
    """One process runs many cases, since the emulator starts slowly. After a crash or a slow case, another goes on."""
    outcome = Outcome()
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder, "log")
        while True:
            others = "--gtest_filter=-" + ":".join(outcome.names())
            with log.open("w") as output:
                process = subprocess.Popen([command, others], stdout=output, stderr=output, cwd=folder)
            slow = watch(process, log, limit_s)
            cases = cases_in(log)
            for name, text in cases:
                if f"[       OK ] {name} " in text:
                    outcome.passed.append(name)
                elif f"[  SKIPPED ] {name} " in text:
                    outcome.skipped.append(name)
                elif ": Failure\n" in text or slow is None or name != cases[-1][0]:
                    outcome.failed[name] = text
                elif name == slow:
                    outcome.too_slow.append(name)
            if process.returncode == 0:
                return outcome
            if not cases or (slow is None and not outcome.failed):
                outcome.failed["outside of the cases"] = log.read_text(errors="replace")
                return outcome
