# SPDX-License-Identifier: Apache-2.0
"""Writes the metadata and the archive of a wheel, from the table [project] of pyproject.toml (PEP 621)."""

import base64
import csv
import hashlib
import io
import re
import sys
import sysconfig
import zipfile
from pathlib import Path

if sys.version_info >= (3, 11):
    import tomllib
else:
    try:
        import tomli as tomllib
    except ImportError:  # pip was called with --no-build-isolation.
        from pip._vendor import tomli as tomllib

ROOT = Path(__file__).resolve().parents[2]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
VERSION = re.findall(r"project\(stakemine VERSION ([\d.]+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))[0]
NAME = f"{PROJECT['name']}-{VERSION}"
INFO = f"{NAME}.dist-info"


def tag() -> str:
    """For example cp311-cp311-linux_x86_64. The second part ends with "t" for a free-threaded Python."""
    abi = sysconfig.get_config_var("SOABI").split("-")[1]
    platform = re.sub(r"[-.]", "_", sysconfig.get_platform())
    return f"cp{sys.version_info.major}{sys.version_info.minor}-cp{abi}-{platform}"


def metadata() -> bytes:
    fields = [
        "Metadata-Version: 2.2",
        f"Name: {PROJECT['name']}",
        f"Version: {VERSION}",
        f"Summary: {PROJECT['description']}",
        "License: Apache-2.0",
        f"Requires-Python: {PROJECT['requires-python']}",
        *(f"Requires-Dist: {requirement}" for requirement in PROJECT["dependencies"]),
    ]
    for extra, requirements in PROJECT.get("optional-dependencies", {}).items():
        fields.append(f"Provides-Extra: {extra}")
        fields += [f'Requires-Dist: {requirement}; extra == "{extra}"' for requirement in requirements]
    fields.append("Description-Content-Type: text/markdown")
    readme: Path = ROOT / PROJECT["readme"]
    return "\n".join(fields).encode() + b"\n\n" + readme.read_bytes()


def info_files() -> dict[str, bytes]:
    """The files of the folder INFO that are known before the build."""
    scripts = "".join(f"{name} = {function}\n" for name, function in PROJECT["scripts"].items())
    return {
        f"{INFO}/METADATA": metadata(),
        f"{INFO}/WHEEL": f"Wheel-Version: 1.0\nGenerator: stakemine\nRoot-Is-Purelib: false\nTag: {tag()}\n".encode(),
        f"{INFO}/entry_points.txt": f"[console_scripts]\n{scripts}".encode(),
        f"{INFO}/licenses/LICENSE": (ROOT / PROJECT["license"]["file"]).read_bytes(),
    }


def write_wheel(directory: str, files: dict[str, bytes]) -> str:
    """Adds the metadata to the files, and returns the name of the wheel."""
    files = {**files, **info_files()}
    record = io.StringIO()
    rows = [(name, f"sha256={_hash(content)}", str(len(content))) for name, content in files.items()]
    csv.writer(record, lineterminator="\n").writerows([*rows, (f"{INFO}/RECORD", "", "")])
    files[f"{INFO}/RECORD"] = record.getvalue().encode()
    wheel = Path(directory, f"{NAME}-{tag()}.whl")
    with zipfile.ZipFile(wheel, "w") as archive:
        for name in sorted(files, key=lambda name: name.startswith(INFO)):
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (0o100755 if files[name].startswith((b"\x7fELF", b"#!")) else 0o100644) << 16
            archive.writestr(entry, files[name], zipfile.ZIP_DEFLATED)
    return wheel.name


def _hash(content: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
