"""A license as large as those of real license servers, at a site whose leaders are killed."""

from __future__ import annotations

import json
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from usher_kit import until

from .world import World

AMOUNT, TEAM_MAXIMUM = 16, 6


def options_file() -> str:
    groups = [f"GROUP g{number} user{number}" for number in range(29)]
    groups.append("GROUP team " + " ".join(f"user{number}" for number in range(10)))
    reservations = [f"RESERVE 1 F{number % 120} GROUP g{number % 29}" for number in range(320)]
    return "\r\n".join([*groups, *reservations, f"MAX {TEAM_MAXIMUM} F0 GROUP team"])


def peak(jobs: list[dict[str, Any]], unit: str) -> int:
    using = [job for job in jobs if unit in job["use"]]
    held = (
        sum(other["use"][unit] for other in using if other["start"] <= job["start"] < other["end"]) for job in using
    )
    return max(held, default=0)


def test_500_jobs_share_120_features_while_leaders_are_killed(world: World) -> None:
    (vendor, _), site = world.vendor(), world.site()
    units = " ".join(f"--unit F{number}={AMOUNT}" for number in range(120))
    vendor.usher(f"plan create cad suite --seats unlimited {units}")
    sold = vendor.usher("license create --plan cad:suite --customer acme")["id"]
    for node in (2, 3):
        site.join(node)
    site.environment["USHER_URL"] = ",".join(map(site.url, site.nodes))
    until(lambda: json.loads(site.get(f"{site.url()}/api/v1/cluster"))["voters"] == 3)
    site.usher("grant request --out site.request")
    vendor.usher(f"grant issue site.request --license {sold} --out site.grant")
    site.usher("grant install site.grant")
    pool = site.usher("grant pool All --plan cad:suite")
    Path("vendor.opt").write_text(options_file())
    site.usher(f"license rules import {pool['id']} vendor.opt --yes")
    rules = site.usher(f"license rules patience {pool['id']} 1s")
    assert (len(rules["rules"]), len(rules["groups"])) == (321, 30)

    progress, urls = Path("progress"), " ".join(map(site.url, site.nodes))
    progress.touch()
    with ThreadPoolExecutor(1) as thread:
        jobs_py = Path(__file__).with_name("jobs.py")
        running = thread.submit(site.run, f"{sys.executable} {jobs_py} {pool['license_key']} {urls}")
        for done in (90, 300):
            until(lambda done=done: running.done() or progress.stat().st_size >= done)  # type: ignore[misc]
            leader = site.leader()
            site.nodes[leader].kill()
            site.start(leader)
        jobs = json.loads(running.result())

    assert len(jobs) >= 500 and max(peak(jobs, f"f{number}") for number in range(120)) <= AMOUNT
    assert peak([job for job in jobs if job["user"] < 10], "f0") <= TEAM_MAXIMUM
    (large,) = (job for job in jobs if job["user"] == 99)
    assert sum(job["start"] > large["start"] for job in jobs) > 0
    print("the large job waited", large["start"] - large["asked"], "s")

    site.usher("grant usage --out site.usage")
    vendor.usher("grant import-usage site.usage")
    here, there = (
        {unit["unit"]: (unit["peak"], unit["refusals"]) for unit in json.loads(cluster.get(f"{url}/units"))["items"]}
        for cluster, url in [
            (site, f"{site.url()}/api/v1/licenses/{pool['id']}/analytics"),
            (vendor, f"{vendor.url()}/api/v1/licenses/{sold}/analytics"),
        ]
    )
    assert here == there and len(here) == 120 and here["f0"][0] >= peak(jobs, "f0") >= 13
