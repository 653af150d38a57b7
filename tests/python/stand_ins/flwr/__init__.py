# SPDX-License-Identifier: Apache-2.0
"""Small classes with the interface of Flower 1.38, for machines without it. The tests prefer the real package."""
