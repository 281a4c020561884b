"""Compares a node's processor time for a spend at a site with that at its vendor. `make bench-site` runs this."""

from __future__ import annotations

import json
import os
import re
import statistics
from pathlib import Path

from .steps import grant
from .world import Installation, World

ROUNDS, SECONDS, CLIENTS = 5, 3, 64


def processor_seconds(place: Installation) -> float:
    fields = Path(f"/proc/{place.nodes[1].pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def microseconds(place: Installation, key: str) -> float:
    body = {"token": json.loads(place.acquire(key))["signed_token"], "meter": "tokens", "amount": 1}
    Path("spend.lua").write_text(f'wrk.method = "POST"; wrk.body = [[{json.dumps(body)}]]')
    headers = "-H 'Content-Type: application/json' -H \"Authorization: Bearer $USHER_TOKEN\""
    before = processor_seconds(place)
    report = place.run(f"wrk -t 1 -c {CLIENTS} -d {SECONDS}s -s spend.lua {headers} {place.url()}/api/v1/meters/spend")
    assert "Non-2xx" not in report, report
    return (processor_seconds(place) - before) * 1e6 / int(re.findall(r"(\d+) requests in", report)[0])


def test_the_cost_of_a_spend(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    vendor.usher("plan update cad:pro --meter tokens=1000000000/month")
    grant(vendor, site, f"--license {sold}")
    own = vendor.usher("license create --plan cad:pro --customer acme")["license_key"]
    pool = site.usher("grant pool All --plan cad:pro")["license_key"]
    rounds = [(microseconds(vendor, own), microseconds(site, pool)) for _ in range(ROUNDS)]
    ratios = sorted(at_site / at_vendor for at_vendor, at_site in rounds)
    print(f"\nAt the vendor: {statistics.median(at_vendor for at_vendor, _ in rounds):.0f} µs for a spend")
    print(f"At the site: {statistics.median(ratios):.2f} times that ({ratios[0]:.2f} to {ratios[-1]:.2f})")
