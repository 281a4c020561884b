"""One restore across the end of a period, and what a vendor's books get from it."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import NamedTuple

import pytest
from usher_kit import Node, command, until

from .notices.steps import shell
from .receiver import ALLOW_LOOPBACK, Receiver
from .servers import Usher, one_node
from .stand_in import Json

pytestmark = pytest.mark.xdist_group("restored-books")


class Books(NamedTuple):
    usher: Usher
    receiver: Receiver
    license: str
    hold: Json
    checklist: list[str]
    lost_keys: dict[str, list[Json]]


def report(usher: Usher, hold: Json, total: int, ceiling: int) -> None:
    body = {"hold_id": hold["hold_id"], "sequence": total + ceiling, "total": total, "ceiling": ceiling}
    usher.anonymous().must("POST", "/meters/report", body)


def keys(usher: Usher, name: str, reseller: str, **more: object) -> list[Json]:
    usher.call("POST", "/customers", {"name": "Reseller", "reference": reseller})
    usher.must("POST", "/batches", {"name": name, "plan": "coditect:pro", "customer": reseller, "count": 2} | more)
    return list(usher.must("POST", f"/batches/{name}/keys")["keys"])


@pytest.fixture(scope="module")
def books(binary: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Books]:
    """The backup has 120 of 100 pages. The lost cluster has closed that period at 170, and made three batches."""
    folder, receiver = tmp_path_factory.mktemp("books"), Receiver()
    key = command(binary, "backup", "key", "--out", folder / "recovery.key")["recovery_key"]
    settings = ALLOW_LOOPBACK, f"backup.recovery_key={key}", f"backup.destination={folder / 'backups'}"
    with one_node(binary, folder, *settings) as old:
        until(lambda: old.must("GET", "/cluster/backups")["nodes"][0]["last_good"], "the first backup")
        pages = {"allowance": 100, "period": "day", "overage": 1000}
        old.must("PATCH", "/plans/coditect:pro", {"meters": {"pages": pages}})
        old.must("POST", "/webhooks", {"url": receiver.url, "events": ["meter.period_closed"]})
        old.must("POST", "/customers", {"name": "Acme", "reference": "acme"})
        start = datetime.now(UTC) - timedelta(days=1, seconds=-8)
        sold = old.must("POST", "/licenses", {"plan": "pro", "customer": "acme", "starts_at": f"{start:%FT%TZ}"})
        asked = {"license_key": sold["license_key"], "hardware_id": "one-desk"}
        seat = old.anonymous().must("POST", "/licenses/acquire", asked)
        hold = old.anonymous().must("POST", "/meters/open", {"session_id": seat["session_id"], "meter": "pages"})
        report(old, hold, 0, 170)
        report(old, hold, 120, 170)
        shell(binary, old, "usher backup create")
        report(old, hold, 170, 170)
        lost = {name: keys(old, name, "north") for name in ("spring", "summer")}
        lost["autumn"] = keys(old, "autumn", "north", keys_from="name")
        receiver.wait("meter.period_closed")
    with Node(binary, folder / "new", tls=False) as node:
        now = f"--now={datetime.now(UTC):%FT%TZ}"
        restored = node.command("backup", "restore", "../backups", "--key-file", "../recovery.key", now)
        node.start(ALLOW_LOOPBACK)
        usher = Usher([node.url], old.facts["admin_token"], folder)
        yield Books(usher, receiver, sold["id"], hold, restored.get("checklist", []), lost)
    receiver.close()


def test_period_that_is_closed_again_is_the_same_event_and_is_marked(books: Books) -> None:
    first, again = (books.receiver.wait("meter.period_closed", nth) for nth in (0, 1))
    assert first.headers["webhook-id"] == again.headers["webhook-id"]
    periods = [json.loads(it.body)["data"]["period"] for it in (first, again)]
    assert [(it["complete"], it["may_be_invoiced"]) for it in periods] == [(True, False), (False, True)]
    page = books.usher.must("GET", "/meter-periods")
    assert [(it["id"], it["overage"], it["may_be_invoiced"]) for it in page["items"]] == [(periods[0]["id"], 20, True)]
    assert len(page["gaps"]) == 1


def test_invoiced_use_causes_no_overage_in_the_next_period(books: Books) -> None:
    report(books.usher, books.hold, 170, 270)
    report(books.usher, books.hold, 270, 270)
    [meter] = books.usher.must("GET", f"/licenses/{books.license}/meters")["items"]
    assert (meter["used"], meter["charged"], meter["overage"]) == (150, 50, 0)


def test_lost_batch_has_its_keys_again_only_for_its_reseller(books: Books) -> None:
    assert keys(books.usher, "spring", "south")[0] not in books.lost_keys["spring"]
    assert keys(books.usher, "summer", "north") == books.lost_keys["summer"]
    assert keys(books.usher, "autumn", "north", keys_from="name") == books.lost_keys["autumn"]


@pytest.mark.parametrize("name", ["analytics/chargeback", "analytics/peaks", "analytics/activations", "usage"])
def test_report_names_the_gap(books: Books, name: str) -> None:
    answer = books.usher.must("GET", f"/licenses/{books.license}/{name}")
    assert (answer.get("complete", False), len(answer.get("gaps", []))) == (False, 1)


def test_checklist_has_the_steps_for_what_the_backup_uses(books: Books) -> None:
    subjects = [step.split(":")[0] for step in books.checklist[2:]]
    assert subjects == ["Meters"]
