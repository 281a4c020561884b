"""The files in the samples of releases work with this build: backups, loans, stored tokens and audit exports."""

from __future__ import annotations

import json
import os
import subprocess
import tarfile
import time
from pathlib import Path

import pytest
import store
import usher_client
from usher_client._clock import Reading, SystemClock

SAMPLES = sorted(Path(__file__).parent.glob("vendor-*.tgz"))


@pytest.fixture(params=SAMPLES, ids=lambda path: path.stem)
def expected(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> store.Facts:
    """Unpacks a sample into the working directory."""
    with tarfile.open(request.param) as sample:
        sample.extractall(tmp_path)
    monkeypatch.chdir(tmp_path)
    return dict(json.loads(Path("expected.json").read_text(encoding="utf-8")))


class Then(SystemClock):
    """The clocks of a machine that was started again at an earlier time."""

    def __init__(self, wall: float) -> None:
        self._behind = super().now().wall - wall

    def now(self) -> Reading:
        now = super().now()
        return Reading(now.wall - self._behind, now.boot, "another start")


def usher(*arguments: object) -> None:
    subprocess.run([os.environ["USHER"], *map(str, arguments)], check=True, timeout=120)


def offline(expected: store.Facts, machine: str) -> store.Facts:
    """The settings of the SDK on a machine of the sample, an hour after it was recorded."""
    clock = Then(expected["loan"]["at"] + 3600)
    return {"root": "data/vendor-root.json", "hardware_id": f"the-{machine}", "state_dir": machine, "clock": clock}


def test_a_backup_restores_the_catalogue_the_sales_and_the_audit(expected: store.Facts) -> None:
    settings = ("--data", "restored", *store.on_loopback())
    now = time.strftime("%Y-%m-%dT%H:%MZ", time.gmtime())
    usher("backup", "restore", "backups", "--key-file", "backup.key", "--now", now, *settings)
    with store.Node(os.environ["USHER"], Path("restored"), expected["token"]) as node:
        # A restore sets the clock to today, so licenses and subscriptions may have ended, and old mails are deleted.
        lasting = {name: expected["lists"][name] for name in ("products", "plans", "offers")}
        assert list(store.changed(node, {**expected, "lists": lasting})) == []
        for name, items in node.lists(
            ["customers", "people", "licenses?sort=customer", "billing/subscriptions"]
        ).items():
            assert {item["id"] for item in items} == {item["id"] for item in expected["lists"][name]}


def test_an_audit_export_verifies(expected: store.Facts) -> None:
    usher("audit", "verify", "audit.export", "--root", "data/vendor-root.json")


@pytest.mark.parametrize(("machine", "state"), [("laptop", "ACTIVE"), ("desk", "GRACE")])
def test_the_sdk_starts_offline_from_its_state_files(expected: store.Facts, machine: str, state: str) -> None:
    settings = offline(expected, machine)
    with usher_client.seat(
        expected["loan"]["key"], url=f"http://{store.free_address()}", acquire_timeout=1, **settings
    ) as seat:
        assert seat.state.name == state


def test_a_loan_can_be_returned_and_the_previous_key_works(expected: store.Facts) -> None:
    loan = expected["loan"]
    (code,) = usher_client.Borrowing(loan["key"], **offline(expected, "laptop")).give_back()
    with store.Node(os.environ["USHER"], Path("data"), expected["token"]) as node:
        usher("license", "return", code, "--url", node.url, "--token", node.token)
        assert node.admin("GET", f"/licenses/{loan['license']}/loans")["items"] == []
        node.admin("POST", "/licenses/acquire", {"license_key": loan["previous_key"], "hardware_id": "another-machine"})
