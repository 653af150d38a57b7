# SPDX-License-Identifier: Apache-2.0
"""The exceptions of this module."""
import re


class ConfigError(ValueError):
    """A config is not legal. `errors` has a line for each mistake, with its place and what is legal."""

    def __init__(self, errors):
        # A config that is no file has no name, so its errors begin with ": " or, if it is a text, with ":1: ".
        self.errors = [re.sub(r"^:(\d+:)? ", "", line) for line in errors]
        self.errors = [re.sub(r"(?<!its command )with --(force|resume)\b", r"with \1=True", line).replace("another --out", "another `out`") for line in self.errors]
        super().__init__(self.errors)

    def __str__(self):
        return "\n".join(self.errors)


class RunError(RuntimeError):
    """A run has failed although its config is legal, for example because the disk is full."""


class Interrupted(KeyboardInterrupt):
    """Ctrl-C or a notebook's stop button. `result` has what was finished: a Run, or the result of a study."""

    def __init__(self, result):
        super().__init__(result)
        self.result = result

    def __str__(self):
        return f"what was finished is in the exception's `result`: {self.result!r}"


for error in (ConfigError, RunError, Interrupted):
    error.__module__ = "stakemine"
