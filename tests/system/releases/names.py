# SPDX-License-Identifier: Apache-2.0
"""Finds the names that a version of stakemine offers. names_test.py compares them with the documented ones."""

import ast
import http.client
import json
import re
import subprocess
import tempfile
import urllib.parse
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

SCHEMAS = {"config": [], "sweep": ["--sweep"], "stress": ["--stress"]}


def output_of(program: Path, *arguments: str) -> str:
    return subprocess.run([str(program), *arguments], capture_output=True, text=True, check=True).stdout


def config_keys(program: Path) -> set[str]:
    """Keys and values, as `config/task(learning)/precision=float32`."""

    def walk(node: Any, path: str, definitions: dict[str, Any], seen: set[str]) -> Iterator[str]:
        if not isinstance(node, dict):
            return
        name = node.get("$ref", "").rpartition("/")[2]
        if name and name not in seen:
            yield from walk(definitions[name], path, definitions, seen | {name})
        for value in node.get("enum", []):
            yield f"{path}={value}"
        for option in node.get("anyOf", []) + node.get("oneOf", []) + node.get("allOf", []):
            yield from walk(option, path, definitions, seen)
        for elements in ("items", "additionalProperties"):
            yield from walk(node.get(elements), f"{path}/*", definitions, seen)
        properties = node.get("properties", {})
        member = properties.get("type", {}).get("const")
        for key, child in properties.items():
            child_path = f"{path}({member})/{key}" if member else f"{path}/{key}"
            yield child_path
            yield from walk(child, child_path, definitions, seen)

    names: set[str] = set()
    for kind, flags in SCHEMAS.items():
        schema = json.loads(output_of(program, "schema", *flags))
        names.update(walk(schema, kind, schema.get("$defs", {}), set()))
    return names


def commands(program: Path) -> set[str]:
    """Commands, their flags and the topics of `calc`."""

    def flags(text: str) -> list[str]:
        return [flag for line in re.findall(r"^  (-\S+)", text, re.MULTILINE) for flag in line.split(",")]

    overview = output_of(program, "--help")
    names = set(flags(overview))
    for command in re.findall(r"^  ([a-z][\w-]*) ", overview, re.MULTILINE):
        text = output_of(program, command, "--help")
        topics = re.findall(r"^  (\w+)  ", text.partition("Topics:")[2].partition("Usage:")[0], re.MULTILINE)
        names.update([command], (f"{command} {word}" for word in flags(text) + topics))
    return names


def answered_routes(program: Path, routes: Iterable[str]) -> set[str]:
    """Starts a hub, and returns the routes that it does not answer as it answers an unknown one."""
    if "hub" not in commands(program):
        return set()
    with tempfile.TemporaryDirectory() as folder:
        hub = subprocess.Popen([str(program), "hub", folder, "--port", "0"], stdout=subprocess.PIPE, text=True)
        with hub:
            try:
                link = urllib.parse.urlsplit(hub.stdout.readline().strip() if hub.stdout else "")
                return {route for route in routes if is_answered(link, *route.split())}
            finally:
                hub.terminate()


def is_answered(link: urllib.parse.SplitResult, method: str, path: str) -> bool:
    token = urllib.parse.parse_qs(link.query)["token"][0]
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}

    def answer(target: str) -> tuple[int, bytes]:
        # A system without /etc/hosts does not know the name localhost.
        connection = http.client.HTTPConnection("127.0.0.1", link.port, timeout=60)
        connection.request(method, target, None if method == "GET" else "{}", headers)
        response = connection.getresponse()
        result = response.status, response.read()
        connection.close()
        return result

    return answer(path) not in (answer("/unknown"), answer("/api/unknown"))


def results(program: Path) -> set[str]:
    """The paths of summary.json and the columns of rounds.csv."""
    return set(re.findall(r"^\| `([^`]+)` \|", output_of(program, "list", "results"), re.MULTILINE))


def python_names(source: Path) -> set[str]:
    """The names in `__all__`, their members and their arguments. An argument is listed with its position, too."""

    def describe(node: ast.AST, name: str) -> Iterator[str]:
        if isinstance(node, ast.FunctionDef):
            positional = [argument.arg for argument in node.args.args if argument.arg != "self"]
            yield from (f"{name}({position}: {argument})" for position, argument in enumerate(positional))
            yield from (f"{name}({argument}=)" for argument in positional + [a.arg for a in node.args.kwonlyargs])
        elif isinstance(node, ast.ClassDef):
            for method in node.body:
                if isinstance(method, ast.FunctionDef) and not method.name.startswith("_"):
                    yield f"{name}.{method.name}"
                    yield from describe(method, f"{name}.{method.name}")
            for part in ast.walk(node):
                if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store):
                    if ast.unparse(part.value) == "self" and not part.attr.startswith("_"):
                        yield f"{name}.{part.attr}"

    nodes = [node for file in source.glob("python/stakemine/*.py") for node in ast.parse(file.read_text()).body]
    public: set[str] = set()
    for node in nodes:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
            public.update(ast.literal_eval(node.value))
    definitions = [node for node in nodes if isinstance(node, (ast.FunctionDef, ast.ClassDef)) and node.name in public]
    return public.union(*(describe(node, node.name) for node in definitions))
