# SPDX-License-Identifier: Apache-2.0
"""An ordinary form of a file gives the result of the clean file. An ambiguous one gets a message with its cause."""

import struct
import unittest
import zipfile
import zlib
from pathlib import Path

from table_files import (
    HEADER,
    InFolder,
    Stored,
    formatted,
    patients,
    regions_config,
    sheet_xml,
    write_csv,
    write_workbook,
)

ROWS = patients()


class Forms(InFolder):
    def assert_like_clean(self, *words, rows=(HEADER, *ROWS)):
        model, said = self.learn(*words)
        self.assertEqual(model, self.learn(write_csv("clean.csv", rows))[0], words)
        return said


class Workbooks(Forms):
    def setUp(self):
        super().setUp()
        self.need_workbooks()

    def stakes(self, path, **options):
        return [float(row["stake"]) for row in self.read_column(path, **options)[0]]

    def test_a_merged_value_holds_for_all_its_rows(self):
        rows = [[None if i % 4 else row[0], *row[1:]] for i, row in enumerate(ROWS)]
        merged = [f"A{i}:A{i + 3}" for i in range(2, 58, 4)] + ["A58:A1048576", "A58:A60"]
        self.assertNotIn("left out", self.assert_like_clean(write_workbook("a.xlsx", sheet_xml([HEADER, *rows], merged))))

    def test_a_header_may_be_merged_with_a_row_of_units(self):
        sheet = sheet_xml([HEADER, [None, "years", "mmHg", None], *ROWS], ["A1:A2", "D1:D2"])
        self.assert_like_clean(write_workbook("a.xlsx", sheet))

    def test_parts_are_found_as_other_programs_name_them(self):
        for form in (
            {"rename": lambda name: name.replace("/", "\\")},
            {"rename": lambda name: name.replace("part", "Part")},
            {"book": "book.xml"},
            {"folder": "../xl/./"},
            {"folder": "/xl/"},
        ):
            self.assert_like_clean(write_workbook("a.xlsx", [HEADER, *ROWS], **form))

    def test_a_percentage_is_the_number_that_its_cell_shows(self):
        shown = [HEADER, *([*row[:2], f"{row[2]}%", row[3]] for row in ROWS)]
        stored = [HEADER, *([*row[:2], formatted(f"{row[2]}e-2"), row[3]] for row in ROWS)]
        self.assert_like_clean(write_workbook("a.xlsx", stored, formats=["0.0%"]), rows=shown)
        quoted = [["stake"], [formatted(7)], [formatted(0.07, 2)]]
        self.assertEqual(self.stakes(write_workbook("b.xlsx", quoted[:2], formats=['0"%"'])), [7])
        self.assertEqual(self.stakes(write_workbook("b.xlsx", quoted[::2], formats=["0", "0%"])), [7])

    def test_settings_for_text_do_not_touch_stored_cells(self):
        path = write_workbook("a.xlsx", [["name", "stake"], ["患病", 1.125], ["b", "2,5"], ["c", "3,5"], ["d", 40]])
        for form in ({}, {"decimal_comma": True}, {"separator": ";"}, {"encoding": "GBK"}):
            miners, _ = self.read_column(path, format=form)
            self.assertEqual([float(row["stake"]) for row in miners], [1.125, 2.5, 3.5, 40], form)
            self.assertIn("患病", miners[0].values())

    def test_cells_have_the_text_that_their_user_sees(self):
        twice = Stored(' t="inlineStr"><v>5</v><is><t>5</t></is>')
        self.assertEqual(self.stakes(write_workbook("a.xlsx", [["stake"], [twice], [20]])), [5, 20])
        classes = {"ill": 4.1, "well": "a_x0009_b_x005F_x0041__xD83D__xDE00_"}
        model, _ = self.learn(write_workbook("b.xlsx", [HEADER, *([*row[:3], classes[row[3]]] for row in ROWS)]))
        self.assertEqual(model["classes"], ["4.1", "a\tb_x0041_😀"])

    def test_a_time_in_seconds_is_not_read_as_days(self):
        self.read_column(write_csv("a.csv", [["latency"], [0.02], [0.15]]), "latency")
        expected = self.summary()["digest"]
        for code in ("ss.000", "[ss].00"):
            rows = [["latency"], [formatted(0.02 / 86400)], [formatted(0.15 / 86400)]]
            self.read_column(write_workbook("a.xlsx", rows, formats=[code]), "latency")
            self.assertEqual(self.summary()["digest"], expected)

    def test_errors_are_missing_values(self):
        def with_gaps(gap):
            return [HEADER, *([*row[:2], gap, row[3]] if i % 3 else row for i, row in enumerate(ROWS)), [*ROWS[0][:3], gap]]

        path = write_workbook("a.xlsx", with_gaps(Stored(' t="e"><v>#DIV/0!</v>')))
        self.assertIn('1 with "#DIV/0!" in "outcome"', self.assert_like_clean(path, rows=with_gaps("")))
        self.assert_like_clean(write_csv("b.csv", with_gaps("#VALUE!")), rows=with_gaps(""))

    def test_formulas_without_values_are_named(self):
        settings = '<calcPr fullCalcOnLoad="1"/>'
        for saved in ("", "<v/>", "<v>0</v>"):
            rows = [["stake"], [10], [Stored(f"><f>A2*2</f>{saved}")], [40]]
            _, said = self.read_column(write_workbook("a.xlsx", rows, settings=settings), status=2)
            self.assertIn('a.xlsx:3: column "stake": its formula has no saved value; open the workbook', said)
        self.assertEqual(self.stakes(write_workbook("a.xlsx", rows)), [10, 0, 40])
        rows = [["score", *HEADER], *([Stored("><f>1</f><v/>"), *row] for row in ROWS)]
        self.assertIn("ignored: formulas have no saved values", self.assert_like_clean(write_workbook("b.xlsx", rows)))

    def test_an_error_names_the_row_of_the_sheet(self):
        path = write_workbook("a.xlsx", [["name", "stake"], ["first\nnode", 1], ["b", "oops"]])
        self.assertIn("a.xlsx:3:", self.read_column(path, status=2)[1])

    def test_equal_names_are_made_different(self):
        rows = [[*row[:3], row[2] - i % 9, row[3]] for i, row in enumerate(ROWS)]
        path = write_workbook("a.xlsx", [[None, None, "Visit 1", "Visit 2"], HEADER[:3] + HEADER[2:], *rows])
        self.assert_like_clean(path, rows=[[*HEADER[:3], "pressure_2", "outcome"], *rows])
        twice = write_csv("b.csv", [["stake", "stake", "stake_2"], [1, 2, 3]])
        self.assertRegex(self.read_column(twice)[1], 'warning: .*the second is called "stake_3"')

    def test_a_workbook_in_an_archive_must_be_unpacked(self):
        with zipfile.ZipFile("a.zip", "w") as archive:
            archive.write(write_workbook("a.xlsx", [HEADER, *ROWS]))
        self.assertIn("unpack it", self.command("inspect", "a.zip", status=2).stderr)

    def test_a_stream_that_ends_early_is_damage(self):
        text = b"stake\n" + b"".join(b"%d\n" % stake for stake in range(100, 200))
        packer = zlib.compressobj(wbits=-15)
        data = packer.compress(text[:166]) + packer.flush()
        about = struct.pack("<5H3I2H", 20, 0, 8, 0, 33, zlib.crc32(text), len(data), len(text), 5, 0)
        entry, directory = b"PK\3\4" + about + b"t.csv" + data, b"PK\1\2\x14\0" + about + bytes(14) + b"t.csv"
        end = b"PK\5\6" + struct.pack("<4H2IH", 0, 0, 1, 1, len(directory), len(entry), 0)
        Path("a.zip").write_bytes(entry + directory + end)
        self.assertIn("damaged", self.read_column("a.zip", status=2)[1])


class Texts(Forms):
    def test_comments_may_be_as_wide_as_the_table(self):
        comments = [["#Place", "Age at entry", "Pressure", "Outcome"], ["#STRING", "NUMBER", "NUMBER", "STRING"]]
        for rows in ([*comments, ["#1", 1, 1, 1], HEADER], [comments[0], HEADER], [HEADER, comments[1]]):
            path = write_csv("a.tsv", [*rows, *ROWS], "\t")
            self.assert_like_clean(path)
            self.assert_like_clean(path, "--label=outcome")

    def test_a_single_header_may_begin_with_the_sign_of_comments(self):
        _, said = self.inspect(write_csv("a.csv", [["#hospital", *HEADER[1:]], *ROWS]))
        self.assertIn("60 rows", said)
        self.assertRegex(said, "#hospital +text")

    def test_row_names_need_no_name_in_the_header(self):
        self.assert_like_clean(write_csv("a.csv", [HEADER, *([i, *row] for i, row in enumerate(ROWS, 1))]))

    def test_unquoted_decimal_commas_are_not_taken_for_row_names(self):
        rows = [[i, row[1], i % 10, row[3]] for i, row in enumerate(ROWS, 1)]
        self.assertIn("decimal comma", self.inspect(write_csv("a.csv", [["bed", "weight", "outcome"], *rows]))[1])
        path = write_csv("b.csv", [["weight", "outcome"], *(row[1:] for row in rows)])
        self.assertIn("3 fields, but the header has 2", self.command("inspect", path, status=2).stderr)

    def test_a_name_may_be_a_number(self):
        miners, _ = self.read_column(write_csv("a.csv", [["validator", "stake"], ["Alder", 5], [777, 3], ["Cedar", 1]]))
        self.assertIn("Alder", miners[0].values())
        self.assertIn("777", miners[1].values())


class Matrices(InFolder):
    CLEAN = (["from", "Oslo", "Lima", "Pune"], ["Oslo", 0, 210, 130], ["Lima", 210, 0, 330], ["Pune", 130, 330, 0])

    def simulate(self, rows, **options):
        said = self.run_config(regions_config({"path": write_csv("a.csv", rows), "unit": "ms", **options})).stderr
        return self.summary()["digest"], said

    def test_forms_give_the_clean_result(self):
        header, *rows = self.CLEAN
        for is_round_trip in (False, True):
            expected, said = self.simulate(self.CLEAN, round_trip=is_round_trip)
            self.assertEqual(said, "")
            for form in (
                [[name.upper() for name in header], *rows],
                [["", *header], *([i, *row] for i, row in enumerate(rows))],
                [header, rows[0], ["Lima", 0, 0, 330], ["Pune", 0, 0, 0]],
            ):
                self.assertEqual(self.simulate(form, round_trip=is_round_trip)[0], expected, form)

    def test_pairs_count_in_every_spelling_but_not_those_of_another_cloud(self):
        pairs = [["a", "b", "ms"], ["Oslo", "Lima", 200], ["OSLO", "lima", 220], ["Oslo", "Pune", 130]]
        pairs += [["Lima", "Pune", 330], ["Os-lo", "Pune", 999]]
        digest, said = self.simulate(pairs, columns=pairs[0])
        self.assertEqual(digest, self.simulate(self.CLEAN)[0])
        self.assertIn('"Os-lo" is not taken for the region "Oslo"', said)

    def test_a_zero_without_another_value_gets_a_warning(self):
        _, said = self.simulate([*self.CLEAN[:2], ["Lima", 210, 0, 0]])
        self.assertRegex(said, 'warning: .* between "Lima" and "Pune" is 0')


if __name__ == "__main__":
    unittest.main()
