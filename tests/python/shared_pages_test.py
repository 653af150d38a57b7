# SPDX-License-Identifier: Apache-2.0
"""The pages that Python makes have no folder of the user, and no cell of a feature."""

import json
import pathlib
import re
import tempfile
import unittest
import warnings

import stakemine as sm


class SharedPages(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory(suffix=" secret trial")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        rows = [f"{9876543210 if row == 38 else 150 + row * 7 % 90},{row % 2}\n" for row in range(80)]
        (self.folder / "visits.csv").write_text("platelets,ill\n" + "".join(rows))
        data = {"type": "csv", "path": str(self.folder / "visits.csv"), "label": "ill"}
        self.config = {"rounds": 2, "task": {"type": "learning", "data": data}, "miners": [{"count": 2}]}
        catcher = warnings.catch_warnings(record=True)
        self.said = catcher.__enter__()
        self.addCleanup(catcher.__exit__)
        warnings.simplefilter("always")

    def assert_shareable(self, page):
        data = json.dumps(json.loads(re.search(r'id="data">([^<]*)<', page)[1]))
        self.assertIn("visits.csv", data)
        self.assertEqual(re.findall(".{,60}(?:secret|98765).{,60}", data), [])

    def test_a_run_quotes_the_cell_only_in_its_warning(self):
        run = sm.run(self.config, out=self.folder / "a")
        self.assertIn("9876543210", "".join(str(warning.message) for warning in self.said))
        self.assertNotIn("9876543210", json.dumps([run.summary, run.findings]))
        self.assert_shareable((self.folder / "a/report.html").read_text())
        self.assertNotRegex(sm.run(self.config)._repr_html_(), "secret trial|9876543210")

    def test_studies(self):
        self.assert_shareable(sm.sweep(self.config, {"/rounds": [1, 2]}, seeds=1, metrics=["round_s"]).page)
        self.assert_shareable(sm.scale(self.config, nodes=[2], seeds=1, out=self.folder / "s").page)
        self.assert_shareable(sm.whatif(self.config, {"/rounds": [1, 2]}, seeds=1).page)

    def test_a_comparison(self):
        folders = [self.folder / name / "run" for name in ("secret-a", "secret-b")]
        for folder in folders:
            sm.run(self.config, out=folder)
        self.assert_shareable(sm.report(folders, out=self.folder / "both.html").read_text())


if __name__ == "__main__":
    unittest.main()
