# SPDX-License-Identifier: Apache-2.0
"""Each line that `scale` decides on describes its own file, and that file stays usable."""

import sys
from pathlib import Path
import re
import shlex
import subprocess
import unittest

from study_case import PROGRAM, StudyCase

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))

from few_cases import slow

TASK = {"type": "synthetic", "shards": 600, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0}
FLEET = {"rounds": 1, "task": TASK, "miners": [{"count": 8}, {"count": 2, "speed": "11 Gflop/s"}]}
STAR = {
    "rounds": 1,
    "task": TASK | {"shards": 160, "result_size": "20 MB"},
    "miners": [{"count": 10}],
    "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s"}},
}
CRASHES = FLEET | {
    "miners": [{"count": 10}],
    "faults": {"churn": [{"type": "exponential", "up": "3 min", "down": "1 min"}]},
    "protocol": {"deadline": "1 h"},
}
# Sixty miners need 20 s a round. Two hundred and forty need 5 s, and end before the partition begins.
PARTITION = {
    "rounds": 6,
    "task": TASK | {"shards": 1200},
    "miners": [{"name": "near", "count": 40}, {"name": "far", "count": 20}],
    "faults": {"partitions": [{"groups": ["far"], "from": 45, "until": 105}]},
    "protocol": {"deadline": 30},
}
BLOBS = {"type": "make_blobs", "n_samples": 200, "n_features": 8, "centers": 4, "cluster_std": 4, "standardize": True}
DESCENT = {"type": "federated_averaging", "batch_size": 4, "learning_rate": 0.01}
TRAINING = {
    "rounds": 2,
    "task": {"type": "learning", "data": BLOBS, "placement": "iid", "training": DESCENT},
    "miners": [{"count": 4, "speed": "1 Mflop/s"}],
}


class Case(StudyCase):
    def scale(self, network, nodes, *words, start="--force", status=0):
        """Returns the standard output with its layout. `notes` has the standard error."""
        self.write("network.json", network)
        command = [PROGRAM, "scale", "network.json", f"--nodes={nodes}", "--threads=1", "--out=out", start, *words]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, encoding="utf-8", check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        self.notes = " ".join(done.stderr.split())
        return done.stdout

    def flat(self, *arguments):
        return " ".join(self.scale(*arguments).split())

    def digest(self, *words):
        self.call("run", *words, "--out=run", "--force")
        return self.read("run/summary.json")["digest"]


class Lines(Case):
    def test_the_written_config_with_the_printed_size_and_settings_gives_the_digest_of_each_file(self):
        files = set()
        for network, nodes, *words in [
            (FLEET, "10,20"),
            (STAR, "10,80"),
            (FLEET | {"task": TASK | {"result_size": "50 MB"}, "protocol": {"dispatch": {"chunk": 1}}}, "10"),
            (CRASHES, "10"),
            (FLEET | {"protocol": {"dispatch": {"queue": "shared", "chunk": 100, "prefetch": 4}}}, "10"),
            (TRAINING, "4", "--target=0.7", "--repetitions=1"),
        ]:
            printed = self.scale(network, nodes, *words)
            of_target = re.findall(r"`(/\w+=[^`]*)`", " ".join(printed.split()))
            lines = re.findall(r"(?ms)^(?:Decision|With [a-z -]+): (\d+) nodes(.*?)^  \S+ run (\S+)$", printed)
            for size, text, file in lines:
                with self.subTest(text):
                    settings = re.findall(r"(?m)^  (/\S+=.*?)(?:  |$)", text)
                    self.assertEqual(len({setting.partition("=")[0] for setting in settings}), len(settings))
                    self.assertIn(f"with {len(settings)} change" if settings else ", as written", " ".join(text.split()))
                    counts = [group["count"] for group in network["miners"]]
                    sizes = [f"/miners/{i}/count={count * int(size) // sum(counts)}" for i, count in enumerate(counts)]
                    changes = [f"--set={change}" for change in (*sizes, *settings, *of_target)]
                    self.assertEqual(self.digest("network.json", *changes), self.digest(file))
                    files.add(file)
            for part in self.page_data("out")["result"]["parts"]:
                if part["topic"] == "settings":
                    self.assertEqual([row for row in part["rows"] if row[2].startswith("another ")], [])
        self.assertEqual(files, {"out/decision.json", "out/decision-trade-off.json", "out/decision-hardware.json"})

    def test_the_bottleneck_of_the_written_config_stands_above_the_decision(self):
        above, _, below = self.flat(FLEET, "10,20", "--verbose").partition("Decision: 20 nodes")
        self.assertRegex(above, r"Bottleneck at 20 nodes: .* \(3.0× as fast without it\), as written\. $")
        self.assertNotIn("Bottleneck", below)
        self.assertIn("20 nodes as written, with one limit removed", below)
        first, second = self.read("out/findings.json")[:2]
        self.assertEqual((first["topic"], second["topic"]), ("decision", "limit"))

    def test_the_page_gets_title_sentence_and_command_of_a_line_apart(self):
        self.scale(STAR, "80", "--repetitions=1")
        parts = self.page_data("out")["result"]["parts"]
        line = next(part for part in parts if part["topic"] == "hardware")
        self.assertEqual(line["title"], "With more hardware")
        self.assertRegex(line["text"], "^80 nodes, ")
        stored = next(finding for finding in self.read("out/findings.json") if finding["topic"] == "hardware")
        self.assertEqual(stored["clause"], f"With more hardware: {line['text']}")
        calls = {part["text"]: part["python_call"] for part in parts if part["topic"] == "command"}
        self.assertEqual(calls["stakemine run decision-hardware.json"], 'sm.run(study.designs["hardware"])')

    def test_the_end_of_the_range_is_named(self):
        self.assertIn("the largest size that you listed", self.flat(FLEET, "10,20"))
        self.assertNotIn("the largest size", self.flat(FLEET, "20"))
        self.assertNotIn("the largest size", self.flat(STAR, "30,120", "--repetitions=1"))

    def test_a_fault_that_comes_too_late_is_named(self):
        def said(**faults):
            network = FLEET | {"miners": [{"name": "all"}], "faults": faults, "protocol": {"deadline": 100}}
            return self.flat(network, "20", "--repetitions=1")

        # Twenty miners need 30 s.
        cut = {"groups": ["all"], "from": 45, "until": 50}
        self.assertIn("end after 30 s, before `/faults/partitions/0` begins at 45 s", said(partitions=[cut]))
        losses = {"windows": [{"from": 1, "until": 2, "rate": 0}, {"from": 3, "until": 900, "rate": 0}]}
        self.assertIn("before `/faults/loss/windows/1` ends at 900 s", said(loss=losses))
        self.assertNotIn("runs end after", said(partitions=[cut | {"from": 5, "until": 6}]))

    def test_a_study_without_advice_names_the_sizes_that_miss_a_fault(self):
        warning = "the runs end before `/faults/partitions/0` begins at 45 s; use more `--rounds` [240 nodes]"
        self.assertIn("warning: " + warning, self.flat(PARTITION, "60,240", "--no-advice"))
        self.assertIn(warning, self.page_data("out")["answer_basis"].replace("The runs", "the runs"))
        self.assertNotIn("runs end", self.flat(PARTITION, "60,240", "--no-advice", "--rounds=30"))

    @slow
    def test_a_change_that_saves_no_time_has_a_reason(self):
        said = self.flat(PARTITION, "60,240", "--repetitions=1")
        self.assertRegex(said, r"Decision: 240 nodes, ([\d.]+ s) a round, with 1 change \(as written: \1\)")
        reason = "The change saves no time in these runs, but retries protect against your faults"
        lost = self.table("curve")[0]["lost work"]
        self.assertIn(f"{reason}: at 60 nodes, the lost work falls from {lost} to 0 %.", said)
        self.assertIn(f"{reason}. ", self.flat(PARTITION, "240", "--repetitions=1"))
        self.assertRegex(self.flat(PARTITION, "60", "--repetitions=1"), f"In return: .*lost work 0 % instead of {lost}")
        self.assertNotIn("no time in these runs", self.flat(FLEET, "20", "--repetitions=1"))

    def test_the_verdict_above_the_best_design_so_far_is_on_the_config_as_written(self):
        self.scale(FLEET, "10,20", "--repetitions=1")
        runs = self.text("out/trials.journal").splitlines(keepends=True)
        self.write("out/trials.journal", "".join(runs[: len(runs) // 2]))
        self.call("report", "out")
        answer = self.page_data("out")["answer"]
        self.assertRegex(answer, r"^Fastest of these sizes, as written: 20 nodes, 30 s\. Best so far, not confirmed: ")

    def test_the_table_and_the_lines_have_one_unit_of_time(self):
        # As written, the slow miners need 600,000 s at 10 nodes, and 3,000 s at 2,000.
        network = FLEET | {"task": TASK | {"shards": 6000, "shard_work": "1 Tflop"}}
        said = self.flat(network, "10,20,2000", "--repetitions=1")
        self.assertIn("(as written: 3,000 s)", said)
        self.assertEqual(set(re.findall(r"\d (ms|s|min|h|d)\b", said.partition("Decision")[0])), {"s"})
        self.assertEqual(self.page_data("out")["time_units"]["round_time_s"], 1)

    def test_a_line_has_the_error_rate_of_the_table(self):
        miners = [{"count": 9}, {"count": 1, "behavior": "lazy"}]
        audits = {"verification": {"type": "audit", "probability": 1e-9}}
        said = self.flat(FLEET | {"miners": miners, "protocol": audits}, "10", "--repetitions=1")
        self.assertEqual(self.table("curve")[0]["error rate"], "10.0 %")
        self.assertIn("The error rate is 10.0 %.", said)
        self.assertNotIn("wrong or unused", said)

    def test_a_size_that_only_sometimes_reaches_the_target_has_a_time(self):
        self.scale(TRAINING, "4", "--target=0.92", "--no-advice", "--rounds=4")
        runs = self.rows("out/scale.csv")
        reached = sum(bool(run["time_to_target_s"]) for run in runs)
        total_s = sum(float(run["time_to_target_s"] or run["virtual_time_s"]) for run in runs)
        self.assertIn(reached, range(1, 5))
        expected = f"{1e3 * total_s / reached:.3g} ms ({reached} of 5 seeds)"
        self.assertEqual(self.table("curve")[0]["time to 92 %"], expected)

    def test_the_limits_cause_no_notes_on_the_users_table(self):
        self.write("nodes.csv", "latency,bandwidth\n" + "".join(f"{row} ms,{row}0 Mbit/s\n" for row in range(1, 5)))
        table = {"path": "nodes.csv", "latency": "latency", "bandwidth": "bandwidth"}
        said = self.flat(STAR | {"miners": [{"table": table}]}, "2,4", "--repetitions=1")
        self.assertNotIn("replaces the column", said + self.notes)

    def test_the_help_names_the_search_and_has_an_example(self):  # tests/system/manual/help_test.py runs it.
        said = self.call("scale", "--help")
        self.assertRegex(said, r"search for the best size and settings.* Examples: .* scale .* run sizes/decision.json")

    def test_an_idle_group_is_named(self):
        miners = [{"name": "servers", "count": 2, "speed": "1 Tflop/s"}, {"name": "phones", "count": 8}]
        said = self.flat(FLEET | {"miners": miners}, "10", "--repetitions=1")
        self.assertIn("80.0 % of the miners are idle, among them the whole group `phones`.", said)

    @slow
    def test_probing_is_not_listed_beside_heartbeats(self):
        miners = [{"count": 16}, {"count": 4, "speed": "20 Gflop/s"}]
        protocol = {"deadline": "1 h", "dispatch": {"chunk": 100, "heartbeat": True}}
        network = CRASHES | {"rounds": 3, "task": TASK | {"shards": 2000}, "miners": miners, "protocol": protocol}
        said = self.flat(network, "20")
        self.assertIn("/protocol/dispatch/queue=guided", said)
        self.assertNotIn("/protocol/dispatch/probe", said)

    def test_a_study_that_lacks_its_last_run_has_only_one_answer(self):
        self.scale(FLEET | {"rounds": 3}, "10,20", "--repetitions=1")
        self.write("out/trials.journal", "".join(self.text("out/trials.journal").splitlines(keepends=True)[:-1]))
        self.call("report", "out")
        topics = {part["topic"] for part in self.page_data("out")["result"]["parts"]}
        self.assertEqual(len(topics & {"decision", "best so far"}), 1)


class Files(Case):
    def miners_from_file(self):
        self.write("stakes.csv", "stake\n" + "".join(f"{row + 1}\n" for row in range(10)))
        return [{"stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}]

    def assert_run_after_move(self, file):
        before = self.digest(file)
        self.folder = self.folder.rename(self.folder.with_name("moved"))
        self.assertEqual(self.digest(file), before)

    def test_a_decision_runs_after_its_project_has_moved(self):
        self.scale(FLEET | {"miners": self.miners_from_file()}, "10", "--repetitions=1")
        self.assert_run_after_move("out/decision.json")

    def test_the_base_of_the_advice_runs_in_another_folder(self):
        self.scale(FLEET | {"miners": self.miners_from_file()}, "10", "--repetitions=1")
        self.write("copy.json", self.text("out/advice-base-10.json"))
        self.assertEqual(self.digest("copy.json"), self.digest("out/advice-base-10.json"))

    def test_only_the_fields_that_name_a_file_become_relative(self):
        path = str((self.folder / "stakes.csv").resolve())
        self.scale(FLEET | {"description": path, "miners": self.miners_from_file()}, "10", "--repetitions=1")
        decided = self.read("out/decision.json")
        self.assertEqual((decided["description"], decided["miners"][0]["stake"]["path"]), (path, "../stakes.csv"))

    def test_a_table_of_miners_stays_a_table(self):
        self.write("fleet.csv", "stake\n" + "".join(f"{row + 1}\n" for row in range(10)))
        self.scale(FLEET | {"miners": [{"table": {"path": "fleet.csv", "stake": "stake"}}]}, "10", "--repetitions=1")
        group = self.read("out/decision.json")["miners"][0]
        self.assertEqual((group["table"]["path"], group.get("stake")), ("../fleet.csv", None))

    def test_the_project_may_be_the_folder_of_the_config(self):
        self.write("network.json", FLEET | {"miners": self.miners_from_file()})
        project, self.folder = self.folder, self.folder.with_name("elsewhere")
        self.folder.mkdir()
        self.call("scale", project / "network.json", "--nodes=10", "--repetitions=1", "--out", project / "out")
        self.folder = project
        self.assert_run_after_move("out/decision.json")

    def test_resume_keeps_a_config_that_the_user_has_changed(self):
        self.scale(STAR, "80", "--repetitions=1")
        written = self.text("out/decision.json")
        self.scale(STAR, "80", "--repetitions=1", start="--resume")
        self.assertNotRegex(self.notes, "changed|your version")
        for number, nodes in ((1, "80"), (2, "10")):
            self.write("out/decision.json", f"{written}\n{number}")
            self.scale(STAR, nodes, "--repetitions=1", start="--resume")
            self.assertIn(f"your version is now decision.old-{number}.json", self.notes)
            self.assertEqual(self.text(f"out/decision.old-{number}.json"), f"{written}\n{number}")
            self.assertEqual(len(list(self.folder.glob("out/decision.old-*"))), number)
            self.assertEqual(self.read("out/decision.json")["miners"][0]["count"], self.decided()["nodes"])

    def test_resume_keeps_a_decision_of_the_user_and_an_edited_table(self):
        self.scale(FLEET, "10", "--no-advice")
        self.write("out/decision.json", "mine")
        self.write("out/fits.csv", self.text("out/fits.csv") + "my row\n")
        self.scale(FLEET, "10", "--no-advice", start="--resume")
        self.assertEqual(self.text("out/decision.old-1.json"), "mine")
        self.assertTrue(self.text("out/fits.old-1.csv").endswith("my row\n"))

    def test_resume_names_a_changed_config_beside_changed_sizes(self):
        self.scale(FLEET, "10", "--no-advice")
        self.scale(FLEET | {"rounds": 2}, "20", "--no-advice", start="--resume", status=2)
        self.assertIn("(changed since: nodes, threads and repetitions; config)", self.notes)

    def test_a_plan_prints_the_command_for_its_answer(self):
        self.write("a.json", STAR)
        axis = {"pointer": "/miners/0/count", "values": [5, 10, 20]}
        self.write("goal.json", {"base": "a.json", "axes": [axis], "least": "bytes", "require": ["round_s <= 20 s"]})
        for words in (["goal.json"], ["a.json", "--least=/miners/0/count=1,20", "--require=round_s <= 20 s"]):
            said = self.call("plan", *words, "--out=my plan", "--force")
            self.call(*shlex.split(re.search(r" answer \S+ (run .*) report ", said)[1]), "--out=run", "--force")
            self.assertLessEqual(self.read("run/summary.json")["round_s"], 20)
        said = self.call("plan", "goal.json", "--require=round_s <= 1 s", "--out=my plan", "--force", status=1)
        self.assertNotIn("config.json", said)


if __name__ == "__main__":
    unittest.main()
