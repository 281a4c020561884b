"""A site's administrator works with pools by name, charges their use back, and removes a leaver from all of them."""

from __future__ import annotations

import csv
import json
import sys
from pathlib import Path

from usher_kit import REPOSITORY

from .steps import grant
from .world import Installation, World

PYTHON = f"PYTHONPATH={REPOSITORY}/sdk/python/src {sys.executable}"


def start(site: Installation, pool: dict[str, str], user: str) -> str:
    body = json.dumps({"license_key": pool["license_key"], "hardware_id": f"machine-of-{user}"})
    post = f"-H 'Usher-Protocol: 2' -H 'Usher-User: {user}' -H 'Content-Type: application/json' -d '{body}'"
    answer = json.loads(site.run(f'curl -sS --cacert "$USHER_CACERT" {post} {site.url()}/api/v1/licenses/acquire'))
    return str(answer.get("code", "granted"))


def test_pools_have_unique_names_and_applications_get_their_settings(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan create cad lite --seats 2")
    lite = vendor.usher("license create --plan cad:lite --customer acme")["id"]
    grant(vendor, site, f"--license {sold} --license {lite}")

    first = site.usher("grant pool Engineering --plan cad:pro --seats 3")
    assert site.usher("license show engineering")["id"] == first["id"]
    assert "origin of end the site's grant" in site.said("license show Engineering")
    site.refuses("license show Enginering", "no pool has this name")
    assert site.usher("""grant pool 'R&D "1"' --plan cad:pro""")["seats"]["limit"] == 1
    assert "This pool has no seats" in site.said("grant pool Lab --plan cad:pro")
    assert "5 seats together, and 4 were bought" in site.said("license update Lab --seats 1")

    taken, lab = "the pool Engineering of cad:pro exists already", site.usher("license show Lab")["customer"]["id"]
    site.refuses("grant pool ENGINEERING --plan cad:pro --seats 0", taken)
    site.refuses(f"license create --plan cad:pro --customer {first['customer']['id']} --seats 0", taken)
    site.refuses(f"customer update {lab} --name Engineering", taken)
    Path("pools.csv").write_text("Reference,Customer,Plan,Seats\na,Twin,cad:lite,1\nb,Twin,cad:lite,1\n")
    assert "the pool Twin of cad:lite exists" in " ".join(
        site.shell("exec 2>&1; usher import pools.csv --yes").stdout.split()
    )
    site.usher(f"customer update {lab} --name Workshop")
    assert site.usher("grant pool Lab --plan cad:pro --seats 0")["pool"] == "Lab"

    assert start(site, first, "ann") == "granted"
    assert " Engineering ann " in site.said("session list --license Engineering")
    assert f'usher_pool_seats_in_use{{pool="Engineering",plan="cad:pro",license="{first["id"]}"}} 1' in site.metrics()
    assert 'usher_pool_seats_limit{pool="R&D \\"1\\""' in site.metrics()
    assert site.usher("audit list --about Engineering")["items"]

    second = site.usher("grant pool Engineering --plan cad:lite")
    site.refuses("refusal list --license Engineering", "one of these: Engineering@cad:lite, Engineering@cad:pro")
    assert site.usher(f"license show {second['pool']}")["id"] == second["id"]

    site.run("usher grant app-settings > settings.sh")
    site.usher("grant app-settings cad --out all --system-dir /opt/cad")
    assert "CAD_USHER_CACERT=/opt/cad/CAD-usher-ca.pem\n" in Path("all/CAD.conf").read_text()
    vendor.run("usher product file cad > cad.json")
    program = "import usher_client; usher_client.seat(product_file=open('cad.json').read()).acquire()"
    site.run(f'. ./settings.sh; CAD_USHER_LICENSE_KEY={second["license_key"]} {PYTHON} -c "{program}"')


def test_a_leaver_is_charged_denied_by_later_pools_restored_and_erased(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher(f"license update {sold} --add-entitlement usher.borrow_days=7")
    grant(vendor, site, f"--license {sold}")
    site.usher("license time-zone Asia/Tokyo")
    design, lab = (site.usher(f"grant pool {name} --plan cad:pro --seats 2") for name in ("Design", "=Lab"))
    assert [start(site, design, "ann"), start(site, lab, "rob")] == ["granted"] * 2
    borrow = f"--license-key {lab['license_key']} --root vendor-root.json --hardware-id laptop-of-a-traveller"
    site.run(f"{PYTHON} -m usher_client borrow request {borrow} > trip.request")
    traveller = site.usher("license borrow =Lab --request trip.request --until 2d --out trip.loan")["system_user"]

    rows = list(csv.DictReader(site.run("usher grant chargeback").splitlines()))
    assert {(row["pool"], row["user"]) for row in rows} == {("Design", "ann"), ("'=Lab", "rob"), ("'=Lab", traveller)}
    assert rows[0]["from"].endswith("T15:00:00.000Z") and rows[0]["complete"] == "true"
    of_api = site.get(f"{site.url()}/api/v1/grant/chargeback?format=csv")
    assert [row[:5] for row in csv.reader(of_api.splitlines())][1:] == [list(row.values())[:5] for row in rows]
    assert site.usher("grant chargeback --month 2020-01")["items"] == []
    site.refuses("grant chargeback --month January", "such as 2027-01")

    assert "has a loan of =Lab until" in site.said(f"license remove-user ann {traveller} --all")
    later = site.usher("grant pool Later --plan cad:pro --seats 1")
    assert [start(site, later, "ann"), start(site, design, "ann")] == ["DENIED_BY_RULE"] * 2
    site.usher("license update Design --seats 1")
    site.run("printf 'Reference,Plan,Seats\\nImported,cad:pro,1\\n' > pools.csv; usher import pools.csv --yes")
    assert len(site.usher(f"license restore-user ann {traveller} --all")["items"]) == 4
    assert start(site, later, "ann") == "granted" and site.usher("license rules list Later")["rules"] == []

    site.usher("license remove-user ann --all")
    assert {"license": None, "values": ["ann"]} in json.loads(site.run("usher person export ann"))["rules"]
    assert "This is a removed user" in site.said("person erase ann --yes")
    assert "ann" not in [row["name"] for row in site.usher("grant chargeback")["items"]]
    assert '"ann"' not in site.run("usher -o json audit list --all; usher -o json license rules list Design")
    assert start(site, design, "cy") == "granted"
    assert site.usher("grant pool Last --plan cad:pro --seats 0").get("rules") is None
    vendor.refuses("person erase ann", "at a site an account name")


def test_a_site_gets_the_idle_time_and_its_users_borrow_seats(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan update cad:pro --idle 30m --borrow-days 7")
    grant(vendor, site, f"--license {sold}")
    pool = site.usher("grant pool All --plan cad:pro --seats 2")
    assert site.usher("plan show cad:pro")["idle_seconds"] == 1800
    own = f"--license-key {pool['license_key']} --root vendor-root.json --url {site.url()}"
    take = f"{PYTHON} -m usher_client borrow take --days 3 {own} --hardware-id laptop-of-a-traveller"
    assert "its administrator can allow that" in site.shell(f"{take} 2>&1").stdout
    site.usher("license rules self-borrow All 1")
    assert "This machine has a seat of cad until" in site.run(take)
    (loan,) = site.usher("license loans All")["items"]
    assert loan["system_user"] and loan["borrowed_by"] == "client"


def test_an_erased_user_stays_in_the_peak_that_the_vendor_gets(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    grant(vendor, site, f"--license {sold}")
    pool = site.usher("grant pool All --plan cad:pro --seats 5")
    assert [start(site, pool, user) for user in ("ann", "bob", "cy", "dan", "eve")] == ["granted"] * 5
    site.usher("license remove-user ann --all")
    site.usher("person erase ann --yes")
    (total,) = site.usher("grant usage")["usage"]["licenses"]
    assert (total["peak"], total["seats_over"]) == (5, 1)
