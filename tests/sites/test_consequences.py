"""Both sides see who gains and who loses before a grant is issued or installed, and no license runs twice."""

from __future__ import annotations

import json
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

from .test_grants import OFFLINE, TERMS, granted_offline
from .world import Installation, World


def answering(place: Installation, arguments: str, answer: str) -> subprocess.CompletedProcess[str]:
    """Runs a command at a terminal."""
    return place.shell(f"echo {answer} | script -qec {shlex.quote(f'usher {arguments}')} /dev/null")


def with_further_purchase(world: World) -> tuple[Installation, Installation, Any, str]:
    """A site runs cad:pro and has asked for a renewal. Returns that license, and the id of one for cad:lite."""
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad lite --seats 2")
    pro, lite = (vendor.usher(f"license create --plan {plan} --customer acme") for plan in ("pro", "lite"))
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {pro['id']} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    return vendor, site, pro, lite["id"]


def test_both_sides_name_a_dropped_license_and_ask_first(world: World) -> None:
    vendor, site, pro, lite = with_further_purchase(world)
    pool = site.usher("grant pool Design --plan cad:pro")
    site.acquire(pool["license_key"])
    issue = f"grant issue 2.request --license {lite} --out 2.grant"
    declined = answering(vendor, issue, "n")
    assert declined.returncode == 1 and f"The site loses cad:pro ({pro['id']})" in declined.stdout
    assert vendor.usher("grant list")["items"][0]["grant"]["serial"] == 1
    assert "The site gains cad:lite" in vendor.said(issue)

    loss = "will be suspended: Design (cad:pro). Their applications get LICENSE_SUSPENDED. Seats in use that end: 1."
    assert loss in site.said("grant verify 2.grant --root vendor-root.json")
    assert loss in answering(site, "grant install 2.grant", "n").stdout
    assert site.usher("grant status")["grant"]["serial"] == 1
    assert answering(site, "grant install 2.grant", "y").returncode == 0
    shown = site.said("grant status -o table")
    assert "Design (suspended)" in shown and "No pools yet" not in shown
    [ended] = site.usher("audit list --event ended")["items"]
    assert ended["actor_name"] == "A new grant"
    assert "Design (cad:pro)" in " ".join(site.shell("usher status -o table").stdout.split())

    site.usher("grant renew --out 3.request")
    vendor.usher(f"grant issue 3.request --add-license {pro['id']} --out 3.grant")
    assert "will be covered again: Design" in site.said("grant install 3.grant")
    assert len(site.usher("grant status")["grant"]["licenses"]) == 2
    # The pool had the first grant's end, which its record does not state.
    [moved] = site.usher("audit list --command extend_license")["items"]
    assert moved["actor_name"] == "A new grant" and "before" not in moved["changes"][0]

    vendor.usher(f"license suspend {pro['id']} --reason unpaid")
    site.usher("grant renew --out 4.request")
    assert f"{pro['id']} is left out, because it is suspended" in vendor.said("grant issue 4.request --out 4.grant")
    site.usher("grant install 4.grant")
    site.usher(f"license revoke {pool['id']} --reason ended")
    assert "Design" not in site.said("grant status")


def test_preview_of_a_smaller_grant_calls_unlimited_pools_unlimited(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher(f"license update {sold} --seats unlimited")
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {sold} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    for name in ("Design", "Support"):
        site.usher(f"grant pool {name} --plan cad:pro --seats unlimited")
    vendor.usher(f"license update {sold} --seats 5")
    vendor.usher("grant issue 2.request --out 2.grant")
    assert "will shrink: seats from unlimited to 3" in site.said("grant verify 2.grant --root vendor-root.json")


def test_dropped_license_stays_at_its_site_until_a_request_proves_the_new_grant(world: World) -> None:
    vendor, site, pro, lite = with_further_purchase(world)
    vendor.usher(f"grant issue 2.request --license {lite} --out 2.grant")
    site.run("usher grant usage --out usage && usher grant renew --out 3.request")
    vendor.usher("grant issue 3.request --out 3.grant")
    assert "own server" in vendor.acquire(pro["license_key"])
    vendor.usher("grant import-usage usage")

    site.run("usher grant install 2.grant && usher grant renew --out 4.request")
    vendor.usher("grant issue 4.request --out 4.grant")
    assert "signed_token" in vendor.acquire(pro["license_key"])
    # The last report can arrive after its license has left.
    vendor.usher("grant import-usage usage")


def test_vendor_frees_a_dropped_license_after_seeing_the_overlap(world: World) -> None:
    vendor, _, pro, lite = with_further_purchase(world)
    own = vendor.usher(f"grant issue 2.request --license {lite}")["grant"]["site"]
    vendor.refuses(f"grant free-license {own} {lite}", f"already granted to the site {own}; first remove")
    for command in (f"grant free-license {own} {pro['id']}", f"grant remove-site {own}"):
        assert f"{pro['id']} can then be used twice" in answering(vendor, command, "n").stdout
    assert "own server" in vendor.acquire(pro["license_key"])
    vendor.usher(f"grant free-license {own} {pro['id']}")
    assert "signed_token" in vendor.acquire(pro["license_key"])


def test_site_is_warned_of_its_builds_before_the_root_changes(world: World) -> None:
    site = granted_offline(world)
    site.run("usher grant install site.grant && usher grant renew --out 2.request")
    world.offline.usher("key root create --out new --after vendor-root.json")
    signing = "--root-key new/vendor-root.key.json --root new/vendor-root.json --terms terms.json"
    for place, command in (
        (world.offline, f"grant issue 2.request {signing} --previous site.grant --out 2.grant"),
        (site, "grant verify 2.grant --root new/vendor-root.json"),
        (site, "key root add new/vendor-root.json"),
    ):
        assert "SIGNATURE_INVALID" in place.said(command)
    declined = answering(site, "grant install 2.grant", "n")
    assert declined.returncode == 1 and "SIGNATURE_INVALID" in declined.stdout


def test_seats_that_another_pool_still_uses_are_not_shown_as_free(world: World) -> None:
    site = granted_offline(world)
    site.usher("grant install site.grant")
    old = site.usher("grant pool Old --plan cad:pro --seats 2")
    site.seats(old["license_key"], "a", "b")
    site.usher(f"license update {old['id']} --seats 1")
    new = site.usher("grant pool New --plan cad:pro --seats 1")
    token = site.usher(f"license free-token {new['id']}")["token"]
    assert site.usher(f"license free seats --token {token}")["free"] == 0
    Path("key").write_text(new["license_key"])
    assert site.usher("license status --license-key-file key")["use"]["units"][0]["free"] == 0
    assert "Other pools still use 1 of this pool's 1 seats" in site.said("license status --license-key-file key")
    site.usher(f"session revoke {site.usher('session list')['items'][0]['session']} --reason left")
    assert site.usher(f"license free seats --token {token}")["free"] == 1
    assert site.seats(new["license_key"], "c") == ["gold"]

    Path("terms.json").write_text(json.dumps(TERMS | {"licenses": [{"product": "cad", "plan": "pro", "seats": 1}]}))
    site.usher("grant renew --out 2.request")
    issued = world.offline.said(f"grant issue 2.request {OFFLINE} --previous site.grant --out 2.grant")
    assert "seats from 2 to 1" in issued and "lose or change the entitlements edition" in issued
    said = site.said("grant install 2.grant")
    assert "will shrink: seats from 1 to 0." in said and "Seats in use that end: 1." in said


def test_the_preview_of_a_split_purchase_is_what_the_site_then_has(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad gold --seats 1")
    small, large = (vendor.usher(f"license create --plan pro --customer acme --seats {seats}") for seats in (1, 9))
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {small['id']} --license {large['id']} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    site.usher("grant pool Design --plan cad:pro")

    vendor.usher(f"license update {small['id']} --plan gold")
    vendor.usher("plan update cad:pro --unit extra=8 --default-use none --grace 1h")
    issued = vendor.said("grant issue 2.request --out 2.grant")
    assert "seats from 10 to 9" in issued and "gains cad:gold" in issued and "move to" not in issued
    assert "name no units are refused" in issued and "offline for a shorter time" in issued
    site.usher("grant install 2.grant")
    assert [pool["plan"] for pool in site.usher("grant status")["pools"]] == ["cad:pro"]
    assert "No pool has the seats of cad:gold" in site.said("grant status -o table")


def test_a_reported_day_counts_once_after_its_purchases_have_gone_to_two_plans(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad gold --seats 1")
    both = [vendor.usher("license create --plan pro --customer acme --seats 2")["id"] for _ in range(2)]
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {both[0]} --license {both[1]} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    site.seats(site.usher("grant pool Design --plan cad:pro")["license_key"], "a", "b")
    site.usher("grant usage --out usage")
    (reported,) = vendor.usher("grant import-usage usage")["usage"]["licenses"]
    (other,) = set(both) - {reported["id"]}

    vendor.usher(f"license update {reported['id']} --plan gold --seats 1")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.run("usher grant install 2.grant && usher grant usage --out later")
    vendor.usher("grant import-usage later")
    assert "in use at most 2" in vendor.said(f"license usage {reported['id']}")
    assert "in use at most 2" not in vendor.said(f"license usage {other}")


def test_both_sides_name_what_a_loss_does_to_loans_and_to_units_in_use(world: World) -> None:
    vendor, site, pro, lite = with_further_purchase(world)
    vendor.usher("plan update cad:pro --borrow-days 5 --unit cores=8 --default-use cores=3")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.run("usher grant install 2.grant && usher grant renew --out 3.request")
    pool = site.usher("grant pool Design --plan cad:pro")
    site.acquire(pool["license_key"])
    borrow = f"-m usher_client borrow request --license-key {pool['license_key']} --root vendor-root.json"
    site.run(f"USHER_FINGERPRINT=laptop-1 USHER_STATE_DIR=$PWD/laptop {sys.executable} {borrow} > laptop.request")
    site.usher(f"license borrow {pool['id']} --request laptop.request --until 4d --out laptop.loan")

    vendor.usher(f"license units {pro['id']} --set cores=4")
    vendor.usher("grant issue 3.request --out 3.grant")
    assert "cores from 8 to 4. Seats in use that end: 1." in site.said("grant verify 3.grant --root vendor-root.json")
    issued = vendor.said(f"grant issue 3.request --license {lite} --out 4.grant")
    assert "can go on for up to 5 days" in issued and "Report its use first" in issued
    assert "Seats in use that end: 1. Borrowed seats that go on: 1, until " in site.said("grant install 4.grant")


def test_pools_keep_their_amounts_when_their_plans_are_merged(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad large --seats 40 --unit cores=100 --default-use cores=1")
    vendor.usher("plan create cad small --seats 2")
    large, small = (vendor.usher(f"license create --plan {plan} --customer acme")["id"] for plan in ("large", "small"))
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {large} --license {small} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    pools = [site.usher(f"grant pool {plan} --plan cad:{plan}") for plan in ("large", "small")]

    vendor.usher(f"license update {small} --plan large --seats 2")
    vendor.usher(f"license units {small} --set cores=8")
    issued = vendor.said("grant issue 2.request --out 2.grant")
    assert "its pools move to cad:large" in issued and "report the earlier use first" not in issued
    assert "suspended" not in site.said("grant install 2.grant")
    tokens = [site.usher(f"license free-token {pool['id']}")["token"] for pool in pools]
    free = [site.usher(f"license free {unit} --token {it}")["free"] for it in tokens for unit in ("seats", "cores")]
    assert free == [40, 100, 2, 8]


def test_use_of_seats_that_a_renewal_took_away_is_not_overage(world: World) -> None:
    vendor, site, pro, _ = with_further_purchase(world)
    site.seats(site.usher("grant pool Design --plan cad:pro")["license_key"], "a", "b", "c", "d")
    vendor.usher(f"license update {pro['id']} --plan lite")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.run("usher grant install 2.grant && usher grant usage --out usage")
    (total,) = vendor.usher("grant import-usage usage")["usage"]["licenses"]
    assert [total[name] for name in ("seats", "peak", "seats_over", "hours_over")] == [4, 4, 0, 0]


def test_more_seats_do_not_cover_earlier_overage(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad flex --seats 2 --overage-max 2")
    sold = vendor.usher("license create --plan flex --customer acme")["id"]
    site.usher("grant request --out 1.request")
    vendor.usher(f"grant issue 1.request --license {sold} --out 1.grant")
    site.run("usher grant install 1.grant && usher grant renew --out 2.request")
    site.seats(site.usher("grant pool Design --plan cad:flex --seats 4")["license_key"], "a", "b", "c", "d")
    vendor.usher(f"license update {sold} --seats 4")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.run("usher grant install 2.grant && usher grant usage --out usage")
    (total,) = vendor.usher("grant import-usage usage")["usage"]["licenses"]
    assert [total[name] for name in ("seats", "peak", "seats_over")] == [2, 4, 2]


def test_vendor_that_lost_a_grant_is_warned_before_the_next_renewal(world: World) -> None:
    vendor, site, _, lite = with_further_purchase(world)
    reverted = world.cluster("reverted", 1)
    vendor.clone_to(reverted)
    vendor.usher(f"grant issue 2.request --add-license {lite} --out 2.grant")
    site.run("usher grant install 2.grant && usher grant renew --out 3.request")
    declined = answering(reverted, "grant issue 3.request --out 3.grant", "n")
    assert declined.returncode == 1 and "The site has grant 2, but the last one known here is 1" in declined.stdout
