"""Only one copy of a site can renew."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from usher_kit import until

from .steps import back_up, restore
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


def test_a_restored_site_installs_its_last_grant_again_and_takes_the_place_of_the_original(world: World) -> None:
    (vendor, sold), site, restored = world.vendor(), world.site(backups=True), world.cluster("restored")
    renew(vendor, site, f"--license {sold}")
    key = site.usher("grant pool All --plan cad:pro")["license_key"]
    back_up(site)
    site.seats(key, "b", "c")
    site.usher("grant usage --out whole.usage")
    vendor.usher("grant import-usage whole.usage")
    renew(vendor, site)

    restore(site, restored)
    assert restored.usher("grant install grant")["grant"]["serial"] == 2
    assert restored.seats(key, "a") == ["gold"]
    restored.usher("grant usage --out later.usage")
    usage = vendor.usher("grant import-usage later.usage")["usage"]
    assert (usage["licenses"][0]["peak"], len(usage["gaps"])) == (2, 1)

    request(restored)
    assert "only the restored site can renew" in vendor.said("grant issue request --out restored.grant")
    restored.usher("grant install restored.grant")
    renew(vendor, restored)
    # Backends name the site by this key.
    assert restored.usher("key show")["public_key"] == site.usher("key show")["public_key"]
    assert refused(vendor, site, "copied")["allowed"] == 1


def test_a_restored_copy_is_refused_if_the_original_has_renewed_since(world: World) -> None:
    (vendor, sold), site, restored = world.vendor(), world.site(backups=True), world.cluster("restored")
    renew(vendor, site, f"--license {sold}")
    back_up(site)
    restore(site, restored)
    restored_by = restored.usher("grant renew")["request"]["at"]
    until(lambda: site.usher("grant renew")["request"]["at"] > restored_by)
    renew(vendor, site)
    restored.refuses("grant install grant", "another copy of the site")
    refused(vendor, restored, "restored")
    renew(vendor, restored, "--allow")
