# SPDX-License-Identifier: Apache-2.0
"""Runs programs with their own work, and compares them with plain loops. Usage: own_work_test.py BUILD [TEST…]"""

import collections
import json
import math
import os
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from printed import words_of

BUILD = Path(sys.argv.pop(1)).absolute()
DOCS = Path(__file__).resolve().parents[3] / "docs"
PLAIN = BUILD / "tools/stakemine/stakemine"
TRIAL, WORDS, K_MEANS = (BUILD / "tests/system/own_work" / name for name in ("trial_works", "word_count", "k_means"))
ALL = list(range(100))
EIGHT = [{"count": 8, "stake": {"type": "uniform", "minimum": 20, "maximum": 100}}]
THREE = [{"stake": 70}, {"stake": 20}, {"stake": 10}]
RIDER = [*EIGHT, {"stake": 50, "behavior": "free_rider"}]
LOSS: dict[str, Any] = {"faults": {"loss": {"rate": 0.15}}, "protocol": {"deadline": 5}}
REASSIGNED = {**LOSS, "protocol": {"deadline": 5, "reassign": 9}}
PIECES = {"verification": "majority", "pieces": True}
GUIDED = {"dispatch": {"queue": "guided", "backups": 8}}
COMPLETE: list[dict[str, Any]] = [
    {},
    {"miners": [{"count": 300}]},
    {"runtime": {"clock": "wall"}},
    REASSIGNED,
    {**LOSS, "protocol": {"deadline": 5, "reassign": 16, "dispatch": {"probe": True}}},
    {"protocol": {"dispatch": {"backups": 1}}},
    {"runtime": {"clock": "wall"}, "protocol": {"dispatch": {"backups": 1}}},
    {"runtime": {"clock": "wall"}, "protocol": {"replication": {"copies": 2}}, "faults": {"duplicates": {"rate": 0.5}}},
    {"protocol": {"replication": {"copies": 2}}},
    {"miners": RIDER, "protocol": {"verification": "majority"}},
    {"miners": RIDER, "protocol": PIECES},
    {"miners": RIDER, "protocol": PIECES | GUIDED},
    {"miners": RIDER, "protocol": PIECES | GUIDED, "runtime": {"clock": "wall"}},
    {**LOSS, "protocol": {"deadline": 5, "reassign": 16, "whole_retries": True}},
    {"protocol": {"verification": {"type": "audit", "probability": 1}}},
    {"exchange": {"type": "tree", "aggregators": 3}},
    {"validators": [{"count": 4}], "consensus": "quorum"},
    {"validators": [{"count": 3}], "consensus": "yuma", "incentives": {"reward": "consensus"}},
]


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.network()

    def network(self, **sections: Any) -> None:
        (self.folder / "network.json").write_text(json.dumps({"seed": 1, "rounds": 3, "miners": EIGHT, **sections}))

    def call(self, *words: object, status: int = 0, mistake: str = "", work: str = "") -> str:
        """Returns all that the command prints, in one line."""
        environment = {**os.environ, "MISTAKE": mistake, "WORK": work}
        done = subprocess.run(
            [*map(str, words)], cwd=self.folder, env=environment, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return words_of(done)

    def simulate(self, *words: object, program: Path = TRIAL, status: int = 0, mistake: str = "") -> str:
        return self.call(
            program, "run", "network.json", "--out", "out", "--force", *words, status=status, mistake=mistake
        )

    def stored(self, name: str) -> Any:
        return json.loads((self.folder / "out" / f"{name}.json").read_text())

    def outcome(self) -> Any:
        return self.stored("state"), self.stored("summary")["digest"], self.stored("summary")["own_work"]


class Results(InFolder):
    def test_the_word_count_equals_a_counter(self) -> None:
        words = random.Random(1).choices(["a", '"b"', "ç", "dd"], k=2000)
        (self.folder / "book.txt").write_text(" ".join(words), encoding="utf-8")
        self.network(**REASSIGNED)
        self.assertIn("assumed", self.simulate(program=WORDS))
        self.assertEqual(self.stored("state"), collections.Counter(words))

    def test_k_means_equals_a_plain_loop(self) -> None:
        draws = random.Random(1)
        points = [(draws.gauss(index % 3, 1), draws.random()) for index in range(500)]
        (self.folder / "points.txt").write_text("".join(f"{x} {y}\n" for x, y in points))
        centres = [list(point) for point in points[:4]]
        for _ in range(3):
            clusters: list[list[tuple[float, float]]] = [[] for _ in centres]
            for point in points:
                distances = [math.dist(point, centre) for centre in centres]
                clusters[distances.index(min(distances))].append(point)
            centres = [
                [sum(point[axis] for point in cluster) / len(cluster) for axis in (0, 1)] for cluster in clusters
            ]
        self.simulate(program=K_MEANS)
        for index, centre in enumerate(centres):
            self.assertLess(math.dist(centre, self.stored("state")[index]), 1e-12)

    def test_each_shard_counts_once_and_in_order(self) -> None:
        for sections in COMPLETE:
            with self.subTest(sections):
                self.network(**sections)
                self.assertIn("missing shards 0", self.simulate())
                self.assertEqual([(got["shards"], missing) for got, missing in self.stored("state")], 3 * [(ALL, [])])

    def test_missing_shards_are_told(self) -> None:
        audit = {"verification": {"type": "audit", "probability": 1}}
        for sections in (LOSS, {"protocol": {"quorum": 5}}, {"miners": RIDER}, {"miners": RIDER, "protocol": audit}):
            with self.subTest(sections):
                self.network(**sections)
                answer = self.simulate()
                for got, missing in self.stored("state"):
                    self.assertEqual(got["shards"], [shard for shard in ALL if shard not in missing])
                lost = sum(len(missing) for _, missing in self.stored("state"))
                self.assertRegex(answer, f"missing shards {lost},.*the result is incomplete")

    def test_only_empty_results_leave_the_state(self) -> None:
        self.network(miners=RIDER[1:])
        self.assertRegex(self.simulate(), "missing shards 300,.*the result is incomplete")
        self.assertEqual(self.stored("state"), [])

    def test_sizes_are_serialised_ones_unless_given(self) -> None:
        self.network(rounds=1, miners=THREE)
        self.simulate()
        self.assertEqual(self.stored("summary")["bytes"], 3 * 8 + 3 * 16 + 100 * 8)
        self.network(rounds=1, miners=THREE, task={"shard_work": 5, "shard_size": 10, "result_size": 7})
        self.assertNotIn("assumed", self.simulate())
        self.assertEqual(self.stored("summary")["bytes"], 3 * 8 + 100 * 10 + 3 * 7)
        self.assertIn("as measured here", self.simulate("--clock", "wall"))

    def test_threads_and_a_kill_change_nothing(self) -> None:
        self.network(**LOSS)
        self.simulate("--threads", 1)
        expected = self.outcome()
        self.simulate("--checkpoint-every", 0, mistake="kill", status=-9)
        printed = self.call(TRIAL, "run", "network.json", "--out", "out", "--resume", "--threads", 3)
        self.assertNotIn("computed again", printed)
        self.assertEqual(self.outcome(), expected)


class Commands(InFolder):
    def test_studies_run_and_the_plain_program_opens_them(self) -> None:
        sweep = {"base": "network.json", "axes": [{"pointer": "/task/shard_work", "values": [1e6, 1e8]}]}
        (self.folder / "sweep.json").write_text(json.dumps({**sweep, "repetitions": 2, "metrics": ["round_s"]}))
        self.call(TRIAL, "validate", "network.json", "sweep.json")
        self.assertIn("shard_size", self.call(TRIAL, "explain", "network.json"))
        for words in (
            ("run", "network.json"),
            ("scale", "network.json", "--nodes", "2,20", "--repetitions", 1),
            ("sweep", "sweep.json"),
            ("plan", "network.json", "--require", "round_s <= 0.1 s", "--least", "/miners/0/count=1,30"),
            ("stress", "network.json", "--duration", 0.01, "--chaos", 1),
        ):
            with self.subTest(words[0]):
                self.call(TRIAL, *words, "--out", words[0])
                page = self.folder / words[0] / "report.html"
                before = page.read_bytes()
                page.unlink()
                self.call(PLAIN, "report", words[0])
                self.assertTrue(words[0] == "stress" or page.read_bytes() == before)
        self.simulate("--seed", 2)
        self.assertIn("first round that differs: 1", self.call(PLAIN, "diff", "run", "out", status=1))
        self.assertIn("the program that contains it", self.call(PLAIN, "run", "out/config.json", status=2))

    def test_what_needs_vectors_is_refused(self) -> None:
        for change in (
            "/aggregation/type=krum",
            "/aggregation/weighting=stake",
            '/aggregation/pre=["norm_clipping"]',
            '/exchange/compression=[{"type": "quantize", "bits": 8}]',
            "/exchange/type=all_reduce",
            '/privacy={"clip": 1}',
            "/miners/0/behavior=sign_flip",
            '/miners/0/behavior={"type": "free_rider", "sends": "noise"}',
            "/protocol/verification=overlap",
            "/protocol/mode=asynchronous",
            "/incentives/reward=work_times_quality",
        ):
            with self.subTest(change):
                self.assertRegex(
                    self.simulate("--set", change, status=2), f"{change.split('=')[0]}: .*a custom workload"
                )

    def test_another_task_and_missing_data_are_refused(self) -> None:
        self.assertIn("WordCount has 0 shards", self.simulate(program=WORDS, status=2))
        self.network(task="synthetic")
        self.assertIn("--set /task=null", self.simulate(status=2))
        self.simulate("--set", "/task=null")

    def test_the_tutorial_shows_the_example(self) -> None:
        code = (DOCS / "examples/word_count.cpp").read_text().split("\n", 2)[2]
        self.assertIn(code, (DOCS / "tutorials/custom-workloads.md").read_text(encoding="utf-8"))


class Mistakes(InFolder):
    def test_an_exception_names_its_place_and_keeps_the_first_round(self) -> None:
        self.network(miners=THREE)
        suffixes = {"compute": ", miner 2, shards 90 to 99", "merge": ", miner 1, shards 70 to 89", "apply": ""}
        for function, suffix in suffixes.items():
            for clock in ("virtual", "wall"):
                with self.subTest(function, clock=clock):
                    printed = self.simulate("--clock", clock, mistake=function, status=1)
                    self.assertIn(f"`{function}` threw an exception in round 2{suffix}: planted", printed)
                    self.assertEqual((self.stored("summary")["rounds"], len(self.stored("state"))), (1, 1))

    def test_stress_blames_the_users_code(self) -> None:
        for mistake, miners, cause in (
            ("buffer", THREE, r"round 2, miner \d.*data race"),
            ("tree", THREE, r"round 2, miner \d.*data race"),
            ("counter", THREE, "round 2, miner 0.*a second call"),
            ("order", THREE, "divided. In round 2, miner 1.*70 at /shards/0"),
            ("rounding", THREE[:1], "divided. In round 2, miner 0.*/wave"),
            ("compute", THREE, "round 2, miner 2.*planted"),
            ("drift", THREE, "round 2, two calls of your `apply`"),
        ):
            with self.subTest(mistake):
                self.network(miners=miners, rounds=2)
                printed = self.call(TRIAL, "stress", "network.json", "--messages", 1, mistake=mistake, status=1)
                self.assertRegex(printed, f"The fault is in your code.*{cause}")


def on_ranks(count: int) -> list[str]:
    return f"mpirun --allow-run-as-root --oversubscribe --mca pml ob1 --mca btl self,vader -n {count}".split()


class Ranks(InFolder):
    def test_three_ranks_equal_one(self) -> None:
        self.network(**REASSIGNED, miners=RIDER)
        self.simulate()
        expected = self.outcome()
        command = (*on_ranks(3), TRIAL, "run", "network.json", "--out", "out", "--force")
        self.call(*command)
        self.assertEqual(self.outcome(), expected)
        self.network(miners=THREE)
        self.assertIn("round 2, miner 2", self.call(*command, mistake="compute", status=1))
        self.assertEqual(len(self.stored("state")), 1)

    def test_a_study_on_two_ranks_equals_that_of_one(self) -> None:
        study = (TRIAL, "scale", "network.json", "--nodes", "2,8", "--repetitions", 2, "--out")
        self.call(*study, "alone")
        self.call(*on_ranks(2), *study, "out")
        for name in ("scale.csv", "limits.csv"):
            self.assertEqual((self.folder / "out" / name).read_text(), (self.folder / "alone" / name).read_text())


class Installed(InFolder):
    def test_the_tutorial(self) -> None:
        for component in ("development", "mpi"):
            self.call("cmake", "--install", BUILD, "--prefix", "prefix", "--component", component)
        os.environ["CMAKE_PREFIX_PATH"] = str(self.folder / "prefix")
        page, _ = (DOCS / "tutorials/custom-workloads.md").read_text(encoding="utf-8").split("\n## The members\n")
        printed = ""
        for file, language, block in re.findall(r"(?:this as `(\S+)`:\n\n)?```(\w+)\n(.*?)```", page, re.DOTALL):
            if file:
                (self.folder / file).write_text(block)
            elif language == "sh":
                printed = self.call("bash", "-e", "-c", block, status=int("static Counts" in block))
            else:
                for shown in block.split("…"):
                    self.assertIn(" ".join(shown.split()), printed)
        if (BUILD / "tools/stakemine/stakemine_mpi.so").exists():
            printed = self.call(*on_ranks(2), "build/words", "run", "network.json", "--threads", 1)
            self.assertIn("missing shards 0", printed)

    def test_the_programs_of_the_manual(self) -> None:
        def blocks(page: str, language: str) -> list[str]:
            return re.findall(f"```{language}\n(.*?)```", (DOCS / page).read_text(encoding="utf-8"), re.DOTALL)

        self.call("cmake", "--install", BUILD, "--prefix", "prefix", "--component", "development")
        (self.folder / "CMakeLists.txt").write_text(blocks("code/cpp.md", "cmake")[0])
        work, *_, jobs = blocks("tutorials/custom-workloads.md", "cpp")
        with_jobs = '#include "stakemine/stakemine.hpp"\n#include <iostream>\n' + work.split("int main")[0]
        with_jobs += f"int main() {{ {jobs} std::cout << count << ' ' << passed; }}"
        for code, expected in ((blocks("code/actors.md", "cpp")[0], "no schedule fails$"), (with_jobs, "^1000 1$")):
            (self.folder / "main.cpp").write_text(code)
            self.call("cmake", "-B", "build", f"-DCMAKE_PREFIX_PATH={self.folder}/prefix")
            self.call("cmake", "--build", "build")
            self.assertRegex(self.call("build/my_program"), expected)

    def test_a_wrong_member_gets_one_short_error(self) -> None:
        code = (DOCS / "examples/word_count.cpp").read_text()
        matrix = "struct Matrix { void resize(int); } cells; void serialize(stakemine::Archive& all) { all(cells); }"
        for right, wrong, sentence in (
            ("Counts state{};", f"struct State {{ {matrix} void operator=(Counts&&); }} state{{}};", "is no list"),
            ("merge(Counts& all", "merge(Counts all", "needs: static void merge"),
            ("range) const", "range)", "needs: Result compute"),
            ("state", "total", "needs a member `state`"),
            ("void apply", "void on_work_round(stakemine::WorkRound&) {}\nvoid apply", "WorkRound& round) const"),
        ):
            (self.folder / "wrong.cpp").write_text(code.replace(right, wrong))
            printed = self.call("c++", "-std=c++20", "-fsyntax-only", f"-I{DOCS.parent}/include", "wrong.cpp", status=1)
            self.assertIn(sentence, printed)
            self.assertEqual(printed.count("error:"), 1)
            self.assertLess(len(printed), 1500, printed)


if __name__ == "__main__":
    unittest.main()
