"""Only one copy of a site can renew."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

from usher_kit import until

from .world import Installation, World


def request(site: Installation) -> None:
    site.run("usher grant renew > request")


def renew(vendor: Installation, site: Installation, options: str = "") -> None:
    request(site)
    vendor.run(f"usher grant issue request {options} > grant")
    site.usher("grant install grant")


def refused(vendor: Installation, site: Installation, reason: str) -> Any:
    # Requests are dated in whole seconds. One that is not newer than the last would be refused as outdated instead.
    last = vendor.usher("grant list")["items"][0]["grant"]["request"]["at"]
    until(lambda: site.usher("grant renew")["request"]["at"] > last)
    request(site)
    vendor.refuses("grant issue request", reason)
    [record] = vendor.usher("grant list")["items"]
    assert record["refused"]["reason"] == reason
    return record


def test_cloned_site_is_detected_and_a_lost_grant_file_is_not_mistaken_for_a_clone(world: World) -> None:
    (vendor, sold), site, clone = world.vendor(), world.site(), world.cluster("clone")
    renew(vendor, site, f"--license {sold}")
    site.clone_to(clone)
    site.usher("grant renew --out unanswered.request")
    request(site)
    vendor.usher("grant issue request --out lost.grant")
    renew(vendor, site)
    vendor.refuses("grant issue unanswered.request", "older than")
    assert vendor.usher("grant list")["items"][0]["refused"] is None

    # After as many requests as the original has made, the clone's audit log has the expected size but different
    # records.
    for _ in range(3):
        request(clone)
    clone.refuses("grant install grant", "another copy of the site")
    assert refused(vendor, clone, "copied")["grant"]["serial"] == 3
    until(lambda: "refuse_diverged_site" in vendor.run("usher audit list -o json"))
    world.offline.refuses(
        "grant issue request --root-key vendor-root.key.json --terms <(echo {}) --previous grant", "copied"
    )
    clone.usher("grant renew --out earlier.request")
    evidence = Path("request").read_text().split()
    renew(vendor, site)
    [record] = vendor.usher("grant list")["items"]
    assert record["refused"] is None
    assert [refusal["file"].split() for refusal in record["refusals"]] == [evidence]
    assert "was copied" in vendor.inspect("earlier.request")["problem"]
    assert vendor.usher("grant list")["items"] == [record]
    vendor.refuses("grant issue earlier.request", "copied")

    second = world.site("second")
    request(second)
    vendor.refuses(f"grant issue request --license {sold}", "already granted")
    vendor.usher(f"grant remove-site {site.usher('grant status')['grant']['site']}")
    renew(vendor, second, f"--license {sold}")
    site.usher("grant usage --out usage")
    vendor.refuses("grant import-usage usage", "not signed by a site")


def test_a_restored_site_serves_at_once_and_renews_when_the_vendor_allows_it(world: World) -> None:
    (vendor, sold), site, restored = world.vendor(), world.cluster("site"), world.cluster("restored")
    site.environment |= {
        "USHER_BACKUP__RECOVERY_KEY": site.usher("backup key --out recovery.key")["recovery_key"],
        "USHER_BACKUP__DESTINATION": f"{site.home}/backups",
    }
    site.found("usher init --root vendor-root.json")
    renew(vendor, site, f"--license {sold}")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]
    # Back up twice, because the first call may return a scheduled backup that began before the pool was created.
    site.run("usher backup create && usher backup create")
    site.seats(key, "b", "c")
    site.usher("grant usage --out whole.usage")
    vendor.usher("grant import-usage whole.usage")

    now = time.strftime("%Y-%m-%dT%H:%MZ", time.gmtime())
    restored.usher(f"backup restore {site.home}/backups --key-file recovery.key --now {now}")
    restored.environment |= {name: site.environment[name] for name in ("USHER_URL", "USHER_TOKEN", "USHER_CACERT")}
    restored.start()
    assert restored.seats(key, "a") == ["gold"]
    restored.usher("grant usage --out later.usage")
    usage = vendor.usher("grant import-usage later.usage")["usage"]
    assert (usage["licenses"][0]["peak"], len(usage["gaps"])) == (2, 1)

    refused(vendor, restored, "restored")
    renew(vendor, restored, "--allow")
    renew(vendor, restored)
    # Backends name the site by this key.
    assert restored.usher("key show")["public_key"] == site.usher("key show")["public_key"]
    record = refused(vendor, site, "copied")
    assert record["allowed"] == 1
    assert [refusal["reason"] for refusal in record["refusals"]] == ["copied", "restored"]
