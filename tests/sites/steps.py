"""Steps between a vendor and a site that several tests take."""

from __future__ import annotations

import json
import shutil
from itertools import count

from .world import Installation

_numbers = count(1)


def issue(vendor: Installation, site: Installation, options: str = "") -> str:
    """Answers a new request, and returns the grant's file."""
    name = f"step-{next(_numbers)}"
    site.usher(f"grant request --out {name}.request")
    vendor.usher(f"grant issue {name}.request {options} --out {name}.grant")
    return f"{name}.grant"


def grant(vendor: Installation, site: Installation, options: str = "") -> None:
    site.usher(f"grant install {issue(vendor, site, options)}")


def report(vendor: Installation, site: Installation) -> str:
    """Returns what the import says."""
    name = f"step-{next(_numbers)}.usage"
    site.usher(f"grant usage --out {name}")
    return vendor.said(f"grant import-usage {name}")


def buy(vendor: Installation, plan: str = "cad:pro") -> str:
    return str(vendor.usher(f"license create --plan {plan} --customer acme --entitlement edition=gold")["id"])


def hold(site: Installation, key: str, *machines: str) -> None:
    for machine in machines:
        body = json.dumps({"license_key": key, "hardware_id": f"machine-of-{machine}"})
        post = f"-H 'Usher-Protocol: 2' -H 'Content-Type: application/json' -d '{body}'"
        site.run(f'curl -fsS --cacert "$USHER_CACERT" {post} {site.url()}/api/v1/licenses/acquire')


def back_up(place: Installation) -> None:
    # The first call may return a scheduled backup that began earlier.
    place.run("usher backup create && usher backup create")
    place.run(f"rm -rf {place.home}/saved; cp -r {place.home}/backups {place.home}/saved")


def restore(original: Installation, place: Installation) -> None:
    """Starts `place` from the last backup that `back_up` has made of `original`."""
    if place is original:
        place.nodes[1].kill()
        shutil.rmtree(place.nodes[1].data)
    now = "$(date -u +%FT%H:%MZ)"
    place.usher(f"backup restore {original.home}/saved --key-file {original.home.name}.key --now {now}")
    place.environment |= {name: original.environment[name] for name in ("USHER_URL", "USHER_TOKEN", "USHER_CACERT")}
    place.start()
