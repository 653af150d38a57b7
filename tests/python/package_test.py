# SPDX-License-Identifier: Apache-2.0
"""The modules of the package import each other without a circle, and stored pickles find their classes."""

import ast
import graphlib
import importlib.util
import pathlib
import pickle
import unittest

import stakemine as sm

SOURCES = pathlib.Path(__file__).parents[2] / "python"


def imports_in(file, package):
    """Also those within functions, and those for types."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level:
            module = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            yield from (module, *(f"{module}.{alias.name}" for alias in node.names))


class Package(unittest.TestCase):
    def test_has_no_circle_of_imports(self):
        files = {
            ".".join(file.relative_to(SOURCES).with_suffix("").parts): file
            for file in SOURCES.glob("stakemine/**/*.py")
        }
        graph = {name: set(imports_in(file, name.rpartition(".")[0])) for name, file in files.items()}
        order = list(graphlib.TopologicalSorter(graph).static_order())
        self.assertLess(order.index("stakemine._flower_task"), order.index("stakemine._flower.code"))

    def test_has_its_classes_where_released_pickles_name_them(self):
        for module, name in (("_flower_task", "FlowerTask"), ("_torch_model", "TorchModel"), ("_run", "Run")):
            self.assertIs(pickle.loads(f"cstakemine.{module}\n{name}\n.".encode()), getattr(sm, name))
        self.assertIsNone(object.__new__(sm.FlowerTask).node_config)


if __name__ == "__main__":
    unittest.main()
