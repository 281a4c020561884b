"""The runner with a small Makefile, and the stages of the real tiers."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
import tiers

HERE = Path(__file__).resolve().parent
DEADLINE_SECONDS = 60

MAKEFILE = f"""
good other: ; @echo "output of $@ $(WORD)"
bad: ; @echo "output of bad"; false
skips: ; @echo "SKIPPED: pods: not root"
pytest: ; @PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {sys.executable} -m pytest -rs test_skipping.py
flaky: built ; @test -e mended
built: ; @echo built >> builds
left right: ; @touch $@.began; until [ -e left.began ] && [ -e right.began ]; do sleep 0.01; done
one two three: ; @echo "$@ began" >> order; sleep 0.2; echo "$@ ended" >> order
busy: ; @{sys.executable} -c 'import time; exec("while time.process_time() < 0.5: pass")'
temporary: ; @echo "$$TMPDIR" > folder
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
        return dict(
            re.findall(r"^(\S.*?) +(?:\d+ s +\d+ s)?  (passed|with skips|FAILED|stopped|not run)", self.output, re.M)
        )


def start(folder: Path, stages: str, tier: str = "test", **variables: str) -> subprocess.Popen[str]:
    (folder / "Makefile").write_text(MAKEFILE)
    (folder / "tiers.toml").write_text(f"[test]\n{stages}")
    command = [sys.executable, str(HERE / "run.py"), "tiers.toml", tier, "target"]
    environment = {"PATH": os.environ["PATH"], "SLOTS": "4", **variables}
    return subprocess.Popen(
        command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )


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


def test_a_failed_stage_prints_its_output_and_blocks_only_the_stages_that_depend_on_it(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "bad = {}\ngood = { after = ['bad'] }\n'other WORD=one' = {}", SLOTS="1"))
    assert (run.status, run.results) == (1, {"bad": "FAILED", "good": "not run", "other WORD=one": "passed"})
    assert "output of bad" in run.output
    assert "see target/test-logs/bad.log" in run.output
    assert "output of other one" in (tmp_path / "target/test-logs/other-WORD-one.log").read_text()


def test_a_stage_continues_with_its_other_targets_after_a_failure(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "'bad good' = {}"))
    assert run.results == {"bad good": "FAILED"}
    assert "output of good" in run.output


def test_stages_run_in_parallel_if_there_are_enough_slots(tmp_path: Path) -> None:
    assert finish(start(tmp_path, "left = { slots = 2 }\nright = { slots = 2 }")).status == 0


def test_a_stage_larger_than_the_pool_runs_alone_and_is_not_overtaken(tmp_path: Path) -> None:
    finish(start(tmp_path, "one = {}\ntwo = { slots = 99 }\nthree = {}"))
    expected = [f"{name} {event}" for name in ("one", "two", "three") for event in ("began", "ended")]
    assert (tmp_path / "order").read_text().splitlines() == expected


@pytest.mark.parametrize(("ci", "status", "result"), [("", 0, "with skips"), ("true", 1, "FAILED")])
def test_a_skipped_test_is_listed_with_its_reason_and_fails_the_run_only_in_ci(
    tmp_path: Path, ci: str, status: int, result: str
) -> None:
    (tmp_path / "test_skipping.py").write_text("import pytest\ndef test(): pytest.skip('no Chromium')")
    run = finish(start(tmp_path, "good = {}\nskips = {}\npytest = {}", CI=ci))
    assert (run.status, run.results) == (status, {"good": "passed", "skips": result, "pytest": result})
    assert "    skipped pods: not root\n" in run.output
    assert "    skipped [1] test_skipping.py:2: no Chromium\n" in run.output
    assert ("a skip is a failure" in run.output) == bool(ci)


def test_a_failed_gate_stage_stops_the_running_stages_and_starts_no_others(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "endless = {}\ngate = { gate = true }\ngood = {}", SLOTS="2"))
    assert (run.status, run.results) == (1, {"endless": "stopped", "gate": "FAILED", "good": "not run"})
    assert "output of gate" in run.output
    until(lambda: endless_has_ended(tmp_path))


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_ends_the_stages_and_lets_them_clean_up(tmp_path: Path, number: int) -> None:
    process = start(tmp_path, "endless = {}\ngood = {}", SLOTS="1")
    until((tmp_path / "pid").exists)
    process.send_signal(number)
    run = finish(process)
    assert (run.status, run.results) == (128 + number, {"endless": "stopped", "good": "not run"})
    assert (tmp_path / "cleaned").exists()
    until(lambda: endless_has_ended(tmp_path))


def test_failed_stages_are_rerun_with_their_prerequisites_until_they_pass(tmp_path: Path) -> None:
    stages = "built = {}\ngood = {}\nflaky = { after = ['built'] }\n[test-more]\nother = {}"
    assert finish(start(tmp_path, stages)).status == 1
    assert finish(start(tmp_path, stages, "test-more")).results == {"other": "passed"}
    assert finish(start(tmp_path, stages, "test-failed")).results == {"built": "passed", "flaky": "FAILED"}
    (tmp_path / "mended").touch()
    assert finish(start(tmp_path, stages, "test-failed")).status == 0
    run = finish(start(tmp_path, stages, "test-failed"))
    assert (run.status, run.results) == (0, {})
    assert (tmp_path / "builds").read_text() == "built\n" * 3, "once in each run, although `flaky` depends on it"


def test_make_targets_of_a_passed_stage_are_not_rebuilt_by_later_stages(tmp_path: Path) -> None:
    (tmp_path / "mended").touch()
    assert finish(start(tmp_path, "'good built' = {}\nflaky = { after = ['good built'] }")).status == 0
    assert (tmp_path / "builds").read_text() == "built\n"


def test_the_tier_test_all_includes_the_stages_of_all_tiers(tmp_path: Path) -> None:
    run = finish(start(tmp_path, "good = {}\n[test-more]\nother = {}\n[test-all]\nbuilt = {}", "test-all"))
    assert list(run.results) == ["good", "other", "built"]


def test_wall_and_cpu_times_of_every_run_are_recorded(tmp_path: Path) -> None:
    for _ in range(2):
        finish(start(tmp_path, "busy = {}\nbad = {}"))
    rows = [line.split("\t") for line in (tmp_path / "target/test-times.tsv").read_text().splitlines()]
    expected = [("busy", "passed"), ("bad", "FAILED"), ("total", "1 passed, 1 FAILED")]
    assert [(stage, result) for _, _, stage, _, _, result in rows] == expected * 2
    assert float(rows[0][4]) >= 0.5


def test_temporary_files_in_memory_are_removed(tmp_path: Path) -> None:
    finish(start(tmp_path, "temporary = { on_disk = true }", TMPDIR=str(tmp_path)))
    assert (tmp_path / "folder").read_text() == f"{tmp_path}\n"
    finish(start(tmp_path, "temporary = {}", TMPDIR="/a/folder/for/machines/with/little/memory"))
    assert not Path((tmp_path / "folder").read_text().strip()).exists()


def test_a_run_ends_by_listing_the_further_suites_that_the_changed_files_need(tmp_path: Path) -> None:
    stages = "good = {}\n[paths]\nonly-test = ['tiers.toml']\n"
    stages += "[test-more]\nother = { paths = ['web/*'] }\nbuilt = { paths = ['*.rs'] }"

    def last_line() -> str:
        return finish(start(tmp_path, stages)).output.splitlines()[-1].strip()

    def commit() -> None:
        subprocess.run(
            "git add . && git -c user.name=a -c user.email=a commit -qm a", shell=True, cwd=tmp_path, check=True
        )

    assert last_line() == "`make test-more` runs the further suites."
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    (tmp_path / ".gitignore").write_text("target")
    commit()
    assert last_line().startswith("The changed files need no further suite.")
    (tmp_path / "web/deep").mkdir(parents=True)
    (tmp_path / "web/deep/a page.ts").touch()
    assert last_line() == "make other"
    commit()
    assert last_line() == "make other"
    stages += "\n'few SEEDS=4' = { paths = ['web/*'] }"
    (tmp_path / "web/another.ts").touch()
    assert last_line() == "make few SEEDS=4"
    (tmp_path / "unplaced").touch()
    assert last_line() == "The changed files also need all of `make test-more`."


@pytest.mark.parametrize(
    ("stages", "slots", "message"),
    [("good = {}", "many", "SLOTS must be a number"), ("good = { after = ['god'] }", "1", "good is after god")],
)
def test_configuration_mistake_is_reported(tmp_path: Path, stages: str, slots: str, message: str) -> None:
    run = finish(start(tmp_path, stages, SLOTS=slots))
    assert run.status == 1
    assert message in run.output


def test_every_stage_in_tiers_toml_is_a_make_target() -> None:
    entries, root = tiers.read(HERE / "tiers.toml").entries, HERE.parents[1]
    used = {target for entry in entries for target in entry.targets}
    # Check make's rule database, because make also succeeds for a name that is only a folder, such as `docs`.
    rules = subprocess.run(["make", "--print-data-base", "help"], cwd=root, capture_output=True, text=True)
    assert used <= set(re.findall(r"^([\w-]+):(?!.*=)", rules.stdout, re.M))
    assert used <= set(re.findall(r"^\.PHONY:(.*)", rules.stdout, re.M)[0].split())
