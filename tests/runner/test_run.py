"""The runner with a small Makefile, and the stages of the real tiers."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import time
import tomllib
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from run import read_steps

HERE = Path(__file__).resolve().parent
DEADLINE_SECONDS = 60

MAKEFILE = f"""
good other: ; @echo "output of $@ $(WORD)"
bad: ; @echo "output of bad"; false
skips: ; @echo "SKIPPED: pods: not root"
pytest: ; @PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {sys.executable} -m pytest -rs test_skipping.py
priority: ; @echo "niceness $$(nice)"
# Its child ignores SIGINT, as all background jobs of a shell do.
endless: ; @trap 'touch cleaned; exit 1' INT; sleep 600 & echo $$! > pid.new; mv pid.new pid; wait
waits: ; @until [ -e pid ]; do sleep 0.01; done
gate: waits ; @echo "output of gate"; false
"""


@dataclass
class Run:
    status: int
    output: str

    @property
    def results(self) -> dict[str, str]:
        return dict(re.findall(r"^(\S.*?) +(?:\d+ s)?  (passed|with skips|FAILED|stopped|not run)", self.output, re.M))


def start(folder: Path, tiers: str, **variables: str) -> subprocess.Popen[str]:
    (folder / "Makefile").write_text(MAKEFILE)
    (folder / "tiers.toml").write_text(f"gates = ['gate']\n{tiers}")
    command = [sys.executable, str(HERE / "run.py"), "tiers.toml", "test", "target"]
    environment = {"PATH": os.environ["PATH"], **variables}
    return subprocess.Popen(command, cwd=folder, env=environment, stdout=subprocess.PIPE, text=True)


def finish(process: subprocess.Popen[str]) -> Run:
    try:
        output, _ = process.communicate(timeout=DEADLINE_SECONDS)
    finally:
        process.terminate()
    return Run(process.returncode, output)


def until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def endless_has_ended(folder: Path) -> bool:
    try:
        return "(zombie)" in Path("/proc", (folder / "pid").read_text().strip(), "status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return (folder / "pid").exists()


def test_the_output_and_the_result_of_every_lane_are_shown(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "[[test]]\nlanes = [['good'], ['other WORD=one']]\nidle = ['priority']"))
    assert (run.status, run.results) == (0, {"good": "passed", "other WORD=one": "passed", "priority": "passed"})
    for text in ["output of good", "output of other one", "niceness 19"]:
        assert run.output.count(text) == 1
    assert run.output.endswith(": 3 passed\n")


@pytest.mark.parametrize("lanes", ["[['bad', 'good']]", "[[], ['bad', 'good']]"])
def test_a_failure_fails_the_run_and_the_other_stages_still_run(tmp_path: Path, lanes: str) -> None:
    run = finish(start(tmp_path, f"[[test]]\nlanes = {lanes}\n[[test]]\nlanes = [['other']]"))
    assert (run.status, run.results) == (1, {"bad": "FAILED", "good": "passed", "other": "passed"})
    assert "see target/test-logs/01-bad.log" in run.output
    assert "output of bad" in (tmp_path / "target/test-logs/01-bad.log").read_text()


@pytest.mark.parametrize(("ci", "status", "result"), [("", 0, "with skips"), ("true", 1, "FAILED")])
def test_a_skip_is_listed_with_its_reason_and_fails_only_in_ci(
    tmp_path: Path, ci: str, status: int, result: str
) -> None:
    (tmp_path / "test_skipping.py").write_text("import pytest\ndef test(): pytest.skip('no Chromium')")
    run = finish(start(tmp_path, "[[test]]\nlanes = [['good', 'skips'], ['pytest']]", CI=ci))
    assert (run.status, run.results) == (status, {"good": "passed", "skips": result, "pytest": result})
    assert "    skipped pods: not root\n" in run.output
    assert "    skipped [1] test_skipping.py:2: no Chromium\n" in run.output
    assert ("a skip is a failure" in run.output) == bool(ci)


def test_a_failed_gate_stops_the_other_lanes_and_starts_nothing_more(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "[[test]]\nlanes = [['endless'], ['gate', 'good']]\n[[test]]\nlanes = [['other']]"))
    assert run.status == 1
    assert run.results == {"endless": "stopped", "gate": "FAILED", "good": "not run", "other": "not run"}
    assert "output of gate" in run.output
    until(lambda: endless_has_ended(tmp_path))


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_ends_the_background_lanes_and_lets_them_clean_up(tmp_path: Path, number: int) -> None:
    process = start(tmp_path, "[[test]]\nlanes = [[], ['endless', 'good']]")
    until((tmp_path / "pid").exists)
    process.send_signal(number)
    run = finish(process)
    assert (run.status, run.results) == (128 + number, {"endless": "stopped", "good": "not run"})
    assert (tmp_path / "cleaned").exists()
    until(lambda: endless_has_ended(tmp_path))


def test_the_times_of_every_run_are_kept_with_those_of_an_included_tier(tmp_path: Path) -> None:
    for _ in range(2):
        finish(start(tmp_path, "[[small]]\nlanes = [['good']]\n[[test]]\ntier = 'small'\n[[test]]\nlanes = [['bad']]"))
    rows = [line.split("\t") for line in (tmp_path / "target/test-times.tsv").read_text().splitlines()]
    expected = [("good", "passed"), ("bad", "FAILED"), ("total", "1 passed, 1 FAILED")]
    assert [(stage, result) for _, _, stage, _, result in rows] == expected * 2


def test_every_stage_and_every_gate_of_the_real_tiers_is_a_target() -> None:
    tiers = tomllib.loads((HERE / "tiers.toml").read_text())
    gates = set(tiers.pop("gates"))
    used = {stage.target for tier in tiers for step in read_steps(tiers, tier) for lane in step for stage in lane}
    # Make succeeds for a name that is only a folder, such as `docs`.
    rules = subprocess.run(["make", "--print-data-base", "help"], cwd=HERE.parents[1], capture_output=True, text=True)
    assert gates <= used <= set(re.findall(r"^([\w-]+):(?!.*=)", rules.stdout, re.M))
    assert used <= set(re.findall(r"^\.PHONY:(.*)", rules.stdout, re.M)[0].split())
