"""Plants bugs in a copy of the sources, and counts the seeds of the simulation until each is found.

    python3 chaos-tests/planted/run.py TARGET [--check] [--ledger] [--only NAME]... [--seeds N] [--jobs N] [--table FILE]

TARGET is cargo's target folder. One build contains all bugs; an environment variable enables one of them.
With --ledger, the property tests of the ledger search for the bugs that have `found_by = "ledger"`.
"""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import re
import subprocess
import sys

import suites
from sources import ROOT, cargo_environment, copy_tree, planted_sources, read_bugs

LEDGER_TESTS = [
    "the_invariants_of_sharing_hold",
    "running_permits_never_exceed",
    "the_invariants_hold_while_dates_pass",
    "meters::simulation",
    "the_invariants_hold_in_a_whole_life",
]
SWITCH_FILE = "ledger/src/lib.rs"
SWITCH = """
/// Whether the bug of this name is enabled. Only copies of the sources with planted bugs have this function.
pub fn planted(name: &str) -> bool {
    static ON: std::sync::OnceLock<Option<String>> = std::sync::OnceLock::new();
    ON.get_or_init(|| std::env::var("USHER_PLANTED").ok()).as_deref() == Some(name)
}
"""


def build(target: pathlib.Path, tree: pathlib.Path) -> pathlib.Path:
    environment = cargo_environment(target) | {"USHER_UI": "none"}
    # The debug assertions of the ledger and of openraft would stop a node before clients notice the bug. They are off,
    # so that the checkers have to find it.
    unasserted = [
        f"--config=profile.simulation.package.{package}.debug-assertions=false" for package in ("ledger", "openraft")
    ]
    arguments = ["--profile", "simulation", *unasserted, "--package", "chaos-tests", "--bin", "simulate"]
    print("building the sources with all bugs in them …", file=sys.stderr)
    subprocess.run(["cargo", "build", "--quiet", *arguments], cwd=tree, env=environment, check=True)
    built = tree.parent / "simulate"
    # Copy the binary under another name, because the next build without bugs writes to the same place.
    built.unlink(missing_ok=True)
    built.write_bytes((target / "simulation/simulate").read_bytes())
    built.chmod(0o755)
    return built


def run(simulate: pathlib.Path, bug: str | None, seeds: int, jobs: int, *flags: str) -> tuple[int, list[str]]:
    """Runs the simulation with `bug` enabled. Returns the number of seeds that were run, and the errors."""
    environment = dict(os.environ, RUST_BACKTRACE="0")
    if bug is not None:
        environment["USHER_PLANTED"] = bug
    command = [str(simulate), *flags, "many", "1", str(seeds), "--jobs", str(jobs), "--until-broken"]
    ran = subprocess.run(command, env=environment, capture_output=True, text=True)
    counted = re.search(r"^(\d+) seeds: ", ran.stdout, re.MULTILINE)
    broken = re.findall(r"^seed \d+: BROKEN (.*)$", ran.stdout, re.MULTILINE)
    if counted is None:
        sys.exit(f"cannot parse the output of simulate:\n{ran.stdout}{ran.stderr}")
    return int(counted[1]), broken


def build_ledger_tests(target: pathlib.Path, tree: pathlib.Path) -> pathlib.Path:
    arguments = ["--quiet", "--no-run", "--package=ledger", "--test=ledger"]
    command = ["cargo", "test", *arguments, "--message-format=json-render-diagnostics"]
    # Use a separate target folder. Otherwise cargo would later mistake this build for an up-to-date one without bugs.
    environment = cargo_environment(target / "planted/ledger")
    built = subprocess.run(command, cwd=tree, env=environment, check=True, stdout=subprocess.PIPE)
    programs = [json.loads(line).get("executable") for line in built.stdout.splitlines()]
    return pathlib.Path(next(filter(None, programs)))


def run_ledger_tests(tests: pathlib.Path, bug: str | None, seeds: int) -> tuple[int, list[str]]:
    """Runs the ledger's property tests with `bug` enabled. Returns the number of random runs, and the errors."""
    environment = dict(os.environ, RUST_BACKTRACE="0", PROPTEST_CASES=str(seeds), PROPTEST_MAX_SHRINK_ITERS="0")
    if bug is not None:
        environment["USHER_PLANTED"] = bug
    ran = subprocess.run([tests, *LEDGER_TESTS], env=environment, capture_output=True, text=True)
    if ran.returncode == 0:
        return seeds, []
    counted, named = re.search(r"successes: (\d+)", ran.stdout), re.search(r'invariant: "(\w+)"', ran.stdout)
    if counted is None:
        sys.exit(f"cannot parse the output of the tests:\n{ran.stdout}{ran.stderr}")
    return int(counted[1]) + 1, [f"{named[1]}:" if named else "a test fails"]


def invariant(broken: str) -> str:
    """Returns the name of the invariant or check that produced this error message."""
    if named := re.match(r"(?:[a-z]+: )?([A-Z][A-Za-z]+):", broken):
        return named[1]
    if broken.startswith("not recovered"):
        return "the cluster does not recover"
    if "stopped:" in broken:
        return "a node stops"
    return "a panic stops a node" if "process ended" in broken else broken[:60]


def write_table(file: pathlib.Path, counted: str, rows: list[str]) -> None:
    """Replaces the existing table."""
    head = f"| bug | what is wrong | caught by | {counted} |"
    before, found, rest = file.read_text().partition(head)
    if not found:
        sys.exit(f"{file}: there is no table that begins with {head}")
    after = rest.split("\n\n", 1)[1:]
    table = "\n".join([head, "|---|---|---|--:|", *rows])
    file.write_text(before + "\n\n".join([table, *after]) + ("" if after else "\n"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("target", type=pathlib.Path)
    parser.add_argument("--check", action="store_true", help="only check that the place of each bug in any list exists")
    parser.add_argument("--ledger", action="store_true", help="run the property tests instead of the simulation")
    parser.add_argument("--only", action="append", default=[], metavar="NAME")
    parser.add_argument("--seeds", type=int, default=200, help="stop looking for a bug after this many seeds")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("--table", type=pathlib.Path, help="a Markdown file whose table of planted bugs to update")
    asked = parser.parse_args()
    bugs = read_bugs("bugs")
    sources = planted_sources(bugs)
    if asked.check:
        suites.check()
        return
    sources[SWITCH_FILE] = sources.get(SWITCH_FILE, (ROOT / SWITCH_FILE).read_text()) + SWITCH
    tree = (asked.target / "planted/tree").resolve()
    copy_tree(tree, sources)
    program = (build_ledger_tests if asked.ledger else build)(asked.target.resolve(), tree)

    def search(bug: str | None, seeds: int) -> tuple[int, list[str]]:
        if asked.ledger:
            return run_ledger_tests(program, bug, seeds)
        flags = [f"--{one['scenario']}" for one in bugs if one["name"] == bug and "scenario" in one]
        return run(program, bug, seeds, asked.jobs, *flags)

    seeds, broken = search(None, 10)
    if broken:
        sys.exit(f"without any bug, {seeds} seeds failed: {broken[0]}")
    rows, missed = [], 0
    for bug in bugs:
        name = bug["name"]
        if "part_of" in bug or ("found_by" in bug) != asked.ledger or (asked.only and name not in asked.only):
            continue
        seeds, broken = search(name, asked.seeds)
        caught = ", ".join(sorted({invariant(line) for line in broken})) or "NOT FOUND"
        missed += not broken
        where = f"`--{bug['scenario']}`: " if "scenario" in bug else ""
        rows.append(f"| {name} | {bug['what']} | {caught} | {where}{seeds} |")
        print(f"{name}: {caught} after {seeds} seeds", flush=True)
    if asked.table:
        write_table(asked.table, "runs" if asked.ledger else "seeds", rows)
    if missed:
        sys.exit(f"{missed} of {len(rows)} bugs were not found")


if __name__ == "__main__":
    main()
