"""Meters at a site."""

from __future__ import annotations

import csv
import json
from pathlib import Path
from typing import Any

from usher_kit.clock import DAY

from .clocks import Calendar
from .gateway import AT_SITE, AT_VENDOR, ask_gateway
from .steps import back_up, buy, grant, issue, report, restore
from .test_units import change
from .world import Installation, World


def spend(place: Installation, key: str, meter: str, amount: int) -> Any:
    """Spends with a seat that is released again."""
    seat = json.loads(place.acquire(key))
    answer = change(place, "POST", "/meters/spend", {"token": seat["signed_token"], "meter": meter, "amount": amount})
    change(place, "DELETE", "/licenses/release", {"session_id": seat["session_id"]})
    return answer


def balance(place: Installation, license: str) -> tuple[int, int]:
    (meter,) = place.usher(f"license meters {license}")["items"]
    return meter["used"], meter["left"]


def test_a_gateway_spends_for_three_months_at_a_site_and_the_vendor_invoices_what_it_has_cost(world: World) -> None:
    (vendor, sold), site = world.vendor(backups=True), world.site(backups=True)
    vendor.usher("plan update cad:pro --meter tokens=1000/month,overage=200")
    calendar, costs = Calendar(vendor, site), [0, 0, 0]
    grant(vendor, site, f"--license {sold} --expires 200d")
    design, training = (site.usher(f"grant pool {name} --plan cad:pro --seats 2") for name in ("Design", "Training"))

    def ask(month: int, pool: Any, words: int) -> Any:
        answer = ask_gateway(site, AT_SITE, json.loads(site.acquire(pool["license_key"])), words)
        costs[month] += answer.get("cost", 0)
        return answer

    def pass_to(day: int) -> None:
        calendar.pass_while_off(day * DAY)
        for place in (vendor, site):
            place.shell(f"usher cluster clock confirm {calendar.today}")
            assert "cluster clock" not in place.said("status || true")

    # The pools share the allowance and the overage.
    ask(0, design, 450)
    ask(0, training, 450)
    assert 1000 < costs[0] <= 1200 and ask(0, design, 300)["code"] == "METER_LIMIT_REACHED"
    assert "tokens of cad:pro has 0 left" in site.said("status || true")
    charged = csv.DictReader(site.run("usher grant chargeback").splitlines())
    assert [(row["pool"], row["tokens_used"]) for row in charged if row["user"] == "all"] == [
        ("Design", "550"),
        ("Training", "550"),
    ]
    assert ",Training,cad:pro,all,,,550," in site.get(f"{site.url()}/api/v1/grant/chargeback?format=csv")
    refusal = ask_gateway(vendor, AT_VENDOR, json.loads(site.acquire(design["license_key"])), 2)
    assert refusal["code"] == "SIGNATURE_INVALID" and "the site's public key" in refusal["detail"], refusal
    # The README's commands have changed the meter.
    vendor.usher("plan update cad:pro --meter tokens=1000/month,overage=200")
    site.usher("grant usage --out early.usage")

    # A top-up arrives with a renewal. The site is then restored from a backup that has neither.
    pass_to(33)
    back_up(site)
    assert "with its next grant" in vendor.said(f"license top-up {sold} tokens=2000 --reference order-17")
    renewal = issue(vendor, site)
    assert "the site gets 2000 more tokens" in site.said(f"grant install {renewal}")
    ask(1, design, 1500)
    back_up(vendor)
    report(vendor, site)
    restore(site, site)
    site.usher(f"grant install {renewal}")
    grant(vendor, site)
    assert balance(site, "Design") == balance(vendor, sold) == (costs[1], 3000 - costs[1])

    # The vendor is restored from a backup that lacks the second month's use, and gets an old report.
    pass_to(64)
    ask(2, training, 50)
    grant(vendor, site)
    restore(vendor, vendor)
    vendor.usher("grant import-usage early.usage")
    pass_to(95)
    for _ in range(2):
        report(vendor, site)
    rows = list(csv.DictReader(vendor.run("usher license meter-periods --csv").lstrip("\ufeff").splitlines()))
    invoiced = [(int(row["Used"]), int(row["From top-ups"]), int(row["Overage"])) for row in rows]
    assert invoiced == [(costs[0], 0, costs[0] - 1000), (costs[1], costs[1] - 1000, 0), (costs[2], 0, 0)]
    assert len({row["Period"] for row in rows}) == 3

    # The license returns with the rest of its top-up.
    left = 1000 + 2000 - (costs[1] - 1000)
    said = vendor.said(f"grant remove-site {site.usher('grant status')['grant']['site']}")
    assert f"{sold} returns with 0 tokens used and {left} left" in said and balance(vendor, sold) == (0, left)


def test_a_license_takes_its_use_to_the_site_and_returns_with_the_request_that_proves_it(world: World) -> None:
    (vendor, other), site = world.vendor(), world.site()
    vendor.usher("plan create cad scan --seats 2 --offline strict --meter pages=100/month --meter scans=unlimited")
    sold = vendor.usher("license create --plan cad:scan --customer acme")
    spend(vendor, sold["license_key"], "pages", 30)
    grant(vendor, site, f"--license {sold['id']} --license {other}")
    key = site.usher("grant pool Design --plan cad:scan")["license_key"]
    assert spend(site, key, "pages", 25)["left"] == 45
    spend(site, key, "scans", 734)
    assert f"{sold['id']} scans 734" in report(vendor, site)

    top_up = vendor.usher(f"license top-up {sold['id']} pages=7 --reference order-17")["id"]
    grant(vendor, site)
    vendor.usher(f"license remove-top-up {sold['id']} {top_up} --yes")
    assert "The site loses 7 pages" in site.said(f"grant install {issue(vendor, site)}")
    assert "This one has used 25" in site.said("license meters Design")

    site.usher("grant renew --out more.request")
    second = vendor.usher("license create --plan cad:scan --customer acme")["id"]
    vendor.refuses(f"grant issue more.request --add-license {second}", "a limited meter, which does not add up")
    dropped = issue(vendor, site, f"--license {other}")
    spend(site, key, "pages", 5)
    site.usher(f"grant install {dropped}")
    assert "confirm their balance" in " ".join(vendor.usher("grant list")["items"][0]["notices"])
    grant(vendor, site)
    assert spend(vendor, sold["license_key"], "pages", 1)["left"] == 39


def test_a_site_of_the_last_release_gets_only_the_unlimited_meters(world: World, released: Path) -> None:
    (vendor, sold), site = world.vendor(), world.site(usher=released)
    vendor.usher("plan update cad:pro --meter pages=unlimited --meter scans=50/month")
    site.usher("grant request --out 1.request")
    said = vendor.said(f"grant issue 1.request --license {sold} --out 1.grant")
    assert said.count("spending scans fails at the site") == 1, said
    assert list(site.usher("grant install 1.grant")["grant"]["licenses"][0]["meters"]) == ["pages"]
    vendor.refuses(f"license top-up {sold} scans=5 --reference order-17", "whose last grant lacks this limit")
    grant(vendor, site, f"--add-license {buy(vendor)}")


def test_grants_of_a_root_key_keep_the_periods_and_the_use(world: World) -> None:
    site, meters = world.site(), {"pages": {"allowance": 50}}
    terms = {"customer": "Acme", "licenses": [{"product": "cad", "plan": "pro", "seats": 1, "meters": meters}]}
    Path("terms.json").write_text(json.dumps(terms))
    offline = "--root-key vendor-root.key.json --terms terms.json"
    site.usher("grant request --out 1.request")
    world.offline.usher(f"grant issue 1.request {offline} --out 1.grant")
    site.usher("grant install 1.grant")
    first = spend(site, site.usher("grant pool All --plan cad:pro")["license_key"], "pages", 20)
    site.usher("grant request --out 2.request")
    assert "pages" in site.said("grant inspect 2.request")
    world.offline.usher(f"grant issue 2.request {offline} --previous 1.grant --out 2.grant")
    (meter,) = site.usher("grant install 2.grant")["meters"]
    assert (meter["left"], meter["resets_at"]) == (30, first["resets_at"])
