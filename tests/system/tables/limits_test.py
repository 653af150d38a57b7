# SPDX-License-Identifier: Apache-2.0
"""Small files that unpack into large ones are read or refused within a cap on memory and CPU time."""

import json
import unittest
from pathlib import Path

from table_files import HEADER, InFolder, patients, regions_config, sheet_xml, write_csv, write_workbook

CAP = 96 << 20
ROWS = [HEADER, *patients()]


class Workbooks(InFolder):
    def setUp(self):
        super().setUp()
        self.need_workbooks()

    def test_each_limit_is_named(self):
        pieces = f"<t>{'a' * 600_000}</t>" * 2
        diagonal = "".join(f"<row>{'<c/>' * (i % 2)}<c><v>1</v></c></row>" for i in range(9000))
        for words, more, texts in (
            ("more than 64 nested tags", "<a>" * 10**6 + "</a>" * 10**6, ""),
            ("a tag of more than 1048576 bytes", f'<row a="{"a" * 10**7}"/>', ""),
            ("a cell of more than 1048576 bytes in row 62", f"<row><c><is>{pieces}</is></c></row>", ""),
            ("a text of more than 1048576 bytes", f"<row><c><v>{'1' * 2 * 10**6}</v></c></row>", ""),
            ("a text of more than 1048576 bytes", "", f"<si>{pieces}</si>"),
            ("more than 1048576 texts", "", "<si/>" * 1_100_000),
            ("more than the limit of 134217728 cells", f"<row>{'<c><v>1</v></c>' * 16_000}</row>{diagonal}", ""),
        ):
            path = write_workbook("a.xlsx", sheet_xml(ROWS, more=more), texts=texts)
            self.assertIn(words, self.command("inspect", path, status=2, most_bytes=CAP).stderr)

    def test_entities_are_refused(self):
        path = write_workbook("a.xlsx", '<!DOCTYPE w [<!ENTITY a "b">]>' + sheet_xml(ROWS))
        self.assertIn("damaged", self.command("inspect", path, status=2).stderr)

    def test_empty_columns_cost_nothing(self):
        stray = '<row r="1048576"><c r="XFD1048576" t="inlineStr"><is><t> </t></is></c></row>'
        path = write_workbook("a.xlsx", sheet_xml([HEADER, *patients(9000)], more=stray))
        self.assertIn("9,000 rows, 5 columns", self.command("inspect", path, most_bytes=CAP).stderr)

    def test_the_wanted_column_is_found_among_thousands_of_sheets(self):
        path = write_workbook("a.xlsx", *[[["a", "b"], [1, 2], [3, 4]]] * 5000, [["stake"], [7]])
        stake = {"type": "csv", "path": path, "column": "stake"}
        Path("a.json").write_text(json.dumps({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"stake": stake}]}))
        self.assertIn('the sheet "s5000" is read', self.command("validate", "a.json", most_bytes=CAP).stderr)


class Matrices(InFolder):
    def test_a_large_matrix_takes_little_memory(self):
        names = [f"r{i}" for i in range(1200)]
        path = write_csv("a.csv", [["from", *names], *([name] + [5] * len(names) for name in names)])
        Path("a.json").write_text(json.dumps(regions_config({"path": path, "unit": "ms"}, names[:3])))
        self.command("validate", "a.json", most_bytes=CAP)


if __name__ == "__main__":
    unittest.main()
