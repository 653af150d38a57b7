# SPDX-License-Identifier: Apache-2.0
"""`inspect` tells logs of outages and of jobs from other kinds, and `--column` gives any column any role."""

import shlex
import unittest
from pathlib import Path

from table_files import InFolder, column_of

OUTAGES = "1,east,2025-01-03 04:00,2025-01-03 04:30\n2,west,2025-01-04 10:00,2025-01-04 11:30\n"
JOBS = "2025-03-01 10:00,2025-03-01 12:00,fit.py,1,16\n2025-03-02 09:00,2025-03-02 10:00,plot.py,4,8\n"
# Each header names the roles of its rows.
TABLES = {
    "nodes": ("name,stake,speed,bandwidth,rtt,region", "a,5,2 Tflop/s,1 Gbit/s,20 ms,n\nb,9,1 Tflop/s,5 Mbit/s,8 ms,s\n"),
    "kinds": ("count,cores", "3,16\n2,4\n"),
    "gpus": ("name,gpus,upload,download", "a,8,1 Gbit/s,2 Gbit/s\nb,2,5 Mbit/s,9 Mbit/s\n"),
    "links": ("latency,to,bandwidth,from", "5 ms,b,1 Gbit/s,a\n9 ms,c,10 Mbit/s,b\n"),
    "pings": ("rtt,from,to", "50 ms,a,b\n90 ms,a,c\n30 ms,b,c\n"),
    "outages": ("up_at,miner,down_from", "60 s,a,10 s\n900 s,b,300 s\n"),
    "lengths": ("duration,miner,down_from", "60 s,a,10 s\n900 s,b,300 s\n"),
    "sessions": ("left_at,miner,joined_at", "600 s,a,10 s\n900 s,b,300 s\n"),
    "events": ("miner,event,time", "a,remove,10 s\na,add,60 s\nb,remove,80 s\n"),
    "tasks": ("duration,submit", "5 s,3\n9 s,1\n2 s,2\n"),
    "periods": ("end,start", "2025-03-01 12:00,2025-03-01 10:00\n2025-03-01 12:30,2025-03-01 09:00\n"),
    "weights": ("weight,miner,validator", "0.5,0,0\n0.5,1,0\n1,1,1\n"),
}
KINDS = {"kinds": "nodes", "gpus": "nodes", "periods": "tasks"} | dict.fromkeys(
    ("outages", "lengths", "sessions", "events"), "trace"
)


class Case(InFolder):
    def digest(self, text, *words, name="a.csv"):
        Path(name).write_text(text)
        config, self.said = self.inspect(name, *words)
        self.run_config(config)
        return self.summary()["digest"]


class Guesses(Case):
    def test_places_with_outages_are_a_trace(self):
        expected = self.digest("outage_id,host,start_time,end_time\n" + OUTAGES, "--as", "trace")
        for place in ("location", "site", "server", "region"):
            with self.subTest(place):
                self.assertEqual(self.digest(f"outage_id,{place},start_time,end_time\n" + OUTAGES), expected)

    def test_a_log_of_outages_asks_for_its_miners(self):
        expected = self.digest("outage_id,host,start_time,end_time\n" + OUTAGES, "--as", "trace")
        text = "outage_id,thing,start_time,end_time\n" + OUTAGES
        Path("a.csv").write_text(text)
        for words in ((), ("--as", "trace")):
            error = self.command("inspect", "a.csv", *words, status=2).stderr
            command = shlex.split(error.splitlines()[0].partition("as in: ")[2].replace("NAME", "thing"))
            self.assertEqual(self.digest(text, *command[3:]), expected)

    def test_jobs_with_processors_are_no_inventory(self):
        for name in ("script", "host"):
            self.digest(f"start_time,end_time,{name},nodes,cpus\n" + JOBS)
            self.assertIn("They take 3 h together", self.said)

    def test_a_table_needs_no_column_of_names(self):
        self.digest("start,end\n2025-03-01 10:00,2025-03-01 12:00\n2025-03-02 09:00,2025-03-02 10:00\n")
        self.assertIn("They take 3 h together", self.said)
        self.digest("count,cores\n3,16\n2,4\n")
        self.assertEqual(self.summary()["miners"], 5)


class StatedRoles(Case):
    def test_a_stated_column_gives_the_result_of_a_named_one(self):
        for table, (header, rows) in TABLES.items():
            with self.subTest(table):
                kind = ("--as", KINDS.get(table, table))
                expected = self.digest(f"{header}\n{rows}", *kind)
                roles = header.split(",")
                names = ["zork", "quux", "blip", "fnord", "wibble", "plugh"][: len(roles)]
                words = [f"--column={role}={name}" for role, name in zip(roles, names)]
                text = ",".join(names) + "\n" + rows
                self.assertEqual(self.digest(text, *words, *kind), expected)
                if table != "pings":  # Three pairs may be cables too.
                    self.assertEqual(self.digest(text, *words), expected)

    def test_it_comes_before_a_usual_name_and_keeps_its_unit(self):
        text = "moniker,nick,latency,probe_ms,stake\na,x,1 s,20,1\nb,y,1 s,40,2\n"
        self.digest(text, "--column", "name=nick", "--column", "rtt=probe_ms")
        self.assertEqual(column_of("run/miners.csv", "name"), ["x", "y"])
        self.assertEqual(column_of("run/miners.csv", "latency_s", float), [0.01, 0.02])

    def test_the_role_says_whether_a_time_is_halved(self):
        self.digest("name,ping\na,10 ms\nb,20 ms\n", "--column", "latency=ping")
        self.assertEqual(column_of("run/miners.csv", "latency_s", float), [0.01, 0.02])

    def test_names_alone_give_a_miner_for_each_row(self):
        self.digest("hostname,index,name\nn1,0,A100\nn1,1,A100\n", "--column", "name=hostname")
        self.assertEqual(column_of("run/miners.csv", "name"), ["n1", "n1"])

    def test_unknown_events_are_quoted(self):
        Path("a.csv").write_text("kiedy,kto,co\n10,a,awaria\n70,a,naprawa\n")
        done = self.command("inspect", "a.csv", "--column=miner=kto", "--column=time=kiedy", "--column=event=co", status=2)
        self.assertIn('column "co" has the event "awaria"', done.stderr)

    def test_attributes_of_a_graph_and_keys_of_json_take_roles(self):
        graph = 'graph [ node [ id 0 ] node [ id 1 ] edge [ source 0 target 1 {} "5 Mbit/s" ] ]'
        expected = self.digest(graph.format("bandwidth"), name="a.gml")
        self.assertEqual(self.digest(graph.format("pipe"), "--column", "bandwidth=pipe", name="a.gml"), expected)
        self.digest('[{"who": "a", "x": 3}, {"who": "b", "x": 1}]', "--column=stake=x", "--column=name=who", name="j")
        self.assertEqual(column_of("run/miners.csv", "stake"), ["3", "1"])

    def test_mistakes_name_the_legal_values(self):
        Path("a.csv").write_text("who,x\na,1\nb,2\n")
        for words, error in (
            (["stak=x"], '"stak" is no role; expected "name", "stake"'),
            (["stake=y"], 'there is no column "y" for the role "stake"; expected "who" or "x"'),
            (["stake=x", "speed=x"], 'column "x" has the roles "stake" and "speed"'),
            (["stake=x", "stake=who"], 'the role "stake" is given twice'),
        ):
            with self.subTest(words):
                options = [f"--column={word}" for word in words]
                self.assertIn(error, self.command("inspect", "a.csv", *options, status=2).stderr)


if __name__ == "__main__":
    unittest.main()
