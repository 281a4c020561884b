"""Checks that the conformance cases find bugs that are planted in a copy of the Python SDK."""

from __future__ import annotations

import inspect
import shlex
import shutil
import sys
from collections.abc import Callable

import pytest
from usher_client.testing import FakeUsher
from usher_kit import REPOSITORY

from . import test_network, test_offline, test_permits
from .machine import Machine
from .program import Sdk

Case = Callable[[Sdk, Machine, FakeUsher], None]
BUGS = {
    "only the wall clock counts": (
        "_high_water_mark.py",
        "max(now.wall - self.at.wall, self._running(now)[1])",
        "max(now.wall - self.at.wall, 0.0)",
        test_offline.test_a_clock_that_is_set_back_gains_nothing,
    ),
    "each attempt has a new id": (
        "_protocol/steps.py",
        "request_id=self._request_id",
        "request_id=self._new_id()",
        test_network.test_an_acquire_with_lost_answers_takes_only_one_seat,
    ),
    "one equal part is the same machine": (
        "_parts.py",
        "equal >= 2",
        "equal >= 1",
        test_permits.test_a_state_folder_copied_to_another_machine_does_not_start,
    ),
    "the time of a permit is not saved": (
        "_checks.py",
        "if is_endless",
        "if True",
        test_permits.test_a_clock_that_is_set_back_gains_no_days,
    ),
    "an ended permit stays on the disk": (
        "_checks.py",
        "self._files.end(last)",
        "pass",
        test_permits.test_only_the_specified_codes_end_or_stop_a_permit,
    ),
    "a close does not wait for an overdue check": (
        "_checks.py",
        "return CLOSE_SECONDS",
        "return 0.0",
        test_permits.test_a_close_waits_for_an_overdue_check_once_a_day,
    ),
    "a replayed permit is accepted": (
        "_permit.py",
        "permit.claims.non != nonce",
        "False",
        test_permits.test_a_replayed_permit_gains_no_days,
    ),
    "a mistyped key is kept": (
        "_runner.py",
        "checks.is_of_key and ",
        "",
        test_permits.test_a_wrong_key_does_not_delete_a_permit,
    ),
}


@pytest.mark.parametrize(("file", "right", "wrong", "case"), BUGS.values(), ids=list(BUGS))
def test_a_planted_bug_fails_a_case(
    request: pytest.FixtureRequest, machine: Machine, file: str, right: str, wrong: str, case: Case
) -> None:
    copy = shutil.copytree(REPOSITORY / "sdk/python/src/usher_client", machine.folder / "copy/usher_client")
    source = (copy / file).read_text(encoding="utf-8")
    assert source.count(right) == 1, "the line has changed: plant the bug again"
    (copy / file).write_text(source.replace(right, wrong), encoding="utf-8")
    driver = ["env", f"PYTHONPATH={copy.parent}", sys.executable, str(REPOSITORY / "sdk/spec/python_driver.py")]
    server = request.getfixturevalue(list(inspect.signature(case).parameters)[-1])
    with pytest.raises(AssertionError):
        case(Sdk("planted", shlex.join(driver)), machine, server)
