# SPDX-License-Identifier: Apache-2.0
"""Reads the cells of stored tables."""

import re


def text_of_cell(cell: str) -> str:
    """Removes the apostrophe that guards against formulas."""
    return re.sub(r"^'(?='*[-+=@\t\r].)", "", cell) if cell.startswith("'") else cell
