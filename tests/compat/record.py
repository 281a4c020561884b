"""Records what a release stores for each kind of license, billing, mail, webhooks, sites and backups, and its SDK too.

record.py USHER FOLDER    makes two samples for test_store.py: FOLDER/vendor and FOLDER/site

README.md shows how to run it.
"""

from __future__ import annotations

import contextlib
import shutil
import sys
import time
from pathlib import Path

import usher_client
from selling.receiver import ALLOW_LOOPBACK, Receiver
from selling.relay import Relay
from selling.servers import Usher
from selling.stand_in import Stripe
from selling.vendor import Vendor, sign_up
from usher_kit import Json, Node, require_isolation, until

from . import kinds, store
from .kinds import FAR

VENDOR_LISTS = (
    *store.LISTS,
    *("billing/subscriptions", "offers", "mail/settings", "mail/templates", "mails"),
    *("webhooks", "webhook-deliveries", "sites"),
)


def sell(node: Usher, stripe: Stripe, relay: Relay, receiver: Receiver) -> Vendor:
    """Records one buyer who signs up and pays, and one who cancels, with their mails and webhooks."""
    node.must("POST", "/products", {"code": "coditect", "name": "CODITECT", "key_prefix": "CODITECT"})
    node.must("POST", "/plans", {"product": "coditect", "code": "pro", "name": "Pro", "seats": 3})
    node.must("POST", "/customers", {"name": "Example", "reference": "EXAMPLE-1"})
    node.must("POST", "/webhooks", {"url": receiver.url, "events": []})
    vendor = Vendor.live(node, stripe, relay)
    vendor.buy(sign_up(node, relay, "ann@buyer.example"))
    vendor.buy().post("billing/cancel")
    vendor.settle()
    receiver.wait("subscription.cancelled")
    return vendor


def lend(node: Usher, server: Node, folder: Path) -> Json:
    """Creates a license with extra seats, a previous key, a loan and a stored token.

    Returns what the SDK needs to use the loan and the token.
    """
    terms = {"plan": "coditect:pro", "customer": "EXAMPLE-1", "entitlements": {"usher.borrow_days": 365}}
    sold = node.must("POST", "/licenses", terms)
    node.must("POST", f"/licenses/{sold['id']}/extra-seats", {"seats": 2, "until": FAR})
    key = node.must("POST", f"/licenses/{sold['id']}/rotate-key", {"old_key_until": FAR})["license_key"]
    root = (folder / "data/vendor-root.json").read_text(encoding="utf-8")
    borrowing = usher_client.Borrowing(key, root=root, hardware_id="the-laptop", state_dir=folder / "laptop")
    (folder / "laptop.request").write_text(borrowing.request(), encoding="utf-8")
    files = ("--request", folder / "laptop.request", "--out", folder / "laptop.loan")
    server.command("license", "borrow", key, "--until", "300d", *files)
    borrowing.import_file(folder / "laptop.loan")
    # Releasing the seat deletes the stored token, so the files are copied while the seat is held.
    with usher_client.seat(key, url=node.url, root=root, hardware_id="the-desk", state_dir=folder / "running"):
        shutil.copytree(folder / "running", folder / "desk")
    shutil.rmtree(folder / "running")
    return {"key": key, "previous_key": sold["license_key"], "license": sold["id"], "at": time.time()}


def grant(node: Usher, vendor: Node, site: Path) -> None:
    """Creates a site with additions and with pools of seats, units and activations. The vendor imports its usage
    report.
    """
    sold = node.must("POST", "/licenses", {"plan": "coditect:pro", "customer": "EXAMPLE-1", "seats": 4})
    kinds.add_plan(node, "office", seats=2, seat="activation")
    cluster, office = (kinds.add_license(node, plan)["id"] for plan in ("cluster", "office"))
    others = ("--license", cluster, "--license", office)
    vendor.command("license", "extra-seats", sold["id"], "--seats", 2, "--until", "1700d")
    vendor.command("license", "add-units", cluster, "cores=4", "--until", "1700d")
    with Node(vendor.usher, site, tls=False) as server:
        api = server.client(server.init("--root", vendor.data / "vendor-root.json")["admin_token"])
        # A site is not ready before it has a grant.
        server.spawn(f"--set={store.NO_STRIPE}")
        api.must("GET", "/products")
        server.command("grant", "request", "--out", site / "site.request")
        issue = ("grant", "issue", site / "site.request", "--license", sold["id"], *others, "--expires", "1800d")
        vendor.command(*issue, "--out", site / "site.grant")
        server.command("grant", "install", site / "site.grant")
        key = server.command("grant", "pool", "Engineering", "--plan", "coditect:pro", "--seats", 3)["license_key"]
        api.must("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "a-machine-at-the-site"})
        pool = server.command("grant", "pool", "Simulation", "--plan", "coditect:cluster", "--unit", "cores=6")
        api.must("PUT", f"/licenses/{pool['id']}/rules", kinds.RULES)
        server.command("grant", "pool", "Office", "--plan", "coditect:office")
        server.command("grant", "usage", "--out", site / "site.usage")
        vendor.command("grant", "import-usage", site / "site.usage")
        lists = store.lists(api, (*store.LISTS, "grant", f"licenses/{pool['id']}/rules"))
        store.write(site, {"token": api.token, "lists": lists, "audit": store.audit(api)})
        server.stop()


def record(usher: Path, folder: Path, site: Path) -> None:
    server = Node(usher, folder, tls=False)
    token = server.init()["admin_token"]
    certify = ("key", "certify", "--root-key", "data/vendor-root.key.json", "--data", "data", "--sites")
    server.command(*certify, "--out", "certificate")
    server.command("key", "install", "certificate", "--data", "data")
    recovery_key = server.command("backup", "key", "--out", folder / "backup.key")["recovery_key"]
    settings = (ALLOW_LOOPBACK, f"backup.destination={folder / 'backups'}", f"backup.recovery_key={recovery_key}")
    with (
        contextlib.closing(Stripe()) as stripe,
        contextlib.closing(Relay()) as relay,
        contextlib.closing(Receiver()) as receiver,
        server,
    ):
        server.start(f"stripe.api_url={stripe.url}", *settings)
        node = Usher([server.url], token, folder)
        vendor = sell(node, stripe, relay, receiver)
        computers, guest = kinds.activate(vendor, folder), kinds.upgrade(vendor)
        jobs, lab, traveller = kinds.share(node), kinds.count_users(node), kinds.travel(node, folder)
        metered, elsewhere = kinds.meter(node), kinds.sell_elsewhere(node)
        kinds.erase(node)
        loan = lend(node, server, folder)
        grant(node, server, site)
        until(lambda: all(item["state"] != "pending" for item in node.must("GET", "/webhook-deliveries")["items"]))
        server.command("audit", "export", "--out", folder / "audit.export")
        of_licenses = [
            f"licenses/{loan['license']}/loans",
            f"licenses/{jobs['license']}/rules",
            *(f"licenses/{lab['license']}/{part}" for part in ("rules", "units")),
            f"licenses/{guest['license']}/billing",
            f"licenses/{metered['license']}/top-ups",
            "batches",
            f"licenses/{computers['studio']['license']}/billing",
            *(f"licenses/{computer['license']}/activations" for computer in computers.values()),
        ]
        facts = {"token": token, "loan": loan, "computers": computers, "jobs": jobs}
        facts |= {"guest": guest, "lab": lab, "traveller": traveller, "metered": metered, "elsewhere": elsewhere}
        lists = store.lists(node, (*VENDOR_LISTS, *of_licenses))
        store.write(folder, {**facts, "lists": lists, "audit": store.audit(node)})
        server.command("backup", "create")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    require_isolation()
    record(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve() / "vendor", Path(sys.argv[2]).resolve() / "site")
