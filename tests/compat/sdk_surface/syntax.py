"""Parses source files with tree-sitter, and reads the trees."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from tree_sitter import Language, Node, Parser


def parse(grammar: object, path: Path, source: bytes | None = None) -> Node:
    """The tree of a file, or of `source` in its place. A syntax error could hide names, so it is refused."""
    root = Parser(Language(grammar)).parse(path.read_bytes() if source is None else source).root_node
    if root.has_error:
        last = [node for node in descendants(root) if node.has_error][-1]
        raise ValueError(f"{path} cannot be parsed near line {last.start_point.row + 1}: {text(last)[:80]}")
    return root


def text(node: Node | None) -> str:
    """The source of a node on one line."""
    return " ".join(node.text.decode().split()) if node and node.text else ""


def field(node: Node, name: str) -> str:
    return text(node.child_by_field_name(name))


def inside(node: Node, name: str) -> list[Node]:
    """The named children of a field, such as the members of a body."""
    child = node.child_by_field_name(name)
    return children(child) if child else []


def children(node: Node, *types: str) -> list[Node]:
    """The children of these types; by default, all named ones except comments."""
    if types:
        return [child for child in node.children if child.type in types]
    return [child for child in node.named_children if "comment" not in child.type]


def descendants(node: Node, *types: str) -> Iterator[Node]:
    """The node and all below it in the order of the source; with `types`, only those."""
    if not types or node.type in types:
        yield node
    for child in node.children:
        yield from descendants(child, *types)
