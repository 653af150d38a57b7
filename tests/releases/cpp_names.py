# SPDX-License-Identifier: Apache-2.0
"""Finds the C++ names of a version of stakemine, and writes a source that compiles only if they exist.

A list has one line for each name at namespace scope and for each nested type. The line of a class or an enumeration
goes on with its members, as in `stakemine::engine::TimerId due sequence`. A second list has the number of each
enumerator, as in `stakemine::engine::Sent accepted=0 refused=1`.
"""

import json
import re
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

Names = dict[str, set[str]]

MEMBERS = {"FieldDecl", "IndirectFieldDecl", "CXXMethodDecl", "EnumConstantDecl"}
TYPES = {"CXXRecordDecl", "EnumDecl", "TypeAliasDecl", "TypedefDecl", "ClassTemplateDecl", "TypeAliasTemplateDecl"}
SCOPES = {"NamespaceDecl", "CXXRecordDecl", "EnumDecl"}
OTHERS = {"FunctionDecl", "FunctionTemplateDecl", "VarDecl", "VarTemplateDecl", "ConceptDecl", "UsingDecl"}


def include_options(source: Path) -> list[str]:
    return ["-std=c++20", f"-I{source}/include", f"-I{source}/include/compat"]


def includes(headers: Iterable[str]) -> str:
    return "".join(f"#include <{header}>\n" for header in sorted(headers))


def declarations(scope: Any) -> Iterator[tuple[str, Any]]:
    """The declarations of a scope that a program can use or override, without operators and constructors."""
    is_usable = scope.get("tagUsed") != "class"
    for node in scope.get("inner", []):
        if node.get("kind") == "AccessSpecDecl":
            is_usable = node["access"] != "private"
        name = node.get("name", "").rpartition("::")[2]
        is_own = "parentDeclContextId" not in node and not node.get("isImplicit") and name != scope.get("name")
        if (is_usable or node.get("virtual")) and is_own and re.fullmatch(r"\w+", name) and name != "detail":
            yield name, node


def names_in(scope: Any, path: str) -> Iterator[list[str]]:
    is_namespace = scope["kind"] == "NamespaceDecl"
    for name, node in declarations(scope):
        if node["kind"] == "CXXRecordDecl" and not node.get("completeDefinition"):
            continue
        if node["kind"] in MEMBERS | TYPES | OTHERS:
            yield [f"{path}::{name}"] if is_namespace else [path, name]
        if node["kind"] in SCOPES:
            yield from names_in(node, f"{path}::{name}")


def numbers_in(scope: Any, path: str) -> Iterator[list[str]]:
    number = -1
    for name, node in declarations(scope):
        if node["kind"] == "EnumConstantDecl":
            number = next(constants_in(node), number + 1)
            yield [path, f"{name}={number}"]
        elif node["kind"] in SCOPES:
            yield from numbers_in(node, f"{path}::{name}")


def constants_in(node: Any) -> Iterator[int]:
    if node["kind"] == "ConstantExpr":
        yield int(node["value"])
    for child in node.get("inner", []):
        yield from constants_in(child)


def offered(source: Path, headers: Iterable[str]) -> tuple[Names, Names]:
    """Reads the names, and the numbers of enumerators, from clang's syntax tree of the headers."""
    dump = ["-ast-dump=json", "-ast-dump-filter=stakemine"]
    command = ["clang++-16", *include_options(source), "-w", "-fsyntax-only", "-xc++", "-"]
    command += [word for option in dump for word in ("-Xclang", option)]
    text = subprocess.run(command, input=includes(headers), stdout=subprocess.PIPE, text=True, check=True).stdout
    names: Names = {}
    numbers: Names = {}
    for tree in json.loads("[" + text.replace("\n}\n{", "\n},\n{") + "]"):
        if tree["kind"] == "NamespaceDecl" and tree["name"] == "stakemine":
            for name, *members in names_in(tree, "stakemine"):
                names.setdefault(name, set()).update(members)
            for name, enumerator in numbers_in(tree, "stakemine"):
                numbers.setdefault(name, set()).add(enumerator)
    return names, numbers


def lines_of(names: Names) -> set[str]:
    return {" ".join([name, *sorted(members)]) for name, members in names.items()}


def read_lists(files: Iterable[Path]) -> Names:
    names: Names = {}
    for file in files:
        for name, *members in (line.split() for line in file.read_text().splitlines() if not line.startswith("#")):
            names.setdefault(name, set()).update(members)
    return names


def source_using(names: Names, headers: Iterable[str]) -> str:
    """A source with a `using` declaration for each name. That of a member stands in a derived class.

    Compile it with -fno-access-control, since the virtual functions of a family are private.
    """
    lines = [
        "#define final",  # This allows deriving from every class.
        "#include <type_traits>",
        includes(headers),
        "struct NoBase {};",
        "template <class T> using BaseFor = std::conditional_t<std::is_class_v<T>, T, NoBase>;",
    ]
    for number, (name, members) in enumerate(sorted(names.items())):
        if name.rpartition("::")[0] not in names:
            lines.append(f"namespace name_{number} {{ using {name}; }}")
        if members:
            usings = [f"  using {name}::{member};" for member in sorted(members)]
            lines += [f"struct Members{number} : BaseFor<{name}> {{", *usings, "};"]
    return "\n".join(lines) + "\n"


def assertions_of(numbers: Names) -> str:
    """The lines of a source that compile only if each enumerator has its number."""
    pairs = (f"{name}::{member}".split("=") for name, members in sorted(numbers.items()) for member in sorted(members))
    return "".join(
        f'static_assert(static_cast<long long>({name}) == {number}, "{name} was {number}; append new enumerators");\n'
        for name, number in pairs
    )
