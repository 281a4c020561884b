"""A site hands out what its grant allows, and nothing else."""

from __future__ import annotations

import base64
import json
import time
from datetime import datetime
from pathlib import Path

import pytest
from compat.releases import commits
from usher_kit import until
from usher_kit.released import extract

from .world import Installation, World

TERMS = {
    "customer": "Acme",
    "licenses": [{"product": "cad", "plan": "pro", "seats": 2, "entitlements": {"edition": "gold"}}],
}
OFFLINE = "--root-key vendor-root.key.json --terms terms.json"


def edit(file: str, old: str, new: str) -> str:
    """Changes the claims of a signed file, and returns the name of the result."""
    head, encoded, signature = Path(file).read_text().rsplit(".", 2)
    claims = base64.urlsafe_b64decode(encoded + "==").decode()
    assert old in claims
    changed = base64.urlsafe_b64encode(claims.replace(old, new).encode()).decode().rstrip("=")
    Path("edited").write_text(f"{head}.{changed}.{signature}")
    return "edited"


def granted_offline(world: World, name: str = "site") -> Installation:
    """Creates a site and issues its grant into the file NAME.grant, without installing it."""
    Path("terms.json").write_text(json.dumps(TERMS))
    site = world.site(name)
    site.usher(f"grant request --out {name}.request")
    world.offline.usher(f"grant issue {name}.request {OFFLINE} --out {name}.grant")
    return site


def test_three_node_site_serves_seats_reports_usage_and_renews_its_grant_without_a_network(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    site.join(2)
    assert site.run("ip route") == "" and site.shell(f"curl -sk {vendor.url()}").returncode == 7

    site.usher("grant request --out 1.request")
    issue = f"grant issue 1.request --license {sold} --idempotency-key once"
    assert vendor.usher(f"{issue} --out 1.grant") == vendor.usher(issue)
    assert site.usher("grant install 1.grant") == site.usher("grant install 1.grant")
    site.join(3)
    design = site.usher("grant pool Design --plan cad:pro --seats 3")
    lab = site.usher("grant pool Lab --plan cad:pro --seats 2")
    for node in (1, 2, 3):
        assert site.seats(design["license_key"], f"designer-{node}", node=node) == ["gold"]
    assert site.seats(lab["license_key"], "a", "b", "c") == ["gold", "gold", "SEAT_LIMIT_REACHED"]
    assert "own server" in vendor.acquire(vendor.usher(f"license rotate-key {sold}")["license_key"])

    site.usher("grant usage --out site.usage")
    readable = site.run("usher grant inspect site.usage -o json")
    assert "Design" not in readable and design["id"] not in readable
    vendor.refuses(f"grant import-usage {edit('site.usage', ',5,', ',4,')}", "signature")
    for _ in range(2):
        [total] = vendor.usher("grant import-usage site.usage")["usage"]["licenses"]
        assert [total[name] for name in ("seats", "peak", "seats_over", "sessions", "refused")] == [4, 5, 1, 5, 1]
    figures = f"{vendor.url()}/api/v1/licenses/{sold}"
    assert sum(hour["grants"] for hour in json.loads(vendor.get(f"{figures}/usage"))["items"]) == 5
    assert max(hour["peak"] for hour in json.loads(vendor.get(f"{figures}/analytics/peaks"))["items"]) == 5

    vendor.usher(f"license update {sold} --seats 2 --entitlement edition=silver")
    site.usher(f"grant renew --out 2.request --url {site.url(2)}")
    vendor.usher("grant issue 2.request --expires 60d --out 2.grant")
    renewed = site.usher("grant install 2.grant")
    assert [(pool["seats"], pool["in_use"]) for pool in renewed["pools"]] == [(2, 2), (1, 1)]
    assert site.seats(lab["license_key"], "b") == ["SEAT_LIMIT_REACHED"]
    for node in (1, 2, 3):
        assert site.seats(design["license_key"], "designer-1", node=node) == ["silver"]
        assert (
            json.loads(site.get(f"{site.url(node)}/api/v1/cluster"))["certified_until"]
            == renewed["grant"]["expires_at"]
        )
    site.refuses("grant install 1.grant", "serial 2 is installed")


def test_the_sdk_of_the_last_release_accepts_the_tokens_of_a_site(world: World) -> None:
    extract(commits()[-1], Path.cwd(), "sdk/python")
    site = granted_offline(world)
    site.usher("grant install site.grant")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]
    assert site.seats(key, "a", sdk=Path.cwd()) == ["gold"]

    vendor, sold = world.vendor()
    vendor.usher(f"grant issue <(echo '{site.usher('grant renew')['file']}') --license {sold} --allow --out 2.grant")
    site.usher("grant install 2.grant")
    assert site.seats(key, "b", "c", sdk=Path.cwd()) == ["gold", "gold"]


@pytest.mark.old_release
def test_a_site_before_0_5_is_told_to_upgrade(world: World, release_0_4: Path) -> None:
    (vendor, sold), site = world.vendor(), world.site(usher=release_0_4)
    site.usher("grant request --out 1.request")
    advice = "upgrade the site to release 0.5.0 or later"
    vendor.refuses(f"grant issue 1.request --license {sold} --out 1.grant", advice)
    Path("terms.json").write_text(json.dumps({"customer": "Acme", "licenses": [{"product": "cad", "plan": "pro"}]}))
    world.offline.refuses("grant issue 1.request --root-key vendor-root.key.json --terms terms.json", advice)


def test_a_site_administrator_cannot_exceed_the_grant(world: World) -> None:
    site = granted_offline(world)
    site.usher("product create cad --name CAD --key-prefix CAD")
    site.usher("customer create Own --reference own")
    for plan in ("pro", "unlimited"):
        site.usher(f"plan create cad {plan} --name Own --seats 999")
    covered, other = (
        site.usher(f"license create --plan {plan} --customer own --seats 999") for plan in ("pro", "unlimited")
    )

    chain = Path("site.grant").read_text().split()[:2]
    Path("chain").write_text("\n".join(chain))
    site.refuses("key install chain", "only with its grant")
    site.nodes[1].kill()
    keys = site.nodes[1].data / "keys.json"
    keys.write_text(json.dumps(json.loads(keys.read_text()) | {"chain": chain}))
    site.start()
    assert "no certificate yet" in site.acquire(covered["license_key"])

    site.usher("grant install site.grant")
    Path("more.csv").write_text("Customer,Reference,Product,Plan,Seats\nMore,more,cad,pro,5\n")
    for arguments in (
        "grant pool Refused --plan cad:pro --seats 1",
        f"license update {covered['id']} --seats 3",
        f"license update {covered['id']} --plan unlimited",
        f"license update {covered['id']} --entitlement gpu",
        f"license extend {covered['id']} --until 400d",
        f"license extra-seats {covered['id']} --seats 1 --until 9d",
        f"license reinstate {other['id']}",
        "plan update cad:pro --overage-max 9",
        "import more.csv",
    ):
        site.refuses(arguments, "he grant")
    assert "Refused" not in site.run("usher customer list")
    site.nodes[1].kill()
    site.start()
    assert site.seats(covered["license_key"], "a", "b", "c") == ["gold", "gold", "SEAT_LIMIT_REACHED"]
    assert site.seats(other["license_key"], "a") == ["LICENSE_SUSPENDED"]


def test_site_refuses_forged_grants_and_grants_for_another_site(world: World) -> None:
    site, other = granted_offline(world), granted_offline(world, "other")
    raised = edit("site.grant", '"seats":2', '"seats":200')
    site.refuses(f"grant install {raised}", "signature")
    site.refuses(f"grant verify {raised} --root vendor-root.json", "signature")
    site.refuses("grant install other.grant", "for another cluster")
    site.refuses("grant install site.request", "not the grant file")
    site.run("{ head -2 site.grant; tail -1 other.grant; } > mixed.grant")
    site.refuses("grant install mixed.grant", "does not belong to this grant")
    site.usher("key root create --out own")
    site.usher("grant issue site.request --root-key own/vendor-root.key.json --terms terms.json --out own.grant")
    site.refuses("grant install own.grant", "another vendor root")
    assert site.usher("grant status")["grant"] is None

    other.usher("grant install other.grant")
    pool = other.usher("grant pool All --plan cad:pro")["id"]
    other.refuses(f"grant issue site.request --license {pool}", "does not allow it to issue grants")
    world.offline.refuses(f"grant issue {edit('site.request', 'serial', 'Serial')} {OFFLINE}", "signature")
    world.offline.refuses(f"grant issue site.request {OFFLINE} --previous other.grant --allow", "not signed by")


def test_site_warns_before_its_grant_expires_then_stops_and_resumes_after_a_renewal(world: World) -> None:
    site = granted_offline(world)
    site.usher("grant install site.grant")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]

    def renew(life: str) -> str:
        site.run("usher grant renew > site.request && mv site.grant last.grant")
        world.offline.usher(
            f"grant issue site.request {OFFLINE} --previous last.grant --expires {life} --out site.grant"
        )
        return str(site.usher("grant install site.grant")["warning"])

    # A short grant is not warned of from its first day.
    assert [renew("31d"), renew("15d")] == ["None"] * 2
    for life, days in (("13d", 14), ("4d", 14), ("2d", 3)):
        assert f"within {days} days" in renew(life)
    assert "within 3 days" in site.shell("usher status").stdout
    assert "\nusher_grant_expiry_timestamp_seconds " in site.metrics()
    renew("10s")
    until(lambda: "has expired" in site.usher("grant status")["warning"])
    until(lambda: "Send the vendor a new request" in site.nodes[1].logged())
    # Wait for signing to stop. The warning also uses the system clocks, so it can appear before the cluster clock
    # reaches the expiry.
    until(lambda: "signed_token" not in site.acquire(key))
    assert "grant expired" in site.acquire(key)
    site.refuses("grant install site.grant", "has expired")

    assert renew("90d") == "None"
    assert site.seats(key, "a") == ["gold"]


def test_an_expired_license_in_a_grant_does_not_hide_the_expiry_warning_for_the_others(world: World) -> None:
    site = world.site()
    site.usher("grant request --out request")
    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 10))
    licenses = [{"product": "cad", "plan": "pro"}, {"product": "cad", "plan": "trial", "expires_at": soon}]
    Path("terms.json").write_text(json.dumps({"customer": "Acme", "licenses": licenses}))
    world.offline.usher(f"grant issue request {OFFLINE} --expires 13d --out grant")
    end = datetime.fromisoformat(site.usher("grant install grant")["grant"]["expires_at"])
    until(lambda: "A license of the grant has expired" in site.usher("grant status")["warning"])
    assert "The grant expires within 14 days" in site.usher("grant status")["warning"]
    metrics = site.metrics()
    assert f"\nusher_grant_expiry_timestamp_seconds {end.timestamp():.0f}" in metrics


def test_a_report_of_an_earlier_period_has_only_the_usage_of_that_period(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    site.usher("grant request --out request")
    vendor.usher(f"grant issue request --license {sold} --out grant")
    site.usher("grant install grant")
    key = site.usher("grant pool All --plan cad:pro --seats 5")["license_key"]
    site.seats(key, "a", "b")
    ended_later = site.usher("session list")["items"][0]["session"]
    site.seats(key, "c", "d", "e")
    _, _, start, end, _ = sorted(session["granted_at"] for session in site.usher("session list")["items"])
    site.usher(f"session revoke {ended_later} --reason left")

    site.usher(f"grant usage --from {start} --to {end} --out usage")
    [total] = vendor.usher("grant import-usage usage")["usage"]["licenses"]
    assert (total["peak"], total["sessions"]) == (3, 1)
    site.refuses(f"grant usage --from {end} --to {start}", "before the end of the period")


def test_vendor_and_site_can_each_verify_a_file_and_see_whether_it_is_usable_there(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    own = site.usher("grant request --out 1.request")["site"]
    request = vendor.inspect("1.request")
    assert (request["site"], request["request"]["serial"], request["problem"]) == (own, 0, None)
    assert "own request" in site.inspect("1.request")["problem"]

    vendor.usher(f"grant issue 1.request --license {sold} --out 1.grant")
    grant = site.inspect("1.grant")
    assert (grant["grant"], grant["problem"]) == (site.usher("grant inspect 1.grant")["grant"], None)
    assert site.usher("grant status")["grant"] is None
    assert "for another cluster" in vendor.inspect("1.grant")["problem"]
    site.usher("grant install 1.grant")
    assert "serial 1 is installed" in site.inspect("1.grant")["problem"]

    site.usher("grant usage --out usage")
    usage = vendor.inspect("usage")
    assert (usage["usage"]["licenses"][0]["id"], usage["known"]["usage"], usage["problem"]) == (sold, None, None)
    assert "not signed by a site" in site.inspect("usage")["problem"]

    for file in ("1.request", "1.grant", "usage"):
        assert "signature" in vendor.inspect(edit(file, '"serial":', '"serial":1'))["errors"][0]["problem"]
    assert "not a request, grant or usage file" in site.inspect("vendor-root.json")["errors"][0]["problem"]


def test_license_moves_to_a_site_only_with_no_seats_in_use_and_returns_after_a_suspension(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan create cad lite")
    lite = vendor.usher("license create --plan lite --customer acme")
    session = json.loads(vendor.acquire(lite["license_key"]))["session"]
    site.usher("grant request --out request")
    first = f"grant issue request --license {sold} --license {lite['id']} --out grant"
    vendor.refuses(first, "has seats in use")
    vendor.usher(f"session revoke {session} --reason moved")
    vendor.usher(first)
    site.run("usher grant install grant && usher grant usage --out usage")

    vendor.usher(f"license suspend {lite['id']} --reason unpaid")
    assert len(vendor.usher("grant issue request")["grant"]["licenses"]) == 1
    vendor.usher("grant import-usage usage")
    vendor.usher(f"license reinstate {lite['id']}")
    assert "own server" in vendor.acquire(lite["license_key"])
    assert len(vendor.usher("grant issue request")["grant"]["licenses"]) == 2


def test_pool_left_without_seats_by_a_smaller_grant_is_reported_until_it_has_seats_again(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()

    def renew(serial: int, seats: int) -> str:
        vendor.usher(f"license update {sold} --seats {seats}")
        site.usher(f"grant request --out {serial}.request")
        vendor.usher(f"grant issue {serial}.request --license {sold} --out {serial}.grant")
        return site.run(f"usher grant install {serial}.grant -o table")

    def notices() -> str:
        return " ".join(json.loads(site.get(f"{site.url()}/api/v1/cluster"))["notices"])

    renew(1, 9)
    site.usher("grant pool Design --plan cad:pro --seats 8")
    lab = site.usher("grant pool Lab --plan cad:pro --seats 1")
    shrunk = renew(2, 1)
    assert "pool Design from 8 to 1" in shrunk and "pool Lab from 1 to 0" in shrunk
    spare = "The pool Lab has no seats. The pools of cad:pro have only 1 of its 9 granted seats."
    assert spare in renew(3, 9) and spare in notices()
    site.usher(f"license update {lab['id']} --seats 1")
    assert "pool" not in notices()
    assert "only 2 of its 9" in site.usher("grant status")["notices"][0]
