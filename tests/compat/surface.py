"""The surface that programs rely on: commands, flags, variables and settings, the HTTP API, the SDKs.

python -m compat.surface USHER > FILE    writes the surface of this checkout and its binary
"""

from __future__ import annotations

import ast
import itertools
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from . import sdk_surface

CHECKOUT = Path(__file__).resolve().parents[2]
OPENAPI = CHECKOUT / "docs/openapi.json"
# The OpenAPI document has no list of server-sent events.
STREAMS = [CHECKOUT / "server/licenses/src/sessions/stream.rs"]
SDK = CHECKOUT / "sdk/python/src/usher_client"

VERBS = ("get", "put", "post", "patch", "delete")
SCHEMA_DEPTH_MAX = 7

FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


def surface(usher: str) -> dict[str, Any]:
    texts = help_texts(usher)
    return {
        "cli": {command: matches(r"(?m)^ +(?:-\w, )?(--[a-z][a-z0-9-]+)", text) for command, text in texts.items()},
        "variables": {command: variables(text) for command, text in texts.items()},
        "settings": sorted(json.loads(run(usher, "config", "show", "-o", "json").stdout)),
        "api": api(json.loads(OPENAPI.read_text(encoding="utf-8"))),
        "sdk": sdk(),
        "other_sdks": sdk_surface.lines(CHECKOUT),
    }


def matches(pattern: str, text: str) -> list[str]:
    return sorted(set(re.findall(pattern, text)))


def variables(help_text: str) -> list[str]:
    return matches(r"USHER_[A-Z_]+", " ".join(matches(r"\[env:[^]]*", help_text)))


def help_texts(usher: str, path: tuple[str, ...] = ()) -> dict[str, str]:
    """The help of every command."""
    text = run(usher, *path, "--help").stdout
    found = {" ".join(path): text}
    block = re.search(r"(?s)\n(?:Commands|Get started):\n(.*?)\n\n(?:Arguments|Options):", text)
    for name in re.findall(r"(?m)^  ([a-z][a-z-]*)  ", block[1]) if block else ():
        if name != "help":
            found.update(help_texts(usher, (*path, name)))
    return found


def is_known(usher: str, command: str, flag: str | None = None) -> bool:
    """Whether the binary accepts a command or flag that its help does not list, such as a hidden alias."""
    arguments = [*command.split(), *([f"{flag}=x"] if flag else []), "--help"]
    return not re.search(r"unexpected argument|unrecognized subcommand", run(usher, *arguments).stderr)


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, check=False, capture_output=True, text=True, timeout=20)


def api(document: dict[str, Any]) -> dict[str, Any]:
    """Every call of an OpenAPI document with its parameters, the members of its body and those of its answers."""
    calls = {
        f"{verb.upper()} {path}": call(document, item, item[verb])
        for path, item in document["paths"].items()
        for verb in VERBS
        if verb in item
    }
    return {
        "calls": calls,
        "codes": matches(r'"([A-Z][A-Z]+(?:_[A-Z]+)+)"', json.dumps(document)),
        "events": matches(r'event\("(\w+)"', "".join(path.read_text(encoding="utf-8") for path in STREAMS)),
    }


def call(document: dict[str, Any], item: dict[str, Any], operation: dict[str, Any]) -> dict[str, Any]:
    listed = (*item.get("parameters", []), *operation.get("parameters", []))
    parameters = [resolved(document, parameter) for parameter in listed]
    content: dict[str, Any] = resolved(document, operation.get("requestBody", {})).get("content", {})
    body: dict[str, Any] = next((media.get("schema", {}) for media in content.values()), {})
    answers = {
        f"{status} {mime}": members(document, media.get("schema", {}))
        for status, response in operation.get("responses", {}).items()
        if status.startswith("2")
        for mime, media in resolved(document, response).get("content", {}).items()
    }
    return {
        "id": operation["operationId"],
        "parameters": sorted(f"{parameter['in']} {parameter['name']}" for parameter in parameters),
        "must_parameters": sorted(parameter["name"] for parameter in parameters if parameter.get("required")),
        "body": members(document, body),
        "must_body": sorted(resolved(document, body).get("required", [])),
        "answers": answers,
    }


def resolved(document: dict[str, Any], value: dict[str, Any]) -> dict[str, Any]:
    """Follows `$ref`."""
    while "$ref" in value:
        target = document
        for part in value["$ref"].removeprefix("#/").split("/"):
            target = target[part]
        value = target
    return value


def members(document: dict[str, Any], schema: dict[str, Any]) -> list[str]:
    """The path of every member in a schema."""
    found = set()

    def walk(schema: Any, path: str, depth: int) -> None:
        if depth > SCHEMA_DEPTH_MAX or not isinstance(schema, dict):
            return
        schema = resolved(document, schema)
        for part in itertools.chain.from_iterable(schema.get(key, []) for key in ("allOf", "oneOf", "anyOf")):
            walk(part, path, depth + 1)
        for name, member in schema.get("properties", {}).items():
            found.add(f"{path}.{name}")
            walk(member, f"{path}.{name}", depth + 1)
        if "items" in schema:
            walk(schema["items"], f"{path}[]", depth + 1)

    walk(schema, "", 0)
    return sorted(found)


def sdk() -> dict[str, Any]:
    """The exported names of the Python SDK with their members and arguments, and its environment variables."""
    sources = [path.read_text(encoding="utf-8") for path in sorted(SDK.rglob("*.py"))]
    defined = {node.name: node for source in sources for node in ast.parse(source).body if hasattr(node, "name")}
    names: dict[str, list[str]] = {}
    for name in (*exported(SDK / "__init__.py"), *exported(SDK / "testing/__init__.py")):
        node = defined.get(name)
        names[name] = arguments(node) if isinstance(node, FUNCTIONS) else []
        for member in class_members(defined, node) if isinstance(node, ast.ClassDef) else ():
            if isinstance(member, FUNCTIONS) and (member.name == "__init__" or not member.name.startswith("_")):
                names[f"{name}.{member.name}"] = arguments(member)
            for field in assigned(member):
                if not field.startswith("_"):
                    names[f"{name}.{field}"] = []
    return {"names": names, "env": matches(r'"((?:USHER|CODITECT)_[A-Z_]+)"', "\n".join(sources))}


def exported(module: Path) -> list[str]:
    for node in ast.parse(module.read_text(encoding="utf-8")).body:
        if "__all__" in assigned(node):
            return list(ast.literal_eval(node.value))  # type: ignore[attr-defined]
    return []


def assigned(node: ast.AST) -> list[str]:
    """The names that a statement assigns to."""
    targets = getattr(node, "targets", [getattr(node, "target", None)])
    return [target.id for target in targets if isinstance(target, ast.Name)]


def class_members(defined: dict[str, Any], node: ast.ClassDef) -> Iterator[ast.stmt]:
    """The members of a class after those of its bases. The constructor of a private base is not public."""
    for base in (defined.get(getattr(base, "id", "")) for base in node.bases):
        if isinstance(base, ast.ClassDef):
            for member in class_members(defined, base):
                if not (base.name.startswith("_") and getattr(member, "name", "") == "__init__"):
                    yield member
    yield from node.body


def arguments(function: ast.FunctionDef | ast.AsyncFunctionDef) -> list[str]:
    listed = (*function.args.posonlyargs, *function.args.args, *function.args.kwonlyargs)
    return [argument.arg for argument in listed if argument.arg != "self"]


def missing(old: dict[str, Any], new: dict[str, Any], usher: str) -> Iterator[str]:
    """Yields each part of the old public interface that the new one lacks."""
    for command, flags in old["cli"].items():
        if command not in new["cli"] and not is_known(usher, command):
            yield f"cli: `usher {command}`"
            continue
        for flag in flags:
            if flag not in new["cli"].get(command, []) and not is_known(usher, command, flag):
                yield f"cli: `usher {command}` {flag}"
        if command in new["variables"]:
            lost = lacks(old["variables"][command], new["variables"][command])
            yield from (f"cli: `usher {command}` variable {variable}" for variable in lost)
    yield from (f"setting {name}" for name in lacks(old["settings"], new["settings"]))
    for name, before in old["api"]["calls"].items():
        now = new["api"]["calls"].get(name)
        yield from (f"api: {name}{what}" for what in (missing_in_call(before, now) if now else [""]))
    yield from (f"api: code {code}" for code in lacks(old["api"]["codes"], new["api"]["codes"]))
    yield from (f"api: event {event}" for event in lacks(old["api"]["events"], new["api"]["events"]))
    for name, arguments_before in old["sdk"]["names"].items():
        if name in new["sdk"]["names"]:
            lost = lacks(arguments_before, new["sdk"]["names"][name])
            yield from (f"sdk: {name}({argument})" for argument in lost)
        else:
            yield f"sdk: {name}"
    yield from (f"sdk: variable {variable}" for variable in lacks(old["sdk"]["env"], new["sdk"]["env"]))
    yield from missing_in_sdks(old["other_sdks"], new["other_sdks"])


def missing_in_sdks(old: dict[str, list[str]], new: dict[str, list[str]]) -> Iterator[str]:
    for language, lines in old.items():
        yield from (f"{language}: {line}" for line in lacks(lines, new[language]))


def missing_in_call(old: dict[str, Any], new: dict[str, Any]) -> Iterator[str]:
    yield from (f": operation id {name}" for name in lacks([old["id"]], [new["id"]]))
    yield from (f": parameter {name}" for name in lacks(old["parameters"], new["parameters"]))
    yield from (f": parameter {name} is now required" for name in lacks(new["must_parameters"], old["must_parameters"]))
    yield from (f": member {name} of the body" for name in lacks(old["body"], new["body"]))
    yield from (f": member {name} of the body is now required" for name in lacks(new["must_body"], old["must_body"]))
    for kind, answered in old["answers"].items():
        if kind in new["answers"]:
            yield from (f": member {name} of {kind}" for name in lacks(answered, new["answers"][kind]))
        else:
            yield f": answer {kind}"


def lacks(expected: list[str], found: list[str]) -> list[str]:
    return [name for name in expected if name not in found]


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    usher = sys.argv[1]
    found = surface(usher)
    # A help text also mentions flags of other commands, so keep only the flags that this command accepts.
    found["cli"] = {
        command: [flag for flag in flags if is_known(usher, command, flag)] for command, flags in found["cli"].items()
    }
    json.dump(found, sys.stdout, indent=0, sort_keys=True)


if __name__ == "__main__":
    main()
