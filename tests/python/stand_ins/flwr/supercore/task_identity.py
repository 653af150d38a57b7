# SPDX-License-Identifier: Apache-2.0
"""The sender of new messages."""

import types

TaskIdentity = types.SimpleNamespace(run_id=None, node_id=None, task_id=None)
