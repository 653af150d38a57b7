# SPDX-License-Identifier: Apache-2.0
"""The folders that each release has stored. tests/system/releases/archives has one archive for each release."""

import atexit
import functools
import shutil
import subprocess
import tempfile
from pathlib import Path

ARCHIVES = Path(__file__).resolve().parents[1] / "system/releases/archives"
# The oldest is first. As text, 0.10.0 would come before 0.2.0.
RELEASES = sorted(
    (archive.name.removesuffix(".tar.gz") for archive in ARCHIVES.glob("*.tar.gz")),
    key=lambda release: [int(number) for number in release.split(".")],
)


@functools.cache
def stored_folders(release):
    """Unpacks the folders of a release, and returns their parent. Copy a folder before you change it."""
    parent = tempfile.mkdtemp(prefix="stakemine-release-")
    atexit.register(shutil.rmtree, parent)
    subprocess.run(["tar", "-xmf", ARCHIVES / f"{release}.tar.gz", "-C", parent], check=True)
    return Path(parent).resolve()
