"""Runs a tier of tests, and reports what ran, what failed and what was skipped.

    run.py TIERS_FILE TIER FOLDER

FOLDER gets the output of each stage in `test-logs`, and the times of all runs in `test-times.tsv`.
"""

from __future__ import annotations

import os
import shutil
import signal
import sys
import time
import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from stage import Result, Stage

Lane = list[Stage]
Step = list[Lane]


def read_steps(tiers: dict[str, Any], tier: str) -> list[Step]:
    steps: list[Step] = []
    for step in tiers[tier]:
        if "tier" in step:
            steps += read_steps(tiers, step["tier"])
            continue
        lanes = [[Stage(name) for name in lane] for lane in step["lanes"]]
        steps.append([*lanes, [Stage(name, is_idle=True) for name in step.get("idle", [])]])
    return steps


def run_step(lanes: Step, logs: Path, must_stop: Callable[[], bool]) -> None:
    """Runs the lanes at the same time. The output of all except the first is printed at the end, failures last."""
    stages = [stage for lane in lanes for stage in lane]
    try:
        while not must_stop() and any(stage.is_pending for stage in stages):
            for lane in lanes:
                stage = next((stage for stage in lane if stage.is_pending), None)
                if stage is None:
                    continue
                if stage.result is Result.NOT_RUN:
                    stage.start(logs)
                stage.poll()
                if lane is lanes[0]:
                    stage.print_output()
                elif not stage.is_pending:
                    print(f"-- {stage.name}: {stage.result.value}", flush=True)
            time.sleep(0.05)
    finally:
        running = [stage for stage in stages if stage.result is Result.RUNNING]
        for stage in running:
            stage.interrupt()
        for stage in running:
            stage.finish_stopping()
    for stage in sorted(stages, key=lambda stage: stage.result is Result.FAILED):
        stage.print_output()


def print_table(stages: list[Stage]) -> None:
    width = max(len(stage.name) for stage in stages)
    print()
    for stage in stages:
        seconds = "" if stage.result is Result.NOT_RUN else f"{stage.seconds:.0f} s"
        log = f", see {stage.log}" if stage.result is Result.FAILED else ""
        print(f"{stage.name:{width}} {seconds:>7}  {stage.result.value}{log}")
        for skip in stage.skips:
            print(f"    skipped {skip}")


def summary(stages: list[Stage]) -> str:
    counts = {result: sum(stage.result is result for stage in stages) for result in Result}
    text = ", ".join(f"{count} {result.value}" for result, count in counts.items() if count)
    if any(stage.skips and stage.result is Result.FAILED for stage in stages) and os.environ.get("CI"):
        text += "; CI is set, so a skip is a failure"
    return text


def append_times(file: Path, tier: str, stages: list[Stage], seconds: float) -> None:
    ended = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    rows = [(stage.name, stage.seconds, stage.result.value) for stage in stages if stage.result is not Result.NOT_RUN]
    with file.open("a") as times:
        for name, took, result in [*rows, ("total", seconds, summary(stages))]:
            print(ended, tier, name, f"{took:.1f}", result, sep="\t", file=times)


def catch_signals() -> list[int]:
    """Returns the list to which signals that end the run are added. Stages then start with the default handlers."""
    received: list[int] = []
    # A shell ignores SIGINT and SIGQUIT in its background jobs, and some tests send them. `nohup` ignores SIGHUP.
    hangup = [] if signal.getsignal(signal.SIGHUP) is signal.SIG_IGN else [signal.SIGHUP]
    for number in [signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, *hangup]:
        signal.signal(number, lambda number, _: received.append(number))
    return received


def main(tiers_file: str, tier: str, folder: str) -> int:
    tiers = tomllib.loads(Path(tiers_file).read_text())
    steps = read_steps(tiers, tier)
    stages = [stage for step in steps for lane in step for stage in lane]
    logs = Path(folder, "test-logs")
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    signals = catch_signals()

    def must_stop() -> bool:
        return bool(signals) or any(each.result is Result.FAILED and each.target in tiers["gates"] for each in stages)

    began = time.monotonic()
    for step in steps:
        run_step(step, logs, must_stop)
    seconds = time.monotonic() - began
    append_times(Path(folder, "test-times.tsv"), tier, stages, seconds)
    print_table(stages)
    print(f"\nmake {tier}, {seconds:.0f} s: {summary(stages)}")
    if signals:
        return 128 + signals[0]
    return int(any(stage.result is Result.FAILED for stage in stages))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 4 else __doc__)
