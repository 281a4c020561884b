"""The public names of the Java SDK. The types of its parameters identify a method; callers cannot use their names."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import tree_sitter_java
from tree_sitter import Node

from .syntax import children, descendants, field, inside, parse, text

TYPES = ("class_declaration", "interface_declaration", "enum_declaration", "record_declaration")


def lines(sources: Path) -> Iterator[str]:
    for path in sorted(sources.rglob("*.java")):
        root = parse(tree_sitter_java.language(), path)
        (package,) = children(root, "package_declaration")
        yield from members(children(root), f"{text(children(package)[-1])}.")


def members(nodes: list[Node], scope: str, *, in_interface: bool = False) -> Iterator[str]:
    for node in nodes:
        modifiers = {word.type for listed in children(node, "modifiers") for word in listed.children}
        if node.type == "enum_body_declarations":
            yield from members(children(node), scope)
        elif node.type == "enum_constant":
            yield scope + field(node, "name")
        elif modifiers & {"public", "protected"} or (in_interface and "private" not in modifiers):
            yield from declared(node, scope)


def declared(node: Node, scope: str) -> Iterator[str]:
    name = scope + field(node, "name")
    if node.type in TYPES:
        yield name
        for clause in children(node, "superclass", "super_interfaces", "extends_interfaces"):
            listed = next(descendants(clause, "type_list"), clause)
            yield from (f"{name} : {text(base)}" for base in children(listed))
        yield from (f"{name}.{field(component, 'name')}()" for component in inside(node, "parameters"))
        yield from members(inside(node, "body"), f"{name}.", in_interface=node.type == "interface_declaration")
    elif node.child_by_field_name("parameters"):
        yield f"{name}({', '.join(type_of(parameter) for parameter in inside(node, 'parameters'))})"
    else:
        yield from (scope + field(variable, "name") for variable in children(node, "variable_declarator"))


def type_of(parameter: Node) -> str:
    written = text(next(child for child in children(parameter) if child.type != "modifiers"))
    return f"{written}..." if parameter.type == "spread_parameter" else written
