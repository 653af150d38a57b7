# SPDX-License-Identifier: Apache-2.0
"""The hash of code notices each edit. Any version of Python can run this file, without NumPy or the compiled module."""

import os
import pathlib
import runpy
import subprocess
import sys
import unittest

SOURCE = str(pathlib.Path(__file__).resolve().parents[2] / "python/stakemine/_state/code_hash.py")
hash_of_code = runpy.run_path(SOURCE)["hash_of_code"]


def hash_of(*lines):
    names = {}
    exec("\n ".join(["def rule(u, r):", *lines]), names)
    return hash_of_code(names["rule"].__code__)


class HashOfCode(unittest.TestCase):
    def test_each_number_counts(self):
        for form in (
            "u[:N].mean()",
            "u[:, :N]",
            "u[..., ::N]",
            "u.view(-1, 8) * N",
            "r in {1, N}",
            "r in {(1, N), 'a'}",
            "((((1, N),),),)",
            "[one * N for one in u]",
            "lambda: u[N:]",
            "u.sum(axisN=0)",
            "u.layerN",
            "'0xN'",
            f"({'0, ' * 2000} N)",
        ):
            with self.subTest(form[:40]):
                self.assertEqual(len({hash_of("return " + form.replace("N", n)) for n in ("2", "3", "300")}), 3)

    def test_operators_and_types_count(self):
        forms = ("u + r", "u - r", "r - u", "u[..., 0]", "u[None, 0]", "u * 1", "u * 1.0", "u * True", "u * '1'")
        self.assertEqual(len({hash_of(f"return {form}") for form in forms}), len(forms))

    def test_the_extent_of_a_block_counts(self):
        self.assertNotEqual(hash_of("if r:", " u()", " r()", "u()"), hash_of("if r:", " u()", "r()", "u()"))
        handler = ("except ValueError:", " pass")
        self.assertNotEqual(hash_of("try:", " u()", " r()", *handler), hash_of("u()", "try:", " r()", *handler))

    def test_comments_and_docstrings_do_not_count(self):
        last = "return u * 0.5 if r else None"
        self.assertEqual(hash_of(last), hash_of('"""Halves."""', "", "# Why?", last))

    def test_a_set_has_one_hash_in_all_processes(self):
        script = f"import runpy; f = lambda r: r in {set('abcdef')}\n"
        script += f"print(runpy.run_path({SOURCE!r})['hash_of_code'](f.__code__))"
        words = [sys.executable, "-c", script]
        printed = {subprocess.check_output(words, env={**os.environ, "PYTHONHASHSEED": seed}) for seed in "123"}
        self.assertEqual(len(printed), 1)


if __name__ == "__main__":
    unittest.main()
