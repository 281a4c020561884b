"""The offline start at a site."""

from __future__ import annotations

import base64
import json

from .world import Installation, World


def starts_offline(site: Installation, key: str) -> bool:
    """Whether the site's token allows an offline start."""
    body = json.dumps({"license_key": key, "hardware_id": "a-machine-at-the-site"})
    headers = "-H 'Usher-Protocol: 2' -H 'Content-Type: application/json'"
    url = f"{site.url()}/api/v1/licenses/acquire"
    token = json.loads(site.run(f"curl -sS --cacert \"$USHER_CACERT\" {headers} -d '{body}' {url}"))["signed_token"]
    return "ost" in json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))


def test_site_allows_offline_start_as_long_as_its_grant_does(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan update cad:pro --offline-start")
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {sold} --out 1.grant")
    assert vendor.usher("grant list")["items"][0]["notices"] == []
    site.usher("grant install 1.grant")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]
    assert starts_offline(site, key)

    vendor.usher("plan update cad:pro --offline-start=false --offline strict")
    site.usher("grant renew --out 2.request")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.usher("grant install 2.grant")
    assert not starts_offline(site, key)
    site.refuses("plan update cad:pro --offline-start", "ask the vendor")
