"""Counted units at a site."""

from __future__ import annotations

import csv
import json
from pathlib import Path
from typing import Any

from .world import Installation, World


def acquire(site: Installation, key: str, machine: str, **use: int) -> Any:
    """Acquires a seat. Returns the session's units, or the code of the refusal. Also writes the answer to a file."""
    body = json.dumps({"license_key": key, "hardware_id": f"machine-{machine}", "use": use})
    headers = "-H 'Usher-Protocol: 2' -H 'Usher-Project: =wing' -H 'Content-Type: application/json'"
    url = f"{site.url()}/api/v1/licenses/acquire"
    answer = json.loads(site.run(f"curl -sS --cacert \"$USHER_CACERT\" {headers} -d '{body}' {url} | tee answer.json"))
    return answer.get("code") or answer["units"]


def change(cluster: Installation, method: str, path: str, body: Any) -> Any:
    headers = "-H 'Content-Type: application/json' -H \"Authorization: Bearer $USHER_TOKEN\""
    call = f"-X {method} -d '{json.dumps(body)}' {cluster.url()}/api/v1{path}"
    return json.loads(cluster.run(f'curl -fsS --cacert "$USHER_CACERT" {headers} {call}') or "null")


def test_site_pools_share_the_granted_units_and_shrink_when_the_grant_does(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    units = {"units": {"cores": {"amount": 8}}, "counted_features": {"solver": {"unit": "cores", "cost": 4}}}
    change(vendor, "PATCH", "/plans/cad:pro", units)
    change(vendor, "PATCH", f"/licenses/{sold}/units", {"own": {"cores": 16}})
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {sold} --out 1.grant")
    granted = site.usher("grant install 1.grant")["grant"]["licenses"][0]
    assert granted["units"] == {"cores": {"amount": 16, "counting": "sum"}}

    site.refuses("grant pool Large --plan cad:pro --seats 2 --unit cores=17", "at most 16")
    site.refuses("grant pool Large --plan cad:pro --seats 2 --unit disks=1", "no unit `disks`")
    large = site.usher("grant pool Large --plan cad:pro --seats 2 --unit cores=12")
    assert "only 12 of its 16 granted cores" in site.run("usher grant status")
    small = site.usher("grant pool Small --plan cad:pro --seats 2")["license_key"]
    assert acquire(site, small, "a", cores=5) == "USE_TOO_LARGE"
    assert acquire(site, large["license_key"], "b", solver=1) == {"cores": 4}
    assert "solver=1" in site.run("usher verify answer.json --root vendor-root.json")
    assert acquire(site, large["license_key"], "c", cores=8) == {"cores": 8}
    assert acquire(site, large["license_key"], "b", cores=1) == "UNIT_LIMIT_REACHED"

    other = next(one["id"] for one in site.usher("grant status")["pools"] if one["name"] == "Small")
    site.usher(f"license units {large['id']} --set cores=9")
    assert "Other pools still use 3 of this pool's 7 cores" in site.said(f"license units {other} --set cores=7")
    assert "Other pools" not in site.said(f"license units {other} --set cores=4")
    site.usher(f"license units {large['id']} --set cores=12")

    assert "unit_limit_reached (cores)" in site.run("usher refusal list")
    assert "8 cores, project =wing" in site.run("usher audit list --event charged")
    usage = " ".join(site.run(f"usher license usage {large['id']}").split())
    assert "cores at most 12 of 12 in use" in usage and "with 1 more cores" in usage
    site.run(f"usher license chargeback {large['id']} --out projects.csv")
    (row,) = csv.DictReader(Path("projects.csv").read_text("utf-8-sig").splitlines())
    assert (row["project"], row["sessions"], row["complete"]) == ("'=wing", "2", "true") and "cores_hours" in row

    site.run(f"usher license rules add {large['id']} reserve 10 --unit cores --project wing")
    change(vendor, "PATCH", "/plans/cad:pro", {"units": {"cores": {"amount": 8}, "gpus": {"amount": 2}}})
    change(vendor, "PATCH", f"/licenses/{sold}/units", {"own": {"cores": None}})
    site.usher("grant renew --out 2.request")
    vendor.usher("grant issue 2.request --out 2.grant")
    installed = site.usher("grant install 2.grant")
    assert [pool["units"]["cores"] for pool in installed["pools"]] == [
        {"amount": 6, "in_use": 4},
        {"amount": 2, "in_use": 0},
    ]
    assert "The grant has reduced the cores of the pool Large from 12 to 6." in installed["notices"]
    assert "The pool Large has got 1 of the new unit gpus." in installed["notices"]
    assert any("Large reserve 10 cores, but it has 6" in notice for notice in installed["notices"])


def test_site_of_an_earlier_release_accepts_a_grant_with_units(world: World, released: Path) -> None:
    site = world.site(usher=released)
    site.usher("grant request --out site.request")
    line = {"product": "cad", "plan": "pro", "seats": 4, "units": {"cores": {"amount": 8}}}
    Path("terms.json").write_text(json.dumps({"customer": "Acme", "licenses": [line]}))
    world.offline.usher("grant issue site.request --root-key vendor-root.key.json --terms terms.json --out site.grant")
    (granted,) = site.usher("grant install site.grant")["grant"]["licenses"]
    assert (granted["terms"]["offline"], granted["units"]["cores"]["amount"]) == ("strict", 8)


def test_vendor_of_an_earlier_release_imports_the_report_of_a_site_with_rules(world: World, released: Path) -> None:
    (vendor, sold), site = world.vendor(usher=released), world.site()
    site.usher("grant request --out site.request")
    vendor.usher(f"grant issue site.request --license {sold} --out site.grant")
    site.usher("grant install site.grant")
    pool = site.usher("grant pool All --plan cad:pro")
    change(site, "PUT", f"/licenses/{pool['id']}/rules", {"rules": [{"effect": "deny"}]})
    assert acquire(site, pool["license_key"], "a") == "DENIED_BY_RULE"
    site.usher("grant usage --out site.usage")
    assert vendor.usher("grant import-usage site.usage")["usage"]["licenses"][0]["refused"] == 1
