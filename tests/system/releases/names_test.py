# SPDX-License-Identifier: Apache-2.0
"""Fails if a name that a release offered has disappeared. The argument is the program, in its build folder."""

import json
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

import names
import write_folders

PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
RELEASES = [release for release in names.releases() if (release / "names").exists()]
# docs/reference/upgrading.md has the step for each of these keys.
REMOVED = re.compile(r"/(client_draw|scale_rating_deadline)\b")


def listed(release, kind):
    lines = (release / "names" / f"{kind}.txt").read_text().splitlines()
    return {name for name in lines if not REMOVED.search(name)}


class Names(unittest.TestCase):
    maxDiff = None

    def check(self, kind, offered, releases=RELEASES):
        self.assertTrue(any(listed(release, kind) for release in releases), f"no release lists {kind}")
        for release in releases:
            with self.subTest(release=release.name):
                self.assertEqual(sorted(listed(release, kind) - offered), [], f"these {kind} have disappeared")

    def test_config_keys_and_values(self):
        self.check("keys", names.config_keys(PROGRAM))

    def test_commands_and_flags(self):
        self.check("commands", names.commands(PROGRAM))

    def test_routes(self):
        unknown = {"GET /other", "GET /api/other", "POST /api/other"}
        routes = unknown.union(*(listed(release, "routes") for release in RELEASES))
        answered = names.answered_routes(PROGRAM, routes)
        self.assertEqual(answered & unknown, set())
        self.check("routes", answered)

    def test_columns_and_summary_keys(self):
        for release in RELEASES:
            with tempfile.TemporaryDirectory() as scratch:
                for file in (release / "folders").iterdir():
                    if file.is_file():
                        shutil.copy(file, scratch)
                if any("/course/" in name for name in listed(release, "columns")):
                    # A load of 20 ms has a speed over time only if the machine happens to be busy.
                    load = pathlib.Path(scratch, "load.json")
                    load.write_text(json.dumps(json.loads(load.read_text()) | {"duration": "2 s"}))
                for folder in sorted({name.partition("/")[0] for name in listed(release, "columns")}):
                    write_folders.write_folder(PROGRAM, pathlib.Path(scratch), folder)
                offered = names.columns(pathlib.Path(scratch))
                # Some keys are written only for an attack that passes, a warning, a round without an update, or a wait
                # for a straggler.
                slow = {"speed": "100 flop/s", "slowdown": {"type": "lognormal", "sigma": 0.5}}
                for folder, name, change in (
                    ("run", "faults", {"protocol": {"deadline": "600 ms", "verification": "audit"}}),
                    ("run", "faults", {"faults": {"loss": {"rate": "90 %"}}, "warnings": ["a guess"]}),
                    ("model", "model", {"miners": [{"count": 5}, slow]}),
                    ("validators", "validators", {"miners": [{"count": 5}, slow]}),
                ):
                    if pathlib.Path(scratch, folder).exists():
                        config = pathlib.Path(scratch, f"{name}.json")
                        stored = json.loads((release / "folders" / config.name).read_text())
                        config.write_text(json.dumps(stored | change))
                        shutil.rmtree(pathlib.Path(scratch, folder))
                        write_folders.write_folder(PROGRAM, pathlib.Path(scratch), folder)
                        offered |= names.columns(pathlib.Path(scratch))
                self.check("columns", offered, [release])

    def test_headers(self):
        self.check("headers", names.headers(SOURCE))

    def test_cmake_targets(self):
        self.check("targets", names.cmake_targets(PROGRAM.parents[2]))

    def test_python_names(self):
        self.check("python", names.python_names(SOURCE))


if __name__ == "__main__":
    unittest.main()
