# SPDX-License-Identifier: Apache-2.0
"""A warning about an input stays with every result that depends on this input."""

import sys
import json
import shutil
import subprocess
import unittest
from pathlib import Path

from table_files import HEADER, PROGRAM, InFolder, patients, regions_config, write_csv

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

TRACE = "task_id\thash\trealtime\t%cpu\n1\ta/1\t2ms\t390%\n2\ta/2\t3ms\t390%\n3\ta/3\t-\t-\n"
OF_TRACE = ("dependencies of a workflow", "tasks used several cores", "rows without a time")
METRICS = {"metrics": [{"field": "virtual_time_s"}]}
SMALL = {"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 2}]}


def learning(path):
    data = {"type": "csv", "path": path, "label": "outcome", "ignore": ["hospital"]}
    return SMALL | {"task": {"type": "learning", "data": data, "placement": "iid"}}


def write_patients_with_total(path):
    rows = patients(40)
    return write_csv(path, [HEADER, *rows, ["Total", sum(r[1] for r in rows), sum(r[2] for r in rows), "ill"]])


class Results(InFolder):
    def warnings_of(self, command, config, *words):
        """Returns the warnings of the findings, which the terminal and the page must have too."""
        Path("c.json").write_text(json.dumps(config))
        done = subprocess.run(
            [PROGRAM, command, "c.json", "--out=out", "--force", *words],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        self.printed = done.stdout
        self.assertEqual(done.returncode, 0, self.printed)
        findings = json.loads(Path("out/findings.json").read_text())
        return [finding["clause"] for finding in findings if finding["rank"] == "warning"]

    def assert_shown_once(self, phrases, command, config, *words):
        with self.subTest(command):
            warnings = self.warnings_of(command, config, *words)
            for phrase in phrases:
                self.assertEqual(sum(phrase in warning for warning in warnings), 1, (phrase, warnings))
                self.assertEqual(" ".join(self.printed.split()).count(phrase), 1, self.printed)
                self.assertIn(phrase, Path("out/report.html").read_text())
            shutil.rmtree("out")

    @slow
    def test_every_command_has_those_of_a_log_and_of_data(self):
        Path("trace.txt").write_text(TRACE)
        of_log = self.inspect("trace.txt")[0]
        of_data = learning(write_patients_with_total("rows.csv"))
        of_data["seed"] = 2  # If the total is a test row, the training diverges, which no plan accepts.
        for config, phrases in ((of_log, OF_TRACE), (of_data, ["looks like a total"])):
            Path("base.json").write_text(json.dumps(config))
            sweep = {"base": "base.json", "axes": [{"pointer": "/rounds", "values": [1, 2]}], "repetitions": 2} | METRICS
            self.assert_shown_once(phrases, "run", config, "--threads=1")
            self.assert_shown_once(phrases, "sweep", sweep)
            self.assert_shown_once(phrases, "scale", config, "--nodes=1,2", "--repetitions=1", "--no-advice")
            plan = ("--least", "/miners/0/count=1,2", "--require", "virtual_time_s <= 100", "--seeds=1")
            self.assert_shown_once(phrases, "plan", config, *plan)
            self.assert_shown_once(phrases, "stress", config, "--duration=0.1", "--threads=1")
        self.assert_shown_once(OF_TRACE, "incentives", of_log)

    def test_a_study_names_the_cells_that_have_one(self):
        write_csv("clean.csv", [HEADER, *patients(40)])
        Path("base.json").write_text(json.dumps(learning(write_patients_with_total("total.csv"))))
        axes = [{"pointer": "/task/data/path", "values": ["total.csv", "clean.csv"]}]
        warnings = self.warnings_of("sweep", {"base": "base.json", "axes": axes, "repetitions": 3} | METRICS)
        (warning,) = (text for text in warnings if "looks like a total" in text)
        self.assertRegex(warning, r"^total.csv: .*\[`path = total.csv`\]$")

    def test_the_summary_has_them_wherever_the_files_are(self):
        Path("far").mkdir()
        for path in ("pings.csv", "far/pings.csv"):
            Path(path).write_text("rtt,Oslo,Lima\nOslo,0,0\nLima,0,0\n")
            config = regions_config({"path": path, "unit": "ms"}, ("Oslo", "Lima"))
            config["miners"][0]["speed"] = 2
            self.assertIn("has no unit", self.run_config(config).stderr)
            first, second = self.summary()["warnings"][:2]
            self.assertRegex(first, "^/miners/0/speed has no unit")
            self.assertRegex(second, "^pings.csv: the only latency")
        Path("run/report.html").unlink()
        self.command("report", "run")
        self.assertIn("the only latency", Path("run/report.html").read_text())

    def test_the_guesses_of_inspect_reach_the_result(self):
        pairs = "src,dst,avg\nfra,lon,15\nfra,sgp,16000\nfra,syd,\nlon,sgp,170\nsgp,fra,160\n"
        leak = "x,copy,outcome\n" + "".join(f"{i % 7},{'ab'[i % 2]},{i % 2}\n" for i in range(80))
        for text, phrases in (
            ("hostname,ping,bandwidth\na,12,1000\nb,,100\nc,9,100\n", ["states no unit", "has no value in line 3"]),
            (",fra,lon,nyc\nfra,0,0.015,0.085\nlon,0.015,0,0.072\nnyc,0.085,0.072,0\n", ["states no unit"]),
            (pairs, ["omits 1 region", "but 160 ms back"]),
            ("NODELIST NODES PARTITION STATE CPUS\ncn1 1 batch idle 32\ncn2 1 batch idle 64\n", ["speeds follow"]),
            (leak, ["is ignored, because it"]),
        ):
            Path("a.csv").write_text(text)
            config = self.inspect("a.csv", *(["--as=pings"] if text == pairs else []))[0] | {"rounds": 1}
            self.assertEqual(len(config["warnings"]), 1, config)
            self.assert_shown_once(phrases, "run", config, "--threads=1")

    def test_replaced_values_of_a_topology_reach_the_result(self):
        def network(edges, **options):
            Path("a.gml").write_text(f"graph [ directed 1 node [ id 0 ] node [ id 1 ] {edges} ]")
            return SMALL | {"network": {"type": "graph", "topology": {"path": "a.gml", **options}}}

        bare = 'edge [ source 0 target 1 latency "10 ms" ]'
        whole = bare.replace("]", 'bandwidth "100 Mbit" ]')
        for edges, phrase in (
            (whole + ' edge [ source 1 target 0 bandwidth "10 Mbit" ]', "two unequal directions"),
            (whole + ' edge [ source 0 target 0 latency "50 ms" ]', "to itself are left out"),
            (whole.replace("]", "packet_loss 0.1 ]"), "is not used"),
            (bare, "links took the default bandwidth"),
        ):
            self.assert_shown_once([phrase], "run", network(edges), "--threads=1")
        self.assertNotIn("a.gml", " ".join(self.warnings_of("run", network(bare, bandwidth="3 Mbit/s"))))

    def test_listed_warnings_stay_until_they_are_removed(self):
        config = SMALL | {"warnings": ["the stakes are old"]}
        self.assert_shown_once(["stakes are old"], "scale", config, "--nodes=1,2", "--repetitions=1", "--no-advice")
        self.run_config(config)
        self.assertEqual(self.summary()["warnings"][0], "the stakes are old (from /warnings)")
        stored = json.loads(Path("run/config.json").read_text())
        self.assertEqual(stored["warnings"], config["warnings"])
        self.run_config(stored, "--set=/warnings=[]")
        self.assertNotIn("stakes are old", str(self.summary()))

    def test_a_terminal_gets_them_without_a_result(self):
        self.warnings_of("run", SMALL | {"miners": [{"speed": 2}]}, "--quiet")
        self.assertEqual(self.printed.count("has no unit"), 1)

    def test_the_guessed_ends_of_links_and_a_guessed_label_stay(self):
        rows = [[link, link + 1, 0, 10, 100] for link in range(5)]
        config = self.inspect(write_csv("a.csv", [["id", "u", "v", "latency_ms", "bandwidth_mbps"], *rows]), "--as=links")[0]
        self.assert_shown_once(["taken for the ends of the links"], "run", config, "--rounds=1")
        write_csv("b.csv", [["vote", "blocks", "productivity"], *([row * 7 % 31, row * 5 % 23, row % 3] for row in range(40))])
        self.assert_shown_once(["is to be predicted"], "run", self.inspect("b.csv")[0], "--rounds=1")
        self.assertNotIn("predicted", str(self.inspect("b.csv", "--label=productivity")[0]))

    def test_a_comparison_repeats_those_of_stress_tests(self):
        for name, added in (("a", []), ("b", ["the links are guessed"])):
            Path("c.json").write_text(json.dumps(SMALL | {"warnings": ["the stakes are old", *added]}))
            self.command("stress", "c.json", "--messages=10", f"--out={name}")
        printed = self.command("diff", "a", "b", status=1).stdout
        self.assertRegex(printed, "warning.* the stakes are old")
        self.assertRegex(printed, "warning.*b`?: the links are guessed")

    def test_traces_read_all_spellings_of_dates_and_tell_their_guesses(self):
        def run(spelling, last_day=13, name="Birch"):
            days = [spelling.format(day) for day in (4, 5, 6, last_day)]
            write_csv("t.csv", [["miner", "down_from", "up_at"], ["Alder", *days[:2]], [name, *days[2:]]])
            trace = {"type": "trace", "path": "t.csv", "renumber": True, "shift_times": True, "effect": "pause"}
            task = {"type": "synthetic", "shards": 2, "shard_time": "72 h"}
            self.run_config(SMALL | {"task": task, "faults": {"churn": [trace]}})
            return round(self.summary()["virtual_time_s"] / 86400, 3), str(self.summary().get("warnings"))

        for spelling in ("2025-03-{:02}", "2025/03/{:02}", "{} Mar 2025", "3/{}/2025 2:05 PM", "{}.3.2025"):
            days, warnings = run(spelling)
            self.assertEqual((days, "t.csv" in warnings), (3 + 7, False), spelling)
        self.assertIn("read with the day first", run("{}/3/2025", last_day=12)[1])
        self.assertIn("differ only in case", run("{} Mar 2025", name="ALDER")[1])


class Hints(InFolder):
    def test_a_shipped_config_is_named_with_its_folder(self):
        for command in ("stress", "new"):
            self.assertIn('did you mean "stress/all-to-all"?', self.command(command, "all-to-all", status=2).stderr)

    def test_a_key_is_named_one_level_up_or_down(self):
        for change, pointer in (
            ('/protocol/verification={"type": "audit", "coordinator_speed": 1}', "/protocol/coordinator_speed"),
            ("/protocol/probability=0.1", "/protocol/verification/probability"),
            ("/miners/0/stop_when=1", "/stop_when"),
        ):
            self.assertIn(f'"{pointer}"', self.run_config(SMALL, f"--set={change}", status=2).stderr)


if __name__ == "__main__":
    unittest.main()
