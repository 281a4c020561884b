"""Installs programs from conda-forge, without conda: `install_tools.py FOLDER NAME=VERSION...`."""

from __future__ import annotations

import asyncio
import os
import sys

import rattler


async def install(folder: str, packages: list[str]) -> None:
    records = await rattler.solve(["conda-forge"], packages, virtual_packages=rattler.VirtualPackage.detect())
    await rattler.install(records, folder, show_progress=False)


if __name__ == "__main__":
    asyncio.run(install(sys.argv[1], sys.argv[2:]))
    # The process can crash if the interpreter shuts down while rattler's threads still run.
    os._exit(0)
