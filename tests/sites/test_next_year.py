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
    vendor.usher("plan create cad max --seats 2 --meter tokens=1000/month")
    vendor.usher("plan update cad:pro --meter tokens=10/month")
    grant(vendor, site)
    vendor.usher(f"license top-up {sold} tokens=70 --reference order-17")
    turn = datetime.fromtimestamp(int(time.time()) + 8, UTC).strftime("%FT%T.000Z")
    vendor.usher(f"license extend {sold} --until {turn}")
    following = f"license create --plan cad:max --customer acme --starts {turn} --entitlement edition=next"
    file = issue(vendor, site, f"--add-license {vendor.usher(following)['id']} --expires 90d")
    said = site.said(f"grant install {file}")
    assert f"From {turn}: cad:pro: its pools move to cad:max" in said and "seats from 4 to 2" in said, said
    assert f"the rest of the top-ups of tokens, at most 70, stays with {sold}" in said
    installed = site.usher("grant status")
    assert (installed["pools"][0]["seats"], installed["warning"]) == (4, None)
    assert "before its licenses" not in vendor.said("status || true")

    until(lambda: site.usher("grant status")["pools"][0]["plan"] == "cad:max")
    # The two oldest sessions have lasted through the change.
    assert site.seats(key, "c", "a") == ["SEAT_LIMIT_REACHED", "next"]
    assert site.usher("grant status")["meters"][0]["left"] == 1000
    site.usher(f"grant install {file}")
    grant(vendor, site)


def test_a_license_that_cannot_be_added_to_the_one_before_starts_at_that_ones_end(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan update cad:pro --meter tokens=1000/month")
    turn = vendor.usher(f"license extend {sold} --until 10d")["expires_at"]
    following = vendor.usher(f"license create --plan cad:pro --customer acme --seats 6 --starts {turn}")["id"]
    grant(vendor, site, f"--license {sold} --license {following}")
    later = vendor.usher(f"license extend {sold} --by 2d")["expires_at"]
    assert f"It gets it at {later}" in vendor.usher("grant list")["items"][0]["notices"][-1]
    grant(vendor, site)
    parts = site.usher("grant status")["grant"]["later"]
    assert [(it["starts_at"], it["licenses"][0]["id"]) for it in parts] == [(later, following)]
