"""Activations with the released SDKs, and at a site."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

from compat.releases import commits
from usher_kit.released import extract

from .world import Installation, World


def acquire(cluster: Installation, key: str, computer: int, released: str = "2020-01-01") -> Any:
    """The claims of a computer's permit, or the code of its refusal."""
    parts = ",".join(f"{computer * 3 + part:032x}" for part in range(3))
    body = json.dumps({"license_key": key, "hardware_id": f"computer-{computer}"})
    headers = f"-H 'Usher-Protocol: 2' -H 'Usher-Hardware: {parts}' -H 'Usher-Released: {released}'"
    post = f"{headers} -H 'Content-Type: application/json' -d '{body}' {cluster.url()}/api/v1/licenses/acquire"
    answer = json.loads(cluster.run(f'curl -sS --cacert "$USHER_CACERT" {post}'))
    return answer.get("code") or json.loads(base64.urlsafe_b64decode(answer["permit"].split(".")[1] + "=="))


def test_a_plain_client_cannot_get_more_seats_than_the_license_has_activations(world: World) -> None:
    # The first SDK makes only the three plain calls.
    extract(commits()[0], Path.cwd(), "sdk/python")
    vendor, _ = world.vendor()
    vendor.usher("plan create cad home --seats 3 --seat activation --entitlement edition=home")
    sold = vendor.usher("license create --plan cad:home --customer acme")
    key = sold["license_key"]
    assert acquire(vendor, key, 1)["act"]
    assert vendor.seats(key, "a", "b", "c", sdk=Path.cwd()) == ["home", "home", "SEAT_LIMIT_REACHED"]
    for session in vendor.usher(f"session list --license {sold['id']}")["items"]:
        vendor.usher(f"session revoke {session['session']} --reason closed")
    assert vendor.seats(key, "c", "a", sdk=Path.cwd()) == ["SEAT_LIMIT_REACHED", "home"]

    flags = " ".join(f"--add-entitlement feature{number:02}" for number in range(60))
    vendor.usher(f"plan update cad:home {flags} --confirm-large-entitlements")
    assert vendor.seats(key, "a", sdk=Path.cwd()) == ["LICENSE_SUSPENDED"]


def test_a_site_activates_computers_within_its_grant_and_no_permit_outlives_the_grant(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad home --seats 2 --seat activation --offline-for 60d")
    vendor.usher("plan create cad trial --trial 14d")
    sold = vendor.usher("license create --plan cad:home --customer acme --updates-until 2030-01-01")["id"]
    trial = vendor.usher("license create --plan cad:trial --customer acme")["id"]
    waiting = vendor.usher("license create --plan cad:home --customer acme --term 1y --term-from first-use")["id"]
    site.usher("grant request --out 1.request")
    vendor.refuses(f"grant issue 1.request --license {trial}", "trials and endless permits cannot be granted")
    vendor.refuses(f"grant issue 1.request --license {waiting}", "starts with its first use")
    vendor.usher(f"grant issue 1.request --license {sold} --expires 10d --out 1.grant")
    site.usher("grant install 1.grant")
    key = site.usher("grant pool All --plan cad:home")["license_key"]

    first = acquire(site, key, 1)
    assert 9 * 86_400 < first["exp"] - first["iat"] <= 10 * 86_400
    assert acquire(site, key, 2, released="2030-01-02") == "UPDATES_ENDED"
    assert acquire(site, key, 2)["upd"] == first["upd"]
    assert acquire(site, key, 3) == "SEAT_LIMIT_REACHED"
    site.refuses("plan update cad:home --offline-for 90d", "ask the vendor")

    vendor.usher(f"license update {sold} --seats 1")
    site.usher("grant renew --out 2.request")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.usher("grant install 2.grant")
    assert (acquire(site, key, 1)["act"], acquire(site, key, 2)) == (first["act"], "SEAT_LIMIT_REACHED")
