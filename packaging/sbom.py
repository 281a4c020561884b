"""Prints the CycloneDX bill of materials of the binary: its crates, and the npm packages of its console.

    python packaging/sbom.py BINARY

Packages that are only used for building or testing are left out.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import subprocess
import sys
import time
import tomllib
import uuid
from pathlib import Path
from typing import Any
from urllib.parse import quote

ROOT = Path(__file__).parents[1]
TREE_LINE = re.compile(r"(?P<depth>\d+)(?P<name>\S+) v(?P<version>[^ |]+)[^|]*\|(?P<license>[^|]*)\|")


class Bill:
    """Components and their direct dependencies, by package URL."""

    def __init__(self) -> None:
        self.components: dict[str, dict[str, Any]] = {}
        self.dependencies: dict[str, set[str]] = {}

    def add(self, kind: str, name: str, version: str, licensed: str, hashes: dict[str, str]) -> str:
        purl = f"pkg:{kind}/{quote(name)}@{quote(version)}"
        self.dependencies.setdefault(purl, set())
        self.components[purl] = {
            "type": "library",
            "bom-ref": purl,
            "purl": purl,
            "name": name,
            "version": version,
            # Old crates write "MIT/Apache-2.0".
            "licenses": [{"expression": re.sub(r" */ *", " OR ", licensed)}] if licensed else [],
            "hashes": [{"alg": algorithm, "content": content} for algorithm, content in hashes.items()],
        }
        return purl

    def crate(self, name: str) -> str:
        return next(purl for purl in self.components if purl.startswith(f"pkg:cargo/{name}@"))


def add_crates(bill: Bill, workspace: Path = ROOT, selection: str = "--package usher") -> None:
    """Uses `cargo tree`, because Cargo.lock also lists the crates of tests, other systems and unused features."""
    locked = tomllib.loads((workspace / "Cargo.lock").read_text())["package"]
    hashes = {(one["name"], one["version"]): {"SHA-256": one["checksum"]} for one in locked if "checksum" in one}
    command = f"cargo tree --locked {selection} --edges normal,no-proc-macro --prefix depth --format {{p}}|{{l}}|"
    tree = subprocess.check_output(command.split(), cwd=workspace, env=os.environ | {"RUSTFLAGS": ""}, text=True)
    path: list[str] = []
    for line in filter(None, tree.splitlines()):
        if not (found := TREE_LINE.match(line)):
            raise ValueError(f"unexpected output of cargo tree: {line}")
        crate = found["name"], found["version"]
        purl = bill.add("cargo", *crate, found["license"], hashes.get(crate, {}))
        del path[int(found["depth"]) :]
        if path:
            bill.dependencies[path[-1]].add(purl)
        path.append(purl)


def add_console(bill: Bill) -> None:
    locked = json.loads((ROOT / "web-ui/package-lock.json").read_text())["packages"]
    purls = {"": bill.crate("web-ui")}
    for folder, package in locked.items():
        if folder and not any(package.get(mark) for mark in ("dev", "devOptional", "extraneous")):
            algorithm, _, content = package.get("integrity", "").partition("-")
            hashes = {"SHA-512": base64.b64decode(content).hex()} if algorithm == "sha512" else {}
            name = folder.rpartition("node_modules/")[2]
            purls[folder] = bill.add("npm", name, package["version"], package.get("license", ""), hashes)
    for folder, purl in purls.items():
        for name in locked[folder].get("dependencies", {}):
            nearest_first = (str(above / "node_modules" / name) for above in (Path(folder), *Path(folder).parents))
            bill.dependencies[purl].add(next(purls[place] for place in nearest_first if place in purls))


def document(bill: Bill, binary: Path) -> dict[str, Any]:
    usher, checksum = bill.crate("usher"), hashlib.sha256(binary.read_bytes()).hexdigest()
    subject = bill.components[usher] | {"type": "application", "hashes": [{"alg": "SHA-256", "content": checksum}]}
    date = time.gmtime(float(os.environ.get("SOURCE_DATE_EPOCH", time.time())))
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "serialNumber": uuid.uuid5(uuid.NAMESPACE_URL, f"{usher}?checksum=sha256:{checksum}").urn,
        "version": 1,
        "metadata": {"timestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", date), "component": subject},
        "components": [component for purl, component in sorted(bill.components.items()) if purl != usher],
        "dependencies": [{"ref": purl, "dependsOn": sorted(used)} for purl, used in sorted(bill.dependencies.items())],
    }


def main(binary: str) -> None:
    bill = Bill()
    add_crates(bill)
    add_console(bill)
    print(json.dumps(document(bill, Path(binary)), indent=2))


if __name__ == "__main__":
    main(*sys.argv[1:])
