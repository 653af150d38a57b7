# SPDX-License-Identifier: Apache-2.0
"""A line that shows how far a run or a sweep is."""
import sys
import time


class Line:
    """Writes to standard error, at most ten times per second. As a context it is None if nothing is to be shown."""

    def __init__(self, wanted):
        stream = sys.stderr
        is_notebook = type(stream).__module__.startswith("ipykernel")
        self.is_wanted = wanted if wanted is not None else is_notebook or bool(stream and stream.isatty())
        self._width, self._next = 0, 0.0

    def __enter__(self):
        return self if self.is_wanted else None

    def __exit__(self, *_):
        self.print("")

    def print(self, text: str) -> None:
        """Replaces the line by whole lines that stay."""
        if self._width:
            self._write("")
            text = "\r" + text
        if text:
            print(end=text, file=sys.stderr, flush=True)

    def show(self, text):
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + 0.1
            self._write(text)

    def show_round(self, round, virtual_time_s, comparison):
        if round:
            self.show(f"round {round:,}, {virtual_time_s:.4g} s simulated" + (f"; for comparison: {comparison}" if comparison else ""))

    def _write(self, text):
        print("\r" + text.ljust(self._width), end="", file=sys.stderr, flush=True)
        self._width = len(text)
