# SPDX-License-Identifier: Apache-2.0
"""Runs a FlowerTask. `code.py` is the entry."""
