# SPDX-License-Identifier: Apache-2.0
"""Logs and topologies keep their meaning, and `inspect` takes each file for its own kind."""

import json
import random
import shlex
import unittest
from pathlib import Path

from inventories_test import Case
from table_files import TIMING, regions_config

DATA = Path(__file__).resolve().parents[3] / "configs/data"
LINKS = [
    {"from": "a", "to": "b", "latency": "2 ms", "bandwidth": "1 Gbit/s"},
    {"from": "b", "to": "c", "latency": "5 ms", "bandwidth": "100 Mbit/s"},
]


class Kinds(Case):
    def test_every_shipped_file_is_recognised(self):
        kinds = {
            "digits.csv": "data to learn from",
            "hospitals.csv": "a list of nodes",
            "islands.gml": "the links of a topology",
            "subnet-validators.csv": "a list of nodes",
            "subnet-weights.csv": "the weights that validators gave",
            "task-times.csv": "the times of tasks",
            "wdbc-deciles.libsvm": "a LIBSVM file of 569 rows and 300 features",
            "wdbc.csv": "data to learn from",
        }
        self.assertEqual({path.name for path in DATA.iterdir()} - {"README.md"}, set(kinds))
        for name, kind in kinds.items():
            with self.subTest(name):
                config, said = self.inspect(DATA / name)
                self.assertIn(kind, said)
                self.run_config(config, "--rounds=1")

    def test_a_separator_at_the_end_of_each_line_keeps_the_kind(self):
        for name, kind in (("task-times.csv", "the times of tasks"), ("subnet-weights.csv", "the weights")):
            self.assertIn("taken for " + kind, self.run_file((DATA / name).read_text().replace("\n", ",\n"))[1])

    def test_shared_answers_are_no_places(self):
        draw = random.Random(1)
        for answers in (("yes", "no"), ("never", "former", "current")):
            for measure in ("time", "speed", "capacity", "median"):
                with self.subTest(answers=answers, measure=measure):
                    rows = [[draw.randint(40, 90), *draw.choices(answers, k=2), draw.randint(5, 280), i % 2] for i in range(40)]
                    rows.insert(0, ["age", "smoker", "drinker", measure, "died"])
                    Path("a.csv").write_text("".join(",".join(map(str, row)) + "\n" for row in rows))
                    self.assertEqual(self.inspect("a.csv")[0]["task"]["type"], "learning")

    def test_shared_places_beside_round_trips_are_pings(self):
        config, _ = self.run_file("run,city,peer,rtt_ms\n7,paris,tokyo,220\n7,paris,ohio,90\n7,ohio,tokyo,140\n")
        self.assertEqual([region["name"] for region in config["network"]["regions"]], ["paris", "tokyo", "ohio"])

    def test_a_refusal_names_the_other_kinds_with_commands_that_work(self):
        for kind, header, row in (
            ("tasks", "file,seconds,bytes", "part{0}.dat,1{0}.5,90{0}"),
            ("pings", "probe,target,rtt_ms", "home,site{0},1{0}.5"),
        ):
            with self.subTest(kind):
                Path("my log.csv").write_text("\n".join([header, *(row.format(i) for i in range(40))]))
                refusal, other = self.command("inspect", "my log.csv", status=2).stderr.splitlines()
                self.assertIn("taken for data", refusal)
                words = shlex.split(other[other.index("stakemine inspect") :])
                self.assertEqual(words[-2:], ["--as", kind])
                self.run_config(self.inspect(*words[2:])[0])


class LinksInJson(Case):
    def test_they_are_read_like_a_table(self):
        self.run_file("from,to,latency,bandwidth\n" + "".join(",".join(link.values()) + "\n" for link in LINKS))
        expected = self.summary()["round_s"]
        hosts = [{"id": name} for name in "abc"]
        for document in (
            {"links": LINKS},
            {"topology": {"cables": LINKS}},
            {"hosts": list("abc"), "links": LINKS},
            {"nodes": list("abc"), "edges": LINKS},
            {"nodes": hosts, "edges": LINKS},
            {"hosts": hosts, "switches": hosts, "links": LINKS},
        ):
            for options in ((), ("--as=links",)):
                with self.subTest(keys=list(document), options=options):
                    config, _ = self.run_file(json.dumps(document, indent=1), *options, name="lab.json")
                    self.assertEqual(self.summary()["round_s"], expected)
                    self.assertEqual("other lists are not" in str(config), hosts in document.values())
            config["network"]["topology"].pop("format", None)
            self.run_config(config)
            self.assertEqual(self.summary()["round_s"], expected)

    def test_each_link_may_have_a_key(self):
        self.run_file(json.dumps(LINKS), name="lab.json")
        expected = self.summary()["round_s"]
        keyed = {f"l{i}": link for i, link in enumerate(LINKS)}
        sites = [{"name": name} for name in "abc"]
        for document in (
            {"links": keyed},
            {"topology": {"cables": keyed}},
            {"sites": sites, "links": keyed},
            {"sites": {name: {"racks": 2} for name in "abc"}, "edges": keyed},
        ):
            with self.subTest(keys=list(document)):
                config, said = self.run_file(json.dumps(document), name="lab.json")
                self.assertEqual(self.summary()["round_s"], expected)
                self.assertEqual("other lists are not" in str(config), "sites" in document)
                self.assertNotIn("is read as the table", said)
        Path("lab.json").write_text(json.dumps({"sites": sites, "cables": keyed}))
        self.assertIn("--format list=cables", self.inspect("lab.json")[1])

    def test_each_line_may_have_a_link(self):
        self.assertIn("3 nodes and 2 links", self.run_file("\n".join(map(json.dumps, LINKS)), name="lab.jsonl")[1])


class DatesBesideTimes(Case):
    def assert_same_run(self, split, whole, *options):
        expected = self.run_file(whole, *options)[0], self.summary()["digest"]
        config, said = self.run_file(split, *options)
        self.assertEqual((config.get("stop_when"), self.summary()["digest"]), (expected[0].get("stop_when"), expected[1]))
        self.assertIn("are read as one time", said)
        self.assertNotIn("Not used", said)
        return config

    def test_events(self):
        events = [(1, "10:00", "a", "down"), (2, "09:30", "a", "up"), (14, "23:10", "b", "down"), (31, "10:00", "b", "up")]
        whole = "time,node,event\n" + "".join("2026-03-{:02} {},{},{}\n".format(*event) for event in events)
        for header, row in (
            ("date,time,node,event\n", "2026-03-{0:02},{1}:00,{2},{3}\n"),
            ("Time,Host,Status,Date\n", "{1},{2},{3},3/{0}/2026\n"),
            ("day,clock,node,event\n", "{0}.03.2026,{1},{2},{3}\n"),
            ("", "2026-03-{0:02} {1}:00 {2} {3}\n"),
        ):
            with self.subTest(header):
                config = self.assert_same_run(header + "".join(row.format(*event) for event in events), whole)
                self.assertEqual(config["stop_when"], f"virtual_time_s > {30 * 86400}")

    def test_outages(self):
        whole = "node,down_from,up_at\na,2026-03-01 23:00,2026-03-02 01:00\nb,2026-03-20 08:00,2026-03-20 17:30\n"
        for split in (
            "node,down_date,down_time,up_date,up_time\na,2026-03-01,23:00,2026-03-02,01:00\nb,2026-03-20,8:00,2026-03-20,17:30\n",
            "node,date,down_from,up_at\na,2026-03-01,11:00 PM,1:00 AM\nb,2026-03-20,8:00 AM,5:30 PM\n",
            "node,date,outage_start,duration\na,2026-03-01,23:00,02:00:00\nb,2026-03-20,08:00,09:30:00\n",
        ):
            with self.subTest(split[:30]):
                self.assert_same_run(split, whole)

    def test_outages_of_hosts_are_recognised(self):
        whole = "host,down,up\na,2026-03-01 23:00,2026-03-02 01:00\nb,2026-03-20 08:00,2026-03-20 17:30\n"
        for ends in ("down,up", "start_time,end_time"):
            with self.subTest(ends):
                split = f"host,date,{ends}\na,2026-03-01,23:00,01:00\nb,2026-03-20,08:00,17:30\n"
                self.assertIn("churn", self.assert_same_run(split, whole)["faults"])

    def test_other_periods_are_no_outages(self):
        for header in ("name,date,start,end", "job,date,start,end", "client,date,start,end", "host,date,up,down"):
            with self.subTest(header):
                Path("a.csv").write_text(header + "\n" + "".join(f"n{i % 3},2026-03-1{i},08:00,1{i % 2}:00\n" for i in range(9)))
                self.assertNotIn("taken for a trace", self.inspect("a.csv")[1])
        self.assertIn("taken for a list of nodes", self.run_file("host,down,up\na,50,100\nb,20,40\n")[1])

    def test_times_that_are_not_shifted_count_from_the_first_midnight(self):
        digests = set()
        for text in ("miner,down_from,up_at\n0,2,86405\n", "date,time,miner,event\n2026-03-01,00:00:02,0,down\n2026-03-02,00:00:05,0,up\n"):
            Path("a.csv").write_text(text)
            faults = {"churn": [{"type": "trace", "path": "a.csv", "effect": "leave"}]}
            self.run_config(TIMING | {"rounds": 8, "miners": [{"count": 2}], "faults": faults, "protocol": {"deadline": 3}})
            digests.add(self.summary()["digest"])
        self.assertEqual(len(digests), 1)

    def test_a_length_beside_a_date_is_no_time_of_day(self):
        config, said = self.run_file("time,node,event,repair\n2026-03-01,a,down,02:00:00\n2026-03-03,a,up,05:00:00\n")
        self.assertEqual(config["stop_when"], f"virtual_time_s > {2 * 86400}")
        self.assertIn("Not used: repair", said)

    def test_dates_that_cannot_be_read_get_a_warning(self):
        config, _ = self.run_file("date,time,node,event\n46082,10:00:00,a,down\n46084,11:00:00,a,up\n")
        self.assertIn('read without column "date", which has cells such as "46082"', " ".join(config["warnings"]))

    def test_tasks(self):
        for text in (
            "job,date,start,end\nx,2026-03-02,08:00:00,08:01:00\ny,2026-03-01,23:30:00,00:30:00\n",
            "job,start_date,start_time,end_date,end_time\nx,2026-03-02,8:00,2026-03-02,8:01\ny,2026-03-01,23:30,2026-03-02,0:30\n",
            "job,date,start,seconds\nx,2026-03-02,08:00:00,60\ny,2026-03-01,23:30:00,3600\n",
        ):
            with self.subTest(text[:30]):
                self.run_file(text)
                self.assertEqual(self.miners("compute_s"), [3600, 60])


class HostsThatNeverAnswered(Case):
    WITNESSES = (("loss", "0%", "100%"), ("packet_loss", "0", "1.0"), ("received", "4", "0"), ("status", "ok", "timeout"))

    def test_they_get_the_median_in_a_list_of_nodes(self):
        for name, good, bad in self.WITNESSES:
            with self.subTest(name):
                rows = f"here,0,{good}\nnear,20,{good}\ndead,0,{bad}\nfar,200,{good}\n"
                config, said = self.run_file(f"host,rtt_ms,{name}\n{rows}")
                self.assertEqual(self.miners("latency_s"), [0, 0.01, 0.01, 0.1])
                self.assertIn("has no value in line 4", said)
        del config["miners"][0]["table"]["latency"]["missing"]
        self.assertIn("never answered, so these count as the nearest: line 4", self.run_config(config).stderr)

    def test_the_average_among_statistics_of_pings_is_the_round_trip(self):
        rows = "near,10,10,0,9,20,32\ndead,10,0,100,0,0,0\nfar,10,9,10,70,200,295\n"
        for header in ("host,sent,received,loss_pct,min_ms,avg_ms,max_ms\n", "Host,Snt,Recv,Loss%,Best,Avg,Wrst\n"):
            for options in ((), ("--as=nodes",), ("--as=pings",)):
                with self.subTest(header=header, options=options):
                    _, said = self.run_file(header + rows, *options)
                    self.assertEqual(self.miners("latency_s")[::2], [0.01, 0.1])
                    self.assertIn("has no value in line 3", said)
        self.run_file("host,loss,avg_ms\nnear,0,20\nfar,10,200\n", "--as=pings")
        self.assertEqual(self.miners("latency_s"), [0.01, 0.1])

    def test_other_statistics_are_neither_round_trips_nor_regions(self):
        Path("a.csv").write_text("name,loss,avg,epochs\n" + "".join(f"m{i},0.{i},{i % 7},{i % 2}\n" for i in range(40)))
        self.assertIn("taken for data", self.inspect("a.csv")[1])
        self.assertIn("its columns are statistics", self.command("inspect", "a.csv", "--as=pings", status=2).stderr)

    def test_they_are_no_regions(self):
        rows = "Oslo,Lima,200,0\nOslo,Pune,0,100\nOslo,Rome,40,0\n"
        config, said = self.run_file("from,to,rtt_ms,loss\n" + rows)
        self.assertEqual([region["name"] for region in config["network"]["regions"]], ["Oslo", "Lima", "Rome"])
        self.assertRegex(said, 'omits 1 region without a value to "Oslo": "Pune"')
        latency = {"path": "a.csv", "columns": ["from", "to", "rtt_ms"]}
        self.assertIn("never answered", self.run_config(regions_config(latency, ("Oslo", "Lima"))).stderr)


if __name__ == "__main__":
    unittest.main()
