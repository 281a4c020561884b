"""A site gets all that was sold, and its vendor sees what it has reported and nothing else."""

from __future__ import annotations

import json
from pathlib import Path

from usher_kit import until

from .test_activations import acquire as activate
from .test_units import acquire
from .world import Installation, World

FLAGS = " ".join(f"--add-entitlement feature{number:02}" for number in range(40)) + " --confirm-large-entitlements"


def renew(vendor: Installation, site: Installation, serial: int, options: str = "") -> str:
    site.usher(f"grant renew --out {serial}.request")
    said = vendor.said(f"grant issue {serial}.request {options} --out {serial}.grant")
    site.usher(f"grant install {serial}.grant")
    return said


def test_purchases_additions_and_large_entitlements_reach_a_site_and_its_report_comes_back(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad hpc --seats unlimited --unit cores=8")
    vendor.usher("plan create cad home --seats 2 --seat activation")
    first, second, home = (
        vendor.usher(f"license create --plan cad:{plan} --customer acme --expires {end}")["id"]
        for plan, end in [("hpc", "365d"), ("hpc", "20d"), ("home", "365d")]
    )
    vendor.usher(f"license units {first} --unit kit=3")
    assert "add up at the site" in renew(vendor, site, 1, f"--license {first} --license {second} --license {home}")
    assert "next renewal" not in vendor.said(f"license show {first}")
    assert "next renewal" in vendor.said(f"license add-units {first} cores=4 --until 7d")
    assert "next renewal" in vendor.said(f"license extra-seats {home} --seats 1 --until 7d")
    assert "next renewal" in vendor.said(f"plan update cad:hpc {FLAGS}")
    assert "next renewal" not in renew(vendor, site, 2)

    large = site.usher("grant pool Large --plan cad:hpc --unit cores=5")
    small = site.usher("grant pool Small --plan cad:hpc --unit cores=3")
    assert "A license of the grant expires within 30 days" in site.said("grant status")
    assert "only 8 of its 20 granted cores" in site.said("grant status")
    site.usher(f"license add-units {large['id']} cores=12 --until 7d")
    site.refuses(f"license add-units {small['id']} cores=1 --until 7d", "at most 3")
    assert acquire(site, large["license_key"], "a", cores=17, kit=3) == {"cores": 17, "kit": 3}
    assert acquire(site, small["license_key"], "b", cores=2) == {"cores": 2}
    assert acquire(site, small["license_key"], "c", cores=2) == "UNIT_LIMIT_REACHED"
    old = site.usher("grant pool Old --plan cad:home")
    assert [activate(site, old["license_key"], computer)["plan"] for computer in (1, 2, 3)] == ["home"] * 3

    for license in (first, home):
        assert "unknown: the site has not reported this" in vendor.said(f"license usage {license}")
    assert "at a site, use unknown" in vendor.said("license list")
    site.usher("grant usage --out site.usage")
    totals = vendor.usher("grant import-usage site.usage")["usage"]["licenses"]
    assert [(one["peak"], one.get("unit_peaks")) for one in totals] == [(2, {"cores": 19, "kit": 3}), (3, None)]
    cores = vendor.usher(f"license usage {first}")["units"]["items"][0]
    assert (cores["peak"], cores["refusals"]) == (19, 1)
    assert "activated computers 3" in vendor.said(f"license usage {home}")

    site.usher(f"license revoke {old['id']} --reason moved")
    new = site.usher("grant pool New --plan cad:home")["license_key"]
    assert activate(site, new, 4) == "SEAT_LIMIT_REACHED"
    assert "The revoked pool Old still holds 3" in site.said("grant status")


def test_administrator_removes_a_user_and_ends_a_jobs_sessions(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    renew(vendor, site, 1, f"--license {sold}")
    pool = site.usher("grant pool All --plan cad:pro")

    def start(user: str, instance: str) -> str:
        body = {"license_key": pool["license_key"], "hardware_id": "shared-host", "client": {"instance": instance}}
        headers = f"-H 'Usher-Protocol: 2' -H 'Usher-User: {user}' -H 'Content-Type: application/json'"
        post = f"{headers} -d '{json.dumps(body)}'"
        return site.run(f'curl -sS --cacert "$USHER_CACERT" {post} {site.url()}/api/v1/licenses/acquire')

    def users() -> list[str]:
        return sorted(one["system_user"] for one in site.usher("session list")["items"])

    for user, instance in [("ann", "job-1"), ("ann", "job-5"), ("anna", "job-10"), ("rob", "job-1")]:
        assert "session_id" in start(user, instance)
    for ended in (2, 0):
        (done,) = site.usher("license remove-user Ann ann@example.com --all --idempotency-key cli-of-one-call")["items"]
        assert (done["has_unnamed_sessions"], done["sessions_ended"], users()) == (False, ended, ["anna", "rob"])
    assert "DENIED_BY_RULE" in start("ann", "job-2") and "session_id" in start("cy", "job-3")
    site.usher(f"session end-job job-1 --license {pool['id']}")
    assert users() == ["anna", "cy"]
    assert "session_id" in start("", "a program that sends no name")
    site.usher(f"license remove-user dee@corp.example --license {pool['id']}")
    site.run(f"echo 'RESERVE 1 cad USER boss' > cad.opt; usher license rules import {pool['id']} cad.opt --yes")
    assert all("DENIED_BY_RULE" in start(name, "job-4") for name in ("ann", "dee@corp.example"))
    assert "remove '#61001' too" in site.said(f"license remove-user 61001 --license {pool['id']}")
    site.run("""echo '{"rules": [], "groups": []}' > none.json""")
    assert "removed users can use the license again" in site.said(f"license rules set {pool['id']} --file none.json")


def test_site_merges_two_licenses_of_one_plan_and_their_usage_is_counted_once(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    vendor.usher("plan create cad hpc --seats 2 --unit cores=8 --offline strict")
    first, second = (vendor.usher("license create --plan cad:hpc --customer acme")["id"] for _ in range(2))
    vendor.usher(f"license units {second} --unit kit=3")
    renew(vendor, site, 1, f"--license {first} --license {second}")
    assert "strict none" in site.said("grant status")
    pool = site.usher("grant pool All --plan cad:hpc")
    assert acquire(site, pool["license_key"], "a", cores=12, kit=1) == {"cores": 12, "kit": 1}
    assert acquire(site, pool["license_key"], "b", cores=5) == "UNIT_LIMIT_REACHED"

    def report(name: str) -> None:
        site.usher(f"grant usage --out {name}")
        vendor.usher(f"grant import-usage {name}")

    def sessions(license: str) -> int:
        hours = json.loads(vendor.get(f"{vendor.url()}/api/v1/licenses/{license}/usage"))["items"]
        return sum(hour["grants"] for hour in hours)

    def seats_to_invoice(license: str) -> int:
        peaks = json.loads(vendor.get(f"{vendor.url()}/api/v1/licenses/{license}/analytics/peaks"))
        return int(peaks["seats_while_valid"])

    assert [seats_to_invoice(first), seats_to_invoice(second)] == [2, 2]
    report("1.usage")
    assert [seats_to_invoice(first), seats_to_invoice(second)] == [2, 2]
    said = vendor.said(f"license usage {first}")
    for part in (f"include {second}", "seats 4", "refusals 1", "at most 12 of 16", "at most 1 of 3"):
        assert part in said
    assert f"together with {first}" in vendor.said(f"license usage {second}")
    assert "8 cores, 3 kit, 2 seats at a site" in vendor.said(f"license show {second}")
    for command in ("license activations", "license queue", "session list --license"):
        assert "Only the site knows" in vendor.said(f"{command} {first}")

    vendor.usher(f"license revoke {first} --reason refunded")
    renew(vendor, site, 2)
    report("2.usage")
    assert sessions(first) + sessions(second) == 1
    assert "at most 12 of 16" in vendor.said(f"license usage {first}")

    site.usher(f"license revoke {pool['id']} --reason moved")
    assert "your license administrator" in site.acquire(pool["license_key"])


def test_usage_report_keeps_the_peaks_from_before_the_kind_of_seat_was_changed(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan create cad home --seats 4 --seat activation")
    renew(vendor, site, 1, f"--license {sold}")
    pool = site.usher("grant pool All --plan cad:pro")
    site.seats(pool["license_key"], "machine-1", "machine-2")
    site.usher(f"license end-sessions {pool['id']}")
    site.usher(f"license rules add {pool['id']} deny --system-user rob")
    vendor.usher(f"license update {sold} --plan cad:home")
    site.usher("grant renew --out 2.request")
    vendor.usher("grant issue 2.request --out 2.grant")
    site.refuses("grant install 2.grant", f"plan cad:home, pool {pool['id']}")
    site.usher(f"license rules remove {pool['id']} 1")
    site.usher("grant install 2.grant")
    site.usher("grant usage --out site.usage")
    assert vendor.usher("grant import-usage site.usage")["usage"]["licenses"][0]["peak"] == 2


def test_end_job_works_against_a_node_of_an_earlier_release(world: World, released: Path, binary: Path) -> None:
    vendor, sold = world.vendor(usher=released)
    assert "Sessions ended: 0. Tickets ended: 0." in vendor.run(f"{binary} session end-job job-1 --license {sold}")


def test_license_key_status_shows_when_the_late_period_ends(world: World) -> None:
    vendor, _ = world.vendor()
    made = vendor.usher("license create --plan cad:pro --customer acme --expires 2099-01-01T12:00:00Z --late 14d")
    vendor.usher("product update cad --renewal-url https://cad.example/renew")
    status = f"license status --license-key {made['license_key']}"
    said = vendor.said(status)
    assert "late period until 2099-01-15 12:00Z renew at https://cad.example/renew" in said and "overdue" not in said
    vendor.usher(f"license extend {made['id']} --until 1s")
    until(lambda: "active (overdue)" in vendor.said(status), "the license is overdue")


def test_an_administrator_is_warned_and_finds_a_unit_among_many(world: World) -> None:
    vendor, _ = world.vendor()
    vendor.usher("plan create cad eda --seats 9 " + " ".join(f"--unit unit_{n:03}=5" for n in range(100)))
    made = vendor.usher("license create --plan cad:eda --customer acme")
    license, key = made["id"], made["license_key"]
    assert "100 units" in vendor.said("plan list")
    said = vendor.said(f"license units {license} --unit signal_kit=5")
    assert "signal_kit 5" in said and "100 idle units are not shown" in said
    assert "unit_042 5" in vendor.said(f"license status --license-key {key} --search 042")
    vendor.refuses(f"license add-units {license} unit077=1 --until 7d", "it has unit_077,")
    vendor.refuses(f"license units {license} --set signal_kit=plan", "on the license itself")

    assert acquire(vendor, key, "a", signal_kit=2) == {"signal_kit": 2}
    vendor.usher(f"license rules add {license} reserve 1 --unit signal_kit --system-user ann")
    vendor.usher(f"license units {license} --unit signal_kit=5:largest")
    said = vendor.said(f"license units {license} --remove-unit signal_kit")
    assert "still use 2 signal_kit" in said and "Rule 1 has no effect" in said
    assert "Rule 2 reserves 1 signal_kit for removed users" in vendor.said(
        f"license remove-user ann --license {license}"
    )
    assert "can let removed users in" in vendor.said(f"license rules add {license} allow --host n1.corp --at 1")

    vendor.usher("plan update cad:eda --unit unit_007=6")
    audit = vendor.said("audit list")
    for part in ("units: unit_007=5 → unit_007=6", "signal_kit=5:largest", "signal_kit removed"):
        assert part in audit
