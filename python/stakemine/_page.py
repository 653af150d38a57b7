# SPDX-License-Identifier: Apache-2.0
"""Shows the page of a result in a notebook."""

from __future__ import annotations

import html
import json
import re
from typing import Any

# A stored page may come from anybody, so it gets no network. With the base, its links to itself stay in the frame.
_RULES = (
    '<base href="about:srcdoc">'
    '<meta http-equiv="Content-Security-Policy" content="default-src \'none\'; script-src \'unsafe-inline\'; '
    "style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'\">"
)


def data_of(page: str | None) -> dict[str, Any]:
    """The data from which the page's scripts show it; empty without a page."""
    data = re.search(r'<script type="application/json" id="data">(.*?)</script>', page or "", re.DOTALL)
    return dict(json.loads(data[1])) if data else {}


def frame(page: str | None) -> str | None:
    """An iframe whose scripts can reach neither the notebook nor its kernel. None lets a notebook show the text."""
    if page is None:
        return None
    return (
        '<iframe sandbox="allow-scripts allow-downloads" title="stakemine" referrerpolicy="no-referrer" '
        'style="width: 100%; height: 720px; border: 0; resize: vertical" '
        f'srcdoc="{html.escape(_RULES + page)}"></iframe>'
    )


def represent(result: object, data: dict[str, Any]) -> str:
    """The tables of a result as a terminal shows them. The pages of earlier releases have only an answer."""
    drawn = data.get("result")
    text = drawn.get("python_text", drawn["text"]).rstrip() if drawn else data.get("answer")
    return f"<stakemine.{type(result).__name__}{f': {text}' if text else ''}>"
