# SPDX-License-Identifier: Apache-2.0
"""Tests every command against every guard. A new command needs a row in WRITERS, READERS or WITHOUT_NAMES.

Usage: all_commands_test.py PROGRAM
"""

import importlib.util
import json
import re
import resource
import shutil
import signal
import subprocess
import time
import warnings

from program import LONGEST_S, PROGRAM, ProgramTest, main, needs, some_of
from releases import stored_folders

# The commands that write a folder: their arguments, and more of them that make the work last. A second word
# names another form of a command.
FOREVER = ["--set", "/rounds=1000000"]
MANY_WAYS = {"pointer": "/speed", "range": {"from": 1e9, "to": 2e9, "count": 200}}
WRITERS = {
    "run": (["network.json"], FOREVER),
    "stress": (["network.json", "--messages", "50"], None),
    "sweep": (["grid.json"], ["--set", "/repetitions=20000", "--set", "/keep_runs=none"]),
    "scale": (["network.json", "--nodes", "4", "--repetitions", "1"], ["--repetitions", "20000"]),
    "plan": (
        ["network.json", "--least", "/rounds=1,4", "--require", "virtual_time_s >= 0.1 s", "--seeds", "1"],
        ["--seeds", "10000"],
    ),
    "plan FILE": (["goal.json"], ["--set", "/repetitions=10000"]),
    "incentives": (["network.json"], ["--set", f"/game/deviations/0/axes={json.dumps([MANY_WAYS])}"]),
}
STUDIES = [name for name in WRITERS if name not in ("run", "stress")]

RED = "\x1b[31m\x9b1m\r\x07"
NAME = f"a{RED}\nbroken"
# The other commands that print names. `result` is a run, and NAME a copy of it.
READERS = {
    "whatif": [["network.json", "--vary", "/rounds=1,2", "--seeds", "1", "--out", f"{NAME}.html"]],
    "report": [[NAME], [NAME, "result"], [f"no {NAME}"]],
    "show": [[NAME], ["result", "--miner", "0"], [f"no {NAME}"]],
    "diff": [[NAME, "result"], [f"no {NAME}", "result"]],
    "validate": [["network.json", f"{NAME}.json"], ["network.json", "--set", f"/{NAME}=1"]],
    "explain": [["network.json"]],
    "inspect": [["rows.csv"], [f"{NAME}.csv"], ["rows.csv", "--label", "unknown"], ["rows.csv", f"{NAME}.csv"]],
    "predict": [["result", f"{NAME}.csv", "--out", "new.csv"], ["result", "rows.csv", "--id", NAME + "?"]],
    "calc": [[NAME], ["apportion", "--in", NAME]],
    "hub": [["--url", NAME]],
    "new": [[NAME]],
    "list": [[NAME]],
    "help": [[NAME]],
    "completion": [[NAME]],
}
WITHOUT_NAMES = {"schema", "profile"}  # This program refuses `profile`; tests/system/own_work has one that runs it.
CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\udc80-\udc9f]|^broken", re.MULTILINE)
AWKWARD = 'Anna\'s run $(touch gone) "x"'


def word_of(command):
    return command.split()[0]


def disk_for(size):
    """Returns a function after which no file of a process can have more bytes."""
    return lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))


def network(name):
    idle = {"name": f"idle {name}", "group": name, "set": {"/behavior": "free_rider"}}
    data = {"type": "csv", "path": "rows.csv", "label": f"y {name}"}
    return {
        "description": name,
        "not_modelled": [name],
        "seed": 1,
        "rounds": 2,
        "task": {"type": "learning", "data": data, "placement": {"type": "coordinator", "shards": 8}},
        "miners": [{"name": name, "count": 4}],
        "game": {"deviations": [idle], "repairs": [], "coalitions": False, "dynamics": False, "pairs": 64},
        "runtime": {"threads": 1},
    }


class AllCommands(ProgramTest):
    def assertDictEqual(self, d1, d2, msg=None):
        """Names only the keys that differ, because unittest needs many minutes to compare two pages."""
        self.assertFalse([key for key in d1 | d2 if key not in d1 or key not in d2 or d1[key] != d2[key]], msg)

    def begin(self, name="plain"):
        self.enter_new_folder()
        rows = "".join(f'{row % 2 + row / 50},"{("no", name)[row % 2]}"\n' for row in range(40))
        self.write("rows.csv", f'"x {name}","y {name}"\n{rows}')
        self.write("network.json", network(name))
        axis = {"name": name, "pointer": "/rounds", "values": [1, 2], "labels": ["one", name]}
        sweep = {"base": "network.json", "repetitions": 1, "keep_runs": "all", "metrics": ["bytes"], "axes": [axis]}
        self.write("grid.json", sweep)
        self.write("goal.json", {"base": "network.json", "repetitions": 1, "axes": [axis], "least": "bytes"})

    def each(self, commands, name="plain"):
        for command in some_of(commands, 2):
            self.begin(name)
            yield command

    def make(self, command, *more, out="out", status=0, **options):
        return self.call(word_of(command), *WRITERS[command][0], "--out", out, *more, status=status, **options)

    def files(self, name="out"):
        top = self.folder / name
        return {str(file.relative_to(top)): file.read_bytes() for file in top.rglob("*") if file.is_file()}

    def stop_midway(self, command, how, out="out"):
        """Signals the command once it has done some work."""
        usual, longer = WRITERS[command]
        if longer[0] in usual:
            usual = usual[: usual.index(longer[0])]
        if command == "run":
            longer = [*longer, "--checkpoint-every", "0"]
        journal, checkpoints = self.folder / out / "trials.journal", self.folder / f"{out}.checkpoints"

        def has_worked():
            if command == "run":
                return checkpoints.is_dir() and len(list(checkpoints.iterdir())) > 3
            return journal.exists() and journal.read_bytes().count(b"\n") > 4

        words = [PROGRAM, word_of(command), *usual, *longer, "--out", out]
        with subprocess.Popen(words, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
            end = time.monotonic() + LONGEST_S
            while process.poll() is None and not has_worked() and time.monotonic() < end:
                time.sleep(0.002)
            process.send_signal(how)
            return process.communicate(timeout=LONGEST_S)[1].decode()

    def words_of(self, command):
        """What a shell makes of a printed command."""
        script = f"printf '%s\\0' {command}"
        done = subprocess.run(["bash", "-c", script], cwd=self.folder, capture_output=True, check=True)
        self.assertFalse((self.folder / "gone").exists())
        return done.stdout.decode().split("\0")[:-1]

    def test_the_table_has_every_command(self):
        listed = set(self.call("complete", "--", "", status=0).stdout.split())
        in_table = {*map(word_of, WRITERS), *READERS, *WITHOUT_NAMES}
        self.assertEqual({word for word in listed if word[0] != "-"}, in_table)

    def test_files_of_the_user_stay_in_every_folder(self):
        for command in self.each(WRITERS):
            with self.subTest(command):
                self.make(command)
                written = set(self.files())
                folders = {name.rpartition("/")[0] for name in written}
                mine = {f"{folder}/mine.csv".lstrip("/") for folder in folders}
                mine |= {"sweep.json" if command != "sweep" else "scale.json"}
                for name in mine:
                    self.write(f"out/{name}", "mine")
                for option in ["--force"] if command == "stress" else ["--resume", "--force", "--resume"]:
                    self.make(command, option)
                    found = self.files()
                    self.assertEqual(set(found), written | mine, option)
                    self.assertEqual({found[name] for name in mine}, {b"mine"})
                self.call("report", "out", status=0)

    def test_files_of_the_user_do_not_make_studies_differ(self):
        self.begin()
        self.make("plan FILE")
        shutil.copytree(self.folder / "out", self.folder / "copy")
        for name in ("out/sweep.json", "copy/sweep.json", "out/summary.csv"):
            self.write(name, name)
        self.assertEqual(self.call("diff", "out", "copy", status=0).stdout, "equal\n")

    def test_a_folder_of_the_user_is_refused(self):
        for command in self.each(WRITERS):
            with self.subTest(command):
                (self.folder / "out").mkdir()
                self.write("out/summary.json", "mine")
                self.make(command, "--force", status=2)
                self.assertEqual(self.files(), {"summary.json": b"mine"})

    def test_the_folder_of_another_kind_is_refused_or_replaced_whole(self):
        self.begin()
        for command in WRITERS:
            self.make(command, out=command)
        for old in WRITERS:
            for new in some_of((name for name in WRITERS if name != old), 3):
                with self.subTest(old=old, new=new):
                    out = f"{old}-{new}"
                    shutil.copytree(self.folder / old, self.folder / out)
                    if (old in STUDIES) == (new in STUDIES):
                        self.make(new, "--force", out=out)
                        self.assertEqual(set(self.files(out)), set(self.files(new)))
                    else:
                        self.make(new, "--force", out=out, status=2)
                        self.assertEqual(self.files(out), self.files(old))

    def test_a_sweep_and_a_plan_of_one_file_do_not_continue_each_other(self):
        self.begin()
        for old, new in (("sweep", "plan"), ("plan", "sweep")):
            self.call(old, "goal.json", "--out", old, status=0)
            before = self.files(old)
            self.assertIn("another command", self.call(new, "goal.json", "--out", old, "--resume", status=2).stderr)
            self.assertEqual(self.files(old), before)
        self.assertIn("another command", self.make("sweep", "--part", "1/2", out="plan", status=2).stderr)

    def test_a_plan_does_not_replace_its_base(self):
        self.begin()
        self.make("plan FILE")
        before = self.files()
        refusal = self.make("plan FILE", "--set", "/base=out/meets/config.json", "--force", status=2).stderr
        self.assertIn("has the input", refusal)
        self.assertEqual(self.files(), before)

    def test_work_is_continued_in_a_moved_folder(self):
        self.begin()
        for command in STUDIES:
            self.make(command, out=command)
        self.make("run", out="whole")
        self.make("run", "--checkpoint-every", "0", status=1, preexec_fn=disk_for(500_000))  # The page does not fit.
        first = self.folder
        self.enter_new_folder()
        shutil.copytree(first, self.folder, dirs_exist_ok=True)
        for command in STUDIES:
            with self.subTest(command):
                journal = self.files(command)["trials.journal"]
                self.make(command, "--resume", out=command)
                self.assertEqual(self.files(command)["trials.journal"], journal)
        self.assertNotIn("computed again", self.make("run", "--resume").stderr)
        self.assertIn("already complete", self.make("run", "--resume", out="whole").stderr)
        self.make("run", "--resume", "--seed", "2", out="whole", status=2)

    def test_a_run_of_the_user_stays_where_a_study_keeps_its_own(self):
        for command, name, user_command in (
            ("plan", "fails", "run"),
            ("plan FILE", "fails", "stress"),
            ("sweep", "runs/cell-7-seed-7", "run"),
        ):
            with self.subTest(command):
                self.begin()
                self.make(command)
                self.make(user_command, "--force", out=f"out/{name}")
                before = self.files()
                for option in ("--force", "--resume"):
                    self.assertIn(f"{name}: is yours", self.make(command, option, status=2).stderr)
                self.assertEqual(self.files(), before)

    def test_a_run_from_python_is_the_users_if_it_began_after_the_plan(self):
        self.begin()
        for year, status in ((2000, 0), (9000, 2)):
            self.make("plan", "--resume")
            python = {"command_line": ["python"], "started": f"{year}-01-01T00:00:00Z"}
            self.write("out/meets/manifest.json", self.read("out/meets/manifest.json") | python)
            self.make("plan", "--force", status=status)

    def test_findings_of_the_user_stay_beside_a_study_of_an_earlier_release(self):
        shutil.copytree(stored_folders("0.4.0"), self.folder, dirs_exist_ok=True)
        self.write("sweep/findings.json", "mine")
        refusal = self.call("sweep", "grid.json", "--out", "sweep", "--force", status=2).stderr
        self.assertIn("findings.json: is yours", refusal)

    def test_another_kind_does_not_take_the_name_of_a_users_file(self):
        self.begin()
        self.make("scale")
        for command, name in (("plan", "plan.csv"), ("plan", "meets"), ("incentives", "pairs.csv")):
            with self.subTest(name):
                self.write(f"out/{name}", "mine")
                before = self.files()
                self.assertIn(f"{name}: is yours", self.make(command, "--force", status=2).stderr)
                self.assertEqual(self.files(), before)
                (self.folder / "out" / name).unlink()

    def test_a_users_file_with_the_name_of_an_optional_result_stays(self):
        for command, name in (
            ("run", "results.csv"),
            ("run", "trace.json"),
            ("stress", "model.json"),
            ("plan", "meets/baselines.csv"),
            ("sweep", "failures.csv"),
            ("sweep", "config.json"),
            ("sweep", "runs/cell-0-seed-1/trace.json"),
            ("scale", "failures.csv"),
        ):
            with self.subTest(command=command, name=name):
                self.begin()
                self.make(command)
                self.write(f"out/{name}", "mine")
                before = self.files()
                self.assertIn(f"{name}: is yours", self.make(command, "--force", status=2).stderr)
                if name in ("failures.csv", "meets/baselines.csv"):
                    self.assertIn(f"{name}: is yours", self.make(command, "--resume", status=2).stderr)
                self.assertEqual(self.files(), before)

    def test_a_users_config_stays_beside_the_plan_of_a_sweep_file(self):
        self.begin()
        axis = {"pointer": "/rounds", "values": [1, 2]}
        self.write("goal.json", {"base": "network.json", "repetitions": 1, "least": "bytes", "axes": [axis]})
        self.call("plan", "goal.json", "--out", "out", status=0)
        self.write("out/config.json", "mine")
        self.assertIn("is yours", self.call("plan", "goal.json", "--out", "out", "--force", status=2).stderr)
        self.assertEqual(self.files()["config.json"], b"mine")

    def test_optional_files_that_stakemine_wrote_are_replaced(self):
        self.begin()
        self.make("run", "--trace")
        self.make("run", "--force")
        self.assertNotIn("trace.json", self.files())
        failing = ["--set", '/axes/0={"pointer": "/task/placement/shards", "values": [8, 1000]}']
        for option in ("--force", "--resume"):
            self.make("sweep", *failing, option, out="study", status=1)
        self.assertIn("failures.csv", self.files("study"))
        self.make("sweep", "--force", out="study")
        self.assertNotIn("failures.csv", self.files("study"))

    def test_a_sweep_whose_base_is_in_its_folder_starts_again_also_in_a_copy(self):
        self.begin()
        self.write("network.json", {"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 2}]})
        self.make("sweep")
        shutil.copy(self.folder / "network.json", self.folder / "out/config.json")
        self.write("out/sweep.json", self.read("out/sweep.json") | {"base": str(self.folder / "out/config.json")})
        shutil.copytree(self.folder / "out", self.folder / "copy")
        for out in ("copy", "out"):
            self.call("sweep", "out/sweep.json", "--out", out, "--force", status=0)
        self.assertEqual(self.read("out/config.json"), self.read("network.json"))

    def test_a_study_says_how_to_go_on_after_a_full_disk(self):
        for command in self.each(STUDIES):
            for size in (200, 100_000):  # The journal does not fit, or a page.
                with self.subTest(command, size=size):
                    said = self.make(command, "--force", out=str(size), status=1, preexec_fn=disk_for(size)).stderr
                    self.assertIn("repeat the command with --resume and without --force", said)
                    self.assertNotIn("checkpoint", said)
                    self.make(command, "--resume", out=str(size))

    def test_a_run_says_whether_it_can_go_on_after_a_full_disk(self):
        self.begin()
        full = {"status": 1, "preexec_fn": disk_for(100_000)}
        said = self.make("run", *FOREVER, "--checkpoint-every", "1000", **full).stderr
        self.assertRegex(said, "run.rounds: .*no checkpoint for --resume")
        said = self.make("run", "--force", "--checkpoint-every", "0", **full).stderr
        self.assertRegex(said, "with --resume .* and without --force")

    def test_predict_leaves_no_part_of_its_file_on_a_full_disk(self):
        self.begin()
        self.make("run")
        before = self.files(".")
        self.call("predict", "out", "rows.csv", "--out", "new.csv", status=1, preexec_fn=disk_for(200))
        self.assertEqual(self.files("."), before)
        self.call("predict", "out", "rows.csv", "--out", "new.csv", status=0)
        self.assertEqual((self.folder / "new.csv").read_text().count("\n"), 41)

    def test_a_refusal_advises_only_what_works(self):
        self.begin()
        for command in ("run", "stress", "plan"):
            self.make(command, out=command)
        for command, out, *more in (("run", "plan"), ("run", "plan", "--resume"), ("sweep", "run")):
            self.assertNotRegex(self.make(command, *more, out=out, status=2).stderr, "--force|--resume")
        self.assertIn("replace it with --force", self.make("run", "--resume", out="stress", status=2).stderr)
        self.assertIn("plan: is a study", self.call("report", "run", "plan", status=2).stderr)
        self.assertIn("plam: does not exist", self.call("diff", "plan", "plam", status=2).stderr)

    def test_predict_refuses_a_file_that_it_cannot_create(self):
        self.begin()
        self.make("run")
        before = self.files(".")
        for name, cause in (("rows.csv", "exists already"), ("no/new.csv", "its folder does not exist")):
            refusal = self.call("predict", "out", "rows.csv", "--out", name, status=2).stderr
            self.assertRegex(refusal, f"{name}: {cause}; .* --out")
        self.assertEqual(self.files("."), before)

    def test_a_killed_run_is_called_unfinished(self):
        self.begin()
        self.make("run", out="whole")
        self.stop_midway("run", signal.SIGKILL)
        for words in (("report", "out"), ("diff", "whole", "out/"), ("predict", "out", "rows.csv")):
            self.assertRegex(self.call(*words, status=2).stderr, "this run is unfinished.*--resume")

    def test_an_input_inside_the_output_is_not_replaced(self):
        for command in self.each(WRITERS):
            with self.subTest(command):
                self.make("plan" if command in STUDIES else "run")
                changed = network("plain")
                changed["task"]["start_from"] = "out/meets" if command in STUDIES else "out"
                self.write("network.json", changed)
                before = self.files()
                self.assertIn("has the input", self.make(command, "--force", status=2).stderr)
                self.assertEqual(self.files(), before)

    def test_a_killed_study_opens(self):
        for command in self.each(STUDIES):
            with self.subTest(command):
                self.make(command, out="whole")
                self.stop_midway(command, signal.SIGKILL)
                self.assertIn("unfinished", self.call("report", "out", status=0).stderr)
                self.assertTrue((self.folder / "out" / "report.html").exists())
                self.assertIn("unfinished", self.call("diff", "out", "whole", status=1).stderr)

    @needs("the Python module and pandas", all(map(importlib.util.find_spec, ("stakemine", "pandas"))))
    def test_a_killed_study_opens_in_python(self):
        import stakemine

        for command in self.each(STUDIES):
            with self.subTest(command), warnings.catch_warnings(record=True) as notes:
                warnings.simplefilter("always")
                self.stop_midway(command, signal.SIGKILL)
                self.write("out/scale.json" if command == "sweep" else "out/sweep.json", "mine")
                study = stakemine.open(self.folder / "out")
                self.assertEqual(type(study).__name__.lower(), word_of(command))
                self.assertTrue(notes)
                self.assertTrue(study.summary["interrupted"] if command == "incentives" else len(study.runs) >= 3)

    def test_the_advice_after_ctrl_c_pastes(self):
        for command in self.each(name for name, (_, longer) in WRITERS.items() if longer):
            for out in (AWKWARD, NAME):
                with self.subTest(command=command, out=out):
                    advice = re.search(
                        "with (--resume.*?)( starts .*)?$", self.stop_midway(command, signal.SIGINT, out)
                    )
                    *options, folder = self.words_of(advice[1])
                    self.assertEqual(options, ["--resume", "--out"])
                    self.assertEqual((self.folder / folder).resolve(), (self.folder / out).resolve())

    def test_other_advice_pastes(self):
        self.begin()
        self.make("run", out=AWKWARD)
        refusal = self.make("run", "--resume", "--rounds", "5", out=AWKWARD, status=2).stderr
        start = f"/task/start_from={self.folder.resolve() / AWKWARD}"
        self.assertEqual(self.words_of(refusal.partition(" and add ")[2]), ["--set", start, "--rounds", "3"])
        out = f"{AWKWARD} 2"
        finished = self.make("sweep", "--part", "1/2", out=out).stderr
        self.assertEqual(self.words_of(finished.partition("join them: ")[2]), ["stakemine", "report", out])
        rest = self.words_of(re.search("`(.*)`", self.call("report", out, status=0).stderr)[1])
        self.call(*rest[1:], status=0)
        self.assertEqual((self.folder / out / "sweep.csv").read_text().count("\n"), 3)

    def expect_printable(self, done):
        self.assertIn(done.returncode, (0, 1, 2))
        self.assertNotRegex(done.stdout + done.stderr, CONTROL)

    def test_writers_print_no_control_character(self):
        for command in self.each(WRITERS, NAME):
            with self.subTest(command):
                self.expect_printable(self.make(command, out=NAME))
                self.expect_printable(self.make(command, out=NAME, status=2))
                self.expect_printable(self.call(word_of(command), f"no {NAME}", *WRITERS[command][0][1:], status=2))

    def test_readers_print_no_control_character(self):
        self.begin(NAME)
        self.make("run", out="result")
        self.make("run", "--set", "/description=other", out=NAME)
        shutil.copy(self.folder / "rows.csv", self.folder / f"{NAME}.csv")
        shutil.copy(self.folder / "network.json", self.folder / f"{NAME}.json")
        for command, calls in READERS.items():
            for words in calls:
                with self.subTest(command=command, words=words):
                    self.expect_printable(self.call(command, *words))

    def test_data_keep_the_users_texts(self):
        self.begin(NAME)
        config = json.loads(self.call("inspect", "rows.csv", "--label", f"y {NAME}", status=0).stdout)
        self.assertEqual(config["task"]["data"]["label"], f"y {NAME}")
        self.assertEqual(json.loads(self.make("run", "--json").stdout)["description"], NAME)
        self.assertIn(RED, self.call("predict", "out", "rows.csv", status=0).stdout)

    def test_other_characters_pass_the_filter(self):
        name = "ß€ś😀° " * 3000  # Several of their bytes lie from 0x80 to 0x9F, and the text is longer than a buffer.
        self.begin()
        self.assertIn(name, self.make("run", "--json", "--set", f"/description={name}").stdout)


if __name__ == "__main__":
    main()
