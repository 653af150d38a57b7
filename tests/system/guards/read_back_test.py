# SPDX-License-Identifier: Apache-2.0
"""Every command reads back what a run has written. Usage: read_back_test.py PROGRAM

`run` and `report` make a run's page with one function, `render_report`. `read_run_directory` must therefore restore all
that the page shows.
"""

import sys
import http.client
import json
import pathlib
import re
import subprocess

from program import PROGRAM, ProgramTest, main, some_of

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow

CONFIGS = pathlib.Path(__file__).resolve().parents[3] / "configs"
TASK = {"type": "synthetic", "shards": 40, "shard_work": "1 Mflop"}
DATA = {"type": "make_classification", "n_samples": 600, "n_features": 10}
# Without their units, the reader would doubt all these values.
UNLIKELY = {
    "rounds": 2,
    "task": TASK,
    "miners": [
        {
            "speed": {"type": "lognormal", "median": "400 kflop/s", "sigma": 0.5},
            "bandwidth": {"type": "explicit", "values": ["56 kbit/s", "1 Mbit/s"]},
            "latency": {"type": "uniform", "minimum": "500 ms", "maximum": "2 s"},
        }
    ],
}


def shipped_networks():
    """The networks in `images` and `hospitals` need data that do not come with the program."""
    return [path for folder in (".", "networks", "large", "sizing", "incentives") for path in networks_in(folder)]


def networks_in(folder):
    return [path for path in sorted((CONFIGS / folder).glob("*.json")) if "task" in json.loads(path.read_text())]


def few_rounds(config):
    """A run must have a whole epoch, and each round that its config names."""
    return max([2, *map(int, re.findall(r'"(?:rounds_per_epoch|round)": (\d+)', config.read_text()))])


class StoredRunTest(ProgramTest):
    def run_into(self, folder, *words):
        return self.call("run", *words, "--out", folder, "--threads", "1", status=0)

    def page_data(self, folder):
        page = (self.folder / folder / "report.html").read_text()
        return json.loads(re.search(r'id="data">([^<]*)<', page)[1])

    def expect_same_page(self, folder):
        before = self.page_data(folder)
        (self.folder / folder / "report.html").unlink()
        self.expect_known_warnings(self.call("report", folder, status=0), [])
        after = self.page_data(folder)
        self.assertEqual([key for key in {*before, *after} if before.get(key) != after.get(key)], [])

    def expect_known_warnings(self, done, known):
        for line in re.findall("^warning: .*", done.stderr, re.MULTILINE):
            self.assertTrue(any(text in line for text in known), line)

    def expect_read_back(self, *words):
        self.run_into("a", *words, "--seed", "1")
        self.run_into("b", *words, "--seed", "2")
        self.run_into("again", "a/config.json")
        first, second, again = (self.read(f"{folder}/summary.json") for folder in ("a", "b", "again"))
        known = first.get("warnings", [])
        with self.subTest(command="run"):
            self.assertEqual(again["digest"], first["digest"])
            self.assertEqual([text for text in again.get("warnings", []) if text not in known], [])
        with self.subTest(command="report"):
            self.expect_same_page("a")
        with self.subTest(command="show"):
            self.expect_known_warnings(self.call("show", "a", status=0), known)
        with self.subTest(command="diff"):
            done = self.call("diff", "a", "b", status=1)
            self.assertNotIn("cannot be repeated", done.stdout)
            self.expect_known_warnings(done, known + second.get("warnings", []))


class ReadBack(StoredRunTest):
    @slow
    def test_shipped_networks(self):
        networks = shipped_networks()
        self.assertGreater(len(networks), 30)
        always = {"asynchronous", "private-clinics", "stake-mine", "validators"}
        for config in networks:
            if config.stem in always or config in some_of(networks, 3):
                with self.subTest(config=str(config.relative_to(CONFIGS))):
                    self.enter_new_folder()
                    self.expect_read_back(str(config), "--rounds", str(few_rounds(config)))

    def test_contributions(self):
        config = {
            "rounds": 30,
            "task": {"type": "learning", "data": DATA, "placement": "iid"},
            "miners": [{"count": 8}, {"behavior": "sign_flip"}],
            "incentives": {"reward": "contribution"},
        }
        self.expect_read_back(self.write("net.json", config))
        self.assertEqual(len(self.page_data("a")["scatter"]["contribution"]), 9)

    def test_more_rounds_than_a_run_keeps(self):
        self.expect_read_back(self.write("net.json", {"rounds": 5000, "task": TASK, "miners": [{"count": 2}]}))

    def test_unlikely_parameters_keep_their_units(self):
        self.expect_read_back(self.write("net.json", UNLIKELY))
        self.expect_known_warnings(self.call("validate", "a/config.json", status=0), [])
        self.assertNotRegex(self.call("scale", "net.json", "--nodes", "2", status=0).stderr, "no unit|without a unit")
        self.assertEqual(self.read("a/config.json")["miners"][0]["bandwidth"]["values"], ["56 kbit/s", 1e6])

    def test_parameters_that_were_stored_without_units(self):
        for folder in ("old", "new"):
            self.run_into(folder, self.write("net.json", UNLIKELY))
        config = self.read("old/config.json")
        config["miners"][0]["speed"]["median"] = 400000
        self.write("old/config.json", config)
        self.assertNotIn("unit", self.call("show", "old", status=0).stderr)
        self.call("diff", "old", "new", status=0)
        self.assertIn("median has no unit", self.call("validate", self.write("own.json", config), status=0).stderr)

    def test_diff_repeats_the_noise_of_the_stored_runs(self):
        for rounds in ("6", "3"):
            self.run_into(rounds, "private-clinics", "--rounds", rounds)
        self.assertIn("differs: 1\nfirst event that differs\n", self.call("diff", "6", "3", status=1).stdout)

    def test_a_folder_of_another_kind_is_named(self):
        self.write("rows.csv", "x\n1\n")
        self.run_into("run", self.write("net.json", UNLIKELY))
        self.call("stress", "stress/burst", "--messages", "100", "--nodes", "2", "--out", "stress", status=0)
        self.assertIn("is a stress test", self.call("show", "stress", status=2).stderr)
        self.assertIn("is a stress test", self.call("predict", "stress", "rows.csv", status=2).stderr)
        self.assertIn("has stored no model", self.call("predict", "run", "rows.csv", status=2).stderr)


class LargeFiles(StoredRunTest):
    def test_results_with_more_columns_than_an_input_may_have(self):
        data = {**DATA, "n_samples": 10, "n_features": 70000, "test_share": 0}
        self.expect_read_back("stake-mine-demo", "--set", f"/task/data={json.dumps(data)}")
        self.assertGreaterEqual(self.page_data("a")["results_columns"], 70000)

    def test_damaged_results_are_refused(self):
        self.run_into("a", "stake-mine-demo")
        for text, words in [
            ("", "no header"),
            ("a,b\n1,2\n3", "results.csv:3: 1 fields"),
            ("a,b\n" + "1," * 10**6, "results.csv:2: more fields"),
            ("," * 10**6, "two columns are named"),
            ('a,"b\n', "never closed"),
            ("a\n" + "1" * 2**21, "a field of more than"),
        ]:
            self.write("a/results.csv", text)
            self.assertIn(words, self.call("report", "a", status=2).stderr)

    def start_hub(self):
        """Returns a function that sends a request, and returns the status and the content of the response."""
        hub = subprocess.Popen([PROGRAM, "hub", ".", "--port", "0"], cwd=self.folder, stdout=subprocess.PIPE, text=True)
        self.addCleanup(hub.communicate)
        self.addCleanup(hub.terminate)
        port, token = re.search(r":(\d+)/\?token=(\S+)", hub.stdout.readline()).groups()

        def request(path, body=None):
            connection = http.client.HTTPConnection("localhost", int(port))
            self.addCleanup(connection.close)
            headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
            text = body and json.dumps(body, separators=(",", ":"))
            connection.request("POST" if body else "GET", f"/api/{path}", text, headers)
            response = connection.getresponse()
            return response.status, json.load(response)

        return request

    def test_the_hub_edits_miners_that_are_listed_singly(self):
        request = self.start_hub()
        for count in (3100, 10000):
            miners = [{"name": f"miner {i}", "stake": 1 + i, "speed": f"{1 + i % 3} Gflop/s"} for i in range(count)]
            self.run_into(str(count), self.write("net.json", {"rounds": 1, "task": TASK, "miners": miners}))
            status, found = request(f"config?from={count}")
            self.assertEqual(status, 200)
            status, answer = request("try", {"config": found["config"], "within_s": 100})
            self.assertEqual((status, answer["digest"]), (200, self.read(f"{count}/summary.json")["digest"]))
        for numbers in (10**6, 10**7):
            self.write("3100/config.json", '{"miners": [' + "1," * numbers + "1]}")
            self.assertEqual(request("config?from=3100")[0], 413)


if __name__ == "__main__":
    main()
