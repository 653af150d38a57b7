# SPDX-License-Identifier: Apache-2.0
"""Computes miners in other processes. `calls.py` is the entry."""
