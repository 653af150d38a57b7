# SPDX-License-Identifier: Apache-2.0
"""--out keeps a folder that exists. The arguments are the program, and the library of support/faulty_disk.cpp."""

import itertools
import json
import os
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from needs import needs  # noqa: E402
from releases import stored_folders  # noqa: E402

PROGRAM, FAULTY_DISK = (str(Path(sys.argv.pop(1)).resolve()) for _ in range(2))
NETWORK = {"seed": 1, "rounds": 8, "task": "synthetic", "miners": [{"count": 4}]}
RUN = ("run", "network.json", "--checkpoint-every", "0")
SCALE = ("scale", "network.json", "--nodes", "4", "--no-advice")
PLAN = ("plan", "network.json", "--least", "/miners/0/count=3,4", "--require", "round_s <= 1 h", "--seeds", "2")
OLD = stored_folders("0.9.0")
GROUP = 4321 if os.geteuid() == 0 else max([os.getegid(), *os.getgroups()])
UNSHARE = ["unshare", "--mount", *([] if os.geteuid() == 0 else ["--map-root-user"])]
CAN_MOUNT = shutil.which("unshare") and subprocess.run([*UNSHARE, "true"], check=False).returncode == 0


def identity(folder):
    status = folder.stat()
    return status.st_ino, oct(status.st_mode), status.st_gid


def rights_in(folder):
    return {path: identity(path)[1:] for path in folder.rglob("[!.]*")}


def tables(folder):
    return {file.name: file.read_bytes() for file in folder.glob("*.csv")}


class Folder(unittest.TestCase):
    launcher = ()

    def setUp(self):
        self.scratch = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.scratch)
        (self.scratch / "network.json").write_text(json.dumps(NETWORK))
        self.out = self.scratch / "out"
        self.make_folder(0o2770)

    def make_folder(self, mode):
        shutil.rmtree(self.out, ignore_errors=True)
        self.out.mkdir()
        os.chown(self.out, -1, GROUP)
        self.out.chmod(mode)
        self.before = identity(self.out)

    def call(self, *words, variables=()):
        command = [*self.launcher, "env", *variables, PROGRAM, *words]
        done = subprocess.run(command, cwd=self.scratch, capture_output=True, text=True, check=False, umask=0o022)
        self.assertEqual(identity(self.out), self.before)
        return done

    def complete(self, *words, out="out"):
        done = self.call(*words, "--out", out, "--quiet")
        self.assertEqual(done.returncode, 0, done.stderr)
        return tables(self.scratch / out)

    def disturb(self, *words, prefix, step, by=None):
        """Sends a signal before a rename of a file whose path begins with `prefix`, or lets that rename fail."""
        variables = [f"LD_PRELOAD={FAULTY_DISK}", f"FAULTY_DISK={prefix}", f"FAULTY_CALL=rename:{step}"]
        variables += [f"FAULTY_SIGNAL={by.value}"] if by else []
        return self.call(*words, "--out", self.out, "--quiet", variables=variables)

    def working_folder(self, ending):
        return self.scratch / f"out{ending}"

    def assert_nothing_is_left(self):
        patterns = ("out?*", "out/.*", "out/stakemine*")
        self.assertEqual([path for pattern in patterns for path in self.scratch.glob(pattern)], [])

    def test_each_command_keeps_the_folder(self):
        (self.scratch / "load.json").write_text('{"load": "scatter_gather", "actors": 2, "duration": "1 ms"}')
        commands = (RUN, ("stress", "load.json"), SCALE)
        for command, mode in itertools.product(commands, (0o700, 0o3770)):
            with self.subTest(command=command[0], mode=oct(mode)):
                self.make_folder(mode)
                self.assertTrue(self.complete(*command))
                self.assertTrue(self.complete(*command, "--force"))
                self.assert_nothing_is_left()

    def test_files_get_the_rights_of_a_file_that_is_created_there(self):
        entries = ((1, 7), (4, 7), (32, 0))  # A default access control list: the owner, the group and the others.
        rights = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry, -1) for entry in entries)
        try:
            os.setxattr(self.out, "system.posix_acl_default", rights)
        except OSError:
            self.addCleanup(os.umask, os.umask(0o022))  # Without such lists, the program's umask decides.
        (self.out / "lost+found").mkdir()
        self.complete(*RUN)
        (self.out / "mine").touch()
        self.assertEqual(identity(self.out / "rounds.csv")[1:], identity(self.out / "mine")[1:])

    def test_force_keeps_the_rights_of_what_it_replaces(self):
        for command in (RUN, SCALE, PLAN):
            with self.subTest(command[0]):
                self.make_folder(0o755)
                self.complete(*command)
                for path, mode in zip(self.out.rglob("[!.]*"), itertools.cycle((0o600, 0o640, 0o666))):
                    os.chown(path, -1, GROUP)
                    path.chmod(0o750 if path.is_dir() else mode)
                before = rights_in(self.out)
                self.complete(*command, "--force")
                self.assertEqual(self.call("report", "out").returncode, 0)
                self.assertEqual(rights_in(self.out), before)

    def test_two_dots_after_a_link_lead_above_its_target(self):
        (self.scratch / "far/inner").mkdir(parents=True)
        (self.scratch / "link").symlink_to("far/inner")
        for command in (RUN, SCALE):
            near = self.complete(*command, out=command[0])
            self.assertTrue(self.complete(*command, "--set", "/rounds=3", "--force", out=f"link/../{command[0]}"))
            self.assertEqual(tables(self.scratch / command[0]), near)
        (self.scratch / "far/stakes.csv").write_text("stake\n1\n3\n")
        miners = [{"stake": {"type": "csv", "path": "../stakes.csv", "column": "stake"}}]
        (self.scratch / "link/own.json").write_text(json.dumps(NETWORK | {"miners": miners}))
        self.assertEqual(self.complete("run", "link/own.json"), self.complete("run", "out/config.json", out="again"))

    def test_two_dots_may_follow_a_folder_that_does_not_exist(self):
        self.complete(*RUN, "--history", out="missing/../out")
        self.assertIn("history.csv", tables(self.out))

    @unittest.skipUnless(os.geteuid() == 0, "only root can give a folder to another user")
    def test_an_empty_volume_of_another_user_takes_the_advised_subfolder(self):
        for command in (RUN, SCALE):
            self.make_folder(0o777)
            os.chown(self.out, 4321, -1)
            refused = self.call(*command, "--out", "out")
            self.assertEqual(refused.returncode, 2)
            self.assertIn(f"--out {self.out}/result", refused.stderr)
            self.assertTrue(self.complete(*command, out="out/result"))

    def test_an_interrupted_run_stays_private_and_resumes(self):
        expected = self.complete(*RUN, out="whole")
        for by in (signal.SIGINT, signal.SIGKILL):
            self.make_folder(0o700)
            self.disturb(*RUN, prefix=self.working_folder(".checkpoints"), step=3, by=by)
            self.assertTrue(self.working_folder(".checkpoints").exists())
            self.assertEqual({path.stat().st_mode & 0o77 for path in self.scratch.glob("out*")}, {0})
            self.assertEqual("unfinished" in self.call("report", "out").stderr, by == signal.SIGKILL)
            self.assertEqual(self.complete(*RUN, "--resume"), expected)
            self.assert_nothing_is_left()

    def test_a_run_that_is_killed_while_it_fills_the_folder_does_not_look_finished(self):
        run = ("run", "network.json")
        expected = self.complete(*run, out="whole")
        files = len(list((self.scratch / "whole").iterdir()))
        for step, flags in ((1, []), (files // 2, ["--force"]), (files, ["--resume"])):
            self.complete(*run, "--force", "--rounds", "3", "--history")
            (self.out / "notes").write_text("mine")
            killed = self.disturb(*run, "--force", prefix=f"{self.out}/", step=step, by=signal.SIGKILL)
            self.assertEqual(killed.returncode, -signal.SIGKILL)
            self.assertFalse((self.out / "summary.json").exists())
            self.assertIn("unfinished", self.call("report", "out").stderr)
            self.assertEqual(tables(self.working_folder(".partial-1")), expected)
            self.assertEqual(self.complete(*run, *flags), expected)
            self.assertEqual((self.out / "notes").read_text(), "mine")
            self.assert_nothing_is_left()

    def test_a_failure_names_the_folder_with_the_whole_result(self):
        failed = self.disturb("run", "network.json", prefix=f"{self.out}/", step=2)
        self.assertEqual(failed.returncode, 1)
        self.assertIn(f"the result is in {self.working_folder('.partial-1')}", failed.stderr)
        self.assertEqual(self.call("report", self.working_folder(".partial-1")).returncode, 0)

    def test_a_run_of_an_older_release_is_set_aside_in_private(self):
        for file in (OLD / "interrupted-run").iterdir():
            shutil.copy(file, self.out)
        shutil.copytree(OLD / "interrupted-run.checkpoints", self.scratch / "out.checkpoints")
        self.assertEqual(self.complete("run", OLD / "long.json", "--resume")["rounds.csv"].count(b"\n"), 201)
        self.assertEqual(tables(self.scratch / "out.old-1"), tables(OLD / "interrupted-run"))
        self.assertEqual({path.stat().st_mode & 0o7 for path in self.scratch.glob("out*")}, {0})

    def test_it_may_be_the_current_folder(self):
        self.launcher = (*self.launcher, "env", "--chdir=out")
        for flags in ([], ["--force"]):
            self.complete("run", "../network.json", "--checkpoint-every", "0", *flags, out=".")
        self.assertIn("rounds.csv", tables(self.out))
        self.assert_nothing_is_left()


@needs("the right to mount", CAN_MOUNT)
class MountPoint(Folder):
    launcher = (*UNSHARE, "sh", "-c", 'mount --bind out out && exec "$@"', "-")

    def working_folder(self, ending):
        return self.out / f"stakemine-run{ending}"


if __name__ == "__main__":
    unittest.main()
