"""Samples of data directories: how a release writes one, and how its contents are compared.

store.py USHER FOLDER    makes a sample: FOLDER/data, and FOLDER/expected.json with what the API says of it
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterable, Iterator
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

from usher_kit import Client, Json, Node, require_isolation

# A recorded data directory may contain Stripe credentials. This setting keeps the node from calling Stripe.
NO_STRIPE = "stripe.api_url=http://127.0.0.1:9"
OWNER, PASSWORD = "ann@example.com", "a long enough password 1"
LISTS = (
    "products",
    "plans",
    "customers",
    "licenses?sort=customer",
    "sessions",
    "people",
    "tokens",
    "identity-providers",
    "refusals",
    "retention",
    "branding",
)

# A sign-up mail is deleted after this time. Other mails are kept longer than 7 days, which is the most that the cluster
# clock catches up after a stop.
SIGN_UP_KEPT = timedelta(days=1)

# Mails are rendered with the current wording, which adds this paragraph to key mails.
ACTIVATION_TEXT = "Enter this key in CODITECT.\n\n"
# Default mail texts are not stored, so they change with the build. This maps each old wording to the current one.
REWORDED = {
    "Seats: {seats}\n\nAnyone who has the key can use your seats, so share it only with your team.": (
        "Includes: {includes}\n\n{advice}"
    ),
    "Plan: Home\nSeats: 1\n\nAnyone who has the key can use your seats, so share it only with your team.": (
        "Plan: Home\nIncludes: 1 computer, updates until 2036-12-26\n\n"
        "Use the key only on your own computers. You can move it to another one later."
    ),
    "more seats": "more {counted}",
    "We could not collect your payment for {product}.": "{cause}",
    "Your payment for {product} failed": "Your payment for {product} {status}",
    "not renew.\n\nYour license works until {date}": "not renew.\n\n{cause}\n\nYour license works until {date}",
    "{product} has ended.\n\nThe customer portal": "{product} has ended.\n\n{cause}\n\nThe customer portal",
    "In the customer portal, you can buy it again or pay an open invoice.": "The customer portal shows how to continue.",
    "Seats: {seats}": "Includes: {includes}",
    "Seats: 3\n": "Includes: 3 seats\n",
    "use your seats": "use your license",
    "Your team is running out of seats for {product}": "Your license for {product} is running out of {counted}",
    " because every seat was in use": ", because all {counted} of the license were in use",
}
# JSON fields that are not compared, because they change with time, with use, or with the node's address.
VOLATILE = {
    *("beat_at", "last_beat_at", "last_heartbeat_at", "last_seen_at", "last_used_at", "used_at", "server_time"),
    *("expires_at", "expires_in_seconds", "grace_until", "seconds_left", "invited_until", "drops_from"),
    *("ended", "ended_at", "end", "state", "version", "seats", "in_use", "ghosts", "live_sessions", "logins"),
    *("links_to", "alert", "explanation", "sessions_from", "seen_at"),
}

# The commands whose `reason` an operator typed. The server generates all other reasons when a record is read.
REASON_GIVEN = ("suspend_license", "revoke_license", "revoke_session")


def lists(api: Client, names: Iterable[str] = LISTS) -> Json:
    """Everything that the API lists."""
    return {name: _list(api, name) for name in names}


def _list(api: Client, name: str) -> Any:
    page = api.must("GET", f"/{name}")
    if "items" not in page:
        return page
    items = page["items"]
    while page.get("next_cursor"):
        page = api.must("GET", f"/{name}{'&' if '?' in name else '?'}cursor={page['next_cursor']}")
        items += page["items"]
    return items


def audit(api: Client) -> list[Json]:
    return list(api.must("GET", "/audit?limit=200")["items"])


def write(folder: Path, expected: Json) -> None:
    (folder / "expected.json").write_text(json.dumps(expected, indent=1, ensure_ascii=False), encoding="utf-8")


def fill(usher: Path, folder: Path) -> None:
    with Node(usher, folder) as node:
        facts = node.start_dev("--seats=3", f"--set={NO_STRIPE}")
        api = node.client(facts["admin_token"])
        secrets: Json = {"admin": api.token, "key": facts["license_key"], **catalogue(api)}
        secrets["sessions"] = seats(api, secrets)
        people(api)
        secrets["auditor"] = api.must("POST", "/tokens", {"name": "reports", "scope": "auditor"})["token"]
        settings(api)
        expected: Json = {"secrets": secrets, "lists": lists(api), "audit": audit(api)}
        # The node is killed right after this call, so this customer is only in the log, not in a checkpoint.
        expected["lists"]["customers"].append(api.must("POST", "/customers", {"name": "The last one"}))
    write(folder, expected)


def catalogue(api: Client) -> dict[str, str]:
    """Creates a product with licenses of every kind and state. Returns the keys of the usable licenses."""
    api.must("POST", "/products", {"code": "atelier", "name": "Atelier Ünïcode 工房", "key_prefix": "ATELIER"})
    plans: dict[str, Json] = {
        "strict": {"offline": "strict"},
        "reserved": {"offline": "reserved", "grace_seconds": 3600},
        "named": {"holder": "named_user"},
        "user": {"holder": "user"},
        "plain": {"entitlements": {"gpu": True, "projects": 20, "tier": "gold"}},
    }
    for code, terms in plans.items():
        plan = {"product": "atelier", "code": code, "name": code.title(), "seats": 2, **terms}
        api.must("POST", "/plans", plan)
    for reference, name in {"CRM-1": "Åsa & Söner <AB>", "CRM-2": "Zweite GmbH"}.items():
        api.must("POST", "/customers", {"name": name, "reference": reference})
    keys = {}
    for code in ("strict", "reserved", "named", "plain"):
        terms = {"plan": f"atelier:{code}", "customer": "CRM-1", "expires_at": "2096-02-29T00:00:00.000Z"}
        sold = api.must("POST", "/licenses", terms)
        keys[code] = sold["license_key"]
        if code == "named":
            api.must("POST", f"/licenses/{sold['id']}/assign", {"email": "bob@example.de"})
    for verb in ("revoke", "suspend"):
        sold = api.must("POST", "/licenses", {"plan": "atelier:plain", "customer": "CRM-2"})
        api.must("POST", f"/licenses/{sold['id']}/{verb}", {"reason": f"test of {verb}"})
    return keys


def seats(api: Client, keys: dict[str, str]) -> dict[str, str]:
    """Tries to take one seat more than each license has. Returns the sessions that were granted."""
    sessions = {}
    for code in ("strict", "reserved", "plain"):
        for number in range(3):
            client = {"hostname": f"höst-{number}", "app": "atelier", "version": "1.2"}
            ask = {"license_key": keys[code], "hardware_id": f"machine-{code}-{number}", "client": client}
            status, answer = api.anonymous().call("POST", "/licenses/acquire", ask)
            if status == 200:
                sessions[f"{code}-{number}"] = answer["session_id"]
    return sessions


def people(api: Client) -> None:
    ann = api.must("POST", "/people", {"email": OWNER, "name": "Ann Ö", "role": "owner"})
    secret = json.dumps(ann).split("#")[1].split('"')[0]
    api.must("POST", "/setup", {"secret": secret, "password": PASSWORD})
    bob = {"email": "bob@example.de", "name": "Bob", "role": "member-admin", "customer": "CRM-1"}
    api.must("POST", "/people", bob)


def settings(api: Client) -> None:
    provider = {"name": "Acme", "kind": "oidc", "issuer": "https://id.acme.example"}
    api.must("POST", "/identity-providers", {**provider, "client_id": "usher", "client_secret": "s3cret"})
    api.must("PUT", "/branding", {"name": "Atelier", "colour": "#0b7285", "support": "help@example.com"})
    api.must("PUT", "/retention", {"session_days": 3650})


def changed(api: Client, expected: Json) -> Iterator[str]:
    found = lists(api, expected["lists"])
    yield from differences(without_ended_mails(expected["lists"], found, cluster_time(api)), found)
    yield from differences(as_stored(expected["audit"]), as_stored(audit(api)), "audit")


def cluster_time(api: Client) -> datetime:
    return _time(api.must("GET", "/cluster")["at"])


def _time(text: str) -> datetime:
    return datetime.fromisoformat(text.replace("Z", "+00:00"))


def without_ended_mails(expected: Json, found: Json, now: datetime) -> Json:
    """Returns the expected lists without the sign-up mails that have expired since the sample was recorded."""
    listed = {mail["id"] for mail in found.get("mails", [])}

    def has_ended(mail: Json) -> bool:
        return (
            mail["kind"] == "sign_up" and mail["id"] not in listed and now >= _time(mail["created_at"]) + SIGN_UP_KEPT
        )

    if "mails" not in expected:
        return expected
    return {**expected, "mails": [mail for mail in expected["mails"] if not has_ended(mail)]}


def as_stored(records: list[Json]) -> list[Json]:
    def is_stored(item: Json, member: str) -> bool:
        return member != "reason" or item.get("command") in REASON_GIVEN

    return [{member: item[member] for member in item if is_stored(item, member)} for item in records]


def differences(old: Any, new: Any, path: str = "") -> Iterator[str]:
    """Yields the JSON fields of `old` that are missing or different in `new`. New fields are allowed."""
    if isinstance(old, dict) and isinstance(new, dict):
        for member in old.keys() - VOLATILE:
            if member in new:
                yield from differences(old[member], new[member], f"{path}.{member}")
            else:
                yield f"{path}.{member} is missing"
    elif isinstance(old, list) and isinstance(new, list):
        found = {name(item, place): item for place, item in enumerate(new)}
        for place, item in enumerate(old):
            if name(item, place) in found:
                yield from differences(item, found[name(item, place)], f"{path}[{name(item, place)}]")
            else:
                yield f"{path}[{name(item, place)}] is missing"
    elif (
        path.startswith(".mails[") and path.endswith("].text") and ACTIVATION_TEXT in new and ACTIVATION_TEXT not in old
    ):
        yield from differences(old, new.replace(ACTIVATION_TEXT, ""), path)
    elif path.startswith(".mail") and isinstance(old, str) and old != new and reworded(old) != old:
        yield from differences(reworded(old), new, path)
    elif old != new and path != ".retention.at":
        yield f"{path} was {old!r} and is {new!r}"


def reworded(text: str) -> str:
    for old, new in REWORDED.items():
        text = text.replace(old, new)
    return re.sub(r"(until|expires on) (\d{4}-\d\d-\d\d)\b", in_words, text)


def in_words(found: re.Match[str]) -> str:
    day = date.fromisoformat(found[2])
    return f"{found[1]} {day.day} {day:%b %Y}"


def name(item: Any, place: int) -> Any:
    """The key that identifies an item in a list."""
    if isinstance(item, dict) and {"kind", "variables"} <= item.keys():
        return item["kind"]
    return item.get("id", place) if isinstance(item, dict) else place


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    require_isolation()
    fill(*(Path(argument).resolve() for argument in sys.argv[1:]))
