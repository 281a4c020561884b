"""Downloads what a wheel needs on other systems.

    wheels.py WHEEL FOLDER --pythons VERSION... --platforms TAG...

`pip download --platform` still evaluates the conditions of dependencies for the Python that runs it. This evaluates them
for each system.
"""

from __future__ import annotations

import argparse
import email
import itertools
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

from packaging.requirements import Requirement

# `sys_platform`, `platform_system` and `os_name`, by the start of a wheel's platform tag.
SYSTEMS = {"win": ("win32", "Windows", "nt"), "macosx": ("darwin", "Darwin", "posix")}
LINUX = ("linux", "Linux", "posix")


def needs(wheel: Path, python: str, platform: str) -> set[str]:
    """The direct dependencies of a wheel on one system, without their conditions."""
    with zipfile.ZipFile(wheel) as archive:
        metadata = archive.read(next(name for name in archive.namelist() if name.endswith(".dist-info/METADATA")))
    system = next((names for start, names in SYSTEMS.items() if platform.startswith(start)), LINUX)
    major, minor, patch, *_ = [*python.split("."), "0"]
    environment = dict(zip(("sys_platform", "platform_system", "os_name"), system))
    environment |= {"python_version": f"{major}.{minor}", "python_full_version": f"{major}.{minor}.{patch}"}
    listed = map(Requirement, email.message_from_bytes(metadata).get_all("Requires-Dist", []))
    return {f"{it.name}{it.specifier}" for it in listed if not it.marker or it.marker.evaluate(environment)}


def download(wheel: Path, folder: Path, python: str, platform: str) -> None:
    """Adds a wheel's dependencies and theirs to a folder."""
    pip = [sys.executable, "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--no-deps"]
    pip += ["--only-binary", ":all:", "--python-version", python, "--platform", platform]
    done: set[str] = set()
    with tempfile.TemporaryDirectory() as own:
        while missing := set().union(*(needs(it, python, platform) for it in [wheel, *Path(own).iterdir()])) - done:
            subprocess.run([*pip, "--dest", own, *sorted(missing)], check=True)
            done |= missing
        shutil.copytree(own, folder, dirs_exist_ok=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("wheel", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--pythons", nargs="+", required=True)
    parser.add_argument("--platforms", nargs="+", required=True)
    given = parser.parse_args()
    shutil.copy(given.wheel, given.folder)
    for python, platform in itertools.product(given.pythons, given.platforms):
        download(given.wheel, given.folder, python, platform)


if __name__ == "__main__":
    main()
