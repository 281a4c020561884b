"""Key mails and reminders for licenses that were created by hand or imported."""

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path

from usher_kit import until

from ..relay import Relay
from ..servers import OneNode
from .steps import assert_hidden, connect, listed, new_license, refused_field, shell

OPS = "ops@globex.example"


def results(usher: OneNode, *keys: str, check: bool = False) -> list[str]:
    answer = usher.must("POST", "/mail/keys", {"license_keys": keys, "check": check})
    return [item["result"] for item in answer["items"]]


def in_days(days: int) -> str:
    return (datetime.now(UTC) + timedelta(days=days)).date().isoformat()


def test_a_key_is_mailed_to_an_address_once(usher: OneNode, relay: Relay) -> None:
    license, silent, revoked = (new_license(usher, email) for email in (OPS, None, "gone@globex.example"))
    usher.must("POST", f"/licenses/{revoked['id']}/revoke", {"reason": "sold"})
    key = license["license_key"]
    assert usher.call("POST", "/mail/keys", {"license_keys": [key]}).status == 409
    connect(usher, relay.settings())
    assert (results(usher, key, check=True), usher.must("GET", "/mails")["items"]) == (["queued"], [])

    relay.on_recipient = lambda: "550 5.1.1 unknown"
    keys = [key.lower(), key, silent["license_key"], revoked["license_key"]]
    assert results(usher, *keys) == ["queued", "already_mailed", "no_recipient", "not_active"]
    listed(usher, "/mails", state="failed")
    relay.on_recipient = lambda: None
    assert results(usher, key) == ["queued"]
    assert key in relay.text(OPS)
    sent = listed(usher, "/mails", state="sent")
    assert (results(usher, key), sent["can_resend"], "in the customer portal" in sent["text"]) == (
        ["already_mailed"],
        False,
        False,
    )
    usher.must("PATCH", f"/customers/{license['customer']['id']}", {"email": "new@globex.example"})
    assert results(usher, key) == ["queued"]
    assert_hidden(usher, key)

    usher.must("POST", f"/licenses/{license['id']}/rotate-key", {"old_key_until": in_days(3)})
    for wrong in ([key], [], [silent["license_key"]] * 101):
        assert refused_field(usher, "POST", "/mail/keys", {"license_keys": wrong}) == "license_keys"


def test_mail_key_flag_mails_the_same_key_that_the_command_prints(usher: OneNode, relay: Relay, binary: Path) -> None:
    license = new_license(usher, OPS)
    create = f"usher license create --plan coditect:pro --customer {license['customer']['id']} --mail-key"
    before = usher.must("GET", "/licenses")["items"]
    assert "no SMTP server" in shell(binary, usher, create).stderr
    assert len(usher.must("GET", "/licenses")["items"]) == len(before)

    connect(usher, relay.settings())
    for nth, command in enumerate([create, f"usher license rotate-key {license['id']} --mail-key"]):
        run = shell(binary, usher, command)
        assert f"being mailed to {OPS}" in run.stderr
        assert re.findall(r"CODITECT-\S{20,}", run.stdout)[0] in relay.text(OPS, nth)


def test_an_import_mails_each_key_once_and_waits_while_the_outbox_is_long(
    usher: OneNode, relay: Relay, binary: Path
) -> None:
    rows = [f"C{nth},Customer {nth},{nth}@customer.example,coditect:pro,OLD-KEY-{nth:04}" for nth in range(120)]
    table = ["Reference,Customer,E-mail,Plan,Key", *rows, "S,Silent,,coditect:pro,"]
    (usher.folder / "licenses.csv").write_text("\n".join(table))
    connect(usher, relay.settings())
    run = shell(binary, usher, "usher import licenses.csv --mail-keys; usher import licenses.csv --mail-keys")
    for line in ["queued: 120. Queued earlier: 0.", "queued: 0. Queued earlier: 120.", "has no e-mail address"]:
        assert line in run.stderr
    until(lambda: len(relay.mails) == 120, "all mails")
    assert "OLD-KEY-0007" in relay.text("7@customer.example")

    # A full mailbox keeps its mail in the queue, and does not count as a failure of the mail server.
    relay.on_recipient = lambda: "452 4.2.2 mailbox full"
    rows = [f"D{nth},Customer,{nth}@more.example,coditect:pro,NEW-KEY-{nth:04}" for nth in range(601)]
    (usher.folder / "licenses.csv").write_text("\n".join([table[0], *rows]))
    assert shell(binary, usher, "usher import licenses.csv").returncode == 0
    keys = [row.split(",")[-1] for row in rows]

    def status(batch: list[str]) -> int:
        return usher.call("POST", "/mail/keys", {"license_keys": batch}).status

    assert {status(keys[first : first + 100]) for first in range(0, 600, 100)} <= {200, 429}
    until(lambda: status(keys[:2]) == 429, "the backlog")
    assert results(usher, keys[-1]) == ["queued"]
    relay.on_recipient = lambda: "451 busy"
    until(lambda: status(keys[:2]) == 409, "a fault that waiting does not end")


def test_imported_keys_of_the_maximum_length_can_be_mailed(usher: OneNode, relay: Relay, binary: Path) -> None:
    rows = [f"{nth}@customer.example,coditect:pro,{nth:04}{'Ab3x' * 511}" for nth in range(100)]
    (usher.folder / "licenses.csv").write_text("\n".join(["E-mail,Plan,Key", *rows]))
    connect(usher, relay.settings())
    repeated = "usher import licenses.csv --mail-keys --idempotency-key cli-of-one-call"
    assert "queued: 100." in shell(binary, usher, repeated).stderr
    assert rows[7].split(",")[-1] in relay.text("7@customer.example")


def test_reminders_go_out_once_and_only_when_they_are_switched_on(usher: OneNode, relay: Relay) -> None:
    connect(usher, relay.settings())
    for name, starts, ends in [("month", -300, 20), ("week", -300, 3), ("later", -300, 40), ("new", -1, 14)]:
        new_license(usher, f"{name}@globex.example", starts_at=in_days(starts), expires_at=in_days(ends))
    new_license(usher, "ended@globex.example", starts_at=in_days(-300), expires_at=in_days(-1))
    blocked = new_license(usher, "blocked@globex.example", starts_at=in_days(-300), expires_at=in_days(3))
    usher.must("POST", f"/licenses/{blocked['id']}/suspend", {"reason": "unpaid"})
    assert not usher.must("PATCH", "/mail/templates/ending", {"subject": "Ends on {date}"})["enabled"]

    usher.must("PATCH", "/mail/templates/ending", {"enabled": True})
    end = datetime.fromisoformat(in_days(20))
    assert f"ends on {end.day} {end:%b %Y}".replace("Sep", "Sept") in relay.text("month@globex.example")
    new_license(usher, "last@globex.example", starts_at=in_days(-300), expires_at=in_days(3))
    usher.must("PATCH", "/mail/templates/ending", {"subject": None})
    relay.text("last@globex.example")
    mailed = sorted(mail["to"].split("@")[0] for mail in usher.must("GET", "/mails")["items"])
    assert mailed == ["last", "month", "week"]
