# SPDX-License-Identifier: Apache-2.0
"""What a command has printed, without its lines of progress. Their number depends on the speed of the machine."""

import re

PROGRESS = re.compile(
    r"^([\d.]+ %, .*|.*, [\d.]+ \w+ so far|comparison \d+ of \d+ \(.*|round \d+/\d+(, .*)?)\n",
    re.MULTILINE,
)


def text_of(done):
    """The standard output of a finished process, and then its standard error."""
    return done.stdout + PROGRESS.sub("", done.stderr)


def words_of(done):
    """The same in one line."""
    return " ".join(text_of(done).split())
