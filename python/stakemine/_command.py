# SPDX-License-Identifier: Apache-2.0
"""The command `stakemine` that pip installs. It starts the program that the wheel has in this package."""

import os
import sys
from pathlib import Path
from typing import NoReturn


def main() -> NoReturn:
    os.execv(Path(__file__).parent / "bin" / "stakemine", ["stakemine", *sys.argv[1:]])
