# SPDX-License-Identifier: Apache-2.0
"""A copy of the scripts on an imitated Debian 12. Its PATH has only stand-ins for the installers and the compilers."""

import re
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
SCRIPTS = """bootstrap build_jobs run test helpers/build_lock helpers/build_steps helpers/conda_environment
             helpers/requirements helpers/wait_for_apt""".split()
REAL_COMMANDS = """bash cat cksum cmp cp cut dirname env flock grep ln mkdir mktemp printf realpath rm sed sleep sort
                   tail tee touch tr uname xargs""".split()
STAND_INS = {
    # A package brings its program.
    "apt-get": """[[ $(id -u) == 0 ]] || exit 100
                  [[ $1 != update ]] || exit 0
                  printf "installed %s\\n" "${@:4}" >>"$HOME/debian"
                  for package in "${@:4}"; do cp "$HOME/packages/$package"/* "$HOME/bin" 2>/dev/null; done; true""",
    "apt-cache": """for package in "${@:2}"; do
                      version=9999.0
                      [[ ! -f $HOME/offers/$package ]] || version=$(<"$HOME/offers/$package")
                      [[ -z $version ]] || echo " $package | $version | a mirror"
                    done""",
    "dpkg-query": '[[ $2 == *Version* ]] || cat "$HOME/debian"',
    "id": 'echo "${USER_ID:-0}"',
    "node": "",
    "npm": """[[ $* != *--prefix* ]] || cd "${@: -1}"
              [[ -f package-lock.json ]] && mkdir -p node_modules && touch node_modules/.package-lock.json""",
    # Like the real one, `install` fails if `create` has not made the environment.
    "micromamba": '''[[ $1 != create ]] || mkdir -p "$4"
                     [[ $* != *gxx* ]] || { mkdir "$4"/{bin,conda-meta}; cp "$HOME"/packages/*/* "$4/bin"; }
                     echo "${@:8}" >>"$4/packages"''',
    "nproc": "echo 1",
    "ctest": 'echo "ctest $*" >>"$HOME/calls"',
}
BUILD = '"$HOME/source/build/release"'
# The package, the name and the body of each program that a build needs.
PROGRAMS = (
    ("g++", "c++", "echo 'c++ (Debian 12.2.0-14) 12.2.0'"),
    ("python3", "python3", "echo Python 3.11.2"),
    (
        "cmake",
        "cmake",
        f"""[[ $1 != --version ]] || {{ echo cmake version 3.25.1; exit; }}
            echo "cmake$(printf ' <%s>' "${{@:3}}")" >>"$HOME/calls"
            [[ ! -f $HOME/while_configuring ]] || source "$HOME/while_configuring"
            touch {BUILD}/build.ninja
            [[ $* == *BUILD_TESTING=OFF* || $* != *preset* || -f $HOME/no_gtest ]] ||
              {{ mkdir -p {BUILD}/tests; touch {BUILD}/tests/CTestTestfile.cmake; }}""",
    ),
    (
        "ninja-build",
        "ninja",
        f"""[[ $1 != --version ]] || {{ echo 1.11.1; exit; }}
            echo "ninja ${{*:3}}" >>"$HOME/calls"
            [[ ! -f $HOME/while_building ]] || source "$HOME/while_building"
            mkdir -p {BUILD}/tools/stakemine
            cp "$HOME/packages/stakemine/stakemine" {BUILD}/tools/stakemine""",
    ),
    ("stakemine", "stakemine", '[[ $1 != complete ]] || exec printf "%s\\n" run show; echo "stakemine $*"'),
)
NPM_FOLDERS = {"web": "source/tools/web", "hub": "source/tests/system/hub", "eslint": "cache/stakemine/eslint"}


def write_script(file, body):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.unlink(missing_ok=True)  # It may be a link to a real command.
    file.write_text(f"#!/usr/bin/env bash\n{body}\n")
    file.chmod(0o755)


class NewMachine:
    def __init__(self, test):
        self.home = Path(tempfile.mkdtemp()).resolve()
        test.addCleanup(shutil.rmtree, self.home)
        self.source = self.home / "source"
        self.variables = {"HOME": self.home, "PATH": f"{self.home}/bin", "TMPDIR": self.home}
        self.variables["XDG_CACHE_HOME"] = self.home / "cache"
        for folder in ("tools/web", "tools/linters", "tests/system/hub"):
            (self.source / folder).mkdir(parents=True)
            for name in ("package.json", "package-lock.json"):
                shutil.copy(ROOT / folder / name, self.source / folder)
        shutil.copy(ROOT / "environment.yml", self.source)
        (self.source / "tools/helpers").mkdir()
        for name in SCRIPTS:
            shutil.copy(ROOT / "tools" / name, self.source / "tools" / name)
        for folder in ("bin", "cache", "offers"):
            (self.home / folder).mkdir()
        for name in REAL_COMMANDS:
            (self.home / "bin" / name).symlink_to(shutil.which(name))
        for name, body in STAND_INS.items():
            self.stand_in(name, body)
        for package, name, body in PROGRAMS:
            write_script(self.home / "packages" / package / name, body)

    def stand_in(self, name, body):
        write_script(self.home / "bin" / name, body)

    def remove(self, *names):
        for name in names:
            (self.home / "bin" / name).unlink()

    def add_build_tools(self):
        for _, name, body in PROGRAMS:
            self.stand_in(name, body)

    def offer(self, versions):
        """Sets the versions that apt would install. None means that there is no such package."""
        for package, version in versions.items():
            (self.home / "offers" / package).write_text(version or "")

    def run(self, *command, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE):
        return subprocess.run(
            command, cwd=self.source, env=self.variables, stdin=stdin, stdout=subprocess.PIPE, stderr=stderr, text=True
        )

    def bootstrap(self, options):
        return self.run("tools/bootstrap", *options.split())

    def installed(self):
        names = {name for name, folder in NPM_FOLDERS.items() if (self.home / folder / "node_modules").exists()}
        for file in (self.home / "debian", self.home / "cache/stakemine/python/packages"):
            if file.exists():
                names.update(re.split(r"[\s=]", file.read_text()))
        return names

    def calls(self):
        """The calls of cmake, ninja and ctest since the last time."""
        file = self.home / "calls"
        lines = file.read_text().splitlines() if file.exists() else []
        file.unlink(missing_ok=True)
        return lines
