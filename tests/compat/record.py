"""Records what a release stores for billing, mail, webhooks, loans, sites and backups, and what its SDK stores.

record.py USHER FOLDER    makes two samples for store.py: FOLDER/vendor and FOLDER/site

It needs the stand-ins of tests/selling and the release's SDK on PYTHONPATH, and no network: see README.md.
"""

from __future__ import annotations

import contextlib
import json
import shutil
import subprocess
import sys
import time
from pathlib import Path

import store
import usher_client
from receiver import ALLOW_LOOPBACK, Receiver
from relay import Relay
from servers import Usher, until
from stand_in import Stripe
from vendor import Vendor, sign_up

FAR = "2095-01-01T00:00:00Z"
VENDOR_LISTS = (
    *store.LISTS,
    *("billing/subscriptions", "offers", "mail/settings", "mail/templates", "mails"),
    *("webhooks", "webhook-deliveries", "sites"),
)


def command(usher: Path, *arguments: object) -> store.Facts:
    """What a command prints as JSON, if anything."""
    words = [str(usher), *map(str, arguments), "-o", "json"]
    return dict(json.loads(subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout or "{}"))


class Cli:
    """The command line, connected to a node."""

    def __init__(self, usher: Path, url: str, token: str) -> None:
        self._usher, self._connection = usher, ("--url", url, "--token", token)

    def __call__(self, *arguments: object) -> store.Facts:
        return command(self._usher, *arguments, *self._connection)


def create(usher: Path, folder: Path, *options: object) -> str:
    """Creates a cluster, and returns its admin token."""
    folder.mkdir(parents=True)
    settings = ("--data", folder / "data", *store.on_loopback())
    return str(command(usher, "init", *settings, *options)["admin_token"])


def sell(node: Usher, stripe: Stripe, relay: Relay, receiver: Receiver) -> None:
    """A buyer who signs up and pays, and one who cancels, with their mails and webhooks."""
    node.must("POST", "/products", {"code": "coditect", "name": "CODITECT", "key_prefix": "CODITECT"})
    node.must("POST", "/plans", {"product": "coditect", "code": "pro", "name": "Pro", "seats": 3})
    node.must("POST", "/customers", {"name": "Example", "reference": "EXAMPLE-1"})
    node.must("POST", "/webhooks", {"url": receiver.url, "events": []})
    vendor = Vendor(node, stripe)
    vendor.buy(sign_up(node, relay, "ann@buyer.example"))
    vendor.buy().post("billing/cancel")
    vendor.settle()
    receiver.wait("subscription.cancelled")


def lend(node: Usher, cli: Cli, folder: Path) -> store.Facts:
    """A license with extra seats, a previous key, a loan and a stored token; what the SDK needs to use the last two."""
    terms = {"plan": "coditect:pro", "customer": "EXAMPLE-1", "entitlements": {"usher.borrow_days": 365}}
    sold = node.must("POST", "/licenses", terms)
    node.must("POST", f"/licenses/{sold['id']}/extra-seats", {"seats": 2, "until": FAR})
    key = node.must("POST", f"/licenses/{sold['id']}/rotate-key", {"old_key_until": FAR})["license_key"]
    root = (folder / "data/vendor-root.json").read_text(encoding="utf-8")
    borrowing = usher_client.Borrowing(key, root=root, hardware_id="the-laptop", state_dir=folder / "laptop")
    (folder / "laptop.request").write_text(borrowing.request(), encoding="utf-8")
    files = ("--request", folder / "laptop.request", "--out", folder / "laptop.loan")
    cli("license", "borrow", key, "--until", "300d", *files)
    borrowing.import_file(folder / "laptop.loan")
    # A release deletes the stored token, so the files are copied while the seat is held.
    with usher_client.seat(key, url=node.url, root=root, hardware_id="the-desk", state_dir=folder / "running"):
        shutil.copytree(folder / "running", folder / "desk")
    shutil.rmtree(folder / "running")
    return {"key": key, "previous_key": sold["license_key"], "license": sold["id"], "at": time.time()}


def grant(usher: Path, node: Usher, vendor: Cli, folder: Path, site: Path) -> None:
    """A site with a grant and a pool, whose usage report the vendor has imported."""
    sold = node.must("POST", "/licenses", {"plan": "coditect:pro", "customer": "EXAMPLE-1", "seats": 4})
    token = create(usher, site, "--root", folder / "data/vendor-root.json")
    with store.Node(str(usher), site / "data", token) as started:
        cli = Cli(usher, started.url, token)
        cli("grant", "request", "--out", site / "site.request")
        issue = ("grant", "issue", site / "site.request", "--license", sold["id"], "--expires", "1800d")
        vendor(*issue, "--out", site / "site.grant")
        cli("grant", "install", site / "site.grant")
        key = cli("grant", "pool", "Engineering", "--plan", "coditect:pro", "--seats", 3)["license_key"]
        started.admin("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "a-machine-at-the-site"})
        cli("grant", "usage", "--out", site / "site.usage")
        vendor("grant", "import-usage", site / "site.usage")
        write(site, {"token": token, "lists": started.lists((*store.LISTS, "grant")), "audit": started.audit()})


def write(folder: Path, expected: store.Facts) -> None:
    (folder / "expected.json").write_text(json.dumps(expected, indent=1, ensure_ascii=False), encoding="utf-8")


def record(usher: Path, folder: Path, site: Path) -> None:
    token, data = create(usher, folder), folder / "data"
    certify = ("key", "certify", "--root-key", data / "vendor-root.key.json", "--data", data, "--sites")
    command(usher, *certify, "--out", folder / "certificate")
    command(usher, "key", "install", folder / "certificate", "--data", data)
    recovery_key = command(usher, "backup", "key", "--out", folder / "backup.key")["recovery_key"]
    settings = (ALLOW_LOOPBACK, f"backup.destination={folder / 'backups'}", f"backup.recovery_key={recovery_key}")
    with (
        contextlib.closing(Stripe()) as stripe,
        contextlib.closing(Relay()) as relay,
        contextlib.closing(Receiver()) as receiver,
        store.Node(str(usher), data, token, f"stripe.api_url={stripe.url}", *settings) as api,
    ):
        node, cli = Usher([api.url], token, folder), Cli(usher, api.url, token)
        sell(node, stripe, relay, receiver)
        loan = lend(node, cli, folder)
        grant(usher, node, cli, folder, site)
        until(lambda: all(item["state"] != "pending" for item in node.must("GET", "/webhook-deliveries")["items"]))
        cli("audit", "export", "--out", folder / "audit.export")
        lists = api.lists((*VENDOR_LISTS, f"licenses/{loan['license']}/loans"))
        write(folder, {"token": token, "loan": loan, "lists": lists, "audit": api.audit()})
        cli("backup", "create")
        api.kill()


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    record(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve() / "vendor", Path(sys.argv[2]).resolve() / "site")
