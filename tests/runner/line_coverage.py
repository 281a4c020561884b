"""Measures the line coverage of the server and of the Python SDK. Each crate and the SDK must have at least 80 %.

    .venv/bin/python tests/runner/line_coverage.py TARGET

It needs llvm-cov and llvm-profdata of the compiler's LLVM version: from rustup's `llvm-tools`, or in the folder LLVM_TOOLS.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

from usher_kit import REPOSITORY, Json
from usher_kit.figures import origin, record

LEAST_PERCENT = 80
# The stages that run the server, apart from the SDK's tests. More of them would only raise the figures.
STAGES = ("rust", "selling", "watch")
CRATE_FOLDERS = ("bench", "libs", "server")
SDK = "sdk/python"


def output(*command: str | Path) -> str:
    return subprocess.run(command, cwd=REPOSITORY, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def llvm_tools() -> Path:
    if named := os.environ.get("LLVM_TOOLS"):
        return Path(named)
    folder = Path(output("rustc", "--print", "target-libdir")).with_name("bin")
    if not (folder / "llvm-cov").exists() and shutil.which("rustup"):
        subprocess.run(["rustup", "component", "add", "llvm-tools"], cwd=REPOSITORY, check=False)
    if not (folder / "llvm-cov").exists():
        sys.exit("Set LLVM_TOOLS to a folder with llvm-cov and llvm-profdata of the version that `rustc -vV` names.")
    return folder


def run_tests(target: Path, counts: Path) -> None:
    variables = os.environ | {
        "CARGO_TARGET_DIR": str(target),
        "MAKEFLAGS": "",
        "RUSTC_WORKSPACE_WRAPPER": str(Path(__file__).resolve().with_name("instrument.sh")),
        # One file for each program, which its processes update while they run.
        "LLVM_PROFILE_FILE": str(counts / "%m%c.profraw"),
    }
    subprocess.run(["make", "console", "build", *STAGES], cwd=REPOSITORY, env=variables, check=True)
    variables |= {"USHER": str(target / "debug/usher"), "COVERAGE_FILE": str(counts / "sdk")}
    for words in (("run", "-m", "pytest", "--quiet"), ("json", "--quiet", "-o", str(counts / "sdk.json"))):
        subprocess.run([sys.executable, "-m", "coverage", *words], cwd=REPOSITORY / SDK, env=variables, check=True)


def crate_of(file: Path) -> str:
    top, below, *_ = file.parts
    return f"{top}/{below}" if top in CRATE_FOLDERS and below != "src" else top


def server_lines(tools: Path, usher: Path, counts: Path) -> dict[str, Json]:
    """Only the lines of the binary count, so the code of tests adds nothing."""
    merged = counts / "merged.profdata"
    output(tools / "llvm-profdata", "merge", "--sparse", "--output", merged, *counts.glob("*.profraw"))
    report = json.loads(output(tools / "llvm-cov", "export", "--summary-only", "--instr-profile", merged, usher))
    crates: dict[str, Json] = defaultdict(lambda: {"covered": 0, "lines": 0})
    for file in report["data"][0]["files"]:
        path, lines = Path(file["filename"]), file["summary"]["lines"]
        if path.is_relative_to(REPOSITORY) and not path.is_relative_to(usher.parent):
            crate = crates[crate_of(path.relative_to(REPOSITORY))]
            crate["covered"] += lines["covered"]
            crate["lines"] += lines["count"]
    return dict(sorted(crates.items()))


def sdk_lines(counts: Path) -> Json:
    totals = json.loads((counts / "sdk.json").read_text(encoding="utf-8"))["totals"]
    return {"covered": totals["covered_lines"], "lines": totals["num_statements"]}


def main(cargo_target: str) -> None:
    tools, begun, target = llvm_tools(), origin("debug"), Path(cargo_target).resolve() / "coverage"
    counts = target / "counts"
    shutil.rmtree(counts, ignore_errors=True)
    counts.mkdir(parents=True)
    run_tests(target, counts)
    crates, sdk = server_lines(tools, target / "debug/usher", counts), sdk_lines(counts)
    percents = {name: 100 * part["covered"] / part["lines"] for name, part in {**crates, SDK: sdk}.items()}
    for name, percent in percents.items():
        print(f"{name:20} {percent:5.1f} %")
    record("coverage", begun, {"stages": STAGES, "crates": crates, "python": sdk}, errors=0)
    if low := [name for name, percent in percents.items() if percent < LEAST_PERCENT]:
        sys.exit(f"below {LEAST_PERCENT} %: {', '.join(low)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
