# SPDX-License-Identifier: Apache-2.0
"""Finds what a user's Python code remembers, to set it back and to notice that it has changed."""
