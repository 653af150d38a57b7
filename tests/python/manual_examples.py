# SPDX-License-Identifier: Apache-2.0
"""Runs the example with which a page of the manual, or one of its sections, opens."""

import contextlib
import io
import pathlib
import re


def check_example(case, page, heading=""):
    text = (pathlib.Path(__file__).parents[2] / "docs" / page).read_text(encoding="utf-8")
    code, shown = re.search(r"```python\n(.*?)```\s*```output\n(.*?)```", text[text.index(heading) :], re.DOTALL).groups()
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(code, {"__name__": "__main__"})
    case.assertEqual(printed.getvalue(), shown)
