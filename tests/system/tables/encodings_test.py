# SPDX-License-Identifier: Apache-2.0
"""A file is UTF-8, unless it or its config states another encoding. Nothing is guessed."""

import gzip
import json
import unittest
from pathlib import Path

from table_files import InFolder, column_of

NAMES = {
    "windows-1252": ["Müller", "Zoë"],
    "windows-1250": ["Łódź", "Kraków"],
    "windows-1251": ["Омск", "Томск"],
    "SHIFT_JIS": ["東京", "ポート"],  # The second byte of ポ is that of "|".
}
GRAPH = (
    '<graphml><graph><node id="{0}"/><node id="{1}"/><edge source="{0}" target="{1}">'
    '<data key="bandwidth">1 Gbit/s</data><data key="latency">5 ms</data></edge></graph></graphml>'
)


def stakes_of(names):
    return "name,stake\n" + "".join(f"{name},{stake}\n" for stake, name in enumerate(names, 1))


class Encodings(InFolder):
    def names(self, *words):
        config, _ = self.inspect(*words)
        self.run_config(config)
        return column_of("run/miners.csv", "name")

    def test_a_code_page_is_refused_until_it_is_stated(self):
        for encoding, names in NAMES.items():
            with self.subTest(encoding):
                Path("a.csv").write_bytes(stakes_of(["plain", *names]).encode(encoding))
                error = self.command("inspect", "a.csv", status=2).stderr
                self.assertRegex(error, r"^a.csv:3: is not UTF-8;.*--format encoding=windows-1252\)\n$")
                self.assertEqual(self.names("a.csv", "--format", f"encoding={encoding}"), ["plain", *names])

    def test_each_kind_of_file_names_the_line(self):
        late = "name,stake,note\n" + "".join(f"miner{row},1,none\n" for row in range(30000)) + "last,1,Zoë\n"
        for name, text, line in (
            ("late.csv", late, 30002),
            ("old-mac.csv", "name,stake\ra,1\rZoë,2\r", 3),
            ("a.json", '[{"name": "a", "stake": 1},\n{"name": "Zoë", "stake": 2}]', 2),
            ("a.gml", 'graph [\nnode [ id 0 label "Zoë" ]\nnode [ id 1 ]\nedge [ source 0 target 1 ] ]', 2),
            ("a.graphml", "\n" + GRAPH.format("Zoë", "b"), 2),
            ("a.csv.gz", stakes_of(["Zoë", "b"]), 2),
        ):
            with self.subTest(name):
                data = text.encode("cp1252")
                Path(name).write_bytes(gzip.compress(data) if name.endswith(".gz") else data)
                self.assertIn(f"{name}:{line}: is not UTF-8", self.command("inspect", name, status=2).stderr)

    def test_a_byte_order_mark_states_the_encoding(self):
        for encoding in ("utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"):
            with self.subTest(encoding):
                Path("a.csv").write_bytes(("\ufeff" + stakes_of(["Łódź", "東京"])).encode(encoding))
                self.assertEqual(self.names("a.csv"), ["Łódź", "東京"])
                self.assertEqual(self.names("a.csv", "--format", "encoding=windows-1252"), ["Łódź", "東京"])

    def test_utf16_without_a_mark_must_be_stated(self):
        Path("a.csv").write_bytes(stakes_of(["Łódź", "b"]).encode("utf-16-le"))
        self.assertIn("--format encoding=UTF-16LE", self.command("inspect", "a.csv", status=2).stderr)
        self.assertEqual(self.names("a.csv", "--format", "encoding=UTF-16LE"), ["Łódź", "b"])

    def test_a_declaration_of_xml_states_the_encoding(self):
        for declared, encoding in (("windows-1251", "cp1251"), ("KOI8-R", "koi8-r"), ("utf-16", "utf-8")):
            with self.subTest(declared):
                text = f"<?xml version='1.0' encoding='{declared}'?>" + GRAPH.format("Омск", "Томск")
                Path("a.graphml").write_bytes(text.encode(encoding))
                self.assertIn('coordinator at "Омск"', self.inspect("a.graphml")[1])

    def test_bytes_outside_the_stated_encoding_name_their_line(self):
        Path("a.csv").write_bytes(stakes_of(["a", "ポート"]).encode("shift_jis"))
        error = self.command("inspect", "a.csv", "--format", "encoding=windows-1252", status=2).stderr
        self.assertIn("a.csv:3: is not text in the encoding windows-1252", error)


class Texts(InFolder):
    def taken(self, regions, wanted):
        rows = "".join(f"m{row},1,{region}\n" for row, region in enumerate(regions))
        Path("a.csv").write_text("name,stake,zone\n" + rows, encoding="utf-8")
        table = {"path": "a.csv", "where": {"zone": wanted}}
        self.run_config({"rounds": 1, "task": "synthetic", "miners": [{"table": table}]})
        return len(column_of("run/miners.csv", "name"))

    def test_where_ignores_the_case_of_every_alphabet(self):
        for name in ("Київ", "Đà Nẵng", "Երևան", "Αθήνας", "Gießen", "Łódź"):
            with self.subTest(name):
                self.assertEqual(self.taken([name, name.upper(), "other"], name.lower()), 2)

    def test_marks_that_make_another_word_count(self):
        self.assertEqual(self.taken(["かき", "かぎ"], "かき"), 1)

    def test_both_signs_for_micro_are_one_unit(self):
        for micro in ("\u00b5", "\u03bc"):
            Path("a.csv").write_text(f"name,latency_{micro}s\na,500\nb,250 {micro}s\n", encoding="utf-8")
            self.run_config(self.inspect("a.csv", "--as", "nodes")[0])
            self.assertEqual(column_of("run/miners.csv", "latency_s", float), [0.0005, 0.00025])

    def test_nan_in_json_is_a_gap(self):
        def rows(gap):
            return [{"name": name, "rtt_ms": rtt} for name, rtt in (("NaN", 20), ('a"NaN', gap), ("c", 20))]

        results = []
        for gap in (None, float("nan")):
            Path("a.json").write_text(json.dumps(rows(gap)))
            self.run_config(self.inspect("a.json", "--as", "nodes")[0])
            results.append(Path("run/miners.csv").read_text())
        self.assertEqual(results[0], results[1])
        self.assertEqual(column_of("run/miners.csv", "name"), ["NaN", 'a"NaN', "c"])

    def test_nan_in_a_config_is_named(self):
        error = self.run_config({"rounds": float("nan")}, status=2).stderr
        self.assertIn("NaN or Infinity", error)


if __name__ == "__main__":
    unittest.main()
