# SPDX-License-Identifier: Apache-2.0
"""Config keys of 0.1.0 give the results that 0.1.0 gave. The argument is the program."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv.pop(1)
NETWORK = json.loads((pathlib.Path(__file__).parent / "0.1.0/folders/faults.json").read_text())
VERIFIED = {"deadline": "600 ms", "verification": "adaptive"}


def run(protocol, *options):
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "a.json").write_text(json.dumps({**NETWORK, "incentives": {}, "protocol": protocol}))
        arguments = [PROGRAM, "run", "a.json", "--json", "--quiet", *options]
        done = subprocess.run(arguments, cwd=folder, capture_output=True, text=True, check=False)
    return json.loads(done.stdout) if done.returncode == 0 else done.stderr


def with_reputation(keys, *options):
    return run({**VERIFIED, "reputation": keys}, *options)


class OldNames(unittest.TestCase):
    def test_a_majority_of_copies_gives_the_figures_of_0_1_0(self):
        summary = run({"deadline": "600 ms", "replication": {"copies": 3, "take": "majority"}})
        # The digest differs from that of 0.1.0, which also paid for outvoted copies.
        self.assertEqual([summary["verification"][key] for key in ("accepted", "accepted_wrong")], [18, 2])
        self.assertEqual([summary["verification"][key] for key in ("results", "wrong", "caught")], [63, 12, 8])

    def test_old_words_equal_new_ones(self):
        digests = set()
        for old, new in [("work", "allocation"), ("say", "aggregation")]:
            digest = with_reputation({"weighs": [old]})["digest"]
            self.assertEqual(digest, with_reputation({"applies_to": [new]})["digest"])
            digests.add(digest)
        self.assertEqual(len(digests), 2)

    def test_an_override_replaces_the_value_under_the_other_name(self):
        overridden = with_reputation({"applies_to": ["allocation"]}, "--set", '/protocol/reputation/weighs=["say"]')
        self.assertEqual(overridden["digest"], with_reputation({"applies_to": ["aggregation"]})["digest"])

    def test_a_file_with_both_names_is_refused(self):
        self.assertIn("is the old name of", with_reputation({"weighs": ["say"], "applies_to": ["allocation"]}))

    def test_old_names_are_not_shown(self):
        reference = subprocess.run([PROGRAM, "schema", "--markdown"], capture_output=True, text=True, check=True).stdout
        self.assertNotRegex(reference, "`(take|weighs)`")
        self.assertNotIn("take", run({"replication": {"unknown": 1}}))


if __name__ == "__main__":
    unittest.main()
