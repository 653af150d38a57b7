# SPDX-License-Identifier: Apache-2.0
"""After a change of any kind of code, `resume` gives the result of the new code alone, and keeps the old files."""

import os
import pathlib
import shutil
import tempfile
import unittest
import warnings
from collections.abc import Callable
from typing import Any

import stakemine as sm
from stakemine import _resuming

NETWORK = {
    "seed": 1,
    "rounds": 6,
    "task": {"type": "learning", "data": "make_blobs", "training": {"type": "federated_averaging"}},
    "miners": [{"count": 2, "stake": 1}, {"count": 2, "stake": 3}],
    "report": {"attack_baselines": False},
}
# Each text defines `code`. The tests replace VALUE by 1 or 2.
KINDS = {
    "/aggregation": "def code(r): return r.updates.mean(0) * VALUE",
    "/allocation/policy": "def code(r): return r.weights ** VALUE",
    "/incentives/reward": "def code(r): return r.shards ** VALUE",
    "/miners/0/behavior": "def code(a): return a.update * VALUE",
    "/task/training": "def code(t): return -0.1 * VALUE * t.gradient(t.parameters)",
    "/task/training/server_optimizer": "def code(s): return s.parameters - s.move * VALUE",
    "/task": """
class Task:
    parameters, flops = [0.0], 1
    def train(self, t): return [VALUE]
    def evaluate(self, parameters): return {}
code = Task()
""",
}
WORK = """
class Work:
    shards, state = 4, 0
    def compute(self, shards): return len(shards) * VALUE
    def merge(self, all, next): return all + next
    def apply(self, all): self.state = all
    def on_work_finish(self, run):
        with open(run.folder() + "/answer.txt", "w") as file: file.write(str(self.state))
code = Work()
"""


def code_of(text: str, value: int) -> Any:
    names: dict[str, Any] = {"__name__": "__main__"}
    exec(text.replace("VALUE", str(value)), names)
    return names["code"]


def stop_in_round_three(r: Any) -> None:
    if r.round == 3:
        raise StopIteration


def files_in(folder: pathlib.Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.iterdir() if file.is_file()}


class ChangedCode(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def resumed(self, call: Callable[..., Any], *, is_repeated: bool) -> Any:
        _resuming._latest_calls.clear()  # as in a new process
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            result = call(resume=True)
        self.assertEqual(any("computed again" in str(warning.message) for warning in caught), is_repeated)
        return result

    def check_run(self, pointer: str, end: str) -> None:
        out = self.folder / f"{pointer.replace('/', '-')}-{end}"

        def run(value: int, **options: Any) -> sm.Run:
            return sm.run(NETWORK, set={pointer: code_of(KINDS[pointer], value)}, threads=1, **options)

        run(1, out=out, on_round=None if end == "finished" else stop_in_round_three)
        old_files = files_in(out)
        (out / "notes.txt").write_text("mine")
        if end == "killed":
            shutil.rmtree(out)
        resumed = self.resumed(lambda resume: run(2, out=out, resume=resume), is_repeated=True)
        self.assertEqual(resumed.digest, run(2).digest)
        self.assertNotEqual(resumed.digest, run(1).digest)
        self.assertEqual(os.path.isdir(f"{out}.old-1.checkpoints"), end != "finished")
        if end != "killed":
            self.assertEqual(files_in(pathlib.Path(f"{out}.old-1")), old_files)
            self.assertEqual((out / "notes.txt").read_text(), "mine")
        self.resumed(lambda resume: run(2, out=out, resume=resume), is_repeated=False)

    def test_a_run_is_computed_again(self) -> None:
        cases = [(pointer, "killed") for pointer in KINDS] + [("/aggregation", "stopped"), ("/task", "finished")]
        for pointer, end in cases:
            with self.subTest(pointer=pointer, end=end):
                self.check_run(pointer, end)

    def test_a_change_in_a_table_or_a_polynomial_counts(self) -> None:
        objects = (
            ("pandas.Series({'north': VALUE})", "w['north']"),
            ("pandas.DataFrame({'site': ['a'], 'weight': [VALUE]})", "w.weight[0]"),
            ("pandas.Series({'north' * VALUE: 1})", "len(w.index[0])"),
            ("numpy.poly1d([VALUE])", "w(0)"),
        )
        for index, (made, used) in enumerate(objects):
            text = f"import numpy, pandas\nw = {made}\ndef code(r): return r.updates.mean(0) * {used}"

            def run(value: int, text: str = text, out: pathlib.Path = self.folder / str(index), **options: Any) -> Any:
                return sm.run(NETWORK, set={"/aggregation": code_of(text, value)}, out=out, **options)

            with self.subTest(made):
                run(1)
                self.resumed(lambda resume, run=run: run(1, resume=resume), is_repeated=False)
                self.resumed(lambda resume, run=run: run(2, resume=resume), is_repeated=True)

    def test_the_files_that_the_old_work_has_written_are_kept(self) -> None:
        def run(value: int, **options: Any) -> sm.Run:
            return sm.run(NETWORK, set={"/task": code_of(WORK, value)}, out=self.folder / "run", **options)

        run(1)
        self.resumed(lambda resume: run(2, resume=resume), is_repeated=True)
        answers = [(self.folder / name / "answer.txt").read_text() for name in ("run.old-1", "run")]
        self.assertEqual(answers, ["4", "8"])

    def test_parts_of_different_code_are_not_joined(self) -> None:
        def sweep(value: int, **options: Any) -> Any:
            figures = {"mine": code_of("def code(run): return VALUE", value)}
            return sm.sweep(NETWORK, {"/rounds": [2]}, seeds=2, metrics=figures, out=self.folder / "out", **options)

        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            sweep(1, part="1/2")
            with self.assertRaisesRegex(sm.ConfigError, "different Python code"):
                sweep(2, part="2/2")
        joined = self.resumed(lambda resume: sweep(2, resume=resume), is_repeated=True)
        self.assertEqual(list(joined.runs["mine"]), [2, 2])

    def test_a_killed_run_with_equal_code_goes_on(self) -> None:
        def run(**options: Any) -> sm.Run:
            return sm.run(NETWORK, set={"/task": code_of(KINDS["/task"], 1)}, out=self.folder / "run", **options)

        run(on_round=stop_in_round_three)
        shutil.rmtree(self.folder / "run")
        seen: list[int] = []
        self.resumed(lambda resume: run(resume=resume, on_round=lambda r: seen.append(r.round)), is_repeated=False)
        self.assertEqual(seen, [4, 5, 6])

    def check_study(self, study: Callable[..., Any], out: pathlib.Path, *, is_killed: bool) -> None:
        def call(value: int, **options: Any) -> Any:
            figure = code_of("def code(run): return VALUE", value)
            return study(value, metrics={"mine": figure}, out=out, **options)

        call(1)
        if is_killed:
            (out / "manifest.json").unlink()
        old_files = files_in(out)
        resumed = self.resumed(lambda resume: call(2, resume=resume), is_repeated=True)
        self.assertEqual(set(resumed.runs["mine"]), {2})
        self.assertEqual(files_in(out / "old-1"), old_files)
        self.resumed(lambda resume: call(2, resume=resume), is_repeated=False)

    def test_a_study_is_computed_again_also_if_it_grows(self) -> None:
        studies: dict[str, Callable[..., Any]] = {
            "sweep": lambda _, **options: sm.sweep(NETWORK, {"/rounds": [2]}, seeds=1, **options),
            "seeds": lambda size, **options: sm.sweep(NETWORK, {"/rounds": [2]}, seeds=size, **options),
            "sizes": lambda size, **options: sm.scale(NETWORK, nodes=[4 * size], advice=False, **options),
        }
        for name, study in studies.items():
            with self.subTest(name):
                self.check_study(study, self.folder / name, is_killed=name == "sweep")


if __name__ == "__main__":
    unittest.main()
