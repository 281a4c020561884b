"""Unlimited meters at a site."""

from __future__ import annotations

import json
from pathlib import Path

from .test_units import change
from .world import Installation, World

METERS = {"pages": {"allowance": None}, "scans": {"allowance": 50}}


def spend(site: Installation, key: str, meter: str, amount: int) -> None:
    token = json.loads(site.acquire(key))["signed_token"]
    change(site, "POST", "/meters/spend", {"token": token, "meter": meter, "amount": amount})


def test_a_site_counts_unlimited_meters_and_the_vendor_is_warned_of_the_others(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    change(vendor, "PATCH", "/plans/cad:pro", {"meters": METERS})
    change(vendor, "POST", f"/licenses/{sold}/allowance", {"meter": "scans", "unlimited": True})
    site.usher("grant request --out 1.request")
    assert "fails" not in vendor.said(f"grant issue 1.request --license {sold} --out 1.grant")
    assert "cad:pro pages month cad:pro scans month" in site.said("grant install 1.grant")
    for name, amount in [("Design", 700), ("Training", 34)]:
        spend(site, site.usher(f"grant pool {name} --plan cad:pro --seats 1")["license_key"], "scans", amount)

    site.usher("grant usage --out site.usage")
    assert f"{sold} scans 734" in site.said("grant inspect site.usage")
    assert f"{sold} scans 734" in vendor.said("grant import-usage site.usage")
    (known,) = vendor.usher("grant list")["items"]
    assert known["usage"]["licenses"][0]["meter_totals"] == {"pages": 0, "scans": 734}

    second = vendor.usher("license create --plan cad:pro --customer acme --entitlement edition=gold")["id"]
    site.usher("grant renew --out 2.request")
    said = vendor.said(f"grant issue 2.request --add-license {second} --out 2.grant")
    warning = f"spending scans fails at the site {known['grant']['site']}, because it is limited for {second}"
    assert said.count(warning) == 1 and "the site loses the meter scans" in said, said
    assert warning in vendor.said(f"license update {sold} --seats 5")
    assert "no later report has its total, so report the use first" in said
    assert list(site.usher("grant install 2.grant")["grant"]["licenses"][0]["meters"]) == ["pages"]
    site.usher("grant usage --out later.usage")
    assert f"had 734 scans for {sold}, and this one has 0" in vendor.said("grant import-usage later.usage")
    assert vendor.usher("grant list")["items"][0]["usage"]["licenses"][0]["meter_totals"]["scans"] == 734

    terms = {"customer": "Acme", "licenses": [{"product": "cad", "plan": "pro", "seats": 1, "meters": METERS}]}
    Path("terms.json").write_text(json.dumps(terms))
    issue = "grant issue 1.request --root-key vendor-root.key.json --terms terms.json --out offline.grant"
    world.offline.refuses(issue, "cad:pro: meters.scans: a site gets only unlimited meters")
