# SPDX-License-Identifier: Apache-2.0
"""Plants each hazard of real threads in a copy of one source, and counts the `stress` tests that then fail.

It needs a finished build by Ninja, which it leaves unchanged. Without a unity build, it compiles much less.
"""

import argparse
import json
import re
import resource
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from thread_hazards import HAZARDS, NETWORK, Hazard

SOURCES = Path(__file__).resolve().parents[2] / "src"
PROGRAM = "tools/stakemine/stakemine"


def edited(hazard: Hazard) -> str:
    pattern = r"\s+".join(map(re.escape, hazard.sound.split()))
    text, count = re.subn(pattern, lambda _: hazard.planted, (SOURCES / hazard.file).read_text())
    if count != 1:
        sys.exit(f"{hazard.name}: src/{hazard.file} has `{hazard.sound}` {count} times; update thread_hazards.py")
    return text


def sources_of(unit: Path) -> list[Path]:
    if unit.parent.name != "Unity":
        return [unit.resolve()]
    return [(unit.parent / name).resolve() for name in re.findall(r'#include "(.*)"', unit.read_text())]


def run_with(words: list[str], values: dict[str, Path], build: Path) -> None:
    """Runs a command of the build with other values for these flags."""
    changed = [str(values.get(flag, word)) for flag, word in zip(["", *words], words, strict=False)]
    subprocess.run(changed, cwd=build, check=True)


def plant(hazard: Hazard, build: Path, scratch: Path) -> Path:
    """Returns the program. The new object stands before the libraries, so the linker leaves out the sound one."""
    listed = subprocess.check_output(["ninja", "-t", "commands", PROGRAM], cwd=build, text=True)
    *steps, link = (shlex.split(line) for line in listed.splitlines())
    original = SOURCES / hazard.file
    step = next(words for words in steps if words[-2] == "-c" and original in sources_of(build / words[-1]))
    copy, unit, code, program = (scratch / name for name in (original.name, "unit.cpp", "unit.o", "stakemine"))
    copy.write_text(edited(hazard))
    files = (copy if file == original else file for file in sources_of(build / step[-1]))
    unit.write_text("".join(f'#include "{file}"\n' for file in files))
    run_with([*step, "-w"], {"-c": unit, "-o": code, "-MF": scratch / "unit.d"}, build)
    link = link[2 : link.index("&&", 2)]  # CMake writes ": && COMMAND && :".
    link.insert(link.index("-o"), str(code))
    run_with(link, {"-o": program}, build)
    return program


def stress(program: Path, hazard: Hazard, seed: int, scratch: Path) -> int:
    """Returns the status, which is negative after a crash."""
    file = scratch / "network.json"
    file.write_text(json.dumps(NETWORK | hazard.features | {"seed": seed}))
    words = [str(program), "stress", str(file), "--force", "--out", str(scratch / "out")]
    ended = subprocess.run(words, capture_output=True, text=True, check=False)
    if ended.returncode > 0 and "BROKEN" not in ended.stdout and "stuck" not in ended.stderr:
        sys.exit(f"{hazard.name}: the test did not run: {ended.stderr}")
    return ended.returncode


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, nargs="?", default=Path("build/release"))
    parser.add_argument("--tests", type=int, default=20)
    parser.add_argument("--only", default="", help="a regular expression for the names of hazards")
    parser.add_argument("--sound", action="store_true", help="test the same networks without planting anything")
    parser.add_argument("--check", action="store_true", help="only check that the edits still apply")
    options = parser.parse_args()
    hazards = [hazard for hazard in HAZARDS if re.search(options.only, hazard.name)]
    for hazard in hazards:
        edited(hazard)
    if options.check:
        return
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    build = options.build.resolve()
    print(f"| hazard | failed tests of {options.tests} | of these, by a crash |\n| --- | --- | --- |")
    for hazard in hazards:
        with tempfile.TemporaryDirectory() as scratch:
            program = build / PROGRAM if options.sound else plant(hazard, build, Path(scratch))
            statuses = [stress(program, hazard, seed + 1, Path(scratch)) for seed in range(options.tests)]
        crashes = sum(status < 0 for status in statuses)
        print(f"| {hazard.name} | {len(statuses) - statuses.count(0)} | {crashes} |", flush=True)


if __name__ == "__main__":
    main()
