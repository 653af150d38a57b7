# SPDX-License-Identifier: Apache-2.0
"""Compiles the program and the Python module for the build backend."""

import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Optional, Union

from wheel_format import ROOT

PROGRAM = "tools/stakemine/stakemine"
# Every Linux with glibc has these libraries. Expat is not among them, because Python may bring its own.
SYSTEM_LIBRARIES = re.compile(r"lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|z)\.so\..*")


def build(settings: Optional[dict[str, str]]) -> Path:
    """Returns the build folder. By default it is build/release, where other builds may have done most of the work."""
    _check_tools()
    folder = ROOT / (settings or {}).get("build-dir", "build/release")
    # The interpreter outside the virtual environment, so that the build folder does not depend on that.
    options = ["-DSTAKEMINE_PYTHON=ON", f"-DPython_EXECUTABLE={os.path.realpath(sys.executable)}"]
    if not (folder / "build.ninja").exists():
        options += ["-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release", "-DBUILD_TESTING=OFF"]
    _run("cmake", "-S", ROOT, "-B", folder, *options, *shlex.split(os.environ.get("CMAKE_ARGS", "")))
    jobs = _output("bash", "-c", 'source "$0" && build_jobs "$1"', ROOT / "tools/build_jobs", folder)
    _run("cmake", "--build", folder, "--parallel", jobs.strip(), "--target", "stakemine", "stakemine_python")
    return folder


def install(folder: Path, prefix: Path) -> None:
    for component in ("python", "program", "mpi", "configs"):
        _output("cmake", "--install", folder, "--component", component, "--prefix", prefix)


def reset_interpreter(folder: Path) -> None:
    """If the folder also has the tests, they need the system's Python again."""
    if "BUILD_TESTING:BOOL=ON" in (folder / "CMakeCache.txt").read_text():
        _output("cmake", "-UPython_EXECUTABLE", folder)


def libraries_to_ship(folder: Path) -> list[Path]:
    """The shared libraries that another machine may lack. The module needs no others than the program."""
    found = re.findall(r"(\S+) => (/.*) \(0x", _output("ldd", folder / PROGRAM))
    libraries = [Path(file) for name, file in found if not SYSTEM_LIBRARIES.fullmatch(name)]
    return [_portable_expat(file, folder) if file.name.startswith("libexpat.") else file for file in libraries]


def third_party_notices(folder: Path) -> bytes:
    return _output("bash", ROOT / "tools/packaging/third_party", folder).encode()


def _portable_expat(shared: Path, folder: Path) -> Path:
    """Debian 12's Expat needs one function of glibc 2.36. Links its objects again, with a replacement for that one."""
    static = Path("/usr/lib") / shared.parent.name / "libexpat.a"
    if platform.libc_ver()[1] != "2.36" or not static.exists():
        return shared
    portable = folder / "shipped" / shared.name
    portable.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=portable.parent) as scratch:  # Another process may be reading the last copy.
        linked = Path(scratch) / shared.name
        options = ["-O2", "-s", "-shared", "-fPIC", "-fvisibility=hidden", f"-Wl,-soname,{shared.name},-z,now"]
        objects = ["-Wl,--whole-archive", str(static), "-Wl,--no-whole-archive"]
        _run("cc", *options, ROOT / "tools/packaging/arc4random_buf.c", *objects, "-o", linked)
        linked.replace(portable)
    return portable


def _check_tools() -> None:
    compiler = (shlex.split(os.environ.get("CXX", "")) or ["c++"])[0]
    tools = {compiler: ("g++", "gxx"), "cmake": ("cmake", "cmake"), "ninja": ("ninja-build", "ninja")}
    missing = {tool: packages for tool, packages in tools.items() if shutil.which(tool) is None}
    if missing:
        debian, conda = (" ".join(packages) for packages in zip(*missing.values()))
        sys.exit(
            f"stakemine cannot be compiled without {', '.join(missing)}. Use one of these commands:\n"
            f"  sudo apt-get install {debian}\n  conda install --channel conda-forge {conda}"
        )


def _run(*command: Union[str, Path]) -> None:
    """Ends without a traceback, which would hide the command's own message."""
    if subprocess.run(command, check=False).returncode != 0:
        sys.exit("stakemine could not be built; the lines above say why")


def _output(*command: Union[str, Path]) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8", errors="replace").stdout
