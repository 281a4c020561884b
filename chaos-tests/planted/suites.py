"""Plants bugs in billing, the console and the bindings, one at a time, and requires that a test fails for each.

    python3 chaos-tests/planted/suites.py [TARGET] [--check] [--only NAME]...

TARGET is cargo's target folder. Each list of bugs gets a copy of the sources and a target folder in TARGET/planted.
"""

from __future__ import annotations

import argparse
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path

from sources import ROOT, Bug, cargo_environment, copy_tree, planted_sources, read_bugs, source_names

# For each list of bugs, the part of cargo's target folder that is copied, so that only the changed code is recompiled.
COMPILED = {"billing": "debug", "console": None, "bindings": "sdk/debug"}
# The copy of the sources shares these installed packages with the repository, and must not install them again.
INSTALLED = (".venv", "web-ui/node_modules", "sdk/node/node_modules", "tests/node_modules")
PACKAGE_LISTS = ("pyproject.toml", "_version.py", "requirements.txt", "package-lock.json")
# The name of a failed test, as pytest, nextest and cargo print it.
FAILED_TEST = re.compile(r"^(?:FAILED | +FAIL \[.*\] |---- (?=\S+ stdout))(.+)", re.MULTILINE)
BUILD_SCRIPT_BYTES_MAX = 20 << 20


def is_large_program(path: Path) -> bool:
    """Build scripts are small. They must be copied, or cargo would compile their crates again."""
    return path.is_file() and not path.suffix and path.stat().st_size > BUILD_SCRIPT_BYTES_MAX


class Copy:
    """The sources and the build output for one list of bugs."""

    def __init__(self, target: Path, name: str) -> None:
        self._name, self._real_target, self.folder = name, target, target / "planted" / name
        self._tree, self._target = self.folder / "tree", self.folder / "target"
        shutil.rmtree(self.folder, ignore_errors=True)
        copy_tree(self._tree, {})
        # Copy the modification times too, so that cargo and make consider the copied build output up to date.
        for source in source_names():
            shutil.copystat(ROOT / source, self._tree / source)
        for folder in INSTALLED:
            if (ROOT / folder).is_dir():
                (self._tree / folder).symlink_to(ROOT / folder)
        if (compiled := COMPILED[name]) and (target / compiled).is_dir():
            shutil.copytree(target / compiled, self._target / compiled, symlinks=True, ignore=self._unneeded)

    def _unneeded(self, folder: str, names: list[str]) -> list[str]:
        """Returns the files not to copy: the compiler's caches, and the server's large test programs."""
        is_servers = Path(folder).is_relative_to(self._real_target / "debug")
        programs = [name for name in names if is_servers and is_large_program(Path(folder, name))]
        return ["incremental", *programs]

    def make(self, arguments: str, bug: Bug | None) -> tuple[bool, list[str]]:
        """Runs make with only this bug planted. Returns whether it succeeded, and the tests that failed."""
        copy_tree(self._tree, planted_sources([bug] if bug else []))
        for source in source_names():
            if Path(source).name in PACKAGE_LISTS:
                os.utime(self._tree / source, (0, 0))
        shutil.copytree(ROOT / "web-ui/dist", self._tree / "web-ui/dist", dirs_exist_ok=True)
        command, environment = ["make", *shlex.split(arguments)], cargo_environment(self._target)
        environment.pop("MAKEFLAGS", None)
        if self._name != "billing":
            command += ["--assume-old=build", "--assume-old=server", f"USHER={self._real_target}/debug/usher"]
        if self._name == "console":
            environment["USHER_UI_DIST"] = str(self._tree / "web-ui/dist/ui")
        log = self.log(bug)
        with log.open("w") as output:
            ran = subprocess.run(command, cwd=self._tree, env=environment, stdout=output, stderr=output, check=False)
        return ran.returncode == 0, FAILED_TEST.findall(log.read_text(errors="replace"))

    def log(self, bug: Bug | None) -> Path:
        return self.folder / f"{bug['name'] if bug else 'without-bugs'}.log"


def check() -> None:
    """Exits with a message unless each bug's `before` text occurs exactly once."""
    for name in COMPILED:
        for bug in read_bugs(name):
            planted_sources([bug])


def search(target: Path, name: str, bugs: list[Bug]) -> int:
    """Runs the tests for each of `bugs`, prints the results, and returns how many bugs were not found."""
    copy, missed = Copy(target, name), 0
    for arguments in dict.fromkeys(bug["found_by"] for bug in bugs):
        if not copy.make(arguments, None)[0]:
            sys.exit(f"without any bug, `make {arguments}` fails; see {copy.log(None)}")
    for bug in bugs:
        begun = time.monotonic()
        has_passed, failed = copy.make(bug["found_by"], bug)
        if failed and not has_passed:
            result = f"found by {failed[0].split(' - ')[0].strip(' ─')}"
        else:
            missed += 1
            result = f"NOT FOUND: {'all tests pass' if has_passed else 'no test has run'}; see {copy.log(bug)}"
        print(f"{bug['name']}: {result} ({time.monotonic() - begun:.0f} s)", flush=True)
    return missed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("target", type=Path, nargs="?", default=os.environ.get("CARGO_TARGET_DIR") or ROOT / "target")
    parser.add_argument("--check", action="store_true", help="only check that the place of each bug exists")
    parser.add_argument("--only", action="append", default=[], metavar="NAME", help="a bug, or a list such as console")
    asked = parser.parse_args()
    check()
    if asked.check:
        return
    lists = {name: read_bugs(name) for name in COMPILED}
    if unknown := set(asked.only) - {*lists, *(bug["name"] for bugs in lists.values() for bug in bugs)}:
        parser.error(f"there is no bug or list {', '.join(sorted(unknown))}")
    target, missed = Path(asked.target).resolve(), 0
    # Build the output that the copies start from. The test kit must be installed from the repository, because an
    # editable installation remembers its source folder.
    for goal in ("web-docs", "build", "tools", "browser-tools"):
        subprocess.run(["make", "--silent", goal, f"CARGO_TARGET_DIR={target}"], cwd=ROOT, check=True)
    for name, bugs in lists.items():
        if chosen := [bug for bug in bugs if not asked.only or {name, bug["name"]} & set(asked.only)]:
            missed += search(target, name, chosen)
    if missed:
        sys.exit(f"{missed} bugs were not found")


if __name__ == "__main__":
    main()
