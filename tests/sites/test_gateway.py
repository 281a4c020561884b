"""The example gateway at a site and at the vendor, with the commands of its README."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

from usher_kit import REPOSITORY, manual

from .test_units import change
from .world import Installation, World

AT_VENDOR, AT_SITE = manual.blocks("examples/gateway/README.md", "sh")
# The first call only waits until the gateway listens.
ASK = """
trap 'kill $!' EXIT
curl -sS --retry 20 --retry-delay 1 --retry-connrefused http://127.0.0.1:8080
curl -sS -d @prompt.json -o answer.json http://127.0.0.1:8080
"""


def ask_gateway(place: Installation, commands: manual.Block) -> Any:
    """Starts a gateway, and returns its answer to prompt.json."""
    own, gateway = place.usher("key show"), REPOSITORY / "examples/gateway/gateway.py"
    values = {
        "pip install usher-client": "",
        "studio": "cad",
        "https://license.example.com": place.url(),
        "https://license.acme.example": place.url(),
        "clu_…": own["cluster"],
        "11qYAY…": own["public_key"],
        "=…": "=" + place.usher("token create spender --scope meters")["token"],
        "python gateway.py": f"PYTHONPATH={REPOSITORY}/sdk/python/src {sys.executable} {gateway}",
    }
    place.run(f"{manual.fill(commands.text, values)} &{ASK}")
    return json.loads(Path("answer.json").read_text())


def test_a_sites_token_pays_at_its_own_gateway_and_not_at_the_vendors(world: World) -> None:
    (vendor, sold), site = world.vendor(), world.site()
    change(vendor, "PATCH", "/plans/cad:pro", {"meters": {"tokens": {"allowance": None}}})
    site.usher("grant request --out site.request")
    vendor.usher(f"grant issue site.request --license {sold} --out site.grant")
    site.usher("grant install site.grant")
    seat = json.loads(site.acquire(site.usher("grant pool Design --plan cad:pro")["license_key"]))
    prompt = {"token": seat["signed_token"], "chain": seat["chain"], "prompt": "two words"}
    Path("prompt.json").write_text(json.dumps(prompt))

    assert ask_gateway(site, AT_SITE) == {"text": "TWO WORDS", "cost": 4}
    site.usher("grant usage --out site.usage")
    assert f"{sold} tokens 4" in site.said("grant inspect site.usage")

    refusal = ask_gateway(vendor, AT_VENDOR)
    assert refusal["code"] == "SIGNATURE_INVALID" and "the site's public key" in refusal["detail"], refusal
