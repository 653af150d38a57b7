# SPDX-License-Identifier: Apache-2.0
"""Runs a TorchModel. `working_module.py` is the entry. These modules import PyTorch."""
