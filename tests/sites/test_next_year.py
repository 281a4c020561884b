"""Renewals with a license that starts later, and the warnings before a grant ends."""

from __future__ import annotations

import time
from datetime import UTC, datetime

from usher_kit import until

from .steps import grant, hold, issue
from .world import World


def test_next_years_license_is_installed_early_and_takes_over_by_itself(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    grant(vendor, site, f"--license {sold} --expires 10d")
    assert "before its licenses. Ask the site for a request" in vendor.said("status || true")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]
    hold(site, key, "a", "b", "c")

    late = vendor.usher("license create --plan cad:pro --customer acme --starts 2099-01-01")["id"]
    site.usher("grant renew --out late.request")
    vendor.refuses(f"grant issue late.request --add-license {late}", "the grant ends before that")
    turn = datetime.fromtimestamp(int(time.time()) + 8, UTC).strftime("%FT%T.000Z")
    vendor.usher(f"license extend {sold} --until {turn}")
    following = f"license create --plan cad:pro --customer acme --seats 6 --starts {turn} --entitlement edition=next"
    file = issue(vendor, site, f"--add-license {vendor.usher(following)['id']} --expires 90d")
    assert f"From {turn}: cad:pro: the site gets more: seats from 4 to 6" in site.said(f"grant install {file}")
    installed = site.usher("grant status")
    assert (installed["pools"][0]["seats"], installed["warning"]) == (4, None)
    assert "before its licenses" not in vendor.said("status || true")

    until(lambda: site.usher("grant status")["pools"][0]["seats"] == 6)
    assert site.seats(key, "d") == ["next"] and site.usher("grant status")["pools"][0]["in_use"] == 4
    site.usher(f"grant install {file}")
    grant(vendor, site)
