"""Installs packages of conda-forge. `conda.sh` runs this with the library that it needs."""

from __future__ import annotations

import argparse
import asyncio
import os

import rattler


async def install(folder: str, packages: list[str], platform: str | None, *, no_deps: bool) -> None:
    system = rattler.Platform(platform) if platform else rattler.Platform.current()
    platforms = [system, rattler.Platform("noarch")]
    if no_deps:
        found = await rattler.Gateway().query(["conda-forge"], platforms, packages, recursive=False)
        oldest_first = sorted((one for some in found for one in some), key=lambda one: (one.version, one.build_number))
        records = list({one.name.normalized: one for one in oldest_first}.values())
        if len(records) < len(packages):
            raise SystemExit(f"conda-forge does not have all of {' '.join(packages)}")
    else:
        windows = rattler.GenericVirtualPackage(
            rattler.PackageName("__win"), rattler.Version("10"), rattler.BuildString("0")
        )
        provided = [windows] if system.is_windows else [one.into_generic() for one in rattler.VirtualPackage.detect()]
        records = await rattler.solve(["conda-forge"], packages, platforms=platforms, virtual_packages=provided)
    await rattler.install(records, folder, platform=system, show_progress=False)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder")
    parser.add_argument("--platform", help="another than this machine's, such as win-64")
    parser.add_argument("--no-deps", action="store_true", help="install only the named packages")
    parser.add_argument("packages", nargs="+")
    given = parser.parse_intermixed_args()
    asyncio.run(install(given.folder, given.packages, given.platform, no_deps=given.no_deps))
    # The process can crash if the interpreter shuts down while rattler's threads still run.
    os._exit(0)
