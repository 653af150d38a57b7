# SPDX-License-Identifier: Apache-2.0
"""Writes tables and workbooks, and runs the program on them in an empty folder."""

import csv
import json
import math
import os
import posixpath
import random
import resource
import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path
from xml.sax.saxutils import escape, quoteattr

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from needs import skip_without  # noqa: E402

PROGRAM = os.path.abspath(os.environ.get("STAKEMINE_PROGRAM", "stakemine"))
HEADER = ["hospital", "age", "pressure", "outcome"]
TIMING = {"seed": 1, "rounds": 1, "task": {"type": "timing", "parameters": 2_500_000, "step_time": "1 s"}}


def column_of(path, name, kind=str):
    return [kind(row[name]) for row in csv.DictReader(Path(path).read_text().splitlines())]


class Stored(str):
    """The XML of a cell, from its attributes on."""


def formatted(number, style=1):
    """A number in the format that is listed at this place, from 1."""
    return Stored(f' s="{style}"><v>{number}</v>')


def cell_xml(value):
    if isinstance(value, Stored):
        return f"<c{value}</c>"
    if value is None or value == "":
        return "<c/>"
    if isinstance(value, bool):
        return f'<c t="b"><v>{value:d}</v></c>'
    if isinstance(value, str):
        return f'<c t="inlineStr"><is><t>{escape(value)}</t></is></c>'
    return f"<c><v>{value:.17g}</v></c>"  # as Excel stores it


def sheet_xml(rows, merged=(), more=""):
    cells = "".join("<row>" + "".join(map(cell_xml, row)) + "</row>" for row in rows)
    ranges = "".join(f'<mergeCell ref="{cells}"/>' for cells in merged)
    return f"<worksheet><sheetData>{cells}{more}</sheetData><mergeCells>{ranges}</mergeCells></worksheet>"


def write_workbook(
    path, *sheets, formats=(), built_in=(), texts="", settings="", book="xl/workbook.xml", folder="", rename=str
):
    """`sheets` are XML or lists of rows. Links to them begin with `folder`, and `rename` changes all file names."""

    def links(targets):
        body = "".join(
            f'<Relationship Id="r{i}" Type="x/{kind}" Target="{target}"/>' for i, (kind, target) in enumerate(targets)
        )
        return f"<Relationships>{body}</Relationships>"

    home, name = posixpath.split(book)
    codes = "".join(f'<numFmt numFmtId="{164 + i}" formatCode={quoteattr(code)}/>' for i, code in enumerate(formats))
    styles = "".join(f'<xf numFmtId="{number}"/>' for number in [0, *range(164, 164 + len(formats)), *built_in])
    parts = [
        *(("worksheet", sheet if isinstance(sheet, str) else sheet_xml(sheet)) for sheet in sheets),
        ("sharedStrings", f"<sst>{texts}</sst>"),
        ("styles", f"<styleSheet><numFmts>{codes}</numFmts><cellXfs>{styles}</cellXfs></styleSheet>"),
    ]
    listed = "".join(f'<sheet name="s{i}" id="r{i}"/>' for i in range(len(sheets)))
    files = {
        "_rels/.rels": links([("officeDocument", book)]),
        book: f"<workbook><sheets>{listed}</sheets>{settings}</workbook>",
        posixpath.join(home, "_rels", name + ".rels"): links(
            (kind, f"{folder}part{i}.xml") for i, (kind, _) in enumerate(parts)
        ),
        **{posixpath.join(home, f"part{i}.xml"): text for i, (_, text) in enumerate(parts)},
    }
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for part, text in files.items():
            archive.writestr(rename(part), text)
    return path


def write_csv(path, rows, separator=","):
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file, delimiter=separator).writerows(rows)
    return path


def patients(count=60, seed=1):
    """Rows for HEADER, sorted by three hospitals. The old are ill more often."""
    draw = random.Random(seed)
    rows = []
    for i in range(count):
        age, pressure = draw.randint(30, 85), draw.randint(1000, 1700) / 10
        is_ill = draw.random() < 1 / (1 + math.exp((58 - age) / 6))
        rows.append([["north", "south", "west"][3 * i // count], age, pressure, "ill" if is_ill else "well"])
    return rows


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)

    def need_workbooks(self):
        done = self.command("inspect", write_workbook("probe.xlsx", [[]]), status=2)
        if "build stakemine with" in done.stderr:
            skip_without(self, "minizip and Expat")

    def command(self, *words, status=0, most_bytes=None):
        """With `most_bytes`, the program ends if it allocates more, or needs a minute of CPU time."""

        def limit():
            resource.setrlimit(resource.RLIMIT_DATA, (most_bytes, most_bytes))
            resource.setrlimit(resource.RLIMIT_CPU, (60, 60))

        done = subprocess.run(
            [PROGRAM, *words], capture_output=True, text=True, check=False, preexec_fn=limit if most_bytes else None
        )
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def run_config(self, config, *words, **options):
        Path("config.json").write_text(json.dumps(config))
        return self.command("run", "config.json", "--out=run", "--force", "--threads=1", "--quiet", *words, **options)

    def inspect(self, *words):
        """Returns the proposed config, and what the command says about it."""
        done = self.command("inspect", *words)
        return json.loads(done.stdout), done.stderr

    def learn(self, *words, rounds=3):
        """Runs the proposal. Returns the model, and what both commands say on their standard error."""
        config, said = self.inspect(*words)
        if rounds:
            config["rounds"] = rounds
            config["task"].pop("compare", None)
        said += self.run_config(config).stderr
        model = json.loads(Path("run/model.json").read_text())
        del model["preparation"]["format"]
        return model, said

    def summary(self):
        return json.loads(Path("run/summary.json").read_text())

    def fluid_round_s(self):
        """Repeats the last run without TCP, as the formulas of the tests assume, and returns its round time."""
        words = ("--set=/network/tcp=false", "--out=fluid", "--force", "--quiet")
        self.command("run", "run/config.json", *words)
        return json.loads(Path("fluid/summary.json").read_text())["round_s"]

    def read_column(self, path, field="stake", status=0, **options):
        """Gives the column to miners. Returns the rows of miners.csv, and the standard error."""
        group = {field: {"type": "csv", "path": path, "column": field, **options}}
        if field != "stake":
            group["count"] = 2
        done = self.run_config({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [group]}, status=status)
        return ([] if status else list(csv.DictReader(Path("run/miners.csv").read_text().splitlines()))), done.stderr


def regions_config(latency, names=("Oslo", "Lima", "Pune")):
    return {
        "seed": 1,
        "rounds": 1,
        "task": "synthetic",
        "miners": [{"count": len(names)}],
        "network": {"type": "regions", "latency": latency, "regions": [{"name": name, "count": 1} for name in names]},
    }
