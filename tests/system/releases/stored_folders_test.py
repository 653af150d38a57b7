# SPDX-License-Identifier: Apache-2.0
"""Opens and resumes the folders that each release wrote (write_folders.py). The argument is the program.

If a later release has corrected the result of a stored config, the folder `corrected` has the right figures.
`stored_folders_test.py PROGRAM --update` writes them again. Each change needs a line in docs/reference/upgrading.md.
"""

import csv
import json
import math
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock
import urllib.parse
import urllib.request

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow  # noqa: E402
from needs import skip_without  # noqa: E402
from releases import RELEASES, stored_folders  # noqa: E402
from write_folders import CUTS, PLANS, STUDIES  # noqa: E402

PROGRAM = sys.argv.pop(1)
CORRECTED = pathlib.Path(__file__).resolve().parent / "corrected"
IS_UPDATING = "--update" in sys.argv
RUNS = ["run", "validators", "model", "interrupted-run"]
# These names stated something about a result that a later release has corrected.
CORRECTED_NAMES = {
    # Each round of this run now updates the model.
    **{
        (release, "run"): {("summary.json", "/last_refusal"), ("findings.json", "no update")}
        for release in ("0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0")
    },
    # A wait now names its miner only for a fault or a straggler.
    **{
        ("0.7.0", name): {("summary.json", "/waits/causes/*/miner"), ("summary.json", "/waits/slowest/cause/miner")}
        for name in ("validators", "model")
    },
}
# The only warning of this run blamed the size of copies whose messages were lost.
for release in ("0.6.0", "0.7.0", "0.8.0", "0.9.0"):
    CORRECTED_NAMES.setdefault((release, "run"), set()).update({("findings.json", "warning"), ("summary.json", "/warnings")})
# Today's defaults and draws give these commands results that lack the names: no warning of TCP, no model that diverges
# on unscaled features, and no correct update that is rejected.
NAMES_OF_OLD_DEFAULTS = {
    **dict.fromkeys(("field-plan", "design-plan", "goal-sweep", "advised-scale"), {("findings.json", "warning")}),
    "model": {("findings.json", "this run"), ("findings.json", "outcome")},
    "count-plan": {("findings.json", "verification")},
}
# A stress test has these names only if it lasts long enough, or if the machine is busy.
NAMES_BY_CHANCE = {("findings.json", topic) for topic in ("cpu", "length", "unchecked")} | {
    ("summary.json", f"/cells/*/course/*/{key}") for key in ("elapsed_s", "messages_a_second")
}
# docs/reference/upgrading.md has the step for these names.
REMOVED_NAMES = {
    ("rounds.csv", "vain_s"),
    ("summary.json", "/faults/vain_s"),
    ("summary.json", "/faults/fallen_behind_s"),
}
OTHER_MATH = "was computed with another math library"
NOT_REPEATED = "cannot be repeated"


def stakemine(*arguments, status=0):
    done = subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, check=False)
    if status is not None and done.returncode != status:
        raise AssertionError(f"{arguments}: status {done.returncode}\n{done.stdout}{done.stderr}")
    return done


def read_json(path):
    return json.loads(pathlib.Path(path).read_text())


def read_rows(path):
    with open(path, newline="") as file:
        return list(csv.DictReader(file))


def contents(folder, pattern):
    return {path.name: path.read_bytes() for path in pathlib.Path(folder).glob(pattern)}


def replace_in(path, pattern, text):
    file = pathlib.Path(path)
    file.write_bytes(re.sub(pattern, text, file.read_bytes(), count=1))


def are_close(first, second):
    try:
        return math.isclose(float(first), float(second), rel_tol=1e-9, abs_tol=1e-12)
    except ValueError:
        return False


def lost_names(before, now):
    """The pairs of a file and a name that `diff` finds only in the folder of the older release."""
    done = stakemine("diff", before, now, "--no-events", status=None)
    assert done.returncode in (0, 1), done.stderr
    listed = re.search(r"^names that only the older release has\n((?:  .*\n)+)", done.stdout, re.MULTILINE)
    return {tuple(line.split(maxsplit=1)) for line in listed[1].splitlines()} if listed else set()


def hidden_topics(name):
    """The findings of this folder that a release stored without printing them. They are no longer written."""
    files = (stored_folders(release) / name / "findings.json" for release in RELEASES)
    findings = (finding for file in files if file.exists() for finding in read_json(file))
    return {("findings.json", finding["topic"]) for finding in findings if "shown" in finding}


def command_of(name, out):
    """The command that wrote a folder, with another output folder."""
    words = read_json(f"{name}/manifest.json")["command_line"][1:]
    words[words.index("--out") + 1] = out
    return words


def repeat(name, *more):
    """Repeats the command that wrote a folder, and returns the new folder."""
    stakemine(*command_of(name, f"{name}-again"), *more)
    return f"{name}-again"


def rewrite_rows(path, change):
    rows = [changed for row in read_rows(path) if (changed := change(row))]
    with open(path, "w", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


class Release:
    release = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, "/")
        os.chdir(shutil.copytree(stored_folders(self.release), pathlib.Path(scratch.name) / "folders"))
        stakemine("run", "long.json", "--out", "fresh")
        manifest = read_json("run/manifest.json")
        stored = manifest.get("results_version", 1 if manifest["version"] == "0.1.0" else 2)
        fresh = read_json("fresh/manifest.json")
        self.has_same_version = stored == fresh["results_version"]
        self.stored_math, self.own_math = manifest.get("math_library"), fresh["math_library"]
        self.has_other_math = self.stored_math not in (None, self.own_math)
        self.has_same_results = self.has_same_version and not self.has_other_math

    def assert_opens(self, name):
        """The only message is that of another math library, if this machine has another one than the folder."""
        lines = stakemine("report", name).stderr.splitlines()
        has_other_math = read_json(f"{name}/manifest.json").get("math_library") not in (None, self.own_math)
        self.assertEqual([OTHER_MATH in line for line in lines], [True] if has_other_math else [], lines)

    def assert_same_cells(self, stored, now, *, is_exact=True):
        """Last digits may differ, unless the folder is known to have this machine's math library."""
        needs_same_bits = is_exact and self.stored_math == self.own_math
        self.assertEqual(len(stored), len(now))
        for old_row, new_row in zip(stored, now):
            for column, old in old_row.items():
                new = new_row["idle_wait_s" if column == "vain_s" else column]
                if needs_same_bits or not (column == "digest" or are_close(old, new)):
                    self.assertEqual(old, new, column)

    def test_report_opens_every_folder_unchanged(self):
        for name in [*RUNS, "sweep", "scale", "stress"]:
            with self.subTest(name):
                stored = contents(name, "*.csv")
                self.assert_opens(name)
                self.assertIn("<script", pathlib.Path(name, "report.html").read_text())
                self.assertEqual(contents(name, "*.csv"), stored)
        if os.path.exists("incentives"):
            stakemine("report", "incentives")
        stakemine("report", "run", "fresh", "--out", "both.html")

    def test_the_page_of_a_run_has_the_stored_figures(self):
        stakemine("report", "run")
        page = pathlib.Path("run/report.html").read_text()
        faults = read_json("run/summary.json")["faults"]
        waited = re.search(r'"idle_wait_s": ?([0-9.]+)', page).group(1)
        self.assertEqual(float(waited), faults.get("idle_wait_s", faults.get("vain_s")))

    def update_correction(self, file, before, now):
        file.unlink(missing_ok=True)
        try:
            self.assert_same_cells(before, now)
        except AssertionError:
            self.assertFalse(self.has_same_version, "a result has changed; raise the version of results")
            columns = [column for column in before[0] if column != "digest" and column in now[0]]
            rows = [columns, *([row[column] for column in columns] for row in now)]
            file.write_text("".join(",".join(row) + "\n" for row in rows))

    def test_stored_configs_run_as_before(self):
        for name in ["run", "model"]:
            with self.subTest(name):
                messages = stakemine("run", f"{name}/config.json", "--out", f"{name}-again").stderr
                digests = {read_json(f"{folder}/summary.json")["digest"] for folder in (name, f"{name}-again")}
                if len(digests) == 2 and not self.has_same_version:
                    self.assertIn(NOT_REPEATED, messages)
                before, now = read_rows(f"{name}/rounds.csv"), read_rows(f"{name}-again/rounds.csv")
                corrected = CORRECTED / f"{self.release}-{name}.csv"
                if IS_UPDATING:
                    self.update_correction(corrected, before, now)
                if corrected.exists():
                    self.assert_same_cells(read_rows(corrected), now, is_exact=False)
                else:
                    self.assert_same_cells(before, now)
                difference = stakemine("diff", name, f"{name}-again", status=None)
                self.assertIn(difference.returncode, (0, 1))
                self.assertNotIn("(absent)", difference.stdout)
                self.assertEqual("these releases may give" in difference.stdout, not self.has_same_version)

    def test_no_stored_name_is_lost(self):
        studies = ["sweep", "scale", "stress", *PLANS, *STUDIES]
        for name in filter(os.path.exists, ["run", "validators", "model", *studies]):
            with self.subTest(name):
                corrected = CORRECTED_NAMES.get((self.release, name), set())
                corrected = corrected | NAMES_OF_OLD_DEFAULTS.get(name, set()) | hidden_topics(name)
                lost = lost_names(name, repeat(name)) - corrected - NAMES_BY_CHANCE - REMOVED_NAMES
                for seed in range(4, 12):  # Only some seeds let an attack pass the checks.
                    if name == "run" and lost:
                        lost &= lost_names(name, repeat(name, "--force", f"--seed={seed}"))
                self.assertEqual(lost, set())

    def test_diff_opens_studies(self):
        for name in ["sweep", "scale"]:
            self.assertEqual(stakemine("diff", name, name).stdout, "equal\n")

    def test_a_stored_model_predicts_the_same(self):
        if not os.path.exists("model/model.json"):
            self.skipTest("this release stored no models")
        stakemine("run", "model/config.json", "--out", "again")
        stored = stakemine("predict", "model", "rows.csv").stdout
        self.assertEqual(len(stored.splitlines()), 41)
        again = stakemine("predict", "again", "rows.csv").stdout
        self.assert_same_cells(*(list(csv.DictReader(text.splitlines())) for text in (stored, again)))

    def test_python_opens_runs(self):
        try:
            import stakemine as sm
        except ImportError:
            skip_without(self, "the Python module")
        for name in RUNS:
            run = sm.open(name)
            self.assertEqual(run.digest, read_json(f"{name}/summary.json")["digest"])
            self.assertEqual(len(run.rounds), len(read_rows(f"{name}/rounds.csv")))

    def test_python_opens_studies(self):
        try:
            import stakemine as sm
        except ImportError:
            skip_without(self, "the Python module")
        for name in ["sweep", "scale"]:
            study = sm.open(name)
            self.assertEqual(study.runs["digest"].tolist(), [row["digest"] for row in read_rows(f"{name}/{name}.csv")])
            self.assertEqual(len(study.summary), len(read_rows(f"{name}/summary.csv")))
            self.assertEqual(set(study.tables), {file.stem for file in pathlib.Path(name).glob("*.csv")})
        self.assertEqual(len(sm.open("stress").table), len(read_rows("stress/stress.csv")))
        if pathlib.Path("incentives").exists():
            self.assertEqual(sm.open("incentives").summary, read_json("incentives/summary.json"))
            self.assertEqual(len(sm.open("incentives").tables["pairs"]), len(read_rows("incentives/pairs.csv")))
        if pathlib.Path("killed-sweep/sweep.json").exists():
            with self.assertWarnsRegex(RuntimeWarning, "journal"):
                runs = sm.open("killed-sweep").runs
            self.assertEqual(runs["digest"][0], read_rows("sweep/sweep.csv")[0]["digest"])
        else:
            with self.assertRaisesRegex(sm.ConfigError, "--resume"):
                sm.open("killed-sweep")

    def test_the_hub_lists_runs(self):
        with subprocess.Popen([PROGRAM, "hub", ".", "--port", "0"], stdout=subprocess.PIPE, text=True) as hub:
            try:
                link = hub.stdout.readline().strip()
                request = urllib.request.Request(
                    f"http://127.0.0.1:{urllib.parse.urlsplit(link).port}/api/runs",
                    headers={"Authorization": "Bearer " + link.rsplit("=", 1)[1]},
                )
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
                    listed = json.load(response)["runs"]
            finally:
                hub.terminate()
        for name in RUNS:
            self.assertIn(read_json(f"{name}/summary.json")["digest"], json.dumps(listed))

    def test_runs_resume_and_no_file_is_lost(self):
        for name in ["killed-run", "interrupted-run"]:
            with self.subTest(name):
                checkpoints, tables = contents(f"{name}.checkpoints", "*.checkpoint"), contents(name, "*.csv")
                messages = stakemine("run", "long.json", "--out", name, "--resume").stderr
                self.assertEqual(contents(name, "*.csv"), contents("fresh", "*.csv"))
                self.assertNotRegex(messages, "--force|damaged")
                self.assertEqual("computed again" in messages, os.path.exists(f"{name}.old-1.checkpoints"))
                if not self.has_same_results:
                    self.assertEqual(contents(f"{name}.old-1.checkpoints", "*.checkpoint"), checkpoints)
                    self.assertEqual(contents(f"{name}.old-1", "*.csv"), tables)

    def test_a_complete_run_is_not_repeated(self):
        self.assertIn("already complete", stakemine("run", "faults.json", "--out", "run", "--resume").stderr)

    def test_a_killed_sweep_resumes_and_no_trial_is_lost(self):
        journal = pathlib.Path("killed-sweep/trials.journal").read_bytes()
        messages = stakemine("sweep", "grid.json", "--out", "killed-sweep", "--resume").stderr
        stakemine("sweep", "grid.json", "--out", "fresh-sweep")
        self.assertEqual(contents("killed-sweep", "s*.csv"), contents("fresh-sweep", "s*.csv"))
        self.assertNotRegex(messages, "--force|damaged")
        self.assertEqual("computed again" in messages, not self.has_same_results)
        kept = "killed-sweep/trials.journal" if self.has_same_results else "killed-sweep/old-1/trials.journal"
        self.assertTrue(pathlib.Path(kept).read_bytes().startswith(journal))

    def test_a_study_that_was_computed_again_still_opens(self):
        stored = contents("sweep", "*.csv")
        stakemine("sweep", "grid.json", "--out", "sweep", "--resume")
        kept = "sweep" if self.has_same_results else "sweep/old-1"
        self.assert_opens(kept)
        self.assertEqual(contents(kept, "sweep.csv")["sweep.csv"], stored["sweep.csv"])

    def test_newer_files_are_refused_as_newer(self):
        stakemine("run", "model.json", "--out", "trained")
        replace_in("fresh/manifest.json", rb'"format": \d+', b'"format": 99')
        replace_in("trained/model.json", rb'"format": \d+', b'"format": 99, "a_new_key": 1')
        replace_in("killed-sweep/trials.journal", rb"trials \d+", b"trials 99")
        for checkpoint in pathlib.Path("killed-run.checkpoints").glob("*.checkpoint"):
            replace_in(checkpoint, rb"checkpoint \d+", b"checkpoint 99")
        stored = contents(".", "killed-*/*.[cj]*[tl]")
        for arguments in [
            ["report", "fresh"],
            ["diff", "run", "fresh"],
            ["predict", "trained", "rows.csv"],
            ["report", "killed-sweep"],
            ["sweep", "grid.json", "--out", "killed-sweep", "--resume"],
            ["run", "long.json", "--out", "killed-run", "--resume"],
        ]:
            with self.subTest(arguments):
                messages = stakemine(*arguments, status=2).stderr
                self.assertIn("a newer release", messages)
                self.assertNotRegex(messages, "--force|damaged")
        self.assertEqual(contents(".", "killed-*/*.[cj]*[tl]"), stored)


class ReleaseWithPlans(Release):
    def plans(self):
        """0.4.0 has only the plan of one field."""
        return [name for name in (*PLANS, "count-plan") if os.path.exists(name)]

    def test_plans_open_with_their_answers(self):
        for name in [*self.plans(), *(f"interrupted-{plan}" for plan in self.plans())]:
            with self.subTest(name):
                stored = contents(name, "*.csv"), read_json(f"{name}/summary.json")
                stakemine("report", name)
                self.assertIn("<script", pathlib.Path(name, "report.html").read_text())
                self.assertEqual((contents(name, "*.csv"), read_json(f"{name}/summary.json")), stored)
        for name in self.plans():
            self.assertEqual(stakemine("diff", name, name).stdout, "equal\n")
            self.assert_opens(f"{name}/meets")

    def test_python_opens_plans(self):
        try:
            import stakemine as sm
        except ImportError:
            skip_without(self, "the Python module")
        for name in self.plans():
            self.assertEqual(len(sm.open(name).tables["plan"]), len(read_rows(f"{name}/plan.csv")))

    def test_unfinished_plans_resume_and_no_trial_is_lost(self):
        for name in self.plans():
            whole = read_rows(f"{repeat(name)}/plan.csv")
            for folder in pathlib.Path().glob(f"*ed-{name}"):
                with self.subTest(folder.name):
                    journal = (folder / "trials.journal").read_bytes()
                    messages = stakemine(*command_of(name, folder), "--resume").stderr
                    self.assertEqual(read_rows(folder / "plan.csv"), whole)
                    self.assertNotRegex(messages, "--force|damaged")
                    kept = folder if self.has_same_results else folder / "old-1"
                    self.assertTrue((kept / "trials.journal").read_bytes().startswith(journal))


class ReleaseWithOldNames:
    """These folders have keys and metrics that releases up to 0.15.0 accepted, such as `take`, `weighs` and `vain_s`."""

    def test_they_open_unchanged(self):
        for name in ("majority-run", "majority-scale", "majority-sweep", "old-names-run", "old-names-sweep"):
            with self.subTest(name):
                stored = contents(name, "*.csv")
                self.assert_opens(name)
                self.assertIn("<script", pathlib.Path(name, "report.html").read_text())
                self.assertEqual(contents(name, "*.csv"), stored)
                self.assertRegex(stakemine("diff", name, name).stdout, "^equal")

    def test_a_stored_config_gets_the_names_of_today(self):
        shutil.copy("weighed.json", "sweep/stored-base.json")
        replace_in("sweep/manifest.json", rb'"sweep.json"', b'"stored-base.json"')
        for out, stored in (("again", "old-names-run/config.json"), ("base", "sweep/stored-base.json")):
            stakemine("run", stored, "--out", out)
            config = read_json(f"{out}/config.json")
            self.assertEqual(config["protocol"]["reputation"]["applies_to"], ["allocation", "aggregation"])
            self.assertEqual(config["stop_when"], "idle_wait_s >= 100 s")

    def test_a_majority_of_replicated_copies_is_not_repeated_with_another_rule(self):
        messages = stakemine("run", "majority-run/config.json", "--out", "again", status=2).stderr
        self.assertRegex(messages, f"(?s)verification.*{NOT_REPEATED}")

    def test_a_users_config_is_told_the_names_of_today(self):
        self.assertIn("applies_to", stakemine("validate", "weighed.json", status=2).stderr)
        self.assertIn("verification", stakemine("validate", "copies.json", status=2).stderr)
        messages = stakemine("validate", "network.json", "--set", "/stop_when=vain_s >= 1 s", status=2).stderr
        self.assertIn('"idle_wait_s"', messages)

    def test_a_users_sweep_is_told_the_metrics_of_today(self):
        for old, new in (("vain_s", "idle_wait_s"), ("fallen_behind_s", "reordering_s")):
            pathlib.Path("old-metric.json").write_text(json.dumps(read_json("grid.json") | {"metrics": [old]}))
            self.assertIn(new, stakemine("sweep", "old-metric.json", "--out", "again", status=2).stderr)

    def test_a_history_that_only_its_release_can_repeat_names_that_release(self):
        release = read_json("majority-run/manifest.json")["version"]
        messages = stakemine("show", "majority-run", "--round", "1", status=2).stderr
        self.assertIn(f"run it again with --history in release {release}", messages)


class ReleaseWithAllStudies(ReleaseWithPlans):
    def test_finished_studies_keep_their_answers(self):
        for name in STUDIES:
            with self.subTest(name):
                stored = contents(name, "*.csv"), contents(name, "*.json")
                self.assert_opens(name)
                self.assertIn("<script", pathlib.Path(name, "report.html").read_text())
                self.assertEqual((contents(name, "*.csv"), contents(name, "*.json")), stored)

    def test_unfinished_studies_resume_or_say_why_they_start_again(self):
        for name, command in STUDIES.items():
            whole = repeat(name)
            for folder in (pathlib.Path(f"{cut}-{name}") for cut in CUTS):
                with self.subTest(folder.name):
                    journal = (folder / "trials.journal").read_bytes()
                    messages = stakemine(*command, "--out", folder, "--threads", "1", "--resume").stderr
                    self.assertEqual(stakemine("diff", folder, whole).stdout, "equal\n")
                    self.assertEqual("computed again" in messages, not self.has_same_results)
                    kept = folder if self.has_same_results else folder / "old-1"
                    self.assertTrue((kept / "trials.journal").read_bytes().startswith(journal))


class ReleaseWithPlainRuns(ReleaseWithAllStudies):
    """Each config plain-KIND.json leaves a default unwritten that 0.16.0 has changed. plain-KIND is its run."""

    def plain_runs(self, *, without=()):
        names = sorted(file.stem for file in pathlib.Path().glob("plain-*.json"))
        self.assertEqual(len(names), 15)
        return [name for name in names if name not in without]

    def times_of(self, folder):
        return [row["virtual_time_s"] for row in read_rows(f"{folder}/rounds.csv")]

    def test_plain_runs_keep_the_defaults_that_they_ran_with(self):
        for name in self.plain_runs():
            with self.subTest(name):
                self.assert_opens(name)
                status = 2 if name == "plain-buffer" else 0  # The median of one update is refused.
                messages = stakemine("run", f"{name}/config.json", "--out", f"{name}-again", status=status).stderr
                if name in ("plain-buffer", "plain-audit", "plain-clients"):  # A seed draws other audits and clients.
                    self.assertIn(NOT_REPEATED, messages)
                    continue
                self.assert_same_cells(read_rows(f"{name}/rounds.csv"), read_rows(f"{name}-again/rounds.csv"))
                has_corrected_figure = name == "plain-leave"  # The causes of its waits are divided differently.
                self.assertTrue(self.has_other_math or (NOT_REPEATED in messages) == has_corrected_figure, messages)

    def test_a_complete_plain_run_is_known_by_its_unchanged_config(self):
        # Today, plain-table.json gets other stakes from its table, so it describes another network.
        refusals = {"plain-time": "reference_speed", "plain-table": "exists already"}
        for name in self.plain_runs():
            with self.subTest(name):
                status = 2 if name in refusals else 0
                messages = stakemine("run", f"{name}.json", "--out", name, "--resume", status=status).stderr
                self.assertIn(refusals.get(name, "already complete"), messages)

    def test_a_plain_run_is_not_taken_for_that_of_another_config(self):
        for change in ("/miners/0/stake=2", "/consensus/timeout_step=1s"):
            with self.subTest(change):
                command = ["run", "plain-leader.json", "--set", change, "--out", "plain-leader", "--resume"]
                self.assertIn("exists already", stakemine(*command, status=2).stderr)

    def test_the_stored_base_of_a_sweep_gets_the_same_defaults(self):
        for name in self.plain_runs(without=["plain-buffer"]):
            with self.subTest(name):
                shutil.copy(f"{name}.json", "sweep/stored-base.json")
                shutil.copy("owners.csv", "sweep")
                stakemine("run", "sweep/stored-base.json", "--out", f"{name}-base")
                stakemine("run", f"{name}/config.json", "--out", f"{name}-again")
                self.assertEqual(read_rows(f"{name}-base/rounds.csv"), read_rows(f"{name}-again/rounds.csv"))

    def test_only_the_files_that_a_manifest_lists_get_the_old_defaults(self):
        shutil.copy("plain-star.json", "plain-star/mine.json")
        stakemine("run", "plain-star/mine.json", "--out", "mine")
        stakemine("run", "plain-star.json", "--out", "today")
        self.assertEqual(self.times_of("mine"), self.times_of("today"))
        self.assertNotEqual(self.times_of("mine"), self.times_of("plain-star"))

    def test_a_study_of_a_stored_config_has_its_defaults(self):
        sweep = {"base": "plain-star/config.json", "axes": [], "repetitions": 1, "metrics": ["virtual_time_s"]}
        pathlib.Path("of-stored.json").write_text(json.dumps(sweep))
        stakemine("sweep", "of-stored.json", "--out", "of-stored")
        (trial,) = read_rows("of-stored/sweep.csv")
        self.assertTrue(are_close(trial["virtual_time_s"], self.times_of("plain-star")[-1]))

    def test_a_killed_sweep_opens_although_its_config_is_refused_today(self):
        # It has the median of one update, ambiguous thousands, and a row that begins with "#".
        stakemine("sweep", "buffers.json", "--out", "today", status=2)
        stakemine("report", "killed-refused-sweep")
        self.assertIn("<script", pathlib.Path("killed-refused-sweep/report.html").read_text())

    def test_a_stored_sweep_says_how_it_is_repeated(self):
        self.assertIn("--set /base=stored-base.json", stakemine("sweep", "sweep/sweep.json", "--out", "today").stderr)
        stakemine("sweep", "sweep/sweep.json", "--set", "/base=stored-base.json", "--out", "again")
        self.assert_same_cells(read_rows("sweep/sweep.csv"), read_rows("again/sweep.csv"))

    def test_a_changed_config_is_no_failed_repeat(self):
        self.assertNotIn(NOT_REPEATED, stakemine("run", "plain-star/config.json", "--seed", "9", "--out", "9").stderr)


def slow_repeats(tests):
    """Marks the tests that repeat whole studies as slow. Those that open the folders always run."""
    names = (
        "test_no_stored_name_is_lost",
        "test_unfinished_plans_resume_and_no_trial_is_lost",
        "test_unfinished_studies_resume_or_say_why_they_start_again",
    )
    return {name: slow(getattr(tests, name)) for name in names if hasattr(tests, name)}


for release in RELEASES:
    kinds = (
        ("plain-star", ReleaseWithPlainRuns),
        ("goal-sweep", ReleaseWithAllStudies),
        ("field-plan", ReleaseWithPlans),
        ("run", Release),
    )
    tests = next(tests for folder, tests in kinds if (stored_folders(release) / folder).exists())
    class_name = "Release_" + release.replace(".", "_")
    old_names = (ReleaseWithOldNames,) if (stored_folders(release) / "old-names-run").exists() else ()
    members = {"release": release} | ({} if release == RELEASES[-1] else slow_repeats(tests))
    globals()[class_name] = type(class_name, (*old_names, tests, unittest.TestCase), members)


class Comparison(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, "/")
        os.chdir(shutil.copytree(stored_folders("0.7.0"), pathlib.Path(scratch.name) / "folders"))

    def test_a_planted_loss_of_each_kind_of_name_is_found(self):
        now = repeat("model")
        replace_in(f"{now}/findings.json", rb'"training loss"', b'"loss"')
        replace_in(f"{now}/summary.json", rb'"lost_share"', b'"lost"')
        rewrite_rows("model/miners.csv", lambda row: row | {"old_quota": "1"})
        planted = {("findings.json", "training loss"), ("summary.json", "/lost_share"), ("miners.csv", "old_quota")}
        self.assertLessEqual(planted, lost_names("model", now))
        self.assertLessEqual(planted, lost_names(now, "model"))

    def test_names_that_a_release_adds_are_no_difference(self):
        stakemine("scale", "network.json", "--nodes", "4,8", "--repetitions", "1", "--no-advice", "--out", "new")
        shutil.copytree("new", "old")
        added = "parallel_efficiency"
        rewrite_rows("old/scale.csv", lambda row: {key: row[key] for key in reversed(row) if key != added})
        rewrite_rows("old/summary.csv", lambda row: row if row["measure"] != added else None)
        self.assertIn(added, stakemine("diff", "old", "new", status=1).stdout)
        replace_in("old/manifest.json", rb'"version": "[^"]*"', b'"version": "0.7.0"')
        self.assertEqual(stakemine("diff", "old", "new").stdout, "equal\n")
        rewrite_rows("old/scale.csv", lambda row: row | {"messages": "7"} if row["nodes"] == "8" else row)
        text = stakemine("diff", "old", "new", status=1).stdout
        self.assertRegex(text, r"1 line differs.* line 3 \(nodes = 8\); cells that differ: 1 of \d\n +messages +7 ")

    def test_between_releases_only_the_trials_decide(self):
        stakemine("scale", "network.json", "--nodes", "4,8", "--repetitions", "2", "--no-advice", "--out", "new")
        shutil.copytree("new", "old")
        rewrite_rows("old/summary.csv", lambda row: row | {"mean": repr(1.001 * float(row["mean"] or 0))})
        self.assertIn("summary.csv", stakemine("diff", "old", "new", status=1).stdout)
        replace_in("old/manifest.json", rb'"version": "[^"]*"', b'"version": "0.8.0"')
        self.assertEqual(stakemine("diff", "old", "new").stdout, "equal\n")

    def test_the_threads_of_a_scaling_study_are_no_difference(self):
        for threads in ("1", "2"):
            stakemine("scale", "network.json", "--nodes", "4", "--no-advice", "--threads", threads, "--out", threads)
        self.assertRegex(stakemine("diff", "1", "2").stdout, r"(?s)/threads/0.*equal")

    def test_only_the_content_of_an_input_is_a_difference(self):
        shutil.copy("rows.csv", "moved.csv")
        for out, path in (("first", "rows.csv"), ("second", "moved.csv")):
            stakemine("run", "model.json", "--set", f"/task/data/path={path}", "--out", out)
        self.assertRegex(stakemine("diff", "first", "second").stdout, r"(?s)changes\s+no\s+result.*equal")
        replace_in("moved.csv", rb"\n\d", b"\n1")
        stakemine("run", "model.json", "--set", "/task/data/path=moved.csv", "--out", "third")
        self.assertNotRegex(stakemine("diff", "first", "third", status=1).stdout, r"changes\s+no\s+result")

    def test_a_sweep_that_was_joined_from_parts_equals_the_whole(self):
        sweep = ("sweep", "grid.json", "--set", "/base=network.json", "--set", "/repetitions=1")
        stakemine(*sweep, "--out", "whole")
        for part in ("1/2", "2/2"):
            stakemine(*sweep, "--out", "parts", "--part", part)
        self.assertIn("not joined", stakemine("diff", "whole", "parts", status=2).stderr)
        stakemine("report", "parts")
        self.assertEqual(stakemine("diff", "whole", "parts").stdout, "equal\n")


@unittest.skipUnless("STAKEMINE_IMITATED_SYSTEM" in os.environ, "ctest names the library that imitates other math")
class LatestReleaseOnAnotherMachine(Release, unittest.TestCase):
    release = RELEASES[-1]

    def setUp(self):
        library = os.environ["STAKEMINE_IMITATED_SYSTEM"]
        imitation = unittest.mock.patch.dict(os.environ, LD_PRELOAD=library, IMITATED="other_math")
        imitation.start()
        self.addCleanup(imitation.stop)
        super().setUp()
        self.assertTrue(self.has_other_math)

    def test_a_folder_with_the_hash_of_this_machine_gets_no_warning_about_math(self):
        self.assertIn(OTHER_MATH, stakemine("report", "run").stderr)
        replace_in("run/manifest.json", self.stored_math.encode(), self.own_math.encode())
        self.assertNotIn(OTHER_MATH, stakemine("report", "run").stderr)


if __name__ == "__main__":
    unittest.main(argv=[__file__, "-k", "*.Release_*_run_as_before"] if IS_UPDATING else None)
