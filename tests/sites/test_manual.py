"""Runs the commands of the vendor's page and the administrator's. The site can reach the vendor here, to fetch a
renewal.
"""

from __future__ import annotations

import re
from pathlib import Path

from usher_kit import manual

from .world import World


def test_the_vendors_commands_in_the_manual_work(world: World) -> None:
    (vendor, sold), site = world.vendor(certified=False), world.site()
    own = vendor.usher("key show")
    values = {"clu_…": own["cluster"], "11qYAY…": own["public_key"], "lic_…": sold}
    blocks = "".join(manual.fill(block.text, values) for block in manual.blocks("docs/sell/sites.md", "sh"))
    for step in blocks.split("# ")[1:]:
        place, commands = step.split("\n", 1)
        for name, kind in re.findall(r"(\w+)\.(request|usage)\b", commands):
            site.usher(f"grant {kind} --out {name}.{kind}")
        {"vendor": vendor, "where the root key is": world.offline}[place].run(commands)
        for file in re.findall(r"--out (\w+\.grant)", commands):
            site.usher(f"grant install {file}")
        if "key install" in commands:
            vendor.wait_certified()
    assert site.usher("grant status")["grant"]["serial"] == 5


def test_the_administrators_commands_in_the_manual_work(world: World) -> None:
    vendor, sold = world.vendor()
    vendor.usher("plan update cad:pro --meter tokens=1000/month")
    site = world.cluster("site", network=vendor.network)
    site.found()
    fetch = f"{vendor.url()} --from-cacert {vendor.environment['USHER_CACERT']}"
    for block in manual.blocks("docs/operate/site.md", "sh"):
        site.run(block.text.replace("https://licenses.example", fetch))
        for name in re.findall(r"--out (\w+)\.request", block.text):
            may_fetch = str(name == "renewal").lower()
            if name == "renewal":
                site.refuses(f"grant renew --from {fetch}", "may not fetch renewals")
                site.refuses(f"grant renew --from {vendor.url()}", "--from-cacert")
            vendor.usher(f"grant issue {name}.request --license {sold} --self-renewal {may_fetch} --out {name}.grant")
    assert site.usher("grant status")["grant"]["serial"] == 3 and Path("site.usage").exists()
    vendor.usher(f"license suspend {sold} --reason unpaid")
    site.refuses(f"grant renew --from {fetch}", "no active license")
