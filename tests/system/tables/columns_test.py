# SPDX-License-Identifier: Apache-2.0
"""A config that `inspect` proposes says what the file says: its kind, its columns, their units and their gaps."""

import itertools
import json
import random
import unittest
from pathlib import Path

from table_files import HEADER, TIMING, InFolder, column_of, patients, write_csv

PLACES = ("alder", "birch", "cedar", "elm", "fir")
RTT = dict(zip(itertools.combinations(PLACES, 2), (20, 120, 150, 180, 95, 125, 150, 60, 90, 70), strict=True))
CROWD = ("--set=/miners/0/count=100", '--set=/network/link={"bandwidth": "1 Gbit/s", "latency": "1 ms"}')
KINDS = "--as nodes|links|pings|trace|tasks|weights|data"


def pings(values=RTT):
    return "from,to,rtt_ms\n" + "".join(f"{a},{b},{ms}\n" for (a, b), ms in values.items())


class Files(InFolder):
    def propose(self, text, *words, name="file.txt"):
        Path(name).write_text(text)
        return self.inspect(name, *words)

    def run_file(self, text, *words, sets=()):
        """Runs the proposal. Returns it, and what both commands say on their standard error."""
        config, said = self.propose(text, *words)
        return config, said + self.run_config(config, *sets).stderr

    def miners(self, column):
        return column_of("run/miners.csv", column, float)


class Kinds(Files):
    def test_the_first_line_names_the_guess_and_the_option(self):
        rows = "".join(";".join(map(str, row)) + "\n" for row in patients())
        for text, kind in (
            ("name;stake\na;1\nb;2\n", "a list of nodes"),
            ("device;upload;download\na;1;9\nb;2;8\n", "a list of nodes"),
            ("from_node;to_node;latency\na;b;1\nb;c;2\n", "the links of a topology"),
            (pings().replace(",", ";"), "pings"),
            ("time;event;miner\n0;add;0\n5;remove;0\n", "a trace"),
            ("task;seconds\na;1\nb;2\n", "the times of tasks"),
            ("hospital;age;duration;outcome\n" + rows, "data to learn from"),
        ):
            first, second = self.propose(text)[1].splitlines()[:2]
            self.assertIn(f"taken for {kind}", first)
            self.assertIn(KINDS, first)
            self.assertIn('separated by ";"', second)

    def test_a_stated_kind_is_no_guess(self):
        for kind, network in (("links", "graph"), ("pings", "regions")):
            config, said = self.propose(pings(), f"--as={kind}")
            self.assertEqual(config["network"]["type"], network)
            self.assertNotIn(KINDS, said)
        path = write_csv("a.csv", [["name", "stake", "pressure", "ill"], *patients()])
        self.assertEqual(self.inspect(path, "--as=data")[0]["task"]["type"], "learning")

    def test_a_kind_that_does_not_fit_is_refused_with_the_cause(self):
        Path("a.csv").write_text("colour,shape\nred,round\nblue,flat\n")
        for words, cause in (
            (["--as=nodes"], "no column of numbers that is called stake"),
            (["--as=trace"], "is no trace"),
            (["--as=tasks"], "--as tasks --column NAME"),
            (["--as=node"], "expected nodes|links"),
            (["--as=nodes", "--label=shape"], "only for data"),
        ):
            (line,) = self.command("inspect", "a.csv", *words, status=2).stderr.splitlines()
            self.assertIn(cause, line)


class Guesses(Files):
    def test_a_column_with_an_unknown_name_must_be_chosen(self):
        for text, kind, column in (
            ("name,country,age\na,NO,3\nb,PE,5\n", "nodes", "age"),
            ("from,to,hops,lag\na,b,3,20\nb,c,4,30\na,c,5,40\n", "pings", "lag"),
        ):
            config, _ = self.run_file(text, f"--as={kind}", f"--column={column}")
            self.assertIn(f"'{column}'", str(config))
            self.assertIn("--column NAME", self.command("inspect", "file.txt", f"--as={kind}", status=2).stderr)
        self.assertIn("is only for", self.command("inspect", "file.txt", "--as=links", "--column=lag", status=2).stderr)

    def test_no_ping_takes_minutes(self):
        rows = "a,b,0.4\na,c,0.4\nb,c,0.4\na,d,0.4\na,far,180\nb,far,180\nc,far,180\n" + "".join(
            f"None,{name},0.5\n" for name in "abcdefg"
        )
        config, said = self.run_file(f"source,dest,time\n{rows}", "--as=pings")
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.18 + 2 * 0.8, 3)
        self.assertEqual(config["network"]["hub"]["region"], "a")
        self.assertNotIn("is unlikely", said)
        self.assertIn("is unlikely", self.run_config(config, "--set=/network/latency/unit=s").stderr)

    def test_a_site_is_dropped_only_if_each_file_has_one(self):
        rows = patients()
        for parts, ignored in (((rows[:20], rows[20:40]), ["hospital"]), ((rows[::2], rows[1::2]), None)):
            files = [write_csv(f"{index}.csv", [HEADER, *part]) for index, part in enumerate(parts)]
            self.assertEqual(self.inspect(*files)[0]["task"]["data"].get("ignore"), ignored)

    def test_a_failed_guess_of_data_names_the_option(self):
        Path("a.csv").write_text("a,b\nx,y\n")
        self.assertIn(KINDS, self.command("inspect", "a.csv", status=2).stderr)

    def test_a_header_alone_has_no_rows(self):
        Path("a.csv").write_text("from,Oslo,Lima,Pune\n")
        self.assertIn("has no rows", self.command("inspect", "a.csv", "--as=pings", status=2).stderr)

    def test_a_variant_of_a_config_gets_one_line(self):
        (line,) = self.run_config({"base": "a.json", "set": {"/rounds": 2}}, status=2).stderr.splitlines()
        self.assertRegex(line, "`sweep`.*--set")


class Nodes(Files):
    def test_a_gap_keeps_its_column_and_is_named(self):
        for gap in ("", "NA", "timeout", "0", "-1"):
            _, said = self.run_file(f"name,bandwidth_mbps\nalder,5\nbirch,8\ncedar,{gap}\nelm,4\n")
            self.assertEqual(said.count('"bandwidth_mbps" has no value in line 4; the median of 5 Mbit/s stands'), 2)
            self.assertEqual(self.miners("bandwidth_bps"), [5e6, 8e6, 5e6, 4e6])
            self.assertAlmostEqual(self.fluid_round_s(), 1 + 2 * (20 + 0.02), 5)

    def test_a_node_without_a_stake_has_none(self):
        _, said = self.run_file("name,stake\nalder,9\nbirch,\ncedar,3\n")
        self.assertIn("has no value in line 3; 0 stands in", said)
        self.assertEqual(self.miners("stake"), [9, 0, 3])

    def test_a_typed_config_refuses_a_gap_until_it_names_a_stand_in(self):
        Path("a.csv").write_text("name,speed\na,2 Gflop/s\nb,\n")
        self.assertRegex(self.read_column("a.csv", "speed", status=2)[1], 'a.csv:3: .*"missing" beside')
        self.assertIn('"missing" is not legal', self.read_column("a.csv", "speed", status=2, missing="mean")[1])
        miners, _ = self.read_column("a.csv", "speed", missing="5 Gflop/s")
        self.assertEqual([float(miner["speed_flops"]) for miner in miners], [2e9, 5e9])

    def test_a_bad_cell_is_refused_with_its_line(self):
        Path("a.csv").write_text("name,bandwidth_mbps\nalder,5\nbirch,8 kg\nelm,4\n")
        (line,) = self.command("inspect", "a.csv", status=2).stderr.splitlines()[-1:]
        self.assertIn('a.csv:3: column "bandwidth_mbps": "8 kg" is not legal', line)

    def test_numbers_may_be_written_as_python_prints_them(self):
        self.run_file("hotkey,stake\na,tensor(245.5000)\nb,0\nc,np.float64(3.0)\n")
        self.assertEqual(self.miners("stake"), [245.5, 0, 3])

    def test_work_follows_stake(self):
        for more, values in (("", ""), (",bandwidth_mbps", ",50")):
            self.run_file(f"name,stake{more}\n" + "".join(f"n{s},{s}{values}\n" for s in (1200, 300, 100, 0)))
            self.assertEqual(self.miners("shards"), [12, 3, 1, 0])

    def test_speeds_and_both_directions_are_used(self):
        self.run_file("device,Upload (Mbps),Download (Mbps),tflops\na,8,80,0.002\nb,40,400,0.001\n")
        self.assertEqual(self.miners("speed_flops"), [2e9, 1e9])
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.5 + 10 + 2 * 0.02, 5)

    def test_nodes_without_a_place_are_spread(self):
        config, said = self.run_file("name,stake,region\na,9,Oslo\nb,7,Lima\nc,3,\n")
        self.assertIn("1 of 3 rows have no place, so the network places them: line 4", said)
        config["miners"].append({"name": "attackers", "count": 3})
        self.assertIn("are spread evenly", self.run_config(config).stderr)
        self.assertEqual(sorted(column_of("run/miners.csv", "place")), ["Lima"] * 3 + ["Oslo"] * 3)
        del config["miners"][0]
        self.assertRegex(self.run_config(config, status=2).stderr, 'group "attackers".*"count".*"groups"')

    def test_a_direction_mark_does_not_change_a_name(self):
        self.run_file("name,stake,region\na,9,\u202bOslo\u202c\nb,7,Li\u2067ma\n")
        self.assertEqual(len(set(column_of("run/miners.csv", "place"))), 2)

    def test_comments_decide_neither_separator_nor_format(self):
        for text in (
            "# of a\n# our b\n# own c\n" * 9 + "name, stake, id\na, 9, 1\nb, 7, 2\n",
            '# exported today\n[{"name": "a", "stake": 9},\n {"name": "b", "stake": 7}]',
            '{"a": {"stake": 9}, "b": {"stake": 7}}',
        ):
            self.run_file(text)
            self.assertEqual(column_of("run/miners.csv", "name"), ["a", "b"], text)
            self.assertEqual(self.miners("stake"), [9, 7])


class Pings(Files):
    def test_pairs_a_matrix_and_nested_json_give_the_same_run(self):
        both = RTT | {(b, a): ms for (a, b), ms in RTT.items()}
        square = "".join(f"{a},{','.join(str(both.get((a, b), 0)) for b in PLACES)}\n" for a in PLACES)
        nested = {a: {b: both[a, b] for b in PLACES if b != a} for a in PLACES}
        for text in (pings(), f"rtt_ms,{','.join(PLACES)}\n{square}", json.dumps({"data": nested, "about": {}})):
            self.run_file(text, sets=CROWD)
            self.assertAlmostEqual(self.fluid_round_s(), 2.26, delta=0.005)

    def test_a_failed_ping_is_no_short_way(self):
        for failed in ("", "-1", "timeout"):
            config, said = self.run_file(pings(RTT | {("alder", "fir"): failed}))
            self.assertEqual(config["network"]["hub"]["region"], "birch")
            self.assertIn("has no value in line 5", said)
            self.assertRegex(said, 'between "alder" and "fir".*the median of 47.5 ms one way stands in')
            self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.15 + 2 * 0.8, 5)

    def test_a_region_without_a_value_to_the_hub_is_named(self):
        config, said = self.run_file("from,a,b,c,d\na,,20,90,\nb,20,,,\nc,90,,,\nd,,,,\n")
        self.assertIn('omits 1 region without a value to "a": "d"', said)
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.09 + 2 * 0.8, 5)
        del config["network"]["latency"]["missing"]
        self.assertIn('or set "missing"', self.run_config(config, status=2).stderr)

    def test_a_name_and_an_address_are_no_pair_of_places(self):
        rows = "alder,192.0.2.1,68\nbirch,192.0.2.2,40\nfir,192.0.2.3,\noak,192.0.2.3,50\nelm,192.0.2.1,50\n"
        for header in ("domain,ip,rtt\n", "ip,resolved_ip,avg_rtt\n"):
            said = self.run_file(header + rows)[1]
            self.assertEqual(self.miners("latency_s"), [0.034, 0.02, 0.025, 0.025, 0.025])
            self.assertIn("25 ms one way stands in", said)
            Path("a.csv").write_text(header + rows)
            self.assertIn("--as nodes", self.command("inspect", "a.csv", "--as=pings", status=2).stderr)

    def test_a_refusal_names_its_true_cause(self):
        for text, kind, cause in (
            ("count,pings\n0,34\n1,43\n2,37\n", "pings", "one column of values, and no places"),
            ("from,to,ttl,rtt\na,b,x,time=34.6\na,c,y,time=39.5\n", "pings", '"time=34.6" is not legal'),
            ("report\nalder\nbirch\nfir\n", "tasks", "not read as durations"),
        ):
            Path("a.csv").write_text(text)
            self.assertIn(cause, self.command("inspect", "a.csv", "--as", kind, status=2).stderr)

    def test_pairs_give_latency_and_bandwidth(self):
        self.run_file("sending_region,receiving_region,bitrate_bps,avgrtt\na,b,2e8,40\na,c,5e7,120\nb,c,5e7,96\n")
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.12 + 2 * 1.6, 5)

    def test_the_statistics_of_ping_may_have_a_unit_in_their_names(self):
        rows = "a,b,30,40,90,0\na,c,100,120,150,0\nb,c,90,96,99,0\n"
        for names in ("min_ms,avg_ms,max_ms", "Min (ms),Mean (ms),Max (ms)", "p5_ms,p50_ms,p95_ms", "seq,time_ms,ttl"):
            self.run_file(f"src,dst,{names},loss_pct\n{rows}")
            self.assertAlmostEqual(self.fluid_round_s(), 1 + 0.12 + 2 * 0.8, 5, names)
        self.assertIn("--as pings --column NAME", self.run_file(f"src,dst,best,usual,worst,lost\n{rows}")[1])

    def test_a_wide_log_of_throughputs_is_no_table_to_learn_from(self):
        rows = "".join(f"{a},{b},2e9{',x' * 8}\n" for a, b in itertools.permutations(PLACES, 2))
        self.run_file(f"src_region,dst_region,throughput_received,{','.join('klmnopqr')}\n{rows}")
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 2 * 0.04, delta=0.01)


def graphml(edges, nodes='<node id="A"/><node id="B"/>', default="undirected"):
    keys = "".join(f'<key id="{key}" attr.name="{key}"/>' for key in ("latency", "bandwidth"))
    return f'<graphml>{keys}<graph edgedefault="{default}">{nodes}{edges}</graph></graphml>'


def edge(ends, more="", **data):
    values = "".join(f'<data key="{key}">{value}</data>' for key, value in data.items())
    return f'<edge source="{ends[0]}" target="{ends[1]}" {more}>{values}</edge>'


class Graphs(Files):
    def link(self):
        return [column_of("run/links.csv", key, float) for key in ("latency_s", "bandwidth_bps")]

    def test_hosts_keep_their_bandwidths(self):
        config, _ = self.run_file(
            'graph [ node [ id 0 host_bandwidth_up "1 Gbit" host_bandwidth_down "1 Gbit" ]\n'
            'node [ id 1 host_bandwidth_up "5 Mbit" host_bandwidth_down "20 Mbit" ]\n'
            'node [ id 2 host_bandwidth_up "1 Mbit" ] edge [ source 0 target 1 latency "10 ms" ] ]'
        )
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 16 + 4 + 2 * 0.01, 5)
        self.assertNotIn("has no effect", str(self.summary()))
        self.run_config({**config, "miners": [{"count": 2}]})
        self.assertIn('have "host_bandwidth_up"', " ".join(self.summary()["warnings"]))

    def test_old_graphs_of_shadow_count_in_kibibytes(self):
        self.need_workbooks()
        nodes = "".join(f'<node id="{name}"><data key="bandwidthup">1000</data></node>' for name in "AB")
        self.run_file(graphml(edge("AB", latency=10), nodes))
        self.assertAlmostEqual(self.fluid_round_s(), 1 + 1e7 / 1024e3 + 0.008 + 2 * 0.01, 5)  # The hub sends at 10 Gbit/s.

    def test_a_complete_graph_has_no_cables(self):
        lines = "".join(f"edge [ source {a} target {b} latency {ms / 2} ]\n" for (a, b), ms in RTT.items())
        nodes = "".join(f"node [ id {name} ]\n" for name in PLACES)
        self.run_file(f"graph [\n{nodes}{lines}]", sets=CROWD)
        self.assertAlmostEqual(self.fluid_round_s(), 2.26, delta=0.005)

    def test_each_direction_of_an_edge_counts(self):
        self.need_workbooks()
        there = edge("AB", 'directed="true"', latency=40, bandwidth=1e10)
        self.run_file(graphml(there + edge("BA", 'directed="true"', latency=60, bandwidth=1e7)))
        self.assertEqual(self.link(), [[0.05], [1e7]])
        self.run_file(graphml(edge("AB", latency=40, bandwidth=1e10) + edge("BA"), default="directed"))
        self.assertEqual(self.link(), [[0.04], [1e10]])

    def test_graphml_may_have_a_prefix(self):
        self.need_workbooks()
        self.run_file(graphml(edge("AB", latency=40)).replace("<", "<ns0:").replace("<ns0:/", "</ns0:"))
        self.assertEqual(self.link()[0], [0.04])

    def test_gml_has_signs_entities_and_units(self):
        nodes = 'graph [ node [ id 0 label "A" ] node [ id 1 label "Z&uuml;rich" ]'
        self.run_file(nodes + ' edge [ source 0 target 1 latency +5 bandwidth 40 bandwidthUnits "Mbps" ] ]')
        self.assertEqual(self.link(), [[0.005], [4e7]])
        self.assertEqual(column_of("run/miners.csv", "place"), ["A", "Zürich"])

    def test_gaps_and_unlikely_links_are_named(self):
        _, said = self.run_file("from,to,latency,bandwidth\na,b,1,1e9\nb,c,,100\nc,d,3,1e9\n")
        self.assertIn("1 of 3 links took the default latency of 1 ms (line 3)", said)
        self.assertRegex(said, "warning: .*the narrowest link then has only 100 bit/s")


class Traces(Files):
    def digest_with(self, text, **options):
        Path("trace.csv").write_text(text)
        faults = {"churn": [{"type": "trace", "path": "trace.csv", "effect": "leave", **options}]}
        self.run_config(
            {**TIMING, "rounds": 6, "protocol": {"deadline": "5 s"}, "miners": [{"count": 2}], "faults": faults}
        )
        return self.summary()["digest"]

    def test_names_and_units_of_the_header_count(self):
        expected = self.digest_with("0,add,0\n3.6,add,1\n7.2,remove,0\n")
        self.assertNotEqual(self.digest_with("0,add,0\n3600,add,1\n7200,remove,0\n"), expected)
        for text in (
            "time_ms,event,miner\n0,add,0\n3600,add,1\n7200,remove,0\n",
            "time_h,event,miner\n0,add,0\n0.001,add,1\n0.002,remove,0\n",
            "node,zone,event,time\n0,a,add,0\n1,b,add,3.6\n0,a,remove,7.2\n",
            "0,add,0,\n3.6,add,1,\n7.2,remove,0,\n",
            "offset,what,who\n0,add,0\n3.6,add,1\n7.2,remove,0\n",
            "miner,down_from_ms,up_at_ms\n1,0,3600\n0,7200,\n",
        ):
            self.assertEqual(self.digest_with(text), expected, text)

    def test_dates_and_foreign_names_are_proposed_with_their_keys(self):
        plain, _ = self.run_file("time_s,event,miner\n0,add,0\n4,add,1\n9,remove,0\n")
        self.assertEqual(self.miners("shards"), [8, 4])  # Rounds take 1.21 s, and the second miner joins the fifth.
        expected = self.summary()["digest"]
        for times in (
            ("2024-02-29T23:59:58Z", "2024-03-01 00:00:02", "2024-03-01T01:00:07+01:00"),
            (1_700_000_000_000, 1_700_000_004_000, 1_700_000_009_000),
        ):
            config, _ = self.run_file("time,event,host\n{},add,x7\n{},add,x3\n{},remove,x7\n".format(*times))
            self.assertEqual((config["miners"], self.summary()["digest"]), (plain["miners"], expected))

    def test_dates_need_no_seconds(self):
        self.run_file("time_s,event,miner\n0,add,0\n60,add,1\n120,remove,0\n")
        expected = self.summary()["digest"]
        self.run_file("time,event,miner\n2024-03-01,add,0\n2024-03-01 00:01,add,1\n2024-03-01T00:02Z,remove,0\n")
        self.assertEqual(self.summary()["digest"], expected)

    def test_events_of_outages_that_may_overlap_get_a_warning(self):
        _, said = self.run_file("time_s,event,miner\n0,add,1\n10,remove,0\n20,remove,0\n30,add,0\n40,add,0\n")
        self.assertIn("taken to be up from line 5 on", said)


class Leaks(InFolder):
    def test_a_column_that_tells_one_of_three_classes_is_ignored(self):
        draw = random.Random(1)
        labels = [draw.choice(("alive", "moved", "dead")) for _ in range(150)]
        rows = [[draw.randint(30, 80), draw.randint(0, 1), int(label == "dead"), label] for label in labels]
        config, said = self.inspect(write_csv("a.csv", [["age", "sex", "died", "status"], *rows]), "--label=status")
        self.assertEqual(config["task"]["data"].pop("ignore"), ["died"])
        self.assertIn('alone tells one class of "status"', said)
        self.assertIn('"died" alone tells one class of "status"', self.run_config(config, "--rounds=1").stderr)


if __name__ == "__main__":
    unittest.main()
