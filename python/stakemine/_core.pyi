# SPDX-License-Identifier: Apache-2.0
# The compiled half of the module. For a type checker, each of its names has any type.
from typing import Any

def __getattr__(name: str) -> Any: ...
