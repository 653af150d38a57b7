# SPDX-License-Identifier: Apache-2.0
"""Reads the journal of every stored study, and compares its figures with the table that its release wrote."""

import csv
import io
import os
import pathlib
import shutil
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

from needs import skip_without  # noqa: E402
from releases import RELEASES, stored_folders  # noqa: E402

# These columns are no figures of a run. A search derives them from several runs.
DERIVED = {"mean", "meets", "step"}


def rows_of(text):
    return list(csv.DictReader(io.StringIO(text, newline="")))


def figures_of(row, columns):
    return tuple(row[column] for column in columns)


class StoredJournals(unittest.TestCase):
    def setUp(self):
        try:
            from stakemine import _core
        except ImportError:
            skip_without(self, "the Python module")
        self.read_journal = _core.read_journal

    def copy_of(self, release):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, "/")
        os.chdir(shutil.copytree(stored_folders(release), pathlib.Path(scratch.name) / "folders"))
        return pathlib.Path.cwd()

    def tables(self, folder, name):
        """Returns the stored rows, those from the journal, and the columns with figures."""
        stored = rows_of((folder / name).read_text())
        read = rows_of(self.read_journal(str(folder))["files"][name])
        return stored, read, [column for column in stored[0] if column not in DERIVED]

    def test_sweeps_and_scaling_studies_have_their_stored_figures(self):
        for release in RELEASES:
            folders = self.copy_of(release)
            for table in sorted([*folders.glob("*/sweep.csv"), *folders.glob("*/scale.csv")]):
                if table.parent.name.startswith("killed"):
                    continue
                with self.subTest(release=release, study=table.parent.name):
                    stored, read, columns = self.tables(table.parent, table.name)
                    self.assertEqual(*([figures_of(row, columns) for row in rows] for rows in (stored, read)))

    def test_plans_have_the_stored_figures_of_their_search(self):
        for release in RELEASES:
            for table in sorted(self.copy_of(release).glob("*/plan.csv")):
                if table.parent.name.startswith("killed"):
                    continue
                with self.subTest(release=release, study=table.parent.name):
                    stored, read, columns = self.tables(table.parent, table.name)
                    searched = {figures_of(row, columns) for row in stored if row.get("step", "search") == "search"}
                    self.assertLessEqual(searched, {figures_of(row, columns) for row in read})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
