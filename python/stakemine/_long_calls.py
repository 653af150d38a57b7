# SPDX-License-Identifier: Apache-2.0
"""Says where a user's function hangs. It stops nothing, since the call may only be slow, and Ctrl-C ends it."""

from __future__ import annotations

import contextlib
import sys
import threading
import traceback
from collections.abc import Iterator
from types import FrameType

from . import _shard_work

PATIENCE_S = 20.0
_LOOKS = 20  # within that time


def _frames_of_work(thread: int) -> list[FrameType]:
    """The frames of the work's function that this thread is running, from the outermost on."""
    frames: list[FrameType] = []
    frame = sys._current_frames().get(thread)
    while frame is not None and frame.f_globals is not vars(_shard_work):
        frames.append(frame)
        frame = frame.f_back
    return [] if frame is None else frames[::-1]


def _watch(thread: int, ended: threading.Event) -> None:
    call, looks = None, 0
    while not ended.wait(PATIENCE_S / _LOOKS):
        frames = _frames_of_work(thread)
        looks = looks + 1 if frames and frames[0] is call else 0
        call = frames[0] if frames else None
        if looks == _LOOKS:
            sys.stderr.write(
                f"stakemine: your `{frames[0].f_code.co_name}` has not returned within {PATIENCE_S:g} s. Look for a "
                "deadlock or an endless loop; Ctrl-C ends the test. The call is here:\n"
                + "".join(traceback.format_stack(frames[-1], len(frames)))
            )


@contextlib.contextmanager
def reported() -> Iterator[None]:
    """Watches the calls of own work on this thread."""
    ended = threading.Event()
    watcher = threading.Thread(target=_watch, args=(threading.get_ident(), ended), daemon=True)
    watcher.start()
    try:
        yield
    finally:
        ended.set()
        watcher.join()
