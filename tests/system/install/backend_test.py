# SPDX-License-Identifier: Apache-2.0
"""Tries the build backend without compiling, and installs a wheel of an existing build. Usage: backend_test.py BUILD"""

import email
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import zipfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))

from few_cases import slow  # noqa: E402
from needs import skip_without  # noqa: E402

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv.pop(1)).resolve()
NUMPY_2 = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stakemine/python/bin/python"
sys.path.insert(0, str(ROOT / "tools/python"))

import build_wheel_with_cmake as backend  # noqa: E402


class BackendTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def output(self, *command):
        return subprocess.run(command, cwd=self.folder, check=True, stdout=subprocess.PIPE, text=True).stdout

    def failure(self, *command, **variables):
        ended = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, env=os.environ | variables)
        self.assertNotEqual(ended.returncode, 0)
        self.assertNotIn("Traceback", ended.stderr)
        return " ".join(ended.stderr.split())

    def test_metadata_follow_the_project(self):
        info = self.folder / backend.prepare_metadata_for_build_wheel(str(self.folder))
        metadata = email.message_from_string((info / "METADATA").read_text(encoding="utf-8"))
        version = self.output(BUILD / "tools/stakemine/stakemine", "--version").split()[1]
        self.assertEqual((metadata["Name"], metadata["Version"]), ("stakemine", version))
        self.assertEqual(metadata.get_all("Requires-Dist")[:2], ["numpy", "pandas"])
        self.assertEqual(metadata.get_payload(), (ROOT / "README.md").read_text(encoding="utf-8"))
        self.assertIn("Apache License", (info / "licenses/LICENSE").read_text())

    @slow
    def test_an_sdist_can_be_configured_and_needs_no_npm(self):
        name = backend.build_sdist(str(self.folder))
        with tarfile.open(self.folder / name) as archive:
            archive.extractall(self.folder)
        source = self.folder / name.removesuffix(".tar.gz")
        self.assertTrue((source / "PKG-INFO").is_file() and os.access(source / "tools/run", os.X_OK))
        self.output("cmake", "-S", source, "-B", "build", "-G", "Ninja", "-DBUILD_TESTING=OFF")
        commands = self.output("ninja", "-C", "build", "-t", "commands", "stakemine")
        self.assertEqual("FetchCharts" in commands, not (ROOT / "tools/web/node_modules/echarts").exists())
        self.assertNotIn("-Werror", commands)
        for component in ("configs", "license"):
            self.output("cmake", "--install", "build", "--component", component, "--prefix", "installed")

    @slow
    def test_errors_name_missing_packages(self):
        code = f"import build_wheel_with_cmake as b; b.build_wheel('.', {{'build-dir': {str(self.folder / 'b')!r}}})"
        build, path = (sys.executable, "-B", "-c", code), str(ROOT / "tools/python")
        self.assertIn("apt-get install g++ cmake ninja-build", self.failure(*build, PYTHONPATH=path, PATH="/none", CXX=""))
        hidden = "-DCMAKE_DISABLE_FIND_PACKAGE_TBB=ON -DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON"
        message = self.failure(*build, PYTHONPATH=path, CMAKE_ARGS=hidden)
        self.assertRegex(message, "TBB 2021 or later is missing fmt 9 or later is missing .* conda env create")
        if Path(sys.prefix, "conda-meta").exists():
            self.assertIn("conda-forge tbb-devel fmt", message)
        elif shutil.which("apt-get"):
            self.assertIn("apt-get install libtbb-dev libfmt-dev", message)

    @slow
    def test_a_wheel_has_module_command_and_libraries(self):
        wheel = self.folder / backend.pack_wheel(BUILD, str(self.folder))
        with zipfile.ZipFile(wheel) as archive:
            notices = next(name for name in archive.namelist() if name.endswith("third-party.txt"))
            self.assertEqual(b"Apache ECharts" in archive.read(notices), not (BUILD / "web/no_charts").exists())
            self.assertLessEqual({"stakemine/py.typed", "stakemine/_run.pyi"}, set(archive.namelist()))
        # A virtual environment with NumPy 2 if tools/bootstrap has installed that.
        self.output(NUMPY_2 if NUMPY_2.exists() else sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "env")
        python = self.folder / "env/bin/python"
        if subprocess.run([python, "-m", "pip", "--version"], capture_output=True).returncode != 0:
            skip_without(self, "pip")
        self.output(python, "-m", "pip", "install", "--no-index", wheel)
        digests = [
            json.loads(self.output(program, "run", "quickstart", "--json", "--quiet"))["digest"]
            for program in (BUILD / "tools/stakemine/stakemine", self.folder / "env/bin/stakemine")
        ]
        digests.append(self.output(python, "-c", "import stakemine as s; print(s.run('quickstart').digest)").strip())
        self.assertEqual(digests, digests[:1] * 3)
        package = next(self.folder.glob("env/lib/python*/site-packages/stakemine"))
        for file in (package / "bin/stakemine", next(package.glob("_core*.so"))):
            used = [line for line in self.output("ldd", file).splitlines() if re.search("lib(tbb|fmt|expat)", line)]
            self.assertTrue(used and all(str(package) in line for line in used), used)


if __name__ == "__main__":
    unittest.main()
