# SPDX-License-Identifier: Apache-2.0
"""Checks that a type checker sees every public name, and that the stubs describe the module."""

import ast
import importlib
import inspect
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import stakemine as sm

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from needs import needs_module  # noqa: E402

PACKAGE = pathlib.Path(sm.__path__[0])
USER = """\
import stakemine as sm
run = sm.run("quickstart", set={"/seed": 1})
digest: str = run.digest + sm.__version__
equal: bool = sm.diff("a", "b").equal
config: dict[str, object] = sm.inspect(["a.csv", "b.csv"])
sm.run("quickstart", seed="1")  # wrong
sm.scale("quickstart", nodes=[10], resume="yes")  # wrong
number: int = run.digest  # wrong
sm.other()  # wrong
"""


def definitions(body):
    return {node.name: node for node in body if isinstance(node, (ast.FunctionDef, ast.ClassDef))}


def definitions_in(file):
    return definitions(ast.parse(file.read_text()).body)


def functions_of(node):
    """A function itself, or the constructor and the public methods of a class."""
    if isinstance(node, ast.FunctionDef):
        return {node.name: node}
    methods = definitions(node.body).items()
    return {f"{node.name}.{name}": method for name, method in methods if name == "__init__" or name[0] != "_"}


def without_types(function):
    arguments = ast.parse(f"def f({ast.unparse(function.args)}): ...").body[0].args
    for argument in ast.walk(arguments):
        if isinstance(argument, ast.arg):
            argument.annotation = None
    return ast.unparse(arguments), [ast.unparse(decorator).rpartition(".")[2] for decorator in function.decorator_list]


def attributes_of(node):
    """The public names that a class, or its methods, assign or declare."""
    stored = [part for part in ast.walk(node) if isinstance(getattr(part, "ctx", None), ast.Store)]
    of_self = {part.attr for part in stored if isinstance(part, ast.Attribute) and ast.unparse(part.value) == "self"}
    statements = [part for part in node.body if isinstance(part, (ast.Assign, ast.AnnAssign))]
    of_class = {
        part.id for statement in statements for part in ast.walk(statement) if part in stored and hasattr(part, "id")
    }
    return {name for name in of_self | of_class if name[0] != "_"}


class Types(unittest.TestCase):
    def test_the_package_says_that_it_has_types(self):
        self.assertTrue((PACKAGE / "py.typed").exists())

    def test_every_public_function_has_all_its_types(self):
        imports = ast.walk(ast.parse((PACKAGE / "__init__.py").read_text()))
        modules = {
            alias.name: node.module for node in imports if isinstance(node, ast.ImportFrom) for alias in node.names
        }
        for name in sm.__all__:
            with self.subTest(name):
                self.assertIs(getattr(importlib.import_module(f"stakemine.{modules[name]}"), name), getattr(sm, name))
                stub = PACKAGE / f"{modules[name]}.pyi"
                node = definitions_in(stub if stub.exists() else stub.with_suffix(".py"))[name]
                self.assertEqual(isinstance(node, ast.ClassDef), inspect.isclass(getattr(sm, name)))
                for label, function in functions_of(node).items():
                    arguments = [part for part in ast.walk(function.args) if isinstance(part, ast.arg)]
                    untyped = {argument.arg for argument in arguments if not argument.annotation} - {"self", "cls"}
                    self.assertEqual((untyped, function.returns is None), (set(), False), label)

    def test_the_stubs_agree_with_their_modules(self):
        stubs = [stub for stub in PACKAGE.glob("*.pyi") if stub.stem != "_core"]
        self.assertIn("_run", [stub.stem for stub in stubs])
        for stub in stubs:
            real = definitions_in(stub.with_suffix(".py"))
            for name, node in definitions_in(stub).items():
                with self.subTest(name):
                    promised, offered = (
                        {label: without_types(function) for label, function in functions_of(definition).items()}
                        for definition in (node, real[name])
                    )
                    self.assertEqual(promised, offered)
                    if isinstance(node, ast.ClassDef):
                        self.assertEqual(attributes_of(node), attributes_of(real[name]))

    @needs_module("mypy")
    def test_mypy_finds_the_mistakes_of_a_user(self):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "user.py").write_text(USER)
            # Reading PyTorch would take a minute.
            pathlib.Path(folder, "mypy.ini").write_text("[mypy]\nstrict = True\n[mypy-torch.*]\nfollow_imports = skip\n")
            done = subprocess.run([sys.executable, "-m", "mypy", "user.py"], cwd=folder, capture_output=True, text=True)
        wrong = [f"user.py:{index}" for index, line in enumerate(USER.splitlines(), 1) if line.endswith("# wrong")]
        self.assertEqual(re.findall(r"^(\S+): error", done.stdout, re.MULTILINE), wrong, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
