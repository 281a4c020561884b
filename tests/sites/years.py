"""Real nodes stay off while a grant or certificate expires, and are repaired with the advice that the commands print.

`make years-test` runs these tests.
"""

from __future__ import annotations

import json
import re
import time
from datetime import UTC, datetime
from pathlib import Path

from usher_kit import until
from usher_kit.clock import DAY

from .clocks import Calendar
from .test_grants import TERMS
from .world import Installation, World

YEAR = 365 * DAY
# The nodes serve applications, but have no backups or a wrong clock.
NEEDS_ATTENTION = "degraded: all nodes work"


def said(place: Installation, command: str, node: int = 1) -> str:
    done = place.shell(f"usher {command}", node)
    return " ".join((done.stdout + done.stderr).split())


def says(place: Installation, command: str, words: str, node: int = 1) -> str:
    try:
        return until(lambda: text if words in (text := said(place, command, node)) else None, words)
    except Exception as error:
        raise AssertionError(said(place, command, node)) from error


def grow(place: Installation) -> None:
    place.join(2)
    place.join(3)
    says(place, "status", "healthy: one node may fail")


def site_of(world: World, **terms: object) -> tuple[Installation, str]:
    site = world.site()
    Path("terms.json").write_text(json.dumps({**TERMS, **terms}))
    site.run("usher grant request > site.request")
    world.offline.run("usher grant issue site.request --root-key vendor-root.key.json --terms terms.json > last.grant")
    site.usher("grant install last.grant")
    return site, site.usher("grant pool All --plan cad:pro")["license_key"]


def cross_the_gap(world: World, site: Installation) -> None:
    site.run("usher grant renew > renewal.request")
    issue = "usher grant issue renewal.request --root-key vendor-root.key.json --terms terms.json --previous last.grant"
    world.offline.run(f"{issue} > next.grant; mv next.grant last.grant")


def vendor_of(world: World) -> tuple[Installation, str, str]:
    """Three nodes, a license key, and the command that certifies them."""
    vendor, _ = world.vendor()
    grow(vendor)
    own = vendor.usher("key show")
    certify = (
        f"usher key certify --root-key vendor-root.key.json --cluster {own['cluster']} --public-key={own['public_key']}"
    )
    sold = vendor.usher("license create --plan cad:pro --customer acme --entitlement edition=gold")
    return vendor, sold["license_key"], certify


def test_site_recovers_after_its_grant_expired_while_it_was_off(world: World) -> None:
    site, key = site_of(world)
    grow(site)
    calendar = Calendar(site, world.offline)
    calendar.pass_while_off(77 * DAY)
    calendar.confirm(site, says(site, "status", "The grant expires within 14 days"))
    says(site, "status", NEEDS_ATTENTION)

    calendar.pass_while_off(91 * DAY)
    assert "`usher grant renew`" in says(site, "status", "degraded: the certificate has expired")
    cross_the_gap(world, site)
    site.usher("grant install last.grant")
    assert site.seats(key, "a") == ["gold"] and "cluster clock" not in says(site, "status", NEEDS_ATTENTION)

    # The vendor would refuse a request with the date of the cluster clock.
    calendar.pass_while_off(3 * YEAR)
    calendar.confirm(site, says(site, "grant renew", "No request was made"))
    cross_the_gap(world, site)
    site.usher("grant install last.grant")
    assert site.seats(key, "b") == ["gold"]


def test_error_names_a_sites_wrong_clock_as_the_cause(world: World) -> None:
    short = {"product": "cam", "plan": "pro", "seats": 1}
    short["expires_at"] = datetime.fromtimestamp(time.time() + 33 * DAY, UTC).isoformat()
    site, key = site_of(world, licenses=[*TERMS["licenses"], short])
    calendar = Calendar(site, world.offline)
    calendar.clocks[world.offline, 1].set(20 * 60)
    cross_the_gap(world, site)
    site.refuses("grant install last.grant", "but the clocks of this site show 20")
    calendar.pass_while_off(20 * 60)
    site.usher("grant install last.grant")
    assert site.seats(key, "a") == ["gold"]

    calendar.pass_while_off(6 * DAY)
    until(lambda: str(calendar.today) in json.loads(site.shell("usher status -o json").stdout)["cluster"]["at"])
    calendar.pass_while_off(3_600)
    refusal = says(site, "grant renew", "No request was made")
    assert "--allow" in refusal and "license extend" not in refusal
    says(site, "status", "That is by the cluster clock, which is ahead")
    site.nodes[1].stop()
    cluster = site.usher("key show")["cluster"]
    assert "--allow" in site.said(f"cluster recover --clock --today {calendar.today} --confirm {cluster}")


def test_expiry_of_a_granted_license_and_of_a_token_is_announced(world: World) -> None:
    short = {"product": "cam", "plan": "pro", "seats": 1}
    short["expires_at"] = datetime.fromtimestamp(time.time() + 40 * DAY, UTC).isoformat()
    site, _ = site_of(world, licenses=[*TERMS["licenses"], short])
    used, unused = (site.usher(f"token create {name} --scope admin --expires 45d") for name in ("used", "unused"))
    site.run(f"USHER_TOKEN={used['token']} usher product list")
    until(lambda: "usher_api_token_expiry_timestamp_seconds" in site.metrics())
    Calendar(site).pass_while_off(25 * DAY)
    for command in ("status", "doctor"):
        text = says(site, command, "A license of the grant expires within 30 days")
        assert f"usher token revoke {used['id']}" in text and unused["id"] not in text
    until(lambda: f"{used['id']} expires" in site.nodes[1].logged())
    site.usher(f"token revoke {used['id']}")
    assert "API token" not in said(site, "status")


def test_one_clock_ten_years_ahead_does_not_move_the_cluster_clock(world: World) -> None:
    vendor, key, certify = vendor_of(world)
    Calendar(vendor).clocks[vendor, 3].set(10 * YEAR)
    assert "key certify" not in says(vendor, "doctor", "Correct this machine's clock", node=3)
    says(vendor, "status", "but most nodes show")
    vendor.run(f"{certify} --sites --out future", node=3)
    assert "but the cluster's clocks show" in said(vendor, "key install future", node=3)

    vendor.nodes[3].stop()
    vendor.usher("key install future", node=3)
    vendor.start(3)
    until(lambda: vendor.shell("usher cluster transfer node-3").returncode == 0)
    until(lambda: vendor.usher("key show", node=3) == vendor.usher("key show"), "it takes its peers' certificate")
    says(vendor, "status", NEEDS_ATTENTION)
    assert json.loads(vendor.shell("usher -o json status").stdout)["cluster"]["at"] < f"{datetime.now(UTC).year + 2}"
    assert vendor.seats(key, "a", node=3) == ["gold"]
    vendor.nodes[2].stop()
    assert "Correct this machine's clock" not in says(vendor, "doctor", "no majority has the same time")


def test_single_server_does_not_trust_a_jump_of_its_own_clock(world: World) -> None:
    vendor, _ = world.vendor()
    Calendar(vendor).pass_while_off(10 * YEAR)
    says(vendor, "status", "first check that they show the true date")
    assert "First check the date" in said(vendor, "doctor")
    vendor.refuses("token create late --scope admin --expires 2020-01-01", "The cluster clock shows")
    vendor.run(f"usher key certify --root-key vendor-root.key.json --data {vendor.nodes[1].data} --out future")
    vendor.refuses("key install future", "usher cluster clock confirm")


def test_status_counts_only_nodes_with_a_valid_certificate_as_serving(world: World) -> None:
    vendor, key, certify = vendor_of(world)
    calendar = Calendar(vendor)
    vendor.run(f"{certify} --expires 3650d --out without-sites; usher key install without-sites")
    says(vendor, "status", "The nodes have different certificates")
    calendar.pass_while_off(1_810 * DAY)
    calendar.confirm(vendor, says(vendor, "status", "certificate expires at"))
    doctor = said(vendor, "doctor")
    assert re.search(r"warn ends .* on nodes \d+ \(node-2\), \d+ \(node-3\)", doctor) and "not ready" not in doctor

    calendar.pass_while_off(1_840 * DAY)
    calendar.confirm(vendor, says(vendor, "status", "degraded: only node 1 (node-1) can serve applications"))
    says(vendor, "cluster can-stop 1", "no other node has valid certificates")
    assert "no other node has valid certificates" in said(vendor, "cluster remove 1")
    for node in (2, 3):
        vendor.usher("key install without-sites", node)
    says(vendor, "status", NEEDS_ATTENTION)
    vendor.usher("cluster can-stop 1")
    vendor.nodes[1].stop()
    assert vendor.seats(key, "a", node=2) == ["gold"]


def test_status_reports_a_custom_tls_certificate_that_expires_on_one_node(world: World) -> None:
    vendor, key, _ = vendor_of(world)
    host = vendor.nodes[3].addresses.api.split(":")[0]
    subject = f"-subj /CN=usher -addext subjectAltName=IP:{host}"
    renew = f"openssl req -x509 -newkey ed25519 -nodes {subject} -days 40 -keyout tls.key -out tls.pem"
    vendor.run(renew)
    vendor.nodes[3].set(api__tls_cert=Path("tls.pem").absolute(), api__tls_key=Path("tls.key").absolute())
    calendar = Calendar(vendor)
    calendar.pass_while_off(20 * DAY)
    calendar.confirm(vendor, says(vendor, "status", "The API's TLS certificate expires at"))
    calendar.pass_while_off(41 * DAY)
    calendar.confirm(vendor, says(vendor, "status", "(node-3) has an expired TLS certificate"))
    assert vendor.seats(key, "a") == ["gold"]
    vendor.run(renew)
    says(vendor, "status", NEEDS_ATTENTION)


def test_nodes_whose_clock_is_reset_to_1970_still_reach_their_peers(world: World) -> None:
    vendor, key, _ = vendor_of(world)
    calendar = Calendar(vendor)
    for node in (2, 3):
        vendor.nodes[node].kill()
        calendar.clocks[vendor, node].set(60 - time.time())
        vendor.nodes[node].spawn()
    says(vendor, f"status --url {vendor.url(2)}", "ahead of the system clocks of the nodes, which show 1970", node=2)
    assert vendor.seats(key, "a") == ["gold"]


def test_vendor_is_warned_if_its_certificates_expiry_shortens_a_grant(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    site.run("usher grant request > site.request")
    assert "ends early" in vendor.said(f"grant issue site.request --license {sold} --expires 2000d --out site.grant")


def test_former_host_name_stays_valid_until_it_is_removed(world: World) -> None:
    vendor, _ = world.vendor()
    node, port = vendor.nodes[1], vendor.url().rpartition(":")[2]
    for name in ("old.example", "new.example", "new.example"):
        node.stop()
        node.set(api__advertise=f"https://{name}:{port}")
        vendor.start()
        says(vendor, "status", f"https://{name}")
    call = f'curl -sS --cacert "$USHER_CACERT" --connect-to ::{node.addresses.api} https://old.example/api/v1/branding'
    vendor.run(call)
    assert "former name old.example" in said(vendor, "status")
    vendor.usher("cluster forget-name old.example")
    until(lambda: "subject name" in vendor.shell(call).stderr)


def test_host_name_of_a_removed_node_stays_valid(world: World) -> None:
    vendor, _ = world.vendor()
    vendor.nodes[3].set(api__advertise="https://gone.example")
    vendor.join(2)
    vendor.join(3)
    until(lambda: vendor.shell("usher cluster remove node-3").returncode == 0)
    to_first = f"--connect-to ::{vendor.nodes[1].addresses.api} https://gone.example/api/v1/branding"
    call = f'curl -sS --cacert "$USHER_CACERT" {to_first}'
    until(lambda: vendor.shell(call).returncode == 0)
    vendor.usher("cluster forget-name gone.example")
    until(lambda: "subject name" in vendor.shell(call).stderr)
